//! Handlers for recall letters and their patients.

use crate::http::{
    app_state::SharedState,
    query::Query,
    request::{self, RequestContext},
    response, warnings,
};
use axum::{
    body::Bytes,
    extract::{Path, State},
    http::StatusCode,
    response::Response,
};
use medproof_interop::fhir;
use medproof_pharmacy::{
    domain::restrictions::{letters, types::LiftNoticeRequest},
    workflows::{
        readings,
        recalls::service::{letters as service, recipients},
    },
};
use medproof_platform::{
    api::{invalid, problem::Problem, warning::Warning},
    submit::call::MemberRequest,
};
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::task::block_in_place;

type HandlerResult = Result<Response, Problem>;

/// A page of letters.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct LetterParams {
    /// Only letters older than the one with this ID.
    before: Option<String>,
    /// True leaves out the closed and the lifted letters.
    open: Option<bool>,
}

/// A page of the patients of one letter, product, batch or temperature alert.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct RecipientParams {
    /// The ID of a recall letter.
    letter: Option<String>,
    /// Instead: a product's code, the scan of a pack, an ATC code or the hospital's own code.
    product: Option<String>,
    /// With `product`: a batch number.
    lot: Option<String>,
    /// Instead: the ID of a temperature alert.
    alert: Option<String>,
    /// The previous page's `next`.
    after: Option<String>,
    /// The number of patients, at most 500.
    most: Option<usize>,
}

pub(crate) async fn list(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<LetterParams>,
) -> HandlerResult {
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| {
        service::list(&app.node, member, query.before.as_deref(), query.open == Some(true))
    })?))
}

pub(crate) async fn show(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
) -> HandlerResult {
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| service::details(&app.node, &app.records, member, &id))?))
}

pub(crate) async fn preview(State(app): State<SharedState>, context: RequestContext, bytes: Bytes) -> HandlerResult {
    let new = request::json(&context, &bytes)?;
    Ok(response::json(&block_in_place(|| service::preview(&app.node, &app.records, context.caller()?, &new))?))
}

pub(crate) async fn read_table(bytes: Bytes) -> HandlerResult {
    Ok(response::json(&block_in_place(|| service::read_table(&bytes))?))
}

pub(crate) async fn enter(State(app): State<SharedState>, context: RequestContext, bytes: Bytes) -> HandlerResult {
    let new = request::json(&context, &bytes)?;
    let call = MemberRequest { caller: context.caller()?, role: None, id: context.call };
    let letter = letters::enter(app.submitter(), &call, &new).await?;
    let warning = letter.lines.iter().any(|line| line.products.is_empty()).then_some(Warning::UnknownProduct);
    Ok(warnings::attach(response::with_status(StatusCode::CREATED, &letter), warning))
}

pub(crate) async fn amend(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let amendment = request::json(&context, &bytes)?;
    Ok(response::json(&letters::amend(app.submitter(), context.caller()?, &id, &amendment).await?))
}

pub(crate) async fn close(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let LiftNoticeRequest { reason } = request::json(&context, &bytes)?;
    Ok(response::json(&block_in_place(|| letters::close(&app.node, context.caller()?, &id, &reason))?))
}

pub(crate) async fn lift(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let LiftNoticeRequest { reason } = request::json(&context, &bytes)?;
    Ok(response::json(&letters::lift(app.submitter(), context.caller()?, &id, &reason).await?.0))
}

pub(crate) async fn recipients(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<RecipientParams>,
) -> HandlerResult {
    let caller = context.caller()?;
    let after = query.after.as_deref().map(str::parse).transpose().map_err(|_| invalid::parameter("after"))?;
    let page = (after, query.most.unwrap_or(MAX_RECIPIENTS).clamp(1, MAX_RECIPIENTS));
    let lot = query.lot.as_deref().map(request::lot).transpose()?;
    let list = block_in_place(|| match (&query.letter, &query.product, &query.alert) {
        (Some(id), None, None) if lot.is_none() => recipients::of_letter(&app.node, &app.records, caller, id, page),
        (None, None, Some(id)) if lot.is_none() => {
            readings::service::recipients(&app.node, &app.records, caller, id, page)
        }
        (None, Some(product), None) => {
            recipients::of_batch(&app.node, &app.records, caller, (product, lot.as_ref()), page)
        }
        _ => Err(invalid::parameter("letter").because("invalid.recipients-subject")),
    })?;
    let found = query
        .product
        .as_ref()
        .map(|code| fhir::service::warnings::of_batch(&app.node, caller.member, code, query.lot.as_deref()));
    Ok(warnings::attach(response::json(&list), found.transpose()?.unwrap_or_default()))
}

const MAX_RECIPIENTS: usize = 500;
