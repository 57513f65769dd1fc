//! Sums what the parties of an order have shipped, received and returned, by batch.

use super::{Order, index::Orders, tally::Tally};
use medproof_basics::db::Readable;
use medproof_core::identity::{PackId, ProductCode};
use medproof_platform::api::{names::product_text, problem::Problem};
use std::collections::BTreeMap;

/// Both parties' packs of one batch.
#[derive(Default)]
pub(super) struct Flows {
    pub(super) lot: String,
    pub(super) shipped: u64,
    pub(super) received: u64,
    pub(super) returned: u64,
    pub(super) taken_back: u64,
    /// The part of `taken_back` that the seller has noted as refused at the door.
    noted_refused: u64,
}

impl Flows {
    /// Returns the packs that came back without a return, so that they explain no later one. A receipt can disprove that.
    pub(super) fn refused(&self) -> u64 {
        self.noted_refused.min(self.taken_back).min(self.shipped.saturating_sub(self.received))
    }

    /// Returns the returned packs that the seller has not taken back.
    pub(super) fn returning(&self) -> u64 {
        self.returned.saturating_sub(self.taken_back - self.refused())
    }

    /// Returns the shipped packs that have neither arrived nor been refused at the door.
    pub(super) fn lacking(&self) -> u64 {
        self.shipped.saturating_sub(self.received + self.taken_back.saturating_sub(self.returned).max(self.refused()))
    }

    /// Returns the returned packs that the seller has not taken back, without those that it never shipped as this batch.
    pub(super) fn not_back(&self) -> u64 {
        self.returning().saturating_sub(self.received.saturating_sub(self.shipped))
    }

    /// Returns the packs that the seller has taken back, although the buyer has neither returned nor refused them.
    pub(super) const fn unannounced(&self) -> u64 {
        self.taken_back.saturating_sub(self.returned + self.shipped.saturating_sub(self.received))
    }
}

/// The flows by ordered product, batch number in upper case, and whether the ledger has them.
pub(super) type FlowsByBatch = BTreeMap<(ProductCode, String, bool), Flows>;

/// Adds up the statements and the packs of an order.
pub(super) fn sum_flows(orders: &Orders, tally: &Tally) -> Result<FlowsByBatch, Problem> {
    fn line<'a>(all: &'a mut FlowsByBatch, product: ProductCode, lot: &str, has_serials: bool) -> &'a mut Flows {
        let new = || Flows { lot: lot.to_owned(), ..Flows::default() };
        all.entry((product, lot.to_ascii_uppercase(), has_serials)).or_insert_with(new)
    }
    let mut all = FlowsByBatch::new();
    for it in &tally.seller.batches {
        let flows = line(&mut all, tally.seller.as_ordered(&it.product)?, &it.lot, false);
        flows.shipped += u64::from(it.sent);
        flows.taken_back += u64::from(it.received);
        flows.noted_refused += u64::from(it.refused);
    }
    for it in &tally.buyer.batches {
        let flows = line(&mut all, tally.buyer.as_ordered(&it.product)?, &it.lot, false);
        flows.returned += u64::from(it.sent);
        flows.received += u64::from(it.received);
    }
    let mut count = |pack: &PackId, has_serials, add: &dyn Fn(&mut Flows)| -> Result<(), Problem> {
        if let Some(leaf) = orders.index().lot_of(pack)? {
            let product = tally.buyer.as_ordered(&product_text(&pack.product))?;
            add(line(&mut all, product, leaf.lot.as_str(), has_serials));
        }
        Ok(())
    };
    tally.recorded_packs().try_for_each(|pack| count(&pack, false, &|it| it.received += 1))?;
    for (pack, is_return) in &tally.removed {
        count(pack, false, &|it| if *is_return { it.returned += 1 } else { it.received -= 1 })?;
    }
    tally.returning.iter().try_for_each(|pack| count(pack, true, &|it| it.returned += 1))?;
    Ok(all)
}

/// Counts the packs that are in the counted stock of both parties under the same batch number.
pub(super) fn held_twice(orders: &Orders, rows: &impl Readable, order: &Order) -> Result<u64, Problem> {
    let flows = sum_flows(orders, &Tally::with_reserved(orders, rows, order)?)?;
    let counted = flows.iter().filter(|((.., has_serials), _)| !has_serials);
    Ok(counted.map(|(_, it)| it.received.saturating_sub(it.shipped) + it.unannounced()).sum())
}
