//! The runner of durable jobs: operations that span the ledger and the node's rows.
//!
//! ```text
//! store the intent ─► advance: send events under derived IDs ─► one transaction: write the rows, remove the intent
//! ```
//!
//! Consensus and the node's rows cannot share a transaction. So a request stores its intent together with its other
//! rows and then calls [`run`]. A background task calls [`resume_all`], which completes what a crash, a timeout or a
//! missing quorum interrupted.

use crate::api::problem::Problem;
use futures_util::{StreamExt, future::join_all, stream};
use medproof_basics::{
    db::{Codec, Database, Scope, Table, Transaction, Value},
    error,
};

/// A kind of durable job.
pub trait Job: Sync {
    /// The identity of one job.
    type Key: Codec + Send + Sync;

    /// The stored description of the work.
    type Intent: Value<Item: Send + Sync>;

    /// The data that [`Self::advance`] passes to [`Self::finish`].
    type Output;

    /// The unfinished jobs.
    const PENDING: Table<Self::Key, Self::Intent>;

    /// Returns the scope in which the intent is stored.
    fn scope(key: &Self::Key) -> Scope;

    /// Does the work that is left, or returns `None` if the job must wait. It can be interrupted at any point and is
    /// then called again, so it must derive its work from the ledger and the rows.
    fn advance(
        &self,
        key: &Self::Key,
        intent: &<Self::Intent as Value>::Item,
    ) -> impl Future<Output = Result<Option<Self::Output>, Problem>> + Send;

    /// Writes the rows that complete the job.
    fn finish(&self, _: &Transaction<'_>, _: &Self::Key, _: Self::Output) -> Result<(), Problem> {
        Ok(())
    }

    /// Notifies others once the rows of [`Self::finish`] are durable.
    fn after_commit(&self, _: &Self::Key) {}
}

/// Runs a job, after waiting for another run of the same job. Returns true if it is complete or was never stored.
pub async fn run<J: Job>(db: &Database, job: &J, key: &J::Key) -> Result<bool, Problem> {
    let _guard = db.mutex(J::PENDING.name(), key).lock_owned().await;
    let Some(intent) = J::PENDING.get(&db.read(), key)? else { return Ok(true) };
    let Some(output) = job.advance(key, &intent).await? else { return Ok(false) };
    let is_complete = db.write(J::scope(key), |tx| {
        // A request may have replaced the intent meanwhile. The next run then works on the new one.
        let Some(newest) = J::PENDING.get(tx, key)? else { return Ok(true) };
        if encode::<J>(&newest)? != encode::<J>(&intent)? {
            return Ok(false);
        }
        J::PENDING.remove(tx, key)?;
        job.finish(tx, key, output).map(|()| true)
    })?;
    job.after_commit(key);
    Ok(is_complete)
}

/// Runs the first few of these jobs at once, and leaves the others to the background task.
pub async fn run_each<J: Job>(db: &Database, job: &J, keys: Vec<J::Key>) -> Result<(), Problem> {
    let runs: Vec<_> = keys.iter().take(MAX_CONCURRENT_JOBS).map(|key| run(db, job, key)).collect();
    join_all(runs).await.into_iter().try_for_each(|result| result.map(drop))
}

/// Runs the pending jobs of one kind, several at once so that their events can share a block. A job that fails is
/// logged, stays pending and does not hold up the others. Returns false if any failed.
pub async fn resume_all<J: Job>(db: &Database, job: &J) -> bool {
    let resume = |key: error::Result<J::Key>| async move { run(db, job, &key?).await };
    let runs: Vec<_> = J::PENDING.all(&db.read()).keys().map(resume).collect();
    let results: Vec<_> = stream::iter(runs).buffer_unordered(MAX_CONCURRENT_JOBS).collect().await;
    let Some(problem) = results.into_iter().find_map(Result::err) else { return true };
    tracing::warn!(job = J::PENDING.name(), code = problem.code(), "a job failed and will be retried");
    false
}

fn encode<J: Job>(intent: &<J::Intent as Value>::Item) -> Result<Vec<u8>, Problem> {
    Ok(J::Intent::to_row(intent).map_err(|cause| J::PENDING.damaged().with_source(cause))?)
}

const MAX_CONCURRENT_JOBS: usize = 32;
