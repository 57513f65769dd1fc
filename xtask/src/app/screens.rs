//! The `app` stage of `cargo xtask test`: the linters, and the app's UI tests on the JVM against a local node.

use super::options::AppOptions;
use super::{apk, folder, lint, maven, remove_classes, scanner, tools};
use crate::bindings::{kotlin, recreate_dir};
use crate::demonstration::{self, DemoNode};
use crate::maven::TEST_ONLY_GOALS;
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, all_passed, build_cache, command, programs};
use std::{env, fs};

/// Builds the app's classes, its tests and their dependencies, once per run.
pub(crate) fn build() -> Result {
    build_cache::once_per_run("the app's tests", || {
        tools::provide()?;
        apk::unpack(&tools::tool("monitor")?, &folder().join("monitor"))?;
        kotlin::package()?;
        scanner::provide()?;
        remove_classes()?;
        command::run(maven().args(["--quiet", "test-compile"]))
    })
}

/// The Android API levels to test on: the oldest that the app supports, and the newest that Robolectric can run on Java
/// 17.
const API_LEVELS: [u32; 2] = [26, 35];

/// Runs the tests on each API level, then the linters. A failure in one does not stop the others.
pub(crate) fn stage(run: &mut TestRun) -> Result<StageOutcome> {
    if !cfg!(all(target_os = "linux", target_arch = "x86_64")) {
        return Ok(StageOutcome::Skipped("the app's tools are for Linux with an x86-64 processor".into()));
    }
    if !kotlin::is_maven_available() {
        return Ok(StageOutcome::Skipped("Maven's registry does not answer; the app's tools come from there".into()));
    }
    build()?;
    let tests = all_passed(API_LEVELS.map(|api_level| test(run, api_level)));
    all_passed([tests, lint::android(), lint::kotlin()]).map(|()| StageOutcome::Passed)
}

/// Starts a demo node, configures the app to use it, and runs the app's tests on one API level.
fn test(run: &mut TestRun, api_level: u32) -> Result {
    let node = DemoNode::start()?;
    let nodes = [node.url.clone()];
    let linked = apk::link(&demonstration::data()?.join("anchor.mpanchor"), &nodes, &AppOptions::default())?;
    let resources = folder().join("test-resources/com/android/tools");
    recreate_dir(&resources)?;
    let settings = [
        ("android_merged_manifest", folder().join("AndroidManifest.xml")),
        ("android_merged_assets", folder().join("assets")),
        ("android_resource_apk", linked),
    ];
    let settings = settings.map(|(name, path)| format!("{name}={}\n", path.display())).concat();
    fs::write(
        resources.join("test_config.properties"),
        format!("{settings}android_custom_package=org.medproof.app\n"),
    )?;
    let pictures = env::var("MEDPROOF_PICTURES").unwrap_or_default();
    let mut test = maven();
    test.args(TEST_ONLY_GOALS).arg(format!("-Dmedproof.node={}", node.url));
    test.arg(format!("-Dmedproof.demo={}", node.demo_json().display()));
    test.arg(format!("-Dmedproof.api={api_level}"));
    test.env("MEDPROOF_LIAR", programs::build(programs::LIAR)?);
    if api_level != API_LEVELS[0] {
        // These tests do not use Android, so run them only on the first API level.
        test.arg("-Dsurefire.excludes=**/PatternsTest*,**/CodeReaderTest*,**/PhotographsTest*,**/*$*");
    }
    run.check(test.arg(format!("-Dmedproof.pictures={pictures}"))).map(drop)
}
