//! Checks that even the most verbose log contains no pack identifiers, patient data or tokens.

#![allow(clippy::expect_used, clippy::panic, reason = "tests")]

mod goods;
mod test_node;

use medproof_basics::{config::ApiConfig, keyring::to_hex};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::{limits::RateLimits, server},
};
use std::{
    io::{self, Write},
    net::SocketAddr,
    sync::{Arc, Mutex, PoisonError},
};
use test_node::{GTIN, TestNode};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
};
use tracing_subscriber::filter::LevelFilter;

const SERIAL: &str = "S00001";

#[derive(Clone, Default)]
struct LogBuffer(Arc<Mutex<Vec<u8>>>);

impl LogBuffer {
    fn text(&self) -> String {
        String::from_utf8_lossy(&self.0.lock().unwrap_or_else(PoisonError::into_inner)).into_owned()
    }
}

impl Write for LogBuffer {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).extend_from_slice(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn log_contains_no_pack_patient_or_token() {
    let log = LogBuffer::default();
    let writer = log.clone();
    let expected = tracing_subscriber::fmt().with_max_level(LevelFilter::TRACE).with_ansi(false);
    expected.with_writer(move || writer.clone()).init();
    let test_node = TestNode::new(&RateLimits::default()).await;
    test_node.stock(GTIN, 3).await;
    let api = ApiConfig { listen: SocketAddr::from(([127, 0, 0, 1], 0)), ..ApiConfig::default() };
    let serving = server::serve(test_node.router.clone(), &api).await.expect("served");
    let token = test_node.token(&[StaffRole::Pharmacist, StaffRole::Nurse], PurposeOfUse::Treat);
    let scan = format!("]d201{GTIN}21{SERIAL}");
    let patient = r#"{"resourceType":"Patient","name":[{"family":"Lovelace"}],"birthDate":"1950-03-01"}"#;
    let scans = format!("[\"{scan}\"]");
    let calls = [
        ("GET", format!("/v1/proofs?code={scan}&have=0"), "", 200),
        ("GET", format!("/v1/proofs?code={scan}&have=none"), "", 400),
        ("GET", format!("/01/{GTIN}/21/{SERIAL}"), "", 200),
        ("GET", format!("/nowhere/{SERIAL}"), "", 404),
        ("POST", "/v1/packs/verify".to_owned(), scans.as_str(), 200),
        ("POST", "/v1/packs/dispense".to_owned(), scans.as_str(), 200),
        ("POST", "/fhir/Patient".to_owned(), patient, 201),
        ("GET", "/fhir/Patient?name=lovelace".to_owned(), "", 200),
        ("POST", "/fhir/Patient".to_owned(), "{\"name\":\"Lovelace\"", 400),
    ];
    for (method, path, body, status) in calls {
        let response = send_request(serving.address(), &token, method, &path, body).await;
        assert!(response.starts_with(&format!("HTTP/1.1 {status}")), "{method} {path}: {response}");
    }
    serving.stop().await;

    let text = log.text();
    for expected in ["medproof::http", "/v1/packs/dispense", " TRACE ", "request.parameter"] {
        assert!(text.contains(expected), "{expected} is not in the log");
    }
    let (lower, token) = (text.to_lowercase(), token.trim_start_matches("Bearer ").to_owned());
    for secret in [SERIAL, GTIN, "Lovelace", "1950-03-01", &token] {
        let decimal = secret.bytes().map(|byte| byte.to_string()).collect::<Vec<_>>().join(", ");
        for form in [secret.to_lowercase(), to_hex(secret.as_bytes()), decimal] {
            let line = lower.lines().find(|line| line.contains(&form));
            assert_eq!(line, None, "the log names {secret}");
        }
    }
}

async fn send_request(address: SocketAddr, token: &str, method: &str, path: &str, body: &str) -> String {
    let kind = if path.starts_with("/fhir") { "application/fhir+json" } else { "application/json" };
    let length = body.len();
    let sent = format!(
        "{method} {path} HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\nauthorization: {token}\r\n\
         idempotency-key: {path} {length}\r\ncontent-type: {kind}\r\ncontent-length: {length}\r\n\r\n{body}"
    );
    let mut stream = TcpStream::connect(address).await.expect("connected");
    stream.write_all(sent.as_bytes()).await.expect("sent");
    let mut response = Vec::new();
    stream.read_to_end(&mut response).await.expect("answered");
    String::from_utf8_lossy(&response).into_owned()
}
