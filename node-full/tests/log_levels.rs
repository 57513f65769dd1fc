//! Tests of the `MEDPROOF_LOG` filter on a healthy node.

use crate::cli_fixture::CliFixture;
use std::fs::{self, File};

/// Runs a single node with the given log filter, registers a medicine, and returns the node's log output.
fn log_output(filter: &str) -> String {
    let fixture = CliFixture::new();
    let file = File::create(fixture.file("log")).unwrap();
    let node = fixture.run_with(|command| command.env("MEDPROOF_LOG", filter).stderr(file));
    fixture.add_medicine();
    // A clean stop writes the queued lines.
    node.stop();
    let log = fs::read_to_string(fixture.file("log")).unwrap();
    // While the node stops, the engine's sync timer can find its receiver gone.
    let is_running = |line: &&str| !(line.contains("arc_malachitebft_engine::sync") && line.contains("RecvErr"));
    log.split_inclusive('\n').take_while(is_running).collect()
}

#[test]
fn healthy_node_logs_no_errors_at_any_level() {
    assert_eq!([log_output("error"), log_output("WARN")], ["", ""]);
    let usual = log_output("info");
    assert!(usual.contains("/v1/lots") && !usual.contains("ERROR"), "{usual}");
}

#[test]
fn consensus_engine_logs_can_be_enabled_by_target() {
    assert!(log_output("arc_malachitebft=info").contains("arc_malachitebft"));
}
