//! Tests that every kind of stock follows the same rules.

mod box_model;
mod boxes;
mod collection_model;
mod controlled;
mod corrections;
mod count_model;
mod counter;
mod counts;
mod erasure;
mod guarantees;
mod holds;
mod late;
mod late_holds;
mod late_undo;
mod letter_brands;
mod letter_codes;
mod letter_mistakes;
mod letter_model;
mod letters;
mod loose_returns;
mod medicines;
mod missed_orders;
mod mixed_stock;
mod mixed_temperature_model;
mod model;
mod months;
mod opening;
mod order_model;
mod outside;
mod pack_sizes;
mod patient_returns;
mod prescription_copies;
mod prescription_model;
mod prescription_suite;
mod prescription_terms;
mod prescriptions;
mod private_documents;
mod public_recalls;
mod recall_boxes;
mod recall_collection;
mod recall_ending;
mod receipts;
mod removals;
mod repeats;
mod reported_serials;
mod routes;
mod safety_list;
mod sales;
mod surplus_returns;
mod temperature;
mod temperature_model;
mod wholesale;
mod wrong_batch;

use crate::{
    jobs::unlimited,
    test_node::{TestNode, TestResponse},
};
use medproof_basics::caller::{PurposeOfUse, StaffRole};
use medproof_core::identity::{MemberId, ProductCode};
use medproof_tests::calendar;
use serde_json::{Value, json};

const REGULATOR: u32 = 1;
const MANUFACTURER: u32 = 2;
const HOSPITAL: u32 = 13;
const OTHER_HOSPITAL: u32 = 14;
const PHARMACY: u32 = 23;

/// The staff of one member, with all roles that it can have.
#[derive(Clone, Copy)]
struct Staff<'a> {
    node: &'a TestNode,
    member: u32,
}

/// Starts one node that serves all members of the demonstration's region, on the wall clock.
async fn region() -> TestNode {
    TestNode::region(&unlimited()).await.restarted().await
}

impl<'a> Staff<'a> {
    const fn of(node: &'a TestNode, member: u32) -> Self {
        Self { node, member }
    }

    fn token(self) -> String {
        use StaffRole::{Admin, GoodsIn, Machine, Pharmacist, Qa, Records, Regulator};
        // The only member of a single node has the same number as the regulator of the region.
        let roles: &[_] = if self.member == REGULATOR && self.node.node.author().members().len() > 1 {
            &[Regulator, Qa]
        } else {
            &[Pharmacist, GoodsIn, Qa, Records, Machine, Admin]
        };
        self.node.token_of(MemberId(self.member), roles, PurposeOfUse::Treat)
    }

    /// Sends a request, and waits for the capture job that it starts, if any. The job could otherwise change the stock
    /// between two reports that a test compares.
    async fn send(self, path: &str, body: &Value) -> TestResponse {
        let token = self.token();
        let response = self.node.call("POST", path, Some(&token), &body.to_string()).await;
        if let Some(job) = response.headers.get("location").filter(|_| path == "/epcis/capture") {
            self.node.wait_for_job(&token, job.to_str().unwrap()).await;
        }
        response
    }

    async fn send_bytes(self, path: &str, media_type: &str, body: Vec<u8>) -> TestResponse {
        self.node
            .call_bytes("POST", path, &[("authorization", &self.token()), ("content-type", media_type)], body)
            .await
    }

    async fn post(self, path: &str, body: Value) -> Value {
        let response = self.send(path, &body).await;
        assert!(matches!(response.status.as_u16(), 200..=202), "{path} {body}: {}", response.text());
        response.json()
    }

    async fn refusal(self, path: &str, body: Value) -> String {
        let response = self.send(path, &body).await;
        assert!(response.status.is_client_error(), "{path} {body}: {}", response.text());
        response.code()
    }

    async fn get(self, path: &str) -> Value {
        let response = self.node.call("GET", path, Some(&self.token()), "").await;
        assert!(response.status.is_success(), "{path}: {}", response.text());
        response.json()
    }

    async fn patient(self) -> String {
        let response =
            self.send("/fhir/Patient", &json!({ "resourceType": "Patient", "name": [{ "text": "Example" }] })).await;
        response.headers["location"].to_str().unwrap().split('/').nth(3).unwrap().to_owned()
    }

    async fn receive(self, lines: Value) -> Value {
        self.post("/v1/goods-in", json!({ "lines": lines })).await
    }

    async fn notice(self, product: &str, lot: &str) -> Value {
        self.post(
            "/v1/recalls/notices",
            json!({ "product": product, "lot": lot, "issuer": "Example Pharma", "cause": 2 }),
        )
        .await
    }

    async fn verdict(self, code: &str, purpose: &str) -> Value {
        self.post(&format!("/v1/packs/verify?lookup=true&purpose={purpose}"), json!([code])).await["verdicts"][0]
            .clone()
    }

    /// Sums a field of a medicine's stock lines, in base units.
    async fn units(self, product: &str, field: &str) -> i64 {
        let lines = self.get(&format!("/v1/stock/lines?product={product}")).await;
        lines["lines"].as_array().unwrap().iter().map(|line| line[field]["value"].as_i64().unwrap()).sum()
    }

    /// Returns the units on hand, after checking that the lines, the balance and the stock card agree.
    async fn balanced_units(self, product: &str) -> i64 {
        let on_hand = self.units(product, "on_hand").await;
        let balance = self.get(&format!("/v1/stock/balance?from=2020-01-01&product={product}")).await;
        let rows = balance["rows"].as_array().unwrap();
        assert!(rows.iter().all(|row| row["units"]["opening"] == 0), "{balance}");
        assert_eq!(rows.iter().map(|row| row["units"]["on_hand"].as_i64().unwrap()).sum::<i64>(), on_hand, "{balance}");
        let card = self.get(&format!("/v1/stock/card?most=10000&product={product}")).await;
        let changes =
            card["entries"].as_array().unwrap().iter().map(|entry| entry["change"]["value"].as_i64().unwrap());
        assert_eq!(changes.sum::<i64>(), on_hand, "{card}");
        on_hand
    }

    /// Returns the member's own row of a recall's progress.
    async fn progress(self, product: &str, lot: &str) -> Value {
        let progress = self.get(&format!("/v1/recalls/progress?product={product}&lot={lot}")).await;
        progress["holders"].as_array().unwrap().iter().find(|holder| holder["member"] == self.member).unwrap().clone()
    }

    async fn tasks(self) -> Vec<Value> {
        self.get("/v1/stock/tasks").await["tasks"].as_array().unwrap().iter().map(|it| it["kind"].clone()).collect()
    }

    /// Counts the patients who certainly and who possibly got a batch.
    async fn affected(self, product: &str, lot: &str) -> [u64; 2] {
        let list = self.get(&format!("/v1/recalls/recipients?product={product}&lot={lot}")).await;
        let [all, possible] = ["patients", "possible"].map(|it| list["totals"][it].as_u64().unwrap());
        [all - possible, possible]
    }

    /// Returns the amounts of opening stock, purchases, sales, losses, closing stock and revenue.
    async fn amounts(self) -> String {
        assert_eq!(self.get("/v1/stock/verify").await["is_intact"], true);
        if self.member != wholesale::WHOLESALER {
            self.check_sale_pages("from=2020-01-01").await;
        }
        let sum = &self.get("/v1/stock/value?from=2020-01-01").await["sum"];
        let columns = ["opening", "purchases", "sales", "losses", "closing", "revenue"];
        columns.map(|it| sum[it]["amount"].as_str().unwrap_or("?").trim_end_matches(".00")).join(" ")
    }

    async fn alerts(self, code: &str) -> Vec<Value> {
        self.get("/v1/alerts").await["alerts"]
            .as_array()
            .unwrap()
            .iter()
            .filter(|alert| alert["code"] == code)
            .cloned()
            .collect()
    }
}

fn gtin(number: u32) -> String {
    (0..10)
        .map(|check| format!("095040{:07}{check}", 7_000_000 + number))
        .find(|code| ProductCode::from_gtin14(code).is_ok())
        .unwrap()
}

/// Returns the product code and the scan of a Chinese trace code.
fn trace_code(number: u32, serial: u32) -> (String, String) {
    (format!("3:8{number:06}"), format!("8{number:06}{serial:013}"))
}

fn batch_code(product: &str, lot: &str) -> String {
    format!("]d201{product}17{}10{lot}", calendar::expiry_yymmdd())
}

fn pack_code(product: &str, lot: &str, serial: &str) -> String {
    format!("{}\u{1d}21{serial}", batch_code(product, lot))
}

/// Returns the details of a medicine in packs of ten tablets.
fn tablets(name: &str) -> Value {
    json!({ "name_en": name, "strength": "5 mg", "pack_size": "10 tablets", "holder": "Outside Pharma" })
}

fn units(value: u64) -> Value {
    json!({ "value": value, "unit": "tablet" })
}

fn warnings(response: &TestResponse) -> &str {
    response.headers.get("medproof-warning").map_or("", |value| value.to_str().unwrap())
}
