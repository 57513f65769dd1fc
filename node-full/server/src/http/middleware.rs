//! The auth middleware. Every request passes through it, and routes missing from the access table are rejected.
//!
//! ```text
//! access table ─► token, roles, purpose ─► rate limit ─► body ─► backup guard ─► idempotency ─► handler ─► audit log
//! ```

use super::{
    backup_guard,
    body::{self, MemoryBudget},
    contract_override, countersigner,
    idempotency::{self, IdempotencyStore},
    limits::{RateLimitKey, RateLimiters},
    metrics::Metrics,
    route::Route,
    router, warnings,
};
use crate::{
    access,
    access::{AccessPolicy, Endpoint, HttpMethod},
    services::Services,
};
use axum::{
    RequestExt,
    extract::{ConnectInfo, MatchedPath, RawPathParams, Request, State},
    http::{HeaderMap, header},
    middleware::Next,
    response::{IntoResponse, Response},
};
use medproof_basics::{
    caller::Caller,
    clock::Clock,
    code::Code,
    error::{NodeError, Result},
    group_commit::blocking,
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use medproof_ledger::{contracts::OverrideRequest, genesis_file::Role};
use medproof_platform::{
    api::{problem::Problem, warning::Warning},
    audit::service::{AuditEntry, AuditLog, AuditOutcome, actor, details},
    auth::service::{token, token::TokenVerifier},
};
use std::{
    net::{IpAddr, SocketAddr},
    sync::Arc,
    time::Duration,
};
use tokio::sync::Semaphore;

/// The state of the auth middleware.
pub struct AuthMiddleware {
    /// The token verifier.
    pub tokens: TokenVerifier,
    /// The source of members' roles.
    pub directory: Arc<dyn MemberDirectory>,
    /// The node's clock.
    pub clock: Clock,
    /// The rate limits.
    pub limits: RateLimiters,
    /// Permits that limit the number of concurrent requests.
    pub running: Semaphore,
    /// The memory budget for the bodies of authenticated requests.
    pub memory: MemoryBudget,
    /// A separate budget for unauthenticated requests, so that they cannot starve authenticated ones.
    pub open_memory: MemoryBudget,
    /// The timeout for reading a body.
    pub body_time: Duration,
    /// Cached responses for retried requests.
    #[deprecated(note = "use `idempotency()`")]
    pub replay: IdempotencyStore,
    /// The audit log.
    pub audit: Arc<AuditLog>,
    /// The request metrics.
    pub metrics: Metrics,
    /// Whether to take the client's address from the proxy's `X-Forwarded-For`.
    pub is_behind_proxy: bool,
}

impl AuthMiddleware {
    /// Returns the cached responses for retried requests.
    #[expect(deprecated, reason = "the field keeps its released name")]
    pub const fn idempotency(&self) -> &IdempotencyStore {
        &self.replay
    }

    /// Returns the caller whose token or API key is in `headers`, if it is valid right now.
    pub(crate) fn authenticate(&self, headers: &HeaderMap) -> Result<Caller> {
        // Tokens use the wall clock, even on a demo chain with simulated time.
        self.directory.authenticate(&self.tokens, bearer(headers)?, Clock::wall().now())
    }

    /// Periodically evicts idle rate limit entries and expired responses. Runs until the node stops.
    pub async fn run_cleanup(self: Arc<Self>) {
        let mut tick = tokio::time::interval(CLEANUP_INTERVAL);
        for round in 0..u64::MAX {
            tick.tick().await;
            self.limits.forget_idle();
            if round % ROUNDS_PER_SWEEP == FIRST_SWEEP_ROUND
                && let Err(error) = blocking(|| self.idempotency().remove_expired(self.clock.now()))
            {
                tracing::error!(code = error.code().as_str(), "old answers were not forgotten");
            }
        }
    }
}

/// A source of members' roles and callers' identities.
pub trait MemberDirectory: Send + Sync + 'static {
    /// Returns a member's roles on the ledger, or an empty list if the member is unknown.
    ///
    /// Suspended and excluded members keep their roles, so that they can still read their own data. The ledger rules
    /// refuse their events, except those that the validators approved for a suspended member.
    fn roles(&self, member: MemberId) -> Result<Vec<Role>>;

    /// Returns the caller that a bearer credential belongs to. The default implementation only verifies the token; it
    /// does not support sessions or API keys.
    fn authenticate(&self, tokens: &TokenVerifier, bearer: &str, now: UnixMillis) -> Result<Caller> {
        tokens.check(bearer, now)
    }
}

/// A request's id, as used in responses, logs and the audit log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestId(pub String);

/// The network address that a request came from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClientOrigin {
    /// The caller's address.
    pub address: IpAddr,
    /// Whether the client is on this machine and the request was not forwarded by a proxy.
    pub is_local: bool,
}

impl ClientOrigin {
    /// Returns the rate limit key for the client's IP address. Ignores any token, so that sending one does not give an
    /// attacker a fresh quota of guesses.
    pub(crate) fn address_key(self) -> u64 {
        match RateLimitKey::of(None, self.address) {
            RateLimitKey::Token(key) | RateLimitKey::Address(key) => key,
        }
    }
}

/// Passes a request to its handler, or rejects it.
pub async fn pass(State(auth): State<Arc<AuthMiddleware>>, request: Request, next: Next) -> Response {
    let Some(path) = request.extensions().get::<MatchedPath>().map(|path| table_path(path.as_str()).to_owned()) else {
        return Problem::new(Code::RequestPath).into_response();
    };
    let (route, caller, request) = match admit(&auth, &path, request).await {
        Ok(admitted) => admitted,
        Err(problem) => return problem.into_response(),
    };
    // Take the permit after reading the body, so that slow clients cannot exhaust the permits.
    let Ok(_permit) = auth.running.try_acquire() else {
        return Problem::new(Code::NodeBusy).retry_after_s(1).into_response();
    };
    // The handler consumes the request, so hold the body's memory permit here until the response is ready.
    let _memory = body::permit(&request);
    let services = request.extensions().get::<Arc<Services>>().cloned();
    let response = Box::pin(dispatch(Arc::clone(&auth), &route.endpoint, caller, request, next));
    match services {
        Some(services) => backup_guard::run(&services, route, response).await,
        None => response.await,
    }
}

/// Normalises a path for the access table. Some clients add a trailing slash to a base URL.
fn table_path(path: &str) -> &str {
    path.strip_suffix('/').filter(|path| !path.is_empty()).unwrap_or(path)
}

/// Runs all checks that precede the handler, and reads the body.
async fn admit(
    auth: &AuthMiddleware,
    path: &str,
    mut request: Request,
) -> std::result::Result<(&'static Route, Option<Caller>, Request), Problem> {
    let route = find_route(&request, path)?;
    let endpoint = &route.endpoint;
    let origin = origin(&request, auth.is_behind_proxy);
    if access::TOKEN_QUERY_PARAMS.iter().any(|name| has_query(&request, name)) {
        return Err(Problem::new(Code::TokenInQuery));
    }
    let caller = match authorize(auth, endpoint, origin, request.headers()) {
        Ok(caller) => caller,
        Err((actor, problem)) => {
            count_refusal(auth, &problem, &RateLimitKey::of(None, origin.address))?;
            auth.audit.refused(&actor, &action(endpoint), problem.code());
            return Err(problem);
        }
    };
    auth.limits.check(endpoint.rate, &RateLimitKey::of(caller.as_ref(), origin.address))?;
    request.extensions_mut().insert(origin);
    let memory = match caller {
        Some(_) if endpoint.body_limit_bytes > body::MEMORY_BYTES => &*body::UPLOAD_MEMORY,
        Some(_) => &auth.memory,
        None if endpoint.rate == access::RateLimitClass::Photo => auth.limits.photo_memory(),
        None => &auth.open_memory,
    };
    let request = body::read(request, endpoint.body_limit_bytes, auth.body_time, memory).await?;
    // Authenticate again: a client can send its body slowly, and its token may have expired or been revoked meanwhile.
    if endpoint.body_limit_bytes > 0 && matches!(endpoint.access, AccessPolicy::Staff(_)) {
        auth.authenticate(request.headers())?;
    }
    Ok((route, caller, request))
}

/// Counts a refused request against the quota of the client's address.
///
/// Expired and revoked tokens are not counted: they are not attempts to guess a token, and the web page needs the 401
/// response to show the login form.
fn count_refusal(auth: &AuthMiddleware, problem: &Problem, key: &RateLimitKey) -> std::result::Result<(), Problem> {
    if [Code::TokenExpired, Code::TokenRevoked].iter().any(|code| code.as_str() == problem.code()) {
        return Ok(());
    }
    auth.limits.check_refused(key)
}

async fn dispatch(
    auth: Arc<AuthMiddleware>,
    endpoint: &'static Endpoint,
    caller: Option<Caller>,
    mut request: Request,
    next: Next,
) -> Response {
    let Some(caller) = caller else { return next.run(request).await };
    request.extensions_mut().insert(caller.clone());
    let overrides = match contract_override::parse(request.headers()) {
        Ok(overrides) => overrides,
        Err(problem) => return problem.into_response(),
    };
    if !endpoint.is_change() {
        return OverrideRequest::scope(overrides, next.run(request)).await;
    }
    let second = match countersigner::authenticate(request.headers(), request.extensions(), &caller).await {
        Ok(second) => second,
        Err(problem) => return problem.into_response(),
    };
    // Run a state-changing request in its own task, so that it completes and its response is cached for a retry even if
    // the client disconnects.
    let change = medproof_platform::countersigner::scope(second, run_change(auth, endpoint, caller, request, next));
    let change = tokio::spawn(OverrideRequest::scope(overrides, change));
    change.await.unwrap_or_else(|_| Problem::new(Code::NodeStopped).into_response())
}

async fn run_change(
    auth: Arc<AuthMiddleware>,
    endpoint: &'static Endpoint,
    caller: Caller,
    mut request: Request,
    next: Next,
) -> Response {
    let _memory = body::permit(&request);
    let id = request.extensions().get::<RequestId>().map_or_else(String::new, |id| id.0.clone());
    let begun = idempotency::RequestIdentity::of(&request, endpoint, &caller)
        .and_then(|keyed| auth.idempotency().begin(keyed, auth.clock.now()));
    let in_flight = match begun {
        Ok(idempotency::CacheLookup::Known(cached_response)) => return cached_response,
        Ok(idempotency::CacheLookup::New(in_flight)) => in_flight,
        Err(problem) => return problem.into_response(),
    };
    request.extensions_mut().insert(in_flight.call());
    // The handler must know of every disputed batch whose figures the node already has.
    if let Some(services) = request.extensions().get::<Arc<Services>>().cloned() {
        services.compare_batches().await;
    }
    let target = path_target(&mut request).await;
    let (response, mut details) = details::collect(next.run(request)).await;
    let response = warnings::attach(response, details.was_quarantined.then_some(Warning::QuarantinedByContract));
    details.contract_override = OverrideRequest::current_reason();
    // The path of a refused request can hold any text, including a patient's name.
    details.target = details.target.or(target).filter(|_| response.status().is_success());
    let entry = audit_entry(&auth, endpoint, &caller, &response, id);
    let (response, rows) = auth.idempotency().cache_rows(&in_flight, response, auth.clock.now()).await;
    let written = auth.audit.record_async(entry, &details, rows).await;
    drop(in_flight);
    written.map_or_else(|error| Problem::from(error).into_response(), |()| response)
}

/// Returns the path parameter that the audit log may show.
async fn path_target(request: &mut Request) -> Option<String> {
    let params = request.extract_parts::<RawPathParams>().await.ok()?;
    params.iter().find(|(name, _)| AUDITED_PARAMS.contains(name)).map(|(_, value)| value.to_owned())
}

fn audit_entry(
    auth: &AuthMiddleware,
    endpoint: &Endpoint,
    caller: &Caller,
    response: &Response,
    request: String,
) -> AuditEntry {
    let status = response.status();
    let decision = match status {
        status if status.is_server_error() => AuditOutcome::Failed,
        status if status.is_client_error() => AuditOutcome::Refused,
        _ => AuditOutcome::Done,
    };
    let code = response.extensions().get::<Problem>().map_or_else(String::new, |problem| problem.code().to_owned());
    AuditEntry {
        time_ms: auth.clock.now().0,
        actor: actor(caller),
        action: action(endpoint),
        decision,
        code,
        count: 1,
        request,
    }
}

fn find_route(request: &Request, path: &str) -> std::result::Result<&'static Route, Problem> {
    let verb = HttpMethod::of(request.method());
    if let Some(route) = verb.and_then(|verb| router::find(verb, path)) {
        return Ok(route);
    }
    let allowed: Vec<_> = router::endpoints_at(path).map(|endpoint| endpoint.verb.name()).collect();
    // Report "unknown path" instead of "wrong method" in two cases: no endpoint has this path, or only the catch-all
    // route for web pages matched. That route matches every path, whether or not the resource exists.
    if allowed.is_empty() || path == PAGES {
        return Err(Problem::new(Code::RequestPath));
    }
    Err(Problem::new(Code::RequestMethod).extra("allow", allowed))
}

fn authorize(
    auth: &AuthMiddleware,
    endpoint: &Endpoint,
    origin: ClientOrigin,
    headers: &HeaderMap,
) -> std::result::Result<Option<Caller>, (String, Problem)> {
    match endpoint.access {
        // A client that sends a token is rate-limited by token instead of sharing its address's quota.
        AccessPolicy::Open if endpoint.rate == access::RateLimitClass::Query => Ok(auth.authenticate(headers).ok()),
        AccessPolicy::Open => Ok(None),
        AccessPolicy::Loopback if origin.is_local => Ok(None),
        AccessPolicy::Loopback => Err((String::new(), Problem::new(Code::AccessLoopback))),
        AccessPolicy::Staff(_) => {
            let caller = auth.authenticate(headers).map_err(|error| (String::new(), error.into()))?;
            let allowed = auth.directory.roles(caller.member).map_err(Problem::from);
            let allowed = allowed.and_then(|roles| endpoint.check(&caller, &roles).map_err(Problem::new));
            match allowed {
                Ok(()) => Ok(Some(caller)),
                Err(problem) => Err((actor(&caller), problem)),
            }
        }
    }
}

/// Returns the credential in the request's only `Authorization` header.
pub(crate) fn bearer(headers: &HeaderMap) -> Result<&str> {
    let mut found = headers.get_all(header::AUTHORIZATION).iter();
    let value = found.next().ok_or_else(|| NodeError::new(Code::AccessToken))?;
    let value = value.to_str().ok().filter(|_| found.next().is_none());
    token::bearer(value.ok_or_else(|| NodeError::new(Code::TokenMalformed))?)
}

/// Returns the request's origin: the peer, or the address reported by the nearest proxy.
pub(crate) fn origin(request: &Request, is_behind_proxy: bool) -> ClientOrigin {
    let peer = request.extensions().get::<ConnectInfo<SocketAddr>>().map(|info| info.0.ip().to_canonical());
    let forwarded = request.headers().get_all("x-forwarded-for").iter().next_back();
    let is_forwarded = forwarded.is_some() || request.headers().contains_key(header::FORWARDED);
    let named = forwarded.and_then(|value| value.to_str().ok()?.rsplit(',').next()?.trim().parse::<IpAddr>().ok());
    let address = named
        .filter(|_| is_behind_proxy)
        .map(|address| address.to_canonical())
        .or(peer)
        .unwrap_or(IpAddr::from([0, 0, 0, 0]));
    ClientOrigin { address, is_local: peer.is_some_and(|peer| peer.is_loopback()) && !is_forwarded }
}

fn has_query(request: &Request, name: &str) -> bool {
    let query = request.uri().query().unwrap_or_default();
    form_urlencoded::parse(query.as_bytes()).any(|(key, _)| key == name)
}

fn action(endpoint: &Endpoint) -> String {
    format!("{} {}", endpoint.verb.name(), endpoint.path)
}

/// The path parameters that the audit log shows. `id` must never be one, because it can identify a patient.
const AUDITED_PARAMS: [&str; 7] = ["name", "kind", "number", "order", "member", "contract", "code"];

/// The interval between evictions of idle rate limit entries.
const CLEANUP_INTERVAL: Duration = Duration::from_secs(10);

/// Number of cleanup rounds between two removals of expired responses. With this value, they are removed once an hour.
const ROUNDS_PER_SWEEP: u64 = 360;

/// The round of the first removal. It reads all cached responses, so it must not compete with the start.
const FIRST_SWEEP_ROUND: u64 = 60;

/// Maximum number of concurrent requests; further ones are asked to retry.
pub const MAX_CONCURRENT_REQUESTS: usize = 512;

/// The catch-all route for static files.
pub(crate) const PAGES: &str = "/{*page}";

#[cfg(test)]
#[expect(clippy::expect_used, reason = "tests")]
mod tests {
    use super::*;

    /// Quotas group IPv6 addresses by their first 64 bits. Without this conversion, all IPv4-mapped addresses would
    /// share one quota.
    #[test]
    fn forwarded_ipv4_mapped_address_counts_as_ipv4() {
        let request = Request::builder().header("x-forwarded-for", "::ffff:192.0.2.7");
        let request = request.body(axum::body::Body::empty()).expect("a request");
        assert_eq!(origin(&request, true).address, IpAddr::from([192, 0, 2, 7]));
    }
}
