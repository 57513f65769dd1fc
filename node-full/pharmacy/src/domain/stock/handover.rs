//! Warns about goods that have just been handed on, if the node cannot rule out that they are recalled.
//!
//! The movement is already booked, so a failure to compare them warns too, and does not fail the request.

use super::counted::types::JournalEntry;
use crate::domain::{
    restrictions::{boxes, letters::unidentified, notices, reported_serials},
    scanned,
};
use medproof_core::identity::{Lot, MemberId, ProductCode};
use medproof_ledger::{index::LedgerIndex, items::ItemReference, node::Node};
use medproof_platform::{
    api::{names, problem::Problem, warning::Warning},
    submit::network,
};
use std::collections::BTreeSet;

/// Returns the warnings for scanned packs and cases.
pub fn scan_warnings<'a>(node: &Node, member: MemberId, scans: impl IntoIterator<Item = &'a str>) -> Vec<Warning> {
    warnings(node, member, |index, found| {
        let mut batches = BTreeSet::new();
        for scan in scans {
            let item = scanned::confirmed_subject(index, scan)?;
            found.extend(reported_serials::is_reported(index, member, &item)?.then_some(Warning::SuspectPack));
            match item {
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

/// Returns the warnings for counted stock.
pub fn booking_warnings(node: &Node, member: MemberId, entries: &[JournalEntry]) -> Vec<Warning> {
    warnings(node, member, |_, _| {
        entries.iter().map(|it| Ok((names::product(&it.product)?, names::lot(&it.lot)?))).collect()
    })
}

/// Returns the warning for a node that may have missed a recall.
pub fn outage_warning(node: &Node) -> Option<Warning> {
    network::is_cut_off(node).then_some(Warning::RecallsUnknown)
}

/// Checks the batches that `read` lists. `read` can add warnings of its own.
fn warnings(
    node: &Node,
    member: MemberId,
    read: impl FnOnce(&LedgerIndex<'_>, &mut BTreeSet<Warning>) -> Result<BTreeSet<(ProductCode, Lot)>, Problem>,
) -> Vec<Warning> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let mut found = BTreeSet::new();
    let batches = read(&index, &mut found);
    let is_clear = |(product, lot): &(ProductCode, Lot)| {
        matches!(unidentified::has_question(index, member, product, lot), Ok(false))
    };
    let are_clear = matches!(unidentified::has_any(&view, member), Ok(false))
        || batches.as_ref().is_ok_and(|all| all.iter().all(is_clear));
    found.extend((!are_clear).then_some(Warning::UnidentifiedMedicine));
    let is_reported = |(product, lot): &(ProductCode, Lot)| {
        !matches!(notices::foreign_report(&index, member, product, lot), Ok(None))
    };
    found.extend(batches.iter().flatten().any(is_reported).then_some(Warning::RecallReported));
    Vec::from_iter(found)
}
