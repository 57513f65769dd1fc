//! How the node is, for those who run it.

use super::network::NetworkHealth;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The program, its newest block, its disk and its last backup.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct NodeHealth {
    /// The program's version.
    pub version: String,
    /// The newest block.
    pub height: u64,
    /// When it was made, in ms since 1970.
    pub time_ms: u64,
    /// Whether the next one is late: then changes wait for the validators.
    pub late: bool,
    /// Events that wait for a block.
    pub waiting: usize,
    /// How large the ledger's file is.
    pub ledger_bytes: u64,
    /// How much of its disk is free.
    pub free_bytes: u64,
    /// When the last backup was finished, in ms since 1970.
    pub backup_ms: Option<u64>,
    /// Full days since then; without a backup, since the ledger began.
    pub days_without_backup: u64,
    /// The nodes of the chain.
    pub network: NetworkHealth,
}
