//! Public timelines of packs and units. They show each event's kind, day and role, but never the member.

use super::proofs::{GuessQuota, count_guessable};
use crate::queries::public::types::proof::{PublicLogEntry, Timeline, TimelineStep, UnitCustodySnapshot};
use medproof_basics::{clock, error::NodeError, keyring::to_hex};
use medproof_core::{custody::CustodyStep, encoding::WireFormat, event::LogEntry, log::LeafIndex};
use medproof_ledger::{bundles, chain::tip, index::LedgerIndex, node::Node, proofs};
use medproof_platform::api::problem::Problem;
use medproof_rules::Rule;
use medproof_store::StoreView;

/// Returns the custody chain of a scanned pack or unit, oldest step first.
pub fn of_scan(node: &Node, code: &str, quota: GuessQuota<'_>) -> Result<Timeline, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let keys = proofs::keys_for_scan(code)?;
    count_guessable(&index, keys.iter(), quota)?;
    let path = bundles::item_path(&index, &keys)?.ok_or_else(|| Problem::new(Rule::PackAbsent))?;
    let steps: Result<_, Problem> =
        index.custody(&path)?.iter().map(|(place, step)| step_view(&view, *place, step)).collect();
    Ok(Timeline { height: tip(&view)?.height().0, path: to_hex(path.as_bytes()), steps: steps? })
}

/// Converts a log entry to its JSON form.
pub fn entry_view(entry: &LogEntry) -> PublicLogEntry {
    PublicLogEntry {
        kind: entry.kind.0,
        name: medproof_rules::kind::find(entry.kind).map_or("other", |kind| kind.name).to_owned(),
        day: clock::format_day(entry.day),
        role: entry.role.0,
    }
}

fn step_view(view: &StoreView, log_index: LeafIndex, step: &CustodyStep) -> Result<TimelineStep, Problem> {
    let entry = step.entry();
    let height = view.height_of(log_index).map_err(NodeError::from)?;
    let unit = match step {
        CustodyStep::Unit(path, unit, _) => {
            Some(UnitCustodySnapshot { path: to_hex(path.as_bytes()), events: unit.events, hash: to_hex(&unit.hash.0) })
        }
        _ => None,
    };
    Ok(TimelineStep {
        entry_view: entry_view(entry),
        index: log_index.0,
        height: height.map(|height| height.0),
        entry: to_hex(&entry.to_wire()),
        unit,
    })
}
