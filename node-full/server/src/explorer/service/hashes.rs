//! An index from block hashes to heights, which the node fills in the background.
//!
//! | table | key | value |
//! |---|---|---|
//! | block-hash | header hash 32 | height u64 |
//! | block-hash | empty | number of indexed blocks u64 |

use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    rows::{RowChange, RowStore},
};
use medproof_core::{hash::Digest, header::Height};
use medproof_ledger::chain::tip;
use medproof_store::StoreView;
use std::ops::Range;

/// Returns the height of the block with this hash. Fails while the index is too far behind to rule the block out.
pub(super) fn find(view: &StoreView, rows: &dyn RowStore, hash: &Digest) -> Result<Option<Height>> {
    // Read the range first, so that a block that is indexed meanwhile is found in one of the two places.
    let missing = unindexed(view, rows)?;
    let is_behind = missing.end.saturating_sub(missing.start) > MAX_BATCH;
    let indexed = number(rows, &hash.0)?;
    for height in indexed.into_iter().chain(missing.rev().take(MAX_BATCH as usize)).map(Height) {
        if view.header(height)?.is_some_and(|header| header.hash() == *hash) {
            return Ok(Some(height));
        }
    }
    if is_behind { Err(NodeError::new(Code::NodeBusy)) } else { Ok(None) }
}

/// Indexes the next blocks, once enough of them have accumulated to be worth a write.
pub(crate) fn catch_up(view: &StoreView, rows: &dyn RowStore) -> Result {
    let missing = unindexed(view, rows)?;
    if missing.end < missing.start + MIN_BATCH {
        return Ok(());
    }
    let end = missing.end.min(missing.start + MAX_BATCH);
    let row = |key: &[u8], value: u64| RowChange {
        table: TABLE,
        key: key.to_vec(),
        value: Some(value.to_be_bytes().to_vec()),
    };
    let mut changes = vec![row(&[], end)];
    for height in missing.start..end {
        changes.extend(view.header(Height(height))?.map(|header| row(&header.hash().0, height)));
    }
    rows.put(changes)
}

fn unindexed(view: &StoreView, rows: &dyn RowStore) -> Result<Range<u64>> {
    Ok(number(rows, &[])?.unwrap_or(0)..tip(view)?.height().0 + 1)
}

fn number(rows: &dyn RowStore, key: &[u8]) -> Result<Option<u64>> {
    Ok(rows.get(TABLE, key)?.and_then(|value| value.try_into().ok()).map(u64::from_be_bytes))
}

const TABLE: &str = "block-hash";

const MIN_BATCH: u64 = 32;

/// Maximum number of headers that one call reads.
const MAX_BATCH: u64 = 10_000;
