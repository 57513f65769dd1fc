//! The progress of a recall.

use crate::workflows::dispensing::types::LostDispensing;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The progress of a recall, by holder.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct RecallProgress {
    /// The product's canonical code.
    pub product: String,
    /// The lot, or null for the whole product.
    pub lot: Option<String>,
    /// Whether the list covers all members or only the caller's.
    pub sees_all: bool,
    /// The members that have or had the medicine, and those that have not reported, by member number.
    pub holders: Vec<HolderProgress>,
    /// Whether the ledger has a recall or withdrawal of exactly this lot or product. Holders report only on those.
    #[serde(default)]
    pub is_ordered: bool,
    /// The time at which a regulator closed that recall, in Unix ms.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub closed_ms: Option<u64>,
}

/// A recall on which the work is to end.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct RecallEnding {
    /// The product's code.
    pub product: String,
    /// The lot, or null for the whole product.
    pub lot: Option<String>,
    /// Ends it although some patients were not reached, or some holders have not finished.
    #[serde(default)]
    pub confirmed: bool,
}

/// One member's part in a recall.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct HolderProgress {
    /// The member.
    pub member: u32,
    /// Its packs with serial numbers.
    pub packs: RecallCounts,
    /// Its stock without serials. Null if it has not reported, because that stock is not on the ledger.
    pub without_serials: Option<RecallCounts>,
    /// Its patients. Null if it has not reported, or is no hospital or pharmacy.
    pub patients: Option<PatientProgress>,
    /// The state of its shelves. Null means "not reported": it may have stock that the ledger does not show.
    #[serde(default)]
    pub collection: Option<Collection>,
    /// The batches in its stock that may include these goods, because two batches are mixed or the parties of an order disagree.
    /// They are blocked, and in none of its figures.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub disputed_lots: Vec<String>,
    /// The counted returns that it knows of: those to it, and its own until they have been taken back.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub returns: Vec<CountedReturns>,
    /// The number of its sales whose buyer has newer figures that have not reached it. Those may have a return.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub awaited_orders: Option<u64>,
    /// The time at which its figures came from another node, in Unix ms.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reported_ms: Option<u64>,
    /// Whether its node has not answered this request, so that it may have found more stock or patients since `reported_ms`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_outdated: bool,
    /// The time at which it declared its work complete, in Unix ms. New stock or patients end that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub completed_ms: Option<u64>,
    /// The dispensings that `patients.unknown` counts. Only for the caller's own member.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lost_dispensings: Vec<LostDispensing>,
}

/// The packs that have gone back by count under one order, as far as one party knows.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct CountedReturns {
    /// The order's ID.
    pub order: String,
    /// The member that sold them.
    pub seller: u32,
    /// Those that the seller has not taken back.
    pub in_transit: u64,
    /// All of them. The difference between the parties' totals is what the seller has not heard of.
    pub total: u64,
}

/// Numbers of packs, since the lot first arrived.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct RecallCounts {
    /// Still on hand and not in quarantine, including opened packs.
    pub on_hand: u64,
    /// On the way to the member and not in quarantine.
    pub in_transit: u64,
    /// Quarantined or locked.
    pub quarantined: u64,
    /// Sent back. A pack returned to another member also counts there.
    pub returned: u64,
    /// Destroyed or written off.
    pub destroyed: u64,
    /// Dispensed in full.
    pub dispensed: u64,
    /// Sampled, exported, stolen, or missing at a stocktake.
    pub other: u64,
    /// Shipped out of the network or returned there without a fault, and not received by a member since. The sender must
    /// contact that company.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub outside: Option<u64>,
    /// The part of `returned` that went to a supplier that is not a member, so that no member counts it again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub returned_outside: Option<u64>,
}

/// The packs of any kind that a member had left, by what staff have done with them. All are blocked.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "RecallCollection")]
#[non_exhaustive]
pub struct Collection {
    /// Still on a shelf or on the way: nobody has put them on hold by hand.
    pub uncollected: u64,
    /// Put on hold by staff, sent back or destroyed.
    pub collected: u64,
    /// Not found at a stocktake, lost or stolen.
    pub missing: u64,
}

/// Numbers of patients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct PatientProgress {
    /// The patients who received the medicine, or may have: a record can lack the batch or have a similar one.
    pub affected: u64,
    /// The affected patients whom staff have reached.
    pub reached: u64,
    /// The dispensings whose patient is unknown after a recovery, if any. They are not part of `affected`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unknown: Option<u64>,
    /// The dispensings that were booked without a patient, if any. They are not part of `affected` or `unknown`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub without_patient: Option<u64>,
    /// The records whose medicine the node cannot tell, if any. They are not part of `affected`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unidentified: Option<u64>,
}

impl RecallCounts {
    /// Counts the packs that are on a shelf or on their way.
    pub(crate) const fn uncollected(&self) -> u64 {
        self.on_hand.saturating_add(self.in_transit)
    }
}

impl HolderProgress {
    /// Counts its packs outside the network, with and without serials, if there are any.
    pub fn outside(&self) -> Option<u64> {
        self.packs.outside.into_iter().chain(self.without_serials.and_then(|it| it.outside)).reduce(u64::saturating_add)
    }

    /// Returns true if it has or had any of the goods, or a patient who may have got some.
    pub fn is_affected(&self) -> bool {
        [self.packs, self.without_serials.unwrap_or_default()] != [RecallCounts::default(); 2]
            || !self.disputed_lots.is_empty()
            || self.awaited_orders.is_some()
            || self.patients.is_some_and(|it| it.affected > 0 || it.is_incomplete())
    }
}

impl RecallProgress {
    /// Counts the packs that the listed members have shipped out of the network, if there are any.
    pub fn outside(&self) -> Option<u64> {
        self.holders.iter().filter_map(HolderProgress::outside).reduce(u64::saturating_add)
    }
}

impl PatientProgress {
    /// Returns true if somebody may have got the medicine who is not among the `affected`.
    pub fn is_incomplete(&self) -> bool {
        self.unknown.or(self.without_patient).or(self.unidentified).is_some()
    }
}
