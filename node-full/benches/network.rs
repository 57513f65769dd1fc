//! Benchmarks four local validators: single dispensings, and registration with all validators running, with one stopped
//! and under overload. Run it with `cargo xtask bench network [dispense | register | backup]`; the last part
//! measures the cost of a continuous backup on one validator.
//!
//! The clients and the test network's relays run on the same cores as the nodes.

#![allow(
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::unwrap_used,
    reason = "a benchmark fails by panicking"
)]

#[path = "../tests/testnet/mod.rs"]
mod testnet;

use medproof_core::{encoding::Message, proof::Proof};
use serde_json::{Value, json};
use std::{
    collections::BTreeMap,
    process::ExitCode,
    sync::{
        Mutex,
        atomic::{AtomicUsize, Ordering},
    },
    thread::{self, sleep},
    time::{Duration, Instant},
};
use testnet::{NodeHandle, Testnet};

/// Request counts by HTTP status. Status 0 means no response.
type StatusCounts = BTreeMap<u16, usize>;

fn main() -> ExitCode {
    let is_selected = |part: &str| std::env::args().any(|argument| argument == part);
    let is_all = !["dispense", "register", "backup"].into_iter().any(is_selected);
    let mut met = Vec::new();
    if is_all || is_selected("dispense") {
        met.extend(dispensing());
    }
    if is_all || is_selected("register") {
        met.extend(registration());
    }
    if is_all || is_selected("backup") {
        backup_cost();
    }
    if met.contains(&false) { ExitCode::FAILURE } else { ExitCode::SUCCESS }
}

/// Compares four validators with a single one, with and without a delay between them.
fn dispensing() -> Vec<bool> {
    let alone = dispensing_rate(&Testnet::start_with(1, 0, &[]).nodes);
    let mut met = vec![report("one validator: single dispensings a second", &format!("{alone:.0}"), "none", true)];
    for delay_ms in [0, 20] {
        let net = Testnet::start_with(4, 0, &[format!("--delay-ms={delay_ms}")]);
        net.wait_until_healthy();
        let case = format!("four, {delay_ms} ms apart");
        met.push(latency(&case, &net.nodes, 150 + MESSAGE_DELAYS * delay_ms));
        let rate = dispensing_rate(&net.nodes);
        let value = format!("{rate:.0}, {:.2} of one validator's", rate / alone);
        met.push(report(&format!("{case}: single dispensings a second"), &value, "0.25", 4.0 * rate >= alone));
    }
    met
}

/// Compares one validator without a backup and with each kind, in a folder on the same disk.
fn backup_cost() {
    let mut baseline = None;
    for mode in [None, Some("--asynchronous"), Some("--synchronous")] {
        let net = Testnet::start_with(1, 0, &[]);
        if let Some(mode) = mode {
            net.nodes[0].json(&format!("backup setup backup --kit safe/kit {mode}"));
        }
        let case = format!("backup {}", mode.unwrap_or("off"));
        latency(&case, &net.nodes, 100);
        let rate = dispensing_rate(&net.nodes);
        let value = format!("{rate:.0}, {:.2} of the rate without", rate / *baseline.get_or_insert(rate));
        report(&format!("{case}: single dispensings a second"), &value, "none", true);
    }
}

/// Dispenses one pack per request over all nodes, until all packs are dispensed.
fn dispensing_rate(nodes: &[NodeHandle]) -> f64 {
    let stock = |node: &NodeHandle| {
        let serials = serials(DISPENSED_PACKS / nodes.len());
        serials.chunks(PACKS).for_each(|part| node.record("/v1/packs/register", &part[0], &node.packs(part)));
        Mutex::new(serials)
    };
    let stocks: Vec<_> = nodes.iter().map(stock).collect();
    let start = Instant::now();
    thread::scope(|scope| {
        for (node, stock) in nodes.iter().zip(&stocks).cycle().take(CONNECTIONS) {
            let scans = std::iter::from_fn(move || stock.lock().unwrap().pop()).map(move |serial| node.scan(&serial));
            scope.spawn(move || scans.for_each(|scan| node.record("/v1/packs/dispense", &scan, &json!([scan]))));
        }
    });
    DISPENSED_PACKS as f64 / start.elapsed().as_secs_f64()
}

fn registration() -> Vec<bool> {
    let mut met = Vec::new();
    // Use a new chain for each case, because the time per pack grows with the size of the ledger.
    for (case, up) in [("one down", 3), ("four validators", 4)] {
        let mut net = Testnet::start(0, None);
        net.wait_until_healthy();
        if up == 3 {
            net.send_command("kill 4");
        }
        let nodes = &net.nodes[..up];
        met.push(latency(case, nodes, 100));
        let (requests_per_s, is_met) = throughput(case, nodes);
        met.push(is_met);
        if up == 4 {
            met.extend(overload(nodes, 10.0 * requests_per_s));
        }
    }
    met
}

fn report(name: &str, value: &str, target: &str, is_met: bool) -> bool {
    println!("{name:<58} {value:<48} aim: {target}{}", if is_met { "" } else { "  MISSED" });
    is_met
}

fn serials(count: usize) -> Vec<String> {
    static NEXT: AtomicUsize = AtomicUsize::new(0);
    (NEXT.fetch_add(count, Ordering::Relaxed)..).take(count).map(|number| format!("S{number}")).collect()
}

/// Registers a pack, then returns the time from the dispense request until another node can prove it.
fn dispense(node: &NodeHandle, other: &NodeHandle) -> Duration {
    let serials = serials(1);
    node.record("/v1/packs/register", &serials[0], &node.packs(&serials));
    let (scan, start) = (node.scan(&serials[0]), Instant::now());
    let height = loop {
        let (status, response) = node.post("/v1/packs/dispense", &scan, &json!([scan])).unwrap();
        let response: Value = serde_json::from_slice(&response).unwrap();
        if status != 202 || start.elapsed() > OVERLOAD_DURATION {
            break response["height"].as_u64().unwrap_or_else(|| panic!("{response}"));
        }
        sleep(Duration::from_millis(10));
    };
    while Proof::from_bytes(&other.get(&format!("/v1/proofs?code={scan}")).unwrap().1).unwrap().header().height().0
        < height
    {
        assert!(start.elapsed() < OVERLOAD_DURATION, "no proof");
        sleep(Duration::from_millis(1));
    }
    start.elapsed()
}

fn latency(case: &str, nodes: &[NodeHandle], max_ms: u128) -> bool {
    let timed = |round: usize| {
        // Validators take turns to propose blocks. Add an extra block periodically, so that the dispense requests do
        // not always coincide with the same proposers' turns.
        if round.is_multiple_of(5) {
            register(&nodes[0], 1);
        }
        dispense(&nodes[round % nodes.len()], &nodes[(round + 1) % nodes.len()]).as_millis()
    };
    let mut times: Vec<u128> = (0..200).map(timed).collect();
    times.sort_unstable();
    let value = format!("median {} ms, p95 {} ms, most {} ms", times[100], times[189], times[199]);
    report(
        &format!("{case}: from a dispense to a proof elsewhere"),
        &value,
        &format!("p95 {max_ms} ms"),
        times[189] <= max_ms,
    )
}

fn register(node: &NodeHandle, packs: usize) -> u16 {
    let serials = serials(packs);
    node.post("/v1/packs/register", &serials[0], &node.packs(&serials)).map_or(0, |(status, _)| status)
}

/// Runs two clients per node that register packs back to back. Returns the request rate and whether it met the target.
fn throughput(case: &str, nodes: &[NodeHandle]) -> (f64, bool) {
    let start = Instant::now();
    let calls = |node| {
        (0..).take_while(|_| start.elapsed() < Duration::from_secs(10)).filter(|_| register(node, PACKS) == 201).count()
    };
    let done: usize = thread::scope(|scope| {
        let callers: Vec<_> = nodes.iter().chain(nodes).map(|node| scope.spawn(move || calls(node))).collect();
        callers.into_iter().map(|caller| caller.join().unwrap()).sum()
    });
    let rate = done as f64 / start.elapsed().as_secs_f64();
    let packs = rate * PACKS as f64;
    (rate, report(&format!("{case}: packs registered a second"), &format!("{packs:.0}"), "5000", packs >= 5_000.0))
}

/// Sends requests at a fixed rate, regardless of how slowly the nodes respond.
fn overload(nodes: &[NodeHandle], requests_per_s: f64) -> [bool; 3] {
    let (start, mut peaks_mib, mut statuses) = (Instant::now(), [0; 4], StatusCounts::new());
    let recovery = thread::scope(|scope| {
        let mut callers = Vec::new();
        for (number, node) in
            nodes.iter().cycle().take((requests_per_s * OVERLOAD_DURATION.as_secs_f64()) as usize).enumerate()
        {
            let due = Duration::from_secs_f64(number as f64 / requests_per_s);
            sleep(due.saturating_sub(start.elapsed()));
            callers.push(scope.spawn(move || register(node, PACKS)));
            let peak = &mut peaks_mib[(4.0 * due.div_duration_f64(OVERLOAD_DURATION)) as usize];
            *peak = memory_mib(node).max(*peak);
            for caller in callers.extract_if(.., |caller| caller.is_finished()) {
                *statuses.entry(caller.join().unwrap()).or_default() += 1;
            }
        }
        let end = Instant::now();
        testnet::wait_until("calls are quick again", || dispense(&nodes[0], &nodes[1]) <= Duration::from_millis(100));
        let recovery = end.elapsed();
        callers.into_iter().for_each(|caller| *statuses.entry(caller.join().unwrap()).or_default() += 1);
        recovery
    });
    let is_orderly = statuses.keys().all(|status| [200, 201, 202, 429, 503].contains(status));
    [
        report(
            &format!("{requests_per_s:.0} calls a second for 60 s: statuses"),
            &format!("{statuses:?}"),
            "2xx, 429, 503",
            is_orderly,
        ),
        report(
            "  the largest node in each quarter",
            &format!("{peaks_mib:?} MiB"),
            "300 MiB, the last within 20 % of the second",
            5 * peaks_mib[3] <= 6 * peaks_mib[1] && peaks_mib.iter().all(|peak| *peak <= 300),
        ),
        report(
            "  until a dispense takes 100 ms again",
            &format!("{recovery:.1?}"),
            "5 s",
            recovery <= Duration::from_secs(5),
        ),
    ]
}

fn memory_mib(node: &NodeHandle) -> u64 {
    let status = std::fs::read_to_string(format!("/proc/{}/status", node.running().unwrap()["pid"])).unwrap();
    let kib = status.lines().find_map(|line| line.strip_prefix("VmRSS:")?.split_whitespace().next());
    kib.unwrap().parse::<u64>().unwrap() / 1_024
}

/// Packs per request.
const PACKS: usize = 1_000;
const DISPENSED_PACKS: usize = 12_000;
const CONNECTIONS: usize = 256;
/// The messages that follow each other from an event to its block: event, proposal, prevote and precommit.
const MESSAGE_DELAYS: u128 = 4;
const OVERLOAD_DURATION: Duration = Duration::from_secs(60);
