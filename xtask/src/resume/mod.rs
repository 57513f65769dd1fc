//! Resumes `cargo xtask test --all`: decides which suites must run, and in which order.
//!
//! A suite is a stage, or one module of a stage: `kotlin`, `system/orders`, `web/console/login.test.js`. It is cached
//! if it last passed, without a skip, on the same files, tools and environment variables.

mod environment;
mod history;
pub(crate) mod inputs;
mod test_module;

pub(crate) use history::SuiteOutcome;
pub(crate) use test_module::TestModule;

use crate::setup::Prerequisite;
use crate::{Result, paths};
use history::{History, InputHashes, LastRun, Priority};
use inputs::{Area, InputFile};
use std::collections::BTreeMap;
use std::time::SystemTime;

/// The parts of a stage that decide whether it must run.
pub(crate) struct StageInputs {
    pub(crate) name: &'static str,
    pub(crate) needs: &'static [&'static Prerequisite],
    pub(crate) areas: Option<&'static [Area]>,
    pub(crate) modules: Option<fn() -> Result<Vec<TestModule>>>,
}

/// Suites of one stage that run together.
pub(crate) struct Batch {
    pub(crate) stage: &'static str,
    pub(crate) suites: Vec<String>,
    is_urgent: bool,
}

/// The inputs of this run, and the results of earlier ones.
pub(crate) struct SuiteCache {
    files: Vec<InputFile>,
    /// The hash of the outside data and the environment variables.
    environment: u64,
    history: History,
    /// The hashes of each planned suite, and the positions of its inputs in `files`.
    planned: BTreeMap<String, (InputHashes, Vec<usize>)>,
    /// The suites that need not run.
    pub(crate) cached: Vec<String>,
}

impl SuiteCache {
    /// Hashes the inputs and loads the history. Nothing is cached in a folder that is no git checkout.
    pub(crate) fn open() -> Result<Self> {
        let has_git = paths::root().join(".git").exists();
        Ok(Self {
            files: if has_git { inputs::read_checkout()? } else { Vec::new() },
            environment: inputs::hash((has_git.then(inputs::hash_outside_data).transpose()?, environment::variables())),
            history: History::load(paths::target().join("test-history.tsv")),
            planned: BTreeMap::new(),
            cached: Vec::new(),
        })
    }

    /// Returns the selected suites of `stages` that must run. With `resume`, leaves out the cached ones, and puts the
    /// most urgent first. Call it after the stages' tools are installed.
    pub(crate) fn plan(
        &mut self,
        stages: &[StageInputs],
        is_selected: impl Fn(&str) -> bool,
        resume: bool,
    ) -> Result<Vec<Batch>> {
        let mut versions = environment::ToolVersions::default();
        let mut due = Vec::new();
        for stage in stages {
            let tools = versions.of(stage.needs);
            let is_cacheable = stage.areas.is_some() && !self.files.is_empty();
            for suite in suites_of(stage, &self.files)?.into_iter().filter(|suite| is_selected(&suite.name)) {
                let hash =
                    |positions: &[usize]| inputs::hash_files(positions.iter().filter_map(|&at| self.files.get(at)));
                let all = inputs::hash((hash(&suite.inputs), &tools, self.environment));
                let hashes = InputHashes { all, own: hash(&suite.own) };
                if resume && is_cacheable && self.history.has_passed(&suite.name, hashes) {
                    self.cached.push(suite.name);
                    continue;
                }
                due.push((resume.then(|| self.history.priority(&suite.name, hashes)), stage.name, suite.name.clone()));
                self.planned.insert(suite.name, (hashes, suite.inputs));
            }
        }
        Ok(into_batches(due))
    }

    /// Saves the result of a planned suite. A pass does not count if one of its inputs was edited during the run.
    pub(crate) fn record(&mut self, suite: &str, outcome: SuiteOutcome) -> Result {
        let Some((inputs, positions)) = self.planned.remove(suite) else { return Ok(()) };
        let is_unchanged = positions.iter().filter_map(|&at| self.files.get(at)).all(InputFile::is_unchanged);
        if outcome == SuiteOutcome::Passed && !is_unchanged {
            return Ok(());
        }
        let unix_seconds = SystemTime::UNIX_EPOCH.elapsed()?.as_secs();
        self.history.record(suite, LastRun { outcome, unix_seconds, inputs })
    }

    /// Returns the planned suites that have no result.
    pub(crate) fn not_run(&self) -> Vec<String> {
        self.planned.keys().cloned().collect()
    }
}

/// A suite, with the positions of its files among those of the checkout.
struct Suite {
    name: String,
    inputs: Vec<usize>,
    own: Vec<usize>,
}

fn suites_of(stage: &StageInputs, files: &[InputFile]) -> Result<Vec<Suite>> {
    let select = |keep: &dyn Fn(&InputFile) -> bool| -> Vec<usize> {
        files.iter().enumerate().filter(|(_, file)| keep(file)).map(|(at, _)| at).collect()
    };
    let areas = stage.areas.unwrap_or_default();
    let mut common = select(&|file| file.area.is_none_or(|area| areas.contains(&area)));
    let Some(list_modules) = stage.modules else {
        let own = select(&|file| file.area.is_some_and(|area| areas.first() == Some(&area)));
        return Ok(vec![Suite { name: stage.name.into(), inputs: common, own }]);
    };
    let modules = list_modules()?;
    let mut own = BTreeMap::new();
    for module in &modules {
        let sources = select(&|file| module.files.contains(&file.path));
        common.retain(|at| !sources.contains(at));
        let prefixes = module.documents();
        let documents = select(&|file| prefixes.iter().any(|prefix| file.path.starts_with(prefix)));
        own.insert(&module.name, [sources, documents].concat());
    }
    let own = |module: &TestModule| own.get(&module.name).cloned().unwrap_or_default();
    let suite = |module: &TestModule| Suite {
        name: format!("{}/{}", stage.name, module.name),
        inputs: module.with_dependencies(&modules).into_iter().flat_map(own).chain(common.clone()).collect(),
        own: own(module),
    };
    Ok(modules.iter().filter(|module| module.has_tests).map(suite).collect())
}

/// Sorts the suites by priority. A stage runs at most twice: first its changed and failed suites, later the others.
fn into_batches(mut due: Vec<(Option<Priority>, &'static str, String)>) -> Vec<Batch> {
    due.sort_by_key(|(priority, ..)| *priority);
    let mut batches: Vec<Batch> = Vec::new();
    for (priority, stage, suite) in due {
        let is_urgent = priority == Some(Priority::ChangedOrFailed);
        match batches.iter_mut().find(|batch| batch.stage == stage && batch.is_urgent == is_urgent) {
            Some(batch) => batch.suites.push(suite),
            None => batches.push(Batch { stage, suites: vec![suite], is_urgent }),
        }
    }
    batches
}

#[cfg(test)]
mod tests;
