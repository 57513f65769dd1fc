//! Endpoints for dispensing to patients.

use crate::{
    access::{
        StaffRole::{Machine, Nurse, Pharmacist, Qa},
        permission::{CARE_PROVIDERS, TREATMENT},
    },
    dispensing::{
        handlers,
        types::{DispenseRequest, DispensingList, DispensingRecord, UndoDispensingRequest},
    },
    http::{
        params::{SITE, required},
        route::Route,
    },
};
use axum::routing::on;

pub(crate) const ROUTES: &[Route] = &[
    Route::post("/v1/dispensings", |method| on(method, handlers::create))
        .summary("Dispenses to a patient and writes the record")
        .staff(&[Nurse, Pharmacist, Machine])
        .members(CARE_PROVIDERS)
        .purposes(TREATMENT)
        .query(&[SITE])
        .body::<DispenseRequest>()
        .returns::<DispensingRecord>(),
    Route::get("/v1/dispensings", |method| on(method, handlers::list))
        .summary("Lists the member's dispensings from one pack")
        .staff(&[Nurse, Pharmacist, Qa, Machine])
        .query(&[required("code", "the scan of the pack"), SITE])
        .returns::<DispensingList>(),
    Route::post("/v1/dispensings/undo", |method| on(method, handlers::undo))
        .summary("Reverses all or part of a dispensing and updates the record")
        .staff(&[Nurse, Pharmacist, Qa, Machine])
        .members(CARE_PROVIDERS)
        .query(&[SITE])
        .body::<UndoDispensingRequest>()
        .returns::<DispensingRecord>(),
];
