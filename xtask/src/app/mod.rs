//! `cargo xtask app`: builds the Android patient app as a signed APK, without Google's SDK or NDK.

mod apk;
mod lint;
mod options;
mod photographs;
mod scanner;
mod screens;
mod tools;

pub(crate) use photographs::bench as photographs;
pub(crate) use screens::{build as build_tests, stage};

use crate::bindings::{bindings, kotlin, recreate_dir};
use crate::setup::{self, Prerequisite};
use crate::{Result, command, demonstration, maven, paths};
use options::AppOptions;
use std::fs;
use std::path::{Path, PathBuf};

/// The tools needed to build the app.
pub(crate) const NEEDS: &[&Prerequisite] = &[&setup::JVM];

/// The tools needed to test the app.
pub(crate) const TEST_NEEDS: &[&Prerequisite] = &[&setup::JVM, &setup::ICU];

/// The maximum APK size, so that it downloads quickly over a mobile connection.
const MAX_APK_BYTES: u64 = 8 << 20;

/// The demo node's URL, as seen from a phone that forwards this port to the host.
const DEMO_NODE_URL: &str = "http://127.0.0.1:7410";

/// Builds, signs and verifies the APK, then prints its path, size and hash.
pub(crate) fn task(arguments: &[&str]) -> Result {
    let options = AppOptions::parse(arguments)?;
    if !cfg!(all(target_os = "linux", target_arch = "x86_64")) {
        return Err(
            "the app can be built on Linux with an x86-64 processor only: the tool `aapt2` is fetched for that".into(),
        );
    }
    setup::provide(NEEDS)?;
    if !kotlin::is_maven_available() {
        return Err("Maven's registry does not answer; the app's tools come from there".into());
    }
    tools::provide()?;
    build_native_libraries(&options.abis)?;
    kotlin::package()?;
    scanner::provide()?;
    remove_classes()?;
    command::run(maven().args(["--quiet", "package", "-Dmaven.test.skip=true"]))?;
    let nodes = if options.nodes.is_empty() { vec![DEMO_NODE_URL.to_owned()] } else { options.nodes.clone() };
    let anchor = options.anchor.clone().map_or_else(demo_anchor, Ok)?;
    apk::link(&anchor, &nodes, &options)?;
    let apk = apk::assemble(&options)?;
    let size = fs::metadata(&apk)?.len();
    let hash = command::stdout(command::program("sha256sum").arg(&apk))?;
    println!("\n{}\n{size} bytes, SHA-256 {}", apk.display(), hash.split_whitespace().next().unwrap_or_default());
    println!("trusts {}, asks {}", anchor.display(), nodes.join(" and "));
    if size > MAX_APK_BYTES { Err(format!("the app may have at most {MAX_APK_BYTES} bytes").into()) } else { Ok(()) }
}

/// Returns the anchor file of the `cargo xtask demo` chain if it exists. Otherwise generates demo data and returns its
/// anchor file.
fn demo_anchor() -> Result<PathBuf> {
    let existing = paths::target().join("demo/anchor.mpanchor");
    if existing.exists() { Ok(existing) } else { Ok(demonstration::data()?.join("anchor.mpanchor")) }
}

/// Builds the verifier and scanner libraries for phones. A separate script does the work, so that it can also be run on
/// its own.
fn build_native_libraries(abis: &[String]) -> Result {
    recreate_dir(&folder().join("lib"))?;
    let script = bindings().join("android/build-library.sh");
    let mut sh = command::program("sh");
    sh.arg(script).arg(folder().join("lib")).args(abis).env("LIBRARIES", "mobile scanner");
    sh.env("CARGO_TARGET_DIR", paths::target());
    command::run(sh.env_remove("LD_LIBRARY_PATH"))
}

/// Removes the classes of an earlier build. Kotlin would otherwise link calls to their outdated signatures.
fn remove_classes() -> Result {
    ["build/classes", "build/test-classes"].into_iter().try_for_each(|classes| recreate_dir(&folder().join(classes)))
}

/// Returns the Maven command for the app's classes and tests.
fn maven() -> std::process::Command {
    let mut maven = maven::project(&sources());
    maven.arg(format!("-Dmedproof.target={}", paths::target().display()));
    maven
}

/// Returns the app's source directory.
fn sources() -> PathBuf {
    bindings().join("android/app")
}

/// Returns the path of the built APK.
pub(crate) fn apk_path() -> PathBuf {
    folder().join("medproof.apk")
}

/// Returns the app's build directory.
fn folder() -> PathBuf {
    paths::target().join("android-app")
}

/// Finds the file in `folder` whose name has the given prefix and suffix.
fn find_file(folder: &Path, begin: &str, end: &str) -> Result<PathBuf> {
    let mut paths = fs::read_dir(folder)?.filter_map(|entry| entry.ok().map(|entry| entry.path()));
    let fits = |path: &PathBuf| {
        path.file_name()
            .and_then(|name| name.to_str())
            .is_some_and(|name| name.starts_with(begin) && name.ends_with(end))
    };
    paths.find(fits).ok_or_else(|| format!("{} has no {begin}…{end}", folder.display()).into())
}
