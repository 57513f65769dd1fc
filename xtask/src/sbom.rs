//! CycloneDX bills of materials: the packages, versions and licences in each distributed artifact.

use crate::bindings::recreate_dir;
use crate::{Result, command, paths, reproduce};
use std::fs;
use std::path::Path;

/// The programs that get an SBOM: the node and the web verifier. Each entry has a package directory, a build target and
/// an SBOM file name.
const PROGRAMS: [[&str; 3]; 3] = [
    ["node-full", "x86_64-unknown-linux-musl", "medproof_bin.cdx.json"],
    ["node-full", "aarch64-unknown-linux-musl", "medproof_bin.cdx.json"],
    ["wasm", "wasm32-unknown-unknown", "medproof_wasm_cdylib.cdx.json"],
];

/// Writes an SBOM for each program, and one for the pages' npm packages, into `folder`.
pub(crate) fn write(folder: &Path) -> Result {
    recreate_dir(folder)?;
    // `cargo cyclonedx` writes a file next to each manifest in the workspace, so run it on a copy of the checkout.
    let checkout = folder.join("checkout");
    reproduce::copy_checkout(&checkout)?;
    let time = command::stdout(command::program("git").args(["log", "-1", "--format=%ct"]))?;
    for [package, target, file] in PROGRAMS {
        let mut cargo = command::cargo();
        cargo.args(["cyclonedx", "--quiet", "--format", "json", "--spec-version", "1.5", "--describe", "binaries"]);
        cargo
            .args(["--all-features", "--target", target, "--manifest-path"])
            .arg(checkout.join(package).join("Cargo.toml"));
        command::run(cargo.env("SOURCE_DATE_EPOCH", time.trim()).current_dir(&checkout))?;
        let sbom = fs::read_to_string(checkout.join(package).join(file))?;
        let sbom = sbom.replace(&format!("{}/", checkout.display()), "");
        fs::write(folder.join(format!("{package}.{target}.cdx.json")), sbom)?;
    }
    let mut npm = command::program("npm");
    npm.args(["sbom", "--sbom-format", "cyclonedx", "--omit", "dev", "--package-lock-only"]);
    fs::write(folder.join("pages.cdx.json"), command::stdout(npm.current_dir(paths::demo_web()))?)?;
    fs::remove_dir_all(checkout)?;
    println!("  bills of materials are in {}", folder.display());
    Ok(())
}
