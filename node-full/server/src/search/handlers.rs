//! The search handler.

use crate::http::{app_state::SharedState, request, request::RequestContext, response};
use axum::{body::Bytes, extract::State, response::Response};
use medproof_pharmacy::queries::search::{service, types::SearchRequest};
use medproof_platform::api::problem::Problem;
use tokio::task::block_in_place;

/// Searches everything that the caller may see.
pub(crate) async fn search(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let SearchRequest { text } = request::json(&context, &bytes)?;
    block_in_place(|| Ok(response::json(&service::search(app.submitter(), context.caller()?, &text)?)))
}
