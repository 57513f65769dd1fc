//! Events that record the final outcome of a pack, such as dispensing or destruction, and events that undo mistakes.

use super::lots;
use crate::{
    body::{
        Capacity, EventBody, EventItems, EventPackRef, EventSalt, HANDED_OVER, ItemsAtSite, SiteId,
        field::{BodyField, fields, words},
        items::pack_order,
    },
    check::ItemRequirements,
    context::ExecutionContext,
    hold,
    item::{ItemLeaf, ItemWorkingCopy},
    refusal::{ExecutionError, Rule, refuse, require},
    table::{ItemColumn, LotColumn, StateTransition},
};
use medproof_core::{
    encoding::{DecodeError, Reader},
    event::EventKind,
    identity::PackId,
    leaf::{PriorState, State},
};
use std::num::NonZeroU16;

words! {
    /// The reason for destroying packs.
    DestroyReason {
        /// Not stated.
        NotStated = 0,
        /// Expired.
        Expired = 1,
        /// Damaged.
        Damaged = 2,
        /// Recalled.
        Recalled = 3,
        /// Returned by a patient.
        ReturnedByPatient = 4,
        /// Kept too warm or too cold.
        Excursion = 5,
        /// An authority ordered it.
        Order = 6,
    }
}

/// A two-letter ISO 3166-1 country code.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct CountryCode([u8; 2]);

impl CountryCode {
    /// Creates a country code from two letters `A-Z`.
    pub fn new(letters: [u8; 2]) -> Result<Self, DecodeError> {
        if letters.iter().all(u8::is_ascii_uppercase) { Ok(Self(letters)) } else { Err(DecodeError::Text) }
    }

    /// Returns the two letters.
    pub const fn letters(self) -> [u8; 2] {
        self.0
    }
}

impl BodyField for CountryCode {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.0);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        Self::new(reader.array()?)
    }
}

/// Part of the contents of one or more packs is dispensed.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a kind has these fields in rules version 0")]
pub struct PartialDispenseBody {
    /// The dispensing site.
    pub site: SiteId,
    /// The packs and amounts, in any order.
    pub portions: Vec<DispensedPortion>,
}

/// An amount dispensed from one pack.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a portion is these three things")]
pub struct DispensedPortion {
    /// The pack.
    pub pack: PackId,
    /// The salt that opens its holder commitment.
    pub salt: EventSalt,
    /// The number of dose units (such as tablets) dispensed, which must be less than the quantity left.
    pub amount: NonZeroU16,
}

fields! {
    /// Goods leave the market for another country.
    Export {
        /// The destination country.
        country: CountryCode,
        /// The site of departure.
        site: SiteId,
        /// The exported items.
        items: EventItems,
    }
}

fields! {
    /// Goods are destroyed.
    Destroy {
        /// The reason for the destruction.
        reason: DestroyReason,
        /// The site.
        site: SiteId,
        /// The destroyed items.
        items: EventItems,
    }
}

fields! {
    /// The holder writes off some units of packs, such as a broken ampoule (rules version 4).
    PartialWriteOff {
        /// The reason.
        reason: DestroyReason,
        /// The number of units to take from each pack.
        amount: NonZeroU16,
        /// The packs.
        items: EventItems,
    }
}

fields! {
    /// An event that undoes a mistake. It must be made at the same site as the mistake, within the undo period.
    Undo {
        /// The kind of event that is undone.
        undone: EventKind,
        /// The site of the original event.
        site: SiteId,
        /// The affected items.
        items: EventItems,
    }
}

fields! {
    /// An event that cancels the registration of packs. The registration must be each pack's only event so far.
    TakeBack {
        /// The packs that were registered by mistake.
        items: EventItems,
    }
}

pub(crate) fn dispense(
    context: &mut ExecutionContext<'_, '_>,
    body: &EventBody,
    fields: &ItemsAtSite,
) -> Result<(), ExecutionError> {
    let is_handed_over = is_handed_over(context, body)?;
    context.update_items(
        &fields.items,
        ItemRequirements { is_handed_over, ..ItemRequirements::new(ItemColumn::Dispense, fields.items.capacity) },
        |context, item| {
            decommission(context, item, fields.site);
            item.set_quantity(0);
            Ok(())
        },
    )
}

pub(crate) fn dispense_partly(
    context: &mut ExecutionContext<'_, '_>,
    body: &EventBody,
    fields: &PartialDispenseBody,
) -> Result<(), ExecutionError> {
    let is_handed_over = is_handed_over(context, body)?;
    let mut amounts = fields.portions.iter().map(|portion| portion.amount.get());
    context.update_items(
        &fields.items(),
        ItemRequirements { is_handed_over, ..ItemRequirements::new(ItemColumn::DispensePartly, Capacity::Holder) },
        |context, item| {
            let amount = amounts.next().unwrap_or(0);
            // A partial dispense must leave something in the pack. Only a full dispense can empty a pack, and that can
            // happen only once.
            let Some(left) = item.quantity().checked_sub(amount).filter(|left| *left > 0) else {
                return refuse(Rule::QuantityShort);
            };
            decommission(context, item, fields.site);
            item.set_quantity(left);
            Ok(())
        },
    )
}

pub(crate) fn sample(context: &mut ExecutionContext<'_, '_>, fields: &ItemsAtSite) -> Result<(), ExecutionError> {
    context.update_items(
        &fields.items,
        ItemRequirements::new(ItemColumn::Sample, fields.items.capacity),
        |context, item| {
            decommission(context, item, fields.site);
            Ok(())
        },
    )
}

pub(crate) fn export(context: &mut ExecutionContext<'_, '_>, fields: &Export) -> Result<(), ExecutionError> {
    context.update_items(
        &fields.items,
        ItemRequirements::new(ItemColumn::Export, fields.items.capacity),
        |context, item| {
            decommission(context, item, fields.site);
            Ok(())
        },
    )
}

pub(crate) fn destroy(context: &mut ExecutionContext<'_, '_>, fields: &Destroy) -> Result<(), ExecutionError> {
    context.update_items(
        &fields.items,
        ItemRequirements::new(ItemColumn::Destroy, fields.items.capacity),
        |context, item| {
            finalize(context, item);
            Ok(())
        },
    )
}

pub(crate) fn report_stolen(
    context: &mut ExecutionContext<'_, '_>,
    fields: &ItemsAtSite,
) -> Result<(), ExecutionError> {
    let check = ItemRequirements::new(ItemColumn::Stolen, fields.items.capacity).at(fields.site);
    context.update_items(&fields.items, check, |context, item| {
        finalize(context, item);
        Ok(())
    })
}

/// Writes off packs that cannot be found. They count as destroyed, so that whoever finds one does not use it.
pub(crate) fn write_off_lost(
    context: &mut ExecutionContext<'_, '_>,
    fields: &ItemsAtSite,
) -> Result<(), ExecutionError> {
    let check = ItemRequirements::new(ItemColumn::Stolen, fields.items.capacity);
    context.update_items(&fields.items, check, |context, item| {
        item.prior = None;
        item.set_state(State::Destroyed, context.today);
        Ok(())
    })
}

/// Takes units out of packs, which then count as opened. Their holds stay.
pub(crate) fn write_off_partly(
    context: &mut ExecutionContext<'_, '_>,
    fields: &PartialWriteOff,
) -> Result<(), ExecutionError> {
    let check = ItemRequirements::new(ItemColumn::Destroy, fields.items.capacity);
    context.update_items(&fields.items, check, |context, item| {
        let holds = hold::bits(item.prior);
        item.set_holds(0, context.today);
        let state = item.known_state()?;
        if !matches!(state, State::Active | State::PartlyDispensed) {
            return item.refuse_state(state);
        }
        require(fields.amount.get() < item.quantity(), Rule::QuantityShort)?;
        item.set_quantity(item.quantity() - fields.amount.get());
        item.set_state(State::PartlyDispensed, context.today);
        item.set_holds(holds, context.today);
        Ok(())
    })
}

pub(crate) fn undo(context: &mut ExecutionContext<'_, '_>, fields: &Undo) -> Result<(), ExecutionError> {
    let check = ItemRequirements::new(ItemColumn::Undo, fields.items.capacity).at(fields.site).undoing(fields.undone);
    context.update_items(&fields.items, check, |context, item| {
        if let Some(PriorState::Undo { state, quantity, .. }) = item.prior.take() {
            item.set_state(state, context.today);
            item.set_quantity(quantity);
        }
        Ok(())
    })
}

pub(crate) fn take_back(context: &mut ExecutionContext<'_, '_>, fields: &TakeBack) -> Result<(), ExecutionError> {
    context.update_items(
        &fields.items,
        ItemRequirements::new(ItemColumn::Destroy, fields.items.capacity),
        |context, item| {
            // A pack with a single event is still held by the member that registered it.
            require(item.custody.events == 1, Rule::PackMoved)?;
            if let ItemLeaf::Pack { pack, lot, .. } = &item.leaf {
                // Cancelling frees the serial number, so the pack could be registered again under another lot. That
                // would bypass a lock, withdrawal or recall of its lot, so refuse in those cases.
                let (_, lot) = lots::find(context, &pack.product, lot)?;
                lots::check_state(context, &lot, LotColumn::PackRegister)?;
            }
            finalize(context, item);
            item.set_quantity(0);
            Ok(())
        },
    )
}

fn is_handed_over(context: &mut ExecutionContext<'_, '_>, body: &EventBody) -> Result<bool, ExecutionError> {
    Ok(body.documents.contains(&HANDED_OVER) && context.rules_version()? >= 5)
}

/// Takes the item off the market in a way that can be undone at the same site. A pack that was handed over under a hold
/// keeps the hold instead, so that its patient is warned.
fn decommission(context: &ExecutionContext<'_, '_>, item: &mut ItemWorkingCopy, site: SiteId) {
    if let (Some(PriorState::Held { holds, .. }), StateTransition::Becomes(state)) = (item.prior, item.cell) {
        item.prior = Some(PriorState::Held { state: state.into(), holds });
        return;
    }
    context.save_undo(item, site);
    if let StateTransition::Becomes(state) = item.cell {
        // Reset `since` even if the state is unchanged, so that each partial dispense restarts the undo period.
        (item.state, item.since) = (state.into(), context.today);
    }
}

/// Moves the item to a final state that cannot be undone.
fn finalize(context: &ExecutionContext<'_, '_>, item: &mut ItemWorkingCopy) {
    item.prior = None;
    if let StateTransition::Becomes(state) | StateTransition::BecomesByAuthority(state) = item.cell {
        item.set_state(state, context.today);
    }
}

impl PartialDispenseBody {
    /// Returns the packs as items, in the order of the portions.
    pub(crate) fn items(&self) -> EventItems {
        let item = |portion: &DispensedPortion| EventPackRef { pack: portion.pack.clone(), salt: Some(portion.salt) };
        EventItems { packs: self.portions.iter().map(item).collect(), ..EventItems::new(Capacity::Holder) }
    }
}

/// Encoded as site ‖ items ‖ one amount (u16, at least 1) per pack.
impl BodyField for PartialDispenseBody {
    fn put(&self, out: &mut Vec<u8>) {
        let mut sorted = self.clone();
        sorted.portions.sort_by(|a, b| pack_order(&a.pack).cmp(&pack_order(&b.pack)));
        self.site.put(out);
        sorted.items().put(out);
        sorted.portions.iter().for_each(|portion| portion.amount.put(out));
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let (site, items): (SiteId, EventItems) = (BodyField::get(reader)?, BodyField::get(reader)?);
        if items.capacity != Capacity::Holder || !items.units.is_empty() {
            return Err(DecodeError::Value);
        }
        let mut portions = Vec::with_capacity(items.packs.len());
        for EventPackRef { pack, salt } in items.packs {
            let salt = salt.ok_or(DecodeError::Value)?;
            portions.push(DispensedPortion { pack, salt, amount: BodyField::get(reader)? });
        }
        Ok(Self { site, portions })
    }
}
