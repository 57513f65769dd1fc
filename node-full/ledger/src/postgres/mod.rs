//! The PostgreSQL index, used for reporting and by nodes that have no local pack index.
//!
//! ```text
//! block ─► feed, in the ledger's file ─► writer ─► medproof_rows.* ─┬─► readers, each at its own height
//!                                                                   └─► views medproof.* for reports
//! ```
//!
//! Consensus and proofs never wait for the database.

mod columns;
mod connect;
mod epcis;
pub(crate) mod feed;
mod head;
mod read;
mod stock_journal;
mod write;

pub use epcis::{EpcisEventRecord, EventCursor};
pub use stock_journal::StockEntryRecord;
pub use write::PostgresWriter;

use crate::lag::ReplicationLag;
use deadpool_postgres::{Object, Pool};
use medproof_basics::{
    blocking, config,
    error::{NodeError, Result},
};
use medproof_core::hash::Digest;
use std::time::Duration;
use tokio::sync::Semaphore;

/// The connections to one chain's PostgreSQL database.
pub struct PostgresDatabase {
    chain_id: Digest,
    /// Pool for queries. Runs on the [`blocking`] runtime.
    query_pool: Pool,
    /// Pool for long-running work. Runs on the caller's runtime.
    write_pool: Pool,
    /// Limits concurrent queries while the database is unhealthy.
    probe_permits: Semaphore,
    /// The replication lag of the database.
    pub lag: ReplicationLag,
}

impl PostgresDatabase {
    /// Validates the settings. The connection is opened on first use.
    pub fn new(settings: &config::PostgresConfig, chain_id: Digest) -> Result<Self> {
        let (query_pool, write_pool) =
            (connect::pool(settings, 16, QUERY_TIMEOUT)?, connect::pool(settings, 2, Duration::ZERO)?);
        Ok(Self {
            chain_id,
            query_pool,
            write_pool,
            probe_permits: Semaphore::new(4),
            lag: ReplicationLag::new(NAME, Duration::ZERO),
        })
    }

    fn query<T>(&self, run: impl AsyncFnOnce(&Object) -> Result<T>) -> Result<T> {
        let request = async { run(&self.query_pool.get().await.map_err(NodeError::postgres)?).await };
        blocking::wait(async { tokio::time::timeout(QUERY_TIMEOUT, request).await.map_err(NodeError::postgres)? })?
    }
}

const NAME: &str = "postgres";

/// Timeout for one query.
const QUERY_TIMEOUT: Duration = Duration::from_secs(5);
