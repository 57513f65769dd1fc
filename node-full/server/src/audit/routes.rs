//! Endpoints for the audit log.

use crate::{
    access::StaffRole::{Admin, Auditor},
    audit::{handlers, types::AuditPage},
    http::{
        params::{BEFORE, LIMIT, optional},
        route::Route,
    },
};
use axum::routing::on;

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/audit", |method| on(method, handlers::export))
        .summary("Exports the member's audit log entries for offline verification")
        .staff(&[Auditor, Admin])
        .query(&[
            optional("from", "the number of the first entry"),
            optional("last", "the number of newest entries to return"),
        ])
        .produces(&["text/plain"]),
    Route::get("/v1/audit/entries", |method| on(method, handlers::entries))
        .summary("Lists the member's audit log entries with their medicines, newest first")
        .staff(&[Auditor, Admin])
        .query(&[
            optional("person", "a part of the person's name, in any letter case"),
            optional("action", "actions such as `POST /v1/dispensings`, separated by commas"),
            optional("outcome", "done, refused, failed"),
            optional("from_ms", "the earliest time, in Unix ms"),
            optional("until_ms", "the first time to leave out, in Unix ms"),
            BEFORE,
            LIMIT,
        ])
        .returns::<AuditPage>(),
];
