//! Records for leaflets.

use crate::record::record;

record! {
    /// The result of looking up the leaflet for a pack.
    Leaflet {
        /// `published`: this is the pack's leaflet. `none`: the product has no leaflet. `other-batches`: in this
        /// language and market, only certain batches have one. `unknown-product`: the code is not on the ledger. All
        /// four are proved; `not-proved` says nothing.
        status: String,
        /// Whether a node has just proved the status. If not, a saved copy shows only what was current at `time_ms`.
        is_current: bool,
        /// The stable code of the reason why the result is not current.
        reason: Option<String>,
        /// Time of the proof's header, in Unix ms.
        time_ms: Option<u64>,
        /// The leaflet's details, if the status is `published`.
        publication: Option<LeafletPublication>,
        /// The leaflet's text, if the status is `published`.
        blocks: Vec<LeafletNode>,
        /// Whether some batches have their own leaflet. If no lot was given, another text may apply to the pack.
        varies_by_batch: bool,
        /// The hashes of the pictures and photos of all batches. Fetch all of them, or nodes can infer the batch.
        pictures: Vec<String>,
        /// The languages and markets to choose from.
        editions: Vec<LeafletEdition>,
    }
}

record! {
    /// The details of a published leaflet.
    LeafletPublication {
        /// The language and market, which may differ from the requested ones.
        edition: LeafletEdition,
        /// The number of the publication. Each product counts across all its languages.
        version: u32,
        /// The latest version with a safety change, or 0. Warn a reader whose last version was lower.
        safety_version: u32,
        /// The day of publication.
        day: u32,
        /// The publisher's Chinese name.
        publisher_zh: String,
        /// The publisher's English name.
        publisher_en: String,
        /// The numeric code of the publisher's role.
        role: u8,
        /// The hash of a photo of the pack.
        photo: Option<String>,
    }
}

record! {
    /// A language and a market.
    LeafletEdition {
        /// A lowercase BCP 47 tag, such as `en` or `zh-hans`.
        language: String,
        /// A country code, such as `CN`, or an empty string for all markets.
        market: String,
    }
}

record! {
    /// An element of a leaflet's text. Show its text as text, never as markup.
    LeafletNode {
        /// The kind, as listed in `docs/reference/leaflet-format.md`.
        kind: String,
        /// The text, a picture's description, or a list item's marker. An empty marker is a bullet.
        text: String,
        /// A heading's level, from 1 to 6.
        level: u8,
        /// The number of columns that a cell spans.
        columns: u8,
        /// The number of rows that a cell spans.
        rows: u8,
        /// The hash of a picture's file. Without it, show the description as a placeholder.
        file: Option<String>,
        /// The children, in reading order.
        children: Vec<LeafletNode>,
    }
}

record! {
    /// The warnings about a leaflet that its own edition does not show.
    LeafletAlerts {
        /// The latest safety change for this batch in any language or market, or 0.
        any_safety_version: u32,
        /// Whether the publisher is still admitted. Missing if the node did not prove it.
        publisher_admitted: Option<bool>,
    }
}
