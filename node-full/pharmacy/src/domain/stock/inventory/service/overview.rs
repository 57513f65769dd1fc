//! A member's stock, reorder levels and statistics.

use super::{
    book::StockBook,
    held_packs,
    incoming::{self, IncomingLots},
    levels, opened, stock,
};
use crate::domain::{
    restrictions::usability::Usability,
    stock::{
        counted::service::overview::add_to_stock,
        inventory::types::{
            NewReorderLevel, ReorderLevels,
            stock::{OpenedPacks, OwnStock, OwnStockRow, Statistics},
        },
    },
};
use medproof_basics::db::Codec;
use medproof_core::identity::{MemberId, ProductCode};
use medproof_ledger::{
    chain::tip,
    index::{LedgerIndex, StockEntry, StockStatus},
    node::Node,
};
use medproof_platform::api::{names, names::parameter, problem::Problem};
use std::collections::BTreeMap;

/// A selection of a member's stock.
#[derive(Default)]
pub struct StockQuery {
    /// Selects one product.
    pub product: Option<ProductCode>,
    /// Gives each ward its own rows.
    pub is_by_ward: bool,
    /// Selects the packs on hand and in transit, and leaves out those that have left the stock.
    pub is_current: bool,
}

/// Lists a member's packs by product and lot.
pub fn own_stock(node: &Node, member: MemberId, query: &StockQuery) -> Result<OwnStock, Problem> {
    let book = StockBook::open_with(node, member, &[&IncomingLots(member)])?;
    let product = query.product.as_ref();
    let entries = if query.is_current {
        current_entries(node, &book, member, product)?
    } else {
        book.index().stock(product, None)?
    };
    let mut rows = stock::of_member(&book.index(), member, entries)?;
    if query.is_by_ward {
        rows = stock::split_by_ward(rows, &book)?;
    }
    let on_hold = held_packs::packs_on_hold(node, book.rows(), member)?;
    let mut stock = stock::with_quarantined(rows, &on_hold, query.is_by_ward.then_some(&book))?;
    add_to_stock(node, member, product, query.is_by_ward, &mut stock)?;
    stock::apply_own_restrictions(Usability::new(node, book.index(), member), &mut stock)?;
    Ok(OwnStock { stock })
}

/// Lists a member's packs on hand and in transit.
pub(crate) fn current_stock(node: &Node, member: MemberId) -> Result<Vec<OwnStockRow>, Problem> {
    Ok(own_stock(node, member, &StockQuery { is_current: true, ..StockQuery::default() })?.stock)
}

/// Reads the index only for the lots that the member has or expects.
fn current_entries(
    node: &Node,
    book: &StockBook,
    member: MemberId,
    product: Option<&ProductCode>,
) -> Result<Vec<StockEntry>, Problem> {
    let mut lots = incoming::in_transit(node, book.rows(), member)?;
    lots.extend(book.totals()?.into_iter().filter(|(key, _)| key.is_serialised).map(|(key, _)| (key.product, key.lot)));
    lots.retain(|(of, _)| product.is_none_or(|product| product == of));
    lots.sort_by_cached_key(Codec::encoded);
    lots.dedup();
    let mut entries = Vec::new();
    for (product, lot) in &lots {
        entries.extend(book.index().stock(Some(product), Some(lot))?);
    }
    entries.retain(|row| matches!(row.standing, StockStatus::Held | StockStatus::InTransit));
    Ok(entries)
}

/// Lists a member's partly dispensed packs.
pub fn opened_packs(node: &Node, member: MemberId) -> Result<OpenedPacks, Problem> {
    Ok(opened::list(node, member)?)
}

/// Counts events, products, members and packs on the chain, and the packs of `member`.
pub fn statistics(node: &Node, member: MemberId) -> Result<Statistics, Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let (mut all, mut own) = (BTreeMap::<String, u64>::new(), BTreeMap::<String, u64>::new());
    for row in index.stock(None, None)? {
        *all.entry(row.standing.name().to_owned()).or_default() += row.packs;
        if row.member == member {
            *own.entry(row.standing.name().to_owned()).or_default() += row.packs;
        }
    }
    let header = tip(&view)?;
    Ok(Statistics {
        height: header.height().0,
        time_ms: header.time().0,
        events: view.log_size().0,
        waiting: node.ledger().pool().len(),
        products: index.products()?.len(),
        members: index.members()?.len(),
        packs: all,
        own_packs: own,
    })
}

/// Lists a member's reorder levels with the current stock.
pub fn reorder_levels(node: &Node, member: MemberId) -> Result<ReorderLevels, Problem> {
    let stock = current_stock(node, member)?;
    let levels = levels::list(node, member, node.earliest_valid_expiry(), &stock)?;
    Ok(ReorderLevels { levels })
}

/// Sets or removes a product's reorder level, and returns all levels.
pub fn set_reorder_level(node: &Node, member: MemberId, request: &NewReorderLevel) -> Result<ReorderLevels, Problem> {
    let found = LedgerIndex::new(&node.view()).product(&names::product(&request.product)?)?;
    let (product, _) = found.ok_or_else(|| parameter("product"))?;
    levels::set(node, member, product, request.level)?;
    reorder_levels(node, member)
}
