//! Recalls and other restrictions on lots and products, and their impact.

pub(crate) mod letters;

use crate::http::{
    app_state::SharedState,
    params::TargetParams,
    query::Query,
    request,
    request::{MemberContext, RequestContext},
    response, warnings,
};
use axum::{
    body::Bytes,
    extract::{Path, State},
    http::StatusCode,
    response::Response,
};
use medproof_pharmacy::{
    domain::medicines::service::synonyms,
    domain::restrictions::{
        notices,
        types::{BatchReference, LiftNoticeRequest},
        usability,
    },
    workflows::recalls::service,
};
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::task::block_in_place;

/// Imposes or lifts a restriction.
pub(crate) async fn restrict(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (request, call) = (request::json(&context, &bytes)?, request::member_request(&context)?);
    let (done, found) = service::single::restrict(app.submitter(), &call, request).await?;
    Ok(warnings::attach(response::with_status(StatusCode::CREATED, &done), found))
}

/// Lists the restrictions in force.
pub(crate) async fn list(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    Ok(response::json(&service::in_force(&app.node, context.caller()?.member)?))
}

/// Returns pack counts by member for a product or lot. The regulator and the issuer see all members; others see only
/// their own.
pub(crate) async fn impact(
    State(app): State<SharedState>,
    context: RequestContext,
    target: Query<TargetParams>,
) -> Result<Response, Problem> {
    let (product, lot) = target.parse()?;
    Ok(response::json(&service::impact(&app.node, context.caller()?, &product, lot.as_ref())?))
}

/// Returns the progress of a recall for each holder that the caller may see.
pub(crate) async fn progress(
    State(app): State<SharedState>,
    context: RequestContext,
    target: Query<TargetParams>,
) -> Result<Response, Problem> {
    let (caller, (product, lot)) = (context.caller()?, target.parse()?);
    Ok(response::json(&service::progress::current(&app.node, &app.records, caller, (&product, lot.as_ref())).await?))
}

/// Declares the member's work on a recall complete.
pub(crate) async fn complete(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    let caller = context.caller()?;
    Ok(response::json(&service::progress::complete(&app.node, &app.records, caller, &request).await?))
}

/// Closes a recall.
pub(crate) async fn close(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    let call = request::member_request(&context)?;
    Ok(response::json(&service::progress::close(app.submitter(), &app.records, &call, &request).await?))
}

/// A page of recall notices.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct NoticeParams {
    /// Only notices older than the one with this id.
    before: Option<String>,
}

/// Lists the member's recall notices.
pub(crate) async fn list_notices(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<NoticeParams>,
) -> Result<Response, Problem> {
    Ok(response::json(&notices::list(&app.node, context.caller()?.member, query.before.as_deref())?))
}

/// Enters a recall notice for the member's own stock.
pub(crate) async fn enter_notice(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    let caller = context.caller()?;
    let done = notices::enter(app.submitter(), caller, &request).await?;
    let found = block_in_place(|| service::letters::warnings(&app.node, caller.member, &done.notice.id))?;
    Ok(warnings::attach(response::with_status(StatusCode::CREATED, &done), found))
}

/// Lifts a recall notice.
pub(crate) async fn lift_notice(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let LiftNoticeRequest { reason } = request::json(&context, &bytes)?;
    Ok(response::json(&notices::lift(app.submitter(), context.caller()?, &id, &reason).await?))
}

/// Lists the recalls that hospitals have reported.
pub(crate) async fn reports(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    Ok(response::json(&block_in_place(|| service::reports::open(&app.node, context.caller()?))?))
}

/// Dismisses the reports of a batch.
pub(crate) async fn dismiss(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (batch, call) = (request::json(&context, &bytes)?, request::member_request(&context)?);
    Ok(response::with_status(StatusCode::CREATED, &service::reports::dismiss(app.submitter(), &call, &batch).await?))
}

/// Lists the notices that only the safety list has.
pub(crate) async fn listed(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    Ok(response::json(&block_in_place(|| service::entries::list(&app.node, context.caller()?))?))
}

/// Ends a notice in the safety list.
pub(crate) async fn end_listed(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let notice = request::json(&context, &bytes)?;
    let call = request::member_request(&context)?;
    Ok(response::with_status(StatusCode::CREATED, &service::entries::end(app.submitter(), &call, &notice).await?))
}

/// Stores that a batch is not the restricted one with a similar number.
pub(crate) async fn declare_distinct(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (batch, member): (BatchReference, _) = (request::json(&context, &bytes)?, context.caller()?.member);
    let (product, lot) = (request::product(&batch.product)?, request::lot(&batch.lot)?);
    block_in_place(|| usability::declare_distinct(&app.node, member, &product, &lot))?;
    Ok(response::json(&batch))
}

pub(crate) async fn list_synonyms(
    State(app): State<SharedState>,
    context: RequestContext,
) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| synonyms::list(&app.node, member))?))
}

pub(crate) async fn set_synonym(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let new = request::json(&context, &bytes)?;
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| service::identification::identify(&app.node, &app.records, member, &new))?))
}

/// Tells a patient what the hospital knows about their batches.
pub(crate) async fn findings(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    Ok(response::json(&block_in_place(|| {
        service::patients::answer(&app.node, &app.records, context.caller()?, &request)
    })?))
}
