//! Scope locks, and the queue of transactions that wait for the disk.
//!
//! A transaction releases its scope as soon as its writes are queued. The next one reads through the queue, so it may
//! depend on writes that are not durable yet. It therefore waits for them too, and fails if they fail.

use super::{KeyRange, Readable, Transaction, source::Indirect, write_set::WriteSet};
use crate::{
    code::Code,
    db::rows::{KeyValuePair, RowStore},
    error::{NodeError, Result},
    group_commit::{GroupCommit, blocking},
};
use medproof_core::identity::MemberId;
use std::{
    cell::Cell,
    collections::HashMap,
    mem,
    sync::{Arc, Condvar, Mutex, MutexGuard, OnceLock, PoisonError},
};

/// A set of rows whose transactions run one after another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Scope {
    /// A member's books: stock, bookings on orders, receipts and settings.
    Member(MemberId),
    /// Rows of the whole node that one module owns, such as the accounts.
    Named(&'static str),
}

/// The transactions of one store.
#[derive(Debug, Default)]
pub struct CommitQueue {
    state: Mutex<State>,
    scopes: Mutex<HashMap<Scope, Arc<ScopeLock>>>,
    /// The tasks that wait for the disk. One of them blocks for all.
    waiting_tasks: GroupCommit<Outcome>,
    group_written: Condvar,
    pub(super) mutexes: super::keyed_mutex::KeyedMutexes,
}

#[derive(Debug, Default)]
struct State {
    /// The transactions that are being written.
    writing: Option<Group>,
    /// The transactions for the next write.
    waiting: Group,
}

/// Transactions that share a write.
#[derive(Clone, Debug, Default)]
struct Group {
    writes: Arc<WriteSet>,
    outcome: Outcome,
}

type Outcome = Arc<OnceLock<Result>>;

/// A queued group on top of an older state.
struct QueuedLayer<'a> {
    group: Group,
    base: &'a dyn Readable,
    /// True if the transaction read a table that the group changes.
    was_read: Cell<bool>,
}

/// The lock of one scope.
#[derive(Debug, Default)]
struct ScopeLock {
    threads: Mutex<()>,
    /// Tasks queue up here first, so that only one of them can occupy a thread.
    tasks: tokio::sync::Mutex<()>,
}

/// A held [`ScopeLock`].
struct ScopeGuard<'a> {
    _locked: MutexGuard<'a, ()>,
}

/// Ends the write in progress when dropped, even if the store panicked.
struct WriteGuard<'a>(&'a CommitQueue, Result);

thread_local! {
    static IS_IN_TRANSACTION: Cell<bool> = const { Cell::new(false) };
}

impl CommitQueue {
    pub(super) fn run<T, E: From<NodeError>>(
        &self,
        rows: &dyn RowStore,
        scope: Scope,
        work: impl FnOnce(&Transaction<'_>) -> std::result::Result<T, E>,
    ) -> std::result::Result<T, E> {
        let mut result = Err(NodeError::new(Code::NodeStopped));
        self.execute(rows, scope, &mut storing_result(work, &mut result))?;
        result?
    }

    pub(super) async fn run_async<T, E: From<NodeError>>(
        &self,
        rows: &dyn RowStore,
        scope: Scope,
        work: impl FnOnce(&Transaction<'_>) -> std::result::Result<T, E>,
    ) -> std::result::Result<T, E> {
        let scope = self.scope_lock(scope);
        let mut result = Err(NodeError::new(Code::NodeStopped));
        let turn = scope.tasks.lock().await;
        let outcome = self.stage(rows, &scope, &mut storing_result(work, &mut result))?;
        drop(turn);
        if let Some(outcome) = outcome {
            let wait = |outcomes: &[Arc<Outcome>]| outcomes.iter().try_for_each(|outcome| self.wait(rows, outcome));
            self.waiting_tasks.submit(outcome, wait).await?;
        }
        result?
    }

    /// Runs `work`, and commits its writes if it returns true.
    fn execute(&self, rows: &dyn RowStore, scope: Scope, work: &mut dyn FnMut(&Transaction<'_>) -> bool) -> Result {
        if IS_IN_TRANSACTION.get() {
            return Err(NodeError::new(Code::NodeStore).with("cause", "a transaction was started inside another"));
        }
        blocking(|| {
            let outcome = self.stage(rows, &self.scope_lock(scope), work)?;
            outcome.map_or(Ok(()), |outcome| self.wait(rows, &outcome))
        })
    }

    /// Runs `work` under the scope's lock and queues its writes. Returns the outcome that the caller must wait for.
    fn stage(
        &self,
        rows: &dyn RowStore,
        scope: &ScopeLock,
        work: &mut dyn FnMut(&Transaction<'_>) -> bool,
    ) -> Result<Option<Outcome>> {
        let _guard = scope.lock();
        let state = self.state();
        // Under the lock, no group can leave the queue without being in the snapshot.
        let (view, unversioned) = (rows.snapshot(), Indirect(rows));
        let stored: &dyn Readable = view.as_ref().map_or(&unversioned, |view| view);
        let writing = QueuedLayer::new(state.writing.clone().unwrap_or_default(), stored);
        let waiting = QueuedLayer::new(state.waiting.clone(), &writing);
        drop(state);

        let tx = Transaction::new(&waiting);
        let writes = if work(&tx) { tx.into_writes() } else { WriteSet::default() };
        let dependencies = [waiting.into_dependency(), writing.into_dependency()];

        let mut state = self.state();
        for failed in dependencies.iter().flatten().filter_map(|outcome| outcome.get()) {
            failed.clone()?;
        }
        if writes.is_empty() {
            return Ok(dependencies.into_iter().flatten().next());
        }
        Arc::make_mut(&mut state.waiting.writes).extend(writes);
        Ok(Some(Arc::clone(&state.waiting.outcome)))
    }

    /// Waits for a group's write. If no write is in progress, this caller writes for all that wait.
    fn wait(&self, rows: &dyn RowStore, outcome: &Outcome) -> Result {
        loop {
            let is_pending = |state: &mut State| state.writing.is_some() && outcome.get().is_none();
            let mut state =
                self.group_written.wait_while(self.state(), is_pending).unwrap_or_else(PoisonError::into_inner);
            if let Some(result) = outcome.get() {
                return result.clone();
            }
            let group = mem::take(&mut state.waiting);
            state.writing = Some(group.clone());
            drop(state);
            let mut guard = WriteGuard(self, Err(NodeError::new(Code::NodeStopped)));
            guard.finish(rows.put(group.writes.to_changes()));
        }
    }

    fn scope_lock(&self, scope: Scope) -> Arc<ScopeLock> {
        Arc::clone(self.scopes.lock().unwrap_or_else(PoisonError::into_inner).entry(scope).or_default())
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl ScopeLock {
    fn lock(&self) -> ScopeGuard<'_> {
        let wait = || blocking(|| self.threads.lock().unwrap_or_else(PoisonError::into_inner));
        let guard = ScopeGuard { _locked: self.threads.try_lock().ok().unwrap_or_else(wait) };
        IS_IN_TRANSACTION.set(true);
        guard
    }
}

/// Wraps `work` so that it stores its result and returns true on success. Erasing the closure's type this way keeps one
/// copy of the queue's and of Tokio's code in the program.
fn storing_result<T, E>(
    work: impl FnOnce(&Transaction<'_>) -> std::result::Result<T, E>,
    result: &mut Result<std::result::Result<T, E>>,
) -> impl FnMut(&Transaction<'_>) -> bool {
    let mut work = Some(work);
    move |tx| {
        if let Some(work) = work.take() {
            *result = Ok(work(tx));
        }
        matches!(result, Ok(Ok(_)))
    }
}

impl<'a> QueuedLayer<'a> {
    fn new(group: Group, base: &'a dyn Readable) -> Self {
        Self { group, base, was_read: Cell::new(false) }
    }

    fn into_dependency(self) -> Option<Outcome> {
        self.was_read.get().then_some(self.group.outcome)
    }

    fn writes(&self, table: &str) -> &WriteSet {
        self.was_read.set(self.was_read.get() || self.group.writes.touches(table));
        &self.group.writes
    }
}

impl Readable for QueuedLayer<'_> {
    fn raw_value(&self, table: &'static str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        self.writes(table).value_over(self.base, table, key)
    }

    fn raw_rows(&self, table: &'static str, range: &KeyRange, limit: usize) -> Result<Vec<KeyValuePair>> {
        self.writes(table).rows_over(self.base, table, range, limit)
    }

    fn allows_compact_rows(&self) -> bool {
        self.base.allows_compact_rows()
    }
}

impl WriteGuard<'_> {
    fn finish(&mut self, result: Result) {
        self.1 = result;
    }
}

impl Drop for WriteGuard<'_> {
    fn drop(&mut self) {
        let mut state = self.0.state();
        let written = state.writing.take();
        // The waiting transactions may have read what failed.
        let doomed = self.1.is_err().then(|| mem::take(&mut state.waiting));
        for group in written.into_iter().chain(doomed) {
            group.outcome.get_or_init(|| self.1.clone());
        }
        self.0.group_written.notify_all();
    }
}

impl Drop for ScopeGuard<'_> {
    fn drop(&mut self) {
        IS_IN_TRANSACTION.set(false);
    }
}

impl From<MemberId> for Scope {
    fn from(member: MemberId) -> Self {
        Self::Member(member)
    }
}

impl From<&'static str> for Scope {
    fn from(name: &'static str) -> Self {
        Self::Named(name)
    }
}
