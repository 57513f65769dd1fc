//! Captures every document of the OpenEPCIS test resources. Those in a folder `Invalid` must be refused and all others
//! stored, apart from the listed exceptions.

use crate::test_node::TestNode;
use axum::http::StatusCode;
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
};
use medproof_tests::{report, suites};
use std::{
    fs,
    path::{Path, PathBuf},
};

/// The files whose outcome differs from their folder's: the end of the path, the outcome, and the reason.
const EXCEPTIONS: &[(&str, &str, &str)] = &[
    (
        "1.2/EPCIS/XML/Capture/Documents/ObjectEvent_all_possible_fields.xml",
        "epcis.uri",
        "`certificationInfo` is not a URI, and the standard allows `ilmd` only with the action ADD",
    ),
    (
        "XML/Capture/Documents/epcisDocWithAllGS1Keys.xml",
        "epcis.twice",
        "it lists one SSCC twice, which the standard's JSON schema forbids",
    ),
    (
        "XML/Capture/Invalid/ObjectEvent_with_wrong_element_order.xml",
        STORED,
        "the order of elements changes neither the meaning nor the hash",
    ),
    ("JSON/Query/Queries/SimpleEventQuery.json", "epcis.missing", "it is a query, not a document of events"),
    ("XML/Query/Queries/SimpleEventQuery.xml", "epcis.missing", "it is a query, not a document of events"),
];

const STORED: &str = "stored";

#[tokio::test(flavor = "multi_thread")]
async fn valid_documents_are_stored_and_invalid_ones_refused() {
    let Some(folder) = suites::find("epcis/openepcis") else { return };
    let limits = RateLimits { change: u32::MAX, query: u32::MAX, ..RateLimits::default() };
    let (files, mut node) = (documents(&folder), TestNode::new(&limits).await);
    let (mut wrong, mut exceptions) = (Vec::new(), 0);
    for file in &files {
        let mut found = outcome(&node, file).await;
        // Several files use one event ID for different events.
        if found == "request.event-id" {
            node = TestNode::new(&limits).await;
            found = outcome(&node, file).await;
        }
        let exception = EXCEPTIONS.iter().find(|(path, ..)| file.ends_with(path));
        exceptions += usize::from(exception.is_some());
        let is_right = match exception {
            Some((_, expected, _)) => found == *expected,
            None if file.iter().any(|part| part == "Invalid") => found.starts_with("epcis."),
            None => found == STORED,
        };
        wrong.extend((!is_right).then(|| format!("{}: {found}", file.display())));
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert_eq!(exceptions, EXCEPTIONS.len());
    report::ran("epcis/openepcis", files.len());
}

/// Captures a file, and returns [`STORED`] or the code of the error.
async fn outcome(node: &TestNode, file: &Path) -> String {
    let token = node.token(&[StaffRole::Machine], PurposeOfUse::Treat);
    let headers = [("authorization", token.as_str()), ("content-type", "application/json")];
    let response = node.call_bytes("POST", "/epcis/capture", &headers, fs::read(file).unwrap()).await;
    if response.status != StatusCode::ACCEPTED {
        return response.code();
    }
    let job = node.wait_for_job(&token, response.headers["location"].to_str().unwrap()).await;
    let events = job["events"].as_array().unwrap();
    let is_stored = !events.is_empty() && events.iter().all(|event| event["anchored"].is_u64());
    job["errors"][0]["code"].as_str().unwrap_or(if is_stored { STORED } else { "empty" }).to_owned()
}

fn documents(folder: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        if path.is_dir() {
            files.extend(documents(&path));
        } else if path.extension().is_some_and(|ending| ending == "json" || ending == "xml") {
            files.push(path);
        }
    }
    files.sort();
    files
}
