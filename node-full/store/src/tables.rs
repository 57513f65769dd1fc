//! Table definitions and key layouts.
//!
//! | table | key | value |
//! |---|---|---|
//! | `meta` | name | state root; index before which events may be remote |
//! | `header`, `certificate` | height u64 | bytes |
//! | `set` | hash | validator set |
//! | `handover` | height u64 of a header that changes the set | empty |
//! | `bundle` | number u64 | up to 256 length-prefixed log entries |
//! | `event` | log index u64 | bytes |
//! | `start` | log index u64 of a block's first entry | height u64 |
//! | `tile` | level u8, index u64 | 1 to 256 hashes |
//! | `node` | nibbles u8, prefix | [`crate::tree::Node`] |
//! | `leaf` | path | value |
//! | `undecided` | height u64, round u32, header hash | bytes |
//! | `row.` + name | caller-defined | caller-defined |

use medproof_core::hash::Digest;
use redb::TableDefinition;

/// A table of byte strings.
pub(crate) type BytesTable<'a> = TableDefinition<'a, &'static [u8], &'static [u8]>;

/// The type of the leaf table. Its keys have a fixed length, so the storage engine does not have to store a key offset
/// for each row.
pub(crate) type LeafTable = TableDefinition<'static, &'static [u8; 32], &'static [u8]>;

pub(crate) const META: BytesTable<'_> = TableDefinition::new("meta");
pub(crate) const HEADER: BytesTable<'_> = TableDefinition::new("header");
pub(crate) const CERTIFICATE: BytesTable<'_> = TableDefinition::new("certificate");
pub(crate) const SET: BytesTable<'_> = TableDefinition::new("set");
pub(crate) const HANDOVER: BytesTable<'_> = TableDefinition::new("handover");
pub(crate) const BUNDLE: BytesTable<'_> = TableDefinition::new("bundle");
pub(crate) const EVENT: BytesTable<'_> = TableDefinition::new("event");
pub(crate) const START: BytesTable<'_> = TableDefinition::new("start");
pub(crate) const TILE: BytesTable<'_> = TableDefinition::new("tile");
pub(crate) const NODE: BytesTable<'_> = TableDefinition::new("node");
pub(crate) const UNDECIDED: BytesTable<'_> = TableDefinition::new(UNDECIDED_NAME);
pub(crate) const LEAF: LeafTable = TableDefinition::new(LEAF_NAME);

/// The name of the table of undecided proposals.
pub(crate) const UNDECIDED_NAME: &str = "undecided";

/// The name of the table of leaves.
pub(crate) const LEAF_NAME: &str = "leaf";

/// All tables created with a new store, except `leaf`.
pub(crate) const BUILT_IN: [BytesTable<'_>; 11] =
    [META, HEADER, CERTIFICATE, SET, HANDOVER, BUNDLE, EVENT, START, TILE, NODE, UNDECIDED];

/// The `meta` key for the state tree's root hash and leaf count.
pub(crate) const META_ROOT: &[u8] = b"root";

/// The `meta` key that stores a log index. Events before that index may have been moved to a remote server.
pub(crate) const META_MOVED: &[u8] = b"moved";

/// Returns the storage engine's name for the application-defined table `name`.
pub(crate) fn row_table(name: &str) -> String {
    format!("{ROW_PREFIX}{name}")
}

/// The name prefix that separates application-defined tables from the built-in ones in the storage engine.
pub(crate) const ROW_PREFIX: &str = "row.";

/// Builds the key of an undecided proposal.
pub(crate) fn undecided_key(height: u64, round: u32, hash: &Digest) -> [u8; 44] {
    let mut key = [0; 44];
    let parts = height.to_be_bytes().into_iter().chain(round.to_be_bytes()).chain(hash.0);
    key.iter_mut().zip(parts).for_each(|(to, from)| *to = from);
    key
}

/// Builds the key of a tile.
pub(crate) fn tile_key(level: u8, index: u64) -> [u8; 9] {
    let mut key = [level; 9];
    key.iter_mut().skip(1).zip(index.to_be_bytes()).for_each(|(to, from)| *to = from);
    key
}
