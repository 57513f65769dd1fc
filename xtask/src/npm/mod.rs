//! The npm package `@medproof/verify`, built into the target directory from the `wasm` crate and the sources in
//! `wasm/npm`.

pub(crate) mod consumers;
mod package_size;
mod reference;
pub(crate) mod test;
pub(crate) mod wasm_pack;

pub(crate) use package_size::{stage as weight, widget};
pub(crate) use test::stage;

use crate::setup::{self, Prerequisite};
use crate::{Result, bindings, build_cache, command, paths, programs, size};
use std::fs;
use std::path::{Path, PathBuf};

/// The tools needed to build the package.
pub(crate) const NEEDS: &[&Prerequisite] = &[&setup::WASM_TARGET, &setup::NODE_PACKAGES];

/// The tools needed to benchmark the package in a browser.
pub(crate) const BENCH_NEEDS: &[&Prerequisite] = &[&setup::WASM_TARGET, &setup::NODE_PACKAGES, &setup::BROWSER];

/// `cargo xtask npm`: builds the package and packs it as npm would publish it.
pub(crate) fn task(arguments: &[&str]) -> Result {
    crate::expect_no_arguments(arguments)?;
    setup::provide(&[NEEDS, &[&setup::CONSUMER_PACKAGES]].concat())?;
    let package = build()?;
    package_size::print(&package)?;
    println!("  its reference lies in {}", reference::write(&package)?.display());
    println!("  packed as {}", pack(&package)?.display());
    Ok(())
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
        "wasm",
        "tests/conformance/nodejs/package-lock.json",
        "xtask/src",
        "xtask/glue",
    ];
    names.map(|name| paths::root().join(name)).into()
}

fn build_into(package: &Path) -> Result {
    bindings::recreate_dir(package)?;
    paths::copy(&sources(), package)?;
    let glue = package.join("src/glue");
    glue_into(&glue, DEFAULT_MODULE, &[])?;
    glue_into(&glue, FULL_MODULE, &["--features", "full"])?;
    fs::write(package.join("src/inline-wasm.ts"), inlined(&glue)?)?;
    command::run(command::program("node").arg(tool("typescript/bin/tsc")).arg("-p").arg(package))?;
    bundle(package)?;
    for name in [DEFAULT_MODULE, FULL_MODULE] {
        let wasm = format!("{name}_bg.wasm");
        fs::copy(glue.join(&wasm), package.join("dist").join(&wasm))?;
    }
    fs::create_dir_all(package.join("messages"))?;
    for language in bindings::CATALOGUES {
        fs::copy(bindings::catalogue(language), package.join("messages").join(format!("{language}.json")))?;
    }
    Ok(())
}

/// Bundles one script per entry point, with shared code in separate chunks. All entry points therefore share the same
/// error classes.
fn bundle(package: &Path) -> Result {
    let mut esbuild = command::program(&tool(".bin/esbuild").display().to_string());
    esbuild.args(ENTRIES).args(["--bundle", "--splitting", "--minify", "--format=esm", "--target=es2022"]);
    esbuild.args(["--external:node:*", "--chunk-names=shared-[hash]", "--outdir=dist", "--log-level=warning"]);
    command::run(esbuild.current_dir(package))
}

/// Builds the crate as a wasm module called `name` with its glue code, and optimises it for size.
pub(crate) fn glue_into(folder: &Path, name: &str, features: &[&str]) -> Result {
    glue(folder, name, features)?;
    let wasm = folder.join(format!("{name}_bg.wasm"));
    let result = format!("{name}{}.wasm", features.concat().replace("--features", "-"));
    fs::copy(size::optimise(&wasm, size::PASSES, &result)?, wasm)?;
    Ok(())
}

/// Builds the crate as a wasm module called `name`, with its JavaScript glue code.
fn glue(folder: &Path, name: &str, features: &[&str]) -> Result {
    let glue = programs::build(programs::GLUE)?.display().to_string();
    let compiled = size::compile("medproof-wasm", features, None)?;
    command::run(command::program(&glue).arg(compiled).arg(folder).arg(name))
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
fn inlined(glue: &Path) -> Result<String> {
    let program = "process.stdout.write(require('node:fs').readFileSync(process.argv[1]).toString('base64'))";
    let base64 = command::stdout(command::program("node").args(["-e", program]).arg(glue.join(WASM)))?;
    Ok(format!("export const WASM: string =\n  \"{base64}\";\n"))
}

/// Returns the path of a tool in the `node_modules` directory of the Node.js tests.
pub(crate) fn tool(path: &str) -> PathBuf {
    paths::node_tests().join("node_modules").join(path)
}

fn sources() -> PathBuf {
    paths::root().join("wasm/npm")
}

/// The package's entry points.
const ENTRIES: &[&str] =
    &["src/index.ts", "src/full.ts", "src/node.js", "src/inline.ts", "src/flow/index.ts", "src/explain.ts"];

/// The module name of the default wasm build, which every user of the package loads.
pub(crate) const DEFAULT_MODULE: &str = "medproof_wasm";

/// The file name that wasm-bindgen gives the default build.
const WASM: &str = "medproof_wasm_bg.wasm";

/// The module name of the full wasm build, which also verifies sellers, recall notices and disclosed records.
const FULL_MODULE: &str = "medproof_wasm_full";
