//! The continuous backup of a running node.
//!
//! One thread uploads changes. Another makes full backups, replaces the kit and reports problems, so that none of this
//! delays an upload.

mod maintenance;
mod progress;
mod setup;
mod uploader;

pub use setup::SetupRequest;

use crate::{
    kit::Kit,
    repository::{Repository, WriterState},
    settings::BackupSettings,
};
use maintenance::Maintenance;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    folder::{self, DataFolder},
};
use medproof_ledger::{chain::is_backup_synchronous, node::Node};
use medproof_store::{FeedState, StoreView};
use progress::{MAX_STALLED_POLLS, POLL_INTERVAL, Progress};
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
        service
            .node
            .backup_health()
            .set_probe(move || weak.upgrade().ok_or_else(|| NodeError::new(Code::NodeStopped))?.probe());
        service.spawn("backup-upload", Self::run_uploader)?;
        Ok(service)
    }

    /// Fails if the node in `data` has found out that another node took its place.
    pub fn require_not_replaced(data: &DataFolder) -> Result {
        if data.path().join(REPLACED_MARKER).exists() { Err(NodeError::new(Code::NodeBackupReplaced)) } else { Ok(()) }
    }

    /// Starts the scheduled work, and returns once the node may join consensus. A synchronous backup must be reachable for
    /// that; any other gets a moment to reveal a takeover.
    pub fn resume(self: &Arc<Self>) -> Result {
        let view = self.node.view();
        match self.progress.settings() {
            None if is_backup_synchronous(&view)? => return Err(NodeError::new(Code::NodeBackupDetached)),
            None if view.feed()?.is_some() => self.node.ledger().store().stop_feed()?,
            None => {}
            Some(settings) => {
                self.progress.wait_for_first_attempt()?;
                self.set_synchronous(settings.synchronous)?;
            }
        }
        self.spawn("backup-maintenance", Self::run_maintenance)
    }

    /// Waits until the node must stop, because it was replaced or has lost its synchronous backup. Meanwhile, keeps the
    /// node's warnings about the backup current.
    pub async fn supervise(&self) -> NodeError {
        let (mut contacts, mut stalled_polls) = (0, 0);
        loop {
            tokio::time::sleep(POLL_INTERVAL).await;
            let mut state = self.progress.lock();
            stalled_polls = if state.contacts == contacts && state.settings.is_some() { stalled_polls + 1 } else { 0 };
            contacts = state.contacts;
            let is_stalled = stalled_polls > MAX_STALLED_POLLS;
            if is_stalled && is_backup_synchronous(&self.node.view()).unwrap_or(true) {
                state.fail_as_unreachable();
            }
            if let Some(error) = &state.failure {
                return error.clone();
            }
            self.node.backup_health().set_warnings(state.warnings(is_stalled));
        }
    }

    /// Returns the reason why the backup has stopped the node, if it has.
    pub fn failure(&self) -> Option<NodeError> {
        self.progress.lock().failure.clone()
    }

    /// Uploads the last changes and ends the threads. Does not wait long for a storage that hangs.
    pub fn stop(&self) {
        self.progress.update(|state| state.is_stopping = true);
        let (threads, start) = (std::mem::take(&mut *lock(&self.threads)), Instant::now());
        while !threads.iter().all(JoinHandle::is_finished) && start.elapsed() < STOP_TIMEOUT {
            thread::sleep(Duration::from_millis(5));
        }
    }

    fn set_synchronous(&self, is_synchronous: bool) -> Result {
        let ledger = self.node.ledger();
        let changed = if is_synchronous {
            self.flush()?;
            ledger.begin_synchronous_backup(&self.node.folder().signing())
        } else {
            ledger.end_synchronous_backup()
        };
        changed.map_err(|error| self.failure().unwrap_or(error))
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

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The file that keeps a replaced node from starting, even when it cannot reach the backup.
const REPLACED_MARKER: &str = "replaced";

const STOP_TIMEOUT: Duration = Duration::from_secs(10);
