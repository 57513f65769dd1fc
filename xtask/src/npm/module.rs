//! Builds the `wasm` crate into the package's wasm modules and their JavaScript glue code.

use super::wasm_v1;
use crate::bindings::recreate_dir;
use crate::setup::{self, Prerequisite};
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, build_cache, command, paths, programs, reproduce};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// One build of the verifier. A browser loads only one of them.
pub(super) struct Variant {
    /// The module's file name in the package.
    pub(super) file: &'static str,
    profile: &'static str,
    has_simd: bool,
}

/// The default build, with vector instructions.
pub(super) const SIMD: Variant = Variant { file: "medproof_wasm_bg.wasm", profile: "wasm", has_simd: true };

/// The build in plain WebAssembly 1.0, for WeChat and for browsers without vector instructions, such as Safari before 16.4.
pub(super) const FALLBACK: Variant =
    Variant { file: "medproof_wasm_fallback_bg.wasm", profile: "wasm-fallback", has_simd: false };

/// Builds both variants. Writes their shared glue code to `glue`, and the optimised modules to `dist`.
pub(super) fn build_both(glue: &Path, dist: &Path) -> Result {
    let fallback = paths::target().join("npm/fallback");
    for (variant, folder) in [(&SIMD, glue), (&FALLBACK, &fallback)] {
        variant.build(folder)?;
        fs::copy(variant.optimise(&folder.join(SIMD.file))?, dist.join(variant.file))?;
    }
    if fs::read(glue.join("medproof_wasm.js"))? != fs::read(fallback.join("medproof_wasm.js"))? {
        return Err("the two builds of the verifier need different glue code".into());
    }
    wasm_v1::adapt_glue(&glue.join("medproof_wasm.js"))
}

impl Variant {
    /// Builds the module and its glue code with `wasm-pack`, or with wasm-bindgen's library if that is not installed.
    fn build(&self, folder: &Path) -> Result {
        if command::stdout(command::program("wasm-pack").arg("--version")).is_ok() {
            match self.build_with_wasm_pack(folder) {
                Ok(()) => return Ok(()),
                Err(cause) => println!("  building without wasm-pack, which failed: {cause}"),
            }
        }
        self.build_with_library(folder)
    }

    fn build_with_wasm_pack(&self, folder: &Path) -> Result {
        let mut wasm_pack = command::program("wasm-pack");
        wasm_pack.args(["build", "--target", "web", "--no-opt", "--no-pack"]);
        wasm_pack.args(["--profile", self.profile, "--out-dir"]).arg(folder).arg(paths::root().join("wasm")).arg("--");
        self.run_compiler(wasm_pack)
    }

    fn build_with_library(&self, folder: &Path) -> Result {
        let mut cargo = setup::cargo_for(setup::WASM, "build");
        cargo.args(["--package", "medproof-wasm", "--profile", self.profile]);
        self.run_compiler(cargo)?;
        let compiled = paths::target().join(setup::WASM).join(self.profile).join("medproof_wasm.wasm");
        let glue = programs::build(programs::GLUE)?.display().to_string();
        command::run(command::program(&glue).arg(compiled).arg(folder).arg("medproof_wasm"))
    }

    /// Adds this variant's cargo arguments to `compiler` and runs it.
    fn run_compiler(&self, mut compiler: Command) -> Result {
        compiler.arg("--locked").args(reproduce::path_remapping(setup::WASM)?);
        if !self.has_simd {
            compiler.arg("--config").arg(format!("target.{}.rustflags=['-Ctarget-feature=-simd128']", setup::WASM));
        }
        // Remove any compiler flags set in the developer's shell, because they would override `.cargo/config.toml`.
        compiler.env_remove("RUSTFLAGS").env_remove("CARGO_ENCODED_RUSTFLAGS");
        command::run(compiler.env("CARGO_TARGET_DIR", paths::target()))
    }

    /// Runs wasm-opt and returns the path of the result. For the fallback, it fails unless that is WebAssembly 1.0.
    fn optimise(&self, wasm: &Path) -> Result<PathBuf> {
        let result = paths::target().join("npm").join(self.file);
        let inputs = [wasm.to_path_buf(), paths::root().join("xtask/src/npm")];
        build_cache::build_if_changed(&result, &inputs, || {
            let mut wasm_opt = command::program(&super::tool(".bin/wasm-opt").display().to_string());
            wasm_opt.args(wasm_v1::INTERFACE_PASSES);
            wasm_opt.args(if self.has_simd { &["--enable-simd"] } else { wasm_v1::LOWERING_PASSES });
            command::run(wasm_opt.args(WASM_OPT_FLAGS).arg(wasm).arg("-o").arg(&result))?;
            if self.has_simd { Ok(()) } else { wasm_v1::validate(&result) }
        })?;
        Ok(result)
    }
}

/// The tools needed for [`wasm_pack_stage`].
pub(crate) const WASM_PACK_NEEDS: &[&Prerequisite] = &[&setup::WASM_TARGET, &setup::WASM_PACK, &setup::WASM_BINDGEN];

/// Checks that the package is the same with and without `wasm-pack`, and that `wasm-pack build wasm` needs no options.
pub(crate) fn wasm_pack_stage(_: &mut TestRun) -> Result<StageOutcome> {
    let folder = paths::target().join("npm/compared");
    let (library, wasm_pack) = (folder.join("library"), folder.join("wasm-pack"));
    recreate_dir(&folder)?;
    SIMD.build_with_library(&library)?;
    SIMD.build_with_wasm_pack(&wasm_pack)?;
    for entry in fs::read_dir(&library)? {
        let (path, name) = entry.map(|entry| (entry.path(), entry.file_name()))?;
        if fs::read(path)? != fs::read(wasm_pack.join(&name))? {
            return Err(format!("wasm-pack writes another {}", name.to_string_lossy()).into());
        }
    }
    let mut plain = command::program("wasm-pack");
    command::run(plain.args(["build", "wasm", "--out-dir"]).arg(folder.join("pkg")).current_dir(paths::root()))?;
    Ok(StageOutcome::Passed)
}

/// The flags for wasm-opt: the level, the features that rustc emits, and the sections to strip. `-Os` takes half as
/// long again as `-O1`, and saves 1.4 KB after gzip. Rebuilding the control flow and optimising three more times saves 1.6 KB.
const WASM_OPT_FLAGS: &[&str] = &[
    "-Os",
    "--flatten",
    "--rereloop",
    "-Os",
    "-Os",
    "-Os",
    "--enable-bulk-memory",
    "--enable-nontrapping-float-to-int",
    "--enable-sign-ext",
    "--enable-mutable-globals",
    "--strip-debug",
    "--strip-producers",
    "--strip-target-features",
];
