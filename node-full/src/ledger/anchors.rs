//! The anchors of a chain. A new client can begin with one only during its trusting period, so later ones follow the first.
//!
//! ```text
//! months   0        6        12       18       24      with a trusting period of a year
//! first    ├─────────────────┤
//! second            ├─────────────────┤
//! third                      ├─────────────────┤
//! ```
//!
//! Each begins at the first header in the second half of the one before. The ledger alone decides this, so all nodes make the same
//! anchors, and people can compare fingerprints between organisations.

use super::{
    chain::tip,
    folder::{self, Folder},
    index::Index,
};
use crate::api::{
    code::Code,
    fault::{Fault, Result},
};
use medproof_core::{
    anchor::Anchor,
    encoding::Message,
    header::{Header, Height, UnixMillis},
    log::LeafIndex,
};
use medproof_rules::body::{Act, Body, number};
use medproof_store::View;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The anchors that count now.
pub struct Anchors {
    folder: Folder,
    held: Mutex<Held>,
}

#[derive(Clone)]
struct Held {
    in_use: Anchor,
    newest: Anchor,
}

impl Anchors {
    /// Goes on from the anchor in `folder` if the ledger has its header; otherwise from the chain's `first`.
    pub(super) fn open(folder: &Folder, first: &Anchor, view: &View) -> Self {
        let is_own = |kept: &Anchor| header(view, kept.header().height()).is_ok_and(|own| own == *kept.header());
        let in_use = stored(folder).ok().filter(is_own).unwrap_or_else(|| first.clone());
        Self { folder: folder.clone(), held: Mutex::new(Held { newest: in_use.clone(), in_use }) }
    }

    /// The oldest one that is not about to end, for the node's own pages and commands: it accepts the most saved proofs.
    pub fn in_use(&self) -> Anchor {
        self.hold().in_use.clone()
    }

    /// The one to ship with an app or a shop's page.
    pub fn newest(&self) -> Anchor {
        self.hold().newest.clone()
    }

    /// Moves on as far as the newest header's time asks, and puts the anchor in use into the data folder.
    pub fn renew(&self, view: &View) -> Result {
        let before = self.hold().clone();
        let in_use = latest(view, before.in_use.clone(), |anchor| end(anchor).0.saturating_sub(margin_ms(anchor)))?;
        if in_use != before.in_use {
            let former = self.folder.path().join(format!("anchor-{}.mpanchor", before.in_use.fingerprint()));
            folder::write_public(&former, &before.in_use.to_bytes())?;
            folder::write_public(&self.folder.anchor(), &in_use.to_bytes())?;
            tracing::info!(fingerprint = in_use.fingerprint(), "pages and commands use the next anchor now");
            self.hold().in_use = in_use;
        }
        let newest = latest(view, before.newest, |anchor| middle(anchor).0.saturating_add(margin_ms(anchor)))?;
        self.hold().newest = newest;
        Ok(())
    }

    fn hold(&self) -> MutexGuard<'_, Held> {
        self.held.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The anchor in use, as the data folder has it.
pub fn stored(folder: &Folder) -> Result<Anchor> {
    Anchor::from_bytes(&folder::read(&folder.anchor())?)
        .map_err(|cause| Fault::new(Code::CliAnchor).with("cause", cause.code()).with_source(cause))
}

/// Until when a new client can begin with `anchor`.
pub fn end(anchor: &Anchor) -> UnixMillis {
    UnixMillis(anchor.header().time().0.saturating_add(anchor.trusting_period_ms()))
}

fn middle(anchor: &Anchor) -> UnixMillis {
    UnixMillis(anchor.header().time().0.saturating_add(anchor.trusting_period_ms() / 2))
}

/// Room for wrong clocks and for nodes that lag: about a week of a year, and more than the longest heartbeat.
fn margin_ms(anchor: &Anchor) -> u64 {
    (anchor.trusting_period_ms() / 52).max(2 * HOUR_MS)
}

/// The first anchor from `anchor` on whose time `due_ms` the chain has not reached.
fn latest(view: &View, mut anchor: Anchor, due_ms: fn(&Anchor) -> u64) -> Result<Anchor> {
    let tip = tip(view)?;
    while tip.height() > anchor.header().height() && tip.time().0 >= due_ms(&anchor) {
        anchor = next(view, &anchor)?;
    }
    Ok(anchor)
}

/// The anchor after `anchor`, whose middle the chain has passed.
fn next(view: &View, anchor: &Anchor) -> Result<Anchor> {
    let (mut low, mut high) = (anchor.header().height().0 + 1, tip(view)?.height().0);
    while low < high {
        let half = low.midpoint(high);
        if header(view, Height(half))?.time() < middle(anchor) { low = half + 1 } else { high = half }
    }
    let header = header(view, Height(low))?;
    let set = view.set(header.next_set_hash())?.ok_or_else(damaged)?;
    let period_ms = period_ms(view, anchor, &header)?.max(SHORTEST_PERIOD_MS);
    Anchor::new(anchor.name(), anchor.is_demo(), header, set, period_ms).map_err(|cause| damaged().with_source(cause))
}

/// The trusting period in force at `header`, which comes after `anchor`.
fn period_ms(view: &View, anchor: &Anchor, header: &Header) -> Result<u64> {
    let (index, entries) = (Index::new(view), |header: &Header| header.log().map_or(0, |(size, _)| size.0));
    let changes = index.of_kinds_since(&[number::PARAMETERS], LeafIndex(entries(anchor.header())), usize::MAX)?;
    let Some(last) = changes.into_iter().rfind(|place| place.0 < entries(header)) else {
        return Ok(anchor.trusting_period_ms());
    };
    match Body::decode(number::PARAMETERS, index.event(last)?.ok_or_else(damaged)?.body()) {
        Ok(Body { act: Act::Parameters(change), .. }) => Ok(change.parameters.trusting_period_ms),
        _ => Err(damaged()),
    }
}

fn header(view: &View, height: Height) -> Result<Header> {
    view.header(height)?.ok_or_else(damaged)
}

fn damaged() -> Fault {
    Fault::new(Code::NodeState).with("cause", "the next anchor cannot be made")
}

const HOUR_MS: u64 = 3_600_000;

/// The rules allow a millisecond; such an anchor would end before anybody has it.
const SHORTEST_PERIOD_MS: u64 = 24 * HOUR_MS;
