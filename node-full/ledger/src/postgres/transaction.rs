//! Transactions that leave nothing behind in the session.
//!
//! A pooler such as PgBouncer may run each transaction on another server connection. So settings are made with
//! `SET LOCAL`, and statements are unnamed: use only the driver's `*_typed` methods and `batch_execute`. `COPY` needs a
//! named statement, which the driver closes within the transaction.

use super::QUERY_TIMEOUT;
use deadpool_postgres::{Object, Transaction};
use futures_util::future::join3;
use medproof_basics::error::{NodeError, Result};
use tokio_postgres::{
    Row,
    types::{ToSql, Type},
};

/// A statement's parameter with its type.
pub(super) type Parameter<'a> = (&'a (dyn ToSql + Sync), Type);

/// Begins a transaction without a time limit.
pub(super) async fn begin(client: &mut Object) -> Result<Transaction<'_>> {
    let transaction = promptly(client.transaction()).await?;
    transaction.batch_execute("SET LOCAL jit = off; SET LOCAL statement_timeout = 0").await?;
    Ok(transaction)
}

/// Limits the time of a statement that needs no real work. Otherwise the writer would wait for a server that hangs, or
/// for a pooler that has lost its server, and not try the next host.
pub(super) async fn promptly<T>(
    statement: impl Future<Output = std::result::Result<T, tokio_postgres::Error>>,
) -> Result<T> {
    Ok(tokio::time::timeout(2 * QUERY_TIMEOUT, statement).await.map_err(NodeError::postgres)??)
}

/// Runs a query with a time limit, in one round trip.
pub(super) async fn select(client: &Object, sql: &str, parameters: &[Parameter<'_>]) -> Result<Vec<Row>> {
    let begin = format!("BEGIN; SET LOCAL jit = off; SET LOCAL statement_timeout = {}", QUERY_TIMEOUT.as_millis());
    // The first poll sends all three in order, so a cancelled query leaves no open transaction.
    let (begun, rows, committed) =
        join3(client.batch_execute(&begin), client.query_typed(sql, parameters), client.batch_execute("COMMIT")).await;
    let rows = begun.and(rows)?;
    committed?;
    Ok(rows)
}
