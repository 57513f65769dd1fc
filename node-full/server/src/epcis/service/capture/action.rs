//! Converts the intent of an EPCIS event to a ledger action.

use crate::packs::service::action::{self, ActionParams};
use medproof_basics::{
    error::{NodeError, Result},
    keyring,
};
use medproof_core::{
    event::EventKind,
    header::UnixMillis,
    identity::{MemberId, Sscc},
    leaf::Parent,
};
use medproof_epcis::mapping::{self, Intent, IntentDetail, Kind, Reason};
use medproof_ledger::{
    index::Index,
    items::{self, Subject, unit_item},
};
use medproof_rules::{
    Rule,
    body::{
        Act, Aggregate, Capacity, Country, Disaggregate, Dissolve, HoldReason, Items, LotHold, LotRelease,
        LotRestriction, PackRegister, Portion, Reading, RecallDepth, Severity, Site, Temperature, TradeId, TradeStep,
    },
};
use std::num::NonZeroU16;

/// Builds the action for `intent`, including the salts that prove custody of its items.
pub(super) fn act(index: &Index<'_>, intent: &Intent, site: Option<u64>) -> Result<Act> {
    let site = Site(site.unwrap_or(DEFAULT_SITE));
    match &intent.detail {
        IntentDetail::Release { product, lot, expiry } => {
            Ok(Act::LotRelease(LotRelease { product: product.clone(), lot: lot.clone(), expiry: *expiry }))
        }
        IntentDetail::Register { product, lot, quantity, serials } => Ok(Act::PackRegister(PackRegister {
            product: product.clone(),
            lot: lot.clone(),
            quantity: *quantity,
            serials: serials.clone(),
        })),
        IntentDetail::Lot { product, lot } if intent.kind == Kind::LotRecall => Ok(Act::LotRecall(LotRestriction {
            product: product.clone(),
            lot: lot.clone(),
            severity: Severity::NotStated,
            // The event does not specify a recall depth, so use the widest.
            depth: RecallDepth::Patients,
        })),
        IntentDetail::Lot { product, lot } => {
            Ok(Act::LotLift(LotHold { product: product.clone(), lot: lot.clone(), reason: HoldReason::NotStated }))
        }
        IntentDetail::Unit(unit) => with_unit(index, intent, *unit),
        IntentDetail::Trade { counterparty, .. } => {
            let step = TradeStep { trade: TradeId(keyring::random()?), follows: None, counterparty: *counterparty };
            trade(intent.kind, step)
        }
        IntentDetail::Readings(readings) => Ok(reading(readings, resolve_items(index, intent)?)),
        detail => {
            let portions = |items| portions(items, detail);
            action::act(
                EventKind(intent.kind.number()),
                resolve_items(index, intent)?,
                &EventParams { detail, site },
                portions,
            )
        }
    }
}

fn trade(kind: Kind, step: TradeStep) -> Result<Act> {
    Ok(match kind {
        Kind::Order => Act::Order(step),
        Kind::Confirmation => Act::Confirmation(step),
        Kind::Sale => Act::Sale(step),
        Kind::DespatchAdvice => Act::DespatchAdvice(step),
        Kind::Delivery => Act::Delivery(step),
        _ => return Err(unknown()),
    })
}

fn with_unit(index: &Index<'_>, intent: &Intent, sscc: Sscc) -> Result<Act> {
    match intent.kind {
        Kind::Aggregate => {
            let items = resolve_items(index, intent)?;
            let (unit, unit_salt) = items::unit_to_pack(index, sscc)?;
            Ok(Act::Aggregate(Aggregate { unit, unit_salt, items }))
        }
        Kind::Disaggregate => {
            let (unit, unit_salt) = unit_to_unpack(index, sscc)?;
            Ok(Act::Disaggregate(Disaggregate {
                unit,
                unit_salt,
                items: items::without_salts(resolve_items(index, intent)?),
            }))
        }
        Kind::Dissolve => {
            let (unit, salt) = unit_to_unpack(index, sscc)?;
            Ok(Act::Dissolve(Dissolve { unit, salt }))
        }
        _ => Err(unknown()),
    }
}

fn unit_to_unpack(index: &Index<'_>, sscc: Sscc) -> Result<(Parent, medproof_rules::body::EventSalt)> {
    let item = unit_item(index, Capacity::Holder, sscc)?;
    Ok((item.unit, item.salt.ok_or_else(|| NodeError::new(Rule::UnitAbsent))?))
}

/// The parameters of a pack action, taken from an EPCIS event.
struct EventParams<'a> {
    detail: &'a IntentDetail,
    site: Site,
}

impl ActionParams for EventParams<'_> {
    type Error = NodeError;

    fn site(&self) -> Result<Site> {
        Ok(self.site)
    }

    fn consignee(&self) -> Result<MemberId> {
        match self.detail {
            IntentDetail::Consignee(consignee) | IntentDetail::Return { consignee, .. } => Ok(*consignee),
            _ => Err(unknown()),
        }
    }

    fn trade(&self) -> Result<Option<TradeId>> {
        Ok(None)
    }

    fn reason<T>(&self, from_number: fn(u8) -> Option<T>) -> Result<Option<T>> {
        match self.detail {
            IntentDetail::Reason(reason) | IntentDetail::Return { reason, .. } => Ok(from_number(*reason)),
            _ => Err(unknown()),
        }
    }

    fn country(&self) -> Result<Country> {
        let IntentDetail::Country(letters) = self.detail else { return Err(unknown()) };
        Country::new(*letters).map_err(|_| unknown())
    }

    fn undone(&self) -> Result<EventKind> {
        Err(unknown())
    }

    fn allowance_minutes(&self) -> Result<u16> {
        Ok(0)
    }
}

fn reading(readings: &[mapping::Reading], items: Items) -> Act {
    let temperatures = readings.iter().map(|reading| Temperature {
        start: UnixMillis(reading.start_ms),
        end: UnixMillis(reading.end_ms),
        lowest_decicelsius: reading.lowest_decicelsius,
        highest_decicelsius: reading.highest_decicelsius,
    });
    Act::Reading(Reading { items, temperatures: temperatures.collect() })
}

/// Resolves the intent's items. Fails if any of them is not on the ledger.
fn resolve_items(index: &Index<'_>, intent: &Intent) -> Result<Items> {
    let capacity = if intent.kind == Kind::ShipCancel { Capacity::Shipper } else { Capacity::Holder };
    let units = intent.items.units.iter().map(|unit| Subject::Unit(*unit));
    let packs = intent.items.packs.iter().map(|pack| Subject::Pack(pack.clone()));
    let named = items::resolve(index, capacity, &units.chain(packs).collect::<Vec<_>>())?;
    named.found.into_iter().collect::<Result<Vec<_>>>()?;
    Ok(named.items)
}

fn portions(items: Items, detail: &IntentDetail) -> Result<Vec<Portion>> {
    let IntentDetail::Amounts(amounts) = detail else { return Err(unknown()) };
    let portion = |(item, amount): (medproof_rules::body::PackItem, &u16)| {
        let (Some(salt), Some(amount)) = (item.salt, NonZeroU16::new(*amount)) else { return Err(unknown()) };
        Ok(Portion { pack: item.pack, salt, amount })
    };
    items.packs.into_iter().zip(amounts).map(portion).collect()
}

fn unknown() -> NodeError {
    NodeError::new(Reason::NoKind)
}

/// The sender's unnamed default site, used when the event gives none.
const DEFAULT_SITE: u64 = 10_000_000_000_000;
