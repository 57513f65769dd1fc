//! Members that share a node do not see each other's staff.

use crate::{
    accounts::post,
    test_node::{GTIN, TestNode},
};
use medproof_basics::clock::Clock;
use medproof_core::identity::MemberId;
use medproof_demo::HOSPITAL;
use medproof_server::{
    access::{Caller, Purpose, Staff},
    audit::service::verify,
    auth::service::token::issuer,
    http::limits::Quotas,
};
use serde_json::json;

const NEIGHBOUR: MemberId = MemberId(14);

async fn read(alone: &TestNode, member: MemberId, path: &str) -> String {
    let response = alone.call("GET", path, Some(&alone.token_of(member, &Staff::ALL, Purpose::Hoperat)), "").await;
    assert_eq!(response.status, 200, "{path}");
    response.text()
}

/// Creates an account, mistypes its password, logs in and makes a forbidden request. Returns the token.
async fn work_as(alone: &TestNode, member: MemberId, name: &str) -> String {
    let admin = alone.token_of(member, &[Staff::Admin], Purpose::Hoperat);
    let created = post(alone, "/v1/accounts", Some(&admin), json!({ "name": name, "staff": ["qa"] })).await.json();
    post(alone, "/v1/login", None, json!({ "name": name, "password": "mistyped" })).await;
    let session = post(alone, "/v1/login", None, json!({ "name": name, "password": created["password"] })).await.json();
    let token = format!("Bearer {}", session["token"].as_str().expect("a token"));
    assert_eq!(alone.call("GET", "/v1/accounts", Some(&token), "").await.status, 403);
    alone.app.audit.flush(alone.node.clock().now()).expect("written");
    token
}

#[tokio::test(flavor = "multi_thread")]
async fn the_audit_log_shows_each_member_its_own_staff_and_the_operator_all() {
    let alone = TestNode::region(&Quotas::default()).await;
    // This name must not be mistaken for one of the neighbour's.
    work_as(&alone, HOSPITAL, "anna@14").await;
    work_as(&alone, NEIGHBOUR, "boris").await;
    for (member, own, other) in [(HOSPITAL, "anna", "boris"), (NEIGHBOUR, "boris", "anna")] {
        let log = read(&alone, member, "/v1/audit").await;
        assert_eq!((log.matches(own).count(), log.matches(other).count()), (3, 0), "{log}");
        let verified = verify(&log).expect("consistent");
        assert_eq!((verified.count, verified.withheld, verified.head), (8, 4, alone.app.audit.head().hash));
        let last = read(&alone, member, "/v1/audit?last=2").await;
        assert_eq!((last.matches(own).count(), last.matches(other).count()), (2, 0), "{last}");
        for path in ["/v1/audit?from=1", "/v1/accounts"] {
            assert!(!read(&alone, member, path).await.contains(other), "{path}");
        }
    }
    let operator = Caller { subject: "cli".into(), member: HOSPITAL, staff: vec![Staff::Auditor], purpose: None };
    let token = issuer(&alone.node).expect("a key").issue_for_operator(&operator, Clock::wall().now(), 1);
    let log = alone.call("GET", "/v1/audit", Some(&format!("Bearer {}", token.expect("a token"))), "").await.text();
    assert_eq!(log, alone.app.audit.export(0).expect("exported"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_shared_alert_names_only_the_readers_own_staff() {
    let alone = TestNode::region(&Quotas::default()).await;
    let (anna, boris) = (work_as(&alone, HOSPITAL, "anna").await, work_as(&alone, NEIGHBOUR, "boris").await);
    let report = post(&alone, "/v1/reports", None, json!({ "code": format!("]d201{GTIN}21S1") })).await;
    let path = format!("/v1/alerts/{}", report.json()["id"].as_str().unwrap_or_else(|| panic!("{}", report.text())));
    post(&alone, &path, Some(&anna), json!({ "outcome": "under-investigation" })).await;
    let settled = post(&alone, &path, Some(&boris), json!({ "outcome": "technical" })).await.json();
    assert_eq!((&settled["earlier"][0]["by"], &settled["outcome"]["by"]), (&json!("@13"), &json!("boris")));
    let alerts = read(&alone, HOSPITAL, "/v1/alerts").await;
    assert!(alerts.contains("\"anna\"") && !alerts.contains("boris"), "{alerts}");
}
