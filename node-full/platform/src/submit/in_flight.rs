//! Tracks events that are waiting for a quorum. A retried request then resends the same event, so the event is applied
//! only once.

use crate::{audit::service::details, submit::network::delay_reason};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{event::Event, hash::Digest, identity::MemberId};
use medproof_ledger::{
    genesis_file::Role,
    node::{Node, SubmitStatus, is_counter_error},
    pool::EventReceipt,
};
use medproof_rules::body::EventBody;
use std::{
    collections::HashMap,
    sync::{Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tokio::{
    sync::{Semaphore, SemaphorePermit},
    time::timeout,
};

/// A map from request IDs to the IDs of their pending signed events. The events themselves are in the ledger's pool.
#[derive(Debug)]
pub struct InFlightEvents {
    events: Mutex<HashMap<Digest, Digest>>,
    /// Permits for large requests that are waiting for other validators.
    bulk: Semaphore,
}

impl Default for InFlightEvents {
    fn default() -> Self {
        Self { events: Mutex::default(), bulk: Semaphore::new(MAX_BULK_REQUESTS) }
    }
}

impl InFlightEvents {
    /// Signs and submits `body`, or resubmits the event that is already pending for the same request. Fails immediately
    /// if the newest state rejects the event. If no block includes it within `commit_timeout`, the event stays pending
    /// and the error is `node.quorum` or `node.slow`.
    pub async fn send(
        &self,
        node: &Node,
        (member, role): (MemberId, Role),
        body: &EventBody,
        commit_timeout: Duration,
    ) -> Result<EventReceipt> {
        let call = body.idempotency;
        if let Some(event) = self.waiting(node, &call) {
            match timeout(commit_timeout, node.submit(event)).await {
                Err(_) => return Err(delay_reason(node)),
                // An event from before the node's restart has used this pending event's sequence number. Continue
                // below, where the body is signed again with a new number.
                Ok(Err(error)) if is_counter_error(&error) => {}
                Ok(sent) => return self.finish(body, sent),
            }
        }
        let _permit = self.acquire_permit(node, body).await?;
        let note = |event: &Event| {
            self.track(node, call, event);
            Ok(())
        };
        match node.act_within(member, role, body, commit_timeout, &note).await {
            Ok(SubmitStatus::Waiting(event)) if node.ledger().pool().event(&event.head().id()).is_some() => {
                Err(delay_reason(node))
            }
            Ok(SubmitStatus::Waiting(_)) => self.finish(body, Err(NodeError::new(Code::NodeBusy))),
            Ok(SubmitStatus::Accepted(receipt)) => self.finish(body, Ok(receipt)),
            Err(error) => self.finish(body, Err(error)),
        }
    }

    /// Acquires a permit if the request is large. Fails with `node.busy` if none is available soon.
    async fn acquire_permit(&self, node: &Node, body: &EventBody) -> Result<Option<SemaphorePermit<'_>>> {
        if node.is_alone() || body.to_bytes().len() <= BULK_BYTES {
            return Ok(None);
        }
        Ok(timeout(BULK_PERMIT_TIMEOUT, self.bulk.acquire()).await.map_err(|_| NodeError::new(Code::NodeBusy))?.ok())
    }

    fn finish(&self, body: &EventBody, sent: Result<EventReceipt>) -> Result<EventReceipt> {
        self.lock().remove(&body.idempotency);
        if sent.is_ok() {
            details::note_act(&body.act);
        }
        sent
    }

    fn track(&self, node: &Node, call: Digest, event: &Event) {
        let mut events = self.lock();
        if events.len() >= PRUNE_THRESHOLD {
            events.retain(|_, id| node.ledger().pool().event(id).is_some());
        }
        if call != Digest::ZERO {
            events.insert(call, event.head().id());
        }
    }

    /// Returns the pending event that was signed for the request ID `call`.
    pub fn waiting(&self, node: &Node, call: &Digest) -> Option<Event> {
        let id = self.lock().get(call).copied()?;
        node.ledger().pool().event(&id)
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<Digest, Digest>> {
        self.events.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Maximum number of concurrent large requests. Blocks take events in order of arrival, so without a limit a dispensing
/// or recall would wait behind every large request. Two are enough to keep the validators busy: one for the current
/// block and one for the next.
const MAX_BULK_REQUESTS: usize = 2;
const BULK_PERMIT_TIMEOUT: Duration = Duration::from_millis(500);

/// The size above which a request counts as large: a few hundred packs.
const BULK_BYTES: usize = 4_096;

/// When this many requests are tracked, the entries that are no longer pending are removed.
const PRUNE_THRESHOLD: usize = 10_000;
