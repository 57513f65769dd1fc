//! The runner of projections: tables that are derived from the log, or from another append-only sequence.
//!
//! A projection has a cursor, which is the position of the first entry that it has not applied. Its rows and its cursor
//! are committed together, so each entry is applied exactly once, whenever the node crashes. To change the format of a
//! projection, give its cursor and its tables new names; it then starts again from the first entry.

use medproof_basics::{
    db::{Codec, KeyRange, Overlay, Readable, Table, Transaction, Value},
    error::Result,
    rows::KeyValuePair,
};
use medproof_core::{event::EventKind, identity::MemberId, log::LeafIndex};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_store::StoreView;
use std::time::{Duration, Instant};
use tokio::task::block_in_place;

/// A function from a sequence of entries to rows.
pub trait Projection: Sync {
    /// Returns the place where the cursor is stored.
    fn cursor(&self) -> Cursor;

    /// Returns the positions of up to `limit` entries to apply, from `first` on, in ascending order.
    fn positions(&self, index: &LedgerIndex<'_>, first: u64, limit: usize) -> Result<Vec<u64>>;

    /// Applies one entry. `index` includes the entry, and may be newer.
    fn apply(&self, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result;

    /// Does the work for these entries that needs transactions of its own. It is repeated after a crash.
    fn prepare(&self, _: &[u64]) -> Result {
        Ok(())
    }
}

/// The row that holds a projection's cursor.
#[derive(Clone, Copy)]
pub struct Cursor {
    table: Table<Vec<u8>, u64>,
    member: Option<MemberId>,
    scope: &'static str,
}

/// The ledger and the node's rows at one moment, with some projections exactly up to date.
pub struct Projected(Overlay<StoreView>);

impl Cursor {
    /// Defines a cursor in the named table. The projection's rows are changed only in `scope`.
    pub const fn new(table: &'static str, scope: &'static str) -> Self {
        Self { table: Table::new(table), member: None, scope }
    }

    /// Selects the cursor of a projection that exists once for each member.
    pub const fn of_member(self, member: MemberId) -> Self {
        Self { member: Some(member), ..self }
    }

    /// Reads the cursor. Returns `None` if the projection has never run.
    pub fn get(self, rows: &impl Readable) -> Result<Option<u64>> {
        self.table.get(rows, &self.key())
    }

    /// Makes a projection that has never run skip the entries before `position`.
    pub fn start_at(self, node: &Node, position: u64) -> Result {
        if self.get(&node.view())?.is_some() {
            return Ok(());
        }
        node.db().write(self.scope, |tx| self.table.insert(tx, &self.key(), &position))
    }

    fn key(self) -> Vec<u8> {
        self.member.map(|member| member.encoded()).unwrap_or_default()
    }
}

impl Projected {
    /// Brings the projections up to date. Blocks on the disk, and must not be called inside a transaction.
    pub fn read(node: &Node, projections: &[&dyn Projection]) -> Result<Self> {
        projections.iter().try_for_each(|projection| catch_up(node, *projection))?;
        // Blocks can arrive faster than their rows are stored, so the last few entries are applied in memory.
        let apply_rest = |view: &StoreView, tx: &Transaction<'_>| {
            let index = LedgerIndex::new(view);
            for projection in projections {
                let first = projection.cursor().get(view)?.unwrap_or(0);
                for position in projection.positions(&index, first, usize::MAX)? {
                    apply(*projection, tx, &index, position)?;
                }
            }
            Ok(())
        };
        Overlay::new(node.view(), apply_rest).map(Self)
    }

    /// Returns the ledger's index.
    pub fn index(&self) -> LedgerIndex<'_> {
        LedgerIndex::new(self.0.base())
    }

    /// Returns the log index that the next event will get.
    pub fn position(&self) -> u64 {
        self.0.base().log_size().0
    }

    /// Removes rows that a reader found outdated at this moment, except those that a later event has written again.
    /// `written_at` returns the log index of the event that wrote a value. The table's name must be its scope.
    pub fn remove_outdated<K: Codec, V: Value>(
        &self,
        node: &Node,
        table: Table<K, V>,
        keys: &[K],
        written_at: impl Fn(&V::Item) -> u64,
    ) -> Result {
        if keys.is_empty() {
            return Ok(());
        }
        node.db().write(table.name(), |tx| {
            for key in keys {
                if table.get(tx, key)?.is_some_and(|value| written_at(&value) < self.position()) {
                    table.remove(tx, key)?;
                }
            }
            Ok(())
        })
    }
}

impl Readable for Projected {
    fn raw_value(&self, table: &'static str, key: &[u8]) -> Result<Option<Vec<u8>>> {
        self.0.raw_value(table, key)
    }

    fn raw_rows(&self, table: &'static str, range: &KeyRange, limit: usize) -> Result<Vec<KeyValuePair>> {
        self.0.raw_rows(table, range, limit)
    }
}

/// Applies and stores all entries that exist now.
pub fn catch_up(node: &Node, projection: &dyn Projection) -> Result {
    while step(node, projection)? {}
    Ok(())
}

/// Like [`catch_up`], but stops after about a second, so that a background task can go on with its other work.
pub fn refresh(node: &Node, projection: &dyn Projection) -> Result {
    let started = Instant::now();
    while step(node, projection)? && started.elapsed() < REFRESH_TIMEOUT {}
    Ok(())
}

/// Like [`refresh`], but skips a projection that no request has read yet.
pub fn refresh_if_used(node: &Node, projection: &dyn Projection) -> Result {
    projection.cursor().get(&node.view())?.map_or(Ok(()), |_| refresh(node, projection))
}

/// Catches up at the start and after new blocks, at most once in `interval`, until the node stops.
pub async fn follow(node: &Node, projection: &dyn Projection, interval: Duration) {
    let mut tip = node.ledger().tip();
    loop {
        let result = block_in_place(|| catch_up(node, projection));
        if let Err(error) = &result {
            let table = projection.cursor().table.name();
            tracing::error!(table, code = error.code().as_str(), "a projection lags behind the ledger");
        }
        // If the runtime shut down during the blocking call, it drops the task here. Starting a timer would panic.
        tokio::task::yield_now().await;
        tokio::time::sleep(if result.is_ok() { interval } else { RETRY_INTERVAL }).await;
        if result.is_ok() && tip.changed().await.is_err() {
            return;
        }
    }
}

/// Returns the log indexes of events of these kinds, for [`Projection::positions`].
pub fn events_of(index: &LedgerIndex<'_>, kinds: &[EventKind], first: u64, limit: usize) -> Result<Vec<u64>> {
    Ok(index.of_kinds_since(kinds, LeafIndex(first), limit)?.into_iter().map(|position| position.0).collect())
}

/// Applies and stores one batch. Returns true if more entries may be waiting.
fn step(node: &Node, projection: &dyn Projection) -> Result<bool> {
    let view = node.view();
    let index = LedgerIndex::new(&view);
    let cursor = projection.cursor();
    let stored = cursor.get(&view)?;
    let batch = projection.positions(&index, stored.unwrap_or(0), BATCH_LEN)?;
    if batch.is_empty() && stored.is_some() {
        return Ok(false);
    }
    projection.prepare(&batch)?;
    node.db().write(cursor.scope, |tx| {
        // Another caller may have applied a part of the batch meanwhile.
        let stored = cursor.get(tx)?;
        if stored.is_none() {
            cursor.table.insert(tx, &cursor.key(), &0)?;
        }
        for position in batch.iter().filter(|position| Some(**position) >= stored) {
            if tx.write_count() >= MAX_WRITES {
                return Ok(true);
            }
            apply(projection, tx, &index, *position)?;
        }
        Ok(batch.len() >= BATCH_LEN)
    })
}

fn apply(projection: &dyn Projection, tx: &Transaction<'_>, index: &LedgerIndex<'_>, position: u64) -> Result {
    projection.apply(tx, index, position)?;
    let cursor = projection.cursor();
    cursor.table.insert(tx, &cursor.key(), &(position + 1))
}

/// Maximum number of entries in one transaction.
const BATCH_LEN: usize = 1_000;

/// Number of changed rows at which a transaction ends early.
const MAX_WRITES: usize = 50_000;

const REFRESH_TIMEOUT: Duration = Duration::from_secs(1);
const RETRY_INTERVAL: Duration = Duration::from_secs(10);
