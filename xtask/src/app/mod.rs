//! `cargo xtask app`: the Android app for patients as a signed APK, made without Google's SDK and NDK.

mod apk;
mod lint;
mod order;
mod photographs;
mod scanner;
mod screens;
mod tools;

pub(crate) use photographs::bench as photographs;
pub(crate) use screens::{build as build_tests, stage};

use crate::bindings::{bindings, kotlin, renew};
use crate::setup::{self, Part};
use crate::{Result, command, demonstration, maven, place};
use order::Order;
use std::fs;
use std::path::{Path, PathBuf};

/// What making the app needs.
pub(crate) const NEEDS: &[&Part] = &[&setup::JVM];

/// The tools that testing the app needs.
pub(crate) const TEST_NEEDS: &[&Part] = &[&setup::JVM, &setup::ICU];

/// An app may be slow to load over a phone's connection.
const MOST_BYTES: u64 = 8 << 20;

/// Where the nodes of a demonstration are, seen from a phone whose port is led to this machine.
const DEMONSTRATION: &str = "http://127.0.0.1:7410";

/// Builds, signs and verifies the APK; prints where it is, its size and its hash.
pub(crate) fn task(arguments: &[&str]) -> Result {
    let order = Order::read(arguments)?;
    if !cfg!(all(target_os = "linux", target_arch = "x86_64")) {
        return Err(
            "the app can be built on Linux with an x86-64 processor only: the tool `aapt2` is fetched for that".into(),
        );
    }
    setup::provide(NEEDS)?;
    if !kotlin::maven_answers() {
        return Err("Maven's registry does not answer; the app's tools come from there".into());
    }
    tools::provide()?;
    libraries(&order.abis)?;
    kotlin::package()?;
    scanner::provide()?;
    command::run(maven().args(["--quiet", "package", "-Dmaven.test.skip=true"]))?;
    let nodes = if order.nodes.is_empty() { vec![DEMONSTRATION.to_owned()] } else { order.nodes.clone() };
    let anchor = order.anchor.clone().map_or_else(demonstrated, Ok)?;
    apk::link(&anchor, &nodes, &order)?;
    let apk = apk::make(&order)?;
    let size = fs::metadata(&apk)?.len();
    let hash = command::answer(command::program("sha256sum").arg(&apk))?;
    println!("\n{}\n{size} bytes, SHA-256 {}", apk.display(), hash.split_whitespace().next().unwrap_or_default());
    println!("trusts {}, asks {}", anchor.display(), nodes.join(" and "));
    if size > MOST_BYTES { Err(format!("the app may have at most {MOST_BYTES} bytes").into()) } else { Ok(()) }
}

/// The anchor of the demonstration that `cargo xtask demo` runs, else that of one that is made now.
fn demonstrated() -> Result<PathBuf> {
    let kept = place::target().join("demo/anchor.mpanchor");
    if kept.exists() { Ok(kept) } else { Ok(demonstration::data()?.join("anchor.mpanchor")) }
}

/// The verifier and the scanner for phones. Their own script builds them, so that they can be built alone.
fn libraries(abis: &[String]) -> Result {
    renew(&folder().join("lib"))?;
    let script = bindings().join("android/build-library.sh");
    let mut sh = command::program("sh");
    sh.arg(script).arg(folder().join("lib")).args(abis).env("LIBRARIES", "mobile scanner");
    sh.env("CARGO_TARGET_DIR", place::target());
    command::run(sh.env_remove("LD_LIBRARY_PATH"))
}

/// Maven, for the app's classes and tests.
fn maven() -> std::process::Command {
    let mut maven = maven::project(&sources());
    maven.arg(format!("-Dmedproof.target={}", place::target().display()));
    maven
}

/// The app in the checkout.
fn sources() -> PathBuf {
    bindings().join("android/app")
}

/// The APK, once it is made.
pub(crate) fn made() -> PathBuf {
    folder().join("medproof.apk")
}

/// Everything that is built of it.
fn folder() -> PathBuf {
    place::target().join("android-app")
}

/// The one file of `folder` whose name begins and ends so.
fn file(folder: &Path, begin: &str, end: &str) -> Result<PathBuf> {
    let mut paths = fs::read_dir(folder)?.filter_map(|entry| entry.ok().map(|entry| entry.path()));
    let fits = |path: &PathBuf| {
        path.file_name()
            .and_then(|name| name.to_str())
            .is_some_and(|name| name.starts_with(begin) && name.ends_with(end))
    };
    paths.find(fits).ok_or_else(|| format!("{} has no {begin}…{end}", folder.display()).into())
}
