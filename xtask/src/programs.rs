//! The workspace's own programs, as tests, tasks and people run them.

use crate::{Result, command, place};
use std::path::PathBuf;
use std::process::Command;
use std::sync::Mutex;

/// The node.
pub(crate) const NODE: &str = "medproof";

/// What writes the scripts through which JavaScript calls a wasm.
pub(crate) const GLUE: &str = "medproof-glue";

/// The scripted lying node.
pub(crate) const LIAR: &str = "liar";

/// What this run has built: cargo would wait for a build beside it, only to find nothing to do.
static BUILT: Mutex<Vec<String>> = Mutex::new(Vec::new());

/// Builds the program `name`, once a run; answers where it is.
///
/// With the features of the whole workspace, as `cargo test` builds it: cargo would otherwise compile some hundred
/// dependencies a second time, for one feature of one of them.
pub(crate) fn build(name: &str) -> Result<PathBuf> {
    let is_built = |built: &Vec<String>| built.iter().any(|known| known == name);
    if !BUILT.lock().is_ok_and(|built| is_built(&built)) {
        command::run(command::cargo().args(["build", "--workspace", "--all-features", "--bin", name]))?;
        BUILT.lock().map_err(|_| "a build panicked")?.push(name.to_owned());
    }
    Ok(place::target().join("debug").join(name))
}

/// Runs the tests of `targets` whose names contain `filter`, with the same features, and shows what they print.
pub(crate) fn tests(targets: &[&str], filter: &str) -> Command {
    let mut cargo = command::cargo();
    cargo.args(["test", "--quiet", "--workspace", "--all-features"]).args(targets).args(["--", filter, "--nocapture"]);
    cargo
}
