//! An HTTP client for the node that runs on a release's data folder.

use super::data::{ReleaseFixture, text};
use serde_json::Value;
use std::fs;

/// A client that authenticates to the running node as a machine and a pharmacist.
pub(super) struct ApiClient {
    agent: ureq::Agent,
    url: String,
    token: String,
}

impl ApiClient {
    pub(super) fn new(fixture: &ReleaseFixture) -> Self {
        Self::with_token(fixture, &["--staff", "machine", "--staff", "pharmacist", "--purpose", "TREAT"])
    }

    /// Connects with a token that has these options.
    pub(super) fn with_token(fixture: &ReleaseFixture, options: &[&str]) -> Self {
        let run: Value =
            serde_json::from_slice(&fs::read(fixture.data().join("run.json")).expect("read")).expect("JSON");
        let token = fixture.json(&[&["token", "--subject", "his"], options].concat());
        Self {
            agent: ureq::Agent::config_builder().http_status_as_error(false).proxy(None).build().into(),
            url: text(&run["api"]),
            token: format!("Bearer {}", text(&token["token"])),
        }
    }

    pub(super) fn get(&self, path: &str) -> Value {
        body(path, self.agent.get(format!("{}{path}", self.url)).header("authorization", &self.token).call())
    }

    /// Fetches a binary message from a public route.
    pub(super) fn get_bytes(&self, path: &str) -> Vec<u8> {
        let mut response = self.agent.get(format!("{}{path}", self.url)).call().expect("the node answers");
        assert!(response.status().is_success(), "{path}: {}", response.status());
        response.body_mut().read_to_vec().expect("bytes")
    }

    /// Sends a POST request with an idempotency key.
    pub(super) fn post(&self, path: &str, key: &str, json: &Value) -> Value {
        let request = self.agent.post(format!("{}{path}", self.url)).content_type("application/json");
        body(path, request.header("authorization", &self.token).header("idempotency-key", key).send(json.to_string()))
    }

    pub(super) fn login(&self, json: &Value) -> Value {
        let request = self.agent.post(format!("{}/v1/login", self.url)).content_type("application/json");
        body("/v1/login", request.send(json.to_string()))
    }
}

/// Returns the JSON of a successful response.
fn body(path: &str, response: Result<ureq::http::Response<ureq::Body>, ureq::Error>) -> Value {
    let mut response = response.expect("the node answers");
    let text = response.body_mut().read_to_string().expect("text");
    assert!(response.status().is_success(), "{path}: {} {text}", response.status());
    if text.is_empty() { Value::Null } else { serde_json::from_str(&text).expect("JSON") }
}
