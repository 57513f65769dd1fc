//! Checks that tests and binaries share their compiled dependencies. If only a dev-dependency enables a feature, cargo
//! compiles that crate and all its dependents twice, which adds minutes to every clean build.

use crate::stage::{StageOutcome, TestRun};
use crate::{Result, command};
use std::collections::BTreeSet;

/// Fails if a crate has different features in the test build than in the binary build. Lists all such crates.
pub(crate) fn stage(_: &mut TestRun) -> Result<StageOutcome> {
    let (programs, tests) = (crates("normal,build")?, crates("normal,build,dev")?);
    let twice = compiled_twice(&programs, &tests);
    if twice.is_empty() {
        return Ok(StageOutcome::Passed);
    }
    let cause =
        "tests compile these a second time, because they turn on more features; name them in node-full/Cargo.toml";
    Err(format!("{cause}:\n{}", twice.join("\n")).into())
}

/// Returns one line per crate with its version and features.
fn crates(edges: &str) -> Result<BTreeSet<String>> {
    let tree = ["tree", "--workspace", "--all-features", "--prefix", "none", "--format", "{p} [{f}]", "--edges", edges];
    let output = command::stdout(command::cargo().args(tree))?;
    Ok(output.lines().map(|line| line.trim_end_matches(" (*)").to_owned()).collect())
}

fn compiled_twice<'a>(programs: &'a BTreeSet<String>, tests: &'a BTreeSet<String>) -> Vec<&'a str> {
    let known: BTreeSet<&str> = programs.iter().map(|line| name_and_version(line)).collect();
    let more = tests.difference(programs).filter(|line| known.contains(name_and_version(line)));
    more.map(String::as_str).collect()
}

fn name_and_version(line: &str) -> &str {
    line.split_once(" [").map_or(line, |(crate_, _)| crate_)
}

#[cfg(test)]
mod tests {
    use super::compiled_twice;

    #[test]
    fn only_other_features_of_the_same_crate_count() {
        let lines = |lines: &[&str]| lines.iter().map(|line| (*line).to_owned()).collect();
        let programs = lines(&["a v1.0.0 [std]", "b v1.0.0 []"]);
        let tests = lines(&["a v1.0.0 [serde,std]", "b v1.0.0 []", "b v2.0.0 [std]", "c v1.0.0 [std]"]);
        assert_eq!(compiled_twice(&programs, &tests), ["a v1.0.0 [serde,std]"]);
    }
}
