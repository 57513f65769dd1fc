//! `cargo xtask reproduce`: checks that the pages are byte-identical when built in another directory.
//!
//! Anyone who builds the same commit with the same compiler can then compare what a node serves with the sources.

use crate::bindings::recreate_dir;
use crate::{Result, command, expect_no_arguments, machine, paths, setup, table, web, web_tools};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{env, fs};

pub(crate) fn task(arguments: &[&str]) -> Result {
    expect_no_arguments(arguments)?;
    setup::provide(web_tools::NEEDS)?;
    let here = digests(&web::build()?)?;
    let elsewhere = paths::target().join("elsewhere");
    recreate_dir(&elsewhere)?;
    let checkout = elsewhere.join("checkout");
    copy_checkout(&checkout)?;
    let target = elsewhere.join("built");
    let mut cargo = command::cargo();
    cargo.args(["run", "--quiet", "--package", "xtask", "--", "web"]).current_dir(&checkout);
    command::run(cargo.env("CARGO_TARGET_DIR", &target))?;
    let there = digests(&target.join("web/site"))?;
    machine::print();
    compare(&here, &there)?;
    Ok(fs::remove_dir_all(elsewhere)?)
}

/// Returns the cargo arguments that keep local directory names out of a build for `target`. Without them, the source
/// paths in panic messages would contain the user's home directory.
pub(crate) fn path_remapping(target: &str) -> Result<[String; 2]> {
    let mut folders = vec![(crate_sources_dir()?, "crates".to_owned())];
    folders.extend(std_path_mapping()?);
    let flags = folders.iter().map(|(from, to)| format!("'--remap-path-prefix={}={to}'", from.display()));
    Ok(["--config".into(), format!("target.{target}.rustflags=[{}]", flags.collect::<Vec<_>>().join(","))])
}

/// Returns the local path of the standard library's sources, and the `/rustc/COMMIT` path to replace it with. A build
/// on a machine without those sources has `/rustc/COMMIT` in its panic messages, so the replacement makes both builds
/// identical.
fn std_path_mapping() -> Result<Option<(PathBuf, String)>> {
    let about = command::stdout(command::program("rustc").arg("--verbose").arg("--version"))?;
    let commit = about.lines().find_map(|line| line.strip_prefix("commit-hash: "));
    match commit.filter(|commit| *commit != "unknown") {
        Some(commit) => Ok(Some((sources()?, format!("/rustc/{commit}")))),
        None => Ok(None),
    }
}

/// Returns the directory of the `rust-src` component.
fn sources() -> Result<PathBuf> {
    let compiler = command::stdout(command::program("rustc").args(["--print", "sysroot"]))?;
    Ok(PathBuf::from(compiler.trim()).join("lib/rustlib/src/rust"))
}

/// Fails if a built file contains a local directory path, which would make the build irreproducible.
pub(crate) fn check_no_local_paths(site: &Path) -> Result {
    let mut grep = command::program("grep");
    grep.args(["--recursive", "--files-with-matches", "--fixed-strings"]);
    for folder in [crate_sources_dir()?, sources()?, paths::root(), paths::target()] {
        grep.arg("-e").arg(folder);
    }
    let found = grep.arg(site).output()?;
    match found.status.code() {
        // grep exits with 1 if it finds nothing.
        Some(1) => Ok(()),
        _ => Err(format!("names folders of this machine: {}", String::from_utf8(found.stdout)?).into()),
    }
}

/// Returns the directory of cargo's crate sources.
fn crate_sources_dir() -> Result<PathBuf> {
    let home = env::var_os("CARGO_HOME").map(PathBuf::from).or_else(|| Some(env::home_dir()?.join(".cargo")));
    Ok(home.ok_or("the home folder is not known")?.join("registry/src"))
}

/// Copies the checkout's files, including uncommitted changes.
pub(crate) fn copy_checkout(to: &Path) -> Result {
    for name in paths::checkout_files()? {
        let copy = to.join(&name);
        fs::create_dir_all(copy.parent().unwrap_or(to))?;
        fs::copy(paths::root().join(name), copy)?;
    }
    Ok(())
}

/// Returns the SHA-256 of each file under `folder`, by name.
fn digests(folder: &Path) -> Result<BTreeMap<String, String>> {
    let mut find = command::program("find");
    find.current_dir(folder).args([".", "-type", "f", "-exec", "sha256sum", "{}", "+"]);
    let lines = command::stdout(&mut find)?;
    let files = lines.lines().filter_map(|line| line.split_once("  ./"));
    Ok(files.map(|(digest, name)| (name.to_owned(), digest.to_owned())).collect())
}

/// Prints the hashes of the wasm files. Fails if any file differs.
fn compare(here: &BTreeMap<String, String>, there: &BTreeMap<String, String>) -> Result {
    let programs = here.iter().filter(|(name, _)| name.ends_with(".wasm"));
    let rows: Vec<_> = programs.map(|(name, digest)| vec![name.clone(), digest.clone()]).collect();
    table::print("SHA-256 of the verifiers", &["file", "digest"], &rows);
    let names = here.keys().chain(there.keys().filter(|name| !here.contains_key(*name)));
    let differing: Vec<&str> = names.filter(|name| here.get(*name) != there.get(*name)).map(String::as_str).collect();
    if differing.is_empty() {
        println!("  {} files came out the same in two places", here.len());
        return Ok(());
    }
    Err(format!("not the same in two places: {}", differing.join(", ")).into())
}
