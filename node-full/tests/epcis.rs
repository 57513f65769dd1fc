//! Tests EPCIS capture, jobs, the resulting ledger state and queries against a real node's router.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use crate::{
    capture::{TIME, document, object, suite_files, xml_files},
    test_node::{GTIN, ME, TestNode},
};
use axum::http::StatusCode;
use medproof_basics::rows::RowChange;
use medproof_core::{
    identity::{PackId, ProductCode, Serial},
    leaf::{Leaf, State, StateCode},
    log::LeafIndex,
};
use medproof_ledger::index::LedgerIndex;
use medproof_rules::body::{Act, EventBody};
use medproof_server::{
    access::{Caller, PurposeOfUse, StaffRole},
    epcis::service::capture::EventCommitmentProof,
    http::limits::RateLimits,
};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::time::Duration;

impl TestNode {
    fn own_machine_token(&self) -> String {
        self.token(&[StaffRole::Machine], PurposeOfUse::Treat)
    }

    /// Captures a document and waits for its job.
    async fn capture_document(&self, document: &str, behaviour: &str) -> Value {
        self.capture_with_token(&self.own_machine_token(), document, behaviour).await
    }

    async fn find_events(&self, uri: &str) -> Vec<Value> {
        self.query_events(&self.own_machine_token(), uri).await
    }

    fn state(&self, serial: &str) -> Option<StateCode> {
        let view = self.node.view();
        let index = LedgerIndex::new(&view);
        let product = ProductCode::from_gtin14(GTIN).expect("a GTIN");
        let pack = PackId { product, serial: Serial::new(serial).expect("a serial") };
        match index.leaf(&index.paths().pack(&pack)).expect("read") {
            Some(Leaf::Pack(leaf)) => Some(leaf.state),
            _ => None,
        }
    }

    /// Returns the number of document commitments in the ledger event at log index `index`.
    fn commitments(&self, index: u64) -> usize {
        let view = self.node.view();
        let event = LedgerIndex::new(&view).event(LeafIndex(index)).expect("read").expect("there");
        let body = EventBody::decode(event.head().kind, event.body()).expect("a body");
        match body.act {
            Act::DocumentStore(fields) => fields.documents.len(),
            _ => body.documents.len(),
        }
    }
}

fn link(serial: &str) -> String {
    format!("https://id.gs1.org/01/{GTIN}/21/{serial}")
}

fn commissioning(serials: impl IntoIterator<Item = String>) -> Value {
    let epcs: Vec<String> = serials.into_iter().map(|serial| link(&serial)).collect();
    let mut event = object("ADD", "commissioning", "active", &epcs);
    event["ilmd"] = json!({ "cbvmda:lotNumber": "L9", "cbvmda:itemExpirationDate": calendar::expiry_date() });
    event
}

#[tokio::test(flavor = "multi_thread")]
async fn packs_go_from_commissioning_to_dispensing_by_documents() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    let serials = ["A1", "A2", "A3"].map(String::from);
    let job = test_node.capture_document(&document(&[commissioning(serials.clone())]), "rollback").await;
    assert_eq!(job["success"], true, "{job}");
    let kinds: Vec<u64> = job["events"][0]["accepted"]
        .as_array()
        .expect("a list")
        .iter()
        .filter_map(|action| action["kind"].as_u64())
        .collect();
    assert_eq!(kinds, [500, 600], "{job}");
    let packing = json!({
        "type": "AggregationEvent", "eventTime": TIME, "eventTimeZoneOffset": "+00:00", "action": "ADD",
        "bizStep": "packing", "parentID": "https://id.gs1.org/00/006141411234567890",
        "childEPCs": serials.clone().map(|serial| link(&serial)),
    });
    let unit = ["https://id.gs1.org/00/006141411234567890".to_owned()];
    let receiving = object("OBSERVE", "receiving", "in_progress", &unit);
    let mut unpacking = packing.clone();
    unpacking["action"] = json!("DELETE");
    unpacking["bizStep"] = json!("unpacking");
    unpacking["childEPCs"] = json!([link("A1")]);
    let dispensing = object("OBSERVE", "dispensing", "dispensed", &[link("A1")]);
    let unknown = object("OBSERVE", "dispensing", "dispensed", &[link("NOBODY")]);
    let job = test_node
        .capture_document(&document(&[packing, receiving, unpacking, dispensing.clone(), unknown]), "rollback")
        .await;
    let reasons: Vec<&Value> = job["events"].as_array().expect("a list").iter().map(|event| &event["reason"]).collect();
    assert_eq!(reasons[..4], [&Value::Null; 4], "{job}");
    assert_eq!(*reasons[4], json!("rules.pack.absent"), "{job}");
    assert_eq!(test_node.state("A1"), Some(StateCode::from(State::Dispensed)));
    assert_ne!(test_node.state("A2"), Some(StateCode::from(State::Dispensed)));
    for event in job["events"].as_array().expect("a list") {
        assert_eq!(test_node.commitments(event["anchored"].as_u64().expect("anchored")), 1, "{event}");
    }
    // Capturing the same event again changes nothing.
    let size = test_node.node.view().log_size();
    let again = test_node.capture_document(&document(&[dispensing]), "rollback").await;
    assert_eq!(again["events"][0]["accepted"], job["events"][3]["accepted"], "{again}");
    assert_eq!(test_node.node.view().log_size(), size);
    let of_pack = format!("/epcis/epcs/{}/events", link("A1").replace('/', "%2F").replace(':', "%3A"));
    assert_eq!(test_node.find_events(&of_pack).await.len(), 4);
    assert_eq!(test_node.find_events("/epcis/events?EQ_bizStep=dispensing").await.len(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn one_bad_event_among_a_thousand() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    let mut events: Vec<Value> =
        (0..1_000).map(|event| commissioning((0..10).map(move |pack| format!("B{event}x{pack}")))).collect();
    events[500]["action"] = json!("NOTHING");
    let text = document(&events);
    let refused = test_node.call("POST", "/epcis/capture", Some(&test_node.own_machine_token()), &text).await;
    let body = refused.json();
    assert_eq!(
        (refused.status, &body["type"]),
        (StatusCode::BAD_REQUEST, &json!("epcisException:ValidationException"))
    );
    assert!(body["errors"][0]["pointer"].as_str().is_some_and(|at| at.contains("/eventList/500/action")), "{body}");
    assert!(test_node.find_events("/epcis/events").await.is_empty());
    let begun = std::time::Instant::now();
    let job = test_node.capture_document(&text, "proceed").await;
    eprintln!("9,990 packs in {:?}", begun.elapsed());
    let list = job["events"].as_array().expect("a list");
    assert_eq!((list.len(), job["errors"].as_array().map(Vec::len)), (999, Some(1)));
    assert!(list.iter().all(|event| event["reason"].is_null() && event["anchored"].is_u64()));
    assert!(
        test_node.state("B499x9").is_some()
            && test_node.state("B999x0").is_some()
            && test_node.state("B500x0").is_none()
    );
    let page = test_node.call("GET", "/epcis/events?perPage=7", Some(&test_node.own_machine_token()), "").await;
    let next = page.headers["link"].to_str().expect("text").to_owned();
    let next = next.trim_start_matches('<').split('>').next().expect("an address").to_owned();
    let (first, second) = (test_node.find_events("/epcis/events?perPage=7").await, test_node.find_events(&next).await);
    assert_eq!((first.len(), second.len()), (7, 7));
    assert!(second.iter().all(|event| !first.contains(event)));
}

/// Checks that if the ledger rules reject one event, the whole document is rolled back. With the error behaviour
/// `proceed`, only that event is affected.
#[tokio::test(flavor = "multi_thread")]
async fn rule_rejection_rolls_back_the_document_unless_proceed() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    let dispensing = |serial: &str| object("OBSERVE", "dispensing", "dispensed", &[link(serial)]);
    let mut second = dispensing("C1");
    second["eventTime"] = json!("2026-01-05T10:00:01.000Z");
    let text = document(&[commissioning(["C1", "C2"].map(String::from)), dispensing("C1"), second, dispensing("C2")]);
    let size = test_node.node.view().log_size();
    let job = test_node.capture_document(&text, "rollback").await;
    assert_eq!((&job["success"], &job["events"]), (&json!(false), &json!([])), "{job}");
    let error = &job["errors"][0];
    assert_eq!(
        (&error["pointer"], &error["code"]),
        (&json!("/epcisBody/eventList/2"), &json!("rules.state.dispensed-pack"))
    );
    assert_eq!((test_node.node.view().log_size(), test_node.state("C1")), (size, None));
    assert!(test_node.find_events("/epcis/events").await.is_empty());
    let job = test_node.capture_document(&text, "proceed").await;
    assert_eq!(
        (&job["success"], &job["errors"][0]["code"]),
        (&json!(false), &json!("node.capture.unapplied")),
        "{job}"
    );
    let reasons: Vec<&Value> = job["events"].as_array().expect("a list").iter().map(|event| &event["reason"]).collect();
    assert_eq!(reasons, [&Value::Null, &Value::Null, &json!("rules.state.dispensed-pack"), &Value::Null]);
    assert_eq!(test_node.state("C2"), Some(StateCode::from(State::Dispensed)));
    assert_eq!(test_node.find_events("/epcis/events").await.len(), 4);
    // An event posted on its own is rejected with the error code of the ledger rule that it breaks.
    let mut third = dispensing("C1");
    third["eventTime"] = json!("2026-01-05T10:00:02.000Z");
    third["@context"] = json!(["https://ref.gs1.org/standards/epcis/2.0.0/epcis-context.jsonld"]);
    let response =
        test_node.call("POST", "/epcis/events", Some(&test_node.own_machine_token()), &third.to_string()).await;
    assert_eq!((response.status, response.code().as_str()), (StatusCode::CONFLICT, "rules.state.dispensed-pack"));
}

/// Checks that an action needs the same permissions whether it arrives in a captured document or through its own
/// endpoint.
#[tokio::test(flavor = "multi_thread")]
async fn dispensing_by_document_requires_a_treatment_purpose() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    test_node.capture_document(&document(&[commissioning(["D1".into()])]), "rollback").await;
    let text = document(&[object("OBSERVE", "dispensing", "dispensed", &[link("D1")])]);
    for (staff, purpose, code) in [
        (StaffRole::Machine, PurposeOfUse::Hoperat, "access.purpose"),
        (StaffRole::Qa, PurposeOfUse::Treat, "access.staff-role"),
    ] {
        let job = test_node.capture_with_token(&test_node.token(&[staff], purpose), &text, "rollback").await;
        assert_eq!((&job["success"], &job["errors"][0]["code"]), (&json!(false), &json!(code)), "{job}");
    }
    assert_eq!(test_node.state("D1"), Some(StateCode::from(State::Active)));
    let job = test_node.capture_document(&text, "rollback").await;
    assert_eq!(job["success"], true, "{job}");
    assert_eq!(test_node.state("D1"), Some(StateCode::from(State::Dispensed)));
}

/// A document sent three times takes effect once, with or without an idempotency key.
#[tokio::test(flavor = "multi_thread")]
async fn repeated_document_takes_effect_once() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    let token = test_node.own_machine_token();
    let text = document(&[commissioning(["E1", "E2"].map(String::from))]);
    let headers = [("authorization", token.as_str()), ("idempotency-key", "once")];
    let mut locations = Vec::new();
    for _ in 0..3 {
        let response = test_node.call_with("POST", "/epcis/capture", &headers, &text).await;
        assert_eq!(response.status, StatusCode::ACCEPTED, "{}", response.text());
        locations.push(response.headers["location"].to_str().expect("text").to_owned());
    }
    assert!(locations.iter().all(|location| *location == locations[0]), "{locations:?}");
    let first = test_node.wait_for_job(&token, &locations[0]).await;
    let size = test_node.node.view().log_size();
    for _ in 0..3 {
        let job = test_node.capture_document(&text, "rollback").await;
        assert_eq!((&job["success"], &job["events"]), (&json!(true), &first["events"]), "{job}");
    }
    assert_eq!(test_node.node.view().log_size(), size);
    assert_eq!(test_node.find_events("/epcis/events").await.len(), 1);
}

/// Simulates a document that another node of the same member organisation captured first. The test captures the
/// document, deletes this node's copy, and captures it again. The node finds the document's actions already on the
/// ledger, so it records only its own commitment to the document.
#[tokio::test(flavor = "multi_thread")]
async fn a_document_that_another_node_sent_first_is_anchored_here_as_well() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    test_node.capture_document(&document(&[commissioning(["H0".into()])]), "rollback").await;
    let text = document(&[commissioning(["H1".into()])]);
    let first = test_node.capture_document(&text, "rollback").await["events"][0].clone();
    for table in ["epcis-event", "epcis-time", "epcis-key"] {
        let rows = test_node.app.rows.from(table, &[], usize::MAX).expect("read").into_iter();
        test_node.app.rows.put(rows.map(|(key, _)| RowChange { table, key, value: None }).collect()).expect("removed");
    }
    let size = test_node.node.view().log_size().0;
    let second = test_node.capture_document(&text, "rollback").await["events"][0].clone();
    assert_eq!((&second["eventID"], &second["accepted"]), (&first["eventID"], &first["accepted"]));
    assert_eq!((&second["anchored"], test_node.node.view().log_size().0), (&json!(size), size + 1), "{second}");
    let id: String = second["eventID"].as_str().expect("text").bytes().map(|byte| format!("%{byte:02X}")).collect();
    let response =
        test_node.call("GET", &format!("/epcis/events/{id}/proof"), Some(&test_node.own_machine_token()), "").await;
    let anchored: EventCommitmentProof = serde_json::from_value(response.json()).expect("a proof");
    anchored.verify(test_node.node.anchor().clone(), test_node.node.clock().now()).expect("it holds");
}

/// Checks that an accepted job completes after a restart, whether the node stopped before starting the job or while
/// waiting for its block.
#[tokio::test(flavor = "multi_thread")]
async fn interrupted_job_completes_after_restart() {
    let mut test_node = TestNode::new(&RateLimits::default()).await;
    let token = test_node.own_machine_token();
    let caller = Caller {
        subject: "tester".into(),
        member: ME,
        staff: vec![StaffRole::Machine],
        purpose: Some(PurposeOfUse::Treat),
    };
    let not_begun = document(&[commissioning(["F1".into()])]);
    let request = test_node.app.captures.begin(&caller, false, not_begun.as_bytes()).expect("taken");
    let not_begun = format!("/epcis/capture/{}", request.job);
    test_node.stop_consensus().await;
    let text = document(&[commissioning(["G1".into()]), object("OBSERVE", "inspecting", "conformant", &[link("G1")])]);
    let request = test_node.app.captures.begin(&caller, false, text.as_bytes()).expect("taken");
    let waiting = format!("/epcis/capture/{}", request.job);
    let run = test_node.app.captures.run(request, text.as_bytes());
    assert!(tokio::time::timeout(Duration::from_secs(1), run).await.is_err(), "without consensus there is no block");
    for location in [&not_begun, &waiting] {
        assert_eq!(test_node.call("GET", location, Some(&token), "").await.json()["running"], true);
    }
    let alone = test_node.restarted().await;
    let size = alone.node.view().log_size().0;
    alone.app.captures.resume().expect("taken up");
    for (location, events) in [(&not_begun, 1), (&waiting, 2)] {
        let job = alone.wait_for_job(&alone.own_machine_token(), location).await;
        assert_eq!((&job["success"], job["events"].as_array().map(Vec::len)), (&json!(true), Some(events)), "{job}");
    }
    assert!(alone.state("F1").is_some() && alone.state("G1").is_some());
    // The four new ledger events are a lot release, two pack registrations, and a commitment to the inspection event,
    // which is stored but changes no state.
    assert_eq!(alone.node.view().log_size().0, size + 4);
    assert_eq!(alone.find_events("/epcis/events").await.len(), 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn every_standard_example_is_stored_found_and_anchored() {
    let test_node = TestNode::new(&RateLimits { change: 1_000_000, query: 1_000_000, ..RateLimits::default() }).await;
    for file in suite_files() {
        let text = std::fs::read_to_string(&file).expect("read");
        let job = test_node.capture_document(&text, "rollback").await;
        assert!(job["events"].as_array().is_some_and(|list| !list.is_empty()), "{file:?} {job}");
        for event in job["events"].as_array().expect("a list") {
            assert!(test_node.commitments(event["anchored"].as_u64().expect("anchored")) > 0, "{file:?}");
            let id = event["eventID"].as_str().expect("text");
            let id: String = id.bytes().map(|byte| format!("%{byte:02X}")).collect();
            let response =
                test_node.call("GET", &format!("/epcis/events/{id}"), Some(&test_node.own_machine_token()), "").await;
            assert_eq!(response.status, StatusCode::OK, "{file:?} {}", response.text());
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn every_xml_file_is_stored_found_and_anchored_under_its_hash() {
    let test_node = TestNode::new(&RateLimits { change: 1_000_000, query: 1_000_000, ..RateLimits::default() }).await;
    let (mut events, mut hashes) = (0, 0);
    let mut files = xml_files();
    // Skip one invalid example file. The EPCIS standard allows neither its form of `certificationInfo` nor its use of
    // `ilmd` in an OBSERVE event.
    files.retain(|file| !file.ends_with("ObjectEvent_all_possible_fields.xml"));
    // Two files use the same ID for different events. One node would reject the second of them, so one of the two files
    // goes to a separate node.
    let other = TestNode::new(&RateLimits::default()).await;
    for file in &files {
        let node = if file.ends_with("Single_event_with_namespace.xml") { &other } else { &test_node };
        let bytes = std::fs::read(file).expect("read");
        let job = node.capture_bytes(&node.own_machine_token(), "application/xml", &bytes).await;
        let list = job["events"].as_array().expect("a list");
        assert!(job["success"] == true && !list.is_empty(), "{file:?} {job}");
        let expected = std::fs::read_to_string(file.with_extension("hashes")).unwrap_or_default();
        let has_own_id = String::from_utf8_lossy(&bytes).contains("<eventID>");
        for (event, hash) in list.iter().zip(expected.split_whitespace()).filter(|_| !has_own_id) {
            assert_eq!(event["eventID"], hash, "{file:?}");
            hashes += 1;
        }
        for event in list {
            let id: String =
                event["eventID"].as_str().expect("text").bytes().map(|byte| format!("%{byte:02X}")).collect();
            assert!(!node.find_events(&format!("/epcis/events?EQ_eventID={id}")).await.is_empty(), "{file:?}");
            let response =
                node.call("GET", &format!("/epcis/events/{id}/proof"), Some(&node.own_machine_token()), "").await;
            let anchored: EventCommitmentProof = serde_json::from_value(response.json()).expect("a proof");
            anchored.verify(node.node.anchor().clone(), node.node.clock().now()).expect("it holds");
            events += 1;
        }
    }
    eprintln!("{} XML files, {events} events, {hashes} hashes compared", files.len());
}

/// Registers packs from XML documents in UTF-8, UTF-16 and GB18030, the encodings that trading partners' systems use.
#[tokio::test(flavor = "multi_thread")]
async fn packs_are_registered_by_xml_of_any_encoding() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    let expiry = calendar::expiry_date();
    let text = |serial: &str, encoding: &str| {
        format!(
            "<?xml version=\"1.0\" encoding=\"{encoding}\"?><e:EPCISDocument xmlns:e=\"urn:epcglobal:epcis:xsd:1\" \
             xmlns:cbvmda=\"urn:epcglobal:cbv:mda\" xmlns:own=\"https://own.example/\" schemaVersion=\"1.2\" \
             creationDate=\"{TIME}\"><EPCISHeader><own:sender>药厂</own:sender></EPCISHeader><EPCISBody><EventList>\
             <ObjectEvent><eventTime>{TIME}</eventTime><eventTimeZoneOffset>+08:00</eventTimeZoneOffset><epcList>\
             <epc>{}</epc></epcList><action>ADD</action><bizStep>urn:epcglobal:cbv:bizstep:commissioning</bizStep>\
             <extension><ilmd><cbvmda:lotNumber>L9</cbvmda:lotNumber><cbvmda:itemExpirationDate>{expiry}\
             </cbvmda:itemExpirationDate></ilmd></extension></ObjectEvent></EventList></EPCISBody></e:EPCISDocument>",
            link(serial)
        )
    };
    let utf_16: Vec<u8> =
        format!("\u{feff}{}", text("X2", "UTF-16")).encode_utf16().flat_map(u16::to_le_bytes).collect();
    let of_3 = text("X3", "GB18030");
    let gb18030 = of_3.split("药厂").map(str::as_bytes).collect::<Vec<_>>().join(&b"\xd2\xa9\xb3\xa7"[..]);
    for (serial, media_type, bytes) in [
        ("X1", "text/xml; charset=utf-8", text("X1", "UTF-8").into_bytes()),
        ("X2", "application/octet-stream", utf_16),
        ("X3", "application/json", gb18030),
    ] {
        let job = test_node.capture_bytes(&test_node.own_machine_token(), media_type, &bytes).await;
        assert_eq!(job["success"], true, "{job}");
        assert_eq!(job["header"]["epcisHeader"], json!({ "own:sender": "药厂" }), "{job}");
        assert!(test_node.state(serial).is_some(), "{serial} {job}");
    }
    let token = test_node.own_machine_token();
    let headers = [("authorization", token.as_str()), ("content-type", "text/plain")];
    let response = test_node.call_bytes("POST", "/epcis/capture", &headers, b"{}".to_vec()).await;
    assert_eq!(response.status, StatusCode::UNSUPPORTED_MEDIA_TYPE);
}
