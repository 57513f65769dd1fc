//! An index from block hashes to heights.

use medproof_basics::{
    db::{Table, Transaction},
    error::Result,
};
use medproof_core::{hash::Digest, header::Height};
use medproof_ledger::{chain::tip, index::LedgerIndex, node::Node};
use medproof_platform::projection::{Cursor, Projected, Projection};

/// The projection of the chain's headers. Its positions are heights.
pub struct BlockHashes;

impl Projection for BlockHashes {
    fn cursor(&self) -> Cursor {
        Cursor::new(HEIGHTS.name(), HEIGHTS.name())
    }

    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>> {
        Ok((first..=tip(index.view())?.height().0).take(limit).collect())
    }

    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, height: u64) -> Result {
        let header = index.view().header(Height(height))?;
        header.map_or(Ok(()), |header| HEIGHTS.insert(tx, &header.hash(), &Height(height)))
    }
}

/// Returns the height of the block with this hash.
pub(super) fn find(node: &Node, hash: &Digest) -> Result<Option<Height>> {
    let projected = Projected::read(node, &[&BlockHashes])?;
    let Some(height) = HEIGHTS.get(&projected, hash)? else { return Ok(None) };
    let header = projected.index().view().header(height)?;
    Ok(header.filter(|header| header.hash() == *hash).map(|_| height))
}

/// Heights by header hash. The table also holds the cursor, under the empty key.
const HEIGHTS: Table<Digest, Height> = Table::new("block-hash");
