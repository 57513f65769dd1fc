//! Runs the node and its commands without `/proc`, as on macOS.

use crate::cli_fixture::{CliFixture, RunningNode};
use medproof_tests::report;
use std::process::Command;

#[test]
fn the_node_starts_and_commands_find_it() {
    let cli = CliFixture::new();
    if !without_proc(&cli, "--version").output().is_ok_and(|output| output.status.success()) {
        return report::skipped("this user cannot hide /proc in a mount namespace");
    }
    let stderr = |line| String::from_utf8(without_proc(&cli, line).output().unwrap().stderr).unwrap();
    let node = start(&cli);
    assert!(without_proc(&cli, "medicine list").output().unwrap().status.success());
    assert!(stderr("fsck --json").contains("cli.running"));
    // A killed node leaves its run file behind.
    drop(node);
    assert!(stderr("medicine list --json").contains("cli.not-running"));
    start(&cli).stop();
}

fn start(cli: &CliFixture) -> RunningNode {
    cli.run_with(|command| {
        *command = without_proc(cli, "run");
        command
    })
}

fn without_proc(cli: &CliFixture, line: &str) -> Command {
    let mut command = Command::new("unshare");
    command.args(["--map-root-user", "--mount", "sh", "-c", r#"mount -t tmpfs none /proc && exec "$@""#, "sh"]);
    command.arg(env!("CARGO_BIN_EXE_medproof")).args(line.split(' '));
    command.env("MEDPROOF_DATA", cli.data()).env("LANG", "C.UTF-8");
    command
}
