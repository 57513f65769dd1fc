//! Events queued while no quorum was reachable.

use crate::http::{app_state::SharedState, request::RequestContext, response};
use axum::{extract::State, response::Response};
use medproof_interop::events as service;
use medproof_platform::api::problem::Problem;

/// Lists the member's events that have not reached the ledger yet. These can be dispensing, quarantine or lock events.
pub(crate) async fn list(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    Ok(response::json(&service::pending(app.submitter(), context.caller()?.member)?))
}
