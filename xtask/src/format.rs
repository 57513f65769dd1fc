//! The formatters: rustfmt, and Prettier for the scripts that oxlint checks.

use crate::setup::{self, Prerequisite};
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, all_passed, command, expect_no_arguments, npm};

/// The tools that the formatters need.
pub(crate) const NEEDS: &[&Prerequisite] = &[&setup::LINTERS, &setup::NODE_PACKAGES];

/// `cargo xtask format`: rewrites the files.
pub(crate) fn task(arguments: &[&str]) -> Result {
    expect_no_arguments(arguments)?;
    setup::provide(NEEDS)?;
    all_passed([command::run(command::cargo().args(["fmt", "--all"])), prettier("--write")])
}

/// Fails if a file is not formatted.
pub(crate) fn stage(_: &mut TestRun) -> Result<StageOutcome> {
    all_passed([command::run(command::cargo().args(["fmt", "--all", "--check"])), prettier("--check")])
        .map_err(|cause| format!("{cause}\nrun `cargo xtask format`"))?;
    Ok(StageOutcome::Passed)
}

fn prettier(mode: &str) -> Result {
    let mut prettier = command::program(&npm::tool(".bin/prettier").display().to_string());
    prettier.args([mode, "--log-level=warn", "--ignore-path=.gitignore", "--ignore-path=.prettierignore"]);
    command::run(prettier.args(["--ignore-path=.eslintignore", "**/*.{ts,tsx,js,jsx,mjs,cjs,vue}"]))
}
