//! Dispensing to a patient, and reversing it.

use crate::domain::{
    medicines::types::quantity::{Quantity, RequestedQuantity},
    prescriptions::types::PrescriptionCheck,
    stock::late::LateEntry,
};
use medproof_platform::api::warning::Warning;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::num::NonZeroU16;

/// Request to dispense from a pack and write the patient's record.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DispenseRequest {
    /// The scanned code of the pack. Stock without serials may be named by `product` and `lot` instead.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub code: String,
    /// The product's code, for stock without serials.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub product: Option<String>,
    /// The batch number, for counted stock whose scan has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lot: Option<String>,
    /// A ward's name or a site number, for stock without serials. Defaults to the store.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub location: Option<String>,
    /// The id of the FHIR `Patient`.
    pub patient: String,
    /// Number of units, such as tablets. Defaults to all that is left in the pack. For stock without serials it is the
    /// number of packs, and defaults to 1. Prefer `quantity`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub amount: Option<NonZeroU16>,
    /// The quantity with its unit, instead of `amount`. It means the same for every kind of stock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub quantity: Option<RequestedQuantity>,
    /// True confirms a `quantity` of counted stock that is more than the books have. The node books the difference and
    /// raises an alert.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_shortfall: bool,
    /// The ID of the `MedicationRequest` to fill. Needed if several fit. It is checked even if the member's check is off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub prescription: Option<String>,
    /// The reason for dispensing even if the prescription check objects. It goes into the patient's record.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub override_reason: Option<String>,
    /// The number under which the hospital's own system knows this dispensing, for the export of trace codes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reference: Option<String>,
}

/// Request to reverse a dispensing, or a part of it.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct UndoDispensingRequest {
    /// The scanned code of the pack. Optional for stock without serials.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub code: String,
    /// The ward's name or site number that gets stock without serials back. Defaults to where it was dispensed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub location: Option<String>,
    /// The id of the dispensing.
    pub dispensing: String,
    /// Number of units that the patient returns. If omitted, the whole dispensing is reversed as a mistake.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub amount: Option<NonZeroU16>,
}

/// Medicine that a patient brings back. It goes on hold until a pharmacist decides.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PatientReturn {
    /// The id of the dispensing.
    pub dispensing: String,
    /// The scanned code of the pack. Optional for stock without serials.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub code: String,
    /// The quantity. Defaults to all that the patient has.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub quantity: Option<RequestedQuantity>,
    /// The ward's name or site number that takes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub location: Option<String>,
}

/// A request to record the discarded rest of a dispensing, such as half an ampoule.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct DiscardRequest {
    /// The id of the dispensing.
    pub dispensing: String,
    /// The scanned code of the pack. Optional for stock without serials.
    #[serde(default)]
    pub code: String,
    /// All that was discarded of this dispensing, with its unit, such as `5 mg`. It replaces an earlier entry.
    pub amount: String,
}

/// A request to correct the batch of a recorded pack.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct BatchCorrectionRequest {
    /// The scanned code of the pack.
    pub code: String,
    /// The batch number that is printed on it.
    pub lot: String,
    /// The expiry date, `YYYY-MM-DD`. Needed for a batch that the node does not know.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expiry: Option<String>,
}

/// A request to correct the batch of a dispensing from counted stock.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct DispensingCorrection {
    /// The dispensing's ID.
    pub dispensing: String,
    /// The batch that the patient really got. The member must have received it as counted stock.
    pub lot: String,
    /// The reason for the correction. It must not name the patient.
    pub reason: String,
}

/// One dispensing from one pack.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct DispensingRecord {
    /// The ID of this dispensing, in hexadecimal. It is unique within the pack.
    pub id: String,
    /// The id of its event, hexadecimal. For stock without serials, the hash of its journal entry.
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
    /// The dispensed quantity in base units.
    #[serde(default)]
    pub quantity: Quantity,
    /// The part of it that has been returned.
    #[serde(default)]
    pub returned_quantity: Quantity,
    /// The reasons to check this dispensing.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<Warning>,
    /// The person or client application that performed the dispensing. Only known if the request was made at this node.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub staff: Option<String>,
    /// The ID of the FHIR record for this dispensing, if the node wrote one and the caller may read records.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub record: Option<String>,
    /// The type of that record: `Immunization` for a vaccine, and otherwise `MedicationDispense`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub record_type: Option<String>,
    /// The booking, if it was from stock without serials.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub counted: Option<CountedDispensing>,
    /// The real time, if it was entered later.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub late: Option<LateEntry>,
    /// The result of the prescription check, in the response to the dispensing itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub prescription_check: Option<PrescriptionCheck>,
}

/// A dispensing whose patient is unknown, because the node was recovered from an older backup.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct LostDispensing {
    /// The product's code.
    pub product: String,
    /// The batch number.
    pub lot: String,
    /// The pack's serial.
    pub serial: String,
    /// Time of the dispensing, Unix ms.
    pub time_ms: u64,
}

/// The booking of a dispensing from stock without serials.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct CountedDispensing {
    /// The number of its journal entry.
    pub entry: u64,
    /// The site number of the location that dispensed.
    pub site: u64,
    /// The packs that the books lacked. If not 0, the node booked an adjustment and raised an alert.
    pub shortfall: u16,
}

/// The member's dispensings from one pack.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct DispensingList {
    /// Number of units left in the pack, such as tablets. For a batch without serials, the packs on hand, up to 65,535.
    pub left: u16,
    /// The same in base units.
    #[serde(default)]
    pub on_hand: Quantity,
    /// The dispensings on the ledger, newest first.
    pub dispensings: Vec<DispensingRecord>,
    /// The `before` value for the next page, if a batch without serials may have older dispensings.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next: Option<u64>,
}
