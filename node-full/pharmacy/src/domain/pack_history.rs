//! A pack's dispensings and returns, derived from its events on the ledger.

use super::medicines::{service::own, types::quantity::Quantity};
use medproof_basics::{
    caller::Caller,
    code::Code,
    db::{Readable, Table},
    error::{NodeError, Result},
};
use medproof_core::{
    event::{EventHeader, EventKind},
    hash::Digest,
    identity::{MemberId, PackId},
    leaf::{self, Leaf, PriorState},
    log::LeafIndex,
};
use medproof_ledger::index::LedgerIndex;
use medproof_platform::submit::actor::RequestActor;
use medproof_rules::{
    Rule,
    body::{Act, EventBody, SiteId, number},
};
use std::{collections::HashMap, num::NonZeroU16, rc::Rc};

/// A pack's leaf and its dispensings, oldest first.
#[derive(Debug)]
pub(crate) struct DispensingHistory {
    pub(crate) leaf: leaf::Pack,
    /// The number of units in the full pack.
    pub(crate) full: u16,
    /// The number of units that have been taken out of it.
    pub(crate) taken: u16,
    pub(crate) dispensings: Vec<DispensingEvent>,
    /// The returns of the opened pack to a supplier, each with its `taken` and `full` units at that time.
    pub(crate) opened_returns: Vec<(LeafIndex, u16, u16)>,
    changes: Vec<UnitChange>,
    /// The dispensing that an `Undo` event would reverse, as an index into `dispensings`.
    undoable: Option<usize>,
}

/// One event that dispensed all or part of a pack.
#[derive(Clone, Debug)]
pub(crate) struct DispensingEvent {
    /// The request ID in the event's body, or the event ID if there is none. A request ID stays the same if the event
    /// is signed again.
    pub(crate) id: Digest,
    pub(crate) head: EventHeader,
    pub(crate) site: Option<SiteId>,
    pub(crate) amount: u16,
    /// The number of units in the full pack.
    pub(crate) full: u16,
    pub(crate) returned: u16,
    /// The part of `amount` that the ledger lacks, because the pack left whole before its size was corrected.
    pub(crate) correction: i32,
    /// The ID of the latest request that returned units from this dispensing to the pack.
    pub(crate) returned_by: Option<Digest>,
}

/// A reader of dispensing histories at one block height. It caches decoded events, because one event can name 10,000
/// packs.
pub(crate) struct HistoryReader<'a> {
    index: &'a LedgerIndex<'a>,
    events: HashMap<u64, Rc<DecodedEvent>>,
}

/// An event that wrote units off, or put them back from a dispensing.
#[derive(Debug)]
struct UnitChange {
    index: LeafIndex,
    time_ms: u64,
    amount: NonZeroU16,
    /// The ID of the dispensing's event, or `None` for a write-off.
    dispensing: Option<Digest>,
}

struct DecodedEvent {
    id: Digest,
    head: EventHeader,
    act: Act,
    portions: HashMap<PackId, u16>,
}

impl DispensingEvent {
    pub(crate) const fn new(id: Digest, head: EventHeader, amount: u16, full: u16) -> Self {
        Self { id, head, site: None, amount, full, returned: 0, correction: 0, returned_by: None }
    }

    /// Returns the number of units that the patient still has.
    pub(crate) const fn outstanding(&self) -> u16 {
        self.amount.saturating_sub(self.returned)
    }
}

impl DispensingHistory {
    /// Returns true if all units have been taken out of the pack.
    pub(crate) const fn is_emptied(&self) -> bool {
        self.taken >= self.full
    }

    /// Returns true if the event at `index` writes off or puts back as many units as one at most `window_ms` before it.
    pub(crate) fn is_repeat(&self, index: LeafIndex, window_ms: u64) -> bool {
        let mut changes = self.changes.iter().rev().skip_while(|it| it.index != index);
        let Some(last) = changes.next() else { return false };
        changes.any(|it| {
            (it.amount, it.dispensing) == (last.amount, last.dispensing) && it.time_ms + window_ms >= last.time_ms
        })
    }

    /// Returns the time and the units of the last event that put units of `dispensing` back into the pack.
    pub(crate) fn last_put_back(&self, dispensing: &DispensingEvent) -> Option<(u64, u16)> {
        let id = Some(dispensing.head.id());
        self.changes.iter().rfind(|it| it.dispensing == id).map(|it| (it.time_ms, it.amount.get()))
    }

    pub(crate) fn find(&self, id: &Digest) -> Option<&DispensingEvent> {
        self.dispensings.iter().rev().find(|dispensing| dispensing.id == *id)
    }

    /// Returns true if an `Undo` event would reverse `dispensing`, and `amount` is either `None` or the amount that was
    /// dispensed.
    pub(crate) fn is_undo_exact(&self, dispensing: &DispensingEvent, amount: Option<NonZeroU16>) -> bool {
        let is_last =
            self.undoable.and_then(|at| self.dispensings.get(at)).is_some_and(|last| last.head == dispensing.head);
        is_last && amount.is_none_or(|amount| amount.get() == dispensing.amount)
    }

    /// Picks the dispensing to undo if the request does not name one. Prefers the caller's latest dispensing, and falls
    /// back to the pack's latest.
    ///
    /// Fails if the choice is ambiguous. That can happen if this node does not know who performed one of the
    /// dispensings.
    pub(crate) fn default_target(&self, rows: &impl Readable, caller: &Caller) -> Result<Option<&DispensingEvent>> {
        let (mut target, mut unknown) = (self.dispensings.last(), Vec::new());
        for dispensing in self.dispensings.iter().rev().filter(|dispensing| dispensing.head.member == caller.member) {
            match RequestActor::find(rows, caller.member, &dispensing.id)? {
                Some(actor) if actor.subject == caller.subject => {
                    target = Some(dispensing);
                    break;
                }
                None if dispensing.outstanding() > 0 => unknown.push(&dispensing.head),
                _ => {}
            }
        }
        if unknown.iter().any(|head| target.is_some_and(|target| target.head != **head)) {
            return Err(NodeError::new(Code::NodeUndoAmbiguous));
        }
        Ok(target)
    }

    /// Checks that an `Undo` event would reverse exactly the dispensing that `caller` intends, and returns an error
    /// code if it would not. `undone` is the event kind that the request asks to undo.
    pub(crate) fn undo_refusal(
        &self,
        rows: &impl Readable,
        caller: &Caller,
        undone: EventKind,
        amount: Option<NonZeroU16>,
    ) -> Result<Option<Code>> {
        let target = match self.default_target(rows, caller) {
            Ok(Some(target)) if target.head.member == caller.member => target,
            // The caller's member has no dispensing to undo. Report no error here and let the ledger rules refuse the
            // request, because they use the error codes that the European system (EMVS) expects.
            Ok(_) => return Ok(None),
            Err(error) if error.code() == Code::NodeUndoAmbiguous => return Ok(Some(error.code())),
            Err(error) => return Err(error),
        };
        Ok(if target.outstanding() == 0 {
            Some(Rule::UndoNothing.into())
        } else if target.head.kind != undone {
            Some(Rule::UndoKind.into())
        } else {
            (!self.is_undo_exact(target, amount)).then_some(Code::NodeUndoSingle)
        })
    }

    /// Gives the dispensings of a whole pack the size to which its batch has been converted.
    fn follow_size(&mut self, index: &LedgerIndex<'_>, pack: &PackId) -> Result {
        for it in self.dispensings.iter_mut().filter(|it| it.amount == it.full && it.full > 1 && it.returned == 0) {
            if let Some(size) = own::converted_size(index, it.head.member, pack)?
                && (size < it.full || !is_in_units(index.view(), it.head.member, &it.id)?)
            {
                it.correction = i32::from(size) - i32::from(it.full);
                it.amount = size;
                it.full = size;
            }
        }
        Ok(())
    }

    /// Adds the units that patients brought back and that did not go into the pack again.
    fn add_loose_returns(&mut self, rows: &impl Readable, pack: &PackId) -> Result {
        for row in LOOSE_RETURNS.under(rows, pack) {
            let ((_, id), (units, request)) = row?;
            if let Some(position) = self.dispensings.iter().rposition(|dispensing| dispensing.id == id)
                && let Some(dispensing) = self.dispensings.get_mut(position)
            {
                dispensing.returned = dispensing.returned.saturating_add(units).min(dispensing.amount);
                // An undo of the rest is always the last reversal.
                dispensing.returned_by.get_or_insert(request);
                self.undoable = self.undoable.filter(|undoable| units == 0 || *undoable != position);
            }
        }
        Ok(())
    }

    /// Marks the dispensings that were undone after the pack had left the stock.
    fn add_undos_off_ledger(&mut self, rows: &impl Readable, pack: &PackId) -> Result {
        for row in UNDONE_OFF_LEDGER.under(rows, pack) {
            let ((_, id), (_, request)) = row?;
            if let Some(dispensing) = self.dispensings.iter_mut().rfind(|it| it.id == id) {
                dispensing.returned = dispensing.amount;
                dispensing.returned_by = Some(request);
            }
        }
        Ok(())
    }

    fn undo(&mut self, by: Digest) {
        if let Some(last) = self.undoable.take().and_then(|at| self.dispensings.get_mut(at)) {
            (last.returned, last.returned_by) = (last.amount, Some(by));
        }
    }

    fn put_back(&mut self, event: &DecodedEvent) {
        self.undoable = None;
        let Act::DispenseReturn(fields) = &event.act else { return };
        if let Some(named) = self.dispensings.iter_mut().find(|dispensing| dispensing.head.id() == fields.dispensing) {
            named.returned = named.returned.saturating_add(fields.amount.get()).min(named.amount);
            named.returned_by = Some(event.id);
        }
    }
}

impl<'a> HistoryReader<'a> {
    pub(crate) fn new(index: &'a LedgerIndex<'a>) -> Self {
        Self { index, events: HashMap::new() }
    }

    /// Reads the history of a pack, given by its canonical identity.
    pub(crate) fn read(&mut self, pack: &PackId) -> Result<DispensingHistory> {
        let path = self.index.paths().pack(pack);
        let Some(Leaf::Pack(leaf)) = self.index.leaf(&path)? else { return Err(NodeError::new(Rule::PackAbsent)) };
        let steps = self.index.custody(&path)?;
        let before_last = if let Some(PriorState::Undo { quantity, .. }) = leaf.prior { Some(quantity) } else { None };
        let mut history = DispensingHistory {
            leaf,
            full: 0,
            taken: 0,
            dispensings: Vec::new(),
            opened_returns: Vec::new(),
            changes: Vec::new(),
            undoable: None,
        };
        // `taken` counts the units removed from the pack so far. The pack's original quantity is read from its
        // registration event only when needed, because that event is large and may be archived.
        let (mut taken, mut registration) = (0_i64, None);
        for (at, (index, step)) in steps.iter().enumerate() {
            match step.entry().kind {
                // A pack that was returned to an outside supplier can be recorded again, with another quantity.
                number::PACK_REGISTER | number::PACK_RECORD => (taken, registration) = (0, Some(*index)),
                number::DISPENSE | number::DISPENSE_PARTLY => {
                    let event = self.event(*index)?;
                    let known = event.portions.get(pack).copied().or(before_last.filter(|_| at + 1 == steps.len()));
                    let amount = known.map_or_else(|| self.left_after(registration, taken), Ok)?;
                    taken += i64::from(amount);
                    if self.is_emptying_adjustment(&event)? {
                        history.undoable = None;
                        continue;
                    }
                    history.undoable = Some(history.dispensings.len());
                    let dispensing = DispensingEvent::new(event.id, event.head.clone(), amount, 0);
                    history.dispensings.push(DispensingEvent { site: event.act.site(), ..dispensing });
                }
                number::WRITE_OFF_PARTLY => {
                    let event = self.event(*index)?;
                    if let Act::WriteOffPartly(fields) = &event.act {
                        taken += i64::from(fields.amount.get());
                        history.changes.push(UnitChange {
                            index: *index,
                            time_ms: event.head.time.0,
                            amount: fields.amount,
                            dispensing: None,
                        });
                    }
                    history.undoable = None;
                }
                number::PACK_SIZE_CORRECT => {
                    if let Act::PackSizeCorrect(fields) = &self.event(*index)?.act {
                        taken = i64::from(fields.size.get()) - i64::from(fields.after);
                    }
                    registration = Some(*index);
                    history.undoable = None;
                }
                number::RETURN | number::RETURN_OUTSIDE if taken > 0 => {
                    let full = self.left_after(registration, 0)?;
                    history.opened_returns.push((*index, taken.try_into().unwrap_or(full), full));
                }
                number::SAMPLE | number::EXPORT => history.undoable = None,
                number::UNDO => {
                    let last = history.undoable.and_then(|at| history.dispensings.get(at));
                    taken -= last.map_or(0, |last| i64::from(last.amount));
                    history.undo(self.event(*index)?.id);
                }
                number::DISPENSE_RETURN => {
                    let event = self.event(*index)?;
                    if let Act::DispenseReturn(fields) = &event.act {
                        taken -= i64::from(fields.amount.get());
                        let (time_ms, dispensing) = (event.head.time.0, Some(fields.dispensing));
                        history.changes.push(UnitChange { index: *index, time_ms, amount: fields.amount, dispensing });
                    }
                    history.put_back(&event);
                }
                _ => {}
            }
        }
        // The last dispensing can no longer be undone if the pack has since been put on hold or changed holder.
        history.undoable = history.undoable.filter(|_| before_last.is_some());
        history.taken = taken.try_into().unwrap_or(0);
        history.full = u16::try_from(i64::from(history.leaf.quantity_left) + taken).unwrap_or(u16::MAX);
        // The leaf forgets what was left in an opened pack that went back to an outside supplier.
        if taken > 0 && steps.last().is_some_and(|(_, step)| step.entry().kind == number::RETURN_OUTSIDE) {
            history.full = self.left_after(registration, 0)?;
        }
        history.dispensings.iter_mut().for_each(|dispensing| dispensing.full = history.full.max(dispensing.amount));
        history.follow_size(self.index, pack)?;
        history.add_loose_returns(self.index.view(), pack)?;
        history.add_undos_off_ledger(self.index.view(), pack)?;
        Ok(history)
    }

    fn is_emptying_adjustment(&self, event: &DecodedEvent) -> Result<bool> {
        Ok(event.head.kind == number::DISPENSE
            && ADJUSTMENTS.contains(self.index.view(), &(event.head.member, event.id))?)
    }

    /// Returns the pack's size, read from the event that registered or corrected it, minus `taken`.
    fn left_after(&mut self, registration: Option<LeafIndex>, taken: i64) -> Result<u16> {
        let event = self.event(registration.ok_or_else(index_error)?)?;
        let full = match &event.act {
            Act::PackRegister(fields) | Act::PackRecord(fields) => fields.quantity,
            Act::PackSizeCorrect(fields) => fields.size,
            _ => return Err(index_error()),
        };
        u16::try_from(i64::from(full.get()) - taken).map_err(|_| index_error())
    }

    fn event(&mut self, index: LeafIndex) -> Result<Rc<DecodedEvent>> {
        if let Some(event) = self.events.get(&index.0) {
            return Ok(Rc::clone(event));
        }
        let event = self.index.event(index)?.ok_or_else(index_error)?;
        let head = event.head().clone();
        let EventBody { idempotency, act, .. } =
            EventBody::decode(head.kind, event.body()).map_err(|_| index_error())?;
        let portions = if let Act::DispensePartly(fields) = &act { fields.portions.as_slice() } else { &[] };
        let portions = portions.iter().map(|portion| (portion.pack.clone(), portion.amount.get())).collect();
        let id = if idempotency == Digest::ZERO { head.id() } else { idempotency };
        let decoded = Rc::new(DecodedEvent { id, head, act, portions });
        self.events.insert(index.0, Rc::clone(&decoded));
        Ok(decoded)
    }
}

/// Returns what is left in a pack, in the unit that `member` knows for it.
pub(crate) fn quantity_left(index: &LedgerIndex<'_>, member: MemberId, pack: &PackId) -> Result<Quantity> {
    let history = HistoryReader::new(index).read(pack)?;
    Ok(own::pack_contents_of(index, member, &pack.product, history.full)?.quantity(history.leaf.quantity_left))
}

/// Returns true if the dispensing `id` emptied an unopened pack, but staff had asked for that many units and not for a pack.
pub(crate) fn is_in_units(rows: &impl Readable, member: MemberId, id: &Digest) -> Result<bool> {
    STATED_UNITS.contains(rows, &(member, *id))
}

/// Returns true if units of a pack have come back as counted stock.
pub(crate) fn has_loose_returns(rows: &impl Readable, pack: &PackId) -> Result<bool> {
    LOOSE_RETURNS.under(rows, pack).values().try_fold(false, |found, row| Ok(found || row?.0 > 0))
}

/// Sums the units of a pack whose dispensing was undone off the ledger.
pub(crate) fn undone_off_ledger(rows: &impl Readable, pack: &PackId) -> Result<u16> {
    UNDONE_OFF_LEDGER.under(rows, pack).values().try_fold(0, |sum: u16, row| Ok(sum.saturating_add(row?.0)))
}

fn index_error() -> NodeError {
    NodeError::new(Code::NodeIndex).with("table", "events")
}

/// The units that came back from each dispensing of a pack and are now counted stock, with the newest request's ID.
pub(crate) const LOOSE_RETURNS: Table<(PackId, Digest), (u16, Digest)> = Table::new("loose-return");
/// The units of each dispensing that was undone after its pack had left the stock, with the undo's ID.
pub(crate) const UNDONE_OFF_LEDGER: Table<(PackId, Digest), (u16, Digest)> = Table::new("undone-off-ledger");
/// The requests that asked for as many base units as a full pack had in the books.
pub(crate) const STATED_UNITS: Table<(MemberId, Digest), ()> = Table::new("dispensing-stated-units");
/// The request IDs of the corrections of opened packs.
pub(crate) const ADJUSTMENTS: Table<(MemberId, Digest), ()> = Table::new("book-adjustment");
