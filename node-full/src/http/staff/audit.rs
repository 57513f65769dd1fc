//! Export of the audit entries that the caller may read.

use crate::{
    api::problem::Problem,
    http::{answer, app_state::Shared, ask::Asked, gate},
    ledger::clock::Clock,
    service::audit_query::{self, AuditQuery},
};
use axum::{extract::State, response::Response};
use tokio::task::block_in_place;

/// Exports the log from entry `from` on, or its `last` visible entries. Only the node's operator sees those of other members.
pub(in crate::http) async fn export(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let (member, from, last) = (asked.caller()?.member, asked.optional("from")?, asked.optional("last")?);
    let token = app.gate.tokens.check_scoped(gate::bearer(&asked.headers)?, Clock::wall().now());
    let is_operator = token.is_ok_and(|(_, scope)| scope.is_operator);
    let query = AuditQuery { member, is_operator, from, last };
    let text = block_in_place(|| audit_query::export(&app, &query, app.gate.clock.now()))?;
    Ok(answer::bytes(text.into_bytes(), "text/plain; charset=utf-8"))
}
