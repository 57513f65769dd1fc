//! Paths of the checkout, the build output and the installed tools.

use crate::{Result, command};
use std::env;
use std::fs;
use std::path::{Path, PathBuf};

/// Returns the root of the checkout.
pub(crate) fn root() -> PathBuf {
    // Read `CARGO_MANIFEST_DIR` at run time if it is set. Checkouts that share a target directory may also share this
    // binary, so the value compiled into it could name another checkout.
    let xtask = env::var_os("CARGO_MANIFEST_DIR").unwrap_or_else(|| env!("CARGO_MANIFEST_DIR").into());
    let xtask = PathBuf::from(xtask);
    xtask.parent().map(Path::to_path_buf).unwrap_or(xtask)
}

/// Returns cargo's output directory: `CARGO_TARGET_DIR`, or else `target` in the checkout.
pub(crate) fn target() -> PathBuf {
    path_from_env("CARGO_TARGET_DIR").unwrap_or_else(|| root().join("target"))
}

/// Returns the directory of the installed tools: `MEDPROOF_TOOLS`, or else `medproof/tools` in the user's cache.
pub(crate) fn tools() -> PathBuf {
    path_from_env("MEDPROOF_TOOLS").unwrap_or_else(|| cache().join("tools"))
}

/// Returns the directory of a fuzz target's corpus, which persists between runs.
pub(crate) fn corpus(fuzz_target: &str) -> PathBuf {
    cache().join("corpus").join(fuzz_target)
}

/// Returns the directory of the Node.js tests and their npm packages.
pub(crate) fn node_tests() -> PathBuf {
    root().join("tests/conformance/nodejs")
}

/// Returns the directory of the web pages and their npm packages.
pub(crate) fn demo_web() -> PathBuf {
    root().join("demo-web")
}

/// Returns the directory of the sample projects that use our npm package.
pub(crate) fn consumers() -> PathBuf {
    root().join("tests/packaging/bundlers")
}

/// Returns the directory of the Gradle project.
pub(crate) fn android() -> PathBuf {
    root().join("mobile-bindings/android")
}

/// Returns the directory of the committed test vectors.
pub(crate) fn vectors() -> PathBuf {
    root().join("tests/vectors")
}

/// Returns the directory of other people's test data, which may be absent.
pub(crate) fn suites() -> PathBuf {
    path_from_env("MEDPROOF_SUITES").unwrap_or_else(|| root().join("../shared/suites"))
}

/// Lists the checkout's files that git does not ignore, committed or not, as sorted relative paths.
pub(crate) fn checkout_files() -> Result<Vec<String>> {
    let mut git = command::program("git");
    let names = command::stdout(git.args(["ls-files", "-z", "--cached", "--others", "--exclude-standard"]))?;
    // git also lists tracked files that have been deleted from the working tree.
    let mut names: Vec<_> = names.split('\0').filter(|name| root().join(name).is_file()).map(String::from).collect();
    names.sort();
    Ok(names)
}

/// Lists the files under `folder` as sorted relative paths.
pub(crate) fn files_under(folder: &Path) -> Result<Vec<String>> {
    let mut names = Vec::new();
    for entry in fs::read_dir(folder)? {
        let name = entry?.file_name().display().to_string();
        if folder.join(&name).is_dir() {
            names.extend(files_under(&folder.join(&name))?.iter().map(|inner| format!("{name}/{inner}")));
        } else {
            names.push(name);
        }
    }
    names.sort();
    Ok(names)
}

/// Copies a directory's contents recursively.
pub(crate) fn copy(from: &Path, to: &Path) -> Result {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let target = to.join(entry.file_name());
        if entry.file_type()?.is_dir() {
            copy(&entry.path(), &target)?;
        } else {
            fs::copy(entry.path(), target)?;
        }
    }
    Ok(())
}

fn cache() -> PathBuf {
    let base = path_from_env("XDG_CACHE_HOME").or_else(|| path_from_env("HOME").map(|home| home.join(".cache")));
    base.unwrap_or_else(env::temp_dir).join("medproof")
}

fn path_from_env(variable: &str) -> Option<PathBuf> {
    let value = env::var_os(variable).filter(|value| !value.is_empty())?;
    std::path::absolute(value).ok()
}
