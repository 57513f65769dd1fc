//! Fork evidence from the public.

use crate::http::{app_state::SharedState, request::RequestContext, response, response::FORK};
use axum::{
    body::Bytes,
    extract::State,
    http::{StatusCode, header},
    response::Response,
};
use medproof_basics::code::Code;
use medproof_pharmacy::workflows::reports::submissions;
use medproof_platform::api::problem::Problem;

/// Accepts fork evidence: two certified headers at the same height.
pub(crate) async fn fork(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    if context.headers.get(header::CONTENT_TYPE).is_none_or(|value| value != FORK) {
        return Err(Problem::new(Code::RequestMediaType));
    }
    let receipt = submissions::fork(&app.node, &bytes, app.auth().clock.now())?;
    Ok(response::with_status(StatusCode::ACCEPTED, &receipt))
}
