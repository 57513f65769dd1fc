//! Tests EPCIS documents from real systems against their expected outcomes. The files are in `cases/documents`, next to
//! the external test suites.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use crate::test_node::{GTIN, TestNode};
use axum::http::StatusCode;
use medproof_core::{
    identity::{Day, Lot, ProductCode},
    leaf::Leaf,
};
use medproof_ledger::index::LedgerIndex;
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
};
use medproof_tests::suites;
use serde_json::Value;
use std::{fs, path::PathBuf};

/// The expected outcome of each document, by file name prefix. For a rejected document, the outcome is an HTTP status,
/// an error code and a JSON pointer. For an accepted document, the outcome has one entry per EPCIS event. The entry
/// gives the resulting ledger event kinds, or the reason why the event was only stored.
const EXPECTED: [(&str, &str); 36] = [
    ("e01-", "500 600"),
    ("e02a-", "400 epcis.time /epcisBody/eventList/0/eventTime"),
    ("e02b-", "400 epcis.time /epcisBody/eventList/0/eventTime"),
    ("e02c-", "400 epcis.form /epcisBody/eventList/0/eventTimeZoneOffset"),
    ("e02d-", "400 epcis.form /epcisBody/eventList/0/eventTimeZoneOffset"),
    ("e02e-", "400 epcis.missing /epcisBody/eventList/0/eventTimeZoneOffset"),
    ("e03-", "400 epcis.time /epcisBody/eventList/0/eventTime"),
    ("e03b-", "epcis.stored.no-kind"),
    ("e04a-", "400 epcis.uri /epcisBody/eventList/0/eventID"),
    ("e04b-", "400 epcis.uri /epcisBody/eventList/0/eventID"),
    ("e04c-", "400 epcis.uri /epcisBody/eventList/0/eventID"),
    ("e05a-", "500 600"),
    ("e05b-", "400 epcis.form /epcisBody/eventList/0/ilmd/cbvmda:itemExpirationDate"),
    ("e05c-", "400 epcis.form /epcisBody/eventList/0/ilmd/cbvmda:itemExpirationDate"),
    ("e05e-", "500 600"),
    ("e06a-", "400 epcis.type /epcisBody/eventList/0/ilmd/cbvmda:lotNumber"),
    ("e07-", "epcis.stored.no-serial"),
    ("e07b-", "epcis.stored.no-kind"),
    ("e08-", "500 600, 700"),
    ("e09-", "500 600"),
    ("e10a-", "epcis.stored.no-kind"),
    ("e11a-", "epcis.stored.no-kind"),
    ("e11b-", "400 epcis.type /schemaVersion"),
    ("e11c-", "400 epcis.missing /@context"),
    ("e13-", "epcis.stored.no-consignee"),
    ("e14-", "epcis.stored.no-kind"),
    ("e15a-", "epcis.stored.no-kind"),
    ("e15b-", "409 request.event-id /epcisBody/eventList/0"),
    ("e16-", "400 epcis.type /epcisBody/eventList/0/quantityList/0/quantity"),
    ("e17-", "400 epcis.word /epcisBody/eventList/0/bizStep"),
    ("e18-", "400 epcis.word /epcisBody/eventList/0/bizStep"),
    ("e19-", "400 epcis.unknown /epcisBody/eventList/0/invoiceNumber"),
    ("e20-", "400 epcis.missing /@context"),
    ("e21-", "400 epcis.unknown /epcisBody/eventList/0/comment"),
    // Lots that expire on 31 May 2030, written in different formats.
    ("lot", "E05A"),
    ("lot", "E05E"),
];

#[tokio::test(flavor = "multi_thread")]
async fn real_documents_are_accepted_or_rejected_with_a_pointer() {
    let files = files();
    if files.is_empty() {
        return;
    }
    // The documents have fixed expiry dates, so set the node's clock before them.
    let written: jiff::Timestamp = "2026-12-01T00:00:00Z".parse().expect("a time");
    let test_node = TestNode::created_hours_ago(jiff::Timestamp::now().duration_since(written).as_hours()).await;
    let mut differences = Vec::new();
    for file in &files {
        let name = file.file_name().and_then(|name| name.to_str()).expect("a name");
        let expected = EXPECTED.iter().find(|(start, _)| name.starts_with(start)).map(|(_, expected)| *expected);
        let found = test_node.capture_summary(&fs::read(file).expect("read")).await;
        if expected != Some(&found) {
            differences.push(format!("{name}: {found}, not {expected:?}"));
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
    for (_, lot) in EXPECTED.iter().filter(|(start, _)| *start == "lot") {
        assert_eq!(test_node.expiry(lot), Day::from_date(2030, 5, 31), "{lot}");
    }
    let token = test_node.token(&[StaffRole::Machine], PurposeOfUse::Treat);
    let of_lot = test_node.query_events(&token, "/epcis/events?EQ_ILMD_cbvmda:lotNumber=E05A").await;
    assert!(of_lot.len() == 1 && of_lot[0]["recordTime"].is_string(), "{of_lot:?}");
    let since = "/epcis/events?EXISTS_errorDeclaration=false&GE_eventTime=2026-03-01T00:00:00+08:00";
    assert!(!test_node.query_events(&token, since).await.is_empty());
    eprintln!("{} documents of real systems", files.len());
}

#[tokio::test(flavor = "multi_thread")]
async fn options_reports_capture_limits_without_a_token() {
    let test_node = TestNode::new(&RateLimits::default()).await;
    for path in ["/epcis/capture", "/epcis/events", "/epcis/epcs/urn:x:1/events"] {
        let response = test_node.call("OPTIONS", path, None, "").await;
        assert_eq!(response.status, StatusCode::NO_CONTENT, "{path}");
        assert_eq!(response.headers["gs1-epcis-version"], "2.0.0");
        assert_eq!(response.headers["gs1-epcis-capture-limit"], "10000");
        assert_eq!(response.headers["gs1-capture-error-behaviour"], "rollback");
        assert!(response.headers.get("access-control-allow-origin").is_none());
    }
}

impl TestNode {
    /// Captures a document and summarizes the outcome.
    async fn capture_summary(&self, bytes: &[u8]) -> String {
        let token = self.token(&[StaffRole::Machine], PurposeOfUse::Treat);
        let headers = [("authorization", token.as_str()), ("content-type", "application/json")];
        let response = self.call_bytes("POST", "/epcis/capture", &headers, bytes.to_vec()).await;
        if response.status != StatusCode::ACCEPTED {
            let body = response.json();
            let text = |name: &str| body[name].as_str().unwrap_or_default().to_owned();
            return format!("{} {} {}", response.status.as_u16(), text("code"), text("pointer"));
        }
        let job = self.wait_for_job(&token, response.headers["location"].to_str().expect("text")).await;
        let events = job["events"].as_array().expect("a list").iter().map(outcome);
        events.collect::<Vec<_>>().join(", ")
    }

    /// Returns a lot's expiry date on the ledger.
    fn expiry(&self, lot: &str) -> Option<Day> {
        let view = self.node.view();
        let index = LedgerIndex::new(&view);
        let product = ProductCode::from_gtin14(GTIN).expect("a GTIN");
        match index.leaf(&index.paths().lot(&product, &Lot::new(lot).expect("a lot"))).expect("read") {
            Some(Leaf::Lot(leaf)) => Some(leaf.expiry),
            _ => None,
        }
    }
}

fn outcome(event: &Value) -> String {
    let kinds = event["accepted"].as_array().expect("a list").iter().filter_map(|action| action["kind"].as_u64());
    let kinds: Vec<String> = kinds.map(|kind| kind.to_string()).collect();
    event["reason"].as_str().map_or_else(|| kinds.join(" "), String::from)
}

/// Returns the paths of the EPCIS documents in `cases/documents`, sorted by name.
fn files() -> Vec<PathBuf> {
    let Some(folder) = suites::find("../cases/documents") else { return Vec::new() };
    let entries = fs::read_dir(folder).expect("a folder");
    let mut files: Vec<PathBuf> = entries.map(|entry| entry.expect("an entry").path()).collect();
    files.retain(|file| {
        let name = file.file_name().and_then(|name| name.to_str()).unwrap_or_default();
        name.starts_with('e') && !name.ends_with(".md")
    });
    files.sort();
    files
}
