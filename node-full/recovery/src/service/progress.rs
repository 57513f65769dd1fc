//! The state that the backup's threads share with the writers that wait for them.

use super::{lock, recording_feed};
use crate::settings::BackupSettings;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_ledger::chain::is_backup_synchronous;
use medproof_store::{FeedPosition, StoreError, StoreView, WriteBarrier};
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
            if stalled_polls > MAX_STALLED_POLLS {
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

    fn wait(&self, timeout: Duration, is_done: impl Fn(&State) -> bool) -> MutexGuard<'_, State> {
        let waited = self.changed.wait_timeout_while(self.lock(), timeout, |state| !is_done(state));
        waited.unwrap_or_else(PoisonError::into_inner).0
    }
}

impl WriteBarrier for Progress {
    fn check(&self) -> std::result::Result<(), StoreError> {
        self.lock().failure.as_ref().map_or(Ok(()), |failure| Err(refusal(failure)))
    }

    fn wait(&self, view: &StoreView) -> std::result::Result<(), StoreError> {
        let wait = || if is_backup_synchronous(view)? { self.wait_for(recording_feed(view)?.next) } else { Ok(()) };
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

    pub(super) fn fail_as_unreachable(&mut self) {
        self.fail(self.unreachable());
    }

    /// Returns the problems that the operator should know of.
    pub(super) fn warnings(&self, is_stalled: bool) -> Vec<NodeError> {
        let Some(settings) = &self.settings else { return Vec::new() };
        let cause = self.upload_error.as_ref().or(self.full_backup_error.as_ref());
        let failing = (is_stalled || cause.is_some()).then(|| self.storage_error(Code::NodeBackupFailing, cause));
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

    fn unreachable(&self) -> NodeError {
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

/// Returns the system's text for an error, or else its code.
fn cause_of(error: &NodeError) -> &str {
    error.values().iter().find(|(name, _)| *name == "cause").map_or(error.code().as_str(), |(_, cause)| cause)
}

const UPLOAD_INTERVAL: Duration = Duration::from_secs(1);
const FIRST_ATTEMPT_TIMEOUT: Duration = Duration::from_secs(5);

pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// The timeout of a synchronous backup, 20 s. It counts polls, so that a pause of the whole process does not use it up.
pub(super) const MAX_STALLED_POLLS: u64 = 80;
