//! Dispensing to a patient, and reversing it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::num::NonZeroU16;

/// Request to dispense from a pack and write the patient's record.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DispenseRequest {
    /// The scanned code of the pack.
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
pub struct UndoDispensingRequest {
    /// The scanned code of the pack.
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
pub struct DispensingRecord {
    /// The ID of this dispensing, in hexadecimal. It is unique within the pack.
    pub id: String,
    /// The id of its event, hexadecimal.
    pub event: String,
    /// Set to `pending` while the validators have no quorum. The node stores the event and retries until they do.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ledger: Option<String>,
    /// Time of the dispensing, Unix ms.
    pub time_ms: u64,
    /// Number of units dispensed, such as tablets.
    pub amount: u16,
    /// Number of those units that have been returned.
    pub returned: u16,
    /// The person or client application that performed the dispensing. Only known if the request was made at this node.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub staff: Option<String>,
    /// The ID of the FHIR `MedicationDispense` record for this dispensing, if the node wrote one and the caller may
    /// read records.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub record: Option<String>,
}

/// The member's dispensings from one pack.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct DispensingList {
    /// Number of units left in the pack, such as tablets.
    pub left: u16,
    /// The dispensings on the ledger, newest first.
    pub dispensings: Vec<DispensingRecord>,
}
