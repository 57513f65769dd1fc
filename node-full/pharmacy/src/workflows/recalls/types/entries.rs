//! The entries of the safety list that no batch or product on the ledger shows.

use crate::domain::{medicines::types::BilingualNames, restrictions::letters::types::LineRule};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The active entries, grouped by product and measure.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ListedNotices {
    /// The groups, newest first.
    pub notices: Vec<ListedNotice>,
}

/// Up to 1,000 entries that the same members have added together.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ListedNotice {
    /// The ID with which a regulator ends it. It changes with the entries.
    pub id: String,
    /// The product's code.
    pub product: String,
    /// The product's names.
    pub names: Option<BilingualNames>,
    /// The affected goods.
    pub rules: Vec<LineRule>,
    /// The measure.
    pub measure: ListedMeasure,
    /// True for the report of a hospital or pharmacy, false for an order.
    pub is_report: bool,
    /// The other code whose order it copies, because a hospital has linked the two.
    pub linked_product: Option<String>,
    /// The names of that product.
    pub linked_names: Option<BilingualNames>,
    /// Whether it is a report that no order has confirmed.
    pub is_undecided: bool,
    /// The recall class: 1 is the most serious, 0 means unspecified.
    pub severity: u8,
    /// The cause, numbered as for a recall.
    pub cause: u8,
    /// The time of its last change, in Unix ms.
    pub time_ms: u64,
    /// The members that support it. Only a regulator sees other members' names on a report.
    pub members: Vec<u32>,
}

/// The measure of an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum ListedMeasure {
    /// A recall.
    Recall,
    /// A withdrawal.
    Withdrawal,
    /// A lock or quarantine.
    Hold,
    /// An earlier expiry date.
    Expiry,
}

/// A request to dismiss a report or lift an order.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct EndListedNotice {
    /// Its ID.
    pub id: String,
    /// Confirms that the order for `linked_product` does not apply to this code. Required for such a notice.
    #[serde(default)]
    pub confirm: bool,
}
