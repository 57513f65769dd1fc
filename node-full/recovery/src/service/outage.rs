//! Pauses the node while its synchronous backup is out of reach.
//!
//! Writes and signatures block as on a slow disk, and the API refuses requests that would join them. Only a successful
//! upload releases them. It creates the segment whose place a fence would take, so a replaced node never resumes.

use super::{
    BackupService,
    progress::{MAX_STALLED_POLLS, POLL_INTERVAL},
    recording_feed,
};
use medproof_basics::error::Result;
use medproof_ledger::chain::is_backup_synchronous;

impl BackupService {
    /// Makes writes fail instead of waiting out an outage, so that the node can stop.
    pub fn begin_shutdown(&self) {
        self.progress.update(|state| {
            state.waits_out_outages = false;
            if self.node.backup_health().is_paused() {
                state.fail(state.unreachable());
            }
        });
    }

    /// Fails during an outage, when a change of settings would block.
    pub(super) fn require_not_paused(&self) -> Result {
        if self.node.backup_health().is_paused() { Err(self.progress.lock().unreachable()) } else { Ok(()) }
    }

    /// Keeps the pause and the node's warnings current, until the service ends.
    pub(super) fn run_monitor(&self) {
        let health = self.node.backup_health();
        let mut contacts = 0;
        let mut stalled_polls = 0;
        while self.progress.sleep(POLL_INTERVAL) {
            let state = self.progress.lock();
            stalled_polls = if state.contacts == contacts && state.settings.is_some() { stalled_polls + 1 } else { 0 };
            contacts = state.contacts;
            let limit = if state.upload_error.is_some() { MAX_FAILING_POLLS } else { MAX_STALLED_POLLS };
            let is_stalled = stalled_polls > limit;
            let is_paused = is_stalled && is_backup_synchronous(&self.node.view()).unwrap_or(true);
            let has_gap = recording_feed(&self.node.view()).is_ok_and(|feed| state.has_gap(&feed));
            health.set_warnings(state.warnings(is_stalled, is_paused, has_gap));
            match (health.set_paused(is_paused), is_paused) {
                (true, true) => {
                    tracing::error!(error = %state.unreachable(), "the node pauses until its backup is back")
                }
                (true, false) => tracing::info!("the backup is back, and the node resumes"),
                (false, _) => {}
            }
        }
    }
}

/// The time after which a storage that answers with errors is out of reach, 5 s.
const MAX_FAILING_POLLS: u64 = 20;
