//! Stock on hold.

use crate::domain::medicines::types::quantity::Quantity;
pub use crate::domain::restrictions::types::HoldReason;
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
    /// All holds on quantities, batches and medicines, oldest first.
    #[serde(default)]
    pub holds: Vec<StockHold>,
}

/// A hold in the member's own books.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct StockHold {
    /// The ID.
    pub id: String,
    /// The product's code.
    pub product: String,
    /// The product's name in Chinese.
    pub name_zh: String,
    /// The product's name in English.
    pub name_en: String,
    /// The batch number, or null for the whole medicine.
    pub lot: Option<String>,
    /// The site number of the location, or null for a hold on everything that the member has or receives.
    pub site: Option<u64>,
    /// The quantity at that location.
    pub quantity: Option<Quantity>,
    /// The reason.
    pub reason: HoldReason,
    /// The serial of the counted box that was scanned for it, or of the box that a patient has brought back.
    pub serial: Option<String>,
    /// The staff's own words.
    pub note: Option<String>,
    /// The person or client application that placed it.
    pub staff: String,
    /// The time at which it began, Unix ms.
    pub time_ms: u64,
}

/// A request to put stock on hold.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewHolds {
    /// The stock, in at most 1,000 lines.
    pub lines: Vec<HoldLine>,
    /// The reason. `recall` counts the stock as collected.
    pub reason: HoldReason,
    /// A note of at most 200 characters. It must not name a patient.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
}

/// A pack, a case, a quantity, a batch or a medicine. Without a location and a quantity, a batch or medicine is held as
/// a whole, including its packs with serials and later deliveries.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct HoldLine {
    /// The scan of a pack, a case or a batch.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
    /// The product's code, instead of a scan.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub product: Option<String>,
    /// The batch number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lot: Option<String>,
    /// A ward's name or a site number. Without a quantity, everything of the batch that is counted there.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub location: Option<String>,
    /// The number of packs, by default in the store.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quantity: Option<u64>,
    /// The number of further base units.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub loose_units: Option<u32>,
}

/// The result of putting stock on hold.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct HoldsPlaced {
    /// One entry for each line: null if it is on hold, and otherwise a problem document.
    pub problems: Vec<Option<serde_json::Value>>,
    /// True if the packs are blocked on this node, and their hold waits for the validators.
    pub is_pending: bool,
    /// True if the same counted stock was put on hold a few minutes ago. Over HTTP, this is a warning.
    #[serde(skip)]
    pub is_repeat: bool,
}

/// A request to end a hold.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct HoldRelease {
    /// The reason, at most 200 characters.
    pub reason: String,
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
