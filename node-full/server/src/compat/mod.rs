//! Deprecated names from earlier releases. New code must not use them.

pub(crate) mod adapters;
pub(crate) mod bodies;

use crate::{
    http::{IdempotencyStore, android_app::AndroidApp, middleware::AuthMiddleware, pages::StaticPages},
    services::Services,
};
use medproof_basics::{error::Result, rows::RowStore};
use medproof_core::{event::EventKind, header::UnixMillis};
use medproof_rules::body::number;
use std::sync::Arc;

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
