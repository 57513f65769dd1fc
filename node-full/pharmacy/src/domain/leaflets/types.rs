//! Requests and responses for leaflets.

use medproof_core::plain::LeafletNode;
use medproof_platform::submit::types::LedgerReceipt;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A leaflet to preview or publish.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewLeaflet {
    /// GTIN-14, or scheme:code.
    pub product: String,
    /// A BCP 47 tag, such as `en` or `zh-Hans`. The default is the language that the source states.
    #[serde(default)]
    pub language: Option<String>,
    /// A country code, such as `CN`. The default is all markets.
    #[serde(default)]
    pub market: Option<String>,
    /// The batches that it applies to. The default is all batches without a leaflet of their own.
    #[serde(default)]
    pub lots: Vec<String>,
    /// Whether patients who saved the medicine are told that its safety information changed.
    #[serde(default)]
    pub safety_change: bool,
    /// The text: FHIR ePI as XML or JSON, SPL, or text with 【】 headings. At most 8 MB.
    pub source: LeafletUpload,
    /// The picture files that the source refers to by name. At most 1 MB each.
    #[serde(default)]
    pub pictures: Vec<LeafletUpload>,
    /// A photo of the pack: PNG, JPEG, GIF or WebP of at most 1 MB.
    #[serde(default)]
    pub photo: Option<LeafletUpload>,
    /// The approved original, such as a PDF of at most 8 MB. The source is always kept as well.
    #[serde(default)]
    pub original: Option<LeafletUpload>,
    /// The `confirmation` of this request's preview. Publishing requires it.
    #[serde(default)]
    pub confirmation: Option<String>,
}

/// A file in a request or response.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LeafletUpload {
    /// The file's name, without a folder.
    pub name: String,
    /// The file's bytes in Base64.
    pub content: String,
}

/// A converted leaflet, and the effect of publishing it.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct LeafletPreview {
    /// The value that confirms this preview. It expires when the product's leaflets change.
    pub confirmation: String,
    /// The source's format: `fhir-epi`, `spl` or `text`.
    pub format: String,
    /// The product's name and strength, for comparison with the text.
    pub medicine: String,
    /// The leaflet as it would be published.
    pub leaflet: LeafletSummary,
    /// The text as patients would see it.
    pub blocks: Vec<LeafletElement>,
    /// The pictures and the photo. Each is named by its hash.
    pub pictures: Vec<LeafletUpload>,
    /// The current leaflets that it replaces, for some or all of their batches.
    pub replaces: Vec<LeafletSummary>,
    /// Things to check before publishing, in the request's language.
    pub warnings: Vec<String>,
}

/// An element of a leaflet's text. It has the same shape as the verifier's `LeafletNode`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct LeafletElement {
    /// The kind, as listed in `docs/reference/leaflet-format.md`.
    pub kind: String,
    /// The text, a picture's description, or a list item's marker.
    pub text: String,
    /// A heading's level.
    pub level: u8,
    /// The number of columns that a cell spans.
    pub columns: u8,
    /// The number of rows that a cell spans.
    pub rows: u8,
    /// The hash of a picture's file.
    pub file: Option<String>,
    /// The children, in reading order.
    pub children: Vec<LeafletElement>,
}

impl From<LeafletNode> for LeafletElement {
    fn from(LeafletNode { kind, text, level, columns, rows, file, children }: LeafletNode) -> Self {
        let children = children.into_iter().map(Self::from).collect();
        Self { kind: kind.to_owned(), text, level, columns, rows, file, children }
    }
}

/// One version of a leaflet.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct LeafletSummary {
    /// The number of the publication. Each product counts across all its languages.
    pub version: u32,
    /// `current`, `replaced` or `withdrawn`.
    pub status: String,
    /// A lowercase BCP 47 tag.
    pub language: String,
    /// A country code, or an empty string for all markets.
    pub market: String,
    /// The batches that it applies to, or none for all batches.
    pub lots: Vec<String>,
    /// Whether it was published as a safety change.
    pub safety_change: bool,
    /// The day of publication, YYYY-MM-DD in UTC.
    pub day: String,
    /// The publisher's Chinese name.
    pub publisher_zh: String,
    /// The publisher's English name.
    pub publisher_en: String,
    /// The hash of the pack's photo.
    pub photo: Option<String>,
    /// The names of the files kept beside it: the source, then the approved original if there is one.
    pub originals: Vec<String>,
}

/// All versions of a product's leaflets, newest first.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct LeafletHistory {
    /// The versions.
    pub leaflets: Vec<LeafletSummary>,
    /// Whether the caller may publish and withdraw this product's leaflets.
    pub may_publish: bool,
}

/// The result of publishing a leaflet.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct PublishedLeaflet {
    /// The new version.
    pub version: u32,
    /// The event that published it.
    pub recorded: LedgerReceipt,
}

/// A current leaflet to withdraw. The version that it replaced does not come back.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LeafletWithdrawal {
    /// GTIN-14, or scheme:code.
    pub product: String,
    /// The leaflet's version.
    pub version: u32,
}
