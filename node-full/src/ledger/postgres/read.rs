//! Rows as they were at the reader's own height, so that they fit the leaves in its own file.

use super::{
    Database, NAME,
    columns::shard,
    head::{self, Head},
};
use crate::{
    api::{
        code::Code,
        fault::{Fault, Result},
    },
    ledger::{index::tables, state::tip},
};
use medproof_core::header::Height;
use medproof_store::{KeyValue, RemoteRows, StoreError, View};
use std::time::{Duration, Instant};

impl Database {
    /// The newest block in the database; `None` until a writer has filled it.
    pub fn height(&self) -> Result<Option<Height>> {
        Ok(self.head()?.map(|head| head.height))
    }

    /// The same, once the database can answer for `view`.
    pub fn height_for(&self, view: &View) -> Result<Height> {
        patiently(|| Ok(fitting(self.head()?, view)?.map(|head| head.height)))
    }

    fn head(&self) -> Result<Option<Head>> {
        self.ask(async |client| match client.query_one(head::SELECT, &[]).await {
            Err(error) if error.code() == Some(&tokio_postgres::error::SqlState::UNDEFINED_TABLE) => Ok(None),
            row => Head::of(&row?, &self.chain_id),
        })
    }

    /// `None` if the database cannot answer for `view`.
    fn rows(&self, view: &View, table: &str, prefix: &[u8]) -> Result<Option<Vec<KeyValue>>> {
        // One statement, so that head and rows are of one moment. The sums keep the planner to the index of keys.
        let sql = format!(
            "{} LEFT JOIN (SELECT key, value FROM medproof_rows.{table} WHERE shard = $1 AND key BETWEEN $2 AND $3
             AND since + 0 <= $4 AND (until IS NULL OR until + 0 > $4)) found ON true ORDER BY key",
            head::SELECT
        );
        let height = tip(view)?.height().0.cast_signed();
        let rows = self.ask(async |client| {
            let statement = client.prepare_cached(&sql).await?;
            Ok(client.query(&statement, &[&shard(table, prefix), &prefix, &last_under(prefix), &height]).await?)
        })?;
        let Some(first) = rows.first() else { return Ok(None) };
        if fitting(Head::of(first, &self.chain_id)?, view)?.is_none() {
            return Ok(None);
        }
        let mut found = Vec::with_capacity(rows.len());
        for row in &rows {
            found.extend(Option::zip(row.try_get("key")?, row.try_get("value")?));
        }
        Ok(Some(found))
    }

    /// Logs the cause, which may name hosts and users, and gives what a caller may know.
    pub(super) fn away(&self, fault: Fault) -> StoreError {
        self.lag.note(&Err(fault));
        StoreError::Away(NAME)
    }
}

impl RemoteRows for Database {
    fn holds(&self, table: &str) -> bool {
        tables::OF_ITEMS.contains(&table)
    }

    fn under(&self, view: &View, table: &str, prefix: &[u8]) -> std::result::Result<Vec<KeyValue>, StoreError> {
        // Calls that wait for a database in trouble must not take the places of those that ask for proofs.
        let _waiting = if self.lag.is_late() {
            Some(self.trying.try_acquire().map_err(|_| StoreError::Away(NAME))?)
        } else {
            None
        };
        patiently(|| self.rows(view, table, prefix)).map_err(|fault| self.away(fault))
    }
}

/// Sorts behind every key that begins with `prefix`: none goes on with as many bytes of 0xff.
pub(super) fn last_under(prefix: &[u8]) -> Vec<u8> {
    [prefix, &[u8::MAX; 64]].concat()
}

/// Blocks without events change no row, so the database may lack those.
fn fitting(head: Option<Head>, view: &View) -> Result<Option<Head>> {
    let Some(head) = head else { return Ok(None) };
    head.require_same(view)?;
    Ok((head.events >= view.log_size().0 && head.oldest <= tip(view)?.height()).then_some(head))
}

/// Gives the writer time for the block that this node has just got.
fn patiently<T>(ask: impl Fn() -> Result<Option<T>>) -> Result<T> {
    let start = Instant::now();
    while start.elapsed() < WRITER_TIME {
        if let Some(answer) = ask()? {
            return Ok(answer);
        }
        tokio::task::block_in_place(|| std::thread::sleep(Duration::from_millis(2) + start.elapsed() / 8));
    }
    Err(Fault::new(Code::NodePostgresBehind))
}

const WRITER_TIME: Duration = Duration::from_secs(3);
