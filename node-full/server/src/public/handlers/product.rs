//! Public product details, as they should be printed on the box.

use crate::{
    api::problem::Problem,
    http::{
        app_state::SharedState,
        request::{self, RequestContext, parameter},
        response::{self, JSON, PROOF, ResponseFormat, negotiate},
    },
    public::service::products,
};
use axum::{
    extract::{Path, State},
    response::Response,
};
use medproof_core::header::Height;

/// Returns a product's details, or the proof of its leaf.
pub(crate) async fn product(
    State(app): State<SharedState>,
    Path((scheme, code)): Path<(String, String)>,
    context: RequestContext,
) -> Result<Response, Problem> {
    let form = negotiate(&context.headers, &[(ResponseFormat::Json, JSON), (ResponseFormat::Bytes, PROOF)])?;
    let code = request::product(&format!("{scheme}:{code}"))?;
    if form == ResponseFormat::Bytes {
        let proof = products::prove(&app.node, code, context.optional("have")?.map(Height))?;
        return Ok(response::message(&proof, PROOF));
    }
    Ok(response::json(&products::find(&app.node, &code)?))
}

/// Lists a product's recalled or withdrawn lots.
pub(crate) async fn recalled_lots(
    State(app): State<SharedState>,
    context: RequestContext,
) -> Result<Response, Problem> {
    let code = request::product(context.text("product").ok_or_else(|| parameter("product"))?)?;
    Ok(response::json(&products::recalled_lots(&app.node, &code)?))
}
