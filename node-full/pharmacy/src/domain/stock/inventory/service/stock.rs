//! A member's stock.

use super::{book::StockBook, held_packs::PackOnHold};
use crate::domain::{
    medicines::service::own,
    restrictions::usability::{Restriction, Usability},
    stock::inventory::types::stock::{OwnStockRow, StockRow},
};
use medproof_basics::{clock::format_day, error::Result, identifiers::parse_product};
use medproof_core::{
    identity::{Lot, MemberId},
    leaf::Leaf,
};
use medproof_ledger::index::{LedgerIndex, StockEntry, StockStatus};
use medproof_platform::api::names::{product_text, state_name};
use std::collections::BTreeMap;

/// Converts the index rows of `member` to their API form, with each lot's expiry date and state.
pub(super) fn of_member(index: &LedgerIndex<'_>, member: MemberId, stock: Vec<StockEntry>) -> Result<Vec<StockRow>> {
    let rows = stock.into_iter().filter(|row| row.member == member);
    let with_lot = |stock: StockEntry| {
        let Some(Leaf::Lot(lot)) = index.leaf(&index.paths().lot(&stock.product, &stock.lot))? else {
            return Ok(to_stock_row(&stock));
        };
        let expiry = format_day(own::expiry(index, member, &stock.product, &lot)?);
        let of_product = index.product(&stock.product)?.map_or(lot.state, |(_, leaf)| leaf.state);
        let state = state_name(lot.state.max(of_product)).to_owned();
        Ok(StockRow { expiry: Some(expiry), state: Some(state), ..to_stock_row(&stock) })
    };
    rows.map(with_lot).collect()
}

/// Splits each row of packs on hand into one row per ward and one row for the store.
pub(super) fn split_by_ward(stock: Vec<StockRow>, book: &StockBook) -> Result<Vec<StockRow>> {
    let mut in_wards = BTreeMap::<_, Vec<_>>::new();
    for (key, packs) in book.totals()? {
        if let Some(ward) = key.location.ward().filter(|_| key.is_serialised) {
            in_wards.entry((product_text(&key.product), key.lot.as_str().to_owned())).or_default().push((ward, packs));
        }
    }
    let mut rows = Vec::new();
    for mut row in stock {
        if row.standing == StockStatus::Held.name() {
            for (ward, packs) in in_wards.remove(&(row.product.clone(), row.lot.clone())).unwrap_or_default() {
                row.packs = row.packs.saturating_sub(packs);
                rows.push(StockRow { ward: Some(ward), packs, ..row.clone() });
            }
        }
        if row.packs > 0 {
            rows.push(row);
        }
    }
    Ok(rows)
}

/// Adds the number of packs on hold to each row. Rows that are split by ward need the `book`.
pub(super) fn with_quarantined(
    rows: Vec<StockRow>,
    on_hold: &[PackOnHold],
    book: Option<&StockBook>,
) -> Result<Vec<OwnStockRow>> {
    let mut counts = BTreeMap::<_, u64>::new();
    for PackOnHold { pack, lot, state, .. } in on_hold {
        let booked = book.map(|book| book.pack(pack)).transpose()?.flatten();
        let ward = booked.filter(|booked| booked.is_on_hand()).and_then(|booked| booked.location.ward());
        let key = (product_text(&pack.product), lot.as_str().to_owned(), state.standing.name().to_owned(), ward);
        *counts.entry(key).or_default() += 1;
    }
    let with_count = |row: StockRow| {
        let key = (row.product.clone(), row.lot.clone(), row.standing.clone(), row.ward);
        OwnStockRow { quarantined: counts.remove(&key).unwrap_or(0), row }
    };
    Ok(rows.into_iter().map(with_count).collect())
}

/// Counts all packs of a batch as quarantined if it is unusable for a reason that its state and date do not show.
pub(super) fn apply_own_restrictions(usability: Usability<'_>, stock: &mut [OwnStockRow]) -> Result {
    for own in stock.iter_mut().filter(|own| own.row.standing == StockStatus::Held.name()) {
        let Some((product, lot)) = parse_product(&own.row.product).zip(Lot::new(&own.row.lot).ok()) else { continue };
        let is_hidden = |found: &Restriction| !found.is_direct() && !matches!(found, Restriction::Expired { .. });
        if usability.restrictions(&product, &lot)?.iter().any(is_hidden) {
            own.quarantined = own.row.packs;
        }
    }
    Ok(())
}

/// Converts an index row to its API form.
pub(crate) fn to_stock_row(row: &StockEntry) -> StockRow {
    StockRow {
        product: product_text(&row.product),
        lot: row.lot.as_str().to_owned(),
        member: row.member.0,
        standing: row.standing.name().to_owned(),
        packs: row.packs,
        expiry: None,
        state: None,
        ward: None,
    }
}
