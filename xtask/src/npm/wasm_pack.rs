//! Checks that `wasm-pack` produces the same files as our own build, so that others can use it instead.

use super::{DEFAULT_MODULE, glue};
use crate::bindings::recreate_dir;
use crate::setup::{self, Prerequisite};
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, command, paths, reproduce};
use std::fs;

pub(crate) const NEEDS: &[&Prerequisite] = &[&setup::WASM_TARGET, &setup::WASM_PACK, &setup::WASM_BINDGEN];

pub(crate) fn stage(_: &mut TestRun) -> Result<StageOutcome> {
    let folder = paths::target().join("npm/compared");
    let (ours, theirs) = (folder.join("ours"), folder.join("theirs"));
    recreate_dir(&folder)?;
    glue(&ours, DEFAULT_MODULE, &[])?;
    let mut wasm_pack = command::program("wasm-pack");
    wasm_pack.args(["build", "--target", "web", "--mode", "no-install", "--no-opt", "--no-pack", "--no-gitignore"]);
    wasm_pack
        .args(["--profile", "wasm", "--out-name", DEFAULT_MODULE, "--out-dir"])
        .arg(&theirs)
        .arg(paths::root().join("wasm"));
    wasm_pack.args(["--", "--locked"]).args(reproduce::path_remapping(setup::WASM)?);
    // Remove any compiler flags set in the developer's shell, because they would override `.cargo/config.toml`.
    wasm_pack.env_remove("RUSTFLAGS").env_remove("CARGO_ENCODED_RUSTFLAGS");
    command::run(wasm_pack.env("CARGO_TARGET_DIR", paths::target()))?;
    let mut files = 0;
    for entry in fs::read_dir(&ours)? {
        let (path, name) = entry.map(|entry| (entry.path(), entry.file_name()))?;
        if fs::read(path)? != fs::read(theirs.join(&name))? {
            return Err(format!("wasm-pack writes another {}", name.to_string_lossy()).into());
        }
        files += 1;
    }
    println!("  {files} files came out the same");
    Ok(StageOutcome::Passed)
}
