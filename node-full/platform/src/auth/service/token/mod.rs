//! Access tokens: JWTs (RFC 7519) that the node signs with its own key, using EdDSA only.
//!
//! ```text
//! token = base64url(header) . base64url(claims) . base64url(Ed25519 signature of the first two parts)
//! header = {"alg":"EdDSA","kid":…,"typ":"JWT"}
//! claims = {"aud":"medproof","exp":…,"iat":…,"iss":…,"sub":…,"mp_member":…,"mp_roles":[…],"mp_purpose":…}
//! ```
//!
//! A login token also has `sid`, and is valid only while that session lasts. The operator's token for exporting the
//! whole audit log has `mp_operator`.
//!
//! The verifier chooses the algorithm and the key, and the token's header must match them (RFC 8725 sections 3.1 and
//! 3.10). A token with an unknown header parameter (`jku`, `jwk`, `x5u`, `crit` …) is rejected.

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use ed25519_dalek::{Signature, Signer, SigningKey, VerifyingKey};
use medproof_basics::{
    caller::{Caller, PurposeOfUse, StaffRole},
    code::Code,
    error::{NodeError, Result},
    folder::DataFolder,
    keyring,
};
use medproof_core::{genesis::Genesis, header::UnixMillis, identity::MemberId};
use medproof_ledger::node::Node;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use sha2::{Digest, Sha256};
use std::{
    collections::HashSet,
    sync::{Arc, Mutex, PoisonError},
};

/// The signer of one node's tokens.
pub struct TokenIssuer {
    key: SigningKey,
    name: String,
}

/// The verifier of one node's tokens.
#[derive(Clone, Debug)]
pub struct TokenVerifier {
    key: VerifyingKey,
    kid: String,
    name: String,
    /// The hashes of tokens whose signature is valid. Their claims are still checked at each use.
    verified: Arc<Mutex<HashSet<[u8; 32]>>>,
}

/// A token's claims: those of RFC 7519 section 4, and MedProof's own.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[expect(clippy::exhaustive_structs, reason = "a token has these claims")]
pub struct Claims {
    /// The audience, always `medproof`.
    pub aud: String,
    /// The expiry time, in Unix seconds.
    pub exp: u64,
    /// The issue time, in Unix seconds.
    pub iat: u64,
    /// The time before which the token is not valid, in Unix seconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nbf: Option<u64>,
    /// The issuer: the node's chain ID.
    pub iss: String,
    /// The subject.
    pub sub: String,
    /// The ID of the member organization that the token's holder acts for.
    pub mp_member: u32,
    /// The holder's staff roles.
    pub mp_roles: Vec<StaffRole>,
    /// The purpose of use.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mp_purpose: Option<PurposeOfUse>,
}

/// The claims that only some tokens have.
#[derive(Debug, Default, Deserialize, Serialize)]
pub struct TokenScope {
    /// The session that the token belongs to.
    #[serde(default, rename = "sid", skip_serializing_if = "Option::is_none")]
    pub(crate) session: Option<String>,
    /// Whether the bearer is the node's operator. The operator has access to the data folder, and so is allowed to read
    /// all members' data.
    #[serde(default, rename = "mp_operator", skip_serializing_if = "std::ops::Not::not")]
    pub is_operator: bool,
}

#[derive(Deserialize, Serialize)]
struct TokenPayload {
    #[serde(flatten)]
    claims: Claims,
    #[serde(flatten)]
    scope: TokenScope,
}

#[derive(Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
struct TokenHeader {
    alg: String,
    kid: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    typ: Option<String>,
}

impl TokenIssuer {
    /// Creates an issuer from a secret key. `name` identifies the chain.
    pub fn new(secret: &[u8; 32], name: impl Into<String>) -> Self {
        Self { key: SigningKey::from_bytes(secret), name: name.into() }
    }

    /// Returns the matching verifier.
    pub fn verifier(&self) -> TokenVerifier {
        let key = self.key.verifying_key();
        TokenVerifier { key, kid: kid(&key), name: self.name.clone(), verified: Arc::default() }
    }

    /// Issues a token for `caller` that is valid for `hours`, at most [`MAX_HOURS`].
    pub fn issue(&self, caller: &Caller, now: UnixMillis, hours: u8) -> Result<String> {
        self.issue_scoped(caller, TokenScope::default(), now, hours)
    }

    /// Issues an operator token, which also allows reading other members' audit entries.
    pub fn issue_for_operator(&self, caller: &Caller, now: UnixMillis, hours: u8) -> Result<String> {
        self.issue_scoped(caller, TokenScope { is_operator: true, session: None }, now, hours)
    }

    /// Issues a token that also has the extra claims in `scope`.
    pub(crate) fn issue_scoped(
        &self,
        caller: &Caller,
        scope: TokenScope,
        now: UnixMillis,
        hours: u8,
    ) -> Result<String> {
        if hours == 0 || u64::from(hours) > MAX_HOURS || caller.staff.is_empty() {
            return Err(NodeError::new(Code::TokenHours).with("most", MAX_HOURS));
        }
        let iat = now.0 / 1_000;
        let claims = Claims {
            aud: AUDIENCE.into(),
            exp: iat + u64::from(hours) * 3_600,
            iat,
            nbf: None,
            iss: self.name.clone(),
            sub: caller.subject.clone(),
            mp_member: caller.member.0,
            mp_roles: caller.staff.clone(),
            mp_purpose: caller.purpose,
        };
        self.sign_payload(&TokenPayload { claims, scope })
    }

    /// Signs the given claims without validating them.
    pub fn sign(&self, claims: &Claims) -> Result<String> {
        self.sign_payload(claims)
    }

    fn sign_payload(&self, claims: &impl Serialize) -> Result<String> {
        let header =
            TokenHeader { alg: ALGORITHM.into(), kid: kid(&self.key.verifying_key()), typ: Some("JWT".into()) };
        let message = format!("{}.{}", part(&header)?, part(claims)?);
        let signature = self.key.sign(message.as_bytes());
        Ok(format!("{message}.{}", URL_SAFE_NO_PAD.encode(signature.to_bytes())))
    }
}

/// Maximum number of tokens whose signature is cached.
const MAX_CACHED_TOKENS: usize = 10_000;

impl TokenVerifier {
    /// Verifies a token's signature and its validity at `now`, and returns the caller that it identifies. This does not
    /// check whether the token's session has ended: see `Accounts::authenticate`.
    pub fn check(&self, token: &str, now: UnixMillis) -> Result<Caller> {
        self.check_scoped(token, now).map(|(caller, _)| caller)
    }

    /// Checks a token, and returns its caller and scope.
    pub fn check_scoped(&self, token: &str, now: UnixMillis) -> Result<(Caller, TokenScope)> {
        if token.len() > MAX_TOKEN_BYTES {
            return Err(NodeError::new(Code::TokenMalformed));
        }
        let (message, signature) = token.rsplit_once('.').ok_or_else(|| NodeError::new(Code::TokenMalformed))?;
        let (header, claims) = message.split_once('.').ok_or_else(|| NodeError::new(Code::TokenMalformed))?;
        self.check_header(header)?;
        let signature = URL_SAFE_NO_PAD.decode(signature).ok();
        let signature = signature.and_then(|bytes| Signature::from_slice(&bytes).ok());
        let signature = signature.ok_or_else(|| NodeError::new(Code::TokenMalformed))?;
        self.check_signature(message, &signature)?;
        // Parse the claims only after the signature has been verified.
        let TokenPayload { claims, scope } = parse(claims)?;
        Ok((self.check_claims(claims, now.0 / 1_000)?, scope))
    }

    fn check_signature(&self, message: &str, signature: &Signature) -> Result {
        let cache = || self.verified.lock().unwrap_or_else(PoisonError::into_inner);
        let hash = Sha256::new_with_prefix(signature.to_bytes()).chain_update(message).finalize().into();
        if cache().contains(&hash) {
            return Ok(());
        }
        self.key.verify_strict(message.as_bytes(), signature).map_err(|_| NodeError::new(Code::TokenSignature))?;
        let mut cache = cache();
        if cache.len() >= MAX_CACHED_TOKENS {
            cache.clear();
        }
        cache.insert(hash);
        Ok(())
    }

    fn check_header(&self, text: &str) -> Result {
        let header: TokenHeader = parse(text)?;
        let is_typ = header.typ.as_deref().is_none_or(|typ| typ.eq_ignore_ascii_case("JWT"));
        if header.alg != ALGORITHM || !is_typ {
            return Err(NodeError::new(Code::TokenAlgorithm));
        }
        if header.kid == self.kid { Ok(()) } else { Err(NodeError::new(Code::TokenKey)) }
    }

    fn check_claims(&self, claims: Claims, now: u64) -> Result<Caller> {
        if claims.aud != AUDIENCE {
            return Err(NodeError::new(Code::TokenAudience));
        }
        if claims.iss != self.name {
            return Err(NodeError::new(Code::TokenIssuer));
        }
        if claims.exp <= now {
            return Err(NodeError::new(Code::TokenExpired));
        }
        let starts = claims.nbf.unwrap_or(0).max(claims.iat);
        if starts > now.saturating_add(CLOCK_TOLERANCE_S) {
            return Err(NodeError::new(Code::TokenEarly));
        }
        if claims.exp.saturating_sub(claims.iat) > MAX_HOURS * 3_600 {
            return Err(NodeError::new(Code::TokenHours).with("most", MAX_HOURS));
        }
        Ok(Caller {
            subject: claims.sub,
            member: MemberId(claims.mp_member),
            staff: claims.mp_roles,
            purpose: claims.mp_purpose,
        })
    }
}

/// Returns the node's token issuer.
pub fn issuer(node: &Node) -> Result<TokenIssuer> {
    issuer_in(node.folder(), node.genesis())
}

/// Returns the token issuer for the node in `folder`. The node need not be open.
pub fn issuer_in(folder: &DataFolder, genesis: &Genesis) -> Result<TokenIssuer> {
    let secret = keyring::secret_or_new(folder, TOKEN_KEY)?;
    Ok(TokenIssuer::new(&secret, keyring::to_hex(&genesis.chain_id().0)))
}

/// Extracts the token from an `Authorization` header (RFC 6750 section 2.1).
pub fn bearer(header: &str) -> Result<&str> {
    let (scheme, token) = header.split_once(' ').unwrap_or((header, ""));
    let is_token = |c: char| c.is_ascii_alphanumeric() || "-._~+/=".contains(c);
    if !scheme.eq_ignore_ascii_case("Bearer") || token.is_empty() || !token.chars().all(is_token) {
        return Err(NodeError::new(Code::TokenMalformed));
    }
    Ok(token)
}

/// Derives a key ID from the start of the key's hash.
fn kid(key: &VerifyingKey) -> String {
    let hash = Sha256::digest(key.as_bytes());
    URL_SAFE_NO_PAD.encode(hash.get(..12).unwrap_or_default())
}

fn part(value: &impl Serialize) -> Result<String> {
    let json = serde_json::to_vec(value).map_err(|cause| NodeError::new(Code::TokenMalformed).caused_by(cause))?;
    Ok(URL_SAFE_NO_PAD.encode(json))
}

fn parse<T: DeserializeOwned>(part: &str) -> Result<T> {
    let json = URL_SAFE_NO_PAD.decode(part).map_err(|_| NodeError::new(Code::TokenMalformed))?;
    serde_json::from_slice(&json).map_err(|_| NodeError::new(Code::TokenMalformed))
}

/// Maximum token lifetime, in hours.
pub const MAX_HOURS: u64 = 12;

/// The name of the signing key's file.
const TOKEN_KEY: &str = "token.key";

const AUDIENCE: &str = "medproof";
const ALGORITHM: &str = "EdDSA";
const MAX_TOKEN_BYTES: usize = 4_096;

/// Allowed skew of the issuer's clock, in seconds.
const CLOCK_TOLERANCE_S: u64 = 30;

#[cfg(test)]
mod tests;
