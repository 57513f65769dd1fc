//! Handlers that return the caller's identity and the list of members.

use crate::{
    domain::members::service as members,
    http::{app_state::SharedState, request::RequestContext, response},
    platform::api::problem::Problem,
};
use axum::{extract::State, response::Response};

/// Returns the caller's identity.
pub(crate) async fn me(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    Ok(response::json(&members::describe_caller(&app.node, context.caller()?)?))
}

/// Lists the member organizations, sorted by ID.
pub(crate) async fn members(State(app): State<SharedState>) -> Result<Response, Problem> {
    Ok(response::json(&members::list(&app.node)?))
}
