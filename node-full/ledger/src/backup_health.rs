//! The health of the continuous backup, which its service publishes for the rest of the node.

use medproof_basics::error::{NodeError, Result};
use std::sync::{Mutex, OnceLock, PoisonError};

/// The backup's warnings, and a way to test it.
#[derive(Default)]
pub struct BackupHealth {
    warnings: Mutex<Vec<NodeError>>,
    probe: OnceLock<Probe>,
}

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

    /// Fails if the node has a kit or a continuous backup that it cannot write right now.
    pub fn probe(&self) -> Result {
        self.probe.get().map_or(Ok(()), |probe| probe())
    }

    /// Sets the test that [`Self::probe`] runs. Only the first one counts.
    pub fn set_probe(&self, probe: impl Fn() -> Result + Send + Sync + 'static) {
        self.probe.get_or_init(|| Box::new(probe));
    }
}
