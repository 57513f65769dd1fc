//! One node that serves a regulator, a manufacturer and two hospitals, with packs on the first hospital's shelves.

use crate::{
    goods::amoxicillin,
    test_node::{GTIN, TestNode, TestResponse},
};
use medproof_core::identity::{Lot, MemberId, ProductCode, Serial};
use medproof_ledger::{genesis_file::Role, index::LedgerIndex};
use medproof_rules::body::{Act, LotRelease, PackRegister, ProductRecord, ProductRegister, number};
use medproof_server::{
    access::{
        PurposeOfUse,
        StaffRole::{GoodsIn, Machine, Nurse, Pharmacist, Qa, Regulator},
    },
    http::limits::RateLimits,
};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::{num::NonZero, time::Duration};

pub(crate) use medproof_demo::{AUTHORITY, HOSPITAL};

pub(crate) const MAKER: MemberId = MemberId(2);
pub(crate) const OTHER_MAKER: MemberId = MemberId(3);
pub(crate) const OTHER_HOSPITAL: MemberId = MemberId(14);

/// A product whose manufacturer is not a member.
pub(crate) const OUTSIDE: &str = "09504000059118";
pub(crate) const CASE: &str = "095040000000000011";

pub(crate) struct SupplyChain(pub(crate) TestNode);

impl SupplyChain {
    /// Starts the node. The hospital has received the packs `S0` to `S5` of lot `L1` and `T0` of lot `L2`. The
    /// manufacturer still holds `S6` to `S9`.
    pub(crate) async fn new() -> Self {
        let limits = RateLimits { query: u32::MAX, change: u32::MAX, ..RateLimits::default() };
        let chain = Self(TestNode::region(&limits).await);
        chain.0.node.clock().follow_wall();
        let product = ProductCode::from_gtin14(GTIN).unwrap();
        let register = ProductRegister { product, info: amoxicillin(), random_serials: false };
        chain.submit(MAKER, Act::ProductRegister(register)).await;
        let first: Vec<_> = (0..10).map(|number| format!("S{number}")).collect();
        for (lot, serials) in [("L1", first), ("L2", vec!["T0".to_owned()])] {
            let (lot, packs) = batch(GTIN, lot, &serials);
            chain.submit(MAKER, Act::LotRelease(lot)).await;
            chain.submit(MAKER, Act::PackRegister(packs)).await;
        }
        chain.deliver(HOSPITAL, &scans(&["S0", "S1", "S2", "S3", "S4", "S5", "T0"])).await;
        chain
    }

    /// Records the packs `X0` to `X2` of the outside lot `B1` at the hospital.
    pub(crate) async fn record_outside(&self) {
        let product = ProductCode::from_gtin14(OUTSIDE).unwrap();
        let (lot, packs) = batch(OUTSIDE, "B1", &["X0", "X1", "X2"].map(String::from));
        self.submit(HOSPITAL, Act::ProductRecord(ProductRecord { product, info: amoxicillin() })).await;
        self.submit(HOSPITAL, Act::LotRecord(lot)).await;
        self.submit(HOSPITAL, Act::PackRecord(packs)).await;
    }

    pub(crate) async fn submit(&self, member: MemberId, act: Act) {
        let role = if member.0 < HOSPITAL.0 { Role::Manufacturer } else { Role::Hospital };
        self.0.node.submit_act(member, role, act).await.unwrap();
    }

    pub(crate) async fn deliver(&self, to: MemberId, items: &Value) {
        self.ok(MAKER, &format!("/v1/packs/ship?consignee={}", to.0), items).await;
        self.ok(to, "/v1/packs/receive", items).await;
    }

    pub(crate) fn token(&self, member: MemberId) -> String {
        let staff = if member == AUTHORITY { &[Regulator][..] } else { &[Nurse, Pharmacist, GoodsIn, Qa, Machine] };
        self.0.token_of(member, staff, PurposeOfUse::Treat)
    }

    pub(crate) async fn post(&self, member: MemberId, uri: &str, body: &Value) -> TestResponse {
        self.0.call("POST", uri, Some(&self.token(member)), &body.to_string()).await
    }

    /// Sends a request that must succeed in full.
    pub(crate) async fn ok(&self, member: MemberId, uri: &str, body: &Value) -> Value {
        let response = self.post(member, uri, body).await;
        assert!(matches!(response.status.as_u16(), 200 | 201), "{uri}: {}", response.text());
        response.json()
    }

    pub(crate) async fn get(&self, member: MemberId, uri: &str) -> Value {
        let response = self.0.call("GET", uri, Some(&self.token(member)), "").await;
        assert!(response.status.is_success(), "{uri}: {}", response.text());
        response.json()
    }

    pub(crate) async fn alerts(&self, member: MemberId) -> Vec<Value> {
        self.get(member, "/v1/alerts?open=true").await["alerts"].as_array().unwrap().clone()
    }

    /// Returns true if the ledger has a pack of [`GTIN`] in quarantine.
    pub(crate) async fn is_quarantined(&self, serial: &str) -> bool {
        let found = self.ok(AUTHORITY, "/v1/packs/verify", &scans(&[serial])).await;
        found["verdicts"][0]["reasons"].as_array().unwrap().contains(&json!("state.quarantined-pack"))
    }

    /// Counts the reports of suspect packs on the ledger.
    pub(crate) fn reports(&self) -> usize {
        LedgerIndex::new(&self.0.node.view()).of_kind(number::SUSPICION).unwrap().len()
    }
}

pub(crate) fn scan(serial: &str) -> String {
    format!("]d201{GTIN}21{serial}")
}

pub(crate) fn scans(serials: &[&str]) -> Value {
    serials.iter().map(|serial| scan(serial)).collect()
}

pub(crate) fn link(serial: &str) -> String {
    format!("https://id.gs1.org/01/{GTIN}/21/{serial}")
}

/// Waits until `condition` holds.
pub(crate) async fn eventually(condition: impl AsyncFn() -> bool) {
    for _ in 0..1_200 {
        if condition().await {
            return;
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    panic!("the condition never holds");
}

fn batch(gtin: &str, lot: &str, serials: &[String]) -> (LotRelease, PackRegister) {
    let (product, lot) = (ProductCode::from_gtin14(gtin).unwrap(), Lot::new(lot).unwrap());
    let serials = serials.iter().map(|serial| Serial::new(serial).unwrap()).collect();
    let packs =
        PackRegister { product: product.clone(), lot: lot.clone(), quantity: NonZero::new(10).unwrap(), serials };
    (LotRelease { product, lot, expiry: calendar::expiry_day() }, packs)
}
