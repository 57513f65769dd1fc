//! What is done to packs and units.

use schemars::JsonSchema;
use serde::{
    Deserialize, Deserializer, Serialize,
    de::{MapAccess, Visitor, value::MapAccessDeserializer},
};
use serde_json::{Map, Value};
use std::{fmt, num::NonZeroU16};

/// A scan of a pack or unit, or a scan with how much is taken from the pack.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[serde(untagged, deny_unknown_fields)]
pub enum PackItem {
    /// A scan.
    Code(String),
    /// A scan, and how many units are taken from the pack.
    Portion {
        /// The scan.
        code: String,
        /// How many.
        #[serde(default)]
        amount: Option<NonZeroU16>,
    },
}

impl PackItem {
    /// The scan alone.
    pub(crate) fn into_code(self) -> String {
        match self {
            Self::Code(code) | Self::Portion { code, .. } => code,
        }
    }
}

/// Written by hand, because the derived one of an untagged enum does not say which field is wrong.
impl<'de> Deserialize<'de> for PackItem {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        #[derive(Deserialize)]
        #[serde(deny_unknown_fields)]
        struct Portion {
            code: String,
            amount: Option<NonZeroU16>,
        }
        struct ItemVisitor;
        impl<'de> Visitor<'de> for ItemVisitor {
            type Value = PackItem;

            fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str("a scan, or an object with `code` and `amount`")
            }

            fn visit_str<E>(self, code: &str) -> Result<PackItem, E> {
                Ok(PackItem::Code(code.to_owned()))
            }

            fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<PackItem, A::Error> {
                let Portion { code, amount } = Portion::deserialize(MapAccessDeserializer::new(map))?;
                Ok(PackItem::Portion { code, amount })
            }
        }
        deserializer.deserialize_any(ItemVisitor)
    }
}

/// What became of a call about packs and units.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct PacksDone {
    /// The event's id, hexadecimal.
    pub event: String,
    /// The height of its block, once the ledger has it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub height: Option<u64>,
    /// Its place in the log.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub index: Option<u64>,
    /// When, in ms since 1970.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_ms: Option<u64>,
    /// `pending` while the ledger does not have it: no quorum answers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ledger: Option<String>,
    /// The event's kind.
    pub kind: u16,
    /// One answer for each item, in their order.
    pub items: Vec<ItemDone>,
}

/// What became of one item.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct ItemDone {
    /// 200 or 202 if it was done.
    pub status: u16,
    /// Otherwise the members of a problem document: `type`, `title`, `detail`, `next` and what programs act on.
    #[serde(flatten)]
    pub problem: Map<String, Value>,
}

/// A pack or a unit, by name.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
pub struct ItemName {
    /// A pack's product.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub product: Option<String>,
    /// A pack's serial.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub serial: Option<String>,
    /// A unit's SSCC.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sscc: Option<String>,
}

/// What waits for the ledger.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct Outbox {
    /// Each event that waits.
    pub waiting: Vec<WaitingEvent>,
}

/// An event that the ledger does not have yet.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct WaitingEvent {
    /// Its id, hexadecimal.
    pub event: String,
    /// Its kind.
    pub kind: u16,
    /// Whose it is.
    pub member: u32,
    /// What it is about.
    pub items: Vec<ItemName>,
    /// Since when, in ms since 1970.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<u64>,
}

/// Verdicts for programs that cannot verify themselves.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct Verdicts {
    /// One for each scan.
    pub verdicts: Vec<GivenVerdict>,
    /// For a unit with its packs: whether they are what the ledger says is in it.
    pub contents: Value,
    /// The block under which they stand.
    pub height: u64,
}

/// A verdict, with what this node knows besides.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct GivenVerdict {
    /// The verdict, with the fields that the verifier's libraries give it.
    #[serde(flatten)]
    pub verdict: Map<String, Value>,
    /// How the scan was read, or null.
    pub reading: Value,
    /// The kind of event by which this node gave the item out or set it aside, and which the ledger does not know yet.
    pub waiting: Option<u16>,
    /// The kind of event by which the pack left the stock, if the caller's member may take that back now.
    pub undoable: Option<u16>,
}

/// Packs of which a part was given out.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct OpenedPacks {
    /// The last one that something was taken from comes first.
    pub opened: Vec<OpenedPack>,
}

/// A pack of which a part was given out.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct OpenedPack {
    /// Its product's code.
    pub product: String,
    /// Its serial.
    pub serial: String,
    /// Its lot.
    pub lot: Option<String>,
    /// How many units are left in it.
    pub left: u16,
    /// The day on which something was taken from it last.
    pub since: String,
}
