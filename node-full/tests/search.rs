//! Tests the search for medicines, batches, packs, orders and members.

use crate::{
    goods::amoxicillin,
    item_details::column,
    supply_chain::{AUTHORITY, CASE, HOSPITAL, MAKER, OTHER_HOSPITAL, OUTSIDE, SupplyChain, scans},
    test_node::GTIN,
};
use medproof_core::{
    identity::{MemberId, ProductCode},
    info::ProductInfo,
};
use medproof_rules::body::{Act, ProductRegister};
use medproof_server::access::{PurposeOfUse, StaffRole};
use serde_json::{Value, json};

async fn search(chain: &SupplyChain, member: MemberId, text: &str) -> Value {
    chain.ok(member, "/v1/search", &json!({ "text": text })).await
}

#[tokio::test(flavor = "multi_thread")]
async fn medicines_are_found_by_name_pinyin_and_equal_mass() {
    let chain = SupplyChain::new().await;
    let product = ProductCode::from_gtin14(OUTSIDE).unwrap();
    let info = ProductInfo { strength: "2ml:0,125 g".into(), ..amoxicillin() };
    chain.submit(MAKER, Act::ProductRegister(ProductRegister { product, info, random_serials: false })).await;
    for (expected, texts) in [
        ("500 mg", "阿莫西林 0.5g|阿莫西林0.5克|amoxicillin 0.5 g|amxl 500mg|ａｍｏｘｉｌｉｎ ０.５ｇ|500000 mcg"),
        ("2ml:0,125 g", "amox 125mg|0.125g"),
        ("", "阿莫西林 5g|amox 25mg|amox 50mg|99999999999999999999g"),
    ] {
        for text in texts.split('|') {
            assert_eq!(
                column(&search(&chain, HOSPITAL, text).await["medicines"], "/info/strength"),
                expected,
                "{text}"
            );
        }
    }
    for text in [" ", &"x".repeat(201)] {
        let refused = chain.post(HOSPITAL, "/v1/search", &json!({ "text": text })).await;
        assert_eq!(refused.status.as_u16(), 400);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn serials_and_orders_are_found_only_by_those_involved() {
    let chain = SupplyChain::new().await;
    assert_eq!(column(&search(&chain, HOSPITAL, "l").await["batches"], "/lot"), "L1 L2");
    assert_eq!(column(&search(&chain, HOSPITAL, "l2").await["batches"], "/lot"), "L2");
    chain.ok(HOSPITAL, &format!("/v1/packs/return?consignee={}", MAKER.0), &scans(&["S1"])).await;
    chain.ok(HOSPITAL, "/v1/units/pack", &json!({ "sscc": CASE, "items": scans(&["S2"]) })).await;
    for (member, text, found) in [
        (HOSPITAL, "s0", 1),
        (HOSPITAL, "S 1", 1),
        (HOSPITAL, "S9", 0),
        (HOSPITAL, CASE, 1),
        (MAKER, "S0", 1),
        (AUTHORITY, "S0", 1),
        (OTHER_HOSPITAL, "S0", 0),
        (OTHER_HOSPITAL, CASE, 0),
    ] {
        assert_eq!(search(&chain, member, text).await["items"].as_array().unwrap().len(), found, "{member:?} {text}");
    }
    let order = json!({ "number": "PO-0409", "supplier": { "member": MAKER.0 }, "lines": [{ "product": GTIN, "quantity": 2 }] });
    chain.ok(HOSPITAL, "/v1/purchase-orders", &order).await;
    for (member, expected) in [(HOSPITAL, "PO-0409"), (MAKER, "PO-0409"), (OTHER_HOSPITAL, "")] {
        assert_eq!(column(&search(&chain, member, "o-04").await["orders"], "/number"), expected);
    }
    let nurse = chain.0.token_of(HOSPITAL, &[StaffRole::Nurse], PurposeOfUse::Treat);
    assert_eq!(
        chain.0.call("POST", "/v1/search", Some(&nurse), r#"{"text":"PO-0409"}"#).await.json()["orders"],
        json!([])
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn members_are_found_by_either_name() {
    let chain = SupplyChain::new().await;
    let members = chain.get(HOSPITAL, "/v1/members").await;
    let own = members["members"].as_array().unwrap().iter().find(|member| member["member"] == HOSPITAL.0).unwrap();
    for name in ["name_zh", "name_en"] {
        let found = search(&chain, MAKER, &own[name].as_str().unwrap().to_uppercase()).await;
        assert_eq!(column(&found["members"], "/member"), HOSPITAL.0.to_string(), "{name}");
    }
    let hospitals = search(&chain, MAKER, "医院").await;
    assert!(column(&hospitals["members"], "/member").contains(&OTHER_HOSPITAL.0.to_string()));
    assert_eq!(search(&chain, MAKER, "yiyuan").await["members"], hospitals["members"]);
}
