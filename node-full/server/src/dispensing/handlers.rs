//! Dispensing to a patient, listing a pack's dispensings, and reversing one.

use crate::{
    http::{
        app_state::SharedState,
        idempotency::DoNotCache,
        query::Query,
        request,
        request::{MemberContext, RequestContext, member_request, parameter},
        response, warnings,
    },
    packs::handlers::action_params::ActionQueryParams,
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use medproof_pharmacy::{
    domain::{
        action::ActionParams,
        restrictions::enforcement,
        stock::{counted::types::BatchName, late::LateParams},
    },
    workflows::dispensing::{service, service::counted, types::DispensingRecord},
};
use medproof_platform::api::{problem::Problem, warning::Warning};
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::task::block_in_place;

/// The site of a dispensing.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct SiteParams {
    /// A GLN as a number; defaults to the node's site.
    site: Option<u64>,
}

/// Dispenses from a pack and writes the patient's record.
pub(crate) async fn create(
    State(app): State<SharedState>,
    query: Query<SiteParams>,
    late: Query<LateParams>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    let params = ActionQueryParams::new(&app, context.caller()?.member).at_site(query.site);
    let late = late.checked(&app.node, context.caller()?)?;
    let done = service::dispense_at(
        app.submitter(),
        &app.records,
        member_request(&context)?,
        params,
        (&request, late.as_ref()),
    )
    .await?;
    let status = if done.ledger.is_some() { StatusCode::ACCEPTED } else { StatusCode::CREATED };
    let mut response = warnings::attach(response::with_status(status, &done), done.warnings.iter().copied());
    // Keep this response out of the idempotency cache. It links a patient to a pack, and a cached copy would survive
    // erasure of the patient's data.
    response.extensions_mut().insert(DoNotCache);
    Ok(response)
}

/// The pack or batch whose dispensings to list.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ListParams {
    /// The scan of the pack.
    code: Option<String>,
    /// Instead of a scan without a serial: GTIN-14, or scheme:code.
    product: Option<String>,
    /// The batch number, if no scan gives it.
    lot: Option<String>,
    /// The `next` value of the previous page.
    before: Option<u64>,
}

/// Lists the member's dispensings from the pack that `code` names, or from a batch without serials.
pub(crate) async fn list(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<ListParams>,
) -> Result<Response, Problem> {
    let caller = context.caller()?;
    let name = BatchName { code: query.code.as_deref(), product: query.product.as_deref(), lot: query.lot.as_deref() };
    if let Some(list) = block_in_place(|| counted::list(&app.node, &app.records, caller, name, query.before))? {
        return Ok(response::json(&list));
    }
    let code = name.code.ok_or_else(|| parameter("code"))?;
    Ok(response::json(&block_in_place(|| service::list(&app.node, &app.records, caller, code))?))
}

/// The reason for an undo.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ReasonParams {
    /// The reason, for the stock card. Required where the undo needs a second person. It must not name the patient.
    reason: Option<String>,
}

/// Reverses one dispensing, or a part of it.
pub(crate) async fn undo(
    State(app): State<SharedState>,
    why: Query<ReasonParams>,
    query: Query<SiteParams>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    let site = ActionQueryParams::new(&app, context.caller()?.member).at_site(query.site).site()?;
    let call = (member_request(&context)?, site);
    let done = service::witnessed::undo(app.submitter(), &app.records, call, &request, why.reason.as_deref()).await?;
    Ok(taken_back(&done))
}

/// Records a discarded rest.
pub(crate) async fn discard(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (request, call) = (request::json(&context, &bytes)?, member_request(&context)?);
    Ok(response::json(&block_in_place(|| service::witnessed::discard(&app.node, call, &request))?))
}

/// Books medicine that a patient brings back, and puts it on hold.
pub(crate) async fn patient_return(
    State(app): State<SharedState>,
    late: Query<LateParams>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (request, call) = (request::json(&context, &bytes)?, member_request(&context)?);
    let late = late.checked(&app.node, call.caller)?;
    let done = block_in_place(|| service::returns::book_as_of(&app.node, &app.records, call, &request, late.as_ref()))?;
    Ok(taken_back(&done))
}

/// Corrects the batch of a dispensing from counted stock.
pub(crate) async fn correct(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    let caller = member_request(&context)?.caller;
    let corrected = block_in_place(|| service::counted_correction::correct(&app.node, &app.records, caller, &request))?;
    enforcement::enforce_now(app.submitter(), caller.member).await;
    Ok(response::json(&corrected))
}

/// Corrects the batch of a recorded pack.
pub(crate) async fn correct_batch(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    let call = member_request(&context)?;
    Ok(response::json(&service::batch_correction::correct(app.submitter(), &app.records, call, &request).await?))
}

/// Answers an undo or a return. The record's other warnings are about the dispensing, so they stay out of the header.
fn taken_back(done: &DispensingRecord) -> Response {
    warnings::attach(response::json(done), done.warnings.iter().copied().filter(|it| *it == Warning::RepeatedEntry))
}
