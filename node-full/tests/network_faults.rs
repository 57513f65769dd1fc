//! Injects faults into a network of four validator processes under load, one node at a time.
//!
//! The default run injects each fault once and has no time limits. The long run, `cargo xtask faults network`, injects
//! each fault on every node and enforces time limits.

use crate::testnet::{NodeHandle, Testnet, load::LoadGenerator, wait_until};
use medproof_tests::report;
use std::{
    fs,
    path::PathBuf,
    time::{Duration, Instant},
};

/// The faults to inject. Each entry has a command that injects the fault, a command that repairs it, and the message
/// that `status` shows on another node in the meantime. `N` is a placeholder for the faulty node's number.
const FAULTS: [(&str, &str, &str); 5] = [
    ("kill N", "start N", "There is no connection to Member N."),
    ("pause N", "resume N", "Member N is connected, but has stopped answering."),
    ("cut N", "mend N", "There is no connection to Member N."),
    ("clock N 600", "clock N 0", "The clock of Member N is 600 seconds fast."),
    ("clock N -600", "clock N 0", "The clock of Member N is 600 seconds slow."),
];

fn is_long_run() -> bool {
    std::env::var_os("MEDPROOF_NETWORK_FAULTS").is_some()
}

fn report_duration(fault: &str, subject: &str, took: Duration, bound_s: u64) {
    println!("fault\t{fault}\tseconds until {subject}\t{:.1}", took.as_secs_f64());
    assert!(!is_long_run() || took.as_secs() < bound_s, "{fault}: {took:?} until {subject}");
}

/// Waits for more blocks than there are validators, so that each has had its turn to propose.
fn wait_for_progress(node: &NodeHandle) -> Duration {
    let height = node.height();
    wait_until("the chain goes on", || node.height() > height + 4)
}

#[test]
fn no_event_is_lost_or_doubled_and_status_names_each_cause() {
    let mut net = Testnet::start(usize::from(is_long_run()), None);
    net.wait_until_healthy();
    let load = LoadGenerator::start(&net);
    for round in 0..if is_long_run() { net.nodes.len() } else { 1 } {
        for (index, fault) in FAULTS.into_iter().enumerate() {
            let index = (round + index) % net.nodes.len();
            inject_and_repair(&mut net, index, fault);
        }
        restore(&mut net, round);
    }
    silence_peers(&mut net);
    let (blocks, calls) = load.stop_and_verify(&mut net);
    assert!(!is_long_run() || blocks >= 200, "{blocks}");
    println!(
        "fault\tnetwork\tblocks, the same on all nodes\t{blocks}\nfault\tnetwork\tcalls, each recorded once\t{calls}"
    );
}

fn inject_and_repair(net: &mut Testnet, index: usize, (fault, repair, line): (&str, &str, &str)) {
    let (node, other) = (net.nodes[index].clone(), net.nodes[(index + 1) % 4].clone());
    let [fault, repair, line] = [fault, repair, line].map(|text| text.replace('N', &node.number.to_string()));
    let start = Instant::now();
    net.send_command(&fault);
    // Query `status` before waiting for blocks: a paused node shows as unresponsive only until its peers drop the
    // connection a few seconds later. A slow machine can miss that window, so only the long run requires the "stopped
    // answering" message.
    let dropped = format!("There is no connection to Member {}.", node.number);
    let may_be_dropped = fault.starts_with("pause") && !is_long_run();
    wait_until(&format!("`status` says `{line}`"), || {
        let status = other.output("status");
        status.contains(&line) || (may_be_dropped && status.contains(&dropped))
    });
    report_duration(&fault, &format!("\"{line}\""), start.elapsed(), 20);
    report_duration(&fault, "five more blocks", wait_for_progress(&other), 20);
    if fault.starts_with("clock") {
        node.wait_for_output("status", &line);
        assert_eq!(node.get("/health/ready").unwrap().0, 503);
        wait_until("its own log says so", || node.log().contains(&format!("The clock of Member {}", node.number)));
    }
    if fault.starts_with("pause") && is_long_run() {
        std::thread::sleep(Duration::from_secs(20).saturating_sub(start.elapsed()));
    }
    net.send_command(&repair);
    report_duration(&repair, "all are well", net.wait_until_healthy(), 20);
}

/// Pauses all peers of node 1, so that its connections stay open but silent. Then resumes all peers except node 2, so
/// that the chain can continue only if node 1 votes again.
fn silence_peers(net: &mut Testnet) {
    let (node, others) = (net.nodes[0].clone(), 2..=net.nodes.len());
    others.clone().for_each(|other| net.send_command(&format!("pause {other}")));
    node.wait_for_output("status", "There is no connection to Member 2.");
    // Node 1 should notice the silence and reconnect to its peers. Only the long run requires this, because on a slow
    // machine the connections can time out first.
    assert!(!is_long_run() || node.log().contains("reconnecting to this peer"));
    others.skip(1).for_each(|other| net.send_command(&format!("resume {other}")));
    report_duration("1 hears nobody", "five more blocks", wait_for_progress(&node), 20);
    net.send_command("resume 2");
}

/// Restores a node from a backup while another validator is down, so the chain needs the restored node's vote
/// immediately.
fn restore(net: &mut Testnet, index: usize) {
    let [node, stopped, other] = [index, (index + 1) % 4, (index + 2) % 4].map(|index| net.nodes[index].clone());
    let (number, fault) = (node.number, format!("restore {}", node.number));
    node.json(&format!("backup backup-{number}"));
    // Stop another validator, so that the next blocks need this node's votes. This makes the node sign blocks after its
    // backup was taken.
    net.send_command(&format!("stop {}", stopped.number));
    wait_for_progress(&other);
    net.send_command(&format!("start {}", stopped.number));
    net.send_command(&format!("kill {number}"));
    wait_for_progress(&other);
    ["ledger.redb", "newest.header"].iter().for_each(|file| fs::remove_file(node.data.join(file)).unwrap());
    node.json(&format!("restore backup-{number}"));
    // Start the restored node disconnected, so that it cannot catch up before the test has read its status.
    [format!("cut {number}"), format!("start {number}"), format!("kill {}", stopped.number)]
        .iter()
        .for_each(|line| net.send_command(line));
    if index < 4 {
        let (first, second) = (number.min(stopped.number), number.max(stopped.number));
        let lost = format!("Quorum lost. These validators are missing: Member {first}, Member {second}.");
        report_duration(&fault, &format!("\"{lost}\""), other.wait_for_output("status", &lost), 10);
        let restored = format!("Member {number} was restored from a backup");
        report_duration(&fault, &format!("\"{restored}\""), node.wait_for_output("status", &restored), 10);
    }
    net.send_command(&format!("mend {number}"));
    report_duration(&fault, "five more blocks", wait_for_progress(&other), 20);
    net.send_command(&format!("start {}", stopped.number));
    report_duration(&fault, "all are well", net.wait_until_healthy(), 20);
}

/// Runs only when `cargo xtask faults upgrade` has built the released binary and set `MEDPROOF_RELEASED_PROGRAM`.
#[test]
fn nodes_upgrade_one_after_another_under_load() {
    let Some(released) = std::env::var_os("MEDPROOF_RELEASED_PROGRAM").map(PathBuf::from) else {
        return report::skipped("`cargo xtask faults upgrade` runs it");
    };
    let mut net = Testnet::start(0, Some(&released));
    let (load, nodes) = (LoadGenerator::start(&net), net.nodes.clone());
    for node in &nodes {
        if node.number == 4 {
            approve_rules(&nodes[..3], 2);
            wait_for_progress(&nodes[0]);
            nodes[0].wait_for_output("status", "has not reported yet");
            // Node 4 still runs the old version, so it cannot follow the new rules or finish its current request. Kill
            // it, because a graceful stop would wait ten seconds for that request.
            net.send_command("kill 4");
        }
        let (start, order) = (Instant::now(), format!("upgrade {}", node.number));
        net.send_command(&order);
        let height = nodes.iter().map(NodeHandle::height).max().unwrap();
        wait_until("it has a new block", || node.height() > height);
        report_duration(&order, "it has a new block", start.elapsed(), 10);
        wait_for_progress(node);
        assert_eq!(node.json("parameters show")["rules_version"], if node.number == 4 { 2 } else { 0 });
    }
    net.wait_until_healthy();
    let (blocks, calls) = load.stop_and_verify(&mut net);
    println!(
        "fault\tupgrade\tblocks, the same on all nodes\t{blocks}\nfault\tupgrade\tcalls, each recorded once\t{calls}"
    );
}

/// Runs only when `cargo xtask faults upgrade` has built the last release and set `MEDPROOF_LAST_RELEASE`.
#[test]
fn the_last_release_exchanges_orders_and_invoices_with_this_one() {
    let Some(released) = std::env::var_os("MEDPROOF_LAST_RELEASE").map(PathBuf::from) else {
        return report::skipped("`cargo xtask faults upgrade` runs it");
    };
    let mut net = Testnet::start_with(1, 1, &[format!("--program={}", released.display())]);
    approve_rules(&net.nodes[..1], 4);
    net.send_command("upgrade 2");
    let text = |node: &NodeHandle, path: &str| String::from_utf8(node.get(path).unwrap_or_default().1).unwrap();
    for (buyer, seller) in [(&net.nodes[0], &net.nodes[1]), (&net.nodes[1], &net.nodes[0])] {
        assert_eq!(seller.json("parameters show")["rules_version"], 4);
        let number = format!("PO-{}", buyer.number);
        let lines = serde_json::json!([{ "product": seller.product(), "quantity": 2, "price": "12.50" }]);
        let order = serde_json::json!({ "number": number, "supplier": { "member": seller.number }, "currency": "CNY", "lines": lines });
        buyer.record("/v1/purchase-orders", "order", &order);
        seller.wait_for_output(&format!("order show {number}"), "Total: 25.00 CNY");
        let line = format!("--line {}=2", seller.product());
        seller.json(&format!("order invoice {number} --number I-1 {line}"));
        let invoices = format!("/v1/orders/{number}/invoices");
        wait_until("the buyer has the invoice", || text(buyer, &invoices).contains(r#""total":"25.00""#));
        if seller.number == 2 {
            seller.json(&format!("order credit {number} --number C-1 {line}"));
            seller.json(&format!("order invoice {number} --number I-2 {line}"));
            wait_until("the buyer has the next invoice", || text(buyer, &invoices).contains("I-2"));
            assert!(!text(buyer, &invoices).contains("C-1"));
        }
        assert!(
            text(buyer, "/openapi.json").contains("credit-notes")
                != text(seller, "/openapi.json").contains("credit-notes")
        );
    }
    println!("fault\tupgrade\torders and invoices between two releases\t2");
}

fn approve_rules(validators: &[NodeHandle], version: u32) {
    validators[0].json(&format!("parameters change --rules-version {version} --for-approval rules.json"));
    for validator in validators {
        validator.json("approval sign rules.json");
    }
    validators[0].json("approval send rules.json");
}
