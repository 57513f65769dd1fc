//! Endpoints for orders and deliveries.

use crate::{
    access::StaffRole::{Auditor, GoodsIn, Machine, Pharmacist},
    http::{
        params::{LIMIT, QueryParam, optional, required},
        route::Route,
    },
    packs::types::ScannedItemInput,
    trade::{
        handlers::{self, delivery},
        types::{DeliveryReport, NewTradeStep, RecordedTradeStep, TradeStepPage},
    },
};
use axum::routing::on;
use medproof_rules::body::number;

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/orders", |method| on(method, handlers::list))
        .summary("Lists orders with their steps")
        .staff(&[Pharmacist, GoodsIn, Auditor, Machine])
        .query(LIST_PARAMS)
        .returns::<TradeStepPage>(),
    Route::post("/v1/orders", |method| on(method, handlers::step))
        .summary("Records one step of a trade, from the order to a discrepancy report")
        .allow_event(number::ORDER)
        .query(LIST_PARAMS)
        .body::<NewTradeStep>()
        .returns::<RecordedTradeStep>(),
    Route::post("/v1/deliveries/check", |method| on(method, delivery::check))
        .summary("Compares a delivery with its despatch advice: missing, surplus and mismatched packs")
        .staff(&[Pharmacist, GoodsIn, Machine])
        .read_only()
        .query(&[required("advice", "the trade id of the despatch advice")])
        .body::<Vec<ScannedItemInput>>()
        .returns::<DeliveryReport>(),
];

/// The query parameters for listing trade steps. `POST /v1/orders` also declares them, to stay compatible with OpenAPI
/// documents that have already been published.
const LIST_PARAMS: &[QueryParam] = &[
    optional("awaited", "`true` returns only incoming despatches that have not been received"),
    optional("unsent", "`true` returns only incoming orders with no despatch yet"),
    optional("before", "the `next` value of the previous page"),
    LIMIT,
];
