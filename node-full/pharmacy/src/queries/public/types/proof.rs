//! Proofs and timelines as JSON, for display only. JSON is never used for verification.

use crate::domain::medicines::types::{BilingualNames, MedicineInfo};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A request for one proof covering several scans.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ProofRequest {
    /// The scans.
    pub codes: Vec<String>,
    /// The newest height that the client has.
    pub have: Option<u64>,
}

/// A summary of a proof.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "ProofView")]
pub struct ProofSummary {
    /// The height of the block that the proof is based on.
    pub height: u64,
    /// The block time, in ms since 1970.
    pub time_ms: u64,
    /// The number of packs, lots, products and other keys that it covers.
    pub keys: usize,
    /// The number of validator set changes since the client's height.
    pub hand_overs: usize,
    /// The size of the encoded proof, in bytes.
    pub len_bytes: usize,
    /// The proof encoded as a URL fragment.
    pub fragment: String,
}

/// A summary of a bucket proof. The proof covers all of a product's packs whose Merkle paths share a prefix.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "BucketView")]
pub struct BucketProofSummary {
    /// The height of the block that the proof is based on.
    pub height: u64,
    /// The prefix length in bits.
    pub bits: u8,
    /// The number of packs in it.
    pub leaves: usize,
}

/// A summary of a bundle: a proof saved together with display names and timelines.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "BundleView")]
pub struct ProofBundleSummary {
    /// The size of the encoded bundle, in bytes.
    pub len_bytes: usize,
    /// The product.
    pub product: Option<MedicineInfo>,
    /// The member responsible for the product.
    pub issuer: Option<BilingualNames>,
    /// The history of each pack and unit.
    pub chains: Vec<Vec<PublicLogEntry>>,
}

/// The public part of a log entry. Only members can see who acted.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "LogEntryView")]
pub struct PublicLogEntry {
    /// The event's kind, as numbered in `docs/reference/events.md`.
    pub kind: u16,
    /// The kind's name.
    pub name: String,
    /// Its day, `YYYY-MM-DD`.
    pub day: String,
    /// The role in which the member acted.
    pub role: u8,
}

/// A committed event, as sent to stream subscribers.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct StreamedEvent {
    /// The log entry.
    #[serde(flatten)]
    pub entry: PublicLogEntry,
    /// The acting member.
    pub member: u32,
    /// The height of the event's block.
    pub height: u64,
    /// Its index in the log.
    pub index: u64,
}

/// The history of a pack or unit.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct Timeline {
    /// The height of the newest block.
    pub height: u64,
    /// The path of the pack or unit in the state tree, hexadecimal.
    pub path: String,
    /// The steps, oldest first.
    pub steps: Vec<TimelineStep>,
}

/// One event in a timeline, with the data a client needs to recompute the running hash.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct TimelineStep {
    /// The log entry.
    #[serde(flatten)]
    pub entry_view: PublicLogEntry,
    /// Its index in the log.
    pub index: u64,
    /// The height of the event's block.
    pub height: Option<u64>,
    /// The entry's bytes, hexadecimal.
    pub entry: String,
    /// The unit that contained the pack.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unit: Option<UnitCustodySnapshot>,
}

/// The event count and running hash of a case or pallet at the time of a timeline step.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "TimelineUnit")]
pub struct UnitCustodySnapshot {
    /// The unit's path in the state tree, hexadecimal.
    pub path: String,
    /// The number of events.
    pub events: u32,
    /// Their running hash, hexadecimal.
    pub hash: String,
}

/// The recalled or withdrawn lots of a product. The list has no proof: a client proves each lot before it shows it.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct RecalledLots {
    /// At most 100 lot numbers, latest expiry first.
    pub lots: Vec<String>,
}
