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
mod failover;
pub(crate) mod feed;
mod head;
mod probe;
mod read;
mod stock_journal;
mod transaction;
mod url;
mod write;

pub use epcis::{EpcisEventRecord, EventCursor};
pub use stock_journal::StockEntryRecord;
pub use write::PostgresWriter;

use crate::lag::ReplicationLag;
use connect::Connector;
use failover::FailoverPool;
use medproof_basics::{
    blocking,
    code::Code,
    config,
    error::{NodeError, Result},
};
use medproof_core::hash::Digest;
use std::time::Duration;
use tokio::sync::Semaphore;
use tokio_postgres::{Row, config::TargetSessionAttrs};
use transaction::Parameter;

/// The connections to one chain's PostgreSQL database.
pub struct PostgresDatabase {
    chain_id: Digest,
    /// Pool for queries. Runs on the [`blocking`] runtime.
    query_pool: FailoverPool,
    /// Pool for long-running work on the primary. Runs on the caller's runtime.
    write_pool: FailoverPool,
    /// Limits concurrent queries while the database is unhealthy.
    probe_permits: Semaphore,
    /// The replication lag of the database.
    pub lag: ReplicationLag,
}

impl PostgresDatabase {
    /// Validates the settings. The connection is opened on first use.
    pub fn new(settings: &config::PostgresConfig, chain_id: Digest) -> Result<Self> {
        let mut connector = Connector::new(settings)?;
        let query_pool = FailoverPool::new(&connector, 16)?;
        connector.config.target_session_attrs(TargetSessionAttrs::ReadWrite);
        let write_pool = FailoverPool::new(&connector, 2)?;
        Ok(Self {
            chain_id,
            query_pool,
            write_pool,
            probe_permits: Semaphore::new(4),
            lag: ReplicationLag::new(NAME, Duration::ZERO),
        })
    }

    /// Gives up all connections after `error`, because they may lead to a server that is no longer the primary.
    pub fn reconnect(&self, error: &NodeError) {
        // A former primary or a detached standby still answers, but gets no new blocks. A pooler that has lost its
        // server still accepts connections.
        if matches!(error.code(), Code::NodePostgresBehind | Code::NodePostgres) {
            self.query_pool.skip_host();
        }
        self.query_pool.reset();
        self.write_pool.reset();
    }

    fn query(&self, sql: &str, parameters: &[Parameter<'_>]) -> Result<Vec<Row>> {
        let request = async { transaction::select(&self.query_pool.get().await?, sql, parameters).await };
        blocking::wait(async { tokio::time::timeout(QUERY_TIMEOUT, request).await.map_err(NodeError::postgres)? })?
    }
}

const NAME: &str = "postgres";

/// Timeout for one query.
const QUERY_TIMEOUT: Duration = Duration::from_secs(5);
