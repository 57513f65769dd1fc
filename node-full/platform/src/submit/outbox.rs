//! A durable queue for dispensing, quarantine and lock events made while there is no quorum.
//!
//! ```text
//! queued ─► resent with the same bytes ─► on the ledger: removed
//!   ▲                                  ├─► number taken, or header time past its not-after: signed again
//!   └──────────────────────────────────┘
//!                                      └─► rejected: removed and reported for review
//! ```
//!
//! An item cannot be dispensed while it has a queued event of any kind. While one request is dispensing, quarantining
//! or locking an item, other requests for that item wait for its outcome. An event is saved before other validators see
//! it, so after a crash the node knows what is in flight.

mod deferred;

use super::in_flight::InFlightEvents;
use crate::audit::service::details;
use medproof_basics::{
    code::Code,
    db::{Codec, CodecError, Database, Table, Transaction},
    error::{NodeError, Result},
    rows::RowStore,
};
use medproof_core::{
    encoding::{Message, Reader},
    event::{Event, EventKind},
    hash::Digest,
    header::{Height, UnixMillis},
    identity::{Lot, MemberId, ProductCode},
    state::Path,
};
use medproof_ledger::{
    chain,
    genesis_file::Role,
    index::LedgerIndex,
    items::{self, CanonicalItem},
    node::{self, Node, SubmitStatus},
};
use medproof_rules::{
    Rule,
    body::{Act, EventBody, number},
};
use std::{
    collections::{HashMap, HashSet},
    num::NonZeroU16,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tokio::{sync::Notify, task::JoinSet, time::timeout};

/// The on-disk queue of events that are waiting for a quorum.
pub struct Outbox {
    node: Arc<Node>,
    db: Database,
    /// The packs and units that running requests have locked with an [`ItemLockGuard`].
    held: Mutex<HashSet<Path>>,
    /// Notified when items are unlocked.
    freed: Notify,
    /// The ledger height at which each queued event was first resubmitted.
    resubmitted_at: Mutex<HashMap<Digest, Height>>,
    /// On a node without peers, the height of the block that was in progress when the node last stopped.
    interrupted: Option<Height>,
    /// The pending events that take items out of their cases.
    unpacking: InFlightEvents,
}

/// A lock on the items of one request. Other requests for them wait until it is dropped.
pub struct ItemLockGuard<'a> {
    outbox: &'a Outbox,
    items: Vec<Path>,
}

/// A queued event.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct QueuedEvent {
    /// The time at which it was queued.
    pub since: UnixMillis,
    /// The event with its current signature.
    pub event: Event,
}

impl Outbox {
    /// Opens the outbox of `node`, stored in `rows`.
    pub fn new(node: Arc<Node>, rows: Arc<dyn RowStore>) -> Self {
        let standing =
            chain::chain_status(&node.view()).ok().filter(|standing| node.is_alone() && !standing.kept.is_empty());
        let interrupted = standing.map(|standing| standing.next.height);
        let (held, resubmitted_at, unpacking) = Default::default();
        Self { node, db: Database::new(rows), held, freed: Notify::new(), resubmitted_at, interrupted, unpacking }
    }

    /// Locks `items`, first waiting for other requests to release them. If an item has a queued event, fails with that
    /// item's index.
    pub async fn hold(&self, items: &[CanonicalItem]) -> Result<ItemLockGuard<'_>> {
        if let Some(height) = self.interrupted {
            // The node stopped in the middle of a block, and that block may change these items, so wait for it to be
            // committed. Its events cannot be found in the outbox, because a node without peers does not queue events
            // before sending them.
            let mut tip = self.node.ledger().tip();
            let _ = timeout(RESUME_TIMEOUT, tip.wait_for(|header| header.height() >= height)).await;
        }
        let items = self.paths(items);
        loop {
            let freed = self.freed.notified();
            {
                let mut held = self.held();
                if items.iter().all(|item| !held.contains(item)) {
                    for (place, item) in items.iter().enumerate() {
                        if let Some(kind) = self.kind_of(item)? {
                            return Err(refusal(kind).with("item", place));
                        }
                    }
                    held.extend(&items);
                    return Ok(ItemLockGuard { outbox: self, items });
                }
            }
            freed.await;
        }
    }

    /// Returns false until the block that a restart interrupted is committed. Its events are neither queued nor on the
    /// ledger before that.
    pub fn has_resumed(&self) -> bool {
        self.interrupted.is_none_or(|height| self.node.ledger().tip().borrow().height() >= height)
    }

    /// Submits an action on the locked items. If the ledger does not accept it within `commit_timeout`, the event stays
    /// queued.
    pub async fn submit(
        &self,
        _: &ItemLockGuard<'_>,
        (member, role): (MemberId, Role),
        body: &EventBody,
        commit_timeout: Duration,
    ) -> Result<SubmitStatus> {
        let since = self.node.clock().now();
        let saved: Mutex<Option<Event>> = Mutex::default();
        let save = |event: &Event| -> Result {
            let before = saved.lock().unwrap_or_else(PoisonError::into_inner).replace(event.clone());
            self.db.write(SCOPE, |tx| {
                before.map_or(Ok(()), |before| self.delete(tx, &before))?;
                self.insert(tx, &QueuedEvent { since, event: event.clone() })
            })
        };
        let before_send = |event: &Event| if self.node.is_alone() { Ok(()) } else { save(event) };
        let acted = self.node.act_within(member, role, body, commit_timeout, &before_send).await;
        match &acted {
            Ok(SubmitStatus::Waiting(event)) => save(event)?,
            // The error is temporary (for example, the node is stopping). Leave the event queued, because other
            // validators may have received it and may still commit it.
            Err(error) if !is_final(error) => {}
            _ => {
                if let Some(event) = saved.into_inner().unwrap_or_else(PoisonError::into_inner) {
                    self.db.append(|tx| self.delete(tx, &event)).await?;
                }
            }
        }
        match &acted {
            Ok(SubmitStatus::Waiting(_)) => details::note_queued(&body.act),
            Ok(_) => details::note_act(&body.act),
            Err(_) => {}
        }
        acted
    }

    /// Queues an event without items that has been sent, but is not in a block yet.
    pub fn adopt(&self, event: Event) -> Result {
        self.db.write(SCOPE, |tx| self.insert(tx, &QueuedEvent { since: self.node.clock().now(), event }))
    }

    /// Returns the kind of the queued event for an item, or for a case or pallet that contains it.
    pub fn waiting(&self, item: &CanonicalItem) -> Result<Option<EventKind>> {
        let view = self.node.view();
        let index = LedgerIndex::new(&view);
        let mut next = Some(item.path(&index.paths()));
        while let Some(path) = next {
            // Skip an item that a running request has locked, because that request will report the outcome itself.
            let is_held = self.held().contains(&path);
            if !is_held && let Some(kind) = self.kind_of(&path)? {
                return Ok(Some(kind));
            }
            next = index.packed_in(&path)?;
        }
        Ok(None)
    }

    fn kind_of(&self, path: &Path) -> Result<Option<EventKind>> {
        let kind = ITEMS.get(&self.db.read(), path)?;
        Ok(kind.map(|kind| kind.try_into().map_or(number::DISPENSE, |bytes| EventKind(u16::from_be_bytes(bytes)))))
    }

    /// Returns the queued events of `member`.
    pub fn of_member(&self, member: MemberId) -> Result<Vec<QueuedEvent>> {
        Ok(self.all()?.into_iter().filter(|waiting| waiting.event.head().member == member).collect())
    }

    /// Returns the queued event of `member` with this request ID.
    pub fn find_by_request(&self, member: MemberId, call: &Digest) -> Result<Option<Event>> {
        let of_member = self.of_member(member)?.into_iter().map(|waiting| waiting.event);
        Ok(of_member.filter(|_| *call != Digest::ZERO).find(|event| is_of_call(event, call)))
    }

    /// Resubmits all queued events. Removes and returns those that the rules rejected.
    ///
    /// `on_refusal` runs in the transaction that removes a rejected event, so its writes cannot be lost.
    pub async fn retry(
        &self,
        on_refusal: impl Fn(&Transaction<'_>, &Event, &NodeError) -> Result,
    ) -> Result<Vec<(Event, NodeError)>> {
        self.resume_deferred().await?;
        let mut running = JoinSet::new();
        let mut all = self.all()?;
        all.retain(|waiting| !self.is_being_submitted(&waiting.event) && !deferred::is_placeholder(&waiting.event));
        self.resubmitted_at().retain(|id, _| all.iter().any(|waiting| waiting.event.head().id() == *id));
        // Send in event number order, because the rules refuse a number that is too far ahead of those already
        // committed.
        all.sort_by_key(|waiting| waiting.event.head().counter);
        for waiting in all {
            if !OUTBOX.contains(&self.db.read(), &waiting.event.head().id())? {
                // The request that created this event has finished since the queue was read above, so the event is no
                // longer queued.
                continue;
            }
            if self.is_on_ledger(&waiting.event)? {
                self.remove(&waiting.event)?;
            } else if waiting.event.head().not_after < chain::tip(&self.node.view())?.time() {
                self.renew(waiting);
            } else {
                let node = Arc::clone(&self.node);
                self.resubmitted_at().entry(waiting.event.head().id()).or_insert(chain::tip(&node.view())?.height());
                running.spawn(async move {
                    let sent = timeout(RESUBMIT_TIMEOUT, node.submit(waiting.event.clone())).await;
                    (waiting, sent)
                });
            }
        }
        let mut refused = Vec::new();
        while let Some(ended) = running.join_next().await {
            let (waiting, sent) = ended.map_err(|cause| NodeError::new(Code::NodeStopped).caused_by(cause))?;
            let sent = match sent {
                Ok(sent) => sent.map(|_| ()),
                Err(_) => match self.skip_reason(&waiting.event)? {
                    Some(error) => Err(error),
                    // The submission timed out without a rejection, so there is still no quorum. Leave the event
                    // queued.
                    None => continue,
                },
            };
            match sent {
                Ok(()) => self.remove(&waiting.event)?,
                // The submission failed, but the event is on the ledger: it was committed just after the `is_on_ledger`
                // check in the first loop.
                Err(_) if self.is_on_ledger(&waiting.event)? => self.remove(&waiting.event)?,
                // The event's sequence number is too far ahead, but becomes valid once the earlier events are
                // committed. Leave the event queued as it is: if it were signed again, both copies could be applied.
                Err(error) if node::is_counter_ahead(&error) => {}
                Err(error) if node::is_counter_error(&error) || FIXED_BY_SIGNING_AGAIN.contains(&error.code()) => {
                    self.renew(waiting)
                }
                Err(error) if is_final(&error) => {
                    self.node.author().release_counter(waiting.event.head());
                    self.db.write(SCOPE, |tx| {
                        self.delete(tx, &waiting.event).and_then(|()| on_refusal(tx, &waiting.event, &error))
                    })?;
                    refused.push((waiting.event, error));
                }
                // The error is temporary, such as a full event pool. Leave the event queued for the next retry.
                Err(_) => {}
            }
        }
        Ok(refused)
    }

    /// Finds out why `event` is being left out of blocks, since block proposers do not report the events that they
    /// drop. If a block has been committed since the event was resubmitted, checks the event against the newest state
    /// and returns the error, if any.
    fn skip_reason(&self, event: &Event) -> Result<Option<NodeError>> {
        let resubmitted_at = self.resubmitted_at().get(&event.head().id()).copied();
        let height = chain::tip(&self.node.view())?.height();
        if resubmitted_at.is_none_or(|before| height <= before) { Ok(None) } else { self.node.refusal(event) }
    }

    /// Signs a queued event again, because the earlier signed copy can never be accepted. If signing fails, the event
    /// stays queued.
    fn renew(&self, waiting: QueuedEvent) {
        if let Err(error) = self.sign_again(waiting) {
            tracing::error!(code = error.code().as_str(), "what waits for the ledger was not signed anew");
        }
    }

    fn sign_again(&self, waiting: QueuedEvent) -> Result {
        let body = EventBody::decode(waiting.event.head().kind, waiting.event.body()).map_err(|_| broken())?;
        self.replace(&waiting, &body)
    }

    /// Replaces a queued event with a newly signed one that has `body`.
    fn replace(&self, waiting: &QueuedEvent, body: &EventBody) -> Result {
        let (member, role) = sender(&waiting.event)?;
        // Release the old event's sequence number for reuse. The rules refuse numbers that are too far ahead of the
        // committed ones, so hundreds of unused numbers could block all later events.
        self.node.author().release_counter(waiting.event.head());
        let event = self.node.sign(member, role, body)?;
        self.db.write(SCOPE, |tx| {
            self.delete(tx, &waiting.event)?;
            self.insert(tx, &QueuedEvent { event, since: waiting.since })
        })
    }

    fn remove(&self, event: &Event) -> Result {
        self.db.write(SCOPE, |tx| self.delete(tx, event))
    }

    /// Returns true if the ledger has this event or an equivalent one. An equivalent event has the same request ID and
    /// covers all of this event's items. It could be a re-signed copy, or come from another of the member's nodes.
    fn is_on_ledger(&self, event: &Event) -> Result<bool> {
        let view = self.node.view();
        let index = LedgerIndex::new(&view);
        let head = event.head();
        if index.event_index(&head.id())?.is_some() {
            return Ok(true);
        }
        let Ok(body) = EventBody::decode(head.kind, event.body()) else { return Ok(false) };
        let Some(at) = index.find_by_request(head.member, &body.idempotency)? else { return Ok(false) };
        let found = index.event(at)?.and_then(|found| EventBody::decode(found.head().kind, found.body()).ok());
        let named = found.map(|found| items_with_amounts(&found.act)).unwrap_or_default();
        Ok(items_with_amounts(&body.act).iter().all(|named_here| named.contains(named_here)))
    }

    /// Returns true if a running request has locked any of the event's items. That request will report the outcome
    /// itself.
    fn is_being_submitted(&self, event: &Event) -> bool {
        let (items, held) = (self.paths(&items(event)), self.held());
        items.iter().any(|item| held.contains(item))
    }

    fn all(&self) -> Result<Vec<QueuedEvent>> {
        OUTBOX.all(&self.db.read()).values().collect()
    }

    fn insert(&self, tx: &Transaction<'_>, waiting: &QueuedEvent) -> Result {
        let head = waiting.event.head();
        self.targets(&waiting.event).iter().try_for_each(|path| ITEMS.insert(tx, path, &head.kind.encoded()))?;
        OUTBOX.insert(tx, &head.id(), waiting)
    }

    fn delete(&self, tx: &Transaction<'_>, event: &Event) -> Result {
        self.targets(event).iter().try_for_each(|path| ITEMS.remove(tx, path))?;
        OUTBOX.remove(tx, &event.head().id())
    }

    /// Returns the paths of an event's items, or of the lot that it puts on hold.
    fn targets(&self, event: &Event) -> Vec<Path> {
        match EventBody::decode(event.head().kind, event.body()).map(|body| body.act) {
            Ok(Act::LotLock(hold) | Act::LotQuarantine(hold)) => {
                vec![LedgerIndex::new(&self.node.view()).paths().lot(&hold.product, &hold.lot)]
            }
            _ => self.paths(&items(event)),
        }
    }

    fn paths(&self, items: &[CanonicalItem]) -> Vec<Path> {
        let view = self.node.view();
        let paths = LedgerIndex::new(&view).paths();
        items.iter().map(|item| item.path(&paths)).collect()
    }

    fn resubmitted_at(&self) -> MutexGuard<'_, HashMap<Digest, Height>> {
        self.resubmitted_at.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn held(&self) -> MutexGuard<'_, HashSet<Path>> {
        self.held.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for ItemLockGuard<'_> {
    fn drop(&mut self) {
        let mut held = self.outbox.held();
        for item in &self.items {
            held.remove(item);
        }
        drop(held);
        self.outbox.freed.notify_waiters();
    }
}

/// Returns true if a hold on this lot is queued.
pub fn has_hold(index: &LedgerIndex<'_>, product: &ProductCode, lot: &Lot) -> Result<bool> {
    ITEMS.contains(index.view(), &index.paths().lot(product, lot))
}

/// Returns the items of an event.
pub fn items(event: &Event) -> Vec<CanonicalItem> {
    let body = EventBody::decode(event.head().kind, event.body());
    body.map_or_else(|_| Vec::new(), |body| items::affected_by(&body.act))
}

/// Returns the items of an action, with amounts for partial dispensing.
fn items_with_amounts(act: &Act) -> Vec<(CanonicalItem, Option<NonZeroU16>)> {
    let amounts = if let Act::DispensePartly(partly) = act { partly.portions.as_slice() } else { &[] };
    let amounts = amounts.iter().map(|portion| Some(portion.amount)).chain(std::iter::repeat(None));
    items::affected_by(act).into_iter().zip(amounts).collect()
}

/// Returns the error for dispensing an item that has a queued event of `kind`.
pub fn refusal(kind: EventKind) -> NodeError {
    let is_out = matches!(kind, number::DISPENSE | number::DISPENSE_PARTLY);
    NodeError::new(if is_out { Code::NodeOutboxWaiting } else { Code::NodeOutboxAside })
}

/// Returns true if the error is permanent, so that no block will ever include the event.
fn is_final(error: &NodeError) -> bool {
    error.is_rule_refusal() || error.code() == Code::RequestKeyReused
}

fn sender(event: &Event) -> Result<(MemberId, Role)> {
    let head = event.head();
    Ok((head.member, Role::ALL.into_iter().find(|role| *role as u8 == head.role.0).ok_or_else(broken)?))
}

fn broken() -> NodeError {
    OUTBOX.damaged()
}

fn is_of_call(event: &Event, call: &Digest) -> bool {
    EventBody::decode(event.head().kind, event.body()).is_ok_and(|body| body.idempotency == *call)
}

impl Codec for QueuedEvent {
    fn encode(&self, out: &mut Vec<u8>) {
        (self.since, self.event.to_bytes()).encode(out);
    }

    fn decode(reader: &mut Reader<'_>) -> std::result::Result<Self, CodecError> {
        let (since, event): (_, Vec<u8>) = Codec::decode(reader)?;
        Ok(Self { since, event: Event::from_bytes(&event)? })
    }
}

/// Queued events by ID.
const OUTBOX: Table<Digest, QueuedEvent> = Table::new("outbox");

/// The kind of each item's queued event, as a `u16`. Older versions stored the ID of a dispensing instead.
const ITEMS: Table<Path, Vec<u8>> = Table::new("outbox-pack");

const SCOPE: &str = "outbox";

/// The errors that can be fixed by signing the event again: an expired event and an invalid key. Event number errors
/// are checked separately.
const FIXED_BY_SIGNING_AGAIN: [Code; 2] = [Code::Rule(Rule::EventLate), Code::Rule(Rule::EventKey)];

/// Timeout for one resubmission.
const RESUBMIT_TIMEOUT: Duration = Duration::from_secs(5);

/// Maximum wait for the block that a restart interrupted.
const RESUME_TIMEOUT: Duration = Duration::from_secs(5);
