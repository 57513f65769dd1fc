//! Endpoints for alerts and for the public reports that raise them.

use crate::{
    access::{
        RateLimitClass,
        StaffRole::{Admin, Auditor, GoodsIn, Pharmacist, Qa, Records, Regulator},
    },
    alerts::handlers,
    http::{
        params::{LIMIT, optional},
        response::FORK,
        route::{KIB, Route},
    },
    public::{
        handlers::report,
        types::report::{SubmissionReceipt, SuspiciousPackReport},
    },
};
use axum::routing::on;
use medproof_basics::alert::{Alert, AlertList, NewAlertOutcome};

pub(crate) const ROUTES: &[Route] = &[
    Route::post("/v1/reports", |method| on(method, report::report))
        .summary("Reports a suspected falsified medicine")
        .public(RateLimitClass::Report)
        .max_body(64 * KIB)
        .body::<SuspiciousPackReport>()
        .returns::<SubmissionReceipt>(),
    Route::post("/v1/forks", |method| on(method, report::fork))
        .summary("Submits evidence of a fork")
        .public(RateLimitClass::Report)
        .max_body(64 * KIB)
        .accepts(&[FORK])
        .returns::<SubmissionReceipt>(),
    Route::get("/v1/alerts", |method| on(method, handlers::list))
        .summary("Lists alerts, newest first")
        .staff(&[Pharmacist, GoodsIn, Qa, Records, Auditor, Admin, Regulator])
        .query(&[
            optional("before", "only alerts older than the one with this id"),
            optional("cause", "report, refusal, fork, outbox or emergency"),
            optional("open", "`true` returns only alerts that nobody has reviewed"),
            LIMIT,
        ])
        .returns::<AlertList>(),
    Route::post("/v1/alerts/{id}", |method| on(method, handlers::settle))
        .summary("Records the outcome of an alert")
        .staff(&[Pharmacist, Qa, Records, Regulator])
        .body::<NewAlertOutcome>()
        .returns::<Alert>(),
];
