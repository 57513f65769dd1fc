//! Reorder levels for medicines.

use super::{book::StockBook, held_packs};
use crate::domain::{
    medicines::service::links,
    stock::inventory::types::{
        ReorderLevel,
        stock::{OwnStockRow, StockRow},
    },
};
use medproof_basics::{clock::format_day, db::Table, error::Result};
use medproof_core::{
    identity::{Day, MemberId, ProductCode},
    leaf::{Leaf, State},
};
use medproof_ledger::{
    index::{LedgerIndex, StockStatus},
    local_changes::LocalChange,
    node::Node,
};
use medproof_platform::api::names::product_text;
use std::collections::BTreeMap;

/// Returns the reorder levels of `member`, each with the stock that can be dispensed `today`.
pub fn list(node: &Node, member: MemberId, today: Day, stock: &[OwnStockRow]) -> Result<Vec<ReorderLevel>> {
    let view = node.view();
    let packs = dispensable_packs(stock, today);
    let describe = |((_, product), level): ((MemberId, ProductCode), u64)| {
        let codes = links::products(&LedgerIndex::new(&view), member, &product)?;
        let packs = codes.iter().filter_map(|code| packs.get(&product_text(code))).sum();
        Ok(ReorderLevel { packs, level, product: product_text(&product) })
    };
    LEVELS.under(&view, &member).map(|row| describe(row?)).collect()
}

/// Sets or removes the reorder level of a product.
pub fn set(node: &Node, member: MemberId, product: ProductCode, level: Option<u64>) -> Result {
    node.db().write(member, |tx| LEVELS.set(tx, &(member, product), level.as_ref()))?;
    node.local_changes().note(member, LocalChange::Stock);
    Ok(())
}

/// Counts the packs that can be dispensed `today`, for each product that is in stock.
pub(crate) fn dispensable_packs(stock: &[OwnStockRow], today: Day) -> BTreeMap<String, u64> {
    let (mut counts, today) = (BTreeMap::<String, u64>::new(), format_day(today));
    for own in stock.iter().filter(|own| own.row.standing == StockStatus::Held.name()) {
        let packs = if is_dispensable(&own.row, &today) { own.row.packs.saturating_sub(own.quarantined) } else { 0 };
        *counts.entry(own.row.product.clone()).or_default() += packs;
    }
    counts
}

/// Like [`dispensable_packs`], for the end of an earlier day. The stock book has no history of holds and recalls,
/// so only those that are still in force count.
pub(crate) fn dispensable_packs_on(node: &Node, member: MemberId, day: Day) -> Result<BTreeMap<String, u64>> {
    let book = StockBook::open(node, member)?;
    let index = book.index();
    let mut batches = BTreeMap::<_, i64>::new();
    for (key, packs) in book.totals()? {
        *batches.entry((key.product, key.lot)).or_default() += i64::try_from(packs).unwrap_or(0);
    }
    for (_, key, movements) in book.days_since(Day(day.0 + 1))? {
        *batches.entry((key.product, key.lot)).or_default() -= movements.packs.net();
    }
    for held in held_packs::packs_on_hold(node, book.rows(), member)?
        .iter()
        .filter(|held| held.state.standing == StockStatus::Held)
    {
        if held.notes.iter().any(|(_, note)| note.day <= day.0) {
            *batches.entry((held.pack.product.clone(), held.lot.clone())).or_default() -= 1;
        }
    }
    let mut counts = BTreeMap::<String, u64>::new();
    for ((product, lot), packs) in batches.into_iter().filter(|(_, packs)| *packs > 0) {
        let Some(Leaf::Lot(lot)) = index.leaf(&index.paths().lot(&product, &lot))? else { continue };
        let is_usable = lot.expiry >= day && lot.state.known() == Some(State::Active);
        *counts.entry(product_text(&product)).or_default() += if is_usable { packs.unsigned_abs() } else { 0 };
    }
    Ok(counts)
}

fn is_dispensable(row: &StockRow, today: &str) -> bool {
    row.state.as_deref() == Some(State::Active.name()) && row.expiry.as_deref().is_some_and(|expiry| expiry >= today)
}

/// Reorder levels, in packs.
const LEVELS: Table<(MemberId, ProductCode), u64> = Table::new("house-level");
