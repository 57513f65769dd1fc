//! Creates stores in the previous format, for migration tests.

use crate::{
    disk::{Disk, FileDisk},
    engine::Engine,
    error::StoreError,
    layers::Layers,
    log::entries_of,
    migrate::{ENTRY_ROWS, PREVIOUS_VERSION},
    sealed::{FileHeader, StoreKey},
    store::StoreOptions,
    tables,
};
use std::{path::Path, sync::Arc};

/// Converts a closed store to the previous format version, which has one row per log entry.
pub fn downgrade_store(path: &Path, key: &StoreKey) -> Result<(), StoreError> {
    let disk: Arc<dyn Disk> = Arc::new(FileDisk::open(path)?);
    let engine = Engine::open(Arc::clone(&disk), key, StoreOptions::default().cache_bytes)?;
    let (from, mut indexes) = (Layers::of_file(engine.snapshot()?), 0_u64..);
    engine.write(|writer| {
        writer.write_table(ENTRY_ROWS, |sink| {
            from.each_row(tables::BUNDLE, &mut |_, bundle| {
                entries_of(bundle)
                    .zip(&mut indexes)
                    .try_for_each(|(entry, index)| sink(&index.to_be_bytes(), Some(entry)))
            })
        })?;
        writer.delete_table(tables::BUNDLE)
    })?;
    FileHeader::set_version(&*disk, PREVIOUS_VERSION)
}
