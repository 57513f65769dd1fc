//! Reads the shipments, receipts and returns of packs and cases.

use medproof_basics::code::Code;
use medproof_core::{
    identity::{Day, MemberId, PackId},
    log::LeafIndex,
};
use medproof_ledger::{index::LedgerIndex, items::CanonicalItem};
use medproof_platform::api::problem::Problem;
use medproof_rules::body::{Act, EventBody};
use std::{
    collections::{BTreeSet, HashMap},
    rc::Rc,
};

/// A decoded event.
pub(super) struct LoggedEvent {
    pub(super) position: LeafIndex,
    pub(super) member: MemberId,
    pub(super) day: Day,
    pub(super) body: EventBody,
}

/// A reader of items' histories. It decodes each event once, because one event can cover thousands of items.
pub(super) struct MovementReader<'a> {
    pub(super) index: &'a LedgerIndex<'a>,
    pub(super) events: HashMap<LeafIndex, Rc<LoggedEvent>>,
    /// The last day whose movements count; `None` for all.
    pub(super) last_day: Option<Day>,
}

impl<'a> MovementReader<'a> {
    pub(super) fn new(index: &'a LedgerIndex<'a>) -> Self {
        Self { index, events: HashMap::new(), last_day: None }
    }

    pub(super) fn is_too_late(&self, event: &LoggedEvent) -> bool {
        self.last_day.is_some_and(|last| event.day > last)
    }

    /// Returns the latest event that sent, received or wrote off the item.
    pub(super) fn last_movement(&mut self, item: &CanonicalItem) -> Result<Option<Rc<LoggedEvent>>, Problem> {
        let positions = self.positions(item)?;
        self.first_movement(positions.into_iter().rev())
    }

    pub(super) fn next_movement(
        &mut self,
        item: &CanonicalItem,
        after: LeafIndex,
    ) -> Result<Option<Rc<LoggedEvent>>, Problem> {
        let positions = self.positions(item)?;
        self.first_movement(positions.into_iter().filter(|position| *position > after))
    }

    /// Finds the return with which the consignee of the return `event` has sent an item back again, unless it cancelled that.
    pub(super) fn rejection(
        &mut self,
        item: &CanonicalItem,
        event: &LoggedEvent,
    ) -> Result<Option<Rc<LoggedEvent>>, Problem> {
        let mut after = event.position;
        while let Some(next) = self.next_movement(item, after)? {
            after = next.position;
            match &next.body.act {
                Act::Receive(_) => {}
                Act::ShipCancel(_) if next.member != event.member => {}
                _ if self.next_movement(item, after)?.is_some_and(|it| matches!(it.body.act, Act::ShipCancel(_))) => {}
                Act::Return(fields) if fields.consignee == event.member => return Ok(Some(next)),
                _ => break,
            }
        }
        Ok(None)
    }

    fn first_movement(
        &mut self,
        positions: impl Iterator<Item = LeafIndex>,
    ) -> Result<Option<Rc<LoggedEvent>>, Problem> {
        for position in positions {
            let event = self.event(position)?;
            if self.is_too_late(&event) {
                continue;
            }
            if matches!(
                event.body.act,
                Act::Ship(_)
                    | Act::ShipOutside(_)
                    | Act::ShipCancel(_)
                    | Act::Receive(_)
                    | Act::Return(_)
                    | Act::Stolen(_)
                    | Act::Lost(_)
                    | Act::Destroy(_)
            ) {
                return Ok(Some(event));
            }
        }
        Ok(None)
    }

    /// Returns the pack itself, or the packs that a unit contained at `position`. The unit may have been unpacked
    /// since, so its contents are replayed from its history.
    pub(super) fn packs_at(&mut self, item: CanonicalItem, position: LeafIndex) -> Result<Vec<PackId>, Problem> {
        let unit = match item {
            CanonicalItem::Pack(pack) => return Ok(vec![pack]),
            CanonicalItem::Unit(unit) => unit,
        };
        let (mut packs, mut units) = (BTreeSet::new(), BTreeSet::new());
        for earlier in self.positions(&CanonicalItem::Unit(unit))?.into_iter().filter(|earlier| *earlier < position) {
            match &self.event(earlier)?.body.act {
                Act::Aggregate(fields) if fields.unit == unit => {
                    packs.extend(fields.items.packs.iter().map(|child| child.pack.clone()));
                    units.extend(fields.items.units.iter().map(|child| child.unit));
                }
                Act::Disaggregate(fields) if fields.unit == unit => {
                    for child in &fields.items.packs {
                        packs.remove(&child.pack);
                    }
                    for child in &fields.items.units {
                        units.remove(&child.unit);
                    }
                }
                Act::Dissolve(fields) => {
                    units.remove(&fields.unit);
                }
                _ => {}
            }
        }
        for child in units {
            packs.extend(self.packs_at(CanonicalItem::Unit(child), position)?);
        }
        Ok(packs.into_iter().collect())
    }

    fn positions(&self, item: &CanonicalItem) -> Result<Vec<LeafIndex>, Problem> {
        Ok(self.index.custody(&item.path(&self.index.paths()))?.into_iter().map(|(position, _)| position).collect())
    }

    pub(super) fn event(&mut self, position: LeafIndex) -> Result<Rc<LoggedEvent>, Problem> {
        if let Some(event) = self.events.get(&position) {
            return Ok(Rc::clone(event));
        }
        let event = self.index.event(position)?.ok_or_else(|| Problem::new(Code::NodeIndex))?;
        let head = event.head();
        let body = EventBody::decode(head.kind, event.body()).map_err(|_| Problem::new(Code::NodeIndex))?;
        let event = Rc::new(LoggedEvent { position, member: head.member, day: head.day, body });
        self.events.insert(position, Rc::clone(&event));
        Ok(event)
    }
}
