//! Dispensing to a patient, listing a pack's dispensings, and reversing one.

use crate::{
    api::problem::Problem,
    http::{
        action_params::QueryParams,
        app_state::Shared,
        idempotency::DoNotCache,
        request::{self, RequestContext, call, parameter},
        response,
    },
    service::{dispensing, pack_action::ActionParams},
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use tokio::task::block_in_place;

/// Dispenses from a pack and writes the patient's record.
pub(in crate::http) async fn create(
    State(app): State<Shared>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    let done = dispensing::dispense(&app, call(&context)?, QueryParams::new(&app, &context), &request).await?;
    let status = if done.ledger.is_some() { StatusCode::ACCEPTED } else { StatusCode::CREATED };
    let mut response = response::with_status(status, &done);
    // The response links a patient to a pack, and must not outlive an erasure in the idempotency cache.
    response.extensions_mut().insert(DoNotCache);
    Ok(response)
}

/// Lists the member's dispensings from the pack that `code` names.
pub(in crate::http) async fn list(State(app): State<Shared>, context: RequestContext) -> Result<Response, Problem> {
    let (caller, code) = (context.caller()?, context.text("code").ok_or_else(|| parameter("code"))?);
    Ok(response::json(&block_in_place(|| dispensing::list(&app, caller, code))?))
}

/// Reverses one dispensing, or a part of it.
pub(in crate::http) async fn undo(
    State(app): State<Shared>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (request, site) = (request::json(&context, &bytes)?, QueryParams::new(&app, &context).site()?);
    Ok(response::json(&dispensing::undo(&app, call(&context)?, site, &request).await?))
}
