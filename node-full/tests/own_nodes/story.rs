//! One story from the orders to a closed recall. Its figures are the same on one node, on four, and with outages.

use crate::{
    cli_fixture::RunningNode,
    founding::{FoundingFixture, RUN},
    stock_balance::fields,
    testnet::{NodeHandle, wait_until},
};
use medproof_tests::calendar;
use serde_json::{Value, json};

const REGULATOR: usize = 0;
const MAKER: usize = 1;
const WHOLESALER: usize = 2;
const HOSPITAL: usize = 3;
const SALINE: &str = "09504000059125";

#[derive(Clone, Copy, PartialEq)]
enum Layout {
    Hosted,
    OwnNodes,
    Outages,
}

struct Region {
    layout: Layout,
    nodes: Vec<Option<RunningNode>>,
    staff: Vec<NodeHandle>,
    fixture: FoundingFixture,
}

impl Region {
    /// Founds the regulator's chain and admits the others, without a restart.
    fn start(layout: Layout) -> Self {
        let mut fixture = FoundingFixture::new(4);
        let address = fixture.address(REGULATOR);
        fixture.join_founders(1);
        let mut nodes = vec![Some(fixture.run(REGULATOR, RUN))];
        let first = fixture.members[REGULATOR].clone();
        let mut staff = vec![first.as_staff("regulator")];
        for (at, role) in [(MAKER, "manufacturer"), (WHOLESALER, "wholesaler"), (HOSPITAL, "hospital")] {
            let names = format!("--role {role} --name-zh {role} --name-en {role}");
            let number = at + 1;
            let own = if layout == Layout::Hosted { first.clone() } else { fixture.members[at].clone() };
            if layout == Layout::Hosted {
                let key = first.json(&format!("keys new --member {number}"));
                let proof = format!("--key {} --signature {}", key["public"], key["signature"]).replace('"', "");
                first.json(&format!("member add {number} {names} {proof}"));
                first
                    .wait_for_output(&format!("account add {role} --staff admin --member {number} --json"), "password");
            } else {
                first.json(&format!("member invite {role}.toml --address {address} {names}"));
                let reply = own.json(&fixture.join(at, "").replace("network", role));
                nodes.push(Some(fixture.run(at, "run")));
                let admit =
                    format!("member admit {role}.reply.toml --fingerprint {}", reply["fingerprint"].as_str().unwrap());
                fixture.edit(&format!("{role}.reply.toml"), |text| text.replace("@127.", "@128."));
                assert!(String::from_utf8(first.call(&admit).stderr).unwrap().contains("The fingerprint differs"));
                fixture.edit(&format!("{role}.reply.toml"), |text| text.replace("@128.", "@127."));
                first.json(&admit);
                wait_until("the new node knows its member", || own.height() >= first.height());
            }
            let roles = "--staff machine --staff qa --staff pharmacist --purpose TREAT";
            staff.push(own.with_token(&format!("--subject staff {roles} --member {number}")));
            // A running node looks for new keys once a second.
            let step = json!({ "step": "confirmation", "counterparty": 1, "document": { "note": "Joined" } });
            let mut attempts = 0..;
            wait_until("the node signs for its member", || {
                let key = format!("joined-{}", attempts.next().unwrap());
                staff[at].post("/v1/orders", &key, &step).unwrap().0 != 403
            });
        }
        Self { layout, nodes, staff, fixture }
    }

    fn post(&self, at: usize, path: &str, body: Value) {
        if self.nodes[REGULATOR].is_some() {
            let height = self.staff[REGULATOR].height();
            wait_until("the node has caught up", || self.staff[at].height() >= height);
        }
        let key = medproof_core::hash::sha256(format!("{path} {body}").as_bytes());
        self.staff[at].record(path, &medproof_basics::keyring::to_hex(&key.0), &body);
    }

    fn get(&self, at: usize, path: &str) -> Value {
        serde_json::from_slice(&self.staff[at].get(path).unwrap().1).unwrap()
    }

    /// Waits until each of `members` reads `expected` at a path.
    fn expect(&self, members: &[usize], path: &str, read: impl Fn(&Value) -> Value, expected: Value) {
        for at in members {
            let now = || read(&self.get(*at, path));
            wait_until(&format!("member {at} reads {expected} at {path}, not {}", now()), || now() == expected);
        }
    }

    /// Runs a step, if there are outages with one node killed.
    fn without(&mut self, at: usize, step: impl FnOnce(&Self)) {
        if self.layout != Layout::Outages {
            return step(self);
        }
        self.nodes[at] = None;
        step(self);
        self.nodes[at] = Some(self.fixture.run(at, "run"));
    }

    /// Waits for the order's status, and each line's packs in transit, received and returned.
    fn expect_order(&self, status: &str, lines: Value) {
        let read = |it: &Value| {
            json!([it["status"], it.get("lines").map(|it| fields(it, &["in_transit", "received", "returned"]))])
        };
        self.expect(&[WHOLESALER, HOSPITAL], "/v1/purchase-orders/PO-1", read, json!([status, lines]));
    }

    fn tablets(&self) -> [String; 2] {
        ["A1", "A2"].map(|serial| self.staff[MAKER].scan(serial))
    }

    fn supply(&mut self) {
        let maker = &self.staff[MAKER];
        let product = maker.product();
        let medicine = json!({
            "product": product, "name_zh": "示例片", "name_en": "Tablets", "holder": "Maker", "form": "tablet",
            "strength": "5 mg", "pack_size": "10 tablets",
        });
        self.post(MAKER, "/v1/medicines", medicine);
        self.post(MAKER, "/v1/lots", json!({ "product": product, "lot": "L1", "expiry": calendar::expiry_date() }));
        self.post(MAKER, "/v1/packs/register", maker.packs(&["A1", "A2"].map(String::from)));
        self.post(MAKER, "/v1/packs/ship?consignee=3", json!(self.tablets()));
        self.without(MAKER, |it| it.post(WHOLESALER, "/v1/packs/receive", json!(it.tablets())));
        let lines = json!([
            { "product": product, "quantity": 2, "price": "9" },
            { "product": SALINE, "name": "Saline", "quantity": 100, "price": "3" },
        ]);
        let order = json!({ "number": "PO-1", "supplier": { "member": 3 }, "currency": "CNY", "lines": lines });
        self.without(WHOLESALER, |it| it.post(HOSPITAL, "/v1/purchase-orders", order));
        let mut line = bags(100)["lines"][0].take();
        line["medicine"] = json!({ "name_en": "Saline", "pack_size": "1 bag" });
        self.post(WHOLESALER, "/v1/goods-in", json!({ "lines": [line], "prices": [{ "price": "2" }] }));
        self.expect_order("open", json!([[0, 0, 0], [0, 0, 0]]));
    }

    fn deliver(&mut self) {
        self.without(HOSPITAL, |it| it.post(WHOLESALER, "/v1/packs/ship?consignee=4&order=PO-1", json!(it.tablets())));
        self.without(REGULATOR, |it| it.post(WHOLESALER, "/v1/stock/ship", bags(100)));
        self.expect_order("open", json!([[2, 0, 0], [100, 0, 0]]));
        self.post(HOSPITAL, "/v1/packs/receive", json!(self.tablets()));
        self.post(HOSPITAL, "/v1/goods-in", bags(100));
        self.expect_order("delivered", json!([[0, 2, 0], [0, 100, 0]]));
        self.post(WHOLESALER, "/v1/orders/PO-1/invoices", json!({ "number": "I-1" }));
        self.expect(&[HOSPITAL], "/v1/orders/PO-1/invoices", |it| it["invoices"][0]["total"].clone(), json!("318.00"));
        assert_eq!(self.get(WHOLESALER, "/v1/stock/value?from=2020-01-01")["sum"]["revenue"]["amount"], "318.00");
        assert_eq!(self.get(MAKER, "/v1/stock/shipments?order=PO-1")["type"], "request.order.unknown");
    }

    fn recall(&self) {
        let batch = json!({ "product": SALINE, "lot": "S1" });
        self.post(REGULATOR, "/v1/recalls", json!({ "product": SALINE, "lot": "S1", "measure": "recall" }));
        let progress = format!("/v1/recalls/progress?product={SALINE}&lot=S1");
        let of_holders = |it: &Value, pointer: &str| {
            let row =
                |member| it["holders"].as_array()?.iter().find(|it| it["member"] == member)?.pointer(pointer).cloned();
            [3, 4].map(row)
        };
        let uncollected =
            |it: &Value| json!(of_holders(it, "/collection/uncollected").map(|it| it.unwrap_or(json!(0))));
        self.expect(&[REGULATOR], &progress, uncollected, json!([0, 100]));
        self.post(HOSPITAL, "/v1/stock/return", bags(100));
        self.expect_order("partly-delivered", json!([[0, 2, 0], [0, 0, 100]]));
        self.expect(&[REGULATOR], &progress, uncollected, json!([100, 0]));
        self.post(WHOLESALER, "/v1/stock/customer-return", bags(100));
        assert_eq!(self.get(WHOLESALER, "/v1/stock/value?from=2020-01-01")["sum"]["revenue"]["amount"], "18.00");
        for holder in [WHOLESALER, HOSPITAL] {
            self.post(holder, "/v1/recalls/complete", batch.clone());
        }
        self.staff[REGULATOR]
            .wait_for_output(&format!("recall close --product {SALINE} --lot S1"), "The regulator closed");
    }

    fn report(&self) {
        let report = json!({ "code": self.tablets()[0], "signs": ["seal-broken"], "note": "Pale tablets" });
        let (_, filed) = self.staff[HOSPITAL].post("/v1/reports", "report", &report).unwrap();
        let id = serde_json::from_slice::<Value>(&filed).unwrap()["id"].take();
        self.post(HOSPITAL, &format!("/v1/alerts/{}", id.as_str().unwrap()), json!({ "outcome": "confirmed" }));
        let details = |it: &Value| {
            let alert = it["alerts"].as_array().unwrap().iter().find(|it| it["cause"] == "suspicion");
            json!(alert.map(|it| [&it["details"]["signs"], &it["details"]["reports"]]))
        };
        self.expect(&[REGULATOR], "/v1/alerts", details, json!([report["signs"], [id]]));
        self.expect(&[MAKER], "/v1/alerts", details, json!([null, null]));
        let note = |at| self.get(at, &format!("/v1/reports/{}", id.as_str().unwrap()))["note"].take();
        assert_eq!([note(REGULATOR), note(MAKER)], [json!("Pale tablets"), Value::Null]);
    }
}

fn bags(quantity: u32) -> Value {
    let code = format!("]d201{SALINE}17{}10S1", calendar::expiry_yymmdd());
    json!({ "order": "PO-1", "lines": [{ "code": code, "quantity": quantity }] })
}

fn run(layout: Layout) {
    let mut region = Region::start(layout);
    region.supply();
    region.deliver();
    region.recall();
    region.report();
}

#[test]
fn on_one_node() {
    run(Layout::Hosted);
}

#[test]
fn on_four_nodes() {
    run(Layout::OwnNodes);
}

#[test]
fn with_each_node_away_for_one_step() {
    run(Layout::Outages);
}
