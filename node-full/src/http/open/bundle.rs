//! Bundles: proofs with names and a timeline, which a device stores to verify again later.

use super::proof::guess_quota;
use crate::{
    api::problem::Problem,
    http::{
        answer::{self, BUNDLE, Form, JSON, choose},
        app_state::Shared,
        ask::{Asked, parameter},
    },
    service::public::bundles,
};
use axum::{extract::State, response::Response};
use medproof_core::{header::Height, info::is_domain};

/// Returns the bundle for the scan `code`, or for the member that claims the domain `seller`.
pub(in crate::http) async fn bundle(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let form = choose(&asked.headers, &[(Form::Bytes, BUNDLE), (Form::Json, JSON)])?;
    let have = asked.optional("have")?.map(Height);
    let bundle = match (asked.text("code"), asked.text("seller")) {
        (Some(code), None) => bundles::of_scan(&app.node, code, have, guess_quota(&app, &asked))?,
        (None, Some(domain)) if is_domain(domain) => bundles::of_seller(&app.node, domain, have)?,
        (None, None) => return Err(parameter("code")),
        _ => return Err(parameter("seller")),
    };
    if form == Form::Bytes {
        return Ok(answer::message(&bundle, BUNDLE));
    }
    Ok(answer::json(&bundles::summary(bundle)))
}
