//! First-run set-up.

use crate::http::{app_state::SharedState, request, request::RequestContext, response};
use axum::{body::Bytes, extract::State, http::StatusCode, response::Response};
use medproof_basics::text::check_name;
use medproof_platform::{
    api::problem::Problem,
    auth::{
        service::setup,
        types::setup::{SetupRequest, SetupStatus},
    },
};

/// Reports whether the node waits for its first administrator.
pub(crate) async fn status(State(app): State<SharedState>) -> Result<Response, Problem> {
    Ok(response::json(&SetupStatus { is_open: app.accounts.is_setup_open()? }))
}

/// Creates the first administrator and starts a session.
pub(crate) async fn complete(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let request: SetupRequest = request::json(&context, &bytes)?;
    check_name("name", &request.name)?;
    Ok(response::with_status(
        StatusCode::CREATED,
        &setup::complete(&app.node, &app.audit, &app.accounts, &request).await?,
    ))
}
