//! Appends entries to a journal, atomically and at most once for each request.

use super::{
    batch::{Batch, LineStock, signed},
    journal,
    journal::{BALANCES, BATCH_ENTRIES, ENTRIES, HEADS, Head, OPENED, RECEIVED, REQUESTS},
    location,
};
use crate::domain::{
    medicines::service::{links, own},
    stock::counted::types::{EntryDetails, EntryKind, EntryUnits, JournalEntry},
    trade::service::orders::statement,
};
use medproof_basics::{
    code::Code,
    db::{Readable, Transaction},
    error::NodeError,
    keyring::to_hex,
};
use medproof_core::{
    hash::Digest,
    header::UnixMillis,
    identity::{MemberId, ProductCode},
};
use medproof_ledger::{index::LedgerIndex, local_changes::LocalChange, node::Node};
use medproof_platform::{
    api::{names::product_text, problem::Problem},
    audit::{
        service::details as audit_details,
        summary::{ChangeSummary, ChangedMedicine},
    },
    countersigner,
};
use medproof_rules::body::SiteId;
use serde_json::json;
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

/// A member's journal, open for appending in a transaction.
pub(crate) struct JournalWriter<'a> {
    pub(crate) tx: &'a Transaction<'a>,
    pub(crate) index: LedgerIndex<'a>,
    pub(crate) booking: Booking<'a>,
    pub(crate) now: UnixMillis,
    pub(super) store: SiteId,
    head: Head,
    entries: Vec<JournalEntry>,
    /// The lines that had units set aside before this booking changed them, each with its stock at that time.
    pub(super) watched: BTreeMap<LineKey, (Batch, LineStock)>,
}

/// A product code, a batch number and a location.
pub(super) type LineKey = (String, String, u64);

/// Runs [`append_once`] in a transaction of its own.
pub(crate) fn commit(
    node: &Node,
    booking: Booking<'_>,
    operation: EntryKind,
    build: impl FnOnce(&mut JournalWriter<'_>) -> Result<(), Problem>,
) -> Result<Vec<JournalEntry>, Problem> {
    let entries = node.db().write(booking.member, |tx| append_once(tx, node, booking, operation, build))?;
    node.local_changes().note(booking.member, LocalChange::Stock);
    Ok(entries)
}

/// Runs `build` and returns the entries that it appends. If the request has already been booked as `operation`, returns
/// the earlier entries instead. `tx` must have the member's scope.
pub(crate) fn append_once(
    tx: &Transaction<'_>,
    node: &Node,
    booking: Booking<'_>,
    operation: EntryKind,
    build: impl FnOnce(&mut JournalWriter<'_>) -> Result<(), Problem>,
) -> Result<Vec<JournalEntry>, Problem> {
    let earlier = booked_under(tx, booking.member, &booking.request, operation)?;
    if !earlier.is_empty() {
        return Ok(earlier);
    }
    let start = Head::read(tx, booking.member)?;
    let view = node.view();
    let (index, now, store) = (LedgerIndex::new(&view), node.clock().now(), location::store(node));
    let mut writer =
        JournalWriter { tx, index, booking, now, store, head: start, entries: Vec::new(), watched: BTreeMap::new() };
    build(&mut writer)?;
    writer.doubt_corrected_holds(&writer.entries)?;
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
pub(crate) fn booked_under(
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

/// Lists the batches of a medicine that have entries, also those that are used up.
pub(crate) fn counted_batches(
    rows: &impl Readable,
    index: &LedgerIndex<'_>,
    member: MemberId,
    product: &ProductCode,
) -> Result<Vec<Batch>, Problem> {
    let mut batches = Vec::new();
    for code in links::products(index, member, product)? {
        let entries = || BATCH_ENTRIES.under(rows, &(member, code.clone()));
        let mut next = entries().first()?;
        while let Some(((_, _, lot, _), ())) = next {
            batches.push(Batch::find(index, &code, &lot)?);
            next = entries().from(&(member, code.clone(), lot, u64::MAX)).first()?;
        }
    }
    Ok(batches)
}

impl JournalWriter<'_> {
    /// Returns the stock at a location, including the entries appended so far.
    pub(crate) fn stock(&self, batch: &Batch, site: SiteId) -> Result<LineStock, Problem> {
        Ok(batch.stock(self.tx, &self.index, self.booking.member, site)?)
    }

    /// Like [`counted_batches`], including the entries appended so far.
    pub(crate) fn counted_batches(&self, product: &ProductCode) -> Result<Vec<Batch>, Problem> {
        counted_batches(self.tx, &self.index, self.booking.member, product)
    }

    /// Lists the entries of a batch that were booked from `since_ms` on, newest first.
    pub(super) fn booked_since(&self, batch: &Batch, since_ms: u64) -> Result<Vec<JournalEntry>, NodeError> {
        let keys = BATCH_ENTRIES.under(self.tx, &batch.key(self.booking.member)).descending().keys();
        let entries = keys.map(|key| journal::entry(self.tx, self.booking.member, key?.3));
        entries.take_while(|entry| entry.as_ref().map_or(true, |it| it.time_ms >= since_ms)).collect()
    }

    /// Returns the number of the newest entry.
    pub(super) const fn last_number(&self) -> u64 {
        self.head.count
    }

    /// Appends an entry that changes a balance by `change` base units, and returns its number.
    ///
    /// Refuses to take more than the location has. Units on hold can be written off or returned, but not moved or used.
    pub(crate) fn append(
        &mut self,
        kind: EntryKind,
        batch: &Batch,
        site: SiteId,
        change: i64,
        details: EntryDetails,
    ) -> Result<u64, Problem> {
        let needs_free = matches!(kind, EntryKind::Move | EntryKind::Dispense | EntryKind::Receipt);
        self.append_entry(kind, (batch, site), change, details, needs_free)
    }

    /// Like [`Self::append`], for something that has happened already, so that no hold can refuse it.
    pub(super) fn append_past(
        &mut self,
        kind: EntryKind,
        (batch, site): (&Batch, SiteId),
        change: i64,
        details: EntryDetails,
    ) -> Result<u64, Problem> {
        let remaining = self.stock_before(batch, site)?.units.saturating_add_signed(change);
        self.displace_holds((batch, site), kind, remaining)?;
        // Holds that may overlap can still add up to more than is left.
        self.append_entry(kind, (batch, site), change, details, false)
    }

    /// Like [`Self::append`]. `needs_free` refuses to take units that are on hold.
    pub(super) fn append_entry(
        &mut self,
        kind: EntryKind,
        (batch, site): (&Batch, SiteId),
        change: i64,
        details: EntryDetails,
        needs_free: bool,
    ) -> Result<u64, Problem> {
        let before = self.stock_before(batch, site)?;
        let units =
            before.units.checked_add_signed(change).ok_or_else(|| shortage(batch, before, change.unsigned_abs()))?;
        let after = LineStock { units, ..before };
        if units < before.held {
            if needs_free {
                return Err(Problem::new(Code::NodeStockHeld));
            }
            self.limit_holds(batch, site, units)?;
        }
        self.set_balance(batch, site, after)?;
        let (member, number) = (self.booking.member, self.head.count + 1);
        let entry = JournalEntry {
            number,
            time_ms: self.now.0,
            kind,
            product: product_text(&batch.product),
            lot: batch.lot.as_str().to_owned(),
            site: site.0,
            change: signed(after.packs()) - signed(before.packs()),
            balance: after.packs(),
            units: Some(EntryUnits { change, balance: units, contents: after.contents }),
            staff: self.booking.staff.to_owned(),
            countersigner: countersigner::current(),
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
        let is_trade = matches!(kind, EntryKind::Receipt | EntryKind::SupplierReturn) && entry.details.serial.is_none();
        if let Some(order) = entry.details.order.as_deref().filter(|_| is_trade) {
            let units = (change, signed(after.contents.size()));
            statement::note_entry(self.tx, batch.key(member), (order, number), units, kind == EntryKind::Receipt)?;
        }
        self.entries.push(JournalEntry { hash: to_hex(&self.head.hash.0), ..entry });
        Ok(number)
    }

    fn set_balance(&self, batch: &Batch, site: SiteId, stock: LineStock) -> Result<(), NodeError> {
        let key = (self.booking.member, batch.product.clone(), batch.lot.clone(), site);
        let lacking = stock.packs() * stock.contents.size() - stock.units;
        if let Some(size) = stock.contents.per_pack.filter(|_| lacking > 0) {
            own::fix_pack_size(self.tx, &batch.key(self.booking.member), size)?;
        }
        OPENED.set(self.tx, &key, (lacking > 0).then_some(&lacking))?;
        BALANCES.set(self.tx, &key, (stock.units > 0).then_some(&stock.packs()))
    }
}

/// Builds the refusal to take `wanted` base units from a location that has fewer.
pub(crate) fn shortage(batch: &Batch, stock: LineStock, wanted: u64) -> Problem {
    let size = stock.contents.size();
    let problem = Problem::new(Code::RequestStockShort).with("lot", batch.lot.as_str()).extra("on_hand", stock.packs());
    let problem = problem.extra("stock", json!(stock.contents.quantity(stock.units)));
    if wanted.is_multiple_of(size) && stock.units.is_multiple_of(size) {
        return problem.with("expected", wanted / size).with("found", stock.packs());
    }
    problem.because("invalid.stock-units").with("expected", wanted).with("found", stock.units)
}

/// Summarizes an entry of the stock journal. A move has two entries, and only its arrival counts.
fn summarize(entry: &JournalEntry) -> Option<ChangeSummary> {
    let units = entry.units.map_or(entry.change, |units| units.change);
    if (entry.kind == EntryKind::Move && units < 0) || entry.details.serial.is_some() {
        return None;
    }
    let packs = if entry.kind == EntryKind::Adjustment || entry.corrects_receipt() {
        entry.change
    } else {
        entry.change.saturating_abs()
    };
    let size = entry.units.map_or(1, |units| signed(units.contents.size()));
    let (packs, amount) = if units % size == 0 { (packs, 0) } else { (0, units.unsigned_abs()) };
    let (product, lot) = (entry.product.clone(), Some(entry.lot.clone()));
    Some(ChangeSummary {
        kind: format!("stock-{}", entry.kind_name()),
        medicines: vec![ChangedMedicine { product, lot, packs, amount, ..ChangedMedicine::default() }],
        ..ChangeSummary::default()
    })
}
