//! Stores, reads and erases the private parts of reports, and decides who may see them.

use super::types::{NewReport, ReportDetails, ReportPart, ReportReceipt};
use crate::workflows::reports::submissions;
use bytes::Bytes;
use medproof_basics::{
    alert::Alert,
    caller::{Caller, StaffRole},
    code::Code,
    error::{NodeError, Result},
    keyring, text,
};
use medproof_core::header::UnixMillis;
use medproof_ledger::{genesis_file::Role, node::Node};
use medproof_platform::{
    api::problem::Problem,
    audit::service::{AuditEntry, AuditLog, AuditOutcome, actor},
    jpeg,
    jpeg::MAX_SIDE,
};
use medproof_records::{ReportId, ReportStore, ReportText};

/// Files a report in the alert inbox, then stores its private parts. If that fails, the report still counts, and the
/// receipt names no stored parts.
pub fn submit(node: &Node, report: NewReport, now: UnixMillis) -> std::result::Result<ReportReceipt, Problem> {
    let with_photo = report.with_photo;
    let (report, text) = report.split();
    validate_text(&text)?;
    let has_private_parts = with_photo || text.note.is_some() || text.place.is_some();
    let id = submissions::report(node, report, has_private_parts, now)?;
    if !has_private_parts {
        return Ok(ReportReceipt::plain(&id));
    }
    Ok(store_text(node, &id, text, with_photo, now).unwrap_or_else(|error| {
        tracing::error!(code = error.code().as_str(), "a report's note and place were not stored");
        ReportReceipt::plain(&id)
    }))
}

/// Removes a photo's metadata and stores it with the report that issued `ticket`.
pub fn add_photo(node: &Node, id: &str, ticket: &str, photo: Bytes, now: UnixMillis) -> Result<ReportReceipt> {
    let report = ReportId::parse(id).ok_or_else(|| NodeError::new(Code::ReportTicket))?;
    store(node).add_photo(report, ticket, now, || {
        if is_disk_low(node) {
            return Err(NodeError::new(Code::ReportPhotosFull));
        }
        jpeg::strip_metadata(photo).ok_or_else(|| NodeError::new(Code::ReportPhoto).with("most", MAX_SIDE))
    })?;
    Ok(ReportReceipt::stored(id, vec![ReportPart::Photo], None))
}

/// Returns a report's note and place, and logs the access.
pub fn details(node: &Node, audit: &AuditLog, caller: &Caller, id: &str, now: UnixMillis) -> Result<ReportDetails> {
    let (report, store) = (authorize(node, audit, caller, "read report", id)?, store(node));
    let ReportText { note, place } = store.text(report, now)?.ok_or_else(not_found)?;
    log_access(audit, caller, format!("read report {id}"), now)?;
    Ok(ReportDetails { note, place, has_photo: store.has_photo(report), erase_at_ms: report.erase_at().0 })
}

/// Returns a report's photo, and logs the access.
pub fn photo(node: &Node, audit: &AuditLog, caller: &Caller, id: &str, now: UnixMillis) -> Result<Vec<u8>> {
    let report = authorize(node, audit, caller, "read report photo", id)?;
    let photo = store(node).photo(report, now)?.ok_or_else(not_found)?;
    log_access(audit, caller, format!("read report photo {id}"), now)?;
    Ok(photo)
}

/// Erases a report's note, place and photo. The alert stays. Erasing a report again succeeds, but an unknown ID fails.
pub fn erase(node: &Node, audit: &AuditLog, caller: &Caller, id: &str, now: UnixMillis) -> Result {
    if store(node).erase(authorize(node, audit, caller, "erase report", id)?)? {
        return log_access(audit, caller, format!("erase report {id}"), now);
    }
    let alert = Alert::load(&node.view(), id)?;
    if alert.is_some_and(|alert| alert.cause == "report") { Ok(()) } else { Err(not_found()) }
}

pub(super) fn validate_text(text: &ReportText) -> Result {
    validate("note", text.note.as_deref(), MAX_NOTE_CHARS, &['\t', '\n', '\r'])?;
    validate("place", text.place.as_deref(), MAX_PLACE_CHARS, &[])
}

fn validate(name: &'static str, text: Option<&str>, max_chars: usize, allowed_controls: &[char]) -> Result {
    let text = text.unwrap_or_default();
    if text.chars().count() > max_chars {
        return Err(NodeError::new(Code::ReportTooLong).with("name", name).with("most", max_chars));
    }
    text::check_name(name, &text.replace(allowed_controls, " "))
}

/// Stores the text, and issues a ticket if a photo is wanted and there is room for it.
fn store_text(node: &Node, id: &str, text: ReportText, with_photo: bool, now: UnixMillis) -> Result<ReportReceipt> {
    let (report, store) = (ReportId::parse(id).ok_or_else(not_found)?, store(node));
    let parts = [(ReportPart::Note, &text.note), (ReportPart::Place, &text.place)];
    let kept: Vec<_> = parts.into_iter().filter(|(_, text)| text.is_some()).map(|(part, _)| part).collect();
    let takes_photo = with_photo && !is_disk_low(node) && store.has_room_for_photo(now)?;
    let photo_ticket = if takes_photo { Some(keyring::to_hex(&keyring::random()?)) } else { None };
    if with_photo && !takes_photo {
        tracing::warn!("there is no room for a report's photo");
    }
    if kept.is_empty() && !takes_photo {
        return Ok(ReportReceipt::plain(id));
    }
    if !store.create(report, text, photo_ticket.as_deref())? {
        return Err(NodeError::new(Code::NodeBusy));
    }
    Ok(ReportReceipt::stored(id, kept, photo_ticket))
}

/// Allows pharmacists and quality staff of the node's own member, and a regulator's staff. Other members that this node
/// serves see the alert only.
fn authorize<'a>(node: &Node, audit: &AuditLog, caller: &Caller, action: &str, id: &'a str) -> Result<ReportId<'a>> {
    let has = |role| caller.staff.contains(&role);
    let is_own = caller.member == node.config().member.id();
    let is_allowed = (is_own && (has(StaffRole::Pharmacist) || has(StaffRole::Qa)))
        || (has(StaffRole::Regulator) && node.roles(caller.member)?.contains(&Role::Regulator));
    if !is_allowed {
        let code = if is_own { Code::AccessStaffRole } else { Code::AccessMemberOther };
        audit.refused(&actor(caller), action, code.as_str());
        return Err(NodeError::new(code));
    }
    ReportId::parse(id).ok_or_else(not_found)
}

fn log_access(audit: &AuditLog, caller: &Caller, action: String, now: UnixMillis) -> Result {
    let entry = AuditEntry {
        time_ms: now.0,
        actor: actor(caller),
        action,
        decision: AuditOutcome::Done,
        code: String::new(),
        count: 1,
        request: String::new(),
    };
    audit.record(entry, Vec::new())
}

/// Returns true if the disk's remaining space must be left to the ledger.
fn is_disk_low(node: &Node) -> bool {
    let disk = rustix::fs::statvfs(node.folder().path());
    disk.map_or(true, |disk| disk.f_bavail.saturating_mul(disk.f_frsize) < MIN_FREE_BYTES)
}

fn store(node: &Node) -> ReportStore {
    ReportStore::new(node.folder())
}

fn not_found() -> NodeError {
    NodeError::new(Code::RequestNotFound)
}

const MAX_NOTE_CHARS: usize = 1_000;
const MAX_PLACE_CHARS: usize = 200;

/// The free disk space below which the node takes no photos.
const MIN_FREE_BYTES: u64 = 512 << 20;
