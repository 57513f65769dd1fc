//! Interoperability of the log with third-party tools: `litewitness` cosigns it, and Go's `tlog` reads it.
//!
//! `cargo xtask test witness` builds these tools and passes their directory in `MEDPROOF_TLOG_PROGRAMS`.

use crate::{
    cli_fixture::RunningNode,
    servers::free_address,
    testnet::{NodeHandle, wait_until},
};
use serde_json::Value;
use std::{
    fs,
    path::Path,
    process::{Command, Stdio},
};

/// Builds a shell command that runs in `dir` with the tools on `PATH`.
fn shell(dir: &Path, line: &str) -> Command {
    let mut shell = Command::new("sh");
    shell
        .args(["-c", &format!("PATH=\"$MEDPROOF_TLOG_PROGRAMS:$PATH\"; {line}")])
        .current_dir(dir)
        .env("SSH_AUTH_SOCK", "litewitness.sock");
    shell
}

fn stdout_of(dir: &Path, line: &str) -> String {
    let output = shell(dir, line).output().unwrap();
    assert!(output.status.success(), "{line}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap().trim().to_owned()
}

/// Starts the witness and the SSH agent that holds its key. Returns both processes, the witness's URL and its verifier
/// key.
fn witness(dir: &Path) -> ([RunningNode; 2], String, String) {
    let agent = RunningNode(shell(dir, "exec ssh-agent -D -a litewitness.sock > agent.log").spawn().unwrap());
    wait_until("the agent listens", || fs::read(dir.join("agent.log")).is_ok_and(|log| !log.is_empty()));
    let fingerprint =
        stdout_of(dir, "ssh-keygen -q -t ed25519 -N '' -f key && ssh-add -q key && ssh-keygen -lf key | cut -d' ' -f2");
    // The witness does not report its port, so choose one for it.
    let address = free_address();
    let line = format!("exec litewitness -name witness.example -key {fingerprint} -listen {address} 2> witness.log");
    let witness = RunningNode(shell(dir, &line).spawn().unwrap());
    let key = || {
        Some(
            fs::read_to_string(dir.join("witness.log"))
                .ok()?
                .split_once("vkeys=")?
                .1
                .split_once('\n')?
                .0
                .replace('"', ""),
        )
    };
    wait_until("the witness names its key", || key().is_some());
    ([witness, agent], format!("http://{address}"), key().unwrap())
}

fn run(node: &NodeHandle) -> RunningNode {
    let running = RunningNode(node.command("run").stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap());
    wait_until("the node runs", || node.running().is_some());
    node.stock();
    running
}

/// Registers packs one by one, and returns the expected entry count of the log.
fn grow(node: &NodeHandle, serials: std::ops::Range<usize>) -> usize {
    serials
        .clone()
        .for_each(|serial| node.record("/v1/packs/register", &serial.to_string(), &node.packs(&[serial.to_string()])));
    serials.end + 2
}

#[test]
fn a_witness_cosigns_one_log_and_refuses_a_second() {
    if std::env::var_os("MEDPROOF_TLOG_PROGRAMS").is_none() {
        return medproof_tests::report::skipped("`cargo xtask test witness` runs it");
    }
    let folder = tempfile::tempdir().unwrap();
    let dir = folder.path();
    let ([node, twin], (_witness, url, witness_key)) =
        ([1, 2].map(|number| NodeHandle::new(dir, number)), witness(dir));
    node.json("init");
    let config = format!(
        "api.listen = '127.0.0.1:0'\nconsensus.listen = '127.0.0.1:0'\n[[witness]]\nurl = '{url}'\nkey = '{witness_key}'\n"
    );
    fs::write(node.data.join("config.toml"), config).unwrap();
    // Copy the validator's data directory, so that a second node with the same keys serves a conflicting log.
    stdout_of(dir, "cp -a node-1 node-2");
    let _nodes = [run(&node), run(&twin)];
    let [key, twin_key] = [&node, &twin].map(|node| {
        serde_json::from_slice::<Value>(&node.get("/v1/anchor").unwrap().1).unwrap()["checkpoint_key"]
            .as_str()
            .unwrap()
            .to_owned()
    });
    let origin = key.split('+').next().unwrap();
    let checkpoint = |node: &NodeHandle| String::from_utf8(node.get("/checkpoint").unwrap().1).unwrap();
    let is_cosigned = |size: usize| {
        let text = checkpoint(&node);
        text.contains("witness.example") && text.lines().nth(1).unwrap().parse::<usize>().unwrap() >= size
    };
    node.wait_for_output("status", "The call to the witness witness.example failed: HTTP 404");
    stdout_of(dir, &format!("witnessctl add-log -origin {origin} && witnessctl add-key -origin {origin} -key {key}"));
    let size = grow(&node, 0..3);
    wait_until("the witness cosigns", || is_cosigned(size));

    stdout_of(dir, &format!("witnessctl add-key -origin {origin} -key {twin_key}"));
    twin.wait_for_output("status", "has seen events that this node lacks");
    grow(&twin, 0..6);
    twin.wait_for_output("status", "has seen a log that contradicts this node's");
    assert!(!checkpoint(&twin).contains("witness.example"));

    // Grow the log beyond one full tile of 256 entries.
    let size = grow(&node, 3..260);
    wait_until("the witness cosigns again", || is_cosigned(size));
    let read: usize =
        stdout_of(dir, &format!("tlog {} {key} {witness_key}", node.running().unwrap()["api"])).parse().unwrap();
    assert!(read >= size && node.call("status").status.success(), "{read}");
    println!("{read} entries verified");
}
