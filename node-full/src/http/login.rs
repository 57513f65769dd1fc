//! Login and account management.

use super::{
    answer,
    app_state::{AppState, Shared},
    ask::{self, Asked},
    gate::Origin,
    limits::Key,
    replay::Passing,
};
use crate::{
    api::{
        account::{AccountUpdate, Accounts, Login, LoginWays, NewAccount, NewPassword, OpenIdBegin, Renewal},
        code::Code,
        fault::Fault,
        problem::Problem,
    },
    service::{accounts::Administrator, login},
};
use axum::{
    Extension,
    body::Bytes,
    extract::{Path, State},
    http::StatusCode,
    response::{IntoResponse, Response},
};
use serde::Serialize;
use tokio::task::block_in_place;

type Answer = Result<Response, Problem>;

/// Logs a user in. Only failures count against the address's small quotas.
pub(super) async fn enter(
    State(app): State<Shared>,
    Extension(origin): Extension<Origin>,
    asked: Asked,
    bytes: Bytes,
) -> Answer {
    let login: Login = ask::json(&asked, &bytes)?;
    let entered = login::authenticate(&app, &login, from(origin)).await;
    let entered = entered.map_err(|fault| refused(&app, &login, origin, fault))?;
    Ok(answer::json(&login::start_session(&app, &entered)?))
}

/// Reports whether an OpenID provider is configured.
pub(super) async fn ways(State(app): State<Shared>) -> Answer {
    Ok(answer::json(&LoginWays { openid: app.openid.is_configured() }))
}

/// Starts an OpenID login.
pub(super) async fn begin(
    State(app): State<Shared>,
    Extension(origin): Extension<Origin>,
    asked: Asked,
    bytes: Bytes,
) -> Answer {
    let OpenIdBegin { back } = ask::json(&asked, &bytes)?;
    Ok(answer::json(&block_in_place(|| app.openid.begin(back, from(origin))).map_err(with_retry_after)?))
}

/// Renews a session, or ends it.
pub(super) async fn renew(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Answer {
    let Renewal { renewal, end } = ask::json(&asked, &bytes)?;
    if end {
        app.accounts.end(&renewal);
        return Ok(StatusCode::NO_CONTENT.into_response());
    }
    Ok(answer::json(&login::renew_session(&app, renewal)?))
}

/// Changes a password.
pub(super) async fn password(
    State(app): State<Shared>,
    Extension(origin): Extension<Origin>,
    asked: Asked,
    bytes: Bytes,
) -> Answer {
    let new: NewPassword = ask::json(&asked, &bytes)?;
    app.accounts.change_password(&new, from(origin)).await.map_err(with_retry_after)?;
    Ok(StatusCode::NO_CONTENT.into_response())
}

/// Lists the accounts of the caller's member.
pub(super) async fn list(State(app): State<Shared>, asked: Asked) -> Answer {
    Ok(answer::json(&Accounts { accounts: app.accounts.of_member(asked.caller()?.member)? }))
}

/// Creates an account.
pub(super) async fn add(State(app): State<Shared>, asked: Asked, bytes: Bytes) -> Answer {
    let new: NewAccount = ask::json_with_names(&asked, &bytes)?;
    let made = app.accounts.add(&administrator(&app, &asked)?, &asked.call, new).await?;
    Ok(told_once(StatusCode::CREATED, &made))
}

/// Changes an account.
pub(super) async fn change(State(app): State<Shared>, Path(name): Path<String>, asked: Asked, bytes: Bytes) -> Answer {
    let update: AccountUpdate = ask::json(&asked, &bytes)?;
    let made = app.accounts.change(&administrator(&app, &asked)?, &asked.call, &name, update).await?;
    Ok(told_once(StatusCode::OK, &made))
}

/// Removes an account's link to a person at the OpenID provider.
pub(super) async fn unlink(State(app): State<Shared>, Path(name): Path<String>, asked: Asked) -> Answer {
    Ok(answer::json(&app.accounts.unlink(&administrator(&app, &asked)?, &name)?))
}

/// Returns the caller of a request that changes accounts or API keys.
pub(super) fn administrator<'a>(app: &'a AppState, asked: &'a Asked) -> Result<Administrator<'a>, Problem> {
    let reauthenticate = Box::new(|| app.gate.authenticate(&asked.headers).map(|_| ()));
    Ok(Administrator { caller: asked.caller()?, reauthenticate })
}

/// Builds a response that contains a password, badge or API key, and so must not be cached for retries.
pub(super) fn told_once(status: StatusCode, made: &impl Serialize) -> Response {
    let mut response = answer::with_status(status, made);
    response.extensions_mut().insert(Passing);
    response
}

/// Returns the client's address as a number. Tokens are ignored, so that they cannot buy a fresh quota of guesses.
fn from(origin: Origin) -> u64 {
    match Key::of(None, origin.address) {
        Key::Token(key) | Key::Address(key) => key,
    }
}

fn refused(app: &AppState, login: &Login, origin: Origin, fault: Fault) -> Problem {
    // A badge has too many bits to be guessed, so a correct one works even when wrong ones have used up the quota.
    if matches!(login, Login::Badge { .. })
        && let Err(limit) = app.gate.limits.check_refused(&Key::of(None, origin.address))
    {
        return limit;
    }
    with_retry_after(fault)
}

fn with_retry_after(fault: Fault) -> Problem {
    let is_early = matches!(fault.code(), Code::AccessLoginWait | Code::AccessLimit);
    let seconds = fault.values().iter().find_map(|(_, value)| value.parse().ok()).filter(|_| is_early);
    let problem = Problem::from(fault);
    if let Some(seconds) = seconds { problem.retry_after_s(seconds) } else { problem }
}
