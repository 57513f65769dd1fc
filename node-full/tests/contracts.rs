//! Ledger contracts over HTTP: switching them on, their refusals and quarantines, overrides, queries and trials.

use crate::{
    contract_chain::endless_contract,
    supply_chain::{AUTHORITY, CASE, HOSPITAL, MAKER, OTHER_HOSPITAL, OUTSIDE, SupplyChain, eventually, scan, scans},
    test_node::{GTIN, ME, TestNode, TestResponse},
};
use base64::{Engine, engine::general_purpose::STANDARD};
use medproof_basics::clock::{day_of, format_day};
use medproof_core::identity::{Day, Lot, MemberId, ProductCode, Serial};
use medproof_ledger::node::validator_key;
use medproof_rules::{
    body::{Act, LotRelease, PackRegister},
    contract::MAX_PREDECESSORS,
};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    members::service::approval::ApprovalRequest,
};
use serde_json::{Value, json};
use std::{num::NonZero, sync::Arc};

/// Starts a chain on which the manufacturer also holds the packs `N0` to `N3` of lot `NEAR`, with 40 days left.
async fn start() -> SupplyChain {
    let chain = SupplyChain::new().await;
    tokio::spawn(Arc::clone(&chain.0.app.services).run_contract_alerts());
    let (product, lot) = (ProductCode::from_gtin14(GTIN).unwrap(), Lot::new("NEAR").unwrap());
    let release = LotRelease { product: product.clone(), lot: lot.clone(), expiry: in_days(&chain, 40) };
    chain.submit(MAKER, Act::LotRelease(release)).await;
    let serials = (0..4).map(|number| Serial::new(&format!("N{number}")).unwrap()).collect();
    chain.submit(MAKER, Act::PackRegister(PackRegister { product, lot, quantity: NonZero::<u16>::MIN, serials })).await;
    chain
}

fn in_days(chain: &SupplyChain, days: u32) -> Day {
    Day(day_of(chain.0.node.clock().now()).0 + days)
}

async fn as_admin(node: &TestNode, member: MemberId, uri: &str, body: &Value) -> TestResponse {
    let token = node.token_of(member, &[StaffRole::Admin], PurposeOfUse::Hoperat);
    node.call("POST", uri, Some(&token), &if body.is_null() { String::new() } else { body.to_string() }).await
}

async fn switch_on(chain: &SupplyChain, member: MemberId, new: Value) -> Value {
    let response = as_admin(&chain.0, member, "/v1/contracts", &new).await;
    assert_eq!(response.status, 200, "{}", response.text());
    response.json()
}

async fn post_with(
    chain: &SupplyChain,
    member: MemberId,
    uri: &str,
    header: (&str, &str),
    body: &Value,
) -> TestResponse {
    chain.0.call_with("POST", uri, &[("authorization", &chain.token(member)), header], &body.to_string()).await
}

async fn ship(chain: &SupplyChain, items: &Value) {
    chain.ok(MAKER, &format!("/v1/packs/ship?consignee={}", HOSPITAL.0), items).await;
}

async fn activity(chain: &SupplyChain, member: MemberId, id: u32) -> Vec<Value> {
    chain.get(member, &format!("/v1/contracts/{id}/activity")).await["entries"].as_array().unwrap().clone()
}

async fn first_alert(chain: &SupplyChain, member: MemberId) -> Value {
    eventually(async || !chain.alerts(member).await.is_empty()).await;
    chain.alerts(member).await.remove(0)
}

fn column<'a>(rows: &'a Value, name: &str) -> Vec<&'a Value> {
    rows.as_array().unwrap().iter().map(|row| &row[name]).collect()
}

const OVERRIDE: (&str, &str) = ("medproof-override", "contract=1&reason=%E6%80%A5%E9%9C%80");

#[tokio::test(flavor = "multi_thread")]
async fn a_refusal_reaches_the_scanner_in_its_language_and_can_be_overridden() {
    let chain = start().await;
    let contract = switch_on(&chain, HOSPITAL, json!({ "code": "shelf-life", "parameters": { "min_days": 90 } })).await;
    assert_eq!(contract["parameters"], json!({ "min_days": 90, "quarantine": false, "exempt": [] }));
    let items = scans(&["N0", "S6", "N1"]);
    ship(&chain, &items).await;

    let result = post_with(&chain, HOSPITAL, "/v1/packs/receive", ("accept-language", "zh-CN"), &items).await.json();
    assert_eq!(column(&result["items"], "status"), [409, 200, 409], "{result}");
    let refusal = &result["items"][0];
    assert!(refusal["title"].as_str().unwrap().starts_with("阿莫西林 500 mg（批号 NEAR）有效期至"), "{refusal}");
    assert!(refusal["contract"] == 1 && refusal["detail"].as_str().unwrap().contains("收货效期要求"), "{refusal}");

    for header in ["contract=1", "contract=1&reason=+", "reason=x", "contract=one&reason=x", "contract=1&reason=a%0Ab"]
    {
        let response = post_with(&chain, HOSPITAL, "/v1/packs/receive", (OVERRIDE.0, header), &scans(&["N0"])).await;
        assert_eq!(response.code(), "request.parameter", "{header}");
    }
    assert_eq!(post_with(&chain, HOSPITAL, "/v1/packs/receive", OVERRIDE, &scans(&["N0"])).await.status, 200);
    chain.ok(HOSPITAL, "/v1/packs/dispense", &scans(&["N0"])).await;
    let entries = json!(activity(&chain, HOSPITAL, 1).await);
    assert!(
        column(&entries, "kind").contains(&&json!("refused")) && column(&entries, "reason").contains(&&json!("急需"))
    );
    assert_eq!(first_alert(&chain, HOSPITAL).await["code"], "node.contract.override");

    assert_eq!(as_admin(&chain.0, HOSPITAL, "/v1/contracts/1/leave", &Value::Null).await.json()["status"], "off");
    chain.ok(HOSPITAL, "/v1/packs/receive", &scans(&["N1"])).await;
    chain.deliver(OTHER_HOSPITAL, &scans(&["N2"])).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn quarantined_arrivals_are_announced_listed_and_released() {
    let chain = start().await;
    switch_on(&chain, HOSPITAL, json!({ "code": "shelf-life", "parameters": { "min_days": 90, "quarantine": true } }))
        .await;
    chain.ok(MAKER, "/v1/units/pack", &json!({ "sscc": CASE, "items": scans(&["N0", "S7"]) })).await;
    let items = json!([format!("(00){CASE}"), scan("N1"), scan("S6")]);
    ship(&chain, &items).await;
    let lines =
        json!({ "lines": items.as_array().unwrap().iter().map(|code| json!({ "code": code })).collect::<Vec<_>>() });
    let preview = chain.ok(HOSPITAL, "/v1/goods-in/preview", &lines).await;
    assert_eq!(
        column(&preview["lines"], "quarantine").iter().map(|it| it.is_string()).collect::<Vec<_>>(),
        [true, true, false]
    );

    for _ in 0..2 {
        let receipt = post_with(&chain, HOSPITAL, "/v1/goods-in", ("idempotency-key", "one"), &lines).await;
        assert_eq!(receipt.headers["medproof-warning"], "quarantined-by-contract", "{}", receipt.text());
    }
    let listed = chain.get(HOSPITAL, "/v1/stock/quarantine").await.to_string();
    assert!(
        ["N0", "N1", "S7"].iter().all(|serial| listed.contains(&format!("\"{serial}\""))) && !listed.contains("\"S6\""),
        "{listed}"
    );
    assert_eq!(first_alert(&chain, HOSPITAL).await["details"]["activity"]["kind"], "quarantined");
    assert!(chain.is_quarantined("N1").await && listed.contains(r#""reason":"contract""#));
    chain.ok(HOSPITAL, "/v1/packs/release", &scans(&["N1"])).await;
    chain.ok(HOSPITAL, "/v1/packs/dispense", &scans(&["N1", "S6"])).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn goods_in_checks_outside_and_counted_goods_before_receiving_anything() {
    let chain = start().await;
    chain.record_outside().await;
    switch_on(&chain, HOSPITAL, json!({ "code": "shelf-life", "parameters": { "min_days": 90 } })).await;
    let expiry = format_day(in_days(&chain, 40));
    let lines = json!([
        { "code": format!("(01){OUTSIDE}(21)Y1"), "lot": "B2", "expiry": expiry },
        { "code": format!("(01){OUTSIDE}"), "lot": "B3", "expiry": expiry, "quantity": 5 },
    ]);
    let delivery = json!({ "supplier": "Example Wholesale", "lines": lines });
    let refused = chain.post(HOSPITAL, "/v1/goods-in", &delivery).await.json();
    assert!(refused["nothing_received"] == true && column(&refused["items"], "contract") == [1, 1], "{refused}");

    let receipt = post_with(&chain, HOSPITAL, "/v1/goods-in", OVERRIDE, &delivery).await;
    assert!(receipt.status.is_success(), "{}", receipt.text());
    let entries = activity(&chain, HOSPITAL, 1).await;
    assert_eq!(entries.iter().filter(|entry| entry["kind"] == "overridden" && entry["reason"] == "急需").count(), 2);
    let is_override = |alert: &&Value| alert["code"] == "node.contract.override";
    eventually(async || chain.alerts(HOSPITAL).await.iter().filter(is_override).count() == 2).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_limit_alerts_the_regulator_and_survives_a_change_of_parameters() {
    let chain = start().await;
    let new = |max: u32| json!({ "code": "controlled-limit", "parameters": { "products": [GTIN, &GTIN[1..]], "max_packs": max } });
    switch_on(&chain, MAKER, new(2)).await;
    assert_eq!(as_admin(&chain.0, MAKER, "/v1/contracts", &new(2)).await.code(), "node.contract.in-force");
    ship(&chain, &scans(&["S6", "S7"])).await;
    let uri = format!("/v1/packs/ship?consignee={}", HOSPITAL.0);
    let refused = chain.post(MAKER, &uri, &scans(&["S8"])).await.json();
    assert!(refused["title"].as_str().unwrap().ends_with("1 more exceed the limit of 2."), "{refused}");
    assert_eq!(post_with(&chain, MAKER, &uri, OVERRIDE, &scans(&["S8"])).await.status, 200);
    let alert = &first_alert(&chain, AUTHORITY).await["details"]["activity"];
    assert!(alert["member"] == MAKER.0 && alert["reason"] == "急需", "{alert}");
    let state = chain.get(OTHER_HOSPITAL, "/v1/contracts/1/state").await;
    assert_eq!(state["values"][2], json!({ "key": "overrides", "value": "1", "is_public": true }));

    let mut replacement = new(5);
    replacement["replaces"] = json!("1");
    assert_eq!(switch_on(&chain, MAKER, replacement).await["id"], "2");
    assert_eq!(column(&chain.get(MAKER, "/v1/contracts").await["contracts"], "id"), ["2"]);
    let inherited = chain.get(MAKER, "/v1/contracts/2/state").await;
    assert_eq!(column(&inherited["values"], "is_public"), [false, false], "{inherited}");
    let query = json!({ "name": "usage", "parameters": { "consignee": HOSPITAL.0, "product": GTIN } });
    assert_eq!(
        chain.ok(MAKER, "/v1/contracts/2/query", &query).await["answer"],
        json!({ "shipped": 3, "remaining": 2 })
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn an_approved_contract_that_fails_is_overridden_and_frozen() {
    let chain = start().await;
    let (node, new) = (&chain.0, json!({ "wasm": STANDARD.encode(endless_contract()) }));
    let published = as_admin(node, HOSPITAL, "/v1/contract-code", &new).await.json();
    assert_eq!(
        as_admin(node, HOSPITAL, "/v1/contracts", &json!({ "code": "starter" })).await.code(),
        "rules.contract.code-absent"
    );
    let mut request: ApprovalRequest = serde_json::from_value(published["approval"].clone()).unwrap();
    let decoded = request.read(&node.node.genesis().chain_id()).unwrap();
    assert_eq!(request.view(&decoded)["says"]["code"], published["code"]["hash"]);
    request.sign(&decoded, &validator_key(node.node.folder()).unwrap().key, node.node.clock().now()).unwrap();
    assert_eq!(as_admin(node, HOSPITAL, "/v1/approvals", &json!(request)).await.status, 201);
    switch_on(&chain, HOSPITAL, json!({ "code": "starter" })).await;

    ship(&chain, &scans(&["S6", "S7"])).await;
    assert_eq!(chain.post(HOSPITAL, "/v1/packs/receive", &scans(&["S6"])).await.code(), "rules.contract.failed");
    chain.ok(HOSPITAL, "/v1/packs/dispense", &scans(&["S0"])).await;
    assert_eq!(post_with(&chain, HOSPITAL, "/v1/packs/receive", OVERRIDE, &scans(&["S6"])).await.status, 200);
    assert_eq!(first_alert(&chain, AUTHORITY).await["code"], "node.contract.override");

    let (uri, freeze) = ("/v1/contract-code/starter/freeze", json!({ "is_frozen": true }));
    let asked = as_admin(node, OTHER_HOSPITAL, uri, &freeze).await.json();
    assert!(asked["approval"].is_object() && asked["code"]["is_frozen"] == false, "{asked}");
    assert_eq!(chain.ok(AUTHORITY, uri, &freeze).await["code"]["is_frozen"], true);
    assert_eq!(chain.get(HOSPITAL, "/v1/contracts/1").await["status"], "frozen");
    chain.ok(HOSPITAL, "/v1/packs/receive", &scans(&["S7"])).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_change_is_refused_before_it_would_lose_values() {
    let chain = start().await;
    let change = |old: usize| {
        let (parameters, replaces) =
            (json!({ "products": [GTIN], "max_packs": old + 1 }), (old > 0).then(|| old.to_string()));
        json!({ "code": "controlled-limit", "parameters": parameters, "replaces": replaces })
    };
    switch_on(&chain, MAKER, change(0)).await;
    ship(&chain, &scans(&["S6"])).await;
    for old in 1..=MAX_PREDECESSORS {
        switch_on(&chain, MAKER, change(old)).await;
    }
    let last = MAX_PREDECESSORS + 1;
    let query = json!({ "name": "usage", "parameters": { "consignee": HOSPITAL.0, "product": GTIN } });
    assert_eq!(chain.ok(MAKER, &format!("/v1/contracts/{last}/query"), &query).await["answer"]["shipped"], 1);
    assert!(
        as_admin(&chain.0, MAKER, "/v1/contracts", &change(last)).await.text().contains("would lose its oldest values")
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn all_packs_of_a_refused_lot_get_the_same_refusal() {
    let chain = start().await;
    switch_on(&chain, HOSPITAL, json!({ "code": "shelf-life", "parameters": { "min_days": 90 } })).await;
    chain.ok(MAKER, "/v1/units/pack", &json!({ "sscc": CASE, "items": scans(&["N0", "S7"]) })).await;
    let items = json!([format!("(00){CASE}"), scan("N1"), scan("N2"), scan("S6")]);
    ship(&chain, &items).await;
    let result = chain.post(HOSPITAL, "/v1/packs/receive", &items).await.json();
    assert_eq!(column(&result["items"], "status"), [409, 409, 409, 200], "{result}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_trial_lists_past_refusals_and_changes_nothing() {
    let chain = start().await;
    chain.ok(MAKER, "/v1/units/pack", &json!({ "sscc": CASE, "items": scans(&["N0", "S7"]) })).await;
    chain.deliver(HOSPITAL, &json!([format!("(00){CASE}")])).await;
    chain.ok(HOSPITAL, "/v1/packs/dispense", &scans(&["N0"])).await;
    let new = json!({ "code": "shelf-life", "parameters": { "min_days": 90 } });
    let trial = chain.ok(HOSPITAL, "/v1/contract-trials", &new).await;
    assert!(trial["runs"] == 2 && column(&trial["entries"], "kind") == ["refused"], "{trial}");
    assert_eq!(chain.ok(OTHER_HOSPITAL, "/v1/contract-trials", &new).await["runs"], 0);
    assert_eq!(column(&chain.get(HOSPITAL, "/v1/contracts").await["available"], "is_published"), [false; 4]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_form_or_an_old_chain_gets_its_cause() {
    let node = TestNode::with_rules_version(2).await;
    for (parameters, expected) in [
        (json!({ "products": [GTIN] }), "max_packs"),
        (json!({ "products": [GTIN], "max_packs": 0 }), "at least 1"),
        (json!({ "products": [], "max_packs": 1 }), "too short"),
        (json!({ "products": [OUTSIDE], "max_packs": 1 }), "not a medicine on the ledger"),
        (json!({ "products": [GTIN], "max_packs": 1, "days": 7 }), "no parameter `days`"),
        (json!({ "products": [GTIN], "max_packs": 1 }), "rules version 3"),
    ] {
        let problem =
            as_admin(&node, ME, "/v1/contracts", &json!({ "code": "controlled-limit", "parameters": parameters }))
                .await;
        assert!(problem.json()["detail"].as_str().unwrap().contains(expected), "{}", problem.text());
    }
}
