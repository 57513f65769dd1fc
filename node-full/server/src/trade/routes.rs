//! Endpoints for orders and deliveries.

use crate::{
    access::StaffRole::{Auditor, GoodsIn, Machine, Pharmacist, Qa},
    http::{handler::on, params::CursorParams, query::describe, route::Route},
    trade::{
        handlers,
        handlers::{delivery, orders},
    },
};
use medproof_pharmacy::{
    domain::trade::types::{
        NewTradeStep, RecordedTradeStep, TradeStepPage,
        orders::{
            CancelOrderRequest, CheckedDelivery, CreditNote, CreditNoteList, NewInvoice, NewOrder, OrderAssignment,
            OrderInvoice, OrderInvoiceList, PurchaseOrder, PurchaseOrderPage,
        },
    },
    workflows::packs::types::ScannedItemInput,
};
use medproof_platform::permission::{READ_ORDERS, SUPPLY_CHAIN};
use medproof_rules::body::number;

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/orders", |method| on(method, handlers::list))
        .summary("Lists orders with their steps")
        .staff(&[Pharmacist, GoodsIn, Auditor, Machine])
        .returns::<TradeStepPage>(),
    Route::post("/v1/orders", |method| on(method, handlers::step))
        .summary("Records one step of a trade, from the order to a discrepancy report")
        .allow_event(number::ORDER)
        .extra_params(&[describe::<handlers::StepParams>, describe::<CursorParams>])
        .body::<NewTradeStep>()
        .returns::<RecordedTradeStep>(),
    Route::get("/v1/purchase-orders", |method| on(method, orders::list))
        .summary("Lists the member's purchases and sales with their status")
        .allow(READ_ORDERS)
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
    Route::post("/v1/purchase-orders/{order}/assign", |method| on(method, orders::assign))
        .summary("Counts a member's packs for an order, if they were shipped and received without one")
        .staff(&[Pharmacist, Qa, Machine])
        .members(SUPPLY_CHAIN)
        .body::<OrderAssignment>()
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
    Route::get("/v1/orders/{order}/credit-notes", |method| on(method, orders::list_credit_notes))
        .summary("Lists the credit notes of an order, and what they leave of its invoices")
        .allow(READ_ORDERS)
        .returns::<CreditNoteList>(),
    Route::post("/v1/orders/{order}/credit-notes", |method| on(method, orders::create_credit_note))
        .summary(
            "Issues a credit note, as the seller of an order; by default for the invoiced packs that were returned",
        )
        .allow_event(number::SALE)
        .body::<NewInvoice>()
        .returns::<CreditNote>(),
    Route::post("/v1/deliveries/check", |method| on(method, delivery::check))
        .summary("Compares a delivery with its despatch advice and order: missing, surplus and mismatched packs")
        .staff(&[Pharmacist, GoodsIn, Machine])
        .read_only()
        .body::<Vec<ScannedItemInput>>()
        .returns::<CheckedDelivery>(),
];
