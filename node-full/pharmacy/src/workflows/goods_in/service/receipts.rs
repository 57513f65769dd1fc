//! Stores goods receipts in the node's own rows.

use super::{line::Goods, plan::Plan};
use crate::workflows::goods_in::types::{GoodsReceipt, GoodsReceiptPage, ReceiptAction, ReceiptReference};
use medproof_basics::{
    db::{Json, Readable, Table, Transaction},
    error::Result,
};
use medproof_core::{
    hash::Digest,
    identity::{Lot, MemberId, PackId, ProductCode},
};
use serde::{Deserialize, Serialize};

/// A receipt with the IDs of the requests that worked on it.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub(crate) struct StoredReceipt {
    /// The ID of the first request. All events and bookings derive theirs from it.
    pub(crate) id: [u8; 32],
    /// The ID of the latest request.
    pub(super) request: [u8; 32],
    pub(crate) receipt: GoodsReceipt,
    /// The products and serials of the packs that are recorded for an order, until the receipt is complete.
    #[serde(default)]
    pub(super) ordered_packs: Vec<(String, String)>,
    /// The time at which the node completed the receipt by itself, until a request has been answered with it.
    #[serde(default)]
    pub(crate) resumed_ms: Option<u64>,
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
pub(crate) const RECEIPTS: Table<(MemberId, u64), Json<StoredReceipt>> = Table::new("goods-receipt");
/// The key of the newest receipt for each member and content hash.
const BY_CONTENT: Table<(MemberId, Digest), (MemberId, u64)> = Table::new("goods-receipt-content");
const MAX_PAGE: usize = 200;

/// Notes the receipt of a delivery's batches and sample boxes, and of packs that were in stock without one.
pub(super) fn index_goods(tx: &Transaction<'_>, (member, number): (MemberId, u64), plan: &Plan) -> Result {
    plan.own.boxes.keys().try_for_each(|pack| BY_SAMPLE.insert(tx, &(member, pack.clone()), &number))?;
    for line in &plan.lines {
        for (product, lot, _) in &line.contents {
            BY_BATCH.insert(tx, &(member, product.clone(), lot.clone(), number), &())?;
        }
        let Some(pack) = line.goods.as_ref().and_then(Goods::pack) else { continue };
        let key = (member, pack);
        if matches!(line.outcome, Ok(ReceiptAction::InStock)) && !BY_PACK.contains(tx, &key)? {
            BY_PACK.insert(tx, &key, &number)?;
        }
    }
    Ok(())
}

/// Notes the receipt with which packs have arrived.
pub(super) fn index_packs(tx: &Transaction<'_>, (member, number): (MemberId, u64), packs: &[PackId]) -> Result {
    packs.iter().try_for_each(|pack| BY_PACK.insert(tx, &(member, pack.clone()), &number))
}

/// Lists the newest receipts of a batch.
pub(crate) fn of_batch(rows: &impl Readable, batch: &(MemberId, ProductCode, Lot)) -> Result<Vec<ReceiptReference>> {
    BY_BATCH
        .under(rows, batch)
        .descending()
        .limit(MAX_REFERENCES)
        .keys()
        .map(|key| reference(rows, batch.0, key?.3))
        .collect()
}

/// Returns the receipt under which a pack arrived.
pub(crate) fn of_pack(rows: &impl Readable, member: MemberId, pack: &PackId) -> Result<Option<ReceiptReference>> {
    BY_PACK.get(rows, &(member, pack.clone()))?.map(|number| reference(rows, member, number)).transpose()
}

fn reference(rows: &impl Readable, member: MemberId, number: u64) -> Result<ReceiptReference> {
    let GoodsReceipt { time_ms, supplier, delivery_note, order, .. } =
        RECEIPTS.require(rows, &(member, number))?.receipt;
    Ok(ReceiptReference { number, time_ms, supplier, delivery_note, order })
}

pub(crate) const BY_BATCH: Table<(MemberId, ProductCode, Lot, u64), ()> = Table::new("goods-receipt-batch");
pub(crate) const BY_PACK: Table<(MemberId, PackId), u64> = Table::new("goods-receipt-pack");
/// The boxes that were scanned for a counted line.
pub(crate) const BY_SAMPLE: Table<(MemberId, PackId), u64> = Table::new("goods-receipt-sample");
const MAX_REFERENCES: usize = 20;
