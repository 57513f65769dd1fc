//! Reports that the public can submit without a token.

pub use crate::domain::suspects::types::WarningSign;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The part of a report of a suspicious pack that goes to the alert inbox. It has codes only, and no names or free text.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Report")]
pub struct SuspiciousPackReport {
    /// The scanned code. An unparsable scan is replaced by a marker and its SHA-256.
    pub code: String,
    /// The warning signs observed.
    #[serde(default)]
    pub signs: Vec<WarningSign>,
    /// The verdict that was shown.
    #[serde(default)]
    pub overall: Option<String>,
    /// Its reasons.
    #[serde(default)]
    pub reasons: Vec<String>,
    /// The proof behind the verdict, as `mp1=` text.
    #[serde(default)]
    pub proof: Option<String>,
}

/// The receipt for a submitted report.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "HandedIn")]
pub struct SubmissionReceipt {
    /// The id of the resulting alert.
    pub id: String,
    /// For fork evidence, the height of the two conflicting headers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub height: Option<u64>,
}
