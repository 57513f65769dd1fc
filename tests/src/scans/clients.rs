//! One driver for each client implementation. A driver has its client check scans against a node, and reports how the
//! client parsed them.

use super::{ScanOutcome, node::NodeProcess};
use medproof_core::plain::{Client, Policy, scan_codes};
use serde_json::{Value, json};
use std::{
    io::Write,
    process::{Command, Stdio},
};

/// Runs the scans through `medproof-core`. Requests one proof per scan, which covers all interpretations of that scan.
pub fn rust(node: &NodeProcess, scans: &[&str]) -> Vec<ScanOutcome> {
    let mut client = Client::new(&node.anchor).expect("an anchor");
    let policy = dispenser();
    let mut settle = |scan: &str| {
        let codes = scan_codes(scan);
        let proof = if codes.is_empty() { Vec::new() } else { node.post("/v1/proofs", &json!({ "codes": codes })) };
        let settled = client.settle(scan, &proof, crate::liar::now_ms(), &policy).expect("a policy");
        parse_outcome(&json!({ "reading": settled.reading, "reasons": settled.verdict.reasons }))
    };
    scans.iter().map(|scan| settle(scan)).collect()
}

/// Returns the policy for dispensing a pack.
pub fn dispenser() -> Policy {
    Policy {
        purpose: "dispenser".into(),
        mode: "online".into(),
        max_age_online_ms: None,
        max_age_carried_ms: None,
        clock_tolerance_ms: None,
    }
}

/// Runs the scans through `POST /v1/packs/verify`, the endpoint for clients that cannot verify proofs themselves.
pub fn http(node: &NodeProcess, scans: &[&str]) -> Vec<ScanOutcome> {
    let verify = |scan: &&str| {
        let body: Value = serde_json::from_slice(&node.post("/v1/packs/verify", &json!([scan]))).expect("JSON");
        parse_outcome(body["verdicts"].get(0).unwrap_or(&body))
    };
    scans.iter().map(verify).collect()
}

/// Runs the scans through `medproof query`.
pub fn command_line(node: &NodeProcess, scans: &[&str]) -> Vec<ScanOutcome> {
    let query = |scan: &&str| {
        let output = node.call(&["query", "--json", "--", scan]);
        let output = if output.stdout.is_empty() { output.stderr } else { output.stdout };
        parse_outcome(&serde_json::from_slice(&output).expect("JSON"))
    };
    scans.iter().map(query).collect()
}

/// Runs the scans through a client written in another language. The client process reads the node URL, the anchor and
/// the scans as JSON, and writes one line of JSON per scan.
pub fn external_client(command: &mut Command, node: &NodeProcess, scans: &[&str]) -> Vec<ScanOutcome> {
    use base64::{Engine, engine::general_purpose::STANDARD};
    let address = format!("http://{}/", node.address);
    let input = json!({ "node": address, "anchor": STANDARD.encode(&node.anchor), "scans": scans });
    let mut process = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("the program starts");
    process.stdin.take().expect("a pipe").write_all(input.to_string().as_bytes()).expect("it reads");
    let output = process.wait_with_output().expect("it ends");
    assert!(output.status.success(), "{command:?}: {}", output.status);
    let lines = output.stdout.split(|byte| *byte == b'\n').filter(|line| !line.is_empty());
    lines.map(|line| parse_outcome(&serde_json::from_slice(line).expect("JSON"))).collect()
}

/// Converts a client's JSON output to a [`ScanOutcome`]. The output holds either the parsed scan and the verdict's
/// reasons, or an error code in `type`.
fn parse_outcome(output: &Value) -> ScanOutcome {
    let code = output["type"].as_str().or(output["reasons"][0].as_str()).unwrap_or_default();
    match &output["reading"] {
        Value::Null if code == "identifier.scan.ambiguous" => ScanOutcome::Ambiguous(Vec::new()),
        Value::Null => ScanOutcome::Refused(code.into()),
        reading => ScanOutcome::Read(reading.clone()),
    }
}
