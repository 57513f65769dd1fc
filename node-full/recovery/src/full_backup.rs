//! Full backups in a repository, and their retention.
//!
//! `full/POSITION/` has the layout of `medproof backup s3://…`. The sealed `index/POSITION` is written last, and binds
//! the backup's hash to its position in the change feed.

use crate::{
    repository::{Repository, unless_damaged},
    segment::{object_name, position_in},
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    folder::{DataFolder, TaskTempDir},
    keyring::to_hex,
};
use medproof_ledger::{node::store_key, objects::backup};
use medproof_store::{BackupManifest, FeedPosition, Store};
use serde::{Deserialize, Serialize};
use std::path::Path;

/// The index entry of a full backup.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub(crate) struct FullBackup {
    /// The position of the first change that it lacks.
    pub(crate) next: FeedPosition,
    pub(crate) time_ms: u64,
    /// The epoch of the oldest key that its patient records may need.
    pub(crate) records_epoch: u32,
    pub(crate) sha256: String,
}

impl Repository {
    /// Returns the full backups with an intact index entry, newest first.
    pub(crate) fn full_backups(&self) -> Result<Vec<FullBackup>> {
        let names = self.objects.list(INDEX, "")?;
        names.iter().rev().filter_map(|name| unless_damaged(self.read_json(name)).transpose()).collect()
    }

    /// Uploads the backup in the folder `from`, after removing the remains of failed uploads.
    pub(crate) fn upload_full(&self, full: &FullBackup, from: &Path) -> Result {
        self.require_marker()?;
        let mut others = self.full_backups()?;
        others.retain(|other| other.next != full.next);
        self.delete_full_except(&others)?;
        backup::send_under(&self.objects, &full.prefix(), from)?;
        self.write_json(&object_name(INDEX, full.next), full)
    }

    /// Downloads and verifies a full backup, and restores it as the file `to`.
    pub(crate) fn restore_full(&self, full: &FullBackup, data: &DataFolder, to: &Path) -> Result {
        let scratch = TaskTempDir::new(data, "restore")?;
        let copy = scratch.file("copy");
        backup::fetch_under(&self.objects, &full.prefix(), &copy)?;
        if to_hex(&BackupManifest::read(&copy)?.file_hash.0) != full.sha256 {
            return Err(self.damaged(full));
        }
        Store::restore(&copy, to, &store_key(data)?)?;
        Ok(())
    }

    pub(crate) fn damaged(&self, full: &FullBackup) -> NodeError {
        self.objects.error(Code::NodeBackupDamaged, &full.prefix())
    }

    /// Returns true if no erasure lies between the full backups.
    pub(crate) fn has_single_epoch(&self) -> Result<bool> {
        Ok(self.full_backups()?.chunk_by(|one, next| one.records_epoch == next.records_epoch).count() <= 1)
    }

    /// Keeps the newest `count` full backups since the last erasure, and the changes since the second newest of them.
    pub(crate) fn prune(&self, count: usize) -> Result {
        let mut kept = self.full_backups()?;
        let Some(newest) = kept.first().cloned() else { return Ok(()) };
        kept.retain(|full| full.records_epoch >= newest.records_epoch);
        kept.truncate(count);
        self.delete_full_except(&kept)?;
        self.delete_segments_before(kept.get(1).unwrap_or(&newest).next)
    }

    fn delete_full_except(&self, kept: &[FullBackup]) -> Result {
        let is_unwanted = |name: &&String| position_in(name).is_some_and(|at| kept.iter().all(|full| full.next != at));
        for folder in [INDEX, FULL] {
            self.objects.list(folder, "")?.iter().filter(is_unwanted).try_for_each(|name| self.objects.delete(name))?;
        }
        Ok(())
    }
}

impl FullBackup {
    fn prefix(&self) -> String {
        object_name(FULL, self.next) + "/"
    }
}

const FULL: &str = "full";
const INDEX: &str = "index";
