//! Members that share a node do not see each other's staff.

use crate::{
    accounts::post,
    test_node::{GTIN, TestNode},
};
use medproof_basics::clock::Clock;
use medproof_core::identity::MemberId;
use medproof_demo::HOSPITAL;
use medproof_server::{
    access::{Caller, PurposeOfUse, StaffRole},
    audit::service::verify,
    auth::service::token::issuer,
    http::limits::RateLimits,
};
use serde_json::json;

const NEIGHBOUR: MemberId = MemberId(14);

async fn read(test_node: &TestNode, member: MemberId, path: &str) -> String {
    let response = test_node
        .call("GET", path, Some(&test_node.token_of(member, &StaffRole::ALL, PurposeOfUse::Hoperat)), "")
        .await;
    assert_eq!(response.status, 200, "{path}");
    response.text()
}

/// Creates an account, mistypes its password, logs in and makes a forbidden request. Returns the token.
async fn work_as(test_node: &TestNode, member: MemberId, name: &str) -> String {
    let admin = test_node.token_of(member, &[StaffRole::Admin], PurposeOfUse::Hoperat);
    let created = post(test_node, "/v1/accounts", Some(&admin), json!({ "name": name, "staff": ["qa"] })).await.json();
    post(test_node, "/v1/login", None, json!({ "name": name, "password": "mistyped" })).await;
    let session =
        post(test_node, "/v1/login", None, json!({ "name": name, "password": created["password"] })).await.json();
    let token = format!("Bearer {}", session["token"].as_str().expect("a token"));
    assert_eq!(test_node.call("GET", "/v1/accounts", Some(&token), "").await.status, 403);
    test_node.app.audit.flush(test_node.node.clock().now()).expect("written");
    token
}

#[tokio::test(flavor = "multi_thread")]
async fn the_audit_log_shows_each_member_its_own_staff_and_the_operator_all() {
    let test_node = TestNode::region(&RateLimits::default()).await;
    // The `@14` in this name must not make the account appear to belong to member 14.
    work_as(&test_node, HOSPITAL, "anna@14").await;
    work_as(&test_node, NEIGHBOUR, "boris").await;
    for (member, own, other) in [(HOSPITAL, "anna", "boris"), (NEIGHBOUR, "boris", "anna")] {
        let log = read(&test_node, member, "/v1/audit").await;
        assert_eq!((log.matches(own).count(), log.matches(other).count()), (3, 0), "{log}");
        let verified = verify(&log).expect("consistent");
        assert_eq!((verified.count, verified.withheld, verified.head), (8, 4, test_node.app.audit.head().hash));
        let last = read(&test_node, member, "/v1/audit?last=2").await;
        assert_eq!((last.matches(own).count(), last.matches(other).count()), (2, 0), "{last}");
        for path in ["/v1/audit?from=1", "/v1/accounts"] {
            assert!(!read(&test_node, member, path).await.contains(other), "{path}");
        }
    }
    let operator = Caller { subject: "cli".into(), member: HOSPITAL, staff: vec![StaffRole::Auditor], purpose: None };
    let token = issuer(&test_node.node).expect("a key").issue_for_operator(&operator, Clock::wall().now(), 1);
    let log = test_node.call("GET", "/v1/audit", Some(&format!("Bearer {}", token.expect("a token"))), "").await.text();
    assert_eq!(log, test_node.app.audit.export(0).expect("exported"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_shared_alert_names_only_the_readers_own_staff() {
    let test_node = TestNode::region(&RateLimits::default()).await;
    let (anna, boris) = (work_as(&test_node, HOSPITAL, "anna").await, work_as(&test_node, NEIGHBOUR, "boris").await);
    let report = post(&test_node, "/v1/reports", None, json!({ "code": format!("]d201{GTIN}21S1") })).await;
    let path = format!("/v1/alerts/{}", report.json()["id"].as_str().unwrap_or_else(|| panic!("{}", report.text())));
    post(&test_node, &path, Some(&anna), json!({ "outcome": "under-investigation" })).await;
    let settled = post(&test_node, &path, Some(&boris), json!({ "outcome": "technical" })).await.json();
    assert_eq!((&settled["earlier"][0]["by"], &settled["outcome"]["by"]), (&json!("@13"), &json!("boris")));
    let alerts = read(&test_node, HOSPITAL, "/v1/alerts").await;
    assert!(alerts.contains("\"anna\"") && !alerts.contains("boris"), "{alerts}");
}
