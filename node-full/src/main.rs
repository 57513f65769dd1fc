//! `medproof`: the node and its tools.

mod cli;

use std::process::ExitCode;

/// The allocator of glibc fragments under load, which doubles the node's memory, and that of musl has a global lock.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    cli::main()
}
