//! Tests of backward compatibility with the data, proofs, routes and commands of past releases, which are stored in
//! `tests/released`.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

#[path = "released/ageing.rs"]
mod ageing;
#[path = "released/answers.rs"]
mod answers;
#[path = "released/api.rs"]
mod api;
#[path = "released/commands.rs"]
mod commands;
#[path = "released/data.rs"]
mod data;
#[path = "released/interface.rs"]
mod interface;
#[path = "released/pharmacy.rs"]
mod pharmacy;
#[path = "released/record.rs"]
mod record;
#[path = "released/routes.rs"]
mod routes;
#[path = "released/rust_paths.rs"]
mod rust_paths;
#[path = "released/safety_list.rs"]
mod safety_list;
#[path = "released/succession.rs"]
mod succession;

use std::{
    fs,
    path::{Path, PathBuf},
};

/// Returns the directory of each release.
fn releases() -> Vec<PathBuf> {
    folders(Path::new("../tests/released"))
}

/// Returns the directories of additional releases, which are stored next to the external test suites. If they are not
/// installed, marks the test as skipped and returns an empty list.
fn external_releases() -> Vec<PathBuf> {
    medproof_tests::suites::find("../released").map_or_else(Vec::new, |folder| folders(&folder))
}

fn folders(parent: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(parent).expect("releases").map(|entry| entry.expect("an entry").path());
    let releases: Vec<PathBuf> = entries.filter(|path| path.is_dir()).collect();
    assert!(!releases.is_empty(), "no release is there");
    releases
}

/// Returns the directory of the first release. Some tests modify copies of its files to check that breaking changes are
/// detected.
fn first_release() -> PathBuf {
    PathBuf::from("../tests/released/1e0e874")
}

fn read(release: &Path, name: &str) -> String {
    let path = release.join(name);
    fs::read_to_string(&path).unwrap_or_else(|cause| panic!("{}: {cause}", path.display()))
}
