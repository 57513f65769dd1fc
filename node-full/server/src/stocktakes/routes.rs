//! Endpoints for stocktakes.

use crate::{
    access::StaffRole::{Admin, Auditor, GoodsIn, Machine, Nurse, Pharmacist, Qa},
    http::{
        handler::on,
        route::{MIB, Route},
    },
    stocktakes::handlers,
};
use medproof_basics::caller::StaffRole;
use medproof_pharmacy::workflows::stocktakes::types::{
    ApprovalRequest, CountRequest, CountResult, NewStocktake, ReasonRequest, Stocktake, StocktakeList, StocktakeReport,
};
use medproof_platform::permission::SUPPLY_CHAIN;

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/stocktakes", |method| on(method, handlers::list))
        .summary("Lists the member's stocktakes")
        .staff(READERS)
        .returns::<StocktakeList>(),
    Route::post("/v1/stocktakes", |method| on(method, handlers::start))
        .summary("Starts a stocktake of the store or a ward")
        .staff(COUNTERS)
        .members(SUPPLY_CHAIN)
        .body::<NewStocktake>()
        .returns::<Stocktake>(),
    Route::get("/v1/stocktakes/{number}", |method| on(method, handlers::show))
        .summary("Returns a stocktake with its differences")
        .staff(READERS)
        .returns::<StocktakeReport>(),
    Route::post("/v1/stocktakes/{number}/count", |method| on(method, handlers::count))
        .summary("Adds scanned packs and counted batches to a stocktake")
        .staff(COUNTERS)
        .members(SUPPLY_CHAIN)
        .max_body(4 * MIB)
        .body::<CountRequest>()
        .returns::<CountResult>(),
    Route::post("/v1/stocktakes/{number}/approve", |method| on(method, handlers::approve))
        .summary("Approves a stocktake and books its differences")
        .staff(APPROVERS)
        .members(SUPPLY_CHAIN)
        .body::<ApprovalRequest>()
        .returns::<StocktakeReport>(),
    Route::post("/v1/stocktakes/{number}/write-off", |method| on(method, handlers::write_off))
        .summary("Writes off the packs of a stocktake that are still missing; this cannot be undone")
        .staff(APPROVERS)
        .members(SUPPLY_CHAIN)
        .body::<ReasonRequest>()
        .returns::<StocktakeReport>(),
    Route::post("/v1/stocktakes/{number}/cancel", |method| on(method, handlers::cancel))
        .summary("Cancels an open stocktake")
        .staff(COUNTERS)
        .members(SUPPLY_CHAIN)
        .body::<ReasonRequest>()
        .returns::<Stocktake>(),
];

const READERS: &[StaffRole] = &[Nurse, Pharmacist, GoodsIn, Qa, Auditor, Admin, Machine];
const COUNTERS: &[StaffRole] = &[Nurse, Pharmacist, GoodsIn, Qa, Machine];
const APPROVERS: &[StaffRole] = &[Pharmacist, Qa];
