//! Appends entries to a journal, atomically and at most once for each request.

use super::{
    batch::Batch,
    journal::{self, BALANCES, BATCH_ENTRIES, ENTRIES, Head, RECEIVED, REQUESTS, damaged, decode_u64},
};
use crate::{
    api::{names::product_text, problem::Problem},
    audit::service::details as audit_details,
    bulk::types::{EntryDetails, EntryKind, JournalEntry},
    inventory::service::changes::LocalChange,
    services::Services,
};
use medproof_basics::{
    code::Code,
    keyring::to_hex,
    rows::{RowChange, RowStore},
};
use medproof_core::{hash::Digest, header::UnixMillis, identity::MemberId};
use medproof_rules::body::SiteId;
use std::collections::BTreeMap;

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

/// Entries and rows that are written together.
pub(super) struct Transaction<'a> {
    rows: &'a dyn RowStore,
    booking: Booking<'a>,
    now: UnixMillis,
    head: Head,
    balances: BTreeMap<Vec<u8>, u64>,
    changes: Vec<RowChange>,
    entries: Vec<JournalEntry>,
}

/// Runs `build` and writes its entries, unless the request has already been booked as `operation`.
pub(super) fn commit(
    services: &Services,
    booking: Booking<'_>,
    operation: EntryKind,
    build: impl FnOnce(&mut Transaction<'_>) -> Result<(), Problem>,
) -> Result<Vec<JournalEntry>, Problem> {
    let (rows, member) = (&*services.rows, booking.member);
    let _lock = services.inventory().lock_journal();
    let key = request_key(member, &booking.request, operation);
    let earlier = booked_under(rows, member, &key)?;
    if !earlier.is_empty() {
        return Ok(earlier);
    }
    let (now, start) = (services.node.clock().now(), Head::read(rows, member)?);
    let (balances, changes, entries) = (BTreeMap::new(), Vec::new(), Vec::new());
    let mut transaction = Transaction { rows, booking, now, head: start, balances, changes, entries };
    build(&mut transaction)?;
    let Transaction { head, balances, mut changes, entries, .. } = transaction;
    if entries.is_empty() {
        return Ok(entries);
    }
    changes.push(head.row(member));
    changes.extend(balances.into_iter().map(|(key, packs)| RowChange {
        table: BALANCES,
        key,
        value: (packs > 0).then(|| packs.to_be_bytes().to_vec()),
    }));
    if booking.request != Digest::ZERO {
        let range = [start.count + 1, head.count].map(u64::to_be_bytes).concat();
        changes.push(RowChange { table: REQUESTS, key, value: Some(range) });
    }
    rows.put(changes)?;
    services.inventory().changes.note(member, LocalChange::Stock);
    audit_details::note_journal(&entries);
    Ok(entries)
}

/// Returns the receipts that a request has booked.
pub(crate) fn received_under(
    services: &Services,
    member: MemberId,
    request: &Digest,
) -> Result<Vec<JournalEntry>, Problem> {
    booked_under(&*services.rows, member, &request_key(member, request, EntryKind::Receipt))
}

fn booked_under(rows: &dyn RowStore, member: MemberId, key: &[u8]) -> Result<Vec<JournalEntry>, Problem> {
    let Some(range) = rows.get(REQUESTS, key)? else { return Ok(Vec::new()) };
    let (first, last) = range.split_at_checked(size_of::<u64>()).ok_or_else(damaged)?;
    (decode_u64(first)?..=decode_u64(last)?).map(|number| Ok(journal::entry(rows, member, number)?)).collect()
}

fn request_key(member: MemberId, request: &Digest, operation: EntryKind) -> Vec<u8> {
    [&member.0.to_be_bytes()[..], &request.0, operation.name().as_bytes()].concat()
}

impl Transaction<'_> {
    /// Returns a balance, including the entries appended so far.
    pub(super) fn balance(&self, batch: &Batch, site: SiteId) -> Result<u64, Problem> {
        let key = self.balance_key(batch, site);
        match self.balances.get(&key) {
            Some(packs) => Ok(*packs),
            None => Ok(self.rows.get(BALANCES, &key)?.map_or(Ok(0), |value| decode_u64(&value))?),
        }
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
        let json = serde_json::to_vec(&entry).map_err(|cause| damaged().with_source(cause))?;
        self.head = self.head.next(member, &json);
        self.put(ENTRIES, journal::entry_key(member, number), [&self.head.hash.0[..], &json].concat());
        self.put(BATCH_ENTRIES, [&batch.key(member)[..], &number.to_be_bytes()].concat(), Vec::new());
        if kind == EntryKind::Receipt {
            self.put(RECEIVED, batch.key(member), Vec::new());
        }
        self.balances.insert(self.balance_key(batch, site), balance);
        self.entries.push(JournalEntry { hash: to_hex(&self.head.hash.0), ..entry });
        Ok(number)
    }

    /// Writes a row together with the entries.
    pub(super) fn put(&mut self, table: &'static str, key: Vec<u8>, value: Vec<u8>) {
        self.changes.push(RowChange { table, key, value: Some(value) });
    }

    /// Writes several rows together with the entries.
    pub(super) fn extend(&mut self, changes: Vec<RowChange>) {
        self.changes.extend(changes);
    }

    fn balance_key(&self, batch: &Batch, site: SiteId) -> Vec<u8> {
        [&batch.key(self.booking.member)[..], &site.0.to_be_bytes()].concat()
    }
}
