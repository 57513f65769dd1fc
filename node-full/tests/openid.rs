//! Tests single sign-on against a mock OpenID provider that can return invalid responses.
//! `tests/e2e/console/single_sign_on.test.js` uses a real provider.

use crate::{
    accounts::post,
    test_node::{TestNode, TestResponse},
};
use axum::{
    Json, Router,
    http::{StatusCode, Uri},
};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use ed25519_dalek::{Signer, SigningKey};
use medproof_basics::{
    clock::Clock,
    config::{Config, OpenIdConfig},
    folder::DataFolder,
};
use medproof_ledger::node::{self, Node};
use medproof_server::access::{PurposeOfUse, StaffRole};
use ring::hmac;
use serde_json::{Value, json};
use std::{
    collections::HashMap,
    sync::{Arc, Mutex},
};
use tokio::net::TcpListener;

/// A test node with the accounts Anna and Bo, and the mock OpenID provider that the node uses.
struct OpenIdFixture {
    server: TestNode,
    issuer: String,
    /// The provider's responses, by path.
    responses: Arc<Mutex<HashMap<String, Value>>>,
}

impl OpenIdFixture {
    async fn new() -> Self {
        Self::with_settings(|_| {}).await
    }

    async fn with_settings(change: impl FnOnce(&mut OpenIdConfig)) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let issuer = format!("http://{}", listener.local_addr().expect("an address"));
        let responses = Arc::new(Mutex::new(HashMap::<String, Value>::new()));
        let served = Arc::clone(&responses);
        let provider = Router::new().fallback(async move |uri: Uri, _: String| {
            let body = served.lock().unwrap()[uri.path()].clone();
            (if body["error"].is_null() { StatusCode::OK } else { StatusCode::BAD_REQUEST }, Json(body))
        });
        tokio::spawn(async { axum::serve(listener, provider).await });

        let temp_dir = tempfile::tempdir().expect("a folder");
        let folder = DataFolder::new(temp_dir.path().join("data"));
        node::init(&folder, "Hospital", jiff::Timestamp::now()).expect("made");
        let mut config = Config::load(&folder).expect("read");
        config.login.openid_issuer = Some(issuer.clone());
        config.login.openid_scopes = vec!["email".into(), "staff".into()];
        change(&mut config.login);
        let node = Arc::new(Node::open(folder, config, Clock::wall()).expect("opened"));
        let setup = Self { server: TestNode::without_consensus(temp_dir, node), issuer, responses };
        setup.serve(DISCOVERY, setup.metadata());
        setup.serve("/keys", json!({ "keys": [{ "kty": "unknown" }, jwk(1)] }));
        for name in ["Anna", "Bo"] {
            setup.administer("/v1/accounts", json!({ "name": name, "staff": ["nurse"] })).await;
        }
        setup
    }

    fn metadata(&self) -> Value {
        let at = |path: &str| format!("{}/{path}", self.issuer);
        json!({
            "issuer": self.issuer, "authorization_endpoint": at("auth"), "token_endpoint": at("token"),
            "jwks_uri": at("keys"), "userinfo_endpoint": at("me"),
        })
    }

    fn serve(&self, path: &str, response: Value) {
        self.responses.lock().unwrap().insert(path.into(), response);
    }

    async fn administer(&self, path: &str, body: Value) {
        let response =
            post(&self.server, path, Some(&self.server.token(&[StaffRole::Admin], PurposeOfUse::Hoperat)), body).await;
        assert!(response.status.is_success(), "{}", response.text());
    }

    async fn begin(&self) -> TestResponse {
        post(&self.server, "/v1/login/openid", None, json!({ "back": "https://node.example/console/" })).await
    }

    /// Begins a login, and returns the query parameters of the URL that redirects the user to the provider.
    async fn parameters(&self) -> HashMap<String, String> {
        let begun = self.begin().await.json();
        let (_, query) = begun["address"].as_str().and_then(|address| address.split_once('?')).expect("a query");
        form_urlencoded::parse(query.as_bytes()).into_owned().collect()
    }

    async fn finish(&self, state: &str) -> TestResponse {
        post(&self.server, "/v1/login", None, json!({ "code": "code", "state": state })).await
    }

    /// Logs in with an ID token. The token holds Anna's claims, overridden by `changes`, and is signed by `sign`.
    /// Returns the account name on success, or the error code on failure.
    async fn login(&self, changes: Value, sign: impl FnOnce(&Value) -> String) -> String {
        let parameters = self.parameters().await;
        let mut claims = json!({
            "iss": self.issuer, "sub": "7", "aud": "medproof", "exp": now_s() + 3_600, "nonce": parameters["nonce"],
            "preferred_username": "anna", "iat": now_s(), "auth_time": now_s(),
        });
        let fields = claims.as_object_mut().unwrap();
        fields.extend(changes.as_object().unwrap().clone());
        fields.retain(|_, value| !value.is_null());
        self.serve("/token", json!({ "id_token": sign(&claims), "access_token": "access" }));
        let response = self.finish(&parameters["state"]).await;
        assert_eq!(self.finish(&parameters["state"]).await.code(), "access.login-over");
        response.json()["name"].as_str().map_or_else(|| response.code(), str::to_owned)
    }
}

const DISCOVERY: &str = "/.well-known/openid-configuration";
const REFUSED: &str = "access.login-service";

fn now_s() -> u64 {
    Clock::wall().now().0 / 1_000
}

fn encode(bytes: impl AsRef<[u8]>) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(bytes)
}

fn key(number: u8) -> SigningKey {
    SigningKey::from_bytes(&[number; 32])
}

fn jwk(number: u8) -> Value {
    json!({ "kty": "OKP", "crv": "Ed25519", "kid": number.to_string(), "x": encode(key(number).verifying_key()) })
}

fn jwt(header: &Value, claims: &Value, sign: impl FnOnce(&[u8]) -> Vec<u8>) -> String {
    let message = format!("{}.{}", encode(header.to_string()), encode(claims.to_string()));
    format!("{message}.{}", encode(sign(message.as_bytes())))
}

fn signed_with(header: Value, number: u8) -> impl FnOnce(&Value) -> String {
    move |claims| jwt(&header, claims, |message| key(number).sign(message).to_bytes().to_vec())
}

fn signed(number: u8) -> impl FnOnce(&Value) -> String {
    signed_with(json!({ "alg": "EdDSA", "kid": number.to_string() }), number)
}

#[tokio::test(flavor = "multi_thread")]
async fn accepts_only_signatures_by_published_keys() {
    let setup = OpenIdFixture::new().await;
    assert_eq!(setup.login(json!({}), signed(1)).await, "Anna");
    assert_eq!(setup.login(json!({}), signed_with(json!({ "alg": "EdDSA" }), 1)).await, "Anna");
    for (header, number) in [
        (json!({ "alg": "EdDSA", "kid": "1" }), 2),
        (json!({ "alg": "EdDSA", "jwk": jwk(2) }), 2),
        (json!({ "alg": "ES256", "kid": "1" }), 1),
        (json!({ "alg": "EdDSA", "kid": "1", "crit": ["unknown"] }), 1),
    ] {
        assert_eq!(setup.login(json!({}), signed_with(header.clone(), number)).await, REFUSED, "{header}");
    }
    for algorithm in ["none", "EdDSA"] {
        let unsigned = |claims: &Value| jwt(&json!({ "alg": algorithm }), claims, |_| Vec::new());
        assert_eq!(setup.login(json!({}), unsigned).await, REFUSED, "{algorithm}");
    }
    setup.serve("/keys", json!({ "keys": [jwk(2), { "kty": "oct", "k": encode("public") }] }));
    let mac = |message: &[u8]| hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, b"public"), message).as_ref().to_vec();
    assert_eq!(setup.login(json!({}), |claims| jwt(&json!({ "alg": "HS256" }), claims, mac)).await, REFUSED);
    assert_eq!([setup.login(json!({}), signed(1)).await, setup.login(json!({}), signed(2)).await], [REFUSED, "Anna"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn id_token_must_match_the_login() {
    let setup = OpenIdFixture::new().await;
    for changes in [json!({ "aud": ["medproof"] }), json!({ "aud": ["medproof", "other"], "azp": "medproof" })] {
        assert_eq!(setup.login(changes.clone(), signed(1)).await, "Anna", "{changes}");
    }
    for changes in [
        json!({ "iss": "https://other.example" }),
        json!({ "iss": [setup.issuer] }),
        json!({ "aud": "other" }),
        json!({ "aud": "other", "azp": "medproof" }),
        json!({ "aud": ["medproof", "other"] }),
        json!({ "azp": "other" }),
        json!({ "exp": now_s() - 90 }),
        json!({ "exp": "never" }),
        json!({ "nbf": now_s() + 3_600 }),
        json!({ "nonce": "other" }),
        json!({ "sub": "" }),
    ] {
        assert_eq!(setup.login(changes.clone(), signed(1)).await, REFUSED, "{changes}");
    }
    for missing in ["iss", "sub", "aud", "exp", "nonce"] {
        assert_eq!(setup.login(json!({ missing: null }), signed(1)).await, REFUSED, "{missing}");
    }
    for (sub, expected) in [("7", "Anna"), ("8", REFUSED)] {
        setup.serve("/me", json!({ "sub": sub, "preferred_username": "anna" }));
        assert_eq!(setup.login(json!({ "preferred_username": null }), signed(1)).await, expected);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_provider_must_ask_for_credentials_again() {
    let setup = OpenIdFixture::new().await;
    let parameters = setup.parameters().await;
    assert_eq!([&parameters["prompt"], &parameters["max_age"]], ["login", "0"]);
    for changes in [
        json!({ "auth_time": now_s() - 50 }),
        json!({ "auth_time": null }),
        json!({ "auth_time": "now" }),
        json!({ "iat": null }),
    ] {
        assert_eq!(setup.login(changes.clone(), signed(1)).await, REFUSED, "{changes}");
    }
    let slow_clock = json!({ "iat": now_s() - 300, "auth_time": now_s() - 300 });
    assert_eq!(setup.login(slow_clock, signed(1)).await, "Anna");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_setting_lets_the_provider_reuse_its_session() {
    let setup = OpenIdFixture::with_settings(|login| login.openid_reuse_session = true).await;
    let parameters = setup.parameters().await;
    assert_eq!([parameters.get("prompt"), parameters.get("max_age")], [None, None]);
    for auth_time in [json!(now_s() - 3_600), Value::Null] {
        assert_eq!(setup.login(json!({ "auth_time": auth_time }), signed(1)).await, "Anna");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_account_stays_with_its_first_subject_until_it_is_unlinked() {
    let setup = OpenIdFixture::new().await;
    let login = |sub: &str, name: &str| setup.login(json!({ "sub": sub, "preferred_username": name }), signed(1));
    assert_eq!(login("7", "anna").await, "Anna");
    assert_eq!(login("8", "anna").await, "access.login-subject");
    assert_eq!(login("7", "bo").await, "Anna");
    setup.administer("/v1/accounts/anna", json!({ "closed": true })).await;
    assert_eq!(login("7", "bo").await, "access.login-account");
    setup.administer("/v1/accounts/anna", json!({ "closed": false })).await;
    setup.administer("/v1/accounts/anna/unlink", json!({})).await;
    assert_eq!([login("8", "anna").await, login("7", "anna").await], ["Anna", "access.login-subject"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_configured_scopes_are_sent_and_the_providers_error_is_shown() {
    let setup = OpenIdFixture::new().await;
    let parameters = setup.parameters().await;
    assert_eq!(parameters["scope"], "openid email staff");
    setup.serve("/token", json!({ "error": "invalid_client", "error_description": "wrong\u{202e}secret" }));
    let response = setup.finish(&parameters["state"]).await;
    assert!(
        response.code() == REFUSED && response.text().contains("invalid_client: wrong secret"),
        "{}",
        response.text()
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn the_issuer_and_its_endpoints_need_tls_or_loopback() {
    let setup = OpenIdFixture::new().await;
    for field in ["issuer", "authorization_endpoint", "token_endpoint", "jwks_uri", "userinfo_endpoint"] {
        for address in ["http://other.invalid/", "http://localhost:80@other.invalid/", "javascript:alert(1)"] {
            let mut metadata = setup.metadata();
            metadata[field] = json!(address);
            setup.serve(DISCOVERY, metadata);
            assert_eq!(setup.begin().await.code(), REFUSED, "{field} {address}");
        }
    }
    // The issuer URL does reach the mock provider, but it must be rejected: `localhost:80` is only its user info, and
    // the real host comes after the `@`.
    let setup = OpenIdFixture::with_settings(|login| {
        login.openid_issuer =
            login.openid_issuer.take().map(|issuer| issuer.replace("http://", "http://localhost:80@"));
    })
    .await;
    let response = setup.begin().await;
    assert!(response.code() == REFUSED && response.text().contains("login.openid_issuer"), "{}", response.text());
}
