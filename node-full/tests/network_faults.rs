//! Four validators under load, each in its own process, while one after another fails.
//!
//! The check does each harm once and times nothing. `cargo xtask faults network` does each to every node, and holds the times
//! against their bounds.

use crate::testnet::{Member, Testnet, load::Load, until};
use medproof_tests::report;
use std::{
    fs,
    path::PathBuf,
    time::{Duration, Instant},
};

/// What is typed, what mends it, and what another node's `status` says in between. N is the node's number.
const HARMS: [(&str, &str, &str); 5] = [
    ("kill N", "start N", "There is no connection to Member N."),
    ("pause N", "resume N", "Member N is connected, but has stopped answering."),
    ("cut N", "mend N", "There is no connection to Member N."),
    ("clock N 600", "clock N 0", "The clock of Member N is 600 seconds fast."),
    ("clock N -600", "clock N 0", "The clock of Member N is 600 seconds slow."),
];

fn is_long() -> bool {
    std::env::var_os("MEDPROOF_NETWORK_FAULTS").is_some()
}

fn measured(harm: &str, what: &str, took: Duration, bound_s: u64) {
    println!("fault\t{harm}\tseconds until {what}\t{:.1}", took.as_secs_f64());
    assert!(!is_long() || took.as_secs() < bound_s, "{harm}: {took:?} until {what}");
}

/// Waits for more blocks than there are validators: each has had its turn then.
fn goes_on(node: &Member) -> Duration {
    let height = node.height();
    until("the chain goes on", || node.height() > height + 4)
}

#[test]
fn no_event_is_lost_or_doubled_and_status_names_each_cause() {
    let mut net = Testnet::start(usize::from(is_long()), None);
    net.settle();
    let load = Load::start(&net);
    for turn in 0..if is_long() { net.nodes.len() } else { 1 } {
        for (place, harm) in HARMS.into_iter().enumerate() {
            let place = (turn + place) % net.nodes.len();
            suffer(&mut net, place, harm);
        }
        restore(&mut net, turn);
    }
    deafen(&mut net);
    let (blocks, calls) = load.compare(&mut net);
    assert!(!is_long() || blocks >= 200, "{blocks}");
    println!(
        "fault\tnetwork\tblocks, the same on all nodes\t{blocks}\nfault\tnetwork\tcalls, each recorded once\t{calls}"
    );
}

fn suffer(net: &mut Testnet, place: usize, (harm, cure, line): (&str, &str, &str)) {
    let (node, other) = (net.nodes[place].clone(), net.nodes[(place + 1) % 4].clone());
    let [harm, cure, line] = [harm, cure, line].map(|text| text.replace('N', &node.number.to_string()));
    let start = Instant::now();
    net.order(&harm);
    // Ask before waiting for blocks: a paused node is silent only until its peers drop the connection, some seconds later.
    // A slow machine can miss even that, so only the long run insists on it.
    let dropped = format!("There is no connection to Member {}.", node.number);
    let may_be_dropped = harm.starts_with("pause") && !is_long();
    until(&format!("`status` says `{line}`"), || {
        let status = other.said("status");
        status.contains(&line) || (may_be_dropped && status.contains(&dropped))
    });
    measured(&harm, &format!("\"{line}\""), start.elapsed(), 20);
    measured(&harm, "five more blocks", goes_on(&other), 20);
    if harm.starts_with("clock") {
        node.says("status", &line);
        assert_eq!(node.get("/health/ready").unwrap().0, 503);
        until("its own log says so", || node.log().contains(&format!("The clock of Member {}", node.number)));
    }
    if harm.starts_with("pause") && is_long() {
        std::thread::sleep(Duration::from_secs(20).saturating_sub(start.elapsed()));
    }
    net.order(&cure);
    measured(&cure, "all are well", net.settle(), 20);
}

/// Node 1 keeps its connections, and nothing arrives on them. Afterwards the chain needs its vote.
fn deafen(net: &mut Testnet) {
    let (node, others) = (net.nodes[0].clone(), 2..=net.nodes.len());
    others.clone().for_each(|other| net.order(&format!("pause {other}")));
    node.says("status", "There is no connection to Member 2.");
    // On a slow machine the connections can time out before the node decides to renew them.
    assert!(!is_long() || node.log().contains("this node connects anew"));
    others.skip(1).for_each(|other| net.order(&format!("resume {other}")));
    measured("1 hears nobody", "five more blocks", goes_on(&node), 20);
    net.order("resume 2");
}

/// Puts a backup back. Another validator stops meanwhile, so the chain needs the restored one's vote at once.
fn restore(net: &mut Testnet, place: usize) {
    let [node, stopped, other] = [place, (place + 1) % 4, (place + 2) % 4].map(|place| net.nodes[place].clone());
    let (number, harm) = (node.number, format!("restore {}", node.number));
    node.json(&format!("backup backup-{number}"));
    // These blocks have its votes for certain.
    net.order(&format!("stop {}", stopped.number));
    goes_on(&other);
    net.order(&format!("start {}", stopped.number));
    net.order(&format!("kill {number}"));
    goes_on(&other);
    ["ledger.redb", "newest.header"].iter().for_each(|file| fs::remove_file(node.data.join(file)).unwrap());
    node.json(&format!("restore backup-{number}"));
    // Cut off, it stays as it is for long enough to be looked at.
    [format!("cut {number}"), format!("start {number}"), format!("kill {}", stopped.number)]
        .iter()
        .for_each(|line| net.order(line));
    if place < 4 {
        let (first, second) = (number.min(stopped.number), number.max(stopped.number));
        let lost = format!("Quorum lost. These validators are missing: Member {first}, Member {second}.");
        measured(&harm, &format!("\"{lost}\""), other.says("status", &lost), 10);
        let restored = format!("Member {number} was restored from a backup");
        measured(&harm, &format!("\"{restored}\""), node.says("status", &restored), 10);
    }
    net.order(&format!("mend {number}"));
    measured(&harm, "five more blocks", goes_on(&other), 20);
    net.order(&format!("start {}", stopped.number));
    measured(&harm, "all are well", net.settle(), 20);
}

/// `cargo xtask faults upgrade` builds the released program and names it here.
#[test]
fn nodes_upgrade_one_after_another_under_load() {
    let Some(released) = std::env::var_os("MEDPROOF_RELEASED_PROGRAM").map(PathBuf::from) else {
        return report::skipped("`cargo xtask faults upgrade` runs it");
    };
    let mut net = Testnet::start(0, Some(&released));
    let (load, nodes) = (Load::start(&net), net.nodes.clone());
    for node in &nodes {
        if node.number == 4 {
            approve_rules(&nodes[..3]);
            goes_on(&nodes[0]);
            nodes[0].says("status", "has not reported yet");
            // It is stuck at the old rules. Asked to stop, it would wait ten seconds for a call that it cannot finish.
            net.order("kill 4");
        }
        let (start, order) = (Instant::now(), format!("upgrade {}", node.number));
        net.order(&order);
        let height = nodes.iter().map(Member::height).max().unwrap();
        until("it has a new block", || node.height() > height);
        measured(&order, "it has a new block", start.elapsed(), 10);
        goes_on(node);
        assert_eq!(node.json("parameters show")["rules_version"], if node.number == 4 { 2 } else { 0 });
    }
    net.settle();
    let (blocks, calls) = load.compare(&mut net);
    println!(
        "fault\tupgrade\tblocks, the same on all nodes\t{blocks}\nfault\tupgrade\tcalls, each recorded once\t{calls}"
    );
}

fn approve_rules(validators: &[Member]) {
    validators[0].json("parameters change --rules-version 2 --for-approval rules.json");
    for validator in validators {
        validator.json("approval sign rules.json");
    }
    validators[0].json("approval send rules.json");
}
