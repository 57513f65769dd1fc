//! Remembers what a member has learned about single boxes, whether or not the ledger has them.

use crate::domain::pack_history::has_loose_returns;
use medproof_basics::{
    db::{Table, Transaction},
    error::Result,
};
use medproof_core::{
    coverage::serial_key,
    identity::{Lot, MemberId, PackId, ProductCode, Serial},
    leaf::{Leaf, State},
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::problem::Problem;
use medproof_rules::{Rule, body::number};

/// Stores the batch that staff have scanned a counted box with.
pub(crate) fn remember(tx: &Transaction<'_>, member: MemberId, pack: &PackId, lot: &Lot) -> Result {
    BATCHES.insert(tx, &(member, pack.clone()), lot)
}

/// Gives the remembered boxes of a medicine's batch another one, or forgets them.
pub(crate) fn rename(
    tx: &Transaction<'_>,
    member: MemberId,
    (codes, wrong): (&[ProductCode], &Lot),
    right: Option<&Lot>,
) -> Result {
    let is_meant = |((_, pack), lot): &((MemberId, PackId), Lot)| lot.is_same(wrong) && codes.contains(&pack.product);
    let rows = BATCHES.under(tx, &member).filter(|row| row.as_ref().map_or(true, is_meant));
    rows.collect::<Result<Vec<_>>>()?.iter().try_for_each(|(key, _)| BATCHES.set(tx, key, right))
}

/// Returns a box's batch on the ledger, or else the one that it was scanned with.
pub(crate) fn batch(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> Result<Option<Lot>> {
    recorded_batch(index, pack)?.map_or_else(|| BATCHES.get(index.view(), &(member, pack.clone())), |lot| Ok(Some(lot)))
}

/// Returns the batch of a pack that is on the ledger, unless its record was taken back as a mistake.
pub(super) fn recorded_batch(index: &LedgerIndex<'_>, pack: &PackId) -> Result<Option<Lot>> {
    match index.leaf(&index.paths().pack(pack))? {
        Some(Leaf::Pack(leaf)) if !leaf.is_taken_back() => Ok(index.lot_of(pack)?.map(|leaf| leaf.lot)),
        _ => Ok(None),
    }
}

/// Builds the refusal of a box that was scanned with another batch before.
pub(crate) fn other_batch(known: &Lot, stated: &Lot) -> Problem {
    let problem = Problem::new(Rule::LotMismatch).with("lot_ledger", known.as_str()).with("lot_pack", stated.as_str());
    problem.because("invalid.box-batch").advise("advice.box-batch")
}

/// Blocks a box for an alert, from the log position `since`. `None` ends that.
pub(crate) fn set_suspect(
    tx: &Transaction<'_>,
    (member, pack): (MemberId, &PackId),
    alert: &str,
    since: Option<u64>,
) -> Result {
    SUSPECTS.set(tx, &(member, suspect_key(pack), alert.to_owned()), since.as_ref())
}

/// Returns true if an alert has blocked any of the member's boxes.
pub(crate) fn has_suspects(index: &LedgerIndex<'_>, member: MemberId) -> Result<bool> {
    Ok(SUSPECTS.under(index.view(), &member).first()?.is_some())
}

/// Returns true if an alert blocks a box. Releasing its quarantine on the ledger clears it.
pub(crate) fn is_under_suspicion(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> Result<bool> {
    let marks = SUSPECTS.under(index.view(), &(member, suspect_key(pack))).values().collect::<Result<Vec<_>>>()?;
    let Some(since) = marks.into_iter().max() else { return Ok(false) };
    let path = index.paths().pack(pack);
    Ok(index.leaf(&path)?.is_none()
        || !index.custody(&path)?.iter().any(|(at, step)| at.0 >= since && step.entry().kind == number::RELEASE))
}

/// Returns true for a box under suspicion that the ledger would let pass.
pub(crate) fn is_suspect(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> Result<bool> {
    if !is_under_suspicion(index, member, pack)? {
        return Ok(false);
    }
    let Some(Leaf::Pack(leaf)) = index.leaf(&index.paths().pack(pack))? else { return Ok(true) };
    let is_usable = match leaf.state.known() {
        Some(State::Dispensed) => has_loose_returns(index.view(), pack)?,
        state => matches!(state, Some(State::Active | State::PartlyDispensed)),
    };
    Ok(leaf.is_taken_back() || leaf.is_returned_outside() || is_usable)
}

/// Folds the serial, which staff may have typed from a letter.
fn suspect_key(pack: &PackId) -> PackId {
    let serial = Serial::new(&serial_key(&pack.serial)).unwrap_or_else(|_| pack.serial.clone());
    PackId { product: pack.product.clone(), serial }
}

const BATCHES: Table<(MemberId, PackId), Lot> = Table::new("box-batch");
/// The log size at which each alert blocked a box.
const SUSPECTS: Table<(MemberId, PackId, String), u64> = Table::new("box-suspect");
