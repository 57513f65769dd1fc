//! `cargo xtask cover`: measures the line coverage of `medproof-core` from its own tests and those in `tests/`, and
//! enforces a minimum.

use crate::{Result, command, expect_no_arguments, paths, setup, table};
use std::fs;
use std::path::Path;

/// The minimum line coverage of core.
const MIN_PERCENT: f64 = 95.0;

/// The packages whose tests count towards coverage. The rest of the workspace also exercises core, but takes ten times
/// as long to build.
const PACKAGES: &[&str] = &["--package", "medproof-core", "--package", "medproof-tests"];

pub(crate) fn task(arguments: &[&str]) -> Result {
    expect_no_arguments(arguments)?;
    setup::provide(&[&setup::LLVM_TOOLS, &setup::CARGO_LLVM_COV])?;
    let report = paths::target().join("coverage.lcov");
    let mut cargo = command::cargo();
    cargo.args(["llvm-cov", "--all-features", "--lcov", "--output-path"]);
    command::run(cargo.arg(&report).args(PACKAGES))?;
    let files = core_files(&fs::read_to_string(report)?)?;
    check(&files)
}

/// The numbers of executable and executed lines in one file.
struct FileCoverage {
    name: String,
    lines: usize,
    run: usize,
}

/// Parses the coverage of core's files from an lcov report. `SF:` starts a file, and `DA:line,times` gives one line's
/// hit count. Unit tests at the end of a file are excluded.
fn core_files(lcov: &str) -> Result<Vec<FileCoverage>> {
    let source = paths::root().join("core/src");
    let mut files = Vec::new();
    for record in lcov.split("end_of_record") {
        let Some(path) = record.lines().find_map(|line| line.strip_prefix("SF:")) else {
            continue;
        };
        let Ok(name) = Path::new(path).strip_prefix(&source) else {
            continue;
        };
        let code = lines_before_tests(&fs::read_to_string(path)?);
        let data = record.lines().filter_map(|line| line.strip_prefix("DA:")?.split_once(','));
        let counted: Vec<bool> = data
            .filter(|(number, _)| number.parse().is_ok_and(|number: usize| number <= code))
            .map(|(_, times)| !times.starts_with('0'))
            .collect();
        let run = counted.iter().filter(|&&run| run).count();
        files.push(FileCoverage { name: name.display().to_string(), lines: counted.len(), run });
    }
    Ok(files)
}

fn lines_before_tests(source: &str) -> usize {
    source.lines().take_while(|line| line.trim() != "#[cfg(test)]").count()
}

fn check(files: &[FileCoverage]) -> Result {
    let together = FileCoverage {
        name: "together".into(),
        lines: files.iter().map(|file| file.lines).sum(),
        run: files.iter().map(|file| file.run).sum(),
    };
    let rows: Vec<_> = files.iter().chain([&together]).map(row).collect();
    table::print("Lines of core that tests run", &["file", "lines", "not run", "percent"], &rows);
    let percent = percent(&together);
    if percent < MIN_PERCENT {
        return Err(format!("{percent:.1} % of core's lines are less than the bound of {MIN_PERCENT} %").into());
    }
    Ok(())
}

fn row(file: &FileCoverage) -> Vec<String> {
    let missed = file.lines - file.run;
    vec![file.name.clone(), file.lines.to_string(), missed.to_string(), format!("{:.1}", percent(file))]
}

#[expect(clippy::cast_precision_loss, reason = "line numbers are far below 2^52")]
fn percent(file: &FileCoverage) -> f64 {
    if file.lines == 0 { 100.0 } else { 100.0 * file.run as f64 / file.lines as f64 }
}
