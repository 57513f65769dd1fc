//! API keys for client applications.
//!
//! A secret has 256 random bits, so a fast hash is enough to protect it. Revoked keys stay in the table as a record.

use super::{AccountStore, Administrator, MAX_NAME_CHARS, key};
use crate::auth::types::api_key::{ApiKey, ApiKeyChange, CreatedApiKey, NewApiKey, PUBLIC_ROLE};
use medproof_basics::{
    caller::{Caller, PurposeOfUse, StaffRole},
    clock::Clock,
    code::Code,
    db::{Json, Readable, Table},
    error::{NodeError, Result},
    keyring::{random, to_hex},
};
use medproof_core::{hash::Digest, identity::MemberId};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

#[derive(Debug, Deserialize, Serialize)]
struct StoredKey {
    name: String,
    member: u32,
    staff: Vec<StaffRole>,
    purpose: Option<PurposeOfUse>,
    created: ApiKeyChange,
    revoked: Option<ApiKeyChange>,
}

impl AccountStore {
    /// Lists the valid and revoked keys of `member`.
    pub fn api_keys(&self, member: MemberId) -> Result<Vec<ApiKey>> {
        Ok(stored_keys(&self.db.read(), member)?.iter().map(|(_, stored)| stored.view()).collect())
    }

    /// Returns the names of all keys that are not revoked.
    pub fn valid_key_names(&self) -> Result<Vec<String>> {
        let keys = KEYS.all(&self.db.read()).values().collect::<Result<Vec<_>>>()?;
        Ok(keys.into_iter().filter(|stored| stored.revoked.is_none()).map(|stored| stored.name).collect())
    }

    /// Creates a key. `call` is the request's idempotency digest: a retry within a few minutes returns the same secret.
    pub async fn create_api_key(
        &self,
        admin: &Administrator<'_>,
        call: &Digest,
        new: NewApiKey,
    ) -> Result<CreatedApiKey> {
        self.created_keys.get_or_create(call, async { self.insert_key(admin, &new) }).await
    }

    /// Revokes the key with this name. Does nothing if it is already revoked.
    pub fn revoke_api_key(&self, admin: &Administrator<'_>, name: &str) -> Result<ApiKey> {
        self.write_as(admin, |tx| {
            let named = stored_keys(tx, admin.caller.member)?.into_iter().filter(|(_, stored)| stored.is_named(name));
            let found = named.max_by_key(|(_, stored)| stored.revoked.is_none());
            let (hash, mut stored) = found.ok_or_else(|| NodeError::new(Code::RequestNotFound))?;
            if stored.revoked.is_none() {
                stored.revoked = Some(event(admin));
                KEYS.insert(tx, &hash, &stored)?;
            }
            Ok(stored.view())
        })
    }

    /// Returns the caller identity for the API key with this secret. Fails if the key is unknown or revoked.
    pub(super) fn key_holder(&self, secret: &str) -> Result<Caller> {
        let stored = KEYS.get(&self.db.read(), &Sha256::digest(secret).into())?;
        let stored = stored.ok_or_else(|| NodeError::new(Code::TokenMalformed))?;
        if stored.revoked.is_some() {
            return Err(NodeError::new(Code::TokenRevoked));
        }
        let StoredKey { name, member, staff, purpose, .. } = stored;
        Ok(Caller { subject: format!("key:{name}"), member: MemberId(member), staff, purpose })
    }

    fn insert_key(&self, admin: &Administrator<'_>, new: &NewApiKey) -> Result<CreatedApiKey> {
        let stored = StoredKey {
            name: parse_name(&new.name)?,
            member: admin.caller.member.0,
            staff: parse_staff(&new.staff)?,
            purpose: new.purpose.as_deref().map(parse_purpose).transpose()?,
            created: event(admin),
            revoked: None,
        };
        self.write_as(admin, |tx| {
            let others = stored_keys(tx, admin.caller.member)?;
            if others.iter().any(|(_, other)| other.revoked.is_none() && other.is_named(&stored.name)) {
                return Err(NodeError::new(Code::AccountKeyTaken));
            }
            let secret = format!("{PREFIX}{}", to_hex(&random()?));
            KEYS.insert(tx, &Sha256::digest(&secret).into(), &stored)?;
            Ok(CreatedApiKey { key: stored.view(), secret })
        })
    }
}

impl StoredKey {
    fn is_named(&self, name: &str) -> bool {
        key(&self.name) == key(name)
    }

    fn view(&self) -> ApiKey {
        let roles = self.staff.iter().map(|role| role.name()).chain(self.staff.is_empty().then_some(PUBLIC_ROLE));
        ApiKey {
            name: self.name.clone(),
            staff: roles.map(String::from).collect(),
            purpose: self.purpose.map(|purpose| purpose.name().to_owned()),
            created: self.created.clone(),
            revoked: self.revoked.clone(),
        }
    }
}

/// Returns the keys of `member` with their hashes, sorted by name and then by creation time.
fn stored_keys(source: &impl Readable, member: MemberId) -> Result<Vec<([u8; 32], StoredKey)>> {
    let mut keys = KEYS.all(source).collect::<Result<Vec<_>>>()?;
    keys.retain(|(_, stored)| stored.member == member.0);
    keys.sort_by_cached_key(|(_, stored)| (key(&stored.name), stored.created.time_ms));
    Ok(keys)
}

fn event(admin: &Administrator<'_>) -> ApiKeyChange {
    ApiKeyChange { by: admin.caller.subject.clone(), time_ms: Clock::wall().now().0 }
}

/// Accepts names that are safe in a URL path and on a terminal.
fn parse_name(name: &str) -> Result<String> {
    let name = name.trim();
    let is_valid = name.starts_with(char::is_alphanumeric)
        && name.chars().all(|c| c.is_alphanumeric() || " -_.".contains(c))
        && name.chars().count() <= MAX_NAME_CHARS;
    if is_valid { Ok(name.to_owned()) } else { Err(NodeError::new(Code::AccountKeyName).with("most", MAX_NAME_CHARS)) }
}

/// Parses the staff roles of an API key. Rejects `patient` and `admin`, the latter because a former administrator could
/// use an admin key to reopen their closed account.
fn parse_staff(names: &[String]) -> Result<Vec<StaffRole>> {
    if names == [PUBLIC_ROLE] {
        return Ok(Vec::new());
    }
    let allowed = || StaffRole::ALL.into_iter().filter(|role| !matches!(role, StaffRole::Admin | StaffRole::Patient));
    let staff: Option<Vec<StaffRole>> = names.iter().map(|name| allowed().find(|role| role.name() == name)).collect();
    staff.filter(|staff| !staff.is_empty()).ok_or_else(|| NodeError::new(Code::AccountKeyStaff))
}

fn parse_purpose(name: &str) -> Result<PurposeOfUse> {
    let purpose = PurposeOfUse::ALL.into_iter().find(|purpose| purpose.name() == name);
    purpose.ok_or_else(|| NodeError::new(Code::RequestParameter).with("name", "purpose"))
}

/// Prefix of every secret. It distinguishes API keys from tokens and lets secret scanners find them.
pub(super) const PREFIX: &str = "mpk_";

/// The keys, by the SHA-256 of their secret.
const KEYS: Table<[u8; 32], Json<StoredKey>> = Table::new("api-key");
