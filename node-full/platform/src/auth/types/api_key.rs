//! API keys: named credentials for client applications, valid until they are revoked.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The sole entry of `staff` for a key that has its own quota for public checks, and no other right.
pub const PUBLIC_ROLE: &str = "public";

/// A request for a new API key.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewApiKey {
    /// The client application's name. The audit log shows it as `key:NAME`.
    pub name: String,
    /// The key's staff roles, such as `machine`. The roles `admin` and `patient` are not allowed.
    pub staff: Vec<String>,
    /// The purpose of use for the key's requests, such as `TREAT`. Required for dispensing and patient records.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub purpose: Option<String>,
}

/// An API key, without its secret.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
pub struct ApiKey {
    /// The client application's name.
    pub name: String,
    /// The key's staff roles.
    pub staff: Vec<String>,
    /// The purpose of use for the key's requests.
    pub purpose: Option<String>,
    /// The time and author of the key's creation.
    pub created: ApiKeyChange,
    /// The time and author of the key's revocation; null while it is valid.
    pub revoked: Option<ApiKeyChange>,
}

/// The creation or revocation of an API key.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
pub struct ApiKeyChange {
    /// The administrator's name.
    pub by: String,
    /// The time, in ms since 1970.
    pub time_ms: u64,
}

/// A new API key with its secret.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct CreatedApiKey {
    /// The key.
    #[serde(flatten)]
    pub key: ApiKey,
    /// The value for `Authorization: Bearer`. The node stores only its hash and cannot show it again.
    pub secret: String,
}

/// The API keys of the caller's member.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct ApiKeyList {
    /// Valid and revoked keys, sorted by name and then by creation time.
    pub keys: Vec<ApiKey>,
}
