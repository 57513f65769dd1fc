//! Stores goods receipts in the node's own rows.

use crate::goods_in::types::{GoodsReceipt, GoodsReceiptPage};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    rows::{RowChange, RowStore},
};
use medproof_core::{hash::Digest, identity::MemberId};
use serde::{Deserialize, Serialize};

/// A receipt with the IDs of the requests that worked on it.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub(super) struct StoredReceipt {
    /// The ID of the first request. All events and bookings derive theirs from it.
    pub(super) id: [u8; 32],
    /// The ID of the latest request.
    pub(super) request: [u8; 32],
    pub(super) receipt: GoodsReceipt,
    /// The products and serials of the packs that are recorded for an order, until the receipt is complete.
    #[serde(default)]
    pub(super) ordered_packs: Vec<(String, String)>,
}

/// Returns the newest receipt of a delivery with this content hash.
pub(super) fn find(rows: &dyn RowStore, member: MemberId, content: &Digest) -> Result<Option<StoredReceipt>> {
    let Some(key) = rows.get(BY_CONTENT, &key(member, &content.0))? else { return Ok(None) };
    rows.get(RECEIPTS, &key)?.as_deref().map(decode).transpose()
}

/// Returns the number for the member's next receipt.
pub(super) fn next_number(rows: &dyn RowStore, member: MemberId) -> Result<u64> {
    Ok(page(rows, member, None, Some(1))?.receipts.first().map_or(1, |newest| newest.number + 1))
}

/// Adds or replaces a receipt.
pub(super) fn save(rows: &dyn RowStore, member: MemberId, content: &Digest, stored: &StoredReceipt) -> Result {
    let receipt_key = key(member, &stored.receipt.number.to_be_bytes());
    let value = serde_json::to_vec(stored).map_err(store_error)?;
    rows.put(vec![
        RowChange { table: BY_CONTENT, key: key(member, &content.0), value: Some(receipt_key.clone()) },
        RowChange { table: RECEIPTS, key: receipt_key, value: Some(value) },
    ])
}

/// Lists the receipts with a number below `before`, newest first.
pub(crate) fn page(
    rows: &dyn RowStore,
    member: MemberId,
    before: Option<u64>,
    limit: Option<usize>,
) -> Result<GoodsReceiptPage> {
    let (end, limit) = (key(member, &before.unwrap_or(u64::MAX).to_be_bytes()), limit.unwrap_or(50).clamp(1, MAX_PAGE));
    let own = rows.last(RECEIPTS, Some(&end), limit)?.into_iter().filter(|(at, _)| at.starts_with(&key(member, &[])));
    let receipts = own.map(|(_, value)| Ok(decode(&value)?.receipt)).collect::<Result<Vec<_>>>()?;
    let next = receipts.last().map(|oldest| oldest.number).filter(|number| *number > 1);
    Ok(GoodsReceiptPage { receipts, next })
}

fn key(member: MemberId, rest: &[u8]) -> Vec<u8> {
    [&member.0.to_be_bytes()[..], rest].concat()
}

fn decode(value: &[u8]) -> Result<StoredReceipt> {
    serde_json::from_slice(value).map_err(store_error)
}

fn store_error(cause: serde_json::Error) -> NodeError {
    NodeError::new(Code::NodeStore).caused_by(cause)
}

/// The table of receipts by member and number.
const RECEIPTS: &str = "goods-receipt";
/// The table that maps a member and a delivery's content hash to a key of [`RECEIPTS`].
const BY_CONTENT: &str = "goods-receipt-content";
const MAX_PAGE: usize = 200;
