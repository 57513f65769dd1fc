//! `cargo xtask app`: builds the patient app as a signed APK and app bundle.

use super::options::AppOptions;
use super::project::{self, Module, gradle, property};
use crate::{Result, command, demonstration, paths};
use std::fs;
use std::path::{Path, PathBuf};

/// The maximum APK size, so that it downloads quickly over a mobile connection.
const MAX_APK_BYTES: u64 = 8 << 20;

/// Builds the app, and prints the path, size and hash of its APK and bundle.
pub(crate) fn task(arguments: &[&str]) -> Result {
    let apk = build(arguments)?;
    deliver(&Module::App.output("bundle/release/app-release.aab"), &apk_path().with_extension("aab"))?;
    let size = deliver(&apk, &apk_path())?;
    if size > MAX_APK_BYTES { Err(format!("the app may have at most {MAX_APK_BYTES} bytes").into()) } else { Ok(()) }
}

/// Builds, signs and verifies the app. Returns the APK in Gradle's folder.
pub(super) fn build(arguments: &[&str]) -> Result<PathBuf> {
    let options = AppOptions::parse(arguments)?;
    project::provide_tools()?;
    let (keys, password) = key_store(&options)?;
    let anchor = options.anchor.clone().map_or_else(demo_anchor, Ok)?;
    for module in [Module::Library, Module::App] {
        module.build_native(&options.abis)?;
        module.generate()?;
    }
    let mut build = gradle(&["--quiet", ":app:checkApiLevel", ":app:verifyReleaseSignature", ":app:bundleRelease"]);
    build.args([property("anchor", &anchor), property("nodes", options.nodes.join(",")), property("key", keys)]);
    build.args(options.privacy_policy.map(|url| property("privacyPolicy", url)));
    build.args(options.official_lookup.map(|url| property("officialLookup", url)));
    build.args(options.release.map(|release| property("release", release.to_string())));
    command::run(build.env("MEDPROOF_KEY_PASSWORD", password))?;
    println!("trusts {}, asks {}", anchor.display(), options.nodes.join(" and "));
    Ok(Module::App.output("apk/release/app-release.apk"))
}

/// Returns the path of the built APK.
pub(crate) fn apk_path() -> PathBuf {
    paths::target().join("android-app/medproof.apk")
}

/// Copies a built file, prints its path, size and hash, and returns the size.
fn deliver(built: &Path, copy: &Path) -> Result<u64> {
    fs::create_dir_all(copy.parent().unwrap_or(copy))?;
    let size = fs::copy(built, copy)?;
    let hash = command::stdout(command::program("sha256sum").arg(copy))?;
    println!("\n{}\n{size} bytes, SHA-256 {}", copy.display(), hash.split_whitespace().next().unwrap_or_default());
    Ok(size)
}

/// Returns the anchor file of the `cargo xtask demo` chain if it exists. Otherwise generates demo data and returns its
/// anchor file.
fn demo_anchor() -> Result<PathBuf> {
    let existing = paths::target().join("demo/anchor.mpanchor");
    if existing.exists() { Ok(existing) } else { Ok(demonstration::data()?.join("anchor.mpanchor")) }
}

/// Returns the path and password of the publisher's key store. If none was given, uses a generated trial key store. The
/// trial key is kept between builds, because phones accept only updates signed with the same key.
fn key_store(options: &AppOptions) -> Result<(PathBuf, String)> {
    if let Some(key) = &options.key {
        let password = std::env::var("MEDPROOF_KEY_PASSWORD")
            .map_err(|_| "set MEDPROOF_KEY_PASSWORD to the key store's password")?;
        return Ok((key.clone(), password));
    }
    let keys = paths::tools().join("android-app.p12");
    if !keys.exists() {
        fs::create_dir_all(paths::tools())?;
        let mut keytool = command::program("keytool");
        keytool.args("-genkeypair -alias app -keyalg EC -groupname secp256r1 -validity 10000".split(' '));
        keytool.args(["-dname", "CN=MedProof trial", "-storepass", TRIAL_PASSWORD, "-keystore"]).arg(&keys);
        command::run(&mut keytool)?;
    }
    Ok((keys, TRIAL_PASSWORD.to_owned()))
}

/// The password of the trial key store. It is not a secret.
const TRIAL_PASSWORD: &str = "medproof";
