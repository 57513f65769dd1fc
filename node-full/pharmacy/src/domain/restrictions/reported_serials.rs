//! Serials that a member has reported as suspect.
//!
//! A report changes no state on the ledger, so the pack can travel on. Each member that meets it is warned, until that
//! member has closed its own alert or the reporter has released the pack.

use medproof_basics::{
    alert::{Alert, AlertOutcomeKind},
    db::{Readable, Table, Transaction},
    error::Result,
};
use medproof_core::{
    identity::{MemberId, PackId},
    log::LeafIndex,
};
use medproof_ledger::{index::LedgerIndex, items::ItemReference};
use medproof_rules::body::number;

/// Stores the report at `position`, whomever it concerns.
pub(crate) fn note_report(tx: &Transaction<'_>, pack: &PackId, position: LeafIndex, reporter: MemberId) -> Result {
    REPORTS.insert(tx, &(pack.clone(), position), &reporter)
}

/// Notes that an alert has a report about a pack: another member's, or the member's own about a copy.
pub(crate) fn note_alert(tx: &Transaction<'_>, member: MemberId, pack: &PackId, alert: &str) -> Result {
    ALERTS.insert(tx, &(member, pack.clone(), alert.to_owned()), &())
}

/// Returns true if the ledger has any report.
pub(crate) fn has_any(rows: &impl Readable) -> Result<bool> {
    Ok(REPORTS.all(rows).first()?.is_some())
}

/// Returns true if a pack, or any pack in a case, has a report that the member has not decided on.
pub(crate) fn is_reported(index: &LedgerIndex<'_>, member: MemberId, item: &ItemReference) -> Result<bool> {
    let rows = index.view();
    if !has_any(rows)? && ALERTS.under(rows, &member).first()?.is_none() {
        return Ok(false);
    }
    let packs = match item {
        ItemReference::Pack(pack) => vec![index.canonical_pack(pack)?.unwrap_or_else(|| pack.clone())],
        ItemReference::Unit(sscc) => index.unit(*sscc)?.map_or(Ok(Vec::new()), |unit| index.packs_in(unit))?,
    };
    let is_open = |it: &Alert| it.outcome.as_ref().is_none_or(|it| it.what == AlertOutcomeKind::UnderInvestigation);
    for pack in &packs {
        if alerts(rows, member, pack)?.iter().any(is_open) || !unseen(rows, index, member, pack)?.is_empty() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Lists the other members' reports on a pack for which the member has no alert, each with its reporter.
pub(crate) fn unseen(
    rows: &impl Readable,
    index: &LedgerIndex<'_>,
    member: MemberId,
    pack: &PackId,
) -> Result<Vec<(LeafIndex, MemberId)>> {
    let mut found = Vec::new();
    for row in REPORTS.under(rows, pack) {
        let ((_, position), reporter) = row?;
        let is_seen = alerts(rows, member, pack)?.iter().any(|it| report_of(it) == Some(position));
        if reporter != member && !is_seen && !is_released(index, pack, (position, reporter))? {
            found.push((position, reporter));
        }
    }
    Ok(found)
}

/// Returns the log index of the report that an alert has come from.
pub(crate) fn report_of(alert: &Alert) -> Option<LeafIndex> {
    alert.details.get("index")?.as_u64().map(LeafIndex)
}

fn alerts(rows: &impl Readable, member: MemberId, pack: &PackId) -> Result<Vec<Alert>> {
    ALERTS
        .under(rows, &(member, pack.clone()))
        .keys()
        .map(|key| Alert::load(rows, &key?.2))
        .filter_map(Result::transpose)
        .collect()
}

/// Returns true if the reporter has released the pack from quarantine since its report.
fn is_released(index: &LedgerIndex<'_>, pack: &PackId, (position, reporter): (LeafIndex, MemberId)) -> Result<bool> {
    for (at, step) in index.custody(&index.paths().pack(pack))? {
        if at > position && step.entry().kind == number::RELEASE && index.sender(number::RELEASE, at)? == reporter {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The reporter of each report on the ledger, by pack and log index.
const REPORTS: Table<(PackId, LeafIndex), MemberId> = Table::new("box-report");
/// The IDs of each member's alerts about reported packs.
const ALERTS: Table<(MemberId, PackId, String), ()> = Table::new("box-reported");
