//! Keeps a batch from being received twice under one delivery note.
//!
//! The key leaves out the supplier, the order and the quantity, because people change those when they enter a note
//! again.

use super::batch::Batch;
use medproof_basics::{
    code::Code,
    db::{Readable, Table, Transaction},
    error::NodeError,
};
use medproof_core::identity::{Lot, MemberId, ProductCode};
use medproof_platform::api::problem::Problem;

/// Fails if `member` has received the batch under this note. `product` must be the canonical code.
pub(crate) fn require_unused_note(
    rows: &impl Readable,
    member: MemberId,
    note: &str,
    product: &ProductCode,
    lot: &Lot,
) -> Result<(), Problem> {
    if !USED_NOTES.contains(rows, &key(member, note, product, lot))? {
        return Ok(());
    }
    let problem = Problem::new(Code::RequestReceivedBefore).with("lot", lot.as_str()).with("value", note.trim());
    Err(problem.because("invalid.delivery-note-used").advise("advice.delivery-note-used"))
}

/// Stores that the batch was received under this note.
pub(super) fn mark_used(tx: &Transaction<'_>, member: MemberId, note: &str, batch: &Batch) -> Result<(), NodeError> {
    USED_NOTES.insert(tx, &key(member, note, &batch.product, &batch.lot), &())
}

fn key(member: MemberId, note: &str, product: &ProductCode, lot: &Lot) -> (MemberId, ProductCode, Lot, String) {
    (member, product.clone(), lot.clone(), note.split_whitespace().collect::<String>().to_uppercase())
}

const USED_NOTES: Table<(MemberId, ProductCode, Lot, String), ()> = Table::new("stock-delivery-note");
