//! Timelines: the events of a pack or unit, with day and role. Only members can see who acted.

use super::proof::guess_quota;
use crate::http::{
    app_state::SharedState,
    query::Query,
    request::{RequestContext, parameter},
    response,
};
use axum::{extract::State, response::Response};
use medproof_pharmacy::queries::public::service::timeline;
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::Deserialize;

/// A scanned pack or unit.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct TimelineParams {
    /// The scanned text.
    #[schemars(required)]
    code: Option<String>,
}

/// Returns the custody chain of a pack or unit, oldest first, with the data a client needs to recompute the leaf's
/// running hash.
pub(crate) async fn timeline(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<TimelineParams>,
) -> Result<Response, Problem> {
    let code = query.code.as_deref().ok_or_else(|| parameter("code"))?;
    Ok(response::json(&timeline::of_scan(&app.node, code, guess_quota(&app, &context))?))
}
