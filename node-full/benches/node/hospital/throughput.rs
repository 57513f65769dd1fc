//! Measures the peak rates of dispensings and proofs, against PostgreSQL and against the server's own limit.

use super::{Site, in_parallel, with_dashboards, workload::Counter};
use crate::{
    client::escaped,
    results::{BenchResults, PerformanceTarget},
    running::NodeProcess,
    servers::postgres::PostgresServer,
};
use serde_json::json;
use std::sync::atomic::{AtomicUsize, Ordering};

/// Runs the loads, and stops the node.
pub(super) fn measure(site: &Site<'_>, node: NodeProcess, results: &mut BenchResults) {
    let packs = (site.scale.dispensings / 10).min(10_000);
    let [for_patients, for_ledger] = [(); 2].map(|()| site.hospital.connect(node.address).register(packs));
    let paths: Vec<_> = for_ledger.iter().map(|code| format!("/v1/proofs?code={}", escaped(code))).collect();
    let mut rate = |name: &str, items: &[String], request: &(dyn Fn(&mut Counter<'_>, &str) + Sync)| {
        site.wait_until_idle(&node);
        let next = AtomicUsize::new(0);
        let meter = node.meter();
        let timing = with_dashboards(&site.hospital, node.address, || {
            in_parallel(2 * site.scale.connections, || {
                let mut counter = site.hospital.connect(node.address);
                while let Some(item) = items.get(next.fetch_add(1, Ordering::Relaxed)) {
                    request(&mut counter, item);
                }
            });
            meter.elapsed()
        });
        let count = items.len() as f64;
        results.add(name, (count / timing.wall_s, "a second"), PerformanceTarget::None, Some(timing));
        results.add("the same, CPU each", (timing.cpu_s * 1e6 / count, "µs"), PerformanceTarget::None, None);
        count / timing.wall_s
    };
    let get = |counter: &mut Counter<'_>, path: &str| _ = counter.client.get(path, "").expect(200);
    let limit = rate("GET /health/live", &vec!["/health/live".to_owned(); 3 * paths.len()], &get);
    let proofs = rate("proofs", &paths, &get);
    let ledger = rate("dispensings, ledger only", &for_ledger, &|counter, code| {
        assert!(counter.post("/v1/packs/dispense", &json!([code]))["height"].is_u64());
    });
    let patients =
        rate("dispensings to patients", &for_patients, &|counter, code| counter.dispense(json!({ "code": code })));
    results.add("peak memory since the start", (node.peak_mib(), "MiB"), PerformanceTarget::AtMost(512.0), None);
    node.stop();

    results.add("proofs against /health/live", (proofs / limit, "×"), PerformanceTarget::AtLeast(0.5), None);
    let Some(postgres) = PostgresServer::start(&[]) else {
        return println!("dispensings against pgbench -N: skipped, PostgreSQL is not installed");
    };
    let pgbench = postgres.pgbench(site.scale.load);
    results.add("pgbench -N", (pgbench, "a second"), PerformanceTarget::None, None);
    results.add("ledger only against pgbench -N", (ledger / pgbench, "×"), PerformanceTarget::AtLeast(1.0), None);
    results.add("to patients against pgbench -N", (patients / pgbench, "×"), PerformanceTarget::AtLeast(0.5), None);
}

/// Measures the cost of the prescription check, and stops the node. Short runs with and without it alternate, because
/// the node slows down while commitments to the new records are due.
pub(super) fn measure_check(site: &Site<'_>, node: NodeProcess, results: &mut BenchResults) {
    site.hospital.connect(node.address).prescribe_to_all();
    let packs = (site.scale.dispensings / 30).min(3_000);
    let (mut with, mut without) = ([0.0; 2], [0.0; 2]);
    for is_on in [false, true, true, false, true, false, false, true].repeat(2) {
        let mut pharmacist = site.hospital.connect(node.address);
        let (codes, next) = (pharmacist.register(packs), AtomicUsize::new(0));
        pharmacist.post("/v1/settings", &json!({ "checks_prescriptions": is_on }));
        site.wait_until_idle(&node);
        let meter = node.meter();
        in_parallel(site.scale.connections, || {
            let mut counter = site.hospital.connect(node.address);
            while let Some(code) = codes.get(next.fetch_add(1, Ordering::Relaxed)) {
                counter.dispense(json!({ "code": code }));
            }
        });
        let (timing, [wall_s, cpu_s]) = (meter.elapsed(), if is_on { &mut with } else { &mut without });
        (*wall_s, *cpu_s) = (*wall_s + timing.wall_s, *cpu_s + timing.cpu_s);
    }
    node.stop();
    let ([wall_on, cpu_on], [wall_off, cpu_off]) = (with, without);
    results.add(
        "dispensings with the prescription check against without",
        (wall_off / wall_on, "×"),
        PerformanceTarget::AtLeast(0.9),
        None,
    );
    results.add("the same, CPU each", (cpu_on / cpu_off, "×"), PerformanceTarget::None, None);
}
