//! A report file that lists each test suite that ran and how many cases it had.
//!
//! A test that runs a suite appends the line `suite<TAB>name<TAB>count` to the file that
//! `MEDPROOF_SUITE_REPORT` names. A Rust test that returns early appends `skipped<TAB>test<TAB>reason`.

use crate::{Result, paths, table};
use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};

/// The environment variable that gives tests the report's path.
pub(crate) const VARIABLE: &str = "MEDPROOF_SUITE_REPORT";

/// Starts an empty report.
pub(crate) fn begin() -> Result<PathBuf> {
    let report = paths::target().join("suites.tsv");
    fs::create_dir_all(paths::target())?;
    fs::write(&report, "")?;
    Ok(report)
}

/// Adds a suite to the report file. Use this when xtask itself counts the suite's cases.
pub(crate) fn report(report: &Path, suite: &str, cases: usize) -> Result {
    let mut file = fs::OpenOptions::new().append(true).open(report)?;
    Ok(writeln!(file, "suite\t{suite}\t{cases}")?)
}

/// Prints the reported suites.
pub(crate) fn print(report: &Path) -> Result {
    let rows = rows(&fs::read_to_string(report)?);
    if !rows.is_empty() {
        table::print("Suites", &["suite", "cases"], &rows);
    }
    Ok(())
}

/// Returns name and reason of each Rust test that returned early.
pub(crate) fn skipped(report: &Path) -> Result<Vec<(String, String)>> {
    let text = fs::read_to_string(report)?;
    let skips = text.lines().filter_map(|line| line.strip_prefix("skipped\t")?.split_once('\t'));
    Ok(skips.map(|(name, reason)| (name.to_owned(), reason.to_owned())).collect())
}

fn rows(report: &str) -> Vec<Vec<String>> {
    let mut rows: Vec<Vec<String>> = report
        .lines()
        .filter_map(|line| line.strip_prefix("suite\t")?.split_once('\t'))
        .map(|(name, count)| vec![name.to_owned(), count.to_owned()])
        .collect();
    rows.sort();
    rows.dedup();
    rows
}

#[cfg(test)]
mod tests {
    use super::rows;

    #[test]
    fn reads_each_suite_once_in_order() {
        let rows = rows("suite\tmerkle\t196\nother\nsuite\ted25519\t2101\nsuite\tmerkle\t196\n");
        assert_eq!(rows, [["ed25519", "2101"], ["merkle", "196"]]);
    }
}
