//! Maven, as every task runs it.

use crate::command;
use std::path::Path;
use std::process::Command;

/// Maven for the project in `folder`.
pub(crate) fn project(folder: &Path) -> Command {
    let mut maven = command::program("mvn");
    maven.args(["--batch-mode", "--no-transfer-progress", "--file"]).arg(folder);
    // The user's options come last, so they win.
    let own = std::env::var("MAVEN_OPTS").unwrap_or_default();
    maven.env("MAVEN_OPTS", format!("{SHORT_LIVED} {own}"));
    // Set by the cargo that runs this task; JNA would take another build of the library from there.
    maven.env_remove("LD_LIBRARY_PATH");
    maven
}

/// The goals that run tests which are compiled already. The phase `test` would compile all Kotlin again. Java's compiler finds
/// nothing to do, but it tells one module where the classes of another are.
pub(crate) const TESTS_ALONE: [&str; 3] = ["resources:testResources", "compiler:compile", "surefire:test"];

/// Kotlin's compiler runs inside Maven and ends after seconds: too soon to gain from Java's optimising compiler.
const SHORT_LIVED: &str = "-XX:TieredStopAtLevel=1";
