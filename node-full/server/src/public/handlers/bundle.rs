//! The handler for bundles. A bundle is a proof with display names and a timeline, which a device stores to verify
//! again later.

use super::proof::guess_quota;
use crate::http::{
    app_state::SharedState,
    params::HaveParams,
    query::Query,
    request::{RequestContext, parameter},
    response,
    response::{BUNDLE, JSON, ResponseFormat, negotiate},
};
use axum::{extract::State, response::Response};
use medproof_core::info::is_domain;
use medproof_pharmacy::queries::public::service::bundles;
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::Deserialize;

/// The subject of a bundle.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct BundleParams {
    /// The scanned text; give this or `seller`.
    code: Option<String>,
    /// A seller's domain in lower case; give this or `code`.
    seller: Option<String>,
}

/// Returns a bundle. The query gives either a scan (`code`) or a member's web domain (`seller`).
pub(crate) async fn bundle(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<BundleParams>,
    have: Query<HaveParams>,
) -> Result<Response, Problem> {
    let form = negotiate(&context.headers, &[(ResponseFormat::Bytes, BUNDLE), (ResponseFormat::Json, JSON)])?;
    let client_height = have.height();
    let bundle = match (query.code.as_deref(), query.seller.as_deref()) {
        (Some(code), None) => bundles::of_scan(&app.node, code, client_height, guess_quota(&app, &context))?,
        (None, Some(domain)) if is_domain(domain) => bundles::of_seller(&app.node, domain, client_height)?,
        (None, None) => return Err(parameter("code")),
        _ => return Err(parameter("seller")),
    };
    if form == ResponseFormat::Bytes {
        return Ok(response::message(&bundle, BUNDLE));
    }
    Ok(response::json(&bundles::summary(bundle)))
}
