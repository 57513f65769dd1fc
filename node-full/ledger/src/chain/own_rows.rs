//! Stores the node's private rows, which are not part of the chain, in the ledger file.

use super::Ledger;
use medproof_basics::{
    db::CommitQueue,
    error::Result,
    group_commit::blocking,
    rows::{KeyValuePair, PendingWrite, RowChange, RowStore},
};
use medproof_store::{RowRange, StoreView};
use std::{ops::Bound, sync::Arc};

impl RowStore for Ledger {
    fn under(&self, table: &'static str, prefix: &[u8], key: &[u8], max: usize) -> Result<Vec<KeyValuePair>> {
        Ok(self
            .view()
            .rows(table, &RowRange { from: Bound::Included(key.to_vec()), ..RowRange::prefix(prefix, max) })?)
    }

    fn get(&self, table: &'static str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        Ok(self.view().row(table, key)?)
    }

    fn from(&self, table: &'static str, key: &[u8], max: usize) -> Result<Vec<KeyValuePair>> {
        let range = RowRange { from: Bound::Included(key.to_vec()), to: Bound::Unbounded, reverse: false, limit: max };
        Ok(self.view().rows(table, &range)?)
    }

    fn last(&self, table: &'static str, end: Option<&[u8]>, max: usize) -> Result<Vec<KeyValuePair>> {
        let to = end.map_or(Bound::Unbounded, |end| Bound::Excluded(end.to_vec()));
        let range = RowRange { from: Bound::Unbounded, to, reverse: true, limit: max };
        Ok(self.view().rows(table, &range)?)
    }

    fn put(&self, changes: Vec<RowChange>) -> Result {
        let rows =
            changes.into_iter().map(|RowChange { table, key, value }| medproof_store::RowWrite { table, key, value });
        blocking(|| self.store().put_rows(&Vec::from_iter(rows)))?;
        Ok(())
    }

    fn put_async(&self, changes: Vec<RowChange>) -> PendingWrite<'_> {
        let write = |group: &[Arc<Vec<RowChange>>]| self.put(group.iter().flat_map(|rows| rows.to_vec()).collect());
        Box::pin(self.row_writes.submit(changes, write))
    }

    fn snapshot(&self) -> Option<StoreView> {
        Some(self.view())
    }

    fn commit_queue(&self) -> Arc<CommitQueue> {
        Arc::clone(&self.commit_queue)
    }
}
