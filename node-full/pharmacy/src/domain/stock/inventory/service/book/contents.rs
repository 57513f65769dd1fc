//! Finds out how many base units a pack had at an earlier position of the log.

use super::PACKS;
use medproof_basics::error::Result;
use medproof_core::{
    identity::PackId,
    leaf::{Leaf, PriorState, State},
    log::LeafIndex,
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::history;
use medproof_rules::body::{Act, number};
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
            (Some(State::Active | State::InTransit), _) => return Ok((leaf.quantity_left, leaf.quantity_left)),
            (_, Some(PriorState::Undo { state, quantity, .. }))
                if state == State::Active.into() && leaf.quantity_left == 0 =>
            {
                return Ok((quantity, quantity));
            }
            _ => {}
        }
        let (mut full, mut left, mut before_last) = (0_u16, 0_u16, 0);
        for (at, step) in index.custody(&path)?.into_iter().take_while(|(at, _)| at.0 < position.0) {
            let after = match step.entry().kind {
                number::PACK_REGISTER | number::PACK_RECORD => {
                    full = self.registered(index, at)?;
                    full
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

/// Returns the units that a partial dispensing takes from a pack.
fn portion(act: &Act, pack: &PackId) -> u16 {
    let Act::DispensePartly(fields) = act else { return 0 };
    fields.portions.iter().find(|portion| portion.pack == *pack).map_or(0, |portion| portion.amount.get())
}
