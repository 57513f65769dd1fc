//! Verification responses in the format of the GS1 Lightweight Messaging Standard 1.1.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The response to a connectivity check.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Connectivity")]
pub struct ConnectivityResponse {
    /// The responder's GLN.
    #[serde(rename = "responderGLN")]
    pub responder_gln: String,
}

/// The result of checking a pack's printed data against the ledger.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Verification")]
pub struct VerificationResponse {
    /// The time of the lookup, with millisecond precision.
    pub verification_timestamp: String,
    /// The responder's GLN.
    #[serde(rename = "responderGLN")]
    pub responder_gln: String,
    /// The request's correlation id.
    #[serde(rename = "corrUUID")]
    pub corr_uuid: String,
    /// The result.
    pub data: VerificationData,
}

/// The payload of a verification response.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Verified")]
pub struct VerificationData {
    /// Whether product code, serial number, lot number and expiry date match. This does not mean that the pack may be
    /// sold.
    pub verified: bool,
    /// The kind of mismatch.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub verification_failure_reason: Option<String>,
    /// A warning about the pack: `Recalled`, `Suspect` or `Expired`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub additional_info: Option<String>,
}
