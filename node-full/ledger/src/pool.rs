//! The pool of events that are waiting for a block, and the callers that wait for their outcome.
//!
//! Events wait in bundles, which enter a block entirely or not at all. Most bundles hold one event. A bundle leaves the
//! pool when all its events are in a decided block, or when the rules refuse it. A refusal found while building a block
//! is reported once that block is decided, or at once if the block would be empty.

use crate::block::{MAX_BLOCK_EVENTS, MAX_PROPOSED_BYTES};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    encoding::WireFormat,
    event::Event,
    hash::{Digest, sha256},
    header::{Height, UnixMillis},
    keys::PublicKey,
    log::LeafIndex,
};
use std::{
    collections::{HashMap, VecDeque},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};
use tokio::sync::{Notify, oneshot};

/// The result of submitting a bundle: accepted or refused.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BundleOutcome {
    /// All of the bundle's events are in certified blocks on disk. The value lists their receipts, in bundle order.
    Accepted(Vec<EventReceipt>),
    /// The rules refused the event at this index; none of the events is in a block.
    Refused(usize, NodeError),
}

/// The position of a committed event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EventReceipt {
    /// The event's id.
    pub id: Digest,
    /// The height of the block that contains the event.
    pub height: Height,
    /// The block's time.
    pub time: UnixMillis,
    /// The event's log index.
    pub index: LeafIndex,
}

/// Events that must enter a block together, identified by the hash of their ids.
#[derive(Clone, Debug)]
pub struct EventBundle {
    name: Digest,
    events: Arc<[Event]>,
    /// The key whose signatures need no verification.
    assumed_signer: Option<PublicKey>,
    len_bytes: usize,
}

/// The bundles waiting for a block, in arrival order.
#[derive(Debug, Default)]
pub struct EventPool {
    waiting: Mutex<PoolState>,
    arrived: Notify,
}

#[derive(Debug, Default)]
struct PoolState {
    /// Bundle identifiers in arrival order. It may still contain bundles that have left the pool, which readers skip.
    order: VecDeque<Digest>,
    entries: HashMap<Digest, PoolEntry>,
    /// The bundles that contain each event, by event id.
    bundles_by_event: HashMap<Digest, Vec<Digest>>,
    len_bytes: usize,
}

#[derive(Debug)]
struct PoolEntry {
    bundle: EventBundle,
    receipts: Vec<EventReceipt>,
    waiters: Vec<oneshot::Sender<BundleOutcome>>,
}

impl EventBundle {
    /// Creates a bundle, preserving the order of `events`.
    pub fn new(events: Vec<Event>) -> Self {
        let len_bytes =
            events.iter().map(|event| event.body().len() + event.head().to_wire().len() + EVENT_OVERHEAD_BYTES);
        let ids: Vec<u8> = events.iter().flat_map(|event| event.head().id().0).collect();
        Self { name: sha256(&ids), len_bytes: len_bytes.sum(), events: events.into(), assumed_signer: None }
    }

    /// Creates a bundle of an event that this process has just signed with `key`, or only dry-runs. Other nodes still
    /// verify the signature.
    pub(crate) fn of_own_event(event: Event, key: PublicKey) -> Self {
        Self { assumed_signer: Some(key), ..Self::new(vec![event]) }
    }

    /// Returns the key that was passed to [`Self::of_own_event`].
    pub(crate) const fn assumed_signer(&self) -> Option<PublicKey> {
        self.assumed_signer
    }

    /// Returns the bundle's identifier, which is the hash of its event ids.
    pub const fn name(&self) -> &Digest {
        &self.name
    }

    /// Returns the bundle's events.
    pub fn events(&self) -> &[Event] {
        &self.events
    }
}

impl EventPool {
    /// Adds a bundle and returns a receiver for its outcome. Adding the same bundle twice gives both callers the same
    /// outcome.
    ///
    /// Fails with `node.busy` if the pool is full, and with `node.capture.block` if the bundle is too large for any
    /// block, since it would block everything queued after it.
    pub fn add(&self, bundle: EventBundle) -> Result<oneshot::Receiver<BundleOutcome>> {
        if bundle.len_bytes > MAX_PROPOSED_BYTES || bundle.events.len() > MAX_BLOCK_EVENTS {
            return Err(NodeError::new(Code::NodeCaptureBlock));
        }
        let (waiter, outcome) = oneshot::channel();
        let mut waiting = self.lock();
        if let Some(entry) = waiting.entries.get_mut(&bundle.name) {
            entry.waiters.retain(|waiter| !waiter.is_closed());
            entry.waiters.push(waiter);
            return Ok(outcome);
        }
        let is_full =
            waiting.len_bytes + bundle.len_bytes > MAX_POOL_BYTES || waiting.bundles_by_event.len() >= MAX_POOL_EVENTS;
        if is_full || bundle.events.is_empty() {
            return Err(NodeError::new(Code::NodeBusy));
        }
        waiting.len_bytes += bundle.len_bytes;
        waiting.order.push_back(bundle.name);
        for event in bundle.events.iter() {
            waiting.bundles_by_event.entry(event.head().id()).or_default().push(bundle.name);
        }
        let receipts = Vec::with_capacity(bundle.events.len());
        waiting.entries.insert(bundle.name, PoolEntry { bundle, receipts, waiters: vec![waiter] });
        drop(waiting);
        self.arrived.notify_waiters();
        self.arrived.notify_one();
        Ok(outcome)
    }

    /// Returns true if the bundle is already in the pool.
    pub fn holds(&self, bundle: &EventBundle) -> bool {
        self.lock().entries.contains_key(&bundle.name)
    }

    /// Returns the pending event with this id, provided that it is the only event in its bundle.
    pub fn event(&self, id: &Digest) -> Option<Event> {
        let waiting = self.lock();
        let bundles = waiting.bundles_by_event.get(id)?.iter().filter_map(|name| waiting.entries.get(name));
        let mut single_events =
            bundles.filter_map(|entry| if let [event] = entry.bundle.events() { Some(event) } else { None });
        single_events.next().cloned()
    }

    /// Lists the pending events that are alone in their bundles and meet the condition.
    pub fn single_events(&self, condition: impl Fn(&Event) -> bool) -> Vec<Event> {
        let waiting = self.lock();
        let single = waiting.entries.values().map(|entry| entry.bundle.events()).filter(|events| events.len() == 1);
        single.flatten().filter(|event| condition(event)).cloned().collect()
    }

    /// Returns the oldest bundles that together fit in `max_bytes` and `max_events`. A bundle that exceeds a limit by
    /// itself is skipped.
    pub fn first(&self, max_bytes: usize, max_events: usize) -> Vec<EventBundle> {
        self.first_where(max_bytes, max_events, |_| true)
    }

    /// Like [`Self::first`], but skips the bundles that `admit` rejects.
    pub(crate) fn first_where(
        &self,
        max_bytes: usize,
        max_events: usize,
        mut admit: impl FnMut(&EventBundle) -> bool,
    ) -> Vec<EventBundle> {
        let waiting = self.lock();
        let (mut len_bytes, mut events) = (0, 0);
        let entries = waiting.order.iter().filter_map(|name| waiting.entries.get(name));
        let is_small =
            |entry: &&PoolEntry| entry.bundle.len_bytes <= max_bytes && entry.bundle.events.len() <= max_events;
        let fitting = entries.filter(is_small).filter(|entry| admit(&entry.bundle)).take_while(|entry| {
            len_bytes += entry.bundle.len_bytes;
            events += entry.bundle.events.len();
            len_bytes <= max_bytes && events <= max_events
        });
        fitting.map(|entry| entry.bundle.clone()).collect()
    }

    /// Records that an event is in a block. Once all of a bundle's events are in blocks, its waiters are notified.
    pub fn accept(&self, receipt: EventReceipt) {
        let mut waiting = self.lock();
        for name in waiting.bundles_by_event.get(&receipt.id).cloned().unwrap_or_default() {
            let Some(entry) = waiting.entries.get_mut(&name) else { continue };
            entry.receipts.push(receipt);
            if entry.receipts.len() == entry.bundle.events.len()
                && let Some(entry) = waiting.remove(&name)
            {
                entry.notify_accepted();
            }
        }
    }

    /// Removes the bundle `name`, and notifies its waiters that the rules refused the event at `position`.
    pub fn refuse(&self, name: &Digest, position: usize, refusal: NodeError) {
        let entry = self.lock().remove(name);
        for waiter in entry.into_iter().flat_map(|entry| entry.waiters) {
            // Sending fails if the caller has stopped waiting, which is harmless.
            let _ = waiter.send(BundleOutcome::Refused(position, refusal.clone()));
        }
    }

    /// Returns the number of pending events.
    pub fn len(&self) -> usize {
        self.lock().bundles_by_event.len()
    }

    /// Returns true if no event is pending.
    pub fn is_empty(&self) -> bool {
        self.lock().entries.is_empty()
    }

    /// Waits until the pool is not empty.
    pub async fn wait_for_events(&self) {
        loop {
            let arrived = self.arrived.notified();
            if !self.is_empty() {
                return;
            }
            arrived.await;
        }
    }

    fn lock(&self) -> MutexGuard<'_, PoolState> {
        self.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl PoolState {
    fn remove(&mut self, name: &Digest) -> Option<PoolEntry> {
        let entry = self.entries.remove(name)?;
        self.len_bytes -= entry.bundle.len_bytes;
        for event in entry.bundle.events.iter() {
            let id = event.head().id();
            if let Some(names) = self.bundles_by_event.get_mut(&id) {
                names.retain(|other| other != name);
                if names.is_empty() {
                    self.bundles_by_event.remove(&id);
                }
            }
        }
        while self.order.front().is_some_and(|first| !self.entries.contains_key(first)) {
            self.order.pop_front();
        }
        Some(entry)
    }
}

impl PoolEntry {
    fn notify_accepted(mut self) {
        let positions: HashMap<Digest, usize> =
            self.bundle.events.iter().zip(0..).map(|(event, position)| (event.head().id(), position)).collect();
        self.receipts.sort_by_key(|receipt| positions.get(&receipt.id).copied());
        for waiter in self.waiters {
            // Sending fails if the caller has stopped waiting, which is harmless.
            let _ = waiter.send(BundleOutcome::Accepted(self.receipts.clone()));
        }
    }
}

/// Maximum total size of pending bundles.
const MAX_POOL_BYTES: usize = 64 << 20;

/// Maximum number of pending events. The last bundle added may take the pool over this limit.
const MAX_POOL_EVENTS: usize = 40_000;

/// The space that an event takes in a block apart from its head and body.
const EVENT_OVERHEAD_BYTES: usize = 4 + 7 + 4 + 64;

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;
    use medproof_core::{
        event::{EventHeader, EventKind, MemberRole, body_hash},
        identity::{Day, MemberId},
        keys::{KeyNumber, Signature},
    };

    fn event(counter: u64) -> Event {
        let body = vec![7; 100];
        let head = EventHeader {
            chain_id: Digest([1; 32]),
            member: MemberId(1),
            key_number: KeyNumber(1),
            lane: 0,
            counter,
            time: UnixMillis(1),
            not_after: UnixMillis(2),
            salt: [0; 32],
            kind: EventKind(900),
            day: Day(1),
            role: MemberRole(1),
            body_hash: body_hash(&body),
        };
        Event::new(head, body, Signature([0; 64])).expect("an event")
    }

    fn bundle(counters: &[u64]) -> EventBundle {
        EventBundle::new(counters.iter().copied().map(event).collect())
    }

    fn receipt(counter: u64) -> EventReceipt {
        EventReceipt {
            id: event(counter).head().id(),
            height: Height(1),
            time: UnixMillis(1),
            index: LeafIndex(counter),
        }
    }

    fn counters(bundles: &[EventBundle]) -> Vec<Vec<u64>> {
        let of = |bundle: &EventBundle| bundle.events().iter().map(|event| event.head().counter).collect();
        bundles.iter().map(of).collect()
    }

    #[tokio::test]
    async fn every_waiter_is_notified_once() {
        let pool = EventPool::default();
        let first = pool.add(bundle(&[1])).expect("room");
        let again = pool.add(bundle(&[1])).expect("room");
        let other = pool.add(bundle(&[2])).expect("room");
        pool.wait_for_events().await;
        assert_eq!(counters(&pool.first(usize::MAX, 10)), [[1], [2]]);
        assert_eq!(pool.first(usize::MAX, 1).len(), 1);
        assert_eq!(pool.first(400, 10).len(), 1);
        let refusal = NodeError::new(medproof_rules::Rule::EventKind);
        pool.refuse(bundle(&[1]).name(), 0, refusal.clone());
        let refused = BundleOutcome::Refused(0, refusal);
        assert_eq!((first.await.ok(), again.await.ok()), (Some(refused.clone()), Some(refused)));
        assert_eq!(pool.len(), 1);
        drop(other);
        pool.accept(receipt(2));
        assert!(pool.is_empty());
    }

    #[tokio::test]
    async fn oversized_bundle_is_rejected_and_blocks_nothing() {
        let pool = EventPool::default();
        let refused = pool.add(bundle(&(1..=MAX_BLOCK_EVENTS as u64 + 1).collect::<Vec<_>>()));
        assert_eq!(refused.err().map(|error| error.code()), Some(Code::NodeCaptureBlock));
        let _single = pool.add(bundle(&[1])).expect("room");
        assert_eq!(counters(&pool.first(MAX_PROPOSED_BYTES, MAX_BLOCK_EVENTS)), [[1]]);
    }

    #[tokio::test]
    async fn a_bundle_waits_for_its_last_event_and_does_not_go_in_parts() {
        let pool = EventPool::default();
        let whole = pool.add(bundle(&[1, 2, 3])).expect("room");
        let single = pool.add(bundle(&[4])).expect("room");
        // A bundle that exceeds the limit by itself is skipped and does not hold up later ones.
        assert_eq!(counters(&pool.first(usize::MAX, 2)), [[4]]);
        assert_eq!(counters(&pool.first(usize::MAX, 3)), [[1, 2, 3]]);
        // Another validator may have put these events into its own blocks, in any order.
        for counter in [2, 1, 4, 3] {
            pool.accept(receipt(counter));
        }
        assert_eq!(whole.await.ok(), Some(BundleOutcome::Accepted(vec![receipt(1), receipt(2), receipt(3)])));
        assert_eq!(single.await.ok(), Some(BundleOutcome::Accepted(vec![receipt(4)])));
        assert!(pool.is_empty() && pool.first(usize::MAX, 10).is_empty());
    }
}
