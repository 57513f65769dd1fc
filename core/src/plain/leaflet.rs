//! Records for leaflets.

use super::hex;
use crate::{
    client::{LeafletError, ProvedLeaflets},
    identity::Lot,
    leaflet::{LeafletEntry, Node},
};
use alloc::{string::String, vec::Vec};

#[cfg(feature = "serde")]
use serde::Serialize;
#[cfg(feature = "typescript")]
use tsify::Tsify;

/// The result of looking up the leaflet for a pack.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct Leaflet {
    /// `published`: this is the pack's leaflet. `none`: the product has no leaflet. `other-batches`: in this language and
    /// market, only other batches have one. `unknown-product`: the code is not on the ledger. All four are proved;
    /// `not-proved` says nothing.
    #[cfg_attr(
        feature = "typescript",
        tsify(type = r#""published" | "none" | "other-batches" | "unknown-product" | "not-proved""#)
    )]
    pub status: &'static str,
    /// Whether a node has just proved the status. If not, a saved copy shows only what was current at `time_ms`.
    pub is_current: bool,
    /// The stable code of the reason why the result is not current.
    pub reason: Option<&'static str>,
    /// Time of the proof's header, in Unix ms.
    pub time_ms: Option<u64>,
    /// The leaflet's details, if the status is `published`.
    pub publication: Option<LeafletPublication>,
    /// The leaflet's text, if the status is `published`.
    pub blocks: Vec<LeafletNode>,
    /// Whether some batches have their own leaflet. If no lot was given, another text may apply to the pack.
    pub varies_by_batch: bool,
    /// The hashes of the pictures and photos of all batches. Fetch all of them, or nodes can infer the batch.
    pub pictures: Vec<String>,
    /// The languages and markets to choose from.
    pub editions: Vec<LeafletEdition>,
}

/// The details of a published leaflet.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct LeafletPublication {
    /// The language and market, which may differ from the requested ones.
    pub edition: LeafletEdition,
    /// The number of the publication. Each product counts across all its languages.
    pub version: u32,
    /// The latest version with a safety change, or 0. Warn a reader whose last version was lower.
    pub safety_version: u32,
    /// The day of publication.
    pub day: u32,
    /// The publisher's Chinese name.
    pub publisher_zh: String,
    /// The publisher's English name.
    pub publisher_en: String,
    /// The numeric code of the publisher's role.
    pub role: u8,
    /// The hash of a photo of the pack.
    pub photo: Option<String>,
}

/// The warnings about a leaflet that its own edition does not show.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct LeafletAlerts {
    /// The latest safety change for this batch in any language or market, or 0. Warn a reader who last saw a lower one.
    pub any_safety_version: u32,
    /// Whether the publisher is still admitted. Missing if the node did not prove it.
    pub publisher_admitted: Option<bool>,
}

/// A language and a market.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct LeafletEdition {
    /// A lowercase BCP 47 tag, such as `en` or `zh-hans`.
    pub language: String,
    /// A country code, such as `CN`, or an empty string for all markets.
    pub market: String,
}

/// An element of a leaflet's text. Show its text as text, never as markup.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(Serialize))]
#[cfg_attr(feature = "typescript", derive(Tsify), tsify(missing_as_null, large_number_types_as_bigints))]
#[expect(clippy::exhaustive_structs, reason = "a record that bindings mirror")]
pub struct LeafletNode {
    /// The kind, as listed in `docs/reference/leaflet-format.md`.
    #[cfg_attr(
        feature = "typescript",
        tsify(
            type = r#""heading" | "paragraph" | "list" | "table" | "box" | "item" | "row" | "cell" | "header-cell" | "text" | "break" | "picture" | "bold" | "italic" | "underline" | "subscript" | "superscript""#
        )
    )]
    pub kind: &'static str,
    /// The text, a picture's description, or a list item's marker. An empty marker is a bullet.
    pub text: String,
    /// A heading's level, from 1 to 6.
    pub level: u8,
    /// The number of columns that a cell spans.
    pub columns: u8,
    /// The number of rows that a cell spans.
    pub rows: u8,
    /// The hash of a picture's file. Without it, show the description as a placeholder.
    pub file: Option<String>,
    /// The children, in reading order.
    pub children: Vec<LeafletNode>,
}

impl Leaflet {
    /// Builds the result for `lot`. For a saved copy, `error` is the reason why no node's answer counts.
    pub(super) fn new(proved: Option<&ProvedLeaflets>, lot: Option<&Lot>, error: Option<LeafletError>) -> Self {
        let mut result = Self {
            status: "not-proved",
            is_current: proved.is_some() && error.is_none(),
            reason: error.map(|error| error.code()),
            time_ms: proved.map(|proved| proved.as_of.time.0),
            publication: None,
            blocks: Vec::new(),
            varies_by_batch: false,
            pictures: Vec::new(),
            editions: Vec::new(),
        };
        let Some(proved) = proved else { return result };
        for entry in &proved.list().entries {
            push_distinct(&mut result.editions, entry.into());
            result.varies_by_batch |= !entry.lots.is_empty();
        }
        for (entry, document) in proved.edition() {
            for file in entry.photo.iter().chain(document.pictures()) {
                push_distinct(&mut result.pictures, hex(&file.0));
            }
        }
        result.status = match proved.for_lot(lot) {
            Some((entry, document)) => {
                (result.publication, result.blocks) = (Some(entry.into()), nodes(document.blocks()));
                "published"
            }
            None if result.varies_by_batch => "other-batches",
            None if proved.is_registered => "none",
            None => "unknown-product",
        };
        result
    }
}

impl From<&LeafletEntry> for LeafletEdition {
    fn from(LeafletEntry { edition, .. }: &LeafletEntry) -> Self {
        Self { language: edition.language().into(), market: edition.market().into() }
    }
}

impl From<&LeafletEntry> for LeafletPublication {
    fn from(entry: &LeafletEntry) -> Self {
        Self {
            edition: entry.into(),
            version: entry.version.0,
            safety_version: entry.safety_version.0,
            day: entry.day.0,
            publisher_zh: entry.publisher_zh.clone(),
            publisher_en: entry.publisher_en.clone(),
            role: entry.role.0,
            photo: entry.photo.map(|file| hex(&file.0)),
        }
    }
}

impl From<&Node> for LeafletNode {
    fn from(node: &Node) -> Self {
        Self {
            kind: node.kind.name(),
            text: node.text.clone(),
            level: node.level,
            columns: node.columns,
            rows: node.rows,
            file: node.file.map(|file| hex(&file.0)),
            children: nodes(&node.children),
        }
    }
}

fn nodes(nodes: &[Node]) -> Vec<LeafletNode> {
    nodes.iter().map(LeafletNode::from).collect()
}

fn push_distinct<T: PartialEq>(items: &mut Vec<T>, item: T) {
    if !items.contains(&item) {
        items.push(item);
    }
}
