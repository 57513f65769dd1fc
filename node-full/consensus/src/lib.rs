//! Runs Byzantine fault tolerant consensus for any chain that implements [`Chain`].
//!
//! ```text
//! start(config, chain) ──► Handle (role, link, ended, stop)
//!
//!            ready, propose, check, keep, decided, decided_range
//!   chain ◄───────────────────────────────────────────────────── consensus ◄──► peers
//! ```
//!
//! The engine is Malachite, and this crate exposes none of its types. Single validators, multiple validators and
//! non-voting followers all use the same code path. Validators sign the core crate's `vote_message`, and signatures are
//! checked with its strict Ed25519 verification. The chain receives a `Certificate` that has passed
//! `Certificate::verify`.
//!
//! Three things prevent a validator from double-signing: the engine's write-ahead log, the [signing
//! state](SigningState), and the blocks that the chain [stores](Chain::keep). The signing state is written to disk
//! before a signature is released. The log and the signing state share one folder, which must be excluded from backups.
//!
//! The [`Chain`] implementation defines what a block means and which validator set applies at each height. This crate
//! writes only to the folder described above and to one marker file. The marker records that the validator key has been
//! used.
#![cfg_attr(
    test,
    allow(clippy::unwrap_used, clippy::expect_used, clippy::indexing_slicing, clippy::panic, reason = "tests")
)]

// The helpers shared by integration and unit tests refer to this crate by its external name.
#[cfg(test)]
extern crate self as medproof_consensus;

mod absences;
mod actors;
mod app;
mod candidates;
mod chain;
mod compat;
mod config;
mod connections;
mod engine;
mod error;
mod folder_identity;
mod gossip;
mod link;
#[cfg(test)]
#[path = "../tests/memory/mod.rs"]
mod memory;
mod pace;
mod role;
mod signing;
mod signing_copy;
#[cfg(test)]
mod simulation;
mod start;
mod streams;
mod traffic;
mod watchdog;
mod witness;

pub use chain::{
    Block, BlockOrigin, BlockValidity, Chain, ChainError, DecidedBlock, NextHeightInfo, Round, StoredProposal,
};
#[doc(hidden)]
pub use compat::*;
pub use config::{Config, NodeName, PeerAddress, TimeoutConfig, ValidatorKey};
pub use connections::PeerConnection;
pub use error::Error;
pub use folder_identity::created_ns;
pub use gossip::MAX_MESSAGE_BYTES;
pub use link::ConsensusLink;
pub use role::{ChainStatus, VotingRole, enrol, predict_role};
pub use signing::{SignedVote, SigningError, SigningRequest, SigningState};
pub use signing_copy::SigningCopy;
pub use start::{ConsensusHandle, start};
pub use traffic::PeerTraffic;
pub use watchdog::ConnectionWatchdog;

/// A `tracing` filter that hides the engine's routine logging, which is not meant for operators. It also silences the
/// engine's channel to the application and its ticker, which only ever report a stopped receiver. Other parts of the
/// engine can still log a similar message at shutdown.
///
/// The engine's network logs every failed dial, refused connection and unsent message, several times a second while a
/// peer is away. The filter hides these too, because the node logs once when a peer goes and once when it is back.
pub const QUIET: &str = "arc_malachitebft=warn,arc_malachitebft_app_channel=off,arc_malachitebft_network=off,\
                         arc_malachitebft_discovery=off,arc_malachitebft_engine::util::ticker=off,\
                         libp2p=warn,libp2p_gossipsub=off";

/// The filter for a node without peers. It equals [`QUIET`], because a node can gain peers while it runs.
pub const QUIET_ALONE: &str = QUIET;

/// Returns the engine's metrics in the Prometheus text format. If `node_safety_failure` is 1, an operator must
/// intervene.
pub fn metrics() -> String {
    let mut text = String::new();
    arc_malachitebft_app::metrics::export(&mut text);
    text
}

/// Creates a folder that only the current user can access.
fn create_private_folder(path: &std::path::Path) -> std::io::Result<()> {
    let mut builder = std::fs::DirBuilder::new();
    builder.recursive(true);
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder.create(path)
}
