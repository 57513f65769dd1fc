//! Dispensing to a patient, listing a pack's dispensings, and reversing one.

use crate::{
    api::problem::Problem,
    dispensing::service,
    http::{
        app_state::SharedState,
        idempotency::DoNotCache,
        request::{self, RequestContext, member_request, parameter},
        response,
    },
    packs::{handlers::action_params::ActionQueryParams, service::action::ActionParams},
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use tokio::task::block_in_place;

/// Dispenses from a pack and writes the patient's record.
pub(crate) async fn create(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    let done =
        service::dispense(&app, member_request(&context)?, ActionQueryParams::new(&app, &context), &request).await?;
    let status = if done.ledger.is_some() { StatusCode::ACCEPTED } else { StatusCode::CREATED };
    let mut response = response::with_status(status, &done);
    // Keep this response out of the idempotency cache. It links a patient to a pack, and a cached copy would survive
    // erasure of the patient's data.
    response.extensions_mut().insert(DoNotCache);
    Ok(response)
}

/// Lists the member's dispensings from the pack that `code` names.
pub(crate) async fn list(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let (caller, code) = (context.caller()?, context.text("code").ok_or_else(|| parameter("code"))?);
    Ok(response::json(&block_in_place(|| service::list(&app, caller, code))?))
}

/// Reverses one dispensing, or a part of it.
pub(crate) async fn undo(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (request, site) = (request::json(&context, &bytes)?, ActionQueryParams::new(&app, &context).site()?);
    Ok(response::json(&service::undo(&app, member_request(&context)?, site, &request).await?))
}
