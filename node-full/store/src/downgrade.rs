//! Creates stores in the previous format, for migration tests.

use crate::{
    disk::{Disk, FileDisk},
    error::StoreError,
    log::entries_of,
    migrate::{ENTRY_ROWS, PREVIOUS_VERSION},
    record::RecordId,
    sealed::{FileHeader, StoreKey},
    source::{RowCopySource, snapshot},
    store::{Store, StoreOptions},
    tables::{self, BytesTable},
};
use std::{path::Path, sync::Arc};

/// Converts a closed store to the previous format version, which has one row per log entry.
pub fn downgrade_store(path: &Path, key: &StoreKey) -> Result<(), StoreError> {
    let disk: Arc<dyn Disk> = Arc::new(FileDisk::open(path)?);
    let (db, health) = Store::open_engine(Arc::clone(&disk), key, &StoreOptions::default())?;
    let (from, to_error) = (snapshot(&db, &health)?, |e: redb::Error| health.to_error(e, RecordId::Engine));
    let write = db.begin_write().map_err(|e| to_error(e.into()))?;
    let mut rows = write.open_table(BytesTable::new(ENTRY_ROWS)).map_err(|e| to_error(e.into()))?;
    let mut index = 0_u64;
    RowCopySource { txn: &from, health: &health }.each_row("bundle", &mut |_, bundle| {
        for entry in entries_of(bundle) {
            rows.insert(&index.to_be_bytes()[..], entry).map_err(|e| to_error(e.into()))?;
            index += 1;
        }
        Ok(())
    })?;
    drop(rows);
    write.delete_table(tables::BUNDLE).map_err(|e| to_error(e.into()))?;
    write.commit().map_err(|e| to_error(e.into()))?;
    let mut header = FileHeader::read(&*disk)?;
    header.version = PREVIOUS_VERSION;
    header.write(&*disk)
}
