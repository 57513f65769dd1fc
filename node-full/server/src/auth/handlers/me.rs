//! Handlers that return the caller's identity and the list of members.

use crate::http::{app_state::SharedState, request::RequestContext, response};
use axum::{extract::State, response::Response};
use medproof_pharmacy::domain::members::service as members;
use medproof_platform::api::problem::Problem;

/// Returns the caller's identity.
pub(crate) async fn me(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    Ok(response::json(&members::describe_caller(&app.node, context.caller()?)?))
}

/// Lists the member organizations, sorted by ID.
pub(crate) async fn members(State(app): State<SharedState>) -> Result<Response, Problem> {
    Ok(response::json(&members::list(&app.node)?))
}
