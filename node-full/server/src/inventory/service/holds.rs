//! Finds the packs that are quarantined or locked.
//!
//! A leaf says that a pack is on hold, but not why, and the index cannot list such leaves. So the node notes each pack
//! that a hold event covered, and drops the note once the pack's leaves no longer show that hold.
//!
//! | table | key | value |
//! |---|---|---|
//! | `hold-cursor` | | log index of the first unread event |
//! | `hold-note` | pack ‖ hold bit | [`HoldNote`] as JSON |
//! | `hold-missing` | member ‖ pack | [`MissingMark`] as JSON |

use super::{BATCH_SIZE, InventoryGuard, damaged, decode_u64, decoded, history, member_key};
use medproof_basics::{clock::day_of, error::Result, rows::RowChange};
use medproof_core::{
    encoding::WireFormat,
    event::EventKind,
    identity::{Day, Lot, MemberId, PackId, Serial, Sscc},
    leaf::{HoldFlags, Leaf, PackLocation, PriorState, UnitLocation},
    log::LeafIndex,
};
use medproof_ledger::{
    index::{
        LedgerIndex, LoggedRun, StockStatus,
        project::{pack_stock_status, unit_stock_status},
    },
    items::{self, CanonicalItem},
};
use medproof_rules::body::{Act, Capacity, PackHoldReason, number};
use serde::{Deserialize, Serialize};
use std::sync::{Arc, PoisonError};

/// A pack on hold.
pub(crate) struct PackOnHold {
    pub(crate) pack: PackId,
    pub(crate) lot: Lot,
    pub(crate) state: EffectiveState,
    /// The pack's holds, each with its bit.
    pub(crate) notes: Vec<(u8, HoldNote)>,
}

/// A member's packs on hold at one size of the log.
pub(super) struct CachedHolds {
    key: (MemberId, u64),
    packs: Arc<[PackOnHold]>,
}

/// The origin of one hold.
#[derive(Clone, Copy, Deserialize, Serialize)]
pub(crate) struct HoldNote {
    /// The number of a [`PackHoldReason`].
    pub(crate) reason: u8,
    pub(crate) day: u32,
    /// Whether a ledger contract set the hold. The ledger has no such reason.
    #[serde(default)]
    pub(crate) is_by_contract: bool,
    position: u64,
}

/// A stocktake's mark on a pack that it quarantined as missing. The ledger has no such reason.
#[derive(Clone, Copy, Deserialize, Serialize)]
pub(crate) struct MissingMark {
    pub(crate) stocktake: u64,
    /// The log size when the mark was set. A later quarantine has another cause.
    pub(crate) position: u64,
    /// True once a stocktake has scanned the pack again.
    pub(crate) is_found: bool,
}

/// A pack's holder, status and holds, taking the cases and pallets around it into account.
pub(crate) struct EffectiveState {
    pub(crate) holder: MemberId,
    pub(crate) standing: StockStatus,
    pub(crate) holds: u8,
    /// The outermost unopened case or pallet that is on hold itself.
    pub(crate) held_unit: Option<Sscc>,
    /// The day on which a leaf with an excursion last changed its state.
    pub(crate) excursion_since: Option<Day>,
}

impl InventoryGuard<'_> {
    /// Lists the packs on hold that `member` has, or that are on their way to it.
    pub(crate) fn packs_on_hold(&self, member: MemberId) -> Result<Arc<[PackOnHold]>> {
        let mut cache = self.services.inventory().hold_cache.lock().unwrap_or_else(PoisonError::into_inner);
        let key = (member, self.position());
        if let Some(cached) = cache.as_ref().filter(|cached| cached.key == key) {
            return Ok(Arc::clone(&cached.packs));
        }
        let packs: Arc<[_]> = self.read_holds(member)?.into();
        *cache = Some(CachedHolds { key, packs: Arc::clone(&packs) });
        Ok(packs)
    }

    fn read_holds(&self, member: MemberId) -> Result<Vec<PackOnHold>> {
        self.note_new_holds()?;
        let (index, mut packs, mut ended) = (self.index(), Vec::<PackOnHold>::new(), Vec::new());
        for (key, note) in self.rows.from(NOTES, &[], usize::MAX)? {
            let (&bit, pack) = key.split_last().ok_or_else(damaged)?;
            let pack = decoded(PackId::from_wire(pack))?;
            let Some(state) = EffectiveState::of(&index, &pack)?.filter(|state| state.holds & bit != 0) else {
                ended.push(RowChange { table: NOTES, key, value: None });
                continue;
            };
            if state.holder != member || state.standing > StockStatus::InTransit {
                continue;
            }
            let note = (bit, decoded(serde_json::from_slice(&note))?);
            if let Some(last) = packs.last_mut().filter(|last| last.pack == pack) {
                last.notes.push(note);
            } else {
                let lot = index.item(&index.paths().pack(&pack))?.and_then(|row| row.lot).ok_or_else(damaged)?;
                packs.push(PackOnHold { pack, lot, state, notes: vec![note] });
            }
        }
        if !ended.is_empty() {
            self.rows.put(ended)?;
        }
        Ok(packs)
    }

    /// Returns the mark of a pack that is still in the quarantine into which a stocktake put it.
    pub(crate) fn missing_mark(&self, member: MemberId, pack: &PackId) -> Result<Option<MissingMark>> {
        let Some(mark) = self.rows.get(MISSING, &member_key(member, &pack.to_wire()))? else { return Ok(None) };
        let mark: MissingMark = decoded(serde_json::from_slice(&mark))?;
        self.note_new_holds()?;
        let Some(note) = self.rows.get(NOTES, &note_key(pack, HoldFlags::QUARANTINE))? else { return Ok(None) };
        let note: HoldNote = decoded(serde_json::from_slice(&note))?;
        let is_quarantined = EffectiveState::of(&self.index(), pack)?.is_some_and(|state| state.is_quarantined());
        Ok(Some(mark).filter(|mark| is_quarantined && note.position < mark.position))
    }

    fn note_new_holds(&self) -> Result {
        let index = self.index();
        loop {
            let next = self.rows.get(CURSOR, &[])?.as_deref().map_or(Ok(0), decode_u64)?;
            let batch = hold_events(&index, LeafIndex(next))?;
            let Some(last) = batch.last() else { return Ok(()) };
            let value = Some((last.0 + 1).to_be_bytes().to_vec());
            let mut changes = vec![RowChange { table: CURSOR, key: Vec::new(), value }];
            for position in batch {
                changes.extend(notes_of(&index, position)?);
            }
            self.rows.put(changes)?;
        }
    }
}

impl MissingMark {
    /// Returns the row that stores this mark.
    pub(crate) fn row(&self, member: MemberId, pack: &PackId) -> Result<RowChange> {
        let value = Some(decoded(serde_json::to_vec(self))?);
        Ok(RowChange { table: MISSING, key: member_key(member, &pack.to_wire()), value })
    }
}

impl EffectiveState {
    /// Reads the state of a pack by its canonical ID. Returns `None` if the ledger has no such pack.
    pub(crate) fn of(index: &LedgerIndex<'_>, pack: &PackId) -> Result<Option<Self>> {
        let path = index.paths().pack(pack);
        let Some(Leaf::Pack(leaf)) = index.leaf(&path)? else { return Ok(None) };
        let (holder, standing) = (index.pack_whereabouts(&path, &leaf)?.member, pack_stock_status(&leaf));
        let mut state = Self { holder, standing, holds: 0, held_unit: None, excursion_since: None };
        state.add_holds(leaf.prior, leaf.since);
        let mut parent = if let PackLocation::Inside(unit) = leaf.place { Some(unit) } else { None };
        while let Some(id) = parent {
            let Some(Leaf::Unit(unit)) = index.leaf(&index.paths().unit(id))? else { return Err(damaged()) };
            state.standing = state.standing.max(unit_stock_status(&unit));
            if state.add_holds(unit.prior, unit.since) && !matches!(unit.place, UnitLocation::Dissolved(_)) {
                state.held_unit = Some(id.sscc);
            }
            parent = if let UnitLocation::Inside(outer) = unit.place { Some(outer) } else { None };
        }
        Ok(Some(state))
    }

    /// Returns true if the holder has quarantined the pack or a unit around it.
    pub(crate) const fn is_quarantined(&self) -> bool {
        self.holds & HoldFlags::QUARANTINE != 0
    }

    /// Adds the holds of one leaf, and returns true if it has any.
    fn add_holds(&mut self, prior: Option<PriorState>, since: Day) -> bool {
        let Some(PriorState::Held { holds, .. }) = prior else { return false };
        self.holds |= holds.bits();
        if holds.has_excursion() {
            self.excursion_since = Some(since);
        }
        true
    }
}

/// Returns the next events from `first` on that may have set a hold: those of [`KINDS`], and contracts' runs.
fn hold_events(index: &LedgerIndex<'_>, first: LeafIndex) -> Result<Vec<LeafIndex>> {
    let (mut events, runs) = (index.of_kinds_since(&KINDS, first, BATCH_SIZE)?, index.runs_since(first, BATCH_SIZE)?);
    // Each list is complete only up to its last entry, so stop at the earlier of the two.
    let end = events.last().into_iter().chain(runs.last().map(|run| &run.index)).map(|last| last.0).min();
    events.extend(runs.iter().map(|run| run.index));
    events.retain(|position| end.is_some_and(|end| position.0 <= end));
    events.sort_by_key(|position| position.0);
    Ok(events)
}

/// Returns a note for each pack that the event at `position` covered and that still has its hold.
fn notes_of(index: &LedgerIndex<'_>, position: LeafIndex) -> Result<Vec<RowChange>> {
    let act = history::act_of(&history::event_at(index, position)?)?;
    let (bit, reason) = match &act {
        Act::Lock(lock) if lock.items.capacity == Capacity::Regulator => (HoldFlags::REGULATOR, lock.reason),
        Act::Lock(lock) if lock.items.capacity == Capacity::Issuer => (HoldFlags::ISSUER, lock.reason),
        Act::Lock(lock) => (HoldFlags::HOLDER, lock.reason),
        Act::Quarantine(quarantine) => (HoldFlags::QUARANTINE, quarantine.reason),
        Act::Reading(_) => (HoldFlags::EXCURSION, PackHoldReason::Temperature),
        _ if index.runs_at(position)?.iter().any(LoggedRun::has_quarantined) => {
            (HoldFlags::QUARANTINE, PackHoldReason::NotStated)
        }
        _ => return Ok(Vec::new()),
    };
    let mut named = Vec::new();
    if let Act::PackRegister(fields) | Act::PackRecord(fields) = &act {
        let pack = |serial: &Serial| PackId { product: fields.product.clone(), serial: serial.clone() };
        named.extend(fields.serials.iter().map(pack).map(CanonicalItem::Pack));
    }
    for item in items::affected_by(&act) {
        // Most readings are in range. Do not look into a unit that never left its range.
        let is_unexposed = match &item {
            CanonicalItem::Unit(unit) if bit == HoldFlags::EXCURSION => {
                index.leaf(&index.paths().exposure(*unit))?.is_none()
            }
            _ => false,
        };
        named.extend((!is_unexposed).then_some(item));
    }
    let day = day_of(history::block_time(index, position)?).0;
    let is_by_contract = !KINDS.contains(&act.kind());
    let note =
        decoded(serde_json::to_vec(&HoldNote { reason: reason as u8, day, is_by_contract, position: position.0 }))?;
    let mut notes = Vec::new();
    for pack in history::packs_at(index, named, position)? {
        if EffectiveState::of(index, &pack)?.is_some_and(|state| state.holds & bit != 0) {
            notes.push(RowChange { table: NOTES, key: note_key(&pack, bit), value: Some(note.clone()) });
        }
    }
    Ok(notes)
}

fn note_key(pack: &PackId, bit: u8) -> Vec<u8> {
    [pack.to_wire(), vec![bit]].concat()
}

const KINDS: [EventKind; 3] = [number::LOCK, number::QUARANTINE, number::READING];

const CURSOR: &str = "hold-cursor";
const NOTES: &str = "hold-note";
const MISSING: &str = "hold-missing";
