//! Stock and statistics.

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

/// Returns the stock of the caller's member by product and lot. With `wards`, each ward gets its own rows.
pub(in crate::http) async fn stock(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    let member = asked.caller()?.member;
    let product = asked.text("product").map(ask::product).transpose()?;
    let is_by_ward = asked.optional("wards")?.unwrap_or_default();
    Ok(answer::json(&inventory::own_stock(&app, member, product.as_ref(), is_by_ward)?))
}

/// Lists the partly dispensed packs of the caller's member.
pub(in crate::http) async fn opened(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    Ok(answer::json(&inventory::opened_packs(&app.node, asked.caller()?.member)?))
}

/// Returns statistics for the chain and for the caller's member.
pub(in crate::http) async fn stats(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    Ok(answer::json(&inventory::statistics(&app.node, asked.caller()?.member)?))
}
