//! Checks that the standard's OpenAPI document, our documentation and the node agree on the EPCIS 2.0 endpoints.

use crate::{
    capture::{document, object},
    test_node::{GTIN, TestNode, epcis_check},
};
use medproof_server::{
    access::{Endpoint, PurposeOfUse, StaffRole},
    http::{ENDPOINTS, limits::RateLimits},
};
use medproof_tests::{report, suites};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

const PAGE: &str = concat!(include_str!("../../docs/reference/epcis.md"), include_str!("../../docs/reference/fhir.md"));

/// Returns each documented endpoint, such as `GET /events`, and whether the node implements it.
fn documented_endpoints() -> BTreeMap<String, bool> {
    let rows = PAGE.lines().filter_map(|line| line.strip_prefix("| `")?.split_once("` | "));
    rows.map(|(endpoint, about)| {
        assert!(about.starts_with("yes") || about.len() > "no:  |".len(), "{endpoint} says why not");
        (endpoint.to_owned(), about.starts_with("yes"))
    })
    .collect()
}

/// Removes the names of path parameters from an endpoint, because the standard, our documentation and the node name
/// them differently.
fn without_parameter_names(endpoint: &str) -> String {
    let parts = endpoint.split('/').map(|part| if part.starts_with('{') { "{}" } else { part });
    parts.collect::<Vec<_>>().join("/")
}

#[test]
fn docs_list_the_implemented_endpoints() {
    let name = |row: &Endpoint| match row.path.strip_prefix("/epcis") {
        Some(path) => Some(format!("{} {path}", row.verb.name())),
        None => row.path.starts_with("/fhir").then(|| format!("{} {}", row.verb.name(), row.path)),
    };
    let ours: BTreeSet<String> = ENDPOINTS
        .iter()
        .filter_map(|row| Some(without_parameter_names(&name(row)?)))
        // Leave out the proof endpoint, which is our own extension and is not in the standard.
        .filter(|endpoint| endpoint != "GET /events/{}/proof")
        .collect();
    let documented: BTreeSet<String> = documented_endpoints()
        .iter()
        .filter(|(_, is_ours)| **is_ours)
        .map(|(endpoint, _)| without_parameter_names(endpoint))
        .collect();
    assert_eq!(documented, ours);
}

#[test]
fn docs_list_every_endpoint_of_the_standard() {
    let Some(file) = suites::find("epcis/reference/epcis_openapi.json") else { return };
    let text = std::fs::read(file).expect("read");
    let standard: Value = serde_json::from_slice(&text).expect("JSON");
    let mut endpoints = BTreeSet::new();
    for (path, operations) in standard["paths"].as_object().expect("paths") {
        for verb in operations.as_object().expect("operations").keys().filter(|verb| *verb != "options") {
            if ["get", "post", "put", "delete"].contains(&verb.as_str()) {
                endpoints.insert(format!("{} {path}", verb.to_uppercase()));
            }
        }
    }
    let listed = documented_endpoints().into_keys().filter(|endpoint| !endpoint.contains(" /fhir"));
    assert_eq!(listed.collect::<BTreeSet<_>>(), endpoints);
}

#[tokio::test(flavor = "multi_thread")]
async fn events_are_found_by_resource_and_by_named_query() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    let machine = test_node.token(&[StaffRole::Machine], PurposeOfUse::Treat);
    let epc = |serial: &str| format!("https://id.gs1.org/01/{GTIN}/21/{serial}");
    let mut seen = object("OBSERVE", "storing", "sellable_accessible", &[epc("E1")]);
    seen["readPoint"] = json!({ "id": "urn:epc:id:sgln:0614141.07346.1" });
    seen["bizLocation"] = json!({ "id": "urn:epc:id:sgln:0614141.07346.0" });
    let other = object("OBSERVE", "inspecting", "in_progress", &[epc("E2")]);
    let job = test_node.capture_with_token(&machine, &document(&[seen, other]), "rollback").await;
    assert_eq!(job["success"], true, "{job}");
    let count = async |path: &str| {
        let response = test_node.call("GET", path, Some(&machine), "").await;
        assert_eq!(response.status, 200, "{path} {}", response.text());
        let events = &response.json()["epcisBody"]["queryResults"];
        (events["queryName"].clone(), events["resultsBody"]["eventList"].as_array().map(Vec::len))
    };
    let simple = json!("SimpleEventQuery");
    for (path, found) in [
        ("eventTypes/ObjectEvent", 2),
        ("eventTypes/AggregationEvent", 0),
        ("bizSteps/storing", 1),
        ("dispositions/in_progress", 1),
        ("readPoints/urn:epc:id:sgln:0614141.07346.1", 1),
        ("bizLocations/urn:epc:id:sgln:0614141.07346.0", 1),
        ("bizLocations/urn:epc:id:sgln:0614141.07346.1", 0),
    ] {
        assert_eq!(count(&format!("/epcis/{path}/events")).await, (simple.clone(), Some(found)), "{path}");
    }

    let post = async |definition: Value| {
        let response = test_node.call("POST", "/epcis/queries", Some(&machine), &definition.to_string()).await;
        (response.status.as_u16(), response)
    };
    let steps = json!({ "name": "both steps", "query": { "EQ_bizStep": ["storing", "inspecting"], "eventType": ["ObjectEvent"] } });
    let (status, created) = post(steps.clone()).await;
    assert_eq!((status, created.headers["location"].as_bytes()), (201, &b"/epcis/queries/both%20steps"[..]));
    assert_eq!(count("/epcis/queries/both%20steps/events").await, (json!("both steps"), Some(2)));
    assert_eq!(count("/epcis/queries/both%20steps/events?perPage=1").await, (json!("both steps"), Some(1)));
    for (definition, refused) in [
        (json!({ "name": "both steps", "query": {} }), (409, "request.query-taken")),
        (json!({ "name": "", "query": {} }), (400, "request.parameter")),
        (json!({ "name": "x", "query": { "EQ_bizStep": { "a": 1 } } }), (400, "request.parameter")),
        (json!({ "name": "x", "query": { "eventType": ["NoEvent"] } }), (400, "request.parameter")),
    ] {
        let (status, response) = post(definition.clone()).await;
        assert_eq!((status, response.code().as_str()), refused, "{definition}");
    }
    // Another member cannot see the query.
    let stranger = test_node.token_of(medproof_core::identity::MemberId(9), &[StaffRole::Machine], PurposeOfUse::Treat);
    assert_ne!(test_node.call("GET", "/epcis/queries/both%20steps", Some(&stranger), "").await.status, 200);
    assert_eq!(test_node.call("GET", "/epcis/queries", Some(&machine), "").await.json(), json!([steps]));
    assert_eq!(test_node.call("DELETE", "/epcis/queries/both%20steps", Some(&machine), "").await.status, 204);
    assert_eq!(test_node.call("DELETE", "/epcis/queries/both%20steps", Some(&machine), "").await.status, 404);
    assert_eq!(test_node.call("GET", "/epcis/queries", Some(&machine), "").await.json(), json!([]));
}

/// Checks that the documented deviations from the standard really occur. Other tests already validate every `/epcis`
/// response against the standard.
#[tokio::test(flavor = "multi_thread")]
async fn docs_list_the_deviations_from_the_standard() {
    let test_node = TestNode::stocked(1).await;
    let machine = test_node.token(&[StaffRole::Machine], PurposeOfUse::Treat);
    let event = |step: &str, serial: &str, id: &str| {
        let mut event = object("OBSERVE", step, "dispensed", &[format!("https://id.gs1.org/01/{GTIN}/21/{serial}")]);
        event["eventID"] = json!(id);
        event
    };
    let id = "urn:uuid:0f8c3d2a-6b1e-4c55-9a1d-2f60a6d3b7e1";
    let captured = document(&[event("dispensing", "S00000", id)]);
    assert_eq!(test_node.capture_with_token(&machine, &captured, "rollback").await["success"], true);
    let same = document(&[event("storing", "S00001", id)]);
    let mut again = event("dispensing", "S00000", "urn:uuid:5a0e0a0c-97a5-4d0c-8d2c-0c2f6f0f5a11");
    again["eventTime"] = json!("2026-01-05T10:00:01.000Z");
    again["@context"] = json!(["https://ref.gs1.org/standards/epcis/2.0.0/epcis-context.jsonld"]);
    let query = json!({ "name": "all", "query": {} }).to_string();
    assert_eq!(test_node.call("POST", "/epcis/queries", Some(&machine), &query).await.status, 201);
    let mut differing = BTreeSet::new();
    for (path, body) in [
        ("/epcis/capture", same),
        ("/epcis/events", again.to_string()),
        ("/epcis/queries", json!({ "name": "", "query": {} }).to_string()),
        ("/epcis/queries/all/subscriptions", json!({ "dest": "https://elsewhere.example" }).to_string()),
    ] {
        let response = test_node.call("POST", path, Some(&machine), &body).await;
        let compared = epcis_check::compare("POST", path, response.status, &response.headers, &response.body);
        let Some((name, differences)) = compared else {
            return report::skipped("no outside data: epcis/reference/epcis_openapi.json");
        };
        assert!(!differences.is_empty(), "{name} does not differ");
        differing.insert(name);
    }
    assert_eq!(differing, *epcis_check::DOCUMENTED_DEVIATIONS);
}

#[tokio::test(flavor = "multi_thread")]
async fn event_is_returned_with_its_error_declaration() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    let machine = test_node.token(&[StaffRole::Machine], PurposeOfUse::Treat);
    let mut event = object("OBSERVE", "storing", "in_progress", &["urn:epc:id:sgtin:9504000.005910.W1".into()]);
    event["eventID"] = json!("urn:uuid:0f8c3d2a-6b1e-4c55-9a1d-2f60a6d3b7e1");
    let mut declaration = event.clone();
    declaration["errorDeclaration"] = json!({ "declarationTime": "2026-01-03T00:00:00Z", "reason": "incorrect_data" });
    for event in [&event, &declaration] {
        let job = test_node.capture_with_token(&machine, &document(std::slice::from_ref(event)), "rollback").await;
        assert_eq!(job["success"], true, "{job}");
    }
    let address = "/epcis/events/urn:uuid:0f8c3d2a-6b1e-4c55-9a1d-2f60a6d3b7e1";
    for (format, epc) in [
        (None, format!("https://id.gs1.org/01/{GTIN}/21/W1")),
        (Some("Always_GS1_Digital_Link"), format!("https://id.gs1.org/01/{GTIN}/21/W1")),
        (Some("Never_Translates"), "urn:epc:id:sgtin:9504000.005910.W1".into()),
    ] {
        let headers = [Some(("authorization", machine.as_str())), format.map(|format| ("gs1-epc-format", format))];
        let headers: Vec<_> = headers.into_iter().flatten().collect();
        let response = test_node.call_with("GET", address, &headers, "").await.json();
        let events = response["epcisBody"]["queryResults"]["resultsBody"]["eventList"].as_array().expect("a list");
        let reasons: Vec<_> = events.iter().map(|event| event.pointer("/errorDeclaration/reason")).collect();
        assert_eq!(reasons, [None, Some(&json!("incorrect_data"))], "{response}");
        assert!(events.iter().all(|event| event["epcList"] == json!([epc])), "{response}");
    }
}
