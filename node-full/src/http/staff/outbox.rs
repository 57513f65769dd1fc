//! Events queued while no quorum was reachable.

use crate::{
    api::problem::Problem,
    http::{answer, app_state::Shared, ask::Asked},
    service::events,
};
use axum::{extract::State, response::Response};

/// Lists the packs that the caller's member dispensed or set aside and that the ledger does not have yet.
pub(in crate::http) async fn list(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    Ok(answer::json(&events::pending(&app, asked.caller()?.member)?))
}
