//! Tests correcting and merging patients.

use crate::{
    cli_fixture::CliFixture,
    test_node::{TestNode, TestResponse},
    ward::{Ward, ok},
};
use axum::http::StatusCode;
use medproof_core::identity::MemberId;
use medproof_ledger::genesis_file::Role;
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
};
use serde_json::{Value, json};

pub(crate) fn merge_parameters(duplicate: &str, kept: &str) -> Value {
    let parameter = |name, id| json!({ "name": name, "valueReference": { "reference": format!("Patient/{id}") } });
    let parameters = [parameter("source-patient", duplicate), parameter("target-patient", kept)];
    json!({ "resourceType": "Parameters", "parameter": parameters })
}

async fn merge(ward: &Ward, duplicate: &str, kept: &str) -> TestResponse {
    ward.post("/fhir/Patient/$merge", merge_parameters(duplicate, kept)).await
}

/// Writes a resource back with one element changed.
async fn change(ward: &Ward, reference: &str, name: &str, value: Value) -> TestResponse {
    let path = format!("/fhir/{reference}");
    let mut resource = ward.get(&path).await;
    resource[name] = value;
    ward.0.call("PUT", &path, Some(&ward.token()), &resource.to_string()).await
}

/// Returns the value at `pointer` of each resource that a search finds.
async fn found(ward: &Ward, query: &str, pointer: &str) -> Vec<String> {
    let text = |resource: &Value| resource.pointer(pointer).unwrap().as_str().unwrap().replace("Patient/", "");
    ward.search(query).await.iter().map(text).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_kept_patient_has_both_histories_until_the_merge_is_undone() {
    let ward = Ward::new().await;
    let (kept, duplicate) = (ward.patient("Example Kept").await, ward.patient("Example Twin").await);
    ok(&ward.dispense("one", "A", &kept).await);
    let record = ok(&ward.dispense("two", "B", &duplicate).await)["record"].as_str().unwrap().to_owned();
    ok(&merge(&ward, &duplicate, &kept).await);
    ok(&merge(&ward, &duplicate, &kept).await);
    let ward = Ward(ward.0.restarted().await);
    for query in [format!("patient={kept}"), format!("patient={duplicate}"), "lot-number=V1".into()] {
        assert_eq!(found(&ward, &format!("Immunization?{query}"), "/patient/reference").await, [&*kept, &*kept]);
    }
    for name in ["twin", "example"] {
        assert_eq!(found(&ward, &format!("Patient?name={name}"), "/id").await, [&*kept]);
    }
    assert_eq!(found(&ward, &format!("Patient?link=Patient/{kept}"), "/id").await, [&*duplicate]);
    let own = ward.0.token_named(&kept, &[StaffRole::Patient], PurposeOfUse::Patrqt);
    ok(&ward.0.call("GET", &format!("/fhir/Immunization/{record}"), Some(&own), "").await);
    let refused = ward.dispense("three", "C", &duplicate).await;
    assert!(refused.code() == "record.merged" && refused.text().contains(&kept), "{}", refused.text());
    assert_eq!(ward.left("C").await, 10);
    ok(&ward.dispense("two", "B", &duplicate).await);
    let corrected = change(&ward, &format!("Immunization/{record}"), "note", json!([{ "text": "left arm" }])).await;
    assert_eq!(corrected.status, StatusCode::OK, "{}", corrected.text());

    ok(&ward.post(&format!("/fhir/Patient/{duplicate}/$unmerge"), json!({})).await);
    for patient in [&kept, &duplicate] {
        assert_eq!(found(&ward, &format!("Immunization?patient={patient}"), "/patient/reference").await, [&**patient]);
        let log = found(&ward, &format!("AuditEvent?patient={patient}"), "/subtype/0/code").await;
        assert_eq!(log.iter().filter(|code| code.contains("merge")).collect::<Vec<_>>(), ["unmerge", "merge"]);
    }
    assert_eq!(ward.0.call("GET", &format!("/fhir/Immunization/{record}"), Some(&own), "").await.status, 404);
    ok(&ward.dispense("four", "C", &duplicate).await);
    assert_eq!(ward.post(&format!("/fhir/Patient/{kept}/$unmerge"), json!({})).await.code(), "record.not-merged");
    change(&ward, &format!("Patient/{kept}"), "active", json!(false)).await;
    assert_eq!(ward.dispense("five", "D", &kept).await.code(), "record.inactive");
}

#[tokio::test(flavor = "multi_thread")]
async fn merges_form_chains_but_no_cycles_and_are_erased_together() {
    let ward = Ward::new().await;
    let [a, b, c, other] =
        [ward.patient("Aa").await, ward.patient("Bb").await, ward.patient("Cc").await, ward.patient("Dd").await];
    let link = |id: &str| json!([{ "type": "replaced-by", "other": { "reference": format!("Patient/{id}") } }]);
    assert_eq!(change(&ward, &format!("Patient/{a}"), "link", link(&b)).await.status, StatusCode::OK);
    ok(&merge(&ward, &b, &c).await);
    assert_eq!(found(&ward, "Patient?name=aa", "/id").await, [&*c]);
    assert_eq!(merge(&ward, &c, &a).await.code(), "record.merged");
    assert_eq!(merge(&ward, &a, &other).await.code(), "record.merged");
    assert_eq!(merge(&ward, &c, &c).await.code(), "record.element");
    assert_eq!(change(&ward, &format!("Patient/{c}"), "link", link(&b)).await.code(), "record.merged");
    assert_eq!(change(&ward, &format!("Patient/{c}"), "link", link("his-7")).await.code(), "record.element");
    let mut preview = merge_parameters(&other, &c);
    preview["parameter"].as_array_mut().unwrap().push(json!({ "name": "preview", "valueBoolean": true }));
    assert_eq!(ward.post("/fhir/Patient/$merge", preview).await.code(), "record.element");
    let log = found(&ward, &format!("AuditEvent?patient={c}"), "/entity/0/what/reference").await;
    assert!([&a, &b, &c].iter().all(|id| log.contains(id)), "{log:?}");

    assert_eq!(ward.post(&format!("/fhir/Patient/{c}/$erase"), json!({})).await.status, StatusCode::NO_CONTENT);
    for id in [&a, &b, &c] {
        assert_eq!(ward.0.call("GET", &format!("/fhir/Patient/{id}"), Some(&ward.token()), "").await.status, 404);
    }
    assert_eq!(found(&ward, "Patient?name=aa,bb,cc,dd", "/id").await, [other]);
}

#[tokio::test(flavor = "multi_thread")]
async fn patients_of_two_members_cannot_be_merged() {
    let node = TestNode::region(&RateLimits::default()).await;
    let is_hospital = |id: &MemberId| node.node.roles(*id).is_ok_and(|roles| roles.contains(&Role::Hospital));
    let mut patients = Vec::new();
    for member in (1..30).map(MemberId).filter(is_hospital).take(2) {
        let token = node.token_of(member, &[StaffRole::Records], PurposeOfUse::Treat);
        let patient = r#"{"resourceType":"Patient","name":[{"text":"Example"}]}"#;
        let created = node.call("POST", "/fhir/Patient", Some(&token), patient).await;
        patients.push((token, created.headers["location"].to_str().unwrap().split('/').nth(3).unwrap().to_owned()));
    }
    let body = merge_parameters(&patients[0].1, &patients[1].1).to_string();
    for ((token, _), code) in patients.iter().zip(["record.patient", "request.not-found"]) {
        assert_eq!(node.call("POST", "/fhir/Patient/$merge", Some(token), &body).await.code(), code);
    }
}

#[test]
fn commands_correct_merge_and_show_the_history() {
    let cli = CliFixture::new();
    let _node = cli.run();
    let add = |number| cli.json(&["patient", "add", "--family", "Exampel", "--given", "Ada", "--identifier", number]);
    let [kept, duplicate] = ["urn:ward|1", "urn:ward|2"].map(|number| add(number)["id"].as_str().unwrap().to_owned());
    for _ in 0..2 {
        let edited =
            cli.json(&["patient", "edit", &kept, "--family", "Example", "--identifier", "7", "--phone", "555"]);
        assert_eq!(edited["patient"]["name"], json!([{ "family": "Example", "given": ["Ada"] }]));
        assert_eq!(edited["patient"]["identifier"], json!([{ "system": "urn:ward", "value": "7" }]));
    }
    let versions = cli.json(&["patient", "history", &kept])["versions"].as_array().unwrap().clone();
    assert_eq!(
        versions.iter().map(|version| &version["name"][0]["family"]).collect::<Vec<_>>(),
        ["Example", "Exampel"]
    );
    cli.json(&["patient", "edit", &duplicate, "--name", "Ada Example"]);
    assert!(!cli.call(&["patient", "edit", &duplicate, "--given", "Eve"]).status.success());
    cli.json(&["patient", "merge", &duplicate, "--into", &kept]);
    assert_eq!(cli.json(&["patient", "show", &kept])["duplicates"][0]["id"], duplicate);
    let history = String::from_utf8(cli.call(&["patient", "history", &duplicate]).stdout).unwrap();
    assert!(history.contains(&format!("Merged into {kept}")), "{history}");
    cli.json(&["patient", "unmerge", &duplicate]);
    assert_eq!(cli.json(&["patient", "show", &kept])["duplicates"], json!([]));
}
