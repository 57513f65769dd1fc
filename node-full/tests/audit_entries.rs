//! Tests the audit log's list for people.

use crate::{
    accounts::post,
    test_node::{GTIN, TestNode},
};
use medproof_core::identity::MemberId;
use medproof_demo::HOSPITAL;
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    audit::service::verify,
    http::limits::RateLimits,
};
use serde_json::{Value, json};

async fn list(node: &TestNode, member: MemberId, query: &str) -> Value {
    let token = node.token_of(member, &[StaffRole::Auditor], PurposeOfUse::Hoperat);
    let response = node.call("GET", &format!("/v1/audit/entries?{query}"), Some(&token), "").await;
    assert_eq!(response.status, 200, "{}", response.text());
    response.json()
}

async fn numbers(node: &TestNode, query: &str) -> Value {
    let page = list(node, MemberId(1), query).await;
    json!([page["entries"].as_array().unwrap().iter().map(|entry| &entry["number"]).collect::<Vec<_>>(), page["next"]])
}

#[tokio::test(flavor = "multi_thread")]
async fn entries_name_medicines_but_neither_patients_nor_serials() {
    let mut node = TestNode::stocked(3).await;
    let anna = node.token_named("Anna", &[StaffRole::Pharmacist], PurposeOfUse::Treat);
    let boris = node.token_named("Boris", &[StaffRole::Nurse], PurposeOfUse::Treat);
    let mut patient = json!({ "resourceType": "Patient", "name": [{ "text": "Secret" }] });
    let created = post(&node, "/fhir/Patient", Some(&anna), patient.clone()).await;
    let id = created.headers["location"].to_str().unwrap().split('/').nth(3).unwrap().to_owned();
    patient["id"] = json!(id);
    let headers = [("authorization", anna.as_str()), ("if-match", created.headers["etag"].to_str().unwrap())];
    let updated = node.call_with("PUT", &format!("/fhir/Patient/{id}"), &headers, &patient.to_string()).await;
    assert_eq!(updated.status, 200, "{}", updated.text());
    let request = |serial: &str| json!({ "code": format!("(01){GTIN}(21){serial}"), "patient": id });
    assert_eq!(post(&node, "/v1/dispensings", Some(&boris), request("S00000")).await.status, 201);
    assert_eq!(post(&node, "/v1/dispensings", Some(&boris), request("S00000")).await.status, 409);
    assert!(post(&node, "/fhir/Secret", Some(&anna), patient).await.status.is_client_error());
    node.release_lot(GTIN, "BAGS").await;
    let lines = json!({ "lines": [{ "product": GTIN, "lot": "BAGS", "quantity": 7 }] });
    assert_eq!(post(&node, "/v1/stock/receive", Some(&anna), lines).await.status, 201);
    node.stop_consensus().await;
    assert_eq!(post(&node, "/v1/dispensings", Some(&boris), request("S00001")).await.status, 202);

    let page = list(&node, MemberId(1), "").await;
    assert!(["Secret", "S0000", &id].iter().all(|secret| !page.to_string().contains(secret)), "{page}");
    let [queued, received, _, refused, dispensed, updated, _] = &page["entries"].as_array().unwrap()[..] else {
        panic!("{page}")
    };
    let medicine = &dispensed["changes"][0]["medicines"][0];
    assert_eq!(
        json!([dispensed["person"], dispensed["changes"][0]["kind"], medicine["name_en"], medicine["packs"]]),
        json!(["Boris", "dispense", "Amoxicillin", 1])
    );
    assert_eq!(
        json!([dispensed["was_queued"], queued["was_queued"], updated["target"]]),
        json!([false, true, "Patient"])
    );
    assert_eq!(
        json!([refused["outcome"], refused["changes"], refused["reason"].is_string()]),
        json!(["refused", [], true])
    );
    let change = &received["changes"][0];
    assert_eq!(json!([change["kind"], change["medicines"][0]["packs"]]), json!(["stock-receipt", 7]));

    assert_eq!(numbers(&node, "person=ORI&most=2").await, json!([[6, 3], 3]));
    assert_eq!(numbers(&node, "person=ORI&most=2&before=3").await, json!([[2], null]));
    assert_eq!(numbers(&node, "outcome=refused").await, json!([[4, 3], null]));
    assert_eq!(
        numbers(&node, "action=POST+/v1/stock/receive,POST+/v1/dispensings&outcome=done").await,
        json!([[6, 5, 2], null])
    );
    assert_eq!(numbers(&node, &format!("from_ms={}", queued["time_ms"])).await, json!([[6], null]));
    assert_eq!(numbers(&node, &format!("until_ms={}&person=boris", queued["time_ms"])).await, json!([[3, 2], null]));
    let export = node.app.audit.export(0).unwrap();
    assert!(verify(&export).is_ok() && !export.contains(GTIN));
}

#[tokio::test(flavor = "multi_thread")]
async fn members_of_one_node_list_only_their_own_entries() {
    let node = TestNode::region(&RateLimits::default()).await;
    let members = [(HOSPITAL, "anna"), (MemberId(14), "boris")];
    for (member, name) in members {
        let admin = node.token_of(member, &[StaffRole::Admin], PurposeOfUse::Hoperat);
        post(&node, "/v1/accounts", Some(&admin), json!({ "name": name, "staff": ["qa"] })).await;
    }
    for (member, name) in members {
        let page = list(&node, member, "").await;
        assert_eq!((page["entries"].as_array().unwrap().len(), &page["entries"][0]["target"]), (1, &json!(name)));
        assert_eq!(page["entries"][0]["account"]["staff"], json!(["qa"]));
    }
}
