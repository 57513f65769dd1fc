//! Successions, by which clients follow a chain whose only validator was recovered with a new key.
//!
//! ```text
//! commitment = validator key 32 ‖ recovery key 32 ‖ validator's signature 64
//! succession = generation u32 ‖ commitment ‖ header ‖ set ‖ recovery key's signature 64
//! step       = hand-overs ‖ succession
//! rivals     = prelude(19) ‖ 2 × succession, ascending by header hash
//! ```
//!
//! The validator commits in advance to a recovery key whose secret is kept on paper. After a recovery, that key signs the
//! first header of the successor chain. The header's parent is the last retained block. See T83 in
//! `docs/reference/threats.md`.

use crate::{
    encoding::{DecodeError, DecodeField, Message, MessageType, Reader, WireFormat, put_number},
    handover::{ValidatorSetChange, get_hand_overs, put_hand_overs},
    hash::{Digest, DomainTag},
    header::{Header, Height},
    keys::{PublicKey, Signature},
    validators::ValidatorSet,
};
use alloc::vec::Vec;

/// Maximum number of successions in one message, and in a client's memory.
pub const MAX_SUCCESSIONS: usize = 64;

/// A validator's unverified statement that a recovery key may replace it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a commitment has these fields in format version 0")]
pub struct RecoveryCommitment {
    /// The chain's only validator.
    pub validator: PublicKey,
    /// The public half of the recovery key.
    pub recovery_key: PublicKey,
    /// The validator's signature over [`Self::message`].
    pub signature: Signature,
}

impl RecoveryCommitment {
    /// Returns the bytes that the validator signs.
    pub fn message(chain_id: &Digest, recovery_key: &PublicKey) -> Vec<u8> {
        let mut message = DomainTag::RecoveryCommitment.prefix();
        chain_id.put(&mut message);
        recovery_key.put(&mut message);
        message
    }

    pub(crate) fn is_signed(&self, chain_id: &Digest) -> bool {
        self.validator.verify(&Self::message(chain_id, &self.recovery_key), &self.signature)
    }
}

/// An unverified replacement of a chain's only validator.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a succession has these fields in format version 0")]
pub struct Succession {
    /// The number of the recovery. It starts at 1 and only rises.
    pub generation: u32,
    /// The commitment of the replaced validator.
    pub commitment: RecoveryCommitment,
    /// The first header of the successor chain.
    pub header: Header,
    /// The validator set that signs that header and the following ones.
    pub set: ValidatorSet,
    /// The recovery key's signature over [`Self::message`].
    pub signature: Signature,
}

impl Succession {
    /// Returns the bytes that the recovery key signs. The header's hash covers the chain ID and the set.
    pub fn message(&self) -> Vec<u8> {
        let mut message = DomainTag::Succession.prefix();
        put_number(&mut message, u64::from(self.generation), 4);
        self.commitment.validator.put(&mut message);
        self.header.hash().put(&mut message);
        message
    }

    /// Returns the height of the last block that the recovery retained.
    pub fn retained_height(&self) -> Height {
        Height(self.header.height().0.saturating_sub(1))
    }

    /// Checks both signatures, but not whether their keys are trusted.
    pub(crate) fn is_signed(&self) -> bool {
        self.commitment.is_signed(self.header.chain_id())
            && self.commitment.recovery_key.verify(&self.message(), &self.signature)
    }
}

/// A succession, with the validator set changes that lead to the replaced validator.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a step has these fields in format version 0")]
pub struct SuccessionStep {
    /// The validator set changes since the previous succession, in ascending order of height.
    pub hand_overs: Vec<ValidatorSetChange>,
    /// The succession.
    pub succession: Succession,
}

/// Evidence of a fork: two successors of one generation under one recovery key. The signatures are not verified yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RivalSuccessions([Succession; 2]);

impl RivalSuccessions {
    /// Pairs two successions, given in either order. Returns `None` unless they are rivals.
    pub fn new(first: Succession, second: Succession) -> Option<Self> {
        let are_rivals = first.generation == second.generation
            && first.commitment.recovery_key == second.commitment.recovery_key
            && first.header.chain_id() == second.header.chain_id()
            && first.header != second.header;
        let is_ascending = first.header.hash() < second.header.hash();
        are_rivals.then_some(Self(if is_ascending { [first, second] } else { [second, first] }))
    }

    /// Returns the first height at which the two chains differ.
    pub fn height(&self) -> Height {
        let [first, second] = &self.0;
        first.header.height().min(second.header.height())
    }

    /// Returns true if the recovery key has signed both.
    pub fn is_signed(&self) -> bool {
        self.0.iter().all(Succession::is_signed)
    }
}

impl WireFormat for RecoveryCommitment {
    fn put(&self, out: &mut Vec<u8>) {
        self.validator.put(out);
        self.recovery_key.put(out);
        self.signature.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for RecoveryCommitment {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self {
            validator: PublicKey::read(reader),
            recovery_key: PublicKey::read(reader),
            signature: Signature::read(reader),
        }
    }
}

impl WireFormat for Succession {
    fn put(&self, out: &mut Vec<u8>) {
        put_number(out, u64::from(self.generation), 4);
        self.commitment.put(out);
        self.header.put(out);
        self.set.put(out);
        self.signature.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for Succession {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self {
            generation: reader.number(4) as u32,
            commitment: RecoveryCommitment::read(reader),
            header: Header::read(reader),
            set: ValidatorSet::read(reader),
            signature: Signature::read(reader),
        }
    }
}

impl WireFormat for SuccessionStep {
    fn put(&self, out: &mut Vec<u8>) {
        put_hand_overs(&self.hand_overs, out);
        self.succession.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        reader.read_checked()
    }
}

impl DecodeField for SuccessionStep {
    fn read(reader: &mut Reader<'_>) -> Self {
        Self { hand_overs: get_hand_overs(reader), succession: Succession::read(reader) }
    }
}

impl WireFormat for RivalSuccessions {
    fn put(&self, out: &mut Vec<u8>) {
        self.0.iter().for_each(|succession| succession.put(out));
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let first = Succession::read(reader);
        let second = Succession::read(reader);
        reader.require(first.header.hash() < second.header.hash(), DecodeError::Order);
        reader.check(())?;
        Self::new(first, second).ok_or(DecodeError::Value)
    }
}

impl Message for RivalSuccessions {
    const TYPE: MessageType = MessageType::RivalSuccessions;
}

/// Reads a counted list of successions or of steps.
pub(crate) fn read_list<T: DecodeField>(reader: &mut Reader<'_>) -> Vec<T> {
    let count = reader.count(1, 0, MAX_SUCCESSIONS, MIN_LEN_BYTES);
    reader.fields(count)
}

/// Minimum size of a succession, whose header has only the fixed fields.
const MIN_LEN_BYTES: usize = 4 + 128 + 2 + 119 + 38 + 64;
