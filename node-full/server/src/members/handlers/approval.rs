//! Governance endpoints: the current validators and parameters, approval requests, and submitting approved ones.

use crate::http::{
    app_state::SharedState,
    request,
    request::{MemberContext, RequestContext},
    response,
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use medproof_pharmacy::domain::members::service::{approving, governance};
use medproof_platform::{api::problem::Problem, submit::call::recorded};

/// Returns the validators that sign the next block.
pub(crate) async fn validators(State(app): State<SharedState>) -> Result<Response, Problem> {
    Ok(response::json(&governance::validators(&app.node)?))
}

/// Builds an approval request for a new validator set, effective from the following block.
pub(crate) async fn change_validators(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    Ok(response::json(&governance::propose_validators(&app.node, &request::member_request(&context)?, request)?))
}

/// Returns the current parameters and rules version.
pub(crate) async fn parameters(State(app): State<SharedState>) -> Result<Response, Problem> {
    Ok(response::json(&governance::parameters(&app.node)?))
}

/// Builds an approval request for new parameters. Omitted ones are unchanged.
pub(crate) async fn change_parameters(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    Ok(response::json(&governance::propose_parameters(&app.node, &request::member_request(&context)?, request)?))
}

/// Signs and submits an approved request. A retry gets the same response.
pub(crate) async fn send(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let receipt = approving::send(&app.node, context.caller()?, &request::json(&context, &bytes)?).await?;
    Ok(response::with_status(StatusCode::CREATED, &recorded(&receipt)))
}
