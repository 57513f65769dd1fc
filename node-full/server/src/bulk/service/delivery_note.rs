//! Keeps a batch from being received twice under one delivery note.
//!
//! | table | key | value |
//! |---|---|---|
//! | stock-delivery-note | member u32 ‖ product ‖ lot ‖ the note's number in upper case, without spaces | nothing |
//!
//! The key leaves out the supplier, the order and the quantity, because people change those when they enter a note
//! again.

use super::{batch::Batch, transaction::Transaction};
use crate::api::problem::Problem;
use medproof_basics::{code::Code, rows::RowStore};
use medproof_core::{
    encoding::WireFormat,
    identity::{Lot, MemberId, ProductCode},
};

/// Fails if `member` has received the batch under this note. `product` must be the canonical code.
pub(crate) fn require_unused_note(
    rows: &dyn RowStore,
    member: MemberId,
    note: &str,
    product: &ProductCode,
    lot: &Lot,
) -> Result<(), Problem> {
    if rows.get(TABLE, &key(member, note, product, lot))?.is_none() {
        return Ok(());
    }
    let problem = Problem::new(Code::RequestReceivedBefore).with("lot", lot.as_str()).with("value", note.trim());
    Err(problem.because("invalid.delivery-note-used").advise("advice.delivery-note-used"))
}

/// Stores, together with the transaction's entries, that the batch was received under this note.
pub(super) fn mark_used(transaction: &mut Transaction<'_>, member: MemberId, note: &str, batch: &Batch) {
    transaction.put(TABLE, key(member, note, &batch.product, &batch.lot), Vec::new());
}

fn key(member: MemberId, note: &str, product: &ProductCode, lot: &Lot) -> Vec<u8> {
    let note = note.split_whitespace().collect::<String>().to_uppercase();
    [&member.0.to_be_bytes()[..], &product.to_wire(), &lot.to_wire(), note.as_bytes()].concat()
}

const TABLE: &str = "stock-delivery-note";
