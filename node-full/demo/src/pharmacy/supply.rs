//! Builds the events that bring the pharmacy's batches from the manufacturer to the shelf.

use super::{
    Pharmacy, hospital_event,
    plan::{BatchStep, OrderStep},
    temperature,
};
use crate::{
    HOSPITAL,
    region::{self, demo_error},
    year::{MemberEvent, aggregate, event, maker},
};
use medproof_basics::{config::OWN_SITE, error::Result};
use medproof_core::{
    hash::sha256,
    identity::{MemberId, Sscc},
};
use medproof_ledger::{documents, genesis_file::Role, items::ItemReference};
use medproof_rules::body::{
    Act, LotRelease, PackHoldReason, PackRegister, Quarantine, Reading, Receive, SiteId, TradeId, TradeStep,
};
use serde_json::{Value, json};
use std::num::NonZero;

impl Pharmacy<'_> {
    pub(super) fn batch_events(&self, step: BatchStep, number: usize) -> Result<Vec<MemberEvent>> {
        let (batch, entry) = self.plan.batch(number)?;
        let (manufacturer, wholesaler) = (maker(entry.number), entry.wholesaler());
        let by_manufacturer = |act| event(manufacturer, Role::Manufacturer, act);
        let lot = LotRelease { product: entry.medicine.code.clone(), lot: batch.lot.clone(), expiry: batch.expiry };
        let cases = batch.cases.clone().map(sscc).collect::<Result<_>>()?;
        Ok(match step {
            BatchStep::Release => vec![by_manufacturer(Act::LotRelease(lot))],
            BatchStep::Register => vec![by_manufacturer(Act::PackRegister(self.registration(number)?))],
            BatchStep::Pack => {
                batch.cases.clone().map(|case| self.packing(case).map(by_manufacturer)).collect::<Result<_>>()?
            }
            BatchStep::Ship => vec![by_manufacturer(self.year.ship(manufacturer, wholesaler, cases, None)?)],
            BatchStep::Receive => {
                vec![event(wholesaler, Role::Wholesaler, self.year.receive(wholesaler, cases, None)?)]
            }
            BatchStep::RecordLot => vec![hospital_event(Act::LotRecord(lot))],
            BatchStep::RecordPacks => vec![hospital_event(Act::PackRecord(self.registration(number)?))],
        })
    }

    pub(super) fn order_events(&self, step: OrderStep, number: usize) -> Result<Vec<MemberEvent>> {
        let order = self.plan.orders.get(number).ok_or_else(demo_error)?;
        let (case, batch, entry) = self.plan.case(order.case)?;
        let (wholesaler, product, unit) = (entry.wholesaler(), &entry.medicine.gtin, sscc(order.case)?);
        let trade = |stage, document: Value| self.trade_event(number, stage, wholesaler, &document);
        let items = || self.year.items(vec![ItemReference::Unit(unit)]);
        let advice = Some(trade_id(number, TradeStage::DespatchAdvice));
        Ok(match step {
            OrderStep::Place => {
                let document = json!({
                    "number": self.plan.order_number(number, order.day), "product": product, "packs": order.packs,
                    "price": entry.price, "currency": "CNY",
                });
                vec![trade(TradeStage::Order, document)?]
            }
            OrderStep::Confirm => {
                vec![trade(TradeStage::Confirmation, json!({ "product": product, "packs": order.packs }))?]
            }
            OrderStep::Despatch => {
                let note = json!({ "product": product, "lot": batch.lot.as_str(), "packs": case.packs });
                let ship = self.year.ship(wholesaler, HOSPITAL, vec![unit], advice)?;
                vec![trade(TradeStage::DespatchAdvice, note)?, event(wholesaler, Role::Wholesaler, ship)]
            }
            OrderStep::Receive => {
                vec![hospital_event(Act::Receive(Receive { site: SiteId(OWN_SITE), trade: advice, items: items()? }))]
            }
            OrderStep::Accept => {
                let note = json!({ "advised": case.packs, "arrived": case.packs });
                let mut events = vec![trade(TradeStage::Delivery, note)?];
                if entry.needs_cooling() {
                    let temperatures = temperature::transport(number, self.year.node.clock().now(), order.is_too_warm);
                    events.push(hospital_event(Act::Reading(Reading { items: items()?, temperatures })));
                }
                events
            }
            OrderStep::Unpack if order.is_too_warm => {
                let quarantine = Quarantine { reason: PackHoldReason::Temperature, items: items()? };
                vec![hospital_event(Act::Quarantine(quarantine))]
            }
            OrderStep::Unpack => vec![hospital_event(self.year.dissolve(unit)?)],
        })
    }

    fn registration(&self, batch: usize) -> Result<PackRegister> {
        let (batch, entry) = self.plan.batch(batch)?;
        let mut serials = Vec::new();
        for case in batch.cases.clone() {
            serials.extend(self.plan.packs_in(case)?.into_iter().map(|pack| pack.serial));
        }
        let quantity = entry.medicine.info.pack_size.parse().unwrap_or(NonZero::<u16>::MIN);
        Ok(PackRegister { product: entry.medicine.code.clone(), lot: batch.lot.clone(), quantity, serials })
    }

    fn packing(&self, case: usize) -> Result<Act> {
        Ok(aggregate(sscc(case)?, self.year.pack_items(&self.plan.packs_in(case)?)?))
    }

    fn trade_event(&self, order: usize, stage: TradeStage, seller: MemberId, document: &Value) -> Result<MemberEvent> {
        let step = |follows: Option<TradeStage>, counterparty| TradeStep {
            trade: trade_id(order, stage),
            follows: follows.map(|stage| trade_id(order, stage)),
            counterparty,
        };
        let by_seller = |act| event(seller, Role::Wholesaler, act);
        let (member, role, body) = match stage {
            TradeStage::Order => hospital_event(Act::Order(step(None, seller))),
            TradeStage::Confirmation => by_seller(Act::Confirmation(step(Some(TradeStage::Order), HOSPITAL))),
            TradeStage::DespatchAdvice => {
                by_seller(Act::DespatchAdvice(step(Some(TradeStage::Confirmation), HOSPITAL)))
            }
            TradeStage::Delivery => hospital_event(Act::Delivery(step(Some(TradeStage::DespatchAdvice), seller))),
        };
        Ok((member, role, body.with_documents(vec![documents::store(&**self.year.node.ledger(), document)?])))
    }
}

/// A trade step of an order.
#[derive(Clone, Copy)]
enum TradeStage {
    Order,
    Confirmation,
    DespatchAdvice,
    Delivery,
}

fn trade_id(order: usize, stage: TradeStage) -> TradeId {
    TradeId(sha256(format!("step {} of order {order}", stage as u8).as_bytes()).0)
}

/// Returns the SSCC of a case, from a range that the regional lots do not use.
fn sscc(case: usize) -> Result<Sscc> {
    region::sscc(7_000_000_000 + case as u64)
}
