//! Finds out whether a pack came from a member.
//!
//! Every earlier holder passed the pack on with a shipment or a return, either of the pack or of a unit that contained it
//! at that time.

use medproof_basics::error::Result;
use medproof_core::{
    custody::CustodyStep,
    identity::{MemberId, PackId},
    log::LeafIndex,
    state::Path,
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::history;
use std::{collections::HashMap, ops::Range};

/// A test of whether packs may go back to one member.
pub(crate) struct OriginCheck<'a> {
    index: &'a LedgerIndex<'a>,
    member: MemberId,
    /// The log index of the return. Only earlier events count.
    end: u64,
    /// The answers for units by path and log indexes, which all packs of a case share.
    units: HashMap<(Path, Range<u64>), Option<u64>>,
}

impl<'a> OriginCheck<'a> {
    pub(crate) fn new(index: &'a LedgerIndex<'a>, member: MemberId, end: LeafIndex) -> Self {
        Self { index, member, end: end.0, units: HashMap::new() }
    }

    /// Returns true if the member issued the pack's product or lot, or held the pack.
    pub(super) fn covers(&mut self, pack: &PackId) -> Result<bool> {
        let index = self.index;
        Ok(index.product(&pack.product)?.is_some_and(|(_, product)| product.issuer == self.member)
            || index.lot_of(pack)?.is_some_and(|lot| lot.issuer == self.member)
            || self.last_sending(pack)?.is_some())
    }

    /// Returns the log index of the last event with which the member sent the pack away.
    pub(crate) fn last_sending(&mut self, pack: &PackId) -> Result<Option<u64>> {
        self.sending(&self.index.paths().pack(pack), &(0..self.end))
    }

    pub(super) fn covers_all(&mut self, packs: &[PackId]) -> Result<bool> {
        packs.iter().try_fold(true, |is_covered, pack| Ok(is_covered && self.covers(pack)?))
    }

    /// Finds the last event within `period` in which the member sent the item, or a unit around it.
    fn sending(&mut self, item: &Path, period: &Range<u64>) -> Result<Option<u64>> {
        let (mut inside, mut stays) = (None::<(Path, u64)>, Vec::new());
        let mut last = None;
        for (position, step) in self.index.custody(item)? {
            let kind = step.entry().kind;
            if history::is_sending(kind)
                && period.contains(&position.0)
                && self.index.sender(kind, position)? == self.member
            {
                last = Some(position.0);
            }
            // The same step marks joining a unit and leaving it.
            if let CustodyStep::Unit(unit, ..) = step {
                let left = inside.take();
                inside = left.is_none_or(|(left, _)| left != unit).then_some((unit, position.0));
                stays.extend(left.map(|(unit, since)| (unit, since..position.0)));
            }
        }
        stays.extend(inside.map(|(unit, since)| (unit, since..u64::MAX)));
        for (unit, stay) in stays {
            let shared = stay.start.max(period.start)..stay.end.min(period.end);
            if !shared.is_empty() {
                last = last.max(self.sending_of_unit(unit, shared)?);
            }
        }
        Ok(last)
    }

    fn sending_of_unit(&mut self, unit: Path, period: Range<u64>) -> Result<Option<u64>> {
        let key = (unit, period);
        if let Some(known) = self.units.get(&key) {
            return Ok(*known);
        }
        let found = self.sending(&unit, &key.1)?;
        self.units.insert(key, found);
        Ok(found)
    }
}
