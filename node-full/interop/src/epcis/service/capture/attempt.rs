//! Counts crashes during a job, so that one document cannot cause a crash loop.
//!
//! The count is incremented on disk before the work starts, and decremented when the work ends or is cancelled. Only a
//! crash, a kill or a panic leaves it incremented.

use super::{
    job::CaptureJob,
    request::CaptureRequest,
    storage::{self, JOB_SCOPE},
};
use medproof_basics::{db::Database, error::Result};

/// One run of a capture job. Starting the run increments the job's crash count on disk. The increment is undone when
/// the run finishes, or is dropped without a panic.
pub(super) struct JobAttempt<'r> {
    db: &'r Database,
    request: &'r CaptureRequest,
    /// The earlier count, until the job has ended.
    restore: Option<u8>,
}

impl<'r> JobAttempt<'r> {
    /// Records one more run of a job that has crashed `crashes` times.
    pub(super) fn begin(db: &'r Database, request: &'r CaptureRequest, crashes: u8) -> Result<Self> {
        db.write(JOB_SCOPE, |tx| storage::set_crashes(tx, request, crashes.saturating_add(1)))?;
        Ok(Self { db, request, restore: Some(crashes) })
    }

    /// Stores the ended job, and removes its crash count.
    pub(super) fn finish(mut self, job: &CaptureJob) -> Result {
        self.db.write(JOB_SCOPE, |tx| storage::end_job(tx, self.request, job))?;
        self.restore = None;
        Ok(())
    }
}

impl Drop for JobAttempt<'_> {
    fn drop(&mut self) {
        let Some(restore) = self.restore.take().filter(|_| !std::thread::panicking()) else { return };
        if let Err(error) = self.db.write(JOB_SCOPE, |tx| storage::set_crashes(tx, self.request, restore)) {
            tracing::error!(code = error.code().as_str(), "a stopped capture job will count as a crash");
        }
    }
}

/// Maximum number of crashes per job. A job that reaches this limit is abandoned.
pub(super) const MAX_CRASHES: u8 = 2;
