//! Dispensing without a quorum: each event is queued once, survives a restart, and is retried until the ledger accepts
//! or rejects it.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use crate::test_node::{GTIN, ME, TestNode, TestResponse};
use axum::http::StatusCode;
use medproof_basics::{error::NodeError, rows::RowChange};
use medproof_core::{hash::Digest, header::UnixMillis};
use medproof_ledger::genesis_file::Role;
use medproof_rules::body::{Act, AuditLogCommitment, EventBody, number};
use medproof_server::access::{PurposeOfUse, StaffRole};
use serde_json::{Value, json};
use std::{sync::Arc, time::Duration};

const SSCC: &str = "095040000000000011";

impl TestNode {
    async fn post(&self, path: &str, key: &str, serials: &[&str]) -> TestResponse {
        let token = self.token(&[StaffRole::Pharmacist, StaffRole::Qa], PurposeOfUse::Treat);
        let scans: Vec<String> = serials.iter().map(|serial| format!("]d201{GTIN}21{serial}")).collect();
        let headers = [("authorization", token.as_str()), ("idempotency-key", key)];
        self.call_with("POST", path, &headers, &json!(scans).to_string()).await
    }

    async fn dispense(&self, key: &str, serials: &[&str]) -> TestResponse {
        self.post("/v1/packs/dispense", key, serials).await
    }

    /// Sends three concurrent requests for one pack. Returns the results with the successful one first.
    async fn dispense_concurrently(&self, serial: &str) -> Vec<(StatusCode, String)> {
        let dispense = async |number: u32| self.dispense(&format!("{serial} {number}"), &[serial]).await;
        let (one, two, three) = tokio::join!(dispense(1), dispense(2), dispense(3));
        let mut codes: Vec<_> = [one, two, three].iter().map(|response| (response.status, response.code())).collect();
        codes.sort();
        codes
    }

    async fn get_list(&self, path: &str, list: &str) -> Vec<Value> {
        let token = self.token(&[StaffRole::Qa], PurposeOfUse::Hoperat);
        let response = self.call("GET", path, Some(&token), "").await.json();
        response[list].as_array().expect("a list").clone()
    }

    async fn waiting(&self) -> Vec<Value> {
        self.get_list("/v1/outbox", "waiting").await
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn dispensing_without_quorum_is_queued_and_recorded_once() {
    let mut server = TestNode::stocked(3).await;
    let size = server.node.view().log_size().0;
    server.stop_consensus().await;
    let mut events = Vec::new();
    for _ in 0..2 {
        let response = server.dispense("night", &["S00000", "S00001"]).await;
        assert_eq!(response.status, StatusCode::ACCEPTED, "{}", response.text());
        let view = response.json();
        assert_eq!((&view["ledger"], &view["items"][1]["status"]), (&json!("pending"), &json!(202)), "{view}");
        events.push(view["event"].clone());
    }
    assert_eq!(events[0], events[1]);
    let reused = server.post("/v1/packs/sample", "night", &["S00000"]).await;
    assert_eq!(reused.code(), "request.key-reused");
    let refused = server.dispense("day", &["S00001"]).await;
    assert_eq!((refused.status, refused.code().as_str()), (StatusCode::CONFLICT, "node.outbox.waiting"));
    let token = server.token(&[StaffRole::Nurse], PurposeOfUse::Treat);
    let scans = json!([format!("]d201{GTIN}21S00001"), format!("]d201{GTIN}21S00002")]).to_string();
    let verdicts = server.call("POST", "/v1/packs/verify", Some(&token), &scans).await.json()["verdicts"].clone();
    let waiting = (&verdicts[0]["waiting"], &verdicts[1]["waiting"]);
    assert_eq!(waiting, (&json!(number::DISPENSE.0), &Value::Null), "{verdicts}");
    // If one pack of a request is already queued, the other is still dispensed.
    let mixed = server.dispense("noon", &["S00001", "S00002"]).await;
    let statuses: Vec<Value> =
        mixed.json()["items"].as_array().expect("a list").iter().map(|item| item["status"].clone()).collect();
    assert_eq!((mixed.status, statuses), (StatusCode::MULTI_STATUS, vec![json!(409), json!(202)]));
    let waiting = server.waiting().await;
    let first = waiting.iter().find(|waiting| waiting["event"] == events[0]).expect("it waits");
    assert_eq!((waiting.len(), &first["items"][0]["serial"]), (2, &json!("S00000")));

    let server = server.restarted().await;
    assert_eq!((server.waiting().await.len(), server.node.view().log_size().0), (2, size));
    assert_eq!(server.app.outbox.retry_all(|_, _| Ok(Vec::new())).await.expect("sent"), []);
    assert_eq!((server.waiting().await, server.node.view().log_size().0), (vec![], size + 2));
    // The outbox sent the queued event unchanged, so repeating the original request returns the same event ID.
    let again = server.dispense("night", &["S00000", "S00001"]).await;
    assert_eq!((again.status, &again.json()["event"]), (StatusCode::OK, &events[0]));
    assert_eq!(server.dispense("late", &["S00002"]).await.code(), "rules.state.dispensed-pack");
    assert_eq!(server.node.view().log_size().0, size + 2);
}

/// Quarantine and lock events are queued in the outbox, like dispense events. Otherwise a pack could be dispensed
/// before the ledger has recorded its quarantine or lock.
#[tokio::test(flavor = "multi_thread")]
async fn queued_quarantine_or_lock_blocks_dispensing() {
    let mut server = TestNode::stocked(4).await;
    let token = server.token(&StaffRole::ALL, PurposeOfUse::Hoperat);
    let unit = json!({ "sscc": SSCC, "items": [format!("]d201{GTIN}21S00003")] }).to_string();
    assert_eq!(server.call("POST", "/v1/units/pack", Some(&token), &unit).await.status, StatusCode::CREATED);
    server.stop_consensus().await;
    let scans = json!([format!("]C100{SSCC}")]).to_string();
    let case = server.call("POST", "/v1/packs/quarantine", Some(&token), &scans).await;
    assert_eq!(case.status, StatusCode::ACCEPTED, "{}", case.text());
    let verdicts = server.call("POST", "/v1/packs/verify", Some(&token), &scans).await.json()["verdicts"].clone();
    assert_eq!(
        (&verdicts[0]["waiting"], &server.waiting().await[0]["items"]),
        (&json!(1102), &json!([{ "sscc": SSCC }]))
    );
    let quarantined = server.post("/v1/packs/quarantine", "aside", &["S00000", "S00001"]).await;
    assert_eq!((quarantined.status, &quarantined.json()["ledger"]), (StatusCode::ACCEPTED, &json!("pending")));
    let locked = server.post("/v1/packs/lock", "locked", &["S00002", "S00001"]).await;
    assert_eq!(
        (locked.status, &locked.json()["items"][1]["type"]),
        (StatusCode::MULTI_STATUS, &json!("node.outbox.aside"))
    );
    for serial in ["S00000", "S00002"] {
        let refused = server.dispense(serial, &[serial]).await;
        assert_eq!((refused.status, refused.code().as_str()), (StatusCode::CONFLICT, "node.outbox.aside"));
    }
    let server = server.restarted().await;
    assert_eq!(server.waiting().await.len(), 3);
    assert_eq!(server.app.outbox.retry_all(|_, _| Ok(Vec::new())).await.expect("sent"), []);
    assert_eq!(server.waiting().await, Vec::<Value>::new());
    assert_eq!(server.dispense("later", &["S00000"]).await.code(), "rules.state.quarantined-pack");
    assert_eq!(server.dispense("latest", &["S00002"]).await.code(), "rules.state.locked-pack");
}

#[tokio::test(flavor = "multi_thread")]
async fn queued_pallet_quarantine_blocks_its_contents() {
    const PALLET: &str = "095040000000000028";
    let mut server = TestNode::stocked(2).await;
    let token = server.token(&StaffRole::ALL, PurposeOfUse::Hoperat);
    let [inside, case, loose] =
        [format!("]d201{GTIN}21S00000"), format!("]C100{SSCC}"), format!("]d201{GTIN}21S00001")];
    for (sscc, item) in [(SSCC, &inside), (PALLET, &case)] {
        let unit = json!({ "sscc": sscc, "items": [item] }).to_string();
        assert_eq!(server.call("POST", "/v1/units/pack", Some(&token), &unit).await.status, StatusCode::CREATED);
    }
    server.stop_consensus().await;
    let pallet = json!([format!("]C100{PALLET}")]).to_string();
    assert_eq!(server.call("POST", "/v1/packs/quarantine", Some(&token), &pallet).await.status, StatusCode::ACCEPTED);
    let scans = json!([inside, case, loose]).to_string();
    let response = server.call("POST", "/v1/packs/verify", Some(&token), &scans).await.json();
    let quarantine = Some(u64::from(number::QUARANTINE.0));
    assert_eq!([0, 1, 2].map(|at| response["verdicts"][at]["waiting"].as_u64()), [quarantine, quarantine, None]);
    assert_eq!(server.dispense("inside", &["S00000"]).await.code(), "node.outbox.aside");
}

/// The outbox queues only some actions. Without a quorum, any other action gets an error response. If the client
/// retries that action, the ledger records it only once.
#[tokio::test(flavor = "multi_thread")]
async fn other_actions_without_quorum_fail_and_can_be_retried() {
    let mut server = TestNode::stocked(3).await;
    assert_eq!(server.dispense("gone", &["S00002"]).await.status, StatusCode::OK);
    server.stop_consensus().await;
    let size = server.node.view().log_size().0;
    let serials = ["S00000", "S00001", "S00002"];
    let response = server.post("/v1/packs/put-away", "shelf", &serials).await;
    assert_eq!((response.status, response.code().as_str()), (StatusCode::SERVICE_UNAVAILABLE, "node.quorum"));
    assert!(response.headers.contains_key("retry-after"));
    assert_eq!(server.node.ledger().pool().len(), 1, "it is on its way");
    server.start_consensus().await;
    for _ in 0..2 {
        let again = server.post("/v1/packs/put-away", "shelf", &serials).await.json();
        let statuses: Vec<&Value> =
            again["items"].as_array().expect("a list").iter().map(|item| &item["status"]).collect();
        assert_eq!(statuses, [&json!(200), &json!(200), &json!(409)], "what was refused at first stays out: {again}");
    }
    assert_eq!(server.node.view().log_size().0, size + 1);
}

/// A queued event is signed again if another event has used its counter in the meantime. A queued event that the rules
/// now reject raises an alert.
#[tokio::test(flavor = "multi_thread")]
async fn queued_event_is_signed_again_or_raises_an_alert() {
    let mut server = TestNode::stocked(3).await;
    server.stop_consensus().await;
    let one = server.dispense("one", &["S00000"]).await.json()["event"].clone();
    assert_eq!(server.dispense("two", &["S00001"]).await.status, StatusCode::ACCEPTED);
    let server = server.restarted().await;
    // The next two requests create events that use the same counter values as the two queued events.
    assert_eq!(server.post("/v1/packs/put-away", "three", &["S00002"]).await.status, StatusCode::OK);
    assert_eq!(server.post("/v1/packs/destroy", "four", &["S00001"]).await.status, StatusCode::OK);
    let task = tokio::spawn(Arc::clone(&server.app.services).run_maintenance());
    let mut alerts = Vec::new();
    for _ in 0..1_200 {
        alerts = server.get_list("/v1/alerts?cause=outbox", "alerts").await;
        if !alerts.is_empty() && server.waiting().await.is_empty() {
            break;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    task.abort();
    assert_eq!(server.waiting().await, Vec::<Value>::new());
    assert_eq!((alerts.len(), &alerts[0]["code"]), (1, &json!("rules.state.destroyed-pack")));
    assert_eq!(alerts[0]["details"]["items"], json!([{ "product": format!("1:{GTIN}"), "serial": "S00001" }]));
    let again = server.dispense("one", &["S00000"]).await;
    assert_eq!(again.status, StatusCode::OK, "{}", again.text());
    assert_ne!(again.json()["event"], one, "under another number it is another event");
}

/// A signed event expires after one day. A queued dispense event must not be lost if the network has no quorum for
/// longer than that.
#[tokio::test(flavor = "multi_thread")]
async fn expired_queued_event_is_signed_again() {
    let mut server = TestNode::created_hours_ago(48).await;
    server.stock(GTIN, 1).await;
    server.stop_consensus().await;
    let response = server.dispense("long ago", &["S00000"]).await;
    assert_eq!(response.status, StatusCode::ACCEPTED, "{}", response.text());
    let first = response.json()["event"].clone();
    let since = server.waiting().await[0]["since_ms"].clone();

    let server = server.restarted().await;
    for _ in 0..1_200 {
        assert_eq!(server.app.outbox.retry_all(|_, _| Ok(Vec::new())).await.expect("sent"), []);
        let waiting = server.waiting().await;
        if waiting.is_empty() {
            break;
        }
        assert_eq!(waiting[0]["since_ms"], since, "since when it waits stays");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    assert_eq!(server.waiting().await, Vec::<Value>::new());
    let again = server.dispense("long ago", &["S00000"]).await;
    assert_eq!(again.status, StatusCode::OK, "{}", again.text());
    assert_ne!(again.json()["event"], first, "signed anew it is another event");
    assert_eq!(server.dispense("today", &["S00000"]).await.code(), "rules.state.dispensed-pack");
}

/// An event's counter can be at most 256 ahead of the counter in the ledger. The counters of expired events must
/// therefore be reused, or events signed after a long outage would be too far ahead.
#[tokio::test(flavor = "multi_thread")]
async fn signing_again_leaves_no_counter_gaps() {
    let mut server = TestNode::created_hours_ago(48).await;
    server.stock(GTIN, 2).await;
    server.stop_consensus().await;
    for serial in ["S00000", "S00001"] {
        assert_eq!(server.dispense(serial, &[serial]).await.status, StatusCode::ACCEPTED);
    }
    let counters = |server: &TestNode| -> Vec<u64> {
        let waiting = server.app.outbox.of_member(ME).expect("read");
        waiting.iter().map(|waiting| waiting.event.head().counter).collect()
    };
    let last = counters(&server).into_iter().max().expect("two wait");
    let clock = server.node.clock();
    clock.set(UnixMillis(clock.now().0 + 25 * 3_600_000));
    server.start_consensus().await;
    for _ in 0..200 {
        assert_eq!(server.app.outbox.retry_all(|_, _| Ok(Vec::new())).await.expect("sent"), []);
        if server.waiting().await.is_empty() {
            break;
        }
    }
    assert_eq!(server.waiting().await, Vec::<Value>::new());
    let body =
        EventBody::new(Digest::ZERO, Act::AuditAnchor(AuditLogCommitment { first: 1, last: 1, head: Digest([7; 32]) }));
    let next = server.node.sign(ME, Role::Hospital, &body).expect("signed");
    assert_eq!(next.head().counter, last + 1);
}

/// If concurrent requests dispense the same pack, one succeeds. The others are rejected and submit nothing.
#[tokio::test(flavor = "multi_thread")]
async fn only_one_concurrent_request_dispenses_a_pack() {
    let mut server = TestNode::stocked(2).await;
    let codes = server.dispense_concurrently("S00000").await;
    let refused = (StatusCode::CONFLICT, "rules.state.dispensed-pack".to_owned());
    assert_eq!(codes[0].0, StatusCode::OK);
    assert_eq!(codes[1..], vec![refused; 2]);

    server.stop_consensus().await;
    // A pack that the ledger already shows as dispensed is rejected even without a quorum.
    assert_eq!(server.dispense("again", &["S00000"]).await.code(), "rules.state.dispensed-pack");
    let codes = server.dispense_concurrently("S00001").await;
    let refused = (StatusCode::CONFLICT, "node.outbox.waiting".to_owned());
    assert_eq!(codes[0].0, StatusCode::ACCEPTED);
    assert_eq!(codes[1..], vec![refused; 2]);
    assert_eq!((server.waiting().await.len(), server.node.ledger().pool().len()), (1, 1));
}

/// An event's counter can be at most 256 ahead of the counter in the ledger. It must still be possible to dispense more
/// than 256 packs during an outage.
#[tokio::test(flavor = "multi_thread")]
async fn hundreds_of_queued_events_are_sent_when_quorum_returns() {
    let mut server = TestNode::stocked(300).await;
    server.stop_consensus().await;
    let serials: Vec<String> = (0..300).map(|number| format!("S{number:05}")).collect();
    let mut statuses = Vec::new();
    for part in serials.chunks(60) {
        let calls = part.iter().map(|serial| {
            let (server, serial) = (&server, serial.as_str());
            async move { server.dispense(serial, &[serial]).await.status }
        });
        statuses.extend(futures_util::future::join_all(calls).await);
    }
    assert_eq!(statuses, vec![StatusCode::ACCEPTED; 300]);
    let server = server.restarted().await;
    let size = server.node.view().log_size().0;
    for _ in 0..20 {
        assert_eq!(server.app.outbox.retry_all(|_, _| Ok(Vec::new())).await.expect("sent"), []);
        if server.waiting().await.is_empty() {
            break;
        }
    }
    assert_eq!((server.waiting().await, server.node.view().log_size().0), (vec![], size + 300));
}

/// Another node of the same member can send an event with the same idempotency key as a queued event. The queued event
/// then counts as recorded only if the other event covers all of its packs.
#[tokio::test(flavor = "multi_thread")]
async fn queued_event_is_done_only_when_all_its_packs_are_recorded() {
    let mut server = TestNode::stocked(3).await;
    server.stop_consensus().await;
    assert_eq!(server.dispense("both", &["S00000", "S00001"]).await.status, StatusCode::ACCEPTED);
    let waiting = server.app.outbox.of_member(ME).expect("read").remove(0).event;
    let body = EventBody::decode(waiting.head().kind, waiting.body()).expect("a body");
    let Act::Dispense(both) = &body.act else { panic!("another kind") };
    let mut one = both.clone();
    one.items.packs.pop();
    let one = EventBody { act: Act::Dispense(one), ..body.clone() };

    let server = server.restarted().await;
    server.node.act(ME, Role::Hospital, &one).await.expect("accepted");
    // The event above used the queued event's counter, so the first retry only signs the queued event again.
    assert_eq!(server.app.outbox.retry_all(|_, _| Ok(Vec::new())).await.expect("sent"), []);
    // If the callback that reports a rejected event fails, the event stays in the queue.
    assert!(server.app.outbox.retry_all(|_, error| Err(error.clone())).await.is_err());
    assert_eq!(server.app.outbox.of_member(ME).expect("read").len(), 1);
    let on_refusal = |_: &_, error: &NodeError| {
        Ok(vec![RowChange { table: "told", key: error.code().as_str().into(), value: Some(Vec::new()) }])
    };
    let refused = server.app.outbox.retry_all(on_refusal).await.expect("sent");
    assert!(server.app.rows.get("told", b"rules.state.dispensed-pack").expect("read").is_some());
    let codes: Vec<&str> = refused.iter().map(|(_, error)| error.code().as_str()).collect();
    assert_eq!(codes, ["rules.state.dispensed-pack"], "it is not taken for done");
}

#[tokio::test(flavor = "multi_thread")]
async fn hundreds_of_rejected_items_do_not_affect_the_others() {
    let server = TestNode::stocked(300).await;
    let serials: Vec<String> = (0..300).map(|number| format!("S{number:05}")).collect();
    let serials: Vec<&str> = serials.iter().map(String::as_str).collect();
    let (gone, all) = (&serials[..260], &serials);
    assert_eq!(server.dispense("gone", gone).await.status, StatusCode::OK);
    let response = server.dispense("all", all).await;
    assert_eq!(response.status, StatusCode::MULTI_STATUS, "{}", response.text());
    let items = response.json()["items"].as_array().expect("a list").clone();
    for (index, item) in items.iter().enumerate() {
        let code = if index < 260 { json!("rules.state.dispensed-pack") } else { Value::Null };
        assert_eq!(item["type"], code, "{index}: {item}");
        if index < 260 {
            assert_eq!(item["emvs_alert"], "A10", "{index}: {item}");
        }
    }
}
