//! The auth middleware. Every request passes through it, and routes missing from the access table are rejected.
//!
//! ```text
//! access table ─► token, roles, purpose ─► rate limit ─► body ─► idempotency ─► handler ─► audit log
//! ```

use super::{
    body::{self, Memory},
    limits::{Key, Limits},
    metrics::Metrics,
    replay::{self, Replay},
    routes,
};
use crate::{
    api::{
        code::Code,
        fault::{Fault, Result},
        problem::Problem,
    },
    ledger::{clock::Clock, genesis_file::Role},
    service::{
        access::{self, Access, Caller, Endpoint, Verb},
        audit::{Audit, Decision, Entry, actor},
        token::{self, Verifier},
    },
};
use axum::{
    extract::{ConnectInfo, MatchedPath, Request, State},
    http::{HeaderMap, header},
    middleware::Next,
    response::{IntoResponse, Response},
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use std::{
    net::{IpAddr, SocketAddr},
    sync::Arc,
    time::Duration,
};
use tokio::sync::Semaphore;

/// The state of the auth middleware.
pub struct Gate {
    /// The token verifier.
    pub tokens: Verifier,
    /// The source of members' roles.
    pub directory: Arc<dyn Directory>,
    /// The node's clock.
    pub clock: Clock,
    /// The rate limits.
    pub limits: Limits,
    /// Permits that limit the number of concurrent requests.
    pub running: Semaphore,
    /// The memory budget for the bodies of authenticated requests.
    pub memory: Memory,
    /// A separate budget for unauthenticated requests, so that they cannot starve authenticated ones.
    pub open_memory: Memory,
    /// The timeout for reading a body.
    pub body_time: Duration,
    /// Cached responses for retried requests.
    pub replay: Replay,
    /// The audit log.
    pub audit: Arc<Audit>,
    /// The request metrics.
    pub metrics: Metrics,
    /// Whether to take the client's address from the proxy's `X-Forwarded-For`.
    pub is_behind_proxy: bool,
}

impl Gate {
    /// Returns the caller whose token or API key is in `headers`, if it is valid right now.
    pub(super) fn authenticate(&self, headers: &HeaderMap) -> Result<Caller> {
        // Tokens use the wall clock, even on a demo chain with simulated time.
        self.directory.authenticate(&self.tokens, bearer(headers)?, Clock::wall().now())
    }

    /// Periodically evicts idle rate limit entries and expired responses. Runs until the node stops.
    pub async fn keep(self: Arc<Self>) {
        let mut tick = tokio::time::interval(IDLE_TIME);
        for round in 0_u64.. {
            tick.tick().await;
            self.limits.forget_idle();
            if round % ANSWERS_ROUNDS == 0
                && let Err(fault) = self.replay.forget_old(self.clock.now())
            {
                tracing::error!(code = fault.code().as_str(), "old answers were not forgotten");
            }
        }
    }
}

/// A source of members' roles and callers' identities.
pub trait Directory: Send + Sync + 'static {
    /// Returns a member's roles on the ledger, or none if it is unknown. Suspended and excluded members can still read
    /// their own data. The rules refuse their events, except those that the validators approved for a suspended member.
    fn roles(&self, member: MemberId) -> Result<Vec<Role>>;

    /// Returns the holder of a bearer credential. The default knows no sessions or API keys, and checks only the token itself.
    fn authenticate(&self, tokens: &Verifier, bearer: &str, now: UnixMillis) -> Result<Caller> {
        tokens.check(bearer, now)
    }
}

/// A request's id, as used in responses, logs and the audit log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestId(pub String);

/// The origin of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Origin {
    /// The caller's address.
    pub address: IpAddr,
    /// Whether the client is on this machine and the request was not forwarded by a proxy.
    pub is_local: bool,
}

/// Passes a request to its handler, or rejects it.
pub async fn pass(State(gate): State<Arc<Gate>>, request: Request, next: Next) -> Response {
    let Some(path) = request.extensions().get::<MatchedPath>().map(|path| in_table(path.as_str()).to_owned()) else {
        return Problem::new(Code::RequestPath).into_response();
    };
    let (row, caller, request) = match admit(&gate, &path, request).await {
        Ok(admitted) => admitted,
        Err(problem) => return problem.into_response(),
    };
    // Take the permit after reading the body, so that slow clients cannot exhaust the permits.
    let Ok(_place) = gate.running.try_acquire() else {
        return Problem::new(Code::NodeBusy).retry_after_s(1).into_response();
    };
    // The handler consumes the request, so hold the body's memory permit here until the response is ready.
    let _held = body::held(&request);
    enter(Arc::clone(&gate), row, caller, request, next).await
}

/// Normalises a path for the access table. Some clients add a trailing slash to a base URL.
fn in_table(path: &str) -> &str {
    path.strip_suffix('/').filter(|path| !path.is_empty()).unwrap_or(path)
}

/// Runs all checks that precede the handler, and reads the body.
async fn admit(
    gate: &Gate,
    path: &str,
    mut request: Request,
) -> std::result::Result<(&'static Endpoint, Option<Caller>, Request), Problem> {
    let row = find_row(&request, path)?;
    let origin = origin(&request, gate.is_behind_proxy);
    if access::CARRIES_TOKEN_IN_QUERY.iter().any(|name| has_query(&request, name)) {
        return Err(Problem::new(Code::TokenInQuery));
    }
    let caller = match authorize(gate, row, origin, request.headers()) {
        Ok(caller) => caller,
        Err((actor, problem)) => {
            count_refusal(gate, &problem, &Key::of(None, origin.address))?;
            gate.audit.refused(&actor, &action(row), problem.code());
            return Err(problem);
        }
    };
    gate.limits.check(row.rate, &Key::of(caller.as_ref(), origin.address))?;
    request.extensions_mut().insert(origin);
    let memory = if caller.is_some() { &gate.memory } else { &gate.open_memory };
    let request = body::read(request, row.body_limit_bytes, gate.body_time, memory).await?;
    // The sender decides how long the body takes, and its access may have ended meanwhile.
    if row.body_limit_bytes > 0 && matches!(row.access, Access::Staff(_)) {
        gate.authenticate(request.headers())?;
    }
    Ok((row, caller, request))
}

/// Charges a refusal to its address. An expired or revoked token is not a guess, and the page needs the 401 to show the
/// login form.
fn count_refusal(gate: &Gate, problem: &Problem, key: &Key) -> std::result::Result<(), Problem> {
    if [Code::TokenExpired, Code::TokenRevoked].iter().any(|code| code.as_str() == problem.code()) {
        return Ok(());
    }
    gate.limits.check_refused(key)
}

async fn enter(
    gate: Arc<Gate>,
    row: &'static Endpoint,
    caller: Option<Caller>,
    mut request: Request,
    next: Next,
) -> Response {
    let Some(caller) = caller else { return next.run(request).await };
    request.extensions_mut().insert(caller.clone());
    if !row.is_change() {
        return next.run(request).await;
    }
    // Spawn the change so that it completes even if the client disconnects, and its response is cached for a retry.
    let change = tokio::spawn(change(gate, row, caller, request, next));
    change.await.unwrap_or_else(|_| Problem::new(Code::NodeStopped).into_response())
}

async fn change(gate: Arc<Gate>, row: &'static Endpoint, caller: Caller, mut request: Request, next: Next) -> Response {
    let _held = body::held(&request);
    let id = request.extensions().get::<RequestId>().map_or_else(String::new, |id| id.0.clone());
    let begun = replay::Asked::of(&request, row, &caller).and_then(|asked| gate.replay.begin(asked, gate.clock.now()));
    let open = match begun {
        Ok(replay::Begun::Known(answer)) => return answer,
        Ok(replay::Begun::New(open)) => open,
        Err(problem) => return problem.into_response(),
    };
    request.extensions_mut().insert(open.call());
    let response = next.run(request).await;
    let entry = entry(&gate, row, &caller, &response, id);
    let now = gate.clock.now();
    gate.replay.finish(open, response, now, |changes| gate.audit.record(entry, changes)).await
}

fn entry(gate: &Gate, row: &Endpoint, caller: &Caller, response: &Response, request: String) -> Entry {
    let status = response.status();
    let decision = match status {
        status if status.is_server_error() => Decision::Failed,
        status if status.is_client_error() => Decision::Refused,
        _ => Decision::Done,
    };
    let code = response.extensions().get::<Problem>().map_or_else(String::new, |problem| problem.code().to_owned());
    Entry { time_ms: gate.clock.now().0, actor: actor(caller), action: action(row), decision, code, count: 1, request }
}

fn find_row(request: &Request, path: &str) -> std::result::Result<&'static Endpoint, Problem> {
    let verb = Verb::of(request.method());
    if let Some(route) = verb.and_then(|verb| routes::find(verb, path)) {
        return Ok(&route.endpoint);
    }
    let allowed: Vec<_> = routes::endpoints_at(path).map(|row| row.verb.name()).collect();
    // The pages' catch-all route matches every path, so it does not imply that the resource exists.
    if allowed.is_empty() || path == PAGES {
        return Err(Problem::new(Code::RequestPath));
    }
    Err(Problem::new(Code::RequestMethod).extra("allow", allowed))
}

fn authorize(
    gate: &Gate,
    row: &Endpoint,
    origin: Origin,
    headers: &HeaderMap,
) -> std::result::Result<Option<Caller>, (String, Problem)> {
    match row.access {
        // A client that sends a token is rate-limited by token instead of sharing its address's quota.
        Access::Open if row.rate == access::Rate::Query => Ok(gate.authenticate(headers).ok()),
        Access::Open => Ok(None),
        Access::Loopback if origin.is_local => Ok(None),
        Access::Loopback => Err((String::new(), Problem::new(Code::AccessLoopback))),
        Access::Staff(_) => {
            let caller = gate.authenticate(headers).map_err(|fault| (String::new(), fault.into()))?;
            let allowed = gate.directory.roles(caller.member).map_err(Problem::from);
            let allowed = allowed.and_then(|roles| row.check(&caller, &roles).map_err(Problem::new));
            match allowed {
                Ok(()) => Ok(Some(caller)),
                Err(problem) => Err((actor(&caller), problem)),
            }
        }
    }
}

/// Returns the credential in the request's only `Authorization` header.
pub(super) fn bearer(headers: &HeaderMap) -> Result<&str> {
    let mut found = headers.get_all(header::AUTHORIZATION).iter();
    let value = found.next().ok_or_else(|| Fault::new(Code::AccessToken))?;
    let value = value.to_str().ok().filter(|_| found.next().is_none());
    token::bearer(value.ok_or_else(|| Fault::new(Code::TokenMalformed))?)
}

/// Returns the request's origin: the peer, or the address reported by the nearest proxy.
fn origin(request: &Request, is_behind_proxy: bool) -> Origin {
    let peer = request.extensions().get::<ConnectInfo<SocketAddr>>().map(|info| info.0.ip().to_canonical());
    let forwarded = request.headers().get_all("x-forwarded-for").iter().next_back();
    let is_forwarded = forwarded.is_some() || request.headers().contains_key(header::FORWARDED);
    let named = forwarded.and_then(|value| value.to_str().ok()?.rsplit(',').next()?.trim().parse::<IpAddr>().ok());
    let address = named
        .filter(|_| is_behind_proxy)
        .map(|address| address.to_canonical())
        .or(peer)
        .unwrap_or(IpAddr::from([0, 0, 0, 0]));
    Origin { address, is_local: peer.is_some_and(|peer| peer.is_loopback()) && !is_forwarded }
}

fn has_query(request: &Request, name: &str) -> bool {
    let query = request.uri().query().unwrap_or_default();
    form_urlencoded::parse(query.as_bytes()).any(|(key, _)| key == name)
}

fn action(row: &Endpoint) -> String {
    format!("{} {}", row.verb.name(), row.path)
}

/// The interval between evictions of idle rate limit entries.
const IDLE_TIME: Duration = Duration::from_secs(10);

/// The number of cleanup rounds between sweeps of expired responses: one hour.
const ANSWERS_ROUNDS: u64 = 360;

/// Maximum number of concurrent requests; further ones are asked to retry.
pub const MOST_RUNNING: usize = 512;

/// The catch-all route for static files.
pub(super) const PAGES: &str = "/{*page}";

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    /// Quotas group IPv6 addresses by their first 64 bits, which all IPv4-mapped addresses share.
    #[test]
    fn forwarded_ipv4_mapped_address_counts_as_ipv4() {
        let request = Request::builder().header("x-forwarded-for", "::ffff:192.0.2.7");
        let request = request.body(axum::body::Body::empty()).expect("a request");
        assert_eq!(origin(&request, true).address, IpAddr::from([192, 0, 2, 7]));
    }
}
