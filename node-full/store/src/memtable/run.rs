//! An immutable sorted list of changed rows of one table. It has the same bytes in memory and in the write-ahead log.
//!
//! ```text
//! run = for each row, by ascending key: key length u32 ‖ key ‖ (0 u32 for a removal | value length + 1 u32 ‖ value)
//! ```

use crate::transfer::{field, put_field};
use medproof_core::encoding::Reader;
use std::ops::{Bound, Range};

/// A key and its value, or `None` if the row is removed.
pub(crate) type Row<'a> = (&'a [u8], Option<&'a [u8]>);

/// The lowest and highest key of a scan.
pub(crate) type KeyBounds<'a> = (Bound<&'a [u8]>, Bound<&'a [u8]>);

/// Rows with distinct keys, in ascending order.
pub(crate) struct Run {
    bytes: Vec<u8>,
    index: Vec<IndexEntry>,
}

/// The position of a row. It holds the start of the key, so that a search rarely has to read the rows.
#[derive(Clone, Copy)]
struct IndexEntry {
    prefix: u64,
    offset: usize,
}

impl Run {
    /// Builds a run from rows with ascending keys. `capacity` estimates its encoded length in bytes.
    pub(crate) fn from_sorted<'a>(rows: impl Iterator<Item = Row<'a>>, capacity: usize) -> Self {
        let (mut bytes, mut index) = (Vec::with_capacity(capacity), Vec::new());
        for (key, value) in rows {
            index.push(IndexEntry { prefix: prefix_of(key), offset: bytes.len() });
            put_field(&mut bytes, key);
            bytes.extend_from_slice(&value.map_or(0, |value| value.len() as u32 + 1).to_be_bytes());
            bytes.extend_from_slice(value.unwrap_or_default());
        }
        bytes.shrink_to_fit();
        index.shrink_to_fit();
        Self { bytes, index }
    }

    /// Decodes a run. Returns `None` if it is malformed or its keys do not ascend.
    pub(crate) fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (mut reader, mut rows) = (Reader::new(bytes), Vec::new());
        while !reader.rest().is_empty() {
            rows.push(read_row(&mut reader)?);
        }
        rows.is_sorted_by(|one, next| one.0 < next.0).then(|| Self::from_sorted(rows.into_iter(), bytes.len()))
    }

    /// Returns the encoded run.
    pub(crate) fn as_bytes(&self) -> &[u8] {
        &self.bytes
    }

    /// Returns the memory that the run uses, in bytes.
    pub(crate) fn memory_bytes(&self) -> usize {
        self.bytes.len() + size_of_val(self.index.as_slice())
    }

    /// Returns the row at a position.
    pub(crate) fn row(&self, position: usize) -> Option<Row<'_>> {
        self.row_at(*self.index.get(position)?)
    }

    /// Returns the row with this key.
    pub(crate) fn get(&self, key: &[u8]) -> Option<Row<'_>> {
        self.row(self.search(key).ok()?)
    }

    /// Returns the positions of the rows within `bounds`.
    pub(crate) fn positions(&self, (from, to): KeyBounds<'_>) -> Range<usize> {
        let before = |key| self.search(key).unwrap_or_else(|position| position);
        let after = |key| self.search(key).map_or_else(|position| position, |position| position + 1);
        let start = match from {
            Bound::Included(key) => before(key),
            Bound::Excluded(key) => after(key),
            Bound::Unbounded => 0,
        };
        let end = match to {
            Bound::Included(key) => after(key),
            Bound::Excluded(key) => before(key),
            Bound::Unbounded => self.index.len(),
        };
        start..end
    }

    fn search(&self, key: &[u8]) -> Result<usize, usize> {
        let prefix = prefix_of(key);
        self.index.binary_search_by(|entry| {
            entry.prefix.cmp(&prefix).then_with(|| self.row_at(*entry).map(|row| row.0).cmp(&Some(key)))
        })
    }

    fn row_at(&self, entry: IndexEntry) -> Option<Row<'_>> {
        read_row(&mut Reader::new(self.bytes.get(entry.offset..)?))
    }
}

fn read_row<'a>(reader: &mut Reader<'a>) -> Option<Row<'a>> {
    let key = field(reader).ok()?;
    match reader.u32().ok()?.checked_sub(1) {
        Some(len_bytes) => Some((key, Some(reader.take(len_bytes as usize).ok()?))),
        None => Some((key, None)),
    }
}

/// Returns the first eight bytes of a key, padded with zeros. Keys with different prefixes sort as their prefixes do.
fn prefix_of(key: &[u8]) -> u64 {
    let mut prefix = [0; 8];
    prefix.iter_mut().zip(key).for_each(|(to, from)| *to = *from);
    u64::from_be_bytes(prefix)
}
