//! Signing and verification for the engine, using the core crate's message format and strict Ed25519 verification. The
//! signing state prevents conflicting signatures.

use super::context::{
    HeaderHash, LedgerContext, Proposal, SignedProposalHeader, ValidatorAddress, Vote, VoteSignature, signed_round,
};
use crate::{
    chain::Chain,
    signing::{SignedVote, SigningError, SigningRequest, SigningState},
    witness::VerifiedVotes,
};
use arc_malachitebft_app::types::core::{NilOrVal, SignedMessage, ValidatorProof, VoteExtensionScope};
use arc_malachitebft_signing::{Error, Signer, VerificationResult, Verifier};
use async_trait::async_trait;
use ed25519_dalek::{Signer as _, SigningKey};
use medproof_core::{
    certificate::{VoteKind, vote_message},
    hash::Digest,
    keys::{PublicKey, Signature},
};
use std::{
    fs::File,
    path::PathBuf,
    sync::{Arc, Mutex, OnceLock, PoisonError, Weak},
};

/// A signer that checks each vote against the signing state before it uses the validator key. All clones share one key
/// and state.
#[derive(Clone)]
pub(crate) struct GuardedSigner(Arc<SignerInner>);

struct SignerInner {
    chain_id: Digest,
    key: SigningKey,
    state: Mutex<SigningState>,
    /// The engine's write-ahead log.
    log: PathBuf,
    /// The chain that must agree to each signature, and the signing folder.
    chain: OnceLock<(Weak<dyn Chain>, PathBuf)>,
    /// The last signing error, reported when consensus stops.
    failure: Mutex<Option<SigningError>>,
}

impl std::fmt::Debug for GuardedSigner {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Guarded({})", ValidatorAddress(self.public_key()))
    }
}

impl GuardedSigner {
    pub(crate) fn new(chain_id: Digest, key: SigningKey, state: SigningState, log: PathBuf) -> Self {
        let (state, chain) = (Mutex::new(state), OnceLock::new());
        Self(Arc::new(SignerInner { chain_id, key, state, log, chain, failure: Mutex::new(None) }))
    }

    /// Makes each signature wait for [`Chain::before_signing`].
    pub(crate) fn report_to<C: Chain>(&self, chain: &Arc<C>, folder: PathBuf) {
        self.0.chain.get_or_init(|| (Arc::<C>::downgrade(chain), folder));
    }

    /// Returns the public key.
    pub(crate) fn public_key(&self) -> PublicKey {
        PublicKey(self.0.key.verifying_key().to_bytes())
    }

    /// Records a ballot on disk and signs it, unless it contradicts an earlier one.
    pub(crate) async fn sign(&self, ballot: SigningRequest) -> Result<VoteSignature, SigningError> {
        let inner = Arc::clone(&self.0);
        let signed = tokio::task::spawn_blocking(move || inner.sign_now(&ballot)).await;
        signed.unwrap_or_else(|error| Err(SigningError::Disk(std::io::Error::other(error))))
    }

    /// Checks a precommit that a certificate attributes to this key. Fails if the signing state shows that this node
    /// did not sign it.
    pub(crate) fn check_own_precommit(&self, ballot: &SigningRequest) -> Result<(), SigningError> {
        self.0.state.lock().unwrap_or_else(PoisonError::into_inner).witness(ballot)
    }

    /// Returns true if the engine or a signing task still holds a clone of this signer.
    pub(crate) fn is_shared(&self) -> bool {
        Arc::strong_count(&self.0) > 1
    }

    /// Takes the error from the engine's last failed signing request.
    pub(crate) fn take_failure(&self) -> Option<SigningError> {
        self.0.failure.lock().unwrap_or_else(PoisonError::into_inner).take()
    }

    async fn sign_for_engine(&self, ballot: SigningRequest) -> Result<VoteSignature, Error> {
        self.sign(ballot).await.map_err(|error| {
            let code = error.code();
            *self.0.failure.lock().unwrap_or_else(PoisonError::into_inner) = Some(error);
            Error::from_source(code)
        })
    }
}

impl SignerInner {
    fn sign_now(&self, ballot: &SigningRequest) -> Result<VoteSignature, SigningError> {
        // Flush the write-ahead log now, because the engine flushes it only after signing. Otherwise a power cut could
        // preserve the vote but lose the log entries that led to it. After every restart, the engine would then request
        // a conflicting vote, which the signing state would reject.
        File::open(&self.log).and_then(|log| log.sync_data()).map_err(SigningError::Disk)?;
        self.state.lock().unwrap_or_else(PoisonError::into_inner).record(ballot)?;
        if let Some((chain, folder)) = self.chain.get() {
            let agreed =
                chain.upgrade().map_or(Err("the chain is closed".into()), |chain| chain.before_signing(folder));
            agreed.map_err(|cause| SigningError::Disk(std::io::Error::other(cause)))?;
        }
        Ok(VoteSignature(self.key.sign(&ballot.message(&self.chain_id)).to_bytes()))
    }
}

impl SigningRequest {
    /// Returns the bytes to sign, in the core crate's format.
    fn message(&self, chain_id: &Digest) -> Vec<u8> {
        let SignedVote { round, kind, lock_round, header_hash } = &self.vote;
        vote_message(*kind, chain_id, self.height, *round, *lock_round, header_hash)
    }
}

impl From<&Vote> for SigningRequest {
    fn from(vote: &Vote) -> Self {
        let (round, kind, header_hash) = (vote.round.as_u32().unwrap_or(0), vote.vote_kind(), vote.header_hash());
        Self { height: vote.height.into(), vote: SignedVote { round, kind, lock_round: -1, header_hash } }
    }
}

impl From<&Proposal> for SigningRequest {
    fn from(proposal: &Proposal) -> Self {
        let round = proposal.round.as_u32().unwrap_or(0);
        let lock_round = signed_round(proposal.lock_round);
        let vote = SignedVote { round, kind: VoteKind::Proposal, lock_round, header_hash: proposal.value.0 };
        Self { height: proposal.height.into(), vote }
    }
}

/// A verifier that uses strict Ed25519 verification, and records the prevotes and proposals that it has verified.
#[derive(Clone, Debug)]
pub(crate) struct StrictVerifier {
    chain_id: Digest,
    pub(crate) verified_votes: Arc<Mutex<VerifiedVotes>>,
}

impl StrictVerifier {
    pub(crate) fn new(chain_id: Digest, witness: Arc<Mutex<VerifiedVotes>>) -> Self {
        Self { chain_id, verified_votes: witness }
    }

    /// Returns true if the head of a streamed block is signed by `proposer`.
    pub(crate) fn verify_head(&self, head: &SignedProposalHeader, header_hash: Digest, proposer: &PublicKey) -> bool {
        let address = ValidatorAddress(*proposer);
        let (height, round, lock_round) = (head.height, head.round, head.lock_round);
        let proposal = Proposal { height, round, value: HeaderHash(header_hash), lock_round, address };
        self.verify(&SigningRequest::from(&proposal), head.signature, proposer)
    }

    fn verify(&self, ballot: &SigningRequest, signature: VoteSignature, key: &PublicKey) -> bool {
        key.verify(&ballot.message(&self.chain_id), &Signature::from(signature))
    }

    fn remember(&self, remember: impl FnOnce(&mut VerifiedVotes)) {
        remember(&mut self.verified_votes.lock().unwrap_or_else(PoisonError::into_inner));
    }
}

#[async_trait]
impl Verifier<LedgerContext> for StrictVerifier {
    async fn verify_signed_vote(
        &self,
        vote: &Vote,
        signature: &VoteSignature,
        key: &PublicKey,
    ) -> Result<VerificationResult, Error> {
        let valid = self.verify(&SigningRequest::from(vote), *signature, key);
        if let (true, NilOrVal::Val(hash), VoteKind::Prevote) = (valid, &vote.value, vote.vote_kind()) {
            self.remember(|witness| witness.record_prevote(vote.height, vote.round, *hash, *key));
        }
        Ok(VerificationResult::from_bool(valid))
    }

    async fn verify_signed_proposal(
        &self,
        proposal: &Proposal,
        signature: &VoteSignature,
        key: &PublicKey,
    ) -> Result<VerificationResult, Error> {
        let valid = self.verify(&SigningRequest::from(proposal), *signature, key);
        if valid {
            self.remember(|witness| witness.record_proposal(proposal, *signature));
        }
        Ok(VerificationResult::from_bool(valid))
    }

    async fn verify_signed_vote_extension(
        &self,
        _scope: &VoteExtensionScope<LedgerContext>,
        _extension: &(),
        _signature: &VoteSignature,
        _key: &PublicKey,
    ) -> Result<VerificationResult, Error> {
        Ok(VerificationResult::Invalid)
    }

    async fn verify_validator_proof(&self, proof: &ValidatorProof<LedgerContext>) -> Result<VerificationResult, Error> {
        let key = proof.decoded_public_key().map_err(Error::from_source)?;
        Ok(VerificationResult::from_bool(key.verify(&proof.preimage(), &Signature::from(proof.signature))))
    }
}

#[async_trait]
impl Signer<LedgerContext> for GuardedSigner {
    async fn sign_vote(&self, vote: Vote) -> Result<SignedMessage<LedgerContext, Vote>, Error> {
        let signature = self.sign_for_engine(SigningRequest::from(&vote)).await?;
        Ok(SignedMessage::new(vote, signature))
    }

    async fn sign_proposal(&self, proposal: Proposal) -> Result<SignedMessage<LedgerContext, Proposal>, Error> {
        let signature = self.sign_for_engine(SigningRequest::from(&proposal)).await?;
        Ok(SignedMessage::new(proposal, signature))
    }

    async fn sign_vote_extension(
        &self,
        _scope: VoteExtensionScope<LedgerContext>,
        _extension: (),
    ) -> Result<SignedMessage<LedgerContext, ()>, Error> {
        Err(Error::from_source("this chain has no vote extensions"))
    }

    /// Signs a proof that binds the node's peer ID to its validator key. The message starts with "PoV", so it cannot be
    /// mistaken for one of the core crate's signed messages. Those start with the length of a domain tag, and "P" would
    /// mean a tag of 80 bytes.
    async fn sign_validator_proof(
        &self,
        key: Vec<u8>,
        peer_id: Vec<u8>,
    ) -> Result<ValidatorProof<LedgerContext>, Error> {
        let message = ValidatorProof::<LedgerContext>::signing_bytes(&key, &peer_id);
        let signature = VoteSignature(self.0.key.sign(&message).to_bytes());
        Ok(ValidatorProof::new(key, peer_id, signature))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::context::BlockHeight;
    use arc_malachitebft_app::types::core::{Round, VoteType};
    use medproof_core::header::Height;

    const CHAIN: Digest = Digest([3; 32]);

    fn guarded(folder: &tempfile::TempDir) -> (GuardedSigner, PublicKey) {
        let key = SigningKey::from_bytes(&[1; 32]);
        let public = PublicKey(key.verifying_key().to_bytes());
        let state = SigningState::create(&folder.path().join("s"), &CHAIN, &public).unwrap();
        File::create(folder.path().join("log")).unwrap();
        (GuardedSigner::new(CHAIN, key, state, folder.path().join("log")), public)
    }

    #[tokio::test]
    async fn no_vote_is_recorded_before_the_log_is_synced() {
        let folder = tempfile::tempdir().unwrap();
        let ((guarded, public), log) = (guarded(&folder), folder.path().join("log"));
        // Make syncing the log fail by pointing it at `/dev/null`, which can be opened but not synced.
        std::fs::remove_file(&log).unwrap();
        std::os::unix::fs::symlink("/dev/null", &log).unwrap();
        let (height, round, address) = (BlockHeight(7), Round::ZERO, ValidatorAddress(public));
        assert!(
            guarded
                .sign_vote(Vote { kind: VoteType::Prevote, height, round, value: NilOrVal::Nil, address })
                .await
                .is_err()
        );
        assert_eq!(guarded.0.state.lock().unwrap().height(), Height(0));
    }

    #[tokio::test]
    async fn signs_cores_vote_message() {
        let folder = tempfile::tempdir().unwrap();
        let (guarded, public) = guarded(&folder);
        let (height, round, address) = (BlockHeight(7), Round::new(2), ValidatorAddress(public));
        let hash = HeaderHash(Digest([5; 32]));
        let proposal = Proposal { height, round, value: hash, lock_round: Round::new(1), address };
        let signed = guarded.sign_proposal(proposal).await.unwrap();
        let message = |kind, lock, hash| vote_message(kind, &CHAIN, Height(7), 2, lock, &hash);
        let verify = |message: &[u8], signature| public.verify(message, &Signature::from(signature));
        assert!(verify(&message(VoteKind::Proposal, 1, hash.0), signed.signature));
        for (kind, value, expected) in [
            (VoteType::Prevote, NilOrVal::Val(hash), message(VoteKind::Prevote, -1, hash.0)),
            (VoteType::Precommit, NilOrVal::Nil, message(VoteKind::Precommit, -1, Digest::ZERO)),
        ] {
            let signed = guarded.sign_vote(Vote { kind, height, round, value, address }).await.unwrap();
            assert!(verify(&expected, signed.signature));
        }
    }

    #[tokio::test]
    async fn rejects_a_conflicting_vote_and_records_the_error() {
        let folder = tempfile::tempdir().unwrap();
        let (guarded, public) = guarded(&folder);
        let vote = |value| Vote {
            kind: VoteType::Precommit,
            height: BlockHeight(7),
            round: Round::new(0),
            value,
            address: ValidatorAddress(public),
        };
        guarded.sign_vote(vote(NilOrVal::Nil)).await.unwrap();
        assert!(guarded.take_failure().is_none());
        assert!(guarded.sign_vote(vote(NilOrVal::Val(HeaderHash(Digest([5; 32]))))).await.is_err());
        assert!(matches!(guarded.take_failure(), Some(SigningError::Contradiction)));
        guarded.sign_vote(vote(NilOrVal::Nil)).await.expect("the same again");
    }

    #[tokio::test]
    async fn validator_proof_is_domain_separated() {
        let folder = tempfile::tempdir().unwrap();
        let (guarded, public) = guarded(&folder);
        let proof = guarded.sign_validator_proof(public.0.to_vec(), vec![9; 38]).await.unwrap();
        let verifier = StrictVerifier::new(CHAIN, Arc::default());
        assert!(verifier.verify_validator_proof(&proof).await.unwrap().is_valid());
        // The core crate's signed messages start with the length of a domain tag. This message's first byte is larger
        // than any such length, so the two cannot be confused.
        let length = proof.preimage()[0];
        assert!(medproof_core::hash::DomainTag::Vote.prefix().len() < usize::from(length));
        let other = ValidatorProof::<LedgerContext>::new(proof.public_key, vec![8; 38], proof.signature);
        assert!(!verifier.verify_validator_proof(&other).await.unwrap().is_valid());
    }
}
