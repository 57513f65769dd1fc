//! Packs that were recorded under a wrong size, and other corrections of opened packs around a stocktake.

use super::{
    HOSPITAL, Staff,
    late::as_of_now,
    months::{end_month, wait},
    prescriptions::{DISPENSE, with},
    tablets, trace_code,
};
use crate::{jobs::unlimited, test_node::TestNode};
use medproof_tests::calendar;
use serde_json::{Value, json};

fn product() -> String {
    trace_code(1, 0).0
}

fn code(serial: u32) -> String {
    trace_code(1, serial).1
}

/// Buys three boxes at 10, to be sold at 20, and says that each has `size` tablets.
async fn buy(staff: Staff<'_>, size: u16, is_counted: bool) {
    let medicine = with(tablets("Examplol"), "pack_size", format!("{size} tablets"));
    let line = json!({ "lot": "A1", "expiry": calendar::expiry_date(), "medicine": medicine });
    let lines = if is_counted {
        vec![with(with(line, "product", product()), "quantity", 3)]
    } else {
        Vec::from_iter((1..=3).map(|serial| with(line.clone(), "code", code(serial))))
    };
    staff.post("/v1/goods-in", json!({ "lines": lines, "prices": [{ "price": "10" }] })).await;
    staff.set("/v1/stock/prices", json!({ "product": product(), "price": "20" })).await;
}

async fn give(staff: Staff<'_>, path: &str, serial: u32, amount: Option<u16>) -> Value {
    wait(staff.node, 1);
    let request = json!({ "patient": staff.patient().await, "code": code(serial), "lot": "A1", "amount": amount });
    staff.post(path, request).await
}

async fn correct_size(staff: Staff<'_>, size: u16) {
    let details = staff.get(&format!("/v1/medicines/details?product={}", product())).await["info"].take();
    let details = with(with(details, "product", product()), "pack_size", format!("{size} tablets"));
    staff.post("/v1/medicines/change", details).await;
}

async fn convert(staff: Staff<'_>) {
    wait(staff.node, 1);
    staff.post("/v1/stock/convert", json!({ "product": product(), "lot": "A1", "reason": "Typo" })).await;
}

/// Counts the first box, and two full ones.
async fn count(staff: Staff<'_>, [left, size]: [u16; 2], is_counted: bool) {
    wait(staff.node, 1);
    let number = staff.post("/v1/stocktakes", json!({})).await["number"].take();
    let opened = |serial, left| json!({ "code": code(serial), "left": left });
    let found = if is_counted {
        json!({ "opened": [opened(1, left)], "batches": [{ "product": product(), "lot": "A1", "quantity": 2 }] })
    } else {
        json!({ "opened": [opened(1, left), opened(2, size), opened(3, size)] })
    };
    staff.post(&format!("/v1/stocktakes/{number}/count"), found).await;
    staff.post(&format!("/v1/stocktakes/{number}/approve"), json!({ "reason": "Monthly" })).await;
}

/// Returns the amounts of purchases, losses and closing stock.
async fn amounts(staff: Staff<'_>) -> [String; 3] {
    let all = staff.amounts().await;
    [1, 3, 4].map(|at| all.split(' ').nth(at).unwrap().to_owned())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_conversion_and_a_count_give_the_same_books_in_either_order() {
    for (typed, is_counted, counts_first) in
        [10, 40].into_iter().flat_map(|it| [(it, false, false), (it, false, true), (it, true, false), (it, true, true)])
    {
        let case = format!("{typed} {is_counted} {counts_first}");
        let node = TestNode::region(&unlimited()).await;
        let staff = Staff::of(&node, HOSPITAL);
        buy(staff, typed, is_counted).await;
        give(staff, DISPENSE, 1, Some(4)).await;
        correct_size(staff, 20).await;
        assert!(staff.tasks().await.contains(&json!("pack-size-differs")), "{case}");
        if counts_first {
            count(staff, [16, 20], is_counted).await;
        }
        for _ in 0..2 {
            convert(staff).await;
            assert_eq!(staff.balanced_units(&product()).await, 56, "{case}");
        }
        count(staff, [16, 20], is_counted).await;
        assert_eq!(staff.balanced_units(&product()).await, 56, "{case}");
        assert_eq!(amounts(staff).await, ["30", "0", "28"], "{case}");
        assert!(staff.tasks().await.is_empty(), "{case}");
        for (serial, units) in [(1, 16), (2, 20)] {
            assert_eq!(give(staff, DISPENSE, serial, None).await["quantity"]["value"], units, "{case}");
        }
        assert_eq!(staff.balanced_units(&product()).await, 20, "{case}");
        assert_eq!(amounts(staff).await, ["30", "0", "10"], "{case}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_conversion_keeps_earlier_months_and_reaches_held_packs() {
    let node = TestNode::region(&unlimited()).await;
    let staff = Staff::of(&node, HOSPITAL);
    buy(staff, 10, false).await;
    give(staff, DISPENSE, 3, None).await;
    staff.post("/v1/packs/quarantine", json!([code(2)])).await;
    let (_, report) = end_month(&node);
    let before = staff.get(&report).await["sum"].take();
    let given = give(staff, DISPENSE, 1, Some(4)).await;
    correct_size(staff, 20).await;
    convert(staff).await;
    assert_eq!(staff.get(&report).await["sum"], before);
    staff.post("/v1/dispensings/undo", json!({ "dispensing": given["id"], "code": code(1) })).await;
    assert_eq!([staff.balanced_units(&product()).await, staff.units(&product(), "usable").await], [40, 20]);
    assert_eq!(staff.amounts().await, "0 30 10 0 20 20");
    staff.post("/v1/goods-in/1/correct", json!({ "lines": [{ "line": 1, "price": "12" }], "reason": "Typo" })).await;
    assert_eq!(amounts(staff).await, ["36", "0", "24"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dispensing_that_is_entered_again_after_a_count_leaves_the_pack_as_counted() {
    for (typed, right) in [(2, 5), (5, 2), (2, 9)] {
        let node = TestNode::region(&unlimited()).await;
        let staff = Staff::of(&node, HOSPITAL);
        buy(staff, 10, false).await;
        let wrong = give(staff, DISPENSE, 1, Some(typed)).await;
        let late = as_of_now(&node, DISPENSE);
        wait(&node, 24);
        count(staff, [10 - right, 10], false).await;
        staff.post("/v1/dispensings/undo", json!({ "dispensing": wrong["id"], "code": code(1) })).await;
        assert_eq!(give(staff, &late, 1, Some(right)).await["warnings"], json!(["late-entry"]));
        assert_eq!(staff.balanced_units(&product()).await, i64::from(30 - right));
        assert_eq!(staff.amounts().await, format!("0 30 {right} 0 {} {}", 30 - right, 2 * right));
        assert_eq!(give(staff, DISPENSE, 1, None).await["quantity"]["value"], 10 - right);
    }
}
