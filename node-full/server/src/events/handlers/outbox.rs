//! Events queued while no quorum was reachable.

use crate::{
    api::problem::Problem,
    events::service,
    http::{app_state::SharedState, request::RequestContext, response},
};
use axum::{extract::State, response::Response};

/// Lists the dispensing, quarantine and lock events of the caller's member that are still waiting to reach the ledger.
pub(crate) async fn list(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    Ok(response::json(&service::pending(&app, context.caller()?.member)?))
}
