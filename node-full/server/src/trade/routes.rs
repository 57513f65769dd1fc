//! Endpoints for orders and deliveries.

use crate::{
    access::{
        StaffRole::{Auditor, GoodsIn, Machine, Pharmacist},
        permission::READ_ORDERS,
    },
    http::{
        params::{LIMIT, QueryParam, optional, required},
        route::Route,
    },
    packs::types::ScannedItemInput,
    trade::{
        handlers::{self, delivery, orders},
        types::{
            NewTradeStep, RecordedTradeStep, TradeStepPage,
            orders::{
                CancelOrderRequest, CheckedDelivery, NewInvoice, NewOrder, OrderInvoice, OrderInvoiceList,
                PurchaseOrder, PurchaseOrderPage,
            },
        },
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
    Route::get("/v1/purchase-orders", |method| on(method, orders::list))
        .summary("Lists the member's purchases and sales with their status")
        .allow(READ_ORDERS)
        .query(&[
            optional("status", "one or more of open, partly-delivered, delivered and cancelled, separated by commas"),
            optional("buyer", "the buyer's member ID"),
            optional("supplier", "a member ID, or a part of an outside supplier's name"),
            optional("product", "the code of an ordered product"),
            optional("before", "the `next` value of the previous page"),
            LIMIT,
        ])
        .returns::<PurchaseOrderPage>(),
    Route::post("/v1/purchase-orders", |method| on(method, orders::create))
        .summary("Places an order with a member or an outside supplier")
        .allow_event(number::ORDER)
        .body::<NewOrder>()
        .returns::<PurchaseOrder>(),
    Route::get("/v1/purchase-orders/{order}", |method| on(method, orders::show))
        .summary("Returns an order by its number or ID, with the progress of each line")
        .staff(&[Pharmacist, GoodsIn, Auditor, Machine])
        .returns::<PurchaseOrder>(),
    Route::post("/v1/purchase-orders/{order}/cancel", |method| on(method, orders::cancel))
        .summary("Cancels the outstanding part of an order")
        .allow_event(number::ORDER)
        .body::<CancelOrderRequest>()
        .returns::<PurchaseOrder>(),
    Route::get("/v1/orders/{order}/invoices", |method| on(method, orders::list_invoices))
        .summary("Lists the invoices of an order")
        .allow(READ_ORDERS)
        .returns::<OrderInvoiceList>(),
    Route::post("/v1/orders/{order}/invoices", |method| on(method, orders::create_invoice))
        .summary("Issues an invoice, as the seller of an order")
        .allow_event(number::SALE)
        .body::<NewInvoice>()
        .returns::<OrderInvoice>(),
    Route::post("/v1/deliveries/check", |method| on(method, delivery::check))
        .summary("Compares a delivery with its despatch advice and order: missing, surplus and mismatched packs")
        .staff(&[Pharmacist, GoodsIn, Machine])
        .read_only()
        .query(&[required("advice", "the trade id of the despatch advice")])
        .body::<Vec<ScannedItemInput>>()
        .returns::<CheckedDelivery>(),
];

/// The query parameters for listing trade steps. `POST /v1/orders` also declares them, to stay compatible with OpenAPI
/// documents that have already been published.
const LIST_PARAMS: &[QueryParam] = &[
    optional("awaited", "`true` returns only incoming despatches that have not been received"),
    optional("unsent", "`true` returns only incoming orders with no despatch yet"),
    optional("before", "the `next` value of the previous page"),
    LIMIT,
];
