//! Reverses a write-off of counted stock, or its return to the supplier.

use crate::domain::{
    controlled,
    restrictions::{stock_holds::StoredHold, types::HoldReason},
    stock::counted::{
        service::{
            Booking,
            batch::Batch,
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
    /// The reason.
    reason: String,
}

/// Books the goods back, and returns the new entries. They go on hold, because somebody once had a reason to remove them.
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
        let before = journal.stock(&batch, site)?;
        let units = Some(removed_units(journal, &batch, &entry)?).filter(|units| *units > 0).ok_or_else(refusal)?;
        let root = Correction::root(journal.tx, member, entry.number)?;
        let time_ms = Moment::time_of(journal.tx, member, &entry)?;
        let details = EntryDetails { reason: Some(format!("#{} {reason}", entry.number)), ..entry.details.clone() };
        journal.correct_quantity(entry.kind, (&batch, site), (root, time_ms), (units, true), details)?;
        journal.forget_returned(root)?;
        // Staff may enter the right quantity again, which that count has seen too.
        if journal.count_after(&batch, site, root)?.is_some() {
            journal.request_recount(&batch, site)?;
        }
        let added = journal.stock(&batch, site)?.units.saturating_sub(before.units);
        if added > 0 {
            journal.hold(
                &batch,
                site,
                added,
                StoredHold { note: Some(reason), ..journal.new_hold(HoldReason::Inspection)? },
            )?;
            journal.reopen_mixes(&batch, site, time_ms)?;
        }
        let packs = u32::try_from(units.unsigned_abs() / before.contents.size()).unwrap_or(u32::MAX);
        purchase.iter().try_for_each(|it| it.cancel_return(journal.tx, &[(batch.product.clone(), packs)]))
    })?;
    node.local_changes().note(member, LocalChange::Orders);
    Ok(entries)
}

/// Returns the base units that the entry still takes from its batch, after all corrections.
fn removed_units(journal: &JournalWriter<'_>, batch: &Batch, entry: &JournalEntry) -> Result<i64, Problem> {
    let root = |number| Correction::root(journal.tx, journal.booking.member, number);
    let size = journal.stock(batch, SiteId(entry.site))?.contents.size();
    let mut units = 0;
    for other in journal.live_entries(batch)?.iter().filter(|it| it.kind == entry.kind) {
        units -= if root(other.number)? == root(entry.number)? { other.units_at(size) } else { 0 };
    }
    Ok(units)
}
