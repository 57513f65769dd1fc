//! Tests that send engine requests to the application, backed by an in-memory chain.

use super::*;
use crate::memory::{InMemoryChain, key, now, set};
use crate::{chain::StoredProposal, engine::context::Vote, pace::ClaimedPeerHeight};
use arc_malachitebft_app::types::core::{NilOrVal, VoteType};
use arc_malachitebft_signing::Verifier;
use ed25519_dalek::{Signer, SigningKey};
use medproof_core::{certificate::vote_message, header::UnixMillis, keys::PublicKey};
use tokio::sync::oneshot;

const ROUND_0: EngineRound = EngineRound::ZERO;
const ROUND_1: EngineRound = EngineRound::Some(1);

struct Fixture {
    app: ConsensusApp<InMemoryChain>,
    chain: Arc<InMemoryChain>,
    /// The validator keys, in the same order as the validator set.
    keys: Vec<SigningKey>,
    _network: mpsc::Receiver<NetworkMsg<LedgerContext>>,
}

fn public(key: &SigningKey) -> PublicKey {
    PublicKey(key.verifying_key().to_bytes())
}

/// Builds a follower at height 1 of a chain with four validators.
async fn fixture() -> Fixture {
    let chain = InMemoryChain::new(vec![(1, set([1, 2, 3, 4]))]);
    let mut keys: Vec<_> = (1..=4).map(key).collect();
    keys.sort_by_key(public);
    let (network, _network) = mpsc::channel(64);
    let witness = Arc::new(Mutex::new(VerifiedVotes::default()));
    let next = chain.next().await.expect("a next height");
    let mut app = ConsensusApp {
        chain: Arc::clone(&chain),
        verifier: StrictVerifier::new(chain.chain_id(), Arc::clone(&witness)),
        verified_votes: witness,
        signer: None,
        absences: AbsentValidatorTracker::default(),
        max_body_bytes: 1 << 20,
        network,
        events: TxEvent::new(),
        tips: Arc::new(ClaimedPeerHeight::new(Duration::from_secs(10))),
        height: next.height.into(),
        validators: next.set.clone().into(),
        candidates: CandidateBlocks::default(),
        streams: StreamAssembler::new(1 << 20),
        gossip_limiter: GossipRateLimiter::new(),
        synced: false,
        pacer_task: tokio::task::JoinSet::new(),
    };
    app.begin(next).await.expect("begins");
    Fixture { app, chain, keys, _network }
}

impl Fixture {
    fn block(&self, time: UnixMillis) -> Block {
        self.chain.block(self.app.height.into(), Bytes::from_static(b"body"), time)
    }

    fn sign(&self, key: &SigningKey, kind: VoteKind, round: EngineRound, lock: i32, block: &Block) -> VoteSignature {
        let (height, round) = (self.app.height.into(), round.as_u32().expect("a round"));
        let message = vote_message(kind, &self.chain.chain_id(), height, round, lock, &block.header.hash());
        VoteSignature(key.sign(&message).to_bytes())
    }

    /// Streams `block`, signed by the proposer of `round`, and returns the application's reply to the engine.
    async fn stream(&mut self, block: &Block, round: EngineRound, lock_round: EngineRound) -> ProposalReply {
        let proposer = *self.app.validators.proposer(self.app.height, round).key();
        let key = self.keys.iter().find(|key| public(key) == proposer).expect("in the set").clone();
        self.stream_by(&key, block, round, lock_round).await
    }

    async fn stream_by(
        &mut self,
        key: &SigningKey,
        block: &Block,
        round: EngineRound,
        lock_round: EngineRound,
    ) -> ProposalReply {
        let lock = crate::engine::context::signed_round(lock_round);
        let signature = self.sign(key, VoteKind::Proposal, round, lock, block);
        let header = Bytes::copy_from_slice(block.header.raw());
        let head = SignedProposalHeader { height: self.app.height, round, lock_round, header, signature };
        let mut answer = None;
        for message in streams::split_block(&streams::new_stream_id(), head, &block.body) {
            let (reply, answered) = oneshot::channel();
            let request = AppMsg::ReceivedProposalPart { from: peer(), published_by: None, part: message, reply };
            self.app.handle(request).await.expect("answers");
            answer = answered.await.expect("an answer");
        }
        answer
    }

    /// Passes a prevote from each of the first `count` validators through the verifier.
    async fn prevote(&mut self, count: usize, round: EngineRound, block: &Block) {
        for key in &self.keys[..count] {
            let value = NilOrVal::Val(HeaderHash(block.header.hash()));
            let (kind, height, address) = (VoteType::Prevote, self.app.height, ValidatorAddress(public(key)));
            let signature = self.sign(key, VoteKind::Prevote, round, -1, block);
            let vote = Vote { kind, height, round, value, address };
            let result = self.app.verifier.verify_signed_vote(&vote, &signature, &address.0).await;
            assert!(result.expect("verifies").is_valid());
        }
    }

    async fn started(&mut self, round: EngineRound) -> Vec<ProposedValue<LedgerContext>> {
        self.app.on_round_started(self.app.height, round).await.expect("starts")
    }

    fn origins(&self) -> Vec<BlockOrigin> {
        self.chain.checks.lock().unwrap().drain(..).map(|(_, origin)| origin).collect()
    }
}

type ProposalReply = Option<ProposedValue<LedgerContext>>;

fn peer() -> PeerId {
    PeerId::from_bytes(&[&[0, 36, 8, 1, 18, 32], &[5; 32][..]].concat()).expect("an id")
}

fn long_ago() -> UnixMillis {
    UnixMillis(now().0 - 30_000)
}

#[tokio::test]
async fn a_lock_older_than_the_time_bound_is_voted_for() {
    let mut case = fixture().await;
    let block = case.block(long_ago());
    assert_eq!(case.stream(&block, ROUND_0, EngineRound::Nil).await, None, "too old when it first comes");
    assert_eq!(case.origins(), [BlockOrigin::First]);
    case.prevote(3, ROUND_0, &block).await;
    let answer = case.stream(&block, ROUND_1, ROUND_0).await.expect("voted for");
    assert_eq!((answer.round, answer.valid_round, answer.validity), (ROUND_1, ROUND_0, Validity::Valid));
    assert_eq!(case.origins(), [BlockOrigin::Locked]);
}

#[tokio::test]
async fn claimed_lock_without_prevote_quorum_does_not_skip_the_time_check() {
    let mut case = fixture().await;
    let block = case.block(long_ago());
    case.prevote(2, ROUND_0, &block).await;
    assert_eq!(case.stream(&block, ROUND_1, ROUND_0).await, None);
    assert_eq!(case.origins(), [BlockOrigin::First]);
    // The third prevote arrives late, so the block is validated again and voted for in the next round.
    case.prevote(3, ROUND_0, &block).await;
    let values = case.started(EngineRound::new(2)).await;
    assert_eq!(values.iter().map(|value| value.value.0).collect::<Vec<_>>(), [block.header.hash()]);
    assert_eq!(case.origins(), [BlockOrigin::Locked]);
}

#[tokio::test]
async fn an_altered_body_does_not_taint_the_header() {
    let mut case = fixture().await;
    let block = case.block(now());
    let altered = Block { body: Bytes::from_static(b"another"), ..block.clone() };
    assert_eq!(case.stream(&altered, ROUND_0, EngineRound::Nil).await, None);
    let answer = case.stream(&block, ROUND_0, EngineRound::Nil).await.expect("the proposer's own");
    assert_eq!(answer.validity, Validity::Valid);
    assert_eq!(case.app.candidates.get(HeaderHash(block.header.hash())), Some(&block));
}

#[tokio::test]
async fn ignores_blocks_not_signed_by_the_proposer() {
    let mut case = fixture().await;
    let block = case.block(now());
    let proposer = *case.app.validators.proposer(case.app.height, ROUND_0).key();
    let strangers: Vec<_> = case.keys.iter().filter(|key| public(key) != proposer).cloned().chain([key(9)]).collect();
    for stranger in strangers {
        assert_eq!(case.stream_by(&stranger, &block, ROUND_0, EngineRound::Nil).await, None);
    }
    assert_eq!(case.origins(), [], "no block is executed for a stranger");
    assert!(case.stream(&block, ROUND_0, EngineRound::Nil).await.is_some());
}

#[tokio::test]
async fn limits_validations_per_round() {
    let mut case = fixture().await;
    for second in 0..40 {
        let block = case.block(UnixMillis(long_ago().0 + second));
        assert_eq!(case.stream(&block, ROUND_0, EngineRound::Nil).await, None);
    }
    assert!(case.origins().len() <= 8);
    assert!(case.app.candidates.take_parked().len() <= 8);
}

#[tokio::test]
async fn stored_block_is_offered_after_restart_without_a_time_check() {
    let mut case = fixture().await;
    let block = case.block(long_ago());
    case.chain.keep(case.app.height.into(), Round(0), &block).await.expect("keeps");
    case.app.begin(case.chain.next().await.expect("next")).await.expect("begins");
    let values = case.started(ROUND_0).await;
    assert_eq!(values.iter().map(|value| value.value.0).collect::<Vec<_>>(), [block.header.hash()]);
    assert_eq!(case.origins(), []);
}

#[tokio::test]
async fn synced_block_skips_the_time_check() {
    let mut case = fixture().await;
    let block = case.block(long_ago());
    let proposer = ValidatorAddress(*case.app.validators.proposer(case.app.height, ROUND_0).key());
    let bytes = encode(&block);
    let outcome = case.app.on_synced_value(case.app.height, ROUND_0, proposer, &bytes).await.expect("answers");
    assert!(matches!(outcome, SyncedValueOutcome::Verdict(value) if value.validity.is_valid()));
    assert_eq!(case.origins(), [BlockOrigin::Synced]);
    let altered = encode(&Block { body: Bytes::from_static(b"another"), ..case.block(now()) });
    for bytes in [&altered[..], b"no block"] {
        let outcome = case.app.on_synced_value(case.app.height, ROUND_0, proposer, bytes).await.expect("answers");
        assert!(matches!(outcome, SyncedValueOutcome::PeerFault));
    }
}

#[tokio::test]
async fn block_for_the_next_height_is_buffered() {
    let mut case = fixture().await;
    let first = case.block(now());
    case.app.height = BlockHeight(2);
    let next = case.block(now());
    case.app.height = BlockHeight(1);
    // Build a proposal for height 2, as sent by a node that has already decided height 1.
    let set = case.app.validators.clone();
    let proposer = *set.proposer(BlockHeight(2), ROUND_0).key();
    let key = case.keys.iter().find(|key| public(key) == proposer).expect("in the set").clone();
    case.app.height = BlockHeight(2);
    let signature = case.sign(&key, VoteKind::Proposal, ROUND_0, -1, &next);
    case.app.height = BlockHeight(1);
    let header = Bytes::copy_from_slice(next.header.raw());
    let head = SignedProposalHeader {
        height: BlockHeight(2),
        round: ROUND_0,
        lock_round: EngineRound::Nil,
        header,
        signature,
    };
    for message in streams::split_block(&streams::new_stream_id(), head, &next.body) {
        assert_eq!(case.app.on_proposal_part(peer(), peer(), message).await.expect("answers"), None);
    }
    assert_eq!(case.origins(), [], "what it builds on is not decided");
    let parent = case.stream(&first, ROUND_0, EngineRound::Nil).await;
    assert!(parent.is_some());
    case.app
        .begin(NextHeightInfo { height: medproof_core::header::Height(2), set: set.set().clone() })
        .await
        .expect("begins");
    case.origins();
    case.started(ROUND_0).await;
    assert_eq!(case.origins(), [BlockOrigin::First]);
}

#[tokio::test]
async fn block_proposed_in_several_rounds_is_found_in_each_after_restart() {
    let case = fixture().await;
    let block = case.block(now());
    let rounds = [Round(1), Round(3)];
    let (mut added, mut restarted) = (CandidateBlocks::default(), CandidateBlocks::default());
    rounds.iter().for_each(|round| added.add(*round, block.clone()));
    restarted.begin(
        case.app.height,
        rounds.iter().map(|round| StoredProposal { round: *round, block: block.clone() }).collect(),
    );
    for candidates in [added, restarted] {
        // The block must be remembered for both rounds. Otherwise the node could propose a second, different block in
        // one of them. That conflict would halt the node permanently.
        assert_eq!(rounds.map(|round| candidates.of_round(round)), [Some(&block); 2]);
        assert_eq!(candidates.of_round(Round(2)), None);
        assert_eq!(candidates.proposed().count(), 2);
    }
}
