//! Counts passed, failed and skipped tests from the output of the test runners.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// The test results counted so far. They are displayed as `N passed, N failed, N skipped`.
#[derive(Debug, Default)]
pub(crate) struct TestCounts {
    passed: u64,
    failed: u64,
    /// The reasons why each test was skipped, keyed by test name.
    skipped: BTreeMap<String, BTreeSet<String>>,
    /// Names of the tests that failed, known before their runner prints its totals.
    failures: BTreeSet<String>,
}

impl TestCounts {
    /// Parses one line of output from cargo, nextest, Node (TAP), Python (verbose), Swift, JUnit, Maven or Gradle.
    /// Other lines are ignored.
    pub(crate) fn read(&mut self, line: &str) {
        if let Some((name, reason)) = skip_in(line.trim()) {
            self.skip(name, reason);
        } else if let Some(name) = line.strip_prefix("test ").and_then(|rest| rest.strip_suffix(" ... FAILED")) {
            self.failures.insert(name.to_owned());
        } else if let Some((name, false)) = nextest_result(line) {
            self.failures.insert(name.to_owned());
        } else if let Some(name) = line.trim_start().strip_prefix("not ok ") {
            self.failures.insert(name.to_owned());
        } else if let Some(counts) = line.trim_start().strip_prefix("Summary [") {
            counts.split([':', ',', '(']).for_each(|part| self.count(part));
        } else if let Some(counts) = line.strip_prefix("test result: ") {
            counts.split([';', '.']).for_each(|part| self.count(part));
        } else if let Some(counts) = line.strip_prefix("OK (").or_else(|| line.strip_prefix("FAILED (")) {
            counts.trim_end_matches(')').split(", ").for_each(|part| self.correct_python(part));
        } else {
            self.count(line);
        }
    }

    /// Records a skipped test. If the test runner counted the test as passed, use [`Self::skip_passed`] instead.
    pub(crate) fn skip(&mut self, name: &str, reason: &str) {
        let reason = if reason.is_empty() { "no reason given" } else { reason };
        self.skipped.entry(name.to_owned()).or_default().insert(reason.to_owned());
    }

    /// Changes a Rust test's result from passed to skipped. This is needed when a test returns early, because cargo
    /// counts it as passed.
    pub(crate) fn skip_passed(&mut self, name: &str, reason: &str) {
        if self.failures.contains(name) {
            return;
        }
        if !self.skipped.contains_key(name) {
            self.passed = self.passed.saturating_sub(1);
        }
        self.skip(name, reason);
    }

    /// Lists each skipped test as `name: reasons`. Those that only lack outside data share one line.
    pub(crate) fn skipped(&self) -> Vec<String> {
        let lacks_data = |reasons: &BTreeSet<String>| reasons.iter().all(|reason| reason.starts_with(NO_OUTSIDE_DATA));
        let (without_data, others): (Vec<_>, Vec<_>) =
            self.skipped.iter().partition(|(_, reasons)| lacks_data(reasons));
        let joined = |reasons: &BTreeSet<String>| reasons.iter().cloned().collect::<Vec<_>>().join("; ");
        let mut lines: Vec<_> = others.iter().map(|(name, reasons)| format!("{name}: {}", joined(reasons))).collect();
        if !without_data.is_empty() {
            lines.push(format!(
                "{} without their outside data: see CONTRIBUTING.md, \"Outside suites\"",
                without_data.len()
            ));
        }
        lines
    }

    pub(crate) fn has_skips(&self) -> bool {
        !self.skipped.is_empty()
    }

    pub(crate) fn has_failures(&self) -> bool {
        self.failed > 0 || !self.failures.is_empty()
    }

    /// Counts one failure if there is none yet, for a command that failed without printing totals.
    pub(crate) fn count_failure(&mut self) {
        self.failed = self.failed.max(1);
    }

    /// Adds the results of other tests.
    pub(crate) fn add(&mut self, other: Self) {
        self.passed += other.passed;
        self.failed += other.failed;
        self.failures.extend(other.failures);
        for (name, reasons) in other.skipped {
            self.skipped.entry(name).or_default().extend(reasons);
        }
    }

    fn count(&mut self, part: &str) {
        match part.split_whitespace().collect::<Vec<_>>().as_slice() {
            [passed, "passed"]
            | ["#", "pass", passed]
            | ["Ran", passed, "test" | "tests", "in", _]
            | ["[", passed, "tests", "successful", "]"] => self.passed += number(passed),
            [failed, "failed"]
            | [failed, "timed", "out"]
            | [failed, "exec", "failed"]
            | ["#", "fail" | "cancelled", failed]
            | ["[", failed, "tests", "failed", "]"] => {
                self.failed += number(failed);
            }
            ["Test", "Case", _, "passed", ..] | [_, ">", .., "PASSED"] => self.passed += 1,
            ["Test", "Case", _, "failed", ..] | [_, ">", .., "FAILED"] => self.failed += 1,
            [_, "Tests", "run:", run, "Failures:", failures, "Errors:", errors, "Skipped:", skipped] => {
                let failed = number(failures) + number(errors);
                self.passed += number(run).saturating_sub(failed + number(skipped));
                self.failed += failed;
            }
            _ => {}
        }
    }

    /// Corrects the counts using one part of Python's summary line, such as `skipped=2`. The preceding `Ran 12 tests`
    /// line was counted as if all tests had passed.
    fn correct_python(&mut self, part: &str) {
        let Some((kind @ ("skipped" | "failures" | "errors"), count)) = part.split_once('=') else { return };
        self.passed = self.passed.saturating_sub(number(count));
        if kind != "skipped" {
            self.failed += number(count);
        }
    }
}

impl fmt::Display for TestCounts {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} passed, {} failed, {} skipped", self.passed, self.failed, self.skipped.len())
    }
}

/// The start of the reason that a test gives when data from outside the repository is missing.
pub(crate) const NO_OUTSIDE_DATA: &str = "no outside data";

/// Parses nextest's line about a finished test into the test's name and whether it passed.
pub(crate) fn nextest_result(line: &str) -> Option<(&str, bool)> {
    let (status, rest) = line.trim_start().split_once(" [")?;
    let has_passed = ["PASS", "LEAK"].contains(&status);
    let has_failed = ["FAIL", "XFAIL", "TIMEOUT", "SIG", "ABORT"].iter().any(|start| status.starts_with(start));
    (has_passed || has_failed).then_some((rest.rsplit(' ').next()?, has_passed))
}

/// Finds the test's name and the reason in a line that reports a skip.
fn skip_in(line: &str) -> Option<(&str, &str)> {
    let cargo = || {
        let (name, reason) = line.strip_prefix("test ")?.split_once(" ... ignored")?;
        Some((name, reason.trim_start_matches(", ")))
    };
    let node = || {
        let (name, reason) = line.strip_prefix("ok ")?.split_once("- ")?.1.split_once(" # SKIP")?;
        Some((name, reason.trim()))
    };
    let python = || line.split_once(" ... skipped ").map(|(name, reason)| (name, reason.trim_matches(['\'', '"'])));
    let swift = || {
        let (location, reason) = line.split_once(" : Test skipped")?;
        Some((location.rsplit(": ").next()?, reason.trim_start_matches([' ', '-', ':'])))
    };
    cargo().or_else(node).or_else(python).or_else(swift)
}

fn number(text: &str) -> u64 {
    text.trim_end_matches(',').parse().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::TestCounts;

    fn tally(lines: &[&str]) -> TestCounts {
        let mut tally = TestCounts::default();
        lines.iter().for_each(|line| tally.read(line));
        tally
    }

    #[test]
    fn adds_result_lines_only() {
        let tally = tally(&[
            "test result: ok. 12 passed; 0 failed; 1 ignored; 0 measured; 3 filtered out; finished in 0.01s",
            "test result: FAILED. 1 passed; 2 failed; 0 ignored; 0 measured; 0 filtered out; finished in 0.00s",
            "# pass 4",
            "# fail 1",
            "Ran 1 test in 0.439s",
            "[INFO] Tests run: 3, Failures: 0, Errors: 0, Skipped: 0",
            "[WARNING] Tests run: 2, Failures: 0, Errors: 0, Skipped: 1",
            "[INFO] Tests run: 3, Failures: 0, Errors: 0, Skipped: 0, Time elapsed: 2.018 s -- in org.medproof.VectorsTest",
            "[        12 tests found           ]",
            "[         5 tests successful      ]",
            "Test Case 'VectorsTests.testEveryFileIsRun' passed (0.001 seconds)",
            "Test Suite 'VectorsTests' passed at 2026-11-25 15:23:22.713",
            "\t Executed 3 tests, with 0 failures (0 unexpected) in 0.493 (0.493) seconds",
            "test tally::tests::five_passed ... ok",
        ]);
        assert_eq!(tally.to_string(), "28 passed, 3 failed, 0 skipped");
    }

    #[test]
    fn nextest_is_counted_by_its_summary() {
        let mut tally = tally(&[
            "        FAIL [   0.004s] ( 9/12) medproof-node::all http::broken",
            "    test result: FAILED. 0 passed; 1 failed; 0 ignored",
            "     Summary [  81.226s] 12 tests run: 9 passed (6 slow, 1 leaky), 2 failed, 1 timed out, 70 skipped",
        ]);
        tally.skip_passed("http::broken", "nginx is absent");
        assert_eq!(tally.to_string(), "9 passed, 3 failed, 0 skipped");
    }

    #[test]
    fn a_failure_is_known_before_the_totals() {
        for line in
            ["not ok 2 - logs in", "     TIMEOUT [ 1s] (1/2) node::all a::b", "     SIGSEGV [ 1s] node::all a::b"]
        {
            assert!(tally(&[line]).has_failures(), "{line}");
        }
        assert!(
            !tally(&["ok 1 - not ok", "        SLOW [> 60s] node::all a::b", "   PASS [ 1s] node::all a::b"])
                .has_failures()
        );
    }

    #[test]
    fn skips_for_outside_data_take_one_line() {
        let tally = tally(&[
            "ok 1 - a # SKIP no outside data: gs1",
            "ok 2 - b # SKIP no outside data: x",
            "ok 3 - c # SKIP no PHP",
        ]);
        assert_eq!(
            tally.skipped(),
            ["c: no PHP", "2 without their outside data: see CONTRIBUTING.md, \"Outside suites\""]
        );
        assert_eq!(tally.to_string(), "0 passed, 0 failed, 3 skipped");
    }

    #[test]
    fn failures_of_every_runner_count() {
        let tally = tally(&[
            "Ran 9 tests in 0.4s",
            "FAILED (failures=1, errors=2)",
            "[ERROR] Tests run: 5, Failures: 1, Errors: 1, Skipped: 0",
            "[         1 tests failed          ]",
            "# cancelled 1",
            "Test Case 'A.b' failed (0.051 seconds)",
        ]);
        assert_eq!(tally.to_string(), "9 passed, 8 failed, 0 skipped");
    }

    #[test]
    fn skips_of_every_runner_are_listed_and_not_passed() {
        let tally = tally(&[
            "test large::tree ... ignored, takes half a gigabyte",
            "ok 3 - Firefox: a photo # SKIP no Firefox was found",
            "    ok 1 - nested # SKIP",
            "ok 4 - runs",
            "test_forks (test_liar.Liar.test_forks) ... skipped 'no lying node'",
            "Ran 3 tests in 0.4s",
            "OK (skipped=1)",
            "/src/TimingTests.swift:9: TimingTests.testTime : Test skipped - no packs",
            "Test Case 'TimingTests.testTime' skipped (0.0 seconds)",
        ]);
        assert_eq!(tally.to_string(), "2 passed, 0 failed, 5 skipped");
        let expected = [
            "Firefox: a photo: no Firefox was found",
            "TimingTests.testTime: no packs",
            "large::tree: takes half a gigabyte",
            "nested: no reason given",
            "test_forks (test_liar.Liar.test_forks): no lying node",
        ];
        assert_eq!(tally.skipped(), expected);
    }

    #[test]
    fn a_rust_test_that_returned_early_is_subtracted_once_unless_it_failed() {
        let mut tally = tally(&["test broken ... FAILED", "test result: FAILED. 5 passed; 1 failed; 0 ignored"]);
        for (name, reason) in [("scale", "nginx is absent"), ("scale", "initdb is absent"), ("broken", "gs1 is absent")]
        {
            tally.skip_passed(name, reason);
        }
        assert_eq!(tally.to_string(), "4 passed, 1 failed, 1 skipped");
        assert_eq!(tally.skipped(), ["scale: initdb is absent; nginx is absent"]);
    }
}
