//! Runs four hospitals on four validators at a steady rate, and checks that memory, open files and latency stay flat.

use super::{sorted, time_ms, with_dashboards, workload::Hospital};
use crate::{
    client::escaped,
    meter,
    results::{BenchResults, PerformanceTarget, quantile},
    running,
    testnet::{NodeHandle, Testnet},
};
use medproof_basics::folder::DataFolder;
use std::{
    fs, thread,
    time::{Duration, Instant},
};

/// One node's values of [`FIGURES`] at one dispensing.
struct Sample {
    period: usize,
    values: [f64; 3],
}

pub(crate) fn measure(duration: Duration, results: &mut BenchResults) {
    // A small cache fills early. Otherwise its growth would hide a leak.
    let net = Testnet::start_configured(4, 0, &[], "exact = 6000000\n[store]\ncache_mib = 8\n");
    net.wait_until_healthy();
    let nodes: Vec<Vec<Sample>> = thread::scope(|scope| {
        let threads: Vec<_> = net.nodes.iter().map(|node| scope.spawn(move || work(node, duration))).collect();
        threads.into_iter().map(|thread| thread.join().unwrap()).collect()
    });
    results.add("dispensings", (nodes.iter().map(Vec::len).sum::<usize>() as f64, ""), PerformanceTarget::None, None);
    for (figure, (name, unit)) in FIGURES.into_iter().enumerate() {
        let p95: [f64; PERIODS] = std::array::from_fn(|period| {
            let samples = nodes.iter().flatten().filter(|sample| sample.period == period);
            quantile(&sorted(samples.map(|sample| sample.values[figure]).collect()), 0.95)
        });
        for (period, value) in (1..).zip(p95) {
            results.add(&format!("{name}, p95 in period {period}"), (value, unit), PerformanceTarget::None, None);
        }
        let growth = (p95[PERIODS - 1] / p95[1], "×");
        results.add(
            &format!("{name}, the last period against the second"),
            growth,
            PerformanceTarget::AtMost(1.2),
            None,
        );
    }
}

/// Finds a patient, asks for a proof and dispenses, once in each [`INTERVAL`].
fn work(node: &NodeHandle, duration: Duration) -> Vec<Sample> {
    let folder = DataFolder::new(&node.data);
    let address = running::address(&folder);
    let pid = node.running().unwrap()["pid"].as_u64().unwrap() as u32;
    let hospital = Hospital::new(node.number as u32, running::staff_token(&folder, node.number as u32));
    let mut counter = hospital.connect(address);
    counter.open();
    let started = Instant::now();
    let mut samples = Vec::new();
    with_dashboards(&hospital, address, || {
        for round in (0..).take_while(|_| started.elapsed() < duration) {
            let items = counter.receive(100);
            for item in &items {
                thread::sleep((INTERVAL * samples.len() as u32).saturating_sub(started.elapsed()));
                let period = (started.elapsed().div_duration_f64(duration) * PERIODS as f64) as usize;
                counter.find_by_number();
                counter
                    .client
                    .get(&format!("/v1/proofs?code={}", escaped(item["code"].as_str().unwrap())), "")
                    .expect(200);
                let latency = time_ms(|| counter.dispense(item.clone()));
                let files = fs::read_dir(format!("/proc/{pid}/fd")).unwrap().count() as f64;
                samples.push(Sample { period, values: [meter::memory_mib(pid).0, files, latency] });
            }
            if round % 10 == 0 {
                counter.recall(&items);
            }
        }
    });
    samples
}

const FIGURES: [(&str, &str); 3] = [("memory", "MiB"), ("open files", ""), ("a dispensing", "ms")];
const PERIODS: usize = 6;

/// The time between two dispensings of a hospital. Five million a year are one in six seconds.
const INTERVAL: Duration = Duration::from_secs(1);
