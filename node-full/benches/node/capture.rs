//! Measures the capture of a large EPCIS document, from the request to the end of its job.

use crate::{
    client::{HttpClient, escaped, header},
    results::{BenchResults, PerformanceTarget},
    running::NodeProcess,
    scale::WorkloadSize,
    world::BenchData,
};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::{thread, time::Duration};

/// Measures the capture of a document that commissions new packs of the first product, 1,000 packs per event.
pub(crate) fn measure(node: &NodeProcess, world: &BenchData, scale: &WorkloadSize, results: &mut BenchResults) {
    let document = document(world, scale.captured);
    let mut client = node.client();
    let meter = node.meter();
    let response = client.post("/epcis/capture", node.token(0), document.as_bytes());
    response.expect(202);
    let location = header(response.head, "location").unwrap().to_owned();
    let job = wait_for_job(&mut client, node, &location);
    let timing = meter.elapsed();
    assert_eq!(job["success"], true, "{job}");
    let events = job["events"].as_array().unwrap();
    assert!(events.iter().all(|event| event["reason"].is_null() && event["anchored"].is_u64()), "{job}");
    let last = scan(world, scale.captured - 1);
    let proof = client.get(&format!("/v1/proofs?code={}", escaped(&last)), "").expect(200).to_vec();
    node.check(&last, &proof);
    let rate = (scale.captured as f64 / timing.wall_s, "packs/s");
    results.add("EPCIS capture, end to end", rate, PerformanceTarget::AtLeast(10_000.0), Some(timing));
}

fn wait_for_job(client: &mut HttpClient, node: &NodeProcess, location: &str) -> Value {
    loop {
        let job = client.get(location, node.token(0)).json(200);
        if job["running"] == false {
            return job;
        }
        thread::sleep(Duration::from_millis(5));
    }
}

fn document(world: &BenchData, packs: u64) -> String {
    let gtin = world.gtin(0);
    let events = (0..packs.div_ceil(PACKS_PER_EVENT)).map(|number| {
        let serials = number * PACKS_PER_EVENT..packs.min((number + 1) * PACKS_PER_EVENT);
        let epcs: Vec<String> =
            serials.map(|serial| format!("https://id.gs1.org/01/{gtin}/21/{}", serial_text(serial))).collect();
        json!({
            "type": "ObjectEvent", "eventTime": TIME, "eventTimeZoneOffset": "+00:00", "action": "ADD",
            "bizStep": "commissioning", "disposition": "active", "epcList": epcs,
            "ilmd": { "cbvmda:lotNumber": "L000", "cbvmda:itemExpirationDate": calendar::expiry_date() },
        })
    });
    json!({
        "@context": ["https://ref.gs1.org/standards/epcis/2.0.0/epcis-context.jsonld"],
        "type": "EPCISDocument", "schemaVersion": "2.0", "creationDate": TIME,
        "epcisBody": { "eventList": events.collect::<Vec<_>>() },
    })
    .to_string()
}

fn scan(world: &BenchData, serial: u64) -> String {
    format!("]d201{}21{}", world.gtin(0), serial_text(serial))
}

/// Returns a serial that is unique to this run, because the data folder may be reused.
fn serial_text(serial: u64) -> String {
    format!("E{:X}X{serial:08}", std::process::id())
}

const TIME: &str = "2026-01-05T10:00:00.000Z";

const PACKS_PER_EVENT: u64 = 1_000;
