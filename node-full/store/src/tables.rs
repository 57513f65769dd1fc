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
//! | `wal` | `state` | [`crate::wal::WalState`], while there is a write-ahead log |
//! | `feed` | see [`crate::feed`] | the changes that a continuous backup has not taken yet |
//! | `successor` | height u64 of the first block of a successor chain | empty |
//! | `row.` + name | caller-defined | caller-defined |

use crate::record::RecordId;
use medproof_core::{hash::Digest, state::Path};
use redb::TableDefinition;

/// A table of byte strings.
pub(crate) type BytesTable<'a> = TableDefinition<'a, &'static [u8], &'static [u8]>;

/// The leaf table. Its keys have a fixed length, so the storage engine does not have to store a key offset for each row.
pub(crate) const LEAF_TABLE: TableDefinition<'static, &'static [u8; 32], &'static [u8]> = TableDefinition::new(LEAF);

pub(crate) const META: &str = "meta";
pub(crate) const HEADER: &str = "header";
pub(crate) const CERTIFICATE: &str = "certificate";
pub(crate) const SET: &str = "set";
pub(crate) const HANDOVER: &str = "handover";
pub(crate) const BUNDLE: &str = "bundle";
pub(crate) const EVENT: &str = "event";
pub(crate) const START: &str = "start";
pub(crate) const TILE: &str = "tile";
pub(crate) const NODE: &str = "node";
pub(crate) const LEAF: &str = "leaf";
pub(crate) const UNDECIDED: &str = "undecided";
pub(crate) const WAL: &str = "wal";
pub(crate) const FEED: &str = "feed";
/// The exported table that only a successor chain has. [`Store::import`](crate::Store::import) refuses it.
pub const SUCCESSOR: &str = "successor";

/// All tables created with a new store.
pub(crate) const BUILT_IN: [&str; 12] =
    [META, HEADER, CERTIFICATE, SET, HANDOVER, BUNDLE, EVENT, START, TILE, NODE, LEAF, UNDECIDED];

/// The `meta` key for the state tree's root hash and leaf count.
pub(crate) const META_ROOT: &[u8] = b"root";

/// The `meta` key that stores a log index. Events before that index may have been moved to a remote server.
pub(crate) const META_MOVED: &[u8] = b"moved";

/// Returns the storage engine's name for the application-defined table `name`.
pub(crate) fn row_table(name: &str) -> String {
    [ROW_PREFIX, name].concat()
}

/// Identifies a row that could not be written, for use in errors.
pub(crate) fn record(table: &str, key: &[u8]) -> RecordId {
    match (table.strip_prefix(ROW_PREFIX), key.try_into()) {
        (Some(name), _) => RecordId::Row { table: name.into(), key: key.to_vec() },
        (None, Ok(path)) if table == LEAF => RecordId::Leaf(Path::new(path)),
        _ => RecordId::Engine,
    }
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
