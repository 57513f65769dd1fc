//! The `app` stage of `cargo xtask test`: the linters, and the app's UI tests on the JVM against a local node.

use super::project::{self, Module, gradle, property};
use crate::bindings::kotlin;
use crate::demonstration::{self, DemoNode};
use crate::setup::{self, Prerequisite};
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, all_passed, build_cache, programs};
use std::env;
use std::process::Command;

/// The tools needed to test the app. [`build`] adds those that need Maven's registry.
pub(crate) const NEEDS: &[&Prerequisite] = &[&setup::JVM, &setup::ICU];

/// Builds everything that Gradle needs for the tests, once per run.
pub(crate) fn build() -> Result {
    build_cache::once_per_run("the app's tests", || {
        project::provide_tools()?;
        // One test reads the classes of the JVM samples.
        kotlin::package()?;
        Module::Library.generate()?;
        Module::App.generate()
    })
}

/// Runs the tests on the oldest Android that the app supports, and on the one that it is compiled for. A
/// failure does not stop the other tests or the linters.
pub(crate) fn stage(run: &mut TestRun) -> Result<StageOutcome> {
    if !cfg!(all(target_os = "linux", target_arch = "x86_64")) {
        return Ok(StageOutcome::Skipped("the app's tools are for Linux with an x86-64 processor".into()));
    }
    if !kotlin::is_maven_available() {
        return Ok(StageOutcome::Skipped("Maven's registry does not answer; the app's tools come from there".into()));
    }
    build()?;
    let oldest = test(run, "26", &[":app:checkApiLevel", ":app:lintRelease", ":ktlint"]);
    // The excluded tests do not use Android, so once is enough.
    let newest = test(run, "35", &["-Pmedproof.excludeTests=PatternsTest,CodeReaderTest,PhotographsTest"]);
    all_passed([oldest, newest]).map(|()| StageOutcome::Passed)
}

/// Creates the command that runs the app's tests.
pub(super) fn test_command() -> Result<Command> {
    let mut test = gradle(&["--continue", ":app:testReleaseUnitTest"]);
    test.arg(property("anchor", demonstration::data()?.join("anchor.mpanchor")));
    test.arg(property("privacyPolicy", "https://publisher.example/privacy"));
    Ok(test)
}

/// Runs the tests on one API level. They change the ledger, so each level has its own node.
fn test(run: &mut TestRun, api_level: &str, arguments: &[&str]) -> Result {
    let node = DemoNode::start()?;
    let mut test = test_command()?;
    test.args([property("nodes", &node.url), property("demo", node.demo_json()), property("api", api_level)]);
    test.args(env::var_os("MEDPROOF_PICTURES").map(|folder| property("pictures", folder)));
    test.env("MEDPROOF_NODE", programs::build(programs::NODE)?);
    run.check(test.args(arguments).env("MEDPROOF_LIAR", programs::build(programs::LIAR)?)).map(drop)
}
