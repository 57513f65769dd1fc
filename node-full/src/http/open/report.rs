//! Public submissions: reports of suspected falsification, and fork evidence.

use crate::{
    api::{code::Code, problem::Problem},
    http::{
        answer::{self, FORK},
        app_state::Shared,
        ask::{self, Asked},
    },
    service::handed_in,
};
use axum::{
    body::Bytes,
    extract::State,
    http::{StatusCode, header},
    response::Response,
};

/// Adds a report to the alert inbox.
pub(in crate::http) async fn report(
    State(app): State<Shared>,
    asked: Asked,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let handed_in = handed_in::report(&app, ask::json(&asked, &bytes)?, app.gate.clock.now())?;
    Ok(answer::with_status(StatusCode::ACCEPTED, &handed_in))
}

/// Accepts fork evidence: two certified headers at the same height.
pub(in crate::http) async fn fork(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Result<Response, Problem> {
    if asked.headers.get(header::CONTENT_TYPE).is_none_or(|value| value != FORK) {
        return Err(Problem::new(Code::RequestMediaType));
    }
    let handed_in = handed_in::fork(&app, &bytes, app.gate.clock.now())?;
    Ok(answer::with_status(StatusCode::ACCEPTED, &handed_in))
}
