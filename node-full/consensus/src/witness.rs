//! Records the prevotes and proposals that were verified at the current height. The prevotes show whether validators
//! are locked on a block. The proposals' signatures are needed to send a block again.
//!
//! A block that is proposed again counts as locked only if this node has itself verified a quorum of prevotes for it.
//! Locked blocks skip the timestamp check, so a proposer must not be able to simply claim a lock.

use crate::engine::context::{BlockHeight, EngineValidatorSet, HeaderHash, Proposal, ValidatorAddress, VoteSignature};
use arc_malachitebft_app::types::core::Round;
use medproof_core::keys::PublicKey;
use std::collections::{BTreeMap, BTreeSet};

/// Verified votes and proposals of one height.
#[derive(Debug, Default)]
pub(crate) struct VerifiedVotes {
    height: BlockHeight,
    prevotes: BTreeMap<(Round, HeaderHash), BTreeSet<PublicKey>>,
    counts: BTreeMap<PublicKey, usize>,
    proposals: BTreeMap<ProposalKey, VoteSignature>,
}

/// The signed fields that identify a proposal.
type ProposalKey = (Round, Round, HeaderHash, ValidatorAddress);

impl VerifiedVotes {
    /// Clears all records and starts `height`.
    pub(crate) fn begin(&mut self, height: BlockHeight) {
        *self = Self { height, ..Self::default() };
    }

    /// Records a verified prevote.
    pub(crate) fn record_prevote(&mut self, height: BlockHeight, round: Round, hash: HeaderHash, key: PublicKey) {
        let count = self.counts.entry(key).or_default();
        if height != self.height || *count == MAX_PER_VALIDATOR {
            return;
        }
        if self.prevotes.entry((round, hash)).or_default().insert(key) {
            *count += 1;
        }
    }

    /// Records a verified proposal.
    pub(crate) fn record_proposal(&mut self, proposal: &Proposal, signature: VoteSignature) {
        if proposal.height == self.height && self.proposals.len() < MAX_PROPOSALS {
            let key = (proposal.round, proposal.lock_round, proposal.value, proposal.address);
            self.proposals.insert(key, signature);
        }
    }

    /// Returns true if a quorum of `validators` prevoted for `hash` in `round`.
    pub(crate) fn is_locked(&self, round: Round, hash: HeaderHash, validators: &EngineValidatorSet) -> bool {
        let voters = self.prevotes.get(&(round, hash));
        let power = voters.map_or(0, |voters| voters.iter().map(|key| validators.power(key)).sum());
        validators.set().is_quorum(power)
    }

    /// Returns true if `key` prevoted for `hash` in `round`.
    pub(crate) fn has_prevoted(&self, round: Round, hash: HeaderHash, key: &PublicKey) -> bool {
        self.prevotes.get(&(round, hash)).is_some_and(|voters| voters.contains(key))
    }

    /// Returns the signature of a verified proposal.
    pub(crate) fn signature(&self, proposal: &Proposal) -> Option<VoteSignature> {
        self.proposals.get(&(proposal.round, proposal.lock_round, proposal.value, proposal.address)).copied()
    }
}

/// Maximum number of prevotes recorded per validator, to bound memory use.
const MAX_PER_VALIDATOR: usize = 256;
const MAX_PROPOSALS: usize = 1024;

#[cfg(test)]
mod tests {
    use super::*;
    use medproof_core::{
        hash::Digest,
        validators::{Validator, ValidatorSet},
    };

    fn validators(powers: &[u32]) -> EngineValidatorSet {
        let validators = (1..).zip(powers).map(|(key, power)| Validator { key: PublicKey([key; 32]), power: *power });
        ValidatorSet::new(validators.collect()).expect("ascending").into()
    }

    #[test]
    fn a_lock_is_a_quorum_in_one_round_for_one_header() {
        let (validators, hash) = (validators(&[1; 4]), HeaderHash(Digest([9; 32])));
        let (height, round) = (BlockHeight(5), Round::new(2));
        let mut witness = VerifiedVotes::default();
        witness.begin(height);
        for (key, locked) in [(1, false), (2, false), (2, false), (3, true)] {
            witness.record_prevote(height, round, hash, PublicKey([key; 32]));
            assert_eq!(witness.is_locked(round, hash, &validators), locked, "{key}");
        }
        assert!(!witness.is_locked(Round::new(1), hash, &validators));
        assert!(!witness.is_locked(round, HeaderHash(Digest([8; 32])), &validators));
        witness.record_prevote(BlockHeight(6), Round::new(0), hash, PublicKey([1; 32]));
        witness.begin(BlockHeight(6));
        assert!(!witness.is_locked(round, hash, &validators));
    }

    #[test]
    fn ignores_non_validators_and_limits_flooding() {
        let (validators, height) = (validators(&[3, 1, 1]), BlockHeight(1));
        let mut witness = VerifiedVotes::default();
        witness.begin(height);
        let hash = |number: u16| HeaderHash(medproof_core::hash::sha256(&number.to_be_bytes()));
        witness.record_prevote(height, Round::new(0), hash(0), PublicKey([9; 32]));
        assert!(!witness.is_locked(Round::new(0), hash(0), &validators));
        for number in 0..1_000 {
            witness.record_prevote(height, Round::new(0), hash(number), PublicKey([1; 32]));
            witness.record_prevote(height, Round::new(0), hash(0), PublicKey([2; 32]));
        }
        assert_eq!(witness.prevotes.len(), MAX_PER_VALIDATOR);
        assert!(witness.is_locked(Round::new(0), hash(0), &validators));
    }
}
