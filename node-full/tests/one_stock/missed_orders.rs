//! Packs that neither their shipment nor their receipt puts on their order.

use super::{
    HOSPITAL, MANUFACTURER, OTHER_HOSPITAL, Staff, batch_code, gtin,
    months::end_month,
    outside::make,
    wholesale::{CASE, SHIP, WHOLESALER, goods, order_counted, sell, stock_up},
};
use crate::{
    jobs::unlimited,
    rng::{SeededRng, env_or},
    stock_balance::fields,
    test_node::TestNode,
};
use serde_json::{Value, json};

async fn order(buyer: Staff<'_>, price: u64, packs: u32) {
    let lines = json!([{ "product": gtin(1), "quantity": packs, "price": price.to_string() }]);
    let number = format!("P{price}");
    let order = json!({ "number": number, "supplier": { "member": HOSPITAL }, "currency": "CNY", "lines": lines });
    buyer.post("/v1/purchase-orders", order).await;
}

/// Builds the request that puts a delivery on an order or takes it off: through its goods receipt, or else through a pack.
fn correction(delivery: &Value, price: u64, undo: bool) -> (String, Value) {
    match delivery.as_u64() {
        Some(number) => {
            let order = (!undo).then(|| format!("P{price}"));
            (
                format!("/v1/goods-in/{number}/correct"),
                json!({ "order": order, "without_order": undo, "reason": "Typo" }),
            )
        }
        None => (format!("/v1/purchase-orders/P{price}/assign"), json!({ "codes": [delivery], "undo": undo })),
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_order_and_the_revenue_follow_each_correction_also_after_a_month_close() {
    let mut rng = SeededRng(env_or("MEDPROOF_SEED", 1));
    let mut late = 0;
    let mut priced = 0;
    for round in 0..5 {
        let node = TestNode::region(&unlimited()).await;
        let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
        let codes = stock_up(seller).await;
        order(buyer, 8, 6).await;
        order(buyer, 9, 6).await;
        let items = [json!(codes[..2]), json!(codes[2..4]), json!([CASE])];
        seller
            .post(&format!("/v1/packs/ship?consignee={OTHER_HOSPITAL}"), json!([&codes[..4], &[CASE.into()]].concat()))
            .await;
        let mut deliveries = Vec::new();
        for (at, items) in items.iter().enumerate() {
            deliveries.push(if rng.below(2) == 0 {
                let lines = items.as_array().unwrap().iter().map(|code| json!({ "code": code }));
                buyer.receive(lines.collect()).await["number"].take()
            } else {
                buyer.post("/v1/packs/receive", items.clone()).await;
                json!(codes[2 * at])
            });
        }
        buyer.post("/v1/packs/dispense", json!([codes[0], codes[2]])).await;
        let (mut prices, mut kept, mut closed) = ([0; 3], [2; 3], None);
        for step in 0..20 {
            let at = rng.below(3) as usize;
            if step == 2 * round {
                let (month, path) = end_month(&node);
                seller.post("/v1/stock/value/close", month).await;
                closed = Some((seller.get(&path).await, path));
            } else if rng.below(5) == 0 && kept[at] == 2 {
                let item = json!([if at == 2 { CASE } else { &codes[2 * at + 1] }]);
                buyer.post(&format!("/v1/packs/return?consignee={HOSPITAL}"), item.clone()).await;
                seller.post("/v1/packs/receive", item).await;
                kept[at] = u64::from(at < 2);
            } else {
                let undo = prices[at] > 0;
                let price = if undo { prices[at] } else { 8 + rng.below(2) };
                let (path, request) = correction(&deliveries[at], price, undo);
                buyer.post(&path, request).await;
                prices[at] = if undo { 0 } else { price };
                assert!(node.app.services.send_statements().await);
                late += u32::from(closed.is_some());
            }
            let on_order = |price| (0..3).filter(|at| prices[*at] == price).map(|at| kept[at]).sum::<u64>();
            for staff in [seller, buyer] {
                let order = staff.get("/v1/purchase-orders/P8").await;
                assert_eq!(order["lines"][0]["received"], on_order(8), "{round} {step}");
            }
            let (sold, stock) = (on_order(8) + on_order(9), 6 - kept.iter().sum::<u64>());
            let expected = format!("0 30 {} 0 {} {}", 5 * sold, 5 * stock, 8 * on_order(8) + 9 * on_order(9));
            assert_eq!(seller.amounts().await, expected, "{round} {step}");
            if !prices.contains(&0) {
                let purchases = buyer.get("/v1/stock/value?from=2020-01-01").await["sum"]["purchases"]["amount"].take();
                assert_eq!(purchases, format!("{}.00", 2 * prices.iter().sum::<u64>()), "{round} {step}");
                priced += 1;
            }
        }
        let (report, path) = closed.unwrap();
        assert_eq!(seller.get(&path).await, report);
    }
    assert!(late > 0 && priced > 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_delivery_counts_once_and_only_for_an_order_that_expects_it() {
    let node = TestNode::region(&unlimited()).await;
    let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = stock_up(seller).await;
    sell(&node, "7", json!([codes[0]])).await;
    seller.post(&format!("/v1/packs/ship?consignee={OTHER_HOSPITAL}"), json!([codes[1], codes[2], codes[3]])).await;
    for (price, packs) in [(8, 6), (9, 6), (1, 1)] {
        order(buyer, price, packs).await;
    }
    let refuse = async |code: &str, price, undo| {
        let (path, request) = correction(&json!(code), price, undo);
        buyer.refusal(&path, request).await
    };
    refuse(&codes[1], 8, false).await;
    buyer.post("/v1/packs/receive", json!(codes[..3])).await;
    buyer.receive(json!([{ "code": codes[3] }])).await;
    assert_eq!(refuse(&codes[1], 1, false).await, "request.order.quantity");
    refuse(&codes[1], 8, true).await;
    for _ in 0..2 {
        let (path, request) = correction(&json!(codes[1]), 8, false);
        assert_eq!(fields(&buyer.post(&path, request).await["lines"], &["received"]), json!([[2]]));
    }
    refuse(&codes[2], 9, false).await;
    assert_eq!(seller.amounts().await, "0 30 15 0 10 23");
    assert_eq!(seller.post("/v1/orders/P8/invoices", json!({ "number": "I" })).await["total"], "16.00");
    refuse(&codes[1], 8, true).await;
    let lines = json!([{ "product": gtin(1), "quantity": 2 }]);
    seller.post("/v1/orders/P8/credit-notes", json!({ "number": "C", "lines": lines })).await;
    for (price, undo) in [(8, true), (9, false)] {
        let (path, request) = correction(&json!(codes[1]), price, undo);
        buyer.post(&path, request).await;
    }
    assert_eq!(seller.post("/v1/orders/P9/invoices", json!({ "number": "J" })).await["total"], "18.00");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pack_with_an_order_of_its_own_keeps_its_cost() {
    let node = TestNode::region(&unlimited()).await;
    let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = stock_up(seller).await;
    sell(&node, "7", json!([codes[0]])).await;
    seller.post(&format!("/v1/packs/ship?consignee={OTHER_HOSPITAL}"), json!([codes[1]])).await;
    order(buyer, 9, 1).await;
    let receipt = buyer.receive(json!([{ "code": codes[0] }, { "code": codes[1] }])).await;
    let (path, request) = correction(&receipt["number"], 9, false);
    buyer.post(&path, request).await;
    assert_eq!([seller.amounts().await, buyer.amounts().await], ["0 30 10 0 20 16", "0 16 0 0 16 0"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_delivery_is_split_between_orders_in_any_way() {
    let mut rng = SeededRng(env_or("MEDPROOF_SEED", 1));
    for round in 0..4 {
        let node = TestNode::region(&unlimited()).await;
        let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
        let codes = stock_up(seller).await;
        let items = [&codes[..4], &[CASE.into()]].concat();
        seller.post(&format!("/v1/packs/ship?consignee={OTHER_HOSPITAL}"), json!(items)).await;
        if round % 2 == 0 {
            buyer.post("/v1/packs/receive", json!(items)).await;
        } else {
            buyer.receive(items.iter().map(|code| json!({ "code": code })).collect()).await;
        }
        order(buyer, 8, 3).await;
        order(buyer, 9, 2).await;
        let mut received = [0; 2];
        for item in &items {
            let at = rng.below(2) as usize;
            let path = format!("/v1/purchase-orders/P{}/assign", 8 + at);
            let mut request = json!({ "codes": [item], "only": true });
            received[at] += if item == CASE { 2 } else { 1 };
            if received[at] > 3 - at {
                assert_eq!(buyer.refusal(&path, request.clone()).await, "request.order.quantity");
                request["override_reason"] = "Kept".into();
            }
            assert_eq!(buyer.post(&path, request.clone()).await["lines"][0]["received"], received[at]);
            buyer.refusal(&format!("/v1/purchase-orders/P{}/assign", 9 - at), request).await;
        }
        let amount = 8 * received[0] + 9 * received[1];
        let expected = [format!("0 30 30 0 0 {amount}"), format!("0 {amount} 0 0 {amount} 0")];
        assert_eq!([seller.amounts().await, buyer.amounts().await], expected, "{round}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_surplus_that_has_gone_back_leaves_room_on_the_order() {
    let node = TestNode::region(&unlimited()).await;
    let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = stock_up(seller).await;
    order(buyer, 8, 2).await;
    seller.post(&format!("/v1/packs/ship?consignee={OTHER_HOSPITAL}"), json!(codes[..3])).await;
    buyer.post("/v1/packs/receive", json!(codes[..3])).await;
    buyer.post(&format!("/v1/packs/return?consignee={HOSPITAL}"), json!([codes[2]])).await;
    seller.post("/v1/packs/receive", json!([codes[2]])).await;
    let (path, request) = correction(&json!(codes[0]), 8, false);
    assert_eq!(buyer.post(&path, request).await["status"], "delivered");
    assert_eq!([seller.amounts().await, buyer.amounts().await], ["0 30 10 0 20 16", "0 24 0 0 16 0"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn counted_goods_join_the_packs_that_were_shipped_on_their_order() {
    let node = TestNode::region(&unlimited()).await;
    let [seller, buyer] = order_counted(&node).await;
    let code = super::pack_code(&gtin(1), "B2", "S1");
    seller.receive(json!([{ "code": code }])).await;
    seller.post(&format!("/v1/packs/ship?consignee={OTHER_HOSPITAL}&order=PO-1"), json!([code])).await;
    seller.post(SHIP, goods("A1", 3)).await;
    let lines = json!([{ "code": code }, { "code": batch_code(&gtin(1), "A1"), "quantity": 3 }]);
    let receipt = buyer.post("/v1/goods-in", json!({ "lines": lines, "confirmed": true })).await;
    let path = format!("/v1/goods-in/{}/correct", receipt["number"]);
    for (request, received) in
        [(json!({ "order": "PO-1", "reason": "A" }), 4), (json!({ "without_order": true, "reason": "B" }), 1)]
    {
        buyer.post(&path, request).await;
        assert_eq!(seller.get("/v1/purchase-orders/PO-1").await["lines"][0]["received"], received);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_return_that_skips_the_wholesaler_leaves_the_makers_sale() {
    let node = TestNode::region(&unlimited()).await;
    let [maker, middle, buyer] = [MANUFACTURER, WHOLESALER, HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = make(maker).await;
    let lines = json!([{ "product": gtin(1), "quantity": 2, "price": "6" }]);
    let order = json!({ "number": "W", "supplier": { "member": MANUFACTURER }, "currency": "CNY", "lines": lines });
    middle.post("/v1/purchase-orders", order).await;
    maker.post(&format!("/v1/packs/ship?consignee={WHOLESALER}&order=W"), json!(codes[..2])).await;
    middle.post("/v1/packs/receive", json!(codes[..2])).await;
    let lines = json!([{ "product": gtin(1), "quantity": 1 }]);
    buyer
        .post("/v1/purchase-orders", json!({ "number": "H", "supplier": { "member": WHOLESALER }, "lines": lines }))
        .await;
    middle.post(&format!("/v1/packs/ship?consignee={HOSPITAL}&order=H"), json!([codes[0]])).await;
    buyer.post("/v1/packs/receive", json!([codes[0]])).await;
    for (sender, code, packs) in [(buyer, &codes[0], 2), (middle, &codes[1], 1)] {
        let sent = sender.send(&format!("/v1/packs/return?consignee={MANUFACTURER}"), &json!([code])).await;
        assert_eq!(super::warnings(&sent), if packs == 2 { "returned-past-supplier" } else { "" });
        maker.post("/v1/packs/receive", json!([code])).await;
        assert_eq!(maker.get("/v1/purchase-orders/W").await["lines"][0]["received"], packs);
        assert_eq!(maker.get("/v1/stock/value").await["sum"]["revenue"]["amount"], format!("{}.00", 6 * packs));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn one_receipt_of_several_returns_reverses_each_sale_once() {
    let mut rng = SeededRng(env_or("MEDPROOF_SEED", 1));
    for round in 0..6 {
        let node = TestNode::region(&unlimited()).await;
        let [seller, buyer, third] = [HOSPITAL, OTHER_HOSPITAL, WHOLESALER].map(|it| Staff::of(&node, it));
        let items = [&stock_up(seller).await[..4], &[CASE.into()]].concat();
        let mut revenue = 0;
        for (price, item) in (1..).zip(&items) {
            sell(&node, &price.to_string(), json!([item])).await;
            buyer.post("/v1/packs/receive", json!([item])).await;
            let mut holder = buyer;
            if rng.below(3) == 0 {
                buyer.post(&format!("/v1/packs/ship?consignee={WHOLESALER}"), json!([item])).await;
                third.post("/v1/packs/receive", json!([item])).await;
                holder = third;
                revenue += if item == CASE { 2 * price } else { price };
            }
            if rng.below(2) == 0 {
                holder.post("/v1/packs/quarantine", json!([item])).await;
            }
            holder.post(&format!("/v1/packs/return?consignee={HOSPITAL}"), json!([item])).await;
        }
        seller.send("/v1/packs/receive", &json!(items)).await;
        let amounts = seller.amounts().await;
        assert!(amounts.ends_with(&format!(" 0 30 {revenue}")), "{round}: {amounts}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pack_that_a_customer_has_returned_still_finds_its_own_delivery() {
    let node = TestNode::region(&unlimited()).await;
    let [seller, buyer, third] = [HOSPITAL, OTHER_HOSPITAL, WHOLESALER].map(|it| Staff::of(&node, it));
    let pack = json!([stock_up(seller).await[0]]);
    for (from, action, to) in [(seller, "ship", buyer), (buyer, "ship", third), (third, "return", buyer)] {
        from.post(&format!("/v1/packs/{action}?consignee={}", to.member), pack.clone()).await;
        to.post("/v1/packs/receive", pack.clone()).await;
    }
    order(buyer, 8, 1).await;
    let assigned = buyer.post("/v1/purchase-orders/P8/assign", json!({ "codes": pack, "only": true })).await;
    assert_eq!(assigned["status"], "delivered");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_counted_return_is_not_left_behind_when_its_receipt_finds_its_order() {
    let node = TestNode::region(&unlimited()).await;
    let [seller, buyer] = order_counted(&node).await;
    let unnamed = |packs| json!({ "supplier": "Seller", "lines": goods("A1", packs)["lines"] });
    let mut delivery = unnamed(10);
    delivery["confirmed"] = true.into();
    let path = format!("/v1/goods-in/{}/correct", buyer.post("/v1/goods-in", delivery).await["number"]);
    seller.post(SHIP, goods("A1", 10)).await;
    let entry = buyer.post("/v1/stock/return", unnamed(4)).await["entries"][0]["number"].take();
    let request = json!({ "order": "PO-1", "reason": "Forgot" });
    assert!(buyer.send(&path, &request).await.text().contains(&format!("stock reverse {entry}`")));
    buyer.post("/v1/stock/reverse", json!({ "entry": entry, "reason": "Typo" })).await;
    buyer.post(&path, request).await;
    buyer.post("/v1/stock/return", goods("A1", 4)).await;
    assert_eq!(
        fields(&seller.get("/v1/purchase-orders/PO-1").await["lines"], &["received", "returned"]),
        json!([[6, 4]])
    );
}
