//! Login and account management.

use crate::http::{
    app_state::{AppState, SharedState},
    idempotency::DoNotCache,
    limits::RateLimitKey,
    middleware::ClientOrigin,
    request,
    request::RequestContext,
    response,
};
use axum::{
    Extension,
    body::Bytes,
    extract::{Path, State},
    http::StatusCode,
    response::{IntoResponse, Response},
};
use medproof_basics::{code::Code, error::NodeError};
use medproof_platform::{
    api::problem::Problem,
    audit::service::details,
    auth::{
        service::{accounts::Administrator, login},
        types::account::{
            AccountList, AccountUpdate, LoginCredentials, LoginMethods, NewAccount, NewPassword, OpenIdLoginRequest,
            SessionRenewalRequest,
        },
    },
};
use serde::Serialize;
use tokio::task::block_in_place;

type HandlerResult = Result<Response, Problem>;

/// Logs a user in. Only failed attempts count against the strict rate limits for the client's IP address.
pub(crate) async fn log_in(
    State(app): State<SharedState>,
    Extension(origin): Extension<ClientOrigin>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let login: LoginCredentials = request::json(&context, &bytes)?;
    let authenticated = login::authenticate(&app.audit, &app.accounts, &app.openid, &login, origin.address_key()).await;
    let authenticated = authenticated.map_err(|error| refused(&app, &login, origin, error))?;
    Ok(response::json(&login::start_session(&app.node, &app.audit, &app.accounts, &authenticated)?))
}

/// Reports whether an OpenID provider is configured.
pub(crate) async fn methods(State(app): State<SharedState>) -> HandlerResult {
    Ok(response::json(&LoginMethods { openid: app.openid.is_configured() }))
}

/// Starts an OpenID login.
pub(crate) async fn begin_openid(
    State(app): State<SharedState>,
    Extension(origin): Extension<ClientOrigin>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let OpenIdLoginRequest { back } = request::json(&context, &bytes)?;
    Ok(response::json(&block_in_place(|| app.openid.begin(back, origin.address_key())).map_err(with_retry_after)?))
}

/// Renews a session, or ends it.
pub(crate) async fn renew(State(app): State<SharedState>, context: RequestContext, bytes: Bytes) -> HandlerResult {
    let SessionRenewalRequest { renewal, end } = request::json(&context, &bytes)?;
    if end {
        app.accounts.end(&renewal);
        return Ok(StatusCode::NO_CONTENT.into_response());
    }
    Ok(response::json(&login::renew_session(&app.node, &app.accounts, renewal)?))
}

/// Changes a password.
pub(crate) async fn password(
    State(app): State<SharedState>,
    Extension(origin): Extension<ClientOrigin>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let new: NewPassword = request::json(&context, &bytes)?;
    app.accounts.change_password(&new, origin.address_key()).await.map_err(with_retry_after)?;
    Ok(StatusCode::NO_CONTENT.into_response())
}

/// Lists the accounts of the caller's member.
pub(crate) async fn list(State(app): State<SharedState>, context: RequestContext) -> HandlerResult {
    Ok(response::json(&AccountList { accounts: app.accounts.list(context.caller()?.member)? }))
}

/// Creates an account.
pub(crate) async fn add(State(app): State<SharedState>, context: RequestContext, bytes: Bytes) -> HandlerResult {
    let new: NewAccount = request::json_with_names(&context, &bytes)?;
    let account = app.accounts.add(&administrator(&app, &context)?, &context.call, new).await?;
    details::note_target(&account.account.name);
    details::note_account(
        AccountUpdate { staff: Some(account.account.staff.clone()), ..AccountUpdate::default() }.into(),
    );
    Ok(secret_response(StatusCode::CREATED, &account))
}

/// Changes an account.
pub(crate) async fn change(
    State(app): State<SharedState>,
    Path(name): Path<String>,
    context: RequestContext,
    bytes: Bytes,
) -> HandlerResult {
    let update: AccountUpdate = request::json(&context, &bytes)?;
    let account = app.accounts.change(&administrator(&app, &context)?, &context.call, &name, update.clone()).await?;
    details::note_account(update.into());
    Ok(secret_response(StatusCode::OK, &account))
}

/// Removes an account's link to a person at the OpenID provider.
pub(crate) async fn unlink(
    State(app): State<SharedState>,
    Path(name): Path<String>,
    context: RequestContext,
) -> HandlerResult {
    Ok(response::json(&app.accounts.unlink(&administrator(&app, &context)?, &name)?))
}

/// Returns the administrator who sent this request to change an account or API key.
pub(crate) fn administrator<'a>(app: &'a AppState, context: &'a RequestContext) -> Result<Administrator<'a>, Problem> {
    let reauthenticate = Box::new(|| app.auth().authenticate(&context.headers).map(|_| ()));
    Ok(Administrator { caller: context.caller()?, reauthenticate })
}

/// Builds a response that contains a password, badge or API key, and so must not be cached for retries.
pub(crate) fn secret_response(status: StatusCode, account: &impl Serialize) -> Response {
    let mut response = response::with_status(status, account);
    response.extensions_mut().insert(DoNotCache);
    response
}

fn refused(app: &AppState, login: &LoginCredentials, origin: ClientOrigin, error: NodeError) -> Problem {
    // Badge codes are too long to guess, so the rate limit is checked only after a failure. A correct badge therefore
    // works even when the quota is used up.
    if matches!(login, LoginCredentials::Badge { .. })
        && let Err(limit) = app.auth().limits.check_refused(&RateLimitKey::of(None, origin.address))
    {
        return limit;
    }
    with_retry_after(error)
}

fn with_retry_after(error: NodeError) -> Problem {
    let is_early = matches!(error.code(), Code::AccessLoginWait | Code::AccessLimit);
    let seconds = error.values().iter().find_map(|(_, value)| value.parse().ok()).filter(|_| is_early);
    let problem = Problem::from(error);
    if let Some(seconds) = seconds { problem.retry_after_s(seconds) } else { problem }
}
