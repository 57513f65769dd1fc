//! Measures single-pack dispensing and proofs under load, against the server's limit and against PostgreSQL.

use crate::{
    client::{HttpClient, escaped},
    fill,
    load::{self, LoadTestResult},
    results::{BenchResults, PerformanceTarget},
    running::NodeProcess,
    scale::WorkloadSize,
    servers::postgres::PostgresServer,
    world::BenchData,
};
use std::sync::{
    Arc,
    atomic::{AtomicU64, Ordering},
};

pub(crate) fn measure(scale: &WorkloadSize, results: &mut BenchResults) {
    let scale = &scale.for_dispensing();
    let (dir, world) = (tempfile::tempdir().unwrap(), Arc::new(BenchData::new(scale, 1)));
    let (folder, mut setup) = (dir.path().join("data"), BenchResults::new(false));
    fill::fill(&folder, &world, scale, &mut setup);
    let node = NodeProcess::start(&folder, &world, &mut setup);
    let get = |client: &mut HttpClient, path: &str| {
        client.get(path, "").expect(200);
    };
    let limit = load::random_packs(&node, &world, scale, &|client, _| get(client, "/health/live")).per_second();
    results.add("GET /health/live", (limit, "a second"), PerformanceTarget::None, None);
    let proofs = load::random_packs(&node, &world, scale, &|client, pack| get(client, &proof_path(&world, pack)));
    results.add(
        "proofs against /health/live",
        (proofs.per_second() / limit, "×"),
        PerformanceTarget::AtLeast(0.5),
        None,
    );

    let written = node.written_bytes();
    let (load, count) = dispense(&node, &world, scale);
    let kb = (node.written_bytes() - written) as f64 / 1000.0 / count as f64;
    let (name, rate) = (format!("single dispensings, {} connections", scale.connections), load.per_second());
    results.add(&name, (rate, "a second"), PerformanceTarget::None, Some(load.timing));
    load.times("single dispensings", None, results);
    results.add("the same, CPU of the node each", (load.cpu_us(), "µs"), PerformanceTarget::None, None);
    results.add("/health/live against single dispensings", (limit / rate, "×"), PerformanceTarget::AtMost(8.0), None);
    results.add("written for each dispensing, with its response", (kb, "KB"), PerformanceTarget::AtMost(10.0), None);
    node.memory(results);
    node.kill();

    // Every dispensing was acknowledged, so none may be missing after a kill.
    let node = NodeProcess::start(&folder, &world, results);
    let mut client = node.client();
    for pack in count.saturating_sub(scale.connections as u64)..count {
        let verdict = node.verdict(&world.scan(pack), client.get(&proof_path(&world, pack), "").expect(200));
        assert_eq!(verdict.overall, "do-not-use", "pack {pack} is not dispensed");
    }
    node.stop();
    match PostgresServer::start(&[]) {
        Some(postgres) => {
            let ratio = rate / postgres.pgbench(scale.load);
            results.add("single dispensings against pgbench -N", (ratio, "×"), PerformanceTarget::AtLeast(1.0), None);
        }
        None => println!("single dispensings against pgbench -N: skipped, PostgreSQL is not installed"),
    }
}

/// Dispenses one pack per request, each with its own idempotency key. Returns the timed run and the number of packs.
fn dispense(node: &NodeProcess, world: &BenchData, scale: &WorkloadSize) -> (LoadTestResult, u64) {
    let (next, token) = (AtomicU64::new(0), node.dispensing_token(world));
    let load = load::random_packs(node, world, scale, &|client, _| {
        let pack = next.fetch_add(1, Ordering::Relaxed);
        assert!(pack < world.packs, "all packs are dispensed: raise --packs");
        let headers = format!("{token}idempotency-key: {pack}\r\n");
        let body = serde_json::to_vec(&[world.scan(pack)]).unwrap();
        let response = client.post("/v1/packs/dispense", &headers, &body).json(200);
        assert!(response["height"].is_u64(), "{response}");
    });
    (load, next.into_inner())
}

fn proof_path(world: &BenchData, pack: u64) -> String {
    format!("/v1/proofs?code={}", escaped(&world.scan(pack)))
}
