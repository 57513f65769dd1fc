//! Tests validator approvals over HTTP: who may request and send them, when they expire, and which errors are reported
//! before signing.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use crate::test_node::{TestNode, TestResponse};
use axum::http::StatusCode;
use medproof_basics::error;
use medproof_core::{header::UnixMillis, identity::MemberId};
use medproof_demo::HOSPITAL;
use medproof_ledger::node::validator_key;
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
    members::service::approval::ApprovalRequest,
};
use serde_json::{Value, json};

const REGULATOR: MemberId = MemberId(1);
const OTHER_HOSPITAL: MemberId = MemberId(14);
const DAY_MS: u64 = 86_400_000;

/// A test node that hosts the demo region's members and is the chain's only validator.
struct RegionFixture(TestNode);

impl RegionFixture {
    async fn new() -> Self {
        Self(TestNode::region(&RateLimits::default()).await)
    }

    async fn call(&self, member: MemberId, uri: &str, body: &Value) -> TestResponse {
        let staff = if member == REGULATOR { StaffRole::Regulator } else { StaffRole::Admin };
        let token = self.0.token_of(member, &[staff], PurposeOfUse::Hoperat);
        self.0.call("POST", uri, Some(&token), &body.to_string()).await
    }

    /// Calls an endpoint and parses the approval request that it returns.
    async fn request_approval(&self, member: MemberId, uri: &str, body: Value) -> ApprovalRequest {
        let response = self.call(member, uri, &body).await;
        assert_eq!(response.status, StatusCode::OK, "{uri} {}", response.text());
        serde_json::from_slice(&response.body).expect("a request")
    }

    fn sign(&self, request: &mut ApprovalRequest, now_ms: u64) -> error::Result {
        let read = request.read(&self.0.node.genesis().chain_id()).expect("for this chain");
        let key = validator_key(self.0.node.folder()).expect("a key").key;
        request.sign(&read, &key, UnixMillis(now_ms))
    }

    async fn approved(&self, member: MemberId, uri: &str, body: Value) -> ApprovalRequest {
        let mut request = self.request_approval(member, uri, body).await;
        self.sign(&mut request, self.0.now_ms()).expect("signed");
        request
    }

    async fn send(&self, member: MemberId, request: &ApprovalRequest) -> TestResponse {
        self.call(member, "/v1/approvals", &json!(request)).await
    }
}

/// Simulates a thief who uses a stolen regulator key to suspend other members. One of those members then submits an
/// approved request to suspend the regulator.
#[tokio::test(flavor = "multi_thread")]
async fn suspended_member_can_request_and_send_an_approval() {
    let region = RegionFixture::new().await;
    let suspend = json!({ "change": "suspend", "reason": 3 });
    for member in ["/v1/members/13", "/v1/members/14"] {
        assert_eq!(region.call(REGULATOR, member, &suspend).await.status, StatusCode::CREATED);
    }
    let absent = json!({ "change": "revoke", "number": 9 });
    for (uri, change, code) in [
        ("/v1/members/1", &suspend, "rules.event.suspended"),
        ("/v1/members/14?approval=request", &json!({ "change": "resume" }), "rules.event.suspended"),
        // A request to revoke a key that does not exist fails at once, before any validator signs it.
        ("/v1/members/1/keys?approval=request", &absent, "rules.key.absent"),
    ] {
        assert_eq!(region.call(HOSPITAL, uri, change).await.code(), code, "{uri}");
    }
    let request = region.approved(HOSPITAL, "/v1/members/1?approval=request", suspend.clone()).await;
    let sent = region.send(HOSPITAL, &request).await;
    assert_eq!(sent.status, StatusCode::CREATED, "{}", sent.text());
    let resume = region.call(REGULATOR, "/v1/members/14", &json!({ "change": "resume" })).await;
    assert_eq!(resume.code(), "rules.event.suspended", "the thief does nothing any more");
}

#[tokio::test(flavor = "multi_thread")]
async fn other_errors_are_reported_before_signing() {
    let region = RegionFixture::new().await;
    let key = "11".repeat(32);
    let signature = "22".repeat(64);
    let admit = json!({
        "member": 14, "roles": ["regulator"], "name_zh": "监管", "name_en": "Regulator", "key": key,
        "signature": signature,
    });
    let register = json!({ "change": "register", "key": key, "signature": signature });
    let marked = |since_ms: u64| json!({ "change": "compromised", "number": 1, "since_ms": since_ms });
    let future = region.0.now_ms() + DAY_MS;
    for (uri, change, code) in [
        ("/v1/members", &admit, "rules.member.present"),
        ("/v1/members/14/keys", &register, "rules.key.refused"),
        ("/v1/members/14/keys", &marked(future), "rules.key.time"),
        ("/v1/members/99", &json!({ "change": "exclude" }), "rules.member.absent"),
        ("/v1/members/14", &json!({ "change": "suspend" }), "approval.not-needed"),
    ] {
        let response = region.call(REGULATOR, &format!("{uri}?approval=request"), change).await;
        assert_eq!(response.code(), code, "{uri} {change}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn request_expires_after_a_week_and_is_used_once() {
    let region = RegionFixture::new().await;
    let days = |days: u8| json!({ "undo_days": days });
    let first = region.approved(HOSPITAL, "/v1/parameters", days(9)).await;
    let second = region.approved(HOSPITAL, "/v1/parameters", days(8)).await;
    assert_eq!(region.send(HOSPITAL, &first).await.status, StatusCode::CREATED);
    let response = region.send(HOSPITAL, &second).await;
    assert_eq!((response.status, response.code().as_str()), (StatusCode::CONFLICT, "approval.outdated"));

    let exclude = json!({ "change": "exclude", "reason": 4 });
    let uri = format!("/v1/members/{}?approval=request", OTHER_HOSPITAL.0);
    let mut held_back = region.approved(REGULATOR, &uri, exclude).await;
    let now_ms = region.0.now_ms();
    // A validator refuses to sign a request that expires more than a week ahead. Otherwise the sender could collect
    // signatures now and use them much later.
    let early = region.sign(&mut held_back, now_ms - DAY_MS).map_err(|error| error.code().as_str());
    assert_eq!(early, Err("approval.unreadable"));
    region.0.node.clock().set(UnixMillis(now_ms + 7 * DAY_MS));
    assert_eq!(region.send(REGULATOR, &held_back).await.code(), "approval.late");
    let late = region.sign(&mut held_back, region.0.now_ms()).map_err(|error| error.code().as_str());
    assert_eq!(late, Err("approval.late"));
    assert_eq!(region.send(HOSPITAL, &first).await.status, StatusCode::CREATED, "it is there already");
}
