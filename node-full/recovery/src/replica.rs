//! A copy of a node's ledger that follows its backup.

use crate::{
    full_backup::FullBackup,
    kit::{file_names, records_epoch},
    paper_key::PaperKey,
    repository::{CHANGES, Repository, STANDBY, StandbyReport},
    segment::{Segment, object_name},
    settings::BackupSettings,
    staging::Staging,
};
use medproof_basics::{
    clock::Clock,
    code::Code,
    error::{NodeError, Result},
    folder::{self, TaskTempDir},
};
use medproof_ledger::{chain::saved_signing_copy, node::store_key, recovery_key};
use medproof_rules::RULES_VERSION;
use medproof_store::{FeedPosition, Store, StoreError, StoreOptions};
use std::path::Path;

/// A ledger built from the newest usable full backup and the changes after it.
pub struct Replica {
    pub(crate) staging: Staging,
    pub(crate) settings: BackupSettings,
    pub(crate) repository: Repository,
    /// The position of the first change that the ledger lacks, once there is a ledger.
    pub(crate) next: Option<FeedPosition>,
    /// The time up to which the ledger is known to be complete, in Unix ms.
    pub(crate) complete_ms: u64,
    /// Damage that the replica got around by using an older full backup.
    pub(crate) bypassed: Vec<NodeError>,
}

impl Replica {
    /// Opens the replica in `staging`. If the kit is out of reach, the keys from its last reading apply.
    pub fn open(staging: Staging) -> Result<Self> {
        let feed = match open_store(&staging, &staging.folder.store()) {
            Ok(store) => store.view().feed()?,
            // There is no ledger yet, or it is damaged. The backup supplies a new one.
            Err(_) => None,
        };
        if feed.is_some_and(|feed| feed.is_recording) || !file_names(&staging.folder.signing())?.is_empty() {
            // An interrupted takeover has begun to change the ledger and the keys.
            staging.reset()?;
        }
        // The kit may name a new location. A key that is missing shows when the records are checked.
        let _ = staging.refresh();
        let settings = staging.settings()?;
        let repository = Repository::new(&settings.storage, &staging.folder)?;
        repository.require_marker()?;
        let is_same_backup = folder::read(&origin_file(&staging)).ok() == Some(repository.id()?);
        let next = feed.filter(|feed| is_same_backup && !feed.is_recording).map(|feed| feed.next);
        Ok(Self { staging, settings, repository, next, complete_ms: 0, bypassed: Vec::new() })
    }

    /// Applies the new changes as a standby, and tells the primary that the standby is ready.
    pub fn follow(mut self) -> Result {
        self.catch_up(false)?.map_or(Ok(()), Err)?;
        self.require_fencing()?;
        let records_epoch = records_epoch(&self.staging.folder)?;
        let report = StandbyReport { time_ms: Clock::wall().now().0, records_epoch, rules_version: RULES_VERSION };
        self.repository.write_json(STANDBY, &report)?;
        let is_outdated = self.repository.heartbeat()?.is_some_and(|heartbeat| heartbeat.records_epoch > records_epoch);
        if is_outdated { Err(NodeError::new(Code::NodeStandbyKey)) } else { Ok(()) }
    }

    /// Fails unless `key` is the chain's paper key. Loads the ledger if the kit, which may be older, does not know the key.
    pub fn check_paper_key(&mut self, key: &PaperKey) -> Result {
        if key.check_staged(&self.staging).is_ok() {
            return Ok(());
        }
        self.catch_up(true)?;
        let store = open_store(&self.staging, &self.staging.folder.store())?;
        recovery_key::restore(&self.staging.folder, &store.view())?;
        key.check_staged(&self.staging)
    }

    /// Fails unless a fence in this repository stops the primary at once.
    pub(crate) fn require_fencing(&self) -> Result {
        if self.repository.is_turned_off()? {
            return Err(self.repository.error(Code::NodeBackupEnded));
        }
        let store = open_store(&self.staging, &self.staging.folder.store())?;
        if !self.settings.synchronous || saved_signing_copy(&store.view())?.is_none() {
            return Err(NodeError::new(Code::NodeStandbyAsynchronous));
        }
        if self.is_original()? { Ok(()) } else { Err(self.repository.error(Code::NodeBackupCopy)) }
    }

    /// Returns true if the repository is the one that the kit names, without this machine's overrides.
    pub(crate) fn is_original(&self) -> Result<bool> {
        BackupSettings::load(&self.staging.folder)?.map_or(Ok(false), |saved| self.repository.is_original(&saved))
    }

    /// Applies every change that the repository has. Returns the reason if some of them are out of reach.
    ///
    /// The heartbeat shows how far the backup goes. If `is_thorough`, a listing of all segments does too.
    pub(crate) fn catch_up(&mut self, is_thorough: bool) -> Result<Option<NodeError>> {
        if let Some(number) = self.staging.source.full_backup {
            let full = self.repository.full_backups()?.into_iter().nth(number.get() - 1);
            let full = full.ok_or_else(|| self.repository.error(Code::NodeBackupFewer))?;
            if (self.next, self.complete_ms) != (Some(full.next), full.time_ms) && !self.load_full(&full)? {
                return Err(self.repository.damaged(&full));
            }
            return Ok(Some(NodeError::new(Code::NodeBackupEarlier)));
        }
        if self.next.is_some() && self.apply_changes(is_thorough)? {
            return Ok(None);
        }
        for full in self.repository.full_backups()? {
            if Some(full.next) <= self.next || self.load_full(&full)? {
                break;
            }
        }
        Ok(if self.apply_changes(true)? { None } else { Some(self.incomplete()?) })
    }

    pub(crate) fn position(&self) -> Result<FeedPosition> {
        let no_backup = || self.repository.error(Code::NodeBackupAbsent);
        self.next.ok_or_else(|| self.bypassed.first().cloned().unwrap_or_else(no_backup))
    }

    fn incomplete(&self) -> Result<NodeError> {
        Ok(self.repository.objects.error(Code::NodeBackupIncomplete, &object_name(CHANGES, self.position()?)))
    }

    /// Replaces the ledger by a full backup. Returns false if that backup is damaged.
    fn load_full(&mut self, full: &FullBackup) -> Result<bool> {
        let data = &self.staging.folder;
        let scratch = TaskTempDir::new(data, "load")?;
        let path = scratch.file("ledger");
        match self.repository.restore_full(full, data, &path) {
            Err(error) if is_damage(&error) => {
                self.bypassed.push(self.repository.damaged(full));
                return Ok(false);
            }
            restored => restored?,
        }
        let store = open_store(&self.staging, &path)?;
        store.check(&mut |_| {}).damage.pop().map_or(Ok(()), Err)?;
        store.apply_changes(&[], full.next)?;
        store.checkpoint()?;
        drop(store);
        folder::replace(&path, &data.store())?;
        folder::write_private(&origin_file(&self.staging), &self.repository.id()?)?;
        (self.next, self.complete_ms) = (Some(full.next), full.time_ms);
        Ok(true)
    }

    /// Returns true if the ledger reaches the end of the backup.
    fn apply_changes(&mut self, is_thorough: bool) -> Result<bool> {
        let mut next = self.position()?;
        // Look for the end first, because a running node keeps adding segments.
        let heartbeat = self.repository.heartbeat()?;
        let starts = if is_thorough { self.repository.segment_positions()? } else { Vec::new() };
        let store = open_store(&self.staging, &self.staging.folder.store())?;
        loop {
            let (start, segment) = match self.segment_with(next, &starts) {
                Ok(Some(found)) => found,
                Ok(None) => break,
                Err(error) if is_damage(&error) => return Ok(false),
                Err(error) => return Err(error),
            };
            let changes = segment.changes_from(start, next);
            if changes.iter().any(Vec::is_empty) {
                return Ok(false);
            }
            next = segment.end(start);
            store.apply_changes(changes, next)?;
            (self.next, self.complete_ms) = (Some(next), self.complete_ms.max(segment.complete_ms));
        }
        let reached = heartbeat.filter(|heartbeat| heartbeat.next <= next);
        self.complete_ms = self.complete_ms.max(reached.map_or(0, |heartbeat| heartbeat.complete_ms));
        Ok(reached == heartbeat && starts.last().is_none_or(|last| *last < next))
    }

    /// Returns the segment with the change at `position`. A full backup can end inside a segment, which is then among
    /// `starts`.
    fn segment_with(&self, position: FeedPosition, starts: &[FeedPosition]) -> Result<Option<(FeedPosition, Segment)>> {
        if let Some(segment) = self.repository.segment(position)? {
            return Ok(Some((position, segment)));
        }
        let Some(start) = starts.iter().copied().rfind(|start| start.term == position.term && *start < position) else {
            return Ok(None);
        };
        let segment = self.repository.segment(start)?;
        Ok(segment.filter(|segment| !segment.changes_from(start, position).is_empty()).map(|segment| (start, segment)))
    }
}

fn open_store(staging: &Staging, path: &Path) -> Result<Store> {
    Ok(Store::open(path, &store_key(&staging.folder)?, &StoreOptions::default())?)
}

/// Returns the file that names the repository from which the ledger came. Positions mean nothing in another one.
fn origin_file(staging: &Staging) -> std::path::PathBuf {
    staging.folder.path().join(".origin")
}

fn is_damage(error: &NodeError) -> bool {
    [Code::NodeBackupDamaged, Code::NodeObjectsAbsent, Code::from(&StoreError::Manifest)].contains(&error.code())
}
