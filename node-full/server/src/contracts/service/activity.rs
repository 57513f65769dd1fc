//! The record of what contracts did. Runs on accepted events are in the ledger's index; the rest is in this node's rows.
//!
//! | table | key | value |
//! |---|---|---|
//! | `contract-activity` | member u32 ‖ contract ‖ 0 ‖ time u64 ‖ digest 8 | [`ActivityEntry`] as JSON |
//! | `contract-activity-seen` | member u32 ‖ contract ‖ 0 ‖ digest 8 | the time of the last such entry |

use super::ContractKey;
use crate::{
    api::{page::Page, problem::Problem},
    audit::service::details,
    contracts::types::{ActivityEntry, ActivityKind, BilingualText, ContractActivity},
    inventory::service::history::block_time,
    services::Services,
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    phrases::phrase,
    rows::{RowChange, RowStore},
};
use medproof_core::{event::EventKind, hash::sha256, identity::MemberId, log::LeafIndex};
use medproof_ledger::{
    contracts,
    index::{LedgerIndex, LoggedRun},
};
use medproof_rules::contract::{ContractLeaves, NoticeKind, TRIGGERS};
use serde_json::json;

/// Lists a contract's activity: all of it on the ledger, and that of `member` on this node.
pub(crate) fn list(
    services: &Services,
    member: MemberId,
    key: ContractKey,
    page: Page,
) -> std::result::Result<ContractActivity, Problem> {
    super::show(services, member, key)?;
    let key = match key {
        ContractKey::Node(number) => super::node::activity_key(services, member, number)?,
        ContractKey::Ledger(_) => key,
    };
    let (prefix, limit, mut entries) = (prefix(member, key), page.end().saturating_add(1), Vec::new());
    let end = [&prefix[..], &[u8::MAX]].concat();
    for (_, value) in
        services.rows.last(TABLE, Some(&end), limit)?.iter().take_while(|(key, _)| key.starts_with(&prefix))
    {
        entries.push(
            serde_json::from_slice::<ActivityEntry>(value)
                .map_err(|cause| NodeError::new(Code::NodeStore).caused_by(cause))?,
        );
    }
    if let ContractKey::Ledger(contract) = key {
        let view = services.node.view();
        let index = LedgerIndex::new(&view);
        for run in index.runs_of(contract, limit)? {
            entries.extend(of_run(index, &run)?);
        }
    }
    entries.sort_by_key(|entry| std::cmp::Reverse(entry.time_ms));
    Ok(ContractActivity { has_more: entries.len() > page.end(), entries: page.of(entries).collect() })
}

/// Returns the rows that store an entry, or none if the same entry was stored within the last `quiet_ms`.
pub(super) fn changes(
    rows: &dyn RowStore,
    key: ContractKey,
    entry: &ActivityEntry,
    quiet_ms: u64,
) -> Result<Vec<RowChange>> {
    let (prefix, time) = (prefix(MemberId(entry.member), key), entry.time_ms.to_be_bytes());
    let digest = sha256(json!(ActivityEntry { time_ms: 0, ..entry.clone() }).to_string().as_bytes());
    let digest = digest.0.first_chunk::<8>().copied().unwrap_or_default();
    let seen_key = [&prefix[..], &digest].concat();
    let seen_ms = rows.get(SEEN, &seen_key)?.and_then(|value| value.try_into().ok()).map(u64::from_be_bytes);
    if seen_ms.is_some_and(|seen_ms| entry.time_ms < seen_ms.saturating_add(quiet_ms)) {
        return Ok(Vec::new());
    }
    Ok(vec![
        RowChange {
            table: TABLE,
            key: [&prefix[..], &time, &digest].concat(),
            value: Some(json!(entry).to_string().into()),
        },
        RowChange { table: SEEN, key: seen_key, value: Some(time.to_vec()) },
    ])
}

/// Records `error` if it is a ledger contract's refusal or failure, which reaches no block. With a `reason`, records
/// that a person overrode it for goods that are not on the ledger, and raises an alert.
pub(crate) fn record_refusal(
    services: &Services,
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
    let entry = ActivityEntry { reason, ..ActivityEntry::new(services.node.clock().now().0, kind, member.0, text) };
    let (key, is_override) = (ContractKey::Ledger(contract), entry.reason.is_some());
    let mut changes = changes(&*services.rows, key, &entry, if is_override { 0 } else { HOUR_MS })?;
    if is_override {
        let title = BilingualText { en: value("name").unwrap_or_default(), zh: value("name.zh").unwrap_or_default() };
        changes.extend(super::alerts::changes(member, key, &title, &entry)?);
    }
    if changes.is_empty() { Ok(()) } else { services.rows.put(changes) }
}

/// Notes for the running request whether a contract quarantined items of the event at `position`.
pub(crate) fn note_quarantines(services: &Services, kind: EventKind, position: LeafIndex) -> Result {
    if TRIGGERS.contains(&kind)
        && LedgerIndex::new(&services.node.view()).runs_at(position)?.iter().any(LoggedRun::has_quarantined)
    {
        details::note_quarantine();
    }
    Ok(())
}

/// Describes a contract's failure.
pub(super) fn failure(cause: &str) -> BilingualText {
    BilingualText::new(|language| phrase("contract.failed", &[("cause", &cause)], language))
}

/// Returns the kind of entry for a notice.
pub(super) const fn kind_of(notice: NoticeKind) -> ActivityKind {
    match notice {
        NoticeKind::Note => ActivityKind::Note,
        NoticeKind::Alert | NoticeKind::RegulatorAlert => ActivityKind::Alert,
        NoticeKind::Quarantine => ActivityKind::Quarantined,
    }
}

/// Converts a run to entries: one for each notice, then one for an override.
pub(super) fn of_run(mut index: LedgerIndex<'_>, logged: &LoggedRun) -> Result<Vec<ActivityEntry>> {
    let (run, time_ms) = (&logged.run, block_time(&index, logged.index)?.0);
    let manifest = index.contract(run.contract)?.and_then(|leaf| contracts::manifest(index, &leaf.code));
    let sentence = |message| contracts::sentence(index, manifest.as_ref(), message);
    let entry = |kind, text| ActivityEntry {
        event_index: Some(logged.index.0),
        ..ActivityEntry::new(time_ms, kind, logged.sender.0, text)
    };
    let mut entries: Vec<_> = run.notices.iter().map(|it| entry(kind_of(it.kind), sentence(&it.message))).collect();
    if let Some(reason) = &run.override_reason {
        let skipped = || BilingualText::new(|language| phrase("contract.skipped", &[], language));
        let text = run.refusal.as_ref().map_or_else(skipped, sentence);
        let reason = Some(medproof_basics::text::printable_name(reason));
        entries.push(ActivityEntry { reason, ..entry(ActivityKind::Overridden, text) });
    }
    Ok(entries)
}

fn prefix(member: MemberId, key: ContractKey) -> Vec<u8> {
    [&member.0.to_be_bytes()[..], key.to_string().as_bytes(), &[0]].concat()
}

const TABLE: &str = "contract-activity";
const SEEN: &str = "contract-activity-seen";
const HOUR_MS: u64 = 3_600_000;
