//! Prescriptions, their codes, and the result of a check.

use crate::domain::medicines::types::quantity::RequestedQuantity;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The key of a phrase, and the text for its `{value}`.
pub(crate) type Cause = (&'static str, String);

/// A prescription that is typed in from paper.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "NewPrescription")]
#[non_exhaustive]
pub struct PaperPrescription {
    /// The ID of the FHIR `Patient`.
    pub patient: String,
    /// The number on the paper. A medicine is entered only once under it.
    pub number: Option<String>,
    /// The prescriber's name.
    pub prescriber: Option<String>,
    /// The day on which it was written, `YYYY-MM-DD`. Defaults to today.
    pub authored_on: Option<String>,
    /// The last day on which it may be filled, `YYYY-MM-DD`. Defaults to the member's `prescription_days`.
    pub valid_until: Option<String>,
    /// From 1 to 50 lines.
    pub lines: Vec<NewPrescriptionLine>,
}

/// A [`PaperPrescription`] that was written today.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewPrescription {
    /// The ID of the FHIR `Patient`.
    pub patient: String,
    /// The number on the paper. A medicine is entered only once under it.
    pub number: Option<String>,
    /// The prescriber's name.
    pub prescriber: Option<String>,
    /// The last day on which it may be filled, `YYYY-MM-DD`. Defaults to the member's `prescription_days`.
    pub valid_until: Option<String>,
    /// From 1 to 50 lines.
    pub lines: Vec<NewPrescriptionLine>,
}

impl From<NewPrescription> for PaperPrescription {
    fn from(NewPrescription { patient, number, prescriber, valid_until, lines }: NewPrescription) -> Self {
        Self { patient, number, prescriber, authored_on: None, valid_until, lines }
    }
}

/// One medicine of a new prescription.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewPrescriptionLine {
    /// Any code of the medicine.
    pub product: String,
    /// The quantity to dispense in all.
    pub quantity: RequestedQuantity,
    /// The dosage instructions, for the label.
    pub dosage: Option<String>,
}

/// The lines that a request has entered or stopped.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct PrescriptionIds {
    /// The ID of each line's `MedicationRequest`.
    pub ids: Vec<String>,
}

/// A request to stop a line, or to end its stop.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct StopPrescription {
    /// The reason.
    pub reason: String,
}

/// A patient's prescriptions.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct PrescriptionList {
    /// The prohibitions, the open lines, and then the newest others.
    pub lines: Vec<PrescriptionLine>,
}

/// One line of a prescription.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct PrescriptionLine {
    /// The ID of its `MedicationRequest`.
    pub id: String,
    /// Its state.
    pub state: LineState,
    /// True if it forbids the medicine now.
    #[serde(default)]
    pub is_prohibition: bool,
    /// True if staff have stopped its order. Only a pharmacist can end that.
    #[serde(default)]
    pub is_stopped_by_staff: bool,
    /// True if staff have typed it from paper, and so may void it.
    #[serde(default)]
    pub is_typed: bool,
    /// The prescriber's notes, and the reason why it is stopped or cannot be compared.
    #[serde(default)]
    pub remarks: Vec<LineRemark>,
    /// The prescription's number.
    pub number: Option<String>,
    /// The medicine's name on the prescription. It never makes a match.
    pub name: Option<String>,
    /// The medicine's codes on the prescription.
    pub codes: Vec<PrescribedCode>,
    /// The products that fill it. Empty if its codes are not mapped.
    pub products: Vec<String>,
    /// The prescribed quantity, including repeats.
    pub quantity: Option<f64>,
    /// The unit on the prescription.
    pub unit: Option<String>,
    /// The quantity that may still be dispensed. Null if it cannot be calculated.
    pub remaining: Option<f64>,
    /// The part of `remaining` that the current fill allows.
    pub available: Option<f64>,
    /// The whole dosage in English, or "See the prescription". The prescriber's own words are not translated.
    pub dosage: Option<String>,
    /// The same in Chinese.
    pub dosage_zh: Option<String>,
    /// The prescriber's name.
    pub prescriber: Option<String>,
    /// The time at which the node got it, in Unix ms.
    pub received_ms: u64,
    /// The last day on which it may be filled, `YYYY-MM-DD`.
    pub valid_until: String,
}

/// A text for the staff at the counter.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "PrescriptionRemark")]
#[non_exhaustive]
pub struct LineRemark {
    /// The English text.
    pub text_en: String,
    /// The Chinese text.
    pub text_zh: String,
    /// True if the check objects for this reason.
    pub is_warning: bool,
}

/// The answer to a difference between medicines that are linked or mapped together.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct ConfirmParams {
    /// `true` is a pharmacist's confirmation of different names, strengths or forms, and `false` refuses them. Otherwise
    /// they get a warning, and are not compared with prescriptions.
    pub confirm: Option<bool>,
}

/// The state of a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "PrescriptionState")]
#[non_exhaustive]
pub enum LineState {
    /// It may be filled.
    Open,
    /// Its whole quantity has been dispensed.
    Filled,
    /// It is stopped, cancelled, completed or on hold, or it forbids the medicine.
    Stopped,
    /// Its validity has ended.
    Expired,
    /// Its validity has not begun.
    NotStarted,
    /// It is a draft, a proposal or an error, and so no prescription.
    NotOrdered,
}

/// A code by which prescriptions name a medicine.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct PrescribedCode {
    /// The code system, which may be empty.
    pub system: String,
    /// The code.
    pub code: String,
}

/// The products that fill prescriptions with one code. They are also each other's substitutes.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CodeMapping {
    /// The code system, as in the prescriptions. Empty if they have none.
    #[serde(default)]
    pub system: String,
    /// The code.
    pub code: String,
    /// The prescriptions' unit, such as `mL`, if it is neither the pack nor the products' base unit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit: Option<String>,
    /// At most 50 products. None removes the mapping.
    pub products: Vec<MappedProduct>,
}

/// One product of a mapping.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct MappedProduct {
    /// The product's code. Its linked codes count too.
    pub product: String,
    /// The quantity in one pack, in the mapping's `unit`. Required with it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub per_pack: Option<f64>,
}

/// A member's mappings.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct CodeMappings {
    /// The mappings, sorted by system and code.
    pub mappings: Vec<CodeMapping>,
}

/// The comparison of a dispensing with the patient's prescriptions.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct PrescriptionCheck {
    /// The result.
    pub result: CheckResult,
    /// The ID of the line that the dispensing counts against.
    pub prescription: Option<String>,
    /// The reason for dispensing despite the result.
    pub override_reason: Option<String>,
}

/// The result of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "PrescriptionResult")]
#[non_exhaustive]
pub enum CheckResult {
    /// An open line has this medicine and enough of it.
    Matches,
    /// No line has this medicine.
    NotPrescribed,
    /// Only lines that are not open have it.
    StoppedOrExpired,
    /// The quantity is more than the line has left.
    TooMuch,
    /// The medicine or its quantity could not be compared.
    NotCompared,
}
