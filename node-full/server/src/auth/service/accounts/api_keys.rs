//! API keys for client applications.
//!
//! | table | key | value |
//! |---|---|---|
//! | api-key | SHA-256 of the secret | [`StoredKey`] as JSON |
//!
//! A secret has 256 random bits, so a fast hash is enough to protect it. Revoked keys stay in the table as a record.

use super::{AccountStore, Administrator, MAX_NAME_CHARS, key};
use crate::{
    access::{Caller, PurposeOfUse, StaffRole},
    auth::types::api_key::{ApiKey, ApiKeyChange, CreatedApiKey, NewApiKey},
};
use medproof_basics::{
    clock::Clock,
    code::Code,
    error::{NodeError, Result},
    keyring::{random, to_hex},
    rows::RowChange,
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
    pub(crate) fn api_keys(&self, member: MemberId) -> Result<Vec<ApiKey>> {
        Ok(self.stored_keys(member)?.iter().map(|(_, stored)| stored.view()).collect())
    }

    /// Returns the names of all keys that are not revoked.
    pub fn valid_key_names(&self) -> Result<Vec<String>> {
        let rows = self.rows.from(TABLE, &[], usize::MAX)?;
        let keys = rows.iter().map(|(_, value)| decode(value)).collect::<Result<Vec<_>>>()?;
        Ok(keys.into_iter().filter(|stored| stored.revoked.is_none()).map(|stored| stored.name).collect())
    }

    /// Creates a key. `call` is the request's idempotency digest: a retry within a few minutes returns the same secret.
    pub(crate) async fn create_api_key(
        &self,
        admin: &Administrator<'_>,
        call: &Digest,
        new: NewApiKey,
    ) -> Result<CreatedApiKey> {
        self.created_keys.get_or_create(call, async { self.insert_key(admin, &new) }).await
    }

    /// Revokes the key with this name. Does nothing if it is already revoked.
    pub(crate) fn revoke_api_key(&self, admin: &Administrator<'_>, name: &str) -> Result<ApiKey> {
        let _held = self.lock_for(admin)?;
        let named = self.stored_keys(admin.caller.member)?.into_iter().filter(|(_, stored)| stored.is_named(name));
        let found = named.max_by_key(|(_, stored)| stored.revoked.is_none());
        let (hash, mut stored) = found.ok_or_else(|| NodeError::new(Code::RequestNotFound))?;
        if stored.revoked.is_none() {
            stored.revoked = Some(event(admin));
            self.save_key(hash, &stored)?;
        }
        Ok(stored.view())
    }

    /// Returns the caller identity for the API key with this secret. Fails if the key is unknown or revoked.
    pub(super) fn key_holder(&self, secret: &str) -> Result<Caller> {
        let value = self.rows.get(TABLE, &Sha256::digest(secret))?;
        let stored = decode(&value.ok_or_else(|| NodeError::new(Code::TokenMalformed))?)?;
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
        let _held = self.lock_for(admin)?;
        let others = self.stored_keys(admin.caller.member)?;
        if others.iter().any(|(_, other)| other.revoked.is_none() && other.is_named(&stored.name)) {
            return Err(NodeError::new(Code::AccountKeyTaken));
        }
        let secret = format!("{PREFIX}{}", to_hex(&random()?));
        self.save_key(Sha256::digest(&secret).to_vec(), &stored)?;
        Ok(CreatedApiKey { key: stored.view(), secret })
    }

    /// Returns the keys of `member` with their hashes, sorted by name and then by creation time.
    fn stored_keys(&self, member: MemberId) -> Result<Vec<(Vec<u8>, StoredKey)>> {
        let rows = self.rows.from(TABLE, &[], usize::MAX)?.into_iter();
        let mut keys = rows.map(|(hash, value)| Ok((hash, decode(&value)?))).collect::<Result<Vec<_>>>()?;
        keys.retain(|(_, stored)| stored.member == member.0);
        keys.sort_by_cached_key(|(_, stored)| (key(&stored.name), stored.created.time_ms));
        Ok(keys)
    }

    fn save_key(&self, hash: Vec<u8>, stored: &StoredKey) -> Result {
        let value = serde_json::to_vec(stored).map_err(|_| damaged())?;
        self.rows.put(vec![RowChange { table: TABLE, key: hash, value: Some(value) }])
    }
}

impl StoredKey {
    fn is_named(&self, name: &str) -> bool {
        key(&self.name) == key(name)
    }

    fn view(&self) -> ApiKey {
        ApiKey {
            name: self.name.clone(),
            staff: self.staff.iter().map(|role| role.name().to_owned()).collect(),
            purpose: self.purpose.map(|purpose| purpose.name().to_owned()),
            created: self.created.clone(),
            revoked: self.revoked.clone(),
        }
    }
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
    let allowed = || StaffRole::ALL.into_iter().filter(|role| !matches!(role, StaffRole::Admin | StaffRole::Patient));
    let staff: Option<Vec<StaffRole>> = names.iter().map(|name| allowed().find(|role| role.name() == name)).collect();
    staff.filter(|staff| !staff.is_empty()).ok_or_else(|| NodeError::new(Code::AccountKeyStaff))
}

fn parse_purpose(name: &str) -> Result<PurposeOfUse> {
    let purpose = PurposeOfUse::ALL.into_iter().find(|purpose| purpose.name() == name);
    purpose.ok_or_else(|| NodeError::new(Code::RequestParameter).with("name", "purpose"))
}

fn decode(value: &[u8]) -> Result<StoredKey> {
    serde_json::from_slice(value).map_err(|_| damaged())
}

fn damaged() -> NodeError {
    NodeError::new(Code::NodeStore).with("cause", "an API key is damaged")
}

/// Prefix of every secret. It distinguishes API keys from tokens and lets secret scanners find them.
pub(super) const PREFIX: &str = "mpk_";

const TABLE: &str = "api-key";
