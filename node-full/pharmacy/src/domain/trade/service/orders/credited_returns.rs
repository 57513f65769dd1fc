//! The number of returned packs that an order's credit notes cover, by product.
//!
//! The invoices alone do not tell an uncredited return from a pack that was billed before its shipment. So each credit note
//! states the total so far, and an invoice lowers it if it may bill a credited pack again.

use super::{
    Order, deduction,
    index::Orders,
    product_key_text,
    tally::Tally,
    unreturned::{self, Unreturned},
};
use medproof_ledger::documents;
use medproof_platform::api::problem::Problem;
use std::collections::BTreeMap;

pub(super) type PacksByProduct = BTreeMap<String, u64>;

/// Reads the totals, each limited to the packs that the seller has got back.
pub(super) fn current(
    orders: &Orders,
    order: &Order,
    returns: &BTreeMap<String, Unreturned>,
) -> Result<PacksByProduct, Problem> {
    let mut totals = stated(orders, order)?;
    for (product, packs) in &mut totals {
        *packs = returns.get(product).map_or(0, |it| it.arrived).min(*packs);
    }
    Ok(totals)
}

/// Returns the totals that a new invoice must state, if they have fallen.
///
/// They leave out undone returns, and opened packs that were credited in full, so that those can be billed in part.
pub(super) fn lowered(orders: &Orders, order: &Order) -> Result<Option<PacksByProduct>, Problem> {
    let before = stated(orders, order)?;
    if before.is_empty() {
        return Ok(None);
    }
    let returns = unreturned::of_order(&orders.index(), &Tally::of(orders, order)?, order.head.buyer)?;
    let deductions = deduction::in_force(orders, order)?;
    let mut totals = before.clone();
    for (product, packs) in &mut totals {
        let settled = returns.get(product).map_or(0, |goods| {
            let (units, size) = goods.unbilled(deductions.get(product));
            goods.arrived.saturating_sub(units.div_ceil(size.get().into()))
        });
        *packs = settled.min(*packs);
    }
    Ok((totals != before).then_some(totals))
}

/// Reads the totals of the newest document that has any.
fn stated(orders: &Orders, order: &Order) -> Result<PacksByProduct, Problem> {
    let mut totals = PacksByProduct::new();
    for sale in order.head.sales.iter().rev() {
        let field = documents::read(&orders.rows, &sale.commitment)?.and_then(|it| it.get(FIELD).cloned());
        let Some(found) = field.and_then(|it| serde_json::from_value::<PacksByProduct>(it).ok()) else { continue };
        for (code, packs) in found {
            let total = totals.entry(product_key_text(&orders.index(), order.head.buyer, &code)?).or_default();
            *total = total.saturating_add(packs);
        }
        break;
    }
    Ok(totals)
}

/// The field of a credit note or an invoice that has the totals.
pub(super) const FIELD: &str = "credited_returns";
