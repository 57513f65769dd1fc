//! Creating, listing and revoking API keys.

use super::{
    answer,
    app_state::Shared,
    ask::{self, Asked},
    login::{administrator, told_once},
};
use crate::api::{
    api_key::{ApiKeys, NewApiKey},
    problem::Problem,
};
use axum::{
    body::Bytes,
    extract::{Path, State},
    http::StatusCode,
    response::Response,
};

/// Lists the keys of the caller's member.
pub(super) async fn list(State(app): State<Shared>, asked: Asked) -> Result<Response, Problem> {
    Ok(answer::json(&ApiKeys { keys: app.accounts.api_keys(asked.caller()?.member)? }))
}

/// Creates a key and returns its secret.
pub(super) async fn create(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Result<Response, Problem> {
    let new: NewApiKey = ask::json(&asked, &bytes)?;
    let created = app.accounts.create_api_key(&administrator(&app, &asked)?, &asked.call, new).await?;
    Ok(told_once(StatusCode::CREATED, &created))
}

/// Revokes a key.
pub(super) async fn revoke(
    State(app): State<Shared>,
    Path(name): Path<String>,
    asked: Asked,
) -> Result<Response, Problem> {
    Ok(answer::json(&app.accounts.revoke_api_key(&administrator(&app, &asked)?, &name)?))
}
