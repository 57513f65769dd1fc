//! HTTP server tests over real connections: listen addresses, timeouts, limits and shutdown.

#![allow(clippy::expect_used, clippy::panic, reason = "tests")]

use crate::{test_node::TestNode, timeouts::node_with};
use medproof_basics::config::{ApiConfig, Timeouts};
use medproof_server::http::{limits::RateLimits, server};
use std::{fs, net::SocketAddr, os::unix::fs::PermissionsExt, sync::Arc, time::Duration};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
    task::JoinHandle,
    time::timeout,
};
use tokio_rustls::{TlsConnector, rustls};

/// A generous timeout that stops a hanging test. It is not a performance requirement.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(120);

pub(crate) fn api(listen: [u8; 4]) -> ApiConfig {
    ApiConfig { listen: SocketAddr::from((listen, 0)), ..ApiConfig::default() }
}

/// Sends the raw request `sent`, and returns everything received until the server closes the connection.
pub(crate) async fn exchange(address: SocketAddr, sent: &str) -> String {
    let mut stream = TcpStream::connect(address).await.expect("connected");
    stream.write_all(sent.as_bytes()).await.expect("sent");
    let mut text = Vec::new();
    // The server may reset the connection when it disconnects a client.
    let _ = stream.read_to_end(&mut text).await;
    String::from_utf8_lossy(&text).into_owned()
}

fn get(path: &str) -> String {
    format!("GET {path} HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n")
}

#[tokio::test(flavor = "multi_thread")]
async fn other_machines_are_served_over_tls_or_behind_a_proxy_only() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    let refused = server::serve(test_node.router.clone(), &api([0, 0, 0, 0])).await.map(|_| ());
    assert_eq!(refused.map_err(|error| error.code().as_str()), Err("node.http.plain"));
    let proxied = ApiConfig { behind_proxy: true, ..api([0, 0, 0, 0]) };
    server::serve(test_node.router.clone(), &proxied).await.expect("served").stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn serves_tls_with_the_configured_certificate() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    let temp_dir = tempfile::tempdir().expect("a folder");
    let generated = rcgen::generate_simple_self_signed(vec!["localhost".into()]).expect("made");
    let (certificate, key) = (temp_dir.path().join("cert.pem"), temp_dir.path().join("key.pem"));
    fs::write(&certificate, generated.cert.pem()).expect("written");
    fs::write(&key, generated.signing_key.serialize_pem()).expect("written");
    let config = ApiConfig { tls_certificate: Some(certificate), tls_key: Some(key.clone()), ..api([127, 0, 0, 1]) };
    fs::set_permissions(&key, fs::Permissions::from_mode(0o644)).expect("set");
    let refused = server::serve(test_node.router.clone(), &config).await.map(|_| ());
    assert_eq!(refused.map_err(|error| error.code().as_str()), Err("node.key.mode"));
    fs::set_permissions(&key, fs::Permissions::from_mode(0o600)).expect("set");
    let serving = server::serve(test_node.router.clone(), &config).await.expect("served");

    let mut roots = rustls::RootCertStore::empty();
    roots.add(generated.cert.der().clone()).expect("a root");
    let provider = medproof_basics::http_client::crypto_provider();
    let client =
        rustls::ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions().expect("versions");
    let connector = TlsConnector::from(Arc::new(client.with_root_certificates(roots).with_no_client_auth()));
    let stream = TcpStream::connect(serving.address()).await.expect("connected");
    let mut stream = connector.connect("localhost".try_into().expect("a name"), stream).await.expect("TLS");
    stream.write_all(get("/health/live").as_bytes()).await.expect("sent");
    let mut text = Vec::new();
    let _ = stream.read_to_end(&mut text).await;
    assert!(text.starts_with(b"HTTP/1.1 200"), "{}", String::from_utf8_lossy(&text));
    assert!(!exchange(serving.address(), &get("/health/live")).await.contains("200"));
    serving.stop().await;
}

/// Opens 300 connections that never finish their headers, then one that never finishes its body.
async fn slow_clients(address: SocketAddr) -> Vec<JoinHandle<String>> {
    let body = "POST /v1/reports HTTP/1.1\r\nhost: x\r\ncontent-type: application/json\r\ncontent-length: 100\r\n\r\n{";
    let requests = std::iter::repeat_n("GET /v1/anchor HT", 300).chain([body]);
    let clients = requests.map(|request| tokio::spawn(exchange(address, request))).collect();
    tokio::time::sleep(Duration::from_millis(300)).await;
    clients
}

/// Starts a node whose timeouts are too long to fire during a test.
async fn serve_without_timeouts() -> (TestNode, server::RunningServer) {
    let longest = 255.try_into().expect("seconds");
    let timeouts = Timeouts { header_s: longest, body_s: longest, ..Timeouts::default() };
    let test_node = node_with(timeouts).await;
    let serving =
        server::serve(test_node.router.clone(), &ApiConfig { timeouts, ..api([127, 0, 0, 1]) }).await.expect("served");
    (test_node, serving)
}

#[tokio::test(flavor = "multi_thread")]
async fn others_are_served_while_slow_callers_wait() {
    let (_test_node, serving) = serve_without_timeouts().await;
    let slow = slow_clients(serving.address()).await;
    for _ in 0..50 {
        let response = timeout(TIMEOUT, exchange(serving.address(), &get("/v1/anchor"))).await.expect("in time");
        assert!(response.starts_with("HTTP/1.1 200"), "{response}");
    }
    assert!(!slow.iter().any(JoinHandle::is_finished), "the others were served only after the slow callers");
    slow.iter().for_each(JoinHandle::abort);
    serving.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn slow_callers_are_cut_off() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    let serving = server::serve(test_node.router.clone(), &api([127, 0, 0, 1])).await.expect("served");
    let address = serving.address();
    let mut slow = slow_clients(address).await;
    // A client that trickles an oversized body is also disconnected.
    let head =
        "POST /v1/reports HTTP/1.1\r\nhost: x\r\ncontent-type: application/json\r\ncontent-length: 100000000\r\n\r\n";
    let (mut reader, mut writer) = TcpStream::connect(address).await.expect("connected").into_split();
    writer.write_all(head.as_bytes()).await.expect("sent");
    let dripping = tokio::spawn(async move {
        while writer.write_all(b" ").await.is_ok() {
            tokio::time::sleep(Duration::from_millis(300)).await;
        }
    });
    let last = slow.pop().expect("one");
    for client in slow {
        timeout(TIMEOUT, client).await.expect("cut off").expect("ran");
    }
    let response = timeout(TIMEOUT, last).await.expect("cut off").expect("ran");
    assert!(response.starts_with("HTTP/1.1 408") && response.contains("request.slow"), "{response}");
    let mut start = [0; 12];
    timeout(TIMEOUT, reader.read_exact(&mut start)).await.expect("cut off").expect("an answer");
    assert_eq!(&start, b"HTTP/1.1 413");
    dripping.abort();
    serving.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn rejects_oversized_request_before_reading_it() {
    let (_test_node, serving) = serve_without_timeouts().await;
    let head =
        "POST /v1/reports HTTP/1.1\r\nhost: x\r\ncontent-type: application/json\r\ncontent-length: 100000000\r\n\r\n";
    let response = timeout(TIMEOUT, exchange(serving.address(), head)).await.expect("at once");
    assert!(response.starts_with("HTTP/1.1 413"), "{response}");
    let header = format!("GET / HTTP/1.1\r\nhost: x\r\nx: {}\r\n\r\n", "y".repeat(40_000));
    let response = exchange(serving.address(), &header).await;
    assert!(
        response.starts_with("HTTP/1.1 431") || response.starts_with("HTTP/1.1 400") || response.is_empty(),
        "{response}"
    );
    serving.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn overload_yields_only_200_429_or_503_and_recovers() {
    let quotas = RateLimits { light: 60, ..RateLimits::default() };
    let test_node = TestNode::new(&quotas).await;
    let serving = server::serve(test_node.router.clone(), &api([127, 0, 0, 1])).await.expect("served");
    let address = serving.address();
    let clients = (0..40).map(|_| {
        tokio::spawn(async move {
            let mut statuses = Vec::new();
            for _ in 0..25 {
                let response = timeout(TIMEOUT, exchange(address, &get("/v1/anchor"))).await.expect("in time");
                statuses.push(response.get(9..12).unwrap_or_default().to_owned());
            }
            statuses
        })
    });
    let mut statuses = Vec::new();
    for client in clients.collect::<Vec<_>>() {
        statuses.extend(client.await.expect("ran"));
    }
    assert!(statuses.iter().all(|status| ["200", "429", "503"].contains(&status.as_str())), "{statuses:?}");
    assert!(statuses.iter().any(|status| status == "429") && statuses.iter().any(|status| status == "200"));
    // Wait twice as long as the quota needs to allow one more request.
    tokio::time::sleep(Duration::from_secs(2)).await;
    assert!(exchange(address, &get("/v1/anchor")).await.starts_with("HTTP/1.1 200"));
    serving.stop().await;
    assert!(TcpStream::connect(address).await.is_err());
}

/// Most clients send the whole body before they read the response.
#[tokio::test(flavor = "multi_thread")]
async fn client_receives_413_after_sending_a_huge_body() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    let serving = server::serve(test_node.router.clone(), &api([127, 0, 0, 1])).await.expect("served");
    let length = 100 << 20;
    for (header, body) in [
        (format!("content-length: {length}"), " ".repeat(length)),
        ("transfer-encoding: chunked".to_owned(), format!("{length:x}\r\n{}\r\n0\r\n\r\n", " ".repeat(length))),
    ] {
        let head = format!(
            "POST /v1/proofs HTTP/1.1\r\nhost: x\r\nconnection: close\r\ncontent-type: application/json\r\n{header}\r\n\r\n"
        );
        let response = exchange(serving.address(), &(head + &body)).await;
        assert!(response.starts_with("HTTP/1.1 413") && response.contains("request.too-large"), "{header}: {response}");
    }
    serving.stop().await;
}
