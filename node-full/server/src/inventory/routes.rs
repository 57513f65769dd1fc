//! Endpoints for stock, reorder levels, wards, settings and statistics.

use crate::{
    access::StaffRole::{Admin, Auditor, GoodsIn, Machine, Nurse, Pharmacist, Qa, Regulator},
    http::{handler::on, params::RoleParams, query::describe, route::Route},
    inventory::{
        handlers,
        handlers::{stats, stock},
    },
};
use medproof_pharmacy::{
    domain::stock::inventory::types::{
        MonthlyReport, NewReorderLevel, NewWard, ReorderLevels, WardList,
        balance::StockBalance,
        quarantine::{HoldRelease, HoldsPlaced, NewHolds, QuarantineList},
        stock::{OpenedPacks, OwnStock, Statistics},
    },
    domain::{
        controlled::{ControlledChange, ControlledMedicines},
        settings::{PharmacySettings, SettingsChange},
    },
    queries::stock::types::{Register, StockCard, StockLines, StockTasks, Transfers},
};
use medproof_platform::permission::{
    ALL_STAFF, CARE_PROVIDERS, MAINTAIN_MEDICINES, REVIEW_DISPENSINGS, STOCK_READERS, SUPPLY_CHAIN,
};
use medproof_rules::body::number;

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/stock", |method| on(method, stats::stock))
        .summary("Lists the member's stock by lot")
        .staff(STOCK_READERS)
        .returns::<OwnStock>(),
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
    Route::get("/v1/stock/balance", |method| on(method, stats::balance))
        .summary("Returns opening stock, movements and stock on hand for each batch and location")
        .staff(STOCK_READERS)
        .returns::<StockBalance>(),
    Route::get("/v1/stock/quarantine", |method| on(method, stats::quarantine))
        .summary("Lists quarantined and locked packs, with the reason and the next step")
        .staff(STOCK_READERS)
        .returns::<QuarantineList>(),
    Route::get("/v1/packs/opened", |method| on(method, stats::opened))
        .summary("Lists partly dispensed packs and the quantity left in each")
        .staff(&[Nurse, Pharmacist, GoodsIn, Qa, Auditor, Machine])
        .extra_params(&[describe::<RoleParams>, describe::<stats::UnusedParams>])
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
    Route::get("/v1/stock/lines", |method| on(method, stock::lines))
        .summary("Lists all stock on hand by batch and location, in base units")
        .staff(&[Nurse, Pharmacist, GoodsIn, Qa, Auditor, Admin, Machine])
        .returns::<StockLines>(),
    Route::get("/v1/stock/card", |method| on(method, stock::card))
        .summary("Returns a medicine's stock card, newest first")
        .staff(STOCK_READERS)
        .returns::<StockCard>(),
    Route::get("/v1/stock/register", |method| on(method, stock::register))
        .summary("Returns a period of a controlled medicine's register")
        .staff(STOCK_READERS)
        .returns::<Register>(),
    Route::get("/v1/stock/register/patients", |method| on(method, stock::register_with_patients))
        .summary("Returns the register with patients and prescriptions")
        .allow(REVIEW_DISPENSINGS)
        .returns::<Register>(),
    Route::get("/v1/stock/transfers", |method| on(method, stock::transfers))
        .summary("Lists a period's moves between locations, for transfer slips")
        .staff(&[Nurse, Pharmacist, GoodsIn, Qa, Auditor, Admin, Machine])
        .returns::<Transfers>(),
    Route::get("/v1/stock/controlled", |method| on(method, handlers::controlled))
        .summary("Lists the controlled medicines")
        .staff(&[Nurse, Pharmacist, GoodsIn, Qa, Auditor, Admin, Machine])
        .returns::<ControlledMedicines>(),
    Route::post("/v1/stock/controlled", |method| on(method, handlers::set_controlled))
        .summary("Marks a medicine as controlled, or removes the mark")
        .allow(MAINTAIN_MEDICINES)
        .body::<ControlledChange>()
        .returns::<ControlledMedicines>(),
    Route::get("/v1/settings", |method| on(method, handlers::settings))
        .summary("Returns the member's pharmacy settings")
        .staff(ALL_STAFF)
        .returns::<PharmacySettings>(),
    Route::post("/v1/settings", |method| on(method, handlers::change_settings))
        .summary("Changes the member's pharmacy settings")
        .staff(&[Pharmacist, Admin])
        .members(SUPPLY_CHAIN)
        .body::<SettingsChange>()
        .returns::<PharmacySettings>(),
    Route::get("/v1/stock/tasks", |method| on(method, stock::tasks))
        .summary("Lists the questions that wait for a pharmacist")
        .staff(STOCK_READERS)
        .returns::<StockTasks>(),
    Route::post("/v1/stock/holds", |method| on(method, stock::hold))
        .summary("Puts packs, quantities, batches or medicines on hold")
        .allow_event(number::QUARANTINE)
        .body::<NewHolds>()
        .returns::<HoldsPlaced>(),
    Route::post("/v1/stock/holds/{id}/release", |method| on(method, stock::release))
        .summary("Ends a hold on a quantity, a batch or a medicine")
        .staff(&[Pharmacist, Qa])
        .members(SUPPLY_CHAIN)
        .body::<HoldRelease>()
        .returns::<QuarantineList>(),
];
