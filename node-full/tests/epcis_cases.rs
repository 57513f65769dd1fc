//! EPCIS documents from real systems, with their expected outcomes. The files are in `cases/documents`, next to the
//! external suites.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use crate::http_alone::{Alone, GTIN};
use axum::http::StatusCode;
use medproof_core::{
    identity::{Day, Lot, ProductCode},
    leaf::Leaf,
};
use medproof_node::{
    http::limits::Quotas,
    ledger::index::Index,
    service::access::{Purpose, Staff},
};
use medproof_tests::suites;
use serde_json::Value;
use std::{fs, path::PathBuf};

/// The expected outcome of each document: a status and code, or each event's accepted kinds or stored-only reason.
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
async fn each_document_of_a_real_system_is_taken_or_refused_with_its_place() {
    let files = files();
    if files.is_empty() {
        return;
    }
    // The documents have fixed expiry dates, so set the node's clock before them.
    let written: jiff::Timestamp = "2026-12-01T00:00:00Z".parse().expect("a time");
    let alone = Alone::made_before(jiff::Timestamp::now().duration_since(written).as_hours()).await;
    let mut differences = Vec::new();
    for file in &files {
        let name = file.file_name().and_then(|name| name.to_str()).expect("a name");
        let expected = EXPECTED.iter().find(|(start, _)| name.starts_with(start)).map(|(_, expected)| *expected);
        let found = alone.told(&fs::read(file).expect("read")).await;
        if expected != Some(&found) {
            differences.push(format!("{name}: {found}, not {expected:?}"));
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
    for (_, lot) in EXPECTED.iter().filter(|(start, _)| *start == "lot") {
        assert_eq!(alone.expiry(lot), Day::from_date(2030, 5, 31), "{lot}");
    }
    let token = alone.token(&[Staff::Machine], Purpose::Treat);
    let of_lot = alone.found_by(&token, "/epcis/events?EQ_ILMD_cbvmda:lotNumber=E05A").await;
    assert!(of_lot.len() == 1 && of_lot[0]["recordTime"].is_string(), "{of_lot:?}");
    let since = "/epcis/events?EXISTS_errorDeclaration=false&GE_eventTime=2026-03-01T00:00:00+08:00";
    assert!(!alone.found_by(&token, since).await.is_empty());
    eprintln!("{} documents of real systems", files.len());
}

#[tokio::test(flavor = "multi_thread")]
async fn what_the_node_takes_is_told_to_anybody() {
    let alone = Alone::new(&Quotas::default()).await;
    for path in ["/epcis/capture", "/epcis/events", "/epcis/epcs/urn:x:1/events"] {
        let answer = alone.call("OPTIONS", path, None, "").await;
        assert_eq!(answer.status, StatusCode::NO_CONTENT, "{path}");
        assert_eq!(answer.headers["gs1-epcis-version"], "2.0.0");
        assert_eq!(answer.headers["gs1-epcis-capture-limit"], "10000");
        assert_eq!(answer.headers["gs1-capture-error-behaviour"], "rollback");
        assert!(answer.headers.get("access-control-allow-origin").is_none());
    }
}

impl Alone {
    /// Captures a document and summarizes the outcome.
    async fn told(&self, bytes: &[u8]) -> String {
        let token = self.token(&[Staff::Machine], Purpose::Treat);
        let headers = [("authorization", token.as_str()), ("content-type", "application/json")];
        let answer = self.call_bytes("POST", "/epcis/capture", &headers, bytes.to_vec()).await;
        if answer.status != StatusCode::ACCEPTED {
            let body = answer.json();
            let text = |name: &str| body[name].as_str().unwrap_or_default().to_owned();
            return format!("{} {} {}", answer.status.as_u16(), text("code"), text("pointer"));
        }
        let job = self.ended(&token, answer.headers["location"].to_str().expect("text")).await;
        let events = job["events"].as_array().expect("a list").iter().map(outcome);
        events.collect::<Vec<_>>().join(", ")
    }

    /// Returns a lot's expiry date on the ledger.
    fn expiry(&self, lot: &str) -> Option<Day> {
        let view = self.node.view();
        let index = Index::new(&view);
        let product = ProductCode::from_gtin14(GTIN).expect("a GTIN");
        match index.leaf(&index.paths().lot(&product, &Lot::new(lot).expect("a lot"))).expect("read") {
            Some(Leaf::Lot(leaf)) => Some(leaf.expiry),
            _ => None,
        }
    }
}

fn outcome(event: &Value) -> String {
    let kinds = event["accepted"].as_array().expect("a list").iter().filter_map(|deed| deed["kind"].as_u64());
    let kinds: Vec<String> = kinds.map(|kind| kind.to_string()).collect();
    event["reason"].as_str().map_or_else(|| kinds.join(" "), String::from)
}

/// Returns the EPCIS documents among the cases, sorted by name.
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
