//! The storage engine: `redb` on the encrypted store file.

use crate::{
    dense,
    disk::Disk,
    error::{DamageKind, StoreError},
    memtable::{KeyBounds, Row},
    record::RecordId,
    sealed::{DamageTracker, EncryptedDisk, FileHeader, StoreKey},
    tables::{self, BytesTable},
};
use redb::{
    Database, OwnedAccessGuard, OwnedRange, ReadOnlyTable, ReadTransaction, ReadableDatabase, ReadableTableMetadata,
    TableHandle, WriteTransaction,
};
use std::{
    collections::BTreeMap,
    ops::Bound,
    sync::{Arc, OnceLock, atomic::AtomicU64},
};

/// An open store file.
pub(crate) struct Engine {
    db: Database,
    pub(crate) health: Arc<DamageTracker>,
    pub(crate) disk: Arc<dyn Disk>,
    /// Number of rows that all snapshots have looked up or scanned.
    pub(crate) rows_read: Arc<AtomicU64>,
}

/// An open write transaction.
pub(crate) struct EngineWriter<'a> {
    txn: &'a WriteTransaction,
    health: &'a DamageTracker,
}

/// A callback that receives a row's key and its value, or `None` to remove the row.
pub(crate) type RowSink<'a> = dyn FnMut(&[u8], Option<&[u8]>) -> Result<(), StoreError> + 'a;

/// The tables of the file at one commit.
pub(crate) struct EngineSnapshot {
    txn: ReadTransaction,
    pub(crate) health: Arc<DamageTracker>,
    pub(crate) rows_read: Arc<AtomicU64>,
    /// All tables by name. Each is opened on first use, so that a damaged table does not affect the others.
    tables: BTreeMap<String, OnceLock<EngineTable>>,
}

/// A table in a snapshot. The leaf table has its own type, because its keys have a fixed length.
pub(crate) enum EngineTable {
    Bytes(ReadOnlyTable<Bytes, Bytes>),
    Leaf(ReadOnlyTable<LeafKey, Bytes>),
}

/// The remaining rows of a scan.
pub(crate) enum EngineRange {
    Bytes(OwnedRange<Bytes, Bytes>),
    Leaf(OwnedRange<LeafKey, Bytes>),
}

/// A key, borrowed from the engine.
pub(crate) enum EngineKey {
    Bytes(OwnedAccessGuard<Bytes>),
    Leaf([u8; 32]),
}

/// A value, borrowed from the engine.
pub(crate) type EngineValue = OwnedAccessGuard<Bytes>;

type Bytes = &'static [u8];
type LeafKey = &'static [u8; 32];

impl Engine {
    /// Starts the engine on an empty disk.
    pub(crate) fn create(
        disk: Arc<dyn Disk>,
        header: &FileHeader,
        key: &StoreKey,
        cache_bytes: usize,
    ) -> Result<Self, StoreError> {
        Self::start(EncryptedDisk::create(Arc::clone(&disk), header, key)?, disk, cache_bytes)
    }

    /// Opens the engine without checking the store version.
    pub(crate) fn open(disk: Arc<dyn Disk>, key: &StoreKey, cache_bytes: usize) -> Result<Self, StoreError> {
        Self::start(EncryptedDisk::open(Arc::clone(&disk), &FileHeader::read(&*disk)?, key)?, disk, cache_bytes)
    }

    fn start(sealed: EncryptedDisk, disk: Arc<dyn Disk>, cache_bytes: usize) -> Result<Self, StoreError> {
        let health = sealed.health();
        let db = Database::builder().set_cache_size(cache_bytes).create_with_backend(sealed);
        Ok(Self { db: db.map_err(|e| health.to_error(e, RecordId::Engine))?, health, disk, rows_read: Arc::default() })
    }

    /// Runs `fill` in one atomic, durable transaction.
    pub(crate) fn write(
        &self,
        fill: impl FnOnce(&EngineWriter<'_>) -> Result<(), StoreError>,
    ) -> Result<(), StoreError> {
        let mut txn = self.db.begin_write().map_err(|e| self.health.to_error(e, RecordId::Engine))?;
        txn.set_quick_repair(true);
        fill(&EngineWriter { txn: &txn, health: &self.health })?;
        txn.commit().map_err(|e| self.health.to_error(e, RecordId::Engine))
    }

    /// Returns a snapshot of the last commit.
    pub(crate) fn snapshot(&self) -> Result<Arc<EngineSnapshot>, StoreError> {
        let txn = self.db.begin_read().map_err(|e| self.health.to_error(e, RecordId::Engine))?;
        let names = txn.list_tables().map_err(|e| self.health.to_error(e, RecordId::Engine))?;
        let tables = names.map(|table| (table.name().to_owned(), OnceLock::new())).collect();
        Ok(Arc::new(EngineSnapshot {
            txn,
            health: Arc::clone(&self.health),
            rows_read: Arc::clone(&self.rows_read),
            tables,
        }))
    }
}

impl EngineWriter<'_> {
    /// Writes rows with ascending keys.
    pub(crate) fn write_sorted(&self, table: &str, rows: &[Row<'_>]) -> Result<(), StoreError> {
        self.write_table(table, |sink| match table {
            tables::LEAF => dense::order(rows).try_for_each(|(key, value)| sink(key, *value)),
            _ => rows.iter().try_for_each(|(key, value)| sink(key, *value)),
        })
    }

    /// Writes the rows that `produce` passes to its sink. Creates the table if necessary.
    pub(crate) fn write_table(
        &self,
        table: &str,
        produce: impl FnOnce(&mut RowSink<'_>) -> Result<(), StoreError>,
    ) -> Result<(), StoreError> {
        let to_error = |error: redb::Error, key: &[u8]| self.health.to_error(error, tables::record(table, key));
        if table == tables::LEAF {
            let mut open = self.txn.open_table(tables::LEAF_TABLE).map_err(|e| to_error(e.into(), &[]))?;
            return produce(&mut |key, value| {
                let path: &[u8; 32] =
                    key.try_into().map_err(|_| StoreError::damaged(RecordId::Engine, DamageKind::Malformed))?;
                let done = match value {
                    Some(value) => open.insert(path, value),
                    None => open.remove(path),
                };
                done.map(drop).map_err(|e| to_error(e.into(), key))
            });
        }
        let mut open = self.txn.open_table(BytesTable::new(table)).map_err(|e| to_error(e.into(), &[]))?;
        produce(&mut |key, value| {
            let done = match value {
                Some(value) => open.insert(key, value),
                None => open.remove(key),
            };
            done.map(drop).map_err(|e| to_error(e.into(), key))
        })
    }

    /// Deletes a table other than the leaf table, if it exists.
    pub(crate) fn delete_table(&self, table: &str) -> Result<(), StoreError> {
        self.txn.delete_table(BytesTable::new(table)).map(drop).map_err(|e| self.health.to_error(e, RecordId::Engine))
    }
}

impl EngineSnapshot {
    /// Returns the names of all tables.
    pub(crate) fn table_names(&self) -> impl Iterator<Item = &str> {
        self.tables.keys().map(String::as_str)
    }

    /// Returns a table, if it exists.
    pub(crate) fn table(&self, name: &str) -> Result<Option<&EngineTable>, redb::Error> {
        let Some(slot) = self.tables.get(name) else { return Ok(None) };
        if let Some(table) = slot.get() {
            return Ok(Some(table));
        }
        let table = match name {
            tables::LEAF => EngineTable::Leaf(self.txn.open_table(tables::LEAF_TABLE)?),
            _ => EngineTable::Bytes(self.txn.open_table(BytesTable::new(name))?),
        };
        Ok(Some(slot.get_or_init(|| table)))
    }
}

impl EngineTable {
    /// Returns the value under `key`.
    pub(crate) fn get(&self, key: &[u8]) -> Result<Option<EngineValue>, redb::Error> {
        Ok(match self {
            Self::Bytes(table) => table.get_owned(key)?,
            Self::Leaf(table) => table.get_owned(leaf_key(key)?)?,
        })
    }

    /// Starts a scan. The bounds must not end before they start.
    pub(crate) fn range(&self, (from, to): KeyBounds<'_>) -> Result<EngineRange, redb::Error> {
        Ok(match self {
            Self::Bytes(table) => EngineRange::Bytes(table.range_owned((from, to))?),
            Self::Leaf(table) => EngineRange::Leaf(table.range_owned((leaf_bound(from)?, leaf_bound(to)?))?),
        })
    }

    /// Returns the number of rows.
    pub(crate) fn len(&self) -> Result<u64, redb::Error> {
        Ok(match self {
            Self::Bytes(table) => table.len()?,
            Self::Leaf(table) => table.len()?,
        })
    }
}

impl EngineRange {
    /// Returns the lowest remaining row, or the highest if `reverse` is set.
    pub(crate) fn next_row(&mut self, reverse: bool) -> Result<Option<(EngineKey, EngineValue)>, redb::Error> {
        Ok(match self {
            Self::Bytes(range) => {
                let row = if reverse { range.next_back() } else { range.next() };
                row.transpose()?.map(|(key, value)| (EngineKey::Bytes(key), value))
            }
            Self::Leaf(range) => {
                let row = if reverse { range.next_back() } else { range.next() };
                row.transpose()?.map(|(key, value)| (EngineKey::Leaf(*key.value()), value))
            }
        })
    }
}

impl EngineKey {
    /// Returns the key's bytes.
    pub(crate) fn as_bytes(&self) -> &[u8] {
        match self {
            Self::Bytes(key) => key.value(),
            Self::Leaf(key) => key,
        }
    }
}

fn leaf_key(key: &[u8]) -> Result<&[u8; 32], redb::Error> {
    key.try_into().map_err(|_| redb::Error::Corrupted("a leaf's key has 32 bytes".into()))
}

fn leaf_bound(bound: Bound<&[u8]>) -> Result<Bound<&[u8; 32]>, redb::Error> {
    Ok(match bound {
        Bound::Included(key) => Bound::Included(leaf_key(key)?),
        Bound::Excluded(key) => Bound::Excluded(leaf_key(key)?),
        Bound::Unbounded => Bound::Unbounded,
    })
}
