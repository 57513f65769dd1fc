//! Stock and statistics.

use crate::http::{
    app_state::SharedState, params::PageParams, query::Query, request, request::RequestContext, response,
};
use axum::{extract::State, response::Response};
use medproof_basics::messages::Language;
use medproof_pharmacy::domain::stock::inventory::service::{balance, balance::BalanceQuery, overview, quarantine};
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::task::block_in_place;

/// The filter and grouping for stock.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct StockParams {
    /// GTIN-14, or scheme:code.
    product: Option<String>,
    /// `true` lists each ward's stock separately.
    #[serde(default)]
    wards: bool,
    /// `true` lists only the stock on hand and in transit.
    #[serde(default)]
    current: bool,
}

/// Returns the stock of the caller's member by product and lot.
pub(crate) async fn stock(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<StockParams>,
) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    let product = query.product.as_deref().map(request::product).transpose()?;
    let query = overview::StockQuery { product, is_by_ward: query.wards, is_current: query.current };
    Ok(response::json(&block_in_place(|| overview::own_stock(&app.node, member, &query))?))
}

/// The period and product of a balance.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct BalanceParams {
    /// The first day, YYYY-MM-DD in the node's time zone; defaults to the first day of the last day's month.
    from: Option<String>,
    /// The last day; defaults to today.
    to: Option<String>,
    /// GTIN-14, or scheme:code.
    product: Option<String>,
}

impl BalanceParams {
    /// Parses the parameters.
    pub(crate) fn checked(&self, page: &PageParams, language: Language) -> Result<BalanceQuery, Problem> {
        Ok(BalanceQuery {
            from: self.from.as_deref().map(request::day).transpose()?,
            to: self.to.as_deref().map(request::day).transpose()?,
            product: self.product.as_deref().map(request::product).transpose()?,
            page: page.checked()?,
            language,
        })
    }
}

/// Returns the stock balance of a period.
pub(crate) async fn balance(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<BalanceParams>,
    page: Query<PageParams>,
) -> Result<Response, Problem> {
    let (query, member) = (query.checked(&page, context.language)?, context.caller()?.member);
    Ok(response::json(&block_in_place(|| balance::report(&app.node, member, &query))?))
}

/// Lists the quarantined and locked packs of the caller's member.
pub(crate) async fn quarantine(
    State(app): State<SharedState>,
    context: RequestContext,
    page: Query<PageParams>,
) -> Result<Response, Problem> {
    let (member, page) = (context.caller()?.member, page.checked()?);
    Ok(response::json(&block_in_place(|| quarantine::list(&app.node, member, page))?))
}

/// The parameters that a released OpenAPI document lists for opened packs.
#[derive(Deserialize, JsonSchema)]
#[expect(dead_code, reason = "the fields only appear in the document")]
pub(crate) struct UnusedParams {
    /// Has no effect.
    capacity: Option<String>,
    /// Has no effect.
    site: Option<u64>,
    /// Has no effect.
    reason: Option<String>,
}

/// Lists the partly dispensed packs of the caller's member.
pub(crate) async fn opened(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    Ok(response::json(&overview::opened_packs(&app.node, context.caller()?.member)?))
}

/// Returns statistics for the chain and for the caller's member.
pub(crate) async fn stats(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    Ok(response::json(&overview::statistics(&app.node, context.caller()?.member)?))
}
