//! Recognises counted stock that staff may have entered twice.
//!
//! A second delivery or parcel can look the same, so a repeat is booked, with a warning.

use super::{
    batch::Batch,
    booking::BookedLine,
    corrections::{Correction, Moment},
    delivery_note::fold,
    journal::{self, BATCH_ENTRIES},
    writer::{self, Booking, JournalWriter},
};
use crate::domain::{
    REPEAT_WINDOW_MS,
    restrictions::types::HoldReason,
    stock::counted::types::{EntryKind, JournalEntry},
};
use medproof_basics::{
    db::{Readable, Table, Transaction},
    error::Result as NodeResult,
};
use medproof_core::identity::MemberId;
use medproof_ledger::node::Node;
use medproof_platform::api::{names, problem::Problem, warning::Warning};
use serde_json::json;
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::RangeInclusive,
};

/// Returns a warning if the `entries` of one booking repeat an earlier one. A failure to compare them warns too.
pub(crate) fn warning(rows: &impl Readable, member: MemberId, entries: &[JournalEntry]) -> Option<Warning> {
    (!matches!(has_repeat(rows, member, entries), Ok(false))).then_some(Warning::RepeatedEntry)
}

/// Returns a warning if the `entries` that a request has just committed repeat an earlier booking.
pub fn committed_warning(node: &Node, member: MemberId, entries: &[JournalEntry]) -> Option<Warning> {
    warning(&node.view(), member, entries)
}

/// Like [`warning`], for the units that a request has taken back from a patient.
pub(crate) fn return_warning(rows: &impl Readable, booking: Booking<'_>) -> Option<Warning> {
    let entries = writer::booked_under(rows, booking.member, &booking.request, EntryKind::PatientReturn);
    entries.map_or(Some(Warning::RepeatedEntry), |entries| warning(rows, booking.member, &entries))
}

/// The time at which something was booked, and the earlier time that a late entry states.
#[derive(Clone, Copy)]
pub(crate) struct Timing {
    pub(crate) booked_ms: u64,
    pub(crate) late_ms: Option<u64>,
}

impl Timing {
    pub(crate) fn of(rows: &impl Readable, member: MemberId, entry: &JournalEntry) -> NodeResult<Self> {
        Ok(Self { booked_ms: entry.time_ms, late_ms: Moment::of_entry(rows, member, entry.number)?.late_ms })
    }

    /// Returns the earliest time of booking that can be close to this one.
    pub(crate) fn since_ms(self) -> u64 {
        self.happened_ms().saturating_sub(REPEAT_WINDOW_MS)
    }

    /// Returns true if both happened within minutes, or were typed within minutes and one may have forgotten its time.
    pub(crate) fn is_close(self, other: Self) -> bool {
        self.happened_ms().abs_diff(other.happened_ms()) <= REPEAT_WINDOW_MS
            || (self.late_ms.and(other.late_ms).is_none()
                && self.booked_ms.abs_diff(other.booked_ms) <= REPEAT_WINDOW_MS)
    }

    fn happened_ms(self) -> u64 {
        self.late_ms.unwrap_or(self.booked_ms)
    }
}

/// Names the box or hold of a line, because equal quantities from two of them are no repeat. Call it before booking.
pub(super) fn source(journal: &JournalWriter<'_>, batch: &Batch, line: &BookedLine) -> Result<Source, Problem> {
    let serial = line.scanned_box.as_ref().map(|pack| pack.serial.as_str().to_owned());
    let Some(id) = &line.hold else { return Ok(serial) };
    let named = journal.holds_at(batch, line.site)?.into_iter().find(|(hold, _)| hold.id == *id);
    // Staff cannot tell two plain quantities apart that are on hold for one reason.
    let plain =
        named.filter(|(it, _)| serial.is_none() && it.held_box().is_none() && it.reason != HoldReason::PatientReturn);
    Ok(Some(plain.map_or_else(|| id.clone(), |(hold, _)| format!("hold {}", json!(hold.reason)))))
}

/// Notes the [`source`] of a line's entries.
pub(super) fn note_source(
    tx: &Transaction<'_>,
    member: MemberId,
    mut numbers: RangeInclusive<u64>,
    source: Source,
) -> NodeResult {
    source.map_or(Ok(()), |source| numbers.try_for_each(|number| SOURCES.insert(tx, &(member, number), &source)))
}

/// The facts that an entry shares with its repeat. People change the supplier, order or reason when they type it again.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Subject {
    batch: (String, String),
    kind: EntryKind,
    /// `None` for a patient's return, which is the same wherever staff put it.
    sites: Option<(u64, Option<u64>)>,
}

/// The hold, box or dispensing that units come from. An entry without one may repeat any other.
type Source = Option<String>;

/// Entries, added up by their subject, their time of booking and their source.
type Parts = BTreeMap<((Subject, u64), Source), Part>;

/// The entries of one booking with one subject. The node splits a line by order, so there may be several.
struct Part {
    units: i64,
    timing: Timing,
    note: Option<String>,
    /// The order of a receipt or a sale. That of a return may be the node's choice.
    order: Option<String>,
}

impl Part {
    fn repeats(&self, earlier: &Self) -> bool {
        // A delivery note lists a batch once, so any second entry under it is suspect.
        earlier.units != 0
            && are_same(self.note.as_deref(), earlier.note.as_deref()).unwrap_or_else(|| {
                self.units == earlier.units
                    && self.timing.is_close(earlier.timing)
                    && are_same(self.order.as_deref(), earlier.order.as_deref()) != Some(false)
            })
    }
}

/// Compares two texts, if both are known.
fn are_same(one: Option<&str>, other: Option<&str>) -> Option<bool> {
    one.zip(other).map(|(one, other)| one == other)
}

fn has_repeat(rows: &impl Readable, member: MemberId, entries: &[JournalEntry]) -> Result<bool, Problem> {
    let Some(first) = entries.first() else { return Ok(false) };
    let batches = BTreeSet::from_iter(entries.iter().map(|it| (it.product.as_str(), it.lot.as_str())));
    // A second receipt under one delivery note has been refused already.
    let is_noted_return = entries.iter().any(|it| it.is_removal() && it.details.delivery_note.is_some());
    let since_ms = if is_noted_return { 0 } else { Timing::of(rows, member, first)?.since_ms() };
    let booked = parts(rows, member, entries.iter().map(|it| (it, units(it))))?;
    for batch in batches {
        let earlier = net_entries(rows, member, batch, (first.number, since_ms))?;
        for (((subject, _), source), part) in parts(rows, member, earlier.iter().map(|(it, units)| (it, *units)))? {
            let start = ((subject, first.time_ms), None);
            let mut alike = booked.range(&start..).take_while(|((key, _), _)| *key == start.0);
            if alike
                .any(|((_, own), it)| are_same(own.as_deref(), source.as_deref()) != Some(false) && it.repeats(&part))
            {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

fn parts<'a>(
    rows: &impl Readable,
    member: MemberId,
    entries: impl Iterator<Item = (&'a JournalEntry, i64)>,
) -> NodeResult<Parts> {
    let mut parts = BTreeMap::new();
    let is_compared = |it: &JournalEntry| {
        !matches!(it.kind, EntryKind::Dispense | EntryKind::Undo | EntryKind::Adjustment) && it.details.serial.is_none()
    };
    for (entry, units) in entries.filter(|(it, _)| is_compared(it)) {
        let subject = Subject {
            batch: (entry.product.clone(), entry.lot.clone()),
            kind: entry.kind,
            sites: (entry.kind != EntryKind::PatientReturn).then_some((entry.site, entry.details.other_site)),
        };
        let source = SOURCES.get(rows, &(member, entry.number))?.or_else(|| entry.details.dispensing.clone());
        let part = Part {
            units: 0,
            timing: Timing::of(rows, member, entry)?,
            note: entry.details.delivery_note.as_deref().map(fold),
            order: entry.details.order.clone().filter(|_| entry.kind == EntryKind::Receipt || entry.sale().is_some()),
        };
        parts.entry(((subject, entry.time_ms), source)).or_insert(part).units += units;
    }
    Ok(parts)
}

/// Lists a batch's entries before the number `before` and from `since_ms` on, with their units after any corrections.
fn net_entries(
    rows: &impl Readable,
    member: MemberId,
    (product, lot): (&str, &str),
    (before, since_ms): (u64, u64),
) -> Result<Vec<(JournalEntry, i64)>, Problem> {
    let keys = BATCH_ENTRIES.under(rows, &(member, names::product(product)?, names::lot(lot)?)).descending().keys();
    let mut found = BTreeMap::<_, (JournalEntry, i64)>::new();
    for key in keys.skip_while(|key| key.as_ref().is_ok_and(|key| key.3 >= before)).take(MAX_EARLIER_ENTRIES) {
        let entry = journal::entry(rows, member, key?.3)?;
        if entry.time_ms < since_ms {
            break;
        }
        let key = (Correction::root(rows, member, entry.number)?, entry.kind, entry.site);
        let net = units(&entry) + found.get(&key).map_or(0, |(_, later)| *later);
        found.insert(key, (entry, net));
    }
    Ok(found.into_values().collect())
}

fn units(entry: &JournalEntry) -> i64 {
    entry.units.map_or(entry.change, |units| units.change)
}

/// Maximum number of a batch's entries with which a booking is compared.
const MAX_EARLIER_ENTRIES: usize = 1_000;

/// The [`source`] that an entry's line has named.
const SOURCES: Table<(MemberId, u64), String> = Table::new("stock-entry-source");
