//! Corrects the batch of a dispensing from counted stock. It keeps its patient, time, price and prescription.
//!
//! Like a pack, it can move into a recalled batch, but never out of a restricted one.

use super::{counted, witnessed};
use crate::{
    domain::{
        medicines::service::{changes, links, own},
        restrictions::{
            notices, spoiled,
            usability::{Restriction, Usability},
        },
        stock::counted::{
            service::{
                Booking,
                batch::Batch,
                checked_text,
                dispensing::Dispensing,
                returned_boxes, reversal,
                writer::{self, JournalWriter},
            },
            types::EntryKind,
        },
    },
    workflows::dispensing::types::{DispensingCorrection, DispensingRecord},
};
use medproof_basics::caller::Caller;
use medproof_core::{hash::Digest, identity::Lot};
use medproof_ledger::node::Node;
use medproof_platform::api::{invalid, names, problem::Problem};
use medproof_records::PatientRecordStore;

/// Moves a dispensing to the right batch, in the books and in the patient's record. Repeating it changes nothing.
pub fn correct(
    node: &Node,
    records: &PatientRecordStore,
    caller: &Caller,
    request: &DispensingCorrection,
) -> Result<DispensingRecord, Problem> {
    let member = caller.member;
    let id = &witnessed::parse_id(&request.dispensing)?;
    let lot = names::lot(request.lot.trim())?;
    let reason = checked_text("reason", Some(&request.reason))?.ok_or_else(|| invalid::missing("reason"))?;
    let booking = Booking { member, staff: &caller.subject, request: Digest::ZERO };
    writer::commit(node, booking, EntryKind::Dispense, |journal| {
        let is_scanned = returned_boxes::box_of(journal.tx, member, id)?.is_some();
        let dispensing = Dispensing::find(journal.tx, member, id)?.filter(|_| !is_scanned);
        let dispensing =
            dispensing.ok_or_else(|| invalid::parameter("dispensing").because("invalid.correction-serial"))?;
        let (entry, wrong) = dispensing.entry_and_batch(node)?;
        if wrong.lot.is_same(&lot) {
            return dispensing
                .corrected_entry
                .map(drop)
                .ok_or_else(|| invalid::value("lot", lot.as_str(), "invalid.same-batch"));
        }
        let right = received_batch(journal, &wrong, &lot)?;
        require_unrestricted(node, journal, &wrong, entry.time_ms)?;
        witnessed::require_countersigner(node, member, (id, ""), true)?;
        changes::note(journal.tx, member, &right.product)?;
        reversal::rebook(node, journal, dispensing, &right, &reason)
    })?;
    let dispensing = Dispensing::read(&node.view(), member, id)?;
    counted::update_record(node, records, &dispensing)?;
    // Quality assurance may correct a batch, but must not see the patient's record.
    counted::response(node, records, &dispensing, None)
}

/// Finds the counted batch `lot` of the same medicine and pack size as `wrong`.
fn received_batch(journal: &JournalWriter<'_>, wrong: &Batch, lot: &Lot) -> Result<Batch, Problem> {
    let JournalWriter { tx, index, booking: Booking { member, .. }, .. } = *journal;
    let size = |batch: &Batch| own::batch_contents(tx, &index, &batch.key(member)).map(|contents| contents.size());
    for product in links::products(&index, member, &wrong.product)? {
        let mut spellings = notices::matching_lots(&index, &product, Some(lot))?;
        spellings.sort_by_key(|spelling| spelling != lot);
        for spelling in spellings {
            let batch = Batch::find(&index, &product, &spelling)?;
            if batch.was_received(tx, member)? && size(&batch)? == size(wrong)? {
                return Ok(batch);
            }
        }
    }
    Err(invalid::value("lot", lot.as_str(), "invalid.correction-batch"))
}

/// Refuses to take a patient off the list of a recall, a hold or a temperature excursion.
fn require_unrestricted(node: &Node, journal: &JournalWriter<'_>, batch: &Batch, time_ms: u64) -> Result<(), Problem> {
    let member = journal.booking.member;
    let usability = Usability::new(node, journal.index, member);
    let restrictions = usability.restrictions(&batch.product, &batch.lot)?;
    if restrictions.iter().any(|it| !matches!(it, Restriction::Expired { .. }))
        || usability.require_no_recalled_box(&batch.product, &batch.lot).is_err()
        || spoiled::has_units(journal.tx, &batch.key(member), time_ms)?
    {
        return Err(invalid::value("dispensing", batch.lot.as_str(), "invalid.correction-restricted")
            .advise("advice.correction-restricted"));
    }
    Ok(())
}
