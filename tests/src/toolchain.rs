//! Checks for the compilers that some tests need.

use std::{path::Path, process::Command};

/// Returns true if Rust can build contracts. Otherwise reports the running test as skipped.
pub fn can_build_contracts() -> bool {
    let output = Command::new("rustc").args(["--print", "target-libdir", "--target", "wasm32v1-none"]).output();
    let is_installed = output.is_ok_and(|output| Path::new(String::from_utf8_lossy(&output.stdout).trim()).is_dir());
    if !is_installed {
        crate::report::skipped("rustup has no target `wasm32v1-none`");
    }
    is_installed
}
