//! Migration from the previous store version to the current one.
//!
//! | version | what changed |
//! |---|---|
//! | 1 | the first |
//! | 2 | log entries are stored in bundles of 256, as tlog-tiles serves them, instead of one row each |
//! | 3 | version 2 with a write-ahead log. A store has it only while it is being written, or after a crash |
//!
//! The store is copied to a new file in the same folder, which replaces the old one once it is complete. The old file
//! remains as a backup. A crash therefore leaves the old store intact, and a retry starts from scratch.

use crate::{
    disk::{FileDisk, sync_folder_of},
    engine::Engine,
    error::{DamageKind, StoreError, StoreVersion},
    layers::{Layers, RowVisitor},
    log::{TILE_WIDTH, put_entry},
    record::RecordId,
    sealed::{FileHeader, StoreKey},
    store::{STORE_VERSION, Store, StoreOptions, WAL_VERSION},
    tables,
};
use std::{
    fs,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
    sync::Arc,
};

/// The result of a migration.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct MigrationReport {
    /// The original version.
    pub from: StoreVersion,
    /// The new version.
    pub to: StoreVersion,
    /// Path of the backup of the original store.
    pub backup: PathBuf,
}

/// Migrates a store from the previous version. Returns `None` if it is already current.
///
/// `progress` is called with the number of rows copied.
pub fn migrate(
    path: &Path,
    key: &StoreKey,
    progress: &mut dyn FnMut(u64),
) -> Result<Option<MigrationReport>, StoreError> {
    let disk = Arc::new(FileDisk::open(path)?);
    let (from, to) = (FileHeader::read(&*disk)?.version, STORE_VERSION);
    if from == to {
        return Ok(None);
    }
    if from == WAL_VERSION {
        // Opening replays the write-ahead log, or reports that it is missing.
        drop(disk);
        return Store::open(path, key, &StoreOptions::default()).map(|_| None);
    }
    if from > to {
        return Err(StoreError::NewerVersion { found: from, known: to });
    }
    if from != PREVIOUS_VERSION {
        return Err(StoreError::OlderVersion { found: from, known: to });
    }
    let [new, backup] = ["migrating", "v1"].map(|ending| path.with_extension(ending));
    // A backup file may already exist. If it is a hard link to the store, it was left by a migration that was
    // interrupted before its final rename, and can safely be removed. Any other file must not be overwritten.
    if backup.try_exists()? {
        let [same, own] =
            [fs::metadata(&backup)?, fs::metadata(path)?].map(|metadata| (metadata.dev(), metadata.ino()));
        if same != own {
            return Err(StoreError::Exists);
        }
        fs::remove_file(&backup)?;
    }
    if new.try_exists()? {
        fs::remove_file(&new)?;
    }
    copy(disk, &new, key, progress)?;
    // Hard-link the old file, then rename the new one over it, so that a store always exists at `path`.
    fs::hard_link(path, &backup)?;
    fs::rename(&new, path)?;
    sync_folder_of(path)?;
    Ok(Some(MigrationReport { from, to, backup }))
}

fn copy(disk: Arc<FileDisk>, path: &Path, key: &StoreKey, progress: &mut dyn FnMut(u64)) -> Result<(), StoreError> {
    let engine = Engine::open(disk, key, StoreOptions::default().cache_bytes)?;
    let source = &Layers::of_file(engine.snapshot()?);
    let new = Store::create(path, key, &StoreOptions::default())?;
    let mut rows = 0;
    let mut step = || {
        rows += 1;
        progress(rows);
    };
    for table in source.table_names() {
        if table == ENTRY_ROWS {
            new.fill(tables::BUNDLE, &mut |put| bundles(source, put, &mut step))?;
        } else {
            new.copy_table(source, table, &mut step)?;
        }
    }
    drop(new);
    // Reopen the new store to verify its newest block before it replaces the old one.
    Store::open(path, key, &StoreOptions::default()).map(drop)
}

/// Groups version 1's per-entry rows into bundles.
fn bundles(source: &Layers, put: &mut RowVisitor<'_>, step: &mut dyn FnMut()) -> Result<(), StoreError> {
    let mut bundle: (u64, Vec<u8>) = (0, Vec::new());
    source.each_row(ENTRY_ROWS, &mut |key, entry| {
        let malformed = StoreError::damaged(RecordId::Engine, DamageKind::Malformed);
        let number = key.try_into().map(u64::from_be_bytes).map_err(|_| malformed)? / TILE_WIDTH;
        if number != bundle.0 {
            put(&bundle.0.to_be_bytes(), &bundle.1)?;
            bundle = (number, Vec::new());
        }
        put_entry(&mut bundle.1, entry);
        step();
        Ok(())
    })?;
    if bundle.1.is_empty() { Ok(()) } else { put(&bundle.0.to_be_bytes(), &bundle.1) }
}

/// Name of the log entry table in version 1.
pub(crate) const ENTRY_ROWS: &str = "entry";

/// The version that can be migrated to the current one.
pub(crate) const PREVIOUS_VERSION: StoreVersion = StoreVersion(1);

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use super::*;
    use crate::{RowWrite, downgrade::downgrade_store};

    #[test]
    fn version_1_becomes_version_2_and_stays_as_a_backup() {
        let folder = tempfile::tempdir().unwrap();
        let (path, key) = (folder.path().join("store"), StoreKey::new([5; 32]));
        let store = Store::create(&path, &key, &StoreOptions::default()).unwrap();
        store.put_rows(&[RowWrite { table: "a", key: vec![1], value: Some(vec![2]) }]).unwrap();
        let entries: Vec<Vec<u8>> = (0..700_u16).map(|number| number.to_be_bytes().to_vec()).collect();
        store
            .fill(tables::BUNDLE, &mut |put| {
                for (number, part) in (0_u64..).zip(entries.chunks(256)) {
                    let mut bundle = Vec::new();
                    part.iter().for_each(|entry| put_entry(&mut bundle, entry));
                    put(&number.to_be_bytes(), &bundle)?;
                }
                Ok(())
            })
            .unwrap();
        let before = bundles_of(&store);
        assert_eq!(before.len(), 3);
        drop(store);
        assert_eq!(migrate(&path, &key, &mut |_| {}), Ok(None));
        downgrade_store(&path, &key).unwrap();
        let (found, known) = (PREVIOUS_VERSION, STORE_VERSION);
        let open = || Store::open(&path, &key, &StoreOptions::default());
        assert_eq!(open().err(), Some(StoreError::OlderVersion { found, known }));
        // Simulate a file left behind by a crashed attempt.
        fs::write(path.with_extension("migrating"), b"half").unwrap();
        let mut rows = 0;
        let done = migrate(&path, &key, &mut |count| rows = count).unwrap().unwrap();
        assert_eq!((done.from, done.to, rows), (found, known, 701));
        // The backup is the old store and can itself be migrated.
        assert_eq!(FileHeader::read(&FileDisk::open(&done.backup).unwrap()).unwrap().version, found);
        let again = folder.path().join("again");
        fs::copy(&done.backup, &again).unwrap();
        assert!(migrate(&again, &key, &mut |_| {}).unwrap().is_some());
        assert!(bundles_of(&Store::open(&again, &key, &StoreOptions::default()).unwrap()) == before);
        let store = open().unwrap();
        assert!(bundles_of(&store) == before);
        assert_eq!(store.view().row("a", &[1]).unwrap(), Some(vec![2]));
        drop(store);
        assert_eq!(migrate(&path, &key, &mut |_| {}), Ok(None));
        assert_eq!(migrate(&path, &StoreKey::new([6; 32]), &mut |_| {}), Ok(None));
    }

    fn bundles_of(store: &Store) -> Vec<Vec<u8>> {
        let mut bundles = Vec::new();
        let view = store.put_rows(&[]).unwrap();
        view.layers()
            .each_row("bundle", &mut |_, bundle| {
                bundles.push(bundle.to_vec());
                Ok(())
            })
            .unwrap();
        bundles
    }
}
