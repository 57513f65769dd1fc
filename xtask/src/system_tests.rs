//! The `system` stage: the node's integration tests. Each module of `node-full/tests/all.rs` is a suite.

use crate::resume::{SuiteOutcome, TestModule};
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, all_passed, command, deadline, paths, rust_tests, suites, tally, witness};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;

/// The nextest filter for the program with these tests.
pub(crate) const BINARY: &str = "binary_id(medproof-node::all)";

const TARGET: &str = "--test=all";
const FOLDER: &str = "node-full/tests";

/// The test that only `cargo xtask faults upgrade` can run.
const UPGRADE_TEST: &str = "network_faults::nodes_upgrade";

/// Lists the modules.
pub(crate) fn modules() -> Result<Vec<TestModule>> {
    let folder = paths::root().join(FOLDER);
    let files = paths::files_under(&folder)?;
    let mut modules = Vec::new();
    for name in fs::read_to_string(folder.join("all.rs"))?
        .lines()
        .filter_map(|line| line.strip_prefix("mod ")?.strip_suffix(';'))
    {
        let own = || files.iter().filter(|file| file.split(['/', '.']).next() == Some(name) && file.ends_with(".rs"));
        let source = own().map(|file| fs::read_to_string(folder.join(file))).collect::<std::io::Result<String>>()?;
        modules.push(TestModule {
            name: name.into(),
            files: own().map(|file| format!("{FOLDER}/{file}")).collect(),
            // The witness has its own stage.
            has_tests: name != module_of(witness::TEST)
                && (source.contains("#[test]") || source.contains("#[tokio::test")),
            is_global: extends_other_types(&source),
            imports: imports(&source),
            source,
        });
    }
    Ok(modules)
}

/// Returns every name in the paths that start at `crate` or `super`.
fn imports(source: &str) -> BTreeSet<String> {
    let paths = source.split("crate::").skip(1).chain(source.split("super::").skip(1));
    let paths = paths.filter_map(|rest| rest.split([';', '(']).next());
    paths.flat_map(|path| path.split(is_separator)).map(String::from).collect()
}

/// Returns true if the code adds methods that other modules can call without naming this one.
fn extends_other_types(source: &str) -> bool {
    let blocks = source.split("\nimpl ").skip(1).filter_map(|rest| rest.split("\n}").next());
    let mut types =
        blocks.filter(|block| block.contains("pub(crate) ")).filter_map(|block| block.split(is_separator).next());
    types.any(|name| !source.contains(&format!("struct {name}")) && !source.contains(&format!("enum {name}")))
}

fn is_separator(letter: char) -> bool {
    !letter.is_alphanumeric() && letter != '_'
}

/// Runs the selected modules in one nextest process, and records each as soon as its result is known.
pub(crate) fn stage(run: &mut TestRun) -> Result<StageOutcome> {
    // Leave out the others, so that a module whose tests were not recognised runs every time.
    let others = modules()?.into_iter().filter(|module| module.has_tests && !run.modules.contains(&module.name));
    let left_out: Vec<_> =
        others.map(|module| module.name + "::").chain([witness::TEST.into(), UPGRADE_TEST.into()]).collect();
    let filter = format!("{BINARY} and not test(/^({})/)", left_out.join("|"));
    let mut progress = Progress::new(&rust_tests::list(&filter, TARGET)?);
    for module in run.modules.clone().iter().filter(|module| !progress.0.contains_key(*module)) {
        run.skip(&format!("system/{module}"), "it has no test for this platform");
        run.finish_module(module, SuiteOutcome::Skipped)?;
    }
    let mut results = Vec::new();
    let mut passed = 0;
    let mut runner = rust_tests::runner(&filter);
    let result = command::run_reading(
        runner.args([TARGET, "--no-tests=pass"]).env(suites::VARIABLE, &run.suite_report),
        |line| {
            run.tally.read(line);
            let Some((test, has_passed)) = tally::nextest_result(line) else { return };
            passed += usize::from(has_passed);
            if progress.decides_module(test, has_passed) {
                results.push(finish(run, module_of(test), has_passed));
            }
        },
    );
    if deadline::has_passed() {
        // The time ran out before nextest printed its totals.
        run.tally.read(&format!("{passed} passed"));
    }
    all_passed(results.into_iter().chain([result])).map(|()| StageOutcome::Passed)
}

fn finish(run: &mut TestRun, module: &str, has_passed: bool) -> Result {
    if !has_passed {
        run.finish_module(module, SuiteOutcome::Failed)?;
        return Err(format!("failed: system/{module}").into());
    }
    // A skip that was reported from another thread names no test, and so may belong to any module.
    let has_skips =
        suites::skipped(&run.suite_report)?.iter().any(|(test, _)| module_of(test) == module || !test.contains("::"));
    run.finish_module(module, if has_skips { SuiteOutcome::Skipped } else { SuiteOutcome::Passed })
}

/// The tests that have not passed yet, for each module without a result.
struct Progress(BTreeMap<String, BTreeSet<String>>);

impl Progress {
    fn new(tests: &[String]) -> Self {
        let mut modules = BTreeMap::<_, BTreeSet<_>>::new();
        for test in tests {
            modules.entry(module_of(test).to_owned()).or_default().insert(test.clone());
        }
        Self(modules)
    }

    /// Notes a test's result. Returns true for a module's first failure, or once all its tests have passed.
    fn decides_module(&mut self, test: &str, has_passed: bool) -> bool {
        let Some(pending) = self.0.get_mut(module_of(test)) else { return false };
        pending.remove(test);
        (!has_passed || pending.is_empty()) && self.0.remove(module_of(test)).is_some()
    }
}

fn module_of(test: &str) -> &str {
    test.split("::").next().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::{Progress, extends_other_types, imports};

    #[test]
    fn a_module_passes_only_when_each_of_its_tests_has() {
        let mut progress = Progress::new(&["a::one", "a::deep::two", "b::one", "b::two"].map(String::from));
        let results = [("a::one", true), ("a::one", true), ("b::one", false), ("b::two", true), ("a::deep::two", true)];
        assert_eq!(
            results.map(|(test, has_passed)| progress.decides_module(test, has_passed)),
            [false, false, true, false, true]
        );
    }

    #[test]
    fn finds_the_ways_in_which_modules_use_each_other() {
        let found = imports(
            "use axum::http;\nuse crate::{\n    jobs as j,\n    fhir::get,\n};\nfn f() { super::manual::read(stock) }",
        );
        assert_eq!(
            ["jobs", "fhir", "manual", "http", "stock"].map(|name| found.contains(name)),
            [true, true, true, false, false]
        );
        let methods = "\nimpl Ward {\n    pub(crate) fn open() {}\n}";
        assert!(extends_other_types(methods) && !extends_other_types(&format!("struct Ward;{methods}")));
    }
}
