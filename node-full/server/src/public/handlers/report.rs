//! Public submissions: reports of suspected falsification, and fork evidence.

use crate::{
    api::problem::Problem,
    http::{
        app_state::SharedState,
        request::{self, RequestContext},
        response::{self, FORK},
    },
    public::service::submissions,
};
use axum::{
    body::Bytes,
    extract::State,
    http::{StatusCode, header},
    response::Response,
};
use medproof_basics::code::Code;

/// Adds a report to the alert inbox.
pub(crate) async fn report(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let receipt = submissions::report(&app, request::json(&context, &bytes)?, app.auth().clock.now())?;
    Ok(response::with_status(StatusCode::ACCEPTED, &receipt))
}

/// Accepts fork evidence: two certified headers at the same height.
pub(crate) async fn fork(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    if context.headers.get(header::CONTENT_TYPE).is_none_or(|value| value != FORK) {
        return Err(Problem::new(Code::RequestMediaType));
    }
    let receipt = submissions::fork(&app, &bytes, app.auth().clock.now())?;
    Ok(response::with_status(StatusCode::ACCEPTED, &receipt))
}
