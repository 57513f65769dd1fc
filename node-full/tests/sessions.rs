//! Tests that access ends when the session ends: for the next request, for open connections, and for a request in
//! progress.

use crate::{
    accounts::post,
    test_node::{GTIN, TestNode},
};
use axum::{
    body::{Body, Bytes},
    extract::ConnectInfo,
    http::{Request, StatusCode},
};
use futures_util::{StreamExt, stream};
use http_body_util::BodyExt;
use medproof_basics::config::ApiConfig;
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::{limits::RateLimits, server},
};
use serde_json::{Value, json};
use std::{convert::Infallible, net::SocketAddr, time::Duration};
use tokio::{sync::oneshot, time::timeout};
use tokio_tungstenite::tungstenite::{Message, client::IntoClientRequest};
use tower::ServiceExt;

/// A timeout that stops a hanging test. It is far below the token lifetime of one hour, so token expiry cannot make a
/// test pass.
const TIMEOUT: Duration = Duration::from_secs(300);

struct LoggedInUser {
    name: String,
    password: Value,
    token: String,
    renewal: Value,
}

impl LoggedInUser {
    async fn create(test_node: &TestNode, name: &str, staff: &[&str]) -> Self {
        let created =
            post(test_node, "/v1/accounts", Some(&admin(test_node)), json!({ "name": name, "staff": staff })).await;
        Self::login(test_node, name, created.json()["password"].clone()).await
    }

    async fn login(test_node: &TestNode, name: &str, password: Value) -> Self {
        let session = post(test_node, "/v1/login", None, json!({ "name": name, "password": password })).await.json();
        let token = format!("Bearer {}", session["token"].as_str().expect("a token"));
        Self { name: name.into(), password, token, renewal: session["renewal"].clone() }
    }

    /// Ends the session in the way that `ending` names. `ending` must be one of [`ENDINGS`].
    async fn end(&self, test_node: &TestNode, ending: &str) {
        let (admin, account) = (admin(test_node), format!("/v1/accounts/{}", self.name));
        let own_password = json!({ "name": self.name, "password": self.password, "new": "three quiet words" });
        let (path, token, body) = match ending {
            "closed" => (&*account, Some(&*admin), json!({ "closed": true })),
            "role" => (&*account, Some(&*admin), json!({ "staff": ["goods-in"] })),
            "reset" => (&*account, Some(&*admin), json!({ "new_password": true })),
            "badge" => (&*account, Some(&*admin), json!({ "new_badge": true })),
            "password" => ("/v1/login/password", None, own_password),
            _ => ("/v1/login/renew", None, json!({ "renewal": self.renewal, "end": true })),
        };
        let response = post(test_node, path, token, body).await;
        assert!(response.status.is_success(), "{ending}: {}", response.text());
    }
}

const ENDINGS: [&str; 6] = ["closed", "role", "reset", "badge", "password", "logout"];

fn admin(test_node: &TestNode) -> String {
    test_node.token(&[StaffRole::Admin], PurposeOfUse::Hoperat)
}

async fn me(test_node: &TestNode, token: &str) -> StatusCode {
    test_node.call("GET", "/v1/me", Some(token), "").await.status
}

fn request(method: &str, uri: &str, token: &str, body: Body) -> Request<Body> {
    let request = Request::builder().method(method).uri(uri).header("authorization", token);
    let peer = ConnectInfo(SocketAddr::from(([127, 0, 0, 1], 1)));
    request.header("content-type", "application/json").extension(peer).body(body).expect("a request")
}

#[tokio::test(flavor = "multi_thread")]
async fn an_ended_session_is_refused_on_the_next_request_and_after_a_restart() {
    let test_node = TestNode::stocked(1).await;
    let (colleague, shell_token) = (LoggedInUser::create(&test_node, "colleague", &["nurse"]).await, admin(&test_node));
    let (pack, mut tokens) = (json!([format!("]d201{GTIN}21S00000")]), Vec::new());
    for ending in ENDINGS {
        let user = LoggedInUser::create(&test_node, ending, &["nurse"]).await;
        let renewal = json!({ "renewal": user.renewal });
        let renewed = post(&test_node, "/v1/login/renew", None, renewal.clone()).await.json();
        let renewed = format!("Bearer {}", renewed["token"].as_str().expect("a token"));
        assert_eq!(
            (me(&test_node, &user.token).await, me(&test_node, &renewed).await),
            (StatusCode::OK, StatusCode::OK)
        );
        user.end(&test_node, ending).await;
        for token in [user.token, renewed] {
            let read = test_node.call("GET", "/fhir/Patient?name=li", Some(&token), "").await;
            let dispensed = post(&test_node, "/v1/packs/dispense", Some(&token), pack.clone()).await;
            assert_eq!([read.code(), dispensed.code()], ["token.revoked"; 2], "{ending}");
            tokens.push(token);
        }
        assert_eq!(
            post(&test_node, "/v1/login/renew", None, renewal).await.status,
            StatusCode::UNAUTHORIZED,
            "{ending}"
        );
    }
    assert_eq!(post(&test_node, "/v1/packs/dispense", Some(&colleague.token), pack).await.status, StatusCode::OK);
    tokens.push(colleague.token);
    let test_node = test_node.restarted().await;
    for token in tokens {
        assert_eq!(me(&test_node, &token).await, StatusCode::UNAUTHORIZED);
    }
    assert_eq!(me(&test_node, &shell_token).await, StatusCode::OK);
}

#[tokio::test(flavor = "multi_thread")]
async fn logging_out_leaves_the_accounts_other_sessions() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    let first = LoggedInUser::create(&test_node, "Ada", &["nurse"]).await;
    let second = LoggedInUser::login(&test_node, "Ada", first.password.clone()).await;
    first.end(&test_node, "logout").await;
    assert_eq!([me(&test_node, &first.token).await, me(&test_node, &second.token).await], [401, 200]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_closed_administrator_cannot_reopen_the_account_or_create_access() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    let boss = LoggedInUser::create(&test_node, "boss", &["admin"]).await;
    boss.end(&test_node, "closed").await;
    for (path, body) in [
        ("/v1/accounts/boss", json!({ "closed": false })),
        ("/v1/accounts", json!({ "name": "twin", "staff": ["admin"] })),
        ("/v1/api-keys", json!({ "name": "spare", "staff": ["machine"] })),
    ] {
        assert_eq!(post(&test_node, path, Some(&boss.token), body).await.code(), "token.revoked", "{path}");
    }
    let login = json!({ "name": "boss", "password": boss.password });
    assert_eq!(post(&test_node, "/v1/login", None, login).await.code(), "access.login");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_request_whose_body_arrives_after_the_account_was_closed_is_refused() {
    let test_node = TestNode::stocked(1).await;
    let user = LoggedInUser::create(&test_node, "Ada", &["nurse"]).await;
    let ((reading, is_reading), (closed, is_closed)) = (oneshot::channel(), oneshot::channel());
    let body = Body::from_stream(stream::once(async move {
        reading.send(()).expect("the test waits");
        is_closed.await.expect("closed");
        Ok::<_, Infallible>(Bytes::from(json!([format!("]d201{GTIN}21S00000")]).to_string()))
    }));
    let response =
        tokio::spawn(test_node.router.clone().oneshot(request("POST", "/v1/packs/dispense", &user.token, body)));
    is_reading.await.expect("the token was accepted");
    user.end(&test_node, "closed").await;
    closed.send(()).expect("the request waits");
    assert_eq!(response.await.expect("joined").expect("a response").status(), StatusCode::UNAUTHORIZED);
}

#[tokio::test(flavor = "multi_thread")]
async fn event_streams_and_websockets_end_with_the_session() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    let api = ApiConfig { listen: SocketAddr::from(([127, 0, 0, 1], 0)), ..ApiConfig::default() };
    let serving = server::serve(test_node.router.clone(), &api).await.expect("served");
    let machine = test_node.token(&[StaffRole::Machine], PurposeOfUse::Hoperat);
    let query = post(&test_node, "/epcis/queries", Some(&machine), json!({ "name": "all", "query": {} })).await;
    assert!(query.status.is_success(), "{}", query.text());
    for ending in ["closed", "logout"] {
        let user = LoggedInUser::create(&test_node, ending, &["qa"]).await;
        let events = request("GET", "/v1/events/stream", &user.token, Body::empty());
        let events = test_node.router.clone().oneshot(events).await.expect("a response");
        assert_eq!(events.status(), StatusCode::OK);
        let events = tokio::spawn(events.into_body().collect());
        let address = format!("ws://{}/epcis/queries/all/events?stream=true", serving.address());
        let mut upgrade = address.into_client_request().expect("an address");
        upgrade.headers_mut().insert("authorization", user.token.parse().expect("a header"));
        let (mut socket, _) = tokio_tungstenite::connect_async(upgrade).await.expect("connected");
        assert!(!events.is_finished());
        user.end(&test_node, ending).await;
        timeout(TIMEOUT, events).await.expect("the stream ends").expect("joined").expect("a body");
        let close = timeout(TIMEOUT, async {
            loop {
                if let Message::Close(frame) = socket.next().await.expect("a message").expect("read") {
                    break frame.expect("a reason").reason.to_string();
                }
            }
        });
        assert_eq!(close.await.expect("the socket closes"), "token.revoked");
    }
    serving.stop().await;
}
