//! Stocktakes of the caller's member.

use crate::http::{
    app_state::SharedState,
    idempotency::DoNotCache,
    params::PageParams,
    query::Query,
    request,
    request::{MemberContext, RequestContext, member_request},
    response, warnings,
};
use axum::{
    body::Bytes,
    extract::{Path, State},
    http::StatusCode,
    response::Response,
};
use medproof_pharmacy::workflows::stocktakes::{
    service,
    service::{booking, counting, differences},
    types::{NewStocktake, ReasonRequest, StocktakeStatus},
};
use medproof_platform::{
    api::{invalid, page::Page, problem::Problem},
    submit::call::MemberRequest,
};
use tokio::task::block_in_place;

type HandlerResult = Result<Response, Problem>;

/// Lists the stocktakes.
pub(crate) async fn list(
    State(app): State<SharedState>,
    context: RequestContext,
    page: Query<PageParams>,
) -> HandlerResult {
    Ok(response::json(&service::list(&app.node, context.caller()?.member, page.checked()?)?))
}

/// Starts a stocktake.
pub(crate) async fn start(State(app): State<SharedState>, context: MemberContext, bytes: Bytes) -> HandlerResult {
    let (new, call) = (request::json::<NewStocktake>(&context, &bytes)?, member_request(&context)?);
    Ok(response::json(&block_in_place(|| service::start(&app.node, &call, &new))?))
}

/// Returns a stocktake with its differences.
pub(crate) async fn show(
    State(app): State<SharedState>,
    Path(number): Path<String>,
    context: RequestContext,
    page: Query<PageParams>,
) -> HandlerResult {
    let (id, page) = (id(&context, &number)?, page.checked()?);
    Ok(response::json(&block_in_place(|| differences::report(app.submitter(), id, page, context.language))?))
}

/// Adds scans and counts.
pub(crate) async fn count(
    State(app): State<SharedState>,
    Path(number): Path<String>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let (id, count) = (id(&context, &number)?, request::json(&context, &bytes)?);
    let call = MemberRequest { caller: context.caller()?, role: None, id: context.call };
    let result = block_in_place(|| counting::add(&app.node, id, &call, &count, context.language))?;
    let status = if result.rejected.is_empty() { StatusCode::OK } else { StatusCode::MULTI_STATUS };
    Ok(warnings::attach(response::with_status(status, &result), result.warnings))
}

/// Approves a stocktake and books its differences.
pub(crate) async fn approve(
    State(app): State<SharedState>,
    Path(number): Path<String>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let (id, approval, caller) = (id(&context, &number)?, request::json(&context, &bytes)?, context.caller()?);
    block_in_place(|| service::approve(app.submitter(), id, caller, &approval))?;
    book(&app, id, &context).await
}

/// Writes off the packs that are still missing.
pub(crate) async fn write_off(
    State(app): State<SharedState>,
    Path(number): Path<String>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let (id, caller) = (id(&context, &number)?, context.caller()?);
    let ReasonRequest { reason } = request::json(&context, &bytes)?;
    block_in_place(|| service::write_off(&app.node, id, caller, &reason))?;
    book(&app, id, &context).await
}

/// Cancels a stocktake.
pub(crate) async fn cancel(
    State(app): State<SharedState>,
    Path(number): Path<String>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let (id, caller) = (id(&context, &number)?, context.caller()?);
    let ReasonRequest { reason } = request::json(&context, &bytes)?;
    Ok(response::json(&block_in_place(|| service::cancel(&app.node, id, caller, &reason))?))
}

/// Books the pending differences. Responds with 202 if some are left for the node to book later.
async fn book(app: &SharedState, id: service::StocktakeId, context: &RequestContext) -> HandlerResult {
    booking::run_within_timeout(app.submitter(), id).await;
    let report = block_in_place(|| differences::report(app.submitter(), id, Page::FIRST, context.language))?;
    if report.stocktake.status != StocktakeStatus::Booking {
        return Ok(response::json(&report));
    }
    let mut response = response::with_status(StatusCode::ACCEPTED, &report);
    response.extensions_mut().insert(DoNotCache);
    Ok(response)
}

fn id(context: &RequestContext, number: &str) -> Result<service::StocktakeId, Problem> {
    let number = number.parse().map_err(|_| invalid::value("number", number, "invalid.integer"))?;
    Ok(service::StocktakeId { member: context.caller()?.member, number })
}
