//! Decides when the next height starts, to avoid producing empty blocks.
//!
//! After deciding a block, the engine waits for a signal to start the next height. The application sends it when the
//! chain is ready, when another validator has started that height, or when a peer claims to be ahead of this node.

use crate::{
    chain::Chain,
    engine::{
        context::{BlockHeight, EngineValidatorSet, LedgerContext},
        crypto::StrictVerifier,
    },
};
use arc_malachitebft_app::{
    events::RxEvent,
    types::{SignedConsensusMsg, core::Height as _},
};
use arc_malachitebft_signing::Verifier;
use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};
use tokio::{
    sync::{Notify, broadcast::error::RecvError},
    time::sleep,
};

/// The highest block height that any peer claims to have reached. Claims are unsigned, so after a claim the node still
/// waits for `delay` before it starts the next height. This limits how often a lying peer can trigger an empty block.
#[derive(Debug)]
pub(crate) struct ClaimedPeerHeight {
    delay: Duration,
    claimed: AtomicU64,
    changed: Notify,
}

impl ClaimedPeerHeight {
    pub(crate) fn new(delay: Duration) -> Self {
        Self { delay, claimed: AtomicU64::new(0), changed: Notify::new() }
    }

    /// Records a height claimed by a peer.
    pub(crate) fn note_claim(&self, height: BlockHeight) {
        if self.claimed.fetch_max(height.0, Ordering::Relaxed) < height.0 {
            self.changed.notify_waiters();
        }
    }

    /// Waits until a peer claims to have decided `height`, then for the configured delay.
    async fn wait_for_claim(&self, height: BlockHeight) {
        loop {
            let changed = self.changed.notified();
            if self.claimed.load(Ordering::Relaxed) >= height.as_u64() {
                return sleep(self.delay).await;
            }
            changed.await;
        }
    }
}

/// The state needed to wait for the start of a height.
pub(crate) struct HeightPacer<C> {
    pub(crate) chain: Arc<C>,
    pub(crate) tips: Arc<ClaimedPeerHeight>,
    pub(crate) verifier: StrictVerifier,
}

impl<C: Chain> HeightPacer<C> {
    /// Waits until `height` should start. `validators` is the validator set for that height.
    pub(crate) async fn wait(
        &self,
        height: BlockHeight,
        validators: &EngineValidatorSet,
        events: RxEvent<LedgerContext>,
    ) {
        tokio::select! {
            () = self.chain.ready(height.into()) => {}
            () = self.begun_elsewhere(height, validators, events) => {}
            () = self.tips.wait_for_claim(height) => {}
        }
    }

    /// Waits for a correctly signed vote or proposal from a validator for `height` or later.
    async fn begun_elsewhere(
        &self,
        height: BlockHeight,
        validators: &EngineValidatorSet,
        mut events: RxEvent<LedgerContext>,
    ) {
        use arc_malachitebft_app::engine::util::events::Event;
        loop {
            match events.recv().await {
                Ok(Event::Received(message)) if message.height() >= height => {
                    if self.is_signed(&message, validators).await {
                        return;
                    }
                }
                // The channel overflowed and messages were lost, so assume that the height has started.
                Err(RecvError::Lagged(_)) => return,
                Err(RecvError::Closed) => std::future::pending().await,
                Ok(_) => {}
            }
        }
    }

    async fn is_signed(&self, message: &SignedConsensusMsg<LedgerContext>, validators: &EngineValidatorSet) -> bool {
        let result = match message {
            SignedConsensusMsg::Vote(vote) if validators.contains(&vote.address.0) => {
                self.verifier.verify_signed_vote(&vote.message, &vote.signature, &vote.address.0).await
            }
            SignedConsensusMsg::Proposal(proposal) if validators.contains(&proposal.address.0) => {
                let key = &proposal.address.0;
                self.verifier.verify_signed_proposal(&proposal.message, &proposal.signature, key).await
            }
            _ => return false,
        };
        result.is_ok_and(|result| result.is_valid())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::time::timeout;

    #[tokio::test]
    async fn a_claim_shortens_a_wait_and_does_not_end_it() {
        let ms = Duration::from_millis;
        let tips = Arc::new(ClaimedPeerHeight::new(ms(100)));
        assert!(timeout(ms(150), tips.wait_for_claim(BlockHeight(5))).await.is_err(), "nobody claims");
        tips.note_claim(BlockHeight(4));
        assert!(timeout(ms(150), tips.wait_for_claim(BlockHeight(5))).await.is_err(), "nobody is further");
        let (waiter, start) = (Arc::clone(&tips), std::time::Instant::now());
        let waiting = tokio::spawn(async move { waiter.wait_for_claim(BlockHeight(5)).await });
        tips.note_claim(BlockHeight(7));
        timeout(Duration::from_secs(10), waiting).await.expect("in time").expect("no panic");
        assert!(start.elapsed() >= ms(100));
    }
}
