//! The Maven invocation that all tasks share.

use crate::command;
use std::path::Path;
use std::process::Command;

/// Creates a Maven command for the project in `folder`.
pub(crate) fn project(folder: &Path) -> Command {
    let mut maven = command::program("mvn");
    maven.args(["--batch-mode", "--no-transfer-progress", "--file"]).arg(folder);
    // The user's options come last, so that they override ours.
    let own = std::env::var("MAVEN_OPTS").unwrap_or_default();
    maven.env("MAVEN_OPTS", format!("{QUICK_JIT_OPTION} {own}"));
    // Cargo sets `LD_LIBRARY_PATH`. Remove it, or JNA would use it to load the wrong build of the native library.
    maven.env_remove("LD_LIBRARY_PATH");
    maven
}

/// The Maven goals that run already compiled tests. The usual `test` phase would recompile all Kotlin code.
/// `compiler:compile` compiles nothing, but it tells each module where the other modules' classes are.
pub(crate) const TEST_ONLY_GOALS: [&str; 3] = ["resources:testResources", "compiler:compile", "surefire:test"];

/// The JVM option that turns off Java's optimising compiler. The Kotlin compiler runs inside Maven for only seconds,
/// too briefly to benefit from it.
const QUICK_JIT_OPTION: &str = "-XX:TieredStopAtLevel=1";
