//! Dispensings and their reversals in the journal.  The dispensing workflow writes the patient's record.

use super::{
    batch::{Amount, Batch, LineStock, signed},
    journal, location, overview,
    scan::NamedBatch,
    writer,
    writer::Booking,
};
use crate::domain::{
    medicines::types::quantity::PackContents,
    restrictions::{spoiled, stock_holds, types::HoldReason, usability::Purpose},
    stock::counted::types::{EntryDetails, EntryKind, JournalEntry},
};
use medproof_basics::{
    alert::Alert,
    code::Code,
    db::{Database, Json, Readable, Table, Transaction},
    error::NodeError,
    keyring::{from_hex, to_hex},
};
use medproof_core::{hash::Digest, identity::MemberId};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{invalid, names, names::product_text, problem::Problem};
use medproof_rules::{Rule, body::SiteId};
use serde::{Deserialize, Serialize};
use serde_json::json;

/// The current state of a dispensing. Its ID is the ID of the request that made it.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct Dispensing {
    pub(crate) member: u32,
    pub(crate) id: [u8; 32],
    /// The number of its journal entry.
    pub(crate) entry: u64,
    /// The number of packs or, if `is_in_units`, of base units. `shortfall` and `returned` count the same way.
    pub(crate) amount: u16,
    #[serde(default)]
    pub(crate) is_in_units: bool,
    /// The amount that the books lacked.
    pub(crate) shortfall: u16,
    /// The base units of an opened pack that made up a part of a lacking pack.
    #[serde(default)]
    opened_units: u64,
    pub(crate) returned: u16,
    /// The ID of the request that made the newest reversal.
    pub(crate) returned_by: Option<[u8; 32]>,
    /// Whether it was undone as a mistake.
    pub(crate) is_mistake: bool,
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
        let lacking = units.unsigned_abs().saturating_sub(stock.units);
        let factor = if is_in_units { 1 } else { stock.contents.size() };
        if lacking > 0 {
            let entry = writer.append(
                EntryKind::Adjustment,
                batch,
                site,
                signed(lacking),
                shortfall_details(&booking.request),
            )?;
            let details = json!({
                "item": { "product": product_text(&batch.product), "lot": batch.lot.as_str() },
                "site": site.0,
                "shortfall": lacking.div_ceil(stock.contents.size()),
                "quantity": stock.contents.quantity(lacking),
                "entry": entry,
                "subject": booking.staff,
            });
            Alert::new("stock", Code::NodeStockShortfall.as_str(), writer.now, details)?
                .for_member(member)
                .save(writer.tx)?;
        }
        let dispensing = Dispensing {
            member: member.0,
            id: booking.request.0,
            entry: writer.append(EntryKind::Dispense, batch, site, -units, details(&booking.request))?,
            amount,
            is_in_units,
            shortfall: u16::try_from(lacking.div_ceil(factor)).unwrap_or(amount),
            opened_units: lacking.next_multiple_of(factor) - lacking,
            returned: 0,
            returned_by: None,
            is_mistake: false,
        };
        dispensing.save(writer.tx)
    })?;
    Dispensing::read(&node.view(), member, &booking.request)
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
    batch.require_usable(node, member, Purpose::HandOut, demand.named.printed_expiry)?;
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
    // Units that the books do not know may be from the part on hold, wherever that is booked.
    if !stock_holds::on_parts(rows, &batch.key(member))?.is_empty() {
        return Err(Problem::new(Code::NodeStockHeld));
    }
    if !demand.allows_shortfall {
        let problem = writer::shortage(batch, stock, units.unsigned_abs());
        return Err(problem.advise("advice.shortfall").extra("is_confirmable", true));
    }
    Ok((stock, units))
}

/// Books units back from a dispensing. They go to `site`, or else back to where they came from.
pub(crate) fn reverse(
    node: &Node,
    booking: Booking<'_>,
    id: &Digest,
    site: Option<SiteId>,
    reversal: Reversal,
) -> Result<Dispensing, Problem> {
    let kind = if matches!(reversal, Reversal::Mistake) { EntryKind::Undo } else { EntryKind::PatientReturn };
    writer::commit(node, booking, kind, |writer| {
        let mut dispensing = Dispensing::read(writer.tx, booking.member, id)?;
        let (entry, batch) = dispensing.entry_and_batch(node)?;
        site.map(|site| location::require_known(node, writer.tx, booking.member, site)).transpose()?;
        let origin = SiteId(entry.site);
        let is_origin_open = location::require_known(node, writer.tx, booking.member, origin).is_ok();
        let site = site.unwrap_or_else(|| if is_origin_open { origin } else { location::store(node) });
        let contents = writer.stock(&batch, site)?.contents;
        let (units, invented) = dispensing.take_back(reversal, contents)?;
        writer.append(kind, &batch, site, signed(units), details(id))?;
        if matches!(reversal, Reversal::OnHold(_)) {
            let returned_box =
                super::returned_boxes::box_of(writer.tx, booking.member, id)?.as_ref().map(stock_holds::box_name);
            writer.hold(
                &batch,
                site,
                units,
                stock_holds::StoredHold { returned_box, ..writer.new_hold(HoldReason::PatientReturn)? },
            )?;
        } else {
            if invented > 0 {
                // The dispensing was no evidence that the lacking units existed, so its adjustment goes first.
                writer.append(EntryKind::Adjustment, &batch, site, -signed(invented), shortfall_details(id))?;
            }
            writer.extend_holds(&batch, site, units - invented, entry.time_ms)?;
            if units > invented && spoiled::has_units(writer.tx, &batch.key(booking.member), entry.time_ms)? {
                writer.hold(&batch, site, units - invented, writer.new_hold(HoldReason::Temperature)?)?;
            }
        }
        let is_mistake = matches!(reversal, Reversal::Mistake);
        Dispensing { returned_by: Some(booking.request.0), is_mistake, ..dispensing }.save(writer.tx)
    })?;
    Dispensing::read(&node.view(), booking.member, id)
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
    let read = |entry: &JournalEntry| -> Result<Dispensing, Problem> {
        let id = entry.details.dispensing.as_deref().and_then(from_hex).ok_or_else(|| DISPENSINGS.damaged())?;
        Dispensing::read(rows, member, &Digest(id))
    };
    Ok((page.entries.iter().map(read).collect::<Result<_, _>>()?, page.next))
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

    /// Reads the dispensing's journal entry, and its batch from the ledger.
    pub(crate) fn entry_and_batch(&self, node: &Node) -> Result<(JournalEntry, Batch), Problem> {
        let entry = journal::entry(&node.view(), MemberId(self.member), self.entry)?;
        let (product, lot) = (names::product(&entry.product)?, names::lot(&entry.lot)?);
        Ok((entry, Batch::find(&LedgerIndex::new(&node.view()), &product, &lot)?))
    }

    /// Returns the base units in one of the things that the amounts count.
    pub(crate) fn factor(&self, contents: PackContents) -> u64 {
        if self.is_in_units { 1 } else { contents.size() }
    }

    /// Counts a reversal as returned. Returns its base units, and the part of them that reverses the shortfall.
    fn take_back(&mut self, reversal: Reversal, contents: PackContents) -> Result<(u64, u64), Problem> {
        let factor = self.factor(contents);
        let [amount, returned, shortfall] =
            [self.amount, self.returned, self.shortfall].map(|count| u64::from(count) * factor);
        let units = match reversal {
            Reversal::Restock(wanted) | Reversal::OnHold(Some(wanted)) => wanted.units(contents)?.unsigned_abs(),
            Reversal::Mistake | Reversal::OnHold(None) => amount - returned,
        };
        if returned == amount || returned + units > amount {
            return Err(Problem::new(if returned == amount { Rule::UndoNothing } else { Rule::QuantityOver }));
        }
        let lacking = shortfall.saturating_sub(self.opened_units);
        let count = |units: u64| u16::try_from(units).map_err(|_| too_large());
        if units.is_multiple_of(factor) {
            self.returned += count(units / factor)?;
        } else {
            (self.amount, self.returned, self.shortfall) = (count(amount)?, count(returned + units)?, count(lacking)?);
            (self.is_in_units, self.opened_units) = (true, 0);
        }
        Ok((units, lacking.saturating_sub(returned).min(units)))
    }

    /// Notes that the patient's record shows this state. A later reversal stays due.
    pub(crate) fn mark_recorded(&self, db: &Database) -> Result<(), NodeError> {
        db.write(MemberId(self.member), |tx| {
            let due = RECORDS_DUE.under(tx, &(self.member, self.id)).keys().collect::<Result<Vec<_>, _>>()?;
            due.iter().filter(|key| key.2 <= self.returned).try_for_each(|key| RECORDS_DUE.remove(tx, key))
        })
    }

    fn read(rows: &impl Readable, member: MemberId, id: &Digest) -> Result<Self, Problem> {
        Self::find(rows, member, id)?.ok_or_else(|| Problem::new(Code::NodeUndoUnknown))
    }

    fn save(&self, tx: &Transaction<'_>) -> Result<(), Problem> {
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
const DISPENSINGS: Table<(u32, [u8; 32]), Json<Dispensing>> = Table::new("stock-dispensing");

/// The states of dispensings that the patient's record does not show yet. The last part is the returned amount.
const RECORDS_DUE: Table<(u32, [u8; 32], u16), ()> = Table::new("stock-record-due");

/// The reason of the adjustment that covers a shortfall.
const SHORTFALL_REASON: &str = "shortfall";
