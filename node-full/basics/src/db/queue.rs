//! Scope locks, and the queue of transactions that wait for the disk.
//!
//! A transaction releases its scope as soon as its writes are queued. The next one reads through the queue, so it may
//! depend on writes that are not durable yet. It therefore waits for them too, and fails if they fail.

use super::{KeyRange, Readable, Transaction, source::Indirect, write_set::WriteSet};
use crate::{
    code::Code,
    db::rows::{KeyValuePair, RowStore},
    error::{NodeError, Result},
    group_commit::blocking,
};
use medproof_core::identity::MemberId;
use std::{
    cell::Cell,
    collections::HashSet,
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
    scope_released: Condvar,
    group_written: Condvar,
    pub(super) mutexes: super::keyed_mutex::KeyedMutexes,
}

#[derive(Debug, Default)]
struct State {
    locked: HashSet<Scope>,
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

/// The lock on a scope.
struct ScopeGuard<'a>(&'a CommitQueue, Scope);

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
        // Erasing the closure's type keeps one copy of `execute` and of Tokio's code in the program.
        let mut work = Some(work);
        let mut result = None;
        self.execute(rows, scope, &mut |tx| {
            result = work.take().map(|work| work(tx));
            matches!(result, Some(Ok(_)))
        })?;
        result.ok_or_else(|| NodeError::new(Code::NodeStopped))?
    }

    /// Runs `work`, and commits its writes if it returns true.
    fn execute(&self, rows: &dyn RowStore, scope: Scope, work: &mut dyn FnMut(&Transaction<'_>) -> bool) -> Result {
        if IS_IN_TRANSACTION.get() {
            return Err(NodeError::new(Code::NodeStore).with("cause", "a transaction was started inside another"));
        }
        blocking(|| {
            let outcome = self.stage(rows, scope, work)?;
            outcome.map_or(Ok(()), |outcome| self.wait(rows, &outcome))
        })
    }

    /// Runs `work` under the scope's lock and queues its writes. Returns the outcome that the caller must wait for.
    fn stage(
        &self,
        rows: &dyn RowStore,
        scope: Scope,
        work: &mut dyn FnMut(&Transaction<'_>) -> bool,
    ) -> Result<Option<Outcome>> {
        let _guard = self.lock_scope(scope);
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

    fn lock_scope(&self, scope: Scope) -> ScopeGuard<'_> {
        let is_locked = |state: &mut State| state.locked.contains(&scope);
        let mut state = self.scope_released.wait_while(self.state(), is_locked).unwrap_or_else(PoisonError::into_inner);
        state.locked.insert(scope);
        IS_IN_TRANSACTION.set(true);
        ScopeGuard(self, scope)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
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
        self.0.state().locked.remove(&self.1);
        self.0.scope_released.notify_all();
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
