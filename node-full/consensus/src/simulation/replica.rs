//! One simulated validator. It drives the engine's state machine in the same way as the engine's real consensus actor.

use crate::{
    Chain, Error,
    absences::HeightTimeouts,
    app::{ConsensusApp, SharedState},
    candidates::HEIGHTS_AHEAD,
    engine::{
        context::{BlockHeight, LedgerContext, StreamPart, ValidatorAddress, Vote},
        crypto::StrictVerifier,
    },
    memory::{InMemoryChain, TestNode, set},
    pace::ClaimedPeerHeight,
    role::{choose_role, wal_path},
    start::chain_status,
};
use arc_malachitebft_app::{
    consensus::{
        self as engine, ConsensusMsg, Effect, Input, LivenessMsg, Params, Resume, SignedConsensusMsg, State,
        r#gen::{CoResult, Gen},
    },
    engine::host::{HeightParams, Next, SyncedValueOutcome},
    events::TxEvent,
    metrics::Metrics,
    streaming::StreamMessage,
    types::{
        PeerId,
        core::{Timeout, Timeouts as _, ValueOrigin, ValuePayload, ValueResponse},
    },
};
use arc_malachitebft_app_channel::{AppMsg, NetworkMsg, Reply};
use arc_malachitebft_signing::{Signer, Verifier, VerifierExt};
use medproof_core::header::UnixMillis;
use std::{collections::VecDeque, mem::take, sync::Arc, time::Duration};
use tokio::sync::{mpsc, oneshot};

#[derive(Clone)]
pub(super) enum Message {
    Input(Box<Input<LedgerContext>>),
    Part(StreamMessage<StreamPart>),
}

pub(super) struct Replica {
    node: TestNode,
    is_twin: bool,
    /// The write-ahead log. Only its first `flushed` entries survive a crash.
    log: Vec<(BlockHeight, Input<LedgerContext>)>,
    flushed: usize,
    /// Number of engine effects that the replica performs before it crashes.
    effects_until_crash: Option<u64>,
    signed: Vec<Vote>,
    sent: Vec<Message>,
    running: Option<(State<LedgerContext>, VolatileState)>,
}

/// The state that is lost in a crash, apart from the state machine.
struct VolatileState {
    app: ConsensusApp<InMemoryChain>,
    parts: mpsc::Receiver<NetworkMsg<LedgerContext>>,
    inbox: VecDeque<Input<LedgerContext>>,
    timeouts: HeightTimeouts,
    timers: Vec<(u64, Timeout)>,
    now_ms: u64,
    is_replaying: bool,
}

/// A marker that the replica's process has crashed.
struct CrashMarker;

impl Replica {
    pub(super) fn new(index: u64, key: u8, is_twin: bool) -> Self {
        // Use a RAM disk if possible, because syncing to a real disk would dominate the run time.
        let folder = tempfile::tempdir_in("/dev/shm").or_else(|_| tempfile::tempdir()).unwrap();
        let node = TestNode::in_folder(key, InMemoryChain::new(vec![(1, set(1..=4))]), folder);
        // Offset the proposal counter, so that twins (two replicas with the same key) propose different blocks.
        node.chain.time.set(UnixMillis(1)).unwrap();
        node.chain.proposed.store(1_000 * index as usize, std::sync::atomic::Ordering::SeqCst);
        crate::create_private_folder(&node.config.folder).unwrap();
        std::fs::write(wal_path(&node.config, true), "").unwrap();
        Self {
            node,
            is_twin,
            log: Vec::new(),
            flushed: 0,
            effects_until_crash: None,
            signed: Vec::new(),
            sent: Vec::new(),
            running: None,
        }
    }

    pub(super) fn height(&self) -> u64 {
        self.node.chain.height()
    }

    pub(super) fn is_down(&self) -> bool {
        self.running.is_none()
    }

    pub(super) fn crash_after(&mut self, effects: u64) {
        self.effects_until_crash = Some(effects);
    }

    pub(super) fn take_output(&mut self) -> (Vec<Vote>, Vec<Message>) {
        (take(&mut self.signed), take(&mut self.sent))
    }

    pub(super) async fn start(&mut self, now_ms: u64) {
        let TestNode { config, chain, .. } = &self.node;
        if self.is_twin {
            // A twin models a validator that signs conflicting votes. Erase its signing state and log on every start,
            // so that it forgets its earlier votes and the blocks it was locked on.
            let validator = config.validator.as_ref().unwrap();
            let _ = [config.folder.join("signing.state"), validator.used_marker.clone()].map(std::fs::remove_file);
            crate::enrol(&config.folder, validator, &chain.chain_id()).unwrap();
            self.flushed = 0;
        }
        let (role, signer) = choose_role(config, &chain_status(&**chain).await.unwrap()).unwrap();
        let address =
            ValidatorAddress(signer.as_ref().unwrap_or_else(|| panic!("{role:?} after a crash")).public_key());
        let ((network, parts), verifier) = (mpsc::channel(64), StrictVerifier::new(chain.chain_id(), Arc::default()));
        let shared = SharedState {
            signer,
            verifier,
            tips: Arc::new(ClaimedPeerHeight::new(Duration::MAX)),
            network,
            events: TxEvent::new(),
        };
        let app = ConsensusApp::new(Arc::clone(chain), config, shared).await.unwrap();
        let params = Params {
            address,
            threshold_params: Default::default(),
            value_payload: ValuePayload::ProposalAndParts,
            enabled: true,
        };
        let mut state = State::new(LedgerContext, app.height, app.validators.clone(), params, HEIGHTS_AHEAD, 500);
        let mut running = VolatileState {
            app,
            parts,
            inbox: VecDeque::new(),
            timeouts: HeightTimeouts::default(),
            timers: Vec::new(),
            now_ms,
            is_replaying: false,
        };
        if self.recover(&mut state, &mut running).await.is_ok() {
            self.running = Some((state, running));
        }
    }

    async fn recover(
        &mut self,
        state: &mut State<LedgerContext>,
        running: &mut VolatileState,
    ) -> Result<(), CrashMarker> {
        let (height, params) = running.request(|reply| AppMsg::ConsensusReady { reply }).await.unwrap();
        self.log.truncate(self.flushed);
        let entries: Vec<_> = self.log.iter().filter(|(at, _)| *at == height).map(|(_, input)| input.clone()).collect();
        let start = running.begin(height, params);
        self.process(state, running, start).await?;
        running.is_replaying = true;
        state.index_wal_entries(entries.iter());
        for entry in entries {
            self.process(state, running, entry).await?;
        }
        state.reset_entries_index();
        running.is_replaying = false;
        Ok(())
    }

    pub(super) async fn receive(&mut self, from: usize, message: Message, now_ms: u64) {
        let Some((_, running)) = &mut self.running else { return };
        let input = match message {
            Message::Input(input) => Some(*input),
            Message::Part(part) => {
                let value = running
                    .request(|reply| AppMsg::ReceivedProposalPart { from: peer(from), published_by: None, part, reply })
                    .await;
                value.flatten().map(|value| Input::ProposedValue(value, ValueOrigin::Consensus))
            }
        };
        running.inbox.extend(input);
        self.pass_time(now_ms).await;
    }

    pub(super) async fn pass_time(&mut self, now_ms: u64) {
        let Some((mut state, mut running)) = self.running.take() else { return };
        running.now_ms = now_ms;
        while let Some(input) = running.next() {
            if self.process(&mut state, &mut running, input).await.is_err() {
                return;
            }
        }
        self.running = Some((state, running));
    }

    pub(super) async fn blocks_after(&mut self, height: u64) -> Vec<Message> {
        let Some((_, running)) = &mut self.running else { return Vec::new() };
        let range = BlockHeight(height + 1)..=BlockHeight(height + 4);
        let values = running.request(|reply| AppMsg::GetDecidedValues { range, reply }).await.unwrap().into_iter();
        let responses = values.map(|value| ValueResponse::new(peer(0), value.value_bytes, value.certificate));
        responses.map(|response| Message::Input(Box::new(Input::SyncValueResponse(response)))).collect()
    }

    async fn process(
        &mut self,
        state: &mut State<LedgerContext>,
        running: &mut VolatileState,
        input: Input<LedgerContext>,
    ) -> Result<(), CrashMarker> {
        static METRICS: std::sync::LazyLock<Metrics> = std::sync::LazyLock::new(Metrics::new);
        let (mut machine, mut resume) = (Gen::new(|co| engine::handle(co, state, &METRICS, input)), Resume::Start);
        loop {
            let effect = match machine.resume_with(resume) {
                CoResult::Yielded(effect) => effect,
                CoResult::Complete(ended) => return ended.map_err(|error| self.failed(&error)),
            };
            self.effects_until_crash =
                self.effects_until_crash.take().map(|left| left.checked_sub(1).ok_or(CrashMarker)).transpose()?;
            resume = self.perform(running, effect).await?;
            while let Ok(NetworkMsg::PublishProposalPart(part)) = running.parts.try_recv() {
                self.sent.push(Message::Part(part));
            }
        }
    }

    /// Performs the effects that involve the key, the log or the network.
    async fn perform(
        &mut self,
        running: &mut VolatileState,
        effect: Effect<LedgerContext>,
    ) -> Result<Resume<LedgerContext>, CrashMarker> {
        // A real node flushes the write-ahead log on each of these effects, so the entries so far would survive a
        // crash.
        if matches!(
            effect,
            Effect::SignVote(..)
                | Effect::SignProposal(..)
                | Effect::StartRound(..)
                | Effect::PublishConsensusMsg(..)
                | Effect::Decide(..)
        ) {
            self.flushed = self.log.len();
        }
        let signer = running.app.signer.clone().unwrap();
        let sent = match effect {
            Effect::SignVote(vote, _) => {
                let signed = signer.sign_vote(vote).await.map_err(|error| self.failed(&error))?;
                self.signed.push(signed.message.clone());
                return Ok(Resume::SignedVote(signed));
            }
            Effect::SignProposal(proposal, _) => {
                return signer
                    .sign_proposal(proposal)
                    .await
                    .map(Resume::SignedProposal)
                    .map_err(|error| self.failed(&error));
            }
            Effect::WalAppend(height, input, _) => {
                self.log.extend((!running.is_replaying).then_some((height, input)));
                return Ok(Resume::Continue);
            }
            Effect::PublishConsensusMsg(SignedConsensusMsg::Vote(vote), _)
            | Effect::PublishLivenessMsg(LivenessMsg::Vote(vote), _)
            | Effect::RepublishVote(vote, _) => Input::Vote(vote),
            Effect::PublishConsensusMsg(SignedConsensusMsg::Proposal(proposal), _) => Input::Proposal(proposal),
            Effect::PublishLivenessMsg(LivenessMsg::PolkaCertificate(polka), _) => Input::PolkaCertificate(polka),
            Effect::PublishLivenessMsg(LivenessMsg::SkipRoundCertificate(round), _)
            | Effect::RepublishRoundCertificate(round, _) => Input::RoundCertificate(round),
            Effect::Decide(certificate, extensions, _) => {
                // A twin shares its key with another replica, and would stop if it saw that replica's signature in the
                // certificate. Remove its signer temporarily to skip that check.
                running.app.signer.take_if(|_| self.is_twin);
                running.request(|reply| AppMsg::Decided { certificate, extensions, reply }).await;
                running.app.signer = Some(signer);
                return Ok(Resume::Continue);
            }
            effect => return running.perform(effect).await.map_err(|error| self.failed(&error)),
        };
        self.sent.push(Message::Input(Box::new(sent)));
        Ok(Resume::Continue)
    }

    fn failed(&self, error: &dyn std::fmt::Debug) -> CrashMarker {
        assert!(self.is_twin, "an honest validator ends: {error:?}");
        CrashMarker
    }
}

impl VolatileState {
    fn next(&mut self) -> Option<Input<LedgerContext>> {
        self.inbox.pop_front().or_else(|| {
            let due = self.timers.iter().position(|(at, _)| *at <= self.now_ms)?;
            Some(Input::TimeoutElapsed(self.timers.remove(due).1))
        })
    }

    fn begin(&mut self, height: BlockHeight, params: HeightParams<LedgerContext>) -> Input<LedgerContext> {
        self.timeouts = params.timeouts;
        Input::StartHeight(height, params.validator_set, false, params.target_time, params.vote_extension_policy)
    }

    async fn request<T>(&mut self, request: impl FnOnce(Reply<T>) -> AppMsg<LedgerContext>) -> Option<T> {
        self.try_request(request).await.unwrap()
    }

    async fn try_request<T>(
        &mut self,
        request: impl FnOnce(Reply<T>) -> AppMsg<LedgerContext>,
    ) -> Result<Option<T>, Error> {
        let (reply, answer) = oneshot::channel();
        self.app.handle(request(reply)).await?;
        Ok(answer.await.ok())
    }

    /// Manages timers and forwards requests to the application.
    async fn perform(&mut self, effect: Effect<LedgerContext>) -> Result<Resume<LedgerContext>, Error> {
        match effect {
            Effect::CancelAllTimeouts(_) => self.timers.clear(),
            Effect::CancelTimeout(timeout, _) => self.timers.retain(|(_, other)| *other != timeout),
            Effect::ScheduleTimeout(timeout, _) => {
                self.timers.retain(|(_, other)| *other != timeout);
                self.timers.push((self.now_ms + self.timeouts.duration_for(timeout).as_millis() as u64, timeout));
            }
            Effect::StartRound(height, round, proposer, role, _) => {
                let values = self
                    .request(|reply_value| AppMsg::StartedRound { height, round, proposer, role, reply_value })
                    .await;
                self.inbox.extend(
                    values.unwrap().into_iter().map(|value| Input::ProposedValue(value, ValueOrigin::Consensus)),
                );
            }
            Effect::GetValue(height, round, ..) => {
                let value =
                    self.try_request(|reply| AppMsg::GetValue { height, round, timeout: Duration::MAX, reply }).await?;
                self.inbox.extend(value.map(Input::Propose));
            }
            Effect::RestreamProposal(height, round, valid_round, address, value_id, _) => {
                self.app.handle(AppMsg::RestreamProposal { height, round, valid_round, address, value_id }).await?;
            }
            Effect::CertVerifiedSyncValue(ValueResponse { certificate, value_bytes, .. }, proposer, _) => {
                let (height, round) = (certificate.height, certificate.round);
                let outcome = self
                    .request(|reply| AppMsg::ProcessSyncedValue { height, round, proposer, value_bytes, reply })
                    .await;
                if let Some(SyncedValueOutcome::Verdict(value)) = outcome {
                    self.inbox.push_back(Input::ProposedValue(value, ValueOrigin::Sync));
                }
            }
            Effect::CertRejectedSyncValue(..) => {}
            Effect::Finalize(certificate, extensions, evidence, _) => {
                let next = self.request(|reply| AppMsg::Finalized { certificate, extensions, evidence, reply }).await;
                let Some(Next::Start(height, params)) = next else { panic!("no next height") };
                let start = self.begin(height, params);
                self.inbox.push_back(start);
            }
            Effect::ExtendVote(..) => return Ok(Resume::VoteExtension(None)),
            effect => return Ok(verify(&self.app.verifier, effect).await),
        }
        Ok(Resume::Continue)
    }
}

async fn verify(verifier: &StrictVerifier, effect: Effect<LedgerContext>) -> Resume<LedgerContext> {
    Resume::CertificateValidity(match effect {
        Effect::VerifySignature(signed, key, _) => {
            let result = match &signed.message {
                ConsensusMsg::Vote(vote) => verifier.verify_signed_vote(vote, &signed.signature, &key).await,
                ConsensusMsg::Proposal(proposal) => {
                    verifier.verify_signed_proposal(proposal, &signed.signature, &key).await
                }
            };
            return Resume::SignatureValidity(result.unwrap().is_valid());
        }
        Effect::VerifyCommitCertificate(it, set, bounds, _) => {
            verifier.verify_commit_certificate(&LedgerContext, &it, &set, bounds).await
        }
        Effect::VerifyExtendedCommitCertificate(it, set, bounds, policy, _) => {
            verifier.verify_extended_commit_certificate(&LedgerContext, &it, &set, bounds, policy).await
        }
        Effect::VerifyPolkaCertificate(it, set, bounds, _) => {
            verifier.verify_polka_certificate(&LedgerContext, &it, &set, bounds).await
        }
        Effect::VerifyRoundCertificate(it, set, bounds, _) => {
            verifier.verify_round_certificate(&LedgerContext, &it, &set, bounds).await
        }
        effect => panic!("not simulated: {effect:?}"),
    })
}

fn peer(index: usize) -> PeerId {
    PeerId::from_bytes(&[0, 1, index as u8]).unwrap()
}
