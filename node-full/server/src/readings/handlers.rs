//! Importing and listing temperature readings.

use crate::{
    api::{invalid, problem::Problem},
    http::{
        app_state::SharedState,
        request::{self, RequestContext, member_request},
        response,
    },
    readings::service,
};
use axum::{body::Bytes, extract::State, response::Response};
use tokio::task::block_in_place;

/// Records the readings in a logger's file.
pub(crate) async fn import(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request = request::json(&context, &bytes)?;
    Ok(response::json(&service::import(&app, member_request(&context)?, &request).await?))
}

/// Returns one page of an item's readings.
pub(crate) async fn series(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    let code = context.text("code").ok_or_else(|| invalid::missing("code"))?;
    let (offset, limit) = (context.optional("from")?.unwrap_or(0), context.optional("most")?);
    Ok(response::json(&block_in_place(|| service::series(&app, code, offset, limit))?))
}
