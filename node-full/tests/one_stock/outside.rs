//! A member manufacturer's packs on their way through a wholesaler that is not a member.

use super::{
    HOSPITAL, MANUFACTURER, OTHER_HOSPITAL, PHARMACY, REGULATOR, Staff, counts::on_hand_and_usable, gtin, pack_code,
    region, tablets, warnings, wholesale,
};
use crate::{stock_balance::fields, test_node::TestNode};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::sync::Arc;

pub(super) const CASE: &str = "(00)095040000000000011";
const SHIP: &str = "/v1/packs/ship-outside?customer=Example";

/// Registers four packs, the last two of them in a case, and returns their codes.
pub(super) async fn make(maker: Staff<'_>) -> Vec<String> {
    let mut medicine = tablets("Examplol");
    medicine["product"] = gtin(1).into();
    medicine["name_zh"] = "示例片".into();
    medicine["form"] = "tablet".into();
    maker.post("/v1/medicines", medicine).await;
    maker.post("/v1/lots", json!({ "product": gtin(1), "lot": "A1", "expiry": calendar::expiry_date() })).await;
    let serials = ["S0", "S1", "S2", "S3"];
    maker.post("/v1/packs/register", json!({ "product": gtin(1), "lot": "A1", "serials": serials })).await;
    let codes = Vec::from(serials.map(|it| pack_code(&gtin(1), "A1", it)));
    maker.post("/v1/units/pack", json!({ "sscc": &CASE[4..], "items": codes[2..] })).await;
    codes
}

fn delivery(code: &str) -> Value {
    json!({ "supplier": "Example", "lines": [{ "code": code }] })
}

pub(super) async fn recall(node: &TestNode) {
    Staff::of(node, REGULATOR)
        .post("/v1/recalls", json!({ "product": gtin(1), "lot": "A1", "measure": "recall" }))
        .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn packs_arrive_one_by_one_only_after_their_holder_has_shipped_them() {
    let node = region().await;
    let [maker, first, second] = [MANUFACTURER, HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = make(maker).await;
    assert_eq!(first.refusal("/v1/goods-in", delivery(&codes[0])).await, "rules.holder.other");
    maker.post(SHIP, json!([codes[0], codes[1], CASE])).await;
    assert_eq!(on_hand_and_usable(maker).await, [0, 0]);
    for code in [&codes[0], &codes[2]] {
        assert_eq!(first.verdict(code, "buyer").await["overall"], "warn");
        first.refusal("/v1/packs/dispense", json!([code])).await;
        assert_eq!(first.post("/v1/goods-in", delivery(code)).await["warnings"], json!(["custody-gap"]));
        assert_eq!(first.verdict(code, "dispenser").await["overall"], "ok");
        let history = &first.get(&format!("/v1/items?code={}", code.replace('\u{1d}', "%1D"))).await["history"];
        assert!(fields(history, &["kind"]).to_string().contains(r#"["ship-outside"],["receive"]"#), "{history}");
    }
    assert_eq!(second.refusal("/v1/goods-in", delivery(CASE)).await, "request.outside-case");
    assert_eq!(warnings(&second.send("/v1/packs/receive", &json!([codes[3]])).await), "custody-gap");
    maker.post("/v1/packs/ship-cancel", json!([codes[1]])).await;
    for (member, units) in [(maker, 10), (first, 20), (second, 10)] {
        assert_eq!([member.balanced_units(&gtin(1)).await, member.units(&gtin(1), "usable").await], [units; 2]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_second_receipt_alerts_both_receivers() {
    for (at, route) in [(0, "/v1/goods-in"), (2, "/v1/goods-in"), (0, "/v1/packs/receive")] {
        let node = region().await;
        let [maker, first, second] = [MANUFACTURER, HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
        let codes = make(maker).await;
        maker.post(SHIP, json!([codes[0], CASE])).await;
        first.post("/v1/goods-in", delivery(&codes[at])).await;
        first.post(&format!("/v1/packs/ship?consignee={PHARMACY}"), json!([codes[at]])).await;
        let body = if route == "/v1/goods-in" { delivery(&codes[at]) } else { json!([codes[at]]) };
        assert_eq!(second.refusal(route, body).await, "rules.holder.other");
        assert_eq!(second.alerts("rules.holder.other").await.len(), 1);
        let reports = tokio::spawn(Arc::clone(&node.app.services).run_suspect_reports());
        for member in [first, maker, Staff::of(&node, PHARMACY), Staff::of(&node, REGULATOR)] {
            member.suspicion().await;
        }
        reports.abort();
        let holder = Staff::of(&node, PHARMACY);
        holder.post("/v1/packs/receive", json!([codes[at]])).await;
        assert_eq!(warnings(&holder.send("/v1/packs/dispense", &json!([codes[at]])).await), "suspect-pack");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_finder_of_a_copy_is_warned_about_the_other_pack() {
    let node = region().await;
    let [maker, first, second] = [MANUFACTURER, HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let code = &make(maker).await[0];
    maker.post(SHIP, json!([code])).await;
    first.post("/v1/goods-in", delivery(code)).await;
    second.refusal("/v1/goods-in", delivery(code)).await;
    first.post(&format!("/v1/packs/ship?consignee={OTHER_HOSPITAL}"), json!([code])).await;
    assert_eq!(second.post("/v1/goods-in", delivery(code)).await["warnings"], json!(["suspect-pack"]));
    assert_eq!(warnings(&second.send("/v1/packs/dispense", &json!([code])).await), "suspect-pack");
}

#[tokio::test(flavor = "multi_thread")]
async fn closing_a_recall_asks_about_surplus_outside_and_unreached_patients() {
    for gap in ["none", "outside", "patient"] {
        let node = region().await;
        let [maker, hospital, regulator] = [MANUFACTURER, HOSPITAL, REGULATOR].map(|it| Staff::of(&node, it));
        let codes = make(maker).await;
        maker.post(SHIP, json!([codes[0], codes[1], CASE])).await;
        hospital.post("/v1/packs/receive", json!(codes)).await;
        let first = json!([codes[0]]);
        match gap {
            "outside" => hospital.post("/v1/packs/return-outside", first).await,
            "patient" => {
                hospital.post("/v1/dispensings", json!({ "patient": hospital.patient().await, "code": codes[0] })).await
            }
            _ => hospital.post("/v1/packs/destroy", first).await,
        };
        recall(&node).await;
        hospital.post("/v1/packs/return-outside", json!(codes[1..])).await;
        let packs = &hospital.progress(&gtin(1), "A1").await["packs"];
        assert_eq!((packs["returned"].as_u64(), packs["outside"].as_u64()), (Some(3), (gap == "outside").then_some(1)));
        let ending = |confirmed: bool| json!({ "product": gtin(1), "lot": "A1", "confirmed": confirmed });
        hospital.post("/v1/recalls/complete", ending(true)).await;
        let response = regulator.send("/v1/recalls/close", &ending(false)).await;
        assert_eq!(response.json()["is_confirmable"] == true, gap != "none", "{}", response.text());
        regulator.post("/v1/recalls/close", ending(true)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recall_counts_the_packs_outside_and_they_can_come_back() {
    let node = region().await;
    let [maker, hospital] = [MANUFACTURER, HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = make(maker).await;
    maker.set("/v1/stock/prices", json!({ "product": gtin(1), "price": "8" })).await;
    maker.post(SHIP, json!([codes[0], CASE])).await;
    let revenue = async || maker.get("/v1/stock/value?from=2020-01-01").await["sum"]["revenue"]["amount"].take();
    assert_eq!(revenue().await, "24.00");
    hospital.post("/v1/goods-in", delivery(&codes[0])).await;
    recall(&node).await;
    assert_eq!(maker.refusal(SHIP, json!([codes[1]])).await, "rules.state.recalled-lot");
    hospital.refusal("/v1/goods-in", delivery(&codes[2])).await;
    hospital.post("/v1/packs/return-outside?reason=2", json!([codes[0]])).await;
    let figures = async || {
        let all = Staff::of(&node, REGULATOR).get(&format!("/v1/recalls/progress?product={}&lot=A1", gtin(1))).await;
        let row = |it: &Value| json!([it["member"], it["packs"]["outside"], it["packs"]["returned"]]);
        Value::from_iter(all["holders"].as_array().unwrap().iter().map(row))
    };
    assert_eq!(figures().await, json!([[MANUFACTURER, 2, 0], [HOSPITAL, null, 1]]));
    for code in [&codes[0], &codes[2]] {
        assert_eq!(maker.post("/v1/goods-in", delivery(code)).await["warnings"], json!(["blocked-return"]));
    }
    assert_eq!(figures().await, json!([[MANUFACTURER, 1, 0], [HOSPITAL, null, 1]]));
    assert_eq!((on_hand_and_usable(maker).await, revenue().await), ([30, 0], json!("8.00")));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_faulty_pack_is_not_usable_at_its_next_receiver() {
    let node = region().await;
    let [maker, first, second] = [MANUFACTURER, HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = make(maker).await;
    maker.post(SHIP, json!(codes[..2])).await;
    for (code, reason) in [(&codes[0], 5), (&codes[1], 6)] {
        first.post("/v1/goods-in", delivery(code)).await;
        first.post(&format!("/v1/packs/return-outside?reason={reason}"), json!([code])).await;
        second.post("/v1/goods-in", delivery(code)).await;
    }
    assert_eq!([on_hand_and_usable(first).await, on_hand_and_usable(second).await], [[0, 0], [20, 10]]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_with_the_outside_wholesaler_counts_its_packs_and_their_returns() {
    let node = region().await;
    let [maker, buyer] = [MANUFACTURER, HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = make(maker).await;
    maker.post(SHIP, json!(codes[..2])).await;
    let other = json!({ "code": pack_code(&gtin(2), "B1", "S1"), "medicine": tablets("Otherol") });
    let lines = [(1, 2), (2, 1)]
        .map(|(it, quantity)| json!({ "product": gtin(it), "name": "Any", "quantity": quantity, "price": "15" }));
    let order = json!({ "number": "PO-1", "supplier": { "name": "Example" }, "currency": "CNY", "lines": lines });
    let path =
        format!("/v1/purchase-orders/{}", buyer.post("/v1/purchase-orders", order).await["id"].as_str().unwrap());
    buyer
        .post("/v1/goods-in", json!({ "order": "PO-1", "lines": [{ "code": codes[0] }, { "code": codes[1] }, other] }))
        .await;
    assert_eq!(buyer.amounts().await, "0 45 0 0 45 0");
    buyer.post("/v1/packs/return-outside?supplier=Example", json!(codes[..1])).await;
    let given = buyer.post("/v1/dispensings", json!({ "patient": buyer.patient().await, "code": other["code"] })).await;
    buyer.post("/v1/dispensings/return", json!({ "dispensing": given["id"], "code": other["code"] })).await;
    let line = json!({ "product": gtin(2), "lot": "B1", "quantity": 1, "hold": buyer.get("/v1/stock/quarantine").await["holds"][0]["id"] });
    buyer.post("/v1/stock/return", json!({ "order": "PO-1", "lines": [line] })).await;
    assert_eq!(fields(&buyer.get(&path).await["lines"], &["received", "returned"]), json!([[1, 1], [0, 1]]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_makers_box_is_not_shipped_by_count_because_nobody_could_receive_it() {
    let node = region().await;
    let [maker, buyer] = [MANUFACTURER, HOSPITAL].map(|it| Staff::of(&node, it));
    let code = &make(maker).await[0];
    let lines = json!([{ "product": gtin(1), "quantity": 1 }]);
    let order = json!({ "number": "PO-1", "supplier": { "member": MANUFACTURER }, "lines": lines });
    buyer.post("/v1/purchase-orders", order).await;
    maker.post(&format!("/v1/packs/ship?consignee={HOSPITAL}&order=PO-1"), json!([code])).await;
    buyer.post("/v1/packs/receive", json!([code])).await;
    let done = buyer.post("/v1/dispensings", json!({ "patient": buyer.patient().await, "code": code })).await;
    buyer.post("/v1/dispensings/return", json!({ "dispensing": done["id"], "code": code })).await;
    buyer.post("/v1/stock/return", json!({ "lines": [{ "code": code, "quantity": 1 }] })).await;
    maker.post(wholesale::TAKE_BACK, wholesale::goods("A1", 1)).await;
    let refusal = maker.send(wholesale::SHIP, &wholesale::goods("A1", 1)).await;
    assert!(refusal.text().contains("cannot receive them by count"), "{}", refusal.text());
}
