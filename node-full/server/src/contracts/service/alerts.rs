//! Raises alerts for contracts' runs on the ledger.
//!
//! The sender's staff hear of alerts, quarantines and overrides. Regulators hear of alerts that are meant for them, and
//! of every skipped contract, because a skipped contract cannot alert them itself.

use super::{ContractKey, activity};
use crate::{
    contracts::types::{ActivityEntry, ActivityKind, BilingualText},
    services::Services,
};
use medproof_basics::{alert::Alert, code::Code, error::Result, rows::RowChange};
use medproof_core::{header::UnixMillis, identity::MemberId, log::LeafIndex};
use medproof_ledger::{
    contracts,
    genesis_file::Role,
    index::{LedgerIndex, LoggedRun},
};
use medproof_rules::contract::{ContractLeaves, NoticeKind};
use serde_json::json;

/// Raises the alerts of all runs that it has not seen yet.
pub(crate) fn catch_up(services: &Services) -> Result {
    let view = services.node.view();
    let index = LedgerIndex::new(&view);
    loop {
        let next =
            services.rows.get(CURSOR, &[])?.and_then(|value| value.try_into().ok()).map_or(0, u64::from_be_bytes);
        let runs = index.runs_since(LeafIndex(next), BATCH_SIZE)?;
        let Some(last) = runs.last() else { return Ok(()) };
        let value = Some((last.index.0 + 1).to_be_bytes().to_vec());
        let mut changes = vec![RowChange { table: CURSOR, key: Vec::new(), value }];
        for run in &runs {
            changes.extend(of_run(services, index, run)?);
        }
        services.rows.put(changes)?;
    }
}

/// Returns the rows of an alert for `recipient` about a contract's activity.
pub(super) fn changes(
    recipient: MemberId,
    key: ContractKey,
    title: &BilingualText,
    entry: &ActivityEntry,
) -> Result<Vec<RowChange>> {
    let code = if entry.reason.is_some() { Code::NodeContractOverride } else { Code::NodeContractAlert };
    let details = json!({ "contract": key.to_string(), "title": title, "activity": entry });
    Alert::new("contract", code.as_str(), UnixMillis(entry.time_ms), details)?.for_member(recipient).changes()
}

fn of_run(services: &Services, mut index: LedgerIndex<'_>, logged: &LoggedRun) -> Result<Vec<RowChange>> {
    let (run, entries) = (&logged.run, activity::of_run(index, logged)?);
    let manifest = index.contract(run.contract)?.and_then(|leaf| contracts::manifest(index, &leaf.code));
    let (title, mut rows) = (manifest.map(|manifest| manifest.title).unwrap_or_default(), Vec::new());
    for member in services.node.author().members() {
        let is_regulator = services.node.roles(member).is_ok_and(|roles| roles.contains(&Role::Regulator));
        let notices = run.notices.iter().map(|notice| Some(notice.kind)).chain([None]);
        for (entry, notice) in entries.iter().zip(notices) {
            let is_recipient = match notice {
                Some(NoticeKind::Note) => false,
                Some(NoticeKind::Alert | NoticeKind::Quarantine) => member == logged.sender,
                // A sender that is a regulator itself already hears of the override.
                Some(NoticeKind::RegulatorAlert) => is_regulator && (member != logged.sender || run.refusal.is_none()),
                None => member == logged.sender || (is_regulator && run.refusal.is_none()),
            };
            if is_recipient {
                let reason = entries
                    .last()
                    .filter(|last| last.kind == ActivityKind::Overridden)
                    .and_then(|last| last.reason.clone());
                let reason = reason.filter(|_| matches!(notice, None | Some(NoticeKind::RegulatorAlert)));
                rows.extend(changes(
                    member,
                    ContractKey::Ledger(run.contract),
                    &title,
                    &ActivityEntry { reason, ..entry.clone() },
                )?);
            }
        }
    }
    Ok(rows)
}

/// The table with the log index of the first event whose runs have raised no alerts yet.
const CURSOR: &str = "contract-alert-cursor";
const BATCH_SIZE: usize = 256;
