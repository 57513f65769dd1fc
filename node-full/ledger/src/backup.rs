//! Creates ledger backups and records the time of the last one, so that operators can see when the next is due.

use medproof_basics::{
    clock::Clock,
    code::Code,
    db::{Codec, Table},
    error::{NodeError, Result},
    folder::folder_of,
    rows::RowStore,
};
use medproof_core::header::UnixMillis;
use medproof_store::{BackupManifest, RowWrite, Store, StoreKey, StoreView};
use rustix::fs::Access;
use std::path::Path;

/// Copies the ledger to the new folder `to`, and records the time.
pub fn create(
    store: &Store,
    to: &Path,
    key: &StoreKey,
    clock: &Clock,
    progress: &mut dyn FnMut(u64),
) -> Result<BackupManifest> {
    require_writable_parent(to)?;
    let manifest = store.backup_to(to, key, progress)?;
    // The backup is complete even if its time cannot be recorded.
    if let Err(error) = record_time(store, clock.now()) {
        tracing::warn!(code = error.code().as_str(), "the time of the backup was not kept");
    }
    Ok(manifest)
}

/// Fails with a clear error if the parent of `to` is missing or not writable. Without this check, the store would
/// report a misleading ledger or disk error.
fn require_writable_parent(to: &Path) -> Result {
    let parent = folder_of(to);
    rustix::fs::access(parent.join("."), Access::WRITE_OK).map_err(|cause| {
        NodeError::new(Code::CliBackupFailed).with("cause", format!("{}: {cause}", parent.display())).with_source(cause)
    })
}

/// Records that a backup finished at `time`. The record is written after the copy, so a node restored from that backup
/// does not have it.
pub fn record_time(store: &Store, time: UnixMillis) -> Result {
    store.put_rows(&[RowWrite { table: BACKUPS.name(), key: LAST.encoded(), value: Some(time.encoded()) }])?;
    Ok(())
}

/// Returns the time of the last backup, if any.
pub fn last(rows: &dyn RowStore) -> Result<Option<UnixMillis>> {
    BACKUPS.get(rows, &LAST)
}

/// Returns the time of the last backup in `view`, if any.
pub fn last_in(view: &StoreView) -> Result<Option<UnixMillis>> {
    BACKUPS.get(view, &LAST)
}

/// The time of the last backup, under the key [`LAST`].
const BACKUPS: Table<[u8; 4], UnixMillis> = Table::new("copies");
const LAST: [u8; 4] = *b"last";
