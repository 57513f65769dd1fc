//! Converts a `LedgerIntent` (the ledger change that an EPCIS event maps to) into a ledger action.

use medproof_basics::{
    error::{NodeError, Result},
    keyring,
};
use medproof_core::{
    event::EventKind,
    header::UnixMillis,
    identity::{MemberId, Sscc},
    leaf::ParentUnitId,
};
use medproof_epcis::mapping::{self, LedgerEventKind, LedgerIntent, LedgerIntentData, Reason};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, ItemReference, unit_item},
};
use medproof_pharmacy::domain::{action, action::ActionParams};
use medproof_rules::{
    Rule,
    body::{
        Act, AggregationBody, Capacity, CountryCode, DisaggregationBody, DispensedPortion, Dissolve, EventItems,
        HoldReason, LotHold, LotRelease, LotRestriction, PackRegister, Reading, RecallDepth, Severity, SiteId,
        TemperatureRangeOverTime, TradeId, TradeStep,
    },
};
use std::num::NonZeroU16;

/// Builds the action for `intent`, including the salts that prove custody of its items.
pub(super) fn act(index: &LedgerIndex<'_>, intent: &LedgerIntent, site: Option<u64>) -> Result<Act> {
    let site = SiteId(site.unwrap_or(DEFAULT_SITE));
    match &intent.detail {
        LedgerIntentData::Release { product, lot, expiry } => {
            Ok(Act::LotRelease(LotRelease { product: product.clone(), lot: lot.clone(), expiry: *expiry }))
        }
        LedgerIntentData::Register { product, lot, quantity, serials } => Ok(Act::PackRegister(PackRegister {
            product: product.clone(),
            lot: lot.clone(),
            quantity: *quantity,
            serials: serials.clone(),
        })),
        LedgerIntentData::Lot { product, lot } if intent.kind == LedgerEventKind::LotRecall => {
            Ok(Act::LotRecall(LotRestriction {
                product: product.clone(),
                lot: lot.clone(),
                severity: Severity::NotStated,
                // The event does not specify a recall depth, so use the widest.
                depth: RecallDepth::Patients,
            }))
        }
        LedgerIntentData::Lot { product, lot } => {
            Ok(Act::LotLift(LotHold { product: product.clone(), lot: lot.clone(), reason: HoldReason::NotStated }))
        }
        LedgerIntentData::Unit(unit) => with_unit(index, intent, *unit),
        LedgerIntentData::Trade { counterparty, .. } => {
            let step = TradeStep { trade: TradeId(keyring::random()?), follows: None, counterparty: *counterparty };
            trade(intent.kind, step)
        }
        LedgerIntentData::Readings(readings) => Ok(reading(readings, resolve_items(index, intent)?)),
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

fn trade(kind: LedgerEventKind, step: TradeStep) -> Result<Act> {
    Ok(match kind {
        LedgerEventKind::Order => Act::Order(step),
        LedgerEventKind::Confirmation => Act::Confirmation(step),
        LedgerEventKind::Sale => Act::Sale(step),
        LedgerEventKind::DespatchAdvice => Act::DespatchAdvice(step),
        LedgerEventKind::Delivery => Act::Delivery(step),
        _ => return Err(unknown()),
    })
}

fn with_unit(index: &LedgerIndex<'_>, intent: &LedgerIntent, sscc: Sscc) -> Result<Act> {
    match intent.kind {
        LedgerEventKind::Aggregate => {
            let items = resolve_items(index, intent)?;
            let (unit, unit_salt) = items::unit_to_pack(index, sscc)?;
            Ok(Act::Aggregate(AggregationBody { unit, unit_salt, items }))
        }
        LedgerEventKind::Disaggregate => {
            let (unit, unit_salt) = unit_to_unpack(index, sscc)?;
            Ok(Act::Disaggregate(DisaggregationBody {
                unit,
                unit_salt,
                items: items::without_salts(resolve_items(index, intent)?),
            }))
        }
        LedgerEventKind::Dissolve => {
            let (unit, salt) = unit_to_unpack(index, sscc)?;
            Ok(Act::Dissolve(Dissolve { unit, salt }))
        }
        _ => Err(unknown()),
    }
}

fn unit_to_unpack(index: &LedgerIndex<'_>, sscc: Sscc) -> Result<(ParentUnitId, medproof_rules::body::EventSalt)> {
    let item = unit_item(index, Capacity::Holder, sscc)?;
    Ok((item.unit, item.salt.ok_or_else(|| NodeError::new(Rule::UnitAbsent))?))
}

/// The parameters of a pack action, taken from an EPCIS event.
struct EventParams<'a> {
    detail: &'a LedgerIntentData,
    site: SiteId,
}

impl ActionParams for EventParams<'_> {
    type Error = NodeError;

    fn site(&self) -> Result<SiteId> {
        Ok(self.site)
    }

    fn consignee(&self) -> Result<MemberId> {
        match self.detail {
            LedgerIntentData::Consignee(consignee) | LedgerIntentData::Return { consignee, .. } => Ok(*consignee),
            _ => Err(unknown()),
        }
    }

    fn trade(&self) -> Result<Option<TradeId>> {
        Ok(None)
    }

    fn reason<T>(&self, from_number: fn(u8) -> Option<T>) -> Result<Option<T>> {
        match self.detail {
            LedgerIntentData::Reason(reason) | LedgerIntentData::Return { reason, .. } => Ok(from_number(*reason)),
            _ => Err(unknown()),
        }
    }

    fn country(&self) -> Result<CountryCode> {
        let LedgerIntentData::Country(letters) = self.detail else { return Err(unknown()) };
        CountryCode::new(*letters).map_err(|_| unknown())
    }

    fn undone(&self) -> Result<EventKind> {
        Err(unknown())
    }

    fn allowance_minutes(&self) -> Result<u16> {
        Ok(0)
    }
}

fn reading(readings: &[mapping::TemperatureReading], items: EventItems) -> Act {
    let temperatures = readings.iter().map(|reading| TemperatureRangeOverTime {
        start: UnixMillis(reading.start_ms),
        end: UnixMillis(reading.end_ms),
        lowest_decicelsius: reading.lowest_decicelsius,
        highest_decicelsius: reading.highest_decicelsius,
    });
    Act::Reading(Reading { items, temperatures: temperatures.collect() })
}

/// Resolves the intent's items. Fails if any of them is not on the ledger.
fn resolve_items(index: &LedgerIndex<'_>, intent: &LedgerIntent) -> Result<EventItems> {
    let capacity = if intent.kind == LedgerEventKind::ShipCancel { Capacity::Shipper } else { Capacity::Holder };
    let units = intent.items.units.iter().map(|unit| ItemReference::Unit(*unit));
    let packs = intent.items.packs.iter().map(|pack| ItemReference::Pack(pack.clone()));
    let named = items::resolve(index, capacity, &units.chain(packs).collect::<Vec<_>>())?;
    named.found.into_iter().collect::<Result<Vec<_>>>()?;
    Ok(named.items)
}

fn portions(items: EventItems, detail: &LedgerIntentData) -> Result<Vec<DispensedPortion>> {
    let LedgerIntentData::Amounts(amounts) = detail else { return Err(unknown()) };
    let portion = |(item, amount): (medproof_rules::body::EventPackRef, &u16)| {
        let (Some(salt), Some(amount)) = (item.salt, NonZeroU16::new(*amount)) else { return Err(unknown()) };
        Ok(DispensedPortion { pack: item.pack, salt, amount })
    };
    items.packs.into_iter().zip(amounts).map(portion).collect()
}

fn unknown() -> NodeError {
    NodeError::new(Reason::NoKind)
}

/// The sender's unnamed default site, used when the event gives none.
const DEFAULT_SITE: u64 = 10_000_000_000_000;
