//! Following a chain through the recovery of its only validator.
//!
//! ```text
//! recovery update = prelude(18) ‖ steps: count u8 (≤ 64) ‖ count × step, strictly ascending by generation
//!                 ‖ successor height u64 ‖ flag u8 ‖ commitment, if the flag is 1 ‖ the fields of an update
//! lineage         = recovery key 32 ‖ count u8 (≤ 64) ‖ count × succession ‖ flag u8 ‖ rivals, if the flag is 1
//! ```

use super::{
    AdvanceOutcome, Client, TrustError, Update,
    cache::{CertifiedHeaders, ProvedHeightCache},
    ranges::ValidatorSetRanges,
};
use crate::{
    anchor::Anchor,
    encoding::{DecodeError, DecodeField, Message, MessageType, Reader, WireFormat, put_number},
    hash::Digest,
    header::{Header, Height, UnixMillis},
    keys::PublicKey,
    succession::{MAX_SUCCESSIONS, RecoveryCommitment, RivalSuccessions, Succession, SuccessionStep, read_list},
    trust_error::BoxedTrustError,
    validators::ValidatorSet,
};
use alloc::{boxed::Box, vec::Vec};

/// An unverified update for a chain that has a recovery key or was recovered.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a recovery update has these fields in format version 0")]
pub struct RecoveryUpdate {
    /// The signed successions, in ascending order of generation.
    pub steps: Vec<SuccessionStep>,
    /// The first height of the newest successor chain, signed or not, or 0. It can only make a client more cautious.
    pub successor_height: Height,
    /// The current validator's commitment.
    pub commitment: Option<RecoveryCommitment>,
    /// The update for a client that is in the newest generation.
    pub update: Update,
}

/// The recovery key that a client has pinned, and the successions that it has followed.
#[derive(Clone, Debug)]
pub(super) struct Lineage {
    recovery_key: PublicKey,
    followed: Vec<Succession>,
    rivals: Option<Box<RivalSuccessions>>,
}

impl Client {
    /// Follows the successions that are new to this client, or else applies the update and pins the recovery key.
    ///
    /// If [`Self::generation`] has changed, request another update: this one was built for the replaced chain.
    pub fn follow(&mut self, update: &RecoveryUpdate, now: UnixMillis) -> Result<AdvanceOutcome, TrustError> {
        let generation = self.generation();
        self.take_steps(&update.steps, now).map_err(|refusal| *refusal)?;
        if self.generation() != generation {
            return Ok(AdvanceOutcome { height: self.newest.height(), is_history_shown: false, is_newer: true });
        }
        let outcome = self.advance(&update.update, now)?;
        if let Some(commitment) = &update.commitment
            && self.lineage.is_none()
            && self.ranges.newest_set().and_then(ValidatorSet::only_key) == Some(&commitment.validator)
            && commitment.is_signed(self.anchor.chain_id())
        {
            self.pin(commitment);
        }
        Ok(outcome)
    }

    /// Returns the generation of the last succession that this client has followed, or 0.
    pub fn generation(&self) -> u32 {
        self.successions().last().map_or(0, |succession| succession.generation)
    }

    /// Returns the evidence, if the fork that this client has detected is between two successors.
    pub fn rival_successions(&self) -> Option<&RivalSuccessions> {
        self.lineage.as_ref()?.rivals.as_deref()
    }

    pub(crate) fn successions(&self) -> &[Succession] {
        self.lineage.as_ref().map_or(&[], |lineage| &lineage.followed)
    }

    /// Returns the header and validator set at which trust starts: the last succession's, or else the anchor's.
    pub(crate) fn start(&self) -> (&Header, &ValidatorSet) {
        self.successions().last().map_or((self.anchor.header(), self.anchor.set()), |last| (&last.header, &last.set))
    }

    /// Iterates over the hashes of the validator sets that this client trusts.
    pub(crate) fn set_hashes(&self) -> impl Iterator<Item = &Digest> {
        self.ranges.set_hashes()
    }

    /// Returns the pin for a new anchor, if this client knows its validators. Unknown ones may name another recovery key.
    ///
    /// The successions are dropped, so a recovery key then needs a commitment from the anchor's validator or a later one.
    pub(super) fn lineage_under(&self, anchor: &Anchor) -> Option<Lineage> {
        let Lineage { recovery_key, followed, .. } = self.lineage.as_ref()?;
        let hash = anchor.set().hash();
        let is_known = self.anchor.set().hash() == hash
            || self.set_hashes().any(|own| own == hash)
            || followed.iter().any(|own| own.set.hash() == hash);
        let pin = Lineage { recovery_key: *recovery_key, followed: Vec::new(), rivals: None };
        (is_known && anchor.chain_id() == self.anchor.chain_id()).then_some(pin)
    }

    fn take_steps(&mut self, steps: &[SuccessionStep], now: UnixMillis) -> Result<(), BoxedTrustError> {
        self.check_period(now)?;
        for step in steps {
            if step.succession.header.chain_id() != self.anchor.chain_id() {
                return Err(TrustError::OtherChain.into());
            }
            if step.succession.generation > self.generation() {
                self.take_step(step)?;
            } else {
                self.check_rival(&step.succession)?;
            }
        }
        Ok(())
    }

    /// Follows a succession. Skips one that may be older than the anchor.
    fn take_step(&mut self, SuccessionStep { hand_overs, succession }: &SuccessionStep) -> Result<(), BoxedTrustError> {
        let Succession { commitment, header, set, .. } = succession;
        let first_new = hand_overs.iter().position(|hand_over| {
            hand_over.header.height() > self.newest.height() && self.ranges.is_newest(hand_over.header.set_hash())
        });
        let ranges = self.ranges_after(first_new.and_then(|first| hand_overs.get(first..)).unwrap_or_default())?;
        // A node restored with old keys names an earlier validator. Its generation shows that it replaces the last successor.
        let is_alone = ranges
            .has_one_validator_since(&commitment.validator)
            .or_else(|| ranges.has_one_validator_since(self.successions().last()?.set.only_key()?));
        let Some(is_alone) = is_alone else { return Ok(()) };
        if !is_alone {
            return Err(TrustError::SuccessionQuorum.into());
        }
        let is_trusted_key = match &self.lineage {
            Some(pinned) => pinned.recovery_key == commitment.recovery_key,
            // Otherwise a retired validator key could take the chain back, by a commitment that it makes up now.
            None => ranges.newest_set().and_then(ValidatorSet::only_key) == Some(&commitment.validator),
        };
        let is_named_set = header.set_hash() == set.hash() && header.next_set_hash() == set.hash();
        let is_new_validator = set.only_key().is_some_and(|key| *key != commitment.validator);
        if !(is_trusted_key && is_named_set && is_new_validator && succession.is_signed()) {
            return Err(TrustError::SuccessionInvalid.into());
        }
        self.restart_at(succession)
    }

    /// Drops all trust in the replaced chain, whose last heights the successor uses again.
    fn restart_at(&mut self, succession: &Succession) -> Result<(), BoxedTrustError> {
        self.history = succession.header.log().ok_or(TrustError::NewerHeader)?;
        self.newest = succession.header.clone();
        self.ranges = ValidatorSetRanges::new(succession.set.clone(), &succession.header);
        self.certified = CertifiedHeaders::default();
        self.seen = ProvedHeightCache::default();
        let followed = &mut self.pin(&succession.commitment).followed;
        if followed.len() == MAX_SUCCESSIONS {
            followed.remove(0);
        }
        followed.push(succession.clone());
        Ok(())
    }

    /// Records a fork if the recovery key has signed another successor of a generation that this client has followed.
    fn check_rival(&mut self, succession: &Succession) -> Result<(), BoxedTrustError> {
        let own = self.successions().iter().find(|own| own.generation == succession.generation);
        let Some(own) = own.filter(|own| own.header != succession.header) else { return Ok(()) };
        let rivals = RivalSuccessions::new(own.clone(), succession.clone());
        let rivals = rivals.filter(RivalSuccessions::is_signed).ok_or(TrustError::SuccessionInvalid)?;
        let height = rivals.height();
        self.forked_at = Some(height);
        self.pin(&succession.commitment).rivals = Some(Box::new(rivals));
        Err(TrustError::Fork { height }.into())
    }

    /// Pins the recovery key of a verified commitment, unless one is pinned already.
    fn pin(&mut self, commitment: &RecoveryCommitment) -> &mut Lineage {
        self.lineage.get_or_insert(Lineage {
            recovery_key: commitment.recovery_key,
            followed: Vec::new(),
            rivals: None,
        })
    }
}

impl WireFormat for RecoveryUpdate {
    fn put(&self, out: &mut Vec<u8>) {
        put_number(out, self.steps.len() as u64, 1);
        self.steps.iter().for_each(|step| step.put(out));
        put_number(out, self.successor_height.0, 8);
        put_number(out, u64::from(self.commitment.is_some()), 1);
        self.commitment.iter().for_each(|commitment| commitment.put(out));
        self.update.put(out);
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let steps: Vec<SuccessionStep> = read_list(reader);
        reader
            .require(steps.is_sorted_by(|a, b| a.succession.generation < b.succession.generation), DecodeError::Order);
        Ok(Self {
            steps,
            successor_height: Height(reader.number(8)),
            commitment: reader.bit().then(|| RecoveryCommitment::read(reader)),
            update: Update::get(reader)?,
        })
    }
}

impl Message for RecoveryUpdate {
    const TYPE: MessageType = MessageType::RecoveryUpdate;
}

impl WireFormat for Lineage {
    fn put(&self, out: &mut Vec<u8>) {
        self.recovery_key.put(out);
        put_number(out, self.followed.len() as u64, 1);
        self.followed.iter().for_each(|succession| succession.put(out));
        put_number(out, u64::from(self.rivals.is_some()), 1);
        self.rivals.iter().for_each(|rivals| rivals.put(out));
    }

    fn get(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let recovery_key = PublicKey::read(reader);
        let followed = read_list(reader);
        let rivals = if reader.bit() { Some(Box::new(RivalSuccessions::get(reader)?)) } else { None };
        reader.check(Self { recovery_key, followed, rivals })
    }
}
