//! Dispensing to a patient, listing a pack's dispensings, and reversing one.

use crate::{
    api::problem::Problem,
    http::{
        action_params::Query,
        answer,
        app_state::Shared,
        ask::{self, Asked, call, parameter},
        replay::Passing,
    },
    service::{deed::Said, dispensing},
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use tokio::task::block_in_place;

/// Dispenses from a pack and writes the patient's record.
pub(in crate::http) async fn create(
    State(app): State<Shared>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = ask::json(&asked, &bytes)?;
    let done = dispensing::dispense(&app, call(&asked)?, Query::new(&app, &asked), &request).await?;
    let status = if done.ledger.is_some() { StatusCode::ACCEPTED } else { StatusCode::CREATED };
    let mut response = answer::with_status(status, &done);
    // The response links a patient to a pack, and must not outlive an erasure in the idempotency cache.
    response.extensions_mut().insert(Passing);
    Ok(response)
}

/// Lists the member's dispensings from the pack that `code` names.
pub(in crate::http) async fn list(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let (caller, code) = (asked.caller()?, asked.text("code").ok_or_else(|| parameter("code"))?);
    Ok(answer::json(&block_in_place(|| dispensing::list(&app, caller, code))?))
}

/// Reverses one dispensing, or a part of it.
pub(in crate::http) async fn undo(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Result<Response, Problem> {
    let (request, site) = (ask::json(&asked, &bytes)?, Query::new(&app, &asked).site()?);
    Ok(answer::json(&dispensing::undo(&app, call(&asked)?, site, &request).await?))
}
