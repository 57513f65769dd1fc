//! The patients who got recalled or spoiled goods.

use crate::domain::medicines::types::BilingualNames;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// One page of patients, in the order of their IDs.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct RecipientList {
    /// The patients.
    pub recipients: Vec<Recipient>,
    /// The numbers for all pages. Only the first page has them.
    pub totals: Option<RecipientTotals>,
    /// The names in the records that the totals count as `unidentified`. Only the first page has them.
    pub unidentified: Vec<UnidentifiedMedicine>,
    /// The `after` value for the next page; null if there is none.
    pub next: Option<String>,
}

/// The numbers of a list of patients.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct RecipientTotals {
    /// All patients on the list.
    pub patients: u64,
    /// Those among them who are only possibly affected.
    pub possible: u64,
    /// Those among them whom staff have reached.
    pub reached: u64,
    /// The dispensings for which this node knows no patient.
    pub without_patient: u64,
    /// The records that are not on the list because the node cannot tell their medicine.
    pub unidentified: u64,
}

/// A name in patients' records that may be the list's medicine. A synonym or a mapping of its code settles that.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct UnidentifiedMedicine {
    /// The name, or else the code, as one of the records states it. It is that of the list's own medicine if that
    /// is only a brand, or lacks the records' language.
    pub name: String,
    /// The number of records whose batch does not rule them out.
    pub records: u64,
}

/// A patient to contact.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct Recipient {
    /// The FHIR `Patient`. A merged duplicate counts as the patient that was kept.
    pub patient: Value,
    /// Their dispensings and vaccinations, oldest first.
    pub doses: Vec<RecipientDose>,
    /// True if no dose is certainly affected.
    pub is_possible: bool,
    /// The call that decides their status. They are reached once the last call about each dose has reached them.
    pub call: Option<RecipientCall>,
    /// To record a call, write one FHIR `Communication` with each of these as its `topic.text`.
    pub topics: Vec<String>,
}

/// One dispensing or vaccination.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct RecipientDose {
    /// The FHIR `MedicationDispense` or `Immunization`.
    pub record: Value,
    /// The code of the recalled product, if it has one.
    pub product: Option<String>,
    /// The medicine's names.
    pub names: BilingualNames,
    /// The batch number. Empty if it is not known.
    pub lot: String,
    /// The pack's serial.
    pub serial: Option<String>,
    /// The time at which it was given, as the record states it.
    pub time: String,
    /// The reason why it is only possibly affected.
    pub doubt: Option<Doubt>,
}

/// The reason why goods are only possibly covered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "RecallDoubt")]
#[non_exhaustive]
pub enum Doubt {
    /// It may be another medicine.
    Medicine,
    /// The batch is not known.
    NoBatch,
    /// The batch number is only similar.
    SimilarBatch,
    /// The expiry date is not known, or is disputed.
    Expiry,
    /// The serial is not known.
    NoSerial,
    /// A batch number was corrected, and the patient may have got this one.
    CorrectedBatch,
}

/// A call to a patient.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct RecipientCall {
    /// Whether it reached them.
    pub is_reached: bool,
    /// Its time.
    pub sent: Option<String>,
}
