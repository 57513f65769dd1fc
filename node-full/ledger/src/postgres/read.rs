//! Reads index rows from PostgreSQL as of the reading node's own block height, so that they match the leaves in its
//! local store.

use super::{
    NAME, PostgresDatabase,
    columns::shard,
    head::{self, LatestDatabaseBlock},
};
use crate::{index::tables, state::tip};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::header::Height;
use medproof_store::{KeyValue, RemoteRowReader, StoreError, StoreView};
use std::{
    error::Error,
    time::{Duration, Instant},
};
use tokio_postgres::{error::SqlState, types::Type};

impl PostgresDatabase {
    /// Returns the height of the newest block in the database, or `None` until a writer has filled it.
    pub fn height(&self) -> Result<Option<Height>> {
        Ok(self.head()?.map(|head| head.height))
    }

    /// Waits until the database can serve `view`, then returns its height.
    pub fn height_for(&self, view: &StoreView) -> Result<Height> {
        wait_for_writer(|| Ok(usable_head(self.head()?, view)?.map(|head| head.height)))
    }

    fn head(&self) -> Result<Option<LatestDatabaseBlock>> {
        match self.query(head::SELECT, &[]) {
            Err(error) if sql_state(&error) == Some(&SqlState::UNDEFINED_TABLE) => Ok(None),
            rows => rows?.first().map_or(Ok(None), |row| LatestDatabaseBlock::from_row(row, &self.chain_id)),
        }
    }

    /// Returns the rows under `prefix`, or `None` if the database cannot serve `view`.
    fn rows(&self, view: &StoreView, table: &str, prefix: &[u8]) -> Result<Option<Vec<KeyValue>>> {
        // A single statement reads the head and the rows from the same snapshot. The `+ 0` forces the planner to use
        // the key index.
        let sql = format!(
            "{} LEFT JOIN (SELECT key, value FROM medproof_rows.{table} WHERE shard = $1 AND key BETWEEN $2 AND $3
             AND since + 0 <= $4 AND (until IS NULL OR until + 0 > $4)) found ON true ORDER BY key",
            head::SELECT
        );
        let height = tip(view)?.height().0.cast_signed();
        let (shard, end) = (shard(table, prefix), prefix_upper_bound(prefix));
        let rows = self
            .query(&sql, &[(&shard, Type::INT8), (&prefix, Type::BYTEA), (&end, Type::BYTEA), (&height, Type::INT8)])?;
        let Some(first) = rows.first() else { return Ok(None) };
        if usable_head(LatestDatabaseBlock::from_row(first, &self.chain_id)?, view)?.is_none() {
            return Ok(None);
        }
        let mut found = Vec::with_capacity(rows.len());
        for row in &rows {
            found.extend(Option::zip(row.try_get("key")?, row.try_get("value")?));
        }
        Ok(Some(found))
    }

    /// Logs the cause, which may contain host and user names, and returns an error that is safe to show to callers.
    pub(super) fn unavailable(&self, error: NodeError) -> StoreError {
        self.lag.record(&Err(error));
        StoreError::Away(NAME)
    }
}

impl RemoteRowReader for PostgresDatabase {
    fn holds(&self, table: &str) -> bool {
        tables::ITEM_TABLES.contains(&table)
    }

    fn under(&self, view: &StoreView, table: &str, prefix: &[u8]) -> std::result::Result<Vec<KeyValue>, StoreError> {
        // While the database is lagging or unreachable, let only a few requests wait for it. Otherwise the waiting
        // requests could occupy the threads that proof requests need.
        let _waiting = if self.lag.is_late() {
            Some(self.probe_permits.try_acquire().map_err(|_| StoreError::Away(NAME))?)
        } else {
            None
        };
        wait_for_writer(|| self.rows(view, table, prefix)).map_err(|error| self.unavailable(error))
    }
}

fn sql_state(error: &NodeError) -> Option<&SqlState> {
    error.source()?.downcast_ref::<tokio_postgres::Error>()?.code()
}

/// Returns an upper bound for keys that start with `prefix`. It appends 64 bytes of 0xff, which is more than any real
/// key contains.
pub(super) fn prefix_upper_bound(prefix: &[u8]) -> Vec<u8> {
    [prefix, &[u8::MAX; 64]].concat()
}

/// Returns the head row if the database has the rows for `view`. The database may be missing trailing empty blocks,
/// because they change no rows.
fn usable_head(head: Option<LatestDatabaseBlock>, view: &StoreView) -> Result<Option<LatestDatabaseBlock>> {
    let Some(head) = head else { return Ok(None) };
    head.check_matches_ledger(view)?;
    Ok((head.events >= view.log_size().0 && head.oldest <= tip(view)?.height()).then_some(head))
}

/// Retries briefly, to give the writer time to copy a block that this node has just received.
fn wait_for_writer<T>(attempt: impl Fn() -> Result<Option<T>>) -> Result<T> {
    let start = Instant::now();
    while start.elapsed() < WRITER_TIMEOUT {
        if let Some(answer) = attempt()? {
            return Ok(answer);
        }
        tokio::task::block_in_place(|| std::thread::sleep(Duration::from_millis(2) + start.elapsed() / 8));
    }
    Err(NodeError::new(Code::NodePostgresBehind))
}

const WRITER_TIMEOUT: Duration = Duration::from_secs(3);
