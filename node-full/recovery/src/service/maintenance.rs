//! Scheduled work: replacing the kit, full backups, retention and watching the standby.

use super::{BackupService, last_gap_end, lock, recording_feed};
use crate::{
    full_backup::FullBackup,
    kit::records_epoch,
    repository::{Repository, STANDBY, StandbyReport, unless_damaged},
    settings::BackupSettings,
    staging::REHEARSAL_TASK,
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    folder::TaskTempDir,
    keyring::to_hex,
};
use medproof_ledger::{backup, node::store_key};
use medproof_rules::RULES_VERSION;
use std::time::{Duration, Instant};

/// The memory of the maintenance thread.
#[derive(Default)]
pub(super) struct Maintenance {
    repository: Option<Repository>,
    /// The newest full backup, and when the repository last listed it.
    newest: Option<(FullBackup, Instant)>,
    is_pruned: bool,
    failed_at: Option<Instant>,
}

impl BackupService {
    pub(super) fn run_maintenance(&self) {
        while self.progress.sleep(INTERVAL) {
            let mut maintenance = lock(&self.maintenance);
            let Some(settings) = self.progress.settings() else { continue };
            if self.progress.lock().upload_error.is_some()
                || maintenance.failed_at.is_some_and(|at| at.elapsed() < RETRY_DELAY)
            {
                continue;
            }
            let error = self.maintain(&mut maintenance, &settings).err();
            if let Some(error) = &error {
                tracing::error!(%error, "the scheduled work of the backup failed");
                *maintenance = Maintenance { failed_at: Some(Instant::now()), ..Maintenance::default() };
            }
            self.progress.lock().full_backup_error = error;
        }
    }

    fn maintain(&self, maintenance: &mut Maintenance, settings: &BackupSettings) -> Result {
        // The kit may drop an old key only once the backup has the records that were encrypted again.
        let epoch = records_epoch(self.node.folder())?;
        if self.flush().is_err() {
            // The uploader reports this.
            return Ok(());
        }
        let is_kit_current = self.refresh_kit(settings, epoch).is_ok();
        let repository = match &mut maintenance.repository {
            Some(repository) => repository,
            none => none.insert(Repository::new(&settings.storage, self.node.folder())?),
        };
        self.watch_standby(repository, epoch)?;
        if maintenance.newest.as_ref().is_none_or(|(_, listed)| listed.elapsed() > LIST_INTERVAL) {
            maintenance.newest = self.list_full(repository)?.into_iter().next().map(|full| (full, Instant::now()));
            self.progress.update(|state| state.newest_full = maintenance.newest.as_ref().map(|(full, _)| full.next));
        }
        if maintenance.newest.as_ref().map_or(Ok(true), |(full, _)| self.is_outdated(full, settings, epoch))? {
            maintenance.newest = Some((self.make_full_backup(repository, &mut |_| {})?, Instant::now()));
            maintenance.is_pruned = false;
        }
        // An outdated kit may open only the older backups.
        let is_opened_by_kit = || Ok::<_, NodeError>(is_kit_current || repository.has_single_epoch()?);
        if !maintenance.is_pruned && is_opened_by_kit()? {
            repository.prune(settings.keep.get() as usize)?;
            // An interrupted rehearsal leaves a ledger and its keys behind, which must not outlive an erasure.
            drop(TaskTempDir::new(self.node.folder(), REHEARSAL_TASK));
            self.list_full(repository)?;
            maintenance.is_pruned = true;
        }
        Ok(())
    }

    /// Lists the full backups, newest first, and publishes whether one predates an erasure.
    fn list_full(&self, repository: &Repository) -> Result<Vec<FullBackup>> {
        let backups = repository.full_backups()?;
        self.node.backup_health().set_oldest_records_epoch(backups.iter().map(|it| it.records_epoch).min());
        Ok(backups)
    }

    fn is_outdated(&self, full: &FullBackup, settings: &BackupSettings, epoch: u32) -> Result<bool> {
        let feed = recording_feed(&self.node.view())?;
        let is_before_gap = Some(full.next) < last_gap_end(&feed);
        let age_hours = self.node.clock().now().0.abs_diff(full.time_ms) / HOUR_MS;
        Ok(is_before_gap || full.records_epoch < epoch || age_hours >= settings.full_every_hours.get().into())
    }

    pub(super) fn make_full_backup(
        &self,
        repository: &Repository,
        progress: &mut dyn FnMut(u64),
    ) -> Result<FullBackup> {
        let data = self.node.folder();
        let (records_epoch, time, view) = (records_epoch(data)?, self.node.clock().now(), self.node.view());
        let (next, scratch) = (recording_feed(&view)?.next, TaskTempDir::new(data, "full-backup")?);
        let manifest = view.backup_to(&scratch.file("copy"), &store_key(data)?, progress)?;
        drop(view);
        // A replaced node must not store a backup with changes from beyond its fence.
        self.progress.wait_for(next)?;
        let full = FullBackup { next, time_ms: time.0, records_epoch, sha256: to_hex(&manifest.file_hash.0) };
        repository.upload_full(&full, &scratch.file("copy"))?;
        self.list_full(repository)?;
        self.progress.update(|state| state.newest_full = Some(next));
        backup::record_time(self.node.ledger().store(), time)?;
        tracing::info!(bytes = manifest.file_bytes, "made a full backup");
        Ok(full)
    }

    fn watch_standby(&self, repository: &Repository, epoch: u32) -> Result {
        let report = unless_damaged(repository.read_json::<StandbyReport>(STANDBY))?;
        let problem = report.and_then(|report| standby_problem(report, self.node.clock().now().0, epoch));
        self.progress.lock().standby_warning = problem.map(NodeError::new);
        Ok(())
    }
}

fn standby_problem(report: StandbyReport, now_ms: u64, epoch: u32) -> Option<Code> {
    if now_ms.abs_diff(report.time_ms) > STANDBY_TIMEOUT_MS {
        return Some(Code::NodeStandbyLate);
    }
    if report.rules_version < RULES_VERSION {
        return Some(Code::NodeStandbyVersion);
    }
    (report.records_epoch < epoch).then_some(Code::NodeStandbyKey)
}

const INTERVAL: Duration = Duration::from_secs(3);
const RETRY_DELAY: Duration = Duration::from_secs(60);
const LIST_INTERVAL: Duration = Duration::from_secs(60);
const STANDBY_TIMEOUT_MS: u64 = 60_000;
const HOUR_MS: u64 = 3_600_000;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_standby_of_an_earlier_release_is_a_problem() -> serde_json::Result<()> {
        let released: StandbyReport = serde_json::from_str(r#"{"time_ms":1,"records_epoch":0}"#)?;
        assert_eq!(standby_problem(released, 1, 0), Some(Code::NodeStandbyVersion));
        assert_eq!(standby_problem(StandbyReport { rules_version: RULES_VERSION, ..released }, 1, 0), None);
        Ok(())
    }
}
