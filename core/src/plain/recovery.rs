//! Updates across a recovery, and the remembered recalls that the recovery may have lost.

use super::{Client, Problem, parse_product_and_lot};
use crate::{
    client::{AdvanceOutcome, RecoveryUpdate},
    encoding::Message,
    header::UnixMillis,
    recalls::RecallKey,
    text::to_fragment,
};
use alloc::string::String;

impl Client {
    /// Applies a recovery update, and records the periods whose blocks may be lost.
    pub(super) fn follow(&mut self, update: &[u8], now_ms: u64) -> Result<AdvanceOutcome, Problem> {
        let update = RecoveryUpdate::from_bytes(update)?;
        let seen_ms = self.0.newest().time().0.min(now_ms);
        let outcome = self.0.follow(&update, UnixMillis(now_ms));
        // A saved medicine can bring along a recall from a header that this client has never seen.
        let resumed_ms = self.0.newest().time().0.max(now_ms.saturating_sub(MAX_HEADER_AGE_MS));
        for succession in self.0.successions() {
            self.1.add_gap(&succession.header, resumed_ms.max(seen_ms.saturating_add(1)));
        }
        let anchor = self.0.anchor().header();
        if outcome.is_ok() && anchor.height() == update.successor_height && anchor.height().0 > 0 {
            self.1.add_gap(anchor, resumed_ms);
        }
        Ok(outcome?)
    }

    /// Returns a key that all anchors of the chain share. Store the state under it, so that recalls outlast a new anchor.
    pub fn chain_key(&self) -> String {
        to_fragment(&self.0.anchor().chain_id().0)
    }

    /// Returns the encoded hash of the newest trusted validator set.
    pub(crate) fn signers(&self) -> String {
        to_fragment(&self.0.newest().next_set_hash().0)
    }

    /// Forgets an older recall that is absent from a proof at `time_ms`, unless this chain may never have had it.
    pub(crate) fn forget_absent(&mut self, key: RecallKey<'_>, time_ms: u64) {
        if self.1.gap_of(key).is_some() {
            return;
        }
        let Some(recall) = self.1.get_mut(key).filter(|recall| recall.time_ms < time_ms) else { return };
        let proved_ms = recall.time_ms;
        let (start, _) = self.0.start();
        // A node's own page takes its anchor from the node, which may be the replaced one.
        if proved_ms >= start.time().0 && self.0.set_hashes().all(|hash| to_fragment(&hash.0) != recall.signers) {
            self.1.add_foreign_header(start, proved_ms);
        } else {
            self.1.remove_older(key, time_ms);
        }
    }

    /// Forgets a recall that a recovery may have lost, if `notice` proves that it was lifted after the recovery.
    pub(super) fn take_lifting(&mut self, key: RecallKey<'_>, notice: &[u8], now_ms: u64) -> Result<(), Problem> {
        let (code, number) = parse_product_and_lot(key.product, key.lot)?;
        let verified = self.0.verify_lifting((&code, number.as_ref()), key.measure, notice, UnixMillis(now_ms));
        self.1.lift(key, verified.map_err(|error| *error)?);
        Ok(())
    }
}

/// An age that the newest header of a running chain does not reach.
const MAX_HEADER_AGE_MS: u64 = 10 * 60_000;
