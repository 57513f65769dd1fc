//! Reorder levels for medicines.

use super::{Inventory, damaged, decode_u64, member_key, split_member_key};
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
    leaf::State,
};
use medproof_ledger::index::StockStatus;

impl Inventory {
    /// Returns the reorder levels of `member`, each with the stock that can be dispensed `today`.
    pub(crate) fn levels(&self, member: MemberId, today: Day, stock: &[OwnStockRow]) -> Result<Vec<ReorderLevel>> {
        let (mut levels, today) = (Vec::new(), format_day(today));
        for (key, level) in self.rows.from(LEVELS, &member_key(member, &[]), usize::MAX)? {
            let (of, product) = split_member_key(&key)?;
            if of != member {
                break;
            }
            let product = product_text(&ProductCode::from_wire(product).map_err(|cause| damaged().with_source(cause))?);
            let own = stock.iter().filter(|own| own.row.product == product && is_dispensable(&own.row, &today));
            let packs = own.map(|own| own.row.packs.saturating_sub(own.quarantined)).sum();
            levels.push(ReorderLevel { packs, level: decode_u64(&level)?, product });
        }
        Ok(levels)
    }

    /// Sets or removes the reorder level of a product.
    pub(crate) fn set_level(&self, member: MemberId, product: &ProductCode, level: Option<u64>) -> Result {
        let value = level.map(|level| level.to_be_bytes().to_vec());
        self.rows.put(vec![RowChange { table: LEVELS, key: member_key(member, &product.to_wire()), value }])
    }
}

fn is_dispensable(row: &StockRow, today: &str) -> bool {
    row.standing == StockStatus::Held.name()
        && row.state.as_deref() == Some(State::Active.name())
        && row.expiry.as_deref().is_some_and(|expiry| expiry >= today)
}

/// The table of reorder levels. The key is the member ID followed by the product code; the value is the level in packs.
const LEVELS: &str = "house-level";
