//! Listing and exporting the audit entries that the caller may read.

use crate::http::{
    app_state::{AppState, SharedState},
    middleware,
    params::CursorParams,
    query::Query,
    request::RequestContext,
    response,
};
use axum::{extract::State, response::Response};
use medproof_basics::clock::Clock;
use medproof_platform::{
    api::{invalid, page::cursor_page_len, problem::Problem},
    audit::{
        service::{
            list,
            list::AuditFilter,
            query as audit_query,
            query::{AuditQuery, AuditReader},
        },
        types::Outcome,
    },
};
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::task::block_in_place;

/// The range of an export.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ExportParams {
    /// The number of the first entry.
    from: Option<u64>,
    /// The number of newest entries to return.
    last: Option<u64>,
}

/// Exports the audit log, either starting at entry `from` or limited to the `last` visible entries.
pub(crate) async fn export(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<ExportParams>,
) -> Result<Response, Problem> {
    let query = AuditQuery { reader: reader(&app, &context)?, from: query.from, last: query.last };
    let text = block_in_place(|| audit_query::export(&app.audit, &app.accounts, &query, app.auth().clock.now()))?;
    Ok(response::bytes(text.into_bytes(), "text/plain; charset=utf-8"))
}

/// The filters for audit entries.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct EntryParams {
    /// A part of the person's name, in any letter case.
    person: Option<String>,
    /// Actions such as `POST /v1/dispensings`, separated by commas.
    action: Option<String>,
    /// `done`, `refused` or `failed`.
    outcome: Option<String>,
    /// The earliest time, in Unix ms.
    from_ms: Option<u64>,
    /// The first time to leave out, in Unix ms.
    until_ms: Option<u64>,
}

/// Lists audit entries, newest first.
pub(crate) async fn entries(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<EntryParams>,
    cursor: Query<CursorParams>,
) -> Result<Response, Problem> {
    let filter = AuditFilter {
        person: query.person.as_deref().map(|name| name.trim().to_lowercase()),
        actions: query.action.as_deref(),
        outcome: query.outcome.as_deref().map(outcome).transpose()?,
        time_ms: query.from_ms.unwrap_or(0)..query.until_ms.unwrap_or(u64::MAX),
        before: cursor.before,
        len: cursor_page_len(cursor.most)?,
    };
    let reader = reader(&app, &context)?;
    Ok(response::json(&block_in_place(|| {
        list::page(&app.node, &app.audit, &app.accounts, reader, &filter, context.language)
    })?))
}

fn reader(app: &AppState, context: &RequestContext) -> Result<AuditReader, Problem> {
    let token = app.auth().tokens.check_scoped(middleware::bearer(&context.headers)?, Clock::wall().now());
    Ok(AuditReader { member: context.caller()?.member, is_operator: token.is_ok_and(|(_, scope)| scope.is_operator) })
}

fn outcome(text: &str) -> Result<Outcome, Problem> {
    serde_json::from_value(text.into())
        .map_err(|_| invalid::value("outcome", text, "invalid.choice").with("expected", "done, refused, failed"))
}
