//! API types for the chain's trust anchor, headers, validators and parameters.

pub use crate::{
    domain::members::types::governance::{
        ChainParameterValues, CurrentParameters, ParameterChangeRequest, ValidatorChangeRequest, ValidatorSetResponse,
        ValidatorSummary,
    },
    queries::status::types::ReadinessResponse,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A summary of the anchor, for comparing fingerprints.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "AnchorView")]
pub struct AnchorSummary {
    /// The chain's id, hexadecimal.
    pub chain_id: String,
    /// The chain's name.
    pub name: String,
    /// The anchor's fingerprint.
    pub fingerprint: String,
    /// The height of its header.
    pub height: u64,
    /// The time until which a new client can start from this anchor, in Unix ms.
    pub until_ms: u64,
    /// Whether this is a demo chain.
    pub demo: bool,
    /// The key that signs the log's checkpoints, in the verifier key format of signed notes.
    pub checkpoint_key: String,
    /// The node's clock, in ms since 1970.
    pub now_ms: u64,
}

/// A block header.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "HeaderView")]
pub struct HeaderSummary {
    /// Its height.
    pub height: u64,
    /// The block time, in Unix ms.
    pub time_ms: u64,
    /// Its hash, hexadecimal.
    pub hash: String,
    /// The chain's id, hexadecimal.
    pub chain_id: String,
    /// Number of events in the log.
    pub log_size: Option<u64>,
}

/// A summary of the update that brings a client to the newest header.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "UpdateView")]
pub struct UpdateSummary {
    /// The newest header.
    #[serde(flatten)]
    pub header: HeaderSummary,
    /// Number of validator set changes in the update.
    pub hand_overs: usize,
    /// Whether the update proves that nothing was removed from the log.
    pub history_shown: bool,
}

/// The liveness response: the process is running.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Live")]
pub struct LivenessResponse {
    /// Always `live`.
    pub status: String,
}
