//! Holds that overlap, and the bookings that must not end them.

use super::{
    HOSPITAL, Staff, batch_code,
    counter::{holds, three_boxes},
    gtin, pack_code, region, tablets, units, warnings,
    wholesale::{CASE, stock_up},
};
use crate::stock_balance::fields;
use base64::{Engine, engine::general_purpose::STANDARD};
use serde_json::{Value, json};

async fn hold(staff: Staff<'_>, reason: &str, line: Value) {
    staff.post("/v1/stock/holds", json!({ "reason": reason, "lines": [line] })).await;
}

fn all_at(location: &str) -> Value {
    json!({ "product": gtin(1), "lot": "L1", "location": location })
}

fn boxes(count: u64) -> Value {
    json!([{ "product": gtin(1), "lot": "L1", "quantity": count }])
}

async fn hold_id(staff: Staff<'_>, reason: &str) -> String {
    holds(staff).await.iter().find(|hold| hold["reason"] == reason).unwrap()["id"].as_str().unwrap().to_owned()
}

/// Releases the hold with this reason, and returns the units that are then usable.
async fn release(staff: Staff<'_>, reason: &str) -> i64 {
    staff
        .post(&format!("/v1/stock/holds/{}/release", hold_id(staff, reason).await), json!({ "reason": "Checked" }))
        .await;
    staff.units(&gtin(1), "usable").await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_write_off_ends_neither_of_two_holds_and_new_goods_are_free() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    three_boxes(staff).await;
    for reason in ["documents", "temperature"] {
        hold(staff, reason, all_at("Store")).await;
    }
    staff.post("/v1/stock/write-off", json!({ "reason": "Leaking", "lines": boxes(1) })).await;
    staff.post("/v1/stock/receive", json!({ "lines": boxes(5) })).await;
    assert_eq!(staff.units(&gtin(1), "usable").await, 50);
    assert_eq!([release(staff, "documents").await, release(staff, "temperature").await], [50, 70]);
}

#[tokio::test(flavor = "multi_thread")]
async fn all_holds_follow_their_units_to_the_store() {
    for named in ["documents", "temperature"] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        three_boxes(staff).await;
        staff.post("/v1/wards", json!({ "name": "ICU" })).await;
        staff.post("/v1/stock/move", json!({ "to": "ICU", "lines": boxes(2) })).await;
        for reason in ["documents", "temperature"] {
            hold(staff, reason, all_at("ICU")).await;
        }
        let mut lines = boxes(2);
        lines[0]["hold"] = json!(hold_id(staff, named).await);
        staff.post("/v1/stock/move", json!({ "from": "ICU", "lines": lines })).await;
        assert_eq!(staff.units(&gtin(1), "usable").await, 10);
        assert_eq!([release(staff, "temperature").await, release(staff, "documents").await], [10, 30]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn units_that_turn_up_in_a_held_location_are_held_too() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let (product, patient) = three_boxes(staff).await;
    let given = staff.post("/v1/dispensings", json!({ "patient": patient, "product": product, "lot": "L1" })).await;
    hold(staff, "temperature", all_at("Store")).await;
    staff.post("/v1/dispensings/undo", json!({ "dispensing": given["id"] })).await;
    staff.post("/v1/stocktakes", json!({})).await;
    staff.post("/v1/stocktakes/1/count", json!({ "batches": boxes(4) })).await;
    staff.post("/v1/stocktakes/1/approve", json!({ "reason": "Monthly" })).await;
    assert_eq!([staff.units(&product, "usable").await, release(staff, "temperature").await], [0, 40]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_counted_box_on_hold_is_refused_by_its_serial() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let (product, patient) = three_boxes(staff).await;
    let [damaged, intact] = ["A", "B"].map(|serial| pack_code(&product, "L1", serial));
    for reason in ["damaged", "quality"] {
        hold(staff, reason, json!({ "code": damaged })).await;
    }
    assert_eq!(staff.units(&product, "usable").await, 20);
    assert_eq!(staff.verdict(&damaged, "dispenser").await["overall"], "do-not-use");
    assert_eq!(
        staff.refusal("/v1/dispensings", json!({ "patient": patient, "code": damaged })).await,
        "node.stock.held"
    );
    staff.post("/v1/wards", json!({ "name": "ICU" })).await;
    let lines = json!([{ "code": damaged, "quantity": 1 }]);
    assert_eq!(staff.refusal("/v1/stock/move", json!({ "to": "ICU", "lines": lines })).await, "node.stock.held");
    let given = staff.send("/v1/dispensings", &json!({ "patient": patient, "code": intact })).await;
    assert_eq!((given.status.as_u16(), warnings(&given)), (201, "part-on-hold"));
    staff.post("/v1/stock/write-off", json!({ "reason": "Crushed", "lines": lines })).await;
    assert_eq!((holds(staff).await.len(), staff.units(&product, "usable").await), (0, 10));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pack_lists_all_its_reasons_and_keeps_them_when_a_part_is_written_off() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let code = pack_code(&gtin(1), "L1", "A");
    staff.receive(json!([{ "code": code, "medicine": tablets("Examplol") }])).await;
    let reasons = async || fields(&staff.get("/v1/stock/quarantine").await["packs"][0]["holds"], &["reason"]);
    for reason in ["documents", "damaged"] {
        hold(staff, reason, json!({ "code": code })).await;
    }
    assert_eq!(staff.refusal("/v1/packs/write-off-partly?units=10", json!([code])).await, "rules.quantity.short");
    staff.post("/v1/packs/write-off-partly?units=2&reason=2", json!([code])).await;
    assert_eq!(reasons().await, json!([["documents"], ["damaged"]]));
    staff.post("/v1/packs/release", json!([code])).await;
    let given = staff
        .post("/v1/dispensings", json!({ "patient": staff.patient().await, "code": code, "quantity": units(3) }))
        .await;
    assert_eq!((&given["quantity"]["per_pack"], staff.balanced_units(&gtin(1)).await), (&json!(10), 5));
    let card = staff.get(&format!("/v1/stock/card?product={}", gtin(1))).await;
    assert_eq!(fields(&card["entries"], &["kind"]), json!([["dispensed"], ["written_off"], ["received"]]));
    hold(staff, "quality", json!({ "code": code })).await;
    assert_eq!(reasons().await, json!([["quality"]]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_logger_file_is_refused_until_the_medicine_has_limits() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    three_boxes(staff).await;
    let file = STANDARD.encode("Time,Temperature (°C)\n2025-03-14 10:00:00,25\n2025-03-14 10:10:00,25");
    let request = json!({ "items": [batch_code(&gtin(1), "L1")], "file": file, "zone": "UTC" });
    assert_eq!(staff.refusal("/v1/readings/import", request.clone()).await, "rules.reading.no-limits");
    let mut cooled = tablets("Examplol");
    cooled["limits"] = json!({ "min_decicelsius": 20, "max_decicelsius": 80, "cumulative_minutes": 5 });
    staff.receive(json!([{ "code": batch_code(&gtin(2), "L1"), "quantity": 1, "medicine": cooled }])).await;
    staff.post("/v1/medicines/link", json!({ "product": gtin(1), "other": gtin(2), "is_same": true })).await;
    assert_eq!(staff.units(&gtin(1), "usable").await, 40);
    staff.post("/v1/readings/import", request).await;
    assert_eq!(staff.units(&gtin(1), "usable").await, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unpacked_case_cannot_be_held_in_place_of_its_packs() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let codes = stock_up(staff).await;
    staff.post("/v1/units/unpack", json!({ "sscc": &CASE[4..], "items": codes[4..] })).await;
    let request = json!({ "reason": "quality", "lines": [{ "code": CASE }, { "code": codes[0] }] });
    let problems = staff.send("/v1/stock/holds", &request).await.json()["problems"].take();
    assert!(problems[0].to_string().contains("has been unpacked") && problems[1].is_null(), "{problems}");
    assert_eq!(staff.units(&gtin(1), "usable").await, 50);
}
