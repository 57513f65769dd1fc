//! Points receipts and scanned boxes to the entries that replace theirs.

use crate::{
    domain::{
        medicines::service::links,
        prices::costs::{AMENDMENTS, Amendment, RECEIPT_OF_ENTRY},
        stock::counted::{
            service::{batch::Batch, restatement::Restated, writer::JournalWriter},
            types::JournalEntry,
        },
    },
    workflows::dispensing::service::counted_box::BOX_ENTRIES,
};
use medproof_core::identity::{PackId, Serial};
use medproof_platform::api::problem::Problem;

/// Links the new entries. `batch` is the one whose entries were cancelled.
pub(super) fn relink(journal: &JournalWriter<'_>, batch: &Batch, restated: &[Restated]) -> Result<(), Problem> {
    let JournalWriter { tx, booking, now, .. } = *journal;
    let member = booking.member;
    for Restated { entry, cancellation, repetition } in restated {
        if let Some(pack) = box_of(journal, batch, entry)? {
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

/// Returns the box that left the counted stock by `entry`, to go on the ledger.
pub(super) fn box_of(
    journal: &JournalWriter<'_>,
    batch: &Batch,
    entry: &JournalEntry,
) -> Result<Option<PackId>, Problem> {
    let Some(Ok(serial)) = entry.details.serial.as_deref().map(Serial::new) else { return Ok(None) };
    for product in links::products(&journal.index, journal.booking.member, &batch.product)? {
        let key = (journal.booking.member, PackId { product, serial: serial.clone() });
        if BOX_ENTRIES.get(journal.tx, &key)? == Some(entry.number) {
            return Ok(Some(key.1));
        }
    }
    Ok(None)
}
