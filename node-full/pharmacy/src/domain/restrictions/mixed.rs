//! Counted batches whose stock may include another batch, because a receipt was booked under the wrong number.
//!
//! Until a count has sorted the two, the other batch's restrictions apply too, and each patient may get either.

use crate::domain::medicines::service::{links, own::BatchKey};
use medproof_basics::{
    db::{Readable, Table, Transaction},
    error::Result,
};
use medproof_core::identity::{Lot, MemberId, ProductCode};
use medproof_ledger::index::LedgerIndex;

/// A member, a product, the wrong batch, and the number of the receipt's first journal entry.
type MixKey = (MemberId, ProductCode, Lot, u64);

/// Lists the other batches that were among the stock of `lot` at `time_ms`.
pub(crate) fn others(
    index: &LedgerIndex<'_>,
    member: MemberId,
    (product, lot): (&ProductCode, &Lot),
    time_ms: u64,
) -> Result<Vec<Lot>> {
    let mut found = Vec::new();
    if MIXES.under(index.view(), &member).first()?.is_none() {
        return Ok(found);
    }
    for code in links::products(index, member, product)? {
        for ((_, _, wrong, _), (right, until_ms)) in of_product(index.view(), member, &code)? {
            found.extend((wrong.is_same(lot) && time_ms <= until_ms && !found.contains(&right)).then_some(right));
        }
    }
    Ok(found)
}

pub(crate) fn of_product(
    rows: &impl Readable,
    member: MemberId,
    product: &ProductCode,
) -> Result<Vec<(MixKey, (Lot, u64))>> {
    MIXES.under(rows, &(member, product.clone())).collect()
}

/// Notes that the batch's stock has been sorted.
pub(crate) fn end(tx: &Transaction<'_>, batch: &BatchKey, time_ms: u64) -> Result {
    for (key, (right, until_ms)) in MIXES.under(tx, batch).collect::<Result<Vec<_>>>()? {
        MIXES.insert(tx, &key, &(right, until_ms.min(time_ms)))?;
    }
    Ok(())
}

/// The end of a mix that has not been sorted.
pub(crate) const UNSORTED: u64 = u64::MAX;
/// The right batch of each receipt, and the time until which its goods were among the wrong one's.
pub(crate) const MIXES: Table<MixKey, (Lot, u64)> = Table::new("stock-mix");
