//! Writes that exist only in memory.

use super::{KeyRange, Readable, Transaction, write_set::WriteSet};
use crate::{db::rows::KeyValuePair, error::Result};

/// A source of rows with changes on top that are never stored.
pub struct Overlay<S> {
    base: S,
    writes: WriteSet,
}

impl<S: Readable> Overlay<S> {
    /// Runs `work` on top of `base`, and keeps its writes in memory.
    pub fn new(base: S, work: impl FnOnce(&S, &Transaction<'_>) -> Result) -> Result<Self> {
        let tx = Transaction::new(&base);
        work(&base, &tx)?;
        let writes = tx.into_writes();
        Ok(Self { base, writes })
    }

    /// Returns the source without the changes.
    pub const fn base(&self) -> &S {
        &self.base
    }
}

impl<S: Readable> Readable for Overlay<S> {
    fn raw_value(&self, table: &'static str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        self.writes.value_over(&self.base, table, key)
    }

    fn raw_rows(&self, table: &'static str, range: &KeyRange, limit: usize) -> Result<Vec<KeyValuePair>> {
        self.writes.rows_over(&self.base, table, range, limit)
    }

    fn allows_compact_rows(&self) -> bool {
        self.base.allows_compact_rows()
    }
}
