//! Dispensings in the journal. The dispensing workflow writes the patient's record.

use super::{
    batch::{Amount, Batch, LineStock, signed},
    corrections::{Correction, Moment},
    journal, location, overview,
    scan::NamedBatch,
    totals, writer,
    writer::{Booking, JournalWriter},
};
use crate::domain::medicines::service::own;
use crate::domain::{
    medicines::types::quantity::PackContents,
    restrictions::{mixed, stock_holds, usability::Purpose},
    stock::{
        counted::types::{EntryDetails, EntryKind, JournalEntry},
        late::LateEntry,
    },
};
use medproof_basics::{
    alert::Alert,
    code::Code,
    db::{Compressed, Database, Json, Readable, Table, Transaction},
    error::NodeError,
    keyring::{from_hex, to_hex},
};
use medproof_core::{
    hash::Digest,
    identity::{Lot, MemberId},
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, names, names::product_text, problem::Problem};
use medproof_records::DispensingKey;
use medproof_rules::{Rule, body::SiteId};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::BTreeSet;

/// The current state of a dispensing. Its ID is the ID of the request that made it.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
pub struct Dispensing {
    pub(crate) member: u32,
    pub(crate) id: [u8; 32],
    /// The number of its journal entry.
    pub(crate) entry: u64,
    /// The number of the entry that took it from the right batch, if its batch was corrected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) corrected_entry: Option<u64>,
    /// The number of packs or, if `is_in_units`, of base units. `shortfall` and `returned` count the same way.
    pub(crate) amount: u16,
    #[serde(default)]
    pub(crate) is_in_units: bool,
    /// The amount that the books lacked.
    pub(crate) shortfall: u16,
    /// The base units of `shortfall` that the books did have: in an opened pack, or by a corrected receipt.
    #[serde(default)]
    pub(super) opened_units: u64,
    pub(crate) returned: u16,
    /// The ID of the request that made the newest reversal.
    pub(crate) returned_by: Option<[u8; 32]>,
    /// Whether it was undone as a mistake.
    pub(crate) is_mistake: bool,
    /// Whether staff asked for whole packs, although `amount` counts base units.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_whole: bool,
    /// The other batch numbers that the patient may have got.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) possible_lots: BTreeSet<String>,
}

/// A request to dispense from counted stock.
#[derive(Clone, Copy)]
pub(crate) struct Demand<'a> {
    pub(crate) named: &'a NamedBatch,
    pub(crate) site: SiteId,
    /// Either packs or loose units.
    pub(crate) amount: Amount,
    /// Whether to book what the location lacks as an adjustment, and raise an alert, instead of refusing.
    pub(crate) allows_shortfall: bool,
    /// Whether staff asked for whole packs.
    pub(crate) is_whole: bool,
    /// Set for a past fact, which no restriction refuses.
    pub(crate) late: Option<&'a LateEntry>,
}

/// The way in which units come back from a patient.
#[derive(Clone, Copy)]
pub(crate) enum Reversal {
    /// The rest of the dispensing was a mistake.
    Mistake,
    /// The patient returns this amount to the usable stock.
    Restock(Amount),
    /// The patient returns this amount, or the rest, and it goes on hold.
    OnHold(Option<Amount>),
}

/// Books a dispensing. `link` runs after all checks and before anything is booked.
pub(crate) fn dispense(
    node: &Node,
    booking: Booking<'_>,
    demand: Demand<'_>,
    link: impl FnOnce() -> Result<(), Problem>,
) -> Result<Dispensing, Problem> {
    let (member, batch, site) = (booking.member, &demand.named.batch, demand.site);
    let is_in_units = demand.amount.loose > 0;
    let amount = u16::try_from(demand.amount.packs + demand.amount.loose).map_err(|_| too_large())?;
    let view = node.view();
    if writer::booked_under(&view, member, &booking.request, EntryKind::Dispense)?.is_empty() {
        check_dispensable(node, &view, member, demand)?;
        link()?;
    }
    writer::commit(node, booking, EntryKind::Dispense, |writer| {
        let (stock, units) = check_dispensable(node, writer.tx, member, demand)?;
        if let Some(size) = stock.contents.per_pack.filter(|_| is_in_units && !demand.is_whole) {
            own::fix_pack_size(writer.tx, &batch.key(member), size)?;
        }
        let id = &booking.request;
        let (entry, lacking) = if let Some(late) = demand.late {
            writer.book_late(late, |writer, first| {
                book_past(writer, (batch, site), (id, first), units.unsigned_abs(), details(id))
            })?
        } else {
            let lacking = units.unsigned_abs().saturating_sub(stock.units);
            book_shortfall(writer, (batch, site), id, lacking)?;
            (writer.append(EntryKind::Dispense, batch, site, -units, details(id))?, lacking)
        };
        let mut dispensing = Dispensing {
            member: member.0,
            id: id.0,
            entry,
            amount,
            is_in_units,
            is_whole: demand.is_whole,
            ..Dispensing::default()
        };
        dispensing.set_shortfall(lacking, stock.contents);
        dispensing.save(writer.tx)
    })?;
    Dispensing::read(&node.view(), member, &booking.request)
}

/// Takes the units of the dispensing `id`, which left at the moment of the entry `original`. Returns the number of the
/// new entry, and the units that the books lacked.
pub(super) fn book_past(
    writer: &mut JournalWriter<'_>,
    (batch, site): (&Batch, SiteId),
    (id, original): (&Digest, u64),
    units: u64,
    details: EntryDetails,
) -> Result<(u64, u64), Problem> {
    writer.retrace_dose(batch, site)?;
    let is_counted = writer.count_after(batch, site, original)?.is_some();
    let lacking = if is_counted { 0 } else { units.saturating_sub(writer.stock(batch, site)?.units) };
    let mut entry = 0;
    writer.correct(
        (batch, site),
        Correction { original, change: -signed(units - lacking), is_amendment: true },
        |writer| {
            book_shortfall(writer, (batch, site), id, lacking)?;
            entry = writer.append_past(EntryKind::Dispense, (batch, site), -signed(units), details)?;
            Ok(())
        },
    )?;
    Ok((entry, lacking))
}

/// Books the late dispensing of units that the books have in a pack with a serial, or have written off from it. An
/// adjustment supplies them, and cancels that write-off.
pub(crate) fn dispense_from_pack(
    writer: &mut JournalWriter<'_>,
    (batch, site): (&Batch, SiteId),
    amount: u16,
    late: &LateEntry,
) -> Result<(), Problem> {
    let Booking { member, request: id, .. } = writer.booking;
    let entry = writer.book_late(late, |writer, original| {
        writer.correct((batch, site), Correction { original, change: 0, is_amendment: true }, |writer| {
            writer.append(EntryKind::Adjustment, batch, site, amount.into(), EntryDetails::default())?;
            writer.append(EntryKind::Dispense, batch, site, -i64::from(amount), details(&id)).map(drop)
        })?;
        Ok(writer.last_number())
    })?;
    let new = Dispensing { member: member.0, id: id.0, entry, amount, ..Dispensing::default() };
    Dispensing { is_in_units: true, shortfall: amount, ..new }.save(writer.tx)
}

/// Adds the base units that the books lack for the dispensing `id`, and raises an alert.
fn book_shortfall(
    writer: &mut JournalWriter<'_>,
    (batch, site): (&Batch, SiteId),
    id: &Digest,
    lacking: u64,
) -> Result<(), Problem> {
    if lacking == 0 {
        return Ok(());
    }
    let contents = writer.stock(batch, site)?.contents;
    let entry = writer.append(EntryKind::Adjustment, batch, site, signed(lacking), shortfall_details(id))?;
    let details = json!({
        "item": { "product": product_text(&batch.product), "lot": batch.lot.as_str() },
        "site": site.0,
        "shortfall": lacking.div_ceil(contents.size()),
        "quantity": contents.quantity(lacking),
        "entry": entry,
        "subject": writer.booking.staff,
    });
    let alert = Alert::new("stock", Code::NodeStockShortfall.as_str(), writer.now, details)?;
    alert.for_member(writer.booking.member).save(writer.tx)?;
    Ok(())
}

/// Checks that the demand may be met, and returns the stock at its location and its number of base units.
fn check_dispensable(
    node: &Node,
    rows: &impl Readable,
    member: MemberId,
    demand: Demand<'_>,
) -> Result<(LineStock, i64), Problem> {
    let (batch, view) = (&demand.named.batch, node.view());
    let index = LedgerIndex::new(&view);
    if demand.late.is_none() {
        batch.require_usable(node, member, Purpose::HandOut, demand.named.printed_expiry)?;
    }
    let stock = batch.stock(rows, &index, member, demand.site)?;
    if stock.units == 0 {
        if !batch.was_received(rows, member)? && batch.has_serials(&index)? {
            return Err(Problem::new(Code::RequestSerialNeeded));
        }
        location::require_known(node, rows, member, demand.site)?;
    }
    let units = demand.amount.units(stock.contents)?;
    if units.unsigned_abs() <= stock.free() {
        return Ok((stock, units));
    }
    require_current_number(rows, member, batch)?;
    if let Some(late) = demand.late {
        let count = Moment::late(late).next_count(rows, &(batch.key(member), demand.site))?;
        if units.unsigned_abs() <= stock.units || count.is_some() {
            return Ok((stock, units));
        }
    } else {
        // Units that the books do not know may be from the part on hold, wherever and under whichever batch that is booked.
        let others = mixed::partners(&index, member, (&batch.product, &batch.lot), mixed::UNSORTED)?;
        for lot in others.into_iter().chain([batch.lot.clone()]) {
            if !stock_holds::on_parts(rows, &(member, batch.product.clone(), lot))?.is_empty() {
                return Err(Problem::new(Code::NodeStockHeld));
            }
        }
    }
    if !demand.allows_shortfall {
        let problem = writer::shortage(batch, stock, units.unsigned_abs());
        return Err(problem.advise("advice.shortfall").extra("is_confirmable", true));
    }
    Ok((stock, units))
}

/// Refuses a batch number that has been corrected as a whole, which old papers still show.
fn require_current_number(rows: &impl Readable, member: MemberId, batch: &Batch) -> Result<(), Problem> {
    let Some((right, position)) = RENUMBERED.get(rows, &batch.key(member))? else { return Ok(()) };
    let newest = journal::BATCH_ENTRIES.under(rows, &batch.key(member)).descending().first()?;
    if newest.is_some_and(|(key, ())| key.3 > position) {
        return Ok(());
    }
    Err(invalid::value("lot", batch.lot.as_str(), "invalid.late-lot").with("lot", right.as_str()))
}

/// Takes up to `units` out of the shortfalls since `receipt`, which had too few. Returns the adjustments to reverse.
pub(super) fn take_shortfalls(
    writer: &JournalWriter<'_>,
    (batch, received_at): (&Batch, SiteId),
    receipt: u64,
    mut units: i64,
) -> Result<Vec<(i64, EntryDetails)>, Problem> {
    let member = writer.booking.member;
    let contents = writer.stock(batch, received_at)?.contents;
    let moment = Moment::of_entry(writer.tx, member, receipt)?;
    let mut taken = Vec::new();
    for entry in totals::of_batch(writer.tx, batch.key(member)) {
        let JournalEntry { number, time_ms, kind, site, details, .. } = entry?;
        let is_relevant = kind == EntryKind::Adjustment && moment.precedes(number, time_ms);
        let Some(id) = details.dispensing.as_deref().and_then(from_hex).filter(|_| is_relevant) else { continue };
        let Some(mut dispensing) = Dispensing::find(writer.tx, member, &Digest(id))? else { continue };
        dispensing.follow_pack_size(writer.tx, contents)?;
        let factor = dispensing.factor(contents);
        let open = u64::from(dispensing.shortfall.saturating_sub(dispensing.returned)) * factor;
        let covered = units.min(signed(open.saturating_sub(dispensing.opened_units)));
        // A shortfall's entry comes right before its dispensing's. Any other is from before a corrected batch.
        if covered <= 0 || dispensing.newest_entry() != number + 1 {
            continue;
        }
        if site != received_at.0 {
            // The units may have gone there without a move.
            writer.request_recount(batch, received_at)?;
        } else {
            dispensing.opened_units += covered.unsigned_abs();
            DISPENSINGS.insert(writer.tx, &(member.0, id), &dispensing)?;
            units -= covered;
            taken.push((covered, details));
        }
    }
    Ok(taken)
}

/// Returns a page of the dispensings from a batch, newest first, and the `before` value for the next page.
pub(crate) fn of_batch(
    rows: &impl Readable,
    member: MemberId,
    batch: &Batch,
    before: Option<u64>,
) -> Result<(Vec<Dispensing>, Option<u64>), Problem> {
    let is_dispensing = |entry: &JournalEntry| entry.kind == EntryKind::Dispense && entry.details.serial.is_none();
    let page = overview::page(rows, member, Some(batch), before, overview::DEFAULT_LIMIT, is_dispensing)?;
    let read = |entry: &JournalEntry| -> Result<Option<Dispensing>, Problem> {
        let id = entry.details.dispensing.as_deref().and_then(from_hex).ok_or_else(|| DISPENSINGS.damaged())?;
        Ok(Some(Dispensing::read(rows, member, &Digest(id))?).filter(|it| it.newest_entry() == entry.number))
    };
    Ok((page.entries.iter().map(read).filter_map(Result::transpose).collect::<Result<_, _>>()?, page.next))
}

/// Lists the dispensings whose patients' records may lag behind the journal.
pub(crate) fn with_record_due(rows: &impl Readable) -> Result<Vec<Dispensing>, NodeError> {
    RECORDS_DUE
        .all(rows)
        .keys()
        .map(|key| key.and_then(|(member, id, _)| DISPENSINGS.require(rows, &(member, id))))
        .collect()
}

impl Dispensing {
    /// Returns the dispensing `id`, if `member` made it from stock without serials.
    pub(crate) fn find(rows: &impl Readable, member: MemberId, id: &Digest) -> Result<Option<Self>, NodeError> {
        DISPENSINGS.get(rows, &(member.0, id.0))
    }

    /// Returns the dispensing that an entry belongs to.
    pub(crate) fn of_entry(
        rows: &impl Readable,
        member: MemberId,
        entry: &JournalEntry,
    ) -> Result<Option<Self>, NodeError> {
        entry
            .details
            .dispensing
            .as_deref()
            .and_then(from_hex)
            .map_or(Ok(None), |id| Self::find(rows, member, &Digest(id)))
    }

    /// Reads the dispensing's first journal entry, and its batch after any correction.
    pub(crate) fn entry_and_batch(&self, node: &Node) -> Result<(JournalEntry, Batch), Problem> {
        let view = node.view();
        let read = |number| journal::entry(&view, MemberId(self.member), number);
        let entry = read(self.entry)?;
        let corrected = self.corrected_entry.map(read).transpose()?;
        let JournalEntry { product, lot, .. } = corrected.as_ref().unwrap_or(&entry);
        let batch = Batch::find(&LedgerIndex::new(&view), &names::product(product)?, &names::lot(lot)?)?;
        Ok((entry, batch))
    }

    /// Returns the key of the link to the patient. It keeps the batch that was entered first.
    pub(crate) fn link_key(&self, index: &LedgerIndex<'_>) -> Result<DispensingKey, NodeError> {
        let member = MemberId(self.member);
        let entry = journal::entry(index.view(), member, self.entry)?;
        let batch = names::product(&entry.product).ok().zip(names::lot(&entry.lot).ok());
        let (product, lot) = batch.ok_or_else(|| DISPENSINGS.damaged())?;
        Ok(DispensingKey::new(member, &Digest(self.id), &index.paths().lot(&product, &lot)))
    }

    /// Returns the number of the entry that took it from its present batch.
    pub(crate) fn newest_entry(&self) -> u64 {
        self.corrected_entry.unwrap_or(self.entry)
    }

    /// Notes that the books lacked this many of the base units that have not come back.
    pub(super) fn set_shortfall(&mut self, lacking: u64, contents: PackContents) {
        let factor = self.factor(contents);
        let covered = if lacking > 0 { self.returned } else { 0 };
        self.shortfall = u16::try_from(lacking.div_ceil(factor)).map_or(self.amount, |count| count + covered);
        self.opened_units = lacking.next_multiple_of(factor) - lacking;
    }

    /// Keeps whole packs whole if their size has been corrected since. A batch without loose units needs no conversion.
    pub(crate) fn follow_pack_size(&mut self, rows: &impl Readable, contents: PackContents) -> Result<(), NodeError> {
        let entry = journal::entry(rows, MemberId(self.member), self.newest_entry())?;
        if let Some(booked) = entry.units.filter(|it| it.change != entry.units_at(contents.size())) {
            self.count_in_packs(booked.contents.size());
        }
        Ok(())
    }

    /// Counts the amounts in packs of `size` base units again, if all of them are whole packs.
    pub(super) fn count_in_packs(&mut self, size: u64) {
        let Some(size) = u16::try_from(size).ok().filter(|_| self.is_in_units && self.opened_units == 0) else {
            return;
        };
        let counts = [&mut self.amount, &mut self.returned, &mut self.shortfall];
        if counts.iter().all(|count| count.is_multiple_of(size)) {
            counts.into_iter().for_each(|count| *count /= size);
            self.is_in_units = false;
        }
    }

    /// Returns the base units in one of the things that the amounts count.
    pub(crate) fn factor(&self, contents: PackContents) -> u64 {
        if self.is_in_units { 1 } else { contents.size() }
    }

    /// Counts a reversal as returned. Returns its base units, and the part of them that reverses the shortfall.
    pub(super) fn take_back(&mut self, reversal: Reversal, contents: PackContents) -> Result<(u64, u64), Problem> {
        let factor = self.factor(contents);
        let [amount, returned, shortfall] =
            [self.amount, self.returned, self.shortfall].map(|count| u64::from(count) * factor);
        let units = match reversal {
            Reversal::Restock(wanted) | Reversal::OnHold(Some(wanted)) => wanted.units(contents)?.unsigned_abs(),
            Reversal::Mistake | Reversal::OnHold(None) => amount - returned,
        };
        if returned == amount {
            return Err(Problem::new(Rule::UndoNothing));
        }
        let lacking = shortfall.saturating_sub(self.opened_units);
        self.add_returned(signed(units), contents)?;
        Ok((units, lacking.saturating_sub(returned).min(units)))
    }

    /// Changes the returned amount by a number of base units.
    pub(crate) fn add_returned(&mut self, change: i64, contents: PackContents) -> Result<(), Problem> {
        let factor = self.factor(contents);
        let [amount, returned, shortfall] =
            [self.amount, self.returned, self.shortfall].map(|count| u64::from(count) * factor);
        let returned = returned.checked_add_signed(change).filter(|units| *units <= amount);
        let returned = returned.ok_or_else(|| Problem::new(Rule::QuantityOver))?;
        let count = |units: u64| u16::try_from(units).map_err(|_| too_large());
        if !returned.is_multiple_of(factor) {
            self.amount = count(amount)?;
            self.shortfall = count(shortfall.saturating_sub(std::mem::take(&mut self.opened_units)))?;
            self.is_in_units = true;
        }
        self.returned = count(returned / self.factor(contents))?;
        Ok(())
    }

    /// Notes that the patient's record shows this state. A later reversal or correction stays due.
    pub(crate) fn mark_recorded(&self, db: &Database) -> Result<(), NodeError> {
        db.write(MemberId(self.member), |tx| {
            let newest = DISPENSINGS.require(tx, &(self.member, self.id))?;
            if newest.returned_by != self.returned_by
                || newest.corrected_entry != self.corrected_entry
                || newest.possible_lots != self.possible_lots
            {
                return RECORDS_DUE.insert(tx, &(self.member, self.id, self.returned), &());
            }
            let due = RECORDS_DUE.under(tx, &(self.member, self.id)).keys().collect::<Result<Vec<_>, _>>()?;
            due.iter().try_for_each(|key| RECORDS_DUE.remove(tx, key))
        })
    }

    pub(crate) fn read(rows: &impl Readable, member: MemberId, id: &Digest) -> Result<Self, Problem> {
        Self::find(rows, member, id)?.ok_or_else(|| Problem::new(Code::NodeUndoUnknown))
    }

    pub(crate) fn save(&self, tx: &Transaction<'_>) -> Result<(), Problem> {
        DISPENSINGS.insert(tx, &(self.member, self.id), self)?;
        Ok(RECORDS_DUE.insert(tx, &(self.member, self.id, self.returned), &())?)
    }
}

fn too_large() -> Problem {
    invalid::parameter("quantity").because("invalid.quantity").with("max", u16::MAX)
}

pub(crate) fn details(id: &Digest) -> EntryDetails {
    EntryDetails { dispensing: Some(to_hex(&id.0)), ..EntryDetails::default() }
}

fn shortfall_details(id: &Digest) -> EntryDetails {
    EntryDetails { reason: Some(SHORTFALL_REASON.to_owned()), ..details(id) }
}

/// Dispensings by member and ID.
const DISPENSINGS: Table<(u32, [u8; 32]), Compressed<Json<Dispensing>>> = Table::new("stock-dispensing");

/// The states of dispensings that the patient's record does not show yet. The last part is the returned amount.
const RECORDS_DUE: Table<(u32, [u8; 32], u16), ()> = Table::new("stock-record-due");

/// The right number of each batch that was corrected as a whole, and the journal's length then.
pub(crate) const RENUMBERED: Table<own::BatchKey, (Lot, u64)> = Table::new("stock-renumbered");

/// The reason of the adjustment that covers a shortfall.
pub(crate) const SHORTFALL_REASON: &str = "shortfall";
