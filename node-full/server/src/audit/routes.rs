//! Endpoints for the audit log.

use crate::{
    access::StaffRole::{Admin, Auditor},
    audit::handlers,
    http::{handler::on, route::Route},
};
use medproof_platform::audit::types::AuditPage;

pub(crate) const ROUTES: &[Route] = &[
    Route::get("/v1/audit", |method| on(method, handlers::export))
        .summary("Exports the member's audit log entries for offline verification")
        .staff(&[Auditor, Admin])
        .produces(&["text/plain"]),
    Route::get("/v1/audit/entries", |method| on(method, handlers::entries))
        .summary("Lists the member's audit log entries with their medicines, newest first")
        .staff(&[Auditor, Admin])
        .returns::<AuditPage>(),
];
