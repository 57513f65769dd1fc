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
mod write;

pub(crate) use epcis::{Sent, SharedEvent};
pub use write::Writer;

use crate::{
    api::{
        code::Code,
        fault::{Fault, Result},
    },
    ledger::{aside, config, lag::Lag},
};
use deadpool_postgres::{Object, Pool};
use medproof_core::hash::Digest;
use std::{error::Error, time::Duration};
use tokio::sync::Semaphore;

/// The database of one chain.
pub struct Database {
    chain_id: Digest,
    /// Pool for queries. Runs on the [`aside`] runtime.
    asking: Pool,
    /// Pool for long-running work. Runs on the caller's runtime.
    writing: Pool,
    /// Limits concurrent queries while the database is unhealthy.
    trying: Semaphore,
    pub(crate) lag: Lag,
}

impl Database {
    /// Validates the settings. The connection is opened on first use.
    pub fn new(settings: &config::Postgres, chain_id: Digest) -> Result<Self> {
        let (asking, writing) = (connect::pool(settings, 16, PATIENCE)?, connect::pool(settings, 2, Duration::ZERO)?);
        Ok(Self { chain_id, asking, writing, trying: Semaphore::new(4), lag: Lag::new(NAME, Duration::ZERO) })
    }

    fn ask<T>(&self, question: impl AsyncFnOnce(&Object) -> Result<T>) -> Result<T> {
        let asked = async { question(&self.asking.get().await.map_err(failed)?).await };
        aside::wait(async { tokio::time::timeout(PATIENCE, asked).await.map_err(failed)? })?
    }
}

impl From<tokio_postgres::Error> for Fault {
    fn from(error: tokio_postgres::Error) -> Self {
        failed(error)
    }
}

/// Converts an error, keeping its two innermost causes: what failed, and why.
fn failed(error: impl Error + Send + Sync + 'static) -> Fault {
    let causes = std::iter::successors(Some(&error as &dyn Error), |error| (*error).source());
    let causes: Vec<String> = causes.map(ToString::to_string).collect();
    Fault::new(Code::NodePostgres)
        .with("cause", causes.rchunks(2).next().unwrap_or_default().join(": "))
        .with_source(error)
}

const NAME: &str = "postgres";

/// Timeout for one query.
const PATIENCE: Duration = Duration::from_secs(5);
