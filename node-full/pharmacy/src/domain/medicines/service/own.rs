//! A member's own facts about medicines and batches.
//!
//! The ledger has what the first hospital typed for an outside product. Each other hospital may keep its own details and
//! dates, so that nobody else's mistake reaches its stock or its patients' records.

use super::{
    super::types::{MedicineInfo, quantity::PackContents},
    links, pack_contents,
};
use medproof_basics::{
    clock::format_day,
    db::{Json, Readable, Table, Transaction},
    error::Result,
    role::Role,
};
use medproof_core::{
    identity::{Day, Lot, MemberId, PackId, ProductCode},
    info::ProductInfo,
    leaf::{self, Leaf},
    log::LeafIndex,
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::history::{act_of, event_at};
use medproof_rules::body::{Act, number};
use std::{collections::BTreeSet, num::NonZeroU16};

/// Returns a product's details as `member` sees them. A manufacturer's details win over its own.
pub fn info(index: &LedgerIndex<'_>, member: MemberId, product: &ProductCode) -> Result<Option<ProductInfo>> {
    match DETAILS.get(index.view(), &(member, product.clone()))? {
        Some(own) if product_recorder(index, product)?.is_some() => Ok(Some(own.into())),
        _ => index.product_info(product),
    }
}

/// Stores or removes the member's own details of an outside product.
pub(crate) fn set_info(
    tx: &Transaction<'_>,
    member: MemberId,
    product: &ProductCode,
    info: Option<&ProductInfo>,
) -> Result {
    REVISIONS.insert(tx, &member, &revision(tx, member)?.wrapping_add(1))?;
    DETAILS.set(tx, &(member, product.clone()), info.map(MedicineInfo::from).as_ref())
}

/// Returns a number that changes with the member's own details of any product. No event shows such a change.
pub(crate) fn revision(rows: &impl Readable, member: MemberId) -> Result<u64> {
    Ok(REVISIONS.get(rows, &member)?.unwrap_or(0))
}

/// Returns the member that recorded a product, unless a manufacturer answers for it.
pub(crate) fn product_recorder(index: &LedgerIndex<'_>, product: &ProductCode) -> Result<Option<MemberId>> {
    Ok(match index.stored_leaf(&index.paths().product(product))? {
        Some(Leaf::RecordedProduct(leaf)) if !leaf.is_taken_over => Some(leaf.product.issuer),
        _ => None,
    })
}

/// Returns the member that recorded a batch, unless its manufacturer released it.
pub(crate) fn batch_recorder(index: &LedgerIndex<'_>, product: &ProductCode, lot: &Lot) -> Result<Option<MemberId>> {
    Ok(match index.stored_leaf(&index.paths().lot(product, lot))? {
        Some(Leaf::RecordedLot(lot) | Leaf::ReportedLot(leaf::ReportedLot { lot, is_recorded: true, .. })) => {
            Some(lot.issuer)
        }
        _ => None,
    })
}

/// Returns the contents of a pack of the medicine.
pub fn contents(index: &LedgerIndex<'_>, member: MemberId, product: &ProductCode) -> Result<PackContents> {
    Ok(info(index, member, product)?.as_ref().map(pack_contents).unwrap_or_default())
}

/// Returns the contents of a counted pack of one batch. Its size follows the medicine's until it is fixed.
pub(crate) fn batch_contents(
    rows: &impl Readable,
    index: &LedgerIndex<'_>,
    (member, product, lot): &BatchKey,
) -> Result<PackContents> {
    let contents = contents(index, *member, product)?;
    let fixed = PACK_SIZES.get(rows, &(*member, product.clone(), lot.clone()))?.and_then(NonZeroU16::new);
    Ok(fixed.map_or(contents, |size| contents.with_size(size)))
}

/// Fixes the pack size of a batch unless it is already fixed, and returns the fixed size. Loose units depend on it.
pub(crate) fn fix_pack_size(tx: &Transaction<'_>, batch: &BatchKey, size: NonZeroU16) -> Result<NonZeroU16> {
    if let Some(fixed) = PACK_SIZES.get(tx, batch)?.and_then(NonZeroU16::new) {
        return Ok(fixed);
    }
    set_pack_size(tx, batch, size).map(|()| size)
}

/// Replaces the pack size of a batch, which must have no loose units.
pub(crate) fn set_pack_size(tx: &Transaction<'_>, batch: &BatchKey, size: NonZeroU16) -> Result {
    PACK_SIZES.insert(tx, batch, &size.get())
}

/// Returns the size to which the member has converted a batch, which also holds for the packs that had left by then.
pub(crate) fn converted_size(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> Result<Option<u16>> {
    if CONVERTED_SIZES.under(index.view(), &member).first()?.is_none() {
        return Ok(None);
    }
    let Some(leaf) = index.lot_of(pack)? else { return Ok(None) };
    CONVERTED_SIZES.get(index.view(), &(member, pack.product.clone(), leaf.lot))
}

/// Returns the expiry date that applies to the member's stock of a batch.
///
/// A date that the member has entered under a linked code, or for the number in upper or lower case, counts too.
pub fn expiry(index: &LedgerIndex<'_>, member: MemberId, product: &ProductCode, leaf: &leaf::Lot) -> Result<Day> {
    let mut earliest = expiry_under_code(index, member, product, leaf)?;
    for code in links::products(index, member, product)? {
        for lot in spellings(&leaf.lot).filter(|lot| (&code, lot) != (product, &leaf.lot)) {
            let Some(other) = index.lot(&code, &lot)? else { continue };
            if batch_recorder(index, &code, &lot)?.is_none_or(|recorder| recorder == member)
                || EXPIRY_DATES.contains(index.view(), &(member, code.clone(), lot))?
            {
                earliest = earliest.min(expiry_under_code(index, member, &code, &other)?);
            }
        }
    }
    Ok(earliest)
}

/// Lists the usual spellings of a batch number, so that finding its leaves does not read all lots of the product.
pub(crate) fn spellings(lot: &Lot) -> impl Iterator<Item = Lot> + use<> {
    let number = lot.as_str();
    let texts = BTreeSet::from([number.to_owned(), number.to_ascii_uppercase(), number.to_ascii_lowercase()]);
    texts.into_iter().filter_map(|text| Lot::new(&text).ok())
}

/// Returns a batch's number as it is printed, if the ledger has another form.
pub(crate) fn printed_lot(rows: &impl Readable, batch: &BatchKey) -> Result<Option<String>> {
    PRINTED_LOTS.get(rows, batch)
}

pub(crate) fn set_printed_lot(tx: &Transaction<'_>, batch: &BatchKey, printed: &str) -> Result {
    PRINTED_LOTS.insert(tx, batch, &printed.to_owned())
}

/// Like [`expiry`], as `YYYY-MM-DD`. Empty if the batch is not on the ledger.
pub(crate) fn expiry_text(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
    lot: &Lot,
) -> Result<String> {
    index.lot(product, lot)?.map_or(Ok(String::new()), |leaf| expiry(index, member, product, &leaf).map(format_day))
}

/// Returns the earlier of the member's own date and the ledger's. A later correction by the issuer or a regulator
/// replaces its own date, unless the member had shortened it.
pub(super) fn expiry_under_code(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
    leaf: &leaf::Lot,
) -> Result<Day> {
    Ok(match own_expiry(index, member, product, leaf)? {
        OwnExpiry::Same => leaf.expiry,
        OwnExpiry::Stated(own) => own.min(leaf.expiry),
        OwnExpiry::Kept(own) => own,
    })
}

/// Returns the expiry date that the member expects on its packs of a batch.
pub(crate) fn printed_expiry(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
    leaf: &leaf::Lot,
) -> Result<Day> {
    Ok(match own_expiry(index, member, product, leaf)? {
        OwnExpiry::Same => leaf.expiry,
        OwnExpiry::Stated(own) | OwnExpiry::Kept(own) => own,
    })
}

/// Lists the dates that the ledger had for a batch before its corrections.
pub(crate) fn corrected_dates(index: &LedgerIndex<'_>, product: &ProductCode, lot: &Lot) -> Result<Vec<Day>> {
    let mut dates = Vec::new();
    for position in index.of_kind(number::LOT_CORRECT)? {
        let Act::LotCorrect(fields) = act_of(&event_at(index, position)?)? else { continue };
        dates.extend((fields.product == *product && fields.lot == *lot).then_some(fields.previous));
    }
    Ok(dates)
}

/// Stores the expiry date that the member has read from its packs, or chosen for them.
pub(crate) fn set_expiry(tx: &Transaction<'_>, index: &LedgerIndex<'_>, batch: &BatchKey, expiry: Day) -> Result {
    EXPIRY_DATES.insert(tx, batch, &(expiry, LeafIndex(index.view().log_size().0)))
}

/// Stores the ledger's date as the member's own unless it has one, so that another hospital's change cannot extend it.
pub(crate) fn pin_expiry(tx: &Transaction<'_>, index: &LedgerIndex<'_>, batch: &BatchKey, expiry: Day) -> Result {
    if EXPIRY_DATES.contains(tx, batch)? { Ok(()) } else { set_expiry(tx, index, batch, expiry) }
}

/// Returns true if the member keeps its own details of a product.
pub(crate) fn has_info(rows: &impl Readable, member: MemberId, product: &ProductCode) -> Result<bool> {
    DETAILS.contains(rows, &(member, product.clone()))
}

/// Returns the contents of a pack that was registered or recorded with `full` units.
pub(crate) fn pack_contents_of(
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
    full: u16,
) -> Result<PackContents> {
    let contents = contents(index, member, product)?;
    Ok(NonZeroU16::new(full)
        .filter(|full| u64::from(full.get()) != contents.size())
        .map_or(contents, |full| contents.with_size(full)))
}

pub(crate) const UNKNOWN_EXPIRY: Day = Day::UNKNOWN_EXPIRY;

/// A member and one of its batches.
pub(crate) type BatchKey = (MemberId, ProductCode, Lot);

/// The relation of a member's own date to the ledger's.
enum OwnExpiry {
    Same,
    /// The member stated another date than the ledger had.
    Stated(Day),
    /// Another hospital has changed the ledger's date since.
    Kept(Day),
}

fn own_expiry(index: &LedgerIndex<'_>, member: MemberId, product: &ProductCode, leaf: &leaf::Lot) -> Result<OwnExpiry> {
    let stored = EXPIRY_DATES.get(index.view(), &(member, product.clone(), leaf.lot.clone()))?;
    let Some((own, since)) = stored.filter(|(own, _)| *own != leaf.expiry) else { return Ok(OwnExpiry::Same) };
    let mut result = OwnExpiry::Stated(own);
    // The ledger's date at the time when the member stated its own.
    let mut ledger_date = None;
    for position in index.of_kinds_since(&[number::LOT_CORRECT], since, usize::MAX)? {
        let event = event_at(index, position)?;
        let Act::LotCorrect(fields) = act_of(&event)? else { continue };
        if fields.product != *product || fields.lot != leaf.lot {
            continue;
        }
        let is_shortened = own < *ledger_date.get_or_insert(fields.previous);
        let is_other_recorder = event.head().member != member && event.head().role.0 >= Role::Wholesaler as u8;
        result = if is_other_recorder && batch_recorder(index, product, &leaf.lot)?.is_some() {
            OwnExpiry::Kept(own)
        } else if is_shortened && event.head().member != member {
            OwnExpiry::Stated(own)
        } else {
            return Ok(OwnExpiry::Same);
        };
    }
    Ok(result)
}

const DETAILS: Table<(MemberId, ProductCode), Json<MedicineInfo>> = Table::new("own-medicine");
const PRINTED_LOTS: Table<BatchKey, String> = Table::new("own-printed-lot");
/// The number of base units in a counted pack.
const PACK_SIZES: Table<BatchKey, u16> = Table::new("own-pack-size");
/// Expiry dates, each with the log size at the time when it was stated.
const EXPIRY_DATES: Table<BatchKey, (Day, LeafIndex)> = Table::new("own-expiry");
const REVISIONS: Table<MemberId, u64> = Table::new("medicine-own-revision");
/// The size to which each recorded batch has been converted.
pub(crate) const CONVERTED_SIZES: Table<BatchKey, u16> = Table::new("own-converted-size");
