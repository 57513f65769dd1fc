//! Atomic writes. Later steps of a transaction see its earlier writes before they are committed.

use medproof_basics::{
    error::Result,
    rows::{KeyValuePair, RowChange, RowStore},
};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// Stored rows, overlaid with the writes of the current transaction.
pub(crate) struct StagedRows {
    committed: Arc<dyn RowStore>,
    /// The buffered writes, or `None` outside a transaction. A transaction's owner holds the storage lock, so there are
    /// no concurrent writers.
    staged: Mutex<Option<Vec<RowChange>>>,
}

/// A transaction. Dropping it without committing discards its writes.
pub(crate) struct Transaction<'a>(&'a StagedRows);

impl StagedRows {
    /// Wraps the rows, with no open transaction.
    pub(crate) fn new(committed: Arc<dyn RowStore>) -> Self {
        Self { committed, staged: Mutex::default() }
    }

    /// Returns the committed rows, for access outside a transaction.
    pub(crate) fn committed(&self) -> &dyn RowStore {
        &*self.committed
    }

    /// Starts a transaction, which buffers all further writes.
    pub(crate) fn begin(&self) -> Transaction<'_> {
        *self.lock() = Some(Vec::new());
        Transaction(self)
    }

    fn lock(&self) -> MutexGuard<'_, Option<Vec<RowChange>>> {
        self.staged.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Transaction<'_> {
    /// Commits the buffered writes.
    pub(crate) fn commit(self) -> Result {
        let changes = self.0.lock().take().unwrap_or_default();
        self.0.committed.put(changes)
    }
}

impl Drop for Transaction<'_> {
    fn drop(&mut self) {
        *self.0.lock() = None;
    }
}

/// Point reads see the transaction's writes. Range reads see only committed rows.
impl RowStore for StagedRows {
    fn get(&self, table: &'static str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        let staged = self.lock();
        let newest = staged.iter().flatten().rev().find(|change| (change.table, &change.key[..]) == (table, key));
        newest.map_or_else(|| self.committed.get(table, key), |change| Ok(change.value.clone()))
    }

    fn from(&self, table: &'static str, key: &[u8], limit: usize) -> Result<Vec<KeyValuePair>> {
        self.committed.from(table, key, limit)
    }

    fn last(&self, table: &'static str, end: Option<&[u8]>, limit: usize) -> Result<Vec<KeyValuePair>> {
        self.committed.last(table, end, limit)
    }

    fn put(&self, changes: Vec<RowChange>) -> Result {
        match &mut *self.lock() {
            Some(staged) => {
                staged.extend(changes);
                Ok(())
            }
            None => self.committed.put(changes),
        }
    }
}

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use medproof_basics::rows::InMemoryRowStore;

    #[test]
    fn uncommitted_writes_are_discarded() {
        let rows = StagedRows::new(Arc::new(InMemoryRowStore::default()));
        let put = |value: u8| rows.put(vec![RowChange { table: "t", key: vec![1], value: Some(vec![value]) }]);
        let get = |rows: &dyn RowStore| rows.get("t", &[1]).expect("read");
        put(1).expect("written");
        let staged = rows.begin();
        put(2).expect("staged");
        put(3).expect("staged");
        assert_eq!((get(&rows), get(rows.committed())), (Some(vec![3]), Some(vec![1])));
        drop(staged);
        assert_eq!(get(&rows), Some(vec![1]));
        let staged = rows.begin();
        put(4).expect("staged");
        staged.commit().expect("written");
        assert_eq!(get(rows.committed()), Some(vec![4]));
    }
}
