//! Dispensing to a patient, listing a pack's dispensings, and reversing one.

use crate::{
    api::problem::Problem,
    bulk::types::BatchName,
    dispensing::service::{self, counted},
    http::{
        app_state::SharedState,
        idempotency::DoNotCache,
        request::{self, RequestContext, member_request, parameter},
        response, warnings,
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
    let member = context.caller()?.member;
    // The dispensing is booked, so a failure to look for a repeat must not fail the request.
    let warning = block_in_place(|| counted::repeat_warning(&app, member, &done)).ok().flatten();
    let mut response = warnings::attach(response::with_status(status, &done), warning);
    // Keep this response out of the idempotency cache. It links a patient to a pack, and a cached copy would survive
    // erasure of the patient's data.
    response.extensions_mut().insert(DoNotCache);
    Ok(response)
}

/// Lists the member's dispensings from the pack that `code` names, or from a batch without serials.
pub(crate) async fn list(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let (caller, before) = (context.caller()?, context.optional("before")?);
    let name = BatchName { code: context.text("code"), product: context.text("product"), lot: context.text("lot") };
    if let Some(list) = block_in_place(|| counted::list(&app, caller, name, before))? {
        return Ok(response::json(&list));
    }
    let code = name.code.ok_or_else(|| parameter("code"))?;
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
