//! The search request and its results.

use crate::{
    domain::{medicines::types::Product, members::types::Member, trade::types::orders::PurchaseOrder},
    queries::items::types::{BatchSummary, ItemSummary},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A search. Staff may type a patient's name, so the text travels in the body, which proxies do not log.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SearchRequest {
    /// The text, at most 200 characters.
    pub text: String,
}

/// The matches of a search. Each list has at most 20.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct SearchHits {
    /// The medicines whose names, pinyin, strength or codes match.
    pub medicines: Vec<Product>,
    /// Whether the medicines are approximate matches, because none matched exactly.
    pub similar: bool,
    /// The batches whose number contains the text, in any case. Exact matches come first.
    pub batches: Vec<BatchSummary>,
    /// The packs with this serial and the case with this SSCC, if the member has or had them. A regulator finds all, and
    /// an issuer all of its packs.
    pub items: Vec<ItemSummary>,
    /// The member's orders whose number contains the text, newest first. Empty if the caller may not read orders.
    pub orders: Vec<PurchaseOrder>,
    /// The members whose names, pinyin or GLN match.
    pub members: Vec<Member>,
    /// The names of the lists that have more matches than they show.
    pub truncated: Vec<String>,
}
