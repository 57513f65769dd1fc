//! A member's stock, reorder levels and statistics.

use super::{book::StockBook, holds, holds::HoldNotes, levels, opened, stock};
use crate::domain::stock::{
    counted::service::overview::add_to_stock,
    inventory::types::{
        NewReorderLevel, ReorderLevels,
        stock::{OpenedPacks, OwnStock, Statistics},
    },
};
use medproof_basics::clock::day_of;
use medproof_core::identity::{MemberId, ProductCode};
use medproof_ledger::{chain::tip, index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{names, names::parameter, problem::Problem},
    projection::Projected,
};
use std::collections::BTreeMap;

/// Lists a member's packs by product and lot, and optionally by ward.
pub fn own_stock(
    node: &Node,
    member: MemberId,
    product: Option<&ProductCode>,
    is_by_ward: bool,
) -> Result<OwnStock, Problem> {
    let book = is_by_ward.then(|| StockBook::open(node, member)).transpose()?;
    let projected = match &book {
        Some(book) => book.rows(),
        None => &Projected::read(node, &[&HoldNotes])?,
    };
    let on_hold = holds::packs_on_hold(node, projected, member)?;
    let mut rows = stock::of_member(&projected.index(), member, product)?;
    if let Some(book) = &book {
        rows = stock::split_by_ward(rows, book)?;
    }
    add_to_stock(node, member, product, is_by_ward, &mut rows)?;
    Ok(OwnStock { stock: stock::with_quarantined(rows, &on_hold, book.as_ref())? })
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
    let stock = own_stock(node, member, None, false)?.stock;
    let levels = levels::list(node, member, day_of(node.clock().now()), &stock)?;
    Ok(ReorderLevels { levels })
}

/// Sets or removes a product's reorder level, and returns all levels.
pub fn set_reorder_level(node: &Node, member: MemberId, request: &NewReorderLevel) -> Result<ReorderLevels, Problem> {
    let found = LedgerIndex::new(&node.view()).product(&names::product(&request.product)?)?;
    let (product, _) = found.ok_or_else(|| parameter("product"))?;
    levels::set(node, member, product, request.level)?;
    reorder_levels(node, member)
}
