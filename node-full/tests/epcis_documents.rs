//! Tests EPCIS documents in the demo region. Third-party documents change no state but are provably anchored, and the
//! members' own documents move goods from manufacturer to patient.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use crate::{
    capture::{TIME, document, object, suite_files},
    test_node::TestNode,
};
use axum::http::StatusCode;
use jiff::{Timestamp, ToSpan};
use medproof_core::{
    header::UnixMillis,
    identity::{Lot, MemberId, PackId, ProductCode, Serial, Sscc},
    keys::KeyNumber,
    leaf::{Leaf, LogisticUnitLeaf, Pack, State, StateCode},
    log::LeafIndex,
    state::Path,
};
use medproof_demo::{
    HOSPITAL,
    region::{self, gln, gtin, sscc},
    year::{DemoSize, DemoYearGenerator},
};
use medproof_ledger::{genesis_file::Role, index::LedgerIndex};
use medproof_rules::body::{Act, EventBody, ProductRegister, number};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    epcis::service::capture::{EventCommitmentProof, list_event_keys, load_event},
    http::limits::RateLimits,
};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::{collections::BTreeMap, fs, sync::Arc};

const MAKER: MemberId = MemberId(2);
const WHOLESALER: MemberId = MemberId(7);

impl TestNode {
    async fn with_documents() -> Self {
        Self::region(&RateLimits { change: 1_000_000, query: 1_000_000, ..RateLimits::default() }).await
    }

    fn machine_token_of(&self, member: MemberId) -> String {
        self.token_of(member, &[StaffRole::Machine], PurposeOfUse::Treat)
    }

    /// Returns every leaf of the state.
    fn leaves(&self) -> BTreeMap<Path, Vec<u8>> {
        let found = self.node.view().leaves_from(&Path::new([0; 32]), usize::MAX).expect("read");
        assert!(found.len() > 10_000, "the region has packs");
        found.into_iter().collect()
    }

    async fn anchoring_proof(&self, token: &str, id: &str) -> EventCommitmentProof {
        let id: String = id.bytes().map(|byte| format!("%{byte:02X}")).collect();
        let response = self.call("GET", &format!("/epcis/events/{id}/proof"), Some(token), "").await;
        assert_eq!(response.status, StatusCode::OK, "{}", response.text());
        serde_json::from_slice(&response.body).expect("what shows it")
    }

    /// Captures `events` as one document from `member`. Returns, for each EPCIS event, the kind numbers of the
    /// resulting ledger events.
    async fn capture_events(&self, member: MemberId, events: &[Value]) -> Vec<Vec<u64>> {
        let job = self.capture_with_token(&self.machine_token_of(member), &document(events), "rollback").await;
        assert_eq!(job["success"], true, "{job}");
        let list = job["events"].as_array().expect("a list");
        assert!(list.iter().all(|event| event["reason"].is_null()), "{job}");
        let kinds = |event: &Value| -> Vec<u64> {
            let accepted = event["accepted"].as_array().expect("a list");
            accepted.iter().filter_map(|action| action["kind"].as_u64()).collect()
        };
        list.iter().map(kinds).collect()
    }

    /// Returns the error code with which a single-event document is rejected.
    async fn rejection_code(&self, token: &str, event: Value) -> String {
        let job = self.capture_with_token(token, &document(&[event]), "rollback").await;
        assert_eq!(job["success"], false, "{job}");
        job["errors"][0]["code"].as_str().expect("a code").to_owned()
    }

    fn pack(&self, serial: &str) -> Pack {
        let view = self.node.view();
        let index = LedgerIndex::new(&view);
        let pack = PackId { product: product(), serial: Serial::new(serial).expect("a serial") };
        match index.leaf(&index.paths().pack(&pack)).expect("read") {
            Some(Leaf::Pack(leaf)) => leaf,
            other => panic!("{serial}: {other:?}"),
        }
    }

    fn unit(&self) -> LogisticUnitLeaf {
        let view = self.node.view();
        let index = LedgerIndex::new(&view);
        let unit = index.unit(case()).expect("read").expect("there");
        match index.leaf(&index.paths().unit(unit)).expect("read") {
            Some(Leaf::Unit(leaf)) => leaf,
            other => panic!("{other:?}"),
        }
    }

    /// Returns the sender and action of the ledger's newest event.
    fn newest_event(&self) -> (MemberId, Act) {
        let view = self.node.view();
        let event = LedgerIndex::new(&view).event(LeafIndex(view.log_size().0 - 1)).expect("read").expect("there");
        let body = EventBody::decode(event.head().kind, event.body()).expect("a body");
        assert_eq!(body.documents.len(), 1, "it carries the document's commitment");
        (event.head().member, body.act)
    }
}

fn product() -> ProductCode {
    ProductCode::from_gtin14(&gtin(900)).expect("a GTIN")
}

fn case() -> Sscc {
    sscc(9_000_000).expect("an SSCC")
}

fn link(serial: &str) -> String {
    format!("https://id.gs1.org/01/{}/21/{serial}", gtin(900))
}

fn case_link() -> String {
    format!("https://id.gs1.org/00/{}", case().digits())
}

fn party(member: MemberId) -> String {
    format!("https://id.gs1.org/417/{}", gln(member))
}

/// Sets an event's location to `at`, its source to `from` and its destination to `to`.
fn with_parties(mut event: Value, at: MemberId, from: MemberId, to: MemberId) -> Value {
    event["bizLocation"] = json!({ "id": format!("https://id.gs1.org/414/{}", gln(at)) });
    event["sourceList"] = json!([{ "type": "possessing_party", "source": party(from) }]);
    event["destinationList"] = json!([{ "type": "possessing_party", "destination": party(to) }]);
    event
}

fn aggregation(action: &str, step: &str, serials: &[&str]) -> Value {
    json!({
        "type": "AggregationEvent", "eventTime": TIME, "eventTimeZoneOffset": "+00:00", "action": action,
        "bizStep": step, "parentID": case_link(),
        "childEPCs": serials.iter().map(|serial| link(serial)).collect::<Vec<_>>(),
    })
}

/// Builds a purchase step between the hospital and the wholesaler.
fn purchase(kind: &str) -> Value {
    let event = json!({
        "type": "TransactionEvent", "eventTime": TIME, "eventTimeZoneOffset": "+00:00", "action": "ADD",
        "bizStep": "other", "epcList": [],
        "bizTransactionList": [{ "type": kind, "bizTransaction": format!("urn:epc:id:gdti:9504000.00001.{kind}") }],
    });
    with_parties(event, HOSPITAL, WHOLESALER, HOSPITAL)
}

/// Builds a sensor event that reports the case at `celsius` for `minutes` minutes, ending `ended` minutes ago.
fn temperature_reading(celsius: f64, minutes: i64, ended: i64) -> Value {
    let end = Timestamp::now() - ended.minutes();
    let mut event = object("OBSERVE", "sensor_reporting", "in_progress", &[case_link()]);
    event["sensorElementList"] = json!([{
        "sensorMetadata": { "startTime": (end - minutes.minutes()).to_string(), "endTime": end.to_string() },
        "sensorReport": [{ "type": "Temperature", "value": celsius, "uom": "CEL" }],
    }]);
    event
}

/// Captures every example file of the EPCIS standard on a demo region with a year of history (node acceptance test 1).
#[tokio::test(flavor = "multi_thread")]
async fn a_member_of_the_region_captures_every_file_of_the_standard() {
    let files = suite_files();
    if files.is_empty() {
        return;
    }
    let test_node = TestNode::with_documents().await;
    let year = DemoYearGenerator::begin(Arc::clone(&test_node.node), DemoSize::SMALL).await.expect("begun");
    year.pass(&|_, _| {}).await.expect("a year");
    let (before, first) = (test_node.leaves(), test_node.node.view().log_size().0);
    let (token, other) = (test_node.machine_token_of(HOSPITAL), test_node.machine_token_of(WHOLESALER));
    let mut ids = Vec::new();
    for file in &files {
        let text = fs::read_to_string(file).expect("read");
        let job = test_node.capture_with_token(&token, &text, "rollback").await;
        assert_eq!(job["success"], true, "{file:?} {job}");
        let events = job["events"].as_array().expect("a list");
        assert!(!events.is_empty(), "{file:?} {job}");
        for event in events {
            assert_eq!(event["accepted"], json!([]), "{file:?} {event}");
            let reason = event["reason"].as_str().expect("why it is stored only");
            assert!(reason.starts_with("epcis.stored.") || reason.ends_with(".absent"), "{file:?} {event}");
            ids.push(event["eventID"].as_str().expect("text").to_owned());
        }
    }
    // The ledger holds only commitments to the documents. The only state leaf that changed is the sender's event
    // counter.
    let last = test_node.node.view().log_size().0;
    assert!(last > first);
    for index in first..last {
        let event = LedgerIndex::new(&test_node.node.view()).event(LeafIndex(index)).expect("read").expect("there");
        assert_eq!((event.head().member, event.head().kind), (HOSPITAL, number::DOCUMENT_STORE));
    }
    let after = test_node.leaves();
    let changed: Vec<&Path> =
        after.iter().filter(|(path, leaf)| before.get(path) != Some(leaf)).map(|of| of.0).collect();
    let view = test_node.node.view();
    let counter = LedgerIndex::new(&view).paths().counter(HOSPITAL, KeyNumber(1), 1 << 15);
    assert_eq!((changed, after.len()), (vec![&counter], before.len() + 1));

    let texts: Vec<String> = files.iter().map(|file| fs::read_to_string(file).expect("read")).collect();
    let is_anchored = |anchored: &EventCommitmentProof| {
        let verified =
            anchored.verify(test_node.node.anchor().clone(), test_node.node.clock().now()).expect("anchored");
        assert_eq!(verified.member, HOSPITAL);
        assert!(texts.iter().any(|text| text.contains(&anchored.event)), "{}", anchored.event);
    };
    for id in &ids {
        let query: String = id.bytes().map(|byte| format!("%{byte:02X}")).collect();
        let query = format!("/epcis/events?EQ_eventID={query}");
        assert!(!test_node.query_events(&token, &query).await.is_empty(), "{id}");
        assert!(test_node.query_events(&other, &query).await.is_empty(), "{id}: another member's");
        is_anchored(&test_node.anchoring_proof(&token, id).await);
    }
    // Some files use one ID for several events. Each of them is stored and anchored.
    let rows = &*test_node.app.rows;
    let places = list_event_keys(rows, HOSPITAL, None, 0, usize::MAX).expect("read");
    for (_, key) in &places {
        let stored = load_event(rows, HOSPITAL, key).expect("read").expect("there");
        is_anchored(
            &EventCommitmentProof::build(&test_node.node.view(), test_node.node.anchor(), &stored)
                .expect("read")
                .expect("anchored"),
        );
    }
    eprintln!("{} files, {} events", files.len(), places.len());
}

/// An anchoring proof fails if any part of it is changed.
#[tokio::test(flavor = "multi_thread")]
async fn modified_anchoring_proof_is_rejected() {
    let test_node = TestNode::with_documents().await;
    test_node.node.clock().follow_wall();
    let token = test_node.machine_token_of(HOSPITAL);
    let mut ids = Vec::new();
    for serial in ["X1", "X2"] {
        let text = document(&[object("OBSERVE", "storing", "in_progress", &[link(serial)])]);
        let job = test_node.capture_with_token(&token, &text, "rollback").await;
        ids.push(job["events"][0]["eventID"].as_str().expect("text").to_owned());
    }
    let (one, two) =
        (test_node.anchoring_proof(&token, &ids[0]).await, test_node.anchoring_proof(&token, &ids[1]).await);
    let verify = |anchored: &EventCommitmentProof| {
        let verified = anchored.verify(test_node.node.anchor().clone(), test_node.node.clock().now());
        verified.map(|verified| verified.member).map_err(|error| error.code().as_str())
    };
    assert_eq!((verify(&one), verify(&two)), (Ok(HOSPITAL), Ok(HOSPITAL)));
    for (changed, code) in [
        (EventCommitmentProof { event: one.event.replace("X1", "X2"), ..one.clone() }, "node.anchored.other-event"),
        (EventCommitmentProof { event: two.event.clone(), ..one.clone() }, "node.anchored.other-event"),
        (EventCommitmentProof { salt: two.salt.clone(), ..one.clone() }, "node.anchored.other-event"),
        (EventCommitmentProof { ledger_event: two.ledger_event.clone(), ..one.clone() }, "node.anchored.other-event"),
        (EventCommitmentProof { index: two.index, ..one.clone() }, "trust.log.length"),
        (EventCommitmentProof { inclusion: two.inclusion.clone(), ..one.clone() }, "trust.log.length"),
        (EventCommitmentProof { salt: "00".into(), ..one.clone() }, "node.anchored.broken"),
        (EventCommitmentProof { update: one.inclusion.clone(), ..one.clone() }, "trust.message.magic"),
    ] {
        let found = verify(&changed).expect_err("changed");
        let is_about_log = |code: &str| code.starts_with("trust.log.");
        assert!(found == code || (is_about_log(found) && is_about_log(code)), "{found}, not {code}");
    }
    let before = test_node.node.anchor().clone();
    let elsewhere = TestNode::with_documents().await;
    let of_another = one
        .verify(elsewhere.node.anchor().clone(), UnixMillis(test_node.now_ms()))
        .map_err(|error| error.code().as_str());
    assert!(of_another.is_err_and(|code| code.starts_with("trust.")));
    assert!(one.verify(before, UnixMillis(test_node.now_ms())).is_ok());
}

/// Follows goods from the manufacturer through a wholesaler to the ward. Each step is a document, and each party is
/// identified by its GLN.
#[tokio::test(flavor = "multi_thread")]
async fn goods_go_from_the_maker_to_the_patient_by_documents() {
    let test_node = TestNode::with_documents().await;
    test_node.node.clock().follow_wall();
    let cold = region::medicines(20).expect("medicines").into_iter().find(|medicine| medicine.info.limits.is_some());
    let info = cold.expect("a cold one").info;
    let entry = ProductRegister { product: product(), info, random_serials: false };
    test_node.node.submit_act(MAKER, Role::Manufacturer, Act::ProductRegister(entry)).await.expect("accepted");

    commission(&test_node).await;
    ship_and_receive(&test_node).await;
    exceed_temperature(&test_node).await;
    dispense(&test_node).await;
    recall(&test_node).await;
}

/// Commissions three packs of 24 tablets and packs two of them into a case.
async fn commission(test_node: &TestNode) {
    let mut made = object("ADD", "commissioning", "active", &["P1", "P2", "P3"].map(link));
    made["ilmd"] = json!({ "cbvmda:lotNumber": "L7", "cbvmda:itemExpirationDate": calendar::expiry_date() });
    made["quantityList"] =
        json!([{ "epcClass": format!("https://id.gs1.org/01/{}", gtin(900)), "quantity": 24, "uom": "U2" }]);
    let packing = aggregation("ADD", "packing", &["P1", "P2"]);
    assert_eq!(test_node.capture_events(MAKER, &[made, packing]).await, [vec![500, 600], vec![700]]);
    assert_eq!(test_node.pack("P1").quantity_left, 24);
    let view = test_node.node.view();
    let lots = LedgerIndex::new(&view).lots(&product()).expect("read");
    assert_eq!((&lots[0].lot, lots[0].expiry), (&Lot::new("L7").expect("a lot"), calendar::expiry_day()));
}

/// Ships the goods. Only the holder can send them, and only the consignee can receive them.
async fn ship_and_receive(test_node: &TestNode) {
    let goods = [case_link(), link("P3")];
    let ship = |from, to| with_parties(object("OBSERVE", "shipping", "in_transit", &goods), from, from, to);
    let receive =
        |receiver, from| with_parties(object("OBSERVE", "receiving", "in_progress", &goods), receiver, from, receiver);
    let states = || (test_node.unit().state, test_node.pack("P3").state);
    let both = |state| (StateCode::from(state), StateCode::from(state));
    let wholesaler = test_node.machine_token_of(WHOLESALER);
    assert_eq!(test_node.rejection_code(&wholesaler, ship(WHOLESALER, HOSPITAL)).await, "rules.holder.other");
    assert_eq!(test_node.capture_events(MAKER, &[ship(MAKER, WHOLESALER)]).await, [[900]]);
    let (sender, Act::Ship(shipped)) = test_node.newest_event() else { panic!("another kind") };
    assert_eq!((sender, shipped.consignee, shipped.site.0.to_string()), (MAKER, WHOLESALER, gln(MAKER)));
    assert_eq!(states(), both(State::InTransit));
    assert_eq!(
        test_node.rejection_code(&test_node.machine_token_of(HOSPITAL), receive(HOSPITAL, MAKER)).await,
        "rules.holder.other"
    );
    assert_eq!(test_node.capture_events(WHOLESALER, &[receive(WHOLESALER, MAKER)]).await, [[903]]);
    assert_eq!(states(), both(State::Active));
    buy(test_node).await;
    assert_eq!(test_node.capture_events(WHOLESALER, &[ship(WHOLESALER, HOSPITAL)]).await, [[900]]);
    assert_eq!(test_node.capture_events(HOSPITAL, &[receive(HOSPITAL, WHOLESALER)]).await, [[903]]);
    // The hospital reports receiving the goods again. They are no longer in transit, so the node records a put-away (a
    // move into storage) instead.
    let mut seen = receive(HOSPITAL, WHOLESALER);
    seen["eventTime"] = json!("2026-01-06T10:00:00.000Z");
    assert_eq!(test_node.capture_events(HOSPITAL, &[seen]).await, [[904]]);
}

/// Captures each step of a purchase, from order to delivery. Checks that each ledger event names one party as the
/// sender and the other as the counterparty.
async fn buy(test_node: &TestNode) {
    for (sender, with, kind, expected) in [
        (HOSPITAL, WHOLESALER, "po", 800),
        (WHOLESALER, HOSPITAL, "poc", 801),
        (WHOLESALER, HOSPITAL, "inv", 802),
        (WHOLESALER, HOSPITAL, "desadv", 803),
        (HOSPITAL, WHOLESALER, "recadv", 804),
    ] {
        assert_eq!(test_node.capture_events(sender, &[purchase(kind)]).await, [[expected]]);
        let (actual_sender, act) = test_node.newest_event();
        let (Act::Order(step)
        | Act::Confirmation(step)
        | Act::Sale(step)
        | Act::DespatchAdvice(step)
        | Act::Delivery(step)) = act
        else {
            panic!("another kind")
        };
        assert_eq!((actual_sender, step.counterparty), (sender, with));
    }
}

/// Exposes the case to heat for nine hours, which is allowed, and then for 61 more minutes, which exceeds the limit.
/// The case is quarantined with its contents until quality assurance inspects it.
async fn exceed_temperature(test_node: &TestNode) {
    assert_eq!(test_node.capture_events(HOSPITAL, &[temperature_reading(30.0, 9 * 60, 120)]).await, [[1200]]);
    assert_eq!(test_node.unit().state, StateCode::from(State::Active));
    assert_eq!(test_node.capture_events(HOSPITAL, &[temperature_reading(30.0, 61, 0)]).await, [[1200]]);
    assert_eq!(test_node.unit().state, StateCode::from(State::Quarantined));
    let looked = object("OBSERVE", "inspecting", "conformant", &[case_link()]);
    assert_eq!(
        test_node.rejection_code(&test_node.machine_token_of(HOSPITAL), looked.clone()).await,
        "access.staff-role"
    );
    let qa = test_node.token_of(HOSPITAL, &[StaffRole::Qa], PurposeOfUse::Hoperat);
    let job = test_node.capture_with_token(&qa, &document(&[looked]), "rollback").await;
    assert_eq!(job["events"][0]["accepted"][0]["kind"], 1103, "{job}");
    assert_eq!(test_node.unit().state, StateCode::from(State::Active));
}

/// Dispenses seven of the 24 tablets in one pack, and all of a second pack.
async fn dispense(test_node: &TestNode) {
    let unpacking = aggregation("DELETE", "unpacking", &["P1", "P2"]);
    let mut seven = object("OBSERVE", "dispensing", "partially_dispensed", &[link("P1")]);
    seven["quantityList"] =
        json!([{ "epcClass": format!("https://id.gs1.org/01/{}", gtin(900)), "quantity": 7, "uom": "U2" }]);
    let whole = object("OBSERVE", "dispensing", "dispensed", &[link("P2")]);
    assert_eq!(test_node.capture_events(HOSPITAL, &[unpacking, seven, whole.clone()]).await, [[701], [1001], [1000]]);
    let (opened, dispensed) = (test_node.pack("P1"), test_node.pack("P2"));
    assert_eq!((opened.state, opened.quantity_left), (StateCode::from(State::PartlyDispensed), 17));
    assert_eq!((dispensed.state, dispensed.quantity_left), (StateCode::from(State::Dispensed), 0));
    let mut again = whole;
    again["eventTime"] = json!("2026-01-06T10:00:00.000Z");
    assert_eq!(
        test_node.rejection_code(&test_node.machine_token_of(HOSPITAL), again).await,
        "rules.state.dispensed-pack"
    );
}

/// The manufacturer's quality assurance recalls the lot by its EPC class, and the regulator lifts the recall.
async fn recall(test_node: &TestNode) {
    let class = json!([{ "epcClass": format!("https://id.gs1.org/01/{}/10/L7", gtin(900)) }]);
    let mut recalled = object("OBSERVE", "holding", "recalled", &[]);
    recalled["quantityList"] = class.clone();
    let (qa, regulator) = (StaffRole::Qa, StaffRole::Regulator);
    let recalling = document(&[recalled]);
    for (member, staff, expected) in
        [(HOSPITAL, qa, "rules.issuer.other"), (MAKER, StaffRole::Machine, "access.staff-role")]
    {
        let token = test_node.token_of(member, &[staff, StaffRole::Machine], PurposeOfUse::Hoperat);
        let job = test_node.capture_with_token(&token, &recalling, "rollback").await;
        assert_eq!(job["errors"][0]["code"], expected, "{job}");
    }
    let job = test_node
        .capture_with_token(&test_node.token_of(MAKER, &[qa], PurposeOfUse::Hoperat), &recalling, "rollback")
        .await;
    assert_eq!(job["events"][0]["accepted"][0]["kind"], 506, "{job}");
    let view = test_node.node.view();
    assert_eq!(LedgerIndex::new(&view).lots(&product()).expect("read")[0].state, StateCode::from(State::Recalled));
    let mut lifted = object("OBSERVE", "other", "in_progress", &[]);
    lifted["quantityList"] = class;
    lifted["persistentDisposition"] = json!({ "unset": ["recalled"] });
    let token = test_node.token_of(MemberId(1), &[regulator, StaffRole::Machine], PurposeOfUse::Hoperat);
    let job = test_node.capture_with_token(&token, &document(&[lifted]), "rollback").await;
    assert_eq!(job["events"][0]["accepted"][0]["kind"], 507, "{job}");
}
