//! Corrections of what a patient has brought back.

use super::{
    HOSPITAL, Staff, batch_code,
    counts::on_hand_and_usable,
    gtin, pack_code,
    prescriptions::{DISPENSE, packs, request, with},
    region,
    removals::removal,
    units,
};
use serde_json::{Value, json};

const REVERSE: &str = "/v1/stock/reverse";

/// Books a return, and returns the number that the stock card offers for its correction.
pub(super) async fn take_back(staff: Staff<'_>, product: &str, body: Value) -> Value {
    staff.post(&format!("{DISPENSE}/return"), body).await;
    let card = staff.get(&format!("/v1/stock/card?product={product}")).await;
    json!(card["entries"].as_array().unwrap().iter().filter_map(|it| it["removal"].as_u64()).max().unwrap())
}

fn correction(entry: &Value, tablets: i64) -> Value {
    json!({ "entry": entry, "loose_units": tablets, "reason": "Typo" })
}

#[tokio::test(flavor = "multi_thread")]
async fn stock_hold_and_record_follow_a_corrected_return() {
    for code in [batch_code(&gtin(1), "A1"), pack_code(&gtin(1), "A1", "S1")] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        staff.buy(&gtin(1), 10, "10").await;
        let done = staff.post(DISPENSE, json!({ "patient": staff.patient().await, "code": code })).await;
        let record = format!("/fhir/MedicationDispense/{}", done["record"].as_str().unwrap());
        let named = json!({ "dispensing": done["id"], "code": code });
        let entry = take_back(staff, &gtin(1), named.clone()).await;
        staff.refusal(REVERSE, correction(&entry, 11)).await;
        for right in [1, 6, 3, 0] {
            staff.post(REVERSE, correction(&entry, right)).await;
            staff.refusal(REVERSE, correction(&entry, right)).await;
            assert_eq!(on_hand_and_usable(staff).await, [90 + right, 90], "{code}");
            assert_eq!(staff.get(&record).await["quantity"]["value"], 10 - right, "{code}");
            assert_eq!(staff.amounts().await, format!("0 100 {} 0 {} ?", 10 - right, 90 + right));
        }
        let entry = take_back(staff, &gtin(1), with(named.clone(), "quantity", units(2))).await;
        staff.post(&format!("{DISPENSE}/undo"), named).await;
        assert!(staff.send(REVERSE, &correction(&entry, 0)).await.text().contains("has been undone"));
        assert_eq!((on_hand_and_usable(staff).await, staff.affected(&gtin(1), "A1").await), ([100, 98], [0, 0]));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_return_is_corrected_after_a_count_or_under_another_batch() {
    for (bought, step) in [(5, "count"), (10, "count"), (10, "receipt"), (10, "dispensing")] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        let receipt = staff.buy(&gtin(1), bought, "10").await;
        let id = &staff.post(DISPENSE, request(&staff.patient().await, &gtin(1), packs(5))).await["id"];
        let entry = take_back(staff, &gtin(1), json!({ "dispensing": id })).await;
        match step {
            "count" => staff.post(&staff.count_packs(&gtin(1), bought - 3).await, json!({ "reason": "Monthly" })).await,
            "receipt" => staff.amend(&receipt, json!({ "lot": "B2" })).await,
            _ => {
                staff.receive(json!([{ "code": batch_code(&gtin(1), "B2"), "quantity": 5 }])).await;
                staff
                    .post(&format!("{DISPENSE}/correct"), json!({ "dispensing": id, "lot": "B2", "reason": "Typo" }))
                    .await
            }
        };
        staff.post(REVERSE, correction(&entry, 20)).await;
        let usable = 10 * i64::from(bought) - if step == "dispensing" { 0 } else { 50 };
        assert_eq!(on_hand_and_usable(staff).await, [usable + 20, usable], "{bought} {step}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_write_off_of_a_return_is_corrected_first() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.buy(&gtin(1), 10, "10").await;
    let id = &staff.post(DISPENSE, request(&staff.patient().await, &gtin(1), packs(5))).await["id"];
    let entry = take_back(staff, &gtin(1), json!({ "dispensing": id })).await;
    let mut write_off = removal(&gtin(1), 2);
    write_off["lines"][0]["hold"] = staff.get("/v1/stock/quarantine").await["holds"][0]["id"].clone();
    staff.post("/v1/stock/write-off", write_off).await;
    assert!(staff.send(REVERSE, &correction(&entry, 10)).await.text().contains("entry 4 first"));
    staff.post(REVERSE, correction(&entry, 20)).await;
    assert_eq!(on_hand_and_usable(staff).await, [50, 50]);
    for entry in [json!(4), entry] {
        staff.post(REVERSE, correction(&entry, 2)).await;
    }
    assert_eq!(on_hand_and_usable(staff).await, [50, 50]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_returned_box_keeps_one_hold_and_never_gives_more_than_came_back() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.buy(&gtin(1), 10, "10").await;
    let code = pack_code(&gtin(1), "A1", "S1");
    let give = async || staff.post(DISPENSE, json!({ "patient": staff.patient().await, "code": code })).await;
    let entry =
        take_back(staff, &gtin(1), json!({ "dispensing": give().await["id"], "code": code, "quantity": units(1) }))
            .await;
    staff.post(REVERSE, correction(&entry, 10)).await;
    let hold = &staff.get("/v1/stock/quarantine").await["holds"][0]["id"];
    staff.post(&format!("/v1/stock/holds/{}/release", hold.as_str().unwrap()), json!({ "reason": "Sealed" })).await;
    let second = give().await;
    assert_eq!(second["quantity"]["value"], 10);
    assert!(staff.send(REVERSE, &correction(&entry, 4)).await.text().contains("from box S1"));
    staff.post(&format!("{DISPENSE}/undo"), json!({ "dispensing": second["id"] })).await;
    staff.post(REVERSE, correction(&entry, 4)).await;
    assert_eq!((&give().await["quantity"]["value"], on_hand_and_usable(staff).await), (&json!(4), [90, 90]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_part_stays_a_part_after_the_rest_went_back_to_the_supplier() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.buy(&gtin(1), 10, "10").await;
    let code = pack_code(&gtin(1), "A1", "S1");
    let part = json!({ "patient": staff.patient().await, "code": code, "quantity": units(6) });
    let done = staff.post(DISPENSE, part).await;
    staff.post("/v1/packs/return-outside?reason=1", json!([code])).await;
    take_back(staff, &gtin(1), json!({ "dispensing": done["id"], "code": code })).await;
    assert_eq!(on_hand_and_usable(staff).await, [96, 90]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_released_box_leaves_from_where_it_is() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.post("/v1/wards", json!({ "name": "Counter" })).await;
    let code = pack_code(&gtin(1), "A1", "S1");
    staff.receive(json!([{ "code": code, "medicine": super::tablets("Examplol") }])).await;
    let mut given = staff.post(DISPENSE, json!({ "patient": staff.patient().await, "code": code })).await;
    for location in [None, Some("Counter")] {
        take_back(staff, &gtin(1), json!({ "dispensing": given["id"], "code": code, "location": "Counter" })).await;
        let hold = &staff.get("/v1/stock/quarantine").await["holds"][0]["id"];
        staff.post(&format!("/v1/stock/holds/{}/release", hold.as_str().unwrap()), json!({ "reason": "Sealed" })).await;
        given =
            staff.post(DISPENSE, json!({ "patient": staff.patient().await, "code": code, "location": location })).await;
        assert_eq!(on_hand_and_usable(staff).await, [0, 0]);
    }
}
