//! Lazy iteration over a range of a table.

use super::{Codec, KeyRange, Prefix, Readable, Table, Value};
use crate::{db::rows::KeyValuePair, error::Result};
use std::vec;

/// An iterator over the rows of a range, in key order. It reads one page at a time.
#[must_use = "a range reads nothing until it is iterated"]
pub struct Rows<'a, K, V: Value, S: ?Sized> {
    table: Table<K, V>,
    source: &'a S,
    /// The keys that have not been read yet.
    range: KeyRange,
    page: vec::IntoIter<KeyValuePair>,
    page_len: usize,
    /// Maximum number of rows that are still to be read.
    remaining: usize,
}

impl<'a, K: Codec, V: Value, S: Readable + ?Sized> Rows<'a, K, V, S> {
    pub(super) fn new(table: Table<K, V>, source: &'a S, prefix: Vec<u8>) -> Self {
        let range = KeyRange::with_prefix(prefix);
        Self { table, source, range, page: vec::IntoIter::default(), page_len: FIRST_PAGE_LEN, remaining: usize::MAX }
    }

    /// Leaves out the keys below `start`.
    pub fn from(mut self, start: &impl Prefix<K>) -> Self {
        self.range.raise_start(start.encoded());
        self
    }

    /// Continues after `cursor`, the last key of the previous page, in the direction chosen so far.
    pub fn after(mut self, cursor: Option<&K>) -> Self {
        if let Some(key) = cursor {
            self.range.skip_past(&key.encoded());
        }
        self
    }

    /// Leaves out the keys from `end` on.
    pub fn before(mut self, end: &impl Prefix<K>) -> Self {
        self.range.lower_end(end.encoded());
        self
    }

    /// Starts with the highest key.
    pub const fn descending(mut self) -> Self {
        self.range.is_descending = true;
        self
    }

    /// Reads at most `limit` rows. Unlike `take`, it reads nothing ahead.
    pub fn limit(mut self, limit: usize) -> Self {
        self.remaining = limit;
        self.page_len = limit.min(MAX_PAGE_LEN);
        self
    }

    /// Reads only the first row.
    pub fn first(self) -> Result<Option<(K, V::Item)>> {
        self.limit(1).next().transpose()
    }

    /// Iterates over the keys, without decoding the values.
    pub fn keys(mut self) -> impl Iterator<Item = Result<K>> {
        std::iter::from_fn(move || Some(self.next_bytes()?.and_then(|(key, _)| self.table.decode_key(&key))))
    }

    /// Iterates over the values.
    pub fn values(self) -> impl Iterator<Item = Result<V::Item>> {
        self.map(|row| Ok(row?.1))
    }

    /// Counts the rows by reading them.
    pub fn total(self) -> Result<usize> {
        self.keys().try_fold(0, |count, key| key.map(|_| count + 1))
    }

    fn next_bytes(&mut self) -> Option<Result<KeyValuePair>> {
        if self.page.len() == 0
            && self.remaining > 0
            && let Err(error) = self.read_page()
        {
            self.remaining = 0;
            return Some(Err(error));
        }
        self.page.next().map(Ok)
    }

    fn read_page(&mut self) -> Result {
        let limit = self.page_len.min(self.remaining);
        let page = self.source.raw_rows(self.table.name(), &self.range, limit)?;
        self.remaining = if page.len() < limit { 0 } else { self.remaining - limit };
        if let Some((key, _)) = page.last() {
            self.range.skip_past(key);
        }
        self.page_len = (2 * self.page_len).min(MAX_PAGE_LEN);
        self.page = page.into_iter();
        Ok(())
    }
}

impl<K: Codec, V: Value, S: Readable + ?Sized> Iterator for Rows<'_, K, V, S> {
    type Item = Result<(K, V::Item)>;

    fn next(&mut self) -> Option<Self::Item> {
        let row = self.next_bytes()?;
        Some(row.and_then(|(key, value)| Ok((self.table.decode_key(&key)?, self.table.decode_value(&value)?))))
    }
}

/// Pages start small and double, so a caller that stops early has read at most twice what it used.
const FIRST_PAGE_LEN: usize = 8;
const MAX_PAGE_LEN: usize = 1_024;
