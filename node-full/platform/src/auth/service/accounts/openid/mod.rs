//! Login through the member's own OpenID Connect provider.
//!
//! The page redirects the user to the provider, which sends them back with a code. The node exchanges the code directly
//! with the provider and verifies the ID token against the provider's published keys. The keys are fetched on every
//! login, so additions and revocations take effect immediately.

mod id_token;
mod ring_provider;

use crate::auth::types::account::OpenIdRedirect;
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD, Engine};
use id_token::{Claims, ExpectedClaims};
use medproof_basics::{
    code::Code,
    config::OpenIdConfig,
    error::{NodeError, Result},
    folder,
    http_client::{self, is_safe},
    keyring::random,
};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{Map, Value};
use sha2::{Digest, Sha256};
use std::{
    collections::HashMap,
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};
use tokio::sync::Semaphore;
use ureq::{Agent, Body, http::Response};

/// The OpenID Connect client and its pending logins.
#[derive(Debug)]
pub struct OpenIdClient {
    settings: OpenIdConfig,
    /// Pending logins by their OAuth `state` value. A failed login stays here until it times out, so it still counts
    /// against the limit for its IP address.
    pending: Mutex<HashMap<String, PendingLogin>>,
    /// Limits the number of threads waiting for a slow provider.
    requests: Semaphore,
}

/// A user's identifier at an OpenID provider. It combines the issuer and `sub`, because only this pair is unique and
/// stable (OpenID Connect Core 1.0, section 5.7).
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub(crate) struct OpenIdSubject {
    pub(super) issuer: String,
    sub: String,
}

/// The result of a login at the provider.
#[derive(Debug)]
pub(crate) struct OpenIdIdentity {
    pub(super) subject: OpenIdSubject,
    /// The value of the configured name claim.
    pub(super) name: String,
}

#[derive(Debug)]
struct PendingLogin {
    address: u64,
    since: Instant,
    /// The request sent to the provider. It is removed when the authorization code arrives, so that a login can be
    /// completed only once.
    begun: Option<AuthorizationRequest>,
}

/// The state of a login that was redirected to the provider.
#[derive(Debug)]
struct AuthorizationRequest {
    service: ProviderMetadata,
    verifier: String,
    nonce: String,
    redirect_uri: String,
}

/// The provider's discovery metadata.
#[derive(Clone, Debug, Deserialize)]
struct ProviderMetadata {
    issuer: String,
    authorization_endpoint: String,
    token_endpoint: String,
    jwks_uri: String,
    userinfo_endpoint: Option<String>,
}

#[derive(Deserialize)]
struct TokenResponse {
    id_token: String,
    access_token: String,
}

/// An error response (RFC 6749, section 5.2).
#[derive(Deserialize)]
struct ProviderError {
    error: String,
    error_description: Option<String>,
}

impl OpenIdClient {
    /// Creates a client for the configured provider, if any.
    pub fn new(settings: OpenIdConfig) -> Self {
        Self { settings, pending: Mutex::default(), requests: Semaphore::new(MAX_REQUESTS) }
    }

    /// Returns true if a provider is configured.
    pub const fn is_configured(&self) -> bool {
        self.settings.openid_issuer.is_some()
    }

    /// Starts a login that will return to `redirect_uri`. Fetches the provider's metadata, then returns the
    /// authorization URL and the OAuth `state` value.
    pub fn begin(&self, redirect_uri: String, from: u64) -> Result<OpenIdRedirect> {
        let issuer = self.settings.openid_issuer.as_deref().ok_or_else(|| NodeError::new(Code::RequestNotFound))?;
        let random_token = || random().map(|bytes| BASE64_URL_SAFE_NO_PAD.encode(bytes));
        let (state, verifier, nonce) = (random_token()?, random_token()?, random_token()?);
        let _permit = self.requests.try_acquire().map_err(|_| NodeError::new(Code::NodeBusy))?;
        self.reserve(&state, from)?;
        let service = self.discover(issuer)?;
        let challenge = BASE64_URL_SAFE_NO_PAD.encode(Sha256::digest(verifier.as_bytes()));
        let query = form_urlencoded::Serializer::new(String::new())
            .extend_pairs([
                ("response_type", "code"),
                ("scope", &self.scope()),
                ("client_id", &self.settings.openid_client),
                ("redirect_uri", &redirect_uri),
                ("state", &state),
                ("nonce", &nonce),
                ("code_challenge", &challenge),
                ("code_challenge_method", "S256"),
            ])
            .extend_pairs(if self.settings.openid_reuse_session { &[] } else { FRESH_LOGIN })
            .finish();
        let sign = if service.authorization_endpoint.contains('?') { '&' } else { '?' };
        let address = format!("{}{sign}{query}", service.authorization_endpoint);
        if let Some(pending) = self.lock().get_mut(&state) {
            pending.begun = Some(AuthorizationRequest { service, verifier, nonce, redirect_uri });
        }
        Ok(OpenIdRedirect { address, state })
    }

    /// Exchanges `code` with the provider and returns the identity in its ID token.
    pub(crate) fn identify(&self, code: &str, state: &str) -> Result<OpenIdIdentity> {
        let _permit = self.requests.try_acquire().map_err(|_| NodeError::new(Code::NodeBusy))?;
        let (begun, since) = self
            .lock()
            .get_mut(state)
            .filter(|pending| pending.is_live())
            .and_then(|pending| Some((pending.begun.take()?, pending.since)))
            .ok_or_else(|| NodeError::new(Code::AccessLoginOver))?;
        let tokens = self.exchange(code, &begun)?;
        let AuthorizationRequest { service, nonce, .. } = begun;
        let expected = ExpectedClaims { issuer: &service.issuer, client: &self.settings.openid_client, nonce: &nonce };
        let claims = id_token::verify(&tokens.id_token, &self.get(&service.jwks_uri, None)?, &expected)?;
        if !self.settings.openid_reuse_session {
            claims.require_login_within(since.elapsed())?;
        }
        let name = self.name(&claims, &service, &tokens.access_token)?;
        self.lock().remove(state);
        Ok(OpenIdIdentity { subject: OpenIdSubject { issuer: service.issuer, sub: claims.sub }, name })
    }

    fn reserve(&self, state: &str, address: u64) -> Result {
        let mut pending = self.lock();
        pending.retain(|_, pending| pending.is_live());
        let own: Vec<Instant> =
            pending.values().filter(|other| other.address == address).map(|own| own.since).collect();
        if let Some(oldest) = own.iter().min().filter(|_| own.len() >= MAX_PENDING_PER_ADDRESS) {
            let wait = LOGIN_TIMEOUT.saturating_sub(oldest.elapsed());
            return Err(NodeError::new(Code::AccessLimit).with("seconds", wait.as_secs() + 1));
        }
        if pending.len() >= MAX_PENDING {
            return Err(NodeError::new(Code::NodeBusy));
        }
        pending.insert(state.to_owned(), PendingLogin { address, since: Instant::now(), begun: None });
        Ok(())
    }

    /// Fetches the provider's metadata. The issuer and every endpoint must use TLS or loopback.
    fn discover(&self, issuer: &str) -> Result<ProviderMetadata> {
        if !is_safe(issuer) {
            return Err(provider_error("`login.openid_issuer` must be an https address"));
        }
        let service: ProviderMetadata =
            self.get(&format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/')), None)?;
        if service.issuer != issuer {
            return Err(provider_error(format!("it calls itself `{}`, not `{issuer}`", service.issuer)));
        }
        let required = [&service.authorization_endpoint, &service.token_endpoint, &service.jwks_uri];
        if let Some(endpoint) =
            required.into_iter().chain(&service.userinfo_endpoint).find(|endpoint| !is_safe(endpoint))
        {
            return Err(provider_error(format!("its endpoint `{endpoint}` is not an https address")));
        }
        Ok(service)
    }

    fn scope(&self) -> String {
        let configured = self.settings.openid_scopes.iter().flat_map(|scope| scope.split_whitespace());
        let scopes: Vec<&str> = ["openid"].into_iter().chain(configured.filter(|scope| *scope != "openid")).collect();
        scopes.join(" ")
    }

    fn exchange(&self, code: &str, begun: &AuthorizationRequest) -> Result<TokenResponse> {
        let client = self.settings.openid_client.as_str();
        let mut form = vec![
            ("grant_type", "authorization_code"),
            ("code", code),
            ("redirect_uri", &begun.redirect_uri),
            ("client_id", client),
            ("code_verifier", &begun.verifier),
        ];
        let mut call = self.agent()?.post(&begun.service.token_endpoint).config().http_status_as_error(false).build();
        if let Some(path) = &self.settings.openid_secret {
            let secret =
                String::from_utf8(folder::read(path)?).map_err(|cause| NodeError::invalid_file(path, cause))?;
            call = call.header("authorization", basic(client, secret.trim()));
            form.retain(|(name, _)| *name != "client_id");
        }
        read(call.send_form(form))
    }

    fn name(&self, claims: &Claims, service: &ProviderMetadata, access_token: &str) -> Result<String> {
        let claim = self.settings.openid_claim.as_str();
        if claim == "sub" {
            return Ok(claims.sub.clone());
        }
        let userinfo: Map<String, Value>;
        let mut source = &claims.others;
        // Most providers do not include the user's name in the ID token. If it is missing, fetch it from the userinfo
        // endpoint.
        if let Some(endpoint) =
            service.userinfo_endpoint.as_ref().filter(|_| !source.get(claim).is_some_and(Value::is_string))
        {
            userinfo = self.get(endpoint, Some(access_token))?;
            if userinfo.get("sub").and_then(Value::as_str) != Some(&claims.sub) {
                return Err(provider_error("its user info is about somebody else"));
            }
            source = &userinfo;
        }
        if claim == "email"
            && source.get("email_verified").is_some_and(|verified| *verified == false || *verified == "false")
        {
            return Err(provider_error("it has not verified the email address"));
        }
        let name = source.get(claim).and_then(Value::as_str).map(str::to_owned);
        name.ok_or_else(|| provider_error(format!("it sends no `{claim}`; check `login.openid_scopes`")))
    }

    fn get<T: DeserializeOwned>(&self, url: &str, access_token: Option<&str>) -> Result<T> {
        let mut request = self.agent()?.get(url).config().http_status_as_error(false).build();
        if let Some(token) = access_token {
            request = request.header("authorization", format!("Bearer {token}"));
        }
        read(request.call())
    }

    fn agent(&self) -> Result<Agent> {
        http_client::agent(self.settings.openid_authorities.as_deref(), REQUEST_TIMEOUT)
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<String, PendingLogin>> {
        self.pending.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl PendingLogin {
    fn is_live(&self) -> bool {
        self.since.elapsed() < LOGIN_TIMEOUT
    }
}

/// Parses a JSON response, or fails with the provider's own error.
fn read<T: DeserializeOwned>(response: std::result::Result<Response<Body>, ureq::Error>) -> Result<T> {
    let mut response = response.map_err(provider_error)?;
    let body = response.body_mut().with_config().limit(MAX_RESPONSE_BYTES).read_to_vec().map_err(provider_error)?;
    match serde_json::from_slice(&body) {
        Ok(ProviderError { error, error_description: Some(text) }) => Err(provider_error(format!("{error}: {text}"))),
        Ok(ProviderError { error, .. }) => Err(provider_error(error)),
        Err(_) if response.status().is_success() => serde_json::from_slice(&body).map_err(provider_error),
        Err(_) => Err(provider_error(format!("HTTP {}", response.status()))),
    }
}

/// Encodes client credentials for HTTP Basic authentication (RFC 6749, section 2.3.1).
fn basic(client: &str, secret: &str) -> String {
    let encode = |encode: &str| form_urlencoded::byte_serialize(encode.as_bytes()).collect::<String>();
    format!("Basic {}", BASE64_STANDARD.encode(format!("{}:{}", encode(client), encode(secret))))
}

fn provider_error(cause: impl ToString) -> NodeError {
    NodeError::new(Code::AccessLoginService).with("cause", printable(&cause.to_string()))
}

/// Truncates text from the provider and replaces control characters.
pub(super) fn printable(text: &str) -> String {
    let is_plain = |c: char| c.is_ascii_graphic() || c.is_alphanumeric() || "，。：；！？、（）".contains(c);
    text.chars().take(MAX_SHOWN_CHARS).map(|c| if is_plain(c) { c } else { ' ' }).collect()
}

/// The parameters that make the provider ask for credentials, and report in `auth_time` when it did (OpenID Connect Core
/// 1.0, section 3.1.2.1). The browser can remove them, so only that claim is evidence.
const FRESH_LOGIN: &[(&str, &str)] = &[("prompt", "login"), ("max_age", "0")];

/// Maximum duration of a login at the provider.
const LOGIN_TIMEOUT: Duration = Duration::from_secs(600);

const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
const MAX_REQUESTS: usize = 128;
const MAX_RESPONSE_BYTES: u64 = 256 * 1024;
const MAX_SHOWN_CHARS: usize = 300;

/// Maximum number of unfinished or failed logins.
const MAX_PENDING: usize = 10_000;
const MAX_PENDING_PER_ADDRESS: usize = 500;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn client_credentials_are_form_encoded() {
        assert_eq!(basic("a b", "c:d"), format!("Basic {}", BASE64_STANDARD.encode("a+b:c%3Ad")));
    }

    #[test]
    fn one_address_cannot_take_every_pending_login() {
        let service = OpenIdClient::new(OpenIdConfig::default());
        assert!((0..MAX_PENDING_PER_ADDRESS).all(|number| service.reserve(&number.to_string(), 1).is_ok()));
        assert_eq!(service.reserve("more", 1).map_err(|error| error.code()), Err(Code::AccessLimit));
        assert_eq!(service.reserve("other", 2), Ok(()));
    }
}
