//! The npm package `@medproof/verify`, built into the target directory from the `wasm` crate and the sources in
//! `wasm/npm`.

pub(crate) mod consumers;
mod module;
mod package_size;
pub(crate) mod test;
mod wasm_v1;
mod wechat;

pub(crate) use module::{WASM_PACK_NEEDS, wasm_pack_stage};
pub(crate) use package_size::{stage as weight, widget};
pub(crate) use test::stage;

use crate::setup::{self, Prerequisite};
use crate::{Result, bindings, build_cache, command, paths};
use std::fs;
use std::path::{Path, PathBuf};

/// The tools needed to build the package.
pub(crate) const NEEDS: &[&Prerequisite] = &[&setup::WASM_TARGET, &setup::NODE_PACKAGES];

/// The tools needed to benchmark the package in a browser.
pub(crate) const BENCH_NEEDS: &[&Prerequisite] = &[&setup::WASM_TARGET, &setup::NODE_PACKAGES, &setup::BROWSER];

/// `cargo xtask npm`: builds the package and packs it as npm would publish it.
pub(crate) fn task(arguments: &[&str]) -> Result {
    crate::expect_no_arguments(arguments)?;
    setup::provide(crate::web_tools::NEEDS)?;
    // The widget is built with the pages.
    crate::web::build_pages()?;
    let package = build()?;
    package_size::print(&package)?;
    println!("  packed as {}", pack(&package)?.display());
    Ok(())
}

/// `cargo xtask size`: builds the package and prints what a page downloads.
pub(crate) fn size_task(arguments: &[&str]) -> Result {
    crate::expect_no_arguments(arguments)?;
    setup::provide(NEEDS)?;
    package_size::print(&build()?).map(drop)
}

/// Builds the package if it is out of date, and returns its directory, ready for packing.
pub(crate) fn build() -> Result<PathBuf> {
    let package = paths::target().join("npm/verify");
    build_cache::build_if_changed(&package, &build_inputs(), || build_into(&package))?;
    Ok(package)
}

/// Returns the build's inputs. The lock file covers the crates that `core` depends on.
pub(crate) fn build_inputs() -> Vec<PathBuf> {
    let names = [
        ".cargo",
        "Cargo.toml",
        "Cargo.lock",
        "core/Cargo.toml",
        "core/messages",
        "core/src",
        "node-full/messages",
        "tests/vectors/answers",
        "wasm",
        "tests/conformance/nodejs/package-lock.json",
        "xtask/src/npm",
        "xtask/src/reproduce.rs",
        "xtask/glue",
    ];
    names.map(|name| paths::root().join(name)).into()
}

fn build_into(package: &Path) -> Result {
    bindings::recreate_dir(package)?;
    paths::copy(&sources(), package)?;
    let (glue, dist) = (package.join("src/glue"), package.join("dist"));
    fs::create_dir_all(dist.join("glue"))?;
    module::build_both(&glue, &dist)?;
    fs::write(package.join("src/inline-wasm.ts"), inlined(&dist.join(module::FALLBACK.file))?)?;
    for script in ["write_messages.mjs", "write_sample.mjs"] {
        command::run(command::program("node").arg(package.join(script)).arg(paths::root()).arg(package))?;
    }
    for licence in ["LICENSE-APACHE", "LICENSE-MIT"] {
        fs::copy(paths::root().join(licence), package.join(licence))?;
    }
    // The scanner's library is bundled, so the packed package has no dependencies.
    paths::copy(&tool("zxing-wasm"), &package.join("node_modules/zxing-wasm"))?;
    command::run(command::program("node").arg(tool("typescript/bin/tsc")).arg("-p").arg(package))?;
    copy_generated_types(&glue, &dist)?;
    command::run(command::program("node").arg("bundle.mjs").arg(paths::root()).current_dir(package))?;
    wechat::build(package)
}

/// Copies the records' generated types, which the compiler does not. Drops `Symbol.dispose` from the internal classes,
/// because every user of the package would need that in their TypeScript `lib`.
fn copy_generated_types(glue: &Path, dist: &Path) -> Result {
    let types = fs::read_to_string(glue.join("medproof_wasm.d.ts"))?;
    let lines = types.split_inclusive('\n').filter(|line| !line.contains("[Symbol.dispose]"));
    Ok(fs::write(dist.join("glue/medproof_wasm.d.ts"), lines.collect::<String>())?)
}

/// Packs the package as npm would publish it, and returns the tarball's path.
pub(crate) fn pack(package: &Path) -> Result<PathBuf> {
    let folder = paths::target().join("npm");
    let mut npm = command::program("npm");
    npm.args(["pack", "--silent", "--pack-destination"]).arg(&folder).current_dir(package);
    let name = command::stdout(&mut npm)?;
    Ok(folder.join(name.trim()))
}

/// Returns a script that embeds the wasm module as base64.
fn inlined(wasm: &Path) -> Result<String> {
    let program = "process.stdout.write(require('node:fs').readFileSync(process.argv[1]).toString('base64'))";
    let base64 = command::stdout(command::program("node").args(["-e", program]).arg(wasm))?;
    Ok(format!("export const WASM: string =\n  \"{base64}\";\n"))
}

/// Returns the path of a tool in the `node_modules` directory of the Node.js tests.
pub(crate) fn tool(path: &str) -> PathBuf {
    paths::node_tests().join("node_modules").join(path)
}

fn sources() -> PathBuf {
    paths::root().join("wasm/npm")
}
