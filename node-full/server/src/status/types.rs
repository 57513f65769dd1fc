//! Node health information for operators.

use medproof_ledger::health::NetworkHealth;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The node's version, newest block, disk usage and last backup.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct NodeHealth {
    /// The node's software version.
    pub version: String,
    /// The height of the newest block.
    pub height: u64,
    /// The time of the newest block, in Unix ms.
    pub time_ms: u64,
    /// Whether the next block is overdue. If so, changes are waiting for the validators.
    pub late: bool,
    /// Number of events waiting for a block.
    pub waiting: usize,
    /// Size of the ledger file, in bytes.
    pub ledger_bytes: u64,
    /// Free space on the ledger's disk, in bytes.
    pub free_bytes: u64,
    /// The time at which the last backup finished, in Unix ms.
    pub backup_ms: Option<u64>,
    /// Full days since the last backup, or since the ledger began if there is none.
    pub days_without_backup: u64,
    /// The health of the chain's nodes.
    pub network: NetworkHealth,
}
