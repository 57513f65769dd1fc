//! Tests of purchase orders: their lines and status, and the comparison of shipments and receipts with them.

use crate::{
    capture::{document, object},
    cli_fixture::CliFixture,
    goods::amoxicillin,
    supply_chain::eventually,
    test_node::{TestNode, TestResponse},
    testnet::{Testnet, wait_until},
};
use medproof_core::{
    encoding::Message,
    hash::Digest,
    header::UnixMillis,
    identity::{MemberId, PackId, ProductCode, Serial},
};
use medproof_ledger::{
    documents,
    genesis_file::Role,
    index::LedgerIndex,
    items::{self, ItemReference},
};
use medproof_rules::body::{
    self, Act, Capacity, EventBody, ProductRegister, Return, ReturnReason, SiteId, TradeId, TradeStep,
};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
    trade::service::{
        book_receipt, book_return, check_receipt,
        orders::{overdue, suggest},
    },
};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::sync::Arc;

const AUTHORITY: u32 = 1;
const MAKER: u32 = 2;
const WHOLESALER: u32 = 7;
const HOSPITAL: u32 = 13;
const OTHER_HOSPITAL: u32 = 14;
const ANTIBIOTIC: &str = "09504000059101";
const VACCINE: &str = "09504000059118";
const OUTSIDE_PRODUCT: &str = "09504000059125";
const CASE: &str = "095040000000000011";
const PALLET: &str = "095040000000000028";

/// A node with all members of the demo region. The manufacturer holds the packs S0 to S9 of two products.
struct Market(TestNode);

impl Market {
    async fn new() -> Self {
        let market = Self(TestNode::region(&RateLimits::default()).await);
        for gtin in [ANTIBIOTIC, VACCINE] {
            let act = Act::ProductRegister(ProductRegister {
                product: code(gtin),
                info: amoxicillin(),
                random_serials: false,
            });
            market.0.node.submit_act(MemberId(MAKER), Role::Manufacturer, act).await.unwrap();
            market
                .ok(MAKER, "/v1/lots", json!({ "product": gtin, "lot": "L1", "expiry": calendar::expiry_date() }))
                .await;
            let serials: Vec<_> = (0..10).map(|number| format!("S{number}")).collect();
            market.ok(MAKER, "/v1/packs/register", json!({ "product": gtin, "lot": "L1", "serials": serials })).await;
        }
        market
    }

    fn token(&self, member: u32) -> String {
        self.0.token_of(MemberId(member), &[StaffRole::Machine, StaffRole::GoodsIn], PurposeOfUse::Hoperat)
    }

    async fn post(&self, member: u32, path: &str, body: Value) -> TestResponse {
        self.0.call("POST", path, Some(&self.token(member)), &body.to_string()).await
    }

    async fn ok(&self, member: u32, path: &str, body: Value) -> Value {
        let response = self.post(member, path, body).await;
        assert!(matches!(response.status.as_u16(), 200 | 201), "{path}: {}", response.text());
        response.json()
    }

    async fn get(&self, member: u32, rest: &str) -> TestResponse {
        self.0.call("GET", &format!("/v1/purchase-orders{rest}"), Some(&self.token(member)), "").await
    }

    /// Places the hospital's order for the antibiotic, and returns its ID.
    async fn order(&self, number: &str, quantity: u32) -> String {
        let lines = json!([{ "product": ANTIBIOTIC, "quantity": quantity }]);
        let order = json!({ "number": number, "supplier": { "member": MAKER }, "lines": lines });
        text(&self.ok(HOSPITAL, "/v1/purchase-orders", order).await["id"])
    }

    async fn ship(&self, query: &str, items: Value) -> TestResponse {
        self.post(MAKER, &format!("/v1/packs/ship?consignee={HOSPITAL}&{query}"), items).await
    }

    async fn step(&self, member: u32, step: &str, counterparty: u32, follows: Option<&str>) -> TestResponse {
        let body = json!({ "step": step, "counterparty": counterparty, "follows": follows, "document": {} });
        self.post(member, "/v1/orders", body).await
    }

    async fn send_back(&self, from: u32, to: u32, items: Value) -> TestResponse {
        self.post(from, &format!("/v1/packs/return?consignee={to}"), items).await
    }

    /// Builds the manufacturer's return of a pack to the hospital, as a node without the check would.
    fn false_return(&self, serial: &str) -> Act {
        let pack = ItemReference::Pack(PackId { product: code(ANTIBIOTIC), serial: Serial::new(serial).unwrap() });
        let view = self.0.node.view();
        let items = items::resolve(&LedgerIndex::new(&view), Capacity::Holder, &[pack]).unwrap().items;
        let consignee = MemberId(HOSPITAL);
        Act::Return(Return { reason: ReturnReason::Surplus, consignee, site: SiteId(1), trade: None, items })
    }

    /// Returns the details of a member's alerts about returns.
    async fn return_alerts(&self, member: u32) -> Vec<Value> {
        let staff = if member == AUTHORITY { StaffRole::Regulator } else { StaffRole::Qa };
        let token = self.0.token_of(MemberId(member), &[staff], PurposeOfUse::Hoperat);
        let list = self.0.call("GET", "/v1/alerts?cause=return", Some(&token), "").await.json();
        list["alerts"].as_array().unwrap().iter().map(|alert| alert["details"].clone()).collect()
    }

    /// Waits for the regulator's alerts about returns, and returns the serials in them.
    async fn alerted_serials(&self) -> Vec<String> {
        let task = tokio::spawn(Arc::clone(&self.0.app.services).run_contract_alerts());
        eventually(async || !self.return_alerts(AUTHORITY).await.is_empty()).await;
        task.abort();
        self.return_alerts(AUTHORITY).await.iter().map(|alert| text(&alert["packs"][0]["serial"])).collect()
    }

    fn wait_days(&self, days: u64) {
        self.0.node.clock().set(UnixMillis(self.0.now_ms() + days * 86_400_000));
    }

    /// Asserts the status, and the first line's packs in transit, received and returned, as both parties see them.
    async fn assert_progress(&self, order: &str, status: &str, counts: [u64; 3]) {
        for member in [HOSPITAL, MAKER] {
            let order = self.get(member, &format!("/{order}")).await.json();
            let found = ["in_transit", "received", "returned"].map(|name| order["lines"][0][name].as_u64().unwrap());
            assert_eq!((order["status"].as_str(), found), (Some(status), counts), "{order}");
        }
    }
}

fn code(gtin: &str) -> ProductCode {
    ProductCode::from_gtin14(gtin).unwrap()
}

fn text(value: &Value) -> String {
    value.as_str().unwrap_or_else(|| panic!("{value}")).to_owned()
}

fn packs(gtin: &str, serials: std::ops::Range<u32>) -> Value {
    serials.map(|number| format!("(01){gtin}(21)S{number}")).collect()
}

fn unit(sscc: &str) -> Value {
    json!([format!("(00){sscc}")])
}

/// Returns each item's error code, or an empty string for an accepted item.
fn item_codes(response: &TestResponse) -> Vec<String> {
    let items = response.json()["items"].as_array().cloned().unwrap_or_else(|| panic!("{}", response.text()));
    items.iter().map(|item| item["type"].as_str().unwrap_or_default().to_owned()).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn vaccines_do_not_fill_an_order_for_an_antibiotic() {
    let market = Market::new().await;
    // The console's order, which has no number and no list of lines.
    let step = json!({ "step": "order", "counterparty": MAKER, "document": { "product": ANTIBIOTIC, "packs": 50 } });
    let id = text(&market.ok(HOSPITAL, "/v1/orders", step).await["trade"]);
    let number = text(&market.get(HOSPITAL, &format!("/{id}")).await.json()["number"]);
    let advice = text(&market.step(MAKER, "despatch-advice", HOSPITAL, Some(&id)).await.json()["trade"]);
    let vaccines = packs(VACCINE, 0..4);
    for query in [format!("trade={advice}"), format!("trade={id}"), format!("order={number}")] {
        assert_eq!(item_codes(&market.ship(&query, vaccines.clone()).await), ["request.order.product"; 4]);
    }
    let shipped = market.ship(&format!("trade={advice}&override=agreed%20by%20phone"), vaccines.clone()).await;
    assert_eq!(shipped.json()["order"]["comparison"], "differs", "{}", shipped.text());

    let report = market.ok(HOSPITAL, &format!("/v1/deliveries/check?advice={advice}"), vaccines.clone()).await;
    assert_eq!((&report["agreed"], &report["order"]["comparison"]), (&json!(0), &json!("differs")));
    assert_eq!(report["over"][3]["type"], "request.order.product");
    for query in [format!("?trade={advice}"), format!("?order={number}"), String::new()] {
        let refused = market.post(HOSPITAL, &format!("/v1/packs/receive{query}"), vaccines.clone()).await;
        assert_eq!(item_codes(&refused), ["request.order.product"; 4], "{query}");
    }
    assert_eq!(market.post(HOSPITAL, "/v1/packs/receive?override=%20", vaccines.clone()).await.status, 400);
    market.ok(HOSPITAL, "/v1/packs/receive?override=needed", vaccines).await;

    market.assert_progress(&number, "open", [0, 0, 0]).await;
    let order = market.get(HOSPITAL, &format!("/{number}")).await.json();
    assert_eq!((&order["lines"][1]["ordered"], &order["lines"][1]["received"]), (&json!(0), &json!(4)));
    let reasons: Vec<_> = order["overrides"].as_array().unwrap().iter().map(|note| text(&note["reason"])).collect();
    assert_eq!((reasons, &order["comparison"]), (vec!["agreed by phone".into(), "needed".into()], &json!("differs")));
}

#[tokio::test(flavor = "multi_thread")]
async fn partial_deliveries_cases_cancelled_shipments_and_returns_add_up() {
    let market = Market::new().await;
    market.order("A1", 6).await;
    market.ok(MAKER, "/v1/units/pack", json!({ "sscc": CASE, "items": packs(ANTIBIOTIC, 0..4) })).await;
    market.ok(MAKER, "/v1/units/pack", json!({ "sscc": PALLET, "items": unit(CASE) })).await;
    assert_eq!(market.ship("order=a1", packs(ANTIBIOTIC, 4..7)).await.json()["order"]["comparison"], "matches");
    let refused = market.ship("order=A1", unit(PALLET)).await;
    assert!(
        text(&refused.json()["detail"]).contains("6 packs of 09504000059101. This would make 7"),
        "{}",
        refused.text()
    );
    market.ok(MAKER, "/v1/packs/ship-cancel", packs(ANTIBIOTIC, 4..7)).await;
    market.assert_progress("A1", "open", [0, 0, 0]).await;

    let early = market.post(HOSPITAL, "/v1/packs/receive?order=A1", unit(PALLET)).await;
    assert!(text(&early.json()["detail"]).contains("has not shipped"), "{}", early.text());
    assert_eq!(market.ship("order=A1", unit(PALLET)).await.status, 200);
    market.assert_progress("A1", "open", [4, 0, 0]).await;
    market.ok(HOSPITAL, "/v1/packs/receive", unit(PALLET)).await;
    market.ok(HOSPITAL, "/v1/units/unpack", json!({ "sscc": PALLET })).await;
    market.ok(HOSPITAL, "/v1/units/unpack", json!({ "sscc": CASE })).await;
    market.ok(HOSPITAL, "/v1/packs/put-away", packs(ANTIBIOTIC, 0..4)).await;
    market.assert_progress("A1", "partly-delivered", [0, 4, 0]).await;

    // S3 is no longer the seller's, so it must not use up one of the two outstanding packs.
    let shipped = market.ship("order=A1", packs(ANTIBIOTIC, 3..7)).await;
    assert_eq!(item_codes(&shipped), ["rules.holder.other", "", "", "request.order.quantity"]);
    assert_eq!(shipped.json()["order"]["comparison"], "differs");
    market.ok(HOSPITAL, "/v1/packs/receive?order=A1", packs(ANTIBIOTIC, 4..6)).await;
    market.assert_progress("A1", "delivered", [0, 6, 0]).await;
    let cancel = async || market.post(HOSPITAL, "/v1/purchase-orders/A1/cancel", json!({ "reason": "enough" })).await;
    assert_eq!(cancel().await.code(), "request.order.delivered");

    market.ok(HOSPITAL, &format!("/v1/packs/return?consignee={MAKER}"), packs(ANTIBIOTIC, 0..2)).await;
    market.assert_progress("A1", "partly-delivered", [0, 4, 2]).await;
    market.ok(MAKER, "/v1/packs/receive", packs(ANTIBIOTIC, 0..2)).await;
    assert_eq!(market.ship("order=A1", packs(ANTIBIOTIC, 0..1)).await.status, 200);
    for _ in 0..2 {
        let order = cancel().await.json();
        assert_eq!(
            (&order["lines"][0]["outstanding"], &order["cancellation"]["reason"]),
            (&json!(0), &json!("enough"))
        );
    }
    assert_eq!(market.ship("order=A1", packs(ANTIBIOTIC, 1..2)).await.code(), "request.order.cancelled");
    let late = market.post(HOSPITAL, "/v1/packs/receive", packs(ANTIBIOTIC, 0..1)).await;
    assert_eq!(late.code(), "request.order.cancelled");
    market.assert_progress("A1", "cancelled", [1, 4, 2]).await;
    let unsent = market.0.call("GET", "/v1/orders?unsent=true", Some(&market.token(MAKER)), "").await;
    assert_eq!(unsent.json()["steps"], json!([]));
}

#[tokio::test(flavor = "multi_thread")]
async fn concurrent_shipments_before_their_despatch_advices_cannot_exceed_the_order() {
    let market = Market::new().await;
    market.order("A1", 3).await;
    let [first, second] = ["ab", "cd"].map(|byte| format!("order=A1&trade={}", byte.repeat(32)));
    let (first, second) =
        tokio::join!(market.ship(&first, packs(ANTIBIOTIC, 0..2)), market.ship(&second, packs(ANTIBIOTIC, 2..4)));
    let mut codes = [item_codes(&first), item_codes(&second)].concat();
    codes.sort();
    assert_eq!(codes, ["", "", "", "request.order.quantity"]);
    market.assert_progress("A1", "open", [3, 0, 0]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn wrong_parties_and_missing_steps_are_named() {
    let market = Market::new().await;
    let id = market.order("A1", 3).await;
    let ship = async |member, query: String, serials| {
        market.post(member, &format!("/v1/packs/ship?{query}"), packs(ANTIBIOTIC, serials)).await
    };
    assert_eq!(ship(MAKER, format!("consignee={WHOLESALER}&order=A1"), 0..1).await.code(), "request.order.buyer");
    assert_eq!(ship(MAKER, format!("consignee={WHOLESALER}"), 0..1).await.status, 200);
    market.ok(WHOLESALER, "/v1/packs/receive", packs(ANTIBIOTIC, 0..1)).await;
    assert_eq!(
        ship(WHOLESALER, format!("consignee={HOSPITAL}&trade={id}"), 0..1).await.code(),
        "request.order.supplier"
    );
    assert_eq!(ship(WHOLESALER, format!("consignee={HOSPITAL}"), 0..1).await.status, 200);
    let received = market.post(HOSPITAL, "/v1/packs/receive?order=A1", packs(ANTIBIOTIC, 0..1)).await;
    assert_eq!(received.code(), "request.order.supplier");
    assert_eq!(market.step(WHOLESALER, "despatch-advice", HOSPITAL, Some(&id)).await.code(), "request.order.supplier");
    for name in ["A1", &id] {
        assert_eq!(market.get(WHOLESALER, &format!("/{name}")).await.code(), "request.order.unknown");
    }
    assert_eq!(market.get(WHOLESALER, "").await.json()["orders"], json!([]));

    assert_eq!(market.step(HOSPITAL, "order", HOSPITAL, None).await.code(), "rules.trade.self");
    let early = market.post(HOSPITAL, &format!("/v1/deliveries/check?advice={id}"), json!([])).await;
    assert!(early.status == 409 && early.text().contains("has not shipped"), "{}", early.text());
    // Earlier releases accepted steps whose predecessor was exchanged off the ledger.
    for (member, step, other, follows) in [
        (MAKER, "confirmation", HOSPITAL, None),
        (MAKER, "sale", HOSPITAL, Some("ab".repeat(32))),
        (HOSPITAL, "delivery", MAKER, Some(id)),
    ] {
        assert_eq!(market.step(member, step, other, follows.as_deref()).await.status, 201, "{step}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn order_without_readable_lines_is_never_a_match() {
    let market = Market::new().await;
    let lines = json!([{ "product": ANTIBIOTIC, "packs": 1 }, "and some vaccines"]);
    let step = json!({ "step": "order", "counterparty": MAKER, "document": { "lines": lines } });
    let free_form = text(&market.ok(HOSPITAL, "/v1/orders", step).await["trade"]);
    // An order whose document is on another node.
    let (salt, document) = ([7; 32], json!({ "product": ANTIBIOTIC, "packs": 1 }).to_string());
    let commitment = body::document(&salt, document.as_bytes());
    let act = Act::Order(TradeStep { trade: TradeId([0xab; 32]), follows: None, counterparty: MemberId(MAKER) });
    let body = EventBody::new(Digest::ZERO, act).with_documents(vec![commitment]);
    market.0.node.act(MemberId(HOSPITAL), Role::Hospital, &body).await.unwrap();
    for (serial, id) in (0..).zip([free_form, "ab".repeat(32)]) {
        let items = packs(ANTIBIOTIC, serial..serial + 1);
        let shipped = market.ship(&format!("order={id}"), items.clone()).await.json();
        let checked = market.ok(HOSPITAL, &format!("/v1/deliveries/check?advice={id}"), items.clone()).await;
        let received = market.ok(HOSPITAL, &format!("/v1/packs/receive?trade={id}"), items).await;
        for response in [shipped, checked, received] {
            assert_eq!(response["order"]["comparison"], "not-compared", "{response}");
        }
        market.assert_progress(&id, "partly-delivered", [0, 1, 0]).await;
    }
    let altered = [&salt[..], document.replace(":1", ":9").as_bytes()].concat();
    assert_eq!(documents::import(&*market.0.app.rows, &commitment, altered), Ok(false));
}

#[tokio::test(flavor = "multi_thread")]
async fn invalid_orders_are_refused_with_their_cause() {
    let market = Market::new().await;
    market.order("A1", 1).await;
    let line = |product: &str, price: Value| json!({ "product": product, "quantity": 1, "price": price });
    let plain = line(ANTIBIOTIC, Value::Null);
    for (change, expected) in [
        (json!({ "number": " a1 " }), "request.order.number"),
        (json!({ "supplier": { "member": HOSPITAL } }), "rules.trade.self"),
        (json!({ "supplier": { "member": MAKER, "name": "Example" } }), "Give either"),
        (json!({ "lines": [] }), "1 to 1000 lines"),
        (json!({ "lines": [plain, plain] }), "on two lines"),
        (json!({ "lines": [line(OUTSIDE_PRODUCT, Value::Null)] }), "is not on the ledger"),
        (json!({ "lines": [line(ANTIBIOTIC, json!("1.50"))] }), "needs a currency"),
        (json!({ "lines": [line(ANTIBIOTIC, json!("1,50"))], "currency": "EUR" }), "is not a price"),
        (json!({ "lines": [line(ANTIBIOTIC, json!("0.00001"))], "currency": "EUR" }), "is not a price"),
        (json!({ "currency": "元" }), "is not a currency code"),
        (json!({ "delivery_date": "31.01.2030" }), "YYYY-MM-DD"),
    ] {
        let mut order = json!({ "supplier": { "member": MAKER }, "lines": [plain] });
        order.as_object_mut().unwrap().extend(change.as_object().unwrap().clone());
        let response = market.post(HOSPITAL, "/v1/purchase-orders", order).await;
        assert!(response.status.is_client_error() && response.text().contains(expected), "{}", response.text());
    }
    // Another buyer can use the number. The seller then needs the recipient or the ID to tell the two apart.
    let same = json!({ "number": "A1", "supplier": { "member": MAKER }, "lines": [plain] });
    market.ok(WHOLESALER, "/v1/purchase-orders", same).await;
    assert_eq!(market.get(MAKER, "/A1").await.code(), "request.order.ambiguous");
    assert_eq!(market.ship("order=A1", packs(ANTIBIOTIC, 0..1)).await.status, 200);
    assert_eq!(market.get(HOSPITAL, "/A1").await.json()["lines"][0]["in_transit"], 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn receipts_from_an_outside_supplier_count_once_and_orders_are_paged() {
    let market = Market::new().await;
    market.order("A1", 1).await;
    let lines = json!([{ "product": OUTSIDE_PRODUCT, "name": "Saline", "quantity": 600 }]);
    let order = json!({ "number": "B1", "supplier": { "name": "Example Infusions" }, "lines": lines });
    market.ok(HOSPITAL, "/v1/purchase-orders", order).await;
    let (services, buyer) = (&*market.0.app.services, MemberId(HOSPITAL));
    let bags = |quantity: u32| (code(OUTSIDE_PRODUCT), quantity);
    let problems = |request: u8, lines: &[(ProductCode, u32)]| -> Vec<String> {
        let checked = check_receipt(services, buyer, "B1", &Digest([request; 32]), lines).unwrap();
        assert_eq!(checked.supplier.name.as_deref(), Some("Example Infusions"));
        checked.problems.iter().map(|problem| problem.as_ref().map_or("", |it| it.code()).to_owned()).collect()
    };
    for _ in 0..2 {
        assert_eq!(problems(1, &[bags(400)]), [""]);
        book_receipt(services, buyer, "B1", &Digest([1; 32]), &[bags(400)], None).unwrap();
    }
    let mixed = [bags(150), (code(VACCINE), 1), bags(51)];
    assert_eq!(problems(2, &mixed), ["", "request.order.product", "request.order.quantity"]);
    assert!(book_return(services, buyer, "B1", &Digest([3; 32]), &[bags(400), bags(1)]).is_err());
    book_return(services, buyer, "B1", &Digest([3; 32]), &[bags(1)]).unwrap();
    assert_eq!(problems(2, &[bags(201)]), [""]);
    assert!(check_receipt(services, MemberId(MAKER), "B1", &Digest::ZERO, &[bags(1)]).is_err());

    let numbers = async |query: &str| {
        let page = market.get(HOSPITAL, query).await.json();
        let numbers: Vec<_> = page["orders"].as_array().unwrap().iter().map(|order| text(&order["number"])).collect();
        (numbers.join(" "), page["next"].as_str().map(str::to_owned))
    };
    let (first, next) = numbers("?most=1").await;
    let (second, last) = numbers(&format!("?most=1&before={}", next.unwrap())).await;
    assert_eq!((first.as_str(), second.as_str(), last), ("B1", "A1", None));
    for (query, expected) in [
        ("?status=partly-delivered,cancelled", "B1"),
        ("?status=open", "A1"),
        ("?supplier=infusions", "B1"),
        ("?supplier=2", "A1"),
        ("?product=9504000059101", "A1"),
        ("?buyer=7", ""),
    ] {
        assert_eq!(numbers(query).await.0, expected, "{query}");
    }
    assert_eq!(market.get(HOSPITAL, "?status=done").await.status, 400);
}

#[tokio::test(flavor = "multi_thread")]
async fn amounts_are_rounded_to_the_minor_unit_and_add_up() {
    let market = Market::new().await;
    for (currency, prices, expected) in [
        ("CNY", ["1.144", "0.3333"], ["114.40", "1.00", "115.40"]),
        ("EUR", ["2", "0.005"], ["200.00", "0.02", "200.02"]),
        ("JPY", ["1.144", "0.5"], ["114", "2", "116"]),
        ("KWD", ["1.144", "0.3331"], ["114.400", "0.999", "115.399"]),
    ] {
        let lines = json!([
            { "product": ANTIBIOTIC, "quantity": 100, "price": prices[0] },
            { "product": VACCINE, "quantity": 3, "price": prices[1] },
        ]);
        let new = json!({ "number": currency, "supplier": { "member": MAKER }, "currency": currency, "lines": lines });
        let order = market.ok(HOSPITAL, "/v1/purchase-orders", new).await;
        assert_eq!([&order["lines"][0]["amount"], &order["lines"][1]["amount"], &order["total"]], expected);
        assert_eq!(order["lines"][1]["price"], prices[1]);
        let invoice = json!({ "number": "I1", "lines": lines });
        assert_eq!(market.ok(MAKER, &format!("/v1/orders/{currency}/invoices"), invoice).await["total"], expected[2]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn open_orders_are_suggested_and_become_overdue() {
    let market = Market::new().await;
    let (node, buyer) = (&*market.0.node, MemberId(HOSPITAL));
    market.order("A1", 2).await;
    market.order("A2", 1).await;
    market.ship("order=A2", packs(ANTIBIOTIC, 0..1)).await;
    market.ok(HOSPITAL, "/v1/packs/receive", packs(ANTIBIOTIC, 0..1)).await;
    let lines = json!([{ "product": ANTIBIOTIC, "quantity": 5 }, { "product": VACCINE, "quantity": 1 }]);
    let supplier = json!({ "name": "North（示例）Ltd" });
    let order = json!({ "number": "B1", "supplier": supplier, "delivery_date": "2100-01-01", "lines": lines });
    assert_eq!(market.ok(HOSPITAL, "/v1/purchase-orders", order).await["is_sent"], false);
    book_receipt(&market.0.app.services, buyer, "B1", &Digest::ZERO, &[(code(VACCINE), 1)], None).unwrap();
    let maker = LedgerIndex::new(&node.view()).member(MemberId(MAKER)).unwrap().unwrap();
    for (supplier, product, expected) in [
        (None, ANTIBIOTIC, "A1 B1"),
        (Some("ＮＯＲＴＨ (示例) ltd"), ANTIBIOTIC, "B1"),
        (Some("North"), ANTIBIOTIC, ""),
        (Some(maker.name_zh.as_str()), ANTIBIOTIC, "A1"),
        (Some(maker.name_en.as_str()), ANTIBIOTIC, "A1"),
        (None, VACCINE, ""),
    ] {
        assert_eq!(suggest(node, buyer, supplier, &[code(product)]).unwrap().join(" "), expected, "{supplier:?}");
    }
    for (days, expected) in [(14, ""), (1, "A1")] {
        market.wait_days(days);
        assert_eq!(overdue(node, buyer).unwrap().join(" "), expected);
        let order = market.get(HOSPITAL, "/A1").await.json();
        assert_eq!([&order["is_sent"], &order["is_overdue"]], [true, !expected.is_empty()]);
    }
    assert!(overdue(node, MemberId(MAKER)).unwrap().is_empty(), "a sale is not a purchase");
    market.ok(HOSPITAL, "/v1/purchase-orders/A1/cancel", json!({})).await;
    assert!(overdue(node, buyer).unwrap().is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn only_goods_that_an_order_delivered_are_returned_under_it() {
    let market = Market::new().await;
    let id = market.order("A1", 2).await;
    market.ship("order=A1", packs(ANTIBIOTIC, 0..2)).await;
    market.ship("", packs(ANTIBIOTIC, 2..3)).await;
    market.ok(HOSPITAL, "/v1/packs/receive", packs(ANTIBIOTIC, 0..3)).await;
    let counted = [(code(ANTIBIOTIC), 1)];
    assert!(book_return(&market.0.app.services, MemberId(HOSPITAL), "A1", &Digest::ZERO, &counted).is_err());
    let path = format!("/v1/packs/return?consignee={MAKER}&trade={id}");
    assert_eq!(item_codes(&market.post(HOSPITAL, &path, packs(ANTIBIOTIC, 1..3)).await), ["", "request.parameter"]);
    market.assert_progress("A1", "partly-delivered", [0, 1, 1]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn returns_go_only_to_earlier_holders_and_issuers() {
    const REFUSED: &str = "request.return-recipient";
    let market = Market::new().await;
    market.ok(MAKER, "/v1/units/pack", json!({ "sscc": CASE, "items": packs(ANTIBIOTIC, 0..4) })).await;
    market.ok(MAKER, "/v1/units/pack", json!({ "sscc": PALLET, "items": unit(CASE) })).await;
    for (from, to) in [(MAKER, WHOLESALER), (WHOLESALER, HOSPITAL)] {
        assert_eq!(market.send_back(from, to, unit(PALLET)).await.code(), REFUSED);
        market.ok(from, &format!("/v1/packs/ship?consignee={to}"), unit(PALLET)).await;
        market.ok(to, "/v1/packs/receive", unit(PALLET)).await;
    }
    market.ok(HOSPITAL, "/v1/units/unpack", json!({ "sscc": PALLET })).await;
    assert_eq!(market.send_back(HOSPITAL, OTHER_HOSPITAL, unit(CASE)).await.code(), REFUSED);
    assert_eq!(market.send_back(HOSPITAL, WHOLESALER, packs(ANTIBIOTIC, 0..1)).await.status, 200);
    assert_eq!(market.send_back(HOSPITAL, MAKER, packs(ANTIBIOTIC, 1..2)).await.status, 200);

    // The wholesaler once held the case, but not the pack that is added to it.
    market.ship("", packs(ANTIBIOTIC, 4..5)).await;
    market.ok(HOSPITAL, "/v1/packs/receive", packs(ANTIBIOTIC, 4..5)).await;
    market.ok(HOSPITAL, "/v1/units/pack", json!({ "sscc": CASE, "items": packs(ANTIBIOTIC, 4..5) })).await;
    assert_eq!(market.send_back(HOSPITAL, WHOLESALER, unit(CASE)).await.code(), REFUSED);
    market.ok(HOSPITAL, "/v1/units/unpack", json!({ "sscc": CASE })).await;
    assert_eq!(item_codes(&market.send_back(HOSPITAL, WHOLESALER, packs(ANTIBIOTIC, 2..5)).await), ["", "", REFUSED]);
    market.0.node.submit_act(MemberId(MAKER), Role::Manufacturer, market.false_return("S8")).await.unwrap();
    assert_eq!(market.alerted_serials().await, ["S8"], "the proper returns raise no alert");

    let (node, token) = (&market.0.node, market.token(MAKER));
    let body = EventBody::new(Digest::ZERO, market.false_return("S9"));
    let signed = node.sign(MemberId(MAKER), Role::Manufacturer, &body).unwrap().to_bytes();
    let headers = [("authorization", token.as_str()), ("content-type", "application/vnd.medproof.event")];
    assert_eq!(market.0.call_bytes("POST", "/v1/events", &headers, signed).await.code(), REFUSED);

    let gln = LedgerIndex::new(&node.view()).member(MemberId(HOSPITAL)).unwrap().unwrap().gln;
    let mut event = object("OBSERVE", "shipping", "returned", &[format!("https://id.gs1.org/01/{ANTIBIOTIC}/21/S9")]);
    event["destinationList"] =
        json!([{ "type": "owning_party", "destination": format!("https://id.gs1.org/417/{gln}") }]);
    let job = market.0.capture_with_token(&token, &document(&[event]), "rollback").await;
    assert!(job.to_string().contains(REFUSED), "{job}");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_regulator_hears_of_a_false_return_unless_it_is_old() {
    let market = Market::new().await;
    for serial in ["S0", "S1"] {
        market.wait_days(31);
        market.0.node.submit_act(MemberId(MAKER), Role::Manufacturer, market.false_return(serial)).await.unwrap();
    }
    // Passing the pack on afterwards does not make the hospital an earlier holder.
    market.ok(HOSPITAL, "/v1/packs/receive", packs(ANTIBIOTIC, 1..2)).await;
    assert_eq!(market.send_back(HOSPITAL, MAKER, packs(ANTIBIOTIC, 1..2)).await.status, 200);
    assert_eq!(market.alerted_serials().await, ["S1"]);
    let alerts = market.return_alerts(AUTHORITY).await;
    assert_eq!([&alerts[0]["sender"], &alerts[0]["consignee"], &alerts[0]["count"]], [MAKER, HOSPITAL, 1]);
    assert!(market.return_alerts(MAKER).await.is_empty());
}

#[test]
fn commands_keep_an_outside_order_with_exact_prices_across_a_restart() {
    let cli = CliFixture::new();
    let node = cli.run();
    let create =
        ["order", "create", "--supplier", "示例医药", "--number", "采购/2027 1", "--currency", "cny", "--line"];
    let lines = [format!("{OUTSIDE_PRODUCT}=3@0.10=氯化钠注射液"), format!("{VACCINE}=1000@19.999")];
    let order = cli.json(&[&create[..], &[&lines[0], "--line", &lines[1], "--delivery-date", "2020-01-31"]].concat());
    let shown = String::from_utf8(cli.call(&["order", "show", "采购/2027 1"]).stdout).unwrap();
    for expected in [": Open, overdue", "Deliver by: 2020-01-31", "Send this one yourself"] {
        assert!(shown.contains(expected), "{shown}");
    }
    assert_eq!((&order["lines"][0]["amount"], &order["total"]), (&json!("0.30"), &json!("19999.30")));
    let refused = cli.call(&[&create[..], &[&format!("{VACCINE}=1,000")]].concat());
    assert!(String::from_utf8_lossy(&refused.stderr).contains("is not an order line"), "{refused:?}");
    cli.json(&["order", "cancel", "采购/2027 1", "--reason", "duplicate"]);
    node.stop();
    let _node = cli.run();
    let shown = String::from_utf8(cli.call(&["order", "show", "采购/2027 1"]).stdout).unwrap();
    for expected in [": Cancelled", "氯化钠注射液", "Total: 19999.30 CNY", "Reason: duplicate"] {
        assert!(shown.contains(expected), "{shown}");
    }
    assert_eq!(cli.json(&["order", "search", "--status", "cancelled"])["orders"][0]["id"], order["id"]);
}

#[test]
fn seller_on_another_node_gets_the_lines_and_the_cancellation() {
    let net = Testnet::start(0, None);
    let (buyer, seller, other) = (&net.nodes[0], &net.nodes[1], &net.nodes[2]);
    seller.record("/v1/packs/register", "packs", &seller.packs(&["A1", "A2", "A3"].map(String::from)));
    let lines = json!([{ "product": seller.product(), "quantity": 1, "price": "12.50" }]);
    let order = json!({ "number": "N1", "supplier": { "member": 2 }, "currency": "CNY", "lines": lines });
    wait_until("the buyer's node knows the product", || {
        matches!(buyer.post("/v1/purchase-orders", &format!("order-{}", buyer.height()), &order), Some((201, _)))
    });
    seller.wait_for_output("order show N1", "Total: 12.50 CNY");
    let shipped = seller.output(&format!("pack ship --to 1 --order N1 {} {}", seller.scan("A1"), seller.scan("A2")));
    assert!(shipped.contains("More than was ordered"), "{shipped}");
    wait_until("the buyer sees the shipment", || buyer.json("order show N1")["lines"][0]["in_transit"] == 1);
    buyer.json("order cancel N1 --reason mistake");
    seller.wait_for_output("order show N1", "Reason: mistake");
    let refused = seller.output(&format!("pack ship --to 1 --order N1 {}", seller.scan("A3")));
    assert!(refused.contains("The order is cancelled"), "{refused}");
    assert_eq!(other.json("order search")["orders"], json!([]));
}
