//! Lets a node with the PostgreSQL read role answer EPCIS queries from both its own events and those that other nodes
//! uploaded. The released field `Services::events` is a [`RowStore`], so the merged rows implement that trait.

use medproof_basics::{
    config::ServerRole,
    error::Result,
    rows::{KeyValuePair, RowChange, RowStore},
};
use medproof_ledger::{node::Node, postgres::PostgresDatabase};
use std::{collections::BTreeMap, sync::Arc};

/// Returns the rows in which `node` looks up EPCIS events.
pub fn events(node: &Node) -> Arc<dyn RowStore> {
    let own: Arc<dyn RowStore> = node.ledger().clone();
    match node.database().filter(|_| node.config().postgres_role() == Some(ServerRole::Read)) {
        Some(database) => Arc::new(MergedRowStore { own, database: Arc::clone(database) }),
        None => own,
    }
}

/// The node's local rows merged with those in PostgreSQL. Lookups and forward scans, which queries use, read both;
/// `last` and `put` use only the local rows.
struct MergedRowStore {
    own: Arc<dyn RowStore>,
    database: Arc<PostgresDatabase>,
}

impl RowStore for MergedRowStore {
    fn get(&self, table: &'static str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        Ok(self.under(table, key, key, 1)?.pop().filter(|(found, _)| found == key).map(|(_, value)| value))
    }

    fn from(&self, table: &'static str, key: &[u8], limit: usize) -> Result<Vec<KeyValuePair>> {
        self.under(table, &[], key, limit)
    }

    fn under(&self, table: &'static str, prefix: &[u8], key: &[u8], limit: usize) -> Result<Vec<KeyValuePair>> {
        let mut rows = BTreeMap::from_iter(self.database.shared_rows(table, prefix, key, limit)?);
        rows.extend(self.own.under(table, prefix, key, limit)?);
        Ok(rows.into_iter().take(limit).collect())
    }

    fn last(&self, table: &'static str, end: Option<&[u8]>, limit: usize) -> Result<Vec<KeyValuePair>> {
        self.own.last(table, end, limit)
    }

    fn put(&self, changes: Vec<RowChange>) -> Result {
        self.own.put(changes)
    }
}
