//! The seller's side of a trade: sales to members, and their returns.

use super::{
    HOSPITAL, OTHER_HOSPITAL, REGULATOR, Staff, batch_code, counts::on_hand_and_usable, gtin, pack_code,
    prescriptions::with, region, tablets, warnings,
};
use crate::{stock_balance::fields, test_node::TestNode};
use medproof_basics::clock::format_time;
use medproof_core::header::UnixMillis;
use medproof_pharmacy::workflows::dispensing::service::counted;
use serde_json::{Value, json};

pub(super) const WHOLESALER: u32 = 9;
pub(super) const CASE: &str = "(00)095040000000000011";

/// Buys six packs at 5, the last two of them in a case, and returns their codes.
pub(super) async fn stock_up(seller: Staff<'_>) -> Vec<String> {
    let codes = Vec::from_iter((0..6).map(|it| pack_code(&gtin(1), "A1", &format!("S{it}"))));
    let line =
        |(at, code)| json!({ "code": code, "medicine": tablets("Examplol"), "case": (at > 3).then_some(&CASE[4..]) });
    let lines: Vec<Value> = codes.iter().enumerate().map(line).collect();
    seller.post("/v1/goods-in", json!({ "lines": lines, "prices": [{ "price": "5" }] })).await;
    codes
}

/// Orders two packs, and ships `codes` under that order.
pub(super) async fn sell(node: &TestNode, price: &str, codes: Value) {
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
async fn one_delivery_for_several_orders_has_the_cost_of_each() {
    let node = region().await;
    let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let mut codes = stock_up(seller).await[..3].to_vec();
    codes.push(pack_code(&gtin(1), "B2", "T1"));
    seller.receive(json!([{ "code": codes[3] }])).await;
    for (price, shipped) in [("8", &codes[..2]), ("9", &codes[2..3]), ("20", &codes[3..])] {
        sell(&node, price, json!(shipped)).await;
    }
    buyer.receive(codes.iter().map(|code| json!({ "code": code })).collect()).await;
    assert_eq!(buyer.amounts().await, "0 45 0 0 45 0");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_cost_fills_in_only_the_packs_without_an_order() {
    for together in [1, 3] {
        let node = region().await;
        let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
        let codes = stock_up(seller).await;
        sell(&node, "8", json!(codes[..2])).await;
        seller.post(&format!("/v1/packs/ship?consignee={OTHER_HOSPITAL}"), json!([codes[2]])).await;
        for delivery in codes[..3].chunks(together) {
            buyer.receive(delivery.iter().map(|code| json!({ "code": code })).collect()).await;
        }
        buyer.set("/v1/stock/costs", json!({ "product": gtin(1), "price": "50" })).await;
        assert_eq!(buyer.amounts().await, "0 66 0 0 66 0");
    }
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

#[tokio::test(flavor = "multi_thread")]
async fn packs_that_the_buyer_doubts_are_quarantined_at_the_seller() {
    for (reason, is_held, usable) in [(5, false, 60), (6, false, 40), (5, true, 40)] {
        let node = region().await;
        let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
        stock_up(seller).await;
        sell(&node, "8", json!([CASE])).await;
        buyer.receive(json!([{ "code": CASE }])).await;
        assert_eq!(buyer.amounts().await, "0 16 0 0 16 0");
        if is_held {
            buyer.post("/v1/stock/holds", json!({ "reason": "quality", "lines": [{ "product": gtin(1) }] })).await;
        }
        buyer.post(&format!("/v1/packs/return?consignee={HOSPITAL}&reason={reason}"), json!([CASE])).await;
        assert_eq!(incoming(seller).await, json!([["A1", 0, 2]]));
        seller.post("/v1/packs/receive", json!([CASE])).await;
        assert_eq!((on_hand_and_usable(seller).await, incoming(seller).await), ([60, usable], json!([])));
    }
}

pub(super) const SHIP: &str = "/v1/stock/ship";
pub(super) const TAKE_BACK: &str = "/v1/stock/customer-return";

/// Gives the seller 20 counted packs at a cost of 5, and orders 10 of them at 8.
pub(super) async fn order_counted(node: &TestNode) -> [Staff<'_>; 2] {
    let both @ [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(node, it));
    let lines = json!([{ "product": gtin(1), "name": "Examplol", "quantity": 10, "price": "8" }]);
    let order = json!({ "number": "PO-1", "supplier": { "member": HOSPITAL }, "currency": "CNY", "lines": lines });
    buyer.post("/v1/purchase-orders", order).await;
    seller.buy(&gtin(1), 20, "5").await;
    both
}

pub(super) fn goods(lot: &str, quantity: u32) -> Value {
    json!({ "order": "PO-1", "lines": [{ "code": batch_code(&gtin(1), lot), "quantity": quantity }] })
}

pub(super) async fn incoming(staff: Staff<'_>) -> Value {
    fields(&staff.get("/v1/stock/shipments").await["batches"], &["lot", "in_transit", "returning"])
}

#[tokio::test(flavor = "multi_thread")]
async fn counted_goods_are_sold_returned_and_corrected() {
    let node = region().await;
    let [seller, buyer] = order_counted(&node).await;
    let correct = async |booked: Value, quantity: u32| {
        let request = json!({ "entry": booked["entries"][0]["number"], "quantity": quantity, "reason": "Typo" });
        seller.post("/v1/stock/reverse", request).await
    };
    assert_eq!(seller.refusal(SHIP, goods("A1", 11)).await, "request.order.quantity");
    correct(seller.post(SHIP, goods("A1", 10)).await, 8).await;
    assert_eq!(incoming(buyer).await, json!([["A1", 8, 0]]));
    for wrong in [goods("A7", 8), with(goods("A1", 8), "order", Value::Null)] {
        assert_eq!(buyer.send("/v1/goods-in", &wrong).await.json()["is_confirmable"], true);
    }
    buyer.post("/v1/goods-in", with(goods("A1", 10), "confirmed", true)).await;
    seller.post(SHIP, goods("A1", 2)).await;
    assert_eq!([seller.amounts().await, buyer.amounts().await], ["0 100 50 0 50 80", "0 80 0 0 80 0"]);
    seller.buy(&gtin(1), 1, "50").await;
    buyer.post("/v1/stock/return", with(goods("A1", 3), "order", Value::Null)).await;
    assert_eq!([incoming(seller).await, incoming(buyer).await], [json!([["A1", 0, 3]]), json!([])]);
    seller.refusal(TAKE_BACK, goods("A1", 11)).await;
    seller.refusal(TAKE_BACK, goods("A1", 5)).await;
    correct(seller.post(TAKE_BACK, with(goods("A1", 5), "confirmed", true)).await, 3).await;
    assert_eq!((on_hand_and_usable(seller).await, incoming(seller).await), ([140, 90], json!([])));
    assert!(seller.amounts().await.ends_with(" 56"));
}

#[tokio::test(flavor = "multi_thread")]
async fn blocked_goods_are_not_shipped_and_a_recall_counts_those_on_the_road() {
    let node = region().await;
    let [seller, buyer] = order_counted(&node).await;
    seller.post("/v1/stock/holds", json!({ "reason": "damaged", "lines": goods("A1", 15)["lines"] })).await;
    assert_eq!(seller.refusal(SHIP, goods("A1", 6)).await, "node.stock.held");
    seller.post(SHIP, goods("A1", 4)).await;
    Staff::of(&node, REGULATOR)
        .post("/v1/recalls", json!({ "product": gtin(1), "lot": "A1", "measure": "recall" }))
        .await;
    assert_eq!(seller.refusal(SHIP, with(goods("A1", 1), "reason", "Urgent")).await, "rules.state.recalled-lot");
    buyer.refusal("/v1/goods-in", goods("A1", 4)).await;
    let counts =
        async || fields(&json!([seller.progress(&gtin(1), "A1").await["collection"]]), &["uncollected", "collected"]);
    assert_eq!(counts().await, json!([[5, 15]]));
    seller.post(TAKE_BACK, goods("A1", 4)).await;
    assert_eq!([counts().await, incoming(buyer).await], [json!([[1, 19]]), json!([])]);
    assert_eq!(seller.amounts().await, "0 100 0 0 100 0");
}

#[tokio::test(flavor = "multi_thread")]
async fn one_shipped_batch_is_not_received_as_the_other() {
    let node = region().await;
    let [seller, buyer] = order_counted(&node).await;
    seller.receive(goods("B2", 4)["lines"].take()).await;
    for (lot, packs) in [("A1", 6), ("B2", 4)] {
        seller.post(SHIP, goods(lot, packs)).await;
    }
    buyer.refusal("/v1/goods-in", goods("A1", 10)).await;
    buyer.post("/v1/goods-in", goods("A1", 6)).await;
    buyer.refusal("/v1/goods-in", goods("A1", 4)).await;
    let code = pack_code(&gtin(1), "B2", "S1");
    buyer.post("/v1/goods-in", json!({ "order": "PO-1", "lines": [{ "code": code }] })).await;
    assert_eq!(incoming(buyer).await, json!([["B2", 3, 0]]));
    assert!(
        buyer
            .send(&format!("/v1/packs/return?consignee={HOSPITAL}"), &json!([code]))
            .await
            .text()
            .contains("return-outside")
    );
    buyer.post("/v1/packs/return-outside", json!([code])).await;
    assert_eq!(incoming(seller).await, json!([["B2", 3, 1]]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_credit_note_takes_returned_packs_off_the_invoices() {
    let node = region().await;
    let [seller, buyer] = order_counted(&node).await;
    let [invoices, credits] = ["invoices", "credit-notes"].map(|it| format!("/v1/orders/PO-1/{it}"));
    let numbered = |number: &str| json!({ "number": number });
    let lines =
        |quantity: u32, price: Option<&str>| json!([{ "product": gtin(1), "quantity": quantity, "price": price }]);
    seller.post(SHIP, goods("A1", 10)).await;
    buyer.post("/v1/goods-in", goods("A1", 10)).await;
    seller.post(&invoices, with(numbered("I-0"), "lines", lines(4, Some("80")))).await;
    assert_eq!(seller.post(&invoices, numbered("I-1")).await["total"], "48.00");
    assert_eq!(seller.refusal(&credits, numbered("C-0")).await, "request.order.step");
    seller.refusal(&credits, with(numbered("C-0"), "lines", lines(5, Some("80")))).await;
    assert_eq!(seller.post(&credits, with(numbered("C-0"), "lines", lines(4, Some("80")))).await["total"], "320.00");
    assert_eq!(seller.post(&invoices, numbered("I-2")).await["total"], "32.00");

    buyer.post("/v1/stock/return", goods("A1", 5)).await;
    buyer.refusal(&credits, numbered("C-1")).await;
    seller.refusal(&credits, numbered("i-1")).await;
    assert_eq!(seller.refusal(&credits, numbered("C-1")).await, "request.order.step");
    for (number, packs, total) in [("C-1", 1, "8.00"), ("C-2", 4, "32.00")] {
        seller.post(TAKE_BACK, goods("A1", packs)).await;
        assert_eq!(seller.post(&credits, numbered(number)).await["total"], total);
    }
    seller.post(SHIP, goods("A1", 5)).await;
    assert_eq!(seller.post(&invoices, numbered("I-3")).await["total"], "40.00");
    let net = fields(&buyer.get(&credits).await["net_invoices"], &["number", "total"]);
    assert_eq!(net, json!([["I-1", "40.00"], ["I-3", "40.00"]]));
    assert_eq!(buyer.get(&invoices).await["invoices"].as_array().unwrap().len(), 4);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_sellers_contracts_check_counted_shipments_and_those_out_of_the_network() {
    let node = region().await;
    let [seller, _] = order_counted(&node).await;
    let parameters = json!({ "products": [gtin(1)], "max_packs": 1 });
    let codes = stock_up(seller).await;
    seller.post("/v1/contracts", json!({ "code": "controlled-limit", "parameters": parameters })).await;
    assert_eq!(seller.refusal(SHIP, goods("A1", 2)).await, "rules.contract.refused");
    seller.post(SHIP, goods("A1", 1)).await;
    assert_eq!(seller.refusal("/v1/packs/ship-outside", json!([CASE])).await, "rules.contract.refused");
    seller.post("/v1/packs/ship-outside", json!([codes[0]])).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_faulty_return_that_a_document_receives_is_quarantined_too() {
    let node = region().await;
    let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = stock_up(seller).await;
    sell(&node, "8", json!([codes[0]])).await;
    buyer.post(&format!("/v1/packs/return?consignee={HOSPITAL}&reason=6"), json!([codes[0]])).await;
    let event = json!({
        "@context": "https://ref.gs1.org/standards/epcis/epcis-context.jsonld", "type": "ObjectEvent", "action": "OBSERVE",
        "eventTime": format_time(UnixMillis(node.now_ms())), "eventTimeZoneOffset": "+00:00", "bizStep": "receiving",
        "epcList": [format!("https://id.gs1.org/01/{}/21/S0", gtin(1))],
    });
    seller.post("/epcis/events", event).await;
    let onward = format!("/v1/packs/ship?consignee={OTHER_HOSPITAL}");
    assert_eq!(seller.refusal(&onward, json!([codes[0]])).await, "node.stock.held");
    assert_eq!(on_hand_and_usable(seller).await, [60, 50]);
    node.app.services.resume_jobs().await;
    assert_eq!(on_hand_and_usable(seller).await, [60, 50]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_opened_return_reverses_only_its_units_of_its_own_sale() {
    let node = region().await;
    let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = stock_up(seller).await;
    sell(&node, "10", json!([codes[0]])).await;
    sell(&node, "20", json!([codes[1]])).await;
    buyer.post("/v1/packs/receive", json!(codes[..2])).await;
    buyer
        .post(
            "/v1/packs/dispense-partly",
            json!([{ "code": codes[0], "amount": 8 }, { "code": codes[1], "amount": 5 }]),
        )
        .await;
    buyer.post(&format!("/v1/packs/return?consignee={HOSPITAL}"), json!(codes[..2])).await;
    assert!(seller.amounts().await.ends_with(" 18"), "{}", seller.amounts().await);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wholesalers_notice_blocks_its_stock_and_warns_its_customers() {
    let node = region().await;
    let [wholesaler, hospital] = [WHOLESALER, HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = stock_up(wholesaler).await;
    wholesaler.post(&format!("/v1/packs/ship?consignee={HOSPITAL}"), json!([codes[0]])).await;
    hospital.post("/v1/packs/receive", json!([codes[0]])).await;
    let notice = wholesaler.notice(&gtin(1), "A1").await;
    assert_eq!(on_hand_and_usable(wholesaler).await, [50, 0]);
    assert_eq!(hospital.verdict(&codes[0], "dispenser").await["overall"], "warn");
    wholesaler
        .post(&format!("/v1/recalls/notices/{}/lift", notice["id"].as_str().unwrap()), json!({ "reason": "Cleared" }))
        .await;
    assert_eq!(on_hand_and_usable(wholesaler).await, [50, 50]);
    assert_eq!(hospital.verdict(&codes[0], "dispenser").await["overall"], "ok");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_report_reaches_a_customer_whose_goods_were_on_the_road() {
    let node = region().await;
    let [seller, buyer] = order_counted(&node).await;
    seller.post(SHIP, goods("A1", 10)).await;
    seller.notice(&gtin(1), "A1").await;
    assert_eq!(buyer.post("/v1/goods-in", goods("A1", 10)).await["warnings"], json!(["recall-reported"]));
    assert!(!buyer.alerts("node.recall-reported").await.is_empty());
    let paper = json!({ "patient": buyer.patient().await, "code": batch_code(&gtin(1), "A1"), "amount": 1 });
    assert_eq!(buyer.post("/v1/dispensings", paper).await["warnings"], json!(["recall-reported"]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_receipt_that_came_before_its_shipment_is_put_on_its_order() {
    let node = region().await;
    let [seller, buyer] = order_counted(&node).await;
    let mut delivery = with(goods("A1", 9), "order", Value::Null);
    delivery["lines"].as_array_mut().unwrap().push(json!({ "code": pack_code(&gtin(1), "A1", "S1") }));
    buyer.post("/v1/goods-in", delivery).await;
    seller.post(SHIP, goods("A1", 10)).await;
    let has_task = async || buyer.tasks().await.iter().any(|kind| kind == "receipt-without-order");
    let correct = async |body: Value| buyer.post("/v1/goods-in/1/correct", body).await;
    for _ in 0..2 {
        assert_eq!((incoming(buyer).await, has_task().await), (json!([["A1", 10, 0]]), true));
        correct(json!({ "order": "PO-1", "reason": "Forgotten" })).await;
        assert_eq!((incoming(buyer).await, has_task().await), (json!([]), false));
        assert_eq!(seller.get("/v1/purchase-orders/PO-1").await["status"], "delivered");
        assert_eq!(buyer.amounts().await, "0 80 0 0 80 0");
        correct(json!({ "without_order": true, "reason": "Wrong order" })).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn goods_whose_batch_is_in_dispute_stay_in_the_recall_of_the_sellers_batch() {
    for is_seller_wrong in [true, false] {
        let node = region().await;
        let [seller, buyer] = order_counted(&node).await;
        buyer.post("/v1/goods-in", goods("B2", 10)).await;
        let paper = json!({ "patient": buyer.patient().await, "code": batch_code(&gtin(1), "B2"), "amount": 1 });
        buyer.post("/v1/dispensings", paper).await;
        let shipment = seller.post(SHIP, goods("A1", 10)).await;
        Staff::of(&node, REGULATOR)
            .post("/v1/recalls", json!({ "product": gtin(1), "lot": "A1", "measure": "recall" }))
            .await;
        let compare = async || {
            let services = &node.app.services;
            assert!(services.send_statements().await);
            incoming(buyer).await;
            services.resume_jobs().await;
            counted::catch_up(&node.node, &services.records).unwrap();
        };
        compare().await;
        assert_eq!(buyer.affected(&gtin(1), "A1").await, [0, 1]);
        let is_disputed =
            async || [seller.tasks().await, buyer.tasks().await].map(|it| it.contains(&json!("batch-disputed")));
        assert_eq!((is_disputed().await, on_hand_and_usable(buyer).await), ([true; 2], [90, 0]));
        assert_eq!(seller.progress(&gtin(1), "A1").await["without_serials"]["in_transit"], 10);
        if is_seller_wrong {
            seller
                .post("/v1/stock/reverse", json!({ "entry": shipment["entries"][0]["number"], "reason": "Typo" }))
                .await;
            compare().await;
            assert_eq!(on_hand_and_usable(buyer).await, [90, 90]);
        } else {
            buyer.amend(&json!({ "number": 1 }), json!({ "lot": "A1" })).await;
            assert_eq!((buyer.affected(&gtin(1), "A1").await, on_hand_and_usable(buyer).await), ([1, 0], [90, 0]));
        }
        assert_eq!(is_disputed().await, [false; 2]);
        assert_eq!(seller.progress(&gtin(1), "A1").await["without_serials"]["in_transit"], 0);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_opened_pack_that_is_returned_for_a_fault_is_quarantined() {
    for (reason, usable) in [(5, 56), (6, 50)] {
        let node = region().await;
        let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
        let codes = stock_up(seller).await;
        sell(&node, "8", json!([codes[0]])).await;
        buyer.post("/v1/packs/receive", json!([codes[0]])).await;
        buyer.post("/v1/packs/dispense-partly", json!([{ "code": codes[0], "amount": 4 }])).await;
        buyer.post(&format!("/v1/packs/return?consignee={HOSPITAL}&reason={reason}"), json!([codes[0]])).await;
        let paper = json!({ "patient": seller.patient().await, "code": codes[0], "amount": 1 });
        if usable == 50 {
            assert_eq!(seller.refusal("/v1/dispensings", paper).await, "node.stock.held");
        }
        node.app.services.resume_jobs().await;
        assert_eq!(on_hand_and_usable(seller).await, [56, usable]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_disputed_batch_is_blocked_before_any_background_work() {
    for is_shipped_first in [false, true] {
        let node = region().await;
        let [seller, buyer] = order_counted(&node).await;
        let patient = buyer.patient().await;
        let mut steps =
            [(seller, SHIP, goods("A1", 10)), (buyer, "/v1/goods-in", with(goods("B2", 10), "confirmed", true))];
        steps.rotate_right((!is_shipped_first).into());
        for (staff, path, body) in steps {
            staff.post(path, body).await;
        }
        let recall = json!({ "product": gtin(1), "lot": "A1", "measure": "recall" });
        Staff::of(&node, REGULATOR).post("/v1/recalls", recall).await;
        let paper = json!({ "patient": patient, "code": batch_code(&gtin(1), "B2"), "amount": 1 });
        assert_eq!(buyer.refusal("/v1/dispensings", paper).await, "node.stock.held");
        let done = buyer.send("/v1/recalls/complete", &json!({ "product": gtin(1), "lot": "A1" })).await;
        assert_eq!(done.json()["is_confirmable"], true);
        assert_eq!(buyer.progress(&gtin(1), "A1").await["disputed_lots"], json!(["B2"]));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_return_that_is_taken_back_as_another_batch_stays_in_its_recall() {
    let node = region().await;
    let [seller, buyer] = order_counted(&node).await;
    seller.receive(goods("B2", 7)["lines"].take()).await;
    for (lot, packs) in [("A1", 4), ("B2", 5)] {
        seller.post(SHIP, goods(lot, packs)).await;
        buyer.post("/v1/goods-in", goods(lot, packs)).await;
    }
    let recall = json!({ "product": gtin(1), "lot": "A1", "measure": "recall" });
    Staff::of(&node, REGULATOR).post("/v1/recalls", recall).await;
    buyer.post("/v1/stock/return", goods("A1", 4)).await;
    assert_eq!(seller.send(TAKE_BACK, &goods("B2", 4)).await.json()["is_confirmable"], true);
    let wrong = seller.post(TAKE_BACK, with(goods("B2", 4), "confirmed", true)).await;
    let state = async || {
        let tasks = [seller.tasks().await, buyer.tasks().await].map(|it| it.contains(&json!("batch-disputed")));
        (tasks, seller.progress(&gtin(1), "A1").await["without_serials"]["in_transit"].take())
    };
    assert_eq!(state().await, ([true; 2], json!(4)));
    assert_eq!(seller.refusal(SHIP, goods("B2", 1)).await, "node.stock.held");
    seller.post("/v1/stock/reverse", json!({ "entry": wrong["entries"][0]["number"], "reason": "Typo" })).await;
    seller.post(TAKE_BACK, goods("A1", 4)).await;
    assert_eq!(state().await, ([false; 2], json!(0)));
    seller.post(SHIP, goods("B2", 1)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_opened_pack_arrives_with_its_return() {
    let node = region().await;
    let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = stock_up(seller).await;
    sell(&node, "8", json!(codes[..2])).await;
    buyer.post("/v1/packs/receive", json!(codes[..2])).await;
    buyer.post("/v1/dispensings", json!({ "patient": buyer.patient().await, "code": codes[0], "amount": 3 })).await;
    buyer.post(&format!("/v1/packs/return?consignee={HOSPITAL}"), json!(codes[..2])).await;
    assert_eq!(incoming(seller).await, json!([["A1", 0, 1]]));
    seller.post("/v1/packs/receive", json!([codes[1]])).await;
    seller.post("/v1/packs/return-outside", json!(codes[..2])).await;
    assert_eq!(incoming(seller).await, json!([]));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_opened_counted_pack_is_on_the_road_until_its_seller_has_it() {
    for order in [json!("PO-1"), Value::Null] {
        let node = region().await;
        let [seller, buyer] = order_counted(&node).await;
        let code = batch_code(&gtin(1), "A1");
        let part = |quantity: u32, loose: u32| json!({ "order": "PO-1", "lines": [{ "code": code, "quantity": quantity, "loose_units": loose }] });
        seller.refusal(SHIP, part(9, 6)).await;
        seller.post(SHIP, goods("A1", 10)).await;
        buyer.post("/v1/goods-in", goods("A1", 9)).await;
        let returned = buyer.post("/v1/stock/return", with(part(8, 2), "order", order)).await;
        assert_eq!(incoming(seller).await, json!([["A1", 1, 9]]));
        let entry = &returned["entries"][0]["number"];
        buyer
            .post("/v1/stock/reverse", json!({ "entry": entry, "quantity": 8, "loose_units": 6, "reason": "Typo" }))
            .await;
        seller.post(TAKE_BACK, goods("A1", 8)).await;
        assert_eq!(incoming(seller).await, json!([["A1", 1, 1]]));
        seller.post(TAKE_BACK, part(0, 6)).await;
        assert_eq!([incoming(seller).await, incoming(buyer).await], [json!([]), json!([["A1", 1, 0]])]);
        assert_eq!([seller.balanced_units(&gtin(1)).await, buyer.balanced_units(&gtin(1)).await], [186, 4]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn goods_that_the_other_party_has_booked_are_not_reversed() {
    let node = region().await;
    let [seller, buyer] = order_counted(&node).await;
    let reversal = |booked: Value| json!({ "entry": booked["entries"][0]["number"], "reason": "Typo" });
    let comparison = async || seller.get("/v1/purchase-orders").await["orders"][0]["comparison"].take();
    let shipment = reversal(seller.post(SHIP, goods("A1", 8)).await);
    assert!(buyer.send("/v1/goods-in", &goods("A1", 9)).await.text().contains("Still on their way: 8"));
    buyer.post("/v1/goods-in", with(goods("A1", 9), "confirmed", true)).await;
    assert_eq!(comparison().await, "differs");
    seller.post(SHIP, goods("A1", 1)).await;
    assert!(seller.send("/v1/stock/reverse", &shipment).await.text().contains("buyer has received"));
    let sent_back = reversal(buyer.post("/v1/stock/return", goods("A1", 3)).await);
    let taken_back = reversal(seller.post(TAKE_BACK, goods("A1", 3)).await);
    assert!(buyer.send("/v1/stock/reverse", &sent_back).await.text().contains("supplier has taken"));
    seller.post("/v1/stock/reverse", taken_back).await;
    buyer.post("/v1/stock/reverse", sent_back).await;
    assert_eq!([seller.balanced_units(&gtin(1)).await, buyer.balanced_units(&gtin(1)).await], [110, 90]);
    assert_eq!(comparison().await, "matches");
}

#[tokio::test(flavor = "multi_thread")]
async fn packs_are_received_only_on_the_order_that_they_were_shipped_on() {
    let node = region().await;
    let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = stock_up(seller).await;
    sell(&node, "8", json!(codes[..1])).await;
    sell(&node, "9", json!(codes[1..2])).await;
    let delivery = |order| json!({ "order": order, "lines": [{ "code": codes[1] }] });
    for (path, body) in
        [("/v1/goods-in", delivery("PO-8")), ("/v1/packs/receive?order=PO-8&override=Anyway", json!(codes[1..2]))]
    {
        assert!(buyer.send(path, &body).await.text().contains("shipped on the order PO-9"), "{path}");
    }
    assert_eq!(buyer.post("/v1/goods-in", delivery("PO-9")).await["number"], 1);
    assert_eq!(buyer.amounts().await, "0 9 0 0 9 0");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_receipt_that_moves_to_another_order_takes_its_price_and_its_returns() {
    let node = region().await;
    let [seller, buyer] = order_counted(&node).await;
    let lines = json!([{ "product": gtin(1), "quantity": 10, "price": "9" }]);
    let order = json!({ "number": "PO-2", "supplier": { "member": HOSPITAL }, "currency": "CNY", "lines": lines });
    buyer.post("/v1/purchase-orders", order).await;
    seller.post(SHIP, goods("A1", 10)).await;
    buyer.post("/v1/goods-in", with(with(goods("A1", 10), "order", "PO-2"), "confirmed", true)).await;
    buyer.post("/v1/goods-in/1/correct", json!({ "without_order": true, "order": "PO-1", "reason": "Typo" })).await;
    assert_eq!(buyer.amounts().await, "0 80 0 0 80 0");
    buyer.refusal("/v1/stock/return", with(goods("A1", 1), "order", "PO-2")).await;
    buyer.post("/v1/stock/return", goods("A1", 1)).await;
    buyer.post("/v1/stock/return", with(goods("A1", 2), "order", Value::Null)).await;
    assert_eq!(
        fields(&seller.get("/v1/stock/shipments").await["batches"], &["number", "returning"]),
        json!([["PO-1", 3]])
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_delivery_beyond_its_order_is_refused_as_a_whole_although_it_names_none() {
    for is_cancelled in [false, true] {
        let node = region().await;
        let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
        let codes = stock_up(seller).await;
        sell(&node, "8", json!(codes[..2])).await;
        if is_cancelled {
            sell(&node, "9", json!([codes[2]])).await;
            buyer.post("/v1/purchase-orders/PO-9/cancel", json!({})).await;
        } else {
            let ship = format!("/v1/packs/ship?consignee={OTHER_HOSPITAL}&order=PO-8&override=Extra");
            seller.post(&ship, json!([codes[2]])).await;
        }
        let lines = |count: usize| Vec::from_iter(codes[..count].iter().map(|code| json!({ "code": code })));
        assert_eq!(buyer.send("/v1/goods-in", &json!({ "lines": lines(3) })).await.json()["nothing_received"], true);
        assert_eq!(buyer.get("/v1/goods-in").await["receipts"], json!([]));
        buyer.post("/v1/goods-in", json!({ "lines": lines(2) })).await;
        buyer.post("/v1/goods-in", json!({ "lines": lines(3), "override_reason": "Kept" })).await;
        assert_eq!(buyer.balanced_units(&gtin(1)).await, 30);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn both_parties_are_warned_if_a_delivery_lacks_its_open_order() {
    let node = region().await;
    let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = stock_up(seller).await;
    let ship = async |to: u32, code: &str| {
        warnings(&seller.send(&format!("/v1/packs/ship?consignee={to}"), &json!([code])).await).to_owned()
    };
    assert_eq!(ship(OTHER_HOSPITAL, &codes[0]).await, "");
    sell(&node, "8", json!([codes[1]])).await;
    assert_eq!(ship(WHOLESALER, &codes[2]).await, "");
    assert_eq!(ship(OTHER_HOSPITAL, &codes[3]).await, "shipped-without-order");
    assert_eq!(ship(OTHER_HOSPITAL, CASE).await, "shipped-without-order");
    assert_eq!(warnings(&buyer.send("/v1/packs/receive", &json!([codes[0]])).await), "open-order");
    for (code, orders, expected) in [
        (&*codes[1], json!([]), Value::Null),
        (&codes[3], json!(["PO-8"]), json!("open-order")),
        (CASE, json!(["PO-8"]), json!("open-order")),
    ] {
        let delivery = json!({ "lines": [{ "code": code }] });
        assert_eq!(buyer.post("/v1/goods-in/preview", delivery.clone()).await["open_orders"], orders);
        assert_eq!(buyer.post("/v1/goods-in", delivery).await["warnings"][0], expected);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_despatch_advice_silences_the_warnings_only_if_it_follows_the_order() {
    let node = region().await;
    let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = stock_up(seller).await;
    let lines = json!([{ "product": gtin(1), "quantity": 20 }]);
    let order = json!({ "number": "PO-1", "supplier": { "member": HOSPITAL }, "lines": lines });
    let order = buyer.post("/v1/purchase-orders", order).await["id"].take();
    for (step, code) in codes[..4].iter().enumerate() {
        let (has_order, is_advised_first) = (step & 1 == 1, step & 2 == 2);
        let trade = format!("{:064x}", step + 1);
        let follows = if has_order { order.clone() } else { Value::Null };
        let advice = json!({
            "step": "despatch-advice", "counterparty": OTHER_HOSPITAL, "trade": trade, "follows": follows,
            "document": { "codes": [code] },
        });
        let mut path = format!("/v1/packs/ship?consignee={OTHER_HOSPITAL}&trade={trade}");
        if is_advised_first {
            seller.post("/v1/orders", advice.clone()).await;
        } else if has_order {
            path += "&order=PO-1";
        }
        let shipped = seller.send(&path, &json!([code])).await;
        if !is_advised_first {
            seller.post("/v1/orders", advice).await;
        }
        let preview = buyer.post("/v1/goods-in/preview", json!({ "lines": [{ "code": code }] })).await;
        assert_eq!(preview["open_orders"], if has_order { json!([]) } else { json!(["PO-1"]) }, "step {step}");
        let received = buyer.send(&format!("/v1/packs/receive?trade={trade}"), &json!([code])).await;
        assert!(shipped.status.is_success() && received.status.is_success(), "step {step}");
        let expected = if has_order { ["", ""] } else { ["shipped-without-order", "open-order"] };
        assert_eq!([warnings(&shipped), warnings(&received)], expected, "step {step}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_return_warns_if_the_receipt_has_missed_its_order() {
    let node = region().await;
    let [seller, buyer] = order_counted(&node).await;
    let unordered = |packs| with(goods("A1", packs), "order", Value::Null);
    seller.post(SHIP, goods("A1", 10)).await;
    buyer.post("/v1/goods-in", with(unordered(10), "confirmed", true)).await;
    let to_other = buyer.send("/v1/stock/return", &with(unordered(1), "supplier", "Another company")).await;
    assert!(to_other.status.is_success() && warnings(&to_other).is_empty());
    assert_eq!(warnings(&buyer.send("/v1/stock/return", &unordered(4)).await), "returned-without-order");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_return_that_misses_its_order_warns_the_buyer_and_is_a_task_once_taken_back() {
    let node = region().await;
    let [seller, buyer] = order_counted(&node).await;
    seller.post(SHIP, goods("A1", 10)).await;
    buyer.post("/v1/goods-in", goods("A1", 10)).await;
    let tasks = async || [seller.tasks().await, buyer.tasks().await].map(|it| it.contains(&json!("counted-twice")));
    assert_eq!(tasks().await, [false; 2]);
    let unnamed = with(goods("A1", 4), "order", Value::Null);
    let sent = buyer.send("/v1/stock/return", &with(unnamed.clone(), "supplier", "Another spelling")).await;
    assert_eq!(warnings(&sent), "returned-without-order");
    seller.post(TAKE_BACK, with(goods("A1", 4), "confirmed", true)).await;
    for _ in 0..2 {
        assert_eq!(tasks().await, [true; 2]);
    }
    buyer.post("/v1/stock/reverse", json!({ "entry": sent.json()["entries"][0]["number"], "reason": "Typo" })).await;
    let sent = buyer.send("/v1/stock/return", &unnamed).await;
    assert!(sent.status.is_success() && !warnings(&sent).contains("returned-without-order"));
    assert_eq!(tasks().await, [false; 2]);
}
