//! Corrects the batch of a dispensing from counted stock. It keeps its patient, time, price and prescription.
//!
//! Only quality assurance moves it out of a restricted batch, whose list then keeps the patient as possibly affected.

use super::{batch_correction, counted, sync, witnessed};
use crate::{
    domain::{
        medicines::service::{changes, links, own},
        restrictions::{boxes, mixed, notices, spoiled, usability::Usability},
        stock::counted::{
            service::{
                Booking,
                batch::Batch,
                checked_text,
                corrections::Moment,
                dispensing::Dispensing,
                returned_boxes, reversal,
                writer::{self, JournalWriter},
            },
            types::EntryKind,
        },
    },
    workflows::dispensing::types::{DispensingCorrection, DispensingRecord},
};
use medproof_basics::caller::{Caller, StaffRole};
use medproof_core::{hash::Digest, identity::Lot};
use medproof_ledger::{
    index::LedgerIndex,
    items::{self, CanonicalItem},
    node::Node,
};
use medproof_platform::{
    api::{invalid, names, problem::Problem},
    history,
};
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
    if Dispensing::find(&node.view(), member, id)?.is_none() {
        return correct_pack(node, records, caller, (id, &lot));
    }
    let booking = Booking { member, staff: &caller.subject, request: Digest::ZERO };
    writer::commit(node, booking, EntryKind::Dispense, |journal| {
        let is_scanned = returned_boxes::box_of(journal.tx, member, id)?.is_some();
        let dispensing = Dispensing::find(journal.tx, member, id)?.filter(|_| !is_scanned);
        let mut dispensing =
            dispensing.ok_or_else(|| invalid::parameter("dispensing").because("invalid.correction-serial"))?;
        let (entry, wrong) = dispensing.entry_and_batch(node)?;
        if wrong.lot.is_same(&lot) {
            return dispensing
                .corrected_entry
                .map(drop)
                .ok_or_else(|| invalid::value("lot", lot.as_str(), "invalid.same-batch"));
        }
        let right = received_batch(journal, &wrong, &lot)?;
        if Usability::new(node, journal.index, member).is_restricted(&wrong.product, &wrong.lot)?
            || spoiled::has_units(journal.tx, &wrong.key(member), Moment::time_of(journal.tx, member, &entry)?)?
        {
            require_quality_staff(caller, &wrong.lot)?;
            dispensing.possible_lots.insert(wrong.lot.as_str().to_owned());
        }
        witnessed::require_countersigner(node, member, (id, ""), true)?;
        changes::note(journal.tx, member, &right.product)?;
        if let Some(pack) = returned_boxes::scanned_box(journal.tx, member, id)? {
            boxes::remember(journal.tx, member, &pack, &right.lot)?;
        }
        reversal::rebook(node, journal, dispensing, &right, &reason)
    })?;
    let dispensing = Dispensing::read(&node.view(), member, id)?;
    counted::update_record(node, records, &dispensing)?;
    // Later patients may have got its returned units.
    counted::catch_up(node, records)?;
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

/// Refuses a change to a restricted batch by anybody but quality assurance.
pub(crate) fn require_quality_staff(caller: &Caller, lot: &Lot) -> Result<(), Problem> {
    if caller.staff.contains(&StaffRole::Qa) {
        return Ok(());
    }
    Err(invalid::value("lot", lot.as_str(), "invalid.correction-restricted"))
}

/// Corrects the records and the counted stock of a pack that cannot leave its restricted batch on the ledger.
/// A box from mixed stock loses the recall of any other batch.
fn correct_pack(
    node: &Node,
    records: &PatientRecordStore,
    caller: &Caller,
    (id, lot): (&Digest, &Lot),
) -> Result<DispensingRecord, Problem> {
    let refusal = || invalid::parameter("dispensing").because("invalid.correction-serial");
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let event = index.find_by_request(caller.member, id)?.ok_or_else(refusal)?;
    let items = items::affected_by(&history::act_at(&index, event)?);
    let [CanonicalItem::Pack(pack)] = items.as_slice() else { return Err(refusal()) };
    let wrong = index.lot_of(pack)?.ok_or_else(refusal)?.lot;
    let usability = Usability::new(node, index, caller.member);
    let is_mixed = usability.mixed_boxes(&pack.product)?.iter().any(|(other, _)| other == pack);
    if own::batch_recorder(&index, &pack.product, &wrong)?.is_none()
        || (!is_mixed && usability.restrictions(&pack.product, &wrong)?.is_empty())
    {
        return Err(refusal());
    }
    require_quality_staff(caller, &wrong)?;
    witnessed::require_countersigner(node, caller.member, (id, &medproof_lists::printed_code(pack)), true)?;
    let right = batch_correction::known_batch(&index, caller.member, &pack.product, lot)?;
    let (right, expiry) = right.ok_or_else(|| invalid::value("lot", lot.as_str(), "invalid.correction-batch"))?;
    sync::revise_records(node, records, caller, pack, (&wrong, Some((&right, expiry))))?;
    let booking = Booking { member: caller.member, staff: &caller.subject, request: Digest::ZERO };
    writer::commit(node, booking, EntryKind::Receipt, |journal| {
        changes::note(journal.tx, caller.member, &pack.product)?;
        mixed::settle_box(journal.tx, &index, (caller.member, pack), &right)?;
        batch_correction::rebook(journal, pack, &right)
    })?;
    Ok(DispensingRecord { record: None, record_type: None, ..super::completed(node, records, pack, id)? })
}
