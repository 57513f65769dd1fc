//! Tests that extreme numbers and counts never cause a panic, and get a response described in `/openapi.json`.

use crate::test_node::{GTIN, TestNode, TestResponse};
use axum::{body::Body, extract::ConnectInfo, http::Request};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::{limits::RateLimits, openapi},
};
use serde_json::{Value, json};
use std::net::SocketAddr;
use tower::ServiceExt;

const NUMBERS: [&str; 9] = [
    "0",
    "-1",
    "255",
    "65535",
    "4294967295",
    "9223372036854775807",
    "18446744073709551615",
    "18446744073709551616",
    "1e308",
];

/// Numeric query parameters that handlers read but that the OpenAPI document does not list for every endpoint.
const MORE_PARAMETERS: [&str; 6] = ["have", "last", "_offset", "perPage", "eventCountLimit", "maxEventCount"];

/// Starts a node with packs and a patient. Returns the node, a token with every staff role except patient, and the
/// patient's id.
async fn start_node() -> (TestNode, String, String) {
    let quotas = RateLimits { light: 1_000_000, query: 1_000_000, change: 1_000_000, ..RateLimits::default() };
    let test_node = TestNode::new(&quotas).await;
    test_node.stock(GTIN, 3).await;
    let staff: Vec<StaffRole> = StaffRole::ALL.into_iter().filter(|staff| *staff != StaffRole::Patient).collect();
    let token = test_node.token(&staff, PurposeOfUse::Treat);
    let patient = json!({ "resourceType": "Patient", "name": [{ "family": "Li" }] }).to_string();
    let created = test_node.call("POST", "/fhir/Patient", Some(&token), &patient).await;
    let id = created.headers["location"].to_str().expect("text").split('/').nth(3).expect("an id").to_owned();
    (test_node, token, id)
}

/// Sends a GET request directly to the router, because `TestNode::call` fails the test on a 400 response that the EPCIS
/// standard does not list. The response body is not read.
async fn get(test_node: &TestNode, uri: &str, token: &str, number: &str) -> TestResponse {
    let request = Request::get(uri).header("authorization", token).header("last-event-id", format!("1.{number}"));
    let request = request.extension(ConnectInfo(SocketAddr::from(([127, 0, 0, 1], 50_000)))).body(Body::empty());
    let response = test_node.router.clone().oneshot(request.expect("a request")).await.expect("an answer");
    TestResponse { status: response.status(), headers: response.headers().clone(), body: Vec::new() }
}

#[track_caller]
fn assert_described(description: &Value, (verb, path): (&str, &str), uri: &str, actual: &TestResponse) {
    assert!(!actual.status.is_server_error(), "{uri}: {} {}", actual.status, actual.text());
    let responses = &description["paths"][path][verb]["responses"];
    let keys = [actual.status.as_str(), if actual.status.is_success() { "2XX" } else { "default" }];
    let response = keys.iter().find_map(|key| responses.get(key)).expect("a response");
    let response = response["$ref"].as_str().and_then(|to| description.pointer(&to[1..])).unwrap_or(response);
    let media_type = actual.headers.get("content-type").and_then(|value| value.to_str().ok()?.split(';').next());
    let content = &response["content"];
    let is_described = media_type.map_or(content.is_null(), |name| content.get(name).or(content.get("*/*")).is_some());
    assert!(is_described, "{uri}: {} {media_type:?} is not in {content}", actual.status);
}

#[tokio::test(flavor = "multi_thread")]
async fn every_get_parameter_handles_extreme_numbers() {
    let ((test_node, token, patient), description) = (start_node().await, openapi::document());
    let scan = format!("01{GTIN}21S00000");
    for (path, item) in description["paths"].as_object().expect("paths") {
        // Skip `/`, whose web pages depend on the build, and `/health/ready`, whose result depends on timing.
        let Some(operation) = item.get("get").filter(|_| !["/", "/health/ready"].contains(&path.as_str())) else {
            continue;
        };
        let parameters = operation["parameters"].as_array().expect("parameters").iter();
        let names = parameters.filter(|one| one["in"] == "query").filter_map(|one| one["name"].as_str());
        let valid = match path.split('/').nth(1) {
            Some("fhir") => format!("name=li&patient={patient}"),
            Some("epcis") => String::new(),
            _ => format!("code={scan}&product={GTIN}"),
        };
        let known = path.replace("{kind}/{id}", &format!("Patient/{patient}")).replace("{kind}", "Patient");
        let known = known.replace("{scheme}/{code}", &format!("1/{GTIN}")).replace("{list}", "stock");
        let known = known.replace("/01/{link}", &format!("/01/{GTIN}/21/S00000"));
        for name in names.chain(MORE_PARAMETERS) {
            for number in NUMBERS {
                let parts: Vec<&str> =
                    known.split('/').map(|part| if part.starts_with('{') { number } else { part }).collect();
                let uri = format!("{}?{valid}&{name}={number}", parts.join("/"));
                assert_described(&description, ("get", path), &uri, &get(&test_node, &uri, &token, number).await);
            }
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn bodies_handle_extreme_numbers() {
    let ((test_node, token, _), description) = (start_node().await, openapi::document());
    let scan = format!("01{GTIN}21S00000");
    let medicine = json!({ "product": GTIN, "name_zh": "药", "name_en": "A", "holder": "H", "form": "F", "strength": "1", "pack_size": "1" });
    let mut limited = medicine;
    limited["limits"] = json!({ "min_decicelsius": "#", "max_decicelsius": "#", "cumulative_minutes": "#" });
    let part =
        json!({ "products": [{ "row": "#", "product": GTIN }], "lots": [{ "row": "#", "product": "#", "lot": "L2" }] });
    for (path, body) in [
        ("/v1/proofs", json!({ "codes": [scan], "have": "#" })),
        ("/v1/medicines/change", limited),
        ("/v1/lots", json!({ "product": GTIN, "lot": "L2", "expiry": "#-#-#" })),
        ("/v1/packs/register", json!({ "product": GTIN, "lot": "L1", "quantity": "#", "serials": ["N#"] })),
        ("/v1/packs/dispense-partly", json!([{ "code": scan, "amount": "#" }])),
        ("/v1/wards", json!({ "site": "#", "name": "W#" })),
        ("/v1/stock/levels", json!({ "product": GTIN, "level": "#" })),
        ("/v1/orders", json!({ "step": "order", "counterparty": "#", "document": { "packs": "#" } })),
        ("/v1/parameters", json!({ "heartbeat_ms": "#" })),
        ("/v1/parameters", json!({ "trusting_period_ms": "#" })),
        ("/v1/parameters", json!({ "rules_version": "#" })),
        ("/v1/import/preview", part),
        ("/v1/import/preview", json!({ "products": [{ "row": 1, "product": "9E+#" }] })),
        ("/v1/recalls", json!({ "measure": "recall", "product": GTIN, "severity": "#", "depth": "#", "cause": "#" })),
        ("/v1/login/renew", json!({ "renewal": "", "end": true })),
    ] {
        for number in NUMBERS {
            let body = body.to_string().replace("\"#\"", number).replace('#', number);
            let response = test_node.call("POST", path, Some(&token), &body).await;
            assert_described(&description, ("post", path), &format!("{path} {body}"), &response);
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn maximum_number_of_scans_gets_verdicts() {
    let (test_node, token, _) = start_node().await;
    // These scans have no separators, so many are ambiguous. For example, the serial `A1017` can also be read as serial
    // `A` followed by lot `17`.
    let mut scans: Vec<String> = (1..10_000).map(|number| format!("01{GTIN}21A{number}")).collect();
    scans.push(format!("01{GTIN}21S00002"));
    let response = test_node.call("POST", "/v1/packs/verify", Some(&token), &json!(scans).to_string()).await;
    assert_eq!(response.status, 200, "{}", response.text());
    let verdicts = response.json()["verdicts"].take();
    assert_eq!((verdicts[9_998]["overall"] != "ok", &verdicts[9_999]["reading"]["serial"]), (true, &json!("S00002")));
}
