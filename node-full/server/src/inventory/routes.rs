//! Endpoints for stock, reorder levels, wards and statistics.

use crate::{
    access::{
        StaffRole::{Admin, Auditor, GoodsIn, Machine, Nurse, Pharmacist, Qa, Regulator},
        permission::{CARE_PROVIDERS, STOCK_READERS, SUPPLY_CHAIN},
    },
    http::{
        params::{PACK_PARAMS, optional},
        route::Route,
    },
    inventory::{
        handlers::{self, stats},
        types::{
            MonthlyReport, NewReorderLevel, NewWard, ReorderLevels, WardList,
            stock::{MemberStockReport, Statistics},
        },
    },
    packs::types::OpenedPacks,
};
use axum::routing::on;

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/stock", |method| on(method, stats::stock))
        .summary("Lists the member's stock by lot")
        .staff(STOCK_READERS)
        .query(&[
            optional("product", "GTIN-14, or scheme:code"),
            optional("wards", "`true` lists each ward's stock separately"),
        ])
        .returns::<MemberStockReport>(),
    Route::get("/v1/stock/levels", |method| on(method, handlers::levels))
        .summary("Lists the reorder levels")
        .staff(STOCK_READERS)
        .returns::<ReorderLevels>(),
    Route::post("/v1/stock/levels", |method| on(method, handlers::set_level))
        .summary("Sets a medicine's reorder level")
        .staff(&[Pharmacist, GoodsIn, Machine])
        .members(SUPPLY_CHAIN)
        .body::<NewReorderLevel>()
        .returns::<ReorderLevels>(),
    Route::get("/v1/stock/given", |method| on(method, handlers::monthly_totals))
        .summary("Returns the number of packs received and dispensed each month")
        .staff(STOCK_READERS)
        .returns::<MonthlyReport>(),
    Route::get("/v1/packs/opened", |method| on(method, stats::opened))
        .summary("Lists partly dispensed packs and the quantity left in each")
        .staff(&[Nurse, Pharmacist, GoodsIn, Qa, Auditor, Machine])
        .query(PACK_PARAMS)
        .returns::<OpenedPacks>(),
    Route::get("/v1/wards", |method| on(method, handlers::wards))
        .summary("Lists the member's wards")
        .staff(&[Nurse, Pharmacist, GoodsIn, Qa, Auditor, Admin, Machine])
        .returns::<WardList>(),
    Route::post("/v1/wards", |method| on(method, handlers::name_ward))
        .summary("Adds, renames or removes a ward")
        .staff(&[Pharmacist, Admin, Machine])
        .members(CARE_PROVIDERS)
        .body::<NewWard>()
        .returns::<WardList>(),
    Route::get("/v1/stats", |method| on(method, stats::stats))
        .summary("Returns statistics for the chain and the member")
        .staff(&[Pharmacist, Qa, Auditor, Admin, Regulator, Machine])
        .returns::<Statistics>(),
];
