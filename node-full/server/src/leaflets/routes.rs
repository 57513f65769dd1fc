//! Endpoints for leaflets.

use super::handlers;
use crate::{
    access::RateLimitClass,
    http::{
        handler::on,
        response::{BINARY, JPEG, LEAFLET},
        route::{MIB, Route},
    },
};
use medproof_pharmacy::domain::leaflets::types::{
    LeafletHistory, LeafletPreview, LeafletWithdrawal, NewLeaflet, PublishedLeaflet,
};
use medproof_platform::{
    permission::{ALL_STAFF, PUBLISH_LEAFLET},
    submit::types::LedgerReceipt,
};

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/leaflets/proof", |method| on(method, handlers::proof))
        .summary("Returns a product's current leaflets in one language and market, or their absence, with the proof")
        .public(RateLimitClass::Query)
        .produces(&[LEAFLET]),
    Route::get("/v1/leaflets/picture", |method| on(method, handlers::picture))
        .summary("Returns a leaflet's picture or a pack's photo")
        .public(RateLimitClass::Query)
        .produces(&["image/png", JPEG, "image/gif", "image/webp"]),
    Route::get("/v1/leaflets", |method| on(method, handlers::history))
        .summary("Lists a product's current and former leaflets")
        .staff(ALL_STAFF)
        .returns::<LeafletHistory>(),
    Route::get("/v1/leaflets/original", |method| on(method, handlers::original))
        .summary("Returns a leaflet's source file or approved original")
        .staff(ALL_STAFF)
        .produces(&[BINARY]),
    Route::post("/v1/leaflets/preview", |method| on(method, handlers::preview))
        .summary("Converts a leaflet and shows the effect of publishing it")
        .allow(PUBLISH_LEAFLET)
        .read_only()
        .max_body(16 * MIB)
        .body::<NewLeaflet>()
        .returns::<LeafletPreview>(),
    Route::post("/v1/leaflets", |method| on(method, handlers::publish))
        .summary("Publishes a previewed leaflet, as the product's issuer or a regulator")
        .allow(PUBLISH_LEAFLET)
        .max_body(16 * MIB)
        .body::<NewLeaflet>()
        .returns::<PublishedLeaflet>(),
    Route::post("/v1/leaflets/withdraw", |method| on(method, handlers::withdraw))
        .summary("Withdraws a current leaflet")
        .allow(PUBLISH_LEAFLET)
        .body::<LeafletWithdrawal>()
        .returns::<LedgerReceipt>(),
];
