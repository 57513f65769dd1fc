//! Kinds 1100 to 1103: placing and lifting holds on items. Each party has its own hold bit.

use crate::{
    body::{
        Capacity, Items,
        field::{fields, words},
    },
    check::Ask,
    exposure, hold,
    refusal::{Fault, Rule, require},
    table::Column,
    turn::Turn,
};
use medproof_core::leaf::Holds;

words! {
    /// The reason for a hold on an item.
    PackHoldReason {
        /// Not stated.
        NotStated = 0,
        /// Quality.
        Quality = 1,
        /// Suspected falsification.
        SuspectedFalsification = 2,
        /// Damaged.
        Damaged = 3,
        /// Documents.
        Documents = 4,
        /// A recall is expected.
        RecallExpected = 5,
        /// Temperature.
        Temperature = 6,
        /// Inspection.
        Inspection = 7,
    }
}

fields! {
    /// Items are locked by their holder, issuer or a regulator.
    Lock {
        /// The reason for the lock.
        reason: PackHoldReason,
        /// The items to lock.
        items: Items,
    }
}

fields! {
    /// Items are unlocked by the party that locked them, or by a regulator.
    Unlock {
        /// The items to unlock.
        items: Items,
    }
}

fields! {
    /// Items are quarantined by their holder.
    Quarantine {
        /// The reason for the quarantine.
        reason: PackHoldReason,
        /// The items to quarantine.
        items: Items,
    }
}

fields! {
    /// Quality assurance releases items from quarantine.
    Release {
        /// Additional out-of-range minutes to accept, on top of those already recorded.
        allowance_minutes: u16,
        /// The items to release.
        items: Items,
    }
}

pub(crate) fn lock(turn: &mut Turn<'_, '_>, fields: &Lock) -> Result<(), Fault> {
    let bit = match fields.items.capacity {
        Capacity::Issuer => Holds::ISSUER,
        Capacity::Regulator => Holds::REGULATOR,
        _ => Holds::HOLDER,
    };
    set(turn, &fields.items, Column::Lock, bit)
}

pub(crate) fn quarantine(turn: &mut Turn<'_, '_>, fields: &Quarantine) -> Result<(), Fault> {
    set(turn, &fields.items, Column::Quarantine, Holds::QUARANTINE)
}

/// Lifts the sender's lock. A regulator lifts all locks, so that an absent issuer cannot block a holder forever.
pub(crate) fn unlock(turn: &mut Turn<'_, '_>, fields: &Unlock) -> Result<(), Fault> {
    let bits = match fields.items.capacity {
        Capacity::Issuer => Holds::ISSUER,
        Capacity::Regulator => hold::LOCKS,
        _ => Holds::HOLDER,
    };
    turn.each(&fields.items, Ask::new(Column::Unlock, fields.items.capacity), |turn, item| {
        let held = hold::bits(item.prior);
        require(held & bits != 0, Rule::HoldNone)?;
        item.set_holds(held & !bits, turn.today);
        Ok(())
    })
}

pub(crate) fn release(turn: &mut Turn<'_, '_>, fields: &Release) -> Result<(), Fault> {
    turn.each(&fields.items, Ask::new(Column::Release, fields.items.capacity), |turn, item| {
        // A quarantined item has at least one of these bits. The state table rejects all other states.
        item.set_holds(hold::bits(item.prior) & !hold::QUARANTINES, turn.today);
        let path = turn.exposure_path(&item.leaf);
        let exposure = turn.exposure_at(&path)?;
        if let Some(accepted) = exposure.and_then(|exposure| exposure::accept(&exposure, fields.allowance_minutes)) {
            turn.put_exposure(item.leaf.name(), path, accepted);
        }
        Ok(())
    })
}

fn set(turn: &mut Turn<'_, '_>, items: &Items, column: Column, bit: u8) -> Result<(), Fault> {
    turn.each(items, Ask::new(column, items.capacity), |turn, item| {
        let held = hold::bits(item.prior);
        require(held & bit == 0, Rule::HoldAlready)?;
        item.set_holds(held | bit, turn.today);
        Ok(())
    })
}
