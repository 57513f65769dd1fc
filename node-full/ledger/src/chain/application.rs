//! The ledger's implementation of the consensus engine's `Chain` trait.

use super::{CandidateBlock, Ledger, require_known_rules, signing_set, tip};
use crate::{
    index::LedgerIndex,
    peers::CLOCK_BOUND_MS,
    pool::EventBundle,
    report::{SignedReport, claim},
};
use async_trait::async_trait;
use bytes::Bytes;
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_consensus::{
    Block, BlockOrigin, BlockValidity, Chain, ChainError, DecidedBlock, NextHeightInfo, NodeName, Round, StoredProposal,
};
use medproof_contracts::Budget;
use medproof_core::{
    certificate::Certificate,
    encoding::{Reader, put_bytes16},
    event::Event,
    hash::Digest,
    header::{Header, Height},
    keys::PublicKey,
    leaf::Leaf,
    log::LeafIndex,
};
use medproof_store::{StoreView, UndecidedProposal};
use std::time::{Duration, Instant};

#[async_trait]
impl Chain for Ledger {
    fn chain_id(&self) -> Digest {
        *self.chain_id()
    }

    fn before_signing(&self, folder: &std::path::Path) -> std::result::Result<(), ChainError> {
        Ok(self.back_up_signing_state(folder)?)
    }

    async fn next(&self) -> std::result::Result<NextHeightInfo, ChainError> {
        let view = self.view();
        Ok(NextHeightInfo { height: Height(tip(&view)?.height().0 + 1), set: signing_set(&view)? })
    }

    async fn first_height(&self) -> std::result::Result<Height, ChainError> {
        Ok(first_local_height(&self.view())?)
    }

    async fn ready(&self, height: Height) {
        loop {
            let due = tokio::time::sleep(self.until_heartbeat());
            tokio::select! {
                () = due => return,
                () = self.pool().wait_for_events() => {}
            }
            if tokio::task::block_in_place(|| self.should_start_consensus()) == Ok(true) {
                return;
            }
            match tokio::task::block_in_place(|| self.build(Round(0))) {
                // All events were refused and their senders notified, so there is nothing to propose.
                Ok(candidate) if candidate.events.is_empty() => {}
                Ok(candidate) if candidate.header.height() == height => {
                    self.cache_candidate(candidate);
                    return;
                }
                // Building failed, or the block is for a different height. Stop waiting; `propose` will report any
                // error.
                _ => return,
            }
        }
    }

    async fn propose(&self, height: Height, round: Round) -> std::result::Result<Block, ChainError> {
        // Do not reuse a cached block that the other validators would reject as too old. If every validator kept
        // proposing such a block, no round could finish.
        let now = self.clock.now().0;
        let is_fresh = |header: &Header| now.abs_diff(header.time().0) <= CLOCK_BOUND_MS / 2;
        let is_known = |known: &&CandidateBlock| known.header.height() == height && is_fresh(&known.header);
        let known = self.lock().values().find(is_known).map(block_of);
        if let Some(block) = known {
            return Ok(block);
        }
        let candidate = tokio::task::block_in_place(|| self.build(round))?;
        let block = block_of(&candidate);
        self.cache_candidate(candidate);
        Ok(block)
    }

    async fn check(&self, block: &Block, origin: BlockOrigin) -> std::result::Result<BlockValidity, ChainError> {
        Ok(self.validate_block(&block.header, &block.body, origin)?)
    }

    async fn keep(&self, height: Height, round: Round, block: &Block) -> std::result::Result<(), ChainError> {
        let mut bytes = Vec::with_capacity(block.body.len() + 256);
        put_bytes16(&mut bytes, block.header.raw());
        bytes.extend_from_slice(&block.body);
        let undecided = UndecidedProposal { round: round.0, header_hash: block.header.hash(), bytes };
        Ok(self.store().put_undecided(height, &undecided)?)
    }

    async fn kept(&self, height: Height) -> std::result::Result<Vec<StoredProposal>, ChainError> {
        Ok(self.view().undecided(height)?.iter().filter_map(decode_undecided).collect())
    }

    async fn decided(&self, block: Block, certificate: Certificate) -> std::result::Result<NextHeightInfo, ChainError> {
        let set = tokio::task::block_in_place(|| self.apply(&block, certificate))?;
        Ok(NextHeightInfo { height: Height(self.tip.borrow().height().0 + 1), set })
    }

    async fn decided_range(&self, from: Height, to: Height) -> std::result::Result<Vec<DecidedBlock>, ChainError> {
        let view = self.view();
        let mut blocks = Vec::new();
        // Older blocks contain events that were offloaded to object storage. Consensus must never wait for that
        // storage, so return no blocks if the range starts among them.
        if from < first_local_height(&view)? {
            return Ok(blocks);
        }
        for height in from.0..=to.0 {
            match decided(&view, Height(height))? {
                Some(block) => blocks.push(block),
                None => break,
            }
        }
        Ok(blocks)
    }

    async fn gossiped(&self, publisher: NodeName, message: Bytes) {
        if let Some(signed) = SignedReport::from_bytes(&message) {
            let owner = signed.owner(&claim(self.chain_id(), publisher), &LedgerIndex::new(&self.view()));
            return self.peers().record_report(publisher, owner, signed.report, (Instant::now(), self.clock.now()));
        }
        if message.starts_with(crate::documents::MESSAGE_PREFIX) {
            // Sending fails only if no task exchanges documents.
            let _ = self.document_messages.send(message);
            return;
        }
        let Ok(events) = crate::block::split(&message) else { return };
        let bundle = EventBundle::new(events);
        if !self.pool().holds(&bundle) && tokio::task::block_in_place(|| self.is_from_members(bundle.events())) {
            // Adding fails if the pool is full. That is safe to ignore, because the sender will broadcast the events
            // again.
            let _ = self.pool().add(bundle);
        }
    }

    async fn equivocated(&self, validator: PublicKey) {
        tracing::error!(validator = %medproof_basics::keyring::to_hex(&validator.0), "a validator signed two different votes");
    }
}

impl Ledger {
    fn validate_block(&self, header: &Header, body: &[u8], origin: BlockOrigin) -> Result<BlockValidity> {
        let view = self.view();
        let parent = tip(&view)?;
        if header.height().0 > parent.height().0 + 1 {
            return Ok(BlockValidity::NotYet);
        }
        let follows = parent.fields().is_some() && header.time() > parent.time();
        let is_late = origin == BlockOrigin::First && self.clock.now().0.abs_diff(header.time().0) > CLOCK_BOUND_MS;
        if !follows || is_late {
            return Ok(BlockValidity::Invalid);
        }
        let hash = header.hash();
        if self.lock().contains_key(&hash) {
            return Ok(BlockValidity::Valid);
        }
        let budget = if origin == BlockOrigin::Synced { Budget::Replay } else { Budget::Validate };
        match tokio::task::block_in_place(|| CandidateBlock::execute(self.store(), &view, header, body, budget))? {
            Some(candidate) => {
                self.cache_candidate(candidate);
                Ok(BlockValidity::Valid)
            }
            None if origin == BlockOrigin::Synced => {
                let approved = tokio::task::block_in_place(|| CandidateBlock::approved_rules(&view, header, body))?;
                approved.map_or(Ok(()), require_known_rules).map(|()| BlockValidity::Invalid)
            }
            None => Ok(BlockValidity::Invalid),
        }
    }

    /// Returns true if all events are signed by registered keys and none is on the ledger yet. This keeps forged events
    /// out of the pool.
    fn is_from_members(&self, events: &[Event]) -> bool {
        let view = self.view();
        let index = LedgerIndex::new(&view);
        events.iter().all(|event| {
            let head = event.head();
            let key = index.leaf(&index.paths().key(head.member, head.key_number));
            matches!(key, Ok(Some(Leaf::Key(key))) if event.is_signed_by(&key.key))
                && matches!(index.event_index(&head.id()), Ok(None))
        })
    }

    /// Returns the time until the next heartbeat block is due.
    fn until_heartbeat(&self) -> Duration {
        let newest = self.tip.borrow().time().0;
        let heartbeat =
            self.parameters(&self.view()).map_or(DEFAULT_HEARTBEAT_MS, |found| u64::from(found.heartbeat_ms));
        Duration::from_millis((newest + heartbeat).saturating_sub(self.clock.now().0).min(heartbeat))
    }
}

fn block_of(candidate: &CandidateBlock) -> Block {
    Block { header: candidate.header.clone(), body: candidate.body.clone().into() }
}

/// Returns the height from which onwards all events are in the local store.
pub(crate) fn first_local_height(view: &StoreView) -> Result<Height> {
    let Some(last) = view.moved_before().0.checked_sub(1) else { return Ok(Height(1)) };
    Ok(Height(view.height_of(LeafIndex(last))?.map_or(1, |height| height.0 + 1)))
}

/// Loads a decided block with its certificate and validator set.
pub(crate) fn decided(view: &StoreView, height: Height) -> Result<Option<DecidedBlock>> {
    let (Some(header), Some(certificate)) = (view.header(height)?, view.certificate(height)?) else { return Ok(None) };
    let Some(set) = view.set(header.set_hash())? else { return Ok(None) };
    let mut events = Vec::new();
    for leaf_index in view.block_entries(height)?.unwrap_or_default() {
        let event = view.event(LeafIndex(leaf_index))?;
        events.push(event.ok_or_else(|| NodeError::new(Code::NodeIndex).with("table", "events"))?.event);
    }
    let body = crate::block::join_bytes(&events);
    Ok(Some(DecidedBlock { block: Block { header, body: body.into() }, certificate, set }))
}

/// Decodes a block written by [`Ledger::keep`]: header ‖ body.
fn decode_undecided(undecided: &UndecidedProposal) -> Option<StoredProposal> {
    let mut reader = Reader::new(&undecided.bytes);
    let header = Header::from_bytes(reader.bytes16(0..=1_024).ok()?).ok()?;
    Some(StoredProposal { round: Round(undecided.round), block: Block { header, body: reader.rest().to_vec().into() } })
}

/// The heartbeat interval to use if the chain's parameters cannot be read.
const DEFAULT_HEARTBEAT_MS: u64 = 60_000;
