//! Identifiers for stored records, used in error reports.

use medproof_core::{hash::Digest, header::Height, log::LeafIndex, state::Path};
use std::fmt;

/// Identifier of a record in the store.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RecordId {
    /// The file's first pages: version and wrapped key.
    FileHeader,
    /// The storage engine's own pages, which locate its trees.
    Engine,
    /// The store's metadata.
    Meta,
    /// The header of a block.
    Header(Height),
    /// The certificate of a block.
    Certificate(Height),
    /// A validator set by its hash.
    Set(Digest),
    /// The marker for a validator set change after a block.
    HandOver(Height),
    /// An event, by log index.
    Event(LeafIndex),
    /// A log entry, by index.
    Entry(LeafIndex),
    /// The mapping from a log entry to its block.
    Start(LeafIndex),
    /// A tile of the log: 256 hashes of a level.
    Tile {
        /// The tile's level. Each hash covers 256^level entries.
        level: u8,
        /// The tile's index within the level.
        index: u64,
    },
    /// A leaf of the state tree.
    Leaf(Path),
    /// A node of the state tree, covering all leaves with a common prefix.
    Node {
        /// A path under the node.
        path: Path,
        /// Length of the common prefix, in bits.
        depth_bits: u16,
    },
    /// The external file that records the newest header seen.
    Newest,
    /// The write-ahead log: the files beside the store file that hold its latest changes.
    Wal,
    /// A proposal that was not decided yet.
    Undecided(Height),
    /// A row of a named table.
    Row {
        /// The table's name.
        table: String,
        /// The row's key.
        key: Vec<u8>,
    },
}

impl RecordId {
    /// Returns the stable error code for damage to this kind of record.
    pub(crate) const fn damage_code(&self) -> &'static str {
        match self {
            Self::FileHeader => "store.damaged.file-header",
            Self::Engine => "store.damaged.contents",
            Self::Meta => "store.damaged.meta",
            Self::Header(_) => "store.damaged.header",
            Self::Certificate(_) => "store.damaged.certificate",
            Self::Set(_) => "store.damaged.set",
            Self::HandOver(_) => "store.damaged.hand-over",
            Self::Event(_) => "store.damaged.event",
            Self::Entry(_) => "store.damaged.entry",
            Self::Start(_) => "store.damaged.start",
            Self::Tile { .. } => "store.damaged.tile",
            Self::Leaf(_) => "store.damaged.leaf",
            Self::Node { .. } => "store.damaged.node",
            Self::Newest => "store.damaged.newest",
            Self::Wal => "store.damaged.wal",
            Self::Undecided(_) => "store.damaged.undecided",
            Self::Row { .. } => "store.damaged.row",
        }
    }

    /// Returns the placeholder values for the message that belongs to [`Self::damage_code`].
    pub(crate) fn values(&self) -> Vec<(&'static str, String)> {
        match self {
            Self::FileHeader | Self::Engine | Self::Meta | Self::Newest | Self::Wal => Vec::new(),
            Self::Header(height) | Self::Certificate(height) | Self::HandOver(height) | Self::Undecided(height) => {
                vec![("height", height.0.to_string())]
            }
            Self::Set(hash) => vec![("key", hex::encode(hash.0))],
            Self::Event(index) | Self::Entry(index) | Self::Start(index) => vec![("index", index.0.to_string())],
            Self::Tile { level, index } => vec![("level", level.to_string()), ("index", index.to_string())],
            Self::Leaf(path) => vec![("key", hex::encode(path.as_bytes()))],
            Self::Node { path, depth_bits } => {
                vec![("key", hex::encode(path.as_bytes())), ("level", depth_bits.to_string())]
            }
            Self::Row { table, key } => vec![("name", table.clone()), ("key", hex::encode(key))],
        }
    }
}

impl fmt::Display for RecordId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::FileHeader => f.write_str("the file header"),
            Self::Engine => f.write_str("the table of contents"),
            Self::Meta => f.write_str("the store's record of itself"),
            Self::Header(height) => write!(f, "the header of block {}", height.0),
            Self::Certificate(height) => write!(f, "the certificate of block {}", height.0),
            Self::Set(hash) => write!(f, "the validator set {}", hex::encode(hash.0)),
            Self::HandOver(height) => write!(f, "the change of set after block {}", height.0),
            Self::Event(index) => write!(f, "event {}", index.0),
            Self::Entry(index) => write!(f, "log entry {}", index.0),
            Self::Start(index) => write!(f, "the block of log entry {}", index.0),
            Self::Tile { level, index } => write!(f, "log tile {index} of level {level}"),
            Self::Leaf(path) => write!(f, "the state leaf {}", hex::encode(path.as_bytes())),
            Self::Node { path, depth_bits } => {
                write!(f, "the state node of depth {depth_bits} above {}", hex::encode(path.as_bytes()))
            }
            Self::Newest => f.write_str("the file of the newest header seen"),
            Self::Wal => f.write_str("the write-ahead log"),
            Self::Undecided(height) => write!(f, "a proposal for block {}", height.0),
            Self::Row { table, key } => write!(f, "the row {} of table `{table}`", hex::encode(key)),
        }
    }
}
