//! Helpers that build EPCIS documents, capture them and wait for their jobs.

use crate::test_node::TestNode;
use axum::http::StatusCode;
use medproof_tests::suites;
use serde_json::{Value, json};
use std::{path::PathBuf, time::Duration};

pub(crate) const TIME: &str = "2026-01-05T10:00:00.000Z";

impl TestNode {
    /// Captures a document with `token` and waits for its job.
    pub(crate) async fn capture_with_token(&self, token: &str, document: &str, behaviour: &str) -> Value {
        let headers = [("authorization", token), ("gs1-capture-error-behaviour", behaviour)];
        let response = self.call_with("POST", "/epcis/capture", &headers, document).await;
        assert_eq!(response.status, StatusCode::ACCEPTED, "{}", response.text());
        self.wait_for_job(token, response.headers["location"].to_str().expect("text")).await
    }

    /// Captures a document from raw bytes and waits for its job.
    pub(crate) async fn capture_bytes(&self, token: &str, media_type: &str, bytes: &[u8]) -> Value {
        let headers = [("authorization", token), ("content-type", media_type)];
        let response = self.call_bytes("POST", "/epcis/capture", &headers, bytes.to_vec()).await;
        assert_eq!(response.status, StatusCode::ACCEPTED, "{}", response.text());
        self.wait_for_job(token, response.headers["location"].to_str().expect("text")).await
    }

    /// Waits for the job at `location` to end and returns it.
    pub(crate) async fn wait_for_job(&self, token: &str, location: &str) -> Value {
        for _ in 0..1_200 {
            let job = self.call("GET", location, Some(token), "").await.json();
            if job["running"] == false {
                return job;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        panic!("the job does not end");
    }

    /// Returns the events that the query at `uri` finds.
    pub(crate) async fn query_events(&self, token: &str, uri: &str) -> Vec<Value> {
        let response = self.call("GET", uri, Some(token), "").await;
        assert_eq!(response.status, StatusCode::OK, "{}", response.text());
        response.json()["epcisBody"]["queryResults"]["resultsBody"]["eventList"].as_array().expect("a list").clone()
    }
}

pub(crate) fn document(events: &[Value]) -> String {
    json!({
        "@context": ["https://ref.gs1.org/standards/epcis/2.0.0/epcis-context.jsonld"],
        "type": "EPCISDocument", "schemaVersion": "2.0", "creationDate": TIME,
        "epcisBody": { "eventList": events },
    })
    .to_string()
}

pub(crate) fn object(action: &str, step: &str, disposition: &str, epcs: &[String]) -> Value {
    json!({
        "type": "ObjectEvent", "eventTime": TIME, "eventTimeZoneOffset": "+00:00", "action": action,
        "bizStep": step, "disposition": disposition, "epcList": epcs,
    })
}

/// Returns the paths of the EPCIS standard's example JSON files, and reports any missing folders.
pub(crate) fn suite_files() -> Vec<PathBuf> {
    files(&["capture/json-documents", "capture/json-events"], &["json", "jsonld"])
}

/// Returns the third-party XML files.
pub(crate) fn xml_files() -> Vec<PathBuf> {
    files(&["capture/xml-1.2", "event-hash"], &["xml"])
}

fn files(folders: &[&str], extensions: &[&str]) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for folder in folders.iter().filter_map(|folder| suites::find(&format!("epcis/{folder}"))) {
        let entries = std::fs::read_dir(folder).expect("a folder");
        let paths = entries.map(|entry| entry.expect("an entry").path());
        files.extend(
            paths.filter(|path| extensions.iter().any(|ending| path.extension().is_some_and(|of| of == *ending))),
        );
    }
    files.sort();
    files
}
