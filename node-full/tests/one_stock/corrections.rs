//! Corrections of what staff typed: a pack's batch, and a batch's expiry date.

use super::{
    HOSPITAL, OTHER_HOSPITAL, PHARMACY, REGULATOR, Staff, batch_code, gtin, pack_code, region, tablets, trace_code,
    units,
};
use crate::stock_balance::fields;
use medproof_basics::clock::format_day;
use medproof_core::identity::Day;
use medproof_tests::calendar;
use serde_json::{Value, json};

const CORRECT: &str = "/v1/packs/correct-batch";

/// Counts three boxes of each of the batches A and B by barcode, and dispenses from one as A, by its trace code.
async fn dispense_as_a(staff: Staff<'_>, tablet_count: u64) -> String {
    let line = |lot| json!({ "code": batch_code(&gtin(1), lot), "quantity": 3, "medicine": tablets("Examplol") });
    staff.receive(json!([line("A"), line("B")])).await;
    let (traced, code) = trace_code(1, 1);
    staff.post("/v1/medicines/link", json!({ "product": gtin(1), "other": traced, "is_same": true })).await;
    let request =
        json!({ "patient": staff.patient().await, "code": code, "lot": "A", "quantity": units(tablet_count) });
    staff.post("/v1/dispensings", request).await;
    code
}

/// Sums a column of the stock balance for the batches A and B, in tablets.
async fn balance(staff: Staff<'_>, column: &str) -> [i64; 2] {
    let balance = staff.get(&format!("/v1/stock/balance?from=2020-01-01&product={}", gtin(1))).await;
    let rows = balance["rows"].as_array().unwrap();
    ["A", "B"]
        .map(|lot| rows.iter().filter(|row| row["lot"] == lot).map(|row| row["units"][column].as_i64().unwrap()).sum())
}

fn expiring_in(days: i32, lot: &str) -> Value {
    let expiry = format_day(Day(calendar::today().0.checked_add_signed(days).unwrap()));
    json!({ "product": gtin(1), "lot": lot, "expiry": expiry })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recall_finds_the_patient_of_a_corrected_pack() {
    for taken in [4, 10] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        let code = dispense_as_a(staff, taken as u64).await;
        staff.notice(&gtin(1), "B").await;
        let is_offered = async || staff.get(&format!("/v1/items?code={code}")).await["can_correct_batch"] == true;
        assert!(is_offered().await);
        staff.post(CORRECT, json!({ "code": code, "lot": "b" })).await;
        for (lot, patients) in [("A", 0), ("B", 1)] {
            assert_eq!(staff.progress(&gtin(1), lot).await["patients"]["affected"], patients);
        }
        assert_eq!(Staff::of(&node, PHARMACY).verdict(&code, "holder").await["overall"], "do-not-use");
        assert_eq!(staff.balanced_units(&gtin(1)).await, 60 - taken);
        assert_eq!([balance(staff, "received").await, balance(staff, "dispensed").await], [[30, 30], [0, taken]]);
        let indexed = staff.get(&format!("/v1/stock?product={}", trace_code(1, 1).0)).await;
        assert_eq!(fields(&indexed["stock"], &["lot", "packs"]), json!([["B", 1]]));
        assert!(!is_offered().await);
        assert_eq!(staff.refusal(CORRECT, json!({ "code": code, "lot": "A" })).await, "node.notice.recalled");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn progress_notices_a_pack_that_took_the_place_of_a_corrected_one() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let opened = dispense_as_a(staff, 4).await;
    let packs = async |lot| fields(&json!([staff.progress(&gtin(1), lot).await["packs"]]), &["on_hand", "dispensed"]);
    assert_eq!(packs("A").await, json!([[1, 0]]));
    staff.post(CORRECT, json!({ "code": opened, "lot": "B" })).await;
    let whole = json!({ "patient": staff.patient().await, "code": trace_code(1, 2).1, "lot": "A" });
    staff.post("/v1/dispensings", whole).await;
    assert_eq!([packs("A").await, packs("B").await], [json!([[0, 1]]), json!([[1, 0]])]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_correction_names_mistakes_and_does_not_repeat_a_stocktake() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let code = dispense_as_a(staff, 10).await;
    for (member, request, refusal) in [
        (OTHER_HOSPITAL, json!({ "code": code, "lot": "B" }), "rules.holder.other"),
        (HOSPITAL, json!({ "code": code, "lot": "a" }), "request.parameter"),
        (HOSPITAL, json!({ "code": code, "lot": "TYPO" }), "request.parameter"),
        (HOSPITAL, json!({ "code": trace_code(1, 2).1, "lot": "B" }), "rules.pack.absent"),
    ] {
        assert_eq!(Staff::of(&node, member).refusal(CORRECT, request).await, refusal);
    }
    staff.post("/v1/stocktakes", json!({})).await;
    let counts = [("A", 3), ("B", 2)].map(|(lot, packs)| json!({ "product": gtin(1), "lot": lot, "quantity": packs }));
    staff.post("/v1/stocktakes/1/count", json!({ "batches": counts })).await;
    staff.post("/v1/stocktakes/1/approve", json!({ "reason": "Monthly" })).await;
    staff.post(CORRECT, json!({ "code": code, "lot": "B" })).await;
    assert_eq!(balance(staff, "on_hand").await, [30, 20]);
    assert_eq!(balance(staff, "adjusted").await, [0, 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_shortened_date_applies_under_every_code() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let code = dispense_as_a(staff, 4).await;
    let correction = expiring_in(-2, "A");
    staff.post("/v1/lots/correct", correction.clone()).await;
    assert_eq!(staff.units(&gtin(1), "usable").await, 30);
    let request = json!({ "patient": staff.patient().await, "code": code });
    assert_eq!(staff.refusal("/v1/dispensings", request).await, "rules.expired");
    assert_eq!(staff.verdict(&code, "dispenser").await["axes"]["expiry_day"], calendar::today().0 - 2);
    let batches = json!({ "batches": [{ "product": trace_code(1, 1).0, "lot": "A" }] });
    assert_eq!(staff.post("/v1/my/batches", batches).await["findings"][0]["expiry"], correction["expiry"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_regulators_correction_does_not_extend_a_date_that_the_hospital_shortened() {
    let node = region().await;
    let [first, second] = [OTHER_HOSPITAL, HOSPITAL].map(|member| Staff::of(&node, member));
    for (staff, serial) in [(first, "X"), (second, "Y")] {
        staff.receive(json!([{ "code": pack_code(&gtin(1), "A", serial), "medicine": tablets("Examplol") }])).await;
    }
    second.post("/v1/lots/correct", expiring_in(10, "A")).await;
    Staff::of(&node, REGULATOR).post("/v1/lots/correct", expiring_in(100, "A")).await;
    for (staff, days) in [(first, 100), (second, 10)] {
        assert_eq!(staff.get("/v1/stock/lines").await["lines"][0]["expiry"], expiring_in(days, "A")["expiry"]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_counted_dispensing_moves_to_a_recalled_batch_and_keeps_its_price() {
    // The right batch has enough, has too little, or was counted after the mistake.
    for (received, is_counted, left) in [(5, false, 30), (1, false, 0), (5, true, 30)] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        let product = gtin(1);
        for (lot, quantity, price) in [("A", 5, "10"), ("B", received, "20")] {
            let line =
                json!({ "code": batch_code(&product, lot), "quantity": quantity, "medicine": tablets("Examplol") });
            staff.post("/v1/goods-in", json!({ "lines": [line], "prices": [{ "price": price }] })).await;
        }
        staff.set("/v1/stock/prices", json!({ "product": product, "price": "30" })).await;
        let request =
            json!({ "patient": staff.patient().await, "product": product, "lot": "A", "quantity": units(20) });
        let given = staff.post("/v1/dispensings", request).await;
        staff.set("/v1/stock/prices", json!({ "product": product, "price": "99" })).await;
        if is_counted {
            let batches =
                [("A", 5), ("B", 3)].map(|(lot, it)| json!({ "product": product, "lot": lot, "quantity": it }));
            staff.post("/v1/stocktakes", json!({})).await;
            staff.post("/v1/stocktakes/1/count", json!({ "batches": batches })).await;
            staff.post("/v1/stocktakes/1/approve", json!({ "reason": "Monthly" })).await;
        }
        staff.notice(&product, "B").await;
        let to = |lot| json!({ "dispensing": given["id"], "lot": lot, "reason": "Wrong shelf" });
        for refused in ["C", ""] {
            assert_eq!(staff.refusal("/v1/dispensings/correct", to(refused)).await, "request.parameter");
            assert_eq!(staff.post("/v1/dispensings/correct", to("b")).await["time_ms"], given["time_ms"]);
        }
        for (lot, records) in [("A", json!([])), ("B", json!([[given["record"]]]))] {
            assert_eq!(staff.progress(&product, lot).await["patients"]["affected"], records.as_array().unwrap().len());
            let listed = staff.get(&format!("/v1/dispensings?product={product}&lot={lot}")).await;
            assert_eq!(fields(&listed["dispensings"], &["record"]), records);
        }
        assert_eq!([balance(staff, "on_hand").await, balance(staff, "dispensed").await], [[50, left], [0, 20]]);
        let sum = &staff.get("/v1/stock/value?from=2020-01-01").await["sum"];
        assert_eq!([&sum["sales"]["amount"], &sum["revenue"]["amount"]], ["40.00", "60.00"]);
        staff.post("/v1/dispensings/undo", json!({ "dispensing": given["id"] })).await;
        assert_eq!(balance(staff, "on_hand").await, [50, received * 10]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn returned_units_and_a_discarded_rest_follow_a_corrected_batch() {
    for returned in [10, 20] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        let product = gtin(1);
        let line = |lot| json!({ "code": batch_code(&product, lot), "quantity": 5, "medicine": tablets("Examplol") });
        staff.receive(json!([line("A"), line("B")])).await;
        let request =
            json!({ "patient": staff.patient().await, "product": product, "lot": "A", "quantity": units(20) });
        let id = &staff.post("/v1/dispensings", request).await["id"];
        staff.post("/v1/dispensings/return", json!({ "dispensing": id, "quantity": units(returned) })).await;
        if returned < 20 {
            staff.post("/v1/dispensings/discard", json!({ "dispensing": id, "amount": "3 tablets" })).await;
        }
        staff.post("/v1/dispensings/correct", json!({ "dispensing": id, "lot": "B", "reason": "Wrong shelf" })).await;
        assert_eq!(fields(&staff.get("/v1/stock/quarantine").await["holds"], &["lot"]), json!([["B"]]));
        assert_eq!(balance(staff, "on_hand").await, [50, 30 + returned as i64]);
        let register = staff.get(&format!("/v1/stock/register?product={product}&from=2020-01-01")).await;
        assert_eq!(register.to_string().matches("3 tablets").count(), usize::from(returned < 20));
        staff.notice(&product, "B").await;
        assert_eq!(staff.progress(&product, "B").await["patients"]["affected"], 1);
        assert_eq!(staff.get("/v1/stock/verify").await["is_intact"], true);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn every_correction_of_a_controlled_medicine_needs_a_second_person() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let code = dispense_as_a(staff, 4).await;
    staff.post("/v1/stock/controlled", json!({ "product": gtin(1), "is_controlled": true })).await;
    staff.post("/v1/settings", json!({ "requires_countersigner": true })).await;
    for (path, request) in [
        (CORRECT, json!({ "code": code, "lot": "B" })),
        ("/v1/goods-in/1/correct", json!({ "lines": [{ "line": 1, "lot": "C" }], "reason": "Typo" })),
        ("/v1/stock/convert", json!({ "product": gtin(1), "lot": "A", "reason": "Typo" })),
    ] {
        assert_eq!(staff.refusal(path, request).await, "request.countersigner-needed", "{path}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_box_of_a_wrong_link_is_a_task_until_it_has_left_the_right_medicine() {
    for lot in ["A", "C"] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        let code = dispense_as_a(staff, 10).await;
        staff
            .receive(json!([{ "code": batch_code(&gtin(2), lot), "quantity": 3, "medicine": tablets("Otherol") }]))
            .await;
        for (product, is_same) in [(gtin(1), false), (gtin(2), true)] {
            staff
                .post(
                    "/v1/medicines/link",
                    json!({ "product": product, "other": trace_code(1, 1).0, "is_same": is_same }),
                )
                .await;
            assert!(staff.tasks().await.contains(&json!("wrong-link")));
        }
        staff.post(CORRECT, json!({ "code": code, "lot": lot })).await;
        assert!(!staff.tasks().await.contains(&json!("wrong-link")));
        assert_eq!([staff.balanced_units(&gtin(1)).await, staff.balanced_units(&gtin(2)).await], [60, 20]);
        staff.notice(&gtin(2), lot).await;
        assert_eq!(staff.progress(&gtin(2), lot).await["patients"]["affected"], 1);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn units_that_came_back_in_a_box_follow_its_batch() {
    for (steps, on_hand, patients) in [
        ("correct", 30, 1),
        ("correct release again", 20, 2),
        ("release correct again", 20, 2),
        ("release again correct", 20, 2),
    ] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        let code = dispense_as_a(staff, 10).await;
        let id = &staff.get(&format!("/v1/dispensings?code={code}")).await["dispensings"][0]["id"];
        staff.post("/v1/dispensings/return", json!({ "dispensing": id, "code": code })).await;
        for step in steps.split(' ') {
            let hold = &staff.get("/v1/stock/quarantine").await["holds"][0]["id"];
            match step {
                "correct" => staff.post(CORRECT, json!({ "code": code, "lot": "B" })).await,
                "release" => {
                    staff
                        .post(
                            &format!("/v1/stock/holds/{}/release", hold.as_str().unwrap()),
                            json!({ "reason": "Sealed" }),
                        )
                        .await
                }
                _ => staff.post("/v1/dispensings", json!({ "patient": staff.patient().await, "code": code })).await,
            };
        }
        assert_eq!(balance(staff, "on_hand").await, [30, on_hand], "{steps}");
        assert_eq!(balance(staff, "dispensed").await, [0, 30 - on_hand], "{steps}");
        assert_eq!(
            [staff.affected(&gtin(1), "A").await, staff.affected(&gtin(1), "B").await],
            [[0, 0], [patients, 0]],
            "{steps}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_stock_follows_a_box_that_cannot_leave_its_recalled_batch() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let code = dispense_as_a(staff, 10).await;
    staff.notice(&gtin(1), "A").await;
    let id = &staff.get(&format!("/v1/dispensings?code={code}")).await["dispensings"][0]["id"];
    for _ in 0..2 {
        staff.post("/v1/dispensings/correct", json!({ "dispensing": id, "lot": "B", "reason": "Wrong shelf" })).await;
        assert_eq!(balance(staff, "on_hand").await, [30, 20]);
    }
    assert_eq!([staff.affected(&gtin(1), "A").await, staff.affected(&gtin(1), "B").await], [[0, 1], [1, 0]]);
}

#[tokio::test(flavor = "multi_thread")]
async fn units_that_were_written_off_stay_a_loss_when_their_box_changes_its_batch() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let code = &staff.receive_boxes(1, "Examplol", 1).await[0];
    staff
        .post("/v1/dispensings", json!({ "patient": staff.patient().await, "code": code, "quantity": super::units(4) }))
        .await;
    staff.post("/v1/packs/write-off-partly?units=3", json!([code])).await;
    staff.post(CORRECT, json!({ "code": code, "lot": "Z9", "expiry": medproof_tests::calendar::expiry_date() })).await;
    let report = staff.get("/v1/stock/value?from=2020-01-01").await;
    let units = |row: &serde_json::Value| ["sales", "losses", "closing"].map(|it| row["figures"][it]["units"].clone());
    assert_eq!(Vec::from_iter(report["rows"].as_array().unwrap().iter().map(units)), [[0, 0, 0], [4, 3, 3]]);
}
