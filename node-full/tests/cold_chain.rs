//! Node acceptance test 3. A logistic unit (here a pallet) that got too warm is quarantined with its contents until
//! quality assurance releases it. A pack that is dispensed under one code counts as dispensed under all its codes.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use crate::test_node::TestNode;
use axum::http::StatusCode;
use medproof_core::{
    identity::Sscc,
    leaf::{Leaf, StateCode, TemperatureExposure},
    plain::{Client, Policy, Verdict},
};
use medproof_demo::region::gtin;
use medproof_ledger::index::LedgerIndex;
use medproof_rules::body::number;
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::time::Duration;

const SSCC: &str = "095040000000000011";
const HOUR_MS: u64 = 3_600_000;
const MINUTE_MS: u64 = 60_000;

/// A test node with a pallet of three vaccine packs, which must be kept at 2 to 8 °C and tolerate at most ten hours
/// outside that range.
struct ColdChainFixture {
    test_node: TestNode,
    product: String,
    begin_ms: u64,
}

/// A unit's state and its recorded temperature exposure.
type UnitStatus = (StateCode, Option<TemperatureExposure>);

impl ColdChainFixture {
    async fn new() -> Self {
        let test_node = TestNode::new(&RateLimits::default()).await;
        let (product, begin_ms) = (gtin(800), test_node.now_ms() - 30 * HOUR_MS);
        let chain = Self { test_node, product, begin_ms };
        let medicine = json!({
            "product": chain.product, "name_zh": "流感疫苗", "name_en": "Influenza vaccine", "holder": "Maker",
            "form": "injection", "strength": "0.5 ml", "pack_size": "1",
            "limits": { "min_decicelsius": 20, "max_decicelsius": 80, "cumulative_minutes": 600 },
        });
        chain.post("/v1/medicines", medicine).await;
        chain
            .post("/v1/lots", json!({ "product": chain.product, "lot": "V1", "expiry": calendar::expiry_date() }))
            .await;
        let serials = json!({ "product": chain.product, "lot": "V1", "serials": SERIALS });
        chain.post("/v1/packs/register", serials).await;
        let items: Vec<String> = SERIALS.iter().map(|serial| chain.scan(serial)).collect();
        chain.post("/v1/units/pack", json!({ "sscc": SSCC, "items": items })).await;
        chain
    }

    async fn post(&self, uri: &str, body: Value) -> Value {
        let token = self.test_node.token(&[StaffRole::Machine, StaffRole::Pharmacist], PurposeOfUse::Treat);
        let response = self.test_node.call("POST", uri, Some(&token), &body.to_string()).await;
        assert!(response.status.is_success(), "{uri} {}", response.text());
        response.json()
    }

    fn scan(&self, serial: &str) -> String {
        format!("]d201{}21{serial}", self.product)
    }

    /// Builds a data logger's document that reports the pallet at 30 °C between the given minutes.
    fn document(&self, from_minute: u64, to_minute: u64, device: &str) -> Value {
        let time = |minute: u64| {
            let ms = i64::try_from(self.begin_ms + minute * MINUTE_MS).expect("a time");
            jiff::Timestamp::from_millisecond(ms).expect("a time").to_string()
        };
        json!({
            "@context": ["https://ref.gs1.org/standards/epcis/2.0.0/epcis-context.jsonld"],
            "type": "EPCISDocument", "schemaVersion": "2.0", "creationDate": time(to_minute),
            "epcisBody": { "eventList": [{
                "type": "ObjectEvent", "eventTime": time(to_minute), "eventTimeZoneOffset": "+00:00",
                "action": "OBSERVE", "bizStep": "sensor_reporting",
                "epcList": [format!("https://id.gs1.org/00/{SSCC}")],
                "sensorElementList": [{
                    "sensorMetadata": {
                        "startTime": time(from_minute), "endTime": time(to_minute),
                        "deviceID": format!("urn:device:{device}"),
                    },
                    "sensorReport": [{ "type": "Temperature", "value": 30.0, "uom": "CEL" }],
                }],
            }] },
        })
    }

    /// Captures a data logger's document and returns the pallet's status afterwards.
    async fn capture_reading(&self, (from_minute, to_minute): (u64, u64), device: &str) -> UnitStatus {
        let token = self.test_node.token(&[StaffRole::Machine], PurposeOfUse::Hoperat);
        let document = self.document(from_minute, to_minute, device).to_string();
        let response = self.test_node.call("POST", "/epcis/capture", Some(&token), &document).await;
        assert_eq!(response.status, StatusCode::ACCEPTED, "{}", response.text());
        let location = response.headers["location"].to_str().expect("text").to_owned();
        for _ in 0..6_000 {
            let job = self.test_node.call("GET", &location, Some(&token), "").await.json();
            if job["running"] == false {
                assert_eq!(job["success"], true, "{job}");
                return self.unit_status();
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        panic!("the job does not end");
    }

    fn unit_status(&self) -> UnitStatus {
        let view = self.test_node.node.view();
        let index = LedgerIndex::new(&view);
        let unit = index.unit(Sscc::new(SSCC).expect("an SSCC")).expect("read").expect("a unit");
        let Some(Leaf::Unit(leaf)) = index.leaf(&index.paths().unit(unit)).expect("read") else { panic!("no unit") };
        let exposure = match index.leaf(&index.paths().exposure(unit)).expect("read") {
            Some(Leaf::Exposure(exposure)) => Some(exposure),
            _ => None,
        };
        (leaf.state, exposure)
    }

    /// Returns the height of the block that contains the newest temperature reading.
    fn reading_height(&self) -> u64 {
        let view = self.test_node.node.view();
        let last = LedgerIndex::new(&view).of_kind(number::READING).expect("read").pop().expect("a reading");
        view.event(last).expect("read").expect("an event").height.0
    }

    /// Returns the light client's verdict on a code, using the node's proof.
    async fn verdict(&self, scan: &str, purpose: &str) -> Verdict {
        let code: String = scan.bytes().map(|byte| format!("%{byte:02X}")).collect();
        let proof = self.test_node.call("GET", &format!("/v1/proofs?code={code}&have=0"), None, "").await;
        assert_eq!(proof.status, StatusCode::OK, "{}", proof.text());
        let anchor = self.test_node.call("GET", "/v1/anchor", None, "").await;
        let mut client = Client::new(&anchor.body).expect("an anchor");
        let policy = Policy {
            purpose: purpose.into(),
            mode: "online".into(),
            max_age_online_ms: None,
            max_age_carried_ms: None,
            clock_tolerance_ms: None,
        };
        client.verify(scan, &proof.body, self.test_node.now_ms(), &policy).expect("a policy")
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn exceeding_the_exposure_limit_quarantines_the_unit_until_qa_releases_it() {
    let chain = ColdChainFixture::new().await;
    let (state, exposure) = chain.capture_reading((0, 9 * 60), "a").await;
    assert_eq!(
        (state, exposure.is_some()),
        (medproof_core::leaf::State::Active.into(), true),
        "nine hours are allowed"
    );
    for serial in SERIALS {
        assert_eq!(chain.verdict(&chain.scan(serial), "dispenser").await.overall, "ok");
    }
    let (state, _) = chain.capture_reading((9 * 60, 10 * 60 + 1), "a").await;
    assert_eq!(state, medproof_core::leaf::State::Quarantined.into());
    // The quarantine takes effect in the same block as the temperature reading, so every pack's verdict already shows
    // the quarantine and its cause.
    for serial in SERIALS {
        let verdict = chain.verdict(&chain.scan(serial), "dispenser").await;
        assert_eq!(verdict.overall, "do-not-use");
        assert!(verdict.reasons.contains(&"state.excursion"), "{:?}", verdict.reasons);
        assert!(verdict.reasons.contains(&"state.quarantined-unit"), "{:?}", verdict.reasons);
        assert_eq!(verdict.axes.height, Some(chain.reading_height()));
    }
    let release = |staff: StaffRole| {
        let (chain, token) = (&chain, chain.test_node.token(&[staff], PurposeOfUse::Hoperat));
        let body = json!([format!("]C100{SSCC}")]).to_string();
        async move { chain.test_node.call("POST", "/v1/packs/release?capacity=holder", Some(&token), &body).await }
    };
    for staff in [StaffRole::Nurse, StaffRole::Pharmacist, StaffRole::GoodsIn, StaffRole::Machine] {
        let refused = release(staff).await;
        assert_eq!(
            (refused.status, refused.code().as_str()),
            (StatusCode::FORBIDDEN, "access.staff-role"),
            "{staff:?}"
        );
    }
    assert_eq!(chain.verdict(&chain.scan("C1"), "dispenser").await.overall, "do-not-use");
    let released = release(StaffRole::Qa).await;
    assert_eq!(released.status, StatusCode::OK, "{}", released.text());
    for serial in SERIALS {
        assert_eq!(chain.verdict(&chain.scan(serial), "dispenser").await.overall, "ok");
    }
}

/// Sends temperature readings in four ways: in order, in reverse order, duplicated across two loggers, and with
/// overlapping periods.
#[tokio::test(flavor = "multi_thread")]
async fn late_and_repeated_readings_end_in_the_same_state_and_exposure() {
    let orders: [&[(u64, u64)]; 4] = [
        &[(0, 540), (540, 601)],
        &[(540, 601), (0, 540)],
        &[(540, 601), (540, 601), (0, 540), (0, 540), (540, 601)],
        &[(300, 601), (0, 400), (100, 540)],
    ];
    let mut ends = Vec::new();
    for order in orders {
        let chain = ColdChainFixture::new().await;
        for (number, span) in order.iter().enumerate() {
            chain.capture_reading(*span, &format!("logger-{}", number % 2)).await;
        }
        let (state, exposure) = chain.unit_status();
        let spans: Vec<(u64, u64)> = exposure
            .iter()
            .flat_map(|exposure| exposure.intervals().to_vec())
            .map(|interval| (interval.start.0 - chain.begin_ms, interval.end.0 - chain.begin_ms))
            .collect();
        ends.push((state, spans));
        // Sending a temperature reading again must not change the recorded exposure, the pallet's state or its custody
        // chain.
        let leaves = || {
            let view = chain.test_node.node.view();
            let index = LedgerIndex::new(&view);
            let unit = index.unit(Sscc::new(SSCC).expect("an SSCC")).expect("read").expect("a unit");
            let paths = [index.paths().unit(unit), index.paths().exposure(unit)];
            paths.map(|path| view.leaf(&path).expect("read"))
        };
        let before = leaves();
        chain.capture_reading((0, 601), "again").await;
        assert_eq!(leaves(), before);
    }
    let expected = (medproof_core::leaf::State::Quarantined.into(), vec![(0, 601 * MINUTE_MS)]);
    assert!(ends.iter().all(|end| *end == expected), "{ends:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn dispensing_under_one_code_applies_to_its_alias() {
    let chain = ColdChainFixture::new().await;
    let alias = gtin(801);
    chain.post("/v1/medicines/alias", json!({ "product": chain.product, "alias": alias })).await;
    let more = json!({ "product": chain.product, "lot": "V1", "serials": ["D1", "D2"] });
    chain.post("/v1/packs/register", more).await;
    let other = |serial: &str| format!("]d201{alias}21{serial}");
    let pair = |serial: &str| json!({ "alias": other(serial), "pack": chain.scan(serial) });
    chain.post("/v1/packs/alias", json!({ "aliases": [pair("D1"), pair("D2")] })).await;
    for serial in ["D1", "D2"] {
        assert_eq!(chain.verdict(&other(serial), "dispenser").await.overall, "ok");
    }
    // Dispense one pack under its own code and the other under its alias.
    chain.post("/v1/packs/dispense", json!([chain.scan("D1"), other("D2")])).await;
    for scan in [chain.scan("D1"), other("D1"), chain.scan("D2"), other("D2")] {
        let verdict = chain.verdict(&scan, "buyer").await;
        assert_eq!(verdict.overall, "do-not-use", "{scan}");
        assert!(verdict.reasons.contains(&"state.dispensed-pack"), "{scan} {:?}", verdict.reasons);
    }
    let token = chain.test_node.token(&[StaffRole::Nurse], PurposeOfUse::Treat);
    for scan in [other("D1"), chain.scan("D2")] {
        let twice = chain.test_node.call("POST", "/v1/packs/dispense", Some(&token), &json!([scan]).to_string()).await;
        assert_eq!(twice.code(), "rules.state.dispensed-pack", "{scan}");
    }
}

const SERIALS: [&str; 3] = ["C1", "C2", "C3"];
