//! Actions on packs and units.

pub mod goods;

pub use crate::domain::scanned::ItemIdentifier;
use crate::domain::trade::types::orders::OrderComparison;
use schemars::JsonSchema;
use serde::{
    Deserialize, Deserializer, Serialize,
    de::{MapAccess, Visitor, value::MapAccessDeserializer},
};
use serde_json::{Map, Value};
use std::{fmt, num::NonZeroU16};

/// A scanned pack or unit, optionally with an amount to take from the pack.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[serde(untagged, deny_unknown_fields)]
#[schemars(rename = "PackItem")]
pub enum ScannedItemInput {
    /// A scan.
    Code(String),
    /// A scan with the number of doses, such as tablets, taken from the pack.
    Portion {
        /// The scan.
        code: String,
        /// The number of doses.
        #[serde(default)]
        amount: Option<NonZeroU16>,
    },
}

impl ScannedItemInput {
    /// Returns the scanned code.
    pub fn into_code(self) -> String {
        match self {
            Self::Code(code) | Self::Portion { code, .. } => code,
        }
    }
}

/// Implemented manually because the derive for an untagged enum does not report which field is invalid.
impl<'de> Deserialize<'de> for ScannedItemInput {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        #[derive(Deserialize)]
        #[serde(deny_unknown_fields)]
        struct ScanWithAmount {
            code: String,
            amount: Option<NonZeroU16>,
        }
        struct ItemVisitor;
        impl<'de> Visitor<'de> for ItemVisitor {
            type Value = ScannedItemInput;

            fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str("a scan, or an object with `code` and `amount`")
            }

            fn visit_str<E>(self, code: &str) -> Result<ScannedItemInput, E> {
                Ok(ScannedItemInput::Code(code.to_owned()))
            }

            fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<ScannedItemInput, A::Error> {
                let ScanWithAmount { code, amount } = ScanWithAmount::deserialize(MapAccessDeserializer::new(map))?;
                Ok(ScannedItemInput::Portion { code, amount })
            }
        }
        deserializer.deserialize_any(ItemVisitor)
    }
}

/// The result of an action on packs and units.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "PacksDone")]
pub struct PackActionResult {
    /// The event's id, hexadecimal.
    pub event: String,
    /// The height of its block, once the ledger has it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub height: Option<u64>,
    /// Its index in the log.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub index: Option<u64>,
    /// The event time, in ms since 1970.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_ms: Option<u64>,
    /// Set to `pending` if the event is not on the ledger yet because too few validators are reachable.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ledger: Option<String>,
    /// The event's kind.
    pub kind: u16,
    /// One result per item, in request order.
    pub items: Vec<ItemResult>,
}

/// The result for one item.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "ItemDone")]
pub struct ItemResult {
    /// The item's HTTP status code: 200 or 202 on success.
    pub status: u16,
    /// On failure, the fields of a problem document: `type`, `title`, `detail`, `next` and any machine-readable values.
    #[serde(flatten)]
    pub problem: Map<String, Value>,
}

/// The events waiting to reach the ledger.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct Outbox {
    /// The pending events.
    pub waiting: Vec<WaitingEvent>,
}

/// An event that the ledger does not have yet.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct WaitingEvent {
    /// Its id, hexadecimal.
    pub event: String,
    /// Its kind.
    pub kind: u16,
    /// The acting member.
    pub member: u32,
    /// The affected packs and units.
    pub items: Vec<ItemIdentifier>,
    /// The time it was queued, in ms since 1970.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<u64>,
}

/// Verdicts for clients that cannot verify proofs themselves.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Verdicts")]
pub struct VerdictList {
    /// One for each scan.
    pub verdicts: Vec<NodeVerdict>,
    /// The result of comparing the scanned packs with the unit's contents on the ledger. Set only if a unit was scanned
    /// together with its packs.
    pub contents: Value,
    /// The height of the block that the verdicts are based on.
    pub height: u64,
}

/// A verdict with additional information from this node.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "GivenVerdict")]
pub struct NodeVerdict {
    /// The verdict, with the same fields as in the verifier libraries.
    #[serde(flatten)]
    pub verdict: Map<String, Value>,
    /// The parsed scan, or null.
    pub reading: Value,
    /// The kind of event (dispensing, quarantine or lock) that this node has queued for the item. Null if no event is
    /// waiting to reach the ledger.
    pub waiting: Option<u16>,
    /// The kind of the event that removed the pack from stock, if the caller's member can still undo it.
    pub undoable: Option<u16>,
}

/// The result of shipping or receiving packs.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct MovementResult {
    /// The event, and the result for each item.
    #[serde(flatten)]
    pub result: PackActionResult,
    /// The comparison with the order that the request names, directly or through a trade step. It covers this request
    /// and all earlier deliveries.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub order: Option<OrderComparison>,
}
