//! Endpoints for temperature readings.

use crate::{
    access::StaffRole::{Auditor, GoodsIn, Machine, Nurse, Pharmacist, Qa, Regulator},
    http::{
        handler::on,
        route::{MIB, Route},
    },
    readings::handlers,
};
use medproof_pharmacy::workflows::readings::types::{ReadingSeries, ReadingsImport, ReadingsImportResult};
use medproof_platform::permission::SUPPLY_CHAIN;

pub(crate) const ROUTES: &[Route] = &[
    Route::post("/v1/readings/import", |method| on(method, handlers::import))
        .summary("Records a temperature logger's file for packs, cases or pallets")
        .staff(&[Pharmacist, GoodsIn, Qa, Machine])
        .members(SUPPLY_CHAIN)
        .max_body(12 * MIB)
        .body::<ReadingsImport>()
        .returns::<ReadingsImportResult>(),
    Route::get("/v1/readings", |method| on(method, handlers::series))
        .summary("Returns the temperature readings of a pack, case or pallet, with its limits and excursions")
        .staff(&[Nurse, Pharmacist, GoodsIn, Qa, Auditor, Regulator, Machine])
        .returns::<ReadingSeries>(),
];
