//! Blocks, event log, state tree and documents in one encrypted file.
//!
//! A [`Store`] is a single `redb` database file in which every page is encrypted. A block is committed by appending
//! it to an encrypted write-ahead log beside that file. Its changes are served from memory until a background thread has
//! flushed them to the file. Closing the store flushes the rest and removes the log; after a crash, opening does.
//!
//! A [`StoreView`] is an immutable snapshot of the store after a block. A view either returns a proof that core's
//! verifiers accept or reports which record is damaged.
//!
//! ```text
//! changes ─► stage ─► state root ─┐
//!                                 ├─► header ─► quorum ─► commit ─► view ─► proofs
//! entries ─► log tail ─► log root ┘
//! ```
//!
//! ```
//! use medproof_core::state::Path;
//! use medproof_store::{Options, Store, StoreKey};
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! let folder = tempfile::tempdir()?;
//! let store = Store::create(&folder.path().join("store.mpstore"), &StoreKey::generate()?, &Options::default())?;
//! let changes = [(Path::new([7; 32]), Some(b"value".to_vec()))].into();
//! let staged = store.stage(&store.view(), &changes)?;
//! assert_eq!(staged.leaf_count(), 1);
//! # Ok(())
//! # }
//! ```
//!
//! Limits: leaf values are bounded as in core, log entries are at most 65,535 bytes, and one write is at most 1 GiB.

#![forbid(unsafe_code)]

mod backup;
mod batch;
mod block;
mod block_writer;
mod check;
mod cipher;
mod compat;
mod dense;
mod disk;
#[cfg(any(test, feature = "older"))]
mod downgrade;
mod engine;
mod error;
mod feed;
mod flush;
mod fsck;
mod layers;
mod log;
mod memtable;
mod migrate;
mod newest;
mod published;
mod record;
mod remote;
mod revision;
mod rows;
mod scratch;
mod sealed;
mod sizes;
mod store;
mod tables;
mod tip;
mod transfer;
mod tree;
mod view;
mod wal;
mod write_queue;
mod writer;

pub use backup::{BACKUP_FILES, BackupManifest};
pub use block::{LoggedEvent, NewBlock, UndecidedProposal};
pub use check::{CheckProgress, CheckReport, StoreSection};
pub use cipher::Cipher;
#[doc(hidden)]
pub use compat::*;
pub use disk::{Disk, FileDisk};
#[cfg(feature = "older")]
pub use downgrade::downgrade_store;
pub use error::{BlockError, DamageKind, HeaderRef, PageIndex, StoreError, StoreVersion};
pub use feed::{FeedPosition, FeedState, WriteBarrier};
pub use fsck::fsck;
pub use log::LogTail;
pub use migrate::{MigrationReport, migrate};
pub use newest::{read_newest, write_newest};
pub use record::RecordId;
pub use remote::{RemoteEventReader, RemoteRowReader, RemoteSources};
pub use revision::TableRevision;
pub use rows::{KeyValue, RowRange, RowWrite};
pub use sealed::StoreKey;
pub use sizes::TableSize;
pub use store::{LeafChanges, STORE_VERSION, Store, StoreOptions};
pub use tables::SUCCESSOR as SUCCESSOR_TABLE;
pub use transfer::{field, named_table, put_field};
pub use tree::StagedChanges;
pub use view::{EventWithPosition, RecordCounts, StoreView};
pub use wal::WalFolder;
