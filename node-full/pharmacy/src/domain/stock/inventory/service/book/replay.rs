//! Applies the log's events and the journal's entries to a member's stock book.

use super::{
    ADJUSTMENTS, ARRIVED, BookedPack, CARD, CardRow, DAYS, FULL_PACKS, Flow, JOURNAL_CURSOR, LOG_CURSOR, Location,
    MONTHS, Movements, PACKS, RESIZED, StockKey, TOTALS,
    contents::PastContents,
    sale_counts,
    stays::{self, PackMove},
};
use crate::domain::stock::{
    counted::{
        service::{batch::signed, journal},
        types::EntryKind,
    },
    late::{self, LATE_MOVEMENTS, LATE_REQUESTS},
};
use medproof_basics::{clock::format_day, db::Transaction, error::Result, identifiers::parse_product};
use medproof_core::{
    event::EventKind,
    hash::Digest,
    header::UnixMillis,
    identity::{Day, Lot, MemberId, PackId, ProductCode},
    log::LeafIndex,
};
use medproof_ledger::{index::LedgerIndex, items, node::Node};
use medproof_platform::{
    history,
    projection::{Cursor, Projection, events_of},
};
use medproof_rules::body::{Act, Capacity, EventBody, SiteId, number};
use std::collections::BTreeMap;

/// The projection of the log into a member's book.
pub(super) struct LogReplay<'a>(pub(super) &'a Node, pub(super) MemberId);

/// The projection of a member's journal into its book. Entry `n` has the position `n - 1`.
pub(super) struct JournalReplay<'a>(pub(super) &'a Node, pub(super) MemberId);

/// The application of one event to a book.
struct EventPosting<'a> {
    tx: &'a Transaction<'a>,
    index: LedgerIndex<'a>,
    member: MemberId,
    position: LeafIndex,
    /// The event's movements so far.
    flows: BTreeMap<StockKey, Movements>,
    moves: Vec<PackMove>,
    past: PastContents,
}

/// The effect of an event on each pack that it names.
#[derive(Clone, Copy)]
enum Effect {
    Receive,
    MoveTo(Location),
    /// Units are taken from the pack, which stays where it is.
    Take(Flow, u16),
    /// These units, or those of the last partial dispensing, are put back into an opened pack.
    PutBack(Option<u16>),
    /// These units are put back into an empty pack.
    Reopen(u16),
    Remove(Flow),
    /// A removal is reversed.
    Restore(Flow),
    CancelShipment,
}

impl Projection for JournalReplay<'_> {
    fn cursor(&self) -> Cursor {
        JOURNAL_CURSOR.of_member(self.1)
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        Ok((first..journal::Head::read(index.view(), self.1)?.count).take(limit).collect())
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        sale_counts::Source::Journal.advance(tx, self.1, position)?;
        let entry = journal::entry(index.view(), self.1, position + 1)?;
        let units = entry.units.map_or(entry.change, |units| units.change);
        let flow = match entry.kind {
            EntryKind::Receipt => Flow::Received,
            EntryKind::Move if units > 0 => Flow::MovedIn,
            EntryKind::Move => Flow::MovedOut,
            EntryKind::Dispense | EntryKind::Undo | EntryKind::PatientReturn => Flow::Dispensed,
            EntryKind::WriteOff => Flow::WrittenOff,
            EntryKind::SupplierReturn => Flow::Returned,
            EntryKind::Adjustment => Flow::Adjusted,
        };
        let (product, lot) =
            parse_product(&entry.product).zip(Lot::new(&entry.lot).ok()).ok_or_else(|| TOTALS.damaged())?;
        let location = Location::of_site(self.0, SiteId(entry.site));
        let size = entry.units.map_or(1, |units| signed(units.contents.size()));
        let mut movements = Movements::default();
        movements.book(flow, entry.change, units - entry.change * size);
        let key = StockKey { product, lot, location, is_serialised: false };
        add_movements(tx, (self.0, index, self.1), (UnixMillis(entry.time_ms), entry.number), key, movements)
    }
}

impl Projection for LogReplay<'_> {
    fn cursor(&self) -> Cursor {
        LOG_CURSOR.of_member(self.1)
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        events_of(index, &KINDS, first, limit)
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        sale_counts::Source::Log.advance(tx, self.1, position)?;
        let position = LeafIndex(position);
        let (flows, past) = Default::default();
        EventPosting { tx, index: *index, member: self.1, position, flows, moves: Vec::new(), past }.apply_event(self.0)
    }
}

impl EventPosting<'_> {
    fn apply_event(mut self, node: &Node) -> Result {
        let event = history::event_at(&self.index, self.position)?;
        let is_own = event.head().member == self.member;
        if !is_own && !KINDS_OF_OTHERS.contains(&event.head().kind) {
            return Ok(());
        }
        let body =
            EventBody::decode(event.head().kind, event.body()).map_err(|cause| PACKS.damaged().with_source(cause))?;
        if let Some(late) = LATE_REQUESTS.get(self.tx, &(self.member, body.idempotency))? {
            LATE_MOVEMENTS.insert(self.tx, &(self.member, true, self.position.0), &late)?;
        }
        let act = body.act;
        if let Act::Dispense(fields) = &act
            && self.flow_of(body.idempotency, Flow::Dispensed)? == Flow::Adjusted
        {
            fields
                .items
                .packs
                .iter()
                .try_for_each(|it| self.apply(&it.pack, Effect::Take(Flow::Adjusted, u16::MAX)))?;
        }
        if let Some(effect) = effect_of(&act, is_own) {
            for pack in history::packs_at(&self.index, items::affected_by(&act), self.position)? {
                self.apply(&pack, effect)?;
            }
        }
        match &act {
            Act::PackRegister(new) | Act::PackRecord(new) => {
                for serial in &new.serials {
                    let pack = PackId { product: new.product.clone(), serial: serial.clone() };
                    self.add(&pack, new.lot.clone(), new.quantity.get())?;
                }
                self.set_size(&new.product, &new.lot, new.quantity.get())?;
            }
            Act::DispensePartly(fields) => {
                let flow = self.flow_of(body.idempotency, Flow::Dispensed)?;
                fields.portions.iter().try_for_each(|it| self.apply(&it.pack, Effect::Take(flow, it.amount.get())))?;
            }
            Act::WriteOffPartly(fields) => {
                let effect = Effect::Take(self.flow_of(body.idempotency, Flow::WrittenOff)?, fields.amount.get());
                fields.items.packs.iter().try_for_each(|item| self.apply(&item.pack, effect))?;
            }
            Act::PackLotCorrect(fields) => {
                fields.items.packs.iter().try_for_each(|item| self.change_lot(&item.pack, &fields.lot))?;
            }
            Act::PackSizeCorrect(fields) => {
                let units = [fields.size.get(), fields.after];
                fields.items.packs.iter().try_for_each(|item| self.resize(&item.pack, units))?;
            }
            Act::Return(returned) if returned.consignee == self.member => self.accept_return(&act)?,
            _ => {}
        }
        if self.flows.is_empty() {
            return Ok(());
        }
        // The event's own day may be earlier than its block's, and would change the balance of a period that is over.
        let moment = (history::block_time(&self.index, self.position)?, self.position.0);
        let moved_at = late::arrival_time(self.tx, (self.member, body.idempotency), moment.0)?;
        self.moves.into_iter().try_for_each(|moved| stays::note(self.tx, self.member, moved, moved_at))?;
        self.flows
            .into_iter()
            .try_for_each(|(key, moved)| add_movements(self.tx, (node, &self.index, self.member), moment, key, moved))
    }

    /// Returns the column for units that a request takes from a pack: `usual`, unless a stocktake made the request.
    fn flow_of(&self, request: Digest, usual: Flow) -> Result<Flow> {
        Ok(if ADJUSTMENTS.contains(self.tx, &(self.member, request))? { Flow::Adjusted } else { usual })
    }

    /// Moves a pack to another batch, together with its receipt and the units that have left it.
    fn change_lot(&mut self, pack: &PackId, lot: &Lot) -> Result {
        let Some(wrong) = PACKS.get(self.tx, &(self.member, pack.clone()))? else { return Ok(()) };
        let right = BookedPack { lot: lot.clone(), ..wrong.clone() };
        let (full, _) = self.past.read(&self.index, pack, self.position)?;
        self.set_size(&pack.product, lot, full)?;
        let lost = self.partial_losses(pack)?;
        let dispensed = i64::from(full) - i64::from(wrong.units) - lost.iter().map(|(_, units)| units).sum::<i64>();
        for (booked, change) in [(&wrong, -1), (&right, 1)] {
            let movements = self.movements(pack, booked);
            movements.book(Flow::Received, change, change * i64::from(full));
            movements.book(Flow::Dispensed, 0, -change * dispensed);
            lost.iter().for_each(|(flow, units)| movements.book(*flow, 0, -change * units));
            if let Some(flow) = booked.left_by {
                movements.book(flow, -change, -change * i64::from(booked.units));
            }
        }
        self.save(pack, right)
    }

    /// Lists the units that have been written off from a pack before this event, each with its column.
    fn partial_losses(&self, pack: &PackId) -> Result<Vec<(Flow, i64)>> {
        let mut lost = Vec::new();
        for (at, step) in self.index.custody(&self.index.paths().pack(pack))? {
            if at.0 < self.position.0 && step.entry().kind == number::WRITE_OFF_PARTLY {
                let body = history::body_at(&self.index, at)?;
                let Act::WriteOffPartly(fields) = &body.act else { continue };
                lost.push((self.flow_of(body.idempotency, Flow::WrittenOff)?, fields.amount.get().into()));
            }
        }
        Ok(lost)
    }

    /// Corrects the units in a pack. Nobody has handled it, so a stocktake must still find it.
    fn resize(&mut self, pack: &PackId, [size, units]: [u16; 2]) -> Result {
        let key = (self.member, pack.clone());
        let Some(booked) = PACKS.get(self.tx, &key)?.filter(BookedPack::is_on_hand) else { return Ok(()) };
        self.set_size(&pack.product, &booked.lot, size)?;
        self.movements(pack, &booked).book(Flow::Adjusted, 0, i64::from(units) - i64::from(booked.units));
        if units == 0 {
            return self.post(pack, BookedPack { units, ..booked }, Flow::Dispensed, -1);
        }
        PACKS.insert(self.tx, &key, &BookedPack { units, ..booked })
    }

    /// Stores the size of a batch's newest pack.
    fn set_size(&self, product: &ProductCode, lot: &Lot, size: u16) -> Result {
        let key = (self.member, product.clone(), lot.clone());
        match FULL_PACKS.get(self.tx, &key)? {
            Some(old) if old == size => return Ok(()),
            Some(_) => RESIZED.insert(self.tx, &key, &())?,
            None => {}
        }
        FULL_PACKS.insert(self.tx, &key, &size)
    }

    fn accept_return(&mut self, act: &Act) -> Result {
        for item in items::affected_by(act) {
            if history::arrived_with_return(&self.index, &item, self.position)? {
                ARRIVED.insert(self.tx, &(self.member, self.position.0, item.path(&self.index.paths())), &())?;
                for pack in history::packs_at(&self.index, vec![item], self.position)? {
                    self.apply(&pack, Effect::Receive)?;
                }
            }
        }
        Ok(())
    }

    fn apply(&mut self, pack: &PackId, effect: Effect) -> Result {
        match (effect, PACKS.get(self.tx, &(self.member, pack.clone()))?) {
            (Effect::MoveTo(location), Some(booked)) if booked.is_on_hand() && booked.location != location => {
                self.post(pack, booked.clone(), Flow::MovedOut, -1)?;
                self.post(pack, BookedPack { location, ..booked }, Flow::MovedIn, 1)
            }
            (Effect::Remove(flow), Some(booked)) if booked.is_on_hand() => self.post(pack, booked, flow, -1),
            (Effect::Restore(flow), Some(booked)) if booked.left_by == Some(flow) => self.post(pack, booked, flow, 1),
            (Effect::CancelShipment, Some(booked)) if booked.left_by == Some(Flow::Returned) => {
                self.post(pack, booked, Flow::Returned, 1)
            }
            (Effect::Reopen(units), Some(booked)) if booked.left_by == Some(Flow::Dispensed) => {
                self.post(pack, BookedPack { units, ..booked }, Flow::Dispensed, 1)
            }
            (Effect::Take(flow, units), Some(booked)) if booked.is_on_hand() => {
                let left = booked.units.saturating_sub(units);
                self.refill(pack, BookedPack { last_taken: units, ..booked }, flow, left)
            }
            (Effect::PutBack(units), Some(booked)) if booked.is_on_hand() => {
                let left = booked.units.saturating_add(units.unwrap_or(booked.last_taken));
                self.refill(pack, booked, Flow::Dispensed, left)
            }
            (Effect::Receive | Effect::MoveTo(_), Some(booked)) if booked.is_on_hand() => self.save(pack, booked),
            // A member that sends a delivery back unreceived, and then cancels that, has the packs for the first time.
            (Effect::Receive | Effect::CancelShipment, _) => {
                let lot = self.index.item(&self.index.paths().pack(pack))?.and_then(|row| row.lot);
                let lot = lot.ok_or_else(|| PACKS.damaged())?;
                let (full, left) = self.past.read(&self.index, pack, self.position)?;
                self.set_size(&pack.product, &lot, full)?;
                self.add(pack, lot, left)
            }
            _ => Ok(()),
        }
    }

    /// Books a pack into the store.
    fn add(&mut self, pack: &PackId, lot: Lot, units: u16) -> Result {
        let booked = BookedPack { lot, location: Location::STORE, left_by: None, changed: 0, units, last_taken: 0 };
        self.post(pack, booked, Flow::Received, 1)
    }

    /// Books a pack into (`change` = 1) or out of (-1) its location.
    fn post(&mut self, pack: &PackId, booked: BookedPack, flow: Flow, change: i64) -> Result {
        self.moves.push(PackMove { pack: pack.clone(), location: booked.location, flow, is_departure: change < 0 });
        self.movements(pack, &booked).book(flow, change, change * i64::from(booked.units));
        self.save(pack, BookedPack { left_by: (change < 0).then_some(flow), ..booked })
    }

    /// Books a change of the contents of a pack that stays on hand.
    fn refill(&mut self, pack: &PackId, booked: BookedPack, flow: Flow, units: u16) -> Result {
        self.movements(pack, &booked).book(flow, 0, i64::from(units) - i64::from(booked.units));
        self.save(pack, BookedPack { units, ..booked })
    }

    fn movements(&mut self, pack: &PackId, booked: &BookedPack) -> &mut Movements {
        let (product, lot) = (pack.product.clone(), booked.lot.clone());
        self.flows.entry(StockKey { product, lot, location: booked.location, is_serialised: true }).or_default()
    }

    fn save(&self, pack: &PackId, booked: BookedPack) -> Result {
        PACKS.insert(self.tx, &(self.member, pack.clone()), &BookedPack { changed: self.position.0, ..booked })
    }
}

/// Adds the movements of one moment and position to the stock card, to the sums of their day, and to the total.
fn add_movements(
    tx: &Transaction<'_>,
    (node, index, member): (&Node, &LedgerIndex<'_>, MemberId),
    (time, position): (UnixMillis, u64),
    key: StockKey,
    movements: Movements,
) -> Result {
    CARD.insert(tx, &(member, key.product.clone(), time, position, key.clone()), &movements)?;
    let day = node.local_day(time);
    add_to_day(tx, member, day, key.clone(), movements)?;
    sale_counts::add(tx, index, (member, day), &CardRow { time, position, key: key.clone(), movements })?;
    let key = (member, key);
    let (packs, units) = TOTALS.get(tx, &key)?.unwrap_or_default();
    let (more_packs, more_units) = movements.net();
    let packs = packs.checked_add_signed(more_packs).ok_or_else(|| TOTALS.damaged())?;
    TOTALS.set(tx, &key, (packs > 0).then_some(&(packs, units + more_units)))
}

/// Adds movements to the sums of `day` and of its month.
pub(super) fn add_to_day(
    tx: &Transaction<'_>,
    member: MemberId,
    day: Day,
    key: StockKey,
    movements: Movements,
) -> Result {
    let day_key = (member, day, key);
    let mut of_day = DAYS.get(tx, &day_key)?.unwrap_or_default();
    of_day.add(movements);
    DAYS.insert(tx, &day_key, &of_day)?;
    let month_key = (member, format_day(day).chars().take("YYYY-MM".len()).collect());
    let mut of_month = MONTHS.get(tx, &month_key)?.unwrap_or_default();
    of_month.add(movements.packs);
    MONTHS.insert(tx, &month_key, &of_month)
}

/// Returns the effect of an action on the member's stock. `is_own` is true if the member sent it.
fn effect_of(act: &Act, is_own: bool) -> Option<Effect> {
    let is_by_holder = act.items().is_some_and(|items| items.capacity == Capacity::Holder);
    Some(match act {
        // A regulator or the manufacturer can take packs out of any member's stock.
        Act::Destroy(_) | Act::Stolen(_) | Act::Sample(_) if is_own || !is_by_holder => {
            Effect::Remove(Flow::WrittenOff)
        }
        Act::Undo(undo) if undo.undone == number::SAMPLE => Effect::Restore(Flow::WrittenOff),
        _ if !is_own => return None,
        Act::Undo(undo) if undo.undone == number::DISPENSE => Effect::Restore(Flow::Dispensed),
        Act::Undo(undo) if undo.undone == number::EXPORT => Effect::Restore(Flow::Returned),
        Act::DispenseReturn(returned) if returned.left == 0 => Effect::Reopen(returned.amount.get()),
        Act::DispenseReturn(returned) => Effect::PutBack(Some(returned.amount.get())),
        Act::Undo(_) => Effect::PutBack(None),
        Act::Lost(_) => Effect::Remove(Flow::WrittenOff),
        Act::Receive(_) => Effect::Receive,
        Act::PutAway(_) => Effect::MoveTo(Location::STORE),
        Act::WardIssue(issue) => Effect::MoveTo(Location::of(Some(issue.site.0))),
        Act::Dispense(_) => Effect::Remove(Flow::Dispensed),
        Act::Ship(_) | Act::ShipOutside(_) | Act::Return(_) | Act::ReturnOutside(_) | Act::Export(_) => {
            Effect::Remove(Flow::Returned)
        }
        Act::ShipCancel(_) => Effect::CancelShipment,
        Act::TakeBack(_) => Effect::Remove(Flow::Adjusted),
        _ => return None,
    })
}

/// The kinds of event that move stock.
pub(crate) const KINDS: [EventKind; 23] = [
    number::PACK_REGISTER,
    number::PACK_RECORD,
    number::PACK_LOT_CORRECT,
    number::PACK_SIZE_CORRECT,
    number::SHIP,
    number::SHIP_OUTSIDE,
    number::SHIP_CANCEL,
    number::RETURN,
    number::RECEIVE,
    number::PUT_AWAY,
    number::WARD_ISSUE,
    number::DISPENSE,
    number::DISPENSE_PARTLY,
    number::SAMPLE,
    number::EXPORT,
    number::DESTROY,
    number::STOLEN,
    number::UNDO,
    number::TAKE_BACK,
    number::DISPENSE_RETURN,
    number::RETURN_OUTSIDE,
    number::LOST,
    number::WRITE_OFF_PARTLY,
];

/// The kinds with which another member can change this member's stock.
const KINDS_OF_OTHERS: [EventKind; 5] = [number::RETURN, number::SAMPLE, number::DESTROY, number::STOLEN, number::UNDO];
