//! Finds the terms on which a pack with a serial has left.
//!
//! A shipment without an order becomes a sale when its consignee puts it on one. If its month is closed by then, the sale is
//! a late one.

use super::{books::Books, late_sales::came_back_at, resales::Resales};
use crate::domain::trade::service::orders::unordered;
use medproof_core::{
    identity::{PackId, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::api::problem::Problem;
use medproof_rules::body::TradeId;
use std::collections::{HashMap, hash_map::Entry};

/// The events that decide a removal's column and price.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Terms {
    /// The log index of the event with which the goods left.
    pub(super) left_at: u64,
    /// The same, or the first shipment of goods that a customer has returned and gets back.
    pub(super) sold_at: u64,
    /// The order that only the buyer's receipt names.
    pub(super) order: Option<TradeId>,
}

/// A reader of the terms of one product's packs.
pub(super) struct TermsReader<'a> {
    books: &'a Books,
    product: &'a ProductCode,
    resales: Resales<'a>,
    /// The packs that are on an order, by their shipment and the log index up to which changes count.
    shipments: HashMap<(u64, u64), HashMap<PackId, TradeId>>,
}

impl<'a> TermsReader<'a> {
    pub(super) fn new(books: &'a Books, index: &'a LedgerIndex<'a>, product: &'a ProductCode) -> Self {
        Self { books, product, resales: Resales::new(index, books.member), shipments: HashMap::new() }
    }

    /// Returns the terms of a pack that has left with the event `left_at`, as the books have them at the event `now`.
    pub(super) fn read(&mut self, pack: &PackId, left_at: u64, now: LeafIndex) -> Result<Terms, Problem> {
        let sold_at = self.resales.original_sale(pack, left_at)?.unwrap_or(left_at);
        let mut end = self.books.closed_at(LeafIndex(sold_at))?.unwrap_or(u64::MAX);
        if (1..now.0).contains(&end) {
            end = end.max(came_back_at(self.books, pack, LeafIndex(sold_at))?.unwrap_or(now).0);
        }
        Ok(Terms { left_at, sold_at, order: self.on_order(sold_at, end)?.get(pack).copied() })
    }

    /// Returns the packs of the shipment `at` whose order only their receipt names, in the books of its own month.
    pub(super) fn received_on_order(&mut self, at: LeafIndex) -> Result<&HashMap<PackId, TradeId>, Problem> {
        self.on_order(at.0, self.books.closed_at(at)?.unwrap_or(u64::MAX))
    }

    fn on_order(&mut self, at: u64, end: u64) -> Result<&HashMap<PackId, TradeId>, Problem> {
        Ok(match self.shipments.entry((at, end)) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(new) => {
                new.insert(unordered::received_on_order(&self.books.orders, LeafIndex(at), self.product, end)?)
            }
        })
    }
}
