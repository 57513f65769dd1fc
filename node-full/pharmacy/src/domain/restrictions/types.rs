//! Recall notices that a hospital enters for its own stock.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A recall that the member learned of outside the ledger.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewStockNotice {
    /// The product's code.
    pub product: String,
    /// The lot, in any case; without it, the whole product.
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

/// A recall notice. It concerns only the stock of the member that entered it.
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
    /// The notices on this page, at most 200.
    pub notices: Vec<StockNotice>,
    /// The `before` value for the next page; null if there is none.
    pub next: Option<String>,
}
