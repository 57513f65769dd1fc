//! Runs the scans collected from public bug reports through the Rust, npm, Python, HTTP and command-line clients.

use super::python;
use crate::setup::{self, Prerequisite};
use crate::stage::{StageOutcome, TestRun};
use crate::tally::NO_OUTSIDE_DATA;
use crate::{Result, command, npm, paths, programs};

/// The tools that the clients need.
pub(crate) const NEEDS: &[&Prerequisite] = &[&setup::WASM_TARGET, &setup::NODE_PACKAGES, &setup::PYTHON_PACKAGING];

/// Fails if a client parses a scan differently from the expected result in `scans.tsv`, or from the Rust client.
pub(crate) fn stage(run: &mut TestRun) -> Result<StageOutcome> {
    let tests = paths::root().join("tests");
    if !paths::suites().join("../cases/scans/scans.tsv").exists() {
        return Ok(StageOutcome::Skipped(format!("{NO_OUTSIDE_DATA}: cases/scans")));
    }
    python::install()?;
    let consumer = npm::test::install()?;
    let mut scans = command::program(&programs::build(programs::SCANS)?.display().to_string());
    scans.env("MEDPROOF_NODE", programs::build(programs::NODE)?);
    scans.env("MEDPROOF_NPM", consumer).env("MEDPROOF_PYTHON", setup::package_python().get_program());
    run.check(scans.current_dir(tests))
}
