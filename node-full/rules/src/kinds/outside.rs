//! Goods on their way through companies that are not members (rules version 5).
//!
//! They are in transit to the holder [`OUTSIDE`], and the first member that receives them becomes their holder.

use crate::{
    body::{ItemsAtSite, OUTSIDE},
    check::ItemRequirements,
    context::ExecutionContext,
    item::{ItemLeaf, ItemWorkingCopy},
    refusal::{ExecutionError, Rule, require},
    table::ItemColumn,
};
use medproof_core::leaf::{State, UnitLocation};

/// Ships packs and cases out of the network. A case is dissolved, because its packs may come back one by one.
pub(crate) fn ship(context: &mut ExecutionContext<'_, '_>, fields: &ItemsAtSite) -> Result<(), ExecutionError> {
    require(context.is_network_open()?, Rule::MemberPresent)?;
    let check = ItemRequirements::new(ItemColumn::Ship, fields.items.capacity);
    context.update_items(&fields.items, check, |context, item| {
        let ItemLeaf::Unit { leaf, .. } = &item.leaf else {
            context.save_undo(item, fields.site);
            send(context, item);
            return Ok(());
        };
        // No pack could leave a case that stays closed on a dissolved pallet.
        require(leaf.levels == 1, Rule::UnitTooDeep)?;
        item.prior = None;
        send(context, item);
        item.place = UnitLocation::Dissolved(context.holder_commitment(&item.path, OUTSIDE));
        Ok(())
    })
}

/// Puts the item in transit to [`OUTSIDE`].
pub(super) fn send(context: &ExecutionContext<'_, '_>, item: &mut ItemWorkingCopy) {
    item.set_state(State::InTransit, context.today);
    context.set_holder(item, OUTSIDE);
}
