//! Error types of the store.

use crate::record::RecordId;
use medproof_core::{certificate::CertificateError, hash::Digest, header::Height, log::TreeSize};
use std::{fmt, io};

/// The format version of a store file, recorded in its file header.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::exhaustive_structs, reason = "a number with a unit")]
pub struct StoreVersion(pub u16);

/// A reference to a block header by height and hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "height and hash identify a header")]
pub struct HeaderRef {
    /// The header's height.
    pub height: Height,
    /// The header's hash.
    pub hash: Digest,
}

/// An error returned by the store.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum StoreError {
    /// There is no store at the path.
    Missing,
    /// The path already exists.
    Exists,
    /// Another process has the store open.
    InUse,
    /// The file does not start with a store header.
    NotAStore,
    /// The key does not open this store.
    WrongKey,
    /// The store was written by a newer version of the program.
    NewerVersion {
        /// The store's version.
        found: StoreVersion,
        /// The newest version that this program reads.
        known: StoreVersion,
    },
    /// The store was written by an older version of the program and has not been migrated.
    OlderVersion {
        /// The store's version.
        found: StoreVersion,
        /// The version that this program requires.
        known: StoreVersion,
    },
    /// The data on disk is corrupted.
    Damaged {
        /// The record that could not be read.
        record: RecordId,
        /// The kind of damage.
        fault: DamageKind,
    },
    /// An earlier error stopped the store. It must be reopened.
    Stopped,
    /// The store lacks a header that the node has seen before, which means that it was replaced with an older copy.
    RolledBack {
        /// The newest header recorded outside the store.
        newest: HeaderRef,
        /// The store's header at the same height as `newest`. If the store has no header at that height, this is its
        /// latest header.
        found: Option<HeaderRef>,
    },
    /// The block is not a valid successor of the store's newest header.
    Block(BlockError),
    /// A backup's manifest is missing, invalid or does not match the backup file.
    Manifest,
    /// The remote server that holds the data is unavailable. The value names the server's configuration section.
    Away(&'static str),
    /// An I/O operation failed.
    Io {
        /// The kind of I/O error.
        kind: io::ErrorKind,
        /// The operating system's error message.
        text: String,
    },
}

/// The way in which a record is damaged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum DamageKind {
    /// The page failed authentication.
    Page(PageIndex),
    /// The record is missing.
    Absent,
    /// The record cannot be decoded.
    Malformed,
    /// The record is inconsistent with other records.
    Contradicts,
}

/// The index of a 4 KiB page in the store file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::exhaustive_structs, reason = "a number with a unit")]
pub struct PageIndex(pub u64);

/// The reason a block was rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum BlockError {
    /// The header's height is not the next height.
    Height {
        /// The next height.
        expected: Height,
        /// The header's height.
        found: Height,
    },
    /// The header has a newer version than this program supports.
    Version,
    /// The header's chain ID, parent hash, validator set or time is inconsistent with the previous header.
    Parent,
    /// The next validator set is neither stored nor supplied.
    Set,
    /// The certificate is missing from a block above height 0, or present at height 0.
    Certificate,
    /// The certificate is not valid for the header.
    Certified(CertificateError),
    /// The header's log size or root does not match the entries.
    Log {
        /// The log size computed from the entries.
        expected: TreeSize,
        /// The log size in the header.
        found: TreeSize,
    },
    /// The header's state root differs from the staged root.
    StateRoot,
    /// The changes were staged on a different base state.
    Staged,
    /// A leaf's value is empty or longer than 1,024 bytes.
    Value,
    /// A log entry is longer than 65,535 bytes.
    Entry,
}

impl StoreError {
    /// Returns the stable error code.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::Missing => "store.missing",
            Self::Exists => "store.exists",
            Self::InUse => "store.in-use",
            Self::NotAStore => "store.not-a-store",
            Self::WrongKey => "store.wrong-key",
            Self::NewerVersion { .. } => "store.newer-version",
            Self::OlderVersion { .. } => "store.older-version",
            Self::Damaged { record, .. } => record.damage_code(),
            Self::Stopped => "store.stopped",
            Self::RolledBack { .. } => "store.rolled-back",
            Self::Block(_) => "store.block",
            Self::Manifest => "store.manifest",
            Self::Away(_) => "store.away",
            Self::Io { .. } => "store.io",
        }
    }

    /// Returns the placeholder values for this error's text in the message catalogue.
    pub fn values(&self) -> Vec<(&'static str, String)> {
        match self {
            Self::NewerVersion { found, known } | Self::OlderVersion { found, known } => {
                vec![("found", found.0.to_string()), ("known", known.0.to_string())]
            }
            Self::Damaged { record, fault: reason } => {
                let mut values = record.values();
                values.push(("fault", reason.label()));
                values
            }
            Self::RolledBack { newest, found } => {
                let found = found.map_or_else(|| "—".to_owned(), |mark| mark.height.0.to_string());
                vec![("height", newest.height.0.to_string()), ("found", found)]
            }
            Self::Block(reason) => vec![("fault", reason.label().to_owned())],
            Self::Away(name) => vec![("name", (*name).to_owned())],
            Self::Io { text, .. } => vec![("cause", text.clone())],
            Self::Missing
            | Self::Exists
            | Self::InUse
            | Self::NotAStore
            | Self::WrongKey
            | Self::Stopped
            | Self::Manifest => Vec::new(),
        }
    }

    /// Builds the error for a damaged record.
    pub(crate) const fn damaged(record: RecordId, reason: DamageKind) -> Self {
        Self::Damaged { record, fault: reason }
    }
}

impl DamageKind {
    /// Returns a short, language-independent label.
    fn label(self) -> String {
        match self {
            Self::Page(page) => format!("page-{}", page.0),
            Self::Absent => "absent".to_owned(),
            Self::Malformed => "malformed".to_owned(),
            Self::Contradicts => "contradicts".to_owned(),
        }
    }
}

impl BlockError {
    /// Returns a short, language-independent label.
    const fn label(self) -> &'static str {
        match self {
            Self::Height { .. } => "height",
            Self::Version => "version",
            Self::Parent => "parent",
            Self::Set => "set",
            Self::Certificate => "certificate",
            Self::Certified(error) => error.code(),
            Self::Log { .. } => "log",
            Self::StateRoot => "state-root",
            Self::Staged => "staged",
            Self::Value => "value",
            Self::Entry => "entry",
        }
    }
}

impl fmt::Display for StoreError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Missing => f.write_str("there is no store at this path: run `medproof init` or `medproof restore`"),
            Self::Exists => f.write_str("something is at this path already: choose another path"),
            Self::InUse => f.write_str("another process has the store open: stop it first"),
            Self::NotAStore => f.write_str("the file is not a store: check the path"),
            Self::WrongKey => f.write_str("the key does not open this store: check the store key"),
            Self::NewerVersion { found, known } => write!(
                f,
                "the store has version {} and this program reads up to {}: update the program",
                found.0, known.0
            ),
            Self::OlderVersion { found, known } => write!(
                f,
                "the store has version {} and this program works with {}: run `medproof migrate`",
                found.0, known.0
            ),
            Self::Damaged { record, fault: reason } => {
                write!(f, "{record} is damaged ({reason}): run `medproof fsck`, then restore a backup")
            }
            Self::Stopped => f.write_str("an earlier fault stopped the store: see the first error, then restart"),
            Self::RolledBack { newest, found } => {
                write!(f, "the store lacks the header of height {} that was seen before", newest.height.0)?;
                if let Some(found) = found {
                    write!(f, " and has height {}", found.height.0)?;
                }
                f.write_str(": an older copy was put in its place, restore the newest one")
            }
            Self::Block(reason) => write!(f, "the block does not follow: {reason}"),
            Self::Manifest => f.write_str("the backup's manifest does not belong to its file: use another backup"),
            Self::Away(name) => write!(f, "the server of [{name}] does not give what was asked for: try again"),
            Self::Io { text, .. } => write!(f, "the system refused a read or a write: {text}"),
        }
    }
}

impl std::error::Error for StoreError {}

impl fmt::Display for DamageKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Page(page) => write!(f, "page {} does not authenticate", page.0),
            Self::Absent => f.write_str("it is not there"),
            Self::Malformed => f.write_str("it does not decode"),
            Self::Contradicts => f.write_str("other records contradict it"),
        }
    }
}

impl fmt::Display for BlockError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Height { expected, found } => write!(f, "height {} instead of {}", found.0, expected.0),
            Self::Version => f.write_str("the header is of a newer version"),
            Self::Parent => f.write_str("chain, parent or set is not that of the header before"),
            Self::Set => f.write_str("the next set is not known"),
            Self::Certificate => f.write_str("a certificate is missing or superfluous"),
            Self::Certified(error) => write!(f, "its certificate fails: {}", error.code()),
            Self::Log { expected, found } => write!(f, "log of {} instead of {} entries", found.0, expected.0),
            Self::StateRoot => f.write_str("its state root is not the staged one"),
            Self::Staged => f.write_str("its changes were staged on another state"),
            Self::Value => f.write_str("a leaf's value has no allowed length"),
            Self::Entry => f.write_str("a log entry is too long"),
        }
    }
}

impl From<io::Error> for StoreError {
    fn from(error: io::Error) -> Self {
        match error.kind() {
            io::ErrorKind::NotFound => Self::Missing,
            io::ErrorKind::AlreadyExists => Self::Exists,
            kind => Self::Io { kind, text: error.to_string() },
        }
    }
}
