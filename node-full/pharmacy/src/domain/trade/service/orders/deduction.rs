//! The part of a credited pack's price that the seller keeps, because the pack came back opened.

use super::{Order, document::amount, index::Orders, product_key_text};
use crate::domain::{
    money::{Money, UnitValue, format_amount},
    trade::types::orders::{LooseCredit, NewOrderLine},
};
use medproof_ledger::documents;
use medproof_platform::api::problem::Problem;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, num::NonZeroU32};

/// A credit note's change in the base units of a product that stay billed.
///
/// It has both totals, so that the rounded amounts of all notes add up to the price of the packs.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub(crate) struct Deduction {
    pub(super) product: String,
    pub(super) pack_size: NonZeroU32,
    /// The invoiced price of a pack.
    pub(super) price: Option<String>,
    pub(super) before: u32,
    pub(super) after: u32,
}

impl Deduction {
    /// Returns the deduction that follows this one, unless the total stays the same.
    pub(super) fn changed_to(&self, units: u64) -> Option<Self> {
        let after = u32::try_from(units).unwrap_or(u32::MAX);
        (after != self.after).then(|| Self { before: self.after, after, ..self.clone() })
    }

    /// Returns the price in ten-thousandths.
    pub(super) fn exact_price(&self) -> Option<i64> {
        Money::parse(self.price.as_deref()?)?.ten_thousandths()
    }

    pub(super) fn describe(&self, currency: Option<&str>) -> LooseCredit {
        let currency = currency.unwrap_or_default();
        LooseCredit {
            product: self.product.clone(),
            units: i64::from(self.before) - i64::from(self.after),
            pack_size: self.pack_size.get(),
            amount: self.credited(currency).map(|it| format_amount(it, currency)),
        }
    }

    /// Returns the amount that it adds to its note, in minor units.
    fn credited(&self, currency: &str) -> Option<i128> {
        let unit = UnitValue::of_pack(Money::parse(self.price.as_deref()?)?, self.pack_size.get().into(), currency);
        // The books round the units that come back, not those that stay.
        let kept = |units: u32| {
            let whole = i64::from(units.div_ceil(self.pack_size.get())) * i64::from(self.pack_size.get());
            unit.times(whole) - unit.times(whole - i64::from(units))
        };
        Some(kept(self.before) - kept(self.after))
    }
}

/// Reads the deductions of an order that are still in force, by product.
pub(super) fn in_force(orders: &Orders, order: &Order) -> Result<BTreeMap<String, Deduction>, Problem> {
    let mut found = BTreeMap::new();
    for sale in &order.head.sales {
        let field = documents::read(&orders.rows, &sale.commitment)?.and_then(|it| it.get(FIELD).cloned());
        for deduction in field.and_then(|it| serde_json::from_value::<Vec<Deduction>>(it).ok()).unwrap_or_default() {
            found.insert(product_key_text(&orders.index(), order.head.buyer, &deduction.product)?, deduction);
        }
    }
    found.retain(|_, it| it.after > 0);
    Ok(found)
}

/// Sums a credit note, if it has contents and each has a price.
pub(super) fn total(lines: &[NewOrderLine], deductions: &[Deduction], currency: Option<&str>) -> Option<String> {
    let code = currency.unwrap_or_default();
    let packs = lines.iter().map(|it| Some(UnitValue::of_pack(amount(it, currency)?, 1, code).times(1)));
    let amounts: Vec<_> = packs.chain(deductions.iter().map(|it| it.credited(code))).collect::<Option<_>>()?;
    amounts.into_iter().reduce(i128::saturating_add).map(|sum| format_amount(sum, code))
}

/// The field of a credit note's document that lists its deductions.
pub(super) const FIELD: &str = "deductions";
