//! The verdict's rules for products and lots that a hospital recorded.
//!
//! Hospitals record only the packs that reach them. So a serial that is absent proves nothing, unlike one that is
//! absent from a manufacturer's list.

use super::{IdentifierStatus, ItemLevel, codes};
use crate::identity::Lot;
use crate::{
    facts::{LedgerDataForScan, PackLeaf},
    header::UnixMillis,
    leaf::{Pack, RecordedProduct, StateCode},
    scan::ScanInterpretation,
};
use alloc::vec::Vec;

/// The restricted and reported lots in the leaf of a recorded product.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ListedLots {
    /// Each lot with the reason code of its state.
    pub(crate) lots: Vec<(&'static str, Lot)>,
    /// True if the leaf has no room left, so that it may have dropped entries.
    pub(crate) is_full: bool,
}

impl ListedLots {
    pub(super) fn of(facts: &LedgerDataForScan) -> Self {
        let code = |state: StateCode| match state {
            RecordedProduct::REPORTED => Some(codes::RECALL_REPORTED),
            _ => codes::state(state.known()?, ItemLevel::Lot),
        };
        let is_full = |leaf: &RecordedProduct| leaf.restricted.len() >= RecordedProduct::MAX_RESTRICTED;
        Self {
            lots: entries(facts).filter_map(|(state, lot)| Some((code(*state)?, lot.clone()))).collect(),
            is_full: facts.recorded_products.iter().any(is_full),
        }
    }
}

/// Returns true if the scanned item is on the ledger only by a hospital's word.
pub(super) fn is_recorded(identifier: IdentifierStatus, facts: &LedgerDataForScan) -> bool {
    let is_product = identifier == IdentifierStatus::Registered(ItemLevel::Product);
    facts.has_recorded_lot || (is_product && facts.recorded_products.iter().any(|leaf| !leaf.is_taken_over))
}

/// Returns true if the scanned item may be a real one that no hospital holds.
pub(super) fn is_unrecorded(
    identifier: IdentifierStatus,
    reading: &ScanInterpretation,
    facts: &LedgerDataForScan,
    now: UnixMillis,
) -> bool {
    // After a takeover, only packs of recorded lots may lack a serial, and none of them outlasts `last_expiry`.
    let may_be_of_recorded_lot = |leaf: &RecordedProduct| {
        reading.expiry.map_or(now.0 < leaf.last_expiry.end_ms(), |printed| printed <= leaf.last_expiry)
    };
    // Every product of the scan must allow it. Otherwise a second code on the box would excuse a forged serial.
    let all_products = |allows: &dyn Fn(&RecordedProduct) -> bool| {
        facts.recorded_products.iter().filter(|leaf| allows(leaf)).count() == facts.products.len()
    };
    match identifier {
        IdentifierStatus::Absent(ItemLevel::Pack) => {
            all_products(&|leaf| !leaf.is_taken_over || may_be_of_recorded_lot(leaf))
        }
        IdentifierStatus::Absent(ItemLevel::Lot) => all_products(&|leaf| !leaf.is_taken_over),
        _ => facts.packs.iter().any(|pack| matches!(&pack.leaf, PackLeaf::Live(leaf) if is_cancelled(leaf, facts))),
    }
}

/// Returns true if the hospital took its record of the pack back, or returned the pack to an outside supplier.
pub(super) fn is_cancelled(pack: &Pack, facts: &LedgerDataForScan) -> bool {
    facts.has_recorded_lot && (pack.is_taken_back() || pack.is_returned_outside())
}

/// Returns the worst state that the product's leaf lists for the lot. Lot numbers match without regard to case, because
/// hospitals type them.
pub(super) fn listed_state(reading: &ScanInterpretation, facts: &LedgerDataForScan) -> Option<StateCode> {
    listed(reading, facts).filter(|state| ![RecordedProduct::REPORTED, RecordedProduct::DISPUTED].contains(state)).max()
}

/// Returns true if the product's leaf lists the lot as reported.
pub(super) fn is_listed_as_reported(reading: &ScanInterpretation, facts: &LedgerDataForScan) -> bool {
    listed(reading, facts).any(|state| state == RecordedProduct::REPORTED)
}

/// Returns true if a hospital disputes the product's details.
pub(super) fn is_disputed(facts: &LedgerDataForScan) -> bool {
    entries(facts).any(|(state, _)| *state == RecordedProduct::DISPUTED)
}

/// Iterates over the entries for the lot on the ledger or, without one, for the printed lot.
fn listed<'a>(reading: &'a ScanInterpretation, facts: &'a LedgerDataForScan) -> impl Iterator<Item = StateCode> {
    let lot = facts.lots.first().map(|leaf| &leaf.lot).or(reading.lot.as_ref());
    let is_same = move |listed: &Lot| lot.is_some_and(|lot| lot.is_same(listed));
    entries(facts).filter(move |(_, listed)| is_same(listed)).map(|(state, _)| *state)
}

fn entries(facts: &LedgerDataForScan) -> impl Iterator<Item = &(StateCode, Lot)> {
    facts.recorded_products.iter().flat_map(|leaf| &leaf.restricted)
}
