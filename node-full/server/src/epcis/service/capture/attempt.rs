//! Counts crashes during a job, so that one document cannot cause a crash loop.
//!
//! The count is incremented on disk before the work starts, and decremented when the work ends or is cancelled. Only a
//! crash, a kill or a panic leaves it incremented.

use super::{request::CaptureRequest, storage};
use medproof_basics::{
    error::Result,
    rows::{RowChange, RowStore},
};

/// One run of a capture job. Starting the run increments the job's crash count on disk. The increment is undone when
/// the run finishes, or is dropped without a panic.
pub(super) struct JobAttempt<'r> {
    rows: &'r dyn RowStore,
    /// The row that restores the earlier count.
    restore: Option<RowChange>,
}

impl<'r> JobAttempt<'r> {
    /// Records one more run of a job that has crashed `crashes` times.
    pub(super) fn begin(rows: &'r dyn RowStore, request: &CaptureRequest, crashes: u8) -> Result<Self> {
        rows.put(vec![storage::crashes_row(request, crashes.saturating_add(1))])?;
        Ok(Self { rows, restore: Some(storage::crashes_row(request, crashes)) })
    }

    /// Writes the changes that end the job. They must include the removal of its crash count.
    pub(super) fn finish(mut self, changes: Vec<RowChange>) -> Result {
        self.rows.put(changes)?;
        self.restore = None;
        Ok(())
    }
}

impl Drop for JobAttempt<'_> {
    fn drop(&mut self) {
        let Some(restore) = self.restore.take().filter(|_| !std::thread::panicking()) else { return };
        if let Err(error) = self.rows.put(vec![restore]) {
            tracing::error!(code = error.code().as_str(), "a stopped capture job will count as a crash");
        }
    }
}

/// Maximum number of crashes per job. A job that reaches this limit is abandoned.
pub(super) const MAX_CRASHES: u8 = 2;
