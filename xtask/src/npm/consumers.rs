//! Builds and runs sample projects that use the npm package: with bundlers, without a bundler, and with Node.js, React
//! and Vue.

use crate::setup::{self, Prerequisite};
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, bindings, command, demonstration, paths, programs, web};
use std::path::Path;

/// The tools needed to build and run the consumers.
pub(crate) const NEEDS: &[&Prerequisite] =
    &[&setup::WASM_TARGET, &setup::NODE_PACKAGES, &setup::WEB_PACKAGES, &setup::CONSUMER_PACKAGES, &setup::BROWSER];

pub(crate) fn stage(run: &mut TestRun) -> Result<StageOutcome> {
    let site = web::build()?;
    // `web::build` also builds the npm package, so the package is already in the target directory.
    let package = paths::target().join("npm/verify");
    let tarball = super::pack(&package)?;
    unpack(&tarball)?;
    let mut node = command::program("node");
    node.args(["--test", "--test-reporter=tap"]).current_dir(paths::consumers());
    node.env("MEDPROOF_CONSUMERS", paths::target().join("npm/consumers")).env("MEDPROOF_VECTORS", paths::vectors());
    node.env("MEDPROOF_SITE", site).env("MEDPROOF_LIAR", programs::build(programs::LIAR)?);
    node.env("MEDPROOF_NODE", programs::build(programs::NODE)?).env("MEDPROOF_DEMO", demonstration::data()?);
    node.env("MEDPROOF_TOOLS_NODE", paths::node_tests().join("node_modules")).env("MEDPROOF_TARBALL", tarball);
    run.check(&mut node)
}

/// Unpacks the package's tarball directly into the sample projects' `node_modules`, because their lock file cannot pin
/// a freshly built package.
fn unpack(tarball: &Path) -> Result {
    let installed = paths::consumers().join("node_modules/@medproof/verify");
    bindings::recreate_dir(&installed)?;
    let mut tar = command::program("tar");
    command::run(tar.arg("-xzf").arg(tarball).args(["--strip-components=1", "-C"]).arg(&installed))
}
