//! Handlers for goods-in.

use crate::http::{
    app_state::SharedState,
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
    domain::stock::late::LateParams,
    workflows::{
        corrections::{pack_size, receipt},
        dispensing::service::counted,
        goods_in::{service, types::NewDelivery},
        readings::service::retrace,
    },
};
use medproof_platform::api::{invalid, problem::Problem};
use schemars::JsonSchema;
use serde::Deserialize;
use std::collections::BTreeSet;
use tokio::task::block_in_place;

/// Checks a delivery without changing anything.
pub(crate) async fn preview(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (delivery, member) = (request::json(&context, &bytes)?, context.caller()?.member);
    let preview = block_in_place(|| service::preview(&app.node, member, &delivery, context.language))?;
    let found: BTreeSet<_> = preview.lines.iter().flat_map(|line| line.warnings.clone()).collect();
    Ok(warnings::attach(response::with_status(StatusCode::OK, &preview), found))
}

/// Receives all lines of a delivery, or refuses it.
pub(crate) async fn receive(
    State(app): State<SharedState>,
    late: Query<LateParams>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (delivery, call): (NewDelivery, _) = (request::json(&context, &bytes)?, request::member_request(&context)?);
    let receipt = match late.checked(&app.node, call.caller)? {
        Some(late) => service::receive_late(app.submitter(), call, (&delivery, &late), context.language).await?,
        None => service::receive(app.submitter(), call, &delivery, context.language).await?,
    };
    // The delivery may replace a reversed one, whose patients then get its batch as a possible one.
    if let Err(error) = block_in_place(|| retrace(&app.node).and(counted::catch_up(&app.node, &app.records))) {
        tracing::warn!(code = error.code().as_str(), "holds and patients' records follow in the background");
    }
    Ok(warnings::attach(response::with_status(StatusCode::CREATED, &receipt), receipt.warnings))
}

/// Corrects a receipt.
pub(crate) async fn correct(
    State(app): State<SharedState>,
    Path(number): Path<String>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let number = number.parse().map_err(|_| invalid::value("number", &number, "invalid.integer"))?;
    let new = request::json(&context, &bytes)?;
    let caller = context.caller()?;
    Ok(response::json(&receipt::correct(app.submitter(), &app.records, caller, (number, &new)).await?))
}

/// Gives a batch the pack size of its medicine.
pub(crate) async fn convert(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let conversion = request::json(&context, &bytes)?;
    let call = request::member_request(&context)?;
    Ok(response::json(&pack_size::convert(app.submitter(), &app.records, call, &conversion).await?))
}

/// A page of goods receipts.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct ListParams {
    /// The `next` value of the previous page.
    before: Option<u64>,
    /// The maximum number of results.
    most: Option<usize>,
    /// Another name for `most`.
    limit: Option<usize>,
}

/// Lists the member's goods receipts.
pub(crate) async fn list(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<ListParams>,
) -> Result<Response, Problem> {
    let before = query.before;
    let limit = query.most.or(query.limit);
    let page = service::receipts::page(&app.node.db().read(), context.caller()?.member, before, limit)?;
    Ok(response::with_status(StatusCode::OK, &page))
}
