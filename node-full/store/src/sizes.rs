//! The space that each table takes in the store file.

use crate::{
    engine::{EngineSnapshot, EngineTable},
    error::StoreError,
    record::RecordId,
};
use redb::ReadableTableMetadata;

/// The size of one table, without the changes that are still in the write-ahead log.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct TableSize {
    /// The table's name. Those of the caller's tables start with `row.`.
    pub name: String,
    /// The number of rows.
    pub rows: u64,
    /// The bytes of its keys and values.
    pub data_bytes: u64,
    /// The bytes of its pages, including their unused space.
    pub page_bytes: u64,
}

/// Measures every table. This reads the whole file.
pub(crate) fn measure(file: &EngineSnapshot) -> Result<Vec<TableSize>, StoreError> {
    let size = |name: &str| -> Result<Option<TableSize>, redb::Error> {
        let Some(table) = file.table(name)? else { return Ok(None) };
        let stats = match table {
            EngineTable::Bytes(table) => table.stats()?,
            EngineTable::Leaf(table) => table.stats()?,
        };
        let page_bytes = stats.stored_bytes() + stats.metadata_bytes() + stats.fragmented_bytes();
        Ok(Some(TableSize { name: name.into(), rows: table.len()?, data_bytes: stats.stored_bytes(), page_bytes }))
    };
    let sizes = file.table_names().filter_map(|name| size(name).transpose());
    sizes.collect::<Result<_, _>>().map_err(|error| file.health.to_error(error, RecordId::Engine))
}
