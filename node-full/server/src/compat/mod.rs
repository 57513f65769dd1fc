//! Deprecated names from earlier releases. New code must not use them.

pub(crate) mod adapters;

use crate::{
    domain::members::service::approval::{ApprovalProgress, ApprovalRequest, DecodedRequest},
    http::{IdempotencyStore, android_app::AndroidApp, middleware::AuthMiddleware, pages::StaticPages},
    interop::epcis::service::{
        capture::{CaptureService, CapturedEvent, EventCommitmentProof},
        subscriptions::{SubscribedQuery, SubscriptionCursor, SubscriptionService},
    },
    platform::{
        submit::outbox::{ItemLockGuard, Outbox},
        witnesses::WitnessClient,
    },
    services::Services,
    workflows::lists::{import::ImportPlan, types::import::RowOutcome},
};
use medproof_basics::{
    error::{NodeError, Result},
    rows::{RowChange, RowStore},
};
use medproof_core::{
    anchor::Anchor,
    event::{Event, EventKind},
    hash::Digest,
    header::UnixMillis,
    identity::MemberId,
};
use medproof_epcis::document::{Document, ReceivedEvent};
use medproof_ledger::{genesis_file::Role, node::SubmitStatus};
use medproof_rules::body::{EventBody, number};
use medproof_store::StoreView;
use std::{sync::Arc, time::Duration};

#[doc(hidden)]
impl AuthMiddleware {
    #[deprecated(note = "renamed to `run_cleanup`")]
    pub async fn keep(self: Arc<Self>) {
        self.run_cleanup().await
    }
}

#[doc(hidden)]
impl StaticPages {
    #[deprecated(note = "renamed to `with_android_app`")]
    pub fn offering(self, app: AndroidApp) -> Self {
        self.with_android_app(app)
    }
}

#[doc(hidden)]
impl IdempotencyStore {
    #[deprecated(note = "renamed to `remove_expired`")]
    pub fn forget_old(&self, now: UnixMillis) -> Result {
        self.remove_expired(now)
    }
}

#[doc(hidden)]
impl ApprovalRequest {
    #[deprecated(note = "renamed to `check_not_expired`")]
    pub fn require_in_time(&self, now: UnixMillis) -> Result {
        self.check_not_expired(now)
    }

    #[deprecated(note = "renamed to `progress`")]
    pub fn standing(&self, decoded: &DecodedRequest) -> Result<ApprovalProgress> {
        self.progress(decoded)
    }
}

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
impl ImportPlan {
    #[deprecated(note = "renamed to `row_outcomes`")]
    pub fn fates(&self) -> [&[RowOutcome]; 2] {
        self.row_outcomes()
    }
}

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
impl Services {
    #[deprecated(note = "renamed to `run_maintenance`")]
    pub async fn keep(self: Arc<Self>) {
        self.run_maintenance().await
    }

    #[deprecated(note = "renamed to `run_anchor_renewal`")]
    pub async fn keep_anchors(self: Arc<Self>) {
        self.run_anchor_renewal().await
    }

    #[deprecated(note = "renamed to `run_record_commitments`")]
    pub async fn keep_commitments(self: Arc<Self>) {
        self.run_record_commitments().await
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

#[doc(hidden)]
impl WitnessClient {
    #[deprecated(note = "renamed to `run`")]
    pub async fn keep(self: Arc<Self>) {
        self.run().await
    }
}

/// Has no state: wards, reorder levels and the stock book are tables of the node.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Inventory;

impl Inventory {
    /// Creates the placeholder.
    pub fn new(_: Arc<dyn RowStore>) -> Self {
        Self
    }
}

/// Has no state: the indexes of trade steps and orders are tables of the node.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct TradeIndex;

/// The released pack actions: each path with the kind of event it records. New actions do not belong here.
pub const PACK_ACTIONS: [(&str, EventKind); 18] = [
    ("/v1/packs/ship", number::SHIP),
    ("/v1/packs/ship-cancel", number::SHIP_CANCEL),
    ("/v1/packs/return", number::RETURN),
    ("/v1/packs/receive", number::RECEIVE),
    ("/v1/packs/put-away", number::PUT_AWAY),
    ("/v1/packs/ward-issue", number::WARD_ISSUE),
    ("/v1/packs/dispense", number::DISPENSE),
    ("/v1/packs/dispense-partly", number::DISPENSE_PARTLY),
    ("/v1/packs/sample", number::SAMPLE),
    ("/v1/packs/export", number::EXPORT),
    ("/v1/packs/destroy", number::DESTROY),
    ("/v1/packs/stolen", number::STOLEN),
    ("/v1/packs/undo", number::UNDO),
    ("/v1/packs/take-back", number::TAKE_BACK),
    ("/v1/packs/lock", number::LOCK),
    ("/v1/packs/unlock", number::UNLOCK),
    ("/v1/packs/quarantine", number::QUARANTINE),
    ("/v1/packs/release", number::RELEASE),
];
