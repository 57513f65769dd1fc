//! Figures: stock and statistics.

use crate::{
    api::problem::Problem,
    http::{
        answer,
        app_state::Shared,
        ask::{self, Asked},
    },
    service::inventory,
};
use axum::{extract::State, response::Response};

/// The packs of the caller's member, by product and lot; with `wards`, what is in each ward by itself.
pub(in crate::http) async fn stock(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let member = asked.caller()?.member;
    let product = asked.text("product").map(ask::product).transpose()?;
    let is_by_ward = asked.optional("wards")?.unwrap_or_default();
    Ok(answer::json(&inventory::own_stock(&app, member, product.as_ref(), is_by_ward)?))
}

/// Packs of the caller's member of which a part was given out.
pub(in crate::http) async fn opened(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    Ok(answer::json(&inventory::opened_packs(&app.node, asked.caller()?.member)?))
}

/// Figures of the chain and of the caller's member.
pub(in crate::http) async fn stats(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    Ok(answer::json(&inventory::statistics(&app.node, asked.caller()?.member)?))
}
