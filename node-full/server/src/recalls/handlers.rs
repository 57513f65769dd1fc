//! Recalls and other restrictions on lots and products, and their impact.

use crate::{
    api::problem::Problem,
    http::{
        app_state::SharedState,
        request::{self, RequestContext, parameter},
        response,
    },
    recalls::service,
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};

/// Imposes or lifts a restriction.
pub(crate) async fn restrict(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    Ok(response::with_status(
        StatusCode::CREATED,
        &service::apply(&app, &request::member_request(&context)?, &request).await?,
    ))
}

/// Lists the restrictions in force.
pub(crate) async fn list(State(app): State<SharedState>) -> Result<Response, Problem> {
    Ok(response::json(&service::in_force(&app.node)?))
}

/// Returns pack counts by member for a product or lot. The regulator and the issuer see all members; others see only
/// their own.
pub(crate) async fn impact(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let product = request::product(context.text("product").ok_or_else(|| parameter("product"))?)?;
    let lot = context.text("lot").map(request::lot).transpose()?;
    Ok(response::json(&service::impact(&app.node, context.caller()?, &product, lot.as_ref())?))
}
