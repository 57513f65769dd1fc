//! Handlers for corrections and takeovers.

use crate::http::{
    app_state::SharedState, params::ProductParams, query::Query, request, request::MemberContext, response, warnings,
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use medproof_pharmacy::domain::medicines::{
    service::{corrections, ownership, plausibility::lot_warnings},
    types::corrections::ExpiryCorrection,
};
use medproof_platform::api::problem::Problem;
use tokio::task::block_in_place;

/// Corrects a batch's expiry date.
pub(crate) async fn correct_expiry(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (correction, call): (ExpiryCorrection, _) =
        (request::json(&context, &bytes)?, request::member_request(&context)?);
    let receipt =
        medproof_pharmacy::workflows::corrections::expiry::correct(app.submitter(), &call, &correction).await?;
    let found = lot_warnings(&app.node, &correction.product, &correction.lot, &correction.expiry);
    Ok(warnings::attach(response::with_status(StatusCode::CREATED, &receipt), found))
}

/// Takes over a product that a hospital recorded.
pub(crate) async fn take_over(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (medicine, call) = (request::json(&context, &bytes)?, request::member_request(&context)?);
    Ok(response::with_status(StatusCode::CREATED, &corrections::take_over(app.submitter(), &call, medicine).await?))
}

/// Lists the changes to a medicine and its batches.
pub(crate) async fn history(State(app): State<SharedState>, query: Query<ProductParams>) -> Result<Response, Problem> {
    Ok(response::with_status(StatusCode::OK, &block_in_place(|| corrections::history(&app.node, &query.product))?))
}

/// Records a regulator's consent to a change of a product's owner.
pub(crate) async fn consent(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (request, call) = (request::json(&context, &bytes)?, request::member_request(&context)?);
    Ok(response::with_status(StatusCode::CREATED, &ownership::consent(app.submitter(), &call, &request).await?))
}

/// Turns a product that was registered by mistake into a recorded one.
pub(crate) async fn give_up(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let (request, call) = (request::json(&context, &bytes)?, request::member_request(&context)?);
    Ok(response::with_status(StatusCode::CREATED, &ownership::give_up(app.submitter(), &call, &request).await?))
}
