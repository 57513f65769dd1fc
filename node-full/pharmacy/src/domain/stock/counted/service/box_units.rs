//! Follows counted units from boxes with serials through the journal: those that patients have brought back, and those that
//! a stocktake has found.
//!
//! An entry that names no box takes ordinary counted stock first, and then the boxes in the order of their arrival.

use super::{
    corrections::Correction,
    returned_boxes::{self, REMOVED},
};
use crate::domain::{
    pack_history::DispensingHistory,
    stock::counted::types::{EntryKind, JournalEntry},
};
use medproof_basics::{
    db::Readable,
    error::Result,
    keyring::{from_hex, to_hex},
};
use medproof_core::{
    hash::Digest,
    identity::{MemberId, PackId},
};
use std::collections::{BTreeMap, VecDeque};

/// The way in which units leave the stock.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Exit {
    Returned,
    WrittenOff,
    Lost,
    Dispensed,
}

impl Exit {
    /// Returns the way in which an entry's units leave or come back. A sale has none, because its goods are the buyer's.
    pub(super) fn of(entry: &JournalEntry) -> Option<Self> {
        match entry.kind {
            EntryKind::Receipt | EntryKind::Move => None,
            EntryKind::SupplierReturn => entry.sale().is_none().then_some(Self::Returned),
            EntryKind::WriteOff => Some(Self::WrittenOff),
            // A surplus in a pack with a serial shows that less was dispensed from it.
            EntryKind::Adjustment if entry.details.serial.is_some() => Some(Self::Dispensed),
            EntryKind::Adjustment => Some(Self::Lost),
            EntryKind::Dispense | EntryKind::Undo | EntryKind::PatientReturn => Some(Self::Dispensed),
        }
    }
}

/// The counted units of one box.
pub(crate) struct BoxUnits {
    pub(crate) pack: PackId,
    pub(crate) in_stock: i64,
    /// The units that the member has dispensed from it, also for a second time, and that have not come back.
    pub(crate) with_patients: i64,
    /// The units that have left in each way, in the order of its first use.
    exits: Vec<(Exit, i64)>,
}

impl BoxUnits {
    /// Returns the first way, other than dispensing, in which some of its units have left.
    pub(crate) fn exit(&self) -> Option<Exit> {
        self.exits.iter().find(|(exit, units)| *exit != Exit::Dispensed && *units > 0).map(|it| it.0)
    }

    /// Returns true if some of its units have left in this way.
    pub(crate) fn has_left(&self, way: Exit) -> bool {
        self.exits.iter().any(|(exit, units)| *exit == way && *units > 0)
    }
}

/// The cause of a removal. A later entry with the same cause puts the units back.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Cause {
    Dispensing(String),
    Stocktake,
    Entry(u64),
}

/// Boxes, as indexes into [`BoxTracker::boxes`], each with a number of units.
type Shares = Vec<(usize, i64)>;

/// A replay of one member's journal for some boxes.
#[derive(Default)]
pub(crate) struct BoxTracker {
    pub(crate) boxes: Vec<BoxUnits>,
    by_serial: BTreeMap<String, usize>,
    /// The returned units of each dispensing that no entry has brought yet. One dispensing can have several boxes.
    returns: BTreeMap<String, Shares>,
    taken: BTreeMap<Cause, Shares>,
    /// The boxes that have got units in the current batch, oldest first.
    arrivals: VecDeque<usize>,
}

impl BoxTracker {
    /// Adds a box to follow.
    pub(crate) fn add(&mut self, member: MemberId, pack: PackId, history: &DispensingHistory) {
        let at = self.boxes.len();
        let dispensings = || history.dispensings.iter().filter(|it| it.head.member == member);
        for dispensing in dispensings().filter(|it| it.returned > 0) {
            self.returns.entry(to_hex(&dispensing.id.0)).or_default().push((at, dispensing.returned.into()));
        }
        self.by_serial.insert(pack.serial.as_str().to_owned(), at);
        let with_patients = dispensings().map(|it| i64::from(it.outstanding())).sum();
        self.boxes.push(BoxUnits { pack, in_stock: 0, with_patients, exits: Vec::new() });
    }

    /// Applies an entry that changes the stock by `change` units, while `others` are in no box. Returns the boxes' share.
    pub(super) fn follow(
        &mut self,
        (rows, member): (&impl Readable, MemberId),
        entry: &JournalEntry,
        change: i64,
        others: i64,
    ) -> Result<i64> {
        if self.boxes.is_empty() || entry.kind == EntryKind::Move {
            return Ok(0);
        }
        let exit = Exit::of(entry);
        // Units that leave together with their serial have it as their reason.
        let with_serial = entry.details.reason.as_ref().and_then(|it| self.by_serial.get(it).copied());
        let cause = match &entry.details.dispensing {
            Some(id) if exit == Some(Exit::Dispensed) => Cause::Dispensing(id.clone()),
            _ if exit == Some(Exit::Lost) && with_serial.is_none() => Cause::Stocktake,
            _ => Cause::Entry(Correction::root(rows, member, entry.number)?),
        };
        let named = self.named_box(rows, member, entry, change)?.or(with_serial.filter(|_| change < 0));
        Ok(if change > 0 {
            self.put(&cause, named, (change, exit))
        } else {
            -self.take(cause, named, (-change, exit), others)
        })
    }

    /// Ends the replay of a batch, and returns the boxes that have units in it.
    pub(super) fn end_batch(&mut self) -> Vec<usize> {
        let mut stocked = Vec::from_iter(self.arrivals.drain(..).filter(|at| in_stock(&self.boxes, *at) > 0));
        stocked.sort_unstable();
        stocked.dedup();
        stocked
    }

    /// Ends the replay, and returns the boxes in the order in which they were added.
    pub(crate) fn finish(mut self) -> Vec<BoxUnits> {
        self.taken.retain(|cause, _| matches!(cause, Cause::Dispensing(id) if !self.returns.contains_key(id)));
        for (at, units) in self.taken.into_values().flatten() {
            self.boxes.get_mut(at).into_iter().for_each(|it| it.with_patients += units);
        }
        self.boxes
    }

    fn named_box(
        &mut self,
        rows: &impl Readable,
        member: MemberId,
        entry: &JournalEntry,
        change: i64,
    ) -> Result<Option<usize>> {
        let id = entry.details.dispensing.as_ref();
        if let Some(shares) = id.and_then(|id| self.returns.get_mut(id)) {
            let fits = |(at, due): &(usize, i64)| if change > 0 { *due > 0 } else { in_stock(&self.boxes, *at) > 0 };
            let position = shares.iter().position(fits).unwrap_or(0);
            return Ok(shares.get_mut(position).map(|(at, due)| {
                *due -= change;
                *at
            }));
        }
        let serial = entry.details.serial.as_deref().filter(|_| entry.kind == EntryKind::Adjustment);
        let pack = match id.and_then(|id| from_hex(id)) {
            _ if change > 0 => None,
            Some(id) => returned_boxes::box_of(rows, member, &Digest(id))?,
            None => REMOVED.get(rows, &(member, entry.number))?,
        };
        Ok(serial.or(pack.as_ref().map(|it| it.serial.as_str())).and_then(|it| self.by_serial.get(it).copied()))
    }

    fn put(&mut self, cause: &Cause, named: Option<usize>, (units, exit): (i64, Option<Exit>)) -> i64 {
        let mut left = units;
        while left > 0
            && let Some(shares) = self.taken.get_mut(cause)
            && let Some((at, taken)) = shares.pop()
        {
            let back = left.min(taken);
            shares.extend((back < taken).then_some((at, taken - back)));
            self.change(at, back, exit);
            left -= back;
        }
        let Some(at) = named else { return units - left };
        self.change(at, left, exit);
        units
    }

    fn take(&mut self, cause: Cause, named: Option<usize>, (units, exit): (i64, Option<Exit>), others: i64) -> i64 {
        let mut shares = Shares::new();
        let mut take_from = |tracker: &mut Self, at: usize, wanted: i64| {
            let share = wanted.min(in_stock(&tracker.boxes, at));
            tracker.change(at, -share, exit);
            shares.push((at, share));
            share
        };
        let mut taken = named.map_or(0, |at| take_from(self, at, units));
        while units - taken > others.max(0)
            && let Some(at) = self.arrivals.front().copied()
        {
            taken += take_from(self, at, units - taken - others.max(0));
            self.arrivals.pop_front_if(|at| in_stock(&self.boxes, *at) == 0);
        }
        if taken > 0 {
            self.taken.entry(cause).or_default().extend(shares);
        }
        taken
    }

    fn change(&mut self, at: usize, units: i64, exit: Option<Exit>) {
        let Some(followed) = self.boxes.get_mut(at) else { return };
        if followed.in_stock == 0 && units > 0 {
            self.arrivals.push_back(at);
        }
        followed.in_stock += units;
        match followed.exits.iter_mut().find(|it| Some(it.0) == exit) {
            Some((_, left)) => *left -= units,
            None => followed.exits.extend(exit.map(|exit| (exit, -units))),
        }
        followed.exits.retain(|(_, left)| *left != 0);
    }
}

fn in_stock(boxes: &[BoxUnits], at: usize) -> i64 {
    boxes.get(at).map_or(0, |it| it.in_stock)
}
