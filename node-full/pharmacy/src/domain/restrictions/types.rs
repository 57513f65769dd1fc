//! Recall notices, and the reasons for holds.

use medproof_rules::body::PackHoldReason;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A recall that the member learned of outside the ledger.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewStockNotice {
    /// The product's code.
    pub product: String,
    /// The lot, in any case; without it, the whole product. A text that may be a range or list blocks both meanings.
    pub lot: Option<String>,
    /// The recall class: 1 is the most serious, 3 the least, 0 means unspecified.
    #[serde(default)]
    pub severity: u8,
    /// The cause, numbered as for a recall on the ledger; 0 means unspecified.
    #[serde(default)]
    pub cause: u8,
    /// The company or authority that issued the notice, at most 200 characters.
    pub issuer: String,
    /// The notice's own number, at most 200 characters.
    pub reference: Option<String>,
}

/// A recall notice. It blocks the stock of the member that entered it, and warns everybody else.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct StockNotice {
    /// The ID that the node gave it.
    pub id: String,
    /// The product's code.
    pub product: String,
    /// The lot, or null for the whole product.
    pub lot: Option<String>,
    /// The recall class: 1 is the most serious, 3 the least, 0 means unspecified.
    pub severity: u8,
    /// The cause, numbered as for a recall on the ledger.
    pub cause: u8,
    /// The company or authority that issued the notice.
    pub issuer: String,
    /// The notice's own number.
    pub reference: Option<String>,
    /// The user who entered it.
    pub entered_by: String,
    /// The time at which it was entered, in Unix ms.
    pub time_ms: u64,
    /// Null while the notice is in force.
    pub lifted: Option<NoticeLifting>,
    /// Its state on the ledger, while it is in force.
    #[serde(default)]
    pub publication: Publication,
}

/// The end of a recall notice.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct NoticeLifting {
    /// The reason.
    pub reason: String,
    /// The user who lifted it.
    pub by: String,
    /// The time at which it was lifted, in Unix ms.
    pub time_ms: u64,
}

/// A request to lift a recall notice.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LiftNoticeRequest {
    /// The reason, at most 200 characters.
    pub reason: String,
}

/// The result of entering or lifting a recall notice.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct StockNoticeResult {
    /// The notice.
    #[serde(flatten)]
    pub notice: StockNotice,
    /// False if the ledger has no such lot or product. The notice still applies to goods that arrive later, but the code
    /// or the lot may be mistyped.
    pub is_known: bool,
    /// True while the node is still quarantining or releasing packs on the ledger.
    pub is_pending: bool,
}

/// Recall notices, newest first.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct StockNoticeList {
    /// The notices on this page. A letter has one for each product and rule, and a page ends with the letter that reaches 200.
    pub notices: Vec<StockNotice>,
    /// The `before` value for the next page; null if there is none.
    pub next: Option<String>,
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
    /// A patient brought it back.
    PatientReturn,
    /// Staff took it off the shelf for a recall.
    Recall,
}

impl HoldReason {
    /// Returns true if it questions the goods themselves. A customer's return waits for an inspection without that.
    pub(crate) const fn is_fault(self) -> bool {
        !matches!(self, Self::NotStated | Self::Documents | Self::Inspection | Self::Missing)
    }

    /// Converts the reason in a ledger event.
    pub const fn from_ledger(reason: PackHoldReason) -> Self {
        match reason {
            PackHoldReason::NotStated => Self::NotStated,
            PackHoldReason::Quality => Self::Quality,
            PackHoldReason::SuspectedFalsification => Self::SuspectedFalsification,
            PackHoldReason::Damaged => Self::Damaged,
            PackHoldReason::Documents => Self::Documents,
            PackHoldReason::RecallExpected => Self::RecallExpected,
            PackHoldReason::Temperature => Self::Temperature,
            PackHoldReason::Inspection => Self::Inspection,
        }
    }

    /// Returns the closest reason that a ledger event can state.
    pub fn to_ledger(self) -> PackHoldReason {
        let same = PackHoldReason::ALL.iter().copied().find(|reason| Self::from_ledger(*reason) == self);
        same.unwrap_or(if self == Self::Recall { PackHoldReason::RecallExpected } else { PackHoldReason::NotStated })
    }
}

/// The state of a recall notice on the ledger.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "NoticePublication")]
#[non_exhaustive]
pub enum Publication {
    /// Not yet published: the batch is not on the ledger, the validators do not answer, or the chain's rules version is
    /// below 4. The notice applies on this node all the same.
    #[default]
    Unpublished,
    /// Every proof of the batch shows it.
    Published,
    /// A regulator has dismissed the public warning. The notice still applies to the member's stock and patients.
    Dismissed,
}

/// A reason why a batch must not be used.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct UnusableReason {
    /// The code in the message catalogue, such as `node.notice.recalled`.
    pub code: String,
    /// The reason in the caller's language.
    pub title: String,
}

/// A batch.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct BatchReference {
    /// The product's code.
    pub product: String,
    /// The batch number.
    pub lot: String,
}
