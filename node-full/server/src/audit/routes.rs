//! The endpoint for the audit log.

use crate::{
    access::StaffRole::{Admin, Auditor},
    audit::handlers,
    http::{params::optional, route::Route},
};
use axum::routing::on;

pub(crate) const ROUTES: &[Route] = &[Route::get("/v1/audit", |method| on(method, handlers::export))
    .summary("Exports the member's audit log entries for offline verification")
    .staff(&[Auditor, Admin])
    .query(&[
        optional("from", "the number of the first entry"),
        optional("last", "the number of newest entries to return"),
    ])
    .produces(&["text/plain"])];
