//! Public product details, as they should be printed on the box.

use crate::http::{
    app_state::SharedState,
    params::HaveParams,
    query::Query,
    request,
    request::{RequestContext, parameter},
    response,
    response::{JSON, PROOF, ResponseFormat, negotiate},
};
use axum::{
    extract::{Path, State},
    response::Response,
};
use medproof_pharmacy::queries::public::service::products;
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::Deserialize;

/// Returns a product's details, or the proof of its leaf.
pub(crate) async fn product(
    State(app): State<SharedState>,
    Path((scheme, code)): Path<(String, String)>,
    context: RequestContext,
    have: Query<HaveParams>,
) -> Result<Response, Problem> {
    let form = negotiate(&context.headers, &[(ResponseFormat::Json, JSON), (ResponseFormat::Bytes, PROOF)])?;
    let code = request::product(&format!("{scheme}:{code}"))?;
    if form == ResponseFormat::Bytes {
        let proof = products::prove(&app.node, code, have.height())?;
        return Ok(response::message(&proof, PROOF));
    }
    Ok(response::json(&products::find(&app.node, &code)?))
}

/// The product whose lots to list.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct RecalledLotParams {
    /// GTIN-14, or scheme:code.
    #[schemars(required)]
    product: Option<String>,
}

/// Lists a product's recalled or withdrawn lots.
pub(crate) async fn recalled_lots(
    State(app): State<SharedState>,
    query: Query<RecalledLotParams>,
) -> Result<Response, Problem> {
    let code = request::product(query.product.as_deref().ok_or_else(|| parameter("product"))?)?;
    Ok(response::json(&products::recalled_lots(&app.node, &code)?))
}
