//! The state that the backup's threads share with the writers that wait for them.

use super::{last_gap_end, lock, recording_feed};
use crate::{repository::cause_of, settings::BackupSettings};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_ledger::chain::is_backup_synchronous;
use medproof_store::{FeedPosition, FeedState, StoreError, StoreView, WriteBarrier};
use std::{
    sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

/// The backup's state, with a way to wait for changes.
pub(super) struct Progress {
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Default)]
pub(super) struct State {
    pub(super) settings: Option<Arc<BackupSettings>>,
    /// The position after the last change that the repository has confirmed.
    pub(super) uploaded: Option<FeedPosition>,
    /// The number of successful writes to the repository.
    pub(super) contacts: u64,
    pub(super) failed_uploads: u64,
    /// The position after the newest full backup, once it is known.
    pub(super) newest_full: Option<FeedPosition>,
    /// Whether writes wait for a synchronous backup without a timeout, as they do in a running node.
    pub(super) waits_out_outages: bool,
    /// Whether the store has the mode of the settings with which the node started.
    pub(super) is_mode_applied: bool,
    /// Whether somebody waits for an upload.
    pub(super) is_urgent: bool,
    pub(super) is_stopping: bool,
    pub(super) upload_error: Option<NodeError>,
    pub(super) full_backup_error: Option<NodeError>,
    pub(super) kit_error: Option<NodeError>,
    pub(super) standby_warning: Option<NodeError>,
    /// The reason why the node must stop.
    pub(super) failure: Option<NodeError>,
}

impl Progress {
    pub(super) fn new(settings: Option<BackupSettings>) -> Self {
        let state = State { settings: settings.map(Arc::new), is_urgent: true, ..State::default() };
        Self { state: Mutex::new(state), changed: Condvar::new() }
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    pub(super) fn settings(&self) -> Option<Arc<BackupSettings>> {
        self.lock().settings.clone()
    }

    /// Changes the state and wakes all waiting threads.
    pub(super) fn update(&self, change: impl FnOnce(&mut State)) {
        change(&mut self.lock());
        self.changed.notify_all();
    }

    /// Waits until the repository has all changes before `end`. Fails if uploads make no progress for too long.
    pub(super) fn wait_for(&self, end: FeedPosition) -> Result {
        self.wait_for_upload(end, |_| true)
    }

    /// Waits until a recovery would have all changes of `feed`. Gives up at the first failed upload, or after a timeout.
    pub(super) fn confirm(&self, feed: &FeedState) -> Result {
        let failed_uploads = self.lock().failed_uploads;
        self.update(|state| state.is_urgent = true);
        let is_safe = |state: &State| state.uploaded >= Some(feed.next) && state.newest_full >= last_gap_end(feed);
        let state = self.wait(CONFIRMATION_TIMEOUT, |state| is_safe(state) || state.failed_uploads > failed_uploads);
        if is_safe(&state) {
            Ok(())
        } else {
            Err(state.storage_error(Code::NodeBackupFailing, state.upload_error.as_ref()))
        }
    }

    fn wait_for_upload(&self, end: FeedPosition, may_time_out: fn(&State) -> bool) -> Result {
        self.update(|state| state.is_urgent = true);
        let (mut contacts, mut stalled_polls) = (0, 0);
        loop {
            let state = self.wait(POLL_INTERVAL, |state| state.uploaded >= Some(end) || state.failure.is_some());
            if state.uploaded >= Some(end) {
                return Ok(());
            }
            state.failure.clone().map_or(Ok(()), Err)?;
            stalled_polls = if state.contacts == contacts { stalled_polls + 1 } else { 0 };
            contacts = state.contacts;
            if stalled_polls > MAX_STALLED_POLLS && may_time_out(&state) {
                return Err(state.unreachable());
            }
        }
    }

    /// Waits briefly for the outcome of the first upload. Fails if the node must stop.
    pub(super) fn wait_for_first_attempt(&self) -> Result {
        let state = self.wait(FIRST_ATTEMPT_TIMEOUT, |state| state.contacts > 0 || state.upload_error.is_some());
        state.failure.clone().map_or(Ok(()), Err)
    }

    /// Waits until the next upload is due. Returns false once the service ends.
    pub(super) fn wait_for_upload_turn(&self) -> bool {
        let mut state = self.wait(UPLOAD_INTERVAL, |state| state.is_urgent || state.has_ended());
        state.is_urgent = false;
        !state.has_ended()
    }

    /// Sleeps for `duration`. Returns false once the service ends.
    pub(super) fn sleep(&self, duration: Duration) -> bool {
        !self.wait(duration, State::has_ended).has_ended()
    }

    /// Waits until `is_done` or the timeout, and returns the state.
    pub(super) fn wait(&self, timeout: Duration, is_done: impl Fn(&State) -> bool) -> MutexGuard<'_, State> {
        let waited = self.changed.wait_timeout_while(self.lock(), timeout, |state| !is_done(state));
        waited.unwrap_or_else(PoisonError::into_inner).0
    }
}

impl WriteBarrier for Progress {
    fn check(&self) -> std::result::Result<(), StoreError> {
        self.lock().failure.as_ref().map_or(Ok(()), |failure| Err(refusal(failure)))
    }

    fn wait(&self, view: &StoreView) -> std::result::Result<(), StoreError> {
        // The write is already in the store. If it failed now, its caller would go on as if it were not.
        let upload = || self.wait_for_upload(recording_feed(view)?.next, |state| !state.waits_out_outages);
        let wait = || if is_backup_synchronous(view)? { upload() } else { Ok(()) };
        wait().map_err(|error| {
            self.update(|state| state.fail(error.clone()));
            refusal(&error)
        })
    }
}

impl State {
    /// Makes the node stop. The first reason counts.
    pub(super) fn fail(&mut self, error: NodeError) {
        self.failure.get_or_insert(error);
    }

    /// Returns true if the backup is known to lack changes, until its next full backup.
    pub(super) fn has_gap(&self, feed: &FeedState) -> bool {
        self.newest_full.is_some() && self.newest_full < last_gap_end(feed)
    }

    /// Returns the problems that the operator should know of.
    pub(super) fn warnings(&self, is_stalled: bool, is_paused: bool, has_gap: bool) -> Vec<NodeError> {
        let Some(settings) = &self.settings else { return Vec::new() };
        let gap = has_gap.then(|| NodeError::new(Code::NodeBackupDamaged));
        let cause = self.upload_error.as_ref().or(self.full_backup_error.as_ref()).or(gap.as_ref());
        let code = if is_paused { Code::NodeBackupUnreachable } else { Code::NodeBackupFailing };
        let failing = (is_stalled || cause.is_some()).then(|| self.storage_error(code, cause));
        let stale = |error: &NodeError| {
            if error.code() == Code::NodeKitShared {
                return error.clone();
            }
            NodeError::new(Code::NodeKitStale).with("path", settings.kit.display()).with("cause", cause_of(error))
        };
        [failing, self.kit_error.as_ref().map(stale), self.standby_warning.clone()].into_iter().flatten().collect()
    }

    const fn has_ended(&self) -> bool {
        self.is_stopping || self.failure.is_some()
    }

    pub(super) fn unreachable(&self) -> NodeError {
        self.storage_error(Code::NodeBackupUnreachable, self.upload_error.as_ref())
    }

    fn storage_error(&self, code: Code, cause: Option<&NodeError>) -> NodeError {
        if let Some(error) = cause.filter(|error| error.code() == Code::NodeBackupDetached) {
            return error.clone();
        }
        let url = self.settings.as_ref().map_or("", |settings| &settings.storage.url);
        NodeError::new(code).with("address", url).with("cause", cause.map_or("timeout", cause_of))
    }
}

fn refusal(failure: &NodeError) -> StoreError {
    std::io::Error::other(format!("the backup has stopped this node: {}", failure.code().as_str())).into()
}

const CONFIRMATION_TIMEOUT: Duration = Duration::from_secs(15);
const UPLOAD_INTERVAL: Duration = Duration::from_secs(1);
const FIRST_ATTEMPT_TIMEOUT: Duration = Duration::from_secs(5);

pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// The time after which a silent storage is out of reach, 20 s. It counts polls, so that a pause of the whole process does not use it up.
pub(super) const MAX_STALLED_POLLS: u64 = 80;
