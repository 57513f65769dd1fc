//! Runs two Go programs against a node: a third-party transparency log witness and a log reader.

use crate::stage::{StageOutcome, TestRun};
use crate::{Result, build_cache, command, paths, programs};
use std::path::PathBuf;
use std::process::Command;

/// The name of the test that this stage runs. The `system` stage skips it.
pub(crate) const TEST: &str = "witnesses::a_witness_cosigns";

/// Builds the witness and the log reader, and runs the test that needs them.
pub(crate) fn stage(run: &mut TestRun) -> Result<StageOutcome> {
    if !command::succeeds(&mut go(&["list", "-m"])) || !command::succeeds(command::program("ssh").arg("-V")) {
        return Ok(StageOutcome::Skipped("it needs Go from 1.27 on, and OpenSSH".into()));
    }
    build()?;
    let mut test = programs::tests(&["--test", "all"], TEST);
    let passed = run.count_cases(
        test.env("MEDPROOF_TLOG_PROGRAMS", folder()),
        "log read by litewitness and Go's tlog",
        |line| line.contains("entries verified"),
    )?;
    if passed == 1 { Ok(StageOutcome::Passed) } else { Err("the test did not run".into()) }
}

/// Builds the witness and the log reader, once per run.
pub(crate) fn build() -> Result {
    build_cache::once_per_run("the witness", || {
        command::run(&mut go(&["vet", "."]))?;
        command::run(go(&["install", "-buildvcs=false", ".", "tool"]).env("GOBIN", folder()))
    })
}

fn go(arguments: &[&str]) -> Command {
    let mut go = command::program("go");
    go.args(arguments).current_dir(paths::root().join("tests/interop/tlog"));
    go
}

fn folder() -> PathBuf {
    paths::target().join("clients/tlog")
}
