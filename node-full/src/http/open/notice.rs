//! Recall notices for people who hold a recalled pack.

use crate::{
    api::problem::Problem,
    http::{
        answer::{self, NOTICE},
        app_state::Shared,
        ask::{self, Asked, parameter},
    },
    service::public::proofs,
};
use axum::{extract::State, response::Response};
use medproof_core::header::Height;

/// Returns who recalled a lot or product, when and why. The request does not identify a pack.
pub(in crate::http) async fn notice(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let product = ask::product(asked.text("product").ok_or_else(|| parameter("product"))?)?;
    let lot = asked.text("lot").map(ask::lot).transpose()?;
    let have = asked.optional("have")?.map(Height);
    Ok(answer::message(&proofs::notice(&app.node, product, lot, have)?, NOTICE))
}
