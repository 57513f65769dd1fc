//! The change feed: a record of each block's index changes. The record is written with the block and kept until it has
//! been copied to PostgreSQL.
//!
//! ```text
//! key   = height u64
//! value = for each row: table ‖ key ‖ value ‖ leaf, each length-prefixed ‖ has a value u8 ‖ replaces a row u8
//! ```

use super::columns::{TABLES, leaf_path};
use crate::index::decoded;
use medproof_basics::error::Result;
use medproof_core::{
    encoding::{DecodeError, Reader},
    header::Height,
};
use medproof_store::{RowRange, RowWrite, StagedChanges, Store, StoreView, field, put_field};

/// A change to one index row.
pub(super) struct IndexRowChange<'a> {
    pub(super) table: &'a [u8],
    pub(super) key: &'a [u8],
    pub(super) value: Option<&'a [u8]>,
    /// The value of the ledger leaf that the row describes, as of the end of the block. Empty if there is no such leaf.
    pub(super) leaf: &'a [u8],
    pub(super) replaces: bool,
}

/// Builds the feed row for the block that applies `staged` and `rows` to `view`.
pub(crate) fn row(view: &StoreView, height: Height, staged: &StagedChanges, rows: &[RowWrite]) -> Result<RowWrite> {
    let mut feed = Vec::new();
    for RowWrite { table, key, value } in rows.iter().filter(|row| TABLES.contains(&row.table)) {
        let replaces = view.row(table, key)?.is_some();
        if value.is_none() && !replaces {
            continue;
        }
        let leaf = match leaf_path(view, table, key)? {
            Some(path) => staged.change(&path).map_or_else(|| view.leaf(&path), |leaf| Ok(leaf.map(<[u8]>::to_vec)))?,
            None => None,
        };
        for bytes in [table.as_bytes(), key, value.as_deref().unwrap_or_default(), &leaf.unwrap_or_default()] {
            put_field(&mut feed, bytes);
        }
        feed.extend([value.is_some(), replaces].map(u8::from));
    }
    Ok(RowWrite { table: TABLE, key: height.0.to_be_bytes().to_vec(), value: Some(feed) })
}

/// Returns a block's feed record, or `None` if the node never stored it or has pruned it.
pub(super) fn load(view: &StoreView, height: Height) -> Result<Option<Vec<u8>>> {
    if view.block_entries(height)?.is_some_and(|entries| entries.is_empty()) {
        return Ok(Some(Vec::new()));
    }
    Ok(view.row(TABLE, &height.0.to_be_bytes())?)
}

pub(super) fn changes(feed: &[u8]) -> Result<Vec<IndexRowChange<'_>>> {
    let (mut reader, mut changes) = (Reader::new(feed), Vec::new());
    while !reader.rest().is_empty() {
        changes.push(decoded(TABLE, change(&mut reader))?);
    }
    Ok(changes)
}

/// Removes the feed records of all blocks up to and including `last`.
pub(super) fn prune(store: &Store, last: Height) -> Result {
    let Some((first, _)) = store.view().rows(TABLE, &RowRange::prefix(&[], 1))?.pop() else { return Ok(()) };
    let heights = decoded(TABLE, Reader::new(&first).u64())?..=last.0;
    let rows: Vec<RowWrite> =
        heights.map(|height| RowWrite { table: TABLE, key: height.to_be_bytes().to_vec(), value: None }).collect();
    store.put_rows(&rows)?;
    Ok(())
}

fn change<'a>(reader: &mut Reader<'a>) -> std::result::Result<IndexRowChange<'a>, DecodeError> {
    let (table, key, value, leaf) = (field(reader)?, field(reader)?, field(reader)?, field(reader)?);
    Ok(IndexRowChange { table, key, value: reader.flag()?.then_some(value), leaf, replaces: reader.flag()? })
}

pub(crate) const TABLE: &str = "postgres-feed";
