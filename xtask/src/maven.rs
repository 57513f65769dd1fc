//! The Maven invocation that all tasks share.

use crate::command;
use std::path::Path;
use std::process::Command;

/// Creates a Maven command for the project in `folder`.
pub(crate) fn project(folder: &Path) -> Command {
    let mut maven = command::program("mvn");
    maven.args(["--batch-mode", "--no-transfer-progress", "--file"]).arg(folder);
    // The user's options come last, so they win.
    let own = std::env::var("MAVEN_OPTS").unwrap_or_default();
    maven.env("MAVEN_OPTS", format!("{QUICK_JIT_OPTION} {own}"));
    // Cargo sets this variable, and JNA would load another build of the library from it.
    maven.env_remove("LD_LIBRARY_PATH");
    maven
}

/// The goals that run already compiled tests. The `test` phase would recompile all Kotlin code. The Java compiler has
/// nothing to do, but it tells each module where the others' classes are.
pub(crate) const TEST_ONLY_GOALS: [&str; 3] = ["resources:testResources", "compiler:compile", "surefire:test"];

/// The Kotlin compiler runs inside Maven for only seconds, too briefly to benefit from Java's optimising compiler.
const QUICK_JIT_OPTION: &str = "-XX:TieredStopAtLevel=1";
