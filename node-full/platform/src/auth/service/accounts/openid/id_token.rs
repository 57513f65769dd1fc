//! Validation of an ID token (OpenID Connect Core 1.0, section 3.1.3.7).

use super::{provider_error, ring_provider};
use jsonwebtoken::{
    Algorithm, AlgorithmFamily, DecodingKey, Header, Validation,
    errors::{Error, ErrorKind},
    jwk::{Jwk, PublicKeyUse},
};
use medproof_basics::error::{NodeError, Result};
use serde::Deserialize;
use serde_json::{Map, Value};
use std::time::Duration;

/// The provider's published keys. Each is parsed separately, so that one key of an unknown type does not make the
/// others unusable.
#[derive(Deserialize)]
pub(super) struct KeySet {
    keys: Vec<Value>,
}

/// The claim values that the ID token must have for a particular login.
pub(super) struct ExpectedClaims<'a> {
    pub(super) issuer: &'a str,
    pub(super) client: &'a str,
    pub(super) nonce: &'a str,
}

/// The claims of a valid ID token.
#[derive(Deserialize)]
pub(super) struct Claims {
    iss: String,
    pub(super) sub: String,
    aud: Audience,
    azp: Option<String>,
    nonce: Option<String>,
    #[serde(flatten)]
    pub(super) others: Map<String, Value>,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Audience {
    One(String),
    Several(Vec<String>),
}

/// Verifies `token` and returns its claims. The token must be signed by one of `keys`, belong to this login and be
/// unexpired.
pub(super) fn verify(token: &str, keys: &KeySet, expected: &ExpectedClaims<'_>) -> Result<Claims> {
    ring_provider::install();
    // `jsonwebtoken` does not support the algorithm `none`, so an unsigned token fails to parse here.
    let header = jsonwebtoken::decode_header(token).ok();
    let header = header.filter(|header| header.alg.family() != AlgorithmFamily::Hmac && header.crit.is_none());
    let header = header.ok_or_else(|| provider_error("its ID token is not signed with RSA, ECDSA or Ed25519"))?;
    let validation = validation(header.alg, expected);
    for key in keys.candidates(&header) {
        match jsonwebtoken::decode::<Claims>(token, &key, &validation) {
            Ok(data) => return data.claims.check(expected),
            Err(error) if matches!(error.kind(), ErrorKind::InvalidSignature) => {}
            Err(error) => return Err(invalid(&error)),
        }
    }
    Err(provider_error("its ID token is not signed by any of its published keys"))
}

impl KeySet {
    /// Returns the published signing keys that match the token's header. A key embedded in the header itself is never
    /// used.
    fn candidates(&self, header: &Header) -> impl Iterator<Item = DecodingKey> {
        let matches = |jwk: &Jwk| {
            (header.kid.is_none() || jwk.common.key_id == header.kid)
                && jwk.common.public_key_use.as_ref().is_none_or(|usage| *usage == PublicKeyUse::Signature)
                && jwk.common.key_algorithm.is_none_or(|algorithm| algorithm == header.alg.into())
        };
        let jwks = self.keys.iter().filter_map(|key| Jwk::deserialize(key).ok()).filter(matches);
        jwks.filter_map(|jwk| DecodingKey::from_jwk(&jwk).ok()).filter(|key| key.family() == header.alg.family())
    }
}

impl Claims {
    /// Fails unless the user gave credentials at most `max_age` before the token was issued. Both times are the
    /// provider's, so the node's clock does not matter.
    pub(super) fn require_login_within(&self, max_age: Duration) -> Result {
        let time_s = |claim: &str| {
            let missing = || provider_error(format!("it sends no `{claim}`; see `login.openid_reuse_session`"));
            self.others.get(claim).and_then(Value::as_f64).ok_or_else(missing)
        };
        if time_s("iat")? - time_s("auth_time")? > max_age.as_secs_f64() + ROUNDING_TOLERANCE_S {
            return Err(provider_error("it reused an earlier login; log out there, and try again"));
        }
        Ok(())
    }

    /// Applies the rules that OpenID Connect adds to those of a JWT.
    fn check(self, expected: &ExpectedClaims<'_>) -> Result<Self> {
        let is_only_audience = match &self.aud {
            Audience::One(one) => one == expected.client,
            Audience::Several(several) => *several == [expected.client],
        };
        let is_for_client = self.azp.as_ref().map_or(is_only_audience, |party| party == expected.client);
        let is_for_login = self.iss == expected.issuer && self.nonce.as_deref() == Some(expected.nonce);
        if is_for_client && is_for_login && !self.sub.is_empty() {
            return Ok(self);
        }
        Err(provider_error("its ID token is for another login"))
    }
}

fn validation(algorithm: Algorithm, expected: &ExpectedClaims<'_>) -> Validation {
    let mut validation = Validation::new(algorithm);
    validation.set_required_spec_claims(&["iss", "sub", "aud", "exp"]);
    validation.set_issuer(&[expected.issuer]);
    validation.set_audience(&[expected.client]);
    (validation.validate_nbf, validation.leeway) = (true, CLOCK_TOLERANCE_S);
    validation
}

fn invalid(error: &Error) -> NodeError {
    match error.kind() {
        ErrorKind::ExpiredSignature | ErrorKind::ImmatureSignature => {
            provider_error("its ID token has expired or is not valid yet; check both clocks")
        }
        ErrorKind::InvalidIssuer => provider_error("its ID token names another issuer"),
        ErrorKind::InvalidAudience => provider_error("its ID token is for another client"),
        _ => provider_error(format!("its ID token cannot be read: {error}")),
    }
}

const CLOCK_TOLERANCE_S: u64 = 60;

/// Allows for times in whole seconds, from two of the provider's servers.
const ROUNDING_TOLERANCE_S: f64 = 2.0;
