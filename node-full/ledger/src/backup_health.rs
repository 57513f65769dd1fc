//! The health of the continuous backup, which its service publishes for the rest of the node.

use medproof_basics::error::{NodeError, Result};
use std::sync::{Mutex, OnceLock, PoisonError};
use tokio::sync::watch;

/// The backup's state and warnings, and ways to test it.
#[derive(Default)]
pub struct BackupHealth {
    warnings: Mutex<Vec<NodeError>>,
    oldest_records_epoch: Mutex<Option<u32>>,
    probe: OnceLock<Probe>,
    key_restorer: OnceLock<Probe>,
    confirmation: OnceLock<Confirmation>,
    is_paused: watch::Sender<bool>,
}

/// The data that a recovery needs in order to keep a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum BackupScope {
    /// The store's changes.
    Changes,
    /// The store's changes, and a kit with only the current keys for patient records.
    ChangesAndKit,
}

type Confirmation = Box<dyn Fn(BackupScope) -> Result + Send + Sync>;
type Probe = Box<dyn Fn() -> Result + Send + Sync>;

impl BackupHealth {
    /// Returns the problems of the backup, the recovery kit and the standby. They can be a few seconds old.
    pub fn warnings(&self) -> Vec<NodeError> {
        self.warnings.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Replaces the warnings.
    pub fn set_warnings(&self, warnings: Vec<NodeError>) {
        *self.warnings.lock().unwrap_or_else(PoisonError::into_inner) = warnings;
    }

    /// Returns the oldest epoch of patient records' keys that a full backup needs, once that is known.
    pub fn oldest_records_epoch(&self) -> Option<u32> {
        *self.oldest_records_epoch.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Sets the value of [`Self::oldest_records_epoch`].
    pub fn set_oldest_records_epoch(&self, epoch: Option<u32>) {
        *self.oldest_records_epoch.lock().unwrap_or_else(PoisonError::into_inner) = epoch;
    }

    /// Returns true while a synchronous backup is out of reach. Writes and signatures block until it is back.
    pub fn is_paused(&self) -> bool {
        *self.is_paused.borrow()
    }

    /// Waits until [`Self::is_paused`] is true.
    pub async fn paused(&self) {
        // This cannot fail, because `self` holds the sender.
        let _ = self.is_paused.subscribe().wait_for(|is_paused| *is_paused).await;
    }

    /// Starts or ends the pause. Returns true if that is a change.
    pub fn set_paused(&self, is_paused: bool) -> bool {
        self.is_paused.send_if_modified(|current| std::mem::replace(current, is_paused) != is_paused)
    }

    /// Blocks until a recovery would keep every change so far, and fails if that takes more than a few seconds. Succeeds
    /// without a continuous backup.
    pub fn confirm(&self, scope: BackupScope) -> Result {
        self.confirmation.get().map_or(Ok(()), |confirm| confirm(scope))
    }

    /// Sets the function that [`Self::confirm`] runs. Only the first one counts.
    pub fn set_confirmation(&self, confirm: impl Fn(BackupScope) -> Result + Send + Sync + 'static) {
        self.confirmation.get_or_init(|| Box::new(confirm));
    }

    /// Fails if the node has a kit or a continuous backup that it cannot write right now.
    pub fn probe(&self) -> Result {
        self.probe.get().map_or(Ok(()), |probe| probe())
    }

    /// Copies missing keys of patient records from the kit. Fails if keys are missing and the kit cannot be read.
    pub fn restore_record_keys(&self) -> Result {
        self.key_restorer.get().map_or(Ok(()), |restore| restore())
    }

    /// Sets the function that [`Self::restore_record_keys`] runs. Only the first one counts.
    pub fn set_key_restorer(&self, restore: impl Fn() -> Result + Send + Sync + 'static) {
        self.key_restorer.get_or_init(|| Box::new(restore));
    }

    /// Sets the test that [`Self::probe`] runs. Only the first one counts.
    pub fn set_probe(&self, probe: impl Fn() -> Result + Send + Sync + 'static) {
        self.probe.get_or_init(|| Box::new(probe));
    }
}
