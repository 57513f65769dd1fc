//! Logging in, and issuing the tokens of a session.

use super::{
    accounts::{AccountStore, AuthenticatedUser, openid::OpenIdClient, session_id},
    token::{TokenScope, issuer},
};
use crate::{
    audit::service::{AuditEntry, AuditLog, AuditOutcome, LOGIN_ACTION, actor, query::AccountDirectory},
    auth::types::account::{LoginCredentials, Session},
};
use medproof_basics::{caller::Caller, clock::Clock, error::Result};
use medproof_ledger::node::Node;
use tokio::task::block_in_place;

/// Checks the credentials. A failure is recorded in the audit log and counts against the rate limit for the client's IP
/// `address`.
pub async fn authenticate(
    audit: &AuditLog,
    accounts: &AccountStore,
    openid: &OpenIdClient,
    login: &LoginCredentials,
    address: u64,
) -> Result<AuthenticatedUser> {
    let entered = match login {
        LoginCredentials::OpenId { code, state } => {
            block_in_place(|| accounts.log_in_with_identity(openid.identify(code, state)?))
        }
        _ => accounts.log_in(login, address).await,
    };
    entered.inspect_err(|fault| {
        let actor = match login {
            // Log the name only if such an account exists, because people sometimes type their password into the name
            // field.
            LoginCredentials::Password { name, .. } if accounts.member_of(name).is_some() => name.as_str(),
            _ => "",
        };
        audit.refused(actor, LOGIN_ACTION, fault.code().as_str());
    })
}

/// Starts a session, and records the login in the audit log.
pub fn start_session(
    node: &Node,
    audit: &AuditLog,
    accounts: &AccountStore,
    entered: &AuthenticatedUser,
) -> Result<Session> {
    // Tokens follow the wall clock, even on a demonstration chain with a simulated time.
    let renewal = accounts.begin(entered, Clock::wall().now().0)?;
    block_in_place(|| audit.record(logged_in(node, &entered.caller), Vec::new()))?;
    session(node, &entered.caller, renewal, entered.is_initial)
}

/// Issues a new token for an open session.
pub fn renew_session(node: &Node, accounts: &AccountStore, renewal: String) -> Result<Session> {
    let caller = accounts.renew(&renewal, Clock::wall().now().0)?;
    session(node, &caller, renewal, false)
}

fn session(node: &Node, caller: &Caller, renewal: String, is_initial: bool) -> Result<Session> {
    let now = Clock::wall().now();
    let scope = TokenScope { session: Some(session_id(&renewal)), is_operator: false };
    let token = block_in_place(|| issuer(node)?.issue_scoped(caller, scope, now, TOKEN_LIFETIME_HOURS))?;
    let until_ms = now.0 + u64::from(TOKEN_LIFETIME_HOURS) * 3_600_000;
    Ok(Session { token, until_ms, renewal, name: caller.subject.clone(), is_initial })
}

pub(super) fn logged_in(node: &Node, caller: &Caller) -> AuditEntry {
    AuditEntry {
        time_ms: node.clock().now().0,
        actor: actor(caller),
        action: LOGIN_ACTION.into(),
        decision: AuditOutcome::Done,
        code: String::new(),
        count: 1,
        request: String::new(),
    }
}

/// Lifetime of a session token, equal to the idle timeout of a session.
const TOKEN_LIFETIME_HOURS: u8 = 1;
