//! Runs the current binary on a pharmacy's whole year, as released commits left it.

use super::{
    api::ApiClient,
    data::{ReleaseFixture, text},
    read,
};
use crate::testnet::wait_until;
use medproof_core::identity::Day;
use medproof_tests::{calendar, suites};
use serde_json::{Value, json};
use std::fs;

/// A node that was killed, under rules version 3.
const KILLED: &str = "../released-pharmacy/6fa3dd4";
const KILLED_PATIENT: &str = "W-90017";

/// A node that was stopped, with prices, a prescription and a paper key, under rules version 4.
pub(super) const WITH_PRESCRIPTIONS: &str = "../released-pharmacy/ebfe16b";

#[test]
fn the_year_opens_from_its_write_ahead_log_and_continues() {
    let Some(release) = suites::find(KILLED) else { return };
    assert_opens_and_continues(&ReleaseFixture::unpack(release), KILLED_PATIENT, 2);
}

#[test]
fn the_year_with_prices_and_prescriptions_opens_and_continues() {
    let Some(release) = suites::find(WITH_PRESCRIPTIONS) else { return };
    let key: Value = serde_json::from_str(&read(&release, "paper-key.json")).unwrap();
    let fixture = ReleaseFixture::unpack(release);
    assert_opens_and_continues(&fixture, "W-90018", 2);
    fs::write(fixture.file("paper-key"), text(&key["paper_key"])).unwrap();
    fixture.json(&["paper-key", "check", "--paper-key-file", &fixture.file("paper-key")]);
}

/// Checks the recorded responses, then dispenses a new pack to the patient with this number.
fn assert_opens_and_continues(fixture: &ReleaseFixture, number: &str, earlier_dispensings: u64) {
    fixture.assert_genesis();
    let node = fixture.upgrade_and_run();
    fixture.assert_same_responses();
    let api = ApiClient::new(fixture);
    let pack = format!("(01)09504009990016(17){}(10)A(21)A1", calendar::expiry_yymmdd());
    fixture.json(&["goods-in", "receive", "--name-en", "Example", "--pack-size", "1", &pack]);
    fixture.json(&["patient", "dispense", &patient(&api, number), &pack]);
    assert_eq!(dispensings(&api, number), Some(earlier_dispensings + 1));
    fixture.json(&["stock", "verify"]);
    node.stop();
    fixture.assert_fsck_clean();
}

#[test]
fn a_pharmacist_repairs_the_two_codes_and_the_mistaken_import() {
    let Some(release) = suites::find(KILLED) else { return };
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
    // Once the batch has expired, every client rejects it, and the notice needs no report.
    let is_in_date = Some(calendar::today()) <= Day::from_date(2031, 6, 30);
    assert_eq!(notice["publication"], if is_in_date { "unpublished" } else { "published" });

    let duplicate = task("duplicate").expect("a task");
    let codes = ["product", "other"].map(|field| text(&duplicate[field]));
    fixture.json(&["medicine", "link", "--product", &codes[0], "--other", &codes[1]]);
    let lines = api.get(&format!("/v1/stock/lines?product={}", codes[0]))["lines"].as_array().unwrap().clone();
    assert!(lines.len() == 1 && lines.iter().all(|line| line["usable"]["value"] == 0), "{lines:?}");
    let batches = json!({ "batches": codes.each_ref().map(|code| json!({ "product": code, "lot": "B2501" })) });
    let findings = api.post("/v1/my/batches", "findings", &batches);
    assert!(findings["findings"].as_array().unwrap().iter().all(|found| found["is_recalled"] == true), "{findings}");

    activate(&fixture, "4");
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
    let reports = if is_in_date { 2 } else { 0 };
    wait_until("the notice is published", || {
        api.get("/v1/recalls/reports")["reports"].as_array().unwrap().len() == reports
    });
}

#[test]
fn the_continuous_backup_brings_the_patient_back() {
    let Some(release) = suites::find(KILLED) else { return };
    let fixture = ReleaseFixture::recover(release).expect("a backup");
    let _node = fixture.upgrade_and_run();
    assert_eq!(dispensings(&ApiClient::new(&fixture), KILLED_PATIENT), Some(1));
}

pub(super) fn activate(fixture: &ReleaseFixture, version: &str) {
    let request = fixture.file("rules.json");
    fixture.json(&["parameters", "change", "--rules-version", version, "--for-approval", &request]);
    fixture.json(&["approval", "sign", &request, "--yes"]);
    fixture.json(&["approval", "send", &request]);
}

fn patient(api: &ApiClient, number: &str) -> String {
    text(&api.get(&format!("/fhir/Patient?identifier={number}"))["entry"][0]["resource"]["id"])
}

fn dispensings(api: &ApiClient, number: &str) -> Option<u64> {
    api.get(&format!("/fhir/MedicationDispense?patient={}", patient(api, number)))["total"].as_u64()
}
