//! Recalls and other restrictions on lots and products, and their impact.

use crate::{
    api::problem::Problem,
    http::{
        answer,
        app_state::Shared,
        ask::{self, Asked, parameter},
    },
    service::recalls,
};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};

/// Imposes or lifts a restriction.
pub(in crate::http) async fn measure(
    State(app): State<Shared>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = ask::json(&asked, &bytes)?;
    Ok(answer::with_status(StatusCode::CREATED, &recalls::apply(&app, &ask::call(&asked)?, &request).await?))
}

/// Lists the restrictions in force.
pub(in crate::http) async fn list(State(app): State<Shared>) -> Result<Response, Problem> {
    Ok(answer::json(&recalls::in_force(&app.node)?))
}

/// Returns pack counts by member for a product or lot. The regulator and the issuer see all members; others see only
/// their own.
pub(in crate::http) async fn impact(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let product = ask::product(asked.text("product").ok_or_else(|| parameter("product"))?)?;
    let lot = asked.text("lot").map(ask::lot).transpose()?;
    Ok(answer::json(&recalls::impact(&app.node, asked.caller()?, &product, lot.as_ref())?))
}
