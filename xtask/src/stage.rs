//! The stages of `cargo xtask test`: their requirements, execution and timing.

use crate::resume::{Batch, StageInputs, SuiteCache, SuiteOutcome, TestModule, inputs::Area};
use crate::setup::Prerequisite;
use crate::tally::TestCounts;
use crate::{Result, command, deadline, junit, paths, suites, table};
use std::collections::BTreeMap;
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
    /// The areas that the stage reads, its own first. `None` means that it is never cached.
    pub(crate) inputs: Option<&'static [Area]>,
    /// Lists the stage's modules, if each is a suite of its own.
    pub(crate) modules: Option<fn() -> Result<Vec<TestModule>>>,
}

impl TestStage {
    pub(crate) const fn new(
        name: &'static str,
        needs: &'static [&'static Prerequisite],
        run: fn(&mut TestRun) -> Result<StageOutcome>,
    ) -> Self {
        Self { name, needs, run, prebuild: None, inputs: None, modules: None }
    }

    /// Adds a background build step. The step runs at low priority, so it must not include anything with a time limit.
    pub(crate) const fn with_prebuild(self, build: fn() -> Result) -> Self {
        Self { prebuild: Some(build), ..self }
    }

    /// Lets `--all` cache the stage until a file changes that is in one of `areas`, or in no area at all.
    pub(crate) const fn reading(self, areas: &'static [Area]) -> Self {
        Self { inputs: Some(areas), ..self }
    }

    /// Makes each module a suite. The stage must run [`TestRun::modules`], and call [`TestRun::finish_module`] for each.
    pub(crate) const fn with_modules(self, list: fn() -> Result<Vec<TestModule>>) -> Self {
        Self { modules: Some(list), ..self }
    }

    pub(crate) const fn inputs(&self) -> StageInputs {
        StageInputs { name: self.name, needs: self.needs, areas: self.inputs, modules: self.modules }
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
    pub(crate) cache: SuiteCache,
    /// The file to which tests append their suites and skips.
    pub(crate) suite_report: PathBuf,
    pub(crate) tally: TestCounts,
    /// The name of the running stage.
    stage: &'static str,
    /// The modules that the running stage must test, most urgent first.
    pub(crate) modules: Vec<String>,
    rows: Vec<Vec<String>>,
    pub(crate) started: Instant,
}

impl TestRun {
    pub(crate) fn begin() -> Result<Self> {
        Ok(Self {
            started: Instant::now(),
            suite_report: suites::begin()?,
            cache: SuiteCache::open()?,
            tally: TestCounts::default(),
            stage: "",
            modules: Vec::new(),
            rows: Vec::new(),
        })
    }

    /// Runs the suites of `batch`, unless the time is up.
    pub(crate) fn batch(&mut self, stage: &TestStage, batch: &Batch) -> Result {
        self.modules = batch.suites.iter().filter_map(|suite| Some(suite.split_once('/')?.1.to_owned())).collect();
        if deadline::has_passed() { Ok(()) } else { self.stage(stage.name, stage.run) }
    }

    /// Runs `work` as the stage `name`, and records its duration and outcome.
    pub(crate) fn stage(&mut self, name: &'static str, work: impl FnOnce(&mut Self) -> Result<StageOutcome>) -> Result {
        println!("\n== {name}");
        self.stage = name;
        let begin = Instant::now();
        let earlier_tally = std::mem::take(&mut self.tally);
        let earlier_skips = suites::skipped(&self.suite_report)?.len();
        let result = work(self);
        // Failures before the deadline are real. Later errors come from killing the stage's processes.
        let is_interrupted = deadline::has_passed() && !self.tally.has_failures();
        self.collect_skips(earlier_skips, SystemTime::now() - begin.elapsed())?;
        let (outcome, remark) = match &result {
            _ if is_interrupted => (None, "stopped at the time limit".to_owned()),
            Ok(StageOutcome::Passed) if self.tally.has_skips() => {
                (Some(SuiteOutcome::Skipped), "passed, with skips".into())
            }
            Ok(StageOutcome::Passed) => (Some(SuiteOutcome::Passed), "passed".into()),
            Ok(StageOutcome::Skipped(why)) => {
                println!("skipped: {why}");
                self.tally.skip(&format!("stage {name}"), why);
                (Some(SuiteOutcome::Skipped), format!("skipped: {why}"))
            }
            Err(_) => {
                self.tally.count_failure();
                (Some(SuiteOutcome::Failed), "failed".into())
            }
        };
        self.tally.add(earlier_tally);
        self.rows.push(vec![name.to_owned(), minutes(begin.elapsed()), remark]);
        let Some(outcome) = outcome else { return Ok(()) };
        self.cache.record(name, outcome)?;
        result.map(drop).map_err(|cause| format!("{name}: {cause}").into())
    }

    /// Records the outcome of one of [`Self::modules`].
    pub(crate) fn finish_module(&mut self, module: &str, outcome: SuiteOutcome) -> Result {
        self.cache.record(&format!("{}/{module}", self.stage), outcome)
    }

    /// Runs a test command. Collects the test results from its output, and lets it add suites to the suite report.
    pub(crate) fn check(&mut self, command: &mut Command) -> Result<StageOutcome> {
        command.env(suites::VARIABLE, &self.suite_report);
        command::run_reading(command, |line| self.tally.read(line))?;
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

    /// Prints the suites, the stages with their durations, all that did not run, and finally the test counts.
    pub(crate) fn print_summary(mut self) -> Result {
        suites::print(&self.suite_report)?;
        self.rows.push(vec!["together".into(), minutes(self.started.elapsed()), String::new()]);
        table::print("Stages", &["stage", "minutes", ""], &self.rows);
        print_list("Cached: passed earlier with the same inputs, and not counted below", &by_stage(&self.cache.cached));
        print_list("Not run: `cargo xtask test --all` continues with these", &self.cache.not_run());
        print_list("Skipped", &self.tally.skipped());
        println!("\n{}", self.tally);
        Ok(())
    }

    /// Adds the running stage's skips that its output does not show.
    fn collect_skips(&mut self, already_read: usize, since: SystemTime) -> Result {
        for (name, reason) in suites::skipped(&self.suite_report)?.iter().skip(already_read) {
            self.tally.skip_passed(name, reason);
        }
        for (name, reason) in junit::skipped(&paths::target(), since)? {
            self.tally.skip(&name, &reason);
        }
        Ok(())
    }
}

fn print_list(title: &str, lines: &[String]) {
    if !lines.is_empty() {
        println!("\n{title}\n  {}", lines.join("\n  "));
    }
}

/// Shortens a list of suites by counting the modules of each stage.
fn by_stage(suites: &[String]) -> Vec<String> {
    let mut stages = BTreeMap::<_, Vec<_>>::new();
    for suite in suites {
        stages.entry(suite.split('/').next().unwrap_or_default()).or_default().push(suite);
    }
    let line = |(stage, suites): (&str, Vec<&String>)| match suites[..] {
        [only] => only.clone(),
        _ => format!("{stage}: {} suites", suites.len()),
    };
    stages.into_iter().map(line).collect()
}

fn minutes(time: Duration) -> String {
    format!("{:.1}", time.as_secs_f64() / 60.0)
}
