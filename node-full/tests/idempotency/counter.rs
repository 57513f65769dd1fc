//! The requests about prescriptions, prices and settings.

use super::{TestRequest, json_request};
use crate::test_node::{GTIN, TestNode};
use serde_json::json;

pub(super) async fn requests(server: &TestNode, token: &str) -> Vec<TestRequest> {
    let patient = json!({ "resourceType": "Patient", "name": [{ "text": "Lin" }] });
    let entered = server.call("POST", "/fhir/Patient", Some(token), &patient.to_string()).await;
    let patient = entered.headers["location"].to_str().expect("a place").split('/').nth(3).expect("an id");
    let new = json!({ "patient": patient, "lines": [{ "product": GTIN, "quantity": { "value": 1, "unit": "pack" } }] });
    let earlier = server.call("POST", "/v1/prescriptions", Some(token), &new.to_string()).await.json();
    let uri = format!("/v1/prescriptions/{}/stop", earlier["ids"][0].as_str().expect("an ID"));
    vec![
        json_request("/v1/prescriptions", "", new),
        TestRequest {
            uri: uri.replace("stop", "resume"),
            ..json_request("/v1/prescriptions/{id}/resume", "", json!({ "reason": "Cleared" }))
        },
        TestRequest { uri, ..json_request("/v1/prescriptions/{id}/stop", "", json!({ "reason": "Changed" })) },
        json_request(
            "/v1/prescription-codes",
            "",
            json!({ "system": "", "code": "A1", "products": [{ "product": GTIN }] }),
        ),
        json_request("/v1/settings", "", json!({ "prescription_days": 3 })),
        json_request("/v1/stock/prices", "", json!({ "product": GTIN, "price": "2.50" })),
        json_request("/v1/stock/prices/correct", "", json!({ "product": GTIN, "price": "2.60" })),
        json_request("/v1/stock/costs", "", json!({ "product": GTIN, "price": "2.00" })),
        json_request("/v1/stock/value/close", "", json!({ "month": "2020-01" })),
        json_request("/v1/stock/controlled", "", json!({ "product": GTIN, "is_controlled": true })),
    ]
}
