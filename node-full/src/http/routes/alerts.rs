//! Endpoints for alerts and for the public reports that raise them.

use crate::{
    api::{
        alert::{Alert, Alerts, NewAlertOutcome},
        report::{Report, SubmissionReceipt},
    },
    http::{
        open::report,
        params::{LIMIT, optional},
        response::FORK,
        route::{KIB, Route},
        staff::alert,
    },
    service::access::{
        Rate,
        Staff::{Admin, Auditor, GoodsIn, Pharmacist, Qa, Records, Regulator},
    },
};
use axum::routing::on;

pub(crate) const ROUTES: &[Route] = &[
    Route::post("/v1/reports", |method| on(method, report::report))
        .summary("Reports a suspected falsified medicine")
        .public(Rate::Report)
        .max_body(64 * KIB)
        .body::<Report>()
        .returns::<SubmissionReceipt>(),
    Route::post("/v1/forks", |method| on(method, report::fork))
        .summary("Submits evidence of a fork")
        .public(Rate::Report)
        .max_body(64 * KIB)
        .accepts(&[FORK])
        .returns::<SubmissionReceipt>(),
    Route::get("/v1/alerts", |method| on(method, alert::list))
        .summary("Lists alerts, newest first")
        .staff(&[Pharmacist, GoodsIn, Qa, Records, Auditor, Admin, Regulator])
        .query(&[
            optional("before", "only alerts older than the one with this id"),
            optional("cause", "report, refusal, fork, outbox or emergency"),
            optional("open", "`true` returns only alerts that nobody has reviewed"),
            LIMIT,
        ])
        .returns::<Alerts>(),
    Route::post("/v1/alerts/{id}", |method| on(method, alert::settle))
        .summary("Records the outcome of an alert")
        .staff(&[Pharmacist, Qa, Records, Regulator])
        .body::<NewAlertOutcome>()
        .returns::<Alert>(),
];
