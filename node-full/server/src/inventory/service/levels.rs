//! Reorder levels for medicines.

use super::{Inventory, InventoryGuard, changes::LocalChange, damaged, decode_u64, member_key, split_member_key};
use crate::{
    api::names::product_text,
    inventory::types::{
        ReorderLevel,
        stock::{OwnStockRow, StockRow},
    },
};
use medproof_basics::{clock::format_day, error::Result, rows::RowChange};
use medproof_core::{
    encoding::WireFormat,
    identity::{Day, MemberId, ProductCode},
    leaf::{Leaf, State},
};
use medproof_ledger::index::StockStatus;
use std::collections::BTreeMap;

impl Inventory {
    /// Returns the reorder levels of `member`, each with the stock that can be dispensed `today`.
    pub(crate) fn levels(&self, member: MemberId, today: Day, stock: &[OwnStockRow]) -> Result<Vec<ReorderLevel>> {
        let (mut levels, packs) = (Vec::new(), dispensable_packs(stock, today));
        for (key, level) in self.rows.from(LEVELS, &member_key(member, &[]), usize::MAX)? {
            let (of, product) = split_member_key(&key)?;
            if of != member {
                break;
            }
            let product = product_text(&ProductCode::from_wire(product).map_err(|cause| damaged().with_source(cause))?);
            let packs = packs.get(&product).copied().unwrap_or(0);
            levels.push(ReorderLevel { packs, level: decode_u64(&level)?, product });
        }
        Ok(levels)
    }

    /// Sets or removes the reorder level of a product.
    pub(crate) fn set_level(&self, member: MemberId, product: &ProductCode, level: Option<u64>) -> Result {
        let value = level.map(|level| level.to_be_bytes().to_vec());
        self.rows.put(vec![RowChange { table: LEVELS, key: member_key(member, &product.to_wire()), value }])?;
        self.changes.note(member, LocalChange::Stock);
        Ok(())
    }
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

impl InventoryGuard<'_> {
    /// Like [`dispensable_packs`], for the end of an earlier day. The stock book has no history of holds and recalls,
    /// so only those that are still in force count.
    pub(crate) fn dispensable_packs_on(&self, member: MemberId, day: Day) -> Result<BTreeMap<String, u64>> {
        let (index, book, mut batches) = (self.index(), self.book(member)?, BTreeMap::<_, i64>::new());
        for (key, packs) in book.totals()? {
            *batches.entry((key.product, key.lot)).or_default() += i64::try_from(packs).unwrap_or(0);
        }
        for (_, key, flows) in book.days_since(Day(day.0 + 1))? {
            *batches.entry((key.product, key.lot)).or_default() -= flows.net();
        }
        for held in self.packs_on_hold(member)?.iter().filter(|held| held.state.standing == StockStatus::Held) {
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
}

fn is_dispensable(row: &StockRow, today: &str) -> bool {
    row.state.as_deref() == Some(State::Active.name()) && row.expiry.as_deref().is_some_and(|expiry| expiry >= today)
}

/// The table of reorder levels. The key is the member ID followed by the product code; the value is the level in packs.
const LEVELS: &str = "house-level";
