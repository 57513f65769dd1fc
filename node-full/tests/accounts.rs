//! Tests staff accounts and logins over HTTP.

use crate::test_node::{TestNode, TestResponse};
use axum::http::StatusCode;
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
};
use serde_json::{Value, json};

pub(crate) async fn post(test_node: &TestNode, path: &str, token: Option<&str>, body: Value) -> TestResponse {
    test_node.call("POST", path, token, &body.to_string()).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_nurse_logs_in_and_works_until_the_account_is_closed() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    let admin = test_node.token(&[StaffRole::Admin], PurposeOfUse::Hoperat);
    let new = json!({ "name": "Ada", "staff": ["nurse"] });
    let created = post(&test_node, "/v1/accounts", Some(&admin), new).await;
    assert_eq!(created.status, StatusCode::CREATED, "{}", created.text());
    let first = created.json()["password"].as_str().expect("a password").to_owned();
    let wrong = post(&test_node, "/v1/login", None, json!({ "name": "Ada", "password": "guess" })).await;
    assert_eq!((wrong.status, wrong.code().as_str()), (StatusCode::FORBIDDEN, "access.login"));
    let chosen = json!({ "name": "Ada", "password": first, "new": "three quiet words" });
    assert_eq!(post(&test_node, "/v1/login/password", None, chosen).await.status, StatusCode::NO_CONTENT);
    let session =
        post(&test_node, "/v1/login", None, json!({ "name": "ada", "password": "three quiet words" })).await.json();
    assert_eq!(session["is_initial"], false);
    let token = format!("Bearer {}", session["token"].as_str().expect("a token"));
    let me = test_node.call("GET", "/v1/me", Some(&token), "").await.json();
    assert_eq!((&me["subject"], &me["roles"], &me["purpose"]), (&json!("Ada"), &json!(["nurse"]), &json!("TREAT")));
    assert_eq!(test_node.call("GET", "/v1/accounts", Some(&token), "").await.status, StatusCode::FORBIDDEN);
    let renewal = json!({ "renewal": session["renewal"] });
    assert_eq!(post(&test_node, "/v1/login/renew", None, renewal.clone()).await.json()["name"], "Ada");
    let closed = post(&test_node, "/v1/accounts/Ada", Some(&admin), json!({ "closed": true })).await;
    assert_eq!(closed.json()["is_closed"], true);
    let refused = post(&test_node, "/v1/login/renew", None, renewal).await;
    assert_eq!((refused.status, refused.code().as_str()), (StatusCode::UNAUTHORIZED, "token.expired"));
    let listed = test_node.call("GET", "/v1/accounts", Some(&admin), "").await.json();
    let ada = json!({ "name": "Ada", "staff": ["nurse"], "is_closed": true, "has_badge": false });
    assert_eq!(listed["accounts"], json!([ada]));
    test_node.app.audit.flush(test_node.node.clock().now()).expect("written");
    let log = test_node.call("GET", "/v1/audit", Some(&admin), "").await.text();
    let logins: Vec<&str> = log.lines().filter(|line| line.contains("POST /v1/login")).collect();
    assert_eq!(logins.len(), 2, "{log}");
    assert!(!log.contains(&first) && !log.contains("quiet"));
}

#[tokio::test(flavor = "multi_thread")]
async fn accounts_outlast_a_restart_and_sessions_do_not() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    let admin = test_node.token(&[StaffRole::Admin], PurposeOfUse::Hoperat);
    let created =
        post(&test_node, "/v1/accounts", Some(&admin), json!({ "name": "Ada", "staff": ["qa"] })).await.json();
    let login = json!({ "name": "Ada", "password": created["password"] });
    let session = post(&test_node, "/v1/login", None, login.clone()).await.json();
    let alone = test_node.restarted().await;
    let renewed = post(&alone, "/v1/login/renew", None, json!({ "renewal": session["renewal"] })).await;
    assert_eq!(renewed.code(), "token.expired");
    assert_eq!(post(&alone, "/v1/login", None, login).await.json()["name"], "Ada");
}

#[tokio::test(flavor = "multi_thread")]
async fn repeated_wrong_passwords_return_retry_after() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    let guess = || post(&test_node, "/v1/login", None, json!({ "name": "Ada", "password": "guess" }));
    for _ in 0..5 {
        assert_eq!(guess().await.code(), "access.login");
    }
    let slowed = guess().await;
    assert_eq!((slowed.status, slowed.code().as_str()), (StatusCode::TOO_MANY_REQUESTS, "access.login-wait"));
    assert!(slowed.headers.contains_key("retry-after"));
}
