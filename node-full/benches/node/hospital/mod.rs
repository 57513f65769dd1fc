//! Measures a hospital's daily work at two sizes of its history, the second ten times the first.

mod disk;
mod history;
mod month_end;
pub(crate) mod soak;
mod throughput;
mod workload;

use crate::{
    fill,
    results::{BenchResults, PerformanceTarget, quantile},
    running::NodeProcess,
    scale::WorkloadSize,
    world::BenchData,
};
use history::Histories;
use medproof_basics::{config::RecordsConfig, folder::DataFolder};
use medproof_records::is_erasure_running;
use serde_json::json;
use std::{
    net::SocketAddr,
    path::Path,
    sync::{
        atomic::{AtomicU64, Ordering},
        mpsc::{self, RecvTimeoutError},
    },
    thread,
    time::{Duration, Instant},
};
use workload::Hospital;

/// A data folder and the hospital that works on it.
struct Site<'a> {
    folder: DataFolder,
    world: &'a BenchData,
    hospital: Hospital,
    scale: &'a WorkloadSize,
}

/// Runs the benchmark. The histories are kept in `data`, and those that are there already are not built again.
pub(crate) fn measure(scale: &WorkloadSize, data: Option<&Path>, results: &mut BenchResults) {
    let temporary = tempfile::tempdir().unwrap();
    let world = BenchData::new(scale, 1);
    let mut histories = Histories::new(data.unwrap_or(temporary.path()), &world, scale);
    let tenth = scale.dispensings / 10;
    let site = histories.site(tenth, results);
    let short = site.measure(results);
    throughput::measure_check(&site, site.start(15), results);
    site.measure_recall(results);
    month_end::measure(&histories.site(4 * tenth, results), results);
    let long = histories.site(scale.dispensings, results).measure(results);
    results.set_prefix("at ten times the history: ".into());
    for ((name, short), (_, long)) in short.into_iter().zip(long) {
        let aim = if name == ERASURE { 2.0 } else { 1.5 };
        results.add(name, (long / short, "×"), PerformanceTarget::AtMost(aim), None);
    }
    results.set_prefix(String::new());
}

impl Site<'_> {
    /// Starts the node. It sends the commitments to new records within `window_minutes`.
    fn start(&self, window_minutes: u32) -> NodeProcess {
        let mut config = fill::config();
        config.records = RecordsConfig { window_minutes, keep_days: 0 };
        config.save(&self.folder).unwrap();
        NodeProcess::spawn(self.folder.path(), self.world)
    }

    /// Runs rounds until the history has `to` dispensings, and all their commitments are on the ledger.
    fn add_history(&self, from: u64, to: u64, results: &mut BenchResults) {
        let node = self.start(0);
        if from == 0 {
            self.hospital.connect(node.address).open();
        }
        let len = self.scale.round_len;
        let next = AtomicU64::new(from);
        let meter = node.meter();
        with_dashboards(&self.hospital, node.address, || {
            in_parallel(self.scale.connections, || {
                let mut counter = self.hospital.connect(node.address);
                while let Some(done) = Some(next.fetch_add(len, Ordering::Relaxed)).filter(|done| *done < to) {
                    let items = counter.receive(len);
                    items.iter().for_each(|item| counter.dispense(item.clone()));
                    if done.is_multiple_of(DISPENSINGS_PER_RECALL) {
                        counter.recall(&items);
                        println!("{done} dispensings after {:.0} s", meter.elapsed().wall_s);
                    }
                }
            });
        });
        self.wait_until_idle(&node);
        let timing = meter.elapsed();
        let rate = ((to - from) as f64 / timing.wall_s, "a second");
        results.add("dispensings with all the other work", rate, PerformanceTarget::None, Some(timing));
        results.add("peak memory meanwhile", (node.peak_mib(), "MiB"), PerformanceTarget::AtMost(512.0), None);
        node.stop();
    }

    /// Waits until the node has worked off its commitments and projections.
    fn wait_until_idle(&self, node: &NodeProcess) {
        let is_busy = || {
            let meter = node.meter();
            thread::sleep(Duration::from_millis(500));
            meter.elapsed().cpu_s > 0.25
        };
        while is_busy() {}
        self.hospital.connect(node.address).dashboard();
    }

    /// Measures everything at the current size. Returns the times that must not grow with it, in ms.
    fn measure(&self, results: &mut BenchResults) -> Vec<(&'static str, f64)> {
        let (node, start) = self.restarts();
        let mut counter = self.hospital.connect(node.address);
        let mut items = counter.receive(100);
        let runs = self.scale.submissions.min(100);
        let mut times = vec![
            ("from the start to the first dispensing", start),
            ("a dispensing", median_ms(runs, || counter.dispense(items.pop().unwrap()))),
            ("patient search by number", median_ms(runs, || counter.find_by_number())),
            ("patient search by name", median_ms(runs, || counter.find_by_name())),
            ("dashboard", median_ms(runs, || counter.dashboard())),
            ("progress of a small recall", median_ms(runs, || counter.recall_progress())),
            ("first page of sales", median_ms(runs.min(10), || counter.sales())),
        ];
        let (erasure, waits) = self.erasures(&node, results);
        times.push((ERASURE, erasure));
        times.push(("a search during an erasure, p99", quantile(&waits, 0.99)));
        times.push(("the slowest search during an erasure", quantile(&waits, 1.0)));
        times.iter().for_each(|(name, ms)| results.add(name, (*ms, "ms"), PerformanceTarget::None, None));
        throughput::measure(self, node, results);
        times
    }

    /// Restarts the node several times. Returns it, with the median time until its first dispensing.
    fn restarts(&self) -> (NodeProcess, f64) {
        let mut node = self.start(0);
        self.wait_until_idle(&node);
        let mut times = Vec::new();
        for code in self.hospital.connect(node.address).register(self.scale.slow_runs as u64) {
            node.stop();
            let started = Instant::now();
            node = self.start(RecordsConfig::default().window_minutes);
            self.hospital.connect(node.address).dispense(json!({ "code": code }));
            times.push(started.elapsed().as_secs_f64() * 1e3);
        }
        (node, quantile(&sorted(times), 0.5))
    }

    /// Erases patients one after another. Returns the median time of the request, and the sorted times of the searches
    /// until the old key is destroyed. Each search writes to an access log.
    fn erasures(&self, node: &NodeProcess, results: &mut BenchResults) -> (f64, Vec<f64>) {
        let mut counter = self.hospital.connect(node.address);
        let [mut requests, mut renewals, mut searches] = [const { Vec::new() }; 3];
        for code in counter.register(self.scale.slow_runs as u64) {
            let (number, patient) = counter.admit();
            counter.post("/v1/dispensings", &json!({ "code": code, "patient": patient }));
            requests.push(time_ms(|| counter.erase(&patient)));
            assert_eq!(counter.get(&format!("/fhir/Patient?identifier={number}"))["total"], 0);
            renewals.push(time_ms(|| {
                while searches.is_empty() || is_erasure_running(&self.folder) {
                    searches.push(time_ms(|| counter.find_by_number()));
                    thread::sleep(Duration::from_millis(5));
                }
            }));
        }
        let renewal = (quantile(&sorted(renewals), 0.5) / 1e3, "s");
        results.add("from an erasure until its old key is destroyed", renewal, PerformanceTarget::None, None);
        (quantile(&sorted(requests), 0.5), sorted(searches))
    }

    /// Times a small recall's progress just after a start, when its medicine has many packs of another batch.
    fn measure_recall(&self, results: &mut BenchResults) {
        let node = self.start(0);
        self.hospital.connect(node.address).register_beside_recall(self.scale.dispensings / 4);
        node.stop();
        // The first start does the upkeep for the new packs.
        let node = self.start(0);
        self.wait_until_idle(&node);
        node.stop();
        let node = self.start(0);
        let mut counter = self.hospital.connect(node.address);
        let first = time_ms(|| counter.recall_progress());
        self.wait_until_idle(&node);
        let later = median_ms(self.scale.submissions, || counter.recall_progress());
        for (name, ms) in [("recall progress after a start", first), ("the same later", later)] {
            results.add(name, (ms, "ms"), PerformanceTarget::None, None);
        }
        node.stop();
    }
}

/// Runs `work` while twelve dashboards are open, each of which refreshes once a minute.
fn with_dashboards<T>(hospital: &Hospital, address: SocketAddr, work: impl FnOnce() -> T) -> T {
    thread::scope(|scope| {
        let (_running, ended) = mpsc::channel::<()>();
        scope.spawn(move || {
            while ended.recv_timeout(Duration::from_secs(5)) == Err(RecvTimeoutError::Timeout) {
                hospital.connect(address).dashboard();
            }
        });
        work()
    })
}

fn in_parallel(threads: usize, work: impl Fn() + Sync) {
    thread::scope(|scope| (0..threads).for_each(|_| drop(scope.spawn(&work))));
}

fn time_ms(work: impl FnOnce()) -> f64 {
    let started = Instant::now();
    work();
    started.elapsed().as_secs_f64() * 1e3
}

fn median_ms(runs: u64, mut work: impl FnMut()) -> f64 {
    quantile(&sorted((0..runs).map(|_| time_ms(&mut work)).collect()), 0.5)
}

fn sorted(mut times: Vec<f64>) -> Vec<f64> {
    times.sort_by(f64::total_cmp);
    times
}

const ERASURE: &str = "an erasure's request";
const DISPENSINGS_PER_RECALL: u64 = 100_000;
