//! The stages of `cargo xtask test`: their requirements, execution and timing.

use crate::setup::Prerequisite;
use crate::tally::TestCounts;
use crate::{Result, command, junit, paths, suites, table};
use std::path::PathBuf;
use std::process::Command;
use std::time::{Duration, Instant, SystemTime};

/// One named check in `cargo xtask test`, with the tools that it needs.
pub(crate) struct TestStage {
    pub(crate) name: &'static str,
    pub(crate) needs: &'static [&'static Prerequisite],
    pub(crate) run: fn(&mut TestRun) -> Result<StageOutcome>,
    /// An optional build step that runs in the background during earlier stages. It may fail or still be running, so
    /// `run` must build whatever is missing.
    pub(crate) prebuild: Option<fn() -> Result>,
}

impl TestStage {
    pub(crate) const fn new(
        name: &'static str,
        needs: &'static [&'static Prerequisite],
        run: fn(&mut TestRun) -> Result<StageOutcome>,
    ) -> Self {
        Self { name, needs, run, prebuild: None }
    }

    /// Adds a background build step. The step runs at low priority, so it must not include anything with a time limit.
    pub(crate) const fn with_prebuild(self, build: fn() -> Result) -> Self {
        Self { prebuild: Some(build), ..self }
    }
}

/// The outcome of a stage that did not fail.
pub(crate) enum StageOutcome {
    Passed,
    /// The stage was skipped for this reason.
    Skipped(String),
}

/// The state that all stages of one run share.
pub(crate) struct TestRun {
    suite_report: PathBuf,
    tally: TestCounts,
    rows: Vec<Vec<String>>,
    started: Instant,
}

impl TestRun {
    pub(crate) fn begin() -> Result<Self> {
        Ok(Self {
            suite_report: suites::begin()?,
            tally: TestCounts::default(),
            rows: Vec::new(),
            started: Instant::now(),
        })
    }

    /// Runs `work` as the stage `name` and records its duration, whatever the result.
    pub(crate) fn stage(&mut self, name: &str, work: impl FnOnce(&mut Self) -> Result<StageOutcome>) -> Result {
        println!("\n== {name}");
        let begin = Instant::now();
        let result = work(self);
        let remark = match &result {
            Ok(StageOutcome::Passed) => "passed".to_owned(),
            Ok(StageOutcome::Skipped(why)) => format!("skipped: {why}"),
            Err(_) => "failed".to_owned(),
        };
        if let Ok(StageOutcome::Skipped(why)) = &result {
            println!("skipped: {why}");
            self.tally.skip(&format!("stage {name}"), why);
        }
        self.rows.push(vec![name.to_owned(), minutes(begin.elapsed()), remark]);
        result.map(|_| ()).map_err(|cause| format!("{name}: {cause}").into())
    }

    /// Runs a test command. Collects the test results from its output, and lets it add suites to the suite report.
    pub(crate) fn check(&mut self, command: &mut Command) -> Result<StageOutcome> {
        command.env(suites::VARIABLE, &self.suite_report);
        let tally = &mut self.tally;
        command::run_reading(command, |line| tally.read(line))?;
        Ok(StageOutcome::Passed)
    }

    /// Runs a command and counts its output lines that match `is_case`. Records that count as the number of cases in
    /// `suite`, and returns it.
    pub(crate) fn count_cases(
        &mut self,
        command: &mut Command,
        suite: &str,
        is_case: fn(&str) -> bool,
    ) -> Result<usize> {
        let mut cases = 0;
        command::run_reading(command, |line| {
            cases += usize::from(is_case(line));
            self.tally.read(line);
        })?;
        suites::report(&self.suite_report, suite, cases)?;
        Ok(cases)
    }

    /// Records a skipped test that no runner's output names.
    pub(crate) fn skip(&mut self, name: &str, reason: &str) {
        self.tally.skip(name, reason);
    }

    /// Runs a cargo command through [`Self::check`].
    pub(crate) fn cargo(&mut self, arguments: &[&str]) -> Result<StageOutcome> {
        self.check(command::cargo().args(arguments))
    }

    /// Prints the suites, the stages with their durations, the skipped tests, and finally the test counts.
    pub(crate) fn print_summary(mut self) -> Result {
        suites::print(&self.suite_report)?;
        self.rows.push(vec!["together".into(), minutes(self.started.elapsed()), String::new()]);
        table::print("Stages", &["stage", "minutes", ""], &self.rows);
        self.print_skipped()?;
        println!("\n{}", self.tally);
        Ok(())
    }

    fn print_skipped(&mut self) -> Result {
        for (name, reason) in suites::skipped(&self.suite_report)? {
            self.tally.skip_passed(&name, &reason);
        }
        for (name, reason) in junit::skipped(&paths::target(), SystemTime::now() - self.started.elapsed())? {
            self.tally.skip(&name, &reason);
        }
        let skipped = self.tally.skipped();
        if !skipped.is_empty() {
            println!("\nSkipped\n  {}", skipped.join("\n  "));
        }
        Ok(())
    }
}

fn minutes(time: Duration) -> String {
    format!("{:.1}", time.as_secs_f64() / 60.0)
}
