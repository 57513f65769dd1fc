//! A member's internal inventory: wards and their packs, reorder levels, and monthly totals.
//!
//! The ledger records which member holds a pack, and its events record the ward it was issued to. The node reads each
//! event once and stores the results in its own rows, so queries do not slow down as the log grows.

mod levels;
pub(crate) mod overview;
pub(crate) mod stock;
mod wards;

use crate::inventory::types::MonthTotals;
use medproof_basics::{
    clock::format_day,
    code::Code,
    error::{NodeError, Result},
    rows::{RowChange, RowStore},
};
use medproof_core::{
    encoding::WireFormat,
    event::{Event, EventKind},
    identity::{MemberId, PackId},
    log::LeafIndex,
};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, CanonicalItem},
};
use medproof_rules::body::{Act, EventBody, SiteId, number};
use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

/// The inventories of the members that this node serves.
pub struct Inventory {
    rows: Arc<dyn RowStore>,
    cache: Mutex<Option<InventoryState>>,
}

/// The inventory data derived from all events before log index `next`. It is an in-memory copy of the stored rows.
#[derive(Debug, Default)]
struct InventoryState {
    next: u64,
    in_wards: BTreeMap<(MemberId, PackId), SiteId>,
    /// The totals for each member and month (`YYYY-MM`).
    months: BTreeMap<(MemberId, String), PackCounts>,
}

/// Packs received and dispensed in one month.
#[derive(Clone, Copy, Debug, Default)]
struct PackCounts {
    received: u64,
    dispensed: u64,
}

impl Inventory {
    /// Opens the inventory stored in `rows`.
    pub fn new(rows: Arc<dyn RowStore>) -> Self {
        Self { rows, cache: Mutex::new(None) }
    }

    /// Returns the number of packs that `member` received and dispensed each month.
    pub(crate) fn months(&self, index: &LedgerIndex<'_>, member: MemberId) -> Result<Vec<MonthTotals>> {
        let mut guard = self.lock();
        let state = self.catch_up(&mut guard, index)?;
        let own = state.months.range((member, String::new())..).take_while(|((of, _), _)| *of == member);
        let month = |name: &String, flow: &PackCounts| MonthTotals {
            month: name.clone(),
            packs: flow.dispensed,
            received: flow.received,
        };
        Ok(own.map(|((_, name), flow)| month(name, flow)).collect())
    }

    /// Processes new events. Must run periodically even if nobody queries the inventory, because the packs in a case
    /// can only be looked up until the case is unpacked.
    pub(crate) fn refresh(&self, index: &LedgerIndex<'_>) -> Result {
        self.catch_up(&mut self.lock(), index).map(|_| ())
    }

    fn catch_up<'a>(
        &self,
        guard: &'a mut Option<InventoryState>,
        index: &LedgerIndex<'_>,
    ) -> Result<&'a mut InventoryState> {
        let state = match guard {
            Some(state) => state,
            None => guard.insert(InventoryState::read(&*self.rows)?),
        };
        loop {
            let batch = index.of_kinds_since(&KINDS, LeafIndex(state.next), BATCH_SIZE)?;
            if batch.is_empty() {
                break;
            }
            if let Err(error) = state.add_all(index, &batch).and_then(|changes| self.write(changes)) {
                // The update failed, so the cache may contain changes that were never stored. Discard it, so that the
                // next call reloads it from the stored rows.
                *guard = None;
                return Err(error);
            }
        }
        guard.as_mut().ok_or_else(damaged)
    }

    fn write(&self, changes: RowChanges) -> Result {
        let rows = changes.into_iter().map(|((table, key), value)| RowChange { table, key, value });
        self.rows.put(rows.collect())
    }

    fn lock(&self) -> MutexGuard<'_, Option<InventoryState>> {
        self.cache.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Rows to be written, by table and key.
type RowChanges = BTreeMap<(&'static str, Vec<u8>), Option<Vec<u8>>>;

impl InventoryState {
    fn read(rows: &dyn RowStore) -> Result<Self> {
        let next = rows.get(CURSOR, &[])?.as_deref().map_or(Ok(0), decode_u64)?;
        let mut state = Self { next, ..Self::default() };
        for (key, site) in rows.from(IN_WARDS, &[], usize::MAX)? {
            let (member, pack) = split_member_key(&key)?;
            let pack = PackId::from_wire(pack).map_err(|cause| damaged().with_source(cause))?;
            state.in_wards.insert((member, pack), SiteId(decode_u64(&site)?));
        }
        for (key, flow) in rows.from(MONTHS, &[], usize::MAX)? {
            let (member, month) = split_member_key(&key)?;
            let month = String::from_utf8(month.to_vec()).map_err(|cause| damaged().with_source(cause))?;
            let (received, dispensed) = flow.split_at_checked(size_of::<u64>()).ok_or_else(damaged)?;
            state.months.insert(
                (member, month),
                PackCounts { received: decode_u64(received)?, dispensed: decode_u64(dispensed)? },
            );
        }
        Ok(state)
    }

    fn add_all(&mut self, index: &LedgerIndex<'_>, indexes: &[LeafIndex]) -> Result<RowChanges> {
        let mut changes = BTreeMap::new();
        for place in indexes {
            if let Some(event) = index.event(*place)? {
                self.add(index, &event, &mut changes)?;
            }
            self.next = place.0 + 1;
        }
        changes.insert((CURSOR, Vec::new()), Some(self.next.to_be_bytes().to_vec()));
        Ok(changes)
    }

    fn add(&mut self, index: &LedgerIndex<'_>, event: &Event, changes: &mut RowChanges) -> Result {
        let head = event.head();
        let Ok(EventBody { act, .. }) = EventBody::decode(head.kind, event.body()) else { return Ok(()) };
        let packs = packs_of(index, &act)?;
        match act {
            Act::WardIssue(issue) => {
                for pack in packs {
                    self.set_ward(head.member, pack, Some(issue.site), changes);
                }
            }
            Act::PutAway(_) => {
                for pack in packs {
                    self.set_ward(head.member, pack, None, changes);
                }
            }
            Act::Receive(_) => self.count(event, changes, |flow| flow.received += packs.len() as u64),
            Act::Dispense(_) => self.count(event, changes, |flow| flow.dispensed += packs.len() as u64),
            // A patient returned medicine to an empty pack, which puts the pack back in stock. Subtract it from the
            // dispensed count; it is counted again when it is next emptied.
            Act::DispenseReturn(fields) if fields.left == 0 => {
                self.count(event, changes, |flow| flow.dispensed = flow.dispensed.saturating_sub(1));
            }
            Act::Undo(undo) => self.count(event, changes, |flow| match undo.undone {
                number::RECEIVE => flow.received = flow.received.saturating_sub(packs.len() as u64),
                number::DISPENSE => flow.dispensed = flow.dispensed.saturating_sub(packs.len() as u64),
                _ => {}
            }),
            _ => {}
        }
        Ok(())
    }

    /// Sets or clears a pack's ward.
    fn set_ward(&mut self, member: MemberId, pack: PackId, site: Option<SiteId>, changes: &mut RowChanges) {
        let key = member_key(member, &pack.to_wire());
        let was = match site {
            Some(site) => self.in_wards.insert((member, pack), site),
            None => self.in_wards.remove(&(member, pack)),
        };
        if was != site {
            changes.insert((IN_WARDS, key), site.map(|site| site.0.to_be_bytes().to_vec()));
        }
    }

    fn count(&mut self, event: &Event, changes: &mut RowChanges, change: impl FnOnce(&mut PackCounts)) {
        let head = event.head();
        let month = format_day(head.day).chars().take(MONTH_LEN).collect::<String>();
        let key = member_key(head.member, month.as_bytes());
        let flow = self.months.entry((head.member, month)).or_default();
        change(flow);
        changes.insert((MONTHS, key), Some([flow.received, flow.dispensed].map(u64::to_be_bytes).concat()));
    }
}

/// Returns the packs that an action affects, including those inside the cases that it names.
fn packs_of(index: &LedgerIndex<'_>, act: &Act) -> Result<Vec<PackId>> {
    let mut packs = Vec::new();
    for item in items::affected_by(act) {
        match item {
            CanonicalItem::Pack(pack) => packs.push(pack),
            CanonicalItem::Unit(unit) => packs.extend(index.packs_in(unit)?),
        }
    }
    Ok(packs)
}

fn member_key(member: MemberId, rest: &[u8]) -> Vec<u8> {
    [&member.0.to_be_bytes()[..], rest].concat()
}

fn split_member_key(key: &[u8]) -> Result<(MemberId, &[u8])> {
    let (member, rest) = key.split_first_chunk().ok_or_else(damaged)?;
    Ok((MemberId(u32::from_be_bytes(*member)), rest))
}

fn decode_u64(value: &[u8]) -> Result<u64> {
    value.try_into().map(u64::from_be_bytes).map_err(|cause| damaged().with_source(cause))
}

fn damaged() -> NodeError {
    NodeError::new(Code::NodeStore).with("cause", "the inventory data is damaged")
}

const KINDS: [EventKind; 6] =
    [number::RECEIVE, number::PUT_AWAY, number::WARD_ISSUE, number::DISPENSE, number::UNDO, number::DISPENSE_RETURN];

/// Number of events processed per transaction.
const BATCH_SIZE: usize = 1_000;

/// The length of `YYYY-MM`.
const MONTH_LEN: usize = 7;

/// The table that holds the log index of the first unprocessed event.
const CURSOR: &str = "house-read";
/// The table of packs in wards. The key is the member ID followed by the pack ID; the value is the ward's site number.
const IN_WARDS: &str = "house-ward-pack";
/// The table of monthly totals. The key is the member ID followed by the month; the value is the number of packs
/// received, then the number dispensed.
const MONTHS: &str = "house-month";
