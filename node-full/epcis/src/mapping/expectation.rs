//! The change that the sender of an event expects. The node uses it to tell a failure from an event that is merely stored.

use super::{
    intent::LedgerEventKind,
    registry::LedgerLookup,
    table::{MappedAction, QUARANTINE_DISPOSITIONS, TABLE},
};
use crate::{
    case_number::case_number,
    event::{Event, EventAction, EventType},
    identifier::{Identifier, IdentifierTarget},
    lot_data::{LotData, registers_packs},
    pointer::JsonPath,
};
use medproof_core::identity::Day;

/// The change to packs that an event describes, whether or not the ledger can apply it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum ExpectedChange {
    /// No state changes: an observation, a move within a site, a trade step or an error declaration.
    None,
    /// Packs are registered, packed, shipped, received, dispensed or put on hold.
    State,
    /// An earlier change ends: items are unpacked, a shipment is cancelled, or a hold or recall is lifted.
    Reversal,
    /// Items are decommissioned, destroyed or stolen.
    Removal,
}

/// Returns the change that `event` describes.
pub fn expected_change(event: &Event<'_>) -> ExpectedChange {
    use LedgerEventKind::{Disaggregate, Dissolve, LotLift, PutAway, ShipCancel};
    let has_step = |steps: &[&str]| event.biz_step.as_ref().is_some_and(|step| steps.contains(&step.as_str()));
    let is_marked = |words: &[&str]| {
        event.disposition.iter().chain(&event.persistent_set).any(|mark| words.contains(&mark.as_str()))
    };
    if event.error.is_some() {
        return ExpectedChange::None;
    }
    if has_step(REMOVAL_STEPS) || is_marked(REMOVAL_DISPOSITIONS) {
        return ExpectedChange::Removal;
    }
    let ends_objects = event.kind == EventType::Object && event.action == Some(EventAction::Delete);
    let describes_change = ends_objects
        || event.kind == EventType::Transformation
        || has_step(STATE_STEPS)
        || is_marked(STATE_DISPOSITIONS)
        || is_marked(QUARANTINE_DISPOSITIONS);
    match TABLE.iter().find(|row| row.matches(event)).map(|row| row.effect) {
        None if describes_change => ExpectedChange::State,
        None | Some(MappedAction::Trade | MappedAction::WardIssue | MappedAction::Items(PutAway)) => {
            ExpectedChange::None
        }
        Some(
            MappedAction::Aggregate(Disaggregate | Dissolve)
            | MappedAction::Items(ShipCancel)
            | MappedAction::Lots(LotLift)
            | MappedAction::Release,
        ) => ExpectedChange::Reversal,
        Some(_) => ExpectedChange::State,
    }
}

/// Returns true if `event` names a case or pallet on the ledger, or a pack of a registered product. For a recall, a lot
/// of such a product also counts.
///
/// Commissioning the label of a case changes nothing, so cases do not count there.
pub fn names_known_goods<R: LedgerLookup>(event: &Event<'_>, registry: &R) -> Result<bool, R::Error> {
    let is_commissioning = event.biz_step.as_ref().is_some_and(|step| step.as_str() == "commissioning");
    let counts_units = !(is_commissioning && event.kind == EventType::Object);
    let counts_lots = event.sets("recalled")
        || event.unsets("recalled")
        || event.disposition.as_ref().is_some_and(|mark| mark.as_str() == "recalled");
    let classes = event.quantities.iter().map(|quantity| &quantity.class);
    let serials = event.parent.iter().chain(&event.epcs).chain(&event.inputs).chain(&event.outputs);
    for identifier in serials.chain(classes) {
        let (product, unit) = match &identifier.named {
            IdentifierTarget::Pack(pack) => (Some(&pack.product), case_number(pack)),
            IdentifierTarget::Unit(unit) => (None, Some(*unit)),
            IdentifierTarget::Lot(product, _) | IdentifierTarget::Product(product) if counts_lots => {
                (Some(product), None)
            }
            _ => continue,
        };
        if product.map(|product| registry.product(product)).transpose()?.flatten().is_some()
            || unit.filter(|_| counts_units).map(|unit| registry.unit(unit)).transpose()?.flatten().is_some()
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns the expiry date of each entry of `event.epcs`, where it is known: the date on the ledger, or else the one
/// with which `event` commissions it. That can also be the label of a case.
pub fn expiry_dates<R: LedgerLookup>(event: &Event<'_>, registry: &R) -> Result<Vec<Option<Day>>, R::Error> {
    let stated = registers_packs(event).then(|| LotData::read(event, &JsonPath::Root("")).unwrap_or_default());
    let expiry = |identifier: &Identifier<'_>| {
        let IdentifierTarget::Pack(pack) = &identifier.named else {
            return Ok(stated.as_ref().and_then(|stated| stated.expiry));
        };
        if let Some(registered) = registry.pack(pack)? {
            return Ok(Some(registered.expiry));
        }
        let Some(stated) = &stated else { return Ok(None) };
        let lot = stated.lot.as_ref().or(identifier.lot.as_ref());
        let released = lot.map(|lot| registry.lot(&pack.product, lot)).transpose()?.flatten();
        Ok(released.map(|lot| lot.expiry).or(stated.expiry))
    };
    event.epcs.iter().map(expiry).collect()
}

const REMOVAL_STEPS: &[&str] = &["decommissioning", "destroying"];
const REMOVAL_DISPOSITIONS: &[&str] = &["destroyed", "disposed", "inactive", "stolen"];

const STATE_STEPS: &[&str] =
    &["commissioning", "shipping", "void_shipping", "receiving", "dispensing", "retail_selling", "sampling"];
const STATE_DISPOSITIONS: &[&str] = &["recalled", "expired", "dispensed", "partially_dispensed", "retail_sold"];
