//! Warns about goods that have just been handed on, if the node cannot rule out that they are recalled.
//!
//! The movement is already booked, so a failure to compare them warns too, and does not fail the request.

use super::counted::types::JournalEntry;
use crate::domain::{
    restrictions::{boxes, letters::unidentified},
    scanned,
};
use medproof_core::identity::{Lot, MemberId, ProductCode};
use medproof_ledger::{index::LedgerIndex, items::ItemReference, node::Node};
use medproof_platform::{
    api::{names, problem::Problem, warning::Warning},
    submit::network,
};
use std::collections::BTreeSet;

/// Returns the warning for scanned packs and cases.
pub fn scan_warning<'a>(node: &Node, member: MemberId, scans: impl IntoIterator<Item = &'a str>) -> Option<Warning> {
    warning(node, member, |index| {
        let mut batches = BTreeSet::new();
        for scan in scans {
            match scanned::confirmed_subject(index, scan)? {
                ItemReference::Pack(pack) => {
                    let pack = index.canonical_pack(&pack)?.unwrap_or(pack);
                    batches.extend(boxes::batch(index, member, &pack)?.map(|lot| (pack.product, lot)));
                }
                ItemReference::Unit(sscc) => {
                    let contents = index.unit(sscc)?.map(|unit| index.contents(unit)).transpose()?;
                    batches.extend(contents.into_iter().flatten().map(|(product, lot, _)| (product, lot)));
                }
            }
        }
        Ok(batches)
    })
}

/// Returns the warning for counted stock.
pub fn booking_warning(node: &Node, member: MemberId, entries: &[JournalEntry]) -> Option<Warning> {
    warning(node, member, |_| {
        entries.iter().map(|it| Ok((names::product(&it.product)?, names::lot(&it.lot)?))).collect()
    })
}

/// Returns the warning for a node that may have missed a recall.
pub fn outage_warning(node: &Node) -> Option<Warning> {
    network::is_cut_off(node).then_some(Warning::RecallsUnknown)
}

fn warning(
    node: &Node,
    member: MemberId,
    batches: impl FnOnce(&LedgerIndex<'_>) -> Result<BTreeSet<(ProductCode, Lot)>, Problem>,
) -> Option<Warning> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let is_clear = |(product, lot): &(ProductCode, Lot)| {
        matches!(unidentified::has_question(index, member, product, lot), Ok(false))
    };
    let are_clear = matches!(unidentified::has_any(&view, member), Ok(false))
        || batches(&index).is_ok_and(|all| all.iter().all(is_clear));
    (!are_clear).then_some(Warning::UnidentifiedMedicine)
}
