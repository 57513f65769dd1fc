//! Finds out how many base units a pack had at an earlier position of the log.

use super::{ADJUSTMENTS, FULL_PACKS, PACKS, RESIZED, StockBook};
use medproof_basics::error::Result;
use medproof_core::{
    identity::{Lot, PackId, ProductCode},
    leaf::{Leaf, PriorState, State},
    log::LeafIndex,
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::history;
use medproof_rules::body::{Act, DestroyReason, number};
use std::collections::HashMap;

/// A reader of packs' past contents. It caches registrations, because one can name 10,000 packs.
#[derive(Default)]
pub(crate) struct PastContents {
    registered: HashMap<u64, u16>,
}

impl PastContents {
    /// Returns the units in the full pack, and those that it had just before `position`.
    pub(crate) fn read(&mut self, index: &LedgerIndex<'_>, pack: &PackId, position: LeafIndex) -> Result<(u16, u16)> {
        let path = index.paths().pack(pack);
        let Some(Leaf::Pack(leaf)) = index.leaf(&path)? else { return Err(PACKS.damaged()) };
        // A pack that is unopened now, or was until its last event, has always been full.
        match (history::state_without_holds(&leaf), leaf.prior) {
            _ if !index.of_kinds_since(&[number::PACK_SIZE_CORRECT], position, 1)?.is_empty() => {}
            (Some(State::Active | State::InTransit), _) => return Ok((leaf.quantity_left, leaf.quantity_left)),
            (_, Some(PriorState::Undo { state, quantity, .. }))
                if state == State::Active.into() && leaf.quantity_left == 0 =>
            {
                return Ok((quantity, quantity));
            }
            _ => {}
        }
        self.replay(index, pack, position)
    }

    /// Like [`Self::read`], also for a pack that has been taken back and recorded with another size since.
    pub(crate) fn replay(&mut self, index: &LedgerIndex<'_>, pack: &PackId, position: LeafIndex) -> Result<(u16, u16)> {
        let path = index.paths().pack(pack);
        let (mut full, mut left, mut before_last) = (0_u16, 0_u16, 0);
        for (at, step) in index.custody(&path)?.into_iter().take_while(|(at, _)| at.0 < position.0) {
            let after = match step.entry().kind {
                number::PACK_REGISTER | number::PACK_RECORD => {
                    full = self.registered(index, at)?;
                    full
                }
                number::PACK_SIZE_CORRECT => {
                    let Act::PackSizeCorrect(fields) = history::act_at(index, at)? else { return Err(PACKS.damaged()) };
                    full = fields.size.get();
                    fields.after
                }
                number::DISPENSE => 0,
                number::UNDO => before_last,
                number::DISPENSE_PARTLY | number::DISPENSE_RETURN | number::WRITE_OFF_PARTLY => {
                    match history::act_at(index, at)? {
                        Act::DispenseReturn(fields) => left.saturating_add(fields.amount.get()),
                        Act::WriteOffPartly(fields) => left.saturating_sub(fields.amount.get()),
                        act => left.saturating_sub(portion(&act, pack)),
                    }
                }
                _ => left,
            };
            (before_last, left) = (left, after);
        }
        Ok((full, left))
    }

    fn registered(&mut self, index: &LedgerIndex<'_>, position: LeafIndex) -> Result<u16> {
        if let Some(units) = self.registered.get(&position.0) {
            return Ok(*units);
        }
        let (Act::PackRegister(fields) | Act::PackRecord(fields)) = history::act_at(index, position)? else {
            return Err(PACKS.damaged());
        };
        self.registered.insert(position.0, fields.quantity.get());
        Ok(fields.quantity.get())
    }
}

/// The units that were written off a pack without a stated reason.
#[derive(Clone, Copy, Default)]
pub(crate) struct UnexplainedUnits {
    pub(crate) all: u64,
    /// The part that stocktakes have missed.
    pub(crate) counted: u64,
}

impl StockBook {
    /// Returns the size of the newest pack with a serial that the member has had of a batch.
    pub(crate) fn newest_size(&self, product: &ProductCode, lot: &Lot) -> Result<Option<u16>> {
        FULL_PACKS.get(&self.rows, &(self.member, product.clone(), lot.clone()))
    }

    /// Returns true if a batch's packs have had more than one size.
    pub(crate) fn is_resized(&self, product: &ProductCode, lot: &Lot) -> Result<bool> {
        RESIZED.contains(&self.rows, &(self.member, product.clone(), lot.clone()))
    }

    /// Sums a pack's write-offs from `time_ms` on that neither a reason nor a corrected size explains.
    pub(crate) fn unexplained_units(&self, pack: &PackId, time_ms: u64) -> Result<UnexplainedUnits> {
        let index = self.index();
        let mut units = UnexplainedUnits::default();
        for (at, step) in index.custody(&index.paths().pack(pack))? {
            let kind = step.entry().kind;
            if !matches!(kind, number::WRITE_OFF_PARTLY | number::DISPENSE | number::PACK_SIZE_CORRECT)
                || history::block_time(&index, at)?.0 < time_ms
            {
                continue;
            }
            let body = history::body_at(&index, at)?;
            match body.act {
                Act::WriteOffPartly(fields) if fields.reason == DestroyReason::NotStated => {
                    let is_counted = ADJUSTMENTS.contains(&self.rows, &(self.member, body.idempotency))?;
                    units.all += u64::from(fields.amount.get());
                    units.counted += if is_counted { fields.amount.get().into() } else { 0 };
                }
                Act::Dispense(_) if ADJUSTMENTS.contains(&self.rows, &(self.member, body.idempotency))? => {
                    let (_, left) = PastContents::default().read(&index, pack, at)?;
                    units.all += u64::from(left);
                    units.counted += u64::from(left);
                }
                Act::PackSizeCorrect(fields) => {
                    let (full, left) = PastContents::default().read(&index, pack, at)?;
                    let restored = (full - left.min(full)).saturating_sub(fields.size.get() - fields.after);
                    units.all = units.all.saturating_sub(restored.into());
                    units.counted = units.counted.saturating_sub(restored.into());
                }
                _ => {}
            }
        }
        Ok(units)
    }
}

/// Returns the units that a partial dispensing takes from a pack.
fn portion(act: &Act, pack: &PackId) -> u16 {
    let Act::DispensePartly(fields) = act else { return 0 };
    fields.portions.iter().find(|portion| portion.pack == *pack).map_or(0, |portion| portion.amount.get())
}
