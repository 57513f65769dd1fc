//! A counting allocator that tracks each thread's current and peak heap usage.
//!
//! A test file declares it as its global allocator and measures with [`peak_of`]:
//!
//! ```no_run
//! use medproof_tests::allocation::CountingAllocator;
//!
//! #[global_allocator]
//! static ALLOCATOR: CountingAllocator = CountingAllocator;
//! ```

use std::{
    alloc::{GlobalAlloc, Layout, System},
    cell::Cell,
};

/// The system allocator with per-thread counters.
#[derive(Debug)]
pub struct CountingAllocator;

thread_local! {
    static HELD: Cell<isize> = const { Cell::new(0) };
    static PEAK: Cell<isize> = const { Cell::new(0) };
}

fn count(change: isize) {
    let _ = HELD.try_with(|held| {
        held.set(held.get() + change);
        PEAK.with(|peak| peak.set(peak.get().max(held.get())));
    });
}

// `realloc` is not overridden. Its default implementation holds the old and the new block at once, so the measured peak
// is the worst case for any allocator.
#[expect(unsafe_code, reason = "implementing `GlobalAlloc` requires unsafe code")]
unsafe impl GlobalAlloc for CountingAllocator {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        count(layout.size() as isize);
        unsafe { System.alloc(layout) }
    }

    unsafe fn dealloc(&self, at: *mut u8, layout: Layout) {
        count(-(layout.size() as isize));
        unsafe { System.dealloc(at, layout) }
    }
}

/// Runs `work` and returns its result and its peak heap usage in bytes.
pub fn peak_of<T>(work: impl FnOnce() -> T) -> (T, usize) {
    let before = HELD.with(Cell::get);
    PEAK.with(|peak| peak.set(before));
    let result = work();
    let peak = PEAK.with(Cell::get) - before;
    (result, usize::try_from(peak).unwrap_or(0))
}

/// Returns the memory limit for decoding an input of `len_bytes`: four times the input plus 64 KiB.
pub const fn memory_limit(len_bytes: usize) -> usize {
    4 * len_bytes + 64 * 1024
}
