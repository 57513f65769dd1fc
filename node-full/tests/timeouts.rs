//! Tests that each setting in `[api.timeouts]` overrides its default.

use crate::{
    server::{TIMEOUT, api, exchange},
    test_node::{GTIN, TestNode},
};
use axum::{Router, body::Body, routing::get};
use futures_util::stream;
use medproof_basics::{
    config::{ApiConfig, Config, TimeoutSeconds, Timeouts},
    folder::DataFolder,
};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::server,
};
use std::{
    convert::Infallible,
    fs,
    time::{Duration, Instant},
};
use tokio::{
    io::AsyncWriteExt,
    net::TcpStream,
    sync::{mpsc, oneshot},
    time::timeout,
};

/// Returns a timeout that is three seconds longer than `default`.
fn longer_than(default: TimeoutSeconds) -> TimeoutSeconds {
    (default.duration().as_secs().cast_signed() + 3).try_into().unwrap()
}

/// Awaits `wait`, and asserts that it takes longer than the `default` timeout would allow. The check sets only a
/// minimum time, so it cannot fail because a machine is slow.
async fn assert_slower_than<T>(default: TimeoutSeconds, start: Instant, wait: impl Future<Output = T>) -> T {
    let result = timeout(TIMEOUT, wait).await.expect("the wait does not end");
    assert!(start.elapsed() > default.duration() + Duration::from_secs(2), "the setting has no effect");
    result
}

pub(crate) async fn node_with(timeouts: Timeouts) -> TestNode {
    let test_node = TestNode::stocked(1).await;
    Config { api: ApiConfig { timeouts, ..ApiConfig::default() }, ..Config::default() }
        .save(test_node.node.folder())
        .unwrap();
    test_node.reopened().await
}

async fn serve(router: Router, timeouts: Timeouts) -> server::RunningServer {
    server::serve(router, &ApiConfig { timeouts, ..api([127, 0, 0, 1]) }).await.unwrap()
}

#[test]
fn a_timeout_is_from_1_to_255_seconds_and_is_saved_only_if_set() {
    let temp_dir = tempfile::tempdir().unwrap();
    let folder = DataFolder::new(temp_dir.path());
    Config::default().save(&folder).unwrap();
    assert!(!fs::read_to_string(folder.config()).unwrap().contains("timeouts"));
    let load = |seconds: i64| {
        fs::write(folder.config(), format!("[api.timeouts]\nbody_s = {seconds}\n")).unwrap();
        let Timeouts { header_s, body_s, write_s, change_s } = Config::load(&folder)?.api.timeouts;
        Ok([header_s, body_s, write_s, change_s].map(|seconds| seconds.duration().as_secs()))
    };
    assert_eq!([load(1), load(255)], [Ok([10, 1, 20, 20]), Ok([10, 255, 20, 20])]);
    for seconds in [-1, 0, 256, 15_000] {
        let error: medproof_basics::error::NodeError = load(seconds).unwrap_err();
        let message = error.to_string();
        assert!(message.contains("line 2: a timeout is from 1 to 255 seconds"), "{message}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn header_timeout_disconnects_the_client() {
    let default = Timeouts::default();
    let serving = serve(Router::new(), Timeouts { header_s: longer_than(default.header_s), ..default }).await;
    assert_eq!(assert_slower_than(default.header_s, Instant::now(), exchange(serving.address(), "GET / HT")).await, "");
    serving.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn body_timeout_returns_408() {
    let default = Timeouts::default();
    let test_node = node_with(Timeouts { body_s: longer_than(default.body_s), ..default }).await;
    let serving = serve(test_node.router.clone(), default).await;
    let call = "POST /v1/reports HTTP/1.1\r\nhost: x\r\ncontent-type: application/json\r\ncontent-length: 100\r\n\r\n{";
    let response = assert_slower_than(default.body_s, Instant::now(), exchange(serving.address(), call)).await;
    assert!(response.starts_with("HTTP/1.1 408") && response.contains("request.slow"), "{response}");
    serving.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn write_timeout_disconnects_the_client() {
    let (sender, mut begun) = mpsc::unbounded_channel();
    let endless = async move || {
        let (held, ended) = oneshot::channel::<()>();
        sender.send(ended).unwrap();
        Body::from_stream(stream::repeat_with(move || {
            let _held = &held;
            Ok::<_, Infallible>(vec![0; 1 << 16])
        }))
    };
    let default = Timeouts::default();
    let serving =
        serve(Router::new().route("/", get(endless)), Timeouts { write_s: longer_than(default.write_s), ..default })
            .await;
    let start = Instant::now();
    let mut client = TcpStream::connect(serving.address()).await.unwrap();
    client.write_all(b"GET / HTTP/1.1\r\nhost: x\r\n\r\n").await.unwrap();
    let ended = begun.recv().await.unwrap();
    assert_slower_than(default.write_s, start, ended).await.expect_err("the server drops the answer");
    serving.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn change_timeout_returns_503() {
    let default = Timeouts::default();
    let test_node = node_with(Timeouts { change_s: longer_than(default.change_s), ..default }).await;
    let token = test_node.token(&[StaffRole::Pharmacist], PurposeOfUse::Treat);
    let scans = format!(r#"["]d201{GTIN}21S00000"]"#);
    let response = assert_slower_than(
        default.change_s,
        Instant::now(),
        test_node.call("POST", "/v1/packs/put-away", Some(&token), &scans),
    )
    .await;
    assert_eq!((response.status.as_u16(), response.code().as_str()), (503, "node.quorum"));
}
