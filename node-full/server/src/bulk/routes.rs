//! Endpoints for stock without serials.

use crate::{
    access::StaffRole::{Admin, Auditor, GoodsIn, Machine, Nurse, Pharmacist, Qa},
    bulk::handlers,
    http::{handler::on, route::Route},
};
use medproof_pharmacy::domain::stock::counted::types::{
    CountedBalances, JournalAnchored, JournalCheck, JournalPage, RequestLine, StockDeliveryRequest, StockMoveRequest,
    StockSaleRequest, StockWriteOffRequest,
};
use medproof_pharmacy::domain::trade::types::orders::ShippedBatches;
use medproof_pharmacy::workflows::corrections::removal::EntryReversal;
use medproof_platform::permission::{READ_ORDERS, STOCK_READERS, SUPPLY_CHAIN};

pub(crate) const ROUTES: &[Route] = &[
    Route::post("/v1/stock/receive", |method| on(method, handlers::receive))
        .summary("Receives stock without serials")
        .staff(&[Pharmacist, GoodsIn, Machine])
        .members(SUPPLY_CHAIN)
        .body::<StockDeliveryRequest<RequestLine>>()
        .returns::<JournalPage>(),
    Route::post("/v1/stock/move", |method| on(method, handlers::transfer))
        .summary("Moves stock without serials between the store and wards")
        .staff(&[Nurse, Pharmacist, GoodsIn, Machine])
        .members(SUPPLY_CHAIN)
        .body::<StockMoveRequest<RequestLine>>()
        .returns::<JournalPage>(),
    Route::post("/v1/stock/write-off", |method| on(method, handlers::write_off))
        .summary("Writes off stock without serials")
        .staff(&[Pharmacist, Qa, Machine])
        .members(SUPPLY_CHAIN)
        .body::<StockWriteOffRequest<RequestLine>>()
        .returns::<JournalPage>(),
    Route::post("/v1/stock/reverse", |method| on(method, handlers::reverse))
        .summary("Reverses a write-off of counted stock, its return to the supplier, or a patient's return")
        .staff(&[Pharmacist, Qa])
        .members(SUPPLY_CHAIN)
        .body::<EntryReversal>()
        .returns::<JournalPage>(),
    Route::post("/v1/stock/return", |method| on(method, handlers::return_to_supplier))
        .summary("Returns stock without serials to the supplier")
        .staff(&[Pharmacist, GoodsIn, Machine])
        .members(SUPPLY_CHAIN)
        .body::<StockDeliveryRequest<RequestLine>>()
        .returns::<JournalPage>(),
    Route::post("/v1/stock/ship", |method| on(method, handlers::ship))
        .summary("Ships stock without serials under a member's order")
        .staff(&[Pharmacist, GoodsIn, Machine])
        .members(SUPPLY_CHAIN)
        .body::<StockSaleRequest>()
        .returns::<JournalPage>(),
    Route::post("/v1/stock/customer-return", |method| on(method, handlers::take_back))
        .summary("Takes back stock without serials from a customer, and puts it on hold")
        .staff(&[Pharmacist, GoodsIn, Machine])
        .members(SUPPLY_CHAIN)
        .body::<StockSaleRequest>()
        .returns::<JournalPage>(),
    Route::get("/v1/stock/shipments", |method| on(method, handlers::shipments))
        .summary("Lists an order's counted shipments and returns, or those on their way here")
        .allow(READ_ORDERS)
        .returns::<ShippedBatches>(),
    Route::get("/v1/stock/counted", |method| on(method, handlers::balances))
        .summary("Lists stock without serials by batch and location")
        .staff(&[Nurse, Pharmacist, GoodsIn, Qa, Auditor, Admin, Machine])
        .returns::<CountedBalances>(),
    Route::get("/v1/stock/journal", |method| on(method, handlers::journal))
        .summary("Lists the journal of stock without serials, newest first")
        .staff(STOCK_READERS)
        .returns::<JournalPage>(),
    Route::get("/v1/stock/verify", |method| on(method, handlers::verify))
        .summary("Checks the stock journal against its hashes, its balances and the ledger")
        .staff(&[Pharmacist, Qa, Auditor, Admin, Machine])
        .returns::<JournalCheck>(),
    Route::post("/v1/stock/anchor", |method| on(method, handlers::anchor))
        .summary("Anchors the stock journal on the ledger now")
        .staff(&[Pharmacist, Qa, Admin, Machine])
        .members(SUPPLY_CHAIN)
        .returns::<JournalAnchored>(),
];
