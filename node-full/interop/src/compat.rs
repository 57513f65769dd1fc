//! Deprecated names from earlier releases. New code must not use them.

use crate::epcis::service::{
    capture::{CaptureService, CapturedEvent, EventCommitmentProof},
    subscriptions::{SubscribedQuery, SubscriptionCursor, SubscriptionService},
};
use medproof_basics::{
    error::{NodeError, Result},
    rows::RowStore,
};
use medproof_core::{anchor::Anchor, header::UnixMillis, identity::MemberId};
use medproof_epcis::document::{Document, ReceivedEvent};
use medproof_store::StoreView;
use std::sync::Arc;

#[doc(hidden)]
impl EventCommitmentProof {
    #[deprecated(note = "renamed to `build`")]
    pub fn draw(view: &StoreView, anchor: &Anchor, stored: &CapturedEvent) -> Result<Option<Self>> {
        Self::build(view, anchor, stored)
    }
}

#[doc(hidden)]
impl CaptureService {
    #[deprecated(note = "renamed to `conflicting_events`")]
    pub fn taken<'d>(&self, member: MemberId, document: &'d Document<'d>) -> Result<Vec<&'d ReceivedEvent<'d>>> {
        self.conflicting_events(member, document)
    }
}

#[doc(hidden)]
impl SubscriptionCursor {
    #[deprecated(note = "renamed to `deliver`")]
    pub fn tell<E: From<NodeError>>(
        &mut self,
        rows: &dyn RowStore,
        subscribed: SubscribedQuery<'_>,
        now: UnixMillis,
        send: impl FnMut(String) -> std::result::Result<(), E>,
        save: impl FnMut(&Self) -> std::result::Result<(), E>,
    ) -> std::result::Result<(), E> {
        self.deliver(rows, subscribed, now, send, save)
    }
}

#[doc(hidden)]
impl SubscriptionService {
    #[deprecated(note = "renamed to `run`")]
    pub async fn keep(self: Arc<Self>) {
        self.run().await
    }
}
