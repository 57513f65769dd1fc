//! Recognises a delivery that was scanned once and counted once. The journal compares two counted ones.

use super::receipts::{self, RECEIPTS};
use crate::{
    domain::stock::counted::service::repeats::Timing,
    workflows::goods_in::types::{GoodsReceipt, ReceiptAction},
};
use medproof_basics::db::Readable;
use medproof_core::identity::MemberId;
use medproof_platform::api::{names, problem::Problem};
use std::collections::{BTreeMap, btree_map::Entry};

/// Returns true if a receipt close to this one has as many packs of one of its batches, as the other kind of stock.
pub(super) fn has_repeat(rows: &impl Readable, member: MemberId, receipt: &GoodsReceipt) -> Result<bool, Problem> {
    let mut others = BTreeMap::new();
    for ((product, lot, is_counted), count) in packs(receipt) {
        for reference in receipts::of_batch(rows, &(member, names::product(&product)?, names::lot(&lot)?))? {
            if reference.number == receipt.number || reference.time_ms < timing(receipt).since_ms() {
                continue;
            }
            let other = match others.entry(reference.number) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(new) => {
                    let other = RECEIPTS.require(rows, &(member, reference.number))?.receipt;
                    new.insert(if is_alike(receipt, &other) { packs(&other) } else { BTreeMap::new() })
                }
            };
            if other.get(&(product.clone(), lot.clone(), !is_counted)) == Some(&count) {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

/// Sums a receipt's packs by product, batch, and whether they are counted.
fn packs(receipt: &GoodsReceipt) -> BTreeMap<(String, String, bool), u64> {
    let mut packs = BTreeMap::new();
    for line in receipt.lines.iter().filter(|it| it.action != ReceiptAction::InStock && it.packs > 0) {
        *packs.entry((line.product.clone(), line.lot.clone(), line.action == ReceiptAction::Count)).or_default() +=
            line.packs;
    }
    packs
}

/// Returns true if neither their times nor their papers tell two receipts apart. Two equal notes have been refused already.
fn is_alike(one: &GoodsReceipt, other: &GoodsReceipt) -> bool {
    timing(one).is_close(timing(other))
        && (one.delivery_note.is_none() || other.delivery_note.is_none())
        && (one.order.is_none() || other.order.is_none() || one.order == other.order)
}

fn timing(receipt: &GoodsReceipt) -> Timing {
    Timing { booked_ms: receipt.time_ms, late_ms: receipt.late.as_ref().map(|late| late.time_ms) }
}
