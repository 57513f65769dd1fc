//! Importing and listing temperature readings.

use crate::http::{
    app_state::SharedState,
    query::Query,
    request,
    request::{MemberContext, RequestContext, member_request},
    response,
};
use axum::{body::Bytes, extract::State, response::Response};
use medproof_pharmacy::workflows::readings::service;
use medproof_platform::api::problem::Problem;
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::task::block_in_place;

/// Records the readings in a logger's file.
pub(crate) async fn import(
    State(app): State<SharedState>,
    context: MemberContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    Ok(response::json(&service::import(app.submitter(), member_request(&context)?, &request).await?))
}

/// A page of an item's readings.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct SeriesParams {
    /// The scan of the item.
    code: String,
    /// The number of readings to skip.
    #[serde(default)]
    from: usize,
    /// The maximum number of results.
    most: Option<usize>,
}

/// Returns one page of an item's readings.
pub(crate) async fn series(
    State(app): State<SharedState>,
    context: RequestContext,
    query: Query<SeriesParams>,
) -> Result<Response, Problem> {
    let member = context.caller()?.member;
    Ok(response::json(&block_in_place(|| service::series(&app.node, member, &query.code, query.from, query.most))?))
}
