//! The alert inbox for staff.

use crate::{
    alerts::service::{self, AlertQuery},
    api::problem::Problem,
    http::{
        app_state::SharedState,
        request::{self, RequestContext},
        response,
    },
    suspects::service as suspects,
};
use axum::{
    body::Bytes,
    extract::{Path, State},
    http::StatusCode,
    response::Response,
};
use medproof_basics::alert::NewAlertOutcome;
use tokio::task::block_in_place;

/// Lists the newest alerts for the caller's member. The query parameter `cause` filters by cause, `before` selects the
/// page, and `open` limits the list to unresolved alerts.
pub(crate) async fn list(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    let query = AlertQuery {
        cause: context.text("cause"),
        limit: context.optional("most")?,
        before: context.text("before"),
        only_open: context.optional("open")?.unwrap_or_default(),
    };
    Ok(response::json(&service::list(&app, member, &query)?))
}

/// Returns one alert with the state of its packs.
pub(crate) async fn show(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| service::details(&app, member, &id))?))
}

/// Raises an alert for a pack that staff find suspect.
pub(crate) async fn report(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (caller, report) = (context.caller()?, request::json(&context, &bytes)?);
    Ok(response::with_status(StatusCode::CREATED, &suspects::report(&app, caller, &report).await?))
}

/// Records the outcome of an alert.
pub(crate) async fn settle(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let NewAlertOutcome { outcome } = request::json(&context, &bytes)?;
    Ok(response::json(&service::resolve(&app, context.caller()?, &id, outcome, app.auth().clock.now()).await?))
}
