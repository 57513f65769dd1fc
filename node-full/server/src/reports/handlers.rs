//! Reports from the public, and their notes, places and photos for staff.

use crate::http::{app_state::SharedState, query::Query, request, request::RequestContext, response, response::JPEG};
use axum::{
    body::Bytes,
    extract::{Path, State},
    http::{StatusCode, header},
    response::{IntoResponse, Response},
};
use medproof_basics::code::Code;
use medproof_pharmacy::workflows::reports::service;
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::task::block_in_place;

/// Adds a report to the alert inbox, and stores its note and place.
pub(crate) async fn submit(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let report = request::json(&context, &bytes)?;
    let receipt = block_in_place(|| service::submit(&app.node, report, app.auth().clock.now()))?;
    Ok(response::with_status(StatusCode::ACCEPTED, &receipt))
}

/// The permission to add a photo.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct PhotoParams {
    /// The `photo_ticket` of the report's receipt.
    ticket: String,
}

/// Adds a photo to the report that issued the ticket.
pub(crate) async fn add_photo(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
    query: Query<PhotoParams>,
    bytes: Bytes,
) -> Result<Response, Problem> {
    if context.headers.get(header::CONTENT_TYPE).is_none_or(|value| value != JPEG) {
        return Err(Problem::new(Code::RequestMediaType));
    }
    let ticket = query.0.ticket;
    Ok(response::json(&block_in_place(|| service::add_photo(&app.node, &id, &ticket, bytes, app.auth().clock.now()))?))
}

/// Returns a report's note and place.
pub(crate) async fn details(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
) -> Result<Response, Problem> {
    let caller = context.caller()?;
    Ok(response::json(&block_in_place(|| {
        service::details(&app.node, &app.audit, caller, &id, app.auth().clock.now())
    })?))
}

/// Returns a report's photo. A stranger chose its bytes, so the headers keep browsers from treating it as a document.
pub(crate) async fn photo(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
) -> Result<Response, Problem> {
    let caller = context.caller()?;
    let photo = block_in_place(|| service::photo(&app.node, &app.audit, caller, &id, app.auth().clock.now()))?;
    let headers = [
        (header::CONTENT_DISPOSITION, "attachment; filename=\"photo.jpg\""),
        (header::CONTENT_SECURITY_POLICY, response::SANDBOX_POLICY),
        // The upload shares this path, and public paths may be cached by default.
        (header::CACHE_CONTROL, "no-store"),
    ];
    Ok((headers, response::bytes(photo, JPEG)).into_response())
}

/// Erases a report's note, place and photo.
pub(crate) async fn erase(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
) -> Result<StatusCode, Problem> {
    let caller = context.caller()?;
    block_in_place(|| service::erase(&app.node, &app.audit, caller, &id, app.auth().clock.now()))?;
    Ok(StatusCode::NO_CONTENT)
}
