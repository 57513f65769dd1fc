//! Raises alerts for contracts' runs on the ledger.
//!
//! The sender's staff hear of alerts, quarantines and overrides. Regulators hear of alerts that are meant for them, and
//! of every skipped contract, because a skipped contract cannot alert them itself.

use super::{ContractKey, activity};
use crate::automation::contracts::types::{ActivityEntry, ActivityKind};
use medproof_basics::{db::Transaction, error::Result};
use medproof_core::log::LeafIndex;
use medproof_ledger::{
    contracts,
    genesis_file::Role,
    index::{LedgerIndex, LoggedRun},
    node::Node,
};
use medproof_platform::{
    contract_log::raise_alert,
    history,
    projection::{Cursor, Projection},
};
use medproof_rules::contract::{ContractLeaves, NoticeKind};

/// The projection from contracts' runs to alerts.
pub struct ContractAlerts<'a>(pub &'a Node);

impl Projection for ContractAlerts<'_> {
    fn cursor(&self) -> Cursor {
        Cursor::new("contract-alert-cursor", "contract-alerts")
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        history::events_with_runs(index, first, limit)
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        index.runs_at(LeafIndex(position))?.iter().try_for_each(|run| raise_for_run(tx, self.0, *index, run))
    }
}

fn raise_for_run(tx: &Transaction<'_>, node: &Node, mut index: LedgerIndex<'_>, logged: &LoggedRun) -> Result {
    let (run, entries) = (&logged.run, activity::of_run(index, logged)?);
    let manifest = index.contract(run.contract)?.and_then(|leaf| contracts::manifest(index, &leaf.code));
    let title = manifest.map(|manifest| manifest.title).unwrap_or_default();
    for member in node.author().members() {
        let is_regulator = node.roles(member).is_ok_and(|roles| roles.contains(&Role::Regulator));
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
                let entry = ActivityEntry { reason, ..entry.clone() };
                raise_alert(tx, member, ContractKey::Ledger(run.contract), &title, &entry)?;
            }
        }
    }
    Ok(())
}
