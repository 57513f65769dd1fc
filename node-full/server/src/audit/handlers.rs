//! Export of the audit entries that the caller may read.

use crate::{
    api::problem::Problem,
    audit::service::query::{self as audit_query, AuditQuery},
    http::{app_state::SharedState, middleware, request::RequestContext, response},
};
use axum::{extract::State, response::Response};
use medproof_basics::clock::Clock;
use tokio::task::block_in_place;

/// Exports the audit log, either starting at entry `from` or limited to the `last` visible entries. Only the node's
/// operator sees other members' entries.
pub(crate) async fn export(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let (member, from, last) = (context.caller()?.member, context.optional("from")?, context.optional("last")?);
    let token = app.auth().tokens.check_scoped(middleware::bearer(&context.headers)?, Clock::wall().now());
    let is_operator = token.is_ok_and(|(_, scope)| scope.is_operator);
    let query = AuditQuery { member, is_operator, from, last };
    let text = block_in_place(|| audit_query::export(&app, &query, app.auth().clock.now()))?;
    Ok(response::bytes(text.into_bytes(), "text/plain; charset=utf-8"))
}
