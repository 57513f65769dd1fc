//! How far the copy on another server is, for the log, `status` and the metrics.

use crate::api::fault::{Fault, Result};
use medproof_core::header::Height;
use std::{
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

/// What the last round with one server showed.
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
    /// For a server with `pause` between two rounds.
    pub(crate) fn new(name: &'static str, pause: Duration) -> Self {
        Self { name, pause, last: Mutex::new(Round { at: Instant::now(), height: Height(0), fault: None }) }
    }

    /// Notes the height that the server has, or what went wrong. A lasting fault is logged once.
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

    /// Whether the last round failed, or the present one does not end.
    pub(crate) fn is_late(&self) -> bool {
        let last = self.last();
        last.fault.is_some() || last.at.elapsed() > self.pause + PATIENCE
    }

    fn last(&self) -> MutexGuard<'_, Round> {
        self.last.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

const PATIENCE: Duration = Duration::from_secs(10);
