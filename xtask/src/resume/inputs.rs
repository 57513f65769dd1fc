//! The files that each suite depends on.
//!
//! A file in one of the [`AREAS`] is an input of the stages that name this area. Any other file is an input of every
//! suite, so a file that nobody has classified invalidates all passes.

use crate::{Result, command, paths};
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

/// A part of the checkout, as patterns of the form `prefix` or `prefix*suffix`. The longest match decides.
pub(crate) type Area = &'static [&'static str];

pub(crate) const NODE: Area = &["node-full/"];
pub(crate) const NODE_TESTS: Area = &["node-full/tests/"];
/// The files in the node's tests that other programs than `all.rs` include.
pub(crate) const NODE_FIXTURES: Area = &[
    "node-full/tests/contract_chain/",
    "node-full/tests/goods/",
    "node-full/tests/log.rs",
    "node-full/tests/servers/",
    "node-full/tests/test_node/",
    "node-full/tests/testnet/",
];
pub(crate) const NODE_BENCHES: Area = &["node-full/benches/"];
pub(crate) const CRATE_TESTS: Area = &[
    "node-full/consensus/tests/",
    "node-full/contracts/tests/",
    "node-full/epcis/tests/",
    "node-full/leaflets/tests/",
    "node-full/lists/tests/",
    "node-full/rules/tests/",
    "node-full/store/tests/",
    "tests/tests/",
];
pub(crate) const NPM: Area = &["wasm/"];
pub(crate) const NPM_TESTS: Area = &["tests/packaging/npm/*.test.js", "tests/packaging/bundlers/", "examples/"];
pub(crate) const PAGES: Area = &["demo-web/"];
pub(crate) const BROWSER_TESTS: Area = &["tests/e2e/*.test.js"];
pub(crate) const SCRIPT_FIXTURES: Area = &["tests/e2e/", "tests/packaging/npm/"];
pub(crate) const MOBILE: Area = &["mobile-bindings/"];
pub(crate) const KOTLIN: Area = &["mobile-bindings/kotlin/", "mobile-bindings/android/"];
pub(crate) const SWIFT: Area = &["mobile-bindings/swift/", "mobile-bindings/ios/"];
pub(crate) const PYTHON: Area = &["mobile-bindings/python/"];
pub(crate) const DOCS: Area = &["docs/", "README.md", "README.zh.md"];
/// Files that only the linters and the quick tests read.
pub(crate) const PROJECT: Area = &[
    ".eslintignore",
    ".github/",
    ".oxlintrc.json",
    ".prettierignore",
    "CONTRIBUTING.md",
    "SECURITY.md",
    "docs/reference/benchmarks.md",
    "docs/pictures/peers.svg",
    "xtask/src/install.rs",
    "xtask/src/release.rs",
    "xtask/src/semver.rs",
];

/// All areas.
pub(crate) const AREAS: &[Area] = &[
    NODE,
    NODE_TESTS,
    NODE_FIXTURES,
    NODE_BENCHES,
    CRATE_TESTS,
    NPM,
    NPM_TESTS,
    PAGES,
    BROWSER_TESTS,
    SCRIPT_FIXTURES,
    MOBILE,
    KOTLIN,
    SWIFT,
    PYTHON,
    DOCS,
    PROJECT,
];

/// Files inside an area that other areas' code reads. Every suite depends on them.
const SHARED: Area = &[
    "docs/reference/client.md",
    "docs/reference/epcis.md",
    "docs/reference/events.md",
    "docs/reference/format.md",
    "node-full/messages/",
    "node-full/lists/tests/files/",
];

/// Returns the area of the file at `path`, or `None` if every suite depends on it.
fn area_of(path: &str) -> Option<Area> {
    let patterns = AREAS.iter().chain([&SHARED]).flat_map(|area| area.iter().map(|pattern| (*pattern, *area)));
    let matches = patterns.filter(|(pattern, _)| {
        let (prefix, suffix) = pattern.split_once('*').unwrap_or((pattern, ""));
        path.starts_with(prefix) && path.ends_with(suffix)
    });
    let (_, area) = matches.max_by_key(|(pattern, _)| pattern.len())?;
    // Cargo unifies features across the workspace, so each manifest affects every build.
    (area != SHARED && !path.ends_with("Cargo.toml")).then_some(area)
}

/// A file as it was when the run started.
pub(super) struct InputFile {
    /// The path, relative to the checkout.
    pub(super) path: String,
    pub(super) area: Option<Area>,
    /// The hash of the path and the contents.
    hash: u64,
    modified: Option<SystemTime>,
}

impl InputFile {
    pub(super) fn new(path: &str, content_hash: &str, modified: Option<SystemTime>) -> Self {
        Self { path: path.into(), area: area_of(path), hash: hash((path, content_hash)), modified }
    }

    /// Returns true if the file has not been written since it was hashed.
    pub(super) fn is_unchanged(&self) -> bool {
        modified(&paths::root().join(&self.path)) == self.modified
    }
}

/// Hashes the checkout's files, committed or not.
pub(super) fn read_checkout() -> Result<Vec<InputFile>> {
    read_files(&paths::root(), &paths::checkout_files()?)
}

/// Returns one hash of the test data that is kept beside the checkout.
pub(super) fn hash_outside_data() -> Result<u64> {
    let folders = [".", "../cases", "../released", "../released-pharmacy"].map(|name| paths::suites().join(name));
    let hash_folder = |folder: &PathBuf| Ok(hash_files(&read_files(folder, &paths::files_under(folder)?)?));
    Ok(hash(folders.iter().filter(|folder| folder.is_dir()).map(hash_folder).collect::<Result<Vec<_>>>()?))
}

/// Hashes the paths and contents of `files`.
pub(super) fn hash_files<'a>(files: impl IntoIterator<Item = &'a InputFile>) -> u64 {
    hash(files.into_iter().map(|file| file.hash).collect::<Vec<_>>())
}

/// Hashes a value. The result is stable for one version of Rust.
pub(super) fn hash(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

/// Lets git hash the contents, because xtask is built without optimisation.
fn read_files(folder: &Path, names: &[String]) -> Result<Vec<InputFile>> {
    let mut files = Vec::new();
    for names in names.chunks(MAX_ARGUMENTS) {
        let full_paths = || names.iter().map(|name| folder.join(name));
        let times: Vec<_> = full_paths().map(|path| modified(&path)).collect();
        let hashes = command::stdout(command::program("git").args(["hash-object", "--no-filters"]).args(full_paths()))?;
        for ((name, hash), modified) in names.iter().zip(hashes.lines()).zip(times) {
            files.push(InputFile::new(name, hash, modified));
        }
    }
    Ok(files)
}

fn modified(path: &Path) -> Option<SystemTime> {
    fs::metadata(path).and_then(|metadata| metadata.modified()).ok()
}

const MAX_ARGUMENTS: usize = 500;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_prefix_exists() {
        for prefix in AREAS.concat().iter().chain(SHARED).filter_map(|pattern| pattern.split('*').next()) {
            assert!(paths::root().join(prefix).exists(), "{prefix}");
        }
    }

    #[test]
    fn a_file_written_after_hashing_is_changed() {
        let file = |modified| InputFile::new("Cargo.toml", "", modified);
        assert!(file(modified(&paths::root().join("Cargo.toml"))).is_unchanged());
        assert!(!file(Some(SystemTime::UNIX_EPOCH)).is_unchanged());
    }
}
