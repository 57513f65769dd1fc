//! The programs that make an APK, and the libraries that go into it: from Maven's registry, with the hashes of `tools.sha256`.

use super::{file, folder, maven, sources};
use crate::{Result, command};
use std::path::PathBuf;
use std::process::Command;

/// Fetches them once; fails unless each is what it was when it was chosen.
pub(super) fn provide() -> Result {
    if is_whole() {
        return Ok(());
    }
    command::run(maven().args(["--quiet", "dependency:copy@tools"]))?;
    if is_whole() { Ok(()) } else { Err("a tool for the app is not the one that `tools.sha256` names".into()) }
}

/// Android's classes and resources: the build compiles and links with them, and the tests run them.
pub(super) fn android() -> Result<PathBuf> {
    tool("android-all-15")
}

/// A tool by the beginning of its file's name.
pub(super) fn tool(name: &str) -> Result<PathBuf> {
    file(&place(), name, "ar")
}

/// `java` with a tool's classes.
pub(super) fn java(name: &str) -> Result<Command> {
    let mut java = command::program("java");
    java.arg("-Xmx2g").arg("-cp").arg(tool(name)?).env_remove("LD_LIBRARY_PATH");
    Ok(java)
}

fn is_whole() -> bool {
    let mut check = command::program("sha256sum");
    check.args(["--check", "--strict", "--quiet"]).arg(sources().join("tools.sha256"));
    place().is_dir() && command::succeeds(check.current_dir(place()).stderr(std::process::Stdio::null()))
}

fn place() -> PathBuf {
    folder().join("tools")
}
