//! Events that place and lift holds (locks and quarantines) on items. The holder, the issuer and regulators each have
//! their own lock bit.

use crate::{
    body::{
        Capacity, EventItems,
        field::{fields, words},
    },
    check::ItemRequirements,
    context::ExecutionContext,
    exposure, hold,
    refusal::{ExecutionError, Rule, require},
    table::ItemColumn,
};
use medproof_core::leaf::HoldFlags;

words! {
    /// The reason for a hold on an item.
    PackHoldReason {
        /// Not stated.
        NotStated = 0,
        /// A quality concern.
        Quality = 1,
        /// Suspected falsification.
        SuspectedFalsification = 2,
        /// Damaged.
        Damaged = 3,
        /// A problem with the documents.
        Documents = 4,
        /// A recall is expected.
        RecallExpected = 5,
        /// A temperature problem.
        Temperature = 6,
        /// An inspection.
        Inspection = 7,
    }
}

fields! {
    /// An event in which the holder, the issuer or a regulator locks items.
    Lock {
        /// The reason for the lock.
        reason: PackHoldReason,
        /// The items to lock.
        items: EventItems,
    }
}

fields! {
    /// An event that unlocks items, sent by the party that locked them or by a regulator.
    Unlock {
        /// The items to unlock.
        items: EventItems,
    }
}

fields! {
    /// An event in which the holder quarantines items.
    Quarantine {
        /// The reason for the quarantine.
        reason: PackHoldReason,
        /// The items to quarantine.
        items: EventItems,
    }
}

fields! {
    /// An event in which quality assurance releases items from quarantine.
    Release {
        /// Additional minutes outside the temperature range to accept, on top of those already recorded.
        allowance_minutes: u16,
        /// The items to release.
        items: EventItems,
    }
}

pub(crate) fn lock(context: &mut ExecutionContext<'_, '_>, fields: &Lock) -> Result<(), ExecutionError> {
    let bit = match fields.items.capacity {
        Capacity::Issuer => HoldFlags::ISSUER,
        Capacity::Regulator => HoldFlags::REGULATOR,
        _ => HoldFlags::HOLDER,
    };
    add_hold(context, &fields.items, ItemColumn::Lock, bit)
}

pub(crate) fn quarantine(context: &mut ExecutionContext<'_, '_>, fields: &Quarantine) -> Result<(), ExecutionError> {
    add_hold(context, &fields.items, ItemColumn::Quarantine, HoldFlags::QUARANTINE)
}

/// Lifts the sender's lock. A regulator lifts all locks, so that an absent issuer cannot block a holder forever.
pub(crate) fn unlock(context: &mut ExecutionContext<'_, '_>, fields: &Unlock) -> Result<(), ExecutionError> {
    let bits = match fields.items.capacity {
        Capacity::Issuer => HoldFlags::ISSUER,
        Capacity::Regulator => hold::LOCKS,
        _ => HoldFlags::HOLDER,
    };
    context.update_items(
        &fields.items,
        ItemRequirements::new(ItemColumn::Unlock, fields.items.capacity),
        |context, item| {
            let held = hold::bits(item.prior);
            require(held & bits != 0, Rule::HoldNone)?;
            item.set_holds(held & !bits, context.today);
            Ok(())
        },
    )
}

pub(crate) fn release(context: &mut ExecutionContext<'_, '_>, fields: &Release) -> Result<(), ExecutionError> {
    context.update_items(
        &fields.items,
        ItemRequirements::new(ItemColumn::Release, fields.items.capacity),
        |context, item| {
            // The state table allows a release only for quarantined items, so at least one quarantine bit is set.
            item.set_holds(hold::bits(item.prior) & !hold::QUARANTINES, context.today);
            let path = context.exposure_path(&item.leaf);
            let exposure = context.exposure_at(&path)?;
            if let Some(accepted) = exposure.and_then(|exposure| exposure::accept(&exposure, fields.allowance_minutes))
            {
                context.put_exposure(item.leaf.name(), path, accepted);
            }
            Ok(())
        },
    )
}

fn add_hold(
    context: &mut ExecutionContext<'_, '_>,
    items: &EventItems,
    column: ItemColumn,
    bit: u8,
) -> Result<(), ExecutionError> {
    context.update_items(items, ItemRequirements::new(column, items.capacity), |context, item| {
        let held = hold::bits(item.prior);
        require(held & bit == 0, Rule::HoldAlready)?;
        item.set_holds(held | bit, context.today);
        Ok(())
    })
}
