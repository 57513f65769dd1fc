//! Logging in at the house's own login service, by OpenID Connect.
//!
//! The page leads people to the service, which sends them back with a code. The node exchanges the code at the service itself.
//! What it learns there comes over a connection for which TLS vouches, so the ID token's signature need not be checked as well
//! (OpenID Connect Core 1.0, section 3.1.3.7). Whoever the service names is let in if an account has that name.

use crate::{
    api::{
        account::OpenIdBegun,
        code::Code,
        fault::{Fault, Result},
    },
    ledger::{
        clock::Clock,
        config::Login,
        folder,
        keyring::random,
        outgoing::{self, is_safe},
    },
};
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD, Engine};
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::{Map, Value};
use sha2::{Digest, Sha256};
use std::{
    collections::HashMap,
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};
use ureq::{Agent, Body, http::Response};

/// The login service, and whoever is on the way there.
#[derive(Debug)]
pub struct OpenId {
    settings: Login,
    begun: Mutex<HashMap<String, Begun>>,
}

/// Somebody who was led to the service.
#[derive(Clone, Debug)]
struct Begun {
    service: Service,
    verifier: String,
    nonce: String,
    back: String,
    since: Instant,
}

/// What the service says of itself.
#[derive(Clone, Debug, Deserialize)]
struct Service {
    issuer: String,
    authorization_endpoint: String,
    token_endpoint: String,
    userinfo_endpoint: Option<String>,
}

#[derive(Deserialize)]
struct Tokens {
    id_token: String,
    access_token: String,
}

/// What an ID token says.
#[derive(Deserialize)]
struct Claims {
    iss: String,
    sub: String,
    aud: Audience,
    azp: Option<String>,
    exp: u64,
    nonce: Option<String>,
    #[serde(flatten)]
    others: Map<String, Value>,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Audience {
    One(String),
    Several(Vec<String>),
}

impl OpenId {
    /// The service that the configuration names, if it names one.
    pub fn new(settings: Login) -> Self {
        Self { settings, begun: Mutex::new(HashMap::new()) }
    }

    /// Whether there is a service.
    pub(crate) const fn is_configured(&self) -> bool {
        self.settings.openid_issuer.is_some()
    }

    /// Where the page at `back` leads somebody, and the word by which it knows them when they return. Asks the service.
    pub(crate) fn begin(&self, back: String) -> Result<OpenIdBegun> {
        let issuer = self.settings.openid_issuer.as_deref().ok_or_else(|| Fault::new(Code::RequestNotFound))?;
        let address = format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'));
        let service: Service = read(self.agent()?.get(address).call())?;
        let endpoints =
            [Some(&service.authorization_endpoint), Some(&service.token_endpoint), service.userinfo_endpoint.as_ref()];
        if service.issuer != issuer || endpoints.into_iter().flatten().any(|endpoint| !is_safe(endpoint)) {
            return Err(failed("its own description names another service, or one without TLS"));
        }
        let word = || random().map(|bytes| BASE64_URL_SAFE_NO_PAD.encode(bytes));
        let (state, verifier, nonce) = (word()?, word()?, word()?);
        let challenge = BASE64_URL_SAFE_NO_PAD.encode(Sha256::digest(verifier.as_bytes()));
        let query = form_urlencoded::Serializer::new(String::new())
            .extend_pairs([
                ("response_type", "code"),
                ("scope", "openid profile"),
                ("client_id", &self.settings.openid_client),
                ("redirect_uri", &back),
                ("state", &state),
                ("nonce", &nonce),
                ("code_challenge", &challenge),
                ("code_challenge_method", "S256"),
            ])
            .finish();
        let sign = if service.authorization_endpoint.contains('?') { '&' } else { '?' };
        let address = format!("{}{sign}{query}", service.authorization_endpoint);
        let mut begun = self.lock();
        begun.retain(|_, begun| begun.since.elapsed() < PATIENCE);
        if begun.len() >= MOST {
            return Err(Fault::new(Code::NodeBusy));
        }
        begun.insert(state.clone(), Begun { service, verifier, nonce, back, since: Instant::now() });
        Ok(OpenIdBegun { address, state })
    }

    /// The name of whoever came back with `code`. Asks the service.
    pub(crate) fn name(&self, code: &str, state: &str) -> Result<String> {
        let begun = self.lock().remove(state).filter(|begun| begun.since.elapsed() < PATIENCE);
        let begun = begun.ok_or_else(|| Fault::new(Code::AccessLoginOver))?;
        let (agent, client) = (self.agent()?, self.settings.openid_client.as_str());
        let mut form = vec![
            ("grant_type", "authorization_code"),
            ("code", code),
            ("redirect_uri", &begun.back),
            ("client_id", client),
            ("code_verifier", &begun.verifier),
        ];
        let mut call = agent.post(&begun.service.token_endpoint);
        if let Some(path) = &self.settings.openid_secret {
            let secret = String::from_utf8(folder::read(path)?).map_err(|cause| Fault::contents(path, cause))?;
            call = call.header("authorization", basic(client, secret.trim()));
            form.retain(|(name, _)| *name != "client_id");
        }
        let tokens: Tokens = read(call.send_form(form))?;
        let claims = claims(&tokens.id_token)?;
        self.check(&claims, &begun)?;
        if let Some(name) = self.name_in(&claims.others) {
            return Ok(name);
        }
        // Most services say it only when asked for it.
        let address = begun.service.userinfo_endpoint.as_ref().ok_or_else(|| failed("it gives no name"))?;
        let bearer = format!("Bearer {}", tokens.access_token);
        let about: Map<String, Value> = read(agent.get(address).header("authorization", bearer).call())?;
        if about.get("sub").and_then(Value::as_str) != Some(&claims.sub) {
            return Err(failed("it speaks of somebody else"));
        }
        self.name_in(&about).ok_or_else(|| failed("it gives no name"))
    }

    /// Whether the token is by this service, for this node, for this login, and still counts.
    fn check(&self, claims: &Claims, begun: &Begun) -> Result {
        let client = &self.settings.openid_client;
        let is_for_us = match &claims.aud {
            Audience::One(one) => one == client,
            Audience::Several(several) => {
                several.contains(client) && (several.len() == 1 || claims.azp.as_ref() == Some(client))
            }
        };
        let now_s = Clock::wall().now().0 / 1_000;
        let is_right = claims.iss == begun.service.issuer
            && is_for_us
            && claims.nonce.as_ref() == Some(&begun.nonce)
            && claims.exp.saturating_add(CLOCK_S) > now_s;
        if is_right { Ok(()) } else { Err(failed("its token is for another login")) }
    }

    fn name_in(&self, claims: &Map<String, Value>) -> Option<String> {
        claims.get(&self.settings.openid_claim).and_then(Value::as_str).map(str::to_owned)
    }

    fn agent(&self) -> Result<Agent> {
        outgoing::agent(self.settings.openid_authorities.as_deref(), ANSWER)
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<String, Begun>> {
        self.begun.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn read<T: DeserializeOwned>(answer: std::result::Result<Response<Body>, ureq::Error>) -> Result<T> {
    let mut answer = answer.map_err(failed)?;
    let text = answer.body_mut().with_config().limit(MOST_BYTES).read_to_string().map_err(failed)?;
    serde_json::from_str(&text).map_err(failed)
}

fn claims(token: &str) -> Result<Claims> {
    let payload = token.split('.').nth(1).and_then(|payload| BASE64_URL_SAFE_NO_PAD.decode(payload).ok());
    payload.and_then(|payload| serde_json::from_slice(&payload).ok()).ok_or_else(|| failed("its token cannot be read"))
}

/// Name and secret as OAuth 2.0 sends them (RFC 6749, section 2.3.1).
fn basic(client: &str, secret: &str) -> String {
    let word = |word: &str| form_urlencoded::byte_serialize(word.as_bytes()).collect::<String>();
    format!("Basic {}", BASE64_STANDARD.encode(format!("{}:{}", word(client), word(secret))))
}

fn failed(cause: impl ToString) -> Fault {
    Fault::new(Code::AccessLoginService).with("cause", cause.to_string())
}

/// How long somebody may take at the service.
const PATIENCE: Duration = Duration::from_secs(600);

/// How long the service may take for an answer, and how long that may be.
const ANSWER: Duration = Duration::from_secs(10);
const MOST_BYTES: u64 = 256 * 1024;

/// So far the clocks may be apart, in seconds.
const CLOCK_S: u64 = 60;

/// People on the way at once.
const MOST: usize = 10_000;

#[cfg(test)]
#[expect(clippy::expect_used, clippy::indexing_slicing, reason = "tests")]
mod tests {
    use super::*;
    use serde_json::json;

    fn begun() -> Begun {
        let service = json!({
            "issuer": "https://login.example", "authorization_endpoint": "https://login.example/auth",
            "token_endpoint": "https://login.example/token",
        });
        let service = serde_json::from_value(service).expect("a service");
        Begun { service, verifier: String::new(), nonce: "n".into(), back: String::new(), since: Instant::now() }
    }

    fn token(claims: &Value) -> String {
        format!("e30.{}.", BASE64_URL_SAFE_NO_PAD.encode(claims.to_string()))
    }

    #[test]
    fn a_token_counts_for_the_login_that_it_was_made_for() {
        let service = OpenId::new(Login::default());
        let now_s = Clock::wall().now().0 / 1_000;
        let right =
            json!({ "iss": "https://login.example", "sub": "7", "aud": "medproof", "exp": now_s + 9, "nonce": "n" });
        let with = |name: &str, value: Value| {
            let mut claims = right.clone();
            claims[name] = value;
            service.check(&claims_of(&claims), &begun()).is_ok()
        };
        assert!(with("sub", json!("7")) && with("aud", json!(["medproof"])) && with("exp", json!(now_s - 30)));
        for (name, value) in [
            ("iss", json!("https://login.example.org")),
            ("aud", json!("another")),
            ("aud", json!(["medproof", "another"])),
            ("exp", json!(now_s - 90)),
            ("nonce", json!("m")),
            ("nonce", Value::Null),
        ] {
            assert!(!with(name, value.clone()), "{name} {value}");
        }
    }

    fn claims_of(value: &Value) -> Claims {
        claims(&token(value)).expect("claims")
    }

    #[test]
    fn a_code_counts_once_and_no_secret_goes_where_others_read() {
        let service = OpenId::new(Login::default());
        assert_eq!(service.name("code", "state").map_err(|fault| fault.code()), Err(Code::AccessLoginOver));
        for (address, is_right) in [
            ("https://login.example/token", true),
            ("http://127.0.0.1:9/token", true),
            ("http://login.example/token", false),
            ("http://127.0.0.1.example/token", false),
        ] {
            assert_eq!(is_safe(address), is_right, "{address}");
        }
        assert_eq!(basic("a b", "c:d"), format!("Basic {}", BASE64_STANDARD.encode("a+b:c%3Ad")));
    }
}
