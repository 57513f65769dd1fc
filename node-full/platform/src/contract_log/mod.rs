//! Contract activity that reaches no block, such as refusals, and all activity of node contracts.

use self::types::{ActivityEntry, ActivityKind, ContractKey};
use crate::audit::service::details;
use medproof_basics::{
    alert::Alert,
    code::Code,
    db::{Json, Readable, Table, Terminated, Transaction},
    error::{NodeError, Result},
    phrases::phrase,
};
use medproof_contracts::manifest::BilingualText;
use medproof_core::{event::EventKind, hash::sha256, header::UnixMillis, identity::MemberId, log::LeafIndex};
use medproof_ledger::{
    contracts,
    index::{LedgerIndex, LoggedRun},
    node::Node,
};
use medproof_rules::contract::TRIGGERS;
use serde_json::json;

pub mod types;

/// Returns up to `limit` of a member's entries for a contract, newest first.
pub fn newest(rows: &impl Readable, member: MemberId, key: ContractKey, limit: usize) -> Result<Vec<ActivityEntry>> {
    ENTRIES.under(rows, &(member, Terminated(key.to_string()))).descending().limit(limit).values().collect()
}

/// Stores an entry, unless the same one was stored within the last `quiet_ms`. Returns true if it was stored.
pub fn record(tx: &Transaction<'_>, key: ContractKey, entry: &ActivityEntry, quiet_ms: u64) -> Result<bool> {
    let member = MemberId(entry.member);
    let digest = sha256(json!(ActivityEntry { time_ms: 0, ..entry.clone() }).to_string().as_bytes());
    let digest = digest.0.first_chunk::<8>().copied().unwrap_or_default();
    let seen_key = (member, Terminated(key.to_string()), digest);
    if SEEN.get(tx, &seen_key)?.is_some_and(|seen_ms| entry.time_ms < seen_ms.saturating_add(quiet_ms)) {
        return Ok(false);
    }
    SEEN.insert(tx, &seen_key, &entry.time_ms)?;
    ENTRIES.insert(tx, &(member, seen_key.1, entry.time_ms, digest), entry)?;
    Ok(true)
}

/// Raises an alert for `recipient` about a contract's activity.
pub fn raise_alert(
    tx: &Transaction<'_>,
    recipient: MemberId,
    key: ContractKey,
    title: &BilingualText,
    entry: &ActivityEntry,
) -> Result {
    let code = if entry.reason.is_some() { Code::NodeContractOverride } else { Code::NodeContractAlert };
    let details = json!({ "contract": key.to_string(), "title": title, "activity": entry });
    Alert::new("contract", code.as_str(), UnixMillis(entry.time_ms), details)?.for_member(recipient).save(tx)
}

/// Records `error` if it is a ledger contract's refusal or failure.
pub fn record_refusal(node: &Node, member: MemberId, error: &NodeError) -> Result {
    if contracts::refusing_contract(error).is_none() {
        return Ok(());
    }
    node.db().write(member, |tx| record_objection(tx, node, member, error, None))
}

/// Like [`record_refusal`]. With a `reason`, records that a person overrode the contract for goods that are not on the
/// ledger, and raises an alert.
pub fn record_objection(
    tx: &Transaction<'_>,
    node: &Node,
    member: MemberId,
    error: &NodeError,
    reason: Option<String>,
) -> Result {
    let Some(contract) = contracts::refusing_contract(error) else { return Ok(()) };
    let value = |name| error.values().iter().find(|(known, _)| *known == name).map(|(_, value)| value.clone());
    let (kind, text) = match value("sentence").zip(value("sentence.zh")) {
        Some((en, zh)) => (ActivityKind::Refused, BilingualText { en, zh }),
        None => (ActivityKind::Failed, failure(&value("cause").unwrap_or_default())),
    };
    let kind = if reason.is_some() { ActivityKind::Overridden } else { kind };
    let entry = ActivityEntry { reason, ..ActivityEntry::new(node.clock().now().0, kind, member.0, text) };
    let (key, is_override) = (ContractKey::Ledger(contract), entry.reason.is_some());
    record(tx, key, &entry, if is_override { 0 } else { HOUR_MS })?;
    if is_override {
        let title = BilingualText { en: value("name").unwrap_or_default(), zh: value("name.zh").unwrap_or_default() };
        raise_alert(tx, member, key, &title, &entry)?;
    }
    Ok(())
}

/// Notes for the running request whether a contract quarantined items of the event at `position`.
pub(crate) fn note_quarantines(node: &Node, kind: EventKind, position: LeafIndex) -> Result {
    if TRIGGERS.contains(&kind)
        && LedgerIndex::new(&node.view()).runs_at(position)?.iter().any(LoggedRun::has_quarantined)
    {
        details::note_quarantine();
    }
    Ok(())
}

/// Describes a contract's failure.
pub fn failure(cause: &str) -> BilingualText {
    BilingualText::new(|language| phrase("contract.failed", &[("cause", &cause)], language))
}

/// Entries by member, contract, time and digest.
const ENTRIES: Table<(MemberId, Terminated, u64, [u8; 8]), Json<ActivityEntry>> = Table::new("contract-activity");

/// The time of the newest entry with each digest.
const SEEN: Table<(MemberId, Terminated, [u8; 8]), u64> = Table::new("contract-activity-seen");

const HOUR_MS: u64 = 3_600_000;
