//! The tools and libraries needed for the APK. They come from Maven's registry and are pinned by `tools.sha256`.

use super::{find_file, folder, maven, sources};
use crate::{Result, command};
use std::path::PathBuf;
use std::process::Command;

/// Fetches the tools if necessary. Fails if a checksum does not match.
pub(super) fn provide() -> Result {
    if checksums_match() {
        return Ok(());
    }
    command::run(maven().args(["--quiet", "dependency:copy@tools"]))?;
    if checksums_match() { Ok(()) } else { Err("a tool for the app is not the one that `tools.sha256` names".into()) }
}

/// Returns the jar with Android's classes and resources, used for compiling, linking and running the tests.
pub(super) fn android() -> Result<PathBuf> {
    tool("android-all-15")
}

/// Finds a tool by the prefix of its file name.
pub(super) fn tool(name: &str) -> Result<PathBuf> {
    find_file(&tools_dir(), name, "ar")
}

/// Returns a `java` command with the tool on its class path.
pub(super) fn java(name: &str) -> Result<Command> {
    let mut java = command::program("java");
    java.arg("-Xmx2g").arg("-cp").arg(tool(name)?).env_remove("LD_LIBRARY_PATH");
    Ok(java)
}

fn checksums_match() -> bool {
    let mut check = command::program("sha256sum");
    check.args(["--check", "--strict", "--quiet"]).arg(sources().join("tools.sha256"));
    tools_dir().is_dir() && command::succeeds(check.current_dir(tools_dir()).stderr(std::process::Stdio::null()))
}

fn tools_dir() -> PathBuf {
    folder().join("tools")
}
