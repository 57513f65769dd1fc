//! Appends entries to a journal, atomically and at most once for each request.

use super::{
    batch::Batch,
    journal,
    journal::{BALANCES, BATCH_ENTRIES, ENTRIES, HEADS, Head, RECEIVED, REQUESTS},
};
use crate::domain::stock::counted::types::{EntryDetails, EntryKind, JournalEntry};
use medproof_basics::{
    code::Code,
    db::{Readable, Transaction},
    keyring::to_hex,
};
use medproof_core::{hash::Digest, header::UnixMillis, identity::MemberId};
use medproof_ledger::{local_changes::LocalChange, node::Node};
use medproof_platform::{
    api::{names::product_text, problem::Problem},
    audit::{
        service::details as audit_details,
        summary::{ChangeSummary, ChangedMedicine},
    },
};
use medproof_rules::body::SiteId;

/// The origin of a booking.
#[derive(Clone, Copy, Debug)]
pub struct Booking<'a> {
    /// The member whose stock changes.
    pub member: MemberId,
    /// The person or client application that books.
    pub staff: &'a str,
    /// The request's ID. Calling the same function again with it books nothing and returns the earlier entries.
    /// [`Digest::ZERO`] means that the request has no ID, so every call books.
    pub request: Digest,
}

/// A member's journal, open for appending in a transaction.
pub(crate) struct JournalWriter<'a> {
    pub(super) tx: &'a Transaction<'a>,
    pub(super) booking: Booking<'a>,
    now: UnixMillis,
    head: Head,
    entries: Vec<JournalEntry>,
}

/// Runs [`append_once`] in a transaction of its own.
pub(super) fn commit(
    node: &Node,
    booking: Booking<'_>,
    operation: EntryKind,
    build: impl FnOnce(&mut JournalWriter<'_>) -> Result<(), Problem>,
) -> Result<Vec<JournalEntry>, Problem> {
    let now = node.clock().now();
    let entries = node.db().write(booking.member, |tx| append_once(tx, now, booking, operation, build))?;
    node.local_changes().note(booking.member, LocalChange::Stock);
    Ok(entries)
}

/// Runs `build` and returns the entries that it appends. If the request has already been booked as `operation`, returns
/// the earlier entries instead. `tx` must have the member's scope.
pub(crate) fn append_once(
    tx: &Transaction<'_>,
    now: UnixMillis,
    booking: Booking<'_>,
    operation: EntryKind,
    build: impl FnOnce(&mut JournalWriter<'_>) -> Result<(), Problem>,
) -> Result<Vec<JournalEntry>, Problem> {
    let earlier = booked_under(tx, booking.member, &booking.request, operation)?;
    if !earlier.is_empty() {
        return Ok(earlier);
    }
    let start = Head::read(tx, booking.member)?;
    let mut writer = JournalWriter { tx, booking, now, head: start, entries: Vec::new() };
    build(&mut writer)?;
    if !writer.entries.is_empty() {
        HEADS.insert(tx, &booking.member, &writer.head)?;
        if booking.request != Digest::ZERO {
            let key = (booking.member, booking.request, operation.name().to_owned());
            REQUESTS.insert(tx, &key, &(start.count + 1, writer.head.count))?;
        }
        writer.entries.iter().filter_map(summarize).for_each(audit_details::note_change);
    }
    Ok(writer.entries)
}

/// Returns the receipts that a request has booked.
pub(crate) fn received_under(node: &Node, member: MemberId, request: &Digest) -> Result<Vec<JournalEntry>, Problem> {
    booked_under(&node.view(), member, request, EntryKind::Receipt)
}

/// Returns the entries that a request has booked as `operation`.
pub(super) fn booked_under(
    rows: &impl Readable,
    member: MemberId,
    request: &Digest,
    operation: EntryKind,
) -> Result<Vec<JournalEntry>, Problem> {
    let Some((first, last)) = REQUESTS.get(rows, &(member, *request, operation.name().to_owned()))? else {
        return Ok(Vec::new());
    };
    (first..=last).map(|number| Ok(journal::entry(rows, member, number)?)).collect()
}

impl JournalWriter<'_> {
    /// Returns a balance, including the entries appended so far.
    pub(super) fn balance(&self, batch: &Batch, site: SiteId) -> Result<u64, Problem> {
        Ok(batch.balance(self.tx, self.booking.member, site)?)
    }

    /// Appends an entry and returns its number. Refuses a change that would make the balance negative.
    pub(super) fn append(
        &mut self,
        kind: EntryKind,
        batch: &Batch,
        site: SiteId,
        change: i64,
        details: EntryDetails,
    ) -> Result<u64, Problem> {
        let (member, number, on_hand) = (self.booking.member, self.head.count + 1, self.balance(batch, site)?);
        let balance = on_hand.checked_add_signed(change).ok_or_else(|| {
            let problem = Problem::new(Code::RequestStockShort).with("lot", batch.lot.as_str());
            problem.with("expected", change.unsigned_abs()).with("found", on_hand).extra("on_hand", on_hand)
        })?;
        let entry = JournalEntry {
            number,
            time_ms: self.now.0,
            kind,
            product: product_text(&batch.product),
            lot: batch.lot.as_str().to_owned(),
            site: site.0,
            change,
            balance,
            staff: self.booking.staff.to_owned(),
            details,
            hash: String::new(),
        };
        let json = serde_json::to_vec(&entry).map_err(|cause| ENTRIES.damaged().with_source(cause))?;
        self.head = self.head.next(member, &json);
        ENTRIES.insert(self.tx, &(member, number), &[&self.head.hash.0[..], &json].concat())?;
        BATCH_ENTRIES.insert(self.tx, &(member, batch.product.clone(), batch.lot.clone(), number), &())?;
        if kind == EntryKind::Receipt {
            RECEIVED.insert(self.tx, &batch.key(member), &())?;
        }
        let key = (member, batch.product.clone(), batch.lot.clone(), site);
        BALANCES.set(self.tx, &key, (balance > 0).then_some(&balance))?;
        self.entries.push(JournalEntry { hash: to_hex(&self.head.hash.0), ..entry });
        Ok(number)
    }
}

/// Summarizes an entry of the stock journal. A move has two entries, and only its arrival counts.
fn summarize(entry: &JournalEntry) -> Option<ChangeSummary> {
    if entry.kind == EntryKind::Move && entry.change < 0 {
        return None;
    }
    let packs = if entry.kind == EntryKind::Adjustment { entry.change } else { entry.change.saturating_abs() };
    let (product, lot) = (entry.product.clone(), Some(entry.lot.clone()));
    Some(ChangeSummary {
        kind: format!("stock-{}", serde_json::to_value(entry.kind).ok()?.as_str()?),
        medicines: vec![ChangedMedicine { product, lot, packs, ..ChangedMedicine::default() }],
        ..ChangeSummary::default()
    })
}
