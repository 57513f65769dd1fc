//! The returned packs of an order that no further credit note is due for, by product.
//!
//! The invoices alone do not tell an uncredited return from a pack that was billed before its shipment. So the documents
//! state two totals. Each credit note has the returns that are credited, and an invoice lowers that if it may bill a credited
//! pack again. An invoice in advance has the returns that were never billed, until a document ends the advance.

use super::{
    Order, deduction,
    index::Orders,
    product_key_text,
    tally::Tally,
    unreturned::{self, Unreturned},
};
use crate::domain::trade::types::orders::OrderLine;
use medproof_ledger::documents;
use medproof_platform::api::problem::Problem;
use std::collections::BTreeMap;

pub(super) type PacksByProduct = BTreeMap<String, u64>;

/// Reads the credited returns, each limited to the packs that the seller has got back.
pub(super) fn current(
    orders: &Orders,
    order: &Order,
    returns: &BTreeMap<String, Unreturned>,
) -> Result<PacksByProduct, Problem> {
    let mut totals = stated(orders, order, CREDITED)?;
    for (product, packs) in &mut totals {
        *packs = returns.get(product).map_or(0, |it| it.arrived).min(*packs);
    }
    Ok(totals)
}

/// Returns the totals that a new invoice changes, each with its field. `billed` has the net packs without and with it.
///
/// The credited returns leave out undone ones, and opened packs that were credited in full, so that those can be billed in part.
pub(super) fn restated(
    orders: &Orders,
    order: &Order,
    lines: &[OrderLine],
    billed: [PacksByProduct; 2],
) -> Result<Vec<(&'static str, PacksByProduct)>, Problem> {
    let returns = unreturned::of_order(&orders.index(), &Tally::of(orders, order)?, order.head.buyer)?;
    let deductions = deduction::in_force(orders, order)?;
    let before = [stated(orders, order, CREDITED)?, stated(orders, order, UNBILLED)?];
    let mut credited = before[0].clone();
    for (product, packs) in &mut credited {
        let settled = returns.get(product).map_or(0, |goods| {
            let (units, size) = goods.unbilled(deductions.get(product));
            goods.arrived.saturating_sub(units.div_ceil(size.get().into()))
        });
        *packs = settled.min(*packs);
    }
    let mut unbilled = PacksByProduct::new();
    for (line, goods) in lines.iter().filter_map(|it| Some((it, returns.get(&it.product)?))) {
        let of = |totals: &PacksByProduct| totals.get(&line.product).copied().unwrap_or(0);
        let open = goods.arrived.saturating_sub(of(&credited));
        let kept = line.in_transit + line.received + goods.packs;
        let [earlier, total] = billed.each_ref().map(of);
        if total <= kept + open {
            continue;
        }
        // The earlier invoices have left the returns out, or this one lacks them of the ordered quantity.
        let room = (kept + open).saturating_sub(earlier);
        let left_out = if earlier >= kept.max(1) { room } else { 0 };
        let lacking = line.ordered.unwrap_or(0).saturating_sub(total + of(&credited)).min(room);
        let packs = left_out.max(lacking).max(of(&before[1])).min(open);
        unbilled.extend((packs > 0).then(|| (line.product.clone(), packs)));
    }
    let totals = [(CREDITED, credited), (UNBILLED, unbilled)].into_iter().zip(before);
    Ok(totals.filter(|((_, new), old)| new != old).map(|(changed, _)| changed).collect())
}

/// Reads the totals of the newest document that has `field`.
pub(super) fn stated(orders: &Orders, order: &Order, field: &str) -> Result<PacksByProduct, Problem> {
    let mut totals = PacksByProduct::new();
    for sale in order.head.sales.iter().rev() {
        let value = documents::read(&orders.rows, &sale.commitment)?.and_then(|it| it.get(field).cloned());
        let Some(found) = value.and_then(|it| serde_json::from_value::<PacksByProduct>(it).ok()) else { continue };
        for (code, packs) in found {
            let total = totals.entry(product_key_text(&orders.index(), order.head.buyer, &code)?).or_default();
            *total = total.saturating_add(packs);
        }
        break;
    }
    Ok(totals)
}

/// The field of a credit note or an invoice that has the credited returns.
pub(super) const CREDITED: &str = "credited_returns";
/// The same for the returns that were never billed.
pub(super) const UNBILLED: &str = "unbilled_returns";
