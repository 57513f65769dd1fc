//! Dispensings and their reversals in the journal.  The dispensing workflow writes the patient's record.

use super::{batch::Batch, journal, location, overview, scan::NamedBatch, writer, writer::Booking};
use crate::domain::stock::counted::types::{EntryDetails, EntryKind, JournalEntry};
use medproof_basics::{
    alert::Alert,
    code::Code,
    db::{Database, Json, Readable, Table, Transaction},
    error::NodeError,
    keyring::{from_hex, to_hex},
};
use medproof_core::{hash::Digest, identity::MemberId};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::api::{names, names::product_text, problem::Problem};
use medproof_rules::{Rule, body::SiteId};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::num::NonZeroU16;

/// The current state of a dispensing. Its ID is the ID of the request that made it.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct Dispensing {
    pub(crate) member: u32,
    pub(crate) id: [u8; 32],
    /// The number of its journal entry.
    pub(crate) entry: u64,
    pub(crate) amount: u16,
    /// The packs that the books lacked.
    pub(crate) shortfall: u16,
    pub(crate) returned: u16,
    /// The ID of the request that made the newest reversal.
    pub(crate) returned_by: Option<[u8; 32]>,
    /// Whether it was undone as a mistake.
    pub(crate) is_mistake: bool,
}

/// Books a dispensing. If the books have too little, first books the difference as an adjustment and raises an alert.
/// `link` runs after all checks and before anything is booked.
pub fn dispense(
    node: &Node,
    booking: Booking<'_>,
    named: &NamedBatch,
    site: SiteId,
    amount: NonZeroU16,
    link: impl FnOnce() -> Result<(), Problem>,
) -> Result<Dispensing, Problem> {
    let (member, batch, amount) = (booking.member, &named.batch, amount.get());
    let view = node.view();
    if writer::booked_under(&view, member, &booking.request, EntryKind::Dispense)?.is_empty() {
        check_dispensable(node, &view, member, named, site)?;
        link()?;
    }
    writer::commit(node, booking, EntryKind::Dispense, |writer| {
        let on_hand = check_dispensable(node, writer.tx, member, named, site)?;
        let shortfall = amount.saturating_sub(u16::try_from(on_hand).unwrap_or(u16::MAX));
        if shortfall > 0 {
            let details = shortfall_details(&booking.request);
            let entry = writer.append(EntryKind::Adjustment, batch, site, shortfall.into(), details)?;
            let item = json!({ "product": product_text(&batch.product), "lot": batch.lot.as_str() });
            let details = json!({ "item": item, "site": site.0, "shortfall": shortfall, "entry": entry, "subject": booking.staff });
            let alert = Alert::new("stock", Code::NodeStockShortfall.as_str(), node.clock().now(), details)?;
            alert.for_member(member).save(writer.tx)?;
        }
        let (id, change) = (booking.request.0, -i64::from(amount));
        let entry = writer.append(EntryKind::Dispense, batch, site, change, details(&booking.request))?;
        Dispensing { member: member.0, id, entry, amount, shortfall, returned: 0, returned_by: None, is_mistake: false }
            .save(writer.tx)
    })?;
    Dispensing::read(&node.view(), member, &booking.request)
}

/// Checks that the batch may be dispensed from `site`, and returns the number of packs there.
fn check_dispensable(
    node: &Node,
    rows: &impl Readable,
    member: MemberId,
    named: &NamedBatch,
    site: SiteId,
) -> Result<u64, Problem> {
    let batch = &named.batch;
    batch.require_usable(node, member, named.printed_expiry)?;
    if !batch.was_received(rows, member)? && batch.has_serials(&LedgerIndex::new(&node.view()))? {
        return Err(Problem::new(Code::RequestSerialNeeded));
    }
    let on_hand = batch.balance(rows, member, site)?;
    if on_hand == 0 {
        location::require_known(node, member, site)?;
    }
    Ok(on_hand)
}

/// Books the return of `amount` packs, or undoes the rest of a dispensing as a mistake. The packs go to `site`, or else
/// back to where they came from.
pub(crate) fn reverse(
    node: &Node,
    booking: Booking<'_>,
    id: &Digest,
    site: Option<SiteId>,
    amount: Option<NonZeroU16>,
) -> Result<Dispensing, Problem> {
    let kind = if amount.is_some() { EntryKind::PatientReturn } else { EntryKind::Undo };
    writer::commit(node, booking, kind, |writer| {
        let dispensing = Dispensing::read(writer.tx, booking.member, id)?;
        let (entry, batch) = dispensing.entry_and_batch(node)?;
        let outstanding = dispensing.amount - dispensing.returned;
        let packs = amount.map_or(outstanding, NonZeroU16::get);
        if outstanding == 0 || packs > outstanding {
            return Err(Problem::new(if outstanding == 0 { Rule::UndoNothing } else { Rule::QuantityOver }));
        }
        site.map(|site| location::require_known(node, booking.member, site)).transpose()?;
        let site = site.unwrap_or(SiteId(entry.site));
        writer.append(kind, &batch, site, packs.into(), details(id))?;
        // A mistaken dispensing is no evidence that the missing packs existed, so its adjustment goes too.
        let invented = if amount.is_none() { dispensing.shortfall.min(packs) } else { 0 };
        if invented > 0 {
            writer.append(EntryKind::Adjustment, &batch, site, -i64::from(invented), shortfall_details(id))?;
        }
        let (returned, returned_by) = (dispensing.returned + packs, Some(booking.request.0));
        Dispensing { returned, returned_by, is_mistake: amount.is_none(), ..dispensing }.save(writer.tx)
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
    let is_dispensing = |entry: &JournalEntry| entry.kind == EntryKind::Dispense;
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

fn details(id: &Digest) -> EntryDetails {
    EntryDetails { dispensing: Some(to_hex(&id.0)), ..EntryDetails::default() }
}

fn shortfall_details(id: &Digest) -> EntryDetails {
    EntryDetails { reason: Some(SHORTFALL_REASON.to_owned()), ..details(id) }
}

/// Dispensings by member and ID.
const DISPENSINGS: Table<(u32, [u8; 32]), Json<Dispensing>> = Table::new("stock-dispensing");

/// The states of dispensings that the patient's record does not show yet. The last part is the number of returned packs.
const RECORDS_DUE: Table<(u32, [u8; 32], u16), ()> = Table::new("stock-record-due");

/// The reason of the adjustment that covers a shortfall.
const SHORTFALL_REASON: &str = "shortfall";
