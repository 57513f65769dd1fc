//! Stock and statistics.

use crate::{
    api::problem::Problem,
    http::{
        app_state::SharedState,
        request::{self, RequestContext},
        response,
    },
    inventory::service::{
        balance::{self, BalanceQuery},
        overview, quarantine,
    },
};
use axum::{extract::State, response::Response};
use tokio::task::block_in_place;

/// Returns the stock of the caller's member by product and lot. If the query has `wards=true`, each ward gets its own
/// rows.
pub(crate) async fn stock(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    let product = context.text("product").map(request::product).transpose()?;
    let is_by_ward = context.optional("wards")?.unwrap_or_default();
    Ok(response::json(&block_in_place(|| overview::own_stock(&app, member, product.as_ref(), is_by_ward))?))
}

/// Returns the stock balance of a period.
pub(crate) async fn balance(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let query = BalanceQuery {
        from: context.text("from").map(request::day).transpose()?,
        to: context.text("to").map(request::day).transpose()?,
        product: context.text("product").map(request::product).transpose()?,
        page: context.page()?,
        language: context.language,
    };
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| balance::report(&app, member, &query))?))
}

/// Lists the quarantined and locked packs of the caller's member.
pub(crate) async fn quarantine(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let (member, page) = (context.caller()?.member, context.page()?);
    Ok(response::json(&block_in_place(|| quarantine::list(&app, member, page))?))
}

/// Lists the partly dispensed packs of the caller's member.
pub(crate) async fn opened(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    Ok(response::json(&overview::opened_packs(&app.node, context.caller()?.member)?))
}

/// Returns statistics for the chain and for the caller's member.
pub(crate) async fn stats(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    Ok(response::json(&overview::statistics(&app.node, context.caller()?.member)?))
}
