//! A hospital with one cold-chain vaccine in boxes of ten, and helpers for the requests of its staff.

use crate::test_node::{TestNode, TestResponse};
use axum::http::StatusCode;
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
};
use medproof_tests::calendar;
use serde_json::{Value, json};

pub(crate) const VACCINE: &str = "09504000001582";
pub(crate) const CASE: &str = "095040000000000011";
pub(crate) const PALLET: &str = "095040000000000028";

pub(crate) struct Ward(pub(crate) TestNode);

/// Returns the scan of a box of the vaccine.
pub(crate) fn pack(serial: &str) -> String {
    format!("(01){VACCINE}(21){serial}")
}

pub(crate) fn unit(sscc: &str) -> String {
    format!("(00){sscc}")
}

/// Returns the body of a response that must have succeeded.
#[track_caller]
pub(crate) fn ok(response: &TestResponse) -> Value {
    assert!(
        [StatusCode::OK, StatusCode::CREATED].contains(&response.status),
        "{} {}",
        response.status,
        response.text()
    );
    response.json()
}

impl Ward {
    /// Registers the boxes A to D of lot V1. They may be outside 2 to 8 °C for 60 minutes.
    pub(crate) async fn new() -> Self {
        let ward = Self(TestNode::new(&RateLimits::default()).await);
        let limits = json!({ "min_decicelsius": 20, "max_decicelsius": 80, "cumulative_minutes": 60 });
        let vaccine = json!({
            "product": VACCINE, "name_zh": "流感疫苗", "name_en": "Influenza vaccine", "holder": "Example Biologics",
            "form": "injection", "strength": "0.5 ml", "pack_size": "10支/盒", "atc": "J07BB02", "limits": limits,
        });
        ok(&ward.post("/v1/medicines", vaccine).await);
        ok(&ward.post("/v1/lots", json!({ "product": VACCINE, "lot": "V1", "expiry": calendar::expiry_date() })).await);
        let boxes = json!({ "product": VACCINE, "lot": "V1", "serials": ["A", "B", "C", "D"] });
        ok(&ward.post("/v1/packs/register", boxes).await);
        ward
    }

    /// Like [`Self::new`], with the boxes A to C in a case on a pallet.
    pub(crate) async fn with_pallet() -> Self {
        let ward = Self::new().await;
        ok(&ward.post("/v1/units/pack", json!({ "sscc": CASE, "items": (["A", "B", "C"].map(pack)) })).await);
        ok(&ward.post("/v1/units/pack", json!({ "sscc": PALLET, "items": [unit(CASE)] })).await);
        ward
    }

    pub(crate) fn token(&self) -> String {
        use StaffRole::{GoodsIn, Pharmacist, Qa, Records};
        self.0.token(&[Pharmacist, GoodsIn, Qa, Records], PurposeOfUse::Treat)
    }

    pub(crate) async fn post(&self, path: &str, body: Value) -> TestResponse {
        self.0.call("POST", path, Some(&self.token()), &body.to_string()).await
    }

    pub(crate) async fn get(&self, path: &str) -> Value {
        ok(&self.0.call("GET", path, Some(&self.token()), "").await)
    }

    /// Returns the resources that a FHIR search finds.
    pub(crate) async fn search(&self, query: &str) -> Vec<Value> {
        let bundle = self.get(&format!("/fhir/{query}")).await;
        bundle["entry"].as_array().into_iter().flatten().map(|entry| entry["resource"].clone()).collect()
    }

    pub(crate) async fn patient(&self, name: &str) -> String {
        let created =
            self.post("/fhir/Patient", json!({ "resourceType": "Patient", "name": [{ "text": name }] })).await;
        created.headers["location"].to_str().unwrap().split('/').nth(3).unwrap().to_owned()
    }

    /// Dispenses one dose as a nurse, who has no permission to unpack.
    pub(crate) async fn dispense(&self, key: &str, serial: &str, patient: &str) -> TestResponse {
        let token = self.0.token(&[StaffRole::Nurse], PurposeOfUse::Treat);
        let body = json!({ "code": pack(serial), "patient": patient, "amount": 1 }).to_string();
        self.0.call_with("POST", "/v1/dispensings", &[("authorization", &token), ("idempotency-key", key)], &body).await
    }

    /// Returns the number of doses left in a box.
    pub(crate) async fn left(&self, serial: &str) -> Value {
        self.get(&format!("/v1/dispensings?code={}", pack(serial))).await["left"].clone()
    }

    /// Returns the number of events on the ledger.
    pub(crate) fn events(&self) -> u64 {
        self.0.node.view().log_size().0
    }
}
