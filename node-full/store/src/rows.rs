//! Rows of the caller's own tables: indexes, documents, jobs.

use crate::{
    error::StoreError,
    record::RecordId,
    sealed::DamageTracker,
    tables::{BytesTable, row_table},
};
use redb::WriteTransaction;
use std::ops::Bound;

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

/// Writes rows, one table after another.
pub(crate) fn write(txn: &WriteTransaction, rows: &[RowWrite], health: &DamageTracker) -> Result<(), StoreError> {
    let mut sorted: Vec<&RowWrite> = rows.iter().collect();
    sorted.sort_by(|a, b| (a.table, &a.key).cmp(&(b.table, &b.key)));
    for group in sorted.chunk_by(|a, b| a.table == b.table) {
        let Some(first) = group.first() else { continue };
        let record = |key: &[u8]| RecordId::Row { table: first.table.into(), key: key.to_vec() };
        let name = row_table(first.table);
        let mut table = txn.open_table(BytesTable::new(&name)).map_err(|e| health.to_error(e, record(&first.key)))?;
        for row in group {
            let done = match &row.value {
                Some(value) => table.insert(&row.key[..], &value[..]).map(drop),
                None => table.remove(&row.key[..]).map(drop),
            };
            done.map_err(|e| health.to_error(e, record(&row.key)))?;
        }
    }
    Ok(())
}
