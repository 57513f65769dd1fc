//! Creating, listing and revoking API keys.

use super::login::{administrator, secret_response};
use crate::http::{app_state::SharedState, request, request::RequestContext, response};
use axum::{
    body::Bytes,
    extract::{Path, State},
    http::StatusCode,
    response::Response,
};
use medproof_platform::{
    api::problem::Problem,
    audit::service::details,
    auth::types::api_key::{ApiKeyList, NewApiKey},
};

/// Lists the keys of the caller's member.
pub(crate) async fn list(State(app): State<SharedState>, context: RequestContext) -> Result<Response, Problem> {
    Ok(response::json(&ApiKeyList { keys: app.accounts.api_keys(context.caller()?.member)? }))
}

/// Creates a key and returns its secret.
pub(crate) async fn create(
    State(app): State<SharedState>,
    context: RequestContext,
    bytes: Bytes,
) -> Result<Response, Problem> {
    let new: NewApiKey = request::json(&context, &bytes)?;
    details::note_target(new.name.trim());
    let created = app.accounts.create_api_key(&administrator(&app, &context)?, &context.call, new).await?;
    Ok(secret_response(StatusCode::CREATED, &created))
}

/// Revokes a key.
pub(crate) async fn revoke(
    State(app): State<SharedState>,
    Path(name): Path<String>,
    context: RequestContext,
) -> Result<Response, Problem> {
    Ok(response::json(&app.accounts.revoke_api_key(&administrator(&app, &context)?, &name)?))
}
