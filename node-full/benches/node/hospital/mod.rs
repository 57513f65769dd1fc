//! Measures a hospital's daily work at two sizes of its history, the second ten times the first.

mod disk;
pub(crate) mod soak;
mod throughput;
mod workload;

use crate::{
    fill,
    results::{BenchResults, PerformanceTarget, quantile},
    running::{self, NodeProcess},
    scale::WorkloadSize,
    world::BenchData,
};
use medproof_basics::{config::RecordsConfig, folder::DataFolder};
use serde_json::{Value, json};
use std::{
    net::SocketAddr,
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
    world: BenchData,
    hospital: Hospital,
    scale: &'a WorkloadSize,
}

pub(crate) fn measure(scale: &WorkloadSize, results: &mut BenchResults) {
    let dir = tempfile::tempdir().unwrap();
    let world = BenchData::new(scale, 1);
    let folder = world.create_folder(&dir.path().join("data"));
    let site = Site { hospital: Hospital::new(1, running::staff_token(&folder, 1)), folder, world, scale };
    let tenth = scale.dispensings / 10;
    let [short, long] = [(0, tenth), (tenth, scale.dispensings)].map(|(from, to)| {
        results.set_prefix(format!("at {to}: "));
        site.add_history(from, to, results);
        site.measure(results)
    });
    results.set_prefix("at ten times the history: ".into());
    for ((name, short), (_, long)) in short.into_iter().zip(long) {
        results.add(name, (long / short, "×"), PerformanceTarget::AtMost(1.5), None);
    }
    results.set_prefix(String::new());
    throughput::measure_check(&site, site.start(15), results);
}

impl Site<'_> {
    /// Starts the node. It sends the commitments to new records within `window_minutes`.
    fn start(&self, window_minutes: u32) -> NodeProcess {
        let mut config = fill::config();
        config.records = RecordsConfig { window_minutes, keep_days: 0 };
        config.save(&self.folder).unwrap();
        NodeProcess::spawn(self.folder.path(), &self.world)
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
        disk::measure(&self.folder, to, results);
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
        ];
        let waits = self.erasure(&node, results);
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

    /// Erases a patient. Returns the sorted times of the searches meanwhile, each of which writes to an access log.
    fn erasure(&self, node: &NodeProcess, results: &mut BenchResults) -> Vec<f64> {
        let [mut eraser, mut counter] = [(); 2].map(|()| self.hospital.connect(node.address));
        let (number, patient) = eraser.admit();
        let code = eraser.register(1).remove(0);
        eraser.post("/v1/dispensings", &json!({ "code": code, "patient": patient }));
        let mut times = Vec::new();
        let meter = node.meter();
        thread::scope(|scope| {
            let erasure = scope.spawn(|| eraser.post(&format!("/fhir/Patient/{patient}/$erase"), &Value::Null));
            while times.is_empty() || !erasure.is_finished() {
                times.push(time_ms(|| counter.find_by_number()));
            }
        });
        results.add("a whole erasure", (meter.elapsed().wall_s, "s"), PerformanceTarget::None, None);
        assert_eq!(counter.get(&format!("/fhir/Patient?identifier={number}"))["total"], 0);
        sorted(times)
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

const DISPENSINGS_PER_RECALL: u64 = 100_000;
