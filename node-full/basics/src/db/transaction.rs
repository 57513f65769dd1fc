//! The state of a running transaction.

use super::{KeyRange, Readable, source::Indirect, write_set::WriteSet};
use crate::{
    db::rows::{KeyValuePair, RowChange},
    error::Result,
};
use std::cell::RefCell;

/// A snapshot together with the writes made on top of it. Read and write it through a [`Table`](super::Table).
pub struct Transaction<'a> {
    base: &'a dyn Readable,
    writes: RefCell<WriteSet>,
}

impl<'a> Transaction<'a> {
    /// Runs `work` on top of `base` and returns its changes unwritten, for released functions that return raw changes.
    pub fn collect(
        base: &(impl Readable + ?Sized),
        work: impl FnOnce(&Transaction<'_>) -> Result,
    ) -> Result<Vec<RowChange>> {
        let base = Indirect(base);
        let tx = Transaction::new(&base);
        work(&tx)?;
        Ok(tx.into_writes().to_changes())
    }

    /// Adds raw changes, for released functions that take them. Does not maintain indexes.
    pub fn apply(&self, changes: Vec<RowChange>) {
        for RowChange { table, key, value } in changes {
            self.set(table, key, value);
        }
    }

    /// Runs `work`, and discards only its writes if it fails.
    pub fn savepoint<T, E>(
        &self,
        work: impl FnOnce(&Transaction<'_>) -> std::result::Result<T, E>,
    ) -> std::result::Result<T, E> {
        let inner = Transaction::new(self);
        let value = work(&inner)?;
        let writes = inner.into_writes();
        self.writes.borrow_mut().extend(writes);
        Ok(value)
    }

    /// Returns the number of rows that were written or removed so far.
    pub fn write_count(&self) -> usize {
        self.writes.borrow().len()
    }

    pub(super) fn new(base: &'a dyn Readable) -> Self {
        Self { base, writes: RefCell::default() }
    }

    pub(super) fn set(&self, table: &'static str, key: Vec<u8>, value: Option<Vec<u8>>) {
        self.writes.borrow_mut().set(table, key, value);
    }

    pub(super) fn into_writes(self) -> WriteSet {
        self.writes.into_inner()
    }
}

impl Readable for Transaction<'_> {
    fn raw_value(&self, table: &'static str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        self.writes.borrow().value_over(self.base, table, key)
    }

    fn raw_rows(&self, table: &'static str, range: &KeyRange, limit: usize) -> Result<Vec<KeyValuePair>> {
        self.writes.borrow().rows_over(self.base, table, range, limit)
    }

    fn allows_compact_rows(&self) -> bool {
        self.base.allows_compact_rows()
    }
}
