//! Tests the first-run set-up.

use crate::{
    accounts::post,
    cli_fixture::CliFixture,
    test_node::{GTIN, TestNode},
};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    auth::service::setup,
    http::limits::RateLimits,
};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::{fs, os::unix::fs::PermissionsExt};

fn request(link: &str, name: &str) -> Value {
    json!({ "code": link.trim().split_once("?code=").unwrap().1, "name": name, "password": "several long words" })
}

#[tokio::test(flavor = "multi_thread")]
async fn the_code_creates_exactly_one_administrator() {
    let node = TestNode::new(&RateLimits::default()).await;
    assert_eq!(post(&node, "/v1/setup", None, request("?code=", "Anna")).await.code(), "account.setup-code");
    let link = setup::open(&node.app, "http://localhost").unwrap().unwrap();
    assert_eq!(node.call("GET", "/v1/setup", None, "").await.json()["is_open"], true);
    assert_eq!(post(&node, "/v1/setup", None, request(&format!("{link}x"), "Anna")).await.code(), "account.setup-code");
    assert_eq!(post(&node, "/v1/setup", None, request(&link, "words")).await.code(), "account.password");
    let (first, second) = tokio::join!(
        post(&node, "/v1/setup", None, request(&link, "Anna")),
        post(&node, "/v1/setup", None, request(&link, "Boris"))
    );
    let mut statuses = [first.status.as_u16(), second.status.as_u16()];
    statuses.sort_unstable();
    assert_eq!(statuses, [201, 409]);
    assert_eq!(node.call("GET", "/v1/setup", None, "").await.json()["is_open"], false);
    assert!(!node.node.folder().setup_link().exists());
    assert_eq!(setup::open(&node.restarted().await.app, "http://localhost").unwrap(), None);
}

#[tokio::test(flavor = "multi_thread")]
async fn guesses_are_limited_and_any_account_ends_the_setup() {
    let node = TestNode::new(&RateLimits { report: 2, ..RateLimits::default() }).await;
    let link = setup::open(&node.app, "http://localhost").unwrap().unwrap();
    let admin = node.token(&[StaffRole::Admin], PurposeOfUse::Hoperat);
    post(&node, "/v1/accounts", Some(&admin), json!({ "name": "Boris", "staff": ["nurse"] })).await;
    assert_eq!(post(&node, "/v1/setup", None, request(&link, "Anna")).await.code(), "account.setup-done");
    let mut statuses = Vec::new();
    for _ in 0..10 {
        statuses.push(post(&node, "/v1/setup", None, request("?code=guess", "Anna")).await.status.as_u16());
    }
    assert!(statuses.contains(&429), "{statuses:?}");
}

#[test]
fn a_new_node_does_a_hospitals_day_without_further_commands() {
    let cli = CliFixture::new();
    let log = fs::File::create(cli.file("log")).unwrap();
    let node = cli.run_with(|command| command.env("MEDPROOF_LOG", "info,medproof_node=trace").stderr(log));
    let path = cli.data().join("setup-link.txt");
    assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
    let link = fs::read_to_string(&path).unwrap();
    let agent: ureq::Agent = ureq::Agent::config_builder().http_status_as_error(false).proxy(None).build().into();
    let send = |path: &str, token: &Value, body: Value| -> Value {
        let call = agent.post(format!("{}{path}", link.split_once("/console/#/setup?").unwrap().0));
        let call = call.header("authorization", format!("Bearer {}", token.as_str().unwrap_or_default()));
        let call = call.header("prefer", "return=representation");
        let mut response = call.content_type("application/json").send(body.to_string()).unwrap();
        let text = response.body_mut().read_to_string().unwrap();
        assert!(response.status().is_success(), "{path}: {text}");
        serde_json::from_str(&text).unwrap()
    };
    let admin = &send("/v1/setup", &Value::Null, request(&link, "Anna"))["token"];
    let account = send("/v1/accounts", admin, json!({ "name": "Boris", "staff": ["pharmacist", "qa"] }));
    let staff = &send("/v1/login", &Value::Null, json!({ "name": "Boris", "password": account["password"] }))["token"];
    send("/v1/wards", admin, json!({ "name": "Ward 1" }));
    let code = format!("(01){GTIN}(17){}(10)A(21)A1", calendar::expiry_yymmdd());
    let lines = json!([{ "code": code, "medicine": { "name_en": "Amoxicillin", "pack_size": "24" } }]);
    send("/v1/goods-in", staff, json!({ "supplier": "Example", "delivery_note": "DN-1", "lines": lines }));
    let patient = send("/fhir/Patient", staff, json!({ "resourceType": "Patient", "name": [{ "text": "Example" }] }));
    send("/v1/dispensings", staff, json!({ "code": code, "patient": patient["id"], "amount": 2 }));
    send("/v1/recalls/notices", staff, json!({ "product": GTIN, "lot": "A", "issuer": "Example" }));
    node.stop();
    let log = fs::read_to_string(cli.file("log")).unwrap();
    assert!(log.contains("setup-link.txt") && !log.contains(request(&link, "")["code"].as_str().unwrap()), "{log}");
}
