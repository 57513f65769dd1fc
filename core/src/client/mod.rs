//! The light client, which checks untrusted bytes against a trust anchor and returns verdicts.
//!
//! ```text
//! anchor ──► Client ──advance(update)──► newer header, never an older one
//!               ├────follow(recovery update)──► the same, or the first header of a successor chain
//!               └────verify(scan, proof)──► Verdict
//! ```
//!
//! Verified certificates are cached by header hash, so further packs under the same header only need hashing. Once a
//! fork is detected, the evidence is stored and every later check reports the fork.

mod advance;
mod bucket;
mod bundle;
mod cache;
mod contract;
mod leaflet;
mod lots;
mod memory;
mod notice;
mod ranges;
mod recovery;
mod safety;
mod seller;
mod settle;
mod trust;
mod verify;

#[doc(hidden)]
pub use crate::compat::in_client::*;
pub use crate::trust_error::TrustError;
pub use advance::{AdvanceOutcome, ConsistencyProof, Update};
pub use bundle::{BundlePart, BundleVerification};
pub use contract::{ContractFailureReason, ContractVerdict};
pub use leaflet::{LeafletError, LeafletQuery, ProvedLeaflets};
pub use notice::ActiveRecall;
pub use recovery::RecoveryUpdate;
pub use seller::{SellerFailureReason, SellerVerdict};
pub use verify::{MultiScanVerdicts, RecordVerification, UnitScanCount};

use crate::{
    anchor::Anchor,
    fork::ForkEvidence,
    header::{Header, Height},
    log::{LogHash, TreeSize},
};
use cache::{CertifiedHeaders, ProvedHeightCache};
use ranges::ValidatorSetRanges;
use recovery::Lineage;

/// A light client. Verifies data from nodes against its trusted state.
#[derive(Clone, Debug)]
pub struct Client {
    anchor: Anchor,
    newest: Header,
    ranges: ValidatorSetRanges,
    /// The size and root hash of the latest verified event log. That log was proved to extend the anchor's log.
    history: (TreeSize, LogHash),
    certified: CertifiedHeaders,
    seen: ProvedHeightCache,
    /// The height at which a fork was seen.
    forked_at: Option<Height>,
    fork: Option<ForkEvidence>,
    lineage: Option<Lineage>,
}

impl Client {
    /// Creates a client that trusts only `anchor`.
    pub fn new(anchor: Anchor) -> Self {
        let newest = anchor.header().clone();
        let history = newest.log().unwrap_or((TreeSize(0), LogHash::empty_root()));
        let ranges = ValidatorSetRanges::new(anchor.set().clone(), &newest);
        Self {
            anchor,
            newest,
            ranges,
            history,
            certified: CertifiedHeaders::default(),
            seen: ProvedHeightCache::default(),
            forked_at: None,
            fork: None,
            lineage: None,
        }
    }

    /// Returns the anchor.
    pub const fn anchor(&self) -> &Anchor {
        &self.anchor
    }

    /// Returns the newest certified header, or the anchor's header if there is none.
    pub const fn newest(&self) -> &Header {
        &self.newest
    }

    /// Returns an anchor at the newest trusted header, with the name, demo flag and trusting period of this client's
    /// anchor. Returns `None` after a fork, or if that header names validators that the client does not know yet.
    pub fn renewed_anchor(&self) -> Option<Anchor> {
        let set = self.ranges.newest_set().filter(|_| self.forked_at.is_none())?.clone();
        let old = &self.anchor;
        Anchor::new(old.name(), old.is_demo(), self.newest.clone(), set, old.trusting_period_ms()).ok()
    }

    /// Returns the height of the fork, if one was detected. The client keeps reporting the fork until it gets a new
    /// anchor.
    pub const fn forked_at(&self) -> Option<Height> {
        self.forked_at
    }

    /// Returns the fork evidence, if both certificates are still available.
    pub const fn fork(&self) -> Option<&ForkEvidence> {
        self.fork.as_ref()
    }
}

/// Returns the keys that a proof must cover to verify the parsed scan `reading`.
#[cfg(feature = "prove")]
pub fn scan_keys(reading: &crate::scan::ScanInterpretation) -> alloc::vec::Vec<crate::proof::LookupKey> {
    verify::keys(reading)
}
