//! The record of what contracts did. Runs on accepted events are in the ledger's index; the rest is in this node's rows.

use super::ContractKey;
use crate::automation::contracts::types::{ActivityEntry, ActivityKind, BilingualText, ContractActivity};
use medproof_basics::{error::Result, phrases::phrase};
use medproof_core::identity::MemberId;
use medproof_ledger::{
    contracts,
    index::{LedgerIndex, LoggedRun},
    node::Node,
};
use medproof_platform::{
    api::{page::Page, problem::Problem},
    contract_log,
    history::block_time,
};
use medproof_rules::contract::{ContractLeaves, NoticeKind};

/// Lists a contract's activity: all of it on the ledger, and that of `member` on this node.
pub fn list(
    node: &Node,
    member: MemberId,
    key: ContractKey,
    page: Page,
) -> std::result::Result<ContractActivity, Problem> {
    super::show(node, member, key)?;
    let key = match key {
        ContractKey::Node(number) => super::node::activity_key(node, member, number)?,
        ContractKey::Ledger(_) => key,
    };
    let limit = page.end().saturating_add(1);
    let mut entries = contract_log::newest(&node.view(), member, key, limit)?;
    if let ContractKey::Ledger(contract) = key {
        let view = node.view();
        let index = LedgerIndex::new(&view);
        for run in index.runs_of(contract, limit)? {
            entries.extend(of_run(index, &run)?);
        }
    }
    entries.sort_by_key(|entry| std::cmp::Reverse(entry.time_ms));
    Ok(ContractActivity { has_more: entries.len() > page.end(), entries: page.of(entries).collect() })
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
