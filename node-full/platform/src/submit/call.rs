//! Requests made on behalf of a member. Each is signed and submitted only once, however often it is retried.

use super::{Submitter, role};
use crate::{api::problem::Problem, contract_log, submit::types::LedgerReceipt};
use medproof_basics::{caller::Caller, code::Code, error::NodeError, keyring::to_hex, text};
use medproof_core::{
    encoding::Message,
    event::{Event, EventKind},
    hash::{Digest, sha256},
    log::LeafIndex,
};
use medproof_ledger::{genesis_file::Role, index::LedgerIndex, node::Node, pool::EventReceipt};
use medproof_rules::body::{Act, Capacity, EventBody};
use std::time::Duration;

/// An authenticated request made on behalf of a member.
#[derive(Clone, Copy, Debug)]
pub struct MemberRequest<'a> {
    /// The person or client application.
    pub caller: &'a Caller,
    /// The member role that the caller requested, if any.
    pub role: Option<&'a str>,
    /// The request ID stored in the event body. All zero if there is no idempotency key.
    pub id: Digest,
}

impl MemberRequest<'_> {
    /// Chooses the member role for sending an event of `kind`.
    pub fn role(&self, node: &Node, kind: EventKind, capacity: Option<Capacity>) -> Result<Role, Problem> {
        Ok(role::requested_or_default_role(node, self.caller, self.role, kind, capacity)?)
    }

    /// Derives the request for one of several events that this request sends. A request without an ID has steps without
    /// one.
    #[must_use]
    pub fn step(&self, content: &[u8]) -> Self {
        let derived = || medproof_rules::body::idempotency(self.caller.member, &sha256(content).0, &self.id.0);
        Self { id: if self.id == Digest::ZERO { Digest::ZERO } else { derived() }, ..*self }
    }

    /// Dry-runs an action against the newest state. Nothing is sent.
    pub fn check(&self, node: &Node, act: Act) -> Result<(), Problem> {
        let role = self.role(node, act.kind(), act.items().map(|items| items.capacity))?;
        Ok(node.check(self.caller.member, role, &EventBody::new(Digest::ZERO, act))?)
    }

    /// Validates the text fields of an action, then signs and sends the action.
    pub async fn submit(&self, submitter: Submitter<'_>, act: Act) -> Result<LedgerReceipt, Problem> {
        text::check_act(&act)?;
        Ok(recorded(&self.send(submitter, EventBody::new(self.id, act), None).await?))
    }

    /// Signs and sends a body.
    pub async fn send(
        &self,
        submitter: Submitter<'_>,
        body: EventBody,
        capacity: Option<Capacity>,
    ) -> Result<EventReceipt, Problem> {
        self.send_as(submitter, body, |kind| self.role(submitter.node, kind, capacity)).await
    }

    /// Like [`Self::send`], but uses `role` to choose the member role.
    pub async fn send_as(
        &self,
        submitter: Submitter<'_>,
        body: EventBody,
        role: impl FnOnce(EventKind) -> Result<Role, Problem>,
    ) -> Result<EventReceipt, Problem> {
        let kind = body.kind();
        if let Some((_, receipt)) = self.sent_before(submitter.node)? {
            return Ok(receipt);
        }
        let role = role(kind)?;
        let sent = submitter
            .sent
            .send(submitter.node, (self.caller.member, role), &body, commit_timeout(submitter.node))
            .await;
        // If sending failed, look for this request on the ledger again. An attempt made before the node restarted may
        // have been committed in the meantime, in which case the request succeeded.
        if sent.is_err()
            && let Some((_, receipt)) = self.sent_before(submitter.node)?
        {
            return Ok(receipt);
        }
        match &sent {
            Ok(receipt) => contract_log::note_quarantines(submitter.node, kind, receipt.index)?,
            Err(error) => contract_log::record_refusal(submitter.node, self.caller.member, error)?,
        }
        sent.map_err(|error| match error.code() {
            Code::NodeQuorum | Code::NodeSlow | Code::NodeBusy => Problem::from(error).retry_after_s(RETRY_S),
            _ => Problem::from(error).of_kind(kind),
        })
    }

    /// Returns this request's event if it is already on the ledger. That happens if the node crashed between committing
    /// and responding, or if another of the member's nodes handled the request first.
    pub fn sent_before(&self, node: &Node) -> Result<Option<(Event, EventReceipt)>, Problem> {
        let index = LedgerIndex::new(&node.view()).find_by_request(self.caller.member, &self.id)?;
        let Some((event, receipt)) = index.map(|index| event_with_receipt(node, index)).transpose()? else {
            return Ok(None);
        };
        contract_log::note_quarantines(node, event.head().kind, receipt.index)?;
        Ok(Some((event, receipt)))
    }
}

/// Returns the event at a log index, with its receipt.
pub fn event_with_receipt(node: &Node, index: LeafIndex) -> Result<(Event, EventReceipt), Problem> {
    let view = node.view();
    let to_problem = |cause| Problem::from(NodeError::from(cause));
    let placed = view.event(index).map_err(to_problem)?.ok_or_else(|| Problem::new(Code::NodeIndex))?;
    let header = view.header(placed.height).map_err(to_problem)?.ok_or_else(|| Problem::new(Code::NodeIndex))?;
    let event = Event::from_bytes(&placed.event).map_err(|_| Problem::new(Code::NodeIndex))?;
    let receipt = EventReceipt { id: event.head().id(), height: placed.height, time: header.time(), index };
    Ok((event, receipt))
}

/// Converts a receipt to its JSON form.
pub fn recorded(receipt: &EventReceipt) -> LedgerReceipt {
    LedgerReceipt {
        event: to_hex(&receipt.id.0),
        height: receipt.height.0,
        index: receipt.index.0,
        time_ms: receipt.time.0,
    }
}

/// Returns how long a request waits for the ledger.
pub fn commit_timeout(node: &Node) -> Duration {
    node.config().api.timeouts.change_s.duration()
}

/// The suggested retry delay, in seconds.
pub const RETRY_S: u64 = 10;
