//! Finds the packs that are quarantined or locked.
//!
//! A leaf says that a pack is on hold, but not why, and the index cannot list such leaves. So the node notes each pack
//! that a hold event covered, and drops the note once the pack's leaves no longer show that hold.

use crate::domain::restrictions::arrivals;
use medproof_basics::{
    clock::day_of,
    db::{Json, Table, Transaction},
    error::Result,
};
use medproof_core::{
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
    node::Node,
};
use medproof_platform::{
    history,
    projection::{Cursor, Projected, Projection, events_of},
};
use medproof_rules::body::{Act, Capacity, PackHoldReason, number};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A pack on hold.
pub(crate) struct PackOnHold {
    pub(crate) pack: PackId,
    pub(crate) lot: Lot,
    pub(crate) state: EffectiveState,
    /// The pack's holds, each with its bit.
    pub(crate) notes: Vec<(u8, HoldNote)>,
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

/// The projection of the events that set holds.
pub struct HoldNotes;

impl Projection for HoldNotes {
    fn cursor(&self) -> Cursor {
        Cursor::new("hold-cursor", NOTES.name())
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        let mut events = BTreeSet::from_iter(events_of(index, &KINDS, first, limit)?);
        events.extend(history::events_with_runs(index, first, limit)?);
        Ok(events.into_iter().take(limit).collect())
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
        note_holds(tx, index, LeafIndex(position))
    }
}

/// Lists the packs on hold that `member` has, or that are on their way to it. `rows` must include [`HoldNotes`].
pub(crate) fn packs_on_hold(node: &Node, rows: &Projected, member: MemberId) -> Result<Vec<PackOnHold>> {
    let index = rows.index();
    let mut packs = Vec::<PackOnHold>::new();
    let mut ended = Vec::new();
    for row in NOTES.all(rows) {
        let ((pack, bit), note) = row?;
        let Some(state) = EffectiveState::of(&index, &pack)?.filter(|state| state.holds & bit != 0) else {
            ended.push((pack, bit));
            continue;
        };
        if state.holder != member || state.standing > StockStatus::InTransit {
            continue;
        }
        let further = if bit == HoldFlags::QUARANTINE { further_notes(rows, member, &pack, note)? } else { Vec::new() };
        let notes = [note].into_iter().chain(further).map(|note| (bit, note));
        if let Some(last) = packs.last_mut().filter(|last| last.pack == pack) {
            last.notes.extend(notes);
        } else {
            let lot = index.item(&index.paths().pack(&pack))?.and_then(|row| row.lot).ok_or_else(|| NOTES.damaged())?;
            packs.push(PackOnHold { pack, lot, state, notes: notes.collect() });
        }
    }
    rows.remove_outdated(node, NOTES, &ended, |note| note.position)?;
    add_awaited_quarantines(node, &index, member, &mut packs)?;
    Ok(packs)
}

/// Adds the packs that arrived in doubt, and whose quarantine is not on the ledger yet.
fn add_awaited_quarantines(
    node: &Node,
    index: &LedgerIndex<'_>,
    member: MemberId,
    packs: &mut Vec<PackOnHold>,
) -> Result {
    for pack in BTreeSet::from_iter(arrivals::awaiting_quarantine(index, member)?) {
        let state = EffectiveState::of(index, &pack)?.filter(|it| it.holder == member && it.holds == 0);
        let Some((state, leaf)) = state.zip(index.lot_of(&pack)?) else { continue };
        let (reason, day) = (PackHoldReason::Quality as u8, day_of(node.clock().now()).0);
        let note = HoldNote { reason, day, is_by_contract: false, position: index.view().log_size().0 };
        let state = EffectiveState { holds: HoldFlags::QUARANTINE, ..state };
        packs.push(PackOnHold { pack, lot: leaf.lot, state, notes: vec![(HoldFlags::QUARANTINE, note)] });
    }
    Ok(())
}

/// Returns the mark of a pack that is still in the quarantine into which a stocktake put it.
pub(crate) fn missing_mark(rows: &Projected, member: MemberId, pack: &PackId) -> Result<Option<MissingMark>> {
    let Some(mark) = MISSING.get(rows, &(member, pack.clone()))? else { return Ok(None) };
    let Some(note) = NOTES.get(rows, &(pack.clone(), HoldFlags::QUARANTINE))? else { return Ok(None) };
    let is_quarantined = EffectiveState::of(&rows.index(), pack)?.is_some_and(|state| state.is_quarantined());
    Ok(Some(mark).filter(|mark| is_quarantined && note.position < mark.position))
}

/// Notes a further reason for packs that are already in quarantine. The ledger stores only the first.
pub(crate) fn add_reason(node: &Node, member: MemberId, items: Vec<CanonicalItem>, reason: PackHoldReason) -> Result {
    let view = node.view();
    let position = view.log_size().0;
    let note = HoldNote { reason: reason as u8, day: day_of(node.clock().now()).0, is_by_contract: false, position };
    let packs = history::packs_at(&LedgerIndex::new(&view), items, LeafIndex(position))?;
    node.db().write(member, |tx| {
        packs.into_iter().try_for_each(|pack| FURTHER.insert(tx, &(member, pack, note.reason), &note))
    })
}

/// Lists the reasons that were added to the quarantine that began with `first`.
fn further_notes(rows: &Projected, member: MemberId, pack: &PackId, first: HoldNote) -> Result<Vec<HoldNote>> {
    let mut notes = FURTHER.under(rows, &(member, pack.clone())).values().collect::<Result<Vec<_>>>()?;
    notes.retain(|note| note.position > first.position && note.reason != first.reason);
    Ok(notes)
}

impl MissingMark {
    /// Returns true if a stocktake has found the pack, or somebody has moved it since the mark was set.
    pub(crate) fn is_seen(&self, index: &LedgerIndex<'_>, pack: &PackId) -> Result<bool> {
        let steps = index.custody(&index.paths().pack(pack))?;
        let mut later = steps.iter().filter(|(at, _)| at.0 >= self.position).map(|(_, step)| step.entry().kind);
        Ok(self.is_found || later.any(|kind| MOVES.contains(&kind)))
    }

    /// Stores this mark.
    pub(crate) fn save(&self, tx: &Transaction<'_>, member: MemberId, pack: &PackId) -> Result {
        MISSING.insert(tx, &(member, pack.clone()), self)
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
            let Some(Leaf::Unit(unit)) = index.leaf(&index.paths().unit(id))? else { return Err(NOTES.damaged()) };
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

/// Stores a note for each pack that the event at `position` covered and that still has its hold.
fn note_holds(tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: LeafIndex) -> Result {
    let act = history::act_at(index, position)?;
    let (bit, reason) = match &act {
        Act::Lock(lock) if lock.items.capacity == Capacity::Regulator => (HoldFlags::REGULATOR, lock.reason),
        Act::Lock(lock) if lock.items.capacity == Capacity::Issuer => (HoldFlags::ISSUER, lock.reason),
        Act::Lock(lock) => (HoldFlags::HOLDER, lock.reason),
        Act::Quarantine(quarantine) => (HoldFlags::QUARANTINE, quarantine.reason),
        Act::Reading(_) => (HoldFlags::EXCURSION, PackHoldReason::Temperature),
        _ if index.runs_at(position)?.iter().any(LoggedRun::has_quarantined) => {
            (HoldFlags::QUARANTINE, PackHoldReason::NotStated)
        }
        _ => return Ok(()),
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
    let note = HoldNote { reason: reason as u8, day, is_by_contract, position: position.0 };
    for pack in history::packs_at(index, named, position)? {
        if EffectiveState::of(index, &pack)?.is_some_and(|state| state.holds & bit != 0) {
            NOTES.insert(tx, &(pack, bit), &note)?;
        }
    }
    Ok(())
}

const KINDS: [EventKind; 3] = [number::LOCK, number::QUARANTINE, number::READING];
const MOVES: [EventKind; 4] = [number::PUT_AWAY, number::WARD_ISSUE, number::RETURN, number::RECEIVE];

/// Notes by pack and hold bit.
const NOTES: Table<(PackId, u8), Json<HoldNote>> = Table::new("hold-note");
/// Further reasons for a quarantine, by their number.
const FURTHER: Table<(MemberId, PackId, u8), Json<HoldNote>> = Table::new("hold-further");
const MISSING: Table<(MemberId, PackId), Json<MissingMark>> = Table::new("hold-missing");
