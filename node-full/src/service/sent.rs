//! Events of calls that no quorum has answered yet: the same call, made again, sends the same event, which counts once.

use super::network::why_late;
use crate::{
    api::{
        code::Code,
        fault::{Fault, Result},
    },
    ledger::{
        genesis_file::Role,
        node::{Acted, Node, is_about_number},
        pool::Receipt,
    },
};
use medproof_core::{event::Event, hash::Digest, identity::MemberId};
use medproof_rules::body::Body;
use std::{
    collections::HashMap,
    sync::{Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tokio::{
    sync::{Semaphore, SemaphorePermit},
    time::timeout,
};

/// The event that was signed for each call, by its id. The pool has the events themselves.
#[derive(Debug)]
pub struct Sent {
    events: Mutex<HashMap<Digest, Digest>>,
    /// Places for large calls that wait for other validators.
    bulk: Semaphore,
}

impl Default for Sent {
    fn default() -> Self {
        Self { events: Mutex::default(), bulk: Semaphore::new(MOST_BULK) }
    }
}

impl Sent {
    /// Signs `body` and sends it, or sends again what was signed for the same call and still waits. What the newest state
    /// refuses is refused at once; what no block takes within `patience` stays on its way: `node.quorum` or `node.slow`.
    pub async fn send(
        &self,
        node: &Node,
        (member, role): (MemberId, Role),
        body: &Body,
        patience: Duration,
    ) -> Result<Receipt> {
        let call = body.idempotency;
        if let Some(event) = self.waiting(node, &call) {
            match timeout(patience, node.submit(event)).await {
                Err(_) => return Err(why_late(node)),
                // Its number was used meanwhile, by an event from before a restart: it is signed anew.
                Ok(Err(fault)) if is_about_number(&fault) => {}
                Ok(sent) => return self.answered(&call, sent),
            }
        }
        let _place = self.place(node, body).await?;
        let note = |event: &Event| {
            self.note(node, call, event);
            Ok(())
        };
        match node.act_within(member, role, body, patience, &note).await {
            Ok(Acted::Waiting(event)) if node.ledger().pool().event(&event.head().id()).is_some() => {
                Err(why_late(node))
            }
            Ok(Acted::Waiting(_)) => self.answered(&call, Err(Fault::new(Code::NodeBusy))),
            Ok(Acted::Accepted(receipt)) => self.answered(&call, Ok(receipt)),
            Err(fault) => self.answered(&call, Err(fault)),
        }
    }

    /// A place, if the call needs one. Refused with `node.busy` if none becomes free soon.
    async fn place(&self, node: &Node, body: &Body) -> Result<Option<SemaphorePermit<'_>>> {
        if node.is_alone() || body.to_bytes().len() <= BULK_BYTES {
            return Ok(None);
        }
        Ok(timeout(BULK_PATIENCE, self.bulk.acquire()).await.map_err(|_| Fault::new(Code::NodeBusy))?.ok())
    }

    fn answered(&self, call: &Digest, sent: Result<Receipt>) -> Result<Receipt> {
        self.lock().remove(call);
        sent
    }

    fn note(&self, node: &Node, call: Digest, event: &Event) {
        let mut events = self.lock();
        if events.len() >= MOST {
            events.retain(|_, id| node.ledger().pool().event(id).is_some());
        }
        if call != Digest::ZERO {
            events.insert(call, event.head().id());
        }
    }

    /// What was signed for `call` and still waits.
    pub fn waiting(&self, node: &Node, call: &Digest) -> Option<Event> {
        let id = self.lock().get(call).copied()?;
        node.ledger().pool().event(&id)
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<Digest, Digest>> {
        self.events.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Blocks take events in the order of arrival, so a dispense or a recall waits behind every member's large calls. Two keep
/// the validators busy: one in the block that is being decided, and one for the next.
const MOST_BULK: usize = 2;
const BULK_PATIENCE: Duration = Duration::from_millis(500);

/// A large call: some hundred packs.
const BULK_BYTES: usize = 4_096;

/// How many calls are remembered before those whose event waits no longer are forgotten.
const MOST: usize = 10_000;
