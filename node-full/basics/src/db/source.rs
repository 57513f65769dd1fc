//! The sources from which tables are read.

use crate::{
    db::rows::{KeyValuePair, RowStore},
    error::Result,
};
use medproof_core::header::Header;
use medproof_store::{RowRange, StoreView};
use std::{
    ops::{Bound, Deref},
    sync::Arc,
};

/// A source of rows: a [`Snapshot`], a [`Transaction`](super::Transaction) or a view of the ledger. Read it through a
/// [`Table`](super::Table).
pub trait Readable {
    /// Returns the bytes of one value.
    fn raw_value(&self, table: &'static str, key: &[u8]) -> Result<Option<Vec<u8>>>;

    /// Returns the bytes of the first `limit` rows of a range. Fewer rows mean that the range has no more.
    fn raw_rows(&self, table: &'static str, range: &KeyRange, limit: usize) -> Result<Vec<KeyValuePair>>;

    /// Returns true if new rows may have the compact forms that earlier releases cannot read. That is so from rules
    /// version 5 on, because those releases refuse to open such a ledger anyway.
    fn allows_compact_rows(&self) -> bool {
        false
    }
}

type KeyBound = Bound<Vec<u8>>;

/// The durable rows at one moment.
#[derive(Clone)]
pub struct Snapshot(Arc<dyn Readable + Send + Sync>);

/// A range of keys and the direction in which it is read.
#[derive(Clone, Debug)]
pub struct KeyRange {
    /// The bytes with which all keys start.
    prefix: Vec<u8>,
    /// The lowest key.
    start: Vec<u8>,
    /// The first key above the range.
    end: Option<Vec<u8>>,
    pub(super) is_descending: bool,
}

impl Snapshot {
    /// Takes a snapshot. A store that has no snapshots is read directly.
    pub(super) fn of(rows: &Arc<dyn RowStore>) -> Self {
        match rows.snapshot() {
            Some(view) => Self(Arc::new(view)),
            None => Self(Arc::new(Indirect(Arc::clone(rows)))),
        }
    }
}

impl KeyRange {
    pub(super) fn with_prefix(prefix: Vec<u8>) -> Self {
        let end = match RowRange::prefix(&prefix, 0).to {
            Bound::Excluded(end) => Some(end),
            _ => None,
        };
        Self { start: prefix.clone(), prefix, end, is_descending: false }
    }

    /// Leaves out the keys below `start`.
    pub(super) fn raise_start(&mut self, start: Vec<u8>) {
        if start > self.start {
            self.start = start;
        }
    }

    /// Leaves out `end` and the keys above it.
    pub(super) fn lower_end(&mut self, end: Vec<u8>) {
        if self.end.as_ref().is_none_or(|old| end < *old) {
            self.end = Some(end);
        }
    }

    /// Leaves out `key` and the keys that are read before it.
    pub(super) fn skip_past(&mut self, key: &[u8]) {
        if self.is_descending { self.lower_end(key.to_vec()) } else { self.raise_start(successor(key)) }
    }

    /// Leaves out the keys that are read after `key`.
    pub(super) fn stop_at(&mut self, key: &[u8]) {
        if self.is_descending { self.raise_start(key.to_vec()) } else { self.lower_end(successor(key)) }
    }

    /// Returns the bounds, or `None` if the range is empty.
    pub(super) fn bounds(&self) -> Option<(KeyBound, KeyBound)> {
        let end = self.end.clone().map_or(Bound::Unbounded, Bound::Excluded);
        self.contains(&self.start).then(|| (Bound::Included(self.start.clone()), end))
    }

    fn contains(&self, key: &[u8]) -> bool {
        *key >= *self.start && self.end.as_deref().is_none_or(|end| key < end)
    }
}

impl Readable for Snapshot {
    fn raw_value(&self, table: &'static str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        self.0.raw_value(table, key)
    }

    fn raw_rows(&self, table: &'static str, range: &KeyRange, limit: usize) -> Result<Vec<KeyValuePair>> {
        self.0.raw_rows(table, range, limit)
    }

    fn allows_compact_rows(&self) -> bool {
        self.0.allows_compact_rows()
    }
}

/// The node's rows are in the same file as the ledger, so one view reads both at the same moment.
impl Readable for StoreView {
    fn raw_value(&self, table: &'static str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        Ok(self.row(table, key)?)
    }

    fn raw_rows(&self, table: &'static str, range: &KeyRange, limit: usize) -> Result<Vec<KeyValuePair>> {
        let Some((from, to)) = range.bounds() else { return Ok(Vec::new()) };
        Ok(self.rows(table, &RowRange { from, to, reverse: range.is_descending, limit })?)
    }

    fn allows_compact_rows(&self) -> bool {
        self.tip().and_then(Header::fields).is_some_and(|fields| fields.rules_version >= COMPACT_ROWS_VERSION)
    }
}

/// Each read sees the newest rows. Released functions take such a store.
impl<S: RowStore + ?Sized> Readable for S {
    fn raw_value(&self, table: &'static str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        self.get(table, key)
    }

    fn raw_rows(&self, table: &'static str, range: &KeyRange, limit: usize) -> Result<Vec<KeyValuePair>> {
        let rows = if range.is_descending {
            self.last(table, range.end.as_deref(), limit)?
        } else {
            self.under(table, &range.prefix, &range.start, limit)?
        };
        Ok(rows.into_iter().take_while(|(key, _)| range.contains(key)).collect())
    }

    fn allows_compact_rows(&self) -> bool {
        self.snapshot().is_some_and(|view| view.allows_compact_rows())
    }
}

/// A source without rows.
impl Readable for () {
    fn raw_value(&self, _: &'static str, _: &[u8]) -> Result<Option<Vec<u8>>> {
        Ok(None)
    }

    fn raw_rows(&self, _: &'static str, _: &KeyRange, _: usize) -> Result<Vec<KeyValuePair>> {
        Ok(Vec::new())
    }
}

/// A pointer to a source, which can become a trait object even if the source is unsized.
pub(super) struct Indirect<P>(pub(super) P);

impl<P: Deref<Target: Readable>> Readable for Indirect<P> {
    fn raw_value(&self, table: &'static str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        self.0.raw_value(table, key)
    }

    fn raw_rows(&self, table: &'static str, range: &KeyRange, limit: usize) -> Result<Vec<KeyValuePair>> {
        self.0.raw_rows(table, range, limit)
    }

    fn allows_compact_rows(&self) -> bool {
        self.0.allows_compact_rows()
    }
}

/// Returns the lowest key above `key`.
fn successor(key: &[u8]) -> Vec<u8> {
    [key, &[0]].concat()
}

const COMPACT_ROWS_VERSION: u32 = 5;
