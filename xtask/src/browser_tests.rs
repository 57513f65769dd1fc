//! The tests of the pages in `tests/e2e`, against the simulated dishonest node and a real node.

use crate::parallel::{cores, map_parallel};
use crate::resume::{SuiteOutcome, TestModule};
use crate::setup::{self, Prerequisite};
use crate::stage::{StageOutcome, TestRun};
use crate::tally::TestCounts;
use crate::web::build;
use crate::{Result, command, deadline, demo, demonstration, paths, programs, suites};
use std::{ffi::OsStr, fs, path::Path, process::Command, sync::Mutex, time::Instant};

/// The tools needed for [`journeys_stage`].
pub(crate) const JOURNEY_NEEDS: &[&Prerequisite] =
    &[&setup::WASM_TARGET, &setup::NODE_PACKAGES, &setup::WEB_PACKAGES, &setup::BROWSER];

/// The tools needed to test the pages.
pub(crate) const NEEDS: &[&Prerequisite] = &[
    &setup::WASM_TARGET,
    &setup::NODE_PACKAGES,
    &setup::WEB_PACKAGES,
    &setup::BROWSER,
    &setup::CHINESE_FONT,
    &setup::FIREFOX,
    &setup::SHOP_RUNTIMES,
];

/// The browser test of the quick check: it starts the demonstration as the README does, and walks through it.
const JOURNEY: &str = "demo_task.test.js";

const FOLDER: &str = "tests/e2e";

/// Runs the [`JOURNEY`].
pub(crate) fn journeys_stage(run: &mut TestRun) -> Result<StageOutcome> {
    run.check(runner(&build()?)?.arg(JOURNEY))
}

/// Lists the scripts, except the [`JOURNEY`].
pub(crate) fn modules() -> Result<Vec<TestModule>> {
    let scripts = paths::files_under(&paths::root().join(FOLDER))?.into_iter().filter(|name| name.ends_with(".js"));
    let module = |name: String| {
        let path = format!("{FOLDER}/{name}");
        let source = fs::read_to_string(paths::root().join(&path))?;
        Ok(TestModule {
            has_tests: name.ends_with(".test.js"),
            name,
            files: vec![path],
            source,
            ..TestModule::default()
        })
    };
    scripts.filter(|name| name != JOURNEY).map(module).collect()
}

/// Runs each test file in a process of its own. Screenshots of each UI state go to the directory named by
/// `MEDPROOF_PICTURES`.
pub(crate) fn stage(run: &mut TestRun) -> Result<StageOutcome> {
    let site = build()?;
    // Build the programs and the data before the workers start.
    in_browser(&site)?;
    let files = run.modules.clone();
    let report = run.suite_report.clone();
    let run = Mutex::new(run);
    // One file more than there are cores fills the time that tests spend waiting.
    let outcomes = map_parallel(&files.iter().map(String::as_str).collect::<Vec<_>>(), cores() + 1, |file| {
        if deadline::has_passed() {
            return Ok(None);
        }
        let (outcome, tally) = run_file(in_browser(&site)?.env(suites::VARIABLE, &report), file);
        let mut run = run.lock().map_err(|_| "a worker panicked")?;
        run.tally.add(tally);
        outcome.map(|outcome| run.finish_module(file, outcome).map(|()| outcome)).transpose()
    })?;
    let failed = outcomes.iter().filter(|(_, outcome)| *outcome == Some(SuiteOutcome::Failed));
    let failed: Vec<_> = failed.map(|(file, _)| format!("web/{file}")).collect();
    if failed.is_empty() { Ok(StageOutcome::Passed) } else { Err(format!("failed: {}", failed.join(" ")).into()) }
}

/// Runs one file, and prints its output in one piece. There is no outcome if the time ran out.
fn run_file(runner: &mut Command, file: &str) -> (Option<SuiteOutcome>, TestCounts) {
    let begin = Instant::now();
    let mut tally = TestCounts::default();
    let mut output = Vec::new();
    let result = command::read_lines(runner.arg(file), |line| {
        tally.read(line);
        output.push(line.to_owned());
    });
    println!("-- {file}: {} s\n{}", begin.elapsed().as_secs(), output.join("\n"));
    let outcome = match result {
        _ if deadline::has_passed() && !tally.has_failures() => None,
        Ok(()) if tally.has_skips() => Some(SuiteOutcome::Skipped),
        Ok(()) => Some(SuiteOutcome::Passed),
        Err(cause) => {
            println!("{cause}");
            tally.count_failure();
            Some(SuiteOutcome::Failed)
        }
    };
    (outcome, tally)
}

/// Runs the patient tests in WebKit. Skips them if its driver is missing and cannot be installed.
pub(crate) fn webkit_stage(run: &mut TestRun) -> Result<StageOutcome> {
    if let Err(cause) = setup::provide(&[&setup::WEBKIT]) {
        return Ok(StageOutcome::Skipped(format!("WebKit's driver is missing: {cause}")));
    }
    run.check(in_browser(&build()?)?.arg("webkit.long.js"))
}

/// Benchmarks verification on the patient page, and dispensing and lists in the console. Fails if a time limit is
/// exceeded.
pub(crate) fn bench() -> Result {
    let mut runner = in_browser(&build()?)?;
    // Run one benchmark at a time so that they do not disturb each other. Use full Chromium, as users do, rather than
    // the headless shell.
    runner.env("MEDPROOF_CHROMIUM", setup::find_chromium()?);
    let benches = ["speed.bench.js", "dispensing.bench.js", "lists.bench.js"];
    command::run(runner.arg("--test-concurrency=1").args(benches))
}

/// Writes thirty test photographs of pack codes into `folder`. Also writes a list of the photographs that the patient
/// page can read.
pub(crate) fn photographs(folder: &Path) -> Result {
    let mut runner = in_browser(&build()?)?;
    command::run(runner.env("MEDPROOF_PICTURES", folder).arg("photographs.bench.js"))
}

/// Creates the test runner command, with the dishonest node and the data of a small demonstration.
fn in_browser(site: &Path) -> Result<Command> {
    let mut runner = runner(site)?;
    runner.env("MEDPROOF_LIAR", programs::build(programs::LIAR)?).env("MEDPROOF_DEMO", demonstration::data()?);
    Ok(runner)
}

fn runner(site: &Path) -> Result<Command> {
    let mut runner = command::program("node");
    runner.args(["--test", "--test-reporter=tap"]).current_dir(paths::root().join(FOLDER));
    runner.env("MEDPROOF_SITE", site).env("MEDPROOF_NODE", programs::build(programs::NODE)?);
    runner.env("MEDPROOF_DEMO_ARGUMENTS", demo::node_arguments(site).join(OsStr::new("\n")));
    runner.env("MEDPROOF_TOOLS_NODE", paths::node_tests().join("node_modules"));
    Ok(runner)
}
