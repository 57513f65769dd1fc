//! A box keeps its batch, its suspicion and its release, whether or not the ledger has it.

use super::{HOSPITAL, Staff, gtin, pack_code, prescriptions::with, region, tablets, trace_code};
use medproof_tests::calendar;
use serde_json::{Value, json};

fn code(serial: u32) -> String {
    trace_code(1, serial).1
}

/// Counts five boxes by scanning one.
pub(super) fn counted(serial: u32, lot: &str) -> Value {
    let medicine = tablets("Examplol");
    json!({ "code": code(serial), "without_serials": true, "quantity": 5, "lot": lot, "expiry": calendar::expiry_date(), "medicine": medicine })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_box_keeps_the_batch_that_it_was_scanned_with() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let patient = staff.patient().await;
    staff.refusal("/v1/goods-in", json!({ "lines": [counted(1, "A"), counted(1, "B")] })).await;
    staff.receive(json!([counted(1, "A"), counted(2, "B")])).await;
    staff.post("/v1/stock/return", json!({ "lines": [{ "code": code(3), "lot": "A", "quantity": 1 }] })).await;
    staff.notice(&trace_code(1, 0).0, "A").await;
    for serial in [1, 3] {
        let as_other = json!({ "patient": patient, "code": code(serial), "lot": "B" });
        assert_eq!(staff.refusal("/v1/dispensings", as_other).await, "agreement.lot-mismatch");
        assert_eq!(staff.verdict(&code(serial), "dispenser").await["overall"], "do-not-use");
        let again = json!({ "lines": [counted(serial, "B")], "confirmed": true });
        assert_eq!(staff.refusal("/v1/goods-in", again).await, "node.notice.recalled");
    }
    staff.post("/v1/dispensings", json!({ "patient": patient, "code": code(2) })).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_suspect_or_recalled_box_is_refused_among_counted_ones() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let patient = staff.patient().await;
    let product = trace_code(1, 0).0;
    staff.receive(json!([counted(1, "A"), counted(2, "B")])).await;
    let handout = |serial| json!({ "patient": patient, "code": code(serial), "lot": "A" });
    for (serial, outcome) in [(3, "confirmed"), (4, "technical")] {
        let alert = staff.post("/v1/alerts", json!({ "code": code(serial), "quarantine": serial == 4 })).await;
        staff.post(&format!("/v1/alerts/{}", alert["id"].as_str().unwrap()), json!({ "outcome": outcome })).await;
    }
    staff.letter(json!({ "medicine": product, "scope": "serials", "text": code(5), "lot": "A" })).await;
    for (serial, refusal) in [(3, "node.stock.suspect"), (5, "node.notice.recalled")] {
        assert_eq!(staff.refusal("/v1/dispensings", handout(serial)).await, refusal);
        assert_eq!(staff.refusal("/v1/goods-in", json!({ "lines": [counted(serial, "A")] })).await, refusal);
        assert_eq!(staff.verdict(&code(serial), "dispenser").await["reasons"][0], refusal);
    }
    staff.post("/v1/dispensings", handout(4)).await;
    assert_eq!(staff.try_batch(&product, "A").await, "node.stock.scan-needed");
    assert_eq!(staff.try_batch(&product, "B").await, "ok");
    staff.post("/v1/lots/distinct", json!({ "product": product, "lot": "A" })).await;
    assert_eq!(staff.try_batch(&product, "A").await, "ok");
    staff.refusal("/v1/dispensings", handout(5)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_returned_box_is_scanned_once_for_each_release() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let code = pack_code(&gtin(1), "A", "S1");
    staff
        .receive(
            json!([{ "code": code, "medicine": tablets("Examplol") }, { "code": gtin(1), "lot": "A", "quantity": 5 }]),
        )
        .await;
    for _ in 0..3 {
        let handout = json!({ "patient": staff.patient().await, "code": code });
        assert_ne!(staff.verdict(&code, "dispenser").await["overall"], "do-not-use");
        let given = staff.post("/v1/dispensings", handout.clone()).await;
        assert_eq!(staff.balanced_units(&gtin(1)).await, 50);
        staff.post("/v1/dispensings/return", json!({ "dispensing": given["id"], "code": code })).await;
        staff.refusal("/v1/dispensings", handout).await;
        let hold = &staff.get("/v1/stock/quarantine").await["holds"][0]["id"];
        staff.post(&format!("/v1/stock/holds/{}/release", hold.as_str().unwrap()), json!({ "reason": "Sealed" })).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_confirmed_suspect_is_on_hold_as_such_wherever_it_was() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let [recalled, returned, released, unrecorded] =
        ["A", "B", "C", "D"].map(|lot| pack_code(&gtin(1), lot, &format!("S{lot}")));
    staff
        .receive(json!(
            [&recalled, &returned, &released].map(|code| json!({ "code": code, "medicine": tablets("Examplol") }))
        ))
        .await;
    staff.receive(json!([{ "code": gtin(1), "lot": "D", "expiry": calendar::expiry_date(), "quantity": 2 }])).await;
    staff.notice(&gtin(1), "A").await;
    for code in [&released, &returned] {
        let given = staff.post("/v1/dispensings", json!({ "patient": staff.patient().await, "code": code })).await;
        staff.post("/v1/dispensings/return", json!({ "dispensing": given["id"], "code": code })).await;
    }
    let holds = staff.get("/v1/stock/quarantine").await["holds"].clone();
    let release = |at: usize| format!("/v1/stock/holds/{}/release", holds[at]["id"].as_str().unwrap());
    staff.post(&release(0), json!({ "reason": "Sealed" })).await;
    for code in [recalled, returned, released, unrecorded] {
        let alert = staff.post("/v1/alerts", json!({ "code": code, "confirmed": true })).await;
        staff.post(&format!("/v1/alerts/{}", alert["id"].as_str().unwrap()), json!({ "outcome": "confirmed" })).await;
    }
    assert_eq!(staff.refusal(&release(1), json!({ "reason": "Sealed" })).await, "node.stock.suspect");
    assert_eq!(staff.get("/v1/stock/quarantine").await.to_string().matches("suspected-falsification").count(), 4);
    assert_eq!(staff.units(&gtin(1), "usable").await, 10);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_patient_who_has_a_confirmed_suspect_is_warned() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let code = pack_code(&gtin(1), "A", "S1");
    let patient = staff.patient().await;
    staff.receive(json!([{ "code": code, "medicine": tablets("Examplol") }])).await;
    staff.post("/v1/dispensings", json!({ "patient": patient, "code": code })).await;
    let recipient = &staff.recipients(&format!("product={}", gtin(1))).await[&patient];
    let finding = async || staff.finding(recipient).await;
    let alert = staff.post("/v1/alerts", json!({ "code": code })).await;
    assert_ne!(finding().await["is_possibly_recalled"], true);
    assert_eq!(staff.verdict(&code, "holder").await["overall"], "ok");
    staff.post(&format!("/v1/alerts/{}", alert["id"].as_str().unwrap()), json!({ "outcome": "confirmed" })).await;
    assert_eq!(finding().await["is_possibly_recalled"], true);
    assert_eq!(staff.verdict(&code, "holder").await["overall"], "do-not-use");

    let path = staff.letter(json!({ "medicine": gtin(1), "text": "A" })).await;
    staff.post(&format!("{path}/lift"), json!({ "reason": "Withdrawn" })).await;
    assert_eq!(staff.verdict(&code, "holder").await["overall"], "do-not-use");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_box_follows_the_receipt_of_its_corrected_batch_although_its_ward_had_none() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let product = trace_code(1, 0).0;
    staff.post("/v1/wards", json!({ "name": "ICU" })).await;
    let receipts = [staff.receive(json!([counted(1, "TYPO")])).await, staff.receive(json!([counted(2, "B")])).await];
    let lines = [json!({ "product": product, "lot": "B", "quantity": 3 })];
    staff.post("/v1/stock/move", json!({ "to": "ICU", "lines": lines })).await;
    let request = json!({ "patient": staff.patient().await, "code": code(3), "lot": "B", "location": "ICU" });
    staff.post("/v1/dispensings", request).await;
    let balances = async || staff.get("/v1/stock/lines").await["lines"].take();
    let before = balances().await;
    for lot in ["TYPO", "B", "TYPO"] {
        staff.post("/v1/packs/correct-batch", json!({ "code": code(3), "lot": lot })).await;
        assert_eq!(balances().await, before);
    }
    for (receipt, lot) in receipts.iter().zip(["A", "C"]) {
        staff.amend(receipt, json!({ "lot": lot })).await;
    }
    assert_eq!([staff.affected(&product, "A").await[0], staff.affected(&product, "C").await[0]], [1, 0]);
    assert_eq!(staff.balanced_units(&product).await, 90);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_patient_without_a_code_learns_of_a_date_that_is_shortened_on_the_ledger() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.receive(json!([counted(1, "A")])).await;
    let batch = json!({ "product": trace_code(1, 0).0, "lot": "A" });
    let expiry =
        async || staff.post("/v1/my/batches", json!({ "batches": [batch] })).await["findings"][0]["expiry"].take();
    assert_eq!(expiry().await, Value::Null);
    staff.post("/v1/lots/correct", with(batch.clone(), "expiry", "2020-01-31")).await;
    assert_eq!(expiry().await, "2020-01-31");
}
