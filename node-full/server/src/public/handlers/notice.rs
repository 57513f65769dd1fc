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
use schemars::JsonSchema;
use serde::Deserialize;

/// The choice of the event to prove.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct NoticeParams {
    /// `true` returns the newest event that lifted a recall.
    #[serde(default)]
    lifted: bool,
    /// `true` returns the newest event that released the lot from quarantine.
    #[serde(default)]
    released: bool,
}

/// Returns who recalled a lot or product, when and why. The request does not identify a pack.
pub(crate) async fn notice(
    State(app): State<SharedState>,
    target: Query<TargetParams>,
    have: Query<HaveParams>,
    query: Query<NoticeParams>,
) -> Result<Response, Problem> {
    let (product, lot) = target.parse()?;
    let client_height = have.height();
    let prove = match (query.lifted, query.released) {
        (true, _) => proofs::lifting,
        (false, true) => proofs::release,
        (false, false) => proofs::notice,
    };
    Ok(response::message(&prove(&app.node, product, lot, client_height)?, NOTICE))
}
