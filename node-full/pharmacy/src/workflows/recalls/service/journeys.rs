//! Finds the events of a pack and the members that sent it back, loose or inside a case.

use crate::domain::restrictions::arrivals::is_faulty;
use medproof_basics::error::Result;
use medproof_core::{custody::CustodyStep, event::EventKind, identity::MemberId, log::LeafIndex, state::Path};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::history;
use medproof_rules::body::{Act, number};
use std::{
    collections::{BTreeSet, HashMap},
    ops::Range,
    rc::Rc,
};

/// The returns of one pack.
pub(super) struct Journey {
    /// The members that returned it, unless they cancelled that or the supplier sent it back.
    pub(super) returned_by: BTreeSet<MemberId>,
    /// The sender of its last event, if that is a return to a supplier that is not a member.
    pub(super) returned_outside_by: Option<MemberId>,
    /// The sender and the log index of its last journey, if that left the network. A return for a fault does not count,
    /// because the supplier knows not to sell the pack.
    pub(super) left_network: Option<(MemberId, LeafIndex)>,
    /// True if it was written off as lost. Its state then says "destroyed".
    pub(super) is_lost: bool,
}

/// A reader of journeys. It caches the custody steps of units and the consignees of returns, which many packs share.
pub(crate) struct Journeys<'a> {
    index: &'a LedgerIndex<'a>,
    units: HashMap<Path, Rc<Vec<(LeafIndex, CustodyStep)>>>,
    consignees: HashMap<LeafIndex, Option<MemberId>>,
}

impl<'a> Journeys<'a> {
    pub(crate) fn new(index: &'a LedgerIndex<'a>) -> Self {
        Self { index, units: HashMap::new(), consignees: HashMap::new() }
    }

    /// Returns the events of the item at `path`, and of its units while it was inside them, oldest first.
    pub(crate) fn events(&mut self, path: &Path) -> Result<Vec<(LeafIndex, EventKind)>> {
        let mut events = Vec::new();
        self.collect(&self.index.custody(path)?, &(0..u64::MAX), &mut events)?;
        events.sort_by_key(|(position, _)| position.0);
        events.dedup();
        Ok(events)
    }

    /// Reads the journey of the pack at `path`.
    pub(super) fn read(&mut self, path: &Path) -> Result<Journey> {
        let mut events = self.events(path)?;
        let last_return = events.last().filter(|(_, kind)| *kind == number::RETURN_OUTSIDE);
        let returned_outside_by = last_return.map(|(at, kind)| self.index.sender(*kind, *at)).transpose()?;
        let is_lost = events.iter().any(|(_, kind)| *kind == number::LOST);
        events.retain(|(_, kind)| history::is_sending(*kind) || *kind == number::SHIP_CANCEL);
        let mut senders = Vec::new();
        for (at, (position, kind)) in events.iter().enumerate() {
            let is_cancelled = events.get(at + 1).is_some_and(|(_, next)| *next == number::SHIP_CANCEL);
            if matches!(*kind, number::RETURN | number::RETURN_OUTSIDE) && !is_cancelled {
                if !senders.is_empty() && self.consignee(*position)? == senders.last().copied() {
                    senders.pop();
                } else {
                    senders.push(self.index.sender(*kind, *position)?);
                }
            }
        }
        let outside = match events.last() {
            last @ Some((_, number::SHIP_OUTSIDE)) => last,
            last @ Some((_, number::RETURN_OUTSIDE)) if !is_faulty(self.index, path)? => last,
            _ => None,
        };
        let left_network =
            outside.map(|(at, kind)| self.index.sender(*kind, *at).map(|sender| (sender, *at))).transpose()?;
        Ok(Journey { returned_by: senders.into_iter().collect(), returned_outside_by, left_network, is_lost })
    }

    /// Returns the member to which the event `at` returns goods.
    fn consignee(&mut self, at: LeafIndex) -> Result<Option<MemberId>> {
        if let Some(known) = self.consignees.get(&at) {
            return Ok(*known);
        }
        let found = if let Act::Return(it) = history::act_at(self.index, at)? { Some(it.consignee) } else { None };
        self.consignees.insert(at, found);
        Ok(found)
    }

    /// Collects the events of an item within `period`, and those of each unit while the item was inside it.
    fn collect(
        &mut self,
        steps: &[(LeafIndex, CustodyStep)],
        period: &Range<u64>,
        events: &mut Vec<(LeafIndex, EventKind)>,
    ) -> Result {
        let (mut stays, mut inside) = (Vec::new(), None);
        for (position, step) in steps {
            if period.contains(&position.0) {
                events.push((*position, step.entry().kind));
            }
            // Steps through a unit alternate: the item joins the unit, and leaves it.
            if let CustodyStep::Unit(unit, ..) = step {
                match inside.take() {
                    Some((joined, since)) => stays.push((joined, since..position.0)),
                    None => inside = Some((*unit, position.0)),
                }
            }
        }
        stays.extend(inside.map(|(unit, since)| (unit, since..u64::MAX)));
        for (unit, stay) in stays {
            let overlap = stay.start.max(period.start)..stay.end.min(period.end);
            if !overlap.is_empty() {
                let steps = self.unit_steps(unit)?;
                self.collect(&steps, &overlap, events)?;
            }
        }
        Ok(())
    }

    fn unit_steps(&mut self, unit: Path) -> Result<Rc<Vec<(LeafIndex, CustodyStep)>>> {
        if let Some(steps) = self.units.get(&unit) {
            return Ok(Rc::clone(steps));
        }
        let steps = Rc::new(self.index.custody(&unit)?);
        self.units.insert(unit, Rc::clone(&steps));
        Ok(steps)
    }
}
