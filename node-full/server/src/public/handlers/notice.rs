//! Recall notices for people who hold a recalled pack.

use crate::{
    api::problem::Problem,
    http::{
        app_state::SharedState,
        request::{self, RequestContext, parameter},
        response::{self, NOTICE},
    },
    public::service::proofs,
};
use axum::{extract::State, response::Response};
use medproof_core::header::Height;

/// Returns who recalled a lot or product, when and why. The request does not identify a pack.
pub(crate) async fn notice(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let product = request::product(context.text("product").ok_or_else(|| parameter("product"))?)?;
    let lot = context.text("lot").map(request::lot).transpose()?;
    let client_height = context.optional("have")?.map(Height);
    Ok(response::message(&proofs::notice(&app.node, product, lot, client_height)?, NOTICE))
}
