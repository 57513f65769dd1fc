//! Creates and builds a contract's source folder.
//!
//! The folder has its own copy of the SDK, so it builds offline. With one version of Rust, it gives the same bytes in
//! any location.

use crate::{Manifest, Program, standard::Source};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use std::{
    fs,
    path::Path,
    process::{Command, Stdio},
};

/// The name of the built module in a contract's folder.
pub const MODULE_FILE: &str = "contract.wasm";
/// The name of the tests in a contract's folder.
pub const TESTS_FILE: &str = "tests.toml";

/// Creates a contract's folder from `source`. A `name` replaces the one in its manifest.
pub fn create(folder: &Path, source: &Source, name: Option<&str>) -> Result {
    if folder.is_file() || fs::read_dir(folder).is_ok_and(|mut entries| entries.next().is_some()) {
        return Err(NodeError::new(Code::CliContractExists).with("path", folder.display()));
    }
    let manifest = match (name, source.manifest.split_once('\n')) {
        (Some(name), Some((_, rest))) => format!("name = {}\n{rest}", toml::Value::from(name)),
        _ => source.manifest.to_owned(),
    };
    Manifest::from_toml(&manifest)?;
    let own = [("src/lib.rs", source.code), (MANIFEST_FILE, &manifest), (TESTS_FILE, source.tests)];
    for (name, text) in own.into_iter().chain(SUPPORT_FILES).chain(SDK_FILES) {
        let path = folder.join(name);
        let written = path.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| fs::write(&path, text));
        written.map_err(|cause| NodeError::file(&path, &cause))?;
    }
    Ok(())
}

/// Compiles the contract in `folder`, adds its manifest, checks it and writes [`MODULE_FILE`]. The compiler's messages
/// go to standard error.
pub fn build(folder: &Path) -> Result<Vec<u8>> {
    let path = folder.join(MANIFEST_FILE);
    let text = fs::read_to_string(&path).map_err(|cause| NodeError::file(&path, &cause))?;
    let manifest = Manifest::from_toml(&text)?;
    // Cargo trusts modification times, so it would keep the old module after an older source file is moved back.
    let built = folder.join("target").join(TARGET);
    if built.exists() {
        fs::remove_dir_all(&built).map_err(|cause| NodeError::file(&built, &cause))?;
    }
    let mut cargo = Command::new("cargo");
    cargo.args(["build", "--quiet", "--release", "--target", TARGET, "--target-dir", "target"]).current_dir(folder);
    cargo.env("CARGO_ENCODED_RUSTFLAGS", compiler_flags(folder)?).stdin(Stdio::null());
    if !cargo.status().map_err(|_| NodeError::new(Code::CliContractToolchain))?.success() {
        return Err(NodeError::new(Code::CliContractBuild));
    }
    let path = built.join("release/contract.wasm");
    let mut wasm = fs::read(&path).map_err(|cause| NodeError::file(&path, &cause))?;
    manifest.append_to(&mut wasm)?;
    Program::load(&wasm)?;
    let path = folder.join(MODULE_FILE);
    fs::write(&path, &wasm).map_err(|cause| NodeError::file(&path, &cause))?;
    Ok(wasm)
}

/// Returns the flags for a small stack, and for panic locations that do not depend on whether Rust's own sources are
/// installed. Fails if Rust or the target is missing.
fn compiler_flags(folder: &Path) -> Result<String> {
    let missing = || NodeError::new(Code::CliContractToolchain);
    let rustc = |args: &[&str]| {
        let output = Command::new("rustc").args(args).current_dir(folder).output().map_err(|_| missing())?;
        Ok::<_, NodeError>(String::from_utf8_lossy(&output.stdout).trim().to_owned())
    };
    let (rustlib, version) = (Path::new(&rustc(&["--print", "sysroot"])?).join("lib/rustlib"), rustc(&["-vV"])?);
    if !rustlib.join(TARGET).is_dir() {
        return Err(missing());
    }
    let commit = version.lines().find_map(|line| line.strip_prefix("commit-hash: ")).unwrap_or_default();
    let sources = rustlib.join("src/rust");
    Ok(format!("-Clink-arg=-zstack-size=32768\x1f--remap-path-prefix={}=/rustc/{commit}", sources.display()))
}

const TARGET: &str = "wasm32v1-none";
const MANIFEST_FILE: &str = "contract.toml";

const SUPPORT_FILES: [(&str, &str); 4] = [
    ("Cargo.toml", include_str!("../starter/Cargo.toml.in")),
    (".cargo/config.toml", "[build]\ntarget = \"wasm32v1-none\"\n"),
    (".gitignore", "/target\n"),
    (
        "sdk/Cargo.toml",
        "[package]\nname = \"medproof-contract\"\nedition = \"2024\"\nlicense = \"Apache-2.0 OR MIT\"\n",
    ),
];

macro_rules! sdk_files {
    ($($name:literal),*) => {
        [$((concat!("sdk/src/", $name, ".rs"), include_str!(concat!("../sdk/src/", $name, ".rs")))),*]
    };
}

const SDK_FILES: [(&str, &str); 9] =
    sdk_files!["abi", "context", "day", "event", "lib", "message", "runtime", "snapshot", "value"];
