//! The untyped store under [`crate::db`]: the node's own rows, outside blocks. Features use typed tables instead.

use crate::{db::CommitQueue, error::Result};
use medproof_store::StoreView;
use std::{pin::Pin, sync::Arc};

/// A key-value pair.
pub type KeyValuePair = (Vec<u8>, Vec<u8>);

/// A write that is durable once it completes.
pub type PendingWrite<'a> = Pin<Box<dyn Future<Output = Result> + Send + 'a>>;

/// A row to write, or to delete if it has no value.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a row has exactly these fields")]
pub struct RowChange {
    /// The table.
    pub table: &'static str,
    /// The key; rows sort by it.
    pub key: Vec<u8>,
    /// The new value, or `None` to delete the row.
    pub value: Option<Vec<u8>>,
}

/// Durable storage for rows.
pub trait RowStore: Send + Sync + 'static {
    /// Returns the value at `key`.
    fn get(&self, table: &'static str, key: &[u8]) -> Result<Option<Vec<u8>>>;

    /// Returns up to `limit` rows in ascending order, starting at `key`.
    fn from(&self, table: &'static str, key: &[u8], limit: usize) -> Result<Vec<KeyValuePair>>;

    /// Like [`Self::from`], but stops at the first key that does not start with `prefix`.
    fn under(&self, table: &'static str, prefix: &[u8], key: &[u8], limit: usize) -> Result<Vec<KeyValuePair>> {
        Ok(self.from(table, key, limit)?.into_iter().take_while(|(key, _)| key.starts_with(prefix)).collect())
    }

    /// Returns up to `limit` rows in descending order, starting just before `end`, or at the last row if `end` is
    /// `None`.
    fn last(&self, table: &'static str, end: Option<&[u8]>, limit: usize) -> Result<Vec<KeyValuePair>>;

    /// Writes `changes` atomically.
    fn put(&self, changes: Vec<RowChange>) -> Result;

    /// Like [`Self::put`], but lets the store wait for a shared write without occupying a thread.
    fn put_async(&self, changes: Vec<RowChange>) -> PendingWrite<'_> {
        Box::pin(async move { self.put(changes) })
    }

    /// Returns all rows at this moment, if the store has snapshots.
    fn snapshot(&self) -> Option<StoreView> {
        None
    }

    /// Returns the queue that orders this store's transactions. With the default, only the transactions of one
    /// [`Database`](crate::db::Database) are isolated from each other.
    fn commit_queue(&self) -> Arc<CommitQueue> {
        Arc::default()
    }
}

/// Rows in memory, for tests.
#[cfg(any(test, feature = "test-support"))]
#[derive(Debug, Default)]
pub struct InMemoryRowStore(std::sync::Mutex<RowMap>, Arc<CommitQueue>);

/// Values by table and key.
#[cfg(any(test, feature = "test-support"))]
type RowMap = std::collections::BTreeMap<(&'static str, Vec<u8>), Vec<u8>>;

#[cfg(any(test, feature = "test-support"))]
impl InMemoryRowStore {
    fn pairs(&self, table: &'static str) -> Vec<KeyValuePair> {
        let rows = self.0.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
        rows.iter().filter(|((of, _), _)| *of == table).map(|((_, key), value)| (key.clone(), value.clone())).collect()
    }
}

#[cfg(any(test, feature = "test-support"))]
impl RowStore for InMemoryRowStore {
    fn get(&self, table: &'static str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        Ok(self.0.lock().unwrap_or_else(std::sync::PoisonError::into_inner).get(&(table, key.to_vec())).cloned())
    }

    fn from(&self, table: &'static str, key: &[u8], limit: usize) -> Result<Vec<KeyValuePair>> {
        Ok(self.pairs(table).into_iter().filter(|(at, _)| at.as_slice() >= key).take(limit).collect())
    }

    fn last(&self, table: &'static str, end: Option<&[u8]>, limit: usize) -> Result<Vec<KeyValuePair>> {
        let before = |key: &[u8]| end.is_none_or(|end| key < end);
        Ok(self.pairs(table).into_iter().rev().filter(|(key, _)| before(key)).take(limit).collect())
    }

    fn put(&self, changes: Vec<RowChange>) -> Result {
        let mut rows = self.0.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
        for RowChange { table, key, value } in changes {
            match value {
                Some(value) => rows.insert((table, key), value),
                None => rows.remove(&(table, key)),
            };
        }
        Ok(())
    }

    fn commit_queue(&self) -> Arc<CommitQueue> {
        Arc::clone(&self.1)
    }
}
