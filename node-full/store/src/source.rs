//! Version-independent iteration over all rows of a store, used for copying.

use crate::{
    error::StoreError,
    record::RecordId,
    sealed::DamageTracker,
    tables::{self, BytesTable},
};
use redb::{Database, ReadTransaction, ReadableDatabase, TableHandle};

/// A callback that receives a row's key and value.
pub(crate) type RowVisitor<'a> = dyn FnMut(&[u8], &[u8]) -> Result<(), StoreError> + 'a;

/// A read transaction to copy rows from.
#[derive(Clone, Copy)]
pub(crate) struct RowCopySource<'a> {
    pub(crate) txn: &'a ReadTransaction,
    pub(crate) health: &'a DamageTracker,
}

impl RowCopySource<'_> {
    /// Returns the names of all tables as the storage engine knows them, including any `row.` prefix.
    pub(crate) fn table_names(self) -> Result<Vec<String>, StoreError> {
        let names = self.txn.list_tables().map_err(|e| self.health.to_error(e, RecordId::Engine))?;
        Ok(names.map(|table| table.name().to_string()).collect())
    }

    /// Visits every row of a table in ascending key order.
    pub(crate) fn each_row(self, table: &str, visit: &mut RowVisitor<'_>) -> Result<(), StoreError> {
        let mut last = Vec::new();
        let done = if table == tables::LEAF_NAME {
            self.each_leaf(&mut last, visit)
        } else {
            self.each_other(table, &mut last, visit)
        };
        // Report the last key read, which is the closest known location of the error.
        done.map_err(|error| match error {
            ScanError::Engine(error) => self.health.to_error(error, RecordId::Row { table: table.into(), key: last }),
            ScanError::Visit(error) => error,
        })
    }

    fn each_leaf(self, last: &mut Vec<u8>, visit: &mut RowVisitor<'_>) -> Result<(), ScanError> {
        for row in self.txn.open_table(tables::LEAF)?.range::<&[u8; 32]>(..)? {
            let (path, value) = row?;
            *last = path.value().to_vec();
            visit(last, value.value()).map_err(ScanError::Visit)?;
        }
        Ok(())
    }

    fn each_other(self, table: &str, last: &mut Vec<u8>, visit: &mut RowVisitor<'_>) -> Result<(), ScanError> {
        for row in self.txn.open_table(BytesTable::new(table))?.range::<&[u8]>(..)? {
            let (key, value) = row?;
            *last = key.value().to_vec();
            visit(last, value.value()).map_err(ScanError::Visit)?;
        }
        Ok(())
    }
}

/// Opens a read snapshot of a database for copying.
pub(crate) fn snapshot(db: &Database, health: &DamageTracker) -> Result<ReadTransaction, StoreError> {
    db.begin_read().map_err(|e| health.to_error(e, RecordId::Engine))
}

/// An error from the engine or the visitor that ends a row scan.
enum ScanError {
    Engine(redb::Error),
    Visit(StoreError),
}

impl<E: Into<redb::Error>> From<E> for ScanError {
    fn from(error: E) -> Self {
        Self::Engine(error.into())
    }
}
