//! Stock that had already left when a temperature log showed it to be spoiled. It must not come back as usable stock.

use crate::domain::medicines::service::own::BatchKey;
use medproof_basics::{
    db::{Readable, Table, Transaction},
    error::Result,
};
use medproof_core::{
    identity::{MemberId, PackId},
    leaf::{Leaf, State},
};
use medproof_ledger::index::LedgerIndex;
use medproof_rules::body::number;
use std::ops::RangeInclusive;

/// Marks the counted units of a batch that were dispensed in a period, in Unix ms.
pub(crate) fn mark_units(tx: &Transaction<'_>, batch: BatchKey, period: RangeInclusive<u64>) -> Result {
    UNITS.insert(tx, &(batch, *period.end(), *period.start()), &())
}

/// Returns true if the counted units that were dispensed at `time_ms` are marked.
pub(crate) fn has_units(rows: &impl Readable, batch: &BatchKey, time_ms: u64) -> Result<bool> {
    let mut later = UNITS.under(rows, batch).from(&(batch.clone(), time_ms)).keys();
    Ok(later.find(|key| key.as_ref().map_or(true, |(_, _, start)| *start <= time_ms)).transpose()?.is_some())
}

/// Gives the marks of a batch to the one that its units really are of. Returns true if it has any.
pub(crate) fn copy_units(tx: &Transaction<'_>, wrong: &BatchKey, right: &BatchKey) -> Result<bool> {
    let marks = UNITS.under(tx, wrong).keys().collect::<Result<Vec<_>>>()?;
    marks.iter().try_for_each(|(_, end, start)| mark_units(tx, right.clone(), *start..=*end))?;
    Ok(!marks.is_empty())
}

/// Marks a pack until its next release.
pub(crate) fn mark_pack(tx: &Transaction<'_>, index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> Result {
    PACKS.insert(tx, &(member, pack.clone()), &index.view().log_size().0)
}

/// Returns true if a marked pack is back, and the ledger shows no hold for it.
pub(crate) fn needs_quarantine(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> Result<bool> {
    if !has_pack(index, member, pack)? {
        return Ok(false);
    }
    let Some(Leaf::Pack(leaf)) = index.leaf(&index.paths().pack(pack))? else { return Ok(false) };
    Ok(matches!(leaf.state.known(), Some(State::Active | State::PartlyDispensed)))
}

/// Returns true if a pack is marked, and has not been released since.
pub(crate) fn has_pack(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> Result<bool> {
    let Some(since) = PACKS.get(index.view(), &(member, pack.clone()))? else { return Ok(false) };
    let steps = index.custody(&index.paths().pack(pack))?;
    Ok(!steps.iter().any(|(at, step)| at.0 >= since && step.entry().kind == number::RELEASE))
}

/// The end and the start of each marked period.
const UNITS: Table<(BatchKey, u64, u64), ()> = Table::new("spoiled-units");
/// The size of the log when each pack was marked.
const PACKS: Table<(MemberId, PackId), u64> = Table::new("spoiled-pack");
