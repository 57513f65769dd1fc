//! The alert inbox: incidents that need review, and their outcomes.

pub mod storage;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// An incident that needs review.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct Alert {
    /// The alert's ID, made of a timestamp and random bytes.
    pub id: String,
    /// The time of the alert, in Unix ms.
    pub time_ms: u64,
    /// The source: `report`, `refusal`, `staff`, `suspicion`, `fork`, `outbox`, `epcis`, `stock`, `emergency`,
    /// `contract` or `return`.
    pub cause: String,
    /// The alert's code in the message catalogue.
    pub code: String,
    /// The member that the alert concerns. If absent, it concerns all members.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub member: Option<u32>,
    /// Additional details.
    pub details: Value,
    /// The latest outcome, once one has been recorded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub outcome: Option<AlertOutcome>,
    /// Earlier outcomes, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub earlier: Vec<AlertOutcome>,
}

/// A recorded outcome of an alert.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Outcome")]
pub struct AlertOutcome {
    /// The kind of outcome.
    pub what: AlertOutcomeKind,
    /// The user who recorded it.
    pub by: String,
    /// The time at which it was recorded, in Unix ms.
    pub time_ms: u64,
}

/// The classification of an alert. As in the European Medicines Verification System (EMVS), an alert does not count as
/// a suspected falsification until someone has classified it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "What")]
pub enum AlertOutcomeKind {
    /// A handling error, such as a double scan or wrong data.
    Procedural,
    /// A system error.
    Technical,
    /// The suspicion was confirmed and reported to the authority.
    Confirmed,
    /// The alert is being investigated.
    UnderInvestigation,
}

/// Alerts, newest first.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Alerts")]
pub struct AlertList {
    /// The alerts on this page.
    pub alerts: Vec<Alert>,
    /// The `before` value for the next page of older alerts; null if there are none.
    pub next: Option<String>,
}

/// A request to record an alert's outcome.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "SettledAlert")]
pub struct NewAlertOutcome {
    /// The kind of outcome.
    pub outcome: AlertOutcomeKind,
}
