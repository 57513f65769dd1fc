//! Reverses a write-off of counted stock or its return to the supplier, or corrects the quantity.

use crate::domain::{
    controlled,
    restrictions::{stock_holds::StoredHold, types::HoldReason},
    stock::counted::{
        service::{
            Booking,
            batch::{Amount, Batch},
            checked_text,
            corrections::{Correction, Moment},
            journal::{self, Head},
            location,
            writer::{self, JournalWriter},
        },
        types::{EntryDetails, JournalEntry},
    },
    trade::service::orders::receipts::Purchase,
};
use medproof_ledger::{index::LedgerIndex, local_changes::LocalChange, node::Node};
use medproof_platform::api::{invalid, names, problem::Problem};
use medproof_rules::body::SiteId;
use schemars::JsonSchema;
use serde::Deserialize;

/// A request to reverse a write-off or a return to the supplier.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct EntryReversal {
    /// The number of its entry in the stock journal.
    entry: u64,
    /// The packs that really left, if only the quantity was wrong.
    quantity: Option<u64>,
    /// The further base units that really left.
    loose_units: Option<u32>,
    /// The reason.
    reason: String,
}

/// Books the difference from the right quantity, and returns the new entries.
pub fn reverse(node: &Node, booking: Booking<'_>, request: &EntryReversal) -> Result<Vec<JournalEntry>, Problem> {
    let member = booking.member;
    let reason = checked_text("reason", Some(&request.reason))?.ok_or_else(|| invalid::missing("reason"))?;
    let refusal = || invalid::value("entry", &request.entry.to_string(), "invalid.entry-reversal");
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let exists = (1..=Head::read(&view, member)?.count).contains(&request.entry);
    let entry = exists.then(|| journal::entry(&view, member, request.entry)).transpose()?;
    let entry = entry.filter(JournalEntry::is_removal).ok_or_else(refusal)?;
    let batch = Batch::find(&index, &names::product(&entry.product)?, &names::lot(&entry.lot)?)?;
    let site = SiteId(entry.site);
    controlled::require_countersigner(&index, member, [&batch.product])?;
    let purchase = entry.details.order.as_ref().map(|order| Purchase::find(node, member, order)).transpose()?;
    let entries = writer::commit(node, booking, entry.kind, |journal| {
        location::require_known(node, journal.tx, member, site)?;
        let contents = journal.stock(&batch, site)?.contents;
        let root = Correction::root(journal.tx, member, entry.number)?;
        let booked = -journal.net_units((&batch, site), root, Some(entry.kind))?;
        let right = match (request.quantity.unwrap_or(0), request.loose_units.unwrap_or(0)) {
            (0, 0) => 0,
            (packs, loose) => Amount { packs, loose: loose.into() }.units(contents)?,
        };
        if booked <= 0 || booked == right {
            return Err(refusal());
        }
        book(journal, (&batch, &entry, root), [booked, right], reason)?;
        let Some(purchase) = &purchase else { return Ok(()) };
        let [before, after] = [booked, right].map(|units| units.unsigned_abs() / contents.size());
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
    let details = EntryDetails { reason: Some(format!("#{} {reason}", entry.number)), ..entry.details.clone() };
    journal.correct_quantity(entry.kind, (batch, site), (root, time_ms), (booked - right, right > 0), details)?;
    journal.forget_returned(root)?;
    let is_counted = journal.count_after(batch, site, root)?.is_some();
    // Staff may enter it again as happening now, although that count has seen it.
    if right == 0 && is_counted {
        journal.request_recount(batch, site)?;
    }
    let after = journal.stock(batch, site)?.units;
    let restored =
        if is_counted { after.min((booked - right).max(0).unsigned_abs()) } else { after.saturating_sub(before) };
    if restored > 0 {
        let hold = StoredHold { note: Some(reason), ..journal.new_hold(HoldReason::Inspection)? };
        journal.hold(batch, site, restored, hold)?;
        journal.reopen_mixes(batch, site, time_ms)?;
    }
    Ok(())
}
