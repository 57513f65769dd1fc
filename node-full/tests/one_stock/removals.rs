//! Corrections and late entries of write-offs and of returns to the supplier.

use super::{
    HOSPITAL, Staff, batch_code, gtin,
    late::as_of_now,
    months::{end_month, wait},
    prescriptions::{packs, request, with},
    region, tablets,
};
use crate::{jobs::unlimited, stock_balance::fields, test_node::TestNode};
use serde_json::{Value, json};

pub(super) fn removal(product: &str, quantity: u32) -> Value {
    json!({ "reason": "Broken", "lines": [{ "product": product, "lot": "A1", "quantity": quantity }] })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_write_off_or_return_is_reversed_once_and_comes_back_on_hold() {
    for (route, is_counted, usable) in
        [("write-off", false, 70), ("return", false, 70), ("write-off", true, 50), ("return", true, 50)]
    {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        let lines = json!([{ "product": gtin(1), "quantity": 10, "name": "Examplol" }]);
        staff
            .post("/v1/purchase-orders", json!({ "number": "PO-1", "supplier": { "name": "North" }, "lines": lines }))
            .await;
        let line = json!({ "code": batch_code(&gtin(1), "A1"), "quantity": 10, "medicine": tablets("Examplol") });
        staff.post("/v1/goods-in", json!({ "order": "PO-1", "lines": [line], "prices": [{ "price": "10" }] })).await;
        let body = removal(&gtin(1), 3);
        staff
            .post(&format!("/v1/stock/{route}"), if route == "return" { with(body, "order", "PO-1") } else { body })
            .await;
        if is_counted {
            staff.post(&staff.count_packs(&gtin(1), 10).await, json!({ "reason": "Monthly" })).await;
        }
        for quantity in [5, 3].into_iter().filter(|_| is_counted) {
            staff.post("/v1/stock/reverse", json!({ "entry": 2, "quantity": quantity, "reason": "Typo" })).await;
            let order = staff.get("/v1/purchase-orders/PO-1").await;
            assert_eq!(order["lines"][0]["returned"], if route == "return" { quantity } else { 0 });
        }
        staff.post("/v1/stock/reverse", json!({ "entry": 2, "reason": "Wrong line" })).await;
        assert_eq!(staff.tasks().await.contains(&json!("recount")), is_counted);
        for entry in [0, 1, 2, 3, 99] {
            assert_eq!(
                staff.refusal("/v1/stock/reverse", json!({ "entry": entry, "reason": "Again" })).await,
                "request.parameter"
            );
        }
        assert_eq!(
            (staff.amounts().await.as_str(), staff.units(&gtin(1), "usable").await),
            ("0 100 0 0 100 0", usable)
        );
        let order = staff.get("/v1/purchase-orders/PO-1").await;
        assert_eq!(fields(&order["lines"], &["received", "returned"]), json!([[10, 0]]));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_reversed_write_off_covers_the_shortfall_that_it_caused() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.buy(&gtin(1), 10, "10").await;
    staff.post("/v1/stock/write-off", removal(&gtin(1), 10)).await;
    staff
        .post("/v1/dispensings", with(request(&staff.patient().await, &gtin(1), packs(2)), "allow_shortfall", true))
        .await;
    staff.post("/v1/stock/reverse", json!({ "entry": 2, "reason": "Wrong line" })).await;
    assert_eq!(staff.amounts().await, "0 100 20 0 80 ?");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_removal_that_a_count_has_seen_is_booked_once() {
    for (route, amounts) in [("write-off", "0 100 0 20 80 0"), ("return", "0 100 0 0 80 0")] {
        for (typed, is_amended) in [(1, true), (5, true), (1, false), (5, false)] {
            let node = region().await;
            let staff = Staff::of(&node, HOSPITAL);
            staff.buy(&gtin(1), 10, "10").await;
            let path = format!("/v1/stock/{route}");
            staff.post(&path, removal(&gtin(1), typed)).await;
            let late = as_of_now(&node, &path);
            staff.post(&staff.count_packs(&gtin(1), 8).await, json!({ "reason": "Monthly" })).await;
            let request = json!({ "entry": 2, "reason": "Typo", "quantity": is_amended.then_some(2) });
            staff.post("/v1/stock/reverse", request).await;
            if is_amended {
                assert!(staff.tasks().await.is_empty());
                assert_eq!(staff.units(&gtin(1), "usable").await, if typed == 5 { 50 } else { 80 });
            } else {
                staff.post(&late, removal(&gtin(1), 2)).await;
            }
            assert_eq!(staff.amounts().await, amounts, "{route} {typed} {is_amended}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_reversed_removal_leaves_no_amount_whatever_happened_to_the_cost() {
    for (route, quantity) in [("write-off", 4), ("write-off", 10), ("return", 10)] {
        let node = TestNode::region(&unlimited()).await;
        let staff = Staff::of(&node, HOSPITAL);
        let receipt = staff.buy(&gtin(1), 10, "100").await;
        staff.post(&format!("/v1/stock/{route}"), removal(&gtin(1), quantity)).await;
        staff.buy(&gtin(1), 10, "20").await;
        wait(&node, 1);
        staff.amend(&receipt, json!({ "price": "10" })).await;
        end_month(&node);
        staff.post("/v1/stock/reverse", json!({ "entry": 2, "reason": "Wrong line" })).await;
        assert_eq!(staff.amounts().await, "0 300 0 0 300 0");
        assert_eq!(staff.get("/v1/stock/value?from=2020-01-01").await["sum"]["returns"]["amount"], "0.00");
        end_month(&node);
        assert_eq!(staff.get("/v1/stock/value").await["sum"]["opening"]["amount"], "300.00");
    }
}
