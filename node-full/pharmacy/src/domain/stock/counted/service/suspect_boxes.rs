//! Keeps a suspect box out of counted stock, which staff can hand out without scanning a serial.

use super::{Booking, batch::Batch, returned_boxes, writer};
use crate::domain::{
    restrictions::{
        boxes,
        stock_holds::{self, StoredHold},
        types::HoldReason,
    },
    stock::counted::types::EntryKind,
};
use medproof_basics::error;
use medproof_core::{
    hash::Digest,
    identity::{MemberId, PackId},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::problem::Problem;

/// Puts one box on hold if a suspect is among the free stock of its batch: in the store, or else on the first ward.
pub(crate) fn hold(node: &Node, member: MemberId, staff: &str, pack: &PackId) -> Result<(), Problem> {
    let Some((batch, max_units)) = counted_as(&LedgerIndex::new(&node.view()), member, pack)? else { return Ok(()) };
    let placed =
        writer::commit(node, Booking { member, staff, request: Digest::ZERO }, EntryKind::Adjustment, |journal| {
            for site in batch.sites(journal.tx, member)? {
                let stock = journal.stock(&batch, site)?;
                let units = stock.free().min(stock.contents.size()).min(max_units);
                if units > 0 && stock_holds::on_box(&journal.index, member, pack)?.is_none() {
                    let hold = journal.new_hold(HoldReason::SuspectedFalsification)?;
                    return journal.hold(
                        &batch,
                        site,
                        units,
                        StoredHold { pack: Some(stock_holds::box_name(pack)), ..hold },
                    );
                }
            }
            Ok(())
        });
    placed.map(drop)
}

/// Returns true if a hold is on a suspect box.
pub(super) fn is_in(index: &LedgerIndex<'_>, member: MemberId, hold: &StoredHold) -> error::Result<bool> {
    hold.held_box().map_or(Ok(false), |pack| boxes::is_under_suspicion(index, member, &pack))
}

/// Returns the counted batch that a suspect belongs to, and the most units that it can have.
fn counted_as(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> Result<Option<(Batch, u64)>, Problem> {
    if !boxes::is_under_suspicion(index, member, pack)? {
        return Ok(None);
    }
    if index.canonical_pack(pack)?.is_some() {
        return Ok(returned_boxes::available(index, member, pack, None)?);
    }
    let Some(lot) = boxes::batch(index, member, pack)? else { return Ok(None) };
    Ok(super::scan::in_stock(index, member, &pack.product, Some(&lot))?
        .into_iter()
        .next()
        .map(|batch| (batch, u64::MAX)))
}
