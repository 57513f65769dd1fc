//! Takes a dispensing back in the journal, or moves it to another batch.

use super::{
    batch::{Batch, signed},
    corrections::{Correction, Moment},
    dispensing::{Dispensing, Reversal, SHORTFALL_REASON, book_past, details},
    location,
    writer::{self, Booking, JournalWriter},
};
use crate::domain::{
    restrictions::{handed_over::WRITE_OFFS_DUE, mixed, spoiled, types::HoldReason},
    stock::counted::types::{EntryDetails, EntryKind, JournalEntry},
    stock::late::LateEntry,
};
use medproof_core::hash::Digest;
use medproof_ledger::node::Node;
use medproof_platform::api::problem::Problem;
use medproof_rules::body::SiteId;

/// Books units back from a dispensing. They go to `site`, or else back to where they came from.
pub(crate) fn reverse(
    node: &Node,
    booking: Booking<'_>,
    id: &Digest,
    site: Option<SiteId>,
    reversal: Reversal,
    late: Option<&LateEntry>,
) -> Result<Dispensing, Problem> {
    let kind = if matches!(reversal, Reversal::Mistake) { EntryKind::Undo } else { EntryKind::PatientReturn };
    writer::commit(node, booking, kind, |writer| {
        let mut dispensing = Dispensing::read(writer.tx, booking.member, id)?;
        let (entry, batch) = dispensing.entry_and_batch(node)?;
        site.map(|site| location::require_known(node, writer.tx, booking.member, site)).transpose()?;
        let site = site.unwrap_or_else(|| origin(node, writer, &entry));
        let contents = writer.stock(&batch, site)?.contents;
        dispensing.follow_pack_size(writer.tx, contents)?;
        let (units, invented) = dispensing.take_back(reversal, contents)?;
        let pack = super::returned_boxes::scanned_box(writer.tx, booking.member, id)?;
        if matches!(reversal, Reversal::OnHold(_)) {
            let given_ms = Moment::time_of(writer.tx, booking.member, &entry)?;
            writer.append_patient_return((&batch, site), (id, pack.as_ref(), given_ms), units, late)?;
            writer.reopen_mixes(&batch, site, given_ms)?;
        } else {
            let restocked = Restocked { batch: &batch, site, original: &entry, units, invented };
            restocked.book(writer, (kind, false), details(id))?;
        }
        let is_mistake = matches!(reversal, Reversal::Mistake);
        if let Some(pack) = pack.filter(|_| is_mistake) {
            WRITE_OFFS_DUE.remove(writer.tx, &(booking.member, pack, *id))?;
        }
        Dispensing { returned_by: Some(booking.request.0), is_mistake, ..dispensing }.save(writer.tx)
    })?;
    Dispensing::read(&node.view(), booking.member, id)
}

/// Gives the units that the patient still has back to the dispensing's batch, and takes them from `right`.
/// Its returned units move too.
pub(crate) fn rebook(
    node: &Node,
    writer: &mut JournalWriter<'_>,
    mut dispensing: Dispensing,
    right: &Batch,
    reason: &str,
) -> Result<(), Problem> {
    let id = &Digest(dispensing.id);
    let (entry, wrong) = dispensing.entry_and_batch(node)?;
    let site = origin(node, writer, &entry);
    let stock = writer.stock(right, site)?;
    dispensing.follow_pack_size(writer.tx, writer.stock(&wrong, site)?.contents)?;
    // A patient who has returned everything is still on recall lists.
    let is_returned = dispensing.returned == dispensing.amount && !dispensing.is_mistake;
    let (units, invented) =
        if is_returned { (0, 0) } else { dispensing.clone().take_back(Reversal::Mistake, stock.contents)? };
    let reason = format!("{} → {} · {reason}", wrong.lot.as_str(), right.lot.as_str());
    let details = EntryDetails { reason: Some(reason.clone()), ..details(id) };
    let restocked = Restocked { batch: &wrong, site, original: &entry, units, invented };
    if units > 0 {
        restocked.book(writer, (EntryKind::Undo, true), details.clone())?;
    }
    writer.shift_estimate([&wrong, right], site, (&entry, units), &reason)?;
    let (number, lacking) = book_past(writer, (right, site), (id, entry.number), units, details)?;
    dispensing.corrected_entry = Some(number);
    let time_ms = Moment::time_of(writer.tx, writer.booking.member, &entry)?;
    let others = mixed::others(&writer.index, writer.booking.member, (&right.product, &right.lot), time_ms)?;
    dispensing.possible_lots.extend(others.iter().map(|lot| lot.as_str().to_owned()));
    if dispensing.returned > 0 {
        let returned = u64::from(dispensing.returned) * dispensing.factor(stock.contents);
        writer.move_returned([&wrong, right], (&entry, returned), &reason)?;
    }
    dispensing.set_shortfall(lacking, stock.contents);
    dispensing.save(writer.tx)
}

/// Returns the location of an entry, or the store if that has been removed.
fn origin(node: &Node, writer: &JournalWriter<'_>, entry: &JournalEntry) -> SiteId {
    let site = SiteId(entry.site);
    if location::require_known(node, writer.tx, writer.booking.member, site).is_ok() {
        site
    } else {
        location::store(node)
    }
}

/// Base units of a dispensing that go back into the stock.
struct Restocked<'a> {
    batch: &'a Batch,
    site: SiteId,
    original: &'a JournalEntry,
    units: u64,
    /// The part of the units that a shortfall added to the books.
    invented: u64,
}

impl Restocked<'_> {
    fn book(
        self,
        writer: &mut JournalWriter<'_>,
        (kind, is_amendment): (EntryKind, bool),
        details: EntryDetails,
    ) -> Result<(), Problem> {
        let Self { batch, site, original, units, invented } = self;
        let book = |writer: &mut JournalWriter<'_>| {
            writer.append(kind, batch, site, signed(units), details.clone())?;
            if invented > 0 {
                // The dispensing was no evidence that the lacking units existed, so its adjustment goes first.
                let details = EntryDetails { reason: Some(SHORTFALL_REASON.to_owned()), ..details };
                writer.append(EntryKind::Adjustment, batch, site, -signed(invented), details)?;
            }
            Ok(())
        };
        let mut added = units - invented;
        if kind == EntryKind::Undo {
            let correction = Correction { original: original.number, change: signed(added), is_amendment };
            added = writer.correct((batch, site), correction, book)?.max(0).unsigned_abs();
            added = writer.repay((batch, site), original, added)?;
        } else {
            book(writer)?;
        }
        let time_ms = Moment::time_of(writer.tx, writer.booking.member, original)?;
        writer.restore_holds(batch, site, added, time_ms)?;
        if added > 0 {
            writer.reopen_mixes(batch, site, time_ms)?;
        }
        if kind == EntryKind::Undo {
            writer.hold_missed((batch, site), (SiteId(original.site), time_ms), added)?;
        } else if added > 0 && spoiled::has_units(writer.tx, &batch.key(writer.booking.member), time_ms)? {
            writer.hold(batch, site, added, writer.new_hold(HoldReason::Temperature)?)?;
        }
        Ok(())
    }
}
