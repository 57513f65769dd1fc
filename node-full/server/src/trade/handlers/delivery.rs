//! Compares a delivery with the shipment recorded on the ledger.

use crate::http::{app_state::SharedState, query::Query, request, request::RequestContext, response};
use axum::{body::Bytes, extract::State, response::Response};
use medproof_pharmacy::{domain::trade::service::delivery, workflows::packs::types::ScannedItemInput};
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::task::block_in_place;

/// The despatch advice of a delivery.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct CheckParams {
    /// The trade id of the despatch advice.
    #[schemars(required)]
    advice: Option<String>,
}

/// Compares the scans in the body with what was shipped under the despatch advice (shipping notice) named in the query,
/// and with the order that it follows.
pub(crate) async fn check(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<CheckParams>,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let items: Vec<ScannedItemInput> = request::json(&context, &bytes)?;
    let scans: Vec<String> = items.into_iter().map(ScannedItemInput::into_code).collect();
    let (member, advice) = (context.caller()?.member, query.advice.as_deref());
    Ok(response::json(&block_in_place(|| delivery::report(&app.node, member, advice, &scans, context.language))?))
}
