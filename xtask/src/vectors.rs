//! `cargo xtask vectors`: generates the deterministic test vectors with the `tests` crate.

use crate::stage::{StageOutcome, TestRun};
use crate::{Result, command, paths, programs};
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

pub(crate) fn task(arguments: &[&str]) -> Result {
    match arguments {
        [] => write_to(&paths::vectors()),
        ["--check"] => check(),
        _ => Err("usage: cargo xtask vectors [--check]".into()),
    }
}

pub(crate) fn stage(_: &mut TestRun) -> Result<StageOutcome> {
    check().map(|()| StageOutcome::Passed)
}

fn write_to(folder: &Path) -> Result {
    command::run(command::program(&programs::build(programs::VECTORS)?.display().to_string()).arg(folder))
}

/// Generates the vectors in a scratch directory and compares them with the committed ones.
fn check() -> Result {
    let fresh = paths::target().join("vectors");
    if fresh.exists() {
        fs::remove_dir_all(&fresh)?;
    }
    fs::create_dir_all(&fresh)?;
    write_to(&fresh)?;
    let differing = differing(&paths::vectors(), &fresh)?;
    if differing.is_empty() {
        println!("the committed vectors are what is written");
        return Ok(());
    }
    Err(format!("not as committed: {}; `cargo xtask vectors` writes them anew", differing.join(", ")).into())
}

/// Returns the names of the files that differ or exist in only one directory. Markdown files are ignored.
fn differing(committed: &Path, fresh: &Path) -> Result<Vec<String>> {
    let names: BTreeSet<String> =
        paths::files_under(committed)?.into_iter().chain(paths::files_under(fresh)?).collect();
    let same = |name: &String| {
        let [one, other] = [committed, fresh].map(|folder| fs::read(folder.join(name)).ok());
        one.is_some() && one == other
    };
    Ok(names.into_iter().filter(|name| !name.ends_with(".md") && !same(name)).collect())
}
