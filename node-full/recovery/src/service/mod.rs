//! The continuous backup of a running node.
//!
//! One thread uploads changes. Another makes full backups and replaces the kit, so that neither delays an upload. A third
//! reports problems, also while the others hang.

mod maintenance;
mod outage;
mod progress;
mod setup;
mod uploader;

pub use setup::SetupRequest;

use crate::{
    code::RecoveryCode,
    kit::{Kit, records_epoch},
    repository::{Repository, WriterState},
    settings::BackupSettings,
};
use maintenance::Maintenance;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    folder::{self, DataFolder},
};
use medproof_ledger::{backup_health::BackupScope, chain::is_backup_synchronous, node::Node};
use medproof_records::PatientRecordStore;
use medproof_store::{FeedPosition, FeedState, StoreView};
use progress::{POLL_INTERVAL, Progress};
use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    thread::{self, JoinHandle},
    time::{Duration, Instant},
};
use uploader::Uploader;

/// The backup of an open node. It does nothing until it is set up. Call [`Self::stop`] to release the node.
pub struct BackupService {
    node: Arc<Node>,
    progress: Arc<Progress>,
    /// Locked before `uploader`, and for the whole of a change of settings.
    maintenance: Mutex<Maintenance>,
    uploader: Mutex<Uploader>,
    /// Held while the kit is read and replaced.
    kit: Mutex<()>,
    threads: Mutex<Vec<JoinHandle<()>>>,
}

impl BackupService {
    /// Starts uploading. Fails if another node has taken this one's place.
    pub fn open(node: Arc<Node>) -> Result<Arc<Self>> {
        Self::require_not_replaced(node.folder())?;
        let progress = Arc::new(Progress::new(BackupSettings::load(node.folder())?));
        node.ledger().store().set_barrier(Arc::<Progress>::clone(&progress));
        let (maintenance, uploader, kit, threads) = Default::default();
        let service = Arc::new(Self { node, progress, maintenance, uploader, kit, threads });
        let weak = Arc::downgrade(&service);
        let upgrade = move || weak.upgrade().ok_or_else(|| NodeError::new(Code::NodeStopped));
        let for_keys = upgrade.clone();
        service.node.backup_health().set_key_restorer(move || for_keys()?.restore_record_keys());
        let for_probe = upgrade.clone();
        service.node.backup_health().set_probe(move || for_probe()?.probe());
        service.node.backup_health().set_confirmation(move |scope| upgrade()?.confirm_recoverable(scope));
        service.spawn("backup-upload", Self::run_uploader)?;
        Ok(service)
    }

    /// Fails if the node in `data` has found out that another node took its place.
    pub fn require_not_replaced(data: &DataFolder) -> Result {
        if data.path().join(REPLACED_MARKER).exists() { Err(NodeError::new(Code::NodeBackupReplaced)) } else { Ok(()) }
    }

    /// Starts the scheduled work, and returns once the node may join consensus. The backup gets a moment to reveal a
    /// takeover. If a synchronous one is out of reach, the node starts paused.
    pub fn resume(self: &Arc<Self>) -> Result {
        let view = self.node.view();
        match self.progress.settings() {
            None if is_backup_synchronous(&view)? => return Err(NodeError::new(Code::NodeBackupDetached)),
            None if view.feed()?.is_some() => self.node.ledger().store().stop_feed()?,
            None => {}
            Some(_) => self.progress.wait_for_first_attempt()?,
        }
        self.progress.lock().waits_out_outages = true;
        self.spawn("backup-monitor", Self::run_monitor)?;
        self.spawn("backup-maintenance", |service| {
            let applied = service.apply_mode();
            service.progress.update(|state| match applied {
                Ok(()) => state.is_mode_applied = true,
                Err(error) => state.fail(error),
            });
            service.run_maintenance();
        })?;
        loop {
            let state = self.progress.wait(POLL_INTERVAL, |state| state.is_mode_applied || state.failure.is_some());
            state.failure.clone().map_or(Ok(()), Err)?;
            if state.is_mode_applied || self.node.backup_health().is_paused() {
                return Ok(());
            }
        }
    }

    /// Waits until the node must stop, for example because it was replaced.
    pub async fn supervise(&self) -> NodeError {
        loop {
            tokio::time::sleep(POLL_INTERVAL).await;
            if let Some(error) = self.failure() {
                return error;
            }
        }
    }

    /// Returns the reason why the backup has stopped the node, if it has.
    pub fn failure(&self) -> Option<NodeError> {
        self.progress.lock().failure.clone()
    }

    /// Uploads the last changes and ends the threads. Does not wait long for a storage that hangs.
    pub fn stop(&self) {
        self.begin_shutdown();
        self.progress.update(|state| state.is_stopping = true);
        let (threads, start) = (std::mem::take(&mut *lock(&self.threads)), Instant::now());
        while !threads.iter().all(JoinHandle::is_finished) && start.elapsed() < STOP_TIMEOUT {
            thread::sleep(Duration::from_millis(5));
        }
    }

    /// Makes the store synchronous if the settings say so, and asynchronous otherwise.
    fn apply_mode(&self) -> Result {
        self.set_synchronous(self.progress.settings().is_some_and(|settings| settings.synchronous))
    }

    fn set_synchronous(&self, is_synchronous: bool) -> Result {
        let ledger = self.node.ledger();
        let changed = if is_synchronous {
            recording_feed(&ledger.view())?;
            ledger.begin_synchronous_backup(&self.node.folder().signing())
        } else {
            ledger.end_synchronous_backup()
        };
        changed.map_err(|error| self.failure().unwrap_or(error))
    }

    /// Waits briefly until a recovery would keep every change so far.
    fn confirm_recoverable(&self, scope: BackupScope) -> Result {
        let Some(settings) = self.progress.settings() else { return Ok(()) };
        // The kit may drop an old key only once the backup has the records that were encrypted again.
        let epoch = (scope == BackupScope::ChangesAndKit).then(|| records_epoch(self.node.folder())).transpose()?;
        self.progress.confirm(&recording_feed(&self.node.view())?)?;
        epoch.map_or(Ok(()), |epoch| self.refresh_kit(&settings, epoch))
    }

    /// Waits until the backup has every change so far.
    fn flush(&self) -> Result {
        self.progress.wait_for(recording_feed(&self.node.view())?.next)
    }

    fn refresh_kit(&self, settings: &BackupSettings, min_epoch: u32) -> Result {
        let _held = lock(&self.kit);
        let refreshed = Kit::refresh(settings, self.node.folder(), min_epoch);
        self.progress.lock().kit_error = refreshed.clone().err();
        refreshed
    }

    /// Brings the kit up to date, if there is one. Fails while the node is paused.
    pub(crate) fn update_kit(&self) -> Result {
        self.require_not_paused()?;
        self.progress.settings().map_or(Ok(()), |settings| self.refresh_kit(&settings, 0))
    }

    /// Writes to the backup and rewrites the kit, to show that both would take a new key.
    fn probe(&self) -> Result {
        let Some(settings) = self.progress.settings() else { return Ok(()) };
        let repository = Repository::new(&settings.storage, self.node.folder())?;
        repository.require_marker()?;
        repository.objects.probe()?;
        self.flush()?;
        self.refresh_kit(&settings, 0)?;
        let _held = lock(&self.kit);
        folder::write_private(&settings.kit, &folder::read(&settings.kit)?)
    }

    /// Restores keys only while records do not open, because the kit may still have one that an erasure has destroyed.
    fn restore_record_keys(&self) -> Result {
        let Some(settings) = self.progress.settings() else { return Ok(()) };
        let data = self.node.folder();
        match PatientRecordStore::verify(data, self.node.ledger().clone()) {
            Err(error) if error.code() == Code::RecordSealed => {
                Kit::read(&settings.kit, &RecoveryCode::load(data)?)?.restore_records_keys(data)
            }
            verified => verified.map(drop),
        }
    }

    fn run_uploader(&self) {
        while self.progress.wait_for_upload_turn() {
            self.upload(WriterState::Running);
        }
        if self.failure().is_none() {
            self.upload(WriterState::Stopped);
        }
    }

    fn spawn(self: &Arc<Self>, name: &str, run: fn(&Self)) -> Result {
        let service = Arc::clone(self);
        let thread = thread::Builder::new().name(name.into()).spawn(move || run(&service));
        lock(&self.threads).push(thread.map_err(|cause| NodeError::new(Code::CliRuntime).caused_by(cause))?);
        Ok(())
    }
}

/// Returns the state of the change feed. A ledger that was restored or fetched in another way has none.
fn recording_feed(view: &StoreView) -> Result<FeedState> {
    view.feed()?.filter(|feed| feed.is_recording).ok_or_else(|| NodeError::new(Code::NodeBackupDetached))
}

/// Returns the position after the feed's last gap. A recovery needs a full backup from there on.
fn last_gap_end(feed: &FeedState) -> Option<FeedPosition> {
    (feed.complete_from > 0).then_some(FeedPosition { number: feed.complete_from, ..feed.next })
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The file that keeps a replaced node from starting, even when it cannot reach the backup.
const REPLACED_MARKER: &str = "replaced";

const STOP_TIMEOUT: Duration = Duration::from_secs(10);
