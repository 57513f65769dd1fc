//! Converts the intent of an EPCIS event to a ledger action.

use crate::{
    api::fault::{Fault, Result},
    ledger::{
        index::Index,
        items::{self, Subject, unit_item},
        keyring,
    },
    service::deed::{self, Said},
};
use medproof_core::{
    event::EventKind,
    header::UnixMillis,
    identity::{MemberId, Sscc},
    leaf::Parent,
};
use medproof_epcis::mapping::{self, Detail, Kind, Reason, Wish};
use medproof_rules::{
    Rule,
    body::{
        Act, Aggregate, Capacity, Country, Depth, Disaggregate, Dissolve, HoldReason, Items, LotHold, LotMeasure,
        LotRelease, PackRegister, Portion, Reading, Severity, Site, Temperature, TradeId, TradeStep,
    },
};
use std::num::NonZeroU16;

/// Builds the action for `wish`, including the salts that prove custody of its items.
pub(super) fn act(index: &Index<'_>, wish: &Wish, site: Option<u64>) -> Result<Act> {
    let site = Site(site.unwrap_or(OWN_PLACE));
    match &wish.detail {
        Detail::Release { product, lot, expiry } => {
            Ok(Act::LotRelease(LotRelease { product: product.clone(), lot: lot.clone(), expiry: *expiry }))
        }
        Detail::Register { product, lot, quantity, serials } => Ok(Act::PackRegister(PackRegister {
            product: product.clone(),
            lot: lot.clone(),
            quantity: *quantity,
            serials: serials.clone(),
        })),
        Detail::Lot { product, lot } if wish.kind == Kind::LotRecall => Ok(Act::LotRecall(LotMeasure {
            product: product.clone(),
            lot: lot.clone(),
            severity: Severity::NotStated,
            // The event does not specify a recall depth, so use the widest.
            depth: Depth::Patients,
        })),
        Detail::Lot { product, lot } => {
            Ok(Act::LotLift(LotHold { product: product.clone(), lot: lot.clone(), reason: HoldReason::NotStated }))
        }
        Detail::Unit(unit) => with_unit(index, wish, *unit),
        Detail::Trade { counterparty, .. } => {
            let step = TradeStep { trade: TradeId(keyring::random()?), follows: None, counterparty: *counterparty };
            trade(wish.kind, step)
        }
        Detail::Readings(readings) => Ok(reading(readings, named(index, wish)?)),
        detail => {
            let portions = |items| portions(items, detail);
            deed::act(EventKind(wish.kind.number()), named(index, wish)?, &Read { detail, site }, portions)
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

fn with_unit(index: &Index<'_>, wish: &Wish, sscc: Sscc) -> Result<Act> {
    match wish.kind {
        Kind::Aggregate => {
            let items = named(index, wish)?;
            let (unit, unit_salt) = items::unit_to_pack(index, sscc)?;
            Ok(Act::Aggregate(Aggregate { unit, unit_salt, items }))
        }
        Kind::Disaggregate => {
            let (unit, unit_salt) = opened(index, sscc)?;
            Ok(Act::Disaggregate(Disaggregate { unit, unit_salt, items: items::without_salts(named(index, wish)?) }))
        }
        Kind::Dissolve => {
            let (unit, salt) = opened(index, sscc)?;
            Ok(Act::Dissolve(Dissolve { unit, salt }))
        }
        _ => Err(unknown()),
    }
}

fn opened(index: &Index<'_>, sscc: Sscc) -> Result<(Parent, medproof_rules::body::EventSalt)> {
    let item = unit_item(index, Capacity::Holder, sscc)?;
    Ok((item.unit, item.salt.ok_or_else(|| Fault::new(Rule::UnitAbsent))?))
}

/// The parameters of a pack action, taken from an EPCIS event.
struct Read<'a> {
    detail: &'a Detail,
    site: Site,
}

impl Said for Read<'_> {
    type Error = Fault;

    fn site(&self) -> Result<Site> {
        Ok(self.site)
    }

    fn consignee(&self) -> Result<MemberId> {
        match self.detail {
            Detail::Consignee(consignee) | Detail::Return { consignee, .. } => Ok(*consignee),
            _ => Err(unknown()),
        }
    }

    fn trade(&self) -> Result<Option<TradeId>> {
        Ok(None)
    }

    fn reason<T>(&self, from_number: fn(u8) -> Option<T>) -> Result<Option<T>> {
        match self.detail {
            Detail::Reason(reason) | Detail::Return { reason, .. } => Ok(from_number(*reason)),
            _ => Err(unknown()),
        }
    }

    fn country(&self) -> Result<Country> {
        let Detail::Country(letters) = self.detail else { return Err(unknown()) };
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
fn named(index: &Index<'_>, wish: &Wish) -> Result<Items> {
    let capacity = if wish.kind == Kind::ShipCancel { Capacity::Shipper } else { Capacity::Holder };
    let units = wish.items.units.iter().map(|unit| Subject::Unit(*unit));
    let packs = wish.items.packs.iter().map(|pack| Subject::Pack(pack.clone()));
    let named = items::name(index, capacity, &units.chain(packs).collect::<Vec<_>>())?;
    named.found.into_iter().collect::<Result<Vec<_>>>()?;
    Ok(named.items)
}

fn portions(items: Items, detail: &Detail) -> Result<Vec<Portion>> {
    let Detail::Amounts(amounts) = detail else { return Err(unknown()) };
    let portion = |(item, amount): (medproof_rules::body::PackItem, &u16)| {
        let (Some(salt), Some(amount)) = (item.salt, NonZeroU16::new(*amount)) else { return Err(unknown()) };
        Ok(Portion { pack: item.pack, salt, amount })
    };
    items.packs.into_iter().zip(amounts).map(portion).collect()
}

fn unknown() -> Fault {
    Fault::new(Reason::NoKind)
}

/// The sender's unnamed default site, used when the event gives none.
const OWN_PLACE: u64 = 10_000_000_000_000;
