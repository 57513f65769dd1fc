//! `cargo xtask setup`: installs the tools that the tasks need besides cargo. Each tool ("part" on the command line) is
//! installed once and then reused.
//!
//! Checking an installed tool is fast, so set-up can run before every task.

mod android;
mod browser;
mod cargo_tools;
mod conda;
mod go;
mod icu;
mod jvm;
mod kotlin;
mod musl;
mod node;
mod operations;
mod python;
mod rust_target;
mod rustup;
mod servers;
mod swift;
mod version;
mod wheels;

pub(crate) use android::{ANDROID_RUNTIMES, ANDROID_SDK, GRADLE, gradle};
pub(crate) use browser::{BROWSER, CHINESE_FONT, FIREFOX, SHOP_RUNTIMES, WEBKIT, find_chromium};
pub(crate) use cargo_tools::{
    CARGO_CYCLONEDX, CARGO_DENY, CARGO_FUZZ, CARGO_LLVM_COV, CARGO_NEXTEST, CARGO_SEMVER_CHECKS, WASM_BINDGEN,
    WASM_PACK,
};
pub(crate) use go::ACTIONLINT;
pub(crate) use icu::ICU;
pub(crate) use jvm::JVM;
pub(crate) use kotlin::{KOTLIN, debian_jar, kotlin_home};
pub(crate) use musl::MUSL;
pub(crate) use node::{CONSUMER_PACKAGES, NODE_PACKAGES, WEB_PACKAGES};
pub(crate) use operations::OPERATIONS;
pub(crate) use python::{PYTHON, PYTHON_PACKAGING, package_python, python};
pub(crate) use rust_target::{
    BARE, BARE_TARGET, CONTRACT_COMPILER, WASM, WASM_TARGET, add_target, cargo_for, contract_toolchain, has_library,
};
pub(crate) use rustup::{LINTERS, LLVM_TOOLS, MIRI, NIGHTLY, RUST_SRC};
pub(crate) use servers::{SEAWEEDFS, SERVERS};
pub(crate) use swift::{SWIFT, swift};

use crate::{Result, deadline, table};
use std::time::Instant;

/// A tool or package that set-up can install.
pub(crate) struct Prerequisite {
    pub(crate) name: &'static str,
    /// What this tool is needed for, as shown to the user.
    pub(crate) about: &'static str,
    /// Returns true if the right version is installed. It must be fast.
    pub(crate) present: fn() -> bool,
    /// Installs the tool and shows the installer's output.
    pub(crate) install: fn() -> Result<InstallOutcome>,
}

/// The outcome of an installation that did not fail.
pub(crate) enum InstallOutcome {
    Done,
    /// The user lacks permission to install the tool. Holds the command to run by hand.
    Manual(String),
}

const PARTS: &[&Prerequisite] = &[
    &LINTERS,
    &WASM_TARGET,
    &BARE_TARGET,
    &CONTRACT_COMPILER,
    &NODE_PACKAGES,
    &WEB_PACKAGES,
    &CONSUMER_PACKAGES,
    &PYTHON,
    &PYTHON_PACKAGING,
    &JVM,
    &GRADLE,
    &ANDROID_SDK,
    &ANDROID_RUNTIMES,
    &ICU,
    &CARGO_DENY,
    &CARGO_NEXTEST,
    &CARGO_CYCLONEDX,
    &CARGO_SEMVER_CHECKS,
    &ACTIONLINT,
    &BROWSER,
    &CHINESE_FONT,
    &FIREFOX,
    &OPERATIONS,
    &WEBKIT,
    &SHOP_RUNTIMES,
    &SERVERS,
    &SEAWEEDFS,
    &NIGHTLY,
    &RUST_SRC,
    &MIRI,
    &LLVM_TOOLS,
    &CARGO_FUZZ,
    &CARGO_LLVM_COV,
    &WASM_BINDGEN,
    &WASM_PACK,
    &SWIFT,
    &MUSL,
];

/// Installs all tools, or only the named ones.
pub(crate) fn task(names: &[&str]) -> Result {
    if let Some(unknown) = names.iter().find(|name| !PARTS.iter().any(|part| part.name == **name)) {
        let rows: Vec<_> = PARTS.iter().map(|part| vec![part.name.to_owned(), part.about.to_owned()]).collect();
        table::print("Parts", &["part", "needed for"], &rows);
        return Err(format!("there is no part `{unknown}`").into());
    }
    let chosen: Vec<&Prerequisite> =
        PARTS.iter().copied().filter(|part| names.is_empty() || names.contains(&part.name)).collect();
    provide(&chosen)
}

/// Installs any missing `parts`. Commands that need more privileges are collected and reported in one error.
pub(crate) fn provide(parts: &[&Prerequisite]) -> Result {
    let mut by_hand = Vec::new();
    for (number, part) in parts.iter().enumerate() {
        println!("set-up {}/{}: {} ({})", number + 1, parts.len(), part.name, state(part));
        if let InstallOutcome::Manual(command) = install_if_absent(part)? {
            println!("  to be installed by hand: {command}");
            if !by_hand.contains(&command) {
                by_hand.push(command);
            }
        }
    }
    if by_hand.is_empty() {
        return Ok(());
    }
    Err(format!("run this, then the same task again: {}", by_hand.join(" && ")).into())
}

fn state(part: &Prerequisite) -> String {
    if (part.present)() { "is there".into() } else { format!("installing; needed for {}", part.about) }
}

fn install_if_absent(part: &Prerequisite) -> Result<InstallOutcome> {
    if (part.present)() {
        return Ok(InstallOutcome::Done);
    }
    let begin = Instant::now();
    let end = deadline::uninterrupted(part.install).map_err(|cause| format!("set-up of {}: {cause}", part.name))?;
    if matches!(end, InstallOutcome::Done) {
        println!("  {} took {} s", part.name, begin.elapsed().as_secs());
    }
    Ok(end)
}
