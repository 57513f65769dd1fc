//! The trust anchors of a chain. A new client can start from an anchor only during the anchor's trusting period, so the
//! node derives newer anchors as the chain ages.
//!
//! ```text
//! months   0        6        12       18       24      with a trusting period of a year
//! first    ├─────────────────┤
//! second            ├─────────────────┤
//! third                      ├─────────────────┤
//! ```
//!
//! Each anchor starts at the first header in the second half of its predecessor's period. This depends only on the
//! ledger, so all nodes derive the same anchors and organisations can compare fingerprints. A successor chain starts with
//! an anchor at its first block.

use crate::{chain::tip, index::LedgerIndex};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    folder::{self, DataFolder},
};
use medproof_core::{
    anchor::Anchor,
    encoding::Message,
    header::{Header, Height, UnixMillis},
    log::LeafIndex,
};
use medproof_rules::body::{Act, EventBody, number};
use medproof_store::StoreView;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The chain's currently valid trust anchors: the one that the node uses, and the newest one.
pub struct AnchorTracker {
    folder: DataFolder,
    current: Mutex<CurrentAnchors>,
}

#[derive(Clone)]
struct CurrentAnchors {
    in_use: Anchor,
    newest: Anchor,
}

impl AnchorTracker {
    /// Resumes from the anchor saved in `folder` if that anchor's header is in the ledger. Otherwise starts from the
    /// chain's `first` anchor.
    pub(crate) fn open(folder: &DataFolder, first: &Anchor, view: &StoreView) -> Self {
        let is_own = |saved: &Anchor| header(view, saved.header().height()).is_ok_and(|own| own == *saved.header());
        let in_use = stored(folder).ok().filter(is_own).unwrap_or_else(|| first.clone());
        Self { folder: folder.clone(), current: Mutex::new(CurrentAnchors { newest: in_use.clone(), in_use }) }
    }

    /// Returns the oldest anchor that is not about to expire. The node's web pages and commands use this one, because
    /// an older anchor can verify more of the proofs that users have saved.
    pub fn in_use(&self) -> Anchor {
        self.lock().in_use.clone()
    }

    /// Returns the newest anchor, which is the one to ship with an app or an online shop's page.
    pub fn newest(&self) -> Anchor {
        self.lock().newest.clone()
    }

    /// Replaces the anchors that are due for renewal at the newest header's time, and saves the anchor in use to the
    /// data folder.
    pub fn renew(&self, view: &StoreView) -> Result {
        let before = self.lock().clone();
        let in_use = latest(view, before.in_use.clone(), |anchor| end(anchor).0.saturating_sub(margin_ms(anchor)))?;
        if in_use != before.in_use {
            let former = self.folder.path().join(format!("anchor-{}.mpanchor", before.in_use.fingerprint()));
            folder::write_public(&former, &before.in_use.to_bytes())?;
            folder::write_public(&self.folder.anchor(), &in_use.to_bytes())?;
            tracing::info!(fingerprint = in_use.fingerprint(), "pages and commands use the next anchor now");
            self.lock().in_use = in_use;
        }
        let newest = latest(view, before.newest, |anchor| period_midpoint(anchor).0.saturating_add(margin_ms(anchor)))?;
        self.lock().newest = newest;
        Ok(())
    }

    fn lock(&self) -> MutexGuard<'_, CurrentAnchors> {
        self.current.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Reads the anchor in use from the data folder.
pub fn stored(folder: &DataFolder) -> Result<Anchor> {
    Anchor::from_bytes(&folder::read(&folder.anchor())?)
        .map_err(|cause| NodeError::new(Code::CliAnchor).with("cause", cause.code()).with_source(cause))
}

/// Returns the time until which a new client can start from `anchor`.
pub fn end(anchor: &Anchor) -> UnixMillis {
    UnixMillis(anchor.header().time().0.saturating_add(anchor.trusting_period_ms()))
}

fn period_midpoint(anchor: &Anchor) -> UnixMillis {
    UnixMillis(anchor.header().time().0.saturating_add(anchor.trusting_period_ms() / 2))
}

/// Returns the safety margin for clock errors and lagging nodes. It is about one week per year of trusting period, and
/// always longer than the maximum heartbeat interval.
pub fn margin_ms(anchor: &Anchor) -> u64 {
    (anchor.trusting_period_ms() / 52).max(2 * HOUR_MS)
}

/// Follows the successors of `anchor` and returns the first one that is not yet due for renewal. `due_ms` gives an
/// anchor's renewal time, which is compared with the newest header's time.
fn latest(view: &StoreView, mut anchor: Anchor, due_ms: fn(&Anchor) -> u64) -> Result<Anchor> {
    if let Some(start) = view.successors()?.pop().filter(|start| *start > anchor.header().height()) {
        anchor = at_height(view, &anchor, start)?;
    }
    let tip = tip(view)?;
    while tip.height() > anchor.header().height() && tip.time().0 >= due_ms(&anchor) {
        anchor = next(view, &anchor)?;
    }
    Ok(anchor)
}

/// Derives the successor of `anchor`. The newest header must be past the midpoint of the anchor's trusting period.
fn next(view: &StoreView, anchor: &Anchor) -> Result<Anchor> {
    let (mut low, mut high) = (anchor.header().height().0 + 1, tip(view)?.height().0);
    while low < high {
        let half = low.midpoint(high);
        if header(view, Height(half))?.time() < period_midpoint(anchor) { low = half + 1 } else { high = half }
    }
    at_height(view, anchor, Height(low))
}

/// Derives the anchor at `height`, which comes after `anchor`.
fn at_height(view: &StoreView, anchor: &Anchor, height: Height) -> Result<Anchor> {
    let header = header(view, height)?;
    let set = view.set(header.next_set_hash())?.ok_or_else(damaged)?;
    let period_ms = period_ms(view, anchor, &header)?.max(MIN_PERIOD_MS);
    Anchor::new(anchor.name(), anchor.is_demo(), header, set, period_ms).map_err(|cause| damaged().with_source(cause))
}

/// Returns the trusting period in force at `header`, which comes after `anchor`.
fn period_ms(view: &StoreView, anchor: &Anchor, header: &Header) -> Result<u64> {
    let (index, entries) = (LedgerIndex::new(view), |header: &Header| header.log().map_or(0, |(size, _)| size.0));
    let changes = index.of_kinds_since(&[number::PARAMETERS], LeafIndex(entries(anchor.header())), usize::MAX)?;
    let Some(last) = changes.into_iter().rfind(|leaf_index| leaf_index.0 < entries(header)) else {
        return Ok(anchor.trusting_period_ms());
    };
    match EventBody::decode(number::PARAMETERS, index.event(last)?.ok_or_else(damaged)?.body()) {
        Ok(EventBody { act: Act::Parameters(change), .. }) => Ok(change.parameters.trusting_period_ms),
        _ => Err(damaged()),
    }
}

fn header(view: &StoreView, height: Height) -> Result<Header> {
    view.header(height)?.ok_or_else(damaged)
}

fn damaged() -> NodeError {
    NodeError::new(Code::NodeState).with("cause", "the next anchor cannot be made")
}

const HOUR_MS: u64 = 3_600_000;

/// Minimum trusting period of a derived anchor. The rules allow a period of one millisecond, but such an anchor would
/// expire before it could be distributed.
const MIN_PERIOD_MS: u64 = 24 * HOUR_MS;
