//! The handler for bundles. A bundle is a proof with display names and a timeline, which a device stores to verify
//! again later.

use super::proof::guess_quota;
use crate::{
    api::problem::Problem,
    http::{
        app_state::SharedState,
        request::{RequestContext, parameter},
        response::{self, BUNDLE, JSON, ResponseFormat, negotiate},
    },
    public::service::bundles,
};
use axum::{extract::State, response::Response};
use medproof_core::{header::Height, info::is_domain};

/// Returns a bundle. The query gives either a scan (`code`) or a member's web domain (`seller`).
pub(crate) async fn bundle(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let form = negotiate(&context.headers, &[(ResponseFormat::Bytes, BUNDLE), (ResponseFormat::Json, JSON)])?;
    let client_height = context.optional("have")?.map(Height);
    let bundle = match (context.text("code"), context.text("seller")) {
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
