//! Reads the counted stock of a batch that is still to be collected.

use crate::domain::{
    restrictions::{stock_holds, types::HoldReason},
    stock::counted::service::batch::Batch,
};
use medproof_core::identity::{MemberId, PackId};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::problem::Problem;
use std::collections::BTreeSet;

/// The part of a batch that staff have not put on hold.
#[derive(Default)]
pub(super) struct Shelf {
    pub(super) packs: u64,
    pub(super) units: u64,
    /// The units of a full pack.
    pub(super) size: u64,
    pub(super) held_boxes: BTreeSet<PackId>,
}

impl Shelf {
    pub(super) fn read(index: &LedgerIndex<'_>, member: MemberId, batch: &Batch) -> Result<Self, Problem> {
        let mut shelf = Self { size: 1, ..Self::default() };
        for site in batch.sites(index.view(), member)? {
            let stock = batch.stock(index.view(), index, member, site)?;
            shelf.size = stock.contents.size();
            let mut holds = stock_holds::at_site(index.view(), &batch.key(member), site, shelf.size)?;
            // The node places these by itself, so nobody has touched the shelf.
            holds.retain(|(hold, _)| !matches!(hold.reason, HoldReason::Temperature | HoldReason::Contract));
            let units = stock.units.saturating_sub(stock_holds::total(&holds));
            shelf.units += units;
            shelf.packs += units.div_ceil(shelf.size);
            shelf.held_boxes.extend(holds.iter().filter_map(|(hold, _)| hold.held_box()));
        }
        Ok(shelf)
    }
}
