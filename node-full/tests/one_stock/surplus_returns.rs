//! Goods that went back to a supplier before their recall, and may have been sold again.

use super::{
    HOSPITAL, MANUFACTURER, OTHER_HOSPITAL, REGULATOR, Staff, batch_code, gtin,
    outside::{make, recall},
    pack_code,
    prescriptions::with,
    region, tablets,
    wholesale::{SHIP, TAKE_BACK, goods, order_counted, sell, stock_up},
};
use serde_json::{Value, json};

fn packs(quantity: u32) -> Value {
    json!({ "lines": [{ "product": gtin(1), "lot": "A1", "quantity": quantity }] })
}

/// Returns the packs that are outside, returned, returned to a company that is no member, and collected.
async fn figures(staff: Staff<'_>, kind: &str) -> Value {
    let own = staff.progress(&gtin(1), "A1").await;
    json!([own[kind]["outside"], own[kind]["returned"], own[kind]["returned_outside"], own["collection"]["collected"]])
}

#[tokio::test(flavor = "multi_thread")]
async fn counted_surplus_is_outside_unless_it_was_on_hold_or_recalled() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff
        .receive(json!([{ "code": batch_code(&gtin(1), "A1"), "quantity": 15, "medicine": tablets("Examplol") }]))
        .await;
    staff.post("/v1/stock/holds", json!({ "reason": "inspection", "lines": packs(15)["lines"] })).await;
    let mistyped = staff.post("/v1/stock/return", packs(10)).await;
    staff.post("/v1/stock/holds", json!({ "reason": "damaged", "lines": packs(5)["lines"] })).await;
    staff.post("/v1/stock/return", packs(2)).await;
    staff.notice(&gtin(1), "A1").await;
    let entry = &mistyped["entries"][0]["number"];
    staff.post("/v1/stock/reverse", json!({ "entry": entry, "quantity": 1, "reason": "Typo" })).await;
    staff.post("/v1/stock/return", packs(4)).await;
    recall(&node).await;
    staff.post("/v1/stock/return", packs(8)).await;
    assert_eq!(figures(staff, "without_serials").await, json!([1, 14, 14, 14]));
    let ending = |confirmed: bool| json!({ "product": gtin(1), "lot": "A1", "confirmed": confirmed });
    assert_eq!(staff.send("/v1/recalls/complete", &ending(false)).await.json()["is_confirmable"], true);
    staff.post("/v1/recalls/complete", ending(true)).await;
    let response = Staff::of(&node, REGULATOR).send("/v1/recalls/close", &ending(false)).await;
    assert!(response.text().contains("Outside the network: 1."), "{}", response.text());
}

#[tokio::test(flavor = "multi_thread")]
async fn recorded_surplus_is_outside_until_a_member_receives_it() {
    let node = region().await;
    let [staff, other] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = ["S0", "S1", "S2", "S3"].map(|it| pack_code(&gtin(1), "A1", it));
    staff.receive(codes.iter().map(|code| json!({ "code": code, "medicine": tablets("Examplol") })).collect()).await;
    staff.post("/v1/packs/return-outside", json!(codes[..2])).await;
    staff.post("/v1/packs/return-outside?reason=6", json!([codes[2]])).await;
    other.receive(json!([{ "code": codes[1] }])).await;
    recall(&node).await;
    staff.post("/v1/packs/return-outside", json!([codes[3]])).await;
    assert_eq!(figures(staff, "packs").await, json!([1, 3, 2, 3]));
}

#[tokio::test(flavor = "multi_thread")]
async fn surplus_that_goes_back_under_a_members_order_is_not_outside() {
    let node = region().await;
    let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let [batch, pack] = [batch_code(&gtin(1), "A1"), pack_code(&gtin(1), "A1", "S0")];
    seller.receive(json!([{ "code": batch, "quantity": 3, "medicine": tablets("Examplol") }])).await;
    let lines = json!([{ "product": gtin(1), "quantity": 3 }]);
    buyer
        .post("/v1/purchase-orders", json!({ "number": "PO-1", "supplier": { "member": HOSPITAL }, "lines": lines }))
        .await;
    seller.post("/v1/stock/ship", json!({ "order": "PO-1", "lines": packs(3)["lines"] })).await;
    buyer
        .post("/v1/goods-in", json!({ "order": "PO-1", "lines": [{ "code": batch, "quantity": 2 }, { "code": pack }] }))
        .await;
    buyer.post("/v1/stock/return", packs(2)).await;
    buyer.post("/v1/packs/return-outside", json!([pack])).await;
    recall(&node).await;
    assert_eq!(figures(buyer, "without_serials").await, json!([null, 2, null, 3]));
    assert_eq!(figures(buyer, "packs").await, json!([null, 1, null, 3]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_members_goods_are_not_collected_by_a_return_to_somebody_else() {
    for (other, recipient, outside) in
        [(0, "Mistyped", 4), (3, "Mistyped", 4), (3, "OUTSIDE LTD", 1), (5, "Outside Ltd", 0)]
    {
        let node = region().await;
        let [seller, buyer] = order_counted(&node).await;
        seller.post(SHIP, goods("A1", 4)).await;
        buyer.post("/v1/goods-in", goods("A1", 4)).await;
        if other > 0 {
            buyer.post("/v1/stock/receive", with(packs(other), "supplier", "Outside Ltd")).await;
        }
        buyer.notice(&gtin(1), "A1").await;
        let sent = buyer.post("/v1/stock/return", with(packs(4), "supplier", recipient)).await;
        let some = |count: u32| (count > 0).then_some(count);
        let expected = json!([some(outside), 4 - outside, some(4 - outside), 4 - outside]);
        assert_eq!(figures(buyer, "without_serials").await, expected, "{other} {recipient}");
        buyer.post("/v1/stock/reverse", json!({ "entry": sent["entries"][0]["number"], "reason": "Typo" })).await;
        buyer.post("/v1/stock/return", goods("A1", 4)).await;
        seller.post(TAKE_BACK, goods("A1", 4)).await;
        assert_eq!(
            figures(buyer, "without_serials").await.as_array().unwrap()[..3],
            [Value::Null, 4.into(), Value::Null]
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pack_from_a_member_never_goes_to_another_company_in_silence() {
    let node = region().await;
    let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let path = "/v1/packs/return-outside?supplier=Mistyped";
    let is_refused = async |staff: Staff<'_>, code: &str| {
        staff.send(path, &json!([code])).await.text().contains("must go back to a member")
    };
    let codes = stock_up(seller).await;
    sell(&node, "8", json!([codes[0]])).await;
    seller.post(&format!("/v1/packs/ship?consignee={OTHER_HOSPITAL}"), json!([codes[1]])).await;
    buyer.post("/v1/packs/receive", json!(codes[..2])).await;
    buyer.notice(&gtin(1), "A1").await;
    assert!(is_refused(buyer, &codes[0]).await);
    buyer.post(path, json!([codes[1]])).await;
    assert_eq!(figures(buyer, "packs").await[0], 1);
    seller.post(path, json!([codes[2]])).await;

    let node = region().await;
    let [maker, buyer] = [MANUFACTURER, HOSPITAL].map(|it| Staff::of(&node, it));
    let made = make(maker).await;
    maker.post(&format!("/v1/packs/ship?consignee={HOSPITAL}"), json!([made[0]])).await;
    buyer.post("/v1/packs/receive", json!([made[0]])).await;
    assert!(is_refused(buyer, &made[0]).await);
}
