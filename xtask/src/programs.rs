//! The workspace's own binaries, as used by tests and tasks.

use crate::{Result, build_cache, command, paths};
use std::path::PathBuf;
use std::process::Command;

/// The name of the node's binary.
pub(crate) const NODE: &str = "medproof";

/// The name of the binary that generates JavaScript glue code for wasm modules.
pub(crate) const GLUE: &str = "medproof-glue";

/// The name of the binary that simulates dishonest nodes for the client tests.
pub(crate) const LIAR: &str = "liar";

/// The name of the binary that generates the test vectors.
pub(crate) const VECTORS: &str = "vectors";

/// The name of the binary that runs the scans from bug reports through every client.
pub(crate) const SCANS: &str = "scans";

/// Builds all binaries that the test stages need. Otherwise a stage could have to wait for rustdoc to release cargo's
/// build lock.
pub(crate) fn build_all() -> Result {
    [VECTORS, NODE, LIAR, SCANS].into_iter().try_for_each(|name| build(name).map(drop))
}

/// Builds the binary `name` and returns its path. Cargo is called only once per run, because a second call would wait
/// for any other running build and then find nothing to do.
///
/// The build uses the features of the whole workspace, as `cargo test` does. Otherwise a single differing feature would
/// make cargo recompile hundreds of dependencies.
pub(crate) fn build(name: &str) -> Result<PathBuf> {
    build_cache::once_per_run(name, || command::run(&mut build_command(name)))?;
    Ok(path(name))
}

/// Works like [`build`], but prints only every fiftieth compiled crate, so that earlier output stays on the screen.
pub(crate) fn build_with_progress(name: &str) -> Result<PathBuf> {
    let mut compiled = 0_u32;
    command::read_lines(&mut build_command(name), |line| match line.split_whitespace().collect::<Vec<_>>()[..] {
        ["Compiling", package, ..] => {
            compiled += 1;
            if compiled.is_multiple_of(50) || ["medproof-pharmacy", "medproof-node"].contains(&package) {
                println!("  compiling crate {compiled}: {package}");
            }
        }
        ["Downloaded", ..] | ["Blocking", .., "cache"] => {}
        _ => println!("{line}"),
    })?;
    Ok(path(name))
}

fn build_command(name: &str) -> Command {
    let mut cargo = command::cargo();
    cargo.args(["build", "--workspace", "--all-features", "--bin", name]);
    cargo
}

fn path(name: &str) -> PathBuf {
    paths::target().join("debug").join(name)
}

/// Creates a command that runs the tests in `targets` that match `filter` and shows their output. It uses the same
/// features as [`build`].
pub(crate) fn tests(targets: &[&str], filter: &str) -> Command {
    let mut cargo = command::cargo();
    cargo.args(["test", "--quiet", "--workspace", "--all-features"]).args(targets).args(["--", filter, "--nocapture"]);
    cargo
}
