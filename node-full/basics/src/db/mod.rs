//! Typed tables and transactions over the node's own rows.
//!
//! ```text
//! lock the scope ─► snapshot ─► run the closure ─► queue its writes ─► unlock ─► wait for the disk ─► return
//! ```
//!
//! A transaction sees one snapshot, the transactions queued before it, and its own writes. Transactions that queue up
//! during a disk write share the next one. Readers outside a transaction see only durable rows.
//!
//! ```
//! use medproof_basics::{db::{Database, Json, Table}, error::Result};
//! use medproof_core::identity::MemberId;
//!
//! const NOTES: Table<(MemberId, u64), Json<String>> = Table::new("note");
//!
//! fn add_note(db: &Database, member: MemberId, text: &String) -> Result<u64> {
//!     db.write(member, |tx| {
//!         let newest = NOTES.under(tx, &member).descending().first()?;
//!         let number = newest.map_or(1, |((_, number), _)| number + 1);
//!         NOTES.insert(tx, &(member, number), text)?;
//!         Ok(number)
//!     })
//! }
//! ```

mod codec;
mod compression;
mod keyed_mutex;
mod overlay;
mod queue;
mod range;
pub mod rows;
mod source;
mod table;
#[cfg(test)]
mod tests;
mod transaction;
mod write_set;

use self::rows::RowStore;
use crate::error::{NodeError, Result};
pub use codec::{Codec, CodecError, Json, Prefix, Terminated, Value};
pub use compression::{Compressed, compress, decompress};
pub use keyed_mutex::AsyncMutex;
pub use overlay::Overlay;
pub use queue::{CommitQueue, Scope};
pub use range::Rows;
pub use source::{KeyRange, Readable, Snapshot};
use std::{fmt, sync::Arc};
pub use table::{IndexEntries, Table};
pub use transaction::Transaction;

/// A handle to the node's tables. It is cheap to clone.
#[derive(Clone)]
pub struct Database {
    rows: Arc<dyn RowStore>,
    queue: Arc<CommitQueue>,
}

impl Database {
    /// Opens the tables in `rows`. All handles to one store share its locks.
    pub fn new(rows: Arc<dyn RowStore>) -> Self {
        Self { queue: rows.commit_queue(), rows }
    }

    /// Returns a snapshot of the durable rows.
    pub fn read(&self) -> Snapshot {
        Snapshot::of(&self.rows)
    }

    /// Runs `work` on a snapshot of the durable rows, and discards its writes. Takes no lock.
    pub fn inspect<T>(&self, work: impl FnOnce(&Transaction<'_>) -> T) -> T {
        work(&Transaction::new(&self.read()))
    }

    /// Runs `work` in a transaction, and returns once everything that it wrote or read is durable. If `work` fails,
    /// nothing is written.
    ///
    /// Transactions of one scope run one after another, so all that read and then change the same rows must name the
    /// same scope. `work` must not start another transaction; that is an error.
    pub fn write<T, E: From<NodeError>>(
        &self,
        scope: impl Into<Scope>,
        work: impl FnOnce(&Transaction<'_>) -> std::result::Result<T, E>,
    ) -> std::result::Result<T, E> {
        self.queue.run(&*self.rows, scope.into(), work)
    }

    /// Like [`Self::write`], but waits without occupying a thread. `work` runs on the runtime's worker, so it must be
    /// short. If the future is dropped, the transaction may still be written.
    pub async fn write_async<T, E: From<NodeError>>(
        &self,
        scope: impl Into<Scope>,
        work: impl FnOnce(&Transaction<'_>) -> std::result::Result<T, E>,
    ) -> std::result::Result<T, E> {
        self.queue.run_async(&*self.rows, scope.into(), work).await
    }

    /// Runs `fill`, which derives rows from those of earlier releases, unless it has already completed under this name.
    pub fn backfill(&self, name: &'static str, fill: impl FnOnce() -> Result) -> Result {
        let name = name.to_owned();
        if BACKFILLED.contains(&self.read(), &name)? {
            return Ok(());
        }
        fill()?;
        self.write(BACKFILLED.name(), |tx| BACKFILLED.insert(tx, &name, &()))
    }

    /// Makes every [`Self::backfill`] run again, because an earlier release has written rows since.
    pub fn repeat_backfills(&self) -> Result {
        self.write(BACKFILLED.name(), |tx| BACKFILLED.all(tx).keys().try_for_each(|name| BACKFILLED.remove(tx, &name?)))
    }

    /// Returns the mutex for `key`, for work that spans several transactions or waits for the ledger.
    pub fn mutex(&self, name: &'static str, key: &impl Codec) -> AsyncMutex {
        self.queue.mutexes.get((name, key.encoded()))
    }

    /// Writes rows that no concurrent caller changes, such as those under a request's own ID. Takes no lock, and waits
    /// for the disk without occupying a thread.
    pub async fn append(&self, work: impl FnOnce(&Transaction<'_>) -> Result) -> Result {
        let changes = Transaction::collect(&self.read(), work)?;
        if changes.is_empty() { Ok(()) } else { self.rows.put_async(changes).await }
    }
}

impl fmt::Debug for Database {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Database").finish_non_exhaustive()
    }
}

/// Like [`Database::write`], for released functions that borrow the store.
pub fn write_to<T>(
    rows: &dyn RowStore,
    scope: impl Into<Scope>,
    work: impl FnOnce(&Transaction<'_>) -> Result<T>,
) -> Result<T> {
    rows.commit_queue().run(rows, scope.into(), work)
}

/// The names of the backfills that need not start again. See [`Database::backfill`].
pub const BACKFILLED: Table<String, ()> = Table::new("backfilled");
