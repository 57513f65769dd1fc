//! Bundles: proofs with names and a timeline, which a device stores to verify again later.

use super::proof::guess_quota;
use crate::{
    api::problem::Problem,
    http::{
        app_state::Shared,
        request::{RequestContext, parameter},
        response::{self, BUNDLE, JSON, Representation, negotiate},
    },
    public::service::bundles,
};
use axum::{extract::State, response::Response};
use medproof_core::{header::Height, info::is_domain};

/// Returns the bundle for the scan `code`, or for the member that claims the domain `seller`.
pub(crate) async fn bundle(State(app): State<Shared>, context: RequestContext) -> Result<Response, Problem> {
    let form = negotiate(&context.headers, &[(Representation::Bytes, BUNDLE), (Representation::Json, JSON)])?;
    let have = context.optional("have")?.map(Height);
    let bundle = match (context.text("code"), context.text("seller")) {
        (Some(code), None) => bundles::of_scan(&app.node, code, have, guess_quota(&app, &context))?,
        (None, Some(domain)) if is_domain(domain) => bundles::of_seller(&app.node, domain, have)?,
        (None, None) => return Err(parameter("code")),
        _ => return Err(parameter("seller")),
    };
    if form == Representation::Bytes {
        return Ok(response::message(&bundle, BUNDLE));
    }
    Ok(response::json(&bundles::summary(bundle)))
}
