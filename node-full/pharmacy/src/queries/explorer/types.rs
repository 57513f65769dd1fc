//! Blocks and events, as the ledger explorer shows them.

use crate::{domain::scanned::ItemIdentifier, queries::public::types::proof::PublicLogEntry};
pub use medproof_platform::audit::summary::{ChangeSummary, ChangedMedicine, NamedMember};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A page of blocks, newest first.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct BlockPage {
    /// The blocks.
    pub(crate) blocks: Vec<LedgerBlock>,
    /// The `before` value of the next page; null on the last page.
    pub(crate) next: Option<u64>,
}

/// A block, with all that a client needs to rebuild its header and check its signatures. Hashes are hexadecimal.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct LedgerBlock {
    /// The block's height.
    pub(crate) height: u64,
    /// The block time, in Unix ms.
    pub(crate) time_ms: u64,
    /// The header's hash.
    pub(crate) hash: String,
    /// The hash of the previous header.
    pub(crate) parent_hash: String,
    /// The root of the state tree.
    pub(crate) state_root: String,
    /// The root of the event log.
    pub(crate) log_root: String,
    /// Number of events in the log, including this block's.
    pub(crate) log_size: u64,
    /// The version of the rules.
    pub(crate) rules_version: u32,
    /// The encoded header, hexadecimal.
    pub(crate) header: String,
    /// The encoded previous header, hexadecimal; null at height 0. Its log size proves `event_count`.
    pub(crate) parent_header: Option<String>,
    /// The consensus round of the signatures; null at height 0, which nobody signs.
    pub(crate) round: Option<u32>,
    /// The validators of this block, in the order of their set.
    pub(crate) validators: Vec<BlockValidator>,
    /// Number of events in this block.
    pub(crate) event_count: u64,
    /// The block's first three events.
    pub(crate) events: Vec<LedgerEvent>,
}

/// A validator of a block.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub(crate) struct BlockValidator {
    /// Its key, hexadecimal.
    pub(crate) key: String,
    /// Its voting power.
    pub(crate) power: u32,
    /// Its signature, hexadecimal; null if this node's certificate has none.
    pub(crate) signature: Option<String>,
    /// The member that runs it, if known. Only staff see it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) member: Option<NamedMember>,
}

/// A page of events, newest first.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "LedgerEventPage")]
#[non_exhaustive]
pub struct EventPage {
    /// The events. With `own`, a page can be short or empty although more follow.
    pub events: Vec<LedgerEvent>,
    /// The `before` value of the next page; null on the last page.
    pub next: Option<u64>,
}

/// An event in the log.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct LedgerEvent {
    /// Its index in the log.
    pub index: u64,
    /// The height of its block.
    pub height: u64,
    /// The time of its block, in Unix ms.
    pub time_ms: u64,
    /// Its kind, day and role.
    #[serde(flatten)]
    pub entry: PublicLogEntry,
    /// The hash of its signed head, hexadecimal. It completes the log entry.
    pub envelope: String,
    /// Its contents, if the caller's member sent it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub own: Option<OwnEvent>,
}

/// The contents of an event that the caller's member sent.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct OwnEvent {
    /// The event's id, hexadecimal.
    pub id: String,
    /// The change.
    pub change: ChangeSummary,
    /// Its first five packs and units.
    pub items: Vec<ItemIdentifier>,
}

/// Proofs that events are in the log (RFC 6962).
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct InclusionProofs {
    /// For each requested index, the hashes from the entry's sibling upwards, hexadecimal.
    pub(crate) proofs: Vec<Vec<String>>,
}
