//! Released views of the endpoint declarations. This is the only service module that depends on `http`.

use super::{Endpoint, Verb};
use crate::http::routes;
use medproof_core::event::EventKind;
use medproof_rules::body::number;

/// Every endpoint.
pub const TABLE: &[Endpoint] = routes::ENDPOINTS;

/// Returns the endpoint with this method and path pattern.
pub fn find(verb: Verb, path: &str) -> Option<&'static Endpoint> {
    routes::find(verb, path).map(|route| &route.endpoint)
}

/// Returns the endpoints with this path pattern, one for each method.
pub fn rows(path: &str) -> impl Iterator<Item = &'static Endpoint> {
    routes::endpoints_at(path)
}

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
