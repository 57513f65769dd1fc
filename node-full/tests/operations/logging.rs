//! The node works on when nobody takes its output.

use super::{Hospital, spawn};
use crate::testnet::wait_until;
use std::{fs::File, io, os::fd::OwnedFd};

#[test]
fn node_answers_with_a_closed_pipe_or_a_full_disk() {
    let mut outputs = vec![OwnedFd::from(io::pipe().unwrap().1)];
    if cfg!(target_os = "linux") {
        outputs.push(File::options().write(true).open("/dev/full").unwrap().into());
    } else {
        medproof_tests::report::skipped("only Linux has /dev/full");
    }
    for output in outputs {
        let hospital = Hospital::new();
        let _node = spawn(&hospital, hospital.command("run").stdout(output.try_clone().unwrap()).stderr(output));
        hospital.stock();
        hospital.dispense("A1");
        hospital.assert_warns("node.log-lost", 0);
    }
}

#[test]
fn node_answers_and_stops_while_the_reader_stalls() {
    let (hospital, (_reader, output)) = (Hospital::new(), io::pipe().unwrap());
    let node = spawn(&hospital, hospital.command("run").stdout(output.try_clone().unwrap()).stderr(output));
    wait_until("the pipe and the queue are full", || {
        (0..1_000).for_each(|_| assert_eq!(hospital.get("/health/live").unwrap().0, 200));
        !hospital.fetch("/metrics").contains("medproof_dropped_log_lines_total 0")
    });
    hospital.stock();
    hospital.dispense("A1");
    hospital.assert_warns("node.log-lost", 0);
    node.stop();
}
