//! Endpoints for dispensing to patients.

use crate::{
    access::StaffRole::{Machine, Nurse, Pharmacist, Qa},
    dispensing::{handlers, handlers::SiteParams},
    http::{handler::on, query::describe, route::Route},
};
use medproof_pharmacy::{
    domain::controlled::DiscardedRest,
    workflows::dispensing::types::{
        BatchCorrectionRequest, DiscardRequest, DispenseRequest, DispensingCorrection, DispensingList,
        DispensingRecord, PatientReturn, UndoDispensingRequest,
    },
};
use medproof_platform::{
    permission::{CARE_PROVIDERS, CORRECT_BATCH, TREATMENT, UNDO_DISPENSING},
    submit::types::LedgerReceipt,
};

pub(crate) const ROUTES: &[Route] = &[
    Route::post("/v1/dispensings", |method| on(method, handlers::create))
        .summary("Dispenses to a patient and writes the record")
        .staff(&[Nurse, Pharmacist, Machine])
        .members(CARE_PROVIDERS)
        .purposes(TREATMENT)
        .body::<DispenseRequest>()
        .returns::<DispensingRecord>(),
    Route::get("/v1/dispensings", |method| on(method, handlers::list))
        .summary("Lists the member's dispensings from one pack, or from a batch without serials")
        .staff(&[Nurse, Pharmacist, Qa, Machine])
        .extra_params(&[describe::<SiteParams>])
        .returns::<DispensingList>(),
    Route::post("/v1/dispensings/undo", |method| on(method, handlers::undo))
        .summary("Reverses all or part of a dispensing and updates the record")
        .allow(UNDO_DISPENSING)
        .body::<UndoDispensingRequest>()
        .returns::<DispensingRecord>(),
    Route::post("/v1/dispensings/return", |method| on(method, handlers::patient_return))
        .summary("Books medicine that a patient brings back, and puts it on hold")
        .allow(UNDO_DISPENSING)
        .body::<PatientReturn>()
        .returns::<DispensingRecord>(),
    Route::post("/v1/dispensings/discard", |method| on(method, handlers::discard))
        .summary("Records the discarded rest of a dispensing in the register")
        .allow(UNDO_DISPENSING)
        .body::<DiscardRequest>()
        .returns::<DiscardedRest>(),
    Route::post("/v1/dispensings/correct", |method| on(method, handlers::correct))
        .summary("Corrects the batch of a dispensing from counted stock, and its record")
        .allow(CORRECT_BATCH)
        .body::<DispensingCorrection>()
        .returns::<DispensingRecord>(),
    Route::post("/v1/packs/correct-batch", |method| on(method, handlers::correct_batch))
        .summary("Corrects the batch of a recorded pack, and its patients' records")
        .allow(CORRECT_BATCH)
        .body::<BatchCorrectionRequest>()
        .returns::<LedgerReceipt>(),
];
