//! The `advisories` stage: checks the dependencies against RustSec's vulnerability database.

use crate::stage::{StageOutcome, TestRun};
use crate::{Result, command};

/// Fetches the RustSec database and checks the dependencies against it. Skips the check if the database cannot be
/// fetched.
pub(crate) fn stage(run: &mut TestRun) -> Result<StageOutcome> {
    if command::run(command::cargo().args(["deny", "fetch", "db"]).env("GIT_TERMINAL_PROMPT", "0")).is_err() {
        return Ok(StageOutcome::Skipped("cargo-deny could not fetch RustSec's advisory database".into()));
    }
    run.cargo(&["deny", "--all-features", "check", "advisories"])
}
