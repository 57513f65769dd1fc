//! A call by which somebody has their member do something: signed and sent once, however often it is made.

use super::{access::Caller, role, services::Services};
use crate::{
    api::{code::Code, fault::Fault, problem::Problem, recorded::Recorded, text},
    ledger::{genesis_file::Role, index::Index, keyring::to_hex, pool::Receipt},
};
use medproof_core::{
    encoding::Message,
    event::{Event, EventKind},
    hash::Digest,
    log::LeafIndex,
};
use medproof_rules::body::{Act, Body, Capacity};
use std::time::Duration;

/// Who has their member do something.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Call<'a> {
    pub(crate) caller: &'a Caller,
    /// The member role that the caller named, if one was.
    pub(crate) role: Option<&'a str>,
    /// What the event's body carries of the call; all zero without an idempotency key.
    pub(crate) id: Digest,
}

impl Call<'_> {
    /// The member role in which an event of `kind` is sent.
    pub(crate) fn role(
        &self,
        services: &Services,
        kind: EventKind,
        capacity: Option<Capacity>,
    ) -> Result<Role, Problem> {
        Ok(role::named_or_allowed(&services.node, self.caller, self.role, kind, capacity)?)
    }

    /// Validates the text in an action, then signs and sends it.
    pub(crate) async fn submit(&self, services: &Services, act: Act) -> Result<Recorded, Problem> {
        text::check_act(&act)?;
        Ok(recorded(&self.send(services, Body::new(self.id, act), None).await?))
    }

    /// Signs and sends a body.
    pub(crate) async fn send(
        &self,
        services: &Services,
        body: Body,
        capacity: Option<Capacity>,
    ) -> Result<Receipt, Problem> {
        self.send_as(services, body, |kind| self.role(services, kind, capacity)).await
    }

    /// [`Self::send`], in the role that `role` gives for the kind of event.
    pub(crate) async fn send_as(
        &self,
        services: &Services,
        body: Body,
        role: impl FnOnce(EventKind) -> Result<Role, Problem>,
    ) -> Result<Receipt, Problem> {
        let kind = body.kind();
        if let Some((_, receipt)) = self.sent_before(services)? {
            return Ok(receipt);
        }
        let role = role(kind)?;
        let sent = services.sent.send(&services.node, (self.caller.member, role), &body, patience(services)).await;
        // An earlier try, from before a restart, may have got there meanwhile.
        if sent.is_err()
            && let Some((_, receipt)) = self.sent_before(services)?
        {
            return Ok(receipt);
        }
        sent.map_err(|fault| match fault.code() {
            Code::NodeQuorum | Code::NodeSlow | Code::NodeBusy => Problem::from(fault).retry_after_s(RETRY_S),
            _ => Problem::from(fault).of_kind(kind),
        })
    }

    /// The event of the same call, if it is on the ledger already: the node fell between the block and its answer, or the
    /// call was made at another node of the member first.
    pub(crate) fn sent_before(&self, services: &Services) -> Result<Option<(Event, Receipt)>, Problem> {
        let index = Index::new(&services.node.view()).of_call(self.caller.member, &self.id)?;
        index.map(|index| placed(services, index)).transpose()
    }
}

/// The event at a place in the log, and the receipt for it.
pub(crate) fn placed(services: &Services, index: LeafIndex) -> Result<(Event, Receipt), Problem> {
    let view = services.node.view();
    let fault = |cause| Problem::from(Fault::from(cause));
    let placed = view.event(index).map_err(fault)?.ok_or_else(|| Problem::new(Code::NodeIndex))?;
    let header = view.header(placed.height).map_err(fault)?.ok_or_else(|| Problem::new(Code::NodeIndex))?;
    let event = Event::from_bytes(&placed.event).map_err(|_| Problem::new(Code::NodeIndex))?;
    let receipt = Receipt { id: event.head().id(), height: placed.height, time: header.time(), index };
    Ok((event, receipt))
}

/// Converts a receipt to its JSON form.
pub(crate) fn recorded(receipt: &Receipt) -> Recorded {
    Recorded { event: to_hex(&receipt.id.0), height: receipt.height.0, index: receipt.index.0, time_ms: receipt.time.0 }
}

/// How long a call waits for the ledger.
pub(crate) fn patience(services: &Services) -> Duration {
    services.node.config().api.timeouts.change_s.duration()
}

/// When it is worth asking again.
pub(crate) const RETRY_S: u64 = 10;
