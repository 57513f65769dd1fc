//! Alternative builds of the web verifier, so that the chosen configuration can be re-evaluated.

use crate::{Result, paths, size, table};
use std::fs;
use std::path::Path;

/// A build configuration: optimisation levels for the curve crate, the hash crate and all other crates, and optional
/// compiler flags that replace the defaults.
struct BuildVariant {
    name: &'static str,
    curve: &'static str,
    hash: &'static str,
    rest: &'static str,
    flags: Option<&'static str>,
}

impl BuildVariant {
    const fn new(name: &'static str, curve: &'static str, hash: &'static str, rest: &'static str) -> Self {
        Self { name, curve, hash, rest, flags: None }
    }

    /// Uses the unrolled hash functions, which are the default in `sha2`.
    const fn unrolled(self) -> Self {
        self.with(r#"--cfg curve25519_dalek_backend="fiat""#)
    }

    /// Replaces the compiler flags.
    const fn with(self, flags: &'static str) -> Self {
        Self { flags: Some(flags), ..self }
    }

    fn settings(&self) -> [String; 3] {
        [
            format!("profile.wasm.package.curve25519-dalek.opt-level={}", self.curve),
            format!("profile.wasm.package.sha2.opt-level={}", self.hash),
            format!("profile.wasm.opt-level={}", self.rest),
        ]
    }
}

/// Compiler flags that enable wasm SIMD for hashing. Browsers have supported SIMD since 2021 (Safari since 2023).
const SIMD_FLAGS: &str =
    r#"--cfg curve25519_dalek_backend="fiat" -C target-feature=+simd128 -C llvm-args=-inline-threshold=50"#;

/// The compiler flags of the release build, but with the default (serial) backend of `curve25519-dalek`.
const SERIAL_FLAGS: &str =
    r#"--cfg sha2_backend_soft="compact" -C llvm-args=-inline-threshold=10 -C llvm-args=-inlinehint-threshold=2000"#;

const VARIANTS: &[BuildVariant] = &[
    BuildVariant::new("as-shipped", "3", "'s'", "'z'"),
    BuildVariant::new("serial", "3", "'s'", "'z'").with(SERIAL_FLAGS),
    BuildVariant::new("curve-z", "'z'", "'s'", "'z'"),
    BuildVariant::new("all-z", "'z'", "'z'", "'z'"),
    BuildVariant::new("all-z-unrolled", "'z'", "'z'", "'z'").unrolled(),
    BuildVariant::new("all-s", "'s'", "'s'", "'s'"),
    BuildVariant::new("all-3-unrolled", "3", "3", "3").unrolled(),
    BuildVariant::new("hash-2", "'z'", "2", "'z'"),
    BuildVariant::new("hash-2-unrolled", "'z'", "2", "'z'").unrolled(),
    BuildVariant::new("curve-1-hash-2", "1", "2", "'z'"),
    BuildVariant::new("curve-2-hash-2", "2", "2", "'z'"),
    BuildVariant::new("curve-3-hash-3", "3", "3", "'z'"),
    BuildVariant::new("curve-3-hash-3-unrolled", "3", "3", "'z'").unrolled(),
    BuildVariant::new("vectors", "3", "3", "'z'").with(SIMD_FLAGS),
];

/// The wasm-opt levels that are applied to each variant.
const LEVELS: &[(&str, &[&str])] = &[("as-shipped", size::PASSES), ("-Oz", &["-Oz"]), ("-O3", &["-O3"])];

/// Builds every variant and prints the sizes. The wasm files are kept, so that `node tests/conformance/nodejs/bench.mjs
/// FILE FIXTURE` can benchmark them.
pub(crate) fn compare() -> Result {
    let mut rows = Vec::new();
    for variant in VARIANTS {
        let settings = variant.settings();
        let arguments: Vec<&str> = settings.iter().flat_map(|setting| ["--config", setting]).collect();
        let compiled = size::compile(size::PACKAGE, &arguments, variant.flags)?;
        rows.push(row(variant.name, "none", &save_copy(&compiled, variant.name)?)?);
        for (level, passes) in LEVELS {
            let vectors: &[&str] = if variant.flags == Some(SIMD_FLAGS) { &["--enable-simd"] } else { &[] };
            let passes = &[passes, vectors].concat();
            let file =
                size::optimise(&compiled, passes, &format!("{}-{}.wasm", variant.name, level.trim_start_matches('-')))?;
            rows.push(row(variant.name, level, &file)?);
        }
    }
    table::print("Builds of the verifier for the web", &["build", "wasm-opt", "raw", "gzip -9", "brotli"], &rows);
    println!("  the files lie in {}", paths::target().join("web").display());
    Ok(())
}

/// Copies the compiled file, because the next variant overwrites it.
fn save_copy(compiled: &Path, name: &str) -> Result<std::path::PathBuf> {
    let file = paths::target().join("web").join(format!("{name}.wasm"));
    fs::create_dir_all(paths::target().join("web"))?;
    fs::copy(compiled, &file)?;
    Ok(file)
}

fn row(name: &str, level: &str, file: &Path) -> Result<Vec<String>> {
    let sizes = size::measure(file)?.map(|bytes| bytes.to_string());
    Ok([name.to_owned(), level.to_owned()].into_iter().chain(sizes).collect())
}
