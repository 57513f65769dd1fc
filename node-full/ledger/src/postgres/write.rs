//! Copies blocks into the database. The rows and the new height are written in one transaction that locks the head row.

use super::{
    PostgresDatabase,
    columns::{self, ColumnValue, TABLES},
    feed::{self, IndexRowChange},
    head::{self, LatestDatabaseBlock},
    transaction::{begin, promptly},
};
use crate::state::tip;
use deadpool_postgres::{Object, Transaction};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{hash::Digest, header::Height};
use medproof_store::{RowRange, Store, StoreView};
use std::{
    collections::BTreeMap,
    ops::Bound,
    pin::pin,
    time::{Duration, Instant},
};
use tokio::task::block_in_place;
use tokio_postgres::{binary_copy::BinaryCopyInWriter, types::Type};

/// A connection that copies blocks into PostgreSQL. Create a new one after an error.
pub struct PostgresWriter {
    client: Object,
    chain_id: Digest,
    /// Time and height of the last pruning of old row versions.
    pruned: (Instant, Height),
    /// Time at which the feed was last trimmed.
    feed_trimmed_at: Instant,
}

impl PostgresDatabase {
    /// Connects and creates the tables if needed. Also removes rows newer than the head row, which a crash can leave in
    /// partitions on other servers.
    pub async fn writer(&self) -> Result<PostgresWriter> {
        let mut client = self.write_pool.get().await?;
        let transaction = begin(&mut client).await?;
        create_tables(&transaction, &self.chain_id).await?;
        if let Some(head) = lock_head(&transaction, &self.chain_id).await? {
            // A crash can also leave older rows marked as replaced (`until`) by a block above the head row's height.
            // These need no repair, because copying that block again sets `until` to the same value.
            remove(&transaction, "since >", head.height).await?;
        }
        create_journal_tables(&transaction).await?;
        transaction.commit().await?;
        Ok(PostgresWriter {
            client,
            chain_id: self.chain_id,
            pruned: (Instant::now(), Height(0)),
            feed_trimmed_at: Instant::now(),
        })
    }
}

impl PostgresWriter {
    /// Updates the database to the store's newest block and returns its height.
    pub async fn catch_up(&mut self, store: &Store) -> Result<Height> {
        let newest = tip(&store.view())?.height();
        let row = promptly(self.client.query_typed_one(head::SELECT, &[])).await?;
        let head = LatestDatabaseBlock::from_row(&row, &self.chain_id)?;
        head.iter().try_for_each(|head| head.check_matches_ledger(&store.view()))?;
        let mut reached = head.map(|head| head.height);
        if let Some(copied) = reached
            && self.feed_trimmed_at.elapsed() > FEED_TRIM_INTERVAL
        {
            block_in_place(|| feed::prune(store, copied.min(newest)))?;
            self.feed_trimmed_at = Instant::now();
        }
        while reached < Some(newest) {
            reached = self.step(&store.view()).await?;
        }
        if self.pruned.0.elapsed() > PRUNE_INTERVAL {
            self.prune(self.pruned.1).await?;
            self.pruned = (Instant::now(), newest);
        }
        Ok(reached.unwrap_or(newest))
    }

    /// Makes the next [`Self::catch_up`] on any node rebuild all rows. Tables, privileges and partitions are preserved.
    pub async fn reset(&mut self) -> Result {
        let transaction = begin(&mut self.client).await?;
        transaction.batch_execute(&format!("{RESET}; DELETE FROM medproof_rows.epcis_sent")).await?;
        Ok(transaction.commit().await?)
    }

    /// Sets `oldest` as the oldest height that readers can query. That limit never decreases. Deletion lags one call
    /// behind: this call deletes only the row versions that were already obsolete under the previous limit.
    pub async fn prune(&mut self, oldest: Height) -> Result {
        let transaction = begin(&mut self.client).await?;
        let Some(head) = lock_head(&transaction, &self.chain_id).await? else { return Ok(()) };
        remove(&transaction, "until <=", head.oldest).await?;
        let oldest = oldest.min(head.height).max(head.oldest).0.cast_signed();
        transaction.execute_typed("UPDATE medproof_rows.head SET oldest = $1", &[(&oldest, Type::INT8)]).await?;
        Ok(transaction.commit().await?)
    }

    /// Advances the database by one transaction.
    async fn step(&mut self, view: &StoreView) -> Result<Option<Height>> {
        let transaction = begin(&mut self.client).await?;
        let reached = match lock_head(&transaction, &self.chain_id).await? {
            // Another writer has already copied these blocks.
            Some(head) if head.height >= tip(view)?.height() => return Ok(Some(head.height)),
            Some(head) => append_blocks(&transaction, view, &head).await?,
            None => Some(load(&transaction, view).await?),
        };
        match reached {
            Some(height) => set_head(&transaction, view, height).await?,
            None => transaction.batch_execute(RESET).await?,
        }
        transaction.commit().await?;
        Ok(reached)
    }
}

/// Creates the tables of `schema.sql` unless they exist.
pub(super) async fn create_tables(transaction: &Transaction<'_>, chain_id: &Digest) -> Result {
    transaction.batch_execute("SELECT pg_advisory_xact_lock(hashtext('medproof'))").await?;
    if is_absent(transaction, "medproof_rows.head").await? {
        transaction.batch_execute(include_str!("schema.sql")).await?;
        let sql = "INSERT INTO medproof_rows.head VALUES ($1, $2)";
        transaction.execute_typed(sql, &[(&head::VERSION, Type::INT4), (&&chain_id.0[..], Type::BYTEA)]).await?;
    }
    Ok(())
}

/// Creates the tables of `stock_journal.sql` unless they exist.
pub(super) async fn create_journal_tables(transaction: &Transaction<'_>) -> Result {
    if is_absent(transaction, "medproof_rows.stock_entry").await? {
        transaction.batch_execute(include_str!("stock_journal.sql")).await?;
    }
    Ok(())
}

async fn is_absent(transaction: &Transaction<'_>, table: &str) -> Result<bool> {
    Ok(transaction.query_typed_one("SELECT to_regclass($1) IS NULL", &[(&table, Type::TEXT)]).await?.try_get(0)?)
}

async fn lock_head(transaction: &Transaction<'_>, chain_id: &Digest) -> Result<Option<LatestDatabaseBlock>> {
    let row = transaction.query_typed_one(&format!("{} FOR UPDATE", head::SELECT), &[]).await?;
    LatestDatabaseBlock::from_row(&row, chain_id)
}

async fn remove(transaction: &Transaction<'_>, comparison: &str, height: Height) -> Result {
    let each = TABLES.map(|table| format!("DELETE FROM medproof_rows.{table} WHERE {comparison} {}", height.0));
    Ok(transaction.batch_execute(&each.join(";")).await?)
}

async fn set_head(transaction: &Transaction<'_>, view: &StoreView, height: Height) -> Result {
    let header = view.header(height)?.ok_or_else(|| NodeError::new(Code::NodeBlock).with("height", height.0))?;
    let [height, events, time] =
        [height.0, header.log().map_or(0, |(size, _)| size.0), header.time().0].map(u64::cast_signed);
    let sql = "UPDATE medproof_rows.head SET hash = $1, height = $2, oldest = coalesce(oldest, $2), events = $3, time_ms = $4";
    transaction
        .execute_typed(
            sql,
            &[(&&header.hash().0[..], Type::BYTEA), (&height, Type::INT8), (&events, Type::INT8), (&time, Type::INT8)],
        )
        .await?;
    Ok(())
}

/// Writes a batch of blocks after `head`. Returns `None` if a block's index changes are no longer available.
async fn append_blocks(
    transaction: &Transaction<'_>,
    view: &StoreView,
    head: &LatestDatabaseBlock,
) -> Result<Option<Height>> {
    head.check_matches_ledger(view)?;
    let (mut height, start) = (head.height, Instant::now());
    while height < tip(view)?.height() && start.elapsed() < MAX_TRANSACTION_TIME {
        height.0 += 1;
        let Some(feed) = feed::load(view, height)? else { return Ok(None) };
        let changes = feed::changes(&feed)?;
        for table in TABLES {
            let table_changes: Vec<&IndexRowChange<'_>> =
                changes.iter().filter(|change| change.table == table.as_bytes()).collect();
            end_versions(transaction, table, height, &table_changes).await?;
            let new = table_changes.iter().filter_map(|change| Some([change.key, change.value?, change.leaf]));
            let rows = new.map(|row| columns::cells(view, table, height, row)).collect::<Result<Vec<_>>>()?;
            copy(transaction, table, &rows).await?;
        }
    }
    Ok(Some(height))
}

/// Sets `until` on the row versions that `changes` replace. Uses one statement per partition, so that each partition is
/// searched only for its own keys.
async fn end_versions(
    transaction: &Transaction<'_>,
    table: &str,
    height: Height,
    changes: &[&IndexRowChange<'_>],
) -> Result {
    let mut parts = BTreeMap::<i64, Vec<&[u8]>>::new();
    for change in changes.iter().filter(|change| change.replaces) {
        parts.entry(columns::shard(table, change.key) / PARTITION_SHARDS).or_default().push(change.key);
    }
    for (part, keys) in parts {
        let (first, end) = (part * PARTITION_SHARDS, (part + 1) * PARTITION_SHARDS);
        let sql = format!(
            "UPDATE medproof_rows.{table} SET until = $1 WHERE shard >= {first} AND shard < {end} AND key = ANY($2) AND until IS NULL"
        );
        transaction.execute_typed(&sql, &[(&height.0.cast_signed(), Type::INT8), (&keys, Type::BYTEA_ARRAY)]).await?;
    }
    Ok(())
}

/// Replaces all rows with those of `view`.
async fn load(transaction: &Transaction<'_>, view: &StoreView) -> Result<Height> {
    let height = tip(view)?.height();
    tracing::info!(height = height.0, "the node copies its whole index to PostgreSQL");
    for table in TABLES {
        transaction.batch_execute(&format!("TRUNCATE medproof_rows.{table}")).await?;
        let mut range = RowRange::prefix(&[], LOAD_BATCH_ROWS);
        while let rows @ [_, ..] = &block_in_place(|| next_rows(view, table, &mut range))?[..] {
            copy(transaction, table, rows).await?;
        }
    }
    Ok(height)
}

fn next_rows(view: &StoreView, table: &'static str, range: &mut RowRange) -> Result<Vec<Vec<ColumnValue>>> {
    let mut rows = Vec::new();
    for (key, value) in view.rows(table, range)? {
        let leaf = columns::leaf_path(view, table, &key)?.map(|path| view.leaf(&path)).transpose()?.flatten();
        rows.push(columns::cells(view, table, Height(0), [&key, &value, &leaf.unwrap_or_default()])?);
        range.from = Bound::Excluded(key);
    }
    Ok(rows)
}

async fn copy(transaction: &Transaction<'_>, table: &str, rows: &[Vec<ColumnValue>]) -> Result {
    let Some(first) = rows.first() else { return Ok(()) };
    let types: Vec<_> = first.iter().map(|cell| cell.typed().0).collect();
    let sink = transaction.copy_in(&format!("COPY medproof_rows.{table} FROM STDIN BINARY")).await?;
    let mut writer = pin!(BinaryCopyInWriter::new(sink, &types));
    for row in rows {
        let values: Vec<_> = row.iter().map(|cell| cell.typed().1).collect();
        writer.as_mut().write(&values).await?;
    }
    writer.finish().await?;
    Ok(())
}

const RESET: &str =
    "UPDATE medproof_rows.head SET hash = NULL, height = NULL, oldest = NULL, events = NULL, time_ms = NULL";

/// The number of shards in one partition. Must match `schema.sql`.
const PARTITION_SHARDS: i64 = 32;

const LOAD_BATCH_ROWS: usize = 20_000;

/// Time limit for adding blocks to one transaction.
const MAX_TRANSACTION_TIME: Duration = Duration::from_millis(500);

/// Interval between feed trims. Trimming needs its own commit, so it is not done after every block.
const FEED_TRIM_INTERVAL: Duration = Duration::from_secs(5);

/// Interval between deletions of old row versions. The database can still serve a reading node that lags behind the
/// writer by this much.
const PRUNE_INTERVAL: Duration = Duration::from_secs(60);
