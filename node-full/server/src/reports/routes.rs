//! Endpoints for public reports and their private parts.

use super::handlers;
use crate::{
    access::RateLimitClass,
    http::{
        handler::on,
        response::JPEG,
        route::{KIB, Route},
    },
};
use axum::http::StatusCode;
use medproof_basics::caller::StaffRole;
use medproof_pharmacy::workflows::reports::types::{NewReport, ReportDetails, ReportReceipt};
use medproof_records::ReportStore;

pub(crate) const ROUTES: &[Route] = &[
    Route::post("/v1/reports", |method| on(method, handlers::submit))
        .summary("Reports a suspected falsified medicine")
        .public(RateLimitClass::Report)
        .max_body(64 * KIB)
        .body::<NewReport>()
        .returns::<ReportReceipt>(),
    Route::put("/v1/reports/{id}/photo", |method| on(method, handlers::add_photo))
        .summary("Adds a photo to a report, with the ticket from its receipt")
        .public(RateLimitClass::Photo)
        .max_body(ReportStore::MAX_PHOTO_BYTES)
        .accepts(&[JPEG])
        .returns::<ReportReceipt>(),
    Route::get("/v1/reports/{id}", |method| on(method, handlers::details))
        .summary("Returns a report's note and place; only for the node's own member and regulators")
        .staff(READERS)
        .returns::<ReportDetails>(),
    Route::get("/v1/reports/{id}/photo", |method| on(method, handlers::photo))
        .summary("Returns a report's photo; only for the node's own member and regulators")
        .staff(READERS)
        .produces(&[JPEG]),
    Route::delete("/v1/reports/{id}", |method| on(method, handlers::erase))
        .summary("Erases a report's note, place and photo; only for the node's own member and regulators")
        .staff(READERS)
        .returns_empty(StatusCode::NO_CONTENT),
];

/// The staff who handle suspect packs. The service also checks their member.
const READERS: &[StaffRole] = &[StaffRole::Pharmacist, StaffRole::Qa, StaffRole::Regulator];
