//! The Rust tests. cargo-nextest runs them, and prints the time of each. `.config/nextest.toml` says which are quick.

use crate::parallel::cores;
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, command, setup, system_tests};
use std::{env, process::Command};

/// The programs that the quick check builds. The others take minutes to compile for a few tests.
const QUICK_TARGETS: &[&str] = &["--lib", "--bin=medproof", "--bin=xtask", "--test=all", "--test=engine"];

/// The nextest filter for the fast tests in [`QUICK_TARGETS`].
const QUICK: &str = "default() and (kind(lib) or binary(/^(medproof|xtask|all|engine)$/))";

/// Runs the fast tests of each crate.
pub(crate) fn quick_stage(run: &mut TestRun) -> Result<StageOutcome> {
    run.check(runner(QUICK).args(QUICK_TARGETS))
}

/// Runs the tests that belong neither to the quick check nor to the stage `system`.
pub(crate) fn slow_stage(run: &mut TestRun) -> Result<StageOutcome> {
    run.check(&mut runner(&format!("not ({QUICK}) and not {}", system_tests::BINARY)))
}

/// Reports the tests that are marked `#[ignore]`, because a run does not tell them from those that its filter left out.
pub(crate) fn ignored_stage(run: &mut TestRun) -> Result<StageOutcome> {
    for test in list("all()", "--run-ignored=only")? {
        run.skip(&test, "marked `#[ignore]`");
    }
    Ok(StageOutcome::Passed)
}

/// Runs the examples in doc comments, which nextest cannot.
pub(crate) fn doc_stage(run: &mut TestRun) -> Result<StageOutcome> {
    run.cargo(&["test", "--doc", "--workspace", "--all-features", "--no-fail-fast"])
}

/// Returns the names of the tests that match `filter`. `option` is passed to nextest.
pub(crate) fn list(filter: &str, option: &str) -> Result<Vec<String>> {
    let mut list = nextest("list", filter);
    list.args([option, "--message-format=oneline"]).stderr(std::process::Stdio::inherit());
    Ok(command::stdout(&mut list)?.lines().filter_map(|line| line.rsplit(' ').next()).map(String::from).collect())
}

/// Creates the command that runs the tests that match `filter`. It runs more at once than there are cores, because the
/// node's tests spend half their time waiting for blocks.
pub(crate) fn runner(filter: &str) -> Command {
    let threads = env::var("RUST_TEST_THREADS").unwrap_or_else(|_| (2 * cores() + 1).to_string());
    let mut runner = nextest("run", filter);
    runner.args(["--test-threads", &threads, "--status-level=pass"]);
    if let Ok(python) = setup::python() {
        runner.env("MEDPROOF_PYTHON", python.get_program());
    }
    if let Some(toolchain) = setup::contract_toolchain() {
        // Tests run a compiler only to build contracts.
        runner.arg("--config").arg(format!("target.'cfg(unix)'.runner=['env', 'RUSTUP_TOOLCHAIN={toolchain}']"));
    }
    runner
}

fn nextest(verb: &str, filter: &str) -> Command {
    let mut cargo = command::cargo();
    cargo.args(["nextest", verb, "--workspace", "--all-features", "--profile=quick", "--color=never"]);
    cargo.args(["--ignore-default-filter", "--filterset", filter]);
    cargo
}
