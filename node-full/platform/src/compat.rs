//! Deprecated names from earlier releases. New code must not use them.

use crate::{
    submit::outbox::{ItemLockGuard, Outbox},
    witnesses::WitnessClient,
};
use medproof_basics::{
    error::{NodeError, Result},
    rows::RowChange,
};
use medproof_core::{event::Event, hash::Digest, identity::MemberId};
use medproof_ledger::{genesis_file::Role, node::SubmitStatus};
use medproof_rules::body::EventBody;
use std::{sync::Arc, time::Duration};

#[doc(hidden)]
impl Outbox {
    #[deprecated(note = "renamed to `submit`")]
    pub async fn enter(
        &self,
        guard: &ItemLockGuard<'_>,
        actor: (MemberId, Role),
        body: &EventBody,
        commit_timeout: Duration,
    ) -> Result<SubmitStatus> {
        self.submit(guard, actor, body, commit_timeout).await
    }

    #[deprecated(note = "renamed to `find_by_request`")]
    pub fn of_call(&self, member: MemberId, call: &Digest) -> Result<Option<Event>> {
        self.find_by_request(member, call)
    }

    /// Like [`Self::retry`], with a function that returns raw rows.
    pub async fn retry_all(
        &self,
        on_refusal: impl Fn(&Event, &NodeError) -> Result<Vec<RowChange>>,
    ) -> Result<Vec<(Event, NodeError)>> {
        self.retry(|tx, event, error| on_refusal(event, error).map(|changes| tx.apply(changes))).await
    }

    #[deprecated(note = "renamed to `retry`")]
    pub async fn tend(
        &self,
        on_refusal: impl Fn(&Event, &NodeError) -> Result<Vec<RowChange>>,
    ) -> Result<Vec<(Event, NodeError)>> {
        self.retry_all(on_refusal).await
    }
}

#[doc(hidden)]
impl WitnessClient {
    #[deprecated(note = "renamed to `run`")]
    pub async fn keep(self: Arc<Self>) {
        self.run().await
    }
}
