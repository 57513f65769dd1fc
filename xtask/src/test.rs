//! `cargo xtask test`: the quick check, and with `--all` everything that a change must pass.

use crate::parallel::with_background;
use crate::resume::{Batch, StageInputs};
use crate::setup::{self, Prerequisite};
use crate::stage::{StageOutcome, TestRun, TestStage};
use crate::stages::{self, Tier};
use crate::{Result, all_passed, command, deadline, paths};
use std::fs::{self, File};
use std::time::Duration;

/// Runs the selected stages. A failing stage does not stop the others.
pub(crate) fn task(arguments: &[&str]) -> Result {
    let options = TestOptions::parse(arguments)?;
    let _lock = lock_target()?;
    let mut run = TestRun::begin()?;
    let result = all_passed([run_first(&mut run, &options), run_rest(&mut run, &options)]);
    let is_complete = run.cache.not_run().is_empty() || deadline::has_passed();
    run.print_summary()?;
    result?;
    if is_complete { Ok(()) } else { Err("some suites reported no result".into()) }
}

/// Waits for any other check in the same target folder, which would rebuild the demo data and pages under this one's tests.
fn lock_target() -> Result<File> {
    fs::create_dir_all(paths::target())?;
    let lock = File::create(paths::target().join("check.lock"))?;
    if lock.try_lock().is_err() {
        println!("waiting for another check in {}", paths::target().display());
        lock.lock()?;
    }
    Ok(lock)
}

/// The command line of `cargo xtask test`.
struct TestOptions<'a> {
    tier: Tier,
    /// The named stages and suites. They replace those of `tier`.
    names: Vec<&'a str>,
    use_cache: bool,
    time_limit: Option<Duration>,
}

impl<'a> TestOptions<'a> {
    fn parse(arguments: &[&'a str]) -> Result<Self> {
        let mut options = Self { tier: Tier::Quick, names: Vec::new(), use_cache: true, time_limit: None };
        let mut arguments = arguments.iter().copied();
        while let Some(argument) = arguments.next() {
            match argument {
                "--all" => options.tier = options.tier.max(Tier::All),
                "--long" => options.tier = Tier::Long,
                "--no-cache" => options.use_cache = false,
                "--minutes" => {
                    let minutes = arguments.next().and_then(|number| number.parse::<u32>().ok());
                    options.time_limit =
                        Some(Duration::from_secs(60) * minutes.ok_or("`--minutes` needs a whole number")?);
                }
                _ if argument.starts_with('-') => return Err(format!("unexpected argument `{argument}`").into()),
                name => options.names.push(known_name(name)?),
            }
        }
        if options.time_limit.is_some() && options.tier == Tier::Quick {
            return Err("`--minutes` needs `--all`: the quick check always runs to its end".into());
        }
        options.use_cache &= options.tier != Tier::Quick && options.names.is_empty();
        Ok(options)
    }

    /// Returns the selected stages of the tiers that `filter` accepts.
    fn stages(&self, filter: fn(Tier) -> bool) -> Vec<&'static TestStage> {
        let is_selected = |tier, stage: &TestStage| match self.names[..] {
            [] => tier <= self.tier,
            _ => self.names.iter().any(|name| stage_of(name) == stage.name),
        };
        let selected = stages::up_to(Tier::Long).filter(|(tier, stage)| filter(*tier) && is_selected(*tier, stage));
        selected.map(|(_, stage)| stage).collect()
    }

    fn includes(&self, suite: &str) -> bool {
        self.names.is_empty() || self.names.contains(&suite) || self.names.contains(&stage_of(suite))
    }
}

fn stage_of(suite: &str) -> &str {
    suite.split('/').next().unwrap_or_default()
}

/// Fails unless `name` is a stage or a suite.
fn known_name(name: &str) -> Result<&str> {
    let all = || stages::up_to(Tier::Long).map(|(_, stage)| stage);
    let mut known: Vec<String> = all().map(|stage| stage.name.to_owned()).collect();
    if let Some((parent, _)) = name.split_once('/')
        && let Some(list) = all().find(|stage| stage.name == parent).and_then(|stage| stage.modules)
    {
        known = list()?
            .iter()
            .filter(|module| module.has_tests)
            .map(|module| format!("{parent}/{}", module.name))
            .collect();
    }
    if known.iter().any(|known| known == name) {
        return Ok(name);
    }
    Err(format!("there is no stage or suite `{name}`; there are {}", known.join(", ")).into())
}

/// Runs the quick check and clippy. With a time limit they still run whole and uncached, so that every such run
/// proves at least them.
///
/// Nothing builds in the background, because the linters read files that a build of the pages rewrites.
fn run_first(run: &mut TestRun, options: &TestOptions<'_>) -> Result {
    let stages = options.stages(|tier| tier <= Tier::Required);
    provide_tools(run, &stages)?;
    let use_cache = options.use_cache && options.time_limit.is_none();
    let batches = run.cache.plan(&inputs_of(&stages), |suite| options.includes(suite), use_cache)?;
    run_each(run, &batches)
}

/// Runs the other stages until the time is up, while later ones build in the background.
fn run_rest(run: &mut TestRun, options: &TestOptions<'_>) -> Result {
    let stages = options.stages(|tier| tier > Tier::Required);
    if let Some(limit) = options.time_limit {
        deadline::set(run.started + limit);
    }
    provide_tools(run, &stages)?;
    let batches = run.cache.plan(&inputs_of(&stages), |suite| options.includes(suite), options.use_cache)?;
    deadline::enforce();
    with_background(|| run_each(run, &batches), || run_prebuilds(&batches)).map(drop)
}

fn provide_tools(run: &mut TestRun, stages: &[&TestStage]) -> Result {
    let mut needs: Vec<&Prerequisite> = Vec::new();
    for part in stages.iter().flat_map(|stage| stage.needs) {
        if !needs.iter().any(|known| known.name == part.name) {
            needs.push(part);
        }
    }
    if needs.is_empty() {
        return Ok(());
    }
    run.stage("set-up", |_| setup::provide(&needs).map(|()| StageOutcome::Passed))
}

fn inputs_of(stages: &[&TestStage]) -> Vec<StageInputs> {
    stages.iter().map(|stage| stage.inputs()).collect()
}

fn find_stage(batch: &Batch) -> Result<&'static TestStage> {
    let found = stages::up_to(Tier::Long).map(|(_, stage)| stage).find(|stage| stage.name == batch.stage);
    found.ok_or_else(|| format!("there is no stage {}", batch.stage).into())
}

fn run_each(run: &mut TestRun, batches: &[Batch]) -> Result {
    all_passed(batches.iter().map(|batch| run.batch(find_stage(batch)?, batch)))
}

/// Runs the prebuild steps of all stages except the first. The first stage starts at once, so it builds in the
/// foreground.
fn run_prebuilds(batches: &[Batch]) -> Result {
    command::silence();
    let builds = batches.iter().skip(1).filter_map(|batch| find_stage(batch).ok()?.prebuild);
    for build in builds.take_while(|_| !deadline::has_passed()) {
        // Ignore errors: the stage retries the build and shows them.
        let _ = build();
    }
    Ok(())
}

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::{TestOptions, Tier, stages};

    #[test]
    fn the_long_run_has_every_stage() {
        let count =
            |arguments: &[&str]| TestOptions::parse(arguments).map(|options| options.stages(|_| true).len()).ok();
        assert_eq!(count(&[]), Some(stages::up_to(Tier::Quick).count()));
        assert_eq!(count(&["--all", "web"]), Some(1));
        assert_eq!(count(&["--all"]), Some(stages::up_to(Tier::All).count()));
        assert_eq!(count(&["--long", "--all"]), Some(stages::up_to(Tier::Long).count()));
        assert_eq!(count(&["clippy", "miri"]), Some(2));
        for wrong in
            ["--longer", "cliff", "web/none.test.js", "web/demo.js", "kotlin/x", "--all --minutes", "--minutes 5"]
        {
            assert_eq!(count(&wrong.split(' ').collect::<Vec<_>>()), None, "{wrong}");
        }
    }

    #[test]
    fn only_an_unrestricted_full_run_uses_the_cache() {
        let uses_cache = |arguments: &[&str]| TestOptions::parse(arguments).unwrap().use_cache;
        assert!(uses_cache(&["--all"]));
        assert!(!uses_cache(&[]) && !uses_cache(&["--all", "--no-cache"]) && !uses_cache(&["--all", "web"]));
    }

    #[test]
    fn a_suite_can_be_named() {
        let options = TestOptions::parse(&["system/orders", "web"]).unwrap();
        assert!(options.includes("system/orders") && options.includes("web/offline.test.js"));
        assert!(!options.includes("system/stock"));
    }
}
