//! Reads the counted stock of a batch that is still to be collected.

use crate::domain::{restrictions::stock_holds, stock::counted::service::batch::Batch};
use medproof_core::identity::{MemberId, PackId};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::problem::Problem;
use std::collections::BTreeSet;

/// The part of a batch that staff have not set aside.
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
            let units = stock.units - stock.set_aside;
            shelf.units += units;
            shelf.packs += units.div_ceil(shelf.size);
            let holds = stock_holds::at_site(index.view(), &batch.key(member), site, shelf.size)?;
            let set_aside = holds.iter().filter(|(hold, held)| hold.set_aside(*held, shelf.size) > 0);
            shelf.held_boxes.extend(set_aside.filter_map(|(hold, _)| hold.held_box()));
        }
        Ok(shelf)
    }
}
