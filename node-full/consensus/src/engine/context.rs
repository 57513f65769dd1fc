//! Implementations of the consensus engine's traits on top of the core crate's types.

use arc_malachitebft_app::types::core::{self as engine, NilOrVal, Round, VoteType};
use bytes::Bytes;
use ed25519_dalek::SigningKey;
use medproof_core::{
    certificate::VoteKind,
    encoding::DecodeError,
    hash::Digest,
    header::Height,
    keys::{PublicKey, Signature},
    validators::ValidatorSet,
};
use std::{fmt, sync::Arc};

/// The engine context, which selects the concrete types of our chain.
#[derive(Clone, Debug)]
pub(crate) struct LedgerContext;

/// A block height that implements the engine's `Height` trait.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct BlockHeight(pub(crate) u64);

/// A validator's address: its public key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct ValidatorAddress(pub(crate) PublicKey);

/// The value that validators vote on: a header's hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct HeaderHash(pub(crate) Digest);

/// A signature that implements `Ord`, as the engine requires.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct VoteSignature(pub(crate) [u8; 64]);

/// A prevote or precommit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Vote {
    pub(crate) kind: VoteType,
    pub(crate) height: BlockHeight,
    pub(crate) round: Round,
    pub(crate) value: NilOrVal<HeaderHash>,
    pub(crate) address: ValidatorAddress,
}

/// A proposal of a block, identified by its header hash.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Proposal {
    pub(crate) height: BlockHeight,
    pub(crate) round: Round,
    pub(crate) value: HeaderHash,
    pub(crate) lock_round: Round,
    pub(crate) address: ValidatorAddress,
}

/// One message of a streamed block, or a gossip message unrelated to blocks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum StreamPart {
    /// The first message, which identifies the block and its proposer.
    Head(SignedProposalHeader),
    /// A piece of the body.
    Body(Bytes),
    /// A gossip message that is not part of a block.
    Gossip(Bytes),
}

/// The head of a streamed block: the header, and the proposer's signature over the proposal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SignedProposalHeader {
    pub(crate) height: BlockHeight,
    pub(crate) round: Round,
    pub(crate) lock_round: Round,
    pub(crate) header: Bytes,
    pub(crate) signature: VoteSignature,
}

/// One validator in a validator set, with its voting power.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Validator {
    address: ValidatorAddress,
    power: u32,
}

/// A validator set that is cheap to clone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct EngineValidatorSet {
    entries: Arc<[Validator]>,
    set: Arc<ValidatorSet>,
}

impl From<Height> for BlockHeight {
    fn from(height: Height) -> Self {
        Self(height.0)
    }
}

impl From<BlockHeight> for Height {
    fn from(height: BlockHeight) -> Self {
        Self(height.0)
    }
}

impl From<ValidatorSet> for EngineValidatorSet {
    fn from(set: ValidatorSet) -> Self {
        let entry = |validator: &medproof_core::validators::Validator| Validator {
            address: ValidatorAddress(validator.key),
            power: validator.power,
        };
        Self { entries: set.validators().iter().map(entry).collect(), set: Arc::new(set) }
    }
}

impl EngineValidatorSet {
    /// Returns the underlying [`ValidatorSet`].
    pub(crate) fn set(&self) -> &ValidatorSet {
        &self.set
    }

    /// Returns true if `key` is in the set.
    pub(crate) fn contains(&self, key: &PublicKey) -> bool {
        self.index_of(key).is_some()
    }

    /// Returns the index of `key` in the set.
    pub(crate) fn index_of(&self, key: &PublicKey) -> Option<usize> {
        self.entries.binary_search_by(|entry| entry.address.0.cmp(key)).ok()
    }

    /// Returns the voting power of `key`, or 0 if it is not in the set.
    pub(crate) fn power(&self, key: &PublicKey) -> u64 {
        let entry = self.index_of(key).and_then(|index| self.entries.get(index));
        entry.map_or(0, |entry| u64::from(entry.power))
    }

    /// Returns the proposer, chosen round-robin regardless of voting power.
    #[expect(clippy::indexing_slicing, reason = "a set has at least one validator, and the index is below its length")]
    pub(crate) fn proposer(&self, height: BlockHeight, round: Round) -> &Validator {
        let slot = height.0.wrapping_add(u64::from(round.as_u32().unwrap_or(0)));
        &self.entries[(slot % self.entries.len() as u64) as usize]
    }
}

impl Validator {
    /// Returns the key that signs the validator's votes.
    pub(crate) const fn key(&self) -> &PublicKey {
        &self.address.0
    }
}

/// Converts a round to the core crate's representation, in which −1 means no round.
pub(crate) fn signed_round(round: Round) -> i32 {
    round.as_u32().and_then(|round| i32::try_from(round).ok()).unwrap_or(-1)
}

impl Vote {
    /// Returns the corresponding [`VoteKind`].
    pub(crate) fn vote_kind(&self) -> VoteKind {
        match self.kind {
            VoteType::Prevote => VoteKind::Prevote,
            VoteType::Precommit => VoteKind::Precommit,
        }
    }

    /// Returns the header hash voted for, or zeros for a nil vote.
    pub(crate) fn header_hash(&self) -> Digest {
        match &self.value {
            NilOrVal::Nil => Digest::ZERO,
            NilOrVal::Val(hash) => hash.0,
        }
    }
}

impl fmt::Display for BlockHeight {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl fmt::Display for ValidatorAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&hex::encode(self.0.0))
    }
}

impl fmt::Display for HeaderHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&hex::encode(self.0.0))
    }
}

impl engine::Height for BlockHeight {
    const ZERO: Self = Self(0);
    const INITIAL: Self = Self(1);

    fn increment_by(&self, n: u64) -> Self {
        Self(self.0.saturating_add(n))
    }

    fn decrement_by(&self, n: u64) -> Option<Self> {
        self.0.checked_sub(n).map(Self)
    }

    fn as_u64(&self) -> u64 {
        self.0
    }
}

impl engine::Address for ValidatorAddress {}

impl engine::Value for HeaderHash {
    type Id = Self;

    fn id(&self) -> Self {
        *self
    }
}

impl engine::ProposalPart<LedgerContext> for StreamPart {
    fn is_first(&self) -> bool {
        matches!(self, Self::Head(_))
    }

    fn is_last(&self) -> bool {
        false
    }
}

impl engine::Validator<LedgerContext> for Validator {
    fn address(&self) -> &ValidatorAddress {
        &self.address
    }

    fn public_key(&self) -> &PublicKey {
        &self.address.0
    }

    fn voting_power(&self) -> u64 {
        u64::from(self.power)
    }
}

impl engine::ValidatorSet<LedgerContext> for EngineValidatorSet {
    fn count(&self) -> usize {
        self.entries.len()
    }

    fn total_voting_power(&self) -> u64 {
        self.set.total_power()
    }

    fn get_by_address(&self, address: &ValidatorAddress) -> Option<&Validator> {
        self.entries.get(self.index_of(&address.0)?)
    }

    fn get_by_index(&self, index: usize) -> Option<&Validator> {
        self.entries.get(index)
    }
}

impl engine::Vote<LedgerContext> for Vote {
    fn height(&self) -> BlockHeight {
        self.height
    }

    fn round(&self) -> Round {
        self.round
    }

    fn value(&self) -> &NilOrVal<HeaderHash> {
        &self.value
    }

    fn take_value(self) -> NilOrVal<HeaderHash> {
        self.value
    }

    fn vote_type(&self) -> VoteType {
        self.kind
    }

    fn validator_address(&self) -> &ValidatorAddress {
        &self.address
    }

    fn extension(&self) -> Option<&engine::SignedExtension<LedgerContext>> {
        None
    }

    fn take_extension(&mut self) -> Option<engine::SignedExtension<LedgerContext>> {
        None
    }

    fn extend(self, _extension: engine::SignedExtension<LedgerContext>) -> Self {
        self
    }
}

impl engine::Proposal<LedgerContext> for Proposal {
    fn height(&self) -> BlockHeight {
        self.height
    }

    fn round(&self) -> Round {
        self.round
    }

    fn value(&self) -> &HeaderHash {
        &self.value
    }

    fn take_value(self) -> HeaderHash {
        self.value
    }

    fn pol_round(&self) -> Round {
        self.lock_round
    }

    fn validator_address(&self) -> &ValidatorAddress {
        &self.address
    }
}

/// Ed25519 with the core crate's strict signature verification.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct StrictEd25519;

impl engine::SigningScheme for StrictEd25519 {
    type DecodingError = DecodeError;
    type Signature = VoteSignature;
    type PublicKey = PublicKey;
    type PrivateKey = SigningKey;

    fn decode_signature(bytes: &[u8]) -> Result<VoteSignature, DecodeError> {
        bytes.try_into().map(VoteSignature).map_err(|_| DecodeError::Bounds)
    }

    fn encode_signature(signature: &VoteSignature) -> Vec<u8> {
        signature.0.to_vec()
    }

    fn decode_public_key(bytes: &[u8]) -> Result<PublicKey, DecodeError> {
        bytes.try_into().map(PublicKey).map_err(|_| DecodeError::Bounds)
    }

    fn encode_public_key(key: &PublicKey) -> Vec<u8> {
        key.0.to_vec()
    }
}

impl From<VoteSignature> for Signature {
    fn from(signature: VoteSignature) -> Self {
        Self(signature.0)
    }
}

impl From<Signature> for VoteSignature {
    fn from(signature: Signature) -> Self {
        Self(signature.0)
    }
}

impl engine::Context for LedgerContext {
    type Address = ValidatorAddress;
    type Height = BlockHeight;
    type ProposalPart = StreamPart;
    type Proposal = Proposal;
    type Validator = Validator;
    type ValidatorSet = EngineValidatorSet;
    type Timeouts = crate::absences::HeightTimeouts;
    type Value = HeaderHash;
    type Vote = Vote;
    type Extension = ();
    type SigningScheme = StrictEd25519;

    fn select_proposer<'a>(&self, set: &'a EngineValidatorSet, height: BlockHeight, round: Round) -> &'a Validator {
        set.proposer(height, round)
    }

    fn new_proposal(
        &self,
        height: BlockHeight,
        round: Round,
        value: HeaderHash,
        lock_round: Round,
        address: ValidatorAddress,
    ) -> Proposal {
        Proposal { height, round, value, lock_round, address }
    }

    fn new_prevote(
        &self,
        height: BlockHeight,
        round: Round,
        value: NilOrVal<HeaderHash>,
        address: ValidatorAddress,
    ) -> Vote {
        Vote { kind: VoteType::Prevote, height, round, value, address }
    }

    fn new_precommit(
        &self,
        height: BlockHeight,
        round: Round,
        value: NilOrVal<HeaderHash>,
        address: ValidatorAddress,
    ) -> Vote {
        Vote { kind: VoteType::Precommit, height, round, value, address }
    }
}
