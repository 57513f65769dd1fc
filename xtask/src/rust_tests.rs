//! The Rust tests. cargo-nextest runs them, and prints the time of each. `.config/nextest.toml` says which are quick.

use crate::parallel::cores;
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, command, witness};
use std::{env, process::Command};

/// Runs the tests that need no other server and inject no faults.
pub(crate) fn quick_stage(run: &mut TestRun) -> Result<StageOutcome> {
    let outcome = run.check(&mut runner())?;
    // A run does not tell ignored tests from those that its filter left out.
    let only_ignored = ["--ignore-default-filter", "--run-ignored=only", "--message-format=oneline"];
    for test in command::stdout(nextest("list").args(only_ignored))?.lines() {
        run.skip(test, "marked `#[ignore]`");
    }
    Ok(outcome)
}

/// Runs all other tests, except the one that has its own stage.
pub(crate) fn system_stage(run: &mut TestRun) -> Result<StageOutcome> {
    let filter = format!("not default() and not test({})", witness::TEST);
    run.check(runner().args(["--ignore-default-filter", "--filterset", &filter]))
}

/// Runs the examples in doc comments, which nextest cannot.
pub(crate) fn doc_stage(run: &mut TestRun) -> Result<StageOutcome> {
    run.cargo(&["test", "--doc", "--workspace", "--all-features", "--no-fail-fast"])
}

/// Runs more tests than there are cores, because the node's tests spend half their time waiting for blocks.
fn runner() -> Command {
    let threads = env::var("RUST_TEST_THREADS").unwrap_or_else(|_| (2 * cores() + 1).to_string());
    let mut runner = nextest("run");
    runner.args(["--test-threads", &threads]);
    runner
}

fn nextest(verb: &str) -> Command {
    let mut cargo = command::cargo();
    cargo.args(["nextest", verb, "--workspace", "--all-features", "--profile=quick", "--color=never"]);
    cargo
}
