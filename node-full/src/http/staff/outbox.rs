//! What was given out or set aside while no quorum answered.

use crate::{
    api::problem::Problem,
    http::{answer, app_state::Shared, ask::Asked},
    service::events,
};
use axum::{extract::State, response::Response};

/// What the caller's member gave out or set aside that the ledger does not have yet.
pub(in crate::http) async fn list(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    Ok(answer::json(&events::pending(&app, asked.caller()?.member)?))
}
