//! `cargo xtask fuzz`: runs every fuzz target for a fixed time, with memory and time limits.

use crate::parallel::map_parallel;
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, build_cache, command, paths, setup, table};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Instant;

/// The libFuzzer limits: memory in MB, seconds per input, and bytes per input.
const LIMITS: &[&str] = &["-rss_limit_mb=256", "-timeout=1", "-max_len=1048576"];

const SECONDS: u32 = 60;

/// The fuzzing time per target in `cargo xtask test`. It is long enough to reveal a broken target, or a decoder that
/// fails on inputs close to the seeds.
const SECONDS_IN_TEST: u32 = 4;

pub(crate) fn task(arguments: &[&str]) -> Result {
    let (seconds, targets) = match arguments {
        ["--seconds", number, targets @ ..] => {
            (number.parse().map_err(|_| format!("`{number}` is no number of seconds"))?, targets)
        }
        targets => (SECONDS, targets),
    };
    setup::provide(&[&setup::NIGHTLY, &setup::CARGO_FUZZ])?;
    let all = list_targets()?;
    if let Some(unknown) = targets.iter().find(|target| !all.iter().any(|known| known == *target)) {
        return Err(format!("there is no fuzz target `{unknown}`; there are {}", all.join(", ")).into());
    }
    let chosen = all.iter().map(String::as_str).filter(|target| targets.is_empty() || targets.contains(target));
    fuzz(&chosen.collect::<Vec<_>>(), seconds)
}

/// Runs each target briefly to detect broken ones. Skipped if there is no nightly compiler.
pub(crate) fn stage(_: &mut TestRun) -> Result<StageOutcome> {
    if !(setup::NIGHTLY.present)() {
        return Ok(StageOutcome::Skipped("no nightly compiler; `cargo xtask setup nightly` installs it".into()));
    }
    build()?;
    let targets = list_targets()?;
    fuzz(&targets.iter().map(String::as_str).collect::<Vec<_>>(), SECONDS_IN_TEST)?;
    Ok(StageOutcome::Passed)
}

/// Builds all targets once per run, if there is a nightly compiler.
pub(crate) fn build() -> Result {
    if !(setup::NIGHTLY.present)() {
        return Ok(());
    }
    build_cache::once_per_run("the fuzz targets", || {
        setup::provide(&[&setup::CARGO_FUZZ])?;
        command::run(&mut cargo_fuzz("build"))
    })
}

/// Runs `targets`, one per core at a time. A crash in one does not stop the others.
fn fuzz(targets: &[&str], seconds: u32) -> Result {
    println!("fuzzing {} targets for {seconds} s each", targets.len());
    let programs = build_targets(targets)?;
    let results = map_parallel(targets, |target| fuzz_one(&programs.join(target), target, seconds))?;
    let rows: Vec<_> = results.iter().map(|(target, report)| report.row(target)).collect();
    table::print("Fuzzing", &["target", "runs", "seconds", "slowest s", "peak MB", "crashes"], &rows);
    let crashes = results.iter().filter(|(_, report)| report.crashed).count();
    if crashes > 0 {
        return Err(format!("{crashes} fuzz targets crashed; the inputs lie in {}", artifacts().display()).into());
    }
    Ok(())
}

/// The statistics that libFuzzer prints at the end of a run.
#[derive(Default)]
struct FuzzStats {
    runs: String,
    slowest_s: String,
    peak_mb: String,
    seconds: u64,
    crashed: bool,
}

impl FuzzStats {
    fn read(&mut self, line: &str) {
        for (prefix, field) in [
            ("stat::number_of_executed_units:", &mut self.runs),
            ("stat::slowest_unit_time_sec:", &mut self.slowest_s),
            ("stat::peak_rss_mb:", &mut self.peak_mb),
        ] {
            if let Some(value) = line.strip_prefix(prefix) {
                value.trim().clone_into(field);
            }
        }
    }

    fn row(&self, target: &str) -> Vec<String> {
        let crashes = u8::from(self.crashed);
        vec![
            target.to_owned(),
            self.runs.clone(),
            self.seconds.to_string(),
            self.slowest_s.clone(),
            self.peak_mb.clone(),
            crashes.to_string(),
        ]
    }
}

/// Fuzzes one target. The fuzzer's output is shown only if it finds a crash.
fn fuzz_one(program: &Path, target: &str, seconds: u32) -> Result<FuzzStats> {
    let [corpus, artifacts] = [paths::corpus(target), artifacts().join(target)];
    fs::create_dir_all(&corpus)?;
    fs::create_dir_all(&artifacts)?;
    let mut fuzzer = command::program(&program.display().to_string());
    fuzzer.args(LIMITS).args(["-print_final_stats=1", &format!("-max_total_time={seconds}")]);
    fuzzer.arg(format!("-artifact_prefix={}/", artifacts.display())).arg(corpus);
    let seeds = paths::root().join("core/fuzz/seeds").join(target);
    if seeds.exists() {
        fuzzer.arg(seeds);
    }
    let begin = Instant::now();
    let output = fuzzer.output()?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    let mut report = FuzzStats { crashed: !output.status.success(), ..FuzzStats::default() };
    stderr.lines().for_each(|line| report.read(line));
    report.seconds = begin.elapsed().as_secs();
    println!("  {target}: {}", if report.crashed { &stderr } else { "nothing found" });
    Ok(report)
}

/// Builds the targets and returns the directory of their binaries.
fn build_targets(targets: &[&str]) -> Result<PathBuf> {
    let all = list_targets()?;
    if targets.len() == all.len() {
        build()?;
    } else {
        targets.iter().try_for_each(|target| command::run(cargo_fuzz("build").arg(target)))?;
    }
    let about = command::stdout(command::program("rustc").arg("-vV"))?;
    let host = about.lines().find_map(|line| line.strip_prefix("host: ")).ok_or("rustc names no host")?;
    Ok(paths::target().join("fuzz").join(host).join("release"))
}

fn list_targets() -> Result<Vec<String>> {
    let mut list = command::nightly_cargo();
    list.args(["fuzz", "list", "--fuzz-dir", "core/fuzz"]);
    Ok(command::stdout(&mut list)?.lines().map(str::to_owned).collect())
}

/// Creates a `cargo fuzz` command without a sanitizer. Core has no unsafe code, Miri checks for undefined behaviour in
/// its dependencies, and a sanitizer would distort the memory measurements.
fn cargo_fuzz(verb: &str) -> Command {
    let mut cargo = command::nightly_cargo();
    cargo.args(["fuzz", verb, "--fuzz-dir", "core/fuzz", "--sanitizer", "none", "--target-dir"]);
    cargo.arg(paths::target().join("fuzz"));
    cargo
}

fn artifacts() -> std::path::PathBuf {
    paths::target().join("fuzz-artifacts")
}
