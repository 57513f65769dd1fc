//! Events that move goods between members or within one member's organization.

use crate::{
    body::{
        EventItems, ItemsAtSite, SiteId,
        field::{fields, words},
    },
    check::ItemRequirements,
    context::ExecutionContext,
    item::ItemWorkingCopy,
    refusal::{ExecutionError, Rule, require},
    table::{ItemColumn, StateTransition},
};
use medproof_core::{
    identity::MemberId,
    leaf::{HoldFlags, PriorState, State},
};

use super::trade::TradeId;

words! {
    /// The reason for a return.
    ReturnReason {
        /// Not stated.
        NotStated = 0,
        /// Wrong goods.
        WrongGoods = 1,
        /// Recall.
        Recall = 2,
        /// Expired.
        Expired = 3,
        /// Damaged.
        Damaged = 4,
        /// Surplus.
        Surplus = 5,
        /// Quality.
        Quality = 6,
    }
}

fields! {
    /// Goods are shipped to a consignee, which becomes their holder.
    Ship {
        /// The recipient.
        consignee: MemberId,
        /// The site of departure.
        site: SiteId,
        /// The related trade, if any.
        trade: Option<TradeId>,
        /// The shipped items.
        items: EventItems,
    }
}

fields! {
    /// Goods are returned.
    Return {
        /// The reason for the return.
        reason: ReturnReason,
        /// The recipient.
        consignee: MemberId,
        /// The site of departure.
        site: SiteId,
        /// The related trade, if any.
        trade: Option<TradeId>,
        /// The returned items.
        items: EventItems,
    }
}

fields! {
    /// Goods are received.
    Receive {
        /// The site of arrival.
        site: SiteId,
        /// The related trade, if any.
        trade: Option<TradeId>,
        /// The received items.
        items: EventItems,
    }
}

/// The role bits of members that may receive goods: roles 2 to 5.
const CONSIGNEE_ROLES: u16 = 0b1_1110;

pub(crate) fn ship(context: &mut ExecutionContext<'_, '_>, fields: &Ship) -> Result<(), ExecutionError> {
    check_consignee(context, fields.consignee)?;
    let check = ItemRequirements::new(ItemColumn::Ship, fields.items.capacity);
    context.update_items(&fields.items, check, |context, item| {
        send(context, item, fields.consignee, fields.site);
        Ok(())
    })
}

pub(crate) fn cancel_shipment(
    context: &mut ExecutionContext<'_, '_>,
    fields: &ItemsAtSite,
) -> Result<(), ExecutionError> {
    let check = ItemRequirements::new(ItemColumn::ShipCancel, fields.items.capacity).at(fields.site);
    context.update_items(&fields.items, check, |context, item| {
        item.prior = None;
        item.set_state(State::Active, context.today);
        context.set_holder(item, context.sender());
        Ok(())
    })
}

pub(crate) fn return_goods(context: &mut ExecutionContext<'_, '_>, fields: &Return) -> Result<(), ExecutionError> {
    check_consignee(context, fields.consignee)?;
    let check = ItemRequirements::new(ItemColumn::Return, fields.items.capacity);
    context.update_items(&fields.items, check, |context, item| {
        if let StateTransition::Becomes(_) = item.cell {
            send(context, item, fields.consignee, fields.site);
        } else {
            item.clear_undo();
            context.set_holder(item, fields.consignee);
        }
        Ok(())
    })
}

pub(crate) fn receive(context: &mut ExecutionContext<'_, '_>, fields: &Receive) -> Result<(), ExecutionError> {
    let check = ItemRequirements::new(ItemColumn::Receive, fields.items.capacity);
    context.update_items(&fields.items, check, |context, item| {
        item.clear_undo();
        if let StateTransition::Becomes(state) = item.cell {
            item.set_state(state, context.today);
        }
        mark_held_item_arrived(item);
        context.set_holder(item, context.sender());
        Ok(())
    })
}

pub(crate) fn put_away(context: &mut ExecutionContext<'_, '_>, fields: &ItemsAtSite) -> Result<(), ExecutionError> {
    context.update_items(
        &fields.items,
        ItemRequirements::new(ItemColumn::PutAway, fields.items.capacity),
        |_, _| Ok(()),
    )
}

pub(crate) fn issue_to_ward(
    context: &mut ExecutionContext<'_, '_>,
    fields: &ItemsAtSite,
) -> Result<(), ExecutionError> {
    context
        .update_items(&fields.items, ItemRequirements::new(ItemColumn::WardIssue, fields.items.capacity), |_, _| Ok(()))
}

/// Puts the item in transit to `consignee`, until it is received or the shipment is cancelled.
fn send(context: &ExecutionContext<'_, '_>, item: &mut ItemWorkingCopy, consignee: MemberId, site: SiteId) {
    context.save_undo_as(item, State::Active.into(), item.quantity(), site);
    item.set_state(State::InTransit, context.today);
    context.set_holder(item, consignee);
}

/// Records that an item has arrived after being put on hold in transit. The item will then become active when the hold
/// is lifted.
fn mark_held_item_arrived(item: &mut ItemWorkingCopy) {
    if let Some(PriorState::Held { state, holds }) = item.prior
        && state == State::InTransit.into()
    {
        let holds: HoldFlags = holds;
        item.prior = Some(PriorState::Held { state: State::Active.into(), holds });
    }
}

fn check_consignee(context: &mut ExecutionContext<'_, '_>, consignee: MemberId) -> Result<(), ExecutionError> {
    let member = context.admitted_member(consignee)?;
    require(member.roles & CONSIGNEE_ROLES != 0, Rule::ConsigneeRole)
}
