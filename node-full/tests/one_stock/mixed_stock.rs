//! Counted stock that includes another batch than the books said.

use super::{
    HOSPITAL, PHARMACY, Staff, batch_code, gtin,
    late::as_of_now,
    prescriptions::{DISPENSE, packs, request, with},
    region, trace_code, units,
};
use crate::stock_balance::fields;
use serde_json::{Value, json};

/// Returns the tablets of the batches A1 and B2.
async fn on_hand(staff: Staff<'_>) -> [i64; 2] {
    let found = staff.get("/v1/stock/lines").await;
    let lines = |lot| found["lines"].as_array().unwrap().iter().filter(move |it| it["lot"] == lot);
    ["A1", "B2"].map(|lot| lines(lot).map(|it| it["on_hand"]["value"].as_i64().unwrap()).sum())
}

async fn give_one(staff: Staff<'_>, lot: &str) -> Value {
    staff.post(DISPENSE, with(request(&staff.patient().await, &gtin(1), packs(1)), "lot", lot)).await
}

fn delivery_of_b2(quantity: u32) -> Value {
    json!({ "lines": [{ "code": batch_code(&gtin(1), "B2"), "quantity": quantity }], "prices": [{ "price": "20" }] })
}

async fn buy_b2(staff: Staff<'_>, quantity: u32) -> Value {
    staff.post("/v1/goods-in", delivery_of_b2(quantity)).await
}

#[tokio::test(flavor = "multi_thread")]
async fn mixed_stock_may_be_of_either_batch_until_it_is_counted() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let product = gtin(1);
    staff.buy(&product, 6, "10").await;
    let receipt = staff.buy(&product, 5, "10").await;
    let one_pack = async || request(&staff.patient().await, &product, packs(1));
    for lot in ["TYPO", "B2"] {
        staff.post(DISPENSE, one_pack().await).await;
        staff.amend(&receipt, json!({ "lot": lot })).await;
    }
    staff.post(DISPENSE, one_pack().await).await;
    staff.notice(&product, "B2").await;
    assert_eq!(staff.refusal(DISPENSE, one_pack().await).await, "node.stock.held");
    assert_eq!(staff.units(&product, "usable").await, 0);
    assert_eq!(staff.progress(&product, "B2").await["disputed_lots"], json!(["A1"]));
    staff.post("/v1/stocktakes", json!({})).await;
    let counts = ["A1", "B2"].map(|lot| json!({ "product": product, "lot": lot, "quantity": 4 }));
    staff.post("/v1/stocktakes/1/count", json!({ "batches": counts })).await;
    staff.post("/v1/stocktakes/1/approve", json!({ "reason": "Sorted" })).await;
    assert!(staff.progress(&product, "B2").await["disputed_lots"].is_null());
    staff.post(DISPENSE, one_pack().await).await;
    assert_eq!(staff.affected(&product, "B2").await, [0, 3]);
    let late = staff
        .post(&format!("{DISPENSE}?happened_at={}T08:00&late_reason=Paper", staff.day(-1)), one_pack().await)
        .await;
    assert_eq!(staff.affected(&product, "B2").await, [0, 4]);
    staff.post("/v1/dispensings/return", json!({ "dispensing": late["id"] })).await;
    assert_eq!(staff.refusal(DISPENSE, one_pack().await).await, "node.stock.held");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_released_return_and_a_late_receipt_mix_their_batch_in() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let product = gtin(1);
    staff.buy(&product, 5, "10").await;
    staff.receive(json!([{ "code": batch_code(&product, "B2"), "quantity": 5 }])).await;
    let give = async || staff.post(DISPENSE, request(&staff.patient().await, &product, packs(1))).await;
    let id = &give().await["id"];
    staff.post("/v1/dispensings/return", json!({ "dispensing": id })).await;
    let hold = &staff.get("/v1/stock/quarantine").await["holds"][0]["id"];
    staff.post(&format!("/v1/stock/holds/{}/release", hold.as_str().unwrap()), json!({ "reason": "Sealed" })).await;
    give().await;
    staff.post("/v1/dispensings/correct", json!({ "dispensing": id, "lot": "B2", "reason": "Wrong shelf" })).await;
    assert_eq!(staff.affected(&product, "B2").await, [1, 1]);
    let path = format!("/v1/goods-in?happened_at={}T08:00&late_reason=Paper", staff.day(-1));
    let late = staff.post(&path, json!({ "lines": [{ "code": batch_code(&product, "A1"), "quantity": 2 }] })).await;
    staff.amend(&late, json!({ "lot": "C3" })).await;
    assert_eq!(staff.affected(&product, "C3").await, [0, 1]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_line_is_split_before_or_after_a_count() {
    // The count takes both batches for one, or leaves out the unknown one.
    for (counted, expected) in [(None, [40, 50]), (Some(9), [40, 50]), (Some(4), [40, 50]), (Some(5), [50, 40])] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        let receipt = staff.buy(&gtin(1), 10, "10").await;
        give_one(staff, "A1").await;
        if let Some(counted) = counted {
            staff.post(&staff.count_packs(&gtin(1), counted).await, json!({ "reason": "Monthly" })).await;
        }
        for (quantity, lot) in [(11, "B2"), (4, "a1"), (0, "B2")] {
            let lines = json!([{ "line": 1, "quantity": quantity, "rest_lot": lot }]);
            staff.refusal("/v1/goods-in/1/correct", json!({ "reason": "Typo", "lines": lines })).await;
            let split = staff.amend(&receipt, json!({ "quantity": 5, "rest_lot": "B2" })).await;
            assert_eq!(fields(&split["lines"], &["lot", "packs"]), json!([["A1", 5], ["B2", 5]]));
        }
        assert_eq!(on_hand(staff).await, expected, "{counted:?}");
        assert_eq!(staff.amounts().await, "0 100 10 0 90 ?");
        staff.amend(&receipt, json!({ "quantity": 3, "rest_lot": "C3" })).await;
        give_one(staff, "A1").await;
        assert_eq!([staff.affected(&gtin(1), "B2").await, staff.affected(&gtin(1), "C3").await], [[0, 2]; 2]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn goods_that_are_reversed_and_received_as_another_batch_keep_their_patients() {
    for (is_reversed_first, quantity, possible) in [(true, 5, 1), (false, 5, 1), (true, 7, 0)] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        staff.buy(&gtin(1), 6, "10").await;
        let receipt = staff.buy(&gtin(1), 5, "10").await;
        give_one(staff, "A1").await;
        if is_reversed_first {
            staff.reverse(&receipt).await;
        }
        buy_b2(staff, quantity).await;
        staff.reverse(&receipt).await;
        assert_eq!(staff.affected(&gtin(1), "B2").await, [0, possible]);
        assert_eq!(staff.tasks().await.len() as u64, 2 * possible);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn swapped_receipts_keep_every_patient_and_ask_for_a_count() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let receipts = [staff.buy(&gtin(1), 5, "10").await, buy_b2(staff, 8).await];
    give_one(staff, "A1").await;
    give_one(staff, "B2").await;
    for (receipt, lot) in receipts.iter().zip(["B2", "A1"]) {
        staff.amend(receipt, json!({ "lot": lot })).await;
    }
    assert_eq!(staff.balanced_units(&gtin(1)).await, 110);
    assert_eq!(staff.tasks().await, ["recount"; 2]);
    for lot in ["A1", "B2"] {
        assert_eq!(staff.affected(&gtin(1), lot).await.iter().sum::<u64>(), 2);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_return_that_was_written_off_follows_its_batch() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.buy(&gtin(1), 10, "10").await;
    buy_b2(staff, 10).await;
    let id = &staff.post(DISPENSE, request(&staff.patient().await, &gtin(1), packs(3))).await["id"];
    staff.post("/v1/dispensings/return", json!({ "dispensing": id, "quantity": packs(2) })).await;
    let hold = &staff.get("/v1/stock/quarantine").await["holds"][0]["id"];
    let lines = json!([{ "product": gtin(1), "lot": "A1", "quantity": 1, "hold": hold }]);
    staff.post("/v1/stock/write-off", json!({ "reason": "Opened", "lines": lines })).await;
    for (lot, expected, amounts) in [("B2", [100, 80], "0 300 20 20 260 ?"), ("A1", [80, 100], "0 300 10 10 280 ?")] {
        staff.post("/v1/dispensings/correct", json!({ "dispensing": id, "lot": lot, "reason": "Wrong shelf" })).await;
        assert_eq!((on_hand(staff).await, staff.amounts().await.as_str()), (expected, amounts));
        assert_eq!(fields(&staff.get("/v1/stock/quarantine").await["holds"], &["lot"]), json!([[lot]]));
        assert!(staff.tasks().await.is_empty());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_box_from_mixed_stock_shares_the_recall_until_somebody_reads_its_batch() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let receipt = staff.buy(&gtin(1), 10, "10").await;
    staff.post("/v1/medicines/link", json!({ "product": gtin(1), "other": trace_code(1, 0).0, "is_same": true })).await;
    let patient = staff.patient().await;
    let scan = |serial, count| json!({ "patient": patient, "code": trace_code(1, serial).1, "lot": "A1", "quantity": units(count) });
    let first = staff.post(DISPENSE, scan(1, 10)).await;
    staff.amend(&receipt, json!({ "quantity": 6, "rest_lot": "B2" })).await;
    staff.post(DISPENSE, scan(2, 10)).await;
    staff.post(DISPENSE, scan(3, 4)).await;
    let is_blocked = async |serial| {
        Staff::of(&node, PHARMACY).verdict(&trace_code(1, serial).1, "holder").await["overall"] == "do-not-use"
    };
    let notice = staff.notice(&gtin(1), "B2").await;
    assert_eq!([is_blocked(1).await, is_blocked(2).await, is_blocked(3).await], [true; 3]);
    staff.refusal(DISPENSE, scan(3, 4)).await;
    staff.post("/v1/dispensings/correct", json!({ "dispensing": first["id"], "lot": "A1", "reason": "Read" })).await;
    assert_eq!([is_blocked(1).await, is_blocked(2).await], [false, true]);
    let lift = format!("/v1/recalls/notices/{}/lift", notice["id"].as_str().unwrap());
    staff.post(&lift, json!({ "reason": "Mistake" })).await;
    assert_eq!([is_blocked(2).await, is_blocked(3).await], [false; 2]);
    staff.notice(&gtin(1), "B2").await;
    assert_eq!([is_blocked(1).await, is_blocked(2).await], [false, true]);
}

#[tokio::test(flavor = "multi_thread")]
async fn held_goods_stay_held_when_they_turn_out_to_be_another_batch() {
    for is_held_first in [true, false] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        let receipt = staff.buy(&gtin(1), 10, "10").await;
        staff.post("/v1/wards", json!({ "name": "ICU" })).await;
        let line = json!({ "product": gtin(1), "lot": "A1", "quantity": 10 });
        let location = (!is_held_first).then_some("ICU");
        let split = async || staff.amend(&receipt, json!({ "quantity": 6, "rest_lot": "B2" })).await;
        if !is_held_first {
            staff.post("/v1/stock/move", json!({ "to": "ICU", "lines": [line] })).await;
            split().await;
        }
        staff
            .post("/v1/stock/holds", json!({ "reason": "damaged", "lines": [with(line, "location", location)] }))
            .await;
        split().await;
        staff.post("/v1/stocktakes", json!({ "location": location })).await;
        let counts = [("A1", 6), ("B2", 4)].map(|(lot, it)| json!({ "product": gtin(1), "lot": lot, "quantity": it }));
        staff.post("/v1/stocktakes/1/count", json!({ "batches": counts })).await;
        staff.post("/v1/stocktakes/1/approve", json!({ "reason": "Sorted" })).await;
        assert_eq!((on_hand(staff).await, staff.units(&gtin(1), "usable").await), ([60, 40], 0));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn units_that_come_back_to_an_emptied_batch_are_mixed_again() {
    for (path, left) in [("undo", 50), ("correct", 20)] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        let receipt = staff.buy(&gtin(1), 10, "10").await;
        let patient = staff.patient().await;
        staff.post(DISPENSE, request(&patient, &gtin(1), packs(5))).await;
        let body = json!({ "dispensing": staff.post(DISPENSE, request(&patient, &gtin(1), packs(3))).await["id"] });
        staff.amend(&receipt, json!({ "quantity": 6, "rest_lot": "B2" })).await;
        let body = if path == "undo" { body } else { with(with(body, "lot", "B2"), "reason", "Read") };
        staff.post(&format!("{DISPENSE}/{path}"), body).await;
        staff.notice(&gtin(1), "B2").await;
        assert_eq!([staff.balanced_units(&gtin(1)).await, staff.units(&gtin(1), "usable").await], [left, 0]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_batch_may_be_the_surplus_of_another() {
    for (counted, given, typed, left, amounts) in [
        (15, 1, 5, [90, 50], "0 200 10 0 190 ?"),
        (15, 1, 50, [90, 50], "0 200 10 0 190 ?"),
        (15, 12, 5, [0, 30], "0 200 120 0 60 ?"),
        (15, 15, 5, [0, 0], "0 200 150 0 0 ?"),
        (14, 1, 5, [90, 40], "0 200 10 20 170 ?"),
        (11, 1, 5, [100, 50], "0 200 10 -10 200 ?"),
        (10, 1, 5, [90, 50], "0 200 10 0 190 ?"),
    ] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        staff.buy(&gtin(1), 10, "10").await;
        let path = as_of_now(&node, "/v1/goods-in");
        staff.post(&staff.count_packs(&gtin(1), counted).await, json!({ "reason": "Monthly" })).await;
        staff.post(DISPENSE, request(&staff.patient().await, &gtin(1), packs(given))).await;
        let receipt = staff.post(&path, delivery_of_b2(typed)).await;
        if typed != 5 {
            staff.amend(&receipt, json!({ "quantity": 5 })).await;
        }
        assert_eq!((on_hand(staff).await, staff.amounts().await.as_str()), (left, amounts), "{counted} {given}");
        assert_eq!(staff.affected(&gtin(1), "B2").await, [0, u64::from(counted > 10)]);
        if given == 1 {
            assert_eq!(staff.tasks().await.len(), if counted > 10 { 2 } else { 0 });
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_open_count_with_a_surplus_is_repeated_after_a_late_batch() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.buy(&gtin(1), 10, "10").await;
    let path = as_of_now(&node, "/v1/goods-in");
    staff.count_packs(&gtin(1), 15).await;
    staff.post(&path, delivery_of_b2(5)).await;
    let found = staff.get("/v1/stocktakes/1").await;
    assert_eq!(fields(&found["differences"], &["kind", "lot"]), json!([["not-counted", "A1"]]));
}

#[tokio::test(flavor = "multi_thread")]
async fn units_that_left_under_the_other_number_are_no_loss() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let receipt = staff.buy(&gtin(1), 10, "10").await;
    buy_b2(staff, 5).await;
    staff.post(DISPENSE, request(&staff.patient().await, &gtin(1), packs(8))).await;
    staff.amend(&receipt, json!({ "quantity": 5, "rest_lot": "B2" })).await;
    assert_eq!(staff.amounts().await, "0 200 80 0 105 ?");
}
