//! The `DispenseReturn` event, which puts dispensed dose units (such as tablets) back into their pack.
//!
//! An `Undo` event restores the pack to its state before the last event, so it can reverse only the latest dispensing,
//! and only in full. A return instead adds an amount to the quantity left. The pack remains partly dispensed; only an
//! undo can make it unopened again. From rules version 5 on, a return has no deadline, because an opened pack cannot be
//! shipped or exported.

use crate::{
    body::{EventItems, SiteId, field::fields},
    check::ItemRequirements,
    context::ExecutionContext,
    hold,
    refusal::{ExecutionError, Rule, refuse, require},
    table::ItemColumn,
};
use medproof_core::{
    hash::Digest,
    leaf::{PriorState, State},
};
use std::num::NonZeroU16;

fields! {
    /// Reversal of one dispensing, or of a part of it. Needs rules version 3.
    DispenseReturn {
        /// The site of the return.
        site: SiteId,
        /// The ID of the event that dispensed the dose units. It is for auditors only, because the rules cannot read
        /// earlier events.
        dispensing: Digest,
        /// The pack's event count as the sender last saw it. The return is refused if the count has changed.
        events: u32,
        /// The number of dose units in the pack before the return.
        left: u16,
        /// The number of dose units returned.
        amount: NonZeroU16,
        /// Exactly one pack.
        items: EventItems,
    }
}

pub(crate) fn return_units(
    context: &mut ExecutionContext<'_, '_>,
    fields: &DispenseReturn,
) -> Result<(), ExecutionError> {
    require(fields.items.len() == 1, Rule::EventBody)?;
    if let [item] = fields.items.packs.as_slice()
        && context.rules_version()? >= 4
        && hold::bits(context.find_pack(&item.pack)?.prior) != 0
    {
        return return_under_hold(context, fields);
    }
    context.update_items(
        &fields.items,
        ItemRequirements::new(ItemColumn::Undo, fields.items.capacity),
        |context, item| {
            require(matches!(item.known_state()?, State::PartlyDispensed | State::Dispensed), Rule::UndoKind)?;
            // The sender derived the amount from the pack's history, so refuse if the pack has changed since. This prevents
            // the same units from being returned twice.
            require((item.custody.events, item.quantity()) == (fields.events, fields.left), Rule::UndoChanged)?;
            let is_unlimited = context.rules_version()? >= 5;
            if !is_unlimited {
                context.require_within_undo_period(item)?;
            }
            let fits = |quantity: &u16| match item.prior {
                Some(PriorState::Undo { state, quantity: whole, .. }) if state == State::Active.into() => {
                    *quantity < whole || (is_unlimited && *quantity == whole)
                }
                _ => true,
            };
            let Some(quantity) = fields.left.checked_add(fields.amount.get()).filter(fits) else {
                return refuse(Rule::QuantityOver);
            };
            // Leave `since` unchanged, so that a return does not extend the undo period.
            (item.state, item.prior) = (State::PartlyDispensed.into(), None);
            item.set_quantity(quantity);
            Ok(())
        },
    )
}

/// Returns units to an opened pack that is quarantined or locked, and keeps its holds.
fn return_under_hold(context: &mut ExecutionContext<'_, '_>, fields: &DispenseReturn) -> Result<(), ExecutionError> {
    let check = ItemRequirements::new(ItemColumn::PutAway, fields.items.capacity);
    context.update_items(&fields.items, check, |_, item| {
        require(hold::underlying_state(item.state, item.prior) == State::PartlyDispensed.into(), Rule::UndoNothing)?;
        require((item.custody.events, item.quantity()) == (fields.events, fields.left), Rule::UndoChanged)?;
        let Some(quantity) = fields.left.checked_add(fields.amount.get()) else { return refuse(Rule::QuantityOver) };
        item.set_quantity(quantity);
        Ok(())
    })
}
