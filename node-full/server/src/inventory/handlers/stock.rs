//! Stock of any kind: its lines, stock cards, holds and tasks.

use crate::http::{
    app_state::SharedState,
    params::{PageParams, PeriodParams},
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
use medproof_pharmacy::{domain::stock::inventory::service::quarantine, queries::stock, workflows::holds};
use medproof_platform::api::{page::Page, problem::Problem, warning::Warning};
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::task::block_in_place;

/// A page of stock lines.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct LineParams {
    /// Any code of one medicine: GTIN-14, or scheme:code.
    product: Option<String>,
    /// The number of lines to skip.
    offset: Option<usize>,
    /// The maximum number of results.
    most: Option<usize>,
}

/// A page of a stock card.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct CardParams {
    /// Any code of the medicine: GTIN-14, or scheme:code.
    product: String,
    /// A batch number.
    lot: Option<String>,
    /// The number of movements to skip.
    offset: Option<usize>,
    /// The maximum number of results.
    most: Option<usize>,
}

/// Lists the stock on hand.
pub(crate) async fn lines(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<LineParams>,
) -> Result<Response, Problem> {
    let (member, page) = (context.caller()?.member, Page::new(query.offset, query.most)?);
    let product = query.product.as_deref().map(request::product).transpose()?;
    Ok(response::json(&block_in_place(|| {
        stock::lines::list(&app.node, member, product.as_ref(), page, context.language)
    })?))
}

/// Returns a medicine's stock card.
pub(crate) async fn card(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<CardParams>,
) -> Result<Response, Problem> {
    let (member, page) = (context.caller()?.member, Page::new(query.offset, query.most)?);
    let lot = query.lot.as_deref().map(request::lot).transpose()?;
    Ok(response::json(&block_in_place(|| stock::card::read(&app.node, member, (&query.product, lot.as_ref()), page))?))
}

/// The medicine of a register.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct RegisterParams {
    /// Any code of the medicine: GTIN-14, or scheme:code.
    product: String,
}

/// Returns a period of a medicine's register.
pub(crate) async fn register(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<RegisterParams>,
    period: Query<PeriodParams>,
) -> Result<Response, Problem> {
    let read = || stock::register::read(&app.node, context.caller()?, &query.product, period.checked(&app.node)?, None);
    Ok(response::json(&block_in_place(read)?))
}

/// Like [`register`], with patients and prescriptions.
pub(crate) async fn register_with_patients(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<RegisterParams>,
    period: Query<PeriodParams>,
) -> Result<Response, Problem> {
    let read = || {
        stock::register::read(
            &app.node,
            context.caller()?,
            &query.product,
            period.checked(&app.node)?,
            Some(&app.records),
        )
    };
    Ok(response::json(&block_in_place(read)?))
}

/// Lists a period's transfers.
pub(crate) async fn transfers(
    State(app): State<SharedState>,
    context: RequestContext,
    period: Query<PeriodParams>,
    page: Query<PageParams>,
) -> Result<Response, Problem> {
    let (member, period, page) = (context.caller()?.member, period.checked(&app.node)?, page.checked()?);
    Ok(response::json(&block_in_place(|| stock::transfers::list(&app.node, member, period, page))?))
}

/// Lists the pharmacist's tasks.
pub(crate) async fn tasks(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| stock::tasks::list(&app.node, member))?))
}

/// Puts stock on hold.
pub(crate) async fn hold(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (request, call) = (request::json(&context, &bytes)?, request::member_request(&context)?);
    let placed = holds::place(app.submitter(), call, &request, context.language).await?;
    let status = if placed.problems.iter().any(Option::is_some) {
        StatusCode::MULTI_STATUS
    } else if placed.is_pending {
        StatusCode::ACCEPTED
    } else {
        StatusCode::CREATED
    };
    Ok(warnings::attach(response::with_status(status, &placed), placed.is_repeat.then_some(Warning::RepeatedEntry)))
}

/// Ends a hold, and returns what is still on hold.
pub(crate) async fn release(
    State(app): State<SharedState>,
    Path(id): Path<String>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (request, caller) = (request::json(&context, &bytes)?, context.caller()?);
    block_in_place(|| holds::release(&app.node, caller, &id, &request))?;
    Ok(response::json(&block_in_place(|| quarantine::list(&app.node, caller.member, Page::FIRST))?))
}
