//! Endpoints for prices, the value of stock, and trace codes.

use crate::{
    http::{
        handler::on,
        response::{CSV, XLSX},
        route::Route,
    },
    sales::handlers,
};
use axum::http::StatusCode;
use medproof_lists::MAX_CATALOGUE_BYTES;
use medproof_pharmacy::{
    domain::prices::types::{NewCost, NewPrice, PriceList},
    queries::sales::types::{MonthClose, NewMonthClose, SaleList, StockValue, TraceCodeComparison},
};
use medproof_platform::permission::{MAINTAIN_MEDICINES, REVIEW_DISPENSINGS, STOCK_READERS};

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/stock/prices", |method| on(method, handlers::prices))
        .summary("Lists the selling prices")
        .staff(STOCK_READERS)
        .returns::<PriceList>(),
    Route::post("/v1/stock/prices", |method| on(method, handlers::set_price))
        .summary("Sets a medicine's selling price")
        .allow(MAINTAIN_MEDICINES)
        .body::<NewPrice>()
        .returns_empty(StatusCode::NO_CONTENT),
    Route::post("/v1/stock/prices/correct", |method| on(method, handlers::correct_price))
        .summary("Corrects the last selling price, also for the dispensings since it was set")
        .allow(MAINTAIN_MEDICINES)
        .body::<NewPrice>()
        .returns_empty(StatusCode::NO_CONTENT),
    Route::post("/v1/stock/costs", |method| on(method, handlers::enter_cost))
        .summary("Enters a missing cost, or revalues stock")
        .allow(MAINTAIN_MEDICINES)
        .body::<NewCost>()
        .returns_empty(StatusCode::NO_CONTENT),
    Route::get("/v1/stock/value", |method| on(method, handlers::value))
        .summary("Returns opening stock, purchases, sales, losses and closing stock in units and money")
        .staff(STOCK_READERS)
        .returns::<StockValue>(),
    Route::post("/v1/stock/value/close", |method| on(method, handlers::close))
        .summary("Closes a month, so that its report never changes")
        .allow(MAINTAIN_MEDICINES)
        .body::<NewMonthClose>()
        .returns::<MonthClose>(),
    Route::get("/v1/sales", |method| on(method, handlers::list))
        .summary("Lists a period's dispensings and returns with their trace codes and prices")
        .allow(REVIEW_DISPENSINGS)
        .returns::<SaleList>(),
    Route::get("/v1/sales/export", |method| on(method, handlers::export))
        .summary("Exports a period's dispensings and returns as a spreadsheet")
        .allow(REVIEW_DISPENSINGS)
        .produces(&[XLSX, CSV]),
    Route::post("/v1/sales/compare", |method| on(method, handlers::compare))
        .summary("Compares a period's dispensings with the trace codes that the hospital's system uploaded")
        .allow(REVIEW_DISPENSINGS)
        .read_only()
        .max_body(MAX_CATALOGUE_BYTES)
        .accepts(&["application/octet-stream"])
        .returns::<TraceCodeComparison>(),
];
