//! Members, their roles and their keys.

pub mod governance;

pub use medproof_basics::role::Role;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A member to admit.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewMember {
    /// The ID for the new member, which must be unused.
    pub member: u32,
    /// Its roles.
    pub roles: Vec<Role>,
    /// The name in Chinese.
    pub name_zh: String,
    /// The name in English.
    pub name_en: String,
    /// Its Global Location Number.
    #[serde(default)]
    pub gln: String,
    /// The domains of its web shops.
    #[serde(default)]
    pub domains: Vec<String>,
    /// Its first key, hexadecimal.
    pub key: String,
    /// The key's signature over its registration, hexadecimal.
    pub signature: String,
}

/// A change to a member.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(tag = "change", rename_all = "kebab-case", deny_unknown_fields)]
pub enum MemberUpdate {
    /// Replaces all of the member's details.
    Info {
        /// The name in Chinese.
        name_zh: String,
        /// The name in English.
        name_en: String,
        /// Its Global Location Number.
        #[serde(default)]
        gln: String,
        /// The domains of its web shops.
        #[serde(default)]
        domains: Vec<String>,
    },
    /// Replaces the member's roles.
    Roles {
        /// The new roles.
        roles: Vec<Role>,
    },
    /// Suspends the member.
    Suspend {
        /// The reason: 1 the member's own request, 2 licence ended, 3 key incident, 4 order of an authority.
        #[serde(default)]
        reason: u8,
    },
    /// Lifts a suspension.
    Resume {
        /// The reason code.
        #[serde(default)]
        reason: u8,
    },
    /// Excludes the member permanently.
    Exclude {
        /// The reason code.
        #[serde(default)]
        reason: u8,
    },
}

/// A change to a member's keys.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(tag = "change", rename_all = "kebab-case", deny_unknown_fields)]
pub enum KeyUpdate {
    /// The node generates and stores a new key, and revokes its current signing key.
    Rotate,
    /// Registers a key held outside this node.
    Register {
        /// The key, hexadecimal.
        key: String,
        /// The key's signature over its registration, hexadecimal.
        signature: String,
        /// The start of its validity, in ms since 1970.
        #[serde(default)]
        valid_from_ms: u64,
    },
    /// Revokes a key.
    Revoke {
        /// The key's number.
        number: u16,
    },
    /// Marks a key as compromised.
    Compromised {
        /// The key's number.
        number: u16,
        /// The time of the compromise, in ms since 1970.
        since_ms: u64,
    },
}

/// The caller's identity, according to the token.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Me")]
pub struct CallerInfo {
    /// The name of the person or client application.
    pub subject: String,
    /// The member the caller acts for.
    pub member: u32,
    /// The member's roles.
    pub member_roles: Vec<Role>,
    /// The caller's staff roles.
    pub roles: Vec<String>,
    /// The caller's purpose for accessing patient data.
    pub purpose: Option<String>,
    /// Whether this node holds a key to sign events for the member.
    pub signs: bool,
}

/// The member organisations, ordered by ID.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Members")]
pub struct MemberList {
    /// All members.
    pub members: Vec<Member>,
}

/// A member organisation of the network.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct Member {
    /// The member's ID.
    pub member: u32,
    /// The member's status: `admitted`, `suspended` or `excluded`.
    pub state: String,
    /// Its keys.
    pub keys: Vec<MemberKey>,
    /// Its roles.
    pub roles: Vec<Role>,
    /// The name in Chinese.
    pub name_zh: String,
    /// The name in English.
    pub name_en: String,
    /// Its Global Location Number.
    pub gln: String,
    /// The domains of its web shops.
    pub domains: Vec<String>,
}

/// A member's key.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct MemberKey {
    /// The key's number among the member's keys, starting at 1.
    pub number: u16,
    /// The key, hexadecimal.
    pub public: String,
    /// The start of its validity, in ms since 1970.
    pub valid_from_ms: u64,
    /// The revocation time, if revoked.
    pub revoked_at_ms: Option<u64>,
    /// The time from which the key is considered compromised, in ms since 1970.
    pub compromised_since_ms: Option<u64>,
}
