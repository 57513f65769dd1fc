//! Endpoints for prescriptions. Other systems send them as FHIR `MedicationRequest`.

use crate::{
    access::StaffRole::{Auditor, Machine, Nurse, Pharmacist},
    http::{handler::on, route::Route},
    prescriptions::handlers,
};
use medproof_pharmacy::domain::prescriptions::types::{
    CodeMapping, CodeMappings, PaperPrescription, PrescriptionIds, PrescriptionList, StopPrescription,
};
use medproof_platform::permission::{MAINTAIN_MEDICINES, RESUME_PRESCRIPTIONS, WRITE_RECORDS};

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/prescriptions", |method| on(method, handlers::list))
        .summary("Lists a patient's prescriptions with what is left of each")
        .allow(WRITE_RECORDS)
        .returns::<PrescriptionList>(),
    Route::post("/v1/prescriptions", |method| on(method, handlers::enter))
        .summary("Enters a prescription from paper")
        .allow(WRITE_RECORDS)
        .body::<PaperPrescription>()
        .returns::<PrescriptionIds>(),
    Route::post("/v1/prescriptions/{id}/stop", |method| on(method, handlers::stop))
        .summary("Stops one line of a prescription")
        .allow(WRITE_RECORDS)
        .body::<StopPrescription>()
        .returns::<PrescriptionIds>(),
    Route::post("/v1/prescriptions/{id}/resume", |method| on(method, handlers::resume))
        .summary("Ends the pharmacy's stop of a prescription")
        .allow(RESUME_PRESCRIPTIONS)
        .body::<StopPrescription>()
        .returns::<PrescriptionIds>(),
    Route::get("/v1/prescription-codes", |method| on(method, handlers::mappings))
        .summary("Lists the products that fill each code in prescriptions")
        .staff(&[Nurse, Pharmacist, Auditor, Machine])
        .returns::<CodeMappings>(),
    Route::post("/v1/prescription-codes", |method| on(method, handlers::map_code))
        .summary("Maps a code in prescriptions to products, or removes its mapping")
        .allow(MAINTAIN_MEDICINES)
        .body::<CodeMapping>()
        .returns::<CodeMapping>(),
];
