//! The workspace's own programs, as tests, tasks and people run them.

use crate::{Result, command, made, place};
use std::path::PathBuf;
use std::process::Command;

/// The node.
pub(crate) const NODE: &str = "medproof";

/// What writes the scripts through which JavaScript calls a wasm.
pub(crate) const GLUE: &str = "medproof-glue";

/// The scripted lying node.
pub(crate) const LIAR: &str = "liar";

/// What writes the test vectors.
pub(crate) const VECTORS: &str = "vectors";

/// What asks every client about the scans of bug reports.
pub(crate) const SCANS: &str = "scans";

/// Builds those that stages run, so that no stage has to wait for cargo's lock while clippy holds it.
pub(crate) fn build_all() -> Result {
    [VECTORS, NODE, LIAR, SCANS].into_iter().try_for_each(|name| build(name).map(drop))
}

/// Builds the program `name`; answers where it is. Once a run: cargo would wait for a build beside it, only to find nothing
/// to do.
///
/// With the features of the whole workspace, as `cargo test` builds it: cargo would otherwise compile some hundred
/// dependencies a second time, for one feature of one of them.
pub(crate) fn build(name: &str) -> Result<PathBuf> {
    made::once_a_run(name, || {
        command::run(command::cargo().args(["build", "--workspace", "--all-features", "--bin", name]))
    })?;
    Ok(place::target().join("debug").join(name))
}

/// Runs the tests of `targets` whose names contain `filter`, with the same features, and shows what they print.
pub(crate) fn tests(targets: &[&str], filter: &str) -> Command {
    let mut cargo = command::cargo();
    cargo.args(["test", "--quiet", "--workspace", "--all-features"]).args(targets).args(["--", filter, "--nocapture"]);
    cargo
}
