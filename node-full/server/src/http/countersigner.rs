//! The request header with which a second person confirms a request.

use super::middleware::ClientOrigin;
use crate::services::Services;
use axum::http::{Extensions, HeaderMap};
use medproof_basics::{caller::Caller, code::Code};
use medproof_platform::{
    api::problem::Problem,
    auth::{service::login, types::account::LoginCredentials},
    countersigner,
};
use std::sync::Arc;

/// The header's name. Its value is form-encoded: `badge=…`, or `name=…&password=…`. The credentials are not in the body,
/// because a hash of the body goes on the ledger.
pub const HEADER: &str = "medproof-countersigner";

/// Returns the name of the second person, if the request has one. Wrong credentials count like a failed login.
pub(super) async fn authenticate(
    headers: &HeaderMap,
    extensions: &Extensions,
    caller: &Caller,
) -> Result<Option<String>, Problem> {
    let Some(value) = headers.get(HEADER) else { return Ok(None) };
    // Status 401 would tell the client that its own login has ended.
    let refused = || Problem::new(Code::AccessCountersigner);
    let field = |wanted| {
        form_urlencoded::parse(value.as_bytes()).find(|(name, _)| name == wanted).map(|(_, value)| value.into_owned())
    };
    let credentials = match (field("badge"), field("name").zip(field("password"))) {
        (Some(badge), None) => LoginCredentials::Badge { badge },
        (None, Some((name, password))) => LoginCredentials::Password { name, password },
        _ => return Err(refused()),
    };
    let (services, origin) =
        extensions.get::<Arc<Services>>().zip(extensions.get::<ClientOrigin>()).ok_or_else(refused)?;
    let address = origin.address_key();
    match login::authenticate(&services.audit, &services.accounts, &services.openid, &credentials, address).await {
        Ok(second) if countersigner::may_confirm(&second, caller) => Ok(Some(second.caller().subject.clone())),
        Err(error) if error.code() != Code::AccessLogin => Err(error.into()),
        _ => Err(refused()),
    }
}
