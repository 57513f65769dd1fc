//! Events queued while no quorum was reachable.

use crate::{
    api::problem::Problem,
    http::{app_state::Shared, request::RequestContext, response},
    service::events,
};
use axum::{extract::State, response::Response};

/// Lists the packs that the caller's member dispensed or set aside and that the ledger does not have yet.
pub(in crate::http) async fn list(State(app): State<Shared>, context: RequestContext) -> Result<Response, Problem> {
    Ok(response::json(&events::pending(&app, context.caller()?.member)?))
}
