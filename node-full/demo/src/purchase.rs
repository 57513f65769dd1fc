//! The purchases in the demo year. Each customer buys part of a lot, in trade steps from order to delivery.

use crate::{
    region::DemoMember,
    year::{DemoLot, DemoYearGenerator, PACKS_PER_CASE},
};
use medproof_basics::{error::Result, keyring};
use medproof_core::{
    hash::Digest,
    identity::{MemberId, Sscc},
};
use medproof_ledger::{documents, genesis_file::Role};
use medproof_rules::body::{Act, EventBody, TradeId, TradeStep};
use serde_json::{Value, json};

/// A customer's purchase of a share of a lot.
pub(crate) struct Purchase<'a> {
    /// The lot.
    pub(crate) batch: &'a DemoLot,
    /// The buyer.
    pub(crate) customer: &'a DemoMember,
    /// The cases that the customer buys.
    pub(crate) cases: &'a [Sscc],
    /// The ID of the most recent trade step.
    last: Option<TradeId>,
}

/// The party that performs a trade step.
#[derive(Clone, Copy)]
pub(crate) enum TradeSide {
    Buyer,
    Seller,
}

impl<'a> Purchase<'a> {
    /// Creates one purchase per customer and lot, in shipping order.
    pub(crate) fn all(batches: &[&'a DemoLot]) -> Vec<Self> {
        let mut purchases = Vec::new();
        for batch in batches {
            purchases.extend(batch.shares().map(|(customer, _, cases)| Self { batch, customer, cases, last: None }));
        }
        purchases
    }

    /// Returns true if this is a purchase from `batch`.
    pub(crate) fn is_of(&self, batch: &DemoLot) -> bool {
        std::ptr::eq(self.batch, batch)
    }

    /// Returns the ID of the most recent trade step, which the shipment refers to.
    pub(crate) const fn trade(&self) -> Option<TradeId> {
        self.last
    }

    fn document(&self) -> Value {
        json!({
            "product": self.batch.medicine.gtin, "lot": self.batch.lot.as_str(),
            "cases": self.cases.len(), "packs": self.cases.len() * PACKS_PER_CASE,
        })
    }

    /// Builds the event for the next trade step.
    fn step(
        &mut self,
        year: &DemoYearGenerator,
        (side, act): (TradeSide, fn(TradeStep) -> Act),
    ) -> Result<(MemberId, Role, EventBody)> {
        self.step_with(year, (side, act), &self.document())
    }

    fn step_with(
        &mut self,
        year: &DemoYearGenerator,
        (side, act): (TradeSide, fn(TradeStep) -> Act),
        document: &Value,
    ) -> Result<(MemberId, Role, EventBody)> {
        let (buyer, seller) = (self.customer.member, self.batch.wholesaler);
        let (member, role, counterparty) = match side {
            TradeSide::Buyer => (buyer, self.customer.role, seller),
            TradeSide::Seller => (seller, Role::Wholesaler, buyer),
        };
        let trade = TradeId(keyring::random()?);
        let follows = self.last.replace(trade);
        let commitment = documents::store(&**year.node.ledger(), document)?;
        let body = EventBody::new(Digest::ZERO, act(TradeStep { trade, follows, counterparty }));
        Ok((member, role, body.with_documents(vec![commitment])))
    }
}

impl DemoYearGenerator {
    /// Records the same trade step for all purchases concurrently.
    pub(crate) async fn step(
        &self,
        purchases: &mut [Purchase<'_>],
        side: TradeSide,
        act: fn(TradeStep) -> Act,
    ) -> Result {
        let events = purchases.iter_mut().map(|purchase| purchase.step(self, (side, act))).collect::<Result<_>>()?;
        self.submit_events(events).await
    }

    /// Records a customer's report of a pack with the wrong lot printed on it.
    pub(crate) async fn misprint(&self, purchase: &mut Purchase<'_>, serial: &str, lot: &str) -> Result {
        let document = json!({ "missing": [], "over": [], "misaligned": [{ "serial": serial, "lot_printed": lot }] });
        let event = purchase.step_with(self, (TradeSide::Buyer, Act::Discrepancy), &document)?;
        self.submit_events(vec![event]).await
    }
}
