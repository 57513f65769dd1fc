//! `cargo xtask fuzz`: runs every fuzz target for a fixed time, with memory and time limits.

use crate::parallel::{cores, map_parallel};
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, build_cache, command, paths, setup, table};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Instant;

/// A package of fuzz targets.
struct Package {
    folder: &'static str,
    /// The libFuzzer limits: memory in MB, seconds per input, and bytes per input.
    limits: [&'static str; 3],
    /// Further arguments in `cargo xtask test`.
    in_test: &'static [&'static str],
}

static PACKAGES: [Package; 2] = [
    Package { folder: "core/fuzz", limits: ["-rss_limit_mb=256", "-timeout=1", "-max_len=1048576"], in_test: &[] },
    // A small workbook may expand to millions of cells within its limits, which is slow in an instrumented build.
    // So a test run only replays the seeds and the corpus.
    Package {
        folder: "node-full/fuzz",
        limits: ["-rss_limit_mb=2048", "-timeout=300", "-max_len=16384"],
        in_test: &["-runs=0"],
    },
];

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
    setup::provide(&[&setup::CARGO_FUZZ])?;
    let mut all = list_targets()?;
    let names: Vec<&str> = all.keys().map(String::as_str).collect();
    if let Some(unknown) = targets.iter().find(|target| !names.contains(target)) {
        return Err(format!("there is no fuzz target `{unknown}`; there are {}", names.join(", ")).into());
    }
    if targets.is_empty() {
        build()?;
    } else {
        all.retain(|target, _| targets.contains(&target.as_str()));
        all.iter().try_for_each(|(target, package)| command::run(build_command(package).arg(target)))?;
    }
    fuzz(&all, seconds, |_| &[])
}

/// Runs each target briefly to detect broken ones.
pub(crate) fn stage(_: &mut TestRun) -> Result<StageOutcome> {
    build()?;
    fuzz(&list_targets()?, SECONDS_IN_TEST, |package| package.in_test)?;
    Ok(StageOutcome::Passed)
}

/// Builds all targets once per run.
pub(crate) fn build() -> Result {
    build_cache::once_per_run("the fuzz targets", || {
        setup::provide(&[&setup::CARGO_FUZZ])?;
        PACKAGES.iter().try_for_each(|package| command::run(&mut build_command(package)))
    })
}

/// Runs `targets`, one per core at a time. A crash in one does not stop the others.
fn fuzz(targets: &BTreeMap<String, &Package>, seconds: u32, arguments: fn(&Package) -> &[&str]) -> Result {
    println!("fuzzing {} targets for {seconds} s each", targets.len());
    let programs = programs_folder()?;
    let names: Vec<&str> = targets.keys().map(String::as_str).collect();
    let results = map_parallel(&names, cores(), |target| {
        let package = targets.get(target).ok_or("unknown fuzz target")?;
        fuzz_one(&programs.join(target), package, target, seconds, arguments(package))
    })?;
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
fn fuzz_one(program: &Path, package: &Package, target: &str, seconds: u32, arguments: &[&str]) -> Result<FuzzStats> {
    let [corpus, artifacts] = [paths::corpus(target), artifacts().join(target)];
    fs::create_dir_all(&corpus)?;
    fs::create_dir_all(&artifacts)?;
    let mut fuzzer = command::program(&program.display().to_string());
    // The targets of the file readers generate their seeds into the corpus.
    fuzzer.env("MEDPROOF_FUZZ_CORPUS", &corpus);
    fuzzer.args(package.limits).args(arguments).args(["-print_final_stats=1", &format!("-max_total_time={seconds}")]);
    fuzzer.arg(format!("-artifact_prefix={}/", artifacts.display())).arg(corpus);
    let seeds = paths::root().join(package.folder).join("seeds").join(target);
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

/// Returns the directory of the targets' binaries.
fn programs_folder() -> Result<PathBuf> {
    let about = command::stdout(command::program("rustc").arg("-vV"))?;
    let host = about.lines().find_map(|line| line.strip_prefix("host: ")).ok_or("rustc names no host")?;
    Ok(paths::target().join("fuzz").join(host).join("release"))
}

fn list_targets() -> Result<BTreeMap<String, &'static Package>> {
    let mut targets = BTreeMap::new();
    for package in &PACKAGES {
        let names = command::stdout(command::cargo().args(["fuzz", "list", "--fuzz-dir", package.folder]))?;
        targets.extend(names.lines().map(|name| (name.to_owned(), package)));
    }
    Ok(targets)
}

/// Creates a `cargo fuzz` command without a sanitizer. Core has no unsafe code, Miri checks for undefined behaviour in
/// its dependencies, and a sanitizer would distort the memory measurements.
fn build_command(package: &Package) -> Command {
    let mut cargo = command::cargo();
    cargo.args(["fuzz", "build", "--fuzz-dir", package.folder, "--sanitizer", "none", "--target-dir"]);
    cargo.arg(paths::target().join("fuzz"));
    cargo
}

fn artifacts() -> std::path::PathBuf {
    paths::target().join("fuzz-artifacts")
}
