//! The costs of receipts, and costs that a pharmacist enters later.

use super::{Mark, Position, Price, types::NewCost};
use crate::domain::{
    medicines::service::{corrections::canonical, links, own},
    money::Money,
    settings,
    stock::has_had,
};
use medproof_basics::{
    db::{IndexEntries, Json, Readable, Table},
    error::NodeError,
};
use medproof_core::{
    hash::{Digest, sha256},
    header::UnixMillis,
    identity::{Lot, MemberId, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, names, problem::Problem};
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// The costs that were entered for one medicine. Batch numbers are in upper case, and empty for all batches.
#[derive(Default)]
pub(crate) struct EnteredCosts {
    /// Oldest first.
    late: Vec<LateCost>,
    /// Oldest first.
    pub(crate) changes: Vec<(UnixMillis, CostChange)>,
}

/// A change in the cost of goods that were received earlier.
pub(crate) enum CostChange {
    /// A new cost for a batch's stock on hand.
    Revaluation(String, Price),
    Receipt(ReceivedBatch, Amendment),
}

/// A batch on the goods receipt with this ID.
pub(crate) type ReceivedBatch = (Digest, ProductCode, Lot);

/// The correction of a batch on a goods receipt. The journal has any change in its quantity.
#[derive(Deserialize, Serialize)]
pub(crate) struct Amendment {
    pub(crate) received_ms: u64,
    /// The right cost, if it changed.
    pub(crate) price: Option<Price>,
}

/// The cost of the earlier receipts that had none.
#[derive(Deserialize, Serialize)]
struct LateCost {
    lot: String,
    price: Price,
    mark: Mark,
}

/// Enters a cost for the receipts without one, or revalues the stock on hand. `is_missing` tells whether a batch, or with
/// `None` any batch, lacks a cost.
pub fn enter(
    node: &Node,
    member: MemberId,
    new: &NewCost,
    is_missing: impl FnOnce(&ProductCode, Option<&Lot>) -> Result<bool, Problem>,
) -> Result<(), Problem> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let product = canonical(&index, new.product.trim())?;
    let (currency, contents) = (settings::read(&view, member)?.currency, own::contents(&index, member, &product)?);
    let price = Price::new(Money::typed(&new.price)?, &currency, contents.per_pack);
    let codes = links::products(&index, member, &product)?;
    let lot = new.lot.as_deref().map(|lot| names::lot(lot.trim())).transpose()?;
    if let Some(lot) = &lot {
        let had = codes.iter().map(|code| has_had(&index, member, code, Some(lot))).collect::<Result<Vec<_>, _>>()?;
        had.contains(&true).then_some(()).ok_or_else(|| invalid::value("lot", lot.as_str(), "invalid.cost-batch"))?;
    }
    let is_missing = !new.revalue && is_missing(&product, lot.as_ref())?;
    let lot = lot.map(|lot| lot.as_str().to_ascii_uppercase()).unwrap_or_default();
    node.db().write(member, |tx| {
        if new.revalue {
            return Ok(REVALUATIONS.insert(tx, &(member, product, node.clock().now(), lot), &price)?);
        }
        let mut entered = LATE_COSTS.get(tx, &(member, product.clone()))?.unwrap_or_default();
        if !is_missing {
            let is_repeat = entered.last().is_some_and(|last| (&last.lot, &last.price) == (&lot, &price));
            return is_repeat
                .then_some(())
                .ok_or_else(|| invalid::parameter("revalue").because("invalid.cost-entered"));
        }
        entered.push(LateCost { lot, price, mark: Mark::now(node, tx, member)? });
        Ok(LATE_COSTS.insert(tx, &(member, product), &entered)?)
    })
}

impl EnteredCosts {
    /// Reads the costs in `currency` under all of a medicine's codes.
    pub(crate) fn read(
        index: &LedgerIndex<'_>,
        member: MemberId,
        codes: &[ProductCode],
        currency: &str,
    ) -> Result<Self, NodeError> {
        let mut costs = Self::default();
        for prefix in codes.iter().map(|code| (member, code.clone())) {
            let (rows, current_size) = (index.view(), own::contents(index, member, &prefix.1)?.per_pack);
            for cost in
                LATE_COSTS.get(rows, &prefix)?.into_iter().flatten().filter(|cost| cost.price.currency == currency)
            {
                costs.late.push(LateCost { price: Price { current_size, ..cost.price }, ..cost });
            }
            for row in REVALUATIONS.under(rows, &prefix) {
                let ((.., time, lot), price) = row?;
                if price.currency == currency {
                    costs.changes.push((time, CostChange::Revaluation(lot, Price { current_size, ..price })));
                }
            }
            for row in AMENDMENTS.under(rows, &prefix) {
                let ((_, product, (time, _), receipt, lot), amendment) = row?;
                costs.changes.push((time, CostChange::Receipt((receipt, product, lot), amendment)));
            }
        }
        costs.late.sort_by_key(|cost| cost.mark.time_ms);
        costs.changes.sort_by_key(|(time, _)| *time);
        Ok(costs)
    }

    /// Returns the first cost that was entered after a receipt, or by correcting it. Without `receipt`, it is that of
    /// stock that came in no receipt.
    pub(crate) fn of_batch(
        &self,
        lot: &str,
        receipt: Option<Position>,
        batch: Option<&ReceivedBatch>,
    ) -> Option<&Price> {
        let is_later = |cost: &LateCost| receipt.is_none_or(|position| !cost.mark.is_before(position));
        let late = self.late.iter().find(|cost| (cost.lot.is_empty() || cost.lot == lot) && is_later(cost));
        let mut corrected = self.amendments().filter(|(_, corrected, _)| Some(*corrected) == batch);
        let corrected = corrected.find_map(|(time, _, amendment)| Some((time.0, amendment.price.as_ref()?)));
        let both = late.map(|cost| (cost.mark.time_ms, &cost.price)).into_iter().chain(corrected);
        both.min_by_key(|(time_ms, _)| *time_ms).map(|(_, price)| price)
    }

    /// Returns true if a receipt had been corrected at `time`, give or take the clocks of ledger and journal.
    pub(crate) fn is_amended(&self, batch: &ReceivedBatch, time: UnixMillis) -> bool {
        self.amendments().any(|(at, amended, _)| amended == batch && at.0 <= time.0 + 60_000)
    }

    /// Iterates over the corrections of receipts, oldest first.
    pub(crate) fn amendments(&self) -> impl Iterator<Item = (UnixMillis, &ReceivedBatch, &Amendment)> {
        self.changes.iter().filter_map(|(time, change)| match change {
            CostChange::Receipt(batch, amendment) => Some((*time, batch, amendment)),
            CostChange::Revaluation(..) => None,
        })
    }
}

/// Returns the ID that stands for a goods receipt if the event `at` has received packs without one.
pub(crate) fn event_receipt(at: LeafIndex) -> Digest {
    sha256(&[&b"medproof event receipt"[..], &at.0.to_be_bytes()].concat())
}

/// Lists the products with a receipt that was corrected in a period.
pub(crate) fn amended_products(
    rows: &impl Readable,
    member: MemberId,
    times: &Range<UnixMillis>,
) -> Result<Vec<ProductCode>, NodeError> {
    let found = AMENDED_AT.under(rows, &member).from(&(member, times.start)).before(&(member, times.end));
    found.keys().map(|key| Ok(key?.2)).collect()
}

fn index_amendment((member, product, (time, _), ..): &AmendmentKey, _: &Amendment, entries: &mut IndexEntries) {
    entries.add(AMENDED_AT, &(*member, *time, product.clone()), &());
}

/// The product, the time and number of the correction, the receipt's ID and the batch.
type AmendmentKey = (MemberId, ProductCode, (UnixMillis, u64), Digest, Lot);

pub(crate) const AMENDMENTS: Table<AmendmentKey, Json<Amendment>> =
    Table::new("receipt-amendment").with_indexes(index_amendment);
const AMENDED_AT: Table<(MemberId, UnixMillis, ProductCode), ()> = Table::new("receipt-amendment-time");
/// The cost of each product of a goods receipt, by the receipt's ID.
pub(crate) const RECEIPT_COSTS: Table<(MemberId, Digest, ProductCode), Json<Price>> = Table::new("receipt-cost");
/// The costs that an imported list gives single batches. They win over [`RECEIPT_COSTS`].
pub(crate) const BATCH_COSTS: Table<(MemberId, ReceivedBatch), Json<Price>> = Table::new("receipt-batch-cost");
/// The time of each receipt that is opening stock, by its ID.
pub(crate) const OPENING_RECEIPTS: Table<(MemberId, Digest), UnixMillis> = Table::new("receipt-opening");
const LATE_COSTS: Table<(MemberId, ProductCode), Json<Vec<LateCost>>> = Table::new("late-cost");
const REVALUATIONS: Table<(MemberId, ProductCode, UnixMillis, String), Json<Price>> = Table::new("revaluation");
