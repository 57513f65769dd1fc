//! Stocktakes, their counts and their differences.

use crate::domain::{medicines::types::quantity::Quantity, stock::inventory::types::stock::OpenedPack};
use medproof_platform::api::warning::Warning;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// A request to start a stocktake.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewStocktake {
    /// A ward's name or site number. If omitted, the store is counted.
    pub location: Option<String>,
    /// The codes of the medicines to count, at most 1,000. If empty, everything at the location is counted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub products: Vec<String>,
}

/// The record of a stocktake.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct Stocktake {
    /// Its number among the member's stocktakes, from 1.
    pub number: u64,
    /// The ward's site number. Absent for the store.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ward: Option<u64>,
    /// The ward's name when the stocktake started.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ward_name: Option<String>,
    /// The codes of the medicines that it covers. Empty if it covers the whole location.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub products: Vec<String>,
    /// Its status.
    pub status: StocktakeStatus,
    /// The start.
    pub started: SignOff,
    /// The people and client applications that counted.
    pub counted_by: Vec<String>,
    /// The number of different packs scanned, including those in scanned cases.
    pub packs_scanned: u64,
    /// The number of different batches without serials counted.
    pub batches_counted: u64,
    /// The approval.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub approved: Option<SignOff>,
    /// The cancellation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cancelled: Option<SignOff>,
    /// The write-off of the packs that stayed missing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub written_off: Option<SignOff>,
}

/// The status of a stocktake.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum StocktakeStatus {
    /// Staff are counting.
    Open,
    /// It is approved, and the node is still booking differences.
    Booking,
    /// It is approved, and every difference has its outcome.
    Approved,
    /// It was cancelled, and nothing was booked.
    Cancelled,
}

/// The author, time and reason of a step.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "StocktakeSignOff")]
#[non_exhaustive]
pub struct SignOff {
    /// The person or client application.
    pub by: String,
    /// The second person who confirmed it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub countersigner: Option<String>,
    /// The time, Unix ms.
    pub time_ms: u64,
    /// The reason.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
}

/// One page of the member's stocktakes.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct StocktakeList {
    /// The number of stocktakes on all pages.
    pub total: u64,
    /// The stocktakes, newest first.
    pub stocktakes: Vec<Stocktake>,
}

/// A stocktake with one page of its differences.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct StocktakeReport {
    /// The record.
    #[serde(flatten)]
    pub stocktake: Stocktake,
    /// The number of differences on all pages.
    pub total: usize,
    /// The number of missing packs among them.
    pub missing: usize,
    /// The number of differences that could not be booked.
    pub refused: usize,
    /// The differences: as they are now if the stocktake is open, otherwise as they were approved.
    pub differences: Vec<Difference>,
    /// The opened packs at the location whose contents nobody has counted yet.
    #[serde(default)]
    pub opened: Vec<OpenedPack>,
}

/// A difference between the count and the books.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "StocktakeDifference")]
#[non_exhaustive]
pub struct Difference {
    /// The kind of difference.
    pub kind: DifferenceKind,
    /// The product's code.
    pub product: String,
    /// The product's name in the caller's language. Empty for an unknown product.
    pub name: String,
    /// The lot's number, if it is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lot: Option<String>,
    /// The pack's serial.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub serial: Option<String>,
    /// The case or pallet that was scanned instead of the pack.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sscc: Option<String>,
    /// The ward in which the books have a misplaced pack. Absent for the store.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub booked_ward: Option<u64>,
    /// The quantity in the books at this location. For counted stock, at the time of the count.
    pub booked: u64,
    /// The quantity found.
    pub found: u64,
    /// `booked` in base units, for counted stock and opened packs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub booked_quantity: Option<Quantity>,
    /// `found` in base units.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub found_quantity: Option<Quantity>,
    /// The people whose counts add up to the quantity found.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub counted_by: Vec<String>,
    /// The result of booking it. Absent before approval.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub outcome: Option<Outcome>,
    /// The reason for the outcome `refused`, with the fields of a problem document.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub problem: Option<Value>,
}

/// The kind of a difference.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "StocktakeDifferenceKind")]
#[non_exhaustive]
pub enum DifferenceKind {
    /// A batch without serials is in the books and has not been counted. It prevents approval.
    NotCounted,
    /// The counted quantity of a batch without serials differs from the books.
    Quantity,
    /// The pack was scanned here, and is booked at another location.
    Misplaced,
    /// The pack was scanned, but was shipped to the member and never received.
    NotReceived,
    /// The pack was scanned, but is booked as dispensed, written off or exported.
    AlreadyOut,
    /// The pack was scanned, but another member holds it.
    NotOurs,
    /// The pack was scanned, but is not on the ledger.
    Unknown,
    /// The pack is booked here and was not scanned.
    Missing,
    /// An opened pack has fewer or more units than the books.
    Contents,
}

/// The result of booking a difference.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "StocktakeOutcome")]
#[non_exhaustive]
pub enum Outcome {
    /// The node has yet to book it.
    Pending,
    /// The books were adjusted to the count.
    Adjusted,
    /// The pack was booked to this location.
    Moved,
    /// The missing pack is in quarantine.
    Quarantined,
    /// The missing pack was written off.
    WrittenOff,
    /// The pack moved or turned up after the approval, so nothing more was booked.
    Superseded,
    /// It could not be booked; `problem` says why.
    Refused,
    /// The node books nothing for this kind of difference. Staff must follow it up.
    FollowUp,
}

/// Scans and counts to add to a stocktake: together at most 10,000.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "StocktakeCount")]
pub struct CountRequest {
    /// Scans of packs, cases and pallets. A pack counts once, however often it is scanned.
    #[serde(default)]
    pub scans: Vec<String>,
    /// Quantities of batches without serials. A new count of a batch replaces the earlier one, unless it has `add`.
    #[serde(default)]
    pub batches: Vec<BatchCount>,
    /// Opened packs with serials, and what is left in them. Each also counts as scanned.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub opened: Vec<OpenedCount>,
}

/// The contents of an opened pack.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "StocktakeOpenedCount")]
pub struct OpenedCount {
    /// The pack's scan.
    pub code: String,
    /// The number of base units in it.
    pub left: u16,
}

/// The quantity of one batch at the location.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "StocktakeBatchCount")]
pub struct BatchCount {
    /// The product's code.
    pub product: String,
    /// The lot's number.
    pub lot: String,
    /// The number of packs; 0 if there are none.
    pub quantity: u32,
    /// The base units in opened packs. With it, `quantity` counts only full packs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub loose_units: Option<u32>,
    /// True adds this count to the earlier ones, such as a colleague's of another shelf.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub add: bool,
}

/// The result of adding scans and counts.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "StocktakeCountResult")]
#[non_exhaustive]
pub struct CountResult {
    /// The updated record.
    #[serde(flatten)]
    pub stocktake: Stocktake,
    /// The number of packs in this request that had been scanned before.
    pub repeated: u64,
    /// The scans that were not counted.
    pub rejected: Vec<RejectedScan>,
    /// The reasons to check these counts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<Warning>,
}

/// A scan that names no pack, or a case whose contents are unknown.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "StocktakeRejectedScan")]
#[non_exhaustive]
pub struct RejectedScan {
    /// The scan's index in the request.
    pub item: usize,
    /// The reason, with the fields of a problem document.
    pub problem: Value,
}

/// A request to approve a stocktake.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "StocktakeApproval")]
pub struct ApprovalRequest {
    /// The reason, up to 150 characters.
    pub reason: String,
    /// The number of differences that the approver saw. The approval is refused if there are now more or fewer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub differences: Option<usize>,
}

/// A request to cancel a stocktake, or to write off its missing packs.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "StocktakeReason")]
pub struct ReasonRequest {
    /// The reason, up to 150 characters.
    pub reason: String,
}
