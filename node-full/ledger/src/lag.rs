//! Tracks how far an external server (PostgreSQL or object storage) is behind, for logging, the `status` command and
//! metrics.

use medproof_basics::error::{NodeError, Result};
use medproof_core::header::Height;
use std::{
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

/// The result of the latest replication round with one server.
pub struct ReplicationLag {
    /// The name of the server's section in the configuration file.
    pub name: &'static str,
    interval: Duration,
    last: Mutex<ReplicationRound>,
}

struct ReplicationRound {
    at: Instant,
    height: Height,
    error: Option<NodeError>,
}

impl ReplicationLag {
    /// Creates a tracker for a server with `interval` between rounds.
    pub(crate) fn new(name: &'static str, interval: Duration) -> Self {
        Self {
            name,
            interval,
            last: Mutex::new(ReplicationRound { at: Instant::now(), height: Height(0), error: None }),
        }
    }

    /// Records the server's height or an error. A persistent error is logged only once.
    pub fn record(&self, result: &Result<Height>) {
        let mut last = self.last();
        match result {
            Ok(height) => *last = ReplicationRound { at: Instant::now(), height: *height, error: None },
            Err(error) => {
                if last.error.replace(error.clone()).is_none_or(|before| before.code() != error.code()) {
                    tracing::warn!(server = self.name, fault = %error, "the node will try again");
                }
            }
        }
    }

    /// Returns the last height that the server is known to have.
    pub fn height(&self) -> Height {
        self.last().height
    }

    /// Returns true if the last round failed or the current one is overdue.
    pub fn is_late(&self) -> bool {
        let last = self.last();
        last.error.is_some() || last.at.elapsed() > self.interval + ROUND_TIMEOUT
    }

    fn last(&self) -> MutexGuard<'_, ReplicationRound> {
        self.last.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

const ROUND_TIMEOUT: Duration = Duration::from_secs(10);
