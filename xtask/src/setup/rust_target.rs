//! The Rust targets for the web, phones and bare metal, and the compiler of the shipped contracts.

use super::{InstallOutcome, Prerequisite, rustup};
use crate::{Result, command};
use std::{path::Path, process::Command};

/// The target for the web.
pub(crate) const WASM: &str = "wasm32-unknown-unknown";
/// A target without a standard library.
pub(crate) const BARE: &str = "wasm32v1-none";

pub(crate) const WASM_TARGET: Prerequisite = Prerequisite {
    name: "wasm-target",
    about: "the verifier for the web",
    present: || present(WASM),
    install: || add_target(WASM),
};

pub(crate) const BARE_TARGET: Prerequisite = Prerequisite {
    name: "bare-target",
    about: "the contracts' SDK, and the check that core needs no standard library",
    present: || present(BARE),
    install: || add_target(BARE),
};

pub(crate) const CONTRACT_COMPILER: Prerequisite = Prerequisite {
    name: "contract-compiler",
    about: "tests that build contracts",
    present: || contract_toolchain().is_some(),
    install: || {
        let version = contract_version();
        if !command::succeeds(command::program("rustup").args(["run", version, "rustc", "--version"])) {
            rustup::run(&["toolchain", "install", version, "--profile", "minimal", "--no-self-update"])?;
        }
        rustup::run(&["target", "add", BARE, "--toolchain", version])
    },
};

/// Returns the toolchain that built the shipped contracts, if it is installed. No other one reproduces their hashes.
pub(crate) fn contract_toolchain() -> Option<&'static str> {
    let version = contract_version();
    finds_library(command::program("rustup").args(["run", version, "rustc"]), BARE).then_some(version)
}

fn contract_version() -> &'static str {
    include_str!("../../../node-full/contracts/standard/rustc.txt").split(' ').nth(1).unwrap_or_default()
}

/// Creates a `cargo VERB` command for `target`. Without a prebuilt standard library, it builds one from source.
pub(crate) fn cargo_for(target: &str, verb: &str) -> Command {
    let mut cargo = command::cargo();
    cargo.args([verb, "--target", target]);
    if !has_library(target) {
        let crates = match target {
            BARE => "build-std=core,alloc",
            WASM => "build-std=std,panic_abort",
            // The mobile bindings catch panics.
            _ => "build-std=std,panic_unwind",
        };
        cargo.args(["-Z", crates]).env("RUSTC_BOOTSTRAP", "1");
    }
    cargo
}

fn present(target: &str) -> bool {
    has_library(target) || (!rustup::offers_target(target) && rustup::has_component("rust-src", &[]))
}

/// Returns true if cargo's compiler has a prebuilt standard library for `target`.
pub(crate) fn has_library(target: &str) -> bool {
    finds_library(&mut command::program("rustc"), target)
}

fn finds_library(rustc: &mut Command, target: &str) -> bool {
    let folder = command::stdout(rustc.args(["--print", "target-libdir", "--target", target]));
    folder.is_ok_and(|folder| Path::new(folder.trim()).is_dir())
}

/// Installs the standard library for `target`, or its sources if rustup has no prebuilt one.
pub(crate) fn add_target(target: &str) -> Result<InstallOutcome> {
    if rustup::offers_target(target) {
        return rustup::run(&["target", "add", target]);
    }
    println!("  rustup has no standard library for {target}; it will be built from source");
    rustup::run(&["component", "add", "rust-src"])
}
