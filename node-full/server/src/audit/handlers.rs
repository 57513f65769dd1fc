//! Listing and exporting the audit entries that the caller may read.

use crate::{
    api::{invalid, page::cursor_page_len, problem::Problem},
    audit::{
        service::{
            list::{self, AuditFilter},
            query::{self as audit_query, AuditQuery, AuditReader},
        },
        types::Outcome,
    },
    http::{
        app_state::{AppState, SharedState},
        middleware,
        request::RequestContext,
        response,
    },
};
use axum::{extract::State, response::Response};
use medproof_basics::clock::Clock;
use tokio::task::block_in_place;

/// Exports the audit log, either starting at entry `from` or limited to the `last` visible entries.
pub(crate) async fn export(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let (from, last) = (context.optional("from")?, context.optional("last")?);
    let query = AuditQuery { reader: reader(&app, &context)?, from, last };
    let text = block_in_place(|| audit_query::export(&app, &query, app.auth().clock.now()))?;
    Ok(response::bytes(text.into_bytes(), "text/plain; charset=utf-8"))
}

/// Lists audit entries, newest first.
pub(crate) async fn entries(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let filter = AuditFilter {
        person: context.text("person").map(|name| name.trim().to_lowercase()),
        actions: context.text("action"),
        outcome: context.text("outcome").map(outcome).transpose()?,
        time_ms: context.optional("from_ms")?.unwrap_or(0)..context.optional("until_ms")?.unwrap_or(u64::MAX),
        before: context.optional("before")?,
        len: cursor_page_len(context.optional("most")?)?,
    };
    let reader = reader(&app, &context)?;
    Ok(response::json(&block_in_place(|| list::page(&app, reader, &filter, context.language))?))
}

fn reader(app: &AppState, context: &RequestContext) -> Result<AuditReader, Problem> {
    let token = app.auth().tokens.check_scoped(middleware::bearer(&context.headers)?, Clock::wall().now());
    Ok(AuditReader { member: context.caller()?.member, is_operator: token.is_ok_and(|(_, scope)| scope.is_operator) })
}

fn outcome(text: &str) -> Result<Outcome, Problem> {
    serde_json::from_value(text.into())
        .map_err(|_| invalid::value("outcome", text, "invalid.choice").with("expected", "done, refused, failed"))
}
