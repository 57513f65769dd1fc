//! Recognises counted stock that staff may have entered twice.
//!
//! A second delivery or parcel can look the same, so a repeat is booked, with a warning.

use super::{
    booking::BookedLine,
    corrections::{Correction, Moment},
    delivery_note::fold,
    journal::{self, BATCH_ENTRIES},
};
use crate::domain::stock::counted::types::{EntryDetails, EntryKind, JournalEntry};
use medproof_basics::{
    db::{Readable, Table, Transaction},
    error::Result as NodeResult,
};
use medproof_core::identity::MemberId;
use medproof_platform::api::{names, problem::Problem, warning::Warning};
use std::{collections::BTreeMap, ops::RangeInclusive};

/// Returns a warning if the `entries` of one booking repeat an earlier one. A failure to compare them warns too.
pub fn warning(rows: &impl Readable, member: MemberId, entries: &[JournalEntry]) -> Option<Warning> {
    (!matches!(has_repeat(rows, member, entries), Ok(false))).then_some(Warning::RepeatedEntry)
}

/// Notes the box or hold that a line names, because equal quantities from two of them are no repeat.
pub(super) fn note_source(
    tx: &Transaction<'_>,
    member: MemberId,
    mut numbers: RangeInclusive<u64>,
    line: &BookedLine,
) -> NodeResult {
    let serial = line.scanned_box.as_ref().map(|pack| pack.serial.as_str().to_owned());
    let Some(source) = line.hold.clone().or(serial) else { return Ok(()) };
    numbers.try_for_each(|number| SOURCES.insert(tx, &(member, number), &source))
}

/// The facts that an entry shares with its repeat, apart from its time and quantity.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Subject {
    batch: (String, String),
    kind: EntryKind,
    sites: (u64, Option<u64>),
    source: Option<String>,
    papers: Papers,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Papers {
    /// A delivery note lists a batch once, so any second entry is suspect.
    Note(String),
    /// The supplier, the order and the reason.
    Other([Option<String>; 3]),
}

impl Subject {
    fn of(rows: &impl Readable, member: MemberId, entry: &JournalEntry) -> NodeResult<Self> {
        let EntryDetails { supplier, order, reason, delivery_note, other_site, .. } = &entry.details;
        // The node may put the repeat of a return on another order.
        let order = order.as_ref().filter(|_| entry.kind == EntryKind::Receipt || entry.sale().is_some());
        // A shipment that exceeds its order is only accepted with a reason, which the first one lacks.
        let reason = reason.as_ref().filter(|_| entry.sale().is_none());
        let other = || Papers::Other([supplier.as_ref(), order, reason].map(|it| it.map(|text| fold(text))));
        Ok(Self {
            batch: (entry.product.clone(), entry.lot.clone()),
            kind: entry.kind,
            sites: (entry.site, *other_site),
            source: SOURCES.get(rows, &(member, entry.number))?,
            papers: delivery_note.as_deref().map_or_else(other, |note| Papers::Note(fold(note))),
        })
    }
}

fn has_repeat(rows: &impl Readable, member: MemberId, entries: &[JournalEntry]) -> Result<bool, Problem> {
    let Some(first) = entries.first() else { return Ok(false) };
    let happened_ms = Moment::time_of(rows, member, first)?;
    let mut booked = BTreeMap::<Subject, i64>::new();
    for entry in entries {
        // A second receipt under one delivery note has been refused already.
        let is_guarded = entry.kind == EntryKind::Receipt && entry.details.delivery_note.is_some();
        if !is_guarded && entry.kind != EntryKind::Adjustment && entry.details.serial.is_none() {
            *booked.entry(Subject::of(rows, member, entry)?).or_default() += units(entry);
        }
    }
    let has_note = first.details.delivery_note.is_some();
    let since_ms = if has_note { 0 } else { happened_ms.saturating_sub(REPEAT_WINDOW_MS) };
    // The node splits a line by order, so the parts of a booking are added up. They share their time.
    let mut earlier = BTreeMap::<(Subject, u64), i64>::new();
    let mut batches = Vec::from_iter(booked.keys().map(|it| &it.batch));
    batches.dedup();
    for batch in batches {
        for (entry, units) in net_entries(rows, member, batch, (first.number, since_ms))? {
            if has_note || Moment::time_of(rows, member, &entry)?.abs_diff(happened_ms) <= REPEAT_WINDOW_MS {
                *earlier.entry((Subject::of(rows, member, &entry)?, entry.time_ms)).or_default() += units;
            }
        }
    }
    Ok(earlier.iter().any(|((subject, _), units)| {
        *units != 0 && booked.get(subject).is_some_and(|again| has_note || again == units)
    }))
}

/// Lists a batch's entries before the number `before` and from `since_ms` on, with their units after any corrections.
fn net_entries(
    rows: &impl Readable,
    member: MemberId,
    (product, lot): &(String, String),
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

/// The time within which a second entry may be a repeat of the first.
pub(crate) const REPEAT_WINDOW_MS: u64 = 10 * 60_000;
/// Maximum number of a batch's entries with which a booking is compared.
const MAX_EARLIER_ENTRIES: usize = 1_000;

/// The ID of the hold or the serial of the box that an entry's line has named.
const SOURCES: Table<(MemberId, u64), String> = Table::new("stock-entry-source");
