//! Clippy and rustdoc. Their warnings fail the check only with the tested version of Rust, because each release adds
//! lints.

use crate::stage::{StageOutcome, TestRun};
use crate::{Result, command, setup};
use std::process::Command;

/// The version of Rust that the maintainers and the workflows use.
const TESTED_RUST: &str = "1.100";

/// Lints the verifier and its WebAssembly binding, which have few dependencies.
pub(crate) fn verifier_stage(run: &mut TestRun) -> Result<StageOutcome> {
    clippy(run, &["--package", "medproof-core", "--package", "medproof-wasm", "--all-targets", "--all-features"])
}

/// Lints the whole workspace.
pub(crate) fn workspace_stage(run: &mut TestRun) -> Result<StageOutcome> {
    clippy(run, &["--workspace", "--all-targets", "--all-features", "--keep-going"])
}

/// Lints the parts of the contracts' SDK that exist only in WebAssembly.
pub(crate) fn contract_sdk_stage(run: &mut TestRun) -> Result<StageOutcome> {
    run.check(setup::cargo_for(setup::BARE, "clippy").args(["--package", "medproof-contract", "--", lint_level()?]))
}

/// Creates the command that builds the documentation of all crates.
pub(crate) fn rustdoc() -> Result<Command> {
    let mut cargo = command::cargo();
    cargo.args(["doc", "--workspace", "--all-features", "--no-deps"]).env("RUSTDOCFLAGS", lint_level()?);
    Ok(cargo)
}

fn clippy(run: &mut TestRun, targets: &[&str]) -> Result<StageOutcome> {
    run.check(command::cargo().arg("clippy").args(targets).args(["--", lint_level()?]))
}

fn lint_level() -> Result<&'static str> {
    let version = command::stdout(command::program("rustc").arg("--version"))?;
    if is_tested(&version) {
        return Ok("-Dwarnings");
    }
    println!("lints only warn with {}; they fail with the tested version, {TESTED_RUST}", version.trim());
    // This also lowers new lints that deny by default.
    Ok("--cap-lints=warn")
}

fn is_tested(version: &str) -> bool {
    version.starts_with(&format!("rustc {TESTED_RUST}."))
}

#[cfg(test)]
mod tests {
    use super::{TESTED_RUST, is_tested};

    #[test]
    fn only_the_tested_version_denies_warnings() {
        assert!(is_tested(&format!("rustc {TESTED_RUST}.1 (59807616e 2026-04-14)")));
        assert!(!is_tested(&format!("rustc {TESTED_RUST}0.0")) && !is_tested("rustc 1.90.0"));
    }

    #[test]
    fn the_workflows_install_the_tested_version() {
        let action = include_str!("../../.github/actions/toolchains/action.yml");
        assert!(action.contains(&format!("toolchain: {TESTED_RUST}.")));
    }
}
