//! Dispensings and their reversals in the journal. The patient's record is written by [`crate::dispensing`].
//!
//! | table | key | value |
//! |---|---|---|
//! | stock-dispensing | member u32 ‖ dispensing id 32 | [`Dispensing`] as JSON |
//! | stock-record-due | member u32 ‖ dispensing id 32 ‖ packs returned u16 | nothing; removed once the record is written |

use super::{
    batch::Batch,
    journal::{self, damaged},
    location, overview,
    scan::NamedBatch,
    transaction::{self, Booking, Transaction},
};
use crate::{
    api::{
        names::{self, product_text},
        problem::Problem,
    },
    bulk::types::{EntryDetails, EntryKind, JournalEntry},
    services::Services,
};
use medproof_basics::{
    alert::Alert,
    code::Code,
    error::NodeError,
    keyring::{from_hex, to_hex},
    rows::{RowChange, RowStore},
};
use medproof_core::{hash::Digest, identity::MemberId};
use medproof_ledger::index::LedgerIndex;
use medproof_rules::{Rule, body::SiteId};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::num::NonZeroU16;

/// The current state of a dispensing. Its ID is the ID of the request that made it.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub(crate) struct Dispensing {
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
pub(crate) fn dispense(
    services: &Services,
    booking: Booking<'_>,
    named: &NamedBatch,
    site: SiteId,
    amount: NonZeroU16,
    link: impl FnOnce() -> Result<(), Problem>,
) -> Result<Dispensing, Problem> {
    let (member, batch, amount) = (booking.member, &named.batch, amount.get());
    transaction::commit(services, booking, EntryKind::Dispense, |transaction| {
        batch.require_usable(services, member, named.printed_expiry)?;
        let has_receipt = batch.was_received(&*services.rows, member)?;
        if !has_receipt && batch.has_serials(&LedgerIndex::new(&services.node.view()))? {
            return Err(Problem::new(Code::RequestSerialNeeded));
        }
        let on_hand = transaction.balance(batch, site)?;
        if on_hand == 0 {
            location::require_known(services, member, site)?;
        }
        link()?;
        let shortfall = amount.saturating_sub(u16::try_from(on_hand).unwrap_or(u16::MAX));
        if shortfall > 0 {
            let details = shortfall_details(&booking.request);
            let entry = transaction.append(EntryKind::Adjustment, batch, site, shortfall.into(), details)?;
            let item = json!({ "product": product_text(&batch.product), "lot": batch.lot.as_str() });
            let details = json!({ "item": item, "site": site.0, "shortfall": shortfall, "entry": entry, "subject": booking.staff });
            let alert = Alert::new("stock", Code::NodeStockShortfall.as_str(), services.node.clock().now(), details)?;
            transaction.extend(alert.for_member(member).changes()?);
        }
        let (id, change) = (booking.request.0, -i64::from(amount));
        let entry = transaction.append(EntryKind::Dispense, batch, site, change, details(&booking.request))?;
        Dispensing { member: member.0, id, entry, amount, shortfall, returned: 0, returned_by: None, is_mistake: false }
            .save(transaction)
    })?;
    Dispensing::read(&*services.rows, member, &booking.request)
}

/// Books the return of `amount` packs, or undoes the rest of a dispensing as a mistake. The packs go to `site`, or else
/// back to where they came from.
pub(crate) fn reverse(
    services: &Services,
    booking: Booking<'_>,
    id: &Digest,
    site: Option<SiteId>,
    amount: Option<NonZeroU16>,
) -> Result<Dispensing, Problem> {
    let kind = if amount.is_some() { EntryKind::PatientReturn } else { EntryKind::Undo };
    transaction::commit(services, booking, kind, |transaction| {
        let dispensing = Dispensing::read(&*services.rows, booking.member, id)?;
        let (entry, batch) = dispensing.entry_and_batch(services)?;
        let outstanding = dispensing.amount - dispensing.returned;
        let packs = amount.map_or(outstanding, NonZeroU16::get);
        if outstanding == 0 || packs > outstanding {
            return Err(Problem::new(if outstanding == 0 { Rule::UndoNothing } else { Rule::QuantityOver }));
        }
        site.map(|site| location::require_known(services, booking.member, site)).transpose()?;
        let site = site.unwrap_or(SiteId(entry.site));
        transaction.append(kind, &batch, site, packs.into(), details(id))?;
        // A mistaken dispensing is no evidence that the missing packs existed, so its adjustment goes too.
        let invented = if amount.is_none() { dispensing.shortfall.min(packs) } else { 0 };
        if invented > 0 {
            transaction.append(EntryKind::Adjustment, &batch, site, -i64::from(invented), shortfall_details(id))?;
        }
        let (returned, returned_by) = (dispensing.returned + packs, Some(booking.request.0));
        Dispensing { returned, returned_by, is_mistake: amount.is_none(), ..dispensing }.save(transaction)
    })?;
    Dispensing::read(&*services.rows, booking.member, id)
}

/// Returns a page of the dispensings from a batch, newest first, and the `before` value for the next page.
pub(crate) fn of_batch(
    rows: &dyn RowStore,
    member: MemberId,
    batch: &Batch,
    before: Option<u64>,
) -> Result<(Vec<Dispensing>, Option<u64>), Problem> {
    let is_dispensing = |entry: &JournalEntry| entry.kind == EntryKind::Dispense;
    let page = overview::page(rows, member, Some(batch), before, overview::DEFAULT_LIMIT, is_dispensing)?;
    let read = |entry: &JournalEntry| -> Result<Dispensing, Problem> {
        let id = entry.details.dispensing.as_deref().and_then(from_hex).ok_or_else(damaged)?;
        Dispensing::read(rows, member, &Digest(id))
    };
    Ok((page.entries.iter().map(read).collect::<Result<_, _>>()?, page.next))
}

/// Lists the dispensings whose patients' records may lag behind the journal.
pub(crate) fn with_record_due(rows: &dyn RowStore) -> Result<Vec<Dispensing>, NodeError> {
    let read = |key: &[u8]| -> Result<Dispensing, NodeError> {
        let (key, _) = key.split_last_chunk::<2>().ok_or_else(damaged)?;
        decode(&rows.get(DISPENSINGS, key)?.ok_or_else(damaged)?)
    };
    rows.from(RECORDS_DUE, &[], usize::MAX)?.iter().map(|(key, _)| read(key)).collect()
}

impl Dispensing {
    /// Returns the dispensing `id`, if `member` made it from stock without serials.
    pub(crate) fn find(rows: &dyn RowStore, member: MemberId, id: &Digest) -> Result<Option<Self>, NodeError> {
        rows.get(DISPENSINGS, &key(member.0, &id.0))?.map(|value| decode(&value)).transpose()
    }

    /// Reads the dispensing's journal entry, and its batch from the ledger.
    pub(crate) fn entry_and_batch(&self, services: &Services) -> Result<(JournalEntry, Batch), Problem> {
        let entry = journal::entry(&*services.rows, MemberId(self.member), self.entry)?;
        let (product, lot) = (names::product(&entry.product)?, names::lot(&entry.lot)?);
        Ok((entry, Batch::find(&LedgerIndex::new(&services.node.view()), &product, &lot)?))
    }

    /// Notes that the patient's record shows this state. A later reversal stays due.
    pub(crate) fn mark_recorded(&self, rows: &dyn RowStore) -> Result<(), NodeError> {
        let (prefix, last) = (key(self.member, &self.id), self.due_key());
        let done = rows.under(RECORDS_DUE, &prefix, &prefix, usize::MAX)?.into_iter().filter(|(key, _)| *key <= last);
        let changes: Vec<_> = done.map(|(key, _)| RowChange { table: RECORDS_DUE, key, value: None }).collect();
        if changes.is_empty() { Ok(()) } else { rows.put(changes) }
    }

    fn read(rows: &dyn RowStore, member: MemberId, id: &Digest) -> Result<Self, Problem> {
        Self::find(rows, member, id)?.ok_or_else(|| Problem::new(Code::NodeUndoUnknown))
    }

    fn save(&self, transaction: &mut Transaction<'_>) -> Result<(), Problem> {
        let value = serde_json::to_vec(self).map_err(|cause| damaged().with_source(cause))?;
        transaction.put(DISPENSINGS, key(self.member, &self.id), value);
        transaction.put(RECORDS_DUE, self.due_key(), Vec::new());
        Ok(())
    }

    fn due_key(&self) -> Vec<u8> {
        [&key(self.member, &self.id)[..], &self.returned.to_be_bytes()].concat()
    }
}

fn details(id: &Digest) -> EntryDetails {
    EntryDetails { dispensing: Some(to_hex(&id.0)), ..EntryDetails::default() }
}

fn shortfall_details(id: &Digest) -> EntryDetails {
    EntryDetails { reason: Some(SHORTFALL_REASON.to_owned()), ..details(id) }
}

fn key(member: u32, id: &[u8; 32]) -> Vec<u8> {
    [&member.to_be_bytes()[..], id].concat()
}

fn decode(value: &[u8]) -> Result<Dispensing, NodeError> {
    serde_json::from_slice(value).map_err(|cause| damaged().with_source(cause))
}

const DISPENSINGS: &str = "stock-dispensing";
const RECORDS_DUE: &str = "stock-record-due";

/// The reason of the adjustment that covers a shortfall.
const SHORTFALL_REASON: &str = "shortfall";
