//! Recall notices for people who hold a recalled pack.

use crate::http::{
    app_state::SharedState,
    params::{HaveParams, TargetParams},
    query::Query,
    response,
    response::NOTICE,
};
use axum::{extract::State, response::Response};
use medproof_pharmacy::queries::public::service::proofs;
use medproof_platform::api::problem::Problem;

/// Returns who recalled a lot or product, when and why. The request does not identify a pack.
pub(crate) async fn notice(
    State(app): State<SharedState>,
    target: Query<TargetParams>,
    have: Query<HaveParams>,
) -> Result<Response, Problem> {
    let (product, lot) = target.parse()?;
    let client_height = have.height();
    Ok(response::message(&proofs::notice(&app.node, product, lot, client_height)?, NOTICE))
}
