//! The chain itself: its anchor, headers, validators and parameters.

use super::network::NetworkHealth;
use medproof_core::leaf::Parameters;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The anchor, for people who compare fingerprints.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct AnchorView {
    /// The chain's id, hexadecimal.
    pub chain_id: String,
    /// What the chain is called.
    pub name: String,
    /// The anchor's fingerprint.
    pub fingerprint: String,
    /// The height of its header.
    pub height: u64,
    /// Until when a new client can begin with it, in ms since 1970.
    pub until_ms: u64,
    /// Whether it is a demonstration.
    pub demo: bool,
    /// The key of the log's checkpoints, as verifiers of notes write it.
    pub checkpoint_key: String,
    /// The node's clock, in ms since 1970.
    pub now_ms: u64,
}

/// A header.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct HeaderView {
    /// Its height.
    pub height: u64,
    /// When it was made, in ms since 1970.
    pub time_ms: u64,
    /// Its hash, hexadecimal.
    pub hash: String,
    /// The chain's id, hexadecimal.
    pub chain_id: String,
    /// How many events the log has.
    pub log_size: Option<u64>,
}

/// What a client needs to reach the newest header.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct UpdateView {
    /// The newest header.
    #[serde(flatten)]
    pub header: HeaderView,
    /// How often other validators took over on the way.
    pub hand_overs: usize,
    /// Whether it shows that nothing was taken out of the log.
    pub history_shown: bool,
}

/// Who signs.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct SigningSet {
    /// The newest block.
    pub height: u64,
    /// The validators that sign the next one.
    pub validators: Vec<ValidatorView>,
}

/// A validator.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ValidatorView {
    /// Its key, hexadecimal.
    pub key: String,
    /// How much its vote weighs.
    pub power: u32,
}

/// Other validators.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewValidators {
    /// All that are to sign from then on.
    pub validators: Vec<ValidatorView>,
}

/// The chain's parameters.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct ParametersView {
    /// After how many ms without events there is a block all the same.
    pub heartbeat_ms: u32,
    /// For how many days something can be undone.
    pub undo_days: u8,
    /// How long clients rely on a header, in ms.
    pub trusting_period_ms: u64,
}

/// What is in force.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct InForce {
    /// The parameters.
    #[serde(flatten)]
    pub parameters: ParametersView,
    /// The version of the rules.
    pub rules_version: u32,
}

/// Other parameters; those that are not named stay.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewParameters {
    /// After how many ms without events there is a block all the same.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub heartbeat_ms: Option<u32>,
    /// For how many days something can be undone.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub undo_days: Option<u8>,
    /// How long clients rely on a header, in ms.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trusting_period_ms: Option<u64>,
    /// Newer rules; by themselves.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rules_version: Option<u32>,
}

/// The program runs.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct Live {
    /// `live`.
    pub status: String,
}

/// The node serves, and its newest header is not old.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct Ready {
    /// `ready`.
    pub status: String,
    /// The newest block.
    pub height: u64,
    /// How old it is, in ms.
    pub age_ms: u64,
    /// The nodes of the chain.
    pub network: NetworkHealth,
}

impl From<&Parameters> for ParametersView {
    fn from(parameters: &Parameters) -> Self {
        Self {
            heartbeat_ms: parameters.heartbeat_ms,
            undo_days: parameters.undo_days,
            trusting_period_ms: parameters.trusting_period_ms,
        }
    }
}
