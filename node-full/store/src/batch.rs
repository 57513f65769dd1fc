//! Changes to several tables that are written atomically.
//!
//! ```text
//! batch = for each run: table name length u32 ‖ table name ‖ run length u32 ‖ run
//! ```

use crate::{
    error::StoreError,
    memtable::{Row, Run},
    transfer::{field, put_field},
};
use medproof_core::encoding::Reader;
use std::{io, sync::Arc};

/// Runs of changed rows with the names of their tables. A later run overrides an earlier one.
#[derive(Default)]
pub(crate) struct Batch {
    runs: Vec<(String, Arc<Run>)>,
    len_bytes: usize,
}

impl Batch {
    /// Adds rows in any order. A `None` value removes the row. Of several rows with one key, the last counts.
    pub(crate) fn add<K: AsRef<[u8]>, V: AsRef<[u8]>>(
        &mut self,
        table: &str,
        rows: impl IntoIterator<Item = (K, Option<V>)>,
    ) -> Result<(), StoreError> {
        let owned = Vec::from_iter(rows);
        let mut rows: Vec<Row<'_>> =
            owned.iter().map(|(key, value)| (key.as_ref(), value.as_ref().map(V::as_ref))).collect();
        let len_bytes: usize = rows.iter().map(|(key, value)| 8 + key.len() + value.map_or(0, <[u8]>::len)).sum();
        if self.len_bytes + len_bytes > MAX_BATCH_BYTES {
            return Err(io::Error::new(io::ErrorKind::InvalidInput, "a write is larger than 1 GiB").into());
        }
        rows.sort_by_key(|(key, _)| *key);
        let last_rows = rows.chunk_by(|one, next| one.0 == next.0).filter_map(|same| same.last().copied());
        if !rows.is_empty() {
            self.push(table, Run::from_sorted(last_rows, len_bytes));
        }
        Ok(())
    }

    /// Adds one row.
    pub(crate) fn put(&mut self, table: &str, key: &[u8], value: &[u8]) -> Result<(), StoreError> {
        self.add(table, [(key, Some(value))])
    }

    /// Appends `other`, unless the result would be too large. Returns true if it was appended.
    pub(crate) fn try_append(&mut self, other: &Self) -> bool {
        let fits = self.runs.is_empty() || self.len_bytes + other.len_bytes <= MAX_BATCH_BYTES;
        if fits {
            self.append(other);
        }
        fits
    }

    /// Appends `other`. The caller bounds the size.
    pub(crate) fn append(&mut self, other: &Self) {
        self.runs.extend_from_slice(&other.runs);
        self.len_bytes += other.len_bytes;
    }

    /// Returns the length of the encoded batch.
    pub(crate) const fn len_bytes(&self) -> usize {
        self.len_bytes
    }

    /// Returns true if the batch changes nothing.
    pub(crate) const fn is_empty(&self) -> bool {
        self.runs.is_empty()
    }

    /// Returns the runs with their table names, oldest first.
    pub(crate) fn runs(&self) -> impl Iterator<Item = (&str, &Arc<Run>)> {
        self.runs.iter().map(|(table, run)| (table.as_str(), run))
    }

    /// Encodes the batch.
    pub(crate) fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(self.len_bytes);
        for (table, run) in self.runs() {
            put_field(&mut bytes, table.as_bytes());
            put_field(&mut bytes, run.as_bytes());
        }
        bytes
    }

    /// Decodes a batch.
    pub(crate) fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (mut reader, mut batch) = (Reader::new(bytes), Self::default());
        while !reader.rest().is_empty() {
            let table = str::from_utf8(field(&mut reader).ok()?).ok()?;
            batch.push(table, Run::from_bytes(field(&mut reader).ok()?)?);
        }
        Some(batch)
    }

    fn push(&mut self, table: &str, run: Run) {
        self.len_bytes += 8 + table.len() + run.as_bytes().len();
        self.runs.push((table.to_owned(), Arc::new(run)));
    }
}

/// Maximum length of a batch. It keeps lengths within 32 bits, and rows within the storage engine's limit.
const MAX_BATCH_BYTES: usize = 1 << 30;

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::*;

    #[test]
    fn a_mutated_batch_is_refused_or_decoded_exactly() {
        let mut batch = Batch::default();
        batch.add("one", [(&b"b"[..], Some(&b"value"[..])), (b"", Some(b"")), (b"a", None)]).unwrap();
        batch.put("two", &[0; 40], &[1; 3]).unwrap();
        let good = batch.to_bytes();
        let cut = (0..=good.len()).map(|len| good.iter().take(len).copied().collect::<Vec<u8>>());
        let flip =
            |bit: usize| good.iter().enumerate().map(move |(at, byte)| byte ^ u8::from(at == bit / 8) << (bit % 8));
        let (mut refused, mut decoded) = (0, 0);
        for bytes in cut.chain((0..8 * good.len()).map(|bit| flip(bit).collect())) {
            let Some(batch) = Batch::from_bytes(&bytes) else {
                refused += 1;
                continue;
            };
            assert_eq!(batch.to_bytes(), bytes);
            decoded += 1;
        }
        assert!(refused > 0 && decoded > 0);
    }
}
