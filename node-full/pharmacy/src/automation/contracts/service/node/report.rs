//! The activity entries and alerts of node contracts.

use super::store::{NodeContract, Proposal};
use crate::automation::contracts::{
    service::{ContractKey, code},
    types::{ActivityEntry, ActivityKind, BilingualText},
};
use medproof_basics::{db::Transaction, error::Result, phrases::phrase};
use medproof_core::hash::Digest;
use medproof_ledger::node::Node;
use medproof_platform::{api::problem::Problem, contract_log};
use serde_json::Value;

/// Creates an entry with the current time.
pub(super) fn entry(node: &Node, contract: &NodeContract, kind: ActivityKind, text: BilingualText) -> ActivityEntry {
    ActivityEntry::new(node.clock().now().0, kind, contract.member, text)
}

/// Stores an entry, with an alert if staff must act. A note, alert or failure that comes back within a day is not stored
/// again.
pub(super) fn record(node: &Node, tx: &Transaction<'_>, contract: &NodeContract, entry: &ActivityEntry) -> Result {
    let is_alert = matches!(entry.kind, ActivityKind::Alert | ActivityKind::Failed);
    let quiet_ms = if is_alert || entry.kind == ActivityKind::Note { DAY_MS } else { 0 };
    if contract_log::record(tx, ContractKey::Node(contract.series), entry, quiet_ms)? && is_alert {
        contract_log::raise_alert(tx, contract.member(), contract.key(), &title(node, contract), entry)?;
    }
    Ok(())
}

/// Withdraws a proposal and frees its key. `cause` is the key of the phrase that says why.
pub(super) fn withdraw(
    node: &Node,
    tx: &Transaction<'_>,
    contract: &NodeContract,
    proposal: &Proposal,
    cause: &str,
) -> Result {
    let text = BilingualText::new(|language| phrase(cause, &[("action", &proposal.text.get(language))], language));
    let entry = entry(node, contract, ActivityKind::Note, text);
    contract_log::record(tx, ContractKey::Node(contract.series), &entry, 0)?;
    proposal.remove(tx, contract.member())?;
    proposal.set_key_used(tx, contract.member(), false)
}

/// Describes an action that the node or the ledger rejects.
pub(super) fn rejection(action: &BilingualText, problem: &Problem) -> BilingualText {
    BilingualText::new(|language| {
        let item = problem.to_item(language);
        let parts = ["title", "detail"].into_iter().filter_map(|name| item.get(name).and_then(Value::as_str));
        let cause = parts.collect::<Vec<_>>().join(" — ");
        phrase("contract.rejected", &[("action", &action.get(language)), ("cause", &cause)], language)
    })
}

pub(super) fn title(node: &Node, contract: &NodeContract) -> BilingualText {
    let program = code::program(node, contract.member(), &Digest(contract.code)).ok();
    program.and_then(|program| Some(program.manifest().ok()?.title.clone())).unwrap_or_default()
}

const DAY_MS: u64 = 86_400_000;
