//! Exports all dispensings, and compares the books with that file.

use super::Site;
use crate::{
    meter::Stopwatch,
    results::{BenchResults, PerformanceTarget},
};
use serde_json::{Value, json};
use std::io::Read;

pub(super) fn measure(site: &Site<'_>, results: &mut BenchResults) {
    let agent: ureq::Agent = ureq::Agent::config_builder().proxy(None).build().into();
    let token = site.hospital.authorization();
    let read = |response: ureq::http::Response<ureq::Body>| {
        let mut bytes = Vec::new();
        response.into_body().as_reader().read_to_end(&mut bytes).unwrap();
        bytes
    };
    let node = site.start(0);
    site.wait_until_idle(&node);
    let url = |route| format!("http://{}/v1/sales/{route}&from=2020-01-01", node.address);
    let mut add = |name: &str, meter: Stopwatch| {
        results.add(name, (meter.elapsed().wall_s, "s"), PerformanceTarget::None, Some(meter.elapsed()));
        results.add("peak memory until then", (node.peak_mib(), "MiB"), PerformanceTarget::AtMost(512.0), None);
    };
    let meter = node.meter();
    let file = read(agent.get(url("export?format=xlsx")).header("authorization", token).call().unwrap());
    add("export of all dispensings", meter);
    let meter = node.meter();
    let request = agent.post(url("compare?progress=true")).header("authorization", token);
    let lines = String::from_utf8(read(request.content_type("application/octet-stream").send(&file).unwrap())).unwrap();
    add("comparison with that file", meter);
    let result: Value = serde_json::from_str(lines.lines().last().unwrap()).unwrap();
    assert!(result["matched"].as_u64() > Some(0) && result["counts"] == json!({}), "{}", result["counts"]);
    node.stop();
}
