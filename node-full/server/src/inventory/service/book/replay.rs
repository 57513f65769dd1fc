//! Applies the log's events and the journal's entries to a member's stock book.

use super::{
    BATCHES, BookedPack, CURSOR, DAYS, Flow, JOURNAL_CURSOR, LOCATIONS, Location, MONTHS, PACKS, StockKey, TOTALS,
};
use crate::{
    bulk::{
        self,
        types::{EntryKind, JournalEntry},
    },
    inventory::{
        service::{BATCH_SIZE, damaged, decode_u64, decoded, history, member_key},
        types::balance::StockFlows,
    },
    services::Services,
};
use medproof_basics::{
    clock::{day_of, format_day},
    error::Result,
    identifiers::parse_product,
    rows::{RowChange, RowStore},
};
use medproof_core::{
    encoding::WireFormat,
    event::EventKind,
    header::UnixMillis,
    identity::{Day, Lot, MemberId, PackId},
    log::LeafIndex,
};
use medproof_ledger::{index::LedgerIndex, items};
use medproof_rules::body::{Act, Capacity, number};
use std::{collections::BTreeMap, mem};

/// The changes to a stock book that have not been stored yet.
struct BookWriter<'a> {
    rows: &'a dyn RowStore,
    index: LedgerIndex<'a>,
    member: MemberId,
    /// The log index of the event that is being applied.
    position: LeafIndex,
    /// The movements of the event or entry that is being applied.
    flows: BTreeMap<StockKey, StockFlows>,
    /// Changed rows, by table and key without the member's ID.
    changes: BTreeMap<(&'static str, Vec<u8>), Option<Vec<u8>>>,
}

/// The effect of an event on each pack that it names.
#[derive(Clone, Copy)]
enum Effect {
    Receive,
    MoveTo(Location),
    /// The pack was in somebody's hands, and stays where it is.
    Handle,
    Remove(Flow),
    /// A removal is reversed.
    Restore(Flow),
    CancelShipment,
}

/// Applies the events and entries that the book of `member` has not seen yet.
pub(super) fn catch_up(services: &Services, index: LedgerIndex<'_>, member: MemberId) -> Result {
    let (rows, flows, changes) = (&*services.rows, BTreeMap::new(), BTreeMap::new());
    let mut writer = BookWriter { rows, index, member, position: LeafIndex(0), flows, changes };
    let store = services.node.config().member.site;
    for entry in bulk::service::entries(services, member, writer.number(JOURNAL_CURSOR, &[])?) {
        let entry = entry?;
        writer.apply_entry(&entry, store)?;
        writer.advance(JOURNAL_CURSOR, entry.number)?;
    }
    loop {
        let batch = index.of_kinds_since(&KINDS, LeafIndex(writer.number(CURSOR, &[])?), BATCH_SIZE)?;
        if batch.is_empty() {
            return writer.commit();
        }
        for position in batch {
            writer.position = position;
            writer.apply_event()?;
            writer.advance(CURSOR, position.0 + 1)?;
        }
    }
}

impl BookWriter<'_> {
    /// Applies a journal entry. `store` is the site number that stands for the store.
    fn apply_entry(&mut self, entry: &JournalEntry, store: u64) -> Result {
        let flow = match entry.kind {
            EntryKind::Receipt => Flow::Received,
            EntryKind::Move if entry.change > 0 => Flow::MovedIn,
            EntryKind::Move => Flow::MovedOut,
            EntryKind::Dispense | EntryKind::Undo | EntryKind::PatientReturn => Flow::Dispensed,
            EntryKind::WriteOff => Flow::WrittenOff,
            EntryKind::SupplierReturn => Flow::Returned,
            EntryKind::Adjustment => Flow::Adjusted,
        };
        let (product, lot) = parse_product(&entry.product).zip(Lot::new(&entry.lot).ok()).ok_or_else(damaged)?;
        let location = Location::of((entry.site != store).then_some(entry.site));
        let key = StockKey { product, lot, location, is_serialised: false };
        self.flows.entry(key).or_default().book(flow, entry.change);
        self.add_up_flows(day_of(UnixMillis(entry.time_ms)))
    }

    fn apply_event(&mut self) -> Result {
        let event = history::event_at(&self.index, self.position)?;
        let is_own = event.head().member == self.member;
        if !is_own && !KINDS_OF_OTHERS.contains(&event.head().kind) {
            return Ok(());
        }
        let act = history::act_of(&event)?;
        if let Some(effect) = effect_of(&act, is_own) {
            for pack in history::packs_at(&self.index, items::affected_by(&act), self.position)? {
                self.apply(&pack, effect)?;
            }
        }
        match &act {
            Act::PackRegister(new) | Act::PackRecord(new) => {
                for serial in &new.serials {
                    self.add(&PackId { product: new.product.clone(), serial: serial.clone() }, new.lot.clone());
                }
            }
            Act::Return(returned) if returned.consignee == self.member => self.accept_return(&act)?,
            _ => {}
        }
        if self.flows.is_empty() {
            return Ok(());
        }
        // The event's own day may be earlier than its block's, and would change the balance of a period that is over.
        self.add_up_flows(day_of(history::block_time(&self.index, self.position)?))
    }

    fn accept_return(&mut self, act: &Act) -> Result {
        for item in items::affected_by(act) {
            if history::arrived_with_return(&self.index, &item, self.position)? {
                for pack in history::packs_at(&self.index, vec![item], self.position)? {
                    self.apply(&pack, Effect::Receive)?;
                }
            }
        }
        Ok(())
    }

    fn apply(&mut self, pack: &PackId, effect: Effect) -> Result {
        let booked = self.get(PACKS, &pack.to_wire())?.map(|row| decoded(BookedPack::from_wire(&row))).transpose()?;
        match (effect, booked) {
            (Effect::MoveTo(location), Some(booked)) if booked.is_on_hand() && booked.location != location => {
                self.post(pack, booked.clone(), Flow::MovedOut, -1);
                self.post(pack, BookedPack { location, ..booked }, Flow::MovedIn, 1);
            }
            (Effect::Remove(flow), Some(booked)) if booked.is_on_hand() => self.post(pack, booked, flow, -1),
            (Effect::Restore(flow), Some(booked)) if booked.left_by == Some(flow) => self.post(pack, booked, flow, 1),
            (Effect::CancelShipment, Some(booked)) if booked.left_by == Some(Flow::Returned) => {
                self.post(pack, booked, Flow::Returned, 1);
            }
            (Effect::Receive | Effect::MoveTo(_) | Effect::Handle, Some(booked)) if booked.is_on_hand() => {
                self.save(pack, booked);
            }
            // A member that sends a delivery back unreceived, and then cancels that, has the packs for the first time.
            (Effect::Receive | Effect::CancelShipment, _) => {
                let lot = self.index.item(&self.index.paths().pack(pack))?.and_then(|row| row.lot);
                self.add(pack, lot.ok_or_else(damaged)?);
            }
            _ => {}
        }
        Ok(())
    }

    /// Books a pack into the store.
    fn add(&mut self, pack: &PackId, lot: Lot) {
        self.post(pack, BookedPack { lot, location: Location::STORE, left_by: None, changed: 0 }, Flow::Received, 1);
    }

    /// Books a pack into (`change` = 1) or out of (-1) its location.
    fn post(&mut self, pack: &PackId, booked: BookedPack, flow: Flow, change: i64) {
        let (product, lot) = (pack.product.clone(), booked.lot.clone());
        let key = StockKey { product, lot, location: booked.location, is_serialised: true };
        self.flows.entry(key).or_default().book(flow, change);
        let listed = [booked.location.to_wire(), pack.to_wire()].concat();
        self.changes.insert((LOCATIONS, listed), (change > 0).then(Vec::new));
        let serial = pack.serial.as_str().as_bytes().to_vec();
        let in_batch = [pack.product.to_wire(), booked.lot.to_wire(), booked.location.to_wire(), serial].concat();
        self.changes.insert((BATCHES, in_batch), (change > 0).then(Vec::new));
        self.save(pack, BookedPack { left_by: (change < 0).then_some(flow), ..booked });
    }

    fn save(&mut self, pack: &PackId, booked: BookedPack) {
        let row = BookedPack { changed: self.position.0, ..booked };
        self.changes.insert((PACKS, pack.to_wire()), Some(row.to_wire()));
    }

    /// Adds the pending movements to the totals, and to those of `day` and its month.
    fn add_up_flows(&mut self, day: Day) -> Result {
        let month: Vec<u8> = format_day(day).bytes().take("YYYY-MM".len()).collect();
        for (key, flows) in mem::take(&mut self.flows) {
            let key = key.to_wire();
            self.add_flows(DAYS, [&day.0.to_be_bytes()[..], &key].concat(), flows)?;
            self.add_flows(MONTHS, month.clone(), flows)?;
            let total = self.number(TOTALS, &key)?.checked_add_signed(flows.net()).ok_or_else(damaged)?;
            self.changes.insert((TOTALS, key), (total > 0).then(|| total.to_be_bytes().to_vec()));
        }
        Ok(())
    }

    fn add_flows(&mut self, table: &'static str, key: Vec<u8>, mut flows: StockFlows) -> Result {
        if let Some(row) = self.get(table, &key)? {
            flows.add(decoded(StockFlows::from_wire(&row))?);
        }
        self.changes.insert((table, key), Some(flows.to_wire()));
        Ok(())
    }

    fn get(&self, table: &'static str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        match self.changes.get(&(table, key.to_vec())) {
            Some(value) => Ok(value.clone()),
            None => self.rows.get(table, &member_key(self.member, key)),
        }
    }

    /// Reads a row that holds a number. An absent row counts as 0.
    fn number(&self, table: &'static str, key: &[u8]) -> Result<u64> {
        self.get(table, key)?.as_deref().map_or(Ok(0), decode_u64)
    }

    /// Moves a cursor. It is stored together with the changes, so that nothing is applied twice after a crash.
    fn advance(&mut self, cursor: &'static str, to: u64) -> Result {
        self.changes.insert((cursor, Vec::new()), Some(to.to_be_bytes().to_vec()));
        if self.changes.len() >= MAX_CHANGES { self.commit() } else { Ok(()) }
    }

    fn commit(&mut self) -> Result {
        if self.changes.is_empty() {
            return Ok(());
        }
        let changes = mem::take(&mut self.changes).into_iter();
        let rows = changes.map(|((table, key), value)| RowChange { table, key: member_key(self.member, &key), value });
        self.rows.put(rows.collect())
    }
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
        Act::DispenseReturn(returned) if returned.left == 0 => Effect::Restore(Flow::Dispensed),
        Act::Undo(_) | Act::DispenseReturn(_) | Act::DispensePartly(_) => Effect::Handle,
        Act::Receive(_) => Effect::Receive,
        Act::PutAway(_) => Effect::MoveTo(Location::STORE),
        Act::WardIssue(issue) => Effect::MoveTo(Location::of(Some(issue.site.0))),
        Act::Dispense(_) => Effect::Remove(Flow::Dispensed),
        Act::Ship(_) | Act::Return(_) | Act::ReturnOutside(_) | Act::Export(_) => Effect::Remove(Flow::Returned),
        Act::ShipCancel(_) => Effect::CancelShipment,
        Act::TakeBack(_) => Effect::Remove(Flow::Adjusted),
        _ => return None,
    })
}

const KINDS: [EventKind; 18] = [
    number::PACK_REGISTER,
    number::PACK_RECORD,
    number::SHIP,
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
];

/// The kinds with which another member can change this member's stock.
const KINDS_OF_OTHERS: [EventKind; 5] = [number::RETURN, number::SAMPLE, number::DESTROY, number::STOLEN, number::UNDO];

/// Number of changed rows at which they are stored.
const MAX_CHANGES: usize = 50_000;
