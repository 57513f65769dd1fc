//! Points receipts and scanned boxes to the entries that replace theirs.

use crate::domain::{
    prices::costs::{AMENDMENTS, Amendment},
    stock::{
        counted::service::{batch::Batch, restatement::Restated, scanned_boxes::BOX_ENTRIES, writer::JournalWriter},
        notes::RECEIPT_OF_ENTRY,
    },
};
use medproof_platform::api::problem::Problem;

/// Links the new entries. `batch` is the one whose entries were cancelled.
pub(super) fn relink(journal: &JournalWriter<'_>, batch: &Batch, restated: &[Restated]) -> Result<(), Problem> {
    let JournalWriter { tx, booking, now, .. } = *journal;
    let member = booking.member;
    for Restated { entry, cancellation, repetition } in restated {
        if let Some(pack) = journal.box_of(entry)? {
            BOX_ENTRIES.insert(tx, &(member, pack), repetition)?;
        }
        let Some(id) = RECEIPT_OF_ENTRY.get(tx, &(member, entry.number))? else { continue };
        [cancellation, repetition]
            .iter()
            .try_for_each(|number| RECEIPT_OF_ENTRY.insert(tx, &(member, **number), &id))?;
        // The report must read back to this receipt. Counting down keeps the key apart from its numbered corrections.
        let key = (member, batch.product.clone(), (now, u64::MAX - cancellation), id, batch.lot.clone());
        AMENDMENTS.insert(tx, &key, &Amendment { received_ms: entry.time_ms, price: None })?;
    }
    Ok(())
}
