//! Tests of node contracts and invoices.

use crate::{
    goods::amoxicillin,
    test_node::{GTIN, TestNode, TestResponse},
    testnet::{NodeHandle, Testnet, wait_until},
};
use base64::{Engine, engine::general_purpose::STANDARD};
use medproof_contracts::{
    Manifest,
    sdk::{self, Message, abi::Operation},
};
use medproof_core::{
    header::UnixMillis,
    identity::{MemberId, ProductCode},
};
use medproof_ledger::genesis_file::Role;
use medproof_rules::body::{Act, ProductRegister};
use medproof_server::{
    access::{
        PurposeOfUse,
        StaffRole::{self, Admin, Auditor, GoodsIn, Machine, Pharmacist, Qa, Regulator},
    },
    http::limits::RateLimits,
};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::{ops::Range, sync::Arc, time::Duration};

const AUTHORITY: u32 = 1;
const MAKER: u32 = 2;
const HOSPITAL: u32 = 13;
const STAFF: &[StaffRole] = &[Admin, Auditor, GoodsIn, Machine, Pharmacist, Qa];

/// A node with all members of the demo region and a clock that stands still. The hospital has ordered and received ten
/// packs at 12.50 under the order N1.
struct Market(TestNode);

impl Market {
    async fn new() -> Self {
        let market = Self(TestNode::region(&RateLimits::default()).await);
        let product = ProductCode::from_gtin14(GTIN).unwrap();
        let act = Act::ProductRegister(ProductRegister { product, info: amoxicillin(), random_serials: false });
        market.0.node.submit_act(MemberId(MAKER), Role::Manufacturer, act).await.unwrap();
        market.ok(MAKER, "/v1/lots", json!({ "product": GTIN, "lot": "L1", "expiry": calendar::expiry_date() })).await;
        let serials: Vec<_> = (0..30).map(|number| format!("S{number}")).collect();
        market.ok(MAKER, "/v1/packs/register", json!({ "product": GTIN, "lot": "L1", "serials": serials })).await;
        market.order("N1", 10).await;
        market.ship("N1", 0..10).await;
        market.ok(HOSPITAL, "/v1/packs/receive", packs(0..10)).await;
        market
    }

    async fn call(&self, member: u32, staff: &[StaffRole], path: &str, body: Option<Value>) -> TestResponse {
        let token = self.0.token_of(MemberId(member), staff, PurposeOfUse::Treat);
        let method = if body.is_some() { "POST" } else { "GET" };
        self.0.call(method, path, Some(&token), &body.map(|body| body.to_string()).unwrap_or_default()).await
    }

    async fn post(&self, member: u32, path: &str, body: Value) -> TestResponse {
        self.call(member, STAFF, path, Some(body)).await
    }

    async fn ok(&self, member: u32, path: &str, body: Value) -> Value {
        let response = self.post(member, path, body).await;
        assert!(matches!(response.status.as_u16(), 200 | 201), "{path}: {}", response.text());
        response.json()
    }

    async fn get(&self, member: u32, path: &str) -> Value {
        let response = self.call(member, STAFF, path, None).await;
        assert_eq!(response.status, 200, "{path}: {}", response.text());
        response.json()
    }

    async fn list(&self, member: u32, path: &str, field: &str) -> Vec<Value> {
        self.get(member, path).await[field].as_array().unwrap().clone()
    }

    async fn order(&self, number: &str, quantity: u32) {
        let lines = json!([{ "product": GTIN, "quantity": quantity, "price": "12.50" }]);
        let order = json!({ "number": number, "supplier": { "member": MAKER }, "currency": "CNY", "lines": lines });
        self.ok(HOSPITAL, "/v1/purchase-orders", order).await;
    }

    async fn ship(&self, order: &str, serials: Range<u32>) {
        self.ok(MAKER, &format!("/v1/packs/ship?consignee={HOSPITAL}&order={order}"), packs(serials)).await;
    }

    async fn set_level(&self, level: u32) {
        self.ok(HOSPITAL, "/v1/stock/levels", json!({ "product": GTIN, "level": level })).await;
    }

    /// Switches a contract on for the hospital, and runs it.
    async fn enable(&self, contract: Value) -> Value {
        let contract = self.ok(HOSPITAL, "/v1/contracts", contract).await;
        self.run().await;
        contract
    }

    /// Runs all contracts a second later, so that their entries have a defined order.
    async fn run(&self) {
        self.wait_seconds(1);
        self.0.app.run_node_contracts_once().await.unwrap();
    }

    fn wait_seconds(&self, seconds: u64) {
        self.0.node.clock().set(UnixMillis(self.0.now_ms() + seconds * 1_000));
    }

    /// Moves the clock to noon of the next day.
    fn next_day(&self) {
        self.0.node.clock().set(UnixMillis((self.0.now_ms() / 86_400_000 + 1) * 86_400_000 + 43_200_000));
    }

    async fn proposals(&self) -> Vec<Value> {
        self.list(HOSPITAL, "/v1/contract-proposals", "proposals").await
    }

    async fn proposed_packs(&self) -> Vec<u64> {
        self.proposals().await.iter().map(|it| it["order"]["lines"][0]["ordered"].as_u64().unwrap()).collect()
    }

    async fn decide(&self, number: u32, decision: &str) -> TestResponse {
        self.post(HOSPITAL, &format!("/v1/contract-proposals/{number}/{decision}"), json!({})).await
    }

    async fn order_count(&self) -> usize {
        self.list(HOSPITAL, "/v1/purchase-orders", "orders").await.len()
    }

    /// Returns the English texts of a contract's entries of one kind, newest first.
    async fn texts(&self, member: u32, contract: &str, kind: &str) -> Vec<String> {
        let entries = self.list(member, &format!("/v1/contracts/{contract}/activity"), "entries").await;
        entries.iter().filter(|entry| entry["kind"] == kind).map(|entry| text(&entry["text"]["en"])).collect()
    }

    async fn alert_count(&self) -> usize {
        self.list(HOSPITAL, "/v1/alerts", "alerts").await.iter().filter(|alert| alert["cause"] == "contract").count()
    }

    /// Stores a contract named `custom` that writes the value `seen`, emits `operations`, and then runs `end`.
    async fn publish(&self, operations: Vec<Operation>, end: &str) {
        let (mut data, mut calls) = (b"seen\x02".to_vec(), String::new());
        for bytes in operations.into_iter().map(|operation| sdk::Value::from(operation).to_bytes()) {
            calls += &format!("(call $emit (i32.const {}) (i32.const {}))", data.len(), bytes.len());
            data.extend(bytes);
        }
        let data: String = data.iter().map(|byte| format!("\\{byte:02x}")).collect();
        let mut wasm = wat::parse_str(format!(
            r#"(module (import "medproof" "emit" (func $emit (param i32 i32)))
            (import "medproof" "set" (func $set (param i32 i32 i32 i32 i32)))
            (memory (export "memory") 1) (data (i32.const 0) "{data}")
            (func (export "on_node")
            (call $set (i32.const 0) (i32.const 0) (i32.const 4) (i32.const 4) (i32.const 1)) {calls} {end}))"#
        ))
        .unwrap();
        let names = "title = { en = 'Custom', zh = '自定义' }\ndescription = { en = 'A test.', zh = '测试。' }";
        let manifest = Manifest::from_toml(&format!("name = 'custom'\n{names}\n[node]\ntriggers = ['order']"));
        manifest.unwrap().append_to(&mut wasm).unwrap();
        self.ok(HOSPITAL, "/v1/contract-code", json!({ "wasm": STANDARD.encode(wasm) })).await;
    }
}

fn packs(serials: Range<u32>) -> Value {
    serials.map(|number| format!("(01){GTIN}(21)S{number}")).collect()
}

fn text(value: &Value) -> String {
    value.as_str().unwrap_or_else(|| panic!("{value}")).to_owned()
}

fn order_operation(key: &str, packs: i64) -> Operation {
    let lines = vec![sdk::Line { product: GTIN.into(), packs, price: None }];
    let order = sdk::NewOrder { supplier: sdk::Supplier { member: Some(MAKER), name: None }, lines };
    Operation { kind: "order".into(), message: Message::new(key), key: key.into(), data: order.into() }
}

async fn eventually(description: &str, condition: impl AsyncFn() -> bool) {
    for _ in 0..1_200 {
        if condition().await {
            return;
        }
        tokio::time::sleep(Duration::from_millis(250)).await;
    }
    panic!("never: {description}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_proposal_has_the_last_price_and_is_accepted_once() {
    let market = Market::new().await;
    market.set_level(12).await;
    let contract = market.enable(json!({ "code": "reorder" })).await;
    let settings = json!({ "is_automatic": false, "daily_limit": 20, "sent_today": 0, "ledger_part": null });
    assert_eq!((&contract["id"], &contract["node"]), (&json!("n1"), &settings));
    // The open proposal counts as on order, also on the next day and with less stock.
    market.next_day();
    market.ok(HOSPITAL, "/v1/packs/dispense", packs(0..1)).await;
    market.run().await;
    assert_eq!((market.proposed_packs().await, market.order_count().await), (vec![14], 1));
    let order = market.proposals().await[0]["order"].clone();
    assert_eq!((text(&order["currency"]), text(&order["lines"][0]["amount"])), ("CNY".into(), "175.00".into()));
    let for_admin = market.call(HOSPITAL, &[Admin], "/v1/contract-proposals", None).await.json();
    assert_eq!(for_admin["proposals"][0]["order"]["lines"][0]["price"], Value::Null);

    let path = "/v1/contract-proposals/1/accept";
    assert_eq!(market.call(HOSPITAL, &[Qa], path, Some(json!({}))).await.code(), "access.staff-role");
    assert_eq!(market.post(MAKER, path, json!({})).await.code(), "node.contract.proposal-absent");
    let (first, second) = tokio::join!(market.decide(1, "accept"), market.decide(1, "accept"));
    let (sent, refused) = if first.status == 200 { (first, second) } else { (second, first) };
    assert_eq!(refused.code(), "node.contract.proposal-decided");
    let order = market.get(MAKER, &format!("/v1/purchase-orders/{}", text(&sent.json()["order"]))).await;
    assert_eq!(order["total"], "175.00");
    market.run().await;
    assert_eq!((market.proposals().await.len(), market.order_count().await), (0, 2));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_overdue_order_does_not_count_as_on_order() {
    let market = Market::new().await;
    market.set_level(12).await;
    market.order("N2", 20).await;
    market.enable(json!({ "code": "reorder" })).await;
    for (days, expected) in [(14, vec![]), (1, vec![14])] {
        (0..days).for_each(|_| market.next_day());
        market.run().await;
        assert_eq!(market.proposed_packs().await, expected);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_proposal_that_no_longer_applies_is_not_sent() {
    let market = Market::new().await;
    market.next_day();
    market.set_level(12).await;
    market.enable(json!({ "code": "reorder" })).await;
    market.order("N2", 5).await;
    assert_eq!(market.decide(1, "accept").await.code(), "node.contract.proposal-decided");
    assert!(market.texts(HOSPITAL, "n1", "note").await[0].starts_with("Withdrawn, because it no longer applies"));
    // The key of a withdrawn proposal is free again.
    market.ok(HOSPITAL, "/v1/purchase-orders/N2/cancel", json!({})).await;
    market.run().await;
    assert_eq!(market.proposed_packs().await, [14]);
    market.set_level(5).await;
    market.run().await;
    assert!(market.proposals().await.is_empty());
    market.set_level(12).await;
    market.run().await;
    assert_eq!(market.ok(HOSPITAL, "/v1/contracts/n1/leave", json!({})).await["status"], "off");
    assert_eq!(market.decide(3, "accept").await.code(), "node.contract.proposal-decided");
    // The key of a declined one is not, even for a successor.
    market.ok(HOSPITAL, "/v1/contracts/n1/follow", json!({})).await;
    market.run().await;
    assert_eq!(market.decide(4, "decline").await.json()["kind"], "declined");
    market.enable(json!({ "code": "reorder", "replaces": "n1", "parameters": { "fill_percent": 300 } })).await;
    assert_eq!((market.proposals().await.len(), market.order_count().await), (0, 2));
    market.next_day();
    market.run().await;
    assert_eq!(market.proposed_packs().await, [26]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_automatic_contract_keeps_its_daily_limit_and_acts_once() {
    let market = Market::new().await;
    market.next_day();
    let operations = [("a", 1), ("a", 1), ("bad", 0), ("b", 2), ("c", 3)];
    market.publish(operations.map(|(key, packs)| order_operation(key, packs)).into(), "").await;
    market.enable(json!({ "code": "custom", "is_automatic": true, "daily_limit": 2 })).await;
    let successor =
        market.enable(json!({ "code": "custom", "replaces": "n1", "is_automatic": true, "daily_limit": 2 }));
    assert_eq!(successor.await["node"]["sent_today"], 2);
    assert_eq!((market.proposed_packs().await, market.order_count().await), (vec![3], 3));
    assert_eq!(market.get(HOSPITAL, "/v1/contracts/n2/state").await["values"][0]["value"], true);
    let audit = market.list(HOSPITAL, "/v1/audit/entries", "entries").await;
    assert_eq!(audit.iter().filter(|entry| entry["person"] == "contract n1").count(), 2, "{audit:?}");

    let market = Market(market.0.restarted().await);
    market.0.app.run_node_contracts_once().await.unwrap();

    assert_eq!((market.proposed_packs().await, market.order_count().await), (vec![3], 3));
    assert_eq!((market.texts(HOSPITAL, "n2", "failed").await.len(), market.alert_count().await), (1, 1));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_action_that_a_crash_interrupted_is_completed_once() {
    let market = Market::new().await;
    market.set_level(12).await;
    market.enable(json!({ "code": "reorder" })).await;
    let (rows, table) = (&market.0.app.rows, "node-contract-proposal");
    let (key, open) = rows.from(table, &[], 1).unwrap().remove(0);
    assert_eq!(market.decide(1, "accept").await.status, 200);
    // Restore the row as it was between sending the order and storing the result.
    let in_flight = String::from_utf8(open).unwrap().replace("\"waiting\"", "\"accepted\"");
    rows.put(vec![medproof_basics::rows::RowChange { table, key, value: Some(in_flight.into()) }]).unwrap();
    assert_eq!(market.decide(1, "decline").await.code(), "node.contract.proposal-decided");
    market.run().await;
    assert_eq!((rows.from(table, &[], 1).unwrap().len(), market.order_count().await), (0, 2));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_failing_contract_has_no_effect_and_alerts_once() {
    let market = Market::new().await;
    market.publish(vec![order_operation("a", 1)], "unreachable").await;
    market.enable(json!({ "code": "custom", "is_automatic": true })).await;
    market.wait_seconds(3 * 86_400);
    market.run().await;
    assert_eq!(market.get(HOSPITAL, "/v1/contracts/n1").await["runs"], 2);
    assert_eq!((market.texts(HOSPITAL, "n1", "failed").await.len(), market.alert_count().await), (1, 1));
    assert_eq!(market.get(HOSPITAL, "/v1/contracts/n1/state").await["values"], json!([]));
    assert_eq!(market.order_count().await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_contract_quarantines_a_batch_after_a_person_accepts() {
    let market = Market::new().await;
    let message = Message::new("hold").with("product", GTIN).with("lot", "L1");
    market.publish(vec![Operation { kind: "quarantine".into(), message, ..Operation::default() }], "").await;
    market.enable(json!({ "code": "custom" })).await;
    assert_eq!(market.get(HOSPITAL, "/v1/stock/quarantine").await["total"], 0);
    assert_eq!(market.decide(1, "accept").await.json()["kind"], "sent");
    assert_eq!(market.get(HOSPITAL, "/v1/stock/quarantine").await["total"], 10);
    assert_eq!(market.get(MAKER, "/v1/stock/quarantine").await["total"], 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn wrong_settings_are_refused_and_frozen_code_does_not_run() {
    let market = Market::new().await;
    market.set_level(12).await;
    market.enable(json!({ "code": "reorder" })).await;
    let ledger = market.ok(HOSPITAL, "/v1/contracts", json!({ "code": "shelf-life" })).await["id"].clone();
    for (contract, cause) in [
        (json!({ "code": "reorder", "parameters": { "fill_percent": 150 } }), "It runs as contract n1"),
        (json!({ "code": "shelf-life", "is_automatic": false }), "Only a node contract"),
        (json!({ "code": "shelf-life", "daily_limit": 3 }), "Only a node contract"),
        (json!({ "code": "shelf-life", "replaces": "n1" }), "cannot replace each other"),
        (json!({ "code": "three-way-match", "replaces": ledger }), "cannot replace each other"),
        (json!({ "code": "three-way-match", "daily_limit": 10_001 }), "at most 10000"),
    ] {
        let response = market.post(HOSPITAL, "/v1/contracts", contract).await;
        assert!(response.status.is_client_error() && response.text().contains(cause), "{}", response.text());
    }
    assert_eq!(market.call(MAKER, STAFF, "/v1/contracts/n1", None).await.status, 404);
    let freeze = Some(json!({ "is_frozen": true }));
    assert_eq!(market.call(AUTHORITY, &[Regulator], "/v1/contract-code/reorder/freeze", freeze).await.status, 200);
    market.run().await;
    let contract = market.get(HOSPITAL, "/v1/contracts/n1").await;
    assert_eq!((&contract["status"], &contract["runs"]), (&json!("frozen"), &json!(1)));
    assert_eq!(market.decide(1, "accept").await.code(), "rules.contract.frozen");
    assert_eq!(market.post(MAKER, "/v1/contracts", json!({ "code": "reorder" })).await.code(), "rules.contract.frozen");
}

#[tokio::test(flavor = "multi_thread")]
async fn events_levels_and_counted_stock_trigger_a_run() {
    let market = Market::new().await;
    let task = tokio::spawn(Arc::clone(&market.0.app.services).run_node_contracts());
    let proposes =
        async |packs: &[u64]| eventually("the proposals", async || market.proposed_packs().await == packs).await;
    market.ok(HOSPITAL, "/v1/contracts", json!({ "code": "reorder" })).await;
    eventually("the first run", async || market.get(HOSPITAL, "/v1/contracts/n1").await["runs"] != 0).await;
    market.set_level(11).await;
    proposes(&[12]).await;
    market.ok(MAKER, "/v1/lots", json!({ "product": GTIN, "lot": "BAGS", "expiry": calendar::expiry_date() })).await;
    let counted = json!({ "lines": [{ "product": GTIN, "lot": "BAGS", "quantity": 1 }] });
    market.ok(HOSPITAL, "/v1/stock/receive", counted).await;
    proposes(&[]).await;
    market.ok(HOSPITAL, "/v1/packs/dispense", packs(0..3)).await;
    proposes(&[14]).await;
    task.abort();
    let _ = task.await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_trial_sees_each_days_stock_and_orders() {
    let market = Market::new().await;
    market.set_level(5).await;
    market.next_day();
    market.ok(HOSPITAL, "/v1/packs/dispense", packs(0..7)).await;
    let short_day = market.0.now_ms() / 86_400_000;
    (0..3).for_each(|_| market.next_day());
    market.order("N2", 8).await;
    market.ship("N2", 10..18).await;
    // On this day only the open order keeps the stock above the level.
    market.next_day();
    market.ok(HOSPITAL, "/v1/packs/receive", packs(10..18)).await;
    let trial = market.ok(HOSPITAL, "/v1/contract-trials", json!({ "code": "reorder" })).await;
    let proposed: Vec<_> = trial["entries"].as_array().unwrap().iter().filter(|it| it["kind"] == "proposed").collect();
    assert_eq!((&trial["runs"], proposed.len()), (&json!(30), 1), "{trial}");
    assert_eq!(proposed[0]["time_ms"].as_u64().unwrap() / 86_400_000, short_day);
    assert!(text(&proposed[0]["text"]["en"]).contains("3 are in stock and 0 on order"), "{trial}");
    assert_eq!((market.proposals().await.len(), market.order_count().await), (0, 2));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_invoice_defaults_to_the_packs_that_are_not_invoiced_yet() {
    let market = Market::new().await;
    market.order("N2", 8).await;
    let path = "/v1/orders/N2/invoices";
    let refusal = async |member, invoice| market.post(member, path, invoice).await.text();
    assert!(refusal(MAKER, json!({ "number": "I1" })).await.contains("no shipped packs"));
    market.ship("N2", 10..13).await;
    assert!(refusal(HOSPITAL, json!({ "number": "I1" })).await.contains("request.order.supplier"));
    assert_eq!(market.ok(MAKER, path, json!({ "number": "I1" })).await["total"], "37.50");
    market.ship("N2", 13..15).await;
    assert!(refusal(MAKER, json!({ "number": " i1" })).await.contains("already has an invoice"));
    assert!(refusal(MAKER, json!({ "number": "I2", "lines": [] })).await.contains("1 to 1000 lines"));
    market.ok(HOSPITAL, "/v1/purchase-orders/N2/cancel", json!({})).await;
    assert_eq!(market.ok(MAKER, path, json!({ "number": "I2" })).await["total"], "25.00");
    let invoices = market.list(HOSPITAL, path, "invoices").await;
    assert_eq!(invoices.iter().map(|invoice| text(&invoice["number"])).collect::<Vec<_>>(), ["I1", "I2"]);
    assert_eq!(market.call(14, STAFF, path, None).await.status, 404);
}

#[tokio::test(flavor = "multi_thread")]
async fn only_an_invoice_that_matches_is_signed() {
    let market = Market::new().await;
    let enable =
        |member| market.ok(member, "/v1/contracts", json!({ "code": "three-way-match", "is_automatic": true }));
    let (buyer, seller) = tokio::join!(enable(HOSPITAL), enable(MAKER));
    assert_eq!(buyer["node"]["ledger_part"], seller["node"]["ledger_part"]);
    let part = format!("/v1/contracts/{}", text(&buyer["node"]["ledger_part"]));
    let lines = json!([{ "product": GTIN, "quantity": 10, "price": "12.51" }]);
    market.ok(MAKER, "/v1/orders/N1/invoices", json!({ "number": "DEAR", "lines": lines })).await;
    market.run().await;
    assert_eq!(market.get(HOSPITAL, &part).await["runs"], 0);

    // A return reopens the order, whose progress the last run has cached.
    market.ok(HOSPITAL, &format!("/v1/packs/return?consignee={MAKER}"), packs(0..1)).await;
    let lines = json!([{ "product": GTIN, "quantity": 10 }]);
    market.ok(MAKER, "/v1/orders/N1/invoices", json!({ "number": "RIGHT", "lines": lines })).await;
    market.run().await;
    assert!(market.texts(HOSPITAL, "n1", "note").await[0].contains("not all billed packs"));
    market.ship("N1", 10..11).await;
    market.ok(HOSPITAL, "/v1/packs/receive", packs(10..11)).await;
    for _ in 0..3 {
        market.run().await;
    }
    for member in [HOSPITAL, MAKER] {
        let notes = market.texts(member, "n1", "note").await;
        assert!(notes.len() == 2 && notes[0].starts_with("Invoice RIGHT for order N1: matched, due on"), "{notes:?}");
    }
    assert_eq!((market.get(HOSPITAL, &part).await["runs"].as_u64(), market.alert_count().await), (Some(2), 1));
    market.ok(HOSPITAL, "/v1/contracts/n1/leave", json!({})).await;
    assert_eq!(market.get(HOSPITAL, &part).await["followers"], json!([MAKER]));
}

#[test]
fn buyer_and_seller_on_two_nodes_sign_the_due_date() {
    let net = Testnet::start(0, None);
    let (buyer, seller) = (&net.nodes[0], &net.nodes[1]);
    let get = |node: &NodeHandle, path: &str| String::from_utf8(node.get(path).unwrap_or_default().1).unwrap();
    std::thread::scope(|scope| {
        for node in [buyer, seller] {
            let (admin, contract) =
                (node.as_staff("admin"), json!({ "code": "three-way-match", "is_automatic": true }));
            scope.spawn(move || admin.record("/v1/contracts", "contract", &contract));
        }
    });
    seller.record("/v1/packs/register", "packs", &seller.packs(&["A1".into()]));
    let lines = json!([{ "product": seller.product(), "quantity": 1, "price": "12.50" }]);
    let order = json!({ "number": "N1", "supplier": { "member": 2 }, "currency": "CNY", "lines": lines });
    wait_until("the buyer's node knows the product", || get(buyer, "/v1/medicines").contains(seller.product()));
    buyer.record("/v1/purchase-orders", "order", &order);
    seller.wait_for_output("order show N1", "Total: 12.50 CNY");
    let scans = json!([seller.scan("A1")]);
    seller.record("/v1/packs/ship?consignee=1&order=N1", "ship", &scans);
    seller.record("/v1/orders/N1/invoices", "invoice", &json!({ "number": "I1" }));
    wait_until("the buyer has the invoice", || {
        get(buyer, "/v1/contracts/n1/activity").contains("not all billed packs")
    });
    assert!(get(buyer, "/v1/orders/N1/invoices").contains(r#""total":"12.50""#));
    buyer.record("/v1/packs/receive", "receive", &scans);
    for node in [buyer, seller] {
        wait_until("both have signed", || get(node, "/v1/contracts/n1/activity").contains("matched, due on"));
        assert!(get(node, "/v1/contracts/1/state").contains("matched, due on"));
    }
}
