//! Trades: orders, confirmations, sales, despatch advices, deliveries, discrepancies.
//!
//! The ledger holds a step's id, its predecessor, the counterparty and a commitment to its document. The document
//! itself, with its lines and volumes, stays off the ledger.

pub(crate) mod delivery;
pub(crate) mod orders;

use crate::{
    api::problem::Problem,
    http::{
        app_state::SharedState,
        request::{self, RequestContext},
        response,
    },
    trade::service::{self, parties::TradeStepFilter},
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use medproof_core::log::LeafIndex;

/// Records a trade step: stores its document and puts a commitment to it on the ledger.
pub(crate) async fn step(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json_with_names(&context, &bytes)?;
    Ok(response::with_status(
        StatusCode::CREATED,
        &service::record_step(&app, &request::member_request(&context)?, &request).await?,
    ))
}

/// Lists the trade steps that involve the caller's member, newest first, with the documents that this node has.
///
/// The query parameter `most` sets the page size, and `before` selects the page. `awaited=true` returns only despatches
/// with no reported delivery, and `unsent=true` returns only orders with no shipment.
pub(crate) async fn list(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    let before = context.optional("before")?.map_or(LeafIndex(u64::MAX), LeafIndex);
    let limit = context.optional("most")?;
    let is = |name| Ok::<bool, Problem>(context.optional(name)?.unwrap_or_default());
    let filter = match (is("awaited")?, is("unsent")?) {
        (true, _) => TradeStepFilter::Awaited,
        (_, true) => TradeStepFilter::Unsent,
        _ => TradeStepFilter::All,
    };
    Ok(response::json(&service::list(&app, member, filter, before, limit)?))
}
