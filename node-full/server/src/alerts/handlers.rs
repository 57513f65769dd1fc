//! The alert inbox for staff.

use crate::http::{app_state::SharedState, query::Query, request, request::RequestContext, response};
use axum::{
    body::Bytes,
    extract::{Path, State},
    http::StatusCode,
    response::Response,
};
use medproof_basics::alert::NewAlertOutcome;
use medproof_pharmacy::domain::{
    alerts::{service, service::AlertQuery},
    suspects::service as suspects,
};
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::task::block_in_place;

/// The filters for alerts.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ListParams {
    /// Only alerts older than the one with this id.
    before: Option<String>,
    /// `report`, `refusal`, `staff`, `suspicion`, `fork`, `outbox`, `epcis` or `emergency`.
    cause: Option<String>,
    /// `true` returns only alerts that nobody has reviewed.
    #[serde(default)]
    open: bool,
    /// The maximum number of results.
    most: Option<usize>,
}

/// Lists the newest alerts for the caller's member.
pub(crate) async fn list(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<ListParams>,
) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    let query = AlertQuery {
        cause: query.cause.as_deref(),
        limit: query.most,
        before: query.before.as_deref(),
        only_open: query.open,
    };
    Ok(response::json(&service::list(&app.node, member, &query)?))
}

/// Returns one alert with the state of its packs.
pub(crate) async fn show(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| service::details(&app.node, member, &id))?))
}

/// Raises an alert for a pack that staff find suspect.
pub(crate) async fn report(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (caller, report) = (context.caller()?, request::json(&context, &bytes)?);
    Ok(response::with_status(StatusCode::CREATED, &suspects::report(app.submitter(), caller, &report).await?))
}

/// Records the outcome of an alert.
pub(crate) async fn settle(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let NewAlertOutcome { outcome } = request::json(&context, &bytes)?;
    Ok(response::json(
        &service::resolve(app.submitter(), context.caller()?, &id, outcome, app.auth().clock.now()).await?,
    ))
}
