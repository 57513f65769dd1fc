//! Handles the engine's requests, one at a time on a single task.

use crate::{
    absences::AbsentValidatorTracker,
    candidates::CandidateBlocks,
    chain::{Block, BlockOrigin, BlockValidity, Chain, ChainError, NextHeightInfo, Round},
    config::{Config, NodeName},
    engine::{
        certificate::{core_certificate, engine_certificate},
        codec::{decode, encode},
        context::{
            BlockHeight, EngineValidatorSet, HeaderHash, LedgerContext, Proposal, SignedProposalHeader, StreamPart,
            ValidatorAddress, VoteSignature,
        },
        crypto::{GuardedSigner, StrictVerifier},
        messages::MAX_SYNC_BLOCKS,
    },
    error::Error,
    gossip::GossipRateLimiter,
    pace::{ClaimedPeerHeight, HeightPacer},
    signing::{SignedVote, SigningError, SigningRequest},
    streams::{self, StreamAssembler, StreamedBlock},
    witness::VerifiedVotes,
};
use arc_malachitebft_app::{
    engine::host::{HeightParams, Next as EngineNext, SyncedValueOutcome},
    events::TxEvent,
    streaming::{StreamContent, StreamMessage},
    types::{
        LocallyProposedValue, MisbehaviorEvidence, PeerId, ProposedValue,
        core::{CommitCertificate, Round as EngineRound, Validity},
        sync::RawDecidedValue,
    },
};
use arc_malachitebft_app_channel::{AppMsg, NetworkMsg, Reply};
use bytes::Bytes;
use medproof_core::{certificate::VoteKind, header::Header};
use std::{
    collections::BTreeSet,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tokio::{sync::mpsc, task::JoinSet};

/// The application side of the consensus engine.
pub(crate) struct ConsensusApp<C> {
    pub(crate) chain: Arc<C>,
    pub(crate) verifier: StrictVerifier,
    pub(crate) verified_votes: Arc<Mutex<VerifiedVotes>>,
    /// The validator key and its signing state. `None` on a follower, which does not vote.
    pub(crate) signer: Option<GuardedSigner>,
    pub(crate) absences: AbsentValidatorTracker,
    pub(crate) max_body_bytes: usize,
    pub(crate) network: mpsc::Sender<NetworkMsg<LedgerContext>>,
    pub(crate) events: TxEvent<LedgerContext>,
    pub(crate) tips: Arc<ClaimedPeerHeight>,
    pub(crate) height: BlockHeight,
    pub(crate) validators: EngineValidatorSet,
    pub(crate) candidates: CandidateBlocks,
    pub(crate) streams: StreamAssembler,
    pub(crate) gossip_limiter: GossipRateLimiter,
    /// Whether the last decided block was obtained through sync.
    pub(crate) synced: bool,
    /// The task that waits until the next height should start. It is aborted on drop, which releases its reference to
    /// the chain.
    pub(crate) pacer_task: JoinSet<()>,
}

/// State shared between the application and the engine.
pub(crate) struct SharedState {
    pub(crate) signer: Option<GuardedSigner>,
    pub(crate) verifier: StrictVerifier,
    pub(crate) tips: Arc<ClaimedPeerHeight>,
    pub(crate) network: mpsc::Sender<NetworkMsg<LedgerContext>>,
    pub(crate) events: TxEvent<LedgerContext>,
}

impl<C: Chain> ConsensusApp<C> {
    /// Creates the application at the chain's next height.
    pub(crate) async fn new(chain: Arc<C>, config: &Config, shared: SharedState) -> Result<Self, Error> {
        let (SharedState { signer, verifier, tips, network, events }, next) = (shared, chain.next().await?);
        let mut app = Self {
            chain,
            verified_votes: Arc::clone(&verifier.verified_votes),
            verifier,
            signer,
            absences: AbsentValidatorTracker::new(config.timeouts()),
            max_body_bytes: config.max_body_bytes,
            network,
            events,
            tips,
            height: next.height.into(),
            validators: next.set.clone().into(),
            candidates: CandidateBlocks::default(),
            streams: StreamAssembler::new(config.max_body_bytes),
            gossip_limiter: GossipRateLimiter::new(),
            synced: false,
            pacer_task: JoinSet::new(),
        };
        app.begin(next).await?;
        Ok(app)
    }

    /// Moves on to the next height.
    pub(crate) async fn begin(&mut self, next: NextHeightInfo) -> Result<(), Error> {
        self.height = next.height.into();
        self.validators = next.set.into();
        self.verified_votes().begin(self.height);
        self.candidates.begin(self.height, self.chain.kept(next.height).await?);
        Ok(())
    }

    /// Handles one request from the engine.
    pub(crate) async fn handle(&mut self, request: AppMsg<LedgerContext>) -> Result<(), Error> {
        match request {
            AppMsg::ConsensusReady { reply } => send_reply(reply, (self.height, self.params())),
            AppMsg::StartedRound { height, round, reply_value, .. } => {
                send_reply(reply_value, self.on_round_started(height, round).await?);
            }
            AppMsg::GetValue { height, round, timeout, reply } => {
                if let Some(value) = self.propose(height, round, timeout).await? {
                    send_reply(reply, value);
                }
            }
            AppMsg::ReceivedProposalPart { from, published_by, part, reply } => {
                send_reply(reply, self.on_proposal_part(from, published_by.unwrap_or(from), part).await?);
            }
            AppMsg::RestreamProposal { height, round, valid_round, address, value_id } => {
                self.restream(Proposal { height, round, value: value_id, lock_round: valid_round, address }).await?;
            }
            AppMsg::Decided { certificate, reply, .. } => {
                self.decided(&certificate).await?;
                send_reply(reply, ());
            }
            AppMsg::Finalized { evidence, reply, .. } => {
                self.report_equivocations(&evidence).await;
                self.start_next(reply);
            }
            AppMsg::ProcessSyncedValue { height, round, proposer, value_bytes, reply } => {
                send_reply(reply, self.on_synced_value(height, round, proposer, &value_bytes).await?);
            }
            AppMsg::GetDecidedValues { range, reply } => {
                send_reply(reply, self.decided_range(*range.start(), *range.end()).await?);
            }
            AppMsg::GetHistoryMinHeight { reply } => send_reply(reply, self.chain.first_height().await?.into()),
            AppMsg::ExtendVote { reply, .. } => send_reply(reply, None),
            AppMsg::VerifyVoteExtensions { reply, .. } => send_reply(reply, Vec::new()),
        }
        Ok(())
    }

    /// Returns the blocks to vote on when a round starts: those that failed validation earlier but pass now. In round
    /// 0, the result also includes the blocks stored before a restart.
    async fn on_round_started(
        &mut self,
        height: BlockHeight,
        round: EngineRound,
    ) -> Result<Vec<ProposedValue<LedgerContext>>, Error> {
        if height != self.height {
            return Ok(Vec::new());
        }
        let mut values = Vec::new();
        if round == EngineRound::ZERO {
            let proposed = self.candidates.proposed();
            values.extend(
                proposed.map(|(round, hash)| self.valid_value(EngineRound::new(round.0), EngineRound::Nil, hash)),
            );
        }
        for streamed in self.candidates.take_parked() {
            values.extend(self.validate_proposal(streamed).await?);
        }
        Ok(values)
    }

    async fn propose(
        &mut self,
        height: BlockHeight,
        round: EngineRound,
        timeout: Duration,
    ) -> Result<Option<LocallyProposedValue<LedgerContext>>, Error> {
        let Some(signer) = self.signer.clone().filter(|_| height == self.height) else { return Ok(None) };
        let Ok(block) = tokio::time::timeout(timeout, self.own_block(round)).await else {
            tracing::warn!(%height, %round, "no block to propose in time");
            return Ok(None);
        };
        let block = block?;
        let (value, address) = (HeaderHash(block.header.hash()), ValidatorAddress(signer.public_key()));
        let proposal = Proposal { height, round, value, lock_round: EngineRound::Nil, address };
        match signer.sign(SigningRequest::from(&proposal)).await {
            Ok(signature) => self.publish(&proposal, &block, signature).await,
            // It is too late to propose, because the engine has already timed out and voted in this round.
            Err(SigningError::Past) => return Ok(None),
            Err(error) => return Err(error.into()),
        }
        Ok(Some(LocallyProposedValue::new(height, round, value)))
    }

    /// Returns the block stored for this round before a restart, or builds and stores a new one.
    async fn own_block(&mut self, round: EngineRound) -> Result<Block, Error> {
        let (height, round) = (self.height.into(), chain_round(round));
        if let Some(block) = self.candidates.of_round(round) {
            return Ok(block.clone());
        }
        let block = self.chain.propose(height, round).await?;
        if !self.matches_current_height(&block.header) || block.body.len() > self.max_body_bytes {
            return Err(ChainError::from("proposed a block of another chain, height or set, or one too large").into());
        }
        self.chain.keep(height, round, &block).await?;
        self.candidates.add(round, block.clone());
        Ok(block)
    }

    async fn restream(&mut self, proposal: Proposal) -> Result<(), Error> {
        let Some(block) = self.candidates.get(proposal.value).cloned() else { return Ok(()) };
        let ours = self.signer.clone().filter(|signer| signer.public_key() == proposal.address.0);
        let seen = self.verified_votes().signature(&proposal);
        let signature = match (seen, ours) {
            (Some(signature), _) => signature,
            (None, Some(signer)) => signer.sign(SigningRequest::from(&proposal)).await?,
            (None, None) => return Ok(()),
        };
        self.publish(&proposal, &block, signature).await;
        Ok(())
    }

    async fn publish(&self, proposal: &Proposal, block: &Block, signature: VoteSignature) {
        let Proposal { height, round, lock_round, .. } = *proposal;
        let header = Bytes::copy_from_slice(block.header.raw());
        let head = SignedProposalHeader { height, round, lock_round, header, signature };
        for message in streams::split_block(&streams::new_stream_id(), head, &block.body) {
            if self.network.send(NetworkMsg::PublishProposalPart(message)).await.is_err() {
                return;
            }
        }
    }

    async fn on_proposal_part(
        &mut self,
        from: PeerId,
        publisher: PeerId,
        message: StreamMessage<StreamPart>,
    ) -> Result<Option<ProposedValue<LedgerContext>>, Error> {
        if let StreamContent::Data(StreamPart::Gossip(bytes)) = message.content {
            if self.gossip_limiter.admits(from, bytes.len())
                && let Some(publisher) = NodeName::of_peer_id(&publisher.to_bytes())
            {
                self.chain.gossiped(publisher, bytes).await;
            }
            return Ok(None);
        }
        let Some(streamed) = self.streams.add(from, publisher, message) else { return Ok(None) };
        if streamed.head.height != self.height {
            self.candidates.hold_ahead(self.height, streamed);
            return Ok(None);
        }
        self.validate_proposal(streamed).await
    }

    /// Returns the value to vote on if the block is signed by the proposer and valid.
    ///
    /// A bad block is never reported to the engine as invalid. A relaying node may have attached the wrong body to a
    /// correctly signed header, and the real block with that header must remain acceptable. If no valid block arrives,
    /// the engine times out and votes nil.
    async fn validate_proposal(
        &mut self,
        streamed: StreamedBlock,
    ) -> Result<Option<ProposedValue<LedgerContext>>, Error> {
        let Some((block, hash)) = self.signed_block(&streamed) else { return Ok(None) };
        let SignedProposalHeader { round, lock_round, .. } = streamed.head;
        if self.candidates.get(hash).is_some() {
            return Ok(Some(self.valid_value(round, lock_round, hash)));
        }
        if !self.candidates.may_validate(chain_round(round)) {
            return Ok(None);
        }
        let locked = lock_round.is_defined() && self.verified_votes().is_locked(lock_round, hash, &self.validators);
        let origin = if locked { BlockOrigin::Locked } else { BlockOrigin::First };
        match (self.chain.check(&block, origin).await?, origin) {
            (BlockValidity::Valid, _) => {
                self.store_candidate(chain_round(round), block).await?;
                Ok(Some(self.valid_value(round, lock_round, hash)))
            }
            (BlockValidity::Invalid, BlockOrigin::Locked | BlockOrigin::Synced) => Ok(None),
            (BlockValidity::Invalid | BlockValidity::NotYet, _) => {
                self.candidates.park(streamed);
                Ok(None)
            }
        }
    }

    /// Returns the streamed block if its header is for this height and signed by the round's proposer.
    fn signed_block(&self, streamed: &StreamedBlock) -> Option<(Block, HeaderHash)> {
        let head = &streamed.head;
        let header = Header::from_bytes(&head.header).ok().filter(|header| self.matches_current_height(header))?;
        let hash = header.hash();
        let proposer = self.validators.proposer(head.height, head.round).key();
        let signed = head.height == self.height && self.verifier.verify_head(head, hash, proposer);
        signed.then(|| (Block { header, body: streamed.body.clone() }, HeaderHash(hash)))
    }

    fn matches_current_height(&self, header: &Header) -> bool {
        header.height() == self.height.into()
            && *header.chain_id() == self.chain.chain_id()
            && header.set_hash() == self.validators.set().hash()
    }

    async fn store_candidate(&mut self, round: Round, block: Block) -> Result<(), Error> {
        // A follower does not vote, so it does not need to persist the block for crash recovery.
        if self.is_voting() {
            self.chain.keep(self.height.into(), round, &block).await?;
        }
        self.candidates.add(round, block);
        Ok(())
    }

    async fn decided(&mut self, certificate: &CommitCertificate<LedgerContext>) -> Result<(), Error> {
        let block = self.candidates.take(certificate.value_id).ok_or(Error::MissingBlock)?;
        let certified = core_certificate(certificate, &block.header, &self.validators).map_err(Error::Certificate)?;
        self.check_own_precommit(certificate)?;
        self.update_absences(certificate);
        let next = self.chain.decided(block, certified).await?;
        self.begin(next).await
    }

    fn update_absences(&mut self, certificate: &CommitCertificate<LedgerContext>) {
        let witness = self.verified_votes.lock().unwrap_or_else(PoisonError::into_inner);
        let own = self.signer.as_ref().map(GuardedSigner::public_key);
        // A certificate holds only enough signatures for a quorum, so it rarely includes the slowest validator. Count
        // prevotes too, so that a slow validator is not treated as absent.
        self.absences.decided(&self.validators, (certificate.height, certificate.round), |key| {
            own == Some(*key)
                || witness.has_prevoted(certificate.round, certificate.value_id, key)
                || certificate.commit_signatures.iter().any(|entry| entry.address.0 == *key)
        });
    }

    /// If the certificate contains a precommit from this node's key, checks that this node really signed it.
    fn check_own_precommit(&self, certificate: &CommitCertificate<LedgerContext>) -> Result<(), Error> {
        let Some(signer) = &self.signer else { return Ok(()) };
        let key = signer.public_key();
        if certificate.commit_signatures.iter().all(|entry| entry.address.0 != key) {
            return Ok(());
        }
        let (round, header_hash) = (certificate.round.as_u32().unwrap_or(0), certificate.value_id.0);
        let vote = SignedVote { round, kind: VoteKind::Precommit, lock_round: -1, header_hash };
        Ok(signer.check_own_precommit(&SigningRequest { height: certificate.height.into(), vote })?)
    }

    /// Starts the next height when it is due. Followers and nodes that are catching up start it immediately.
    fn start_next(&mut self, reply: Reply<EngineNext<LedgerContext>>) {
        let next = EngineNext::Start(self.height, self.params());
        if std::mem::take(&mut self.synced) || !self.is_voting() {
            return send_reply(reply, next);
        }
        let (chain, tips, verifier) = (Arc::clone(&self.chain), Arc::clone(&self.tips), self.verifier.clone());
        let (height, validators, events) = (self.height, self.validators.clone(), self.events.subscribe());
        // Replacing the `JoinSet` aborts its tasks. That is safe, because the previous height's task has already
        // finished.
        self.pacer_task = JoinSet::new();
        self.pacer_task.spawn(async move {
            HeightPacer { chain, tips, verifier }.wait(height, &validators, events).await;
            send_reply(reply, next);
        });
    }

    async fn on_synced_value(
        &mut self,
        height: BlockHeight,
        round: EngineRound,
        proposer: ValidatorAddress,
        bytes: &[u8],
    ) -> Result<SyncedValueOutcome<LedgerContext>, Error> {
        if height != self.height {
            return Ok(SyncedValueOutcome::LocalTransientError);
        }
        let Ok(block) = decode::<Block>(bytes) else { return Ok(SyncedValueOutcome::PeerFault) };
        let hash = HeaderHash(block.header.hash());
        let validity = if !self.matches_current_height(&block.header) {
            BlockValidity::Invalid
        } else if self.candidates.get(hash).is_some() {
            BlockValidity::Valid
        } else {
            self.chain.check(&block, BlockOrigin::Synced).await?
        };
        match validity {
            BlockValidity::Invalid => Ok(SyncedValueOutcome::PeerFault),
            BlockValidity::NotYet => Ok(SyncedValueOutcome::LocalTransientError),
            BlockValidity::Valid => {
                self.store_candidate(chain_round(round), block).await?;
                self.synced = true;
                let value = ProposedValue { proposer, ..self.valid_value(round, EngineRound::Nil, hash) };
                Ok(SyncedValueOutcome::Verdict(value))
            }
        }
    }

    async fn decided_range(
        &self,
        from: BlockHeight,
        to: BlockHeight,
    ) -> Result<Vec<RawDecidedValue<LedgerContext>>, Error> {
        let to = BlockHeight(to.0.min(from.0.saturating_add(MAX_SYNC_BLOCKS as u64 - 1)));
        let blocks = self.chain.decided_range(from.into(), to.into()).await?;
        let mut remaining_bytes = self.max_body_bytes;
        let fitting = blocks.iter().enumerate().take_while(|(place, decided)| {
            let fits = *place == 0 || decided.block.body.len() <= remaining_bytes;
            remaining_bytes = remaining_bytes.saturating_sub(decided.block.body.len());
            fits
        });
        let raw = |(_, decided): (usize, &crate::chain::DecidedBlock)| {
            RawDecidedValue::new(encode(&decided.block), engine_certificate(decided))
        };
        Ok(fitting.map(raw).collect())
    }

    async fn report_equivocations(&self, evidence: &MisbehaviorEvidence<LedgerContext>) {
        let proposers = evidence.proposals.iter().map(|(address, _)| address.0);
        let voters = evidence.votes.iter().map(|(address, _)| address.0);
        for key in proposers.chain(voters).collect::<BTreeSet<_>>() {
            tracing::error!(validator = %ValidatorAddress(key), "signed two different votes of one kind for one round");
            self.chain.equivocated(key).await;
        }
    }

    fn valid_value(
        &self,
        round: EngineRound,
        valid_round: EngineRound,
        value: HeaderHash,
    ) -> ProposedValue<LedgerContext> {
        let proposer = ValidatorAddress(*self.validators.proposer(self.height, round).key());
        ProposedValue { height: self.height, round, valid_round, proposer, value, validity: Validity::Valid }
    }

    fn is_voting(&self) -> bool {
        self.signer.as_ref().is_some_and(|signer| self.validators.contains(&signer.public_key()))
    }

    fn params(&self) -> HeightParams<LedgerContext> {
        HeightParams::new(self.validators.clone(), self.absences.timeouts(&self.validators, self.height), None)
    }

    fn verified_votes(&self) -> MutexGuard<'_, VerifiedVotes> {
        self.verified_votes.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Sends a reply, ignoring the error if the engine is no longer waiting for it.
fn send_reply<T>(reply: Reply<T>, answer: T) {
    let _ = reply.send(answer);
}

fn chain_round(round: EngineRound) -> Round {
    Round(round.as_u32().unwrap_or(0))
}

#[cfg(test)]
mod tests;
