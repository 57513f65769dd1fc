//! Tests of login rate limits. A whole hospital can log in from one IP address, but password guessing from that address
//! is still limited.

use crate::{accounts::post, test_node::TestNode};
use futures_util::future::join_all;
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
};
use serde_json::{Value, json};

/// Starts a node that allows one failed login per minute. Returns the node and two valid login request bodies: one with
/// a badge and one with a password.
async fn strict_node() -> (TestNode, Value, Value) {
    let server = TestNode::new(&RateLimits { report: 1, ..RateLimits::default() }).await;
    let admin = server.token(&[StaffRole::Admin], PurposeOfUse::Hoperat);
    let created =
        post(&server, "/v1/accounts", Some(&admin), json!({ "name": "Ada", "staff": ["nurse"] })).await.json();
    let badge = post(&server, "/v1/accounts/Ada", Some(&admin), json!({ "new_badge": true })).await.json();
    (server, json!({ "badge": badge["badge"] }), json!({ "name": "Ada", "password": created["password"] }))
}

#[tokio::test(flavor = "multi_thread")]
async fn correct_logins_and_ended_tokens_use_up_no_quota() {
    let (server, badge, password) = strict_node().await;
    let session = post(&server, "/v1/login", None, badge.clone()).await.json();
    post(&server, "/v1/login/renew", None, json!({ "renewal": session["renewal"], "end": true })).await;
    let revoked = format!("Bearer {}", session["token"].as_str().expect("a token"));
    let expired = server.expiring_token(&[StaffRole::Nurse], PurposeOfUse::Treat, 0);
    for _ in 0..60 {
        server.call("GET", "/v1/me", Some("Bearer nonsense"), "").await;
        for ended in [&revoked, &expired] {
            assert_eq!(server.call("GET", "/v1/me", Some(ended), "").await.status, 401);
        }
        assert_eq!(post(&server, "/v1/login", None, badge.clone()).await.status, 200);
    }
    for response in join_all((0..6).map(|_| post(&server, "/v1/login", None, password.clone()))).await {
        assert_eq!(response.status, 200, "{}", response.text());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn guessing_is_limited_across_names_routes_and_tokens_while_badges_work() {
    let (server, badge, _) = strict_node().await;
    let token = server.token(&[StaffRole::Nurse], PurposeOfUse::Treat);
    let guesses = (0..60).map(|number| {
        let (name, token) = (format!("name {number}"), (number % 3 == 0).then_some(token.as_str()));
        match number % 2 {
            0 => post(&server, "/v1/login", token, json!({ "name": name, "password": "guess" })),
            _ => post(&server, "/v1/login/password", token, json!({ "name": name, "password": "guess", "new": "x" })),
        }
    });
    let wrong_badges =
        (0..60).map(|number| post(&server, "/v1/login", None, json!({ "badge": format!("MPB{number}") })));
    for responses in [join_all(guesses).await, join_all(wrong_badges).await] {
        let (limited, checked): (Vec<_>, Vec<_>) = responses.iter().partition(|response| response.status == 429);
        // More than one guess can get through: the node checks two passwords in parallel, and on a slow machine the
        // quota refills during the test.
        assert!((1..15).contains(&checked.len()), "{}", checked.len());
        assert!(checked.iter().all(|response| response.code() == "access.login"));
        assert!(limited.iter().all(|response| response.headers.contains_key("retry-after")));
    }
    assert_eq!(post(&server, "/v1/login", None, badge).await.status, 200);
}
