//! The tools and npm packages that build the pages and the manual.

use crate::setup::{self, Prerequisite};
use crate::{Result, bindings, command, paths};
use std::path::Path;
use std::process::Command;

/// The tools needed to build the pages.
pub(crate) const NEEDS: &[&Prerequisite] = &[&setup::WASM_TARGET, &setup::NODE_PACKAGES, &setup::WEB_PACKAGES];

/// Installs the built package for the pages as npm would, without its sources.
pub(crate) fn install_package(package: &Path) -> Result {
    let installed = paths::demo_web().join("node_modules/@medproof/verify");
    bindings::recreate_dir(&installed)?;
    for folder in ["dist", "messages"] {
        paths::copy(&package.join(folder), &installed.join(folder))?;
    }
    std::fs::copy(package.join("package.json"), installed.join("package.json"))?;
    Ok(())
}

/// Creates the command that runs a script of the pages' npm packages.
pub(crate) fn node(script: &str) -> Command {
    let mut node = command::program("node");
    node.arg(paths::demo_web().join("node_modules").join(script)).current_dir(paths::demo_web());
    node
}
