//! Package leaflets and their proofs (`docs/reference/leaflet-format.md`).
//!
//! ```text
//! state root ─► the product's leaf ─► list of current leaflets ─► document ─► pictures
//! ```
//!
//! Each arrow after the first is a SHA-256 hash. An *edition* is the leaflets of one language and market: at most one
//! for all batches, and others for single batches. A node sends a whole edition, so it does not learn the batch.

mod document;
mod list;
mod proof;

pub use document::{Document, MAX_DEPTH, MAX_NODES, MAX_PICTURES, MAX_SPAN, MAX_TEXT_BYTES, Node, NodeKind};
pub use list::{
    Edition, LeafletEntry, LeafletList, LeafletVersion, MAX_EDITION_ENTRIES, MAX_ENTRIES, MAX_LIST_BYTES, MAX_LOTS,
};
pub use proof::LeafletProof;

/// Maximum size of an encoded document, a picture, or one part of an original.
pub const MAX_FILE_BYTES: usize = 1_000_000;

/// Returns the media type of a PNG, JPEG, GIF or WebP file. Other formats, such as SVG, may contain active content.
pub fn picture_type(file: &[u8]) -> Option<&'static str> {
    match file {
        [0x89, b'P', b'N', b'G', ..] => Some("image/png"),
        [0xff, 0xd8, 0xff, ..] => Some("image/jpeg"),
        [b'G', b'I', b'F', b'8', ..] => Some("image/gif"),
        [b'R', b'I', b'F', b'F', _, _, _, _, b'W', b'E', b'B', b'P', ..] => Some("image/webp"),
        _ => None,
    }
}
