//! Packs that were recorded under a wrong size, and other corrections of opened packs around a stocktake.

use super::{
    HOSPITAL, Staff,
    late::as_of_now,
    months::{end_month, wait},
    prescriptions::{DISPENSE, packs, with},
    tablets, trace_code, units,
};
use crate::{jobs::unlimited, stock_balance::fields, test_node::TestNode};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::collections::BTreeSet;

const RETURN: &str = "/v1/dispensings/return";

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
        vec![with(with(with(line, "code", code(1)), "without_serials", true), "quantity", 3)]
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
        assert_eq!(staff.amounts().await, "0 30 2 0 28 4", "{case}");
        assert!(staff.tasks().await.is_empty(), "{case}");
        for (serial, units) in [(1, 16), (2, 20)] {
            assert_eq!(give(staff, DISPENSE, serial, None).await["quantity"]["value"], units, "{case}");
        }
        assert_eq!(staff.balanced_units(&product()).await, 20, "{case}");
        assert_eq!(staff.amounts().await, "0 30 20 0 10 40", "{case}");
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
    assert_eq!(staff.amounts().await, "0 36 10 0 24 20");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pack_that_was_used_up_is_empty_after_its_conversion() {
    for (is_counted, is_held) in [(false, false), (true, false), (false, true)] {
        let node = TestNode::region(&unlimited()).await;
        let staff = Staff::of(&node, HOSPITAL);
        buy(staff, 40, is_counted).await;
        give(staff, DISPENSE, 1, Some(12)).await;
        let last = give(staff, DISPENSE, 1, Some(8)).await;
        if is_held {
            staff.post("/v1/packs/quarantine", json!([code(1)])).await;
        }
        correct_size(staff, 20).await;
        convert(staff).await;
        assert_eq!((staff.balanced_units(&product()).await, staff.amounts().await.as_str()), (40, "0 30 10 0 20 20"));
        staff.refusal(DISPENSE, json!({ "patient": staff.patient().await, "code": code(1), "amount": 1 })).await;
        assert_eq!(staff.get("/v1/packs/opened").await["opened"], json!([]));
        if !is_held {
            wait(&node, 1);
            staff.post("/v1/dispensings/undo", json!({ "dispensing": last["id"], "code": code(1) })).await;
            assert_eq!(
                (staff.balanced_units(&product()).await, staff.amounts().await.as_str()),
                (48, "0 30 6 0 24 12")
            );
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_box_that_has_left_whole_stays_one_box() {
    for (typed, is_counted, is_undone) in
        [10, 40].into_iter().flat_map(|it| [(it, false, false), (it, false, true), (it, true, false), (it, true, true)])
    {
        let case = format!("{typed} {is_counted} {is_undone}");
        let node = TestNode::region(&unlimited()).await;
        let staff = Staff::of(&node, HOSPITAL);
        buy(staff, typed, is_counted).await;
        let given = give(staff, DISPENSE, 1, None).await;
        correct_size(staff, 20).await;
        assert_eq!(staff.amounts().await, "0 30 10 0 20 20", "{case}");
        convert(staff).await;
        give(staff, DISPENSE, 2, Some(4)).await;
        assert_eq!(staff.amounts().await, "0 30 12 0 18 24", "{case}");
        let sales = fields(&staff.get("/v1/sales?from=2020-01-01").await["lines"], &["amount", "is_split"]).to_string();
        assert!(sales.contains(r#"["20.00",false]"#) && sales.contains(r#"["4.00",true]"#), "{case} {sales}");
        wait(&node, 1);
        let path = if is_undone { "/v1/dispensings/undo" } else { RETURN };
        staff.post(path, json!({ "dispensing": given["id"], "code": code(1) })).await;
        assert_eq!(staff.amounts().await, "0 30 2 0 28 4", "{case}");
        assert_eq!(staff.tasks().await.contains(&json!("pack-size-differs")), is_undone, "{case}");
        convert(staff).await;
        assert_eq!((staff.balanced_units(&product()).await, staff.amounts().await.as_str()), (56, "0 30 2 0 28 4"));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_record_of_a_whole_box_states_its_real_units() {
    for (is_counted, has_loose) in [(false, false), (false, true), (true, false), (true, true)] {
        let node = TestNode::region(&unlimited()).await;
        let staff = Staff::of(&node, HOSPITAL);
        buy(staff, 10, is_counted).await;
        let whole = json!({ "patient": staff.patient().await, "code": code(1), "lot": "A1", "quantity": packs(1) });
        let by_batch = json!({ "patient": whole["patient"], "product": product(), "lot": "A1", "quantity": packs(1) });
        staff.post(DISPENSE, if is_counted { by_batch } else { whole }).await;
        if has_loose {
            give(staff, DISPENSE, 2, Some(4)).await;
        }
        for size in [20, 10, 8] {
            correct_size(staff, size).await;
            if has_loose || !is_counted {
                convert(staff).await;
            }
            let list = staff.get(&format!("/v1/recalls/recipients?product={}&lot=A1", product())).await;
            let given = list["recipients"].as_array().unwrap().iter().map(|it| &it["doses"][0]["record"]["quantity"]);
            let units = BTreeSet::from_iter(given.map(|it| it["value"].as_u64().unwrap()));
            assert_eq!(units, has_loose.then_some(4).into_iter().chain([size.into()]).collect(), "{is_counted}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_whole_box_comes_back_in_its_real_units() {
    for (typed, is_counted) in [(10, false), (10, true), (40, false), (40, true)] {
        let node = TestNode::region(&unlimited()).await;
        let staff = Staff::of(&node, HOSPITAL);
        buy(staff, typed, is_counted).await;
        let [first, second] = [give(staff, DISPENSE, 1, None).await, give(staff, DISPENSE, 2, None).await];
        let back = |given: &Value, serial| json!({ "dispensing": given["id"], "code": code(serial) });
        wait(&node, 1);
        staff.post(RETURN, back(&second, 2)).await;
        correct_size(staff, 20).await;
        assert!(staff.tasks().await.contains(&json!("pack-size-differs")));
        convert(staff).await;
        staff.refusal(RETURN, back(&second, 2)).await;
        for (tablets, returned, amounts) in [(10, 10, "0 30 5 0 25 10"), (6, 16, "0 30 2 0 28 4")] {
            let done = staff.post(RETURN, with(back(&first, 1), "quantity", units(tablets))).await;
            assert_eq!([&done["amount"], &done["returned"]], [20, returned], "{typed} {is_counted}");
            assert_eq!(staff.balanced_units(&product()).await, 40 + returned, "{typed} {is_counted}");
            assert_eq!(staff.amounts().await, amounts, "{typed} {is_counted}");
        }
        staff.refusal(RETURN, with(back(&first, 1), "quantity", units(5))).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_count_finds_the_rest_of_a_pack_that_a_wrong_size_has_emptied() {
    for (is_counted, parts) in [(false, &[6, 4][..]), (true, &[6, 4]), (false, &[10]), (true, &[10])] {
        let node = TestNode::region(&unlimited()).await;
        let staff = Staff::of(&node, HOSPITAL);
        buy(staff, 10, is_counted).await;
        for part in parts {
            give(staff, DISPENSE, 1, Some(*part)).await;
        }
        wait(&node, 12 * 24);
        correct_size(staff, 20).await;
        convert(staff).await;
        assert_eq!(staff.amounts().await, "0 30 5 5 20 10");
        count(staff, [10, 20], is_counted).await;
        assert_eq!((staff.balanced_units(&product()).await, staff.amounts().await.as_str()), (50, "0 30 5 0 25 10"));
        assert_eq!(give(staff, DISPENSE, 1, None).await["quantity"]["value"], 10);
        staff.post("/v1/stocktakes", json!({})).await;
        staff.refusal("/v1/stocktakes/2/count", json!({ "opened": [{ "code": code(1), "left": 10 }] })).await;
    }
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
