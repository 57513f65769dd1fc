//! Listing, entering and stopping prescriptions, and mapping their codes.

use crate::http::{
    app_state::SharedState,
    idempotency::DoNotCache,
    query::Query,
    request::{self, MemberContext, RequestContext},
    response, warnings,
};
use axum::{
    body::Bytes,
    extract::{Path, State},
    http::StatusCode,
    response::Response,
};
use medproof_pharmacy::{
    domain::prescriptions::{codes, entry, equivalence, types::ConfirmParams},
    workflows::dispensing::service::admission,
};
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::task::block_in_place;

type HandlerResult = Result<Response, Problem>;

/// The patient whose prescriptions to list.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ListParams {
    /// The ID of the FHIR `Patient`.
    patient: String,
    /// `true` also lists the newest 200 lines that are not open.
    #[serde(default)]
    all: bool,
    /// The ID of the only line to list, whatever its state.
    id: Option<String>,
}

/// The kind of a stop.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct StopParams {
    /// `true` only voids a mistyped line from paper, so that it can be entered again.
    #[serde(default)]
    typing_error: bool,
}

/// The prescription for which a code is mapped.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct MappingParams {
    /// The medicine's name on it, to compare with the products.
    name: Option<String>,
}

/// Lists a patient's prescriptions.
pub(crate) async fn list(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<ListParams>,
) -> HandlerResult {
    let reader = (context.caller()?, entry::patient_id(&query.patient)?);
    Ok(response::json(&block_in_place(|| match &query.id {
        Some(id) => admission::prescription(app.submitter(), &app.records, reader, id.parse()?),
        None => admission::prescriptions(app.submitter(), &app.records, reader, query.all),
    })?))
}

/// Enters a prescription from paper.
pub(crate) async fn enter(State(app): State<SharedState>, context: MemberContext, bytes: Bytes) -> HandlerResult {
    let (new, call) = (request::json(&context, &bytes)?, request::member_request(&context)?);
    let entered = block_in_place(|| entry::enter_paper(&app.node, &app.records, call, &new))?;
    Ok(uncached(response::with_status(StatusCode::CREATED, &entered)))
}

/// Stops a line.
pub(crate) async fn stop(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
    query: Query<StopParams>,
    bytes: Bytes,
) -> HandlerResult {
    let end = if query.typing_error { entry::void } else { entry::stop };
    let (request, caller) = (request::json(&context, &bytes)?, context.caller()?);
    Ok(uncached(response::json(&block_in_place(|| end(&app.node, &app.records, (caller, &id), &request))?)))
}

/// Ends a line's stop.
pub(crate) async fn resume(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let (request, caller) = (request::json(&context, &bytes)?, context.caller()?);
    Ok(uncached(response::json(&block_in_place(|| entry::resume(&app.node, &app.records, (caller, &id), &request))?)))
}

/// Lists the mappings.
pub(crate) async fn mappings(State(app): State<SharedState>, context: RequestContext) -> HandlerResult {
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| codes::list(&app.node, member))?))
}

/// Stores or removes a mapping.
pub(crate) async fn map_code(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<MappingParams>,
    answer: Query<ConfirmParams>,
    bytes: Bytes,
) -> HandlerResult {
    let (new, caller) = (request::json(&context, &bytes)?, context.caller()?);
    let (mapping, warning) =
        block_in_place(|| equivalence::map(&app.node, caller, &new, query.name.as_deref(), &answer))?;
    Ok(warnings::attach(response::json(&mapping), warning))
}

/// Keeps a response out of the idempotency cache, where it would survive the patient's erasure.
fn uncached(mut response: Response) -> Response {
    response.extensions_mut().insert(DoNotCache);
    response
}
