//! The minimal `no_std` runtime: an allocator, and a panic handler that traps.
//!
//! The standard library's allocator would make up a twentieth of the whole verifier.

use lol_alloc::{AssumeSingleThreaded, FreeListAllocator};

// SAFETY: this wasm module has no threads.
#[global_allocator]
static ALLOCATOR: AssumeSingleThreaded<FreeListAllocator> =
    unsafe { AssumeSingleThreaded::new(FreeListAllocator::new()) };

#[panic_handler]
fn trap(_: &core::panic::PanicInfo<'_>) -> ! {
    core::arch::wasm32::unreachable()
}
