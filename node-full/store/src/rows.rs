//! Rows of the caller's own tables: indexes, documents, jobs.

use crate::{batch::Batch, error::StoreError, tables::row_table};
use std::{collections::BTreeMap, ops::Bound};

/// A row to write or remove.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "constructed by the caller")]
pub struct RowWrite {
    /// The table's name.
    pub table: &'static str,
    /// The key; rows sort by it.
    pub key: Vec<u8>,
    /// The value, or `None` to remove the row.
    pub value: Option<Vec<u8>>,
}

/// A row's key and value.
pub type KeyValue = (Vec<u8>, Vec<u8>);

/// A range query over a table.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "constructed by the caller")]
pub struct RowRange {
    /// The lowest key.
    pub from: Bound<Vec<u8>>,
    /// The highest key.
    pub to: Bound<Vec<u8>>,
    /// Whether the highest key comes first.
    pub reverse: bool,
    /// Maximum number of rows to read.
    pub limit: usize,
}

impl RowRange {
    /// Builds an ascending range of up to `limit` rows whose keys start with `prefix`.
    pub fn prefix(prefix: &[u8], limit: usize) -> Self {
        let mut end = prefix.to_vec();
        // Compute the exclusive upper bound by incrementing the last byte that is below 0xff.
        while end.pop_if(|last| *last == u8::MAX).is_some() {}
        let to = match end.last_mut() {
            Some(last) => {
                *last += 1;
                Bound::Excluded(end)
            }
            None => Bound::Unbounded,
        };
        Self { from: Bound::Included(prefix.to_vec()), to, reverse: false, limit }
    }

    /// Returns true if the range contains no keys. This check is needed because the storage engine rejects a range that
    /// ends before it starts.
    pub(crate) fn is_empty(&self) -> bool {
        match (&self.from, &self.to) {
            (Bound::Included(from), Bound::Included(to)) => from > to,
            (Bound::Included(from) | Bound::Excluded(from), Bound::Included(to) | Bound::Excluded(to)) => from >= to,
            _ => false,
        }
    }
}

/// Adds rows to a batch.
pub(crate) fn add(batch: &mut Batch, rows: &[RowWrite]) -> Result<(), StoreError> {
    let mut by_table: BTreeMap<&str, Vec<_>> = BTreeMap::new();
    for row in rows {
        by_table.entry(row.table).or_default().push((&row.key, row.value.as_ref()));
    }
    by_table.into_iter().try_for_each(|(table, rows)| batch.add(&row_table(table), rows))
}
