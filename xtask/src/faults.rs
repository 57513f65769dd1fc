//! `cargo xtask faults`: injects faults into a node or a network many times and reports the results.
//!
//! The node's tests inject the same faults a few times in every `cargo xtask test`.

use crate::{Result, command, machine, paths, programs, semver, setup, table};
use std::{ffi::OsString, path::PathBuf, time::Instant};

/// The number of times each fault is injected.
#[derive(Debug, PartialEq, Eq)]
struct FaultCounts {
    kills: u64,
    flips: u64,
}

/// The test name filter for each kind of fault, and the environment variable that sets how often the fault is injected.
const FAULTS: [(&str, &str); 4] = [
    ("killed::", "MEDPROOF_NODE_KILLS"),
    ("dispensing_kills::", "MEDPROOF_NODE_KILLS"),
    ("prescription_kills::", "MEDPROOF_NODE_KILLS"),
    ("flipped::", "MEDPROOF_NODE_FLIPS"),
];

pub(crate) fn task(arguments: &[&str]) -> Result {
    let faults: Vec<(&str, &str, OsString)> = match arguments {
        ["network"] => vec![("network_faults::no_event", NETWORK_FAULTS_VARIABLE, "1".into())],
        ["pauses"] => vec![("pauses::", "MEDPROOF_PAUSES", "30".into())],
        ["standby"] => vec![("recovery::standby::", "MEDPROOF_PROMOTIONS", "20".into())],
        ["outage"] => vec![("recovery::outage::a_synchronous_node_waits", "MEDPROOF_OUTAGE_SECONDS", "300".into())],
        ["upgrade"] => vec![
            ("network_faults::nodes_upgrade", "MEDPROOF_RELEASED_PROGRAM", build_release(FIRST_RELEASE)?.into()),
            ("network_faults::the_last_release", "MEDPROOF_LAST_RELEASE", build_release(semver::BASELINE)?.into()),
        ],
        ["servers"] => {
            setup::provide(&[&setup::SERVERS])?;
            vec![("scale::kills::", "MEDPROOF_SERVER_KILLS", "100".into())]
        }
        ["simulation"] => vec![(SIMULATION, "MEDPROOF_SEEDS", "0..1000".into())],
        _ => {
            let FaultCounts { kills, flips } = FaultCounts::read(arguments)?;
            let faults = FAULTS.into_iter().zip([kills, kills, kills, flips]).filter(|(_, count)| *count > 0);
            faults.map(|((test, variable), count)| (test, variable, count.to_string().into())).collect()
        }
    };
    machine::print();
    let mut rows = Vec::new();
    for (test, variable, value) in faults {
        let (started, mut cargo) =
            (Instant::now(), programs::tests(if test == SIMULATION { &["--lib"] } else { &["--test", "all"] }, test));
        command::run_reading(cargo.env(NETWORK_FAULTS_VARIABLE, "1").env(variable, value), |line| {
            rows.extend(row(line))
        })?;
        rows.push(vec![test.into(), "minutes".into(), format!("{:.1}", started.elapsed().as_secs_f64() / 60.0)]);
    }
    table::print("Faults", &["harm", "what", "count"], &rows);
    Ok(())
}

/// Builds a released node from its commit in the git history, and returns the binary's path.
fn build_release(commit: &str) -> Result<PathBuf> {
    let sources = paths::target().join("released").join(commit);
    let archive = sources.with_extension("tar");
    std::fs::create_dir_all(&sources)?;
    command::run(command::program("git").args(["archive", commit, "--output"]).arg(&archive))?;
    command::run(command::program("tar").arg("-xf").arg(&archive).current_dir(&sources))?;
    let mut cargo = command::cargo();
    cargo.args(["build", "--package", "medproof-node", "--bin", programs::NODE]).current_dir(&sources);
    command::run(cargo.env("CARGO_TARGET_DIR", sources.join("target")))?;
    Ok(sources.join("target/debug").join(programs::NODE))
}

impl FaultCounts {
    fn read(arguments: &[&str]) -> Result<Self> {
        let mut counts = Self { kills: 200, flips: 200 };
        let mut rest = arguments;
        while let [name, value, more @ ..] = rest {
            let count = value.parse().map_err(|_| format!("`{value}` is not a number"))?;
            match *name {
                "--kills" => counts.kills = count,
                "--flips" => counts.flips = count,
                _ => return Err(USAGE.into()),
            }
            rest = more;
        }
        if rest.is_empty() { Ok(counts) } else { Err(USAGE.into()) }
    }
}

/// Parses a test's result line into a table row. The line has four tab-separated fields: `fault`, the kind of fault,
/// what was counted, and the count.
fn row(line: &str) -> Option<Vec<String>> {
    // The test runner may print the test's name before the result, on the same line.
    let (_, figure) = line.split_once("fault\t")?;
    Some(figure.split('\t').map(String::from).collect())
}

const USAGE: &str = "usage: cargo xtask faults [--kills N] [--flips N] | network | pauses | standby | outage \
                     | upgrade | simulation | servers";

const FIRST_RELEASE: &str = "1e0e874";
const SIMULATION: &str = "simulation::no_height";

/// The environment variable that enables the long network tests and their time limits.
const NETWORK_FAULTS_VARIABLE: &str = "MEDPROOF_NETWORK_FAULTS";

#[cfg(test)]
mod tests {
    use super::{FaultCounts, row};

    #[test]
    fn counts_and_figures_are_read() {
        let read = |arguments: &[&str]| FaultCounts::read(arguments).ok();
        assert_eq!(read(&[]), Some(FaultCounts { kills: 200, flips: 200 }));
        assert_eq!(read(&["--flips", "3", "--kills", "0"]), Some(FaultCounts { kills: 0, flips: 3 }));
        assert_eq!((read(&["--flips"]), read(&["--flips", "x"]), read(&["--bits", "1"])), (None, None, None));
        assert_eq!(row("fault\tflips\twrong proofs\t0"), Some(vec!["flips".into(), "wrong proofs".into(), "0".into()]));
        assert_eq!(row("test flipped ... ok"), None);
    }
}
