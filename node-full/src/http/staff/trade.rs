//! Trades: orders, confirmations, sales, despatch advices, deliveries, discrepancies.
//!
//! The ledger holds a step's id, its predecessor, the counterparty and a commitment to its document. The document
//! itself, with its lines and volumes, stays off the ledger.

use crate::{
    api::problem::Problem,
    http::{
        answer,
        app_state::Shared,
        ask::{self, Asked},
    },
    service::{parties::Which, trade},
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use medproof_core::log::LeafIndex;

/// Records a trade step: stores its document and puts a commitment to it on the ledger.
pub(in crate::http) async fn step(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Result<Response, Problem> {
    let request = ask::json_with_names(&asked, &bytes)?;
    Ok(answer::with_status(StatusCode::CREATED, &trade::record_step(&app, &ask::call(&asked)?, &request).await?))
}

/// Lists the trade steps that involve the caller's member, newest first, with the documents that this node has. `most`
/// and `before` select the page. `awaited` returns only despatches with no reported delivery, and `unsent` only orders
/// with no shipment.
pub(in crate::http) async fn list(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let member = asked.caller()?.member;
    let before = asked.optional("before")?.map_or(LeafIndex(u64::MAX), LeafIndex);
    let limit = asked.optional("most")?;
    let is = |name| Ok::<bool, Problem>(asked.optional(name)?.unwrap_or_default());
    let which = match (is("awaited")?, is("unsent")?) {
        (true, _) => Which::Awaited,
        (_, true) => Which::Unsent,
        _ => Which::All,
    };
    Ok(answer::json(&trade::list(&app, member, which, before, limit)?))
}
