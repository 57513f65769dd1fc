//! Trades: orders, confirmations, sales, despatch advices, deliveries, discrepancies.
//!
//! The ledger holds a step's id, its predecessor, the counterparty and a commitment to its document. The document
//! itself, with its lines and volumes, stays off the ledger.

pub(crate) mod delivery;
pub(crate) mod orders;

use crate::http::{
    app_state::SharedState,
    params::CursorParams,
    query::Query,
    request,
    request::{MemberContext, RequestContext},
    response,
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use medproof_core::log::LeafIndex;
use medproof_pharmacy::domain::trade::{service, service::parties::TradeStepFilter};
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::Deserialize;

/// Records a trade step: stores its document and puts a commitment to it on the ledger.
pub(crate) async fn step(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json_with_names(&context, &bytes)?;
    Ok(response::with_status(
        StatusCode::CREATED,
        &service::record_step(app.submitter(), &request::member_request(&context)?, &request).await?,
    ))
}

/// The filters for trade steps.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct StepParams {
    /// `true` returns only incoming despatches that have not been received.
    #[serde(default)]
    awaited: bool,
    /// `true` returns only incoming orders with no despatch yet.
    #[serde(default)]
    unsent: bool,
}

/// Lists the trade steps that involve the caller's member, newest first, with the documents that this node has.
pub(crate) async fn list(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<StepParams>,
    cursor: Query<CursorParams>,
) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    let before = cursor.before.map_or(LeafIndex(u64::MAX), LeafIndex);
    let limit = cursor.most;
    let filter = match (query.awaited, query.unsent) {
        (true, _) => TradeStepFilter::Awaited,
        (_, true) => TradeStepFilter::Unsent,
        _ => TradeStepFilter::All,
    };
    Ok(response::json(&service::list(&app.node, member, filter, before, limit)?))
}
