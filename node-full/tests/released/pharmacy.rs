//! Runs the current binary on a pharmacy's whole year, as commit 6fa3dd4 left it when it was killed.

use super::{
    api::ApiClient,
    data::{ReleaseFixture, text},
};
use crate::testnet::wait_until;
use medproof_tests::{calendar, suites};
use serde_json::json;

const RELEASE: &str = "../released-pharmacy/6fa3dd4";

#[test]
fn the_year_opens_from_its_write_ahead_log_and_continues() {
    let Some(release) = suites::find(RELEASE) else { return };
    let fixture = ReleaseFixture::unpack(release);
    fixture.assert_genesis();
    let node = fixture.upgrade_and_run();
    fixture.assert_same_responses();
    let api = ApiClient::new(&fixture);
    let pack = format!("(01)09504009990016(17){}(10)A(21)A1", calendar::expiry_yymmdd());
    fixture.json(&["goods-in", "receive", "--name-en", "Example", "--pack-size", "1", &pack]);
    fixture.json(&["patient", "dispense", &patient(&api), &pack]);
    assert_eq!(dispensings(&api), Some(3));
    fixture.json(&["stock", "verify"]);
    node.stop();
    fixture.assert_fsck_clean();
}

#[test]
fn a_pharmacist_repairs_the_two_codes_and_the_mistaken_import() {
    let Some(release) = suites::find(RELEASE) else { return };
    let fixture = ReleaseFixture::unpack(release);
    let _node = fixture.upgrade_and_run();
    let api = ApiClient::new(&fixture);
    let task = |kind: &str| {
        api.get("/v1/stock/tasks")["tasks"].as_array().unwrap().iter().find(|task| task["kind"] == kind).cloned()
    };
    let notice = api.get("/v1/recalls/notices")["notices"]
        .as_array()
        .unwrap()
        .iter()
        .find(|it| it["lot"] == "B2501")
        .cloned()
        .unwrap();
    assert_eq!(notice["publication"], "unpublished");

    let duplicate = task("duplicate").expect("a task");
    let codes = ["product", "other"].map(|field| text(&duplicate[field]));
    fixture.json(&["medicine", "link", "--product", &codes[0], "--other", &codes[1]]);
    let lines = api.get(&format!("/v1/stock/lines?product={}", codes[0]))["lines"].as_array().unwrap().clone();
    assert!(lines.len() == 1 && lines.iter().all(|line| line["usable"]["value"] == 0), "{lines:?}");
    let batches = json!({ "batches": codes.each_ref().map(|code| json!({ "product": code, "lot": "B2501" })) });
    let findings = api.post("/v1/my/batches", "findings", &batches);
    assert!(findings["findings"].as_array().unwrap().iter().all(|found| found["is_recalled"] == true), "{findings}");

    let request = fixture.file("rules.json");
    fixture.json(&["parameters", "change", "--rules-version", "4", "--for-approval", &request]);
    fixture.json(&["approval", "sign", &request, "--yes"]);
    fixture.json(&["approval", "send", &request]);
    let imported = text(&task("owned-by-mistake").expect("a task")["product"]);
    let regulator = ApiClient::with_token(&fixture, &["--member", "1", "--staff", "regulator"]);
    regulator.post("/v1/medicines/consent", "consent", &json!({ "product": imported, "member": 13 }));
    fixture.json(&["medicine", "give-up", "--product", &imported]);
    fixture.json(&[
        "goods-in",
        "receive",
        &format!("(01)09504000059101(17){}(10)NEXT(21)N1", calendar::expiry_yymmdd()),
    ]);
    assert_eq!((task("duplicate"), task("owned-by-mistake")), (None, None));
    wait_until("the notice is published", || api.get("/v1/recalls/reports")["reports"].as_array().unwrap().len() == 2);
}

#[test]
fn the_continuous_backup_brings_the_patient_back() {
    let Some(release) = suites::find(RELEASE) else { return };
    let fixture = ReleaseFixture::recover(release).expect("a backup");
    let _node = fixture.upgrade_and_run();
    assert_eq!(dispensings(&ApiClient::new(&fixture)), Some(1));
}

fn patient(api: &ApiClient) -> String {
    text(&api.get("/fhir/Patient?identifier=W-90017")["entry"][0]["resource"]["id"])
}

fn dispensings(api: &ApiClient) -> Option<u64> {
    api.get(&format!("/fhir/MedicationDispense?patient={}", patient(api)))["total"].as_u64()
}
