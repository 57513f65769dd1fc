//! Boxes that a patient has brought back and a pharmacist has released.
//!
//! The ledger keeps such a pack as dispensed, and its units are counted stock. Its code names that stock for as many units
//! as were released, so a copy of the code is still caught. So is that of a box which was dispensed without going on the ledger.

use super::{batch::Batch, dispensing::Dispensing};
use crate::domain::{
    medicines::{service::own, types::quantity::PackContents},
    restrictions::stock_holds::{self, StoredHold},
};
use medproof_basics::{
    db::{Readable, Table, Transaction},
    error::Result,
};
use medproof_core::{
    hash::Digest,
    identity::{Lot, MemberId, PackId, ProductCode},
    leaf::{Leaf, State},
};
use medproof_ledger::index::LedgerIndex;
use medproof_rules::body::SiteId;

/// Notes the units of a hold that is being released, if they came back in a box.
pub(super) fn release(
    tx: &Transaction<'_>,
    index: &LedgerIndex<'_>,
    (member, product): (MemberId, &ProductCode),
    hold: &StoredHold,
) -> Result {
    let pack = hold.held_box().filter(|_| hold.returned_box.is_some());
    let (Some(pack), Some(part), Some(Ok(lot))) = (pack, hold.part, hold.lot.as_deref().map(Lot::new)) else {
        return Ok(());
    };
    let units = part.units(own::batch_contents(tx, index, &(member, product.clone(), lot.clone()))?.size());
    MOVED.remove(tx, &(member, pack.clone()))?;
    add(tx, &(member, pack), (product, lot), units.cast_signed())
}

/// Notes that units of a box have been written off or sent away, so that its code names no others. Released ones go first.
/// The code of a box that is not on the ledger may only name the batch of whole packs, so only `is_loose` units are its own.
pub(super) fn remove(tx: &Transaction<'_>, key: &(MemberId, PackId), mut units: u64, is_loose: bool) -> Result {
    if let Some((product, lot, released)) = RELEASED.get(tx, key)? {
        RELEASED.insert(tx, key, &(product, lot, released.saturating_sub(units)))?;
        units = units.saturating_sub(released);
    }
    if is_loose && !dispensings(tx, key)?.is_empty() {
        TAKEN.insert(tx, key, &(TAKEN.get(tx, key)?.unwrap_or(0) + units))?;
    }
    Ok(())
}

/// Notes the box whose units the entry `number` has removed: that of its `hold`, or else a released one that was `scanned`.
pub(super) fn note_removal(
    tx: &Transaction<'_>,
    (member, number): (MemberId, u64),
    hold: Option<&StoredHold>,
    scanned: Option<&PackId>,
) -> Result {
    let is_released = scanned.map_or(Ok(false), |pack| RELEASED.contains(tx, &(member, pack.clone())))?;
    let held = hold.filter(|it| it.returned_box.is_some()).and_then(StoredHold::held_box);
    held.as_ref().or(scanned.filter(|_| is_released)).map_or(Ok(()), |pack| REMOVED.insert(tx, &(member, number), pack))
}

/// Notes the location of a box that has been released, or dispensed from, when its code is scanned there.
pub(crate) fn note_move(tx: &Transaction<'_>, key: &(MemberId, PackId), site: SiteId) -> Result {
    let is_tracked = RELEASED.contains(tx, key)? || DISPENSINGS.under(tx, key).first()?.is_some();
    if is_tracked { MOVED.insert(tx, key, &site) } else { Ok(()) }
}

/// Changes the number of counted units that are in a box.
pub(crate) fn add(
    tx: &Transaction<'_>,
    key: &(MemberId, PackId),
    (product, lot): (&ProductCode, Lot),
    units: i64,
) -> Result {
    let earlier = RELEASED.get(tx, key)?.map_or(0, |(.., units)| units);
    RELEASED.insert(tx, key, &(product.clone(), lot, earlier.saturating_add_signed(units)))
}

/// Returns the batch of a released box and its remaining units, if it has any apart from those of `request`.
pub(crate) fn available(
    index: &LedgerIndex<'_>,
    member: MemberId,
    pack: &PackId,
    request: Option<&Digest>,
) -> Result<Option<(Batch, u64)>> {
    let key = (member, pack.clone());
    let Some((product, lot, mut units)) = RELEASED.get(index.view(), &key)? else { return Ok(None) };
    let contents = own::batch_contents(index.view(), index, &(member, product.clone(), lot.clone()))?;
    units = units.saturating_sub(dispensed(index.view(), &key, contents, request)?);
    let is_empty = matches!(index.leaf(&index.paths().pack(pack))?, Some(Leaf::Pack(leaf)) if leaf.state == State::Dispensed.into());
    Ok(Batch::find(index, &product, &lot).ok().filter(|_| is_empty && units > 0).map(|batch| (batch, units)))
}

/// Returns true if a box has counted units in it, on hold or released.
pub(crate) fn has_units(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> Result<bool> {
    Ok(available(index, member, pack, None)?.is_some()
        || !stock_holds::on_returned_box(index, member, pack)?.is_empty())
}

/// Sums the counted units that were dispensed under a box's code, apart from those of `request`.
pub(crate) fn dispensed(
    rows: &impl Readable,
    key: &(MemberId, PackId),
    contents: PackContents,
    request: Option<&Digest>,
) -> Result<u64> {
    let others = dispensings(rows, key)?.into_iter().filter(|it| request != Some(&Digest(it.id)));
    Ok(others.map(|given| u64::from(given.amount) * given.factor(contents)).sum())
}

/// Like [`dispensed`], with the units that were removed, and without those that have come back and been released.
pub(crate) fn used_up(
    rows: &impl Readable,
    key: &(MemberId, PackId),
    contents: PackContents,
    request: &Digest,
) -> Result<u64> {
    let released = RELEASED.get(rows, key)?.map_or(0, |(.., units)| units);
    let given = dispensed(rows, key, contents, Some(request))?;
    let taken = if given > 0 { TAKEN.get(rows, key)?.unwrap_or(0) } else { 0 };
    Ok((given + taken).saturating_sub(released))
}

/// Lists the counted dispensings under a box's code, without mistakes.
pub(crate) fn dispensings(rows: &impl Readable, key: &(MemberId, PackId)) -> Result<Vec<Dispensing>> {
    let mut found = Vec::new();
    for row in DISPENSINGS.under(rows, key).keys() {
        found.extend(Dispensing::find(rows, key.0, &row?.2)?.filter(|it| !it.is_mistake));
    }
    Ok(found)
}

/// Notes that a request dispenses from the box. It counts once the dispensing is booked.
pub(crate) fn reserve(tx: &Transaction<'_>, member: MemberId, pack: &PackId, request: Digest) -> Result {
    BOXES.insert(tx, &(member, request), pack)?;
    note_dispensing(tx, &(member, pack.clone()), request)
}

/// Like [`reserve`], for a box that is not on the ledger. The patient's record names only its batch, which has a proof.
pub(crate) fn note_dispensing(tx: &Transaction<'_>, (member, pack): &(MemberId, PackId), request: Digest) -> Result {
    SCANNED.insert(tx, &(*member, request), pack)?;
    DISPENSINGS.insert(tx, &(*member, pack.clone(), request), &())
}

/// Returns the box that a counted dispensing was taken from.
pub(crate) fn box_of(rows: &impl Readable, member: MemberId, dispensing: &Digest) -> Result<Option<PackId>> {
    BOXES.get(rows, &(member, *dispensing))
}

/// Like [`box_of`], also for a box that is not on the ledger.
pub(crate) fn scanned_box(rows: &impl Readable, member: MemberId, dispensing: &Digest) -> Result<Option<PackId>> {
    Ok(SCANNED.get(rows, &(member, *dispensing))?.or(box_of(rows, member, dispensing)?))
}

/// The counted batch of each box, and all units that have been released in it.
pub(super) const RELEASED: Table<(MemberId, PackId), (ProductCode, Lot, u64)> = Table::new("returned-box");
/// The units that were written off or sent away from an opened box that is not on the ledger.
const TAKEN: Table<(MemberId, PackId), u64> = Table::new("counted-box-taken");
pub(super) const MOVED: Table<(MemberId, PackId), SiteId> = Table::new("returned-box-site");
/// The box whose units a write-off or a return has taken, by the entry's number. A reversal puts them back into it.
pub(crate) const REMOVED: Table<(MemberId, u64), PackId> = Table::new("returned-box-removal");
const DISPENSINGS: Table<(MemberId, PackId, Digest), ()> = Table::new("returned-box-dispensing");
const BOXES: Table<(MemberId, Digest), PackId> = Table::new("returned-box-request");
const SCANNED: Table<(MemberId, Digest), PackId> = Table::new("scanned-box-request");
