//! Query benchmarks. Proofs and timelines are requested over many connections, and recall impact over a single
//! connection.

use crate::{
    client::{HttpClient, escaped},
    load,
    results::{BenchResults, PerformanceTarget, quantile},
    running::NodeProcess,
    scale::WorkloadSize,
    world::BenchData,
};
use std::time::Instant;

/// Measures proofs for random packs.
pub(crate) fn proofs(node: &NodeProcess, world: &BenchData, scale: &WorkloadSize, results: &mut BenchResults) {
    let request = |client: &mut HttpClient, pack: u64| {
        let scan = world.scan(pack);
        let path = format!("/v1/proofs?code={}", escaped(&scan));
        let proof = client.get(&path, "").expect(200).to_vec();
        // Verify a sample of the proofs as a client would.
        if pack.is_multiple_of(VERIFY_EVERY) {
            node.check(&scan, &proof);
        }
    };
    let load = load::random_packs(node, world, scale, &request);
    load.rate("proofs over HTTP", 10_000.0, results);
    load.times("proofs over HTTP", Some(20.0), results);
    load.cpu("proofs over HTTP, CPU of the node each", 150.0, results);
}

/// Measures timelines of random packs. By default, a tenth of the packs have many events.
pub(crate) fn timelines(node: &NodeProcess, world: &BenchData, scale: &WorkloadSize, results: &mut BenchResults) {
    let moved = scale.moved_per_product();
    let request = |client: &mut HttpClient, pack: u64| {
        let path = format!("/v1/timeline?code={}", escaped(&world.scan(pack)));
        let timeline = client.get(&path, "").json(200);
        let steps = timeline["steps"].as_array().map_or(0, Vec::len);
        let has_moved = pack - world.packs_of(world.product_of(pack)).start < moved;
        let fewest = if has_moved { 1 + scale.events_per_pack as usize } else { 1 };
        assert!(steps >= fewest, "{steps} steps of {fewest}");
    };
    let load = load::random_packs(node, world, scale, &request);
    let sorted = load.sorted();
    results.add(
        "custody timeline, p95",
        (quantile(&sorted, 0.95), "ms"),
        PerformanceTarget::AtMost(50.0),
        Some(load.timing),
    );
    results.add("custody timeline, p99", (quantile(&sorted, 0.99), "ms"), PerformanceTarget::None, None);
}

/// Measures the recall impact query for every product.
pub(crate) fn impact(node: &NodeProcess, world: &BenchData, results: &mut BenchResults) {
    let (meter, mut client, mut packs) = (node.meter(), node.client(), 0);
    let start = Instant::now();
    for product in 0..world.products.len() as u64 {
        let response =
            client.get(&format!("/v1/recalls/impact?product={}", world.gtin(product)), node.token(0)).json(200);
        let rows = response["stock"].as_array().unwrap();
        packs += rows.iter().filter_map(|row| row["packs"].as_u64()).sum::<u64>();
    }
    let wall_ms = start.elapsed().as_secs_f64() * 1000.0;
    assert_eq!(packs, world.packs, "packs with somebody");
    let name = format!("recall impact over {packs} packs, {} products one by one", world.products.len());
    results.add(&name, (wall_ms, "ms"), PerformanceTarget::None, Some(meter.elapsed()));
}

/// One in this many proofs is verified.
const VERIFY_EVERY: u64 = 1_000;
