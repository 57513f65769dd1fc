//! Applies the log's events and the journal's entries to a member's stock book.

use super::{BookedPack, DAYS, Flow, JOURNAL_CURSOR, LOG_CURSOR, Location, MONTHS, PACKS, StockKey, TOTALS};
use crate::domain::stock::{
    counted::{service::journal, types::EntryKind},
    inventory::types::balance::StockFlows,
};
use medproof_basics::{
    clock::{day_of, format_day},
    db::Transaction,
    error::Result,
    identifiers::parse_product,
};
use medproof_core::{
    event::EventKind,
    header::UnixMillis,
    identity::{Day, Lot, MemberId, PackId},
    log::LeafIndex,
};
use medproof_ledger::{index::LedgerIndex, items};
use medproof_platform::{
    history,
    projection::{Cursor, Projection, events_of},
};
use medproof_rules::body::{Act, Capacity, number};
use std::collections::BTreeMap;

/// The projection of the log into a member's book.
pub(super) struct LogReplay(pub(super) MemberId);

/// The projection of a member's journal into its book. Entry `n` has the position `n - 1`.
pub(super) struct JournalReplay {
    pub(super) member: MemberId,
    /// The site number that stands for the store.
    pub(super) store: u64,
}

/// The application of one event to a book.
struct EventPosting<'a> {
    tx: &'a Transaction<'a>,
    index: LedgerIndex<'a>,
    member: MemberId,
    position: LeafIndex,
    /// The event's movements so far.
    flows: BTreeMap<StockKey, StockFlows>,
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

impl Projection for JournalReplay {
    fn cursor(&self) -> Cursor {
        JOURNAL_CURSOR.of_member(self.member)
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        Ok((first..journal::Head::read(index.view(), self.member)?.count).take(limit).collect())
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        let entry = journal::entry(index.view(), self.member, position + 1)?;
        let flow = match entry.kind {
            EntryKind::Receipt => Flow::Received,
            EntryKind::Move if entry.change > 0 => Flow::MovedIn,
            EntryKind::Move => Flow::MovedOut,
            EntryKind::Dispense | EntryKind::Undo | EntryKind::PatientReturn => Flow::Dispensed,
            EntryKind::WriteOff => Flow::WrittenOff,
            EntryKind::SupplierReturn => Flow::Returned,
            EntryKind::Adjustment => Flow::Adjusted,
        };
        let (product, lot) =
            parse_product(&entry.product).zip(Lot::new(&entry.lot).ok()).ok_or_else(|| TOTALS.damaged())?;
        let location = Location::of((entry.site != self.store).then_some(entry.site));
        let mut flows = StockFlows::default();
        flows.book(flow, entry.change);
        let key = StockKey { product, lot, location, is_serialised: false };
        add_flows(tx, self.member, day_of(UnixMillis(entry.time_ms)), key, flows)
    }
}

impl Projection for LogReplay {
    fn cursor(&self) -> Cursor {
        LOG_CURSOR.of_member(self.0)
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        events_of(index, &KINDS, first, limit)
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        let position = LeafIndex(position);
        EventPosting { tx, index: *index, member: self.0, position, flows: BTreeMap::new() }.apply_event()
    }
}

impl EventPosting<'_> {
    fn apply_event(mut self) -> Result {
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
                    self.add(&PackId { product: new.product.clone(), serial: serial.clone() }, new.lot.clone())?;
                }
            }
            Act::Return(returned) if returned.consignee == self.member => self.accept_return(&act)?,
            _ => {}
        }
        if self.flows.is_empty() {
            return Ok(());
        }
        // The event's own day may be earlier than its block's, and would change the balance of a period that is over.
        let day = day_of(history::block_time(&self.index, self.position)?);
        self.flows.into_iter().try_for_each(|(key, flows)| add_flows(self.tx, self.member, day, key, flows))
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
            (Effect::Receive | Effect::MoveTo(_) | Effect::Handle, Some(booked)) if booked.is_on_hand() => {
                self.save(pack, booked)
            }
            // A member that sends a delivery back unreceived, and then cancels that, has the packs for the first time.
            (Effect::Receive | Effect::CancelShipment, _) => {
                let lot = self.index.item(&self.index.paths().pack(pack))?.and_then(|row| row.lot);
                self.add(pack, lot.ok_or_else(|| PACKS.damaged())?)
            }
            _ => Ok(()),
        }
    }

    /// Books a pack into the store.
    fn add(&mut self, pack: &PackId, lot: Lot) -> Result {
        self.post(pack, BookedPack { lot, location: Location::STORE, left_by: None, changed: 0 }, Flow::Received, 1)
    }

    /// Books a pack into (`change` = 1) or out of (-1) its location.
    fn post(&mut self, pack: &PackId, booked: BookedPack, flow: Flow, change: i64) -> Result {
        let (product, lot) = (pack.product.clone(), booked.lot.clone());
        let key = StockKey { product, lot, location: booked.location, is_serialised: true };
        self.flows.entry(key).or_default().book(flow, change);
        self.save(pack, BookedPack { left_by: (change < 0).then_some(flow), ..booked })
    }

    fn save(&self, pack: &PackId, booked: BookedPack) -> Result {
        PACKS.insert(self.tx, &(self.member, pack.clone()), &BookedPack { changed: self.position.0, ..booked })
    }
}

/// Adds movements to the total of `key`, and to those of `day` and its month.
fn add_flows(tx: &Transaction<'_>, member: MemberId, day: Day, key: StockKey, flows: StockFlows) -> Result {
    let plus_flows = |stored: Option<StockFlows>| {
        let mut sum = stored.unwrap_or_default();
        sum.add(flows);
        sum
    };
    let day_key = (member, day, key.clone());
    DAYS.insert(tx, &day_key, &plus_flows(DAYS.get(tx, &day_key)?))?;
    let month_key = (member, format_day(day).chars().take("YYYY-MM".len()).collect());
    MONTHS.insert(tx, &month_key, &plus_flows(MONTHS.get(tx, &month_key)?))?;
    let key = (member, key);
    let total = TOTALS.get(tx, &key)?.unwrap_or(0).checked_add_signed(flows.net()).ok_or_else(|| TOTALS.damaged())?;
    TOTALS.set(tx, &key, (total > 0).then_some(&total))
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
