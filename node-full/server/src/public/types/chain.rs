//! API types for the chain's trust anchor, headers, validators and parameters.

use medproof_core::leaf::ChainParameters;
use medproof_ledger::health::NetworkHealth;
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

/// The current validator set.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "SigningSet")]
pub struct ValidatorSetResponse {
    /// The height of the newest block.
    pub height: u64,
    /// The validators that sign the next block.
    pub validators: Vec<ValidatorSummary>,
}

/// A validator.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ValidatorView")]
pub struct ValidatorSummary {
    /// Its key, hexadecimal.
    pub key: String,
    /// Its voting power.
    pub power: u32,
}

/// A request to replace the validator set.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "NewValidators")]
pub struct ValidatorChangeRequest {
    /// The complete new set.
    pub validators: Vec<ValidatorSummary>,
}

/// The chain's parameters.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct ChainParameterValues {
    /// The idle time after which an empty block is produced, in ms.
    pub heartbeat_ms: u32,
    /// Number of days during which an action can be undone.
    pub undo_days: u8,
    /// The period for which clients trust a header, in ms.
    pub trusting_period_ms: u64,
}

/// The current chain parameters and rules version.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "InForce")]
pub struct CurrentParameters {
    /// The parameters.
    #[serde(flatten)]
    pub parameters: ChainParameterValues,
    /// The version of the rules.
    pub rules_version: u32,
}

/// A request to change the chain parameters. Omitted ones are left unchanged.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "NewParameters")]
pub struct ParameterChangeRequest {
    /// The idle time after which an empty block is produced, in ms.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub heartbeat_ms: Option<u32>,
    /// Number of days during which an action can be undone.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub undo_days: Option<u8>,
    /// The period for which clients trust a header, in ms.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trusting_period_ms: Option<u64>,
    /// A newer rules version. It cannot be combined with other changes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rules_version: Option<u32>,
}

/// The liveness response: the process is running.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Live")]
pub struct LivenessResponse {
    /// Always `live`.
    pub status: String,
}

/// The readiness response: the node is serving and its newest header is recent.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Ready")]
pub struct ReadinessResponse {
    /// Always `ready`.
    pub status: String,
    /// The height of the newest block.
    pub height: u64,
    /// The age of the newest block, in ms.
    pub age_ms: u64,
    /// The health of the chain's nodes.
    pub network: NetworkHealth,
}

impl From<&ChainParameters> for ChainParameterValues {
    fn from(parameters: &ChainParameters) -> Self {
        Self {
            heartbeat_ms: parameters.heartbeat_ms,
            undo_days: parameters.undo_days,
            trusting_period_ms: parameters.trusting_period_ms,
        }
    }
}
