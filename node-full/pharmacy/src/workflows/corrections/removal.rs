//! Reverses a write-off of counted stock, its return to the supplier or a patient's return, or corrects the quantity.

use crate::domain::{
    controlled,
    restrictions::{
        stock_holds::{StoredHold, box_name},
        types::HoldReason,
    },
    stock::counted::{
        service::{
            Booking,
            batch::{Amount, Batch},
            checked_text,
            corrections::{Correction, Moment},
            journal::{self, Head},
            location, returned_boxes,
            writer::{self, JournalWriter},
        },
        types::{EntryDetails, EntryKind, JournalEntry},
    },
    trade::service::orders::{receipts::Purchase, sale::Sale},
};
use crate::workflows::dispensing::service::return_correction::ReturnCorrection;
use medproof_ledger::{index::LedgerIndex, local_changes::LocalChange, node::Node};
use medproof_platform::{
    api::{invalid, names, problem::Problem},
    submit::call::MemberRequest,
};
use medproof_records::PatientRecordStore;
use medproof_rules::body::SiteId;
use schemars::JsonSchema;
use serde::Deserialize;

/// A request to reverse a write-off or a return.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct EntryReversal {
    /// The number of its entry in the stock journal.
    entry: u64,
    /// The packs that really left or came back, if only the quantity was wrong.
    quantity: Option<u64>,
    /// The further base units.
    loose_units: Option<u32>,
    /// The reason.
    reason: String,
}

/// Books the difference from the right quantity, and returns the new entries.
pub fn reverse(
    node: &Node,
    records: &PatientRecordStore,
    call: MemberRequest<'_>,
    request: &EntryReversal,
) -> Result<Vec<JournalEntry>, Problem> {
    let member = call.caller.member;
    let booking = Booking { member, staff: &call.caller.subject, request: call.id };
    let reason = checked_text("reason", Some(&request.reason))?.ok_or_else(|| invalid::missing("reason"))?;
    let refusal = || invalid::value("entry", &request.entry.to_string(), "invalid.entry-reversal");
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let exists = (1..=Head::read(&view, member)?.count).contains(&request.entry);
    let entry = exists.then(|| journal::entry(&view, member, request.entry)).transpose()?;
    let entry = entry
        .filter(|it| it.is_removal() || it.sale().is_some() || it.kind == EntryKind::PatientReturn)
        .ok_or_else(refusal)?;
    let batch = Batch::find(&index, &names::product(&entry.product)?, &names::lot(&entry.lot)?)?;
    let site = SiteId(entry.site);
    controlled::require_countersigner(&index, member, [&batch.product])?;
    let right = Amount { packs: request.quantity.unwrap_or(0), loose: request.loose_units.unwrap_or(0).into() };
    let right = Some(right).filter(|it| it.packs > 0 || it.loose > 0);
    if entry.kind == EntryKind::PatientReturn {
        return ReturnCorrection { entry: &entry, right, details: details(&entry, &reason) }.book(node, records, call);
    }
    let sale = entry.sale().map(|it| Sale::of_entry(node, it)).transpose()?;
    let order = entry.details.order.as_ref().filter(|_| sale.is_none());
    let purchase = order.map(|order| Purchase::find(node, member, order)).transpose()?;
    let entries = writer::commit(node, booking, entry.kind, |journal| {
        location::require_known(node, journal.tx, member, site)?;
        let contents = journal.stock(&batch, site)?.contents;
        let root = Correction::root(journal.tx, member, entry.number)?;
        let booked = -journal.net_units((&batch, site), root, Some(entry.kind))?;
        let right = right.map_or(Ok(0), |it| it.units(contents))?;
        let sent = |rows| purchase.as_ref().map_or(Ok(None), |it| it.sent_packs(rows, &batch.product, &batch.lot));
        let sent_before = sent(journal.tx)?;
        let held_twice = |rows| match (&sale, &purchase) {
            (Some(sale), _) => sale.held_twice(rows),
            (_, purchase) => purchase.as_ref().map_or(Ok(0), |it| it.held_twice(rows)),
        };
        if entry.sale().is_some_and(|it| it.is_return) {
            journal.correct_return((&batch, None), &entry, right, details(&entry, &reason))?;
        } else if booked <= 0 || booked == right {
            return Err(refusal());
        } else if sale.is_some() && right > booked {
            return Err(invalid::parameter("quantity").because("invalid.shipment-increase"));
        } else {
            let before = held_twice(journal.tx)?;
            book(journal, (&batch, &entry, root), [booked, right], reason)?;
            if held_twice(journal.tx)? > before {
                let cause = if sale.is_some() { "invalid.shipment-received" } else { "invalid.return-received" };
                return Err(invalid::parameter("entry").because(cause));
            }
        }
        if let Some(sale) = &sale {
            let fits =
                right.unsigned_abs().is_multiple_of(contents.size()) || entry.sale().is_some_and(|it| it.is_return);
            return if fits { sale.check_returns(journal.tx) } else { Err(invalid::parameter("loose_units")) };
        }
        let Some(purchase) = &purchase else { return Ok(()) };
        let whole = [booked, right].map(|units| units / contents.size().cast_signed());
        let [before, after] = sent_before.zip(sent(journal.tx)?).map_or(whole, Into::into);
        let goods = [(batch.product.clone(), u32::try_from(before.abs_diff(after)).unwrap_or(u32::MAX))];
        if after <= before {
            return purchase.cancel_return(journal.tx, &goods);
        }
        purchase.check_return(journal.tx, &goods)?;
        purchase.book_return(journal.tx, &booking.request, &goods)
    })?;
    node.local_changes().note(member, LocalChange::Orders);
    Ok(entries)
}

/// Changes the removed units. Those that come back go on hold, because somebody once had a reason to remove them.
fn book(
    journal: &mut JournalWriter<'_>,
    (batch, entry, root): (&Batch, &JournalEntry, u64),
    [booked, right]: [i64; 2],
    reason: String,
) -> Result<(), Problem> {
    let site = SiteId(entry.site);
    let before = journal.stock(batch, site)?.units;
    let time_ms = Moment::time_of(journal.tx, journal.booking.member, entry)?;
    let details = details(entry, &reason);
    journal.correct_quantity(entry.kind, (batch, site), (root, time_ms), (booked - right, right > 0), details)?;
    let returned_ms = journal.limit_returned(root, right.unsigned_abs())?;
    let is_counted = journal.count_after(batch, site, root)?.is_some();
    // Staff may enter it again as happening now, although that count has seen it.
    if right == 0 && is_counted {
        journal.request_recount(batch, site)?;
    }
    let after = journal.stock(batch, site)?.units;
    let restored =
        if is_counted { after.min((booked - right).max(0).unsigned_abs()) } else { after.saturating_sub(before) };
    if restored > 0 {
        let hold = StoredHold {
            note: Some(reason),
            returned_box: returned_boxes::REMOVED
                .get(journal.tx, &(journal.booking.member, root))?
                .as_ref()
                .map(box_name),
            time_ms: returned_ms.unwrap_or(journal.now.0),
            ..journal.new_hold(HoldReason::Inspection)?
        };
        journal.hold_restored((batch, site), (root, time_ms), restored, hold.unconfirmed())?;
        journal.reopen_mixes(batch, site, time_ms)?;
    }
    Ok(())
}

fn details(entry: &JournalEntry, reason: &str) -> EntryDetails {
    EntryDetails { reason: Some(format!("#{} {reason}", entry.number)), ..entry.details.clone() }
}
