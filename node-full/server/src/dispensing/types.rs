//! Dispensing to a patient, and reversing it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::num::NonZeroU16;

/// Request to dispense from a pack and write the patient's record.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewDispensing {
    /// The scan of the pack.
    pub code: String,
    /// The id of the FHIR `Patient`.
    pub patient: String,
    /// Number of units, such as tablets. Defaults to all that is left in the pack.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub amount: Option<NonZeroU16>,
}

/// Request to reverse a dispensing, or a part of it.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct UndoDispensing {
    /// The scan of the pack.
    pub code: String,
    /// The id of the dispensing.
    pub dispensing: String,
    /// Number of units that the patient returns. If omitted, the whole dispensing is reversed as a mistake.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub amount: Option<NonZeroU16>,
}

/// One dispensing from one pack.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct Dispensing {
    /// Its id among the dispensings of the pack, hexadecimal.
    pub id: String,
    /// The id of its event, hexadecimal.
    pub event: String,
    /// `pending` while no quorum is available. The node stores the event and retries until one is.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ledger: Option<String>,
    /// Time of the dispensing, Unix ms.
    pub time_ms: u64,
    /// Units dispensed.
    pub amount: u16,
    /// Units returned since.
    pub returned: u16,
    /// The person or program that dispensed, if that was at this node.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub staff: Option<String>,
    /// The id of its FHIR `MedicationDispense`, if the node wrote one and the caller may read records.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub record: Option<String>,
}

/// The member's dispensings from one pack.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct Dispensings {
    /// Units in the pack now.
    pub left: u16,
    /// The dispensings on the ledger, newest first.
    pub dispensings: Vec<Dispensing>,
}
