//! The host's functions, the allocator and the panic handler of a contract in WebAssembly.

#![expect(unsafe_code, reason = "the host's functions take pointers, and an allocator returns them")]

use crate::{Message, Value, context};
use alloc::{vec, vec::Vec};
use core::{
    alloc::{GlobalAlloc, Layout},
    arch::wasm32,
    panic::PanicInfo,
    ptr,
    sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed},
};

mod imports {
    #[link(wasm_import_module = "medproof")]
    unsafe extern "C" {
        pub(super) safe fn input() -> usize;
        pub(super) fn get(scope: u32, key: *const u8, key_len: usize) -> usize;
        pub(super) fn read(to: *mut u8);
        pub(super) fn set(scope: u32, key: *const u8, key_len: usize, value: *const u8, value_len: usize);
        pub(super) fn emit(operation: *const u8, len: usize);
    }
}

pub(crate) fn input() -> Vec<u8> {
    read(imports::input())
}

pub(crate) fn get(scope: u32, key: &str) -> Vec<u8> {
    // SAFETY: the host only reads the key.
    read(unsafe { imports::get(scope, key.as_ptr(), key.len()) })
}

pub(crate) fn set(scope: u32, key: &str, value: &[u8]) {
    // SAFETY: the host only reads the key and the value.
    unsafe { imports::set(scope, key.as_ptr(), key.len(), value.as_ptr(), value.len()) }
}

pub(crate) fn emit(operation: &[u8]) {
    // SAFETY: the host only reads the operation.
    unsafe { imports::emit(operation.as_ptr(), operation.len()) }
}

fn read(len: usize) -> Vec<u8> {
    let mut bytes = vec![0; len];
    // SAFETY: the host writes its buffer, and `len` is the length that it has just reported.
    unsafe { imports::read(bytes.as_mut_ptr()) };
    bytes
}

/// An allocator that frees only the newest allocation. Every run starts with fresh memory.
struct BumpAllocator {
    /// The first free address, or 0 before the first allocation.
    next: AtomicUsize,
}

#[global_allocator]
static ALLOCATOR: BumpAllocator = BumpAllocator { next: AtomicUsize::new(0) };

// SAFETY: there is one thread, and each allocation is an aligned range above all live ones, in memory that only this
// allocator has added.
unsafe impl GlobalAlloc for BumpAllocator {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        let memory_end = wasm32::memory_size(0) * PAGE_BYTES;
        let next = self.next.load(Relaxed);
        let start = if next == 0 { memory_end } else { next }.next_multiple_of(layout.align());
        let Some(end) = start.checked_add(layout.size()) else { return ptr::null_mut() };
        if end > memory_end && wasm32::memory_grow(0, (end - memory_end).div_ceil(PAGE_BYTES)) == usize::MAX {
            return ptr::null_mut();
        }
        self.next.store(end, Relaxed);
        ptr::with_exposed_provenance_mut(start)
    }

    unsafe fn dealloc(&self, pointer: *mut u8, layout: Layout) {
        if pointer.addr() + layout.size() == self.next.load(Relaxed) {
            self.next.store(pointer.addr(), Relaxed);
        }
    }
}

#[panic_handler]
fn panic(info: &PanicInfo<'_>) -> ! {
    static IS_PANICKING: AtomicBool = AtomicBool::new(false);
    if let (false, Some(location)) = (IS_PANICKING.load(Relaxed), info.location()) {
        IS_PANICKING.store(true, Relaxed);
        let message = Message::new(info.message().as_str().unwrap_or_default());
        context::emit("panic", message.with("line", location.line()), location.file(), Value::Null);
    }
    wasm32::unreachable()
}

const PAGE_BYTES: usize = 65_536;
