//! Measures the time from submitting a change to getting a proof that includes it.

use crate::{
    client::escaped,
    results::{BenchResults, PerformanceTarget, quantile},
    running::NodeProcess,
    scale::WorkloadSize,
    world::BenchData,
};
use medproof_core::{encoding::Message, proof::Proof};
use std::time::Instant;

/// Submits put-away events for one pack at a time. After each, fetches a proof at or above the block height in the
/// response.
pub(crate) fn measure(node: &NodeProcess, world: &BenchData, scale: &WorkloadSize, results: &mut BenchResults) {
    let (meter, mut client) = (node.meter(), node.client());
    let mut times: Vec<f64> = (0..scale.submissions)
        .map(|number| {
            // Use the product's last packs, because the manufacturer that sends this request still holds them.
            let scan = world.scan(world.packs_of(0).end - 1 - number);
            let start = Instant::now();
            let body = serde_json::to_vec(&[&scan]).unwrap();
            let response = client.post("/v1/packs/put-away", node.token(0), &body).json(200);
            let height = response["height"].as_u64().expect("a height");
            let proof = client.get(&format!("/v1/proofs?code={}", escaped(&scan)), "").expect(200).to_vec();
            let elapsed = start.elapsed().as_secs_f64() * 1000.0;
            let proven = Proof::from_bytes(&proof).unwrap().header().height().0;
            assert!(proven >= height, "the proof is of height {proven}, the change of {height}");
            node.check(&scan, &proof);
            elapsed
        })
        .collect();
    times.sort_by(f64::total_cmp);
    let elapsed = meter.elapsed();
    results.add(
        "submission to proof, one validator, p50",
        (quantile(&times, 0.5), "ms"),
        PerformanceTarget::None,
        None,
    );
    let p95 = (quantile(&times, 0.95), "ms");
    results.add("submission to proof, one validator, p95", p95, PerformanceTarget::AtMost(100.0), Some(elapsed));
}
