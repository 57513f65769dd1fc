//! Replication lag of an external server, for the log, `status` and the metrics.

use crate::api::fault::{Fault, Result};
use medproof_core::header::Height;
use std::{
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

/// The result of the latest replication round with one server.
pub(crate) struct Lag {
    /// Its section in the configuration.
    pub(crate) name: &'static str,
    pause: Duration,
    last: Mutex<Round>,
}

struct Round {
    at: Instant,
    height: Height,
    fault: Option<Fault>,
}

impl Lag {
    /// Creates a tracker for a server with `pause` between rounds.
    pub(crate) fn new(name: &'static str, pause: Duration) -> Self {
        Self { name, pause, last: Mutex::new(Round { at: Instant::now(), height: Height(0), fault: None }) }
    }

    /// Records the server's height or an error. A persistent error is logged only once.
    pub(crate) fn note(&self, end: &Result<Height>) {
        let mut last = self.last();
        match end {
            Ok(height) => *last = Round { at: Instant::now(), height: *height, fault: None },
            Err(fault) => {
                if last.fault.replace(fault.clone()).is_none_or(|before| before.code() != fault.code()) {
                    tracing::warn!(server = self.name, %fault, "the node will try again");
                }
            }
        }
    }

    pub(crate) fn height(&self) -> Height {
        self.last().height
    }

    /// Returns true if the last round failed or the current one is overdue.
    pub(crate) fn is_late(&self) -> bool {
        let last = self.last();
        last.fault.is_some() || last.at.elapsed() > self.pause + PATIENCE
    }

    fn last(&self) -> MutexGuard<'_, Round> {
        self.last.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

const PATIENCE: Duration = Duration::from_secs(10);
