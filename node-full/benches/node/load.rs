//! Runs requests over many connections for a fixed time.

use crate::{
    client::HttpClient,
    meter::Timing,
    results::{BenchResults, PerformanceTarget, quantile},
    running::NodeProcess,
    scale::WorkloadSize,
    world::{BenchData, SeededRng},
};
use std::{thread, time::Instant};

/// The results of a load test.
pub(crate) struct LoadTestResult {
    pub(crate) timing: Timing,
    /// The latency of each request, in ms.
    times: Vec<f64>,
}

/// Calls `request` with random packs, back to back on each connection, until the time is up. A warm-up comes first.
pub(crate) fn random_packs(
    node: &NodeProcess,
    world: &BenchData,
    scale: &WorkloadSize,
    request: &(dyn Fn(&mut HttpClient, u64) + Sync),
) -> LoadTestResult {
    let run = |seed: u64, until: Instant| {
        let (mut client, mut rng, mut times) = (node.client(), SeededRng(seed), Vec::new());
        while Instant::now() < until {
            let (pack, start) = (rng.below(world.packs), Instant::now());
            request(&mut client, pack);
            times.push(start.elapsed().as_secs_f64() * 1000.0);
        }
        times
    };
    let all = |span: std::time::Duration, seed: u64| {
        let until = Instant::now() + span;
        let connections = seed..seed + scale.connections as u64;
        thread::scope(|scope| {
            let threads: Vec<_> = connections.map(|seed| scope.spawn(move || run(seed, until))).collect();
            threads.into_iter().flat_map(|thread| thread.join().unwrap()).collect::<Vec<f64>>()
        })
    };
    all(scale.load / 4, 1_000);
    let meter = node.meter();
    let times = all(scale.load, 1);
    LoadTestResult { timing: meter.elapsed(), times }
}

impl LoadTestResult {
    pub(crate) fn per_second(&self) -> f64 {
        self.times.len() as f64 / self.timing.wall_s
    }

    /// Returns the node's CPU time per request.
    pub(crate) fn cpu_us(&self) -> f64 {
        self.timing.cpu_s * 1e6 / self.times.len() as f64
    }

    pub(crate) fn rate(&self, name: &str, target: f64, results: &mut BenchResults) {
        results.add(name, (self.per_second(), "a second"), PerformanceTarget::AtLeast(target), Some(self.timing));
    }

    pub(crate) fn times(&self, name: &str, p99_ms: Option<f64>, results: &mut BenchResults) {
        let sorted = self.sorted();
        results.add(&format!("{name}, p50"), (quantile(&sorted, 0.5), "ms"), PerformanceTarget::None, None);
        results.add(&format!("{name}, p95"), (quantile(&sorted, 0.95), "ms"), PerformanceTarget::None, None);
        let bound = p99_ms.map_or(PerformanceTarget::None, PerformanceTarget::AtMost);
        results.add(&format!("{name}, p99"), (quantile(&sorted, 0.99), "ms"), bound, None);
    }

    pub(crate) fn cpu(&self, name: &str, target_us: f64, results: &mut BenchResults) {
        results.add(name, (self.cpu_us(), "µs"), PerformanceTarget::AtMost(target_us), None);
    }

    pub(crate) fn sorted(&self) -> Vec<f64> {
        let mut sorted = self.times.clone();
        sorted.sort_by(f64::total_cmp);
        sorted
    }
}
