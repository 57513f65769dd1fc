//! The verdict's rules for products and lots that a hospital recorded.
//!
//! Hospitals record only the packs that reach them. So a serial that is absent proves nothing, unlike one that is
//! absent from a manufacturer's list.

use super::{IdentifierStatus, ItemLevel};
use crate::{
    facts::{LedgerDataForScan, PackLeaf},
    header::UnixMillis,
    leaf::{Pack, RecordedProduct, StateCode},
    scan::ScanInterpretation,
};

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

/// Returns the state of the printed lot, if the proof has no lot leaf and the product's leaf lists it as restricted.
/// Ignores letter case, because the ledger cannot settle how the code of an absent pack should have been typed.
pub(super) fn listed_state(reading: &ScanInterpretation, facts: &LedgerDataForScan) -> Option<StateCode> {
    let printed = reading.lot.as_ref().filter(|_| facts.lots.is_empty())?;
    let mut listed = facts.recorded_products.iter().flat_map(|leaf| &leaf.restricted);
    listed.find(|(_, lot)| lot.as_str().eq_ignore_ascii_case(printed.as_str())).map(|(state, _)| *state)
}
