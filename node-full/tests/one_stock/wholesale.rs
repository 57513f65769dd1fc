//! The seller's side of a trade: sales to members, and their returns.

use super::{HOSPITAL, OTHER_HOSPITAL, REGULATOR, Staff, gtin, pack_code, region, tablets};
use crate::test_node::TestNode;
use serde_json::{Value, json};

const CASE: &str = "(00)095040000000000011";

/// Buys six packs at 5, the last two of them in a case, and returns their codes.
async fn stock_up(seller: Staff<'_>) -> Vec<String> {
    let codes = Vec::from_iter((0..6).map(|it| pack_code(&gtin(1), "A1", &format!("S{it}"))));
    let line =
        |(at, code)| json!({ "code": code, "medicine": tablets("Examplol"), "case": (at > 3).then_some(&CASE[4..]) });
    let lines: Vec<Value> = codes.iter().enumerate().map(line).collect();
    seller.post("/v1/goods-in", json!({ "lines": lines, "prices": [{ "price": "5" }] })).await;
    codes
}

/// Orders two packs, and ships `codes` under that order.
async fn sell(node: &TestNode, price: &str, codes: Value) {
    let lines = json!([{ "product": gtin(1), "quantity": 2, "price": price }]);
    let order = json!({ "number": format!("PO-{price}"), "supplier": { "member": HOSPITAL }, "currency": "CNY", "lines": lines });
    Staff::of(node, OTHER_HOSPITAL).post("/v1/purchase-orders", order).await;
    Staff::of(node, HOSPITAL).post(&format!("/v1/packs/ship?consignee={OTHER_HOSPITAL}&order=PO-{price}"), codes).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_return_reverses_its_own_sale() {
    let node = region().await;
    let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = stock_up(seller).await;
    sell(&node, "8", json!(codes[..2])).await;
    sell(&node, "9", json!([CASE])).await;
    sell(&node, "20", json!(codes[2..4])).await;
    assert_eq!(seller.amounts().await, "0 30 30 0 0 74");
    seller.buy(&gtin(1), 1, "100").await;
    seller.post("/v1/packs/ship-cancel", json!(codes[2..4])).await;
    assert_eq!(seller.amounts().await, "0 130 20 0 110 34");
    buyer.post("/v1/packs/receive", json!([codes[0], codes[1], CASE])).await;
    buyer.post(&format!("/v1/packs/return?consignee={HOSPITAL}"), json!([codes[0], CASE])).await;
    let receipt = seller.receive(json!([{ "code": codes[0] }, { "code": CASE }])).await;
    assert!(!receipt.to_string().contains("blocked-return"));
    assert_eq!(seller.amounts().await, "0 130 5 0 125 8");
}

#[tokio::test(flavor = "multi_thread")]
async fn recalled_goods_are_received_only_as_a_return_and_stay_blocked() {
    for is_ordered in [false, true] {
        let node = region().await;
        let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
        let codes = stock_up(seller).await;
        let shipped = json!([codes[0], CASE]);
        seller.post(&format!("/v1/packs/ship?consignee={OTHER_HOSPITAL}"), shipped.clone()).await;
        let delivery = json!({ "lines": [{ "code": codes[0] }, { "code": CASE }] });
        if is_ordered {
            let recall = json!({ "product": gtin(1), "lot": "A1", "measure": "recall" });
            Staff::of(&node, REGULATOR).post("/v1/recalls", recall).await;
            buyer.refusal("/v1/goods-in", delivery.clone()).await;
        } else {
            seller.notice(&gtin(1), "A1").await;
        }
        buyer.post(&format!("/v1/packs/return?consignee={HOSPITAL}"), shipped).await;
        assert_eq!(seller.post("/v1/goods-in", delivery).await["warnings"], json!(["blocked-return"]));
        assert_eq!([seller.balanced_units(&gtin(1)).await, seller.units(&gtin(1), "usable").await], [60, 0]);
        assert_eq!(seller.amounts().await, "0 30 0 0 30 0");
    }
}
