//! Endpoints for alerts and for the fork evidence that raises them.

use crate::{
    access::{
        RateLimitClass,
        StaffRole::{Admin, Auditor, GoodsIn, Machine, Nurse, Pharmacist, Qa, Records, Regulator},
    },
    alerts::handlers,
    http::{
        handler::on,
        response::FORK,
        route::{KIB, Route},
    },
    public::handlers::report,
};
use medproof_basics::{
    alert::{Alert, AlertList, NewAlertOutcome},
    caller::StaffRole,
};
use medproof_pharmacy::{
    domain::suspects::types::{AlertDetails, NewSuspicion},
    workflows::reports::submission_types::SubmissionReceipt,
};

pub(crate) const ROUTES: &[Route] = &[
    Route::post("/v1/forks", |method| on(method, report::fork))
        .summary("Submits evidence of a fork")
        .public(RateLimitClass::Report)
        .max_body(64 * KIB)
        .accepts(&[FORK])
        .returns::<SubmissionReceipt>(),
    Route::get("/v1/alerts", |method| on(method, handlers::list))
        .summary("Lists alerts, newest first")
        .staff(READERS)
        .returns::<AlertList>(),
    Route::post("/v1/alerts", |method| on(method, handlers::report))
        .summary("Reports a suspect pack")
        .staff(&[Nurse, Pharmacist, GoodsIn, Qa, Regulator, Machine])
        .max_body(64 * KIB)
        .body::<NewSuspicion>()
        .returns::<Alert>(),
    Route::get("/v1/alerts/{id}", |method| on(method, handlers::show))
        .summary("Returns an alert, and whether its packs are reported and quarantined")
        .staff(READERS)
        .returns::<AlertDetails>(),
    Route::post("/v1/alerts/{id}", |method| on(method, handlers::settle))
        .summary("Records the outcome of an alert; confirming reports and quarantines its packs")
        .staff(&[Pharmacist, Qa, Records, Regulator])
        .body::<NewAlertOutcome>()
        .returns::<Alert>(),
];

const READERS: &[StaffRole] = &[Pharmacist, GoodsIn, Qa, Records, Auditor, Admin, Regulator];
