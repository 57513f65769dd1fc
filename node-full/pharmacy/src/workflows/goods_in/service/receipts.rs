//! Stores goods receipts in the node's own rows.

use crate::workflows::goods_in::types::{GoodsReceipt, GoodsReceiptPage};
use medproof_basics::{
    db::{Json, Readable, Table, Transaction},
    error::Result,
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
    /// The time at which the node completed the receipt by itself, until a request has been answered with it.
    #[serde(default)]
    pub(super) resumed_ms: Option<u64>,
}

/// Returns the newest receipt of a delivery with this content hash.
pub(super) fn find(rows: &impl Readable, member: MemberId, content: &Digest) -> Result<Option<StoredReceipt>> {
    BY_CONTENT.get(rows, &(member, *content))?.map(|key| RECEIPTS.require(rows, &key)).transpose()
}

/// Returns the number for the member's next receipt.
pub(super) fn next_number(rows: &impl Readable, member: MemberId) -> Result<u64> {
    Ok(page(rows, member, None, Some(1))?.receipts.first().map_or(1, |newest| newest.number + 1))
}

/// Adds or replaces a receipt.
pub(super) fn save(tx: &Transaction<'_>, member: MemberId, content: &Digest, stored: &StoredReceipt) -> Result {
    let key = (member, stored.receipt.number);
    BY_CONTENT.insert(tx, &(member, *content), &key)?;
    RECEIPTS.insert(tx, &key, stored)
}

/// Lists the receipts with a number below `before`, newest first.
pub fn page(
    rows: &impl Readable,
    member: MemberId,
    before: Option<u64>,
    limit: Option<usize>,
) -> Result<GoodsReceiptPage> {
    let own = RECEIPTS.under(rows, &member).descending().after(before.map(|number| (member, number)).as_ref());
    let stored = own.limit(limit.unwrap_or(50).clamp(1, MAX_PAGE)).values();
    let receipts = stored.map(|stored| Ok(stored?.receipt)).collect::<Result<Vec<_>>>()?;
    let next = receipts.last().map(|oldest| oldest.number).filter(|number| *number > 1);
    Ok(GoodsReceiptPage { receipts, next })
}

/// Receipts by member and number.
pub(super) const RECEIPTS: Table<(MemberId, u64), Json<StoredReceipt>> = Table::new("goods-receipt");
/// The key of the newest receipt for each member and content hash.
const BY_CONTENT: Table<(MemberId, Digest), (MemberId, u64)> = Table::new("goods-receipt-content");
const MAX_PAGE: usize = 200;
