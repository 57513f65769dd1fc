//! Compares how each client parses a table of scans taken from bug reports. `cargo xtask test scans` runs it.
//!
//! It starts a real node that holds the packs in that table. `MEDPROOF_NODE` must name the node binary,
//! `MEDPROOF_PYTHON` a Python interpreter with the MedProof package installed, and `MEDPROOF_NPM` a directory with the
//! npm package installed.

use medproof_tests::{
    report,
    scans::{
        ScanCase, ScanOutcome,
        clients::{command_line, external_client, http, rust},
        node::NodeProcess,
        table,
    },
};
use std::{env, process::Command, process::ExitCode};

fn main() -> ExitCode {
    let Some(cases) = table() else { return ExitCode::SUCCESS };
    let scans: Vec<&str> = cases.iter().map(|case| case.scan.as_str()).collect();
    let node = NodeProcess::start(&required_env("MEDPROOF_NODE"), &cases);
    let mut npm = Command::new("node");
    npm.arg("scans.js").current_dir(required_env("MEDPROOF_NPM"));
    let mut python = Command::new(required_env("MEDPROOF_PYTHON"));
    python.arg(concat!(env!("CARGO_MANIFEST_DIR"), "/../mobile-bindings/python/tests/scans.py"));
    let expected = rust(&node, &scans);
    let clients = [
        ("Rust", expected.clone()),
        ("npm", external_client(&mut npm, &node, &scans)),
        ("Python", external_client(&mut python, &node, &scans)),
        ("HTTP", http(&node, &scans)),
        ("command line", command_line(&node, &scans)),
    ];
    println!("{:<14}{:>6}{:>11}{:>9}{:>7}", "client", "read", "ambiguous", "refused", "wrong");
    let wrong: usize = clients.iter().map(|(name, answers)| compare(name, &cases, answers, &expected)).sum();
    if wrong == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// Prints a summary of one client's results and lists the mismatches. A result is a mismatch if it differs from the
/// table or from the Rust client's result. Returns the number of mismatches.
fn compare(name: &str, cases: &[ScanCase], answers: &[ScanOutcome], expected: &[ScanOutcome]) -> usize {
    assert_eq!(answers.len(), cases.len(), "{name}");
    let count = |is_kind: fn(&ScanOutcome) -> bool| answers.iter().filter(|answer| is_kind(answer)).count();
    let read = count(|answer| matches!(answer, ScanOutcome::Read(_)));
    let ambiguous = count(|answer| matches!(answer, ScanOutcome::Ambiguous(_)));
    let refused = count(|answer| matches!(answer, ScanOutcome::Refused(_)));
    let all = cases.iter().zip(answers).zip(expected);
    let wrong: Vec<_> = all.filter(|((case, answer), first)| !case.allows(answer) || answer != first).collect();
    println!("{name:<14}{read:>6}{ambiguous:>11}{refused:>9}{:>7}", wrong.len());
    for ((case, answer), first) in &wrong {
        println!("  {}: {answer:?}; wanted: {}; Rust: {first:?}", case.id, case.expected);
    }
    report::ran(&format!("scans from bug reports, {name}"), cases.len());
    wrong.len()
}

fn required_env(variable: &str) -> String {
    env::var(variable).unwrap_or_else(|_| panic!("{variable} is not set; `cargo xtask test scans` sets it"))
}
