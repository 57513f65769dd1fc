//! Login rate limits: a whole hospital can log in from one IP address, while guessing from that address stays limited.

use crate::{accounts::post, http_alone::Alone};
use futures_util::future::join_all;
use medproof_node::{
    http::limits::Quotas,
    service::access::{Purpose, Staff},
};
use serde_json::{Value, json};

/// Starts a node that allows one failure at once and one a minute. Returns a correct badge and password login.
async fn strict_node() -> (Alone, Value, Value) {
    let alone = Alone::new(&Quotas { report: 1, ..Quotas::default() }).await;
    let admin = alone.token(&[Staff::Admin], Purpose::Hoperat);
    let made = post(&alone, "/v1/accounts", Some(&admin), json!({ "name": "Ada", "staff": ["nurse"] })).await.json();
    let badge = post(&alone, "/v1/accounts/Ada", Some(&admin), json!({ "new_badge": true })).await.json();
    (alone, json!({ "badge": badge["badge"] }), json!({ "name": "Ada", "password": made["password"] }))
}

#[tokio::test(flavor = "multi_thread")]
async fn correct_logins_and_ended_tokens_use_up_no_quota() {
    let (alone, badge, password) = strict_node().await;
    let session = post(&alone, "/v1/login", None, badge.clone()).await.json();
    post(&alone, "/v1/login/renew", None, json!({ "renewal": session["renewal"], "end": true })).await;
    let revoked = format!("Bearer {}", session["token"].as_str().expect("a token"));
    let expired = alone.ending_token(&[Staff::Nurse], Purpose::Treat, 0);
    for _ in 0..60 {
        alone.call("GET", "/v1/me", Some("Bearer nonsense"), "").await;
        for ended in [&revoked, &expired] {
            assert_eq!(alone.call("GET", "/v1/me", Some(ended), "").await.status, 401);
        }
        assert_eq!(post(&alone, "/v1/login", None, badge.clone()).await.status, 200);
    }
    for answer in join_all((0..6).map(|_| post(&alone, "/v1/login", None, password.clone()))).await {
        assert_eq!(answer.status, 200, "{}", answer.text());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn guessing_is_limited_across_names_routes_and_tokens_while_badges_work() {
    let (alone, badge, _) = strict_node().await;
    let token = alone.token(&[Staff::Nurse], Purpose::Treat);
    let guesses = (0..60).map(|number| {
        let (name, token) = (format!("name {number}"), (number % 3 == 0).then_some(token.as_str()));
        match number % 2 {
            0 => post(&alone, "/v1/login", token, json!({ "name": name, "password": "guess" })),
            _ => post(&alone, "/v1/login/password", token, json!({ "name": name, "password": "guess", "new": "x" })),
        }
    });
    let wrong_badges =
        (0..60).map(|number| post(&alone, "/v1/login", None, json!({ "badge": format!("MPB{number}") })));
    for answers in [join_all(guesses).await, join_all(wrong_badges).await] {
        let (limited, checked): (Vec<_>, Vec<_>) = answers.iter().partition(|answer| answer.status == 429);
        // Two passwords are checked in parallel, and a slow machine earns another try each minute.
        assert!((1..15).contains(&checked.len()), "{}", checked.len());
        assert!(checked.iter().all(|answer| answer.code() == "access.login"));
        assert!(limited.iter().all(|answer| answer.headers.contains_key("retry-after")));
    }
    assert_eq!(post(&alone, "/v1/login", None, badge).await.status, 200);
}
