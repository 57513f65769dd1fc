//! Runs the current binary on a pharmacy's whole year, as commit 6fa3dd4 left it when it was killed.

use super::{
    api::ApiClient,
    data::{ReleaseFixture, text},
};
use medproof_tests::{calendar, suites};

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
