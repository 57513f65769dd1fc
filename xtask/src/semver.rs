//! The `semver` stage: cargo-semver-checks compares the Rust libraries with those of the last release.
//!
//! On its own, that tool compiles the dependencies again for each crate, and without our lock file. So this stage
//! documents both workspaces as JSON, and only lets it compare.

use crate::bindings::recreate_dir;
use crate::stage::{StageOutcome, TestRun};
use crate::{Result, all_passed, build_cache, command, paths};
use std::fs;
use std::path::Path;

/// The last released commit.
pub(crate) const BASELINE: &str = "ebfe16b";

/// Fails if a library has a change that would need a new major version.
pub(crate) fn stage(run: &mut TestRun) -> Result<StageOutcome> {
    if !command::succeeds(command::program("git").args(["cat-file", "-e", BASELINE])) {
        return Ok(StageOutcome::Skipped(format!("commit {BASELINE} is not in this checkout's git history")));
    }
    let [sources, baseline, current] =
        ["sources", BASELINE, "current"].map(|name| paths::target().join("semver").join(name));
    let compiler = command::stdout(command::program("rustc").arg("--version"))?;
    build_cache::build_for_key(&baseline, &compiler, || {
        recreate_dir(&sources)?;
        let archive = sources.with_extension("tar");
        command::run(command::program("git").args(["archive", BASELINE, "--output"]).arg(&archive))?;
        command::run(command::program("tar").arg("-xmf").arg(archive).current_dir(&sources))?;
        document(&sources, &baseline)
    })?;
    // Both copies get new file times, so that cargo cannot take one's build for the other's.
    recreate_dir(&sources)?;
    crate::reproduce::copy_checkout(&sources)?;
    document(&sources, &current)?;

    let mut libraries = paths::files_under(&baseline)?;
    libraries.retain(|name| name.starts_with("medproof_") && name != "medproof_tests.json");
    if libraries.is_empty() {
        return Err("rustdoc described no library".into());
    }
    all_passed(libraries.iter().map(|name| {
        let mut check = command::cargo();
        check.args(["semver-checks", "--release-type", "minor", "--baseline-rustdoc"]).arg(baseline.join(name));
        run.check(check.arg("--current-rustdoc").arg(current.join(name))).map(drop)
    }))?;
    Ok(StageOutcome::Passed)
}

/// Writes one JSON file for each library of `workspace` into `output`, with the flags that cargo-semver-checks uses.
fn document(workspace: &Path, output: &Path) -> Result {
    let target = paths::target().join("semver/build");
    recreate_dir(&target.join("doc"))?;
    let mut cargo = command::cargo();
    cargo.args(["doc", "--workspace", "--lib", "--all-features", "--no-deps", "--locked", "--target-dir"]).arg(&target);
    cargo.env("RUSTC_BOOTSTRAP", "1").env("RUSTDOCFLAGS", RUSTDOC_FLAGS);
    command::run(cargo.current_dir(workspace))?;
    recreate_dir(output)?;
    Ok(fs::rename(target.join("doc"), output)?)
}

const RUSTDOC_FLAGS: &str =
    "-Zunstable-options --document-private-items --document-hidden-items --output-format=json --cap-lints=allow";
