//! Packs that are quarantined or locked.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// One page of the member's packs on hold.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct QuarantineList {
    /// The number of packs on all pages.
    pub total: usize,
    /// The packs, those that have waited longest first.
    pub packs: Vec<HeldPack>,
}

/// A pack that is quarantined or locked.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct HeldPack {
    /// The product's code.
    pub product: String,
    /// The lot's number.
    pub lot: String,
    /// The pack's serial.
    pub serial: String,
    /// The site number of the ward that has the pack, if one does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ward: Option<u64>,
    /// `held`, or `in-transit` if the pack has not been received yet.
    pub standing: String,
    /// The case or pallet that is on hold. A release must name it instead of the pack.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sscc: Option<String>,
    /// The holds. The pack can be used when all of them have been lifted.
    pub holds: Vec<Hold>,
    /// The next step.
    pub next: NextStep,
}

/// One hold on a pack.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "PackHold")]
#[non_exhaustive]
pub struct Hold {
    /// The kind of hold.
    pub kind: HoldKind,
    /// The reason.
    pub reason: HoldReason,
    /// The day on which it began, `YYYY-MM-DD`.
    pub since: String,
    /// The party that may lift it. A regulator may lift any hold.
    pub released_by: ReleasedBy,
    /// The number of the stocktake that did not find the pack.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stocktake: Option<u64>,
}

/// The kind of a hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum HoldKind {
    /// The holder quarantined the pack. `POST /v1/packs/release` lifts this.
    Quarantine,
    /// The pack was too warm or too cold for too long. `POST /v1/packs/release` lifts this.
    Excursion,
    /// The holder, the issuer or a regulator locked the pack. `POST /v1/packs/unlock` lifts this.
    Lock,
}

/// The reason for a hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "PackHoldReason")]
#[non_exhaustive]
pub enum HoldReason {
    /// Not stated.
    NotStated,
    /// A quality concern.
    Quality,
    /// Suspected falsification.
    SuspectedFalsification,
    /// Damaged.
    Damaged,
    /// A problem with the documents.
    Documents,
    /// A recall is expected.
    RecallExpected,
    /// A temperature problem.
    Temperature,
    /// An inspection.
    Inspection,
    /// A stocktake did not find the pack.
    Missing,
    /// A ledger contract quarantined the pack when it arrived.
    Contract,
}

/// The party that may lift a hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum ReleasedBy {
    /// The member's quality assurance.
    Qa,
    /// The issuer of the pack's lot or product.
    Issuer,
    /// A regulator.
    Regulator,
}

/// The next step for a pack on hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "HoldNextStep")]
#[non_exhaustive]
pub enum NextStep {
    /// Receive the pack and keep it apart.
    Receive,
    /// Look for the pack, and write it off if it stays missing.
    Search,
    /// The missing pack has been found. Check and release it.
    ReleaseFound,
    /// Keep it apart until the regulator decides.
    AwaitRegulator,
    /// Keep it apart until the issuer decides.
    AwaitIssuer,
    /// Assess the temperature record, then release or destroy the pack.
    AssessExcursion,
    /// Release, return or destroy the pack.
    Decide,
    /// Unlock or destroy the pack.
    Unlock,
}
