//! Maps an EPCIS event to ledger events, or explains why it is stored without changing the ledger
//! (`docs/reference/events.md` section 10).
//!
//! The result is a list of proposed ledger events ([`LedgerIntent`]), which the ledger's rules still have to accept. If they
//! refuse one, the EPCIS event is only stored, together with the refusal code.

mod expectation;
mod intent;
mod readings;
mod registry;
mod table;

#[doc(hidden)]
pub use crate::compat::in_mapping::*;
pub use expectation::{ExpectedChange, expected_change, expiry_dates, names_known_goods};
pub use intent::{
    LedgerEventKind, LedgerIntent, LedgerIntentData, NoLedgerEffectExplanation, PacksAndUnits, Reason,
    TemperatureReading,
};
pub use registry::{LedgerLookup, LedgerLot, LedgerPack, LedgerProduct, LedgerUnit, PartyOrLocation};

use crate::{
    case_number::case_number,
    event::{Event, EventType, QuantityElement},
    identifier::{Identifier, IdentifierTarget},
    lot_data::{LotData, MASTER_DATA},
    pointer::JsonPath,
};
use medproof_core::identity::{Day, Lot, MemberId, PackId, ProductCode, Serial, Sscc};
use std::{
    borrow::Cow,
    cmp::Ordering,
    collections::{BTreeMap, BTreeSet},
    num::NonZeroU16,
};
use table::{MappedAction, TABLE};

/// The result of mapping an event.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct MappingResult {
    /// The ledger events to submit, in order. Empty if the event is only stored.
    pub wishes: Vec<LedgerIntent>,
    /// The event's site: its business location, or else its read point.
    pub site: Option<u64>,
    /// The reason that all or part of the event causes no state change.
    pub stored_only: Option<NoLedgerEffectExplanation>,
}

/// Maps `event` to ledger events.
pub fn map<R: LedgerLookup>(event: &Event<'_>, registry: &R) -> Result<MappingResult, R::Error> {
    let mapper = EventMapper { event, registry };
    let site = mapper.site()?;
    let (mut intents, mut stored_only) = match mapper.intents() {
        Ok(intents) => {
            let registers = intents.iter().any(|intent| intent.kind == LedgerEventKind::PackRegister);
            let unregistered = if registers { mapper.unregistered_product()? } else { None };
            let left_out = unregistered.or_else(|| mapper.unmapped_class(&intents));
            (intents, left_out)
        }
        Err(MappingError::StoredOnly(why)) => (mapper.precaution(why.reason)?.into_iter().collect(), Some(why)),
        Err(MappingError::Registry(error)) => return Err(error),
    };
    if event.error.is_none() {
        match mapper.readings() {
            Ok(readings) => {
                // An event that has only sensor data is fully mapped by its readings, so do not report it as unmapped.
                let is_covered = !readings.is_empty() && expected_change(event) == ExpectedChange::None;
                stored_only = stored_only.filter(|why| !is_covered || why.reason != Reason::NoKind);
                intents.extend(readings);
            }
            // The sensor readings cannot be mapped. Ignore the reason, because mapping the rest of the event has
            // already reported one.
            Err(MappingError::StoredOnly(_)) => {}
            Err(MappingError::Registry(error)) => return Err(error),
        }
    }
    Ok(MappingResult { wishes: intents, site, stored_only })
}

/// The reason that mapping stops early.
enum MappingError<E> {
    StoredOnly(NoLedgerEffectExplanation),
    Registry(E),
}

impl<E> From<NoLedgerEffectExplanation> for MappingError<E> {
    fn from(stored_only_reason: NoLedgerEffectExplanation) -> Self {
        Self::StoredOnly(stored_only_reason)
    }
}

struct EventMapper<'m, 'a, R> {
    event: &'m Event<'a>,
    registry: &'m R,
}

/// An event's items, resolved against the ledger.
struct ResolvedItems {
    items: PacksAndUnits,
    is_all_held: bool,
    is_all_quarantined: bool,
    topmost: PacksAndUnits,
}

impl<'a, R: LedgerLookup> EventMapper<'_, 'a, R> {
    fn intents(&self) -> Result<Vec<LedgerIntent>, MappingError<R::Error>> {
        if self.event.error.is_some() {
            return Err(self.error_declaration().into());
        }
        for row in TABLE.iter().filter(|row| row.matches(self.event)) {
            if row.needs_registered(self.event) && matches!(self.resolve_objects(), Err(MappingError::StoredOnly(_))) {
                continue;
            }
            return self.effect(row.effect);
        }
        Err(Reason::NoKind.without_identifier().into())
    }

    fn error_declaration(&self) -> NoLedgerEffectExplanation {
        let take_back = match self.event.biz_step.as_ref().map(|step| step.as_str()) {
            Some("shipping") => Some(LedgerEventKind::ShipCancel),
            Some("dispensing" | "retail_selling" | "sampling" | "decommissioning") => Some(LedgerEventKind::Undo),
            _ => None,
        };
        NoLedgerEffectExplanation { take_back, ..Reason::ErrorDeclaration.without_identifier() }
    }

    fn effect(&self, effect: MappedAction) -> Result<Vec<LedgerIntent>, MappingError<R::Error>> {
        let simple = |kind, detail| Ok(vec![LedgerIntent { kind, items: self.resolve_objects()?.items, detail }]);
        match effect {
            MappedAction::Register => self.register(),
            MappedAction::Aggregate(kind) => self.aggregate(kind),
            MappedAction::Trade => self.trade(),
            MappedAction::Ship => simple(LedgerEventKind::Ship, LedgerIntentData::Consignee(self.consignee()?)),
            MappedAction::Return => {
                let reason = self.return_reason();
                simple(LedgerEventKind::Return, LedgerIntentData::Return { consignee: self.consignee()?, reason })
            }
            MappedAction::Receive => {
                let found = self.resolve_objects()?;
                let kind = if found.is_all_held { LedgerEventKind::PutAway } else { LedgerEventKind::Receive };
                Ok(vec![LedgerIntent { kind, items: found.items, detail: LedgerIntentData::None }])
            }
            MappedAction::WardIssue if !self.registry.sender_dispenses() => {
                Err(Reason::NotDispenser.without_identifier().into())
            }
            MappedAction::WardIssue => simple(LedgerEventKind::WardIssue, LedgerIntentData::None),
            MappedAction::Dispense => simple(LedgerEventKind::Dispense, LedgerIntentData::None),
            MappedAction::DispensePartly => self.dispense_partly(),
            MappedAction::Decommission if self.is_export() => {
                simple(LedgerEventKind::Export, LedgerIntentData::Country(self.country()?))
            }
            MappedAction::Decommission => self.decommission(),
            MappedAction::Destroy => simple(LedgerEventKind::Destroy, LedgerIntentData::Reason(self.destroy_reason())),
            MappedAction::Items(kind) => simple(kind, LedgerIntentData::None),
            MappedAction::Quarantine => {
                simple(LedgerEventKind::Quarantine, LedgerIntentData::Reason(self.quarantine_reason()))
            }
            MappedAction::Release => {
                let found = self.resolve_objects()?;
                if !found.is_all_quarantined {
                    return Err(Reason::NotQuarantined.without_identifier().into());
                }
                Ok(vec![LedgerIntent {
                    kind: LedgerEventKind::Release,
                    items: found.items,
                    detail: LedgerIntentData::None,
                }])
            }
            MappedAction::Lots(kind) => self.lots(kind),
        }
    }

    /// Resolves the objects that the event acts on: the parent if there is one, otherwise the EPC list.
    fn resolve_objects(&self) -> Result<ResolvedItems, MappingError<R::Error>> {
        match (&self.event.parent, self.event.kind) {
            (Some(parent), EventType::Aggregation | EventType::Transaction) => {
                self.resolve(std::slice::from_ref(parent))
            }
            _ => self.resolve(&self.event.epcs),
        }
    }

    /// Resolves `identifiers` against the ledger. All of them must be registered.
    fn resolve(&self, identifiers: &[Identifier<'a>]) -> Result<ResolvedItems, MappingError<R::Error>> {
        if identifiers.is_empty() {
            let reason = if self.event.quantities.is_empty() { Reason::NotOnLedger } else { Reason::NoSerial };
            return Err(reason.without_identifier().into());
        }
        if identifiers.len() > MAX_ITEMS {
            return Err(Reason::TooManyItems.without_identifier().into());
        }
        let mut found = ResolvedItems {
            items: PacksAndUnits::default(),
            is_all_held: true,
            is_all_quarantined: true,
            topmost: PacksAndUnits::default(),
        };
        for identifier in identifiers {
            self.add(&mut found, identifier)?;
        }
        found.items.sort_and_dedup();
        found.topmost.sort_and_dedup();
        Ok(found)
    }

    fn add(&self, found: &mut ResolvedItems, identifier: &Identifier<'_>) -> Result<(), MappingError<R::Error>> {
        match &identifier.named {
            IdentifierTarget::Pack(pack) => {
                let Some(entry) = self.registry.pack(pack).map_err(MappingError::Registry)? else {
                    return self.add_case(found, pack, &identifier.text);
                };
                check_lot_and_expiry(identifier, &entry)?;
                found.is_all_held &= entry.is_held;
                found.is_all_quarantined &= entry.is_quarantined;
                match entry.topmost {
                    Some(unit) => found.topmost.units.push(unit),
                    None => found.topmost.packs.push(entry.pack.clone()),
                }
                found.items.packs.push(entry.pack);
            }
            IdentifierTarget::Unit(unit) => {
                let entry = self.registry.unit(*unit).map_err(MappingError::Registry)?;
                found.add_unit(*unit, &entry.ok_or_else(|| Reason::UnitAbsent.with_identifier(&identifier.text))?);
            }
            IdentifierTarget::Lot(..) | IdentifierTarget::Product(_) => {
                return Err(Reason::NoSerial.with_identifier(&identifier.text).into());
            }
            IdentifierTarget::Other => return Err(Reason::NotOnLedger.with_identifier(&identifier.text).into()),
        }
        Ok(())
    }

    /// Adds a case that is identified by an SGTIN, using the substitute SSCC that was derived when it was packed.
    fn add_case(&self, found: &mut ResolvedItems, case: &PackId, text: &str) -> Result<(), MappingError<R::Error>> {
        let unit = case_number(case).ok_or_else(|| Reason::PackAbsent.with_identifier(text))?;
        let entry = self.registry.unit(unit).map_err(MappingError::Registry)?;
        found.add_unit(unit, &entry.ok_or_else(|| Reason::PackAbsent.with_identifier(text))?);
        Ok(())
    }

    /// Returns the SSCC of `parent`. If `parent` is an SGTIN whose product is not registered, treats it as a shipping
    /// case and derives a substitute SSCC.
    fn unit(&self, parent: &Identifier<'_>) -> Result<Option<Sscc>, MappingError<R::Error>> {
        match &parent.named {
            IdentifierTarget::Unit(unit) => Ok(Some(*unit)),
            IdentifierTarget::Pack(case) => {
                let product = self.registry.product(&case.product).map_err(MappingError::Registry)?;
                Ok(if product.is_none() { case_number(case) } else { None })
            }
            _ => Ok(None),
        }
    }

    fn register(&self) -> Result<Vec<LedgerIntent>, MappingError<R::Error>> {
        // Ignore errors in the lot data. New events with invalid lot data are rejected on submission, so such errors
        // occur only in events that an earlier software version accepted.
        let LotData { lot: ilmd_lot, expiry } = LotData::read(self.event, &JsonPath::Root("")).unwrap_or_default();
        let mut groups: BTreeMap<(&ProductCode, &Lot), Vec<Serial>> = BTreeMap::new();
        for identifier in &self.event.epcs {
            let IdentifierTarget::Pack(pack) = &identifier.named else { continue };
            let lot = ilmd_lot.as_ref().or(identifier.lot.as_ref());
            let lot = lot.ok_or_else(|| Reason::NoLot.with_identifier(&identifier.text))?;
            groups.entry((&pack.product, lot)).or_default().push(pack.serial.clone());
        }
        if groups.is_empty() {
            let reason = if self.event.epcs.is_empty() { Reason::NoSerial } else { Reason::NotOnLedger };
            return Err(reason.without_identifier().into());
        }
        let mut intents = Vec::new();
        for ((product, lot), serials) in groups {
            // Packing lines commission packs together with their cases, whose GTINs are not registered.
            if let Some(registered) = self.registry.product(product).map_err(MappingError::Registry)? {
                self.register_lot(registered, lot, serials, expiry, &mut intents)?;
            }
        }
        if intents.is_empty()
            && let Some(unregistered) = self.unregistered_product().map_err(MappingError::Registry)?
        {
            return Err(unregistered.into());
        }
        Ok(intents)
    }

    /// Reports the first product of the event's packs that is not registered.
    fn unregistered_product(&self) -> Result<Option<NoLedgerEffectExplanation>, R::Error> {
        let products = self.event.epcs.iter().filter_map(|identifier| match &identifier.named {
            IdentifierTarget::Pack(pack) => Some(&pack.product),
            _ => None,
        });
        for product in products.collect::<BTreeSet<_>>() {
            if self.registry.product(product)?.is_none() {
                return Ok(Some(Reason::ProductAbsent.with_identifier(product.code())));
            }
        }
        Ok(None)
    }

    fn register_lot(
        &self,
        registered: LedgerProduct,
        lot: &Lot,
        mut serials: Vec<Serial>,
        expiry: Option<Day>,
        intents: &mut Vec<LedgerIntent>,
    ) -> Result<(), MappingError<R::Error>> {
        let released = self.registry.lot(&registered.product, lot).map_err(MappingError::Registry)?;
        let product = registered.product;
        match (released, expiry) {
            (Some(released), Some(expiry)) if released.expiry != expiry => {
                return Err(Reason::ExpiryMismatch.with_identifier(lot.as_str()).into());
            }
            (Some(_), _) => {}
            (None, Some(expiry)) if registered.is_issuer => intents.push(LedgerIntent {
                kind: LedgerEventKind::LotRelease,
                items: PacksAndUnits::default(),
                detail: LedgerIntentData::Release { product: product.clone(), lot: lot.clone(), expiry },
            }),
            (None, _) => return Err(Reason::LotAbsent.with_identifier(lot.as_str()).into()),
        }
        let pieces = self
            .class_quantity(&product, counts_pack_contents)?
            .map(|quantity| quantity.quantity.and_then(whole_amount));
        let quantity = match pieces {
            Some(stated) => stated.ok_or_else(|| Reason::NoAmount.without_identifier())?,
            None => self.registry.units_per_pack(&product).map_err(MappingError::Registry)?,
        };
        serials.sort_by(|one, other| by_length(one.as_str(), other.as_str()));
        serials.dedup();
        intents.extend(serials.chunks(MAX_ITEMS).map(|serials| LedgerIntent {
            kind: LedgerEventKind::PackRegister,
            items: PacksAndUnits::default(),
            detail: LedgerIntentData::Register {
                product: product.clone(),
                lot: lot.clone(),
                quantity,
                serials: serials.to_vec(),
            },
        }));
        Ok(())
    }

    fn aggregate(&self, kind: LedgerEventKind) -> Result<Vec<LedgerIntent>, MappingError<R::Error>> {
        let parent = self.event.parent.as_ref().ok_or_else(|| Reason::NoUnit.without_identifier())?;
        let unit = self.unit(parent)?.ok_or_else(|| Reason::NoUnit.with_identifier(&parent.text))?;
        if kind != LedgerEventKind::Aggregate && self.registry.unit(unit).map_err(MappingError::Registry)?.is_none() {
            return Err(Reason::UnitAbsent.with_identifier(&parent.text).into());
        }
        let items = if kind == LedgerEventKind::Dissolve {
            PacksAndUnits::default()
        } else {
            self.resolve(&self.event.epcs)?.items
        };
        Ok(vec![LedgerIntent { kind, items, detail: LedgerIntentData::Unit(unit) }])
    }

    /// Maps the event to a trade step. If it lists several business transactions, uses the one furthest along in the
    /// trade, because a despatch advice also references its order.
    fn trade(&self) -> Result<Vec<LedgerIntent>, MappingError<R::Error>> {
        let of_type = |(word, kind): &(&str, LedgerEventKind)| {
            let is_match =
                |typed: &&crate::event::TypedId<'_>| typed.kind.as_ref().is_some_and(|known| known.as_str() == *word);
            self.event.transactions.iter().find(is_match).map(|typed| (*kind, typed.id.as_ref().to_owned()))
        };
        let (kind, document) = TRADES.iter().find_map(of_type).ok_or_else(|| Reason::NoTrade.without_identifier())?;
        let counterparty = self.counterparty()?;
        Ok(vec![LedgerIntent {
            kind,
            items: PacksAndUnits::default(),
            detail: LedgerIntentData::Trade { counterparty, document },
        }])
    }

    fn counterparty(&self) -> Result<MemberId, MappingError<R::Error>> {
        let mut others = Vec::new();
        for typed in self.event.sources.iter().chain(&self.event.destinations) {
            let member = self.registry.member(&PartyOrLocation::read(&typed.id)).map_err(MappingError::Registry)?;
            others.extend(member.filter(|member| *member != self.registry.sender()));
        }
        others.sort_unstable();
        others.dedup();
        match *others.as_slice() {
            [one] => Ok(one),
            _ => Err(Reason::NoCounterparty.without_identifier().into()),
        }
    }

    fn consignee(&self) -> Result<MemberId, MappingError<R::Error>> {
        let types = ["possessing_party", "owning_party"];
        let party = PartyOrLocation::of_type(&self.event.destinations, &types)
            .ok_or_else(|| Reason::NoConsignee.without_identifier())?;
        let member = self.registry.member(&party).map_err(MappingError::Registry)?;
        member.ok_or_else(|| Reason::NoConsignee.with_identifier(&party.id).into())
    }

    fn dispense_partly(&self) -> Result<Vec<LedgerIntent>, MappingError<R::Error>> {
        let items = self.resolve_objects()?.items;
        let mut amounts = Vec::with_capacity(items.packs.len());
        for pack in &items.packs {
            let own = self.class_quantity(&pack.product, |_| true)?;
            let amount = own.and_then(|quantity| quantity.quantity).and_then(whole_amount);
            amounts.push(amount.ok_or_else(|| Reason::NoAmount.without_identifier())?.get());
        }
        Ok(vec![LedgerIntent {
            kind: LedgerEventKind::DispensePartly,
            items,
            detail: LedgerIntentData::Amounts(amounts),
        }])
    }

    /// Returns the first entry in the event's quantity list that belongs to `product` and satisfies `fits`. `product`
    /// must be a canonical code, not an alias.
    fn class_quantity(
        &self,
        product: &ProductCode,
        fits: impl Fn(&QuantityElement<'_>) -> bool,
    ) -> Result<Option<&QuantityElement<'a>>, MappingError<R::Error>> {
        for quantity in self.event.quantities.iter().filter(|quantity| fits(quantity)) {
            let (IdentifierTarget::Lot(named, _) | IdentifierTarget::Product(named)) = &quantity.class.named else {
                continue;
            };
            let known = self.registry.product(named).map_err(MappingError::Registry)?;
            if known.is_some_and(|known| known.product == *product) {
                return Ok(Some(quantity));
            }
        }
        Ok(None)
    }

    /// Explains why an entry in the event's quantity list was not mapped. Reports the first entry that `intents` does
    /// not use, or returns `None` if there is no such entry.
    fn unmapped_class(&self, intents: &[LedgerIntent]) -> Option<NoLedgerEffectExplanation> {
        let is_used = |quantity: &QuantityElement<'_>, intent: &LedgerIntent| match intent.kind {
            LedgerEventKind::DispensePartly => true,
            LedgerEventKind::PackRegister => counts_pack_contents(quantity),
            _ => intent.items.is_empty(),
        };
        let mut classes = self.event.quantities.iter();
        let left = classes.find(|quantity| !intents.iter().all(|intent| is_used(quantity, intent)))?;
        Some(Reason::NoSerial.with_identifier(&left.class.text))
    }

    fn is_export(&self) -> bool {
        self.marks()("inactive") && self.event.extension(&MASTER_DATA, "countryCode").is_some()
    }

    /// Quarantines the decommissioned items that are still in use. The ledger has no state of its own for them, and a
    /// destruction could not be reversed.
    fn decommission(&self) -> Result<Vec<LedgerIntent>, MappingError<R::Error>> {
        let quarantine = self.quarantine_in_use(self.resolve_objects()?.items).map_err(MappingError::Registry)?;
        Ok(vec![quarantine.ok_or_else(|| Reason::OutOfUse.without_identifier())?])
    }

    /// Quarantines the sender's items of a removal that failed because it also names unknown ones. They must not be
    /// dispensed until the event is corrected or resent.
    fn precaution(&self, reason: Reason) -> Result<Option<LedgerIntent>, R::Error> {
        let is_unknown = matches!(reason, Reason::PackAbsent | Reason::UnitAbsent | Reason::NotOnLedger);
        if !is_unknown || self.event.parent.is_some() || expected_change(self.event) != ExpectedChange::Removal {
            return Ok(None);
        }
        let mut held = PacksAndUnits::default();
        for identifier in &self.event.epcs {
            match self.resolve(std::slice::from_ref(identifier)) {
                Ok(found) if found.is_all_held => {
                    held.packs.extend(found.items.packs);
                    held.units.extend(found.items.units);
                }
                Ok(_) | Err(MappingError::StoredOnly(_)) => {}
                Err(MappingError::Registry(error)) => return Err(error),
            }
        }
        held.sort_and_dedup();
        self.quarantine_in_use(held)
    }

    /// Builds the quarantine of those `named` items that are still in use, if there are any.
    fn quarantine_in_use(&self, named: PacksAndUnits) -> Result<Option<LedgerIntent>, R::Error> {
        let mut items = PacksAndUnits::default();
        for unit in named.units {
            if !self.registry.is_unit_out_of_use(unit)? {
                items.units.push(unit);
            }
        }
        for pack in named.packs {
            if !self.registry.is_pack_out_of_use(&pack)? {
                items.packs.push(pack);
            }
        }
        let detail = LedgerIntentData::Reason(self.quarantine_reason());
        Ok((!items.is_empty()).then_some(LedgerIntent { kind: LedgerEventKind::Quarantine, items, detail }))
    }

    fn country(&self) -> Result<[u8; 2], MappingError<R::Error>> {
        let code = self.master_data("countryCode").map(|code| code.as_bytes());
        match code {
            Some([one @ b'A'..=b'Z', other @ b'A'..=b'Z']) => Ok([*one, *other]),
            _ => Err(Reason::NoCountry.without_identifier().into()),
        }
    }

    fn lots(&self, kind: LedgerEventKind) -> Result<Vec<LedgerIntent>, MappingError<R::Error>> {
        let classes = self.event.quantities.iter().map(|quantity| &quantity.class).chain(&self.event.epcs);
        let mut intents = Vec::new();
        for identifier in classes {
            let IdentifierTarget::Lot(product, lot) = &identifier.named else { continue };
            let entry = self.registry.lot(product, lot).map_err(MappingError::Registry)?;
            let entry = entry.ok_or_else(|| Reason::LotAbsent.with_identifier(&identifier.text))?;
            let detail = LedgerIntentData::Lot { product: entry.product, lot: lot.clone() };
            intents.push(LedgerIntent { kind, items: PacksAndUnits::default(), detail });
        }
        Ok(intents)
    }

    fn readings(&self) -> Result<Vec<LedgerIntent>, MappingError<R::Error>> {
        let readings = readings::readings(self.event);
        if readings.is_empty() {
            return Ok(Vec::new());
        }
        let items = self.resolve_objects()?.topmost;
        let intent = |readings: &[TemperatureReading]| LedgerIntent {
            kind: LedgerEventKind::Reading,
            items: items.clone(),
            detail: LedgerIntentData::Readings(readings.to_vec()),
        };
        Ok(readings.chunks(MAX_READINGS).map(intent).collect())
    }

    fn site(&self) -> Result<Option<u64>, R::Error> {
        match self.event.biz_location.as_ref().or(self.event.read_point.as_ref()) {
            Some(place) => self.registry.site(&PartyOrLocation::from(place)),
            None => Ok(None),
        }
    }

    fn master_data(&self, name: &str) -> Option<&Cow<'a, str>> {
        self.event.extension(&MASTER_DATA, name).and_then(|value| value.as_text())
    }

    /// Returns the reason code for returning goods: 2 recalled, 3 expired, 4 damaged, or 0 if not stated.
    fn return_reason(&self) -> u8 {
        match self.marks() {
            marks if marks("recalled") => 2,
            marks if marks("expired") => 3,
            marks if marks("damaged") => 4,
            _ => 0,
        }
    }

    /// Returns the reason code for destroying goods: 1 expired, 2 damaged, 3 recalled, or 0 if not stated.
    fn destroy_reason(&self) -> u8 {
        match self.marks() {
            marks if marks("recalled") => 3,
            marks if marks("expired") => 1,
            marks if marks("damaged") => 2,
            _ => 0,
        }
    }

    /// Returns the reason code for quarantining goods: 1 quality, 2 suspected falsification, 3 damaged, 4 documents do
    /// not match, 5 recall expected, or 0 if not stated.
    fn quarantine_reason(&self) -> u8 {
        match self.marks() {
            marks if marks("recalled") => 5,
            marks if marks("damaged") => 3,
            marks if marks("non_conformant") => 1,
            marks if marks("no_pedigree_match") => 2,
            marks if marks("mismatch_instance") || marks("mismatch_class") || marks("mismatch_quantity") => 4,
            _ => 0,
        }
    }

    fn marks(&self) -> impl Fn(&str) -> bool {
        let disposition = self.event.disposition.as_ref();
        move |word| disposition.is_some_and(|mark| mark.as_str() == word) || self.event.sets(word)
    }
}

impl ResolvedItems {
    fn add_unit(&mut self, unit: Sscc, entry: &LedgerUnit) {
        self.is_all_held &= entry.is_held;
        self.is_all_quarantined &= entry.is_quarantined;
        self.topmost.units.push(entry.topmost.unwrap_or(unit));
        self.items.units.push(unit);
    }
}

impl PacksAndUnits {
    fn is_empty(&self) -> bool {
        self.units.is_empty() && self.packs.is_empty()
    }

    fn sort_and_dedup(&mut self) {
        self.units.sort_unstable();
        self.units.dedup();
        self.packs.sort_by(in_body_order);
        self.packs.dedup();
    }
}

/// Checks that the lot and expiry date in an identifier match the ledger.
fn check_lot_and_expiry(identifier: &Identifier<'_>, entry: &LedgerPack) -> Result<(), NoLedgerEffectExplanation> {
    if identifier.lot.as_ref().is_some_and(|lot| *lot != entry.lot) {
        return Err(Reason::LotMismatch.with_identifier(&identifier.text));
    }
    if identifier.expiry.is_some_and(|expiry| expiry != entry.expiry) {
        return Err(Reason::ExpiryMismatch.with_identifier(&identifier.text));
    }
    Ok(())
}

/// Compares packs in the order used by event bodies: by product code, then by serial.
fn in_body_order(one: &PackId, other: &PackId) -> Ordering {
    let (first, second) = (&one.product, &other.product);
    let products = first.scheme().cmp(&second.scheme()).then_with(|| by_length(first.code(), second.code()));
    products.then_with(|| by_length(one.serial.as_str(), other.serial.as_str()))
}

/// Compares strings in the order used by event bodies: by length, then by bytes.
fn by_length(one: &str, other: &str) -> Ordering {
    (one.len(), one).cmp(&(other.len(), other))
}

fn whole_amount(quantity: f64) -> Option<NonZeroU16> {
    let is_whole = quantity.fract() == 0.0 && (1.0..=65_535.0).contains(&quantity);
    NonZeroU16::new(is_whole.then_some(quantity as u16)?)
}

/// Returns true if a quantity counts the contents of a pack, such as tablets. A quantity without a unit of measure
/// counts whole packs instead.
fn counts_pack_contents(quantity: &QuantityElement<'_>) -> bool {
    quantity.uom.as_deref().is_some_and(|uom| COUNTING_UNITS.contains(&uom))
}

/// The UN/ECE Recommendation 20 codes for units that count a pack's contents: one, each, piece, tablet and capsule.
const COUNTING_UNITS: [&str; 5] = ["C62", "EA", "H87", "U2", "AV"];

/// Maximum number of items in one ledger event.
const MAX_ITEMS: usize = 10_000;

/// Maximum number of readings in one ledger event.
const MAX_READINGS: usize = 1000;

/// Business transaction types, from the latest stage of a trade to the earliest.
const TRADES: [(&str, LedgerEventKind); 5] = [
    ("recadv", LedgerEventKind::Delivery),
    ("desadv", LedgerEventKind::DespatchAdvice),
    ("inv", LedgerEventKind::Sale),
    ("poc", LedgerEventKind::Confirmation),
    ("po", LedgerEventKind::Order),
];
