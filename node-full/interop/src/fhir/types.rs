//! Request and response types of the FHIR endpoints that are not FHIR resources.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A one-time access code for a patient.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct Invitation {
    /// The code that the patient presents.
    pub code: String,
    /// The expiry time, in ms since 1970.
    pub until_ms: u64,
}

/// A request to redeem an invitation.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ShownInvitation")]
pub struct RedeemInvitationRequest {
    /// The code issued at the counter.
    pub code: String,
}

/// A token for a patient's own records.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct PatientToken {
    /// The token.
    pub token: String,
    /// The expiry time, in ms since 1970.
    pub until_ms: u64,
    /// The patient whose records it grants access to.
    pub patient: String,
}

/// The result of removing the records whose key file is lost.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct RemovedRecords {
    /// The number of records that were removed.
    pub count: usize,
}
