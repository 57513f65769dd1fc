//! Late entries for a batch that is partly on hold, or has been collected and sent back.

use super::{
    HOSPITAL, Staff, batch_code, gtin,
    late::as_of_now,
    pack_code,
    prescriptions::{DISPENSE, with},
    region,
    removals::removal,
    units,
};
use serde_json::{Value, json};

/// Enters four tablets from the box `serial` late. Returns whether that raised an alert, and whether the box stays counted.
async fn enter_late(staff: Staff<'_>, serial: &str) -> [bool; 2] {
    let code = pack_code(&gtin(1), "A1", serial);
    let request = json!({ "patient": staff.patient().await, "code": code, "quantity": units(4) });
    let done = staff.post(&as_of_now(staff.node, DISPENSE), request).await;
    [done["warnings"].to_string().contains("unusable-stock"), done["counted"].is_object()]
}

async fn hold(staff: Staff<'_>, reason: &str, line: Value) {
    staff.post("/v1/stock/holds", json!({ "reason": reason, "lines": [line] })).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_hold_that_may_cover_the_dose_blocks_a_late_entry() {
    let part = |packs: u32| json!({ "code": batch_code(&gtin(1), "A1"), "quantity": packs });
    let of_box = |serial| json!({ "code": pack_code(&gtin(1), "A1", serial) });
    for (reason, line, is_blocked) in [
        ("damaged", part(1), false),
        ("damaged", of_box("S2"), false),
        ("damaged", of_box("S1"), true),
        ("temperature", part(1), true),
        ("damaged", part(5), true),
    ] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        staff.buy(&gtin(1), 5, "10").await;
        hold(staff, reason, line.clone()).await;
        staff.buy(&gtin(1), 3, "10").await;
        assert_eq!(enter_late(staff, "S1").await, [is_blocked; 2], "{reason} {line}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_return_of_another_patient_blocks_a_late_entry_only_if_nothing_else_is_left() {
    for (packs, is_blocked) in [(3, false), (1, true)] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        staff.buy(&gtin(1), packs, "10").await;
        let request =
            json!({ "patient": staff.patient().await, "code": batch_code(&gtin(1), "A1"), "quantity": units(8) });
        let given = staff.post(DISPENSE, request).await;
        staff.post("/v1/dispensings/return", json!({ "dispensing": given["id"], "quantity": units(5) })).await;
        assert_eq!(enter_late(staff, "S1").await, [is_blocked; 2], "{packs}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_box_that_stayed_counted_leaves_with_what_is_left_in_it() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.post("/v1/wards", json!({ "name": "ICU" })).await;
    staff.buy(&gtin(1), 9, "10").await;
    hold(staff, "temperature", json!({ "code": batch_code(&gtin(1), "A1"), "quantity": 1 })).await;
    let scanned = |serial| json!([{ "code": pack_code(&gtin(1), "A1", serial), "quantity": 1 }]);
    for (serial, route, field, value) in
        [("S1", "move", "to", "ICU"), ("S2", "write-off", "reason", "Wet"), ("S3", "return", "supplier", "North")]
    {
        assert_eq!(enter_late(staff, serial).await, [true; 2]);
        let booked = staff.post(&format!("/v1/stock/{route}"), json!({ field: value, "lines": scanned(serial) })).await;
        assert_eq!(booked["entries"][0]["units"]["change"], -6, "{route}");
    }
    enter_late(staff, "S4").await;
    staff.post(DISPENSE, json!({ "patient": staff.patient().await, "code": pack_code(&gtin(1), "A1", "S4") })).await;
    staff.refusal("/v1/stock/move", json!({ "to": "ICU", "lines": scanned("S4") })).await;
    assert_eq!(staff.balanced_units(&gtin(1)).await, 56);
}

#[tokio::test(flavor = "multi_thread")]
async fn no_combination_of_holds_keeps_a_late_patient_off_the_recall_list() {
    for held in [&[3][..], &[2, 1], &[1, 1, 1], &[2, 2], &[3, 1]] {
        for (code, count) in
            [(batch_code(&gtin(1), "A1"), 3), (batch_code(&gtin(1), "A1"), 25), (pack_code(&gtin(1), "A1", "S1"), 3)]
        {
            let node = region().await;
            let staff = Staff::of(&node, HOSPITAL);
            staff.buy(&gtin(1), 3, "10").await;
            let path = as_of_now(&node, DISPENSE);
            staff.notice(&gtin(1), "A1").await;
            for packs in held {
                hold(staff, "recall", json!({ "code": batch_code(&gtin(1), "A1"), "quantity": packs })).await;
            }
            let given = staff
                .post(&path, json!({ "patient": staff.patient().await, "code": code, "quantity": units(count) }))
                .await;
            assert_eq!(staff.affected(&gtin(1), "A1").await, [1, 0], "{held:?} {code}");
            assert_eq!(staff.balanced_units(&gtin(1)).await, 30 - count.cast_signed());
            staff.post("/v1/dispensings/undo", json!({ "dispensing": given["id"] })).await;
            assert_eq!(staff.progress(&gtin(1), "A1").await["collection"]["uncollected"], 0, "{held:?} {code}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_box_that_stayed_counted_is_found_where_it_was_last_scanned_and_leaves_once() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let site = staff.post("/v1/wards", json!({ "name": "ICU" })).await["wards"][0]["site"].clone();
    staff.buy(&gtin(1), 9, "10").await;
    let part = |packs: u32| json!({ "code": batch_code(&gtin(1), "A1"), "quantity": packs });
    staff.post("/v1/stock/move", json!({ "to": "ICU", "lines": [part(4)] })).await;
    hold(staff, "temperature", with(part(1), "location", "ICU")).await;
    let [first, second] = ["S1", "S2"].map(|serial| pack_code(&gtin(1), "A1", serial));
    for code in [&first, &second] {
        let request =
            json!({ "patient": staff.patient().await, "code": code, "quantity": units(3), "location": "ICU" });
        staff.post(&as_of_now(&node, DISPENSE), request).await;
    }
    let book = async |route: &str, line: Value| {
        let body =
            if route == "move" { json!({ "lines": [line] }) } else { json!({ "reason": "Wet", "lines": [line] }) };
        let entry = staff.post(&format!("/v1/stock/{route}"), body).await["entries"][0].take();
        (entry["site"] == site, entry["units"]["change"].as_i64().unwrap())
    };
    let whole = json!({ "code": first, "quantity": 1 });
    assert_eq!(book("write-off", json!({ "code": first, "loose_units": 2 })).await, (true, -2));
    assert_eq!(book("move", whole.clone()).await, (true, -5));
    assert_eq!(book("return", whole.clone()).await, (false, -5));
    staff.refusal("/v1/stock/return", json!({ "location": "ICU", "lines": [whole] })).await;
    staff.refusal("/v1/stock/holds", json!({ "reason": "recall", "lines": [{ "code": first }] })).await;
    staff.refusal(DISPENSE, json!({ "patient": staff.patient().await, "code": first, "quantity": units(1) })).await;

    hold(staff, "recall", json!({ "code": second })).await;
    let holds = staff.get("/v1/stock/quarantine").await["holds"].take();
    assert_eq!([&holds[1]["site"], &holds[1]["quantity"]["value"]], [&site, &json!(7)]);
    assert_eq!(book("return", json!({ "code": second, "quantity": 1 })).await, (true, -7));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_paper_that_turns_up_after_the_stock_has_gone_puts_its_patient_on_the_list() {
    for (packs_leave, counted_leaves) in [("return-outside?reason=1", "return"), ("destroy?reason=2", "write-off")] {
        for is_recalled in [true, false] {
            let node = region().await;
            let staff = Staff::of(&node, HOSPITAL);
            staff.buy(&gtin(1), 4, "10").await;
            let [opened, sealed, never_scanned] = ["S1", "S2", "S3"].map(|serial| pack_code(&gtin(1), "A1", serial));
            staff.post("/v1/goods-in", json!({ "lines": [{ "code": sealed }], "prices": [{ "price": "10" }] })).await;
            let paper = async |code: &str, count| json!({ "patient": staff.patient().await, "code": code, "quantity": units(count) });
            staff.post(DISPENSE, paper(&opened, 2).await).await;
            let path = as_of_now(&node, DISPENSE);
            if is_recalled {
                staff.notice(&gtin(1), "A1").await;
            }
            staff.post(&format!("/v1/packs/{packs_leave}"), json!([opened, sealed])).await;
            staff.post(&format!("/v1/stock/{counted_leaves}"), removal(&gtin(1), 3)).await;
            assert_eq!(staff.refusal(&path, paper(&never_scanned, 3).await).await, "request.stock-short");
            staff.refusal(DISPENSE, with(paper(&never_scanned, 3).await, "allow_shortfall", true)).await;
            for (code, is_short) in [(&opened, false), (&sealed, false), (&never_scanned, true)] {
                for _ in 0..2 {
                    staff.post(&path, with(paper(code, 3).await, "allow_shortfall", is_short)).await;
                }
                // No box holds that many.
                staff.refusal(&path, with(paper(code, 5).await, "allow_shortfall", is_short)).await;
            }
            assert_eq!((staff.affected(&gtin(1), "A1").await, staff.balanced_units(&gtin(1)).await), ([7, 0], 0));
            let losses = if counted_leaves == "return" { -18 } else { 30 };
            assert_eq!(staff.amounts().await, format!("0 50 20 {losses} 0 ?"));
        }
    }
}
