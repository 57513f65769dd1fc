//! Unauthenticated submissions: reports of suspected falsification, and evidence of forks.

use crate::workflows::reports::submission_types::{SubmissionReceipt, SuspiciousPackReport};
use medproof_basics::{
    alert::storage::{self as alert, Alert},
    code::Code,
    error::NodeError,
    keyring::to_hex,
};
use medproof_core::{
    client::TrustError,
    encoding::Message,
    fork::ForkEvidence,
    header::UnixMillis,
    scan::ScanError,
    text::{FRAGMENT_PREFIX, to_fragment},
};
use medproof_ledger::{chain, node::Node, proofs};
use medproof_platform::api::problem::Problem;
use serde_json::json;
use sha2::{Digest as _, Sha256};

/// Adds a report to the alert inbox and returns its ID. A report with private parts is marked as such, and is never
/// merged with an identical one.
pub fn report(
    node: &Node,
    mut report: SuspiciousPackReport,
    has_private_parts: bool,
    now: UnixMillis,
) -> Result<String, Problem> {
    validate_report(&report)?;
    // Reject scans that contain patient data, but accept unreadable ones.
    match proofs::keys_for_scan(&report.code) {
        Err(error) if error.code() == Code::Scan(ScanError::PatientData) => return Err(error.into()),
        Err(error) if error.code() != Code::ScanAmbiguous => {
            report.code = format!("unreadable, sha256 {}", to_hex(&Sha256::digest(&report.code)))
        }
        _ => report.code = strip_free_text(&report.code),
    }
    let mut alert = Alert::new("report", "report.suspected", now, json!(report))?;
    if !has_private_parts {
        return file_alert(node, &alert);
    }
    if let Some(details) = alert.details.as_object_mut() {
        details.insert("has_private_parts".into(), true.into());
    }
    node.db().write(alert::SCOPE, |tx| alert.submit_distinct(tx)).map_err(inbox_problem)
}

/// Verifies evidence of a fork (two certified headers at the same height) and raises an alert.
pub fn fork(node: &Node, bytes: &[u8], now: UnixMillis) -> Result<SubmissionReceipt, Problem> {
    let fork =
        ForkEvidence::from_bytes(bytes).map_err(|cause| Problem::new(Code::RequestBody).with("cause", cause.code()))?;
    fork.verify().map_err(|cause| Problem::new(Code::RequestBody).with("cause", cause.code()))?;
    let (view, height) = (node.view(), fork.height());
    let own = view.header(height).map_err(NodeError::from)?;
    let [(header, _), _] = fork.sides();
    // The evidence must be signed by this chain's validator set at that height. If this node has not reached the height
    // yet, use the validator set that will sign its next block.
    let next = chain::tip(&view)?.next_set_hash();
    let set_hash = own.as_ref().map_or(next, |own| own.set_hash());
    let is_ours = header.chain_id() == node.ledger().chain_id() && set_hash == fork.set().hash();
    if !is_ours {
        return Err(Problem::new(TrustError::OtherChain));
    }
    tracing::error!(height = height.0, "two certified headers of one height were handed in");
    let details = json!({ "height": height.0, "fork": to_fragment(bytes) });
    let alert = Alert::new("fork", "trust.fork", now, details)?;
    Ok(SubmissionReceipt { id: file_alert(node, &alert)?, height: Some(height.0) })
}

/// Rejects a report if its reason codes or proof look like free text. Also rejects lists that are longer than the web
/// pages would ever send.
fn validate_report(report: &SuspiciousPackReport) -> Result<(), Problem> {
    let refused = |cause| Err(Problem::new(Code::RequestBody).with("cause", cause));
    let is_short = report.reasons.iter().chain(&report.overall).all(|code| code.len() <= 64 && code.is_ascii());
    if !is_short || report.signs.len() > 8 || report.reasons.len() > 32 {
        return refused("a code or a list is too long");
    }
    let is_proof = |text: &String| text.starts_with(FRAGMENT_PREFIX) && text.bytes().all(is_fragment_byte);
    if report.proof.as_ref().is_none_or(is_proof) { Ok(()) } else { refused("a proof is `mp1=` and base64url") }
}

const fn is_fragment_byte(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_' | b'=')
}

/// Strips a link's fragment and all query parameters that are not GS1 application identifiers.
fn strip_free_text(code: &str) -> String {
    let Some((path, query)) = code.split('#').next().unwrap_or_default().split_once('?') else {
        return if code.contains("://") { code.split('#').next().unwrap_or_default().into() } else { code.into() };
    };
    if !path.contains("://") {
        return code.into();
    }
    let is_element =
        |pair: &&str| pair.split('=').next().is_some_and(|name| name.bytes().all(|byte| byte.is_ascii_digit()));
    let elements: Vec<&str> = query.split(['&', ';']).filter(is_element).collect();
    if elements.is_empty() { path.into() } else { format!("{path}?{}", elements.join("&")) }
}

/// Adds an alert to the inbox and returns its ID.
fn file_alert(node: &Node, alert: &Alert) -> Result<String, Problem> {
    node.db().write(alert::SCOPE, |tx| alert.submit(tx)).map_err(inbox_problem)
}

/// Converts an error of the inbox. If the inbox is full, the problem asks the client to retry in an hour.
fn inbox_problem(error: NodeError) -> Problem {
    match error.code() {
        Code::NodeBusy => Problem::from(error).retry_after_s(3_600),
        _ => error.into(),
    }
}
