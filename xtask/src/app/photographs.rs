//! `cargo xtask bench photographs`: runs thirty hard-to-read photographs through the patient page and the app's
//! scanner.

use super::{project::property, screens};
use crate::bindings::recreate_dir;
use crate::{Result, browser_tests, command, paths, setup, table};
use std::fs;

/// Prints which photographs each scanner reads, and the totals.
pub(crate) fn bench() -> Result {
    setup::provide(browser_tests::NEEDS)?;
    let folder = paths::target().join("photographs");
    recreate_dir(&folder)?;
    browser_tests::photographs(&folder)?;
    screens::build()?;
    let mut test = screens::test_command()?;
    command::run(test.args(["--tests", "PhotographsTest", "--quiet"]).arg(property("photographs", &folder)))?;
    let read = |name: &str| fs::read_to_string(folder.join(name));
    let (page, app) = (read("page.tsv")?, read("app.tsv")?);
    let last = |row: &str| row.rsplit('\t').next().unwrap_or_default().to_owned();
    let mut rows: Vec<Vec<String>> = page
        .lines()
        .zip(app.lines())
        .map(|(page, app)| vec![page.split('\t').next().unwrap_or_default().to_owned(), last(page), last(app)])
        .collect();
    let count = |column: usize| rows.iter().filter(|row| row.get(column).is_some_and(|cell| !cell.is_empty())).count();
    let together = vec!["together".to_owned(), count(1).to_string(), count(2).to_string()];
    rows.push(together);
    table::print("Photographs that are hard to read", &["photograph", "patient page", "Android app"], &rows);
    Ok(())
}
