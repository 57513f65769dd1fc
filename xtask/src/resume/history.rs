//! The last run of each suite, stored as lines of `suite<TAB>outcome<TAB>time<TAB>inputs<TAB>own inputs`.

use crate::Result;
use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

/// The result of a suite that ran to its end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SuiteOutcome {
    Passed,
    /// No test failed, but at least one was skipped.
    Skipped,
    Failed,
}

/// The hashes of a suite's inputs.
#[derive(Clone, Copy, Debug)]
pub(super) struct InputHashes {
    pub(super) all: u64,
    /// The hash of the suite's own files. It only decides the order.
    pub(super) own: u64,
}

/// The reason to run a suite, most urgent first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Priority {
    ChangedOrFailed,
    /// Any other suite without a valid pass, with the Unix time of its last run, or 0.
    LastRun(u64),
}

/// The last run of a suite.
#[derive(Clone, Copy)]
pub(super) struct LastRun {
    pub(super) outcome: SuiteOutcome,
    pub(super) unix_seconds: u64,
    pub(super) inputs: InputHashes,
}

/// The last runs, by suite.
pub(super) struct History {
    file: PathBuf,
    runs: BTreeMap<String, LastRun>,
}

impl History {
    /// Reads `file`. Damaged lines are dropped, so their suites run again.
    pub(super) fn load(file: PathBuf) -> Self {
        let runs = fs::read_to_string(&file).unwrap_or_default().lines().filter_map(parse).collect();
        Self { file, runs }
    }

    /// Returns true if the suite's last run had these inputs, and passed without a skip.
    pub(super) fn has_passed(&self, suite: &str, inputs: InputHashes) -> bool {
        self.runs.get(suite).is_some_and(|run| run.outcome == SuiteOutcome::Passed && run.inputs.all == inputs.all)
    }

    pub(super) fn priority(&self, suite: &str, inputs: InputHashes) -> Priority {
        match self.runs.get(suite) {
            Some(run) if run.outcome == SuiteOutcome::Failed || run.inputs.own != inputs.own => {
                Priority::ChangedOrFailed
            }
            run => Priority::LastRun(run.map_or(0, |run| run.unix_seconds)),
        }
    }

    /// Replaces the suite's last run and saves at once, so that an interrupted check loses nothing.
    pub(super) fn record(&mut self, suite: &str, run: LastRun) -> Result {
        // Another check in the same checkout may have recorded a failure meanwhile.
        *self = Self::load(self.file.clone());
        self.runs.insert(suite.to_owned(), run);
        let lines = self.runs.iter().map(|(suite, LastRun { outcome, unix_seconds, inputs })| {
            format!("{suite}\t{outcome:?}\t{unix_seconds}\t{}\t{}\n", inputs.all, inputs.own)
        });
        let temporary = self.file.with_extension(std::process::id().to_string());
        fs::write(&temporary, lines.collect::<String>())?;
        Ok(fs::rename(temporary, &self.file)?)
    }
}

fn parse(line: &str) -> Option<(String, LastRun)> {
    let [suite, outcome, time, all, own] = line.split('\t').collect::<Vec<_>>()[..] else { return None };
    let outcomes = [SuiteOutcome::Passed, SuiteOutcome::Skipped, SuiteOutcome::Failed];
    let outcome = outcomes.into_iter().find(|known| format!("{known:?}") == outcome)?;
    let inputs = InputHashes { all: all.parse().ok()?, own: own.parse().ok()? };
    Some((suite.to_owned(), LastRun { outcome, unix_seconds: time.parse().ok()?, inputs }))
}

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::{SuiteOutcome::*, *};

    const INPUTS: InputHashes = InputHashes { all: 1, own: 2 };

    fn reloaded(name: &str, runs: &[(&str, SuiteOutcome)]) -> History {
        let file = std::env::temp_dir().join(format!("medproof-history-{name}-{}.tsv", std::process::id()));
        fs::write(&file, "damaged\tPassed\t1\t1\n").unwrap();
        for (&(suite, outcome), unix_seconds) in runs.iter().zip(1..) {
            History::load(file.clone()).record(suite, LastRun { outcome, unix_seconds, inputs: INPUTS }).unwrap();
        }
        let history = History::load(file.clone());
        fs::remove_file(file).unwrap();
        history
    }

    #[test]
    fn only_the_latest_pass_with_the_same_inputs_counts() {
        let history = reloaded("pass", &[("good", Passed), ("skipped", Skipped), ("flaky", Passed), ("flaky", Failed)]);
        assert!(history.has_passed("good", INPUTS));
        assert!(!history.has_passed("good", InputHashes { all: 9, ..INPUTS }));
        for suite in ["skipped", "flaky", "damaged", "new"] {
            assert!(!history.has_passed(suite, INPUTS), "{suite}");
        }
    }

    #[test]
    fn changed_and_failed_suites_come_first_and_then_the_longest_unrun() {
        let history = reloaded("order", &[("old", Passed), ("recent", Skipped), ("edited", Passed), ("bad", Failed)]);
        let mut suites = [("recent", 2), ("old", 2), ("new", 2), ("edited", 3), ("bad", 2)];
        suites.sort_by_key(|&(suite, own)| history.priority(suite, InputHashes { all: 9, own }));
        assert_eq!(suites.map(|(suite, _)| suite), ["edited", "bad", "new", "old", "recent"]);
    }
}
