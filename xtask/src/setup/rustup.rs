//! Tools that rustup installs: the nightly compiler, and components of the stable and nightly toolchains.

use super::{InstallOutcome, Prerequisite, version::is_at_least};
use crate::{Result, command};

pub(crate) const LINTERS: Prerequisite = Prerequisite {
    name: "linters",
    about: "the checks of format and lints",
    present: || ["fmt", "clippy"].iter().all(|name| command::succeeds(command::cargo().args([name, "--version"]))),
    install: || run(&["component", "add", "rustfmt", "clippy"]),
};

pub(crate) const NIGHTLY: Prerequisite = Prerequisite {
    name: "nightly",
    about: "Miri",
    present: || is_at_least(&mut command::nightly_cargo(), &[1, 100]),
    install: || run(&["toolchain", "install", "nightly", "--profile", "minimal"]),
};

pub(crate) const RUST_SRC: Prerequisite = Prerequisite {
    name: "rust-src",
    about: "Miri",
    present: || has_component("rust-src", NIGHTLY_ONLY),
    install: || run(&["component", "add", "rust-src", "--toolchain", "nightly"]),
};

pub(crate) const MIRI: Prerequisite = Prerequisite {
    name: "miri",
    about: "Miri",
    present: || has_component("miri", NIGHTLY_ONLY),
    install: || run(&["component", "add", "miri", "--toolchain", "nightly"]),
};

pub(crate) const LLVM_TOOLS: Prerequisite = Prerequisite {
    name: "llvm-tools",
    about: "line coverage",
    present: || has_component("llvm-tools", &[]),
    install: || run(&["component", "add", "llvm-tools"]),
};

const NIGHTLY_ONLY: &[&str] = &["--toolchain", "nightly"];

/// Returns true if rustup can download the standard library for `target`.
pub(super) fn offers_target(target: &str) -> bool {
    let list = command::stdout(command::program("rustup").args(["target", "list"]));
    list.is_ok_and(|list| list.split_whitespace().any(|name| name == target))
}

pub(super) fn has_component(name: &str, toolchain: &[&str]) -> bool {
    let mut list = command::program("rustup");
    list.args(["component", "list", "--installed"]).args(toolchain);
    command::stdout(&mut list).is_ok_and(|list| list.lines().any(|line| line.starts_with(name)))
}

pub(super) fn run(arguments: &[&str]) -> Result<InstallOutcome> {
    command::run(command::program("rustup").args(arguments))?;
    Ok(InstallOutcome::Done)
}
