//! EPCIS subscriptions: subscribers receive every new event in order, even after outages.

use crate::{
    capture::{document, object},
    test_node::{GTIN, TestNode},
};
use axum::{
    Router,
    extract::State,
    http::{HeaderMap, StatusCode},
    response::{IntoResponse, Response},
    routing::post,
};
use futures_util::StreamExt;
use medproof_basics::{config::ApiConfig, rows::RowChange};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::{limits::RateLimits, server},
};
use serde_json::{Value, json};
use std::{
    net::SocketAddr,
    sync::{Arc, Mutex},
    time::Duration,
};
use tokio::{net::TcpListener, time::sleep};
use tokio_tungstenite::tungstenite::{Message, client::IntoClientRequest};

/// A mock webhook receiver. It rejects the first requests, then stores each document with its signature.
#[derive(Clone, Default)]
struct MockWebhook {
    /// The HTTP statuses with which to reject the first requests, in reverse order.
    refusals: Arc<Mutex<Vec<u16>>>,
    /// The maximum request body size. Larger bodies get HTTP 413.
    max_bytes: usize,
    received: Arc<Mutex<Vec<(String, Value)>>>,
}

impl MockWebhook {
    /// Starts a receiver on loopback that rejects the first `refusals` requests with HTTP 503. Returns the receiver and
    /// its URL.
    async fn listening(refusals: usize) -> (Self, String) {
        Self::start(vec![503; refusals], usize::MAX).await
    }

    async fn start(refusals: Vec<u16>, max_bytes: usize) -> (Self, String) {
        let receiver = Self { refusals: Arc::new(Mutex::new(refusals)), max_bytes, received: Arc::default() };
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = format!("http://{}/events", listener.local_addr().expect("an address"));
        let router = Router::new().route("/events", post(Self::handle)).with_state(receiver.clone());
        tokio::spawn(async move { axum::serve(listener, router).await });
        (receiver, address)
    }

    async fn handle(State(receiver): State<Self>, headers: HeaderMap, body: String) -> Response {
        if let Some(status) = receiver.refusals.lock().expect("unlocked").pop() {
            return (StatusCode::from_u16(status).expect("a status"), [("location", "/moved")]).into_response();
        }
        if body.len() > receiver.max_bytes {
            return StatusCode::PAYLOAD_TOO_LARGE.into_response();
        }
        let signature = headers.get("gs1-signature").map(|value| value.to_str().expect("text").to_owned());
        let document = serde_json::from_str(&body).expect("JSON");
        receiver.received.lock().expect("unlocked").push((signature.unwrap_or_default(), document));
        StatusCode::OK.into_response()
    }

    /// Waits until `count` documents have arrived and returns all received documents.
    async fn documents(&self, count: usize) -> Vec<(String, Value)> {
        for _ in 0..2_400 {
            let got = self.received.lock().expect("unlocked").clone();
            if got.len() >= count {
                return got;
            }
            sleep(Duration::from_millis(50)).await;
        }
        panic!("{:?}", self.received.lock());
    }
}

/// Returns the serial number of the first EPC of each event in an EPCIS document, in order.
fn serials(document: &Value) -> Vec<String> {
    let events = &document["epcisBody"]["queryResults"]["resultsBody"]["eventList"];
    let epcs = events.as_array().expect("a list").iter().map(|event| event["epcList"][0].as_str().expect("an object"));
    epcs.map(|epc| epc.rsplit('/').next().unwrap_or_default().to_owned()).collect()
}

struct SubscriptionFixture {
    test_node: TestNode,
    token: String,
}

impl SubscriptionFixture {
    /// Starts a node with a named query `storing`.
    async fn new() -> Self {
        Self::on(TestNode::new(&RateLimits::default()).await).await
    }

    async fn on(test_node: TestNode) -> Self {
        let member = Self { token: test_node.token(&[StaffRole::Machine], PurposeOfUse::Hoperat), test_node };
        let query = json!({ "name": "storing", "query": { "EQ_bizStep": ["storing"] } });
        assert_eq!(member.post("/epcis/queries", &query).await.0, 201);
        member
    }

    async fn post(&self, path: &str, body: &Value) -> (u16, Value) {
        let response = self.test_node.call("POST", path, Some(&self.token), &body.to_string()).await;
        (response.status.as_u16(), if response.body.is_empty() { Value::Null } else { response.json() })
    }

    async fn capture(&self, step: &str, serial: &str) {
        let epc = format!("https://id.gs1.org/01/{GTIN}/21/{serial}");
        let event = object("OBSERVE", step, "in_progress", &[epc]);
        let job = self.test_node.capture_with_token(&self.token, &document(&[event]), "rollback").await;
        assert_eq!(job["success"], true, "{job}");
    }

    /// Captures an event that is padded with `len_bytes` of extension data.
    async fn capture_padded(&self, serial: &str, len_bytes: usize) {
        let mut event =
            object("OBSERVE", "storing", "in_progress", &[format!("https://id.gs1.org/01/{GTIN}/21/{serial}")]);
        event["https://erp.example/note"] = "x".repeat(len_bytes).into();
        let job = self.test_node.capture_with_token(&self.token, &document(&[event]), "rollback").await;
        assert_eq!(job["success"], true, "{job}");
    }

    /// Waits until the subscription's JSON has a value for `field`, and returns the subscription's JSON.
    async fn subscription_with(&self, subscription: &Value, field: &str) -> Value {
        let path = format!("{SUBSCRIPTIONS_PATH}/{}", subscription["subscriptionID"].as_str().expect("an ID"));
        for _ in 0..2_400 {
            let shown = self.test_node.call("GET", &path, Some(&self.token), "").await.json();
            if !shown[field].is_null() {
                return shown;
            }
            sleep(Duration::from_millis(50)).await;
        }
        panic!("no {field} in {path}");
    }

    async fn subscribe(&self, request: Value) -> Value {
        let (status, subscription) = self.post(SUBSCRIPTIONS_PATH, &request).await;
        assert_eq!(status, 201, "{subscription}");
        subscription
    }
}

const SUBSCRIPTIONS_PATH: &str = "/epcis/queries/storing/subscriptions";

#[tokio::test(flavor = "multi_thread")]
async fn subscriber_receives_each_new_event_after_outages() {
    let member = SubscriptionFixture::new().await;
    let (receiver, dest) = MockWebhook::listening(2).await;
    member.capture("storing", "before").await;
    let created = member.subscribe(json!({ "dest": dest, "signatureToken": "a word", "stream": true })).await;
    assert_eq!(
        (&created["dest"], &created["stream"], &created["signatureToken"]),
        (&json!(dest), &json!(true), &Value::Null)
    );
    let delivery_task = tokio::spawn(Arc::clone(&member.test_node.app.subscriptions).run());
    member.capture("storing", "A1").await;
    member.capture("inspecting", "A2").await;
    let (signature, received) = receiver.documents(1).await.remove(0);
    assert_eq!(serials(&received), ["A1"]);
    let results = &received["epcisBody"]["queryResults"];
    assert_eq!((&results["queryName"], &results["subscriptionID"]), (&json!("storing"), &created["subscriptionID"]));
    assert_eq!(signature.len(), 64);
    member.capture("storing", "A3").await;
    assert_eq!(serials(&receiver.documents(2).await[1].1), ["A3"]);
    let path = format!("{SUBSCRIPTIONS_PATH}/{}", created["subscriptionID"].as_str().expect("a name"));
    let shown = member.test_node.call("GET", &path, Some(&member.token), "").await.json();
    assert!(shown["lastNotifiedAt"].is_string(), "{shown}");
    assert_eq!(member.test_node.call("DELETE", &path, Some(&member.token), "").await.status, 204);
    assert_eq!(member.test_node.call("GET", SUBSCRIPTIONS_PATH, Some(&member.token), "").await.json(), json!([]));
    // Another subscriber shows when two more rounds of deliveries have run.
    let (other, dest) = MockWebhook::listening(0).await;
    member.subscribe(json!({ "dest": dest, "stream": true })).await;
    for (index, serial) in ["A4", "A5"].into_iter().enumerate() {
        member.capture("storing", serial).await;
        assert_eq!(serials(&other.documents(index + 1).await[index].1), [serial]);
    }
    assert_eq!(receiver.documents(2).await.len(), 2, "nothing comes any more");
    delivery_task.abort();
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_2xx_status_counts_as_delivered() {
    let member = SubscriptionFixture::new().await;
    let mut subscribers = Vec::new();
    for status in [300, 301, 302, 303, 304, 307, 308, 404, 413] {
        let (receiver, dest) = MockWebhook::start(vec![status], usize::MAX).await;
        subscribers.push((status, receiver, member.subscribe(json!({ "dest": dest, "stream": true })).await));
    }
    let (_moved, dest) = MockWebhook::start(vec![308; 100], usize::MAX).await;
    let stuck = member.subscribe(json!({ "dest": dest, "stream": true })).await;
    member.capture("storing", "D1").await;
    let delivery_task = tokio::spawn(Arc::clone(&member.test_node.app.subscriptions).run());
    for (status, receiver, subscription) in subscribers {
        assert_eq!(serials(&receiver.documents(1).await[0].1), ["D1"], "{status}");
        let shown = member.subscription_with(&subscription, "lastNotifiedAt").await;
        assert!(shown["lastError"].is_null() && shown["skippedEvents"].is_null(), "{shown}");
    }
    let shown = member.subscription_with(&stuck, "lastError").await;
    assert_eq!((&shown["lastError"], &shown["lastNotifiedAt"]), (&json!("HTTP 308"), &Value::Null));
    delivery_task.abort();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_413_splits_the_batch_and_skips_only_an_event_that_is_too_large_alone() {
    let member = SubscriptionFixture::new().await;
    // The receiver accepts requests of up to 6,000 bytes. That is enough for a document with one event of 3,000 bytes,
    // but not with two.
    let (receiver, dest) = MockWebhook::start(Vec::new(), 6_000).await;
    let subscription = member.subscribe(json!({ "dest": dest, "stream": true })).await;
    for (serial, len_bytes) in [("E1", 3_000), ("E2", 3_000), ("HUGE", 9_000), ("E3", 3_000), ("E4", 3_000)] {
        member.capture_padded(serial, len_bytes).await;
    }
    let delivery_task = tokio::spawn(Arc::clone(&member.test_node.app.subscriptions).run());
    let delivered: Vec<_> = receiver.documents(4).await.iter().flat_map(|(_, document)| serials(document)).collect();
    assert_eq!(delivered, ["E1", "E2", "E3", "E4"]);
    let shown = member.subscription_with(&subscription, "skippedEvents").await;
    assert_eq!(shown["skippedEvents"]["count"], 1);
    let id = shown["skippedEvents"]["eventIDs"][0].as_str().expect("an ID");
    let path = format!("/epcis/events/{}", medproof_server::http::path_segment(id));
    let skipped = member.test_node.call("GET", &path, Some(&member.token), "").await;
    assert!(skipped.status == 200 && skipped.text().contains("/21/HUGE"), "{}", skipped.text());
    delivery_task.abort();
}

/// Rewrites the stored EPCIS events as an earlier version of the node stored them, without arrival sequence numbers.
fn remove_arrival_numbers(test_node: &TestNode) {
    let rows = |table| test_node.app.rows.from(table, &[], usize::MAX).expect("read");
    let mut changes: Vec<RowChange> = rows("epcis-arrival")
        .into_iter()
        .map(|(key, _)| RowChange { table: "epcis-arrival", key, value: None })
        .collect();
    for (key, value) in rows("epcis-event") {
        let mut stored: Value = serde_json::from_slice(&value).expect("JSON");
        assert!(stored.as_object_mut().expect("members").remove("arrival").is_some());
        changes.push(RowChange { table: "epcis-event", key, value: Some(stored.to_string().into_bytes()) });
    }
    test_node.app.rows.put(changes).expect("written");
}

#[tokio::test(flavor = "multi_thread")]
async fn legacy_events_come_first_and_schedule_reports_empty_results() {
    let member = SubscriptionFixture::new().await;
    let delivery_task = tokio::spawn(Arc::clone(&member.test_node.app.subscriptions).run());
    member.capture("storing", "B1").await;
    member.capture("storing", "B2").await;
    remove_arrival_numbers(&member.test_node);
    let ((early, from_then), (late, from_now)) = (MockWebhook::listening(0).await, MockWebhook::listening(0).await);
    let request = |dest, since: &str| json!({ "dest": dest, "initialRecordTime": since, "stream": true });
    member.subscribe(request(from_then, "2020-01-01T00:00:00+08:00")).await;
    member.subscribe(request(from_now, &jiff::Timestamp::now().to_string())).await;
    assert_eq!(serials(&early.documents(1).await[0].1), ["B1", "B2"]);
    member.capture("storing", "B3").await;
    assert_eq!(serials(&early.documents(2).await[1].1), ["B3"]);
    assert_eq!(serials(&late.documents(1).await[0].1), ["B3"]);

    let (receiver, dest) = MockWebhook::listening(0).await;
    member.subscribe(json!({ "dest": dest, "reportIfEmpty": true, "schedule": { "second": "[0-59]" } })).await;
    let nothing: [String; 0] = [];
    assert_eq!(serials(&receiver.documents(1).await[0].1), nothing);
    delivery_task.abort();
}

#[tokio::test(flavor = "multi_thread")]
async fn rejects_invalid_subscription_requests() {
    let member = SubscriptionFixture::new().await;
    let here = "http://127.0.0.1:9/";
    for (request, code) in [
        (json!({ "dest": "https://other.example/", "stream": true }), "request.webhook"),
        (json!({ "dest": "http://127.0.0.1@other.example/", "stream": true }), "request.webhook"),
        (json!({ "dest": "http://127.0.0.1:80@other.example/", "stream": true }), "request.webhook"),
        (json!({ "dest": "http://other.example@127.0.0.1:80/", "stream": true }), "request.webhook"),
        (json!({ "dest": "file:///etc/passwd", "stream": true }), "request.webhook"),
        (json!({ "dest": here }), "request.schedule"),
        (json!({ "dest": here, "stream": true, "schedule": { "hour": "1" } }), "request.schedule"),
        (json!({ "dest": here, "schedule": { "hour": "25" } }), "request.schedule"),
        (json!({ "dest": here, "stream": true, "initialRecordTime": "yesterday" }), "request.parameter"),
        (json!({ "stream": true }), "request.body"),
    ] {
        let (status, refused) = member.post(SUBSCRIPTIONS_PATH, &request).await;
        assert_eq!((status, refused["code"].as_str()), (400, Some(code)), "{request} {refused}");
    }
    assert_eq!(
        member.post("/epcis/queries/nothing/subscriptions", &json!({ "dest": here, "stream": true })).await.0,
        404
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn websocket_delivers_events_until_the_token_expires() {
    let mut test_node = TestNode::new(&RateLimits::default()).await;
    let token_clock = test_node.inject_token_clock();
    let member = SubscriptionFixture::on(test_node).await;
    let api = ApiConfig { listen: SocketAddr::from(([127, 0, 0, 1], 0)), ..ApiConfig::default() };
    let serving = server::serve(member.test_node.router.clone(), &api).await.expect("served");
    let connect = async |query: &str, token: &str| {
        let address = format!("ws://{}/epcis/queries/storing/events?{query}", serving.address());
        let mut request = address.into_client_request().expect("an address");
        request.headers_mut().insert("authorization", token.parse().expect("a header"));
        tokio_tungstenite::connect_async(request).await
    };
    let token = member.test_node.expiring_token(&[StaffRole::Auditor], PurposeOfUse::Hoperat, 1_800);
    let (mut socket, _) = connect("stream=true", &token).await.expect("connected");
    member.capture("storing", "C1").await;
    let mut received = Vec::new();
    let reason = loop {
        match socket.next().await.expect("a message").expect("read") {
            Message::Text(text) => {
                received.push(serde_json::from_str::<Value>(&text).expect("JSON"));
                // Leave time for a repeated delivery to show. A slow machine cannot fail the test here.
                sleep(Duration::from_millis(1_500)).await;
                token_clock.advance(1_800);
            }
            Message::Close(frame) => break frame.expect("a reason").reason.to_string(),
            other => assert!(matches!(other, Message::Ping(_)), "{other}"),
        }
    };
    assert_eq!(received.len(), 1);
    let name = &received[0]["epcisBody"]["queryResults"]["queryName"];
    assert_eq!((serials(&received[0]), name, reason.as_str()), (vec!["C1".into()], &json!("storing"), "token.expired"));
    for (query, token, status) in
        [("", &*member.token, 400), ("hour=99", &member.token, 400), ("stream=true", "Bearer x", 401)]
    {
        let refused = connect(query, token).await.expect_err("refused");
        let tokio_tungstenite::tungstenite::Error::Http(response) = refused else { panic!("{refused}") };
        assert_eq!(response.status(), status, "{query}");
    }
    drop(socket);
    serving.stop().await;
}
