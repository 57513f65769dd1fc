//! `cargo xtask size`: measures the web verifier without the npm package's scripts.

use crate::setup::{self, cargo_for};
use crate::{Result, build_cache, command, paths, reproduce, table, variants};
use std::fs;
use std::path::{Path, PathBuf};

pub(crate) const PACKAGE: &str = "medproof-wasm-probe";

/// The name of the measured file.
const FILE: &str = "medproof_wasm_probe.wasm";

/// The wasm features that rustc emits for this target. wasm-opt rejects them unless they are enabled.
const FEATURES: &[&str] = &[
    "--enable-bulk-memory",
    "--enable-nontrapping-float-to-int",
    "--enable-sign-ext",
    "--enable-mutable-globals",
    "--enable-reference-types",
    "--enable-multivalue",
];

/// The wasm-opt optimisation level. Running all optimisation passes takes five times as long and saves only 1% after
/// gzip.
pub(crate) const PASSES: &[&str] = &["-O1"];

/// Flags that strip the sections that only tools read.
const STRIP: &[&str] = &["--strip-debug", "--strip-producers", "--strip-target-features"];

/// A script that prints the raw, gzip and brotli sizes, one per line.
const PRINT_SIZES_SCRIPT: &str = r"
const { readFileSync } = require('node:fs');
const { gzipSync, brotliCompressSync } = require('node:zlib');
const bytes = readFileSync(process.argv[1]);
for (const form of [bytes, gzipSync(bytes, { level: 9 }), brotliCompressSync(bytes)]) console.log(form.length);
";

pub(crate) fn task(arguments: &[&str]) -> Result {
    setup::provide(&[&setup::WASM_TARGET, &setup::NODE_PACKAGES])?;
    match arguments {
        [] => print(),
        ["--variants"] => variants::compare(),
        _ => Err("usage: cargo xtask size [--variants]".into()),
    }
}

/// Builds and optimises the web verifier for size measurements and benchmarks, and returns its path.
pub(crate) fn build() -> Result<PathBuf> {
    optimise(&compile(PACKAGE, &[], None)?, PASSES, FILE)
}

/// Builds the web verifier with the `messages` feature, which exports a decoder for every message type, and returns its
/// path.
pub(crate) fn build_with_messages() -> Result<PathBuf> {
    optimise(&compile(PACKAGE, &["--features", "messages"], None)?, PASSES, "medproof_wasm_probe_messages.wasm")
}

/// Compiles a package for the web with extra cargo `arguments`. If given, `flags` replace the default compiler flags.
pub(crate) fn compile(package: &str, arguments: &[&str], flags: Option<&str>) -> Result<PathBuf> {
    let mut cargo = cargo_for(setup::WASM, "build")?;
    // Remove any compiler flags set in the developer's shell, because they would override `.cargo/config.toml`.
    cargo.env_remove("RUSTFLAGS").env_remove("CARGO_ENCODED_RUSTFLAGS");
    if let Some(flags) = flags {
        cargo.env("RUSTFLAGS", flags);
    }
    cargo.args(["--locked", "--package", package, "--profile", "wasm", "--target-dir"]).arg(paths::target());
    command::run(cargo.args(reproduce::path_remapping(setup::WASM)?).args(arguments))?;
    let file = format!("{}.wasm", package.replace('-', "_"));
    Ok(paths::target().join(setup::WASM).join("wasm").join(file))
}

/// Runs wasm-opt on a file and returns the path of the result, which is called `name`.
pub(crate) fn optimise(wasm: &Path, passes: &[&str], name: &str) -> Result<PathBuf> {
    let folder = paths::target().join("web");
    fs::create_dir_all(&folder)?;
    let result = folder.join(name);
    build_cache::build_if_changed(&result, &[wasm.to_path_buf()], || {
        let program = paths::node_tests().join("node_modules/.bin/wasm-opt").display().to_string();
        command::run(
            command::program(&program).args(passes).args(FEATURES).args(STRIP).arg(wasm).arg("-o").arg(&result),
        )
    })?;
    Ok(result)
}

fn print() -> Result {
    let [raw, gzip, brotli] = measure(&build()?)?;
    let rows = [("raw", raw), ("gzip -9", gzip), ("brotli", brotli)];
    let rows = rows.map(|(form, bytes)| vec![form.to_owned(), bytes.to_string()]);
    table::print("The verifier for the web", &["form", "bytes"], &rows);
    Ok(())
}

/// Returns the raw, gzip and brotli sizes in bytes.
pub(crate) fn measure(wasm: &Path) -> Result<[u64; 3]> {
    let sizes = command::stdout(command::program("node").args(["-e", PRINT_SIZES_SCRIPT]).arg(wasm))?;
    let sizes: Vec<u64> = sizes.lines().filter_map(|line| line.parse().ok()).collect();
    sizes.try_into().map_err(|_| "Node did not print three sizes".into())
}
