//! Signs events for the members whose keys the node holds, assigning each a counter and a fresh salt.

pub use medproof_basics::config::{APPROVED_LANES, DOCUMENT_LANES};

use crate::genesis_file::Role;
use medproof_basics::{
    clock::{Clock, day_of},
    code::Code,
    error::{NodeError, Result},
    keyring::{MemberKey, random},
};
use medproof_core::{
    event::{Event, EventHeader, EventKind, MemberRole, body_hash},
    hash::Digest,
    header::UnixMillis,
    identity::MemberId,
    keys::{KeyNumber, PublicKey, Signature},
    leaf::{Leaf, LeafPathBuilder, ReplayWindow},
    state::Path,
};
use std::{
    collections::{BTreeSet, HashMap},
    sync::{Mutex, MutexGuard, PoisonError, RwLock, RwLockReadGuard},
};

/// A signer that creates events for the members whose keys this node holds.
#[derive(Debug)]
pub struct EventSigner {
    chain_id: Digest,
    lane: u16,
    clock: Clock,
    keys: RwLock<Vec<MemberKey>>,
    numbers: Mutex<HashMap<(MemberId, KeyNumber), CounterAllocator>>,
}

/// The counter allocation state of one lane. A lane is one of a key's independent counter sequences.
#[derive(Debug, Default)]
struct CounterAllocator {
    highest: u64,
    /// The counters of refused events. New events reuse these counters first. The ledger accepts each counter only
    /// once, so reusing one ensures that the refused event is never committed.
    free: BTreeSet<u64>,
}

/// The member, role and kind of an event to be signed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EventSigningParams {
    /// The acting member.
    pub member: MemberId,
    /// The role that it acts in.
    pub role: Role,
    /// The event kind.
    pub kind: EventKind,
}

/// The key, lane and counter that ensure an event is applied only once.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "mirrors the fields of the event head")]
pub struct EventSequence {
    /// The number that identifies which of the member's keys signs the event.
    pub key: KeyNumber,
    /// The lane, which selects one of the key's independent counter sequences.
    pub lane: u16,
    /// The counter within the lane.
    pub counter: u64,
}

impl EventSequence {
    /// Reads the key, lane and counter from an event's head.
    pub const fn of(head: &EventHeader) -> Self {
        Self { key: head.key_number, lane: head.lane, counter: head.counter }
    }
}

impl EventSigner {
    /// Creates a signer that signs with `keys` and takes its counters from lane number `lane` of each key.
    pub fn new(chain_id: Digest, lane: u16, clock: Clock, keys: Vec<MemberKey>) -> Self {
        Self { chain_id, lane, clock, keys: RwLock::new(keys), numbers: Mutex::default() }
    }

    /// Returns the members whose keys this signer holds.
    pub fn members(&self) -> BTreeSet<MemberId> {
        self.keys().iter().map(|key| key.member).collect()
    }

    /// Adds a key. It is used for signing only once it is registered on the ledger.
    pub fn add(&self, key: MemberKey) {
        let mut keys = self.keys.write().unwrap_or_else(PoisonError::into_inner);
        keys.retain(|known| (known.member, known.number) != (key.member, key.number));
        keys.push(key);
        keys.sort_by_key(|key| (key.member, key.number));
    }

    /// Returns the newest key of `member` that is registered, unrevoked and already valid. If no key is valid yet,
    /// returns one that will be. The callback `leaf` reads the ledger state.
    pub fn key(&self, member: MemberId, leaf: &dyn Fn(&Path) -> Result<Option<Leaf>>) -> Result<MemberKey> {
        let (paths, now) = (LeafPathBuilder::new(&self.chain_id), self.clock.now());
        let mut first_to_come = None;
        for key in self.keys().iter().rev().filter(|key| key.member == member) {
            if let Some(Leaf::Key(known)) = leaf(&paths.key(member, key.number))?
                && known.key == key.public()
                && known.revoked_at.is_none()
            {
                if known.valid_from <= now {
                    return Ok(key.clone());
                }
                first_to_come = Some(key.clone());
            }
        }
        // Fall back to a key that is not valid yet. A new key is valid from its block's time, which may be ahead of
        // this node's clock.
        first_to_come.ok_or_else(|| NodeError::new(Code::NodeMemberNoKey).with("member", member.0))
    }

    /// Signs an event with `body`. The callback `leaf` must read the newest ledger state.
    pub fn sign(
        &self,
        intent: EventSigningParams,
        body: Vec<u8>,
        leaf: &dyn Fn(&Path) -> Result<Option<Leaf>>,
    ) -> Result<Event> {
        self.sign_returning_key(intent, body, leaf).map(|(event, _)| event)
    }

    /// Like [`Self::sign`], and also returns the key that signed.
    pub(crate) fn sign_returning_key(
        &self,
        intent: EventSigningParams,
        body: Vec<u8>,
        leaf: &dyn Fn(&Path) -> Result<Option<Leaf>>,
    ) -> Result<(Event, PublicKey)> {
        let key = self.key(intent.member, leaf)?;
        let at = EventSequence { key: key.number, lane: self.lane, counter: self.take_counter(&key, leaf)? };
        Ok((self.sign_with(&key, at, None, intent, body)?, key.public()))
    }

    /// Signs an event in the lane reserved for documents, using the next unused counter. The callback `leaf` reads the
    /// ledger state. Calls must not run concurrently, because they would get the same counter.
    pub fn sign_next(
        &self,
        intent: EventSigningParams,
        body: Vec<u8>,
        leaf: &dyn Fn(&Path) -> Result<Option<Leaf>>,
    ) -> Result<Event> {
        let key = self.key(intent.member, leaf)?;
        let at = self.next_in(&key, self.lane | DOCUMENT_LANES, leaf)?;
        self.sign_with(&key, at, None, intent, body)
    }

    /// Like [`Self::sign_next`], but leaves the signature empty and returns the key that would sign. Dry runs use it: its
    /// counter is the next one in the committed state, so pending events do not affect them.
    pub(crate) fn unsigned_next(
        &self,
        intent: EventSigningParams,
        body: Vec<u8>,
        leaf: &dyn Fn(&Path) -> Result<Option<Leaf>>,
    ) -> Result<(Event, PublicKey)> {
        let key = self.key(intent.member, leaf)?;
        let head = self.head(self.next_in(&key, self.lane | DOCUMENT_LANES, leaf)?, None, intent, &body)?;
        Ok((new_event(head, body, Signature([0; 64]))?, key.public()))
    }

    /// Returns the key, lane and counter for the next event that needs approval. Such events have their own lane. The
    /// callback `leaf` reads the ledger state.
    pub fn next_to_approve(
        &self,
        member: MemberId,
        leaf: &dyn Fn(&Path) -> Result<Option<Leaf>>,
    ) -> Result<EventSequence> {
        self.next_in(&self.key(member, leaf)?, self.lane | APPROVED_LANES, leaf)
    }

    /// Signs an event with a key, lane, counter and expiry time that were fixed earlier.
    pub fn sign_at(
        &self,
        at: EventSequence,
        not_after: UnixMillis,
        intent: EventSigningParams,
        body: Vec<u8>,
    ) -> Result<Event> {
        let key = self.keys().iter().find(|key| (key.member, key.number) == (intent.member, at.key)).cloned();
        let key = key.ok_or_else(|| NodeError::new(Code::NodeMemberNoKey).with("member", intent.member.0))?;
        self.sign_with(&key, at, Some(not_after), intent, body)
    }

    fn next_in(
        &self,
        key: &MemberKey,
        lane: u16,
        leaf: &dyn Fn(&Path) -> Result<Option<Leaf>>,
    ) -> Result<EventSequence> {
        let counter = match leaf(&LeafPathBuilder::new(&self.chain_id).counter(key.member, key.number, lane))? {
            Some(Leaf::Counter(counter)) => counter.highest + 1,
            _ => 1,
        };
        Ok(EventSequence { key: key.number, lane, counter })
    }

    fn sign_with(
        &self,
        key: &MemberKey,
        at: EventSequence,
        not_after: Option<UnixMillis>,
        intent: EventSigningParams,
        body: Vec<u8>,
    ) -> Result<Event> {
        let head = self.head(at, not_after, intent, &body)?;
        let signature = key.sign(&head.signed_message());
        new_event(head, body, signature)
    }

    fn head(
        &self,
        at: EventSequence,
        not_after: Option<UnixMillis>,
        intent: EventSigningParams,
        body: &[u8],
    ) -> Result<EventHeader> {
        let now = self.clock.now();
        Ok(EventHeader {
            chain_id: self.chain_id,
            member: intent.member,
            key_number: at.key,
            lane: at.lane,
            counter: at.counter,
            time: now,
            not_after: not_after.unwrap_or(UnixMillis(now.0 + LIFETIME_MS)),
            salt: random()?,
            kind: intent.kind,
            day: day_of(now),
            role: MemberRole(intent.role as u8),
            body_hash: body_hash(body),
        })
    }

    /// Releases the counter of an event that was refused or never sent, so that the next event reuses it.
    pub fn release_counter(&self, head: &EventHeader) {
        if let Some(numbers) = self.lock().get_mut(&(head.member, head.key_number))
            && head.lane == self.lane
            && head.counter <= numbers.highest
        {
            numbers.free.insert(head.counter);
        }
    }

    fn take_counter(&self, key: &MemberKey, leaf: &dyn Fn(&Path) -> Result<Option<Leaf>>) -> Result<u64> {
        let path = LeafPathBuilder::new(&self.chain_id).counter(key.member, key.number, self.lane);
        let counter = match leaf(&path)? {
            Some(Leaf::Counter(counter)) => counter,
            _ => ReplayWindow { highest: 0, used: [0; 32] },
        };
        let mut lanes = self.lock();
        let numbers = lanes.entry((key.member, key.number)).or_default();
        numbers.highest = numbers.highest.max(counter.highest);
        numbers.free.retain(|number| is_free(&counter, *number));
        Ok(numbers.free.pop_first().unwrap_or_else(|| {
            numbers.highest += 1;
            numbers.highest
        }))
    }

    fn keys(&self) -> RwLockReadGuard<'_, Vec<MemberKey>> {
        self.keys.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<(MemberId, KeyNumber), CounterAllocator>> {
        self.numbers.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn new_event(head: EventHeader, body: Vec<u8>, signature: Signature) -> Result<Event> {
    Event::new(head, body, signature)
        .map_err(|cause| NodeError::new(Code::NodeEvent).with("cause", cause.code()).with_source(cause))
}

/// Returns true if an event with this counter can still be committed.
fn is_free(counter: &ReplayWindow, number: u64) -> bool {
    let Some(below) = counter.highest.checked_sub(number) else { return true };
    let byte_index =
        usize::try_from(below / 8).ok().and_then(|from_last| counter.used.len().checked_sub(from_last + 1));
    let bits = byte_index.and_then(|place| counter.used.get(place));
    bits.is_some_and(|bits| bits >> (below % 8) & 1 == 0)
}

/// Maximum time that a signed event may wait for a block.
pub(crate) const LIFETIME_MS: u64 = DAY_MS;

const DAY_MS: u64 = 86_400_000;

#[cfg(test)]
mod tests {
    use super::*;
    use medproof_core::leaf::MemberKeyLeaf;

    #[test]
    fn key_is_used_from_its_validity_until_revoked() {
        let member = MemberId(1);
        let keys = [1, 2].map(|number| MemberKey::new(member, KeyNumber(number), &[number as u8; 32]));
        let author = EventSigner::new(Digest::ZERO, 0, Clock::injected(UnixMillis(1_000)), keys.to_vec());
        let signs = |valid_from: [u64; 2], revoked_at: [Option<u64>; 2]| {
            let leaf = |path: &Path| {
                let at =
                    keys.iter().position(|key| LeafPathBuilder::new(&Digest::ZERO).key(member, key.number) == *path);
                let known = |at: usize| {
                    let (valid_from, revoked_at) = (*valid_from.get(at)?, *revoked_at.get(at)?);
                    let (valid_from, revoked_at) = (UnixMillis(valid_from), revoked_at.map(UnixMillis));
                    Some(Leaf::Key(MemberKeyLeaf {
                        key: keys.get(at)?.public(),
                        valid_from,
                        revoked_at,
                        compromised_since: None,
                    }))
                };
                Ok(at.and_then(known))
            };
            author.key(member, &leaf).map(|key| key.number.0).map_err(|error| error.code().as_str())
        };
        assert_eq!(signs([1, 1_000], [None, None]), Ok(2));
        assert_eq!(signs([1, 1_001], [None, None]), Ok(1), "the second one counts from later on");
        // The key was rotated in a block whose time is ahead of this node's clock.
        assert_eq!(signs([1, 1_001], [Some(1_001), None]), Ok(2));
        assert_eq!(signs([1, 1], [None, Some(2)]), Ok(1));
        assert_eq!(signs([1, 1], [Some(2), Some(2)]), Err("node.member.no-key"));
    }

    #[test]
    fn a_number_is_free_until_it_is_used_or_out_of_the_window() {
        let mut used = [0; 32];
        let [first, .., last] = &mut used;
        // Mark the counters `highest`, `highest - 2` and `highest - 255` as used.
        (*last, *first) = (0b101, 0b1000_0000);
        let counter = ReplayWindow { highest: 1_000, used };
        for (number, expected) in [(1_001, true), (1_000, false), (999, true), (998, false), (997, true)] {
            assert_eq!(is_free(&counter, number), expected, "{number}");
        }
        assert!(!is_free(&counter, 745) && is_free(&counter, 746));
        assert!(!is_free(&counter, 744) && !is_free(&counter, 1));
    }
}
