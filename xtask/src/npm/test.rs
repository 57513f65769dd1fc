//! Tests the npm tarball as users install it: runs the shared test vectors in Node.js and in a browser, and checks the
//! TypeScript types.

use crate::stage::{StageOutcome, TestRun};
use crate::{Result, bindings, command, paths, programs};
use std::fs;
use std::path::{Path, PathBuf};

/// Installs the packed package into a consumer directory and runs all its tests there.
pub(crate) fn stage(run: &mut TestRun) -> Result<StageOutcome> {
    let consumer = install()?;
    let liar = programs::build(programs::LIAR)?;
    let types = consumer.join("types");
    command::run(command::program("node").arg(super::tool("typescript/bin/tsc")).arg("-p").arg(&types))?;
    let mut node = command::program("node");
    node.args(["--test", "--test-reporter=tap"]).current_dir(&consumer);
    node.env("MEDPROOF_VECTORS", paths::vectors());
    node.env("MEDPROOF_LIAR", liar);
    node.env("MEDPROOF_TOOLS_NODE", paths::node_tests().join("node_modules"));
    run.check(&mut node)
}

/// Installs the package into a fresh test project that has no other dependencies, and returns the project's directory.
pub(crate) fn install() -> Result<PathBuf> {
    let tarball = super::pack(&super::build()?)?;
    let consumer = paths::target().join("npm/consumer");
    bindings::recreate_dir(&consumer)?;
    crate::paths::copy(&tests(), &consumer)?;
    fs::write(consumer.join("package.json"), "{\"private\": true, \"type\": \"module\"}\n")?;
    add(&consumer, &tarball)?;
    Ok(consumer)
}

fn add(consumer: &Path, tarball: &Path) -> Result {
    let mut npm = command::program("npm");
    npm.args(["install", "--no-audit", "--no-fund", "--no-package-lock", "--offline"]).arg(tarball);
    command::run(npm.current_dir(consumer))
}

fn tests() -> PathBuf {
    paths::root().join("tests/packaging/npm")
}
