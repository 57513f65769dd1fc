//! The npm packages for the Node tests (including `wasm-opt`) and for the pages.

use super::{InstallOutcome, Prerequisite};
use crate::{Result, command, paths};
use std::fs;
use std::path::Path;

pub(crate) const NODE_PACKAGES: Prerequisite = Prerequisite {
    name: "node-packages",
    about: "wasm-opt and tests in Node",
    present: || is_current(&paths::node_tests()),
    install: || npm_ci(&paths::node_tests()),
};

pub(crate) const WEB_PACKAGES: Prerequisite = Prerequisite {
    name: "web-packages",
    about: "building the pages and the manual",
    present: || is_current(&paths::demo_web()),
    install: || npm_ci(&paths::demo_web()),
};

pub(crate) const CONSUMER_PACKAGES: Prerequisite = Prerequisite {
    name: "consumer-packages",
    about: "bundlers and frameworks that use the npm package",
    present: || is_current(&paths::consumers()),
    install: || npm_ci(&paths::consumers()),
};

/// Returns true if the installed packages match the committed lock file.
fn is_current(folder: &Path) -> bool {
    let lock = fs::read(folder.join(LOCK));
    lock.is_ok_and(|lock| fs::read(folder.join(INSTALLED_LOCK)).is_ok_and(|installed| installed == lock))
}

fn npm_ci(folder: &Path) -> Result<InstallOutcome> {
    let mut npm = command::program("npm");
    npm.args(["ci", "--no-audit", "--no-fund"]).current_dir(folder);
    command::run(&mut npm)?;
    fs::copy(folder.join(LOCK), folder.join(INSTALLED_LOCK))?;
    Ok(InstallOutcome::Done)
}

const LOCK: &str = "package-lock.json";

/// The path where set-up saves a copy of the lock file after installing the packages.
const INSTALLED_LOCK: &str = "node_modules/.installed-lock.json";
