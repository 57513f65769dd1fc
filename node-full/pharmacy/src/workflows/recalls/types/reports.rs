//! Recalls that only hospitals know of so far.

use crate::domain::{
    medicines::types::BilingualNames,
    restrictions::types::{BatchReference, Publication},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The recalls that hospitals have reported and no regulator has decided.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ReportedRecalls {
    /// The reported batches, newest first.
    pub reports: Vec<ReportedRecall>,
}

/// A reported batch.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ReportedRecall {
    /// The product's code.
    pub product: String,
    /// The product's names.
    pub names: Option<BilingualNames>,
    /// The batch number.
    pub lot: String,
    /// The recall class of the newest report: 1 is the most serious, 0 means unspecified.
    pub severity: u8,
    /// Its cause, numbered as for a recall.
    pub cause: u8,
    /// Its time, in Unix ms.
    pub time_ms: u64,
    /// Whether the caller's member is among the reporters.
    pub is_own: bool,
    /// The members that reported it. Empty unless the caller is a regulator.
    pub reporters: Vec<u32>,
}

/// The batches that a patient asks about.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct BatchReferences {
    /// At most 200 batches.
    pub batches: Vec<BatchReference>,
}

/// The batches and records that a patient asks about, at most 200 of each.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "BatchReferences")]
#[non_exhaustive]
pub struct FindingsRequest {
    /// Batches.
    #[serde(default)]
    pub batches: Vec<BatchReference>,
    /// The IDs of dispensings and vaccinations. The node also understands their serials and the hospital's own codes.
    #[serde(default)]
    pub records: Vec<String>,
}

/// The hospital's own knowledge of some batches. It is not proved.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct HospitalFindings {
    /// One entry for each batch, and then for each record.
    pub findings: Vec<HospitalFinding>,
}

/// The hospital's own knowledge of one batch.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct HospitalFinding {
    /// Whether it is recalled: by the hospital's notice, or under any of its codes.
    pub is_recalled: bool,
    /// Whether a recall may cover it, for example because its batch is unknown, similar, locked or in quarantine.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_possibly_recalled: bool,
    /// The cause in the notice, numbered as for a recall; 0 means unspecified.
    pub cause: u8,
    /// The notice's state on the ledger, if there is a notice.
    pub publication: Option<Publication>,
    /// The hospital's expiry date, `YYYY-MM-DD`, if it is earlier than the ledger's.
    pub expiry: Option<String>,
    /// The medicine's names, for a record that has only the hospital's own code.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub names: Option<BilingualNames>,
}
