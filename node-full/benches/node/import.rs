//! Measures how the processor time of `medproof import` grows with the length of the list.

use crate::{
    meter::{self, Stopwatch},
    results::{BenchResults, PerformanceTarget, quantile},
    scale::WorkloadSize,
};
use medproof_tests::{calendar, rng::Rng};
use std::{
    fs,
    io::{BufRead, BufReader},
    process::{Command, Stdio},
};

pub(crate) fn measure(scale: &WorkloadSize, results: &mut BenchResults) {
    let [short, long] = [scale.imported / 10, scale.imported].map(|rows| {
        let mut times: Vec<f64> = (0..scale.slow_runs).map(|_| import(rows)).collect();
        times.sort_by(f64::total_cmp);
        let median = quantile(&times, 0.5);
        results.add(&format!("processor time to import {rows} rows"), (median, "s"), PerformanceTarget::None, None);
        median
    });
    results.add("cost of ten times the rows", (long / short, "times"), PerformanceTarget::AtMost(12.0), None);
}

/// Imports a list of packs into a new node. Returns the processor time of the command and the node, in seconds.
fn import(rows: u64) -> f64 {
    let dir = tempfile::tempdir().unwrap();
    let program = |arguments: &[&str]| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_medproof"));
        command.current_dir(dir.path()).args(["--data", "data"]).args(arguments).stdin(Stdio::null());
        command
    };
    assert!(program(&["init"]).output().unwrap().status.success());
    let config = "[api]\nlisten = \"127.0.0.1:0\"\n[consensus]\nlisten = \"127.0.0.1:0\"\n";
    fs::write(dir.path().join("data/config.toml"), config).unwrap();
    fs::write(dir.path().join("list.csv"), list(rows)).unwrap();
    let mut node = program(&["run"]).stdout(Stdio::piped()).stderr(Stdio::null()).spawn().unwrap();
    BufReader::new(node.stdout.as_mut().unwrap()).read_line(&mut String::new()).unwrap();
    let (of_node, earlier_commands) = (Stopwatch::for_process(node.id()), meter::children_cpu_seconds());
    let output = program(&["import", "list.csv", "--yes"]).output().unwrap();
    let seconds = of_node.elapsed().cpu_s + meter::children_cpu_seconds() - earlier_commands;
    node.kill().unwrap();
    node.wait().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    seconds
}

/// Builds a list of packs with random serials, of one product with 10,000 packs in a lot. One large product is the
/// hardest case, because all its packs share a subtree.
fn list(rows: u64) -> String {
    let (mut rng, expiry) = (Rng(1), calendar::expiry_date());
    let row = |row: u64| format!("09504000059101,Examplol,L{},{expiry},S{:016X}\n", row / 10_000, rng.next_u64());
    ["GTIN,Name,Lot,Expiry,Serial\n".to_owned()].into_iter().chain((0..rows).map(row)).collect()
}
