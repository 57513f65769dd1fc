//! Describes the caller, and lists the members.

use crate::{
    api::problem::Problem,
    http::{answer, app_state::Shared, ask::Asked},
    service::members,
};
use axum::{extract::State, response::Response};

/// Returns the caller's identity.
pub(in crate::http) async fn me(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    Ok(answer::json(&members::describe_caller(&app.node, asked.caller()?)?))
}

/// Lists the members by number.
pub(in crate::http) async fn members(State(app): State<Shared>) -> Result<Response, Problem> {
    Ok(answer::json(&members::list(&app.node)?))
}
