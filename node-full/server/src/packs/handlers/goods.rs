//! Handlers that create lots, packs and logistic units (cases and pallets).

use crate::http::{app_state::SharedState, request, request::MemberContext, response, warnings};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use medproof_pharmacy::{
    domain::medicines::service::plausibility::lot_warnings,
    workflows::packs::{service::goods, types::goods::NewLot},
};
use medproof_platform::api::problem::Problem;

/// Releases a lot.
pub(crate) async fn release(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request: NewLot = request::json(&context, &bytes)?;
    let found = lot_warnings(&app.node, &request.product, &request.lot, &request.expiry);
    let receipt = goods::release_lot(app.submitter(), &request::member_request(&context)?, request).await?;
    Ok(warnings::attach(response::with_status(StatusCode::CREATED, &receipt), found))
}

/// Registers serials of a lot.
pub(crate) async fn register(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    Ok(response::with_status(
        StatusCode::CREATED,
        &goods::register_packs(app.submitter(), &request::member_request(&context)?, request).await?,
    ))
}

/// Registers alternative codes for packs. The codes must belong to an alias of the product.
pub(crate) async fn alias(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    Ok(response::with_status(
        StatusCode::CREATED,
        &goods::add_aliases(app.submitter(), &request::member_request(&context)?, request).await?,
    ))
}

/// Puts packs and units into a unit, creating it if needed.
pub(crate) async fn pack(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    Ok(response::with_status(
        StatusCode::CREATED,
        &goods::pack(app.submitter(), &request::member_request(&context)?, request).await?,
    ))
}

/// Takes the listed packs and units out of a unit. Empties the unit if the list is empty.
pub(crate) async fn unpack(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    Ok(response::with_status(
        StatusCode::CREATED,
        &goods::unpack(app.submitter(), &request::member_request(&context)?, request).await?,
    ))
}
