//! This node's copy of the chain: its files and keys, pending events, blocks, the index and proofs.
//!
//! ```text
//! author ─► pool ─► chain ─► consensus ─► chain ─► store, index ─► proofs, bundles
//! ```

pub mod anchors;
pub mod archive;
pub mod author;
pub mod backup;
pub mod block;
pub(crate) mod blocking;
pub mod bundles;
pub mod chain;
pub mod clock;
pub mod config;
pub mod consensus_errors;
pub(crate) mod draft;
pub mod folder;
pub mod genesis_file;
pub mod index;
pub mod items;
pub mod joining;
pub mod keyring;
pub(crate) mod lag;
pub mod network_file;
pub mod node;
pub mod notices;
pub mod objects;
pub(crate) mod outgoing;
pub(crate) mod peers;
pub mod pool;
pub mod postgres;
pub mod proofs;
mod reindex;
pub(crate) mod report;
pub mod rows;
mod state;
