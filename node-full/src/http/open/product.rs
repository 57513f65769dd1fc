//! Public product details, as they should be printed on the box.

use crate::{
    api::problem::Problem,
    http::{
        answer::{self, Form, JSON, PROOF, choose},
        app_state::Shared,
        ask::{self, Asked},
    },
    service::public::products,
};
use axum::{
    extract::{Path, State},
    response::Response,
};
use medproof_core::header::Height;

/// Returns a product's details, or the proof of its leaf.
pub(in crate::http) async fn product(
    State(app): State<Shared>,
    Path((scheme, code)): Path<(String, String)>,
    asked: Asked,
) -> Result<Response, Problem> {
    let form = choose(&asked.headers, &[(Form::Json, JSON), (Form::Bytes, PROOF)])?;
    let code = ask::product(&format!("{scheme}:{code}"))?;
    if form == Form::Bytes {
        let proof = products::prove(&app.node, code, asked.optional("have")?.map(Height))?;
        return Ok(answer::message(&proof, PROOF));
    }
    Ok(answer::json(&products::find(&app.node, &code)?))
}
