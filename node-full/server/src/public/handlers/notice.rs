//! Recall notices and the safety list.

use crate::http::{
    app_state::SharedState,
    params::{HaveParams, TargetParams},
    query::Query,
    response,
    response::{NOTICE, SAFETY},
};
use axum::{extract::State, response::Response};
use medproof_pharmacy::queries::public::service::proofs;
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::task::block_in_place;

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

/// The choice of slices.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct SafetyParams {
    /// `all`, or two hexadecimal digits for each slice. Without it, the response has only the directory.
    slices: Option<String>,
}

/// Returns slices of the safety list. The request names no product.
pub(crate) async fn safety_list(
    State(app): State<SharedState>,
    have: Query<HaveParams>,
    query: Query<SafetyParams>,
) -> Result<Response, Problem> {
    let slices = query.slices.as_deref().unwrap_or_default();
    Ok(response::message(&block_in_place(|| proofs::safety_list(&app.node, slices, have.height()))?, SAFETY))
}
