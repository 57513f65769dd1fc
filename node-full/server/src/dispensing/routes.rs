//! Endpoints for dispensing to patients.

use crate::{
    access::{
        StaffRole::{Machine, Nurse, Pharmacist, Qa},
        permission::{CARE_PROVIDERS, TREATMENT, UNDO_DISPENSING},
    },
    dispensing::{
        handlers,
        types::{DispenseRequest, DispensingList, DispensingRecord, UndoDispensingRequest},
    },
    http::{
        params::{SITE, optional},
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
        .summary("Lists the member's dispensings from one pack, or from a batch without serials")
        .staff(&[Nurse, Pharmacist, Qa, Machine])
        .query(&[
            optional("code", "the scan of the pack"),
            optional("product", "instead of a scan without a serial: GTIN-14, or scheme:code"),
            optional("lot", "the batch number, if no scan gives it"),
            optional("before", "the `next` value of the previous page"),
            SITE,
        ])
        .returns::<DispensingList>(),
    Route::post("/v1/dispensings/undo", |method| on(method, handlers::undo))
        .summary("Reverses all or part of a dispensing and updates the record")
        .allow(UNDO_DISPENSING)
        .query(&[SITE])
        .body::<UndoDispensingRequest>()
        .returns::<DispensingRecord>(),
];
