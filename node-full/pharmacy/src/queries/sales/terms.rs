//! Finds the terms on which a pack with a serial has left.
//!
//! A shipment without an order becomes a sale when its consignee receives it on one, unless its month is closed by then.

use super::{books::Books, resales::Resales};
use crate::domain::trade::service::orders::unordered;
use medproof_core::{
    identity::{PackId, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::{api::problem::Problem, history};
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
    shipments: HashMap<u64, HashMap<PackId, TradeId>>,
}

impl<'a> TermsReader<'a> {
    pub(super) fn new(books: &'a Books, index: &'a LedgerIndex<'a>, product: &'a ProductCode) -> Self {
        Self { books, product, resales: Resales::new(index, books.member), shipments: HashMap::new() }
    }

    /// Returns the terms of a pack that has left with the event `left_at`.
    pub(super) fn read(&mut self, pack: &PackId, left_at: u64) -> Result<Terms, Problem> {
        let sold_at = self.resales.original_sale(pack, left_at)?.unwrap_or(left_at);
        Ok(Terms { left_at, sold_at, order: self.received_on_order(sold_at)?.get(pack).copied() })
    }

    /// Returns the packs of the shipment `at` whose order only their receipt names.
    pub(super) fn received_on_order(&mut self, at: u64) -> Result<&HashMap<PackId, TradeId>, Problem> {
        let Books { book, orders, closed_months, .. } = self.books;
        Ok(match self.shipments.entry(at) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(new) => {
                let time = history::block_time(&book.index(), LeafIndex(at))?;
                let closed = closed_months.iter().find(|(times, _)| times.contains(&time));
                let end = closed.map_or(u64::MAX, |(_, log_size)| *log_size);
                new.insert(unordered::received_on_order(orders, LeafIndex(at), self.product, end)?)
            }
        })
    }
}
