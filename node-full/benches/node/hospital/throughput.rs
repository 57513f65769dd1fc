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
    let [for_patients, for_ledger, checked, unchecked] =
        [(); 4].map(|()| site.hospital.connect(node.address).register(packs));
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
    let dispense = |counter: &mut Counter<'_>, code: &str| counter.dispense(json!({ "code": code }));
    let patients = rate("dispensings to patients", &for_patients, &dispense);
    site.hospital.connect(node.address).prescribe_to_all();
    let switch =
        |is_on| site.hospital.connect(node.address).post("/v1/settings", &json!({ "checks_prescriptions": is_on }));
    switch(true);
    let checked = rate("with the prescription check", &checked, &dispense);
    switch(false);
    // The runs before and after cancel out a drift in the machine's speed.
    let unchecked = patients.midpoint(rate("without it again", &unchecked, &dispense));
    results.add("with the check against without", (checked / unchecked, "×"), PerformanceTarget::AtLeast(0.9), None);
    results.add("peak memory since the start", (node.peak_mib(), "MiB"), PerformanceTarget::AtMost(512.0), None);
    node.stop();

    results.add("proofs against /health/live", (proofs / limit, "×"), PerformanceTarget::AtLeast(0.5), None);
    let Some(postgres) = PostgresServer::start(&[]) else {
        return println!("dispensings against pgbench -N: skipped, PostgreSQL is not installed");
    };
    let pgbench = postgres.pgbench(site.scale.load);
    results.add("pgbench -N", (pgbench, "a second"), PerformanceTarget::None, None);
    results.add("ledger only against pgbench -N", (ledger / pgbench, "×"), PerformanceTarget::AtLeast(1.0), None);
    results.add("to patients against pgbench -N", (patients / pgbench, "×"), PerformanceTarget::AtLeast(0.6), None);
}
