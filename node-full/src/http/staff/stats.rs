//! Stock and statistics.

use crate::{
    api::problem::Problem,
    http::{
        app_state::Shared,
        request::{self, RequestContext},
        response,
    },
    service::stock_levels,
};
use axum::{extract::State, response::Response};

/// Returns the stock of the caller's member by product and lot. With `wards`, each ward gets its own rows.
pub(in crate::http) async fn stock(State(app): State<Shared>, context: RequestContext) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    let product = context.text("product").map(request::product).transpose()?;
    let is_by_ward = context.optional("wards")?.unwrap_or_default();
    Ok(response::json(&stock_levels::own_stock(&app, member, product.as_ref(), is_by_ward)?))
}

/// Lists the partly dispensed packs of the caller's member.
pub(in crate::http) async fn opened(State(app): State<Shared>, context: RequestContext) -> Result<Response, Problem> {
    Ok(response::json(&stock_levels::opened_packs(&app.node, context.caller()?.member)?))
}

/// Returns statistics for the chain and for the caller's member.
pub(in crate::http) async fn stats(State(app): State<Shared>, context: RequestContext) -> Result<Response, Problem> {
    Ok(response::json(&stock_levels::statistics(&app.node, context.caller()?.member)?))
}
