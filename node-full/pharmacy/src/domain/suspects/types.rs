//! Suspect packs and the progress of their reports.

use clap::ValueEnum;
use medproof_basics::alert::Alert;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The reason why a pack is suspect.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema, ValueEnum)]
#[serde(rename_all = "kebab-case")]
pub enum SuspectReason {
    /// Another reason.
    Other = 0,
    /// Its serial number has already been dispensed.
    DispensedTwice = 1,
    /// Its serial number is not registered.
    NotRegistered = 2,
    /// Its lot or expiry date differs from the ledger.
    Mislabelled = 3,
    /// It looks falsified.
    #[default]
    LooksFalsified = 4,
    /// A patient reported it.
    PatientReport = 5,
    /// Its serial number is in the stock of another member than the reporter.
    #[value(skip)]
    HeldElsewhere = 6,
}

/// A staff member's report of a suspect pack. It has no free text, so that it cannot name a patient.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewSuspicion {
    /// The pack's code.
    pub code: String,
    /// The reason; defaults to `looks-falsified`.
    #[serde(default)]
    pub reason: SuspectReason,
    /// The warning signs observed, at most 8.
    #[serde(default)]
    pub signs: Vec<WarningSign>,
    /// True if the user has compared a typed code that is not registered with the pack.
    #[serde(default)]
    pub confirmed: bool,
    /// True also quarantines the pack, if it is in the member's stock.
    #[serde(default)]
    pub quarantine: bool,
}

/// A suspect pack, as an alert lists it in `details.suspects`.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct SuspectPack {
    /// The product's code.
    pub product: String,
    /// The serial number.
    pub serial: String,
    /// The reason for the suspicion.
    pub reason: SuspectReason,
}

/// An alert with the state of the packs that it concerns.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct AlertDetails {
    /// The alert.
    #[serde(flatten)]
    pub alert: Alert,
    /// The packs that a confirmation reports and quarantines.
    pub packs: Vec<SuspectStatus>,
    /// For another member's report: the number of its later reports that wait until earlier ones are closed. Counts up
    /// to 1,000.
    pub waiting_reports: usize,
}

/// The steps taken about a suspect pack.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct SuspectStatus {
    /// The pack.
    #[serde(flatten)]
    pub pack: SuspectPack,
    /// The report on the ledger, which the regulator and the issuer see.
    pub report: FollowUpState,
    /// The quarantine. Null if the pack is not in the member's stock on the ledger.
    pub quarantine: Option<FollowUpState>,
}

/// The state of a step that the node takes on the ledger.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum FollowUpState {
    /// Nobody has asked for it.
    NotStarted,
    /// The node keeps trying until the ledger has it.
    Pending,
    /// The ledger has it.
    Recorded,
}

/// A warning sign that prompted a report.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "Sign")]
pub enum WarningSign {
    /// The ledger shows the pack as dispensed to another person.
    NotGivenToMe,
    /// The seal was broken.
    SealBroken,
    /// The pack looks wrong.
    PackLooksWrong,
    /// The medicine looks wrong.
    MedicineLooksWrong,
    /// The medicine had an unexpected effect.
    UnexpectedEffect,
    /// It was bought online.
    BoughtOnline,
    /// Something else.
    Other,
}
