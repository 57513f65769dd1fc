//! API keys over HTTP.

use crate::{
    accounts::post,
    cli_fixture::CliFixture,
    test_node::{GTIN, TestNode, TestResponse},
};
use medproof_basics::db::decompress;
use medproof_core::identity::MemberId;
use medproof_demo::HOSPITAL;
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
};
use serde_json::json;

async fn create(test_node: &TestNode, admin: &str, name: &str) -> String {
    let new = json!({ "name": name, "staff": ["machine"], "purpose": "TREAT" }).to_string();
    let key = format!("{name} {}", test_node.app.audit.head().count);
    let created =
        test_node.call_with("POST", "/v1/api-keys", &[("authorization", admin), ("idempotency-key", &key)], &new).await;
    format!("Bearer {}", created.json()["secret"].as_str().expect("a secret"))
}

async fn get(test_node: &TestNode, path: &str, token: &str) -> TestResponse {
    test_node.call("GET", path, Some(token), "").await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_key_works_across_restarts_until_it_is_revoked() {
    let test_node = TestNode::stocked(1).await;
    let admin = test_node.token(&[StaffRole::Admin], PurposeOfUse::Hoperat);
    let (his, other) = (create(&test_node, &admin, "his").await, create(&test_node, &admin, "other").await);
    let alone = test_node.restarted().await;
    assert_eq!(
        post(&alone, "/v1/packs/dispense", Some(&his), json!([format!("]d201{GTIN}21S00000")])).await.status,
        200
    );
    assert_eq!(get(&alone, "/v1/api-keys", &his).await.code(), "access.staff-role");
    assert_eq!(get(&alone, "/v1/me", &format!("{his}0")).await.code(), "token.malformed");

    let revoked = post(&alone, "/v1/api-keys/HIS/revoke", Some(&admin), json!({})).await.json();
    assert_eq!((&revoked["created"]["by"], &revoked["revoked"]["by"]), (&json!("tester"), &json!("tester")));
    assert_eq!(get(&alone, "/v1/me", &his).await.code(), "token.revoked");
    let replacement = create(&alone, &admin, "his").await;
    let alone = alone.restarted().await;
    assert_eq!(get(&alone, "/v1/me", &his).await.code(), "token.revoked");
    assert_eq!(get(&alone, "/v1/me", &replacement).await.json()["subject"], "key:his");
    assert_eq!(get(&alone, "/v1/me", &other).await.json()["subject"], "key:other");
    post(&alone, "/v1/api-keys/his/revoke", Some(&admin), json!({})).await;
    assert_eq!(get(&alone, "/v1/me", &replacement).await.code(), "token.revoked");

    let log = get(&alone, "/v1/audit", &admin).await.text();
    for expected in ["\"POST /v1/api-keys\"", "POST /v1/api-keys/{name}/revoke", "\"key:his@1\""] {
        assert!(log.contains(expected), "{expected}: {log}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_public_key_lifts_the_limit_on_packs_and_opens_nothing_else() {
    let test_node = TestNode::stocked(1).await;
    let admin = test_node.token(&[StaffRole::Admin], PurposeOfUse::Hoperat);
    let created = post(&test_node, "/v1/api-keys", Some(&admin), json!({ "name": "shop", "staff": ["public"] })).await;
    assert_eq!(created.json()["staff"], json!(["public"]));
    let key = format!("Bearer {}", created.json()["secret"].as_str().expect("a secret"));
    let codes = json!({ "codes": Vec::from_iter((0..70).map(|number| format!("]d201{GTIN}21S{number:05}"))) });
    assert_eq!(post(&test_node, "/v1/proofs", None, codes.clone()).await.code(), "access.limit-keys");
    assert_eq!(post(&test_node, "/v1/proofs", Some(&key), codes).await.status, 200);
    for path in ["/v1/me", "/v1/outbox"] {
        assert_eq!(get(&test_node, path, &key).await.code(), "access.staff-role");
    }
    let public = test_node.call("GET", "/v1/ledger/events", None, "").await;
    assert_eq!(get(&test_node, "/v1/ledger/events", &key).await.json()["events"], public.json()["events"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_secret_is_neither_stored_nor_listed() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    let admin = test_node.token(&[StaffRole::Admin], PurposeOfUse::Hoperat);
    let key = create(&test_node, &admin, "his").await;
    let secret = key.trim_start_matches("Bearer mpk_");
    let listed = get(&test_node, "/v1/api-keys", &admin).await;
    assert!(listed.json()["keys"][0]["name"] == "his" && !listed.text().contains(secret));
    for table in ["api-key", "answer", "audit"] {
        let rows = test_node.app.rows.from(table, &[], usize::MAX).expect("read");
        assert!(!rows.is_empty(), "{table}");
        for (key, value) in rows {
            let text = decompress(&value[if table == "audit" { 32 } else { 0 }..]).expect("text");
            assert!(!String::from_utf8_lossy(&[&key, &*text].concat()).contains(secret), "{table}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn bad_names_roles_and_purposes_are_refused() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    let admin = test_node.token(&[StaffRole::Admin], PurposeOfUse::Hoperat);
    create(&test_node, &admin, "his").await;
    for (new, code) in [
        (json!({ "name": "HIS", "staff": ["qa"] }), "account.key-taken"),
        (json!({ "name": "..", "staff": ["qa"] }), "account.key-name"),
        (json!({ "name": "a\u{202e}b", "staff": ["qa"] }), "account.key-name"),
        (json!({ "name": "a".repeat(65), "staff": ["qa"] }), "account.key-name"),
        (json!({ "name": "a", "staff": [] }), "account.key-staff"),
        (json!({ "name": "a", "staff": ["machine", "admin"] }), "account.key-staff"),
        (json!({ "name": "a", "staff": ["public", "machine"] }), "account.key-staff"),
        (json!({ "name": "a", "staff": ["patient"] }), "account.key-staff"),
        (json!({ "name": "a", "staff": ["qa"], "purpose": "FUN" }), "request.parameter"),
    ] {
        assert_eq!(post(&test_node, "/v1/api-keys", Some(&admin), new.clone()).await.code(), code, "{new}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_member_sees_and_revokes_only_its_own_keys() {
    let test_node = TestNode::region(&RateLimits::default()).await;
    let [own, other] =
        [HOSPITAL, MemberId(14)].map(|member| test_node.token_of(member, &[StaffRole::Admin], PurposeOfUse::Hoperat));
    let key = create(&test_node, &own, "his").await;
    assert_eq!(get(&test_node, "/v1/api-keys", &other).await.json()["keys"], json!([]));
    assert_eq!(post(&test_node, "/v1/api-keys/his/revoke", Some(&other), json!({})).await.status, 404);
    assert_eq!(get(&test_node, "/v1/me", &key).await.json()["member"], HOSPITAL.0);
}

#[test]
fn keys_are_managed_on_the_command_line() {
    let cli = CliFixture::new();
    let node = cli.run();
    let printed =
        String::from_utf8(cli.call(&["api-key", "add", "药房 HIS", "--purpose", "TREAT"]).stdout).expect("text");
    assert!(printed.starts_with("mpk_") && printed.lines().count() == 1, "{printed}");
    let key = cli.json(&["api-key", "list"])["keys"][0].clone();
    assert_eq!((&key["staff"], &key["purpose"], &key["revoked"]), (&json!(["machine"]), &json!("TREAT"), &json!(null)));
    assert_eq!(cli.json(&["api-key", "revoke", "药房 HIS"])["revoked"]["by"], "cli");
    assert_eq!(cli.call(&["api-key", "revoke", "unknown"]).status.code(), Some(1));
    node.stop();
}
