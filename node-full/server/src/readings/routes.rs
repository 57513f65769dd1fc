//! Endpoints for temperature readings.

use crate::{
    access::{
        StaffRole::{Auditor, GoodsIn, Machine, Nurse, Pharmacist, Qa, Regulator},
        permission::SUPPLY_CHAIN,
    },
    http::{
        params::{LIMIT, ROLE, optional, required},
        route::{MIB, Route},
    },
    readings::{
        handlers,
        types::{ReadingSeries, ReadingsImport, ReadingsImportResult},
    },
};
use axum::routing::on;

pub(crate) const ROUTES: &[Route] = &[
    Route::post("/v1/readings/import", |method| on(method, handlers::import))
        .summary("Records a temperature logger's file for packs, cases or pallets")
        .staff(&[Pharmacist, GoodsIn, Qa, Machine])
        .members(SUPPLY_CHAIN)
        .max_body(12 * MIB)
        .query(&[ROLE])
        .body::<ReadingsImport>()
        .returns::<ReadingsImportResult>(),
    Route::get("/v1/readings", |method| on(method, handlers::series))
        .summary("Returns the temperature readings of a pack, case or pallet, with its limits and excursions")
        .staff(&[Nurse, Pharmacist, GoodsIn, Qa, Auditor, Regulator, Machine])
        .query(&[required("code", "the scan of the item"), optional("from", "the number of readings to skip"), LIMIT])
        .returns::<ReadingSeries>(),
];
