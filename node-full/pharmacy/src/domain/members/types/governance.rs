//! The validator set and the chain's parameters.

use medproof_core::leaf::ChainParameters;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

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

impl From<&ChainParameters> for ChainParameterValues {
    fn from(parameters: &ChainParameters) -> Self {
        Self {
            heartbeat_ms: parameters.heartbeat_ms,
            undo_days: parameters.undo_days,
            trusting_period_ms: parameters.trusting_period_ms,
        }
    }
}
