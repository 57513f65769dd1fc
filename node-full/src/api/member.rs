//! Members, their roles and their keys.

pub use super::role::Role;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A member to admit.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewMember {
    /// Its number, never used before.
    pub member: u32,
    /// What it may do.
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
    /// That key's signature over its registration, hexadecimal.
    pub signature: String,
}

/// What changes about a member.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(tag = "change", rename_all = "kebab-case", deny_unknown_fields)]
pub enum MemberUpdate {
    /// What it is called; all of it anew.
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
    /// Its roles.
    Roles {
        /// Those that it has from now on.
        roles: Vec<Role>,
    },
    /// It does nothing for now.
    Suspend {
        /// Why: 1 own wish, 2 licence ended, 3 key incident, 4 order of an authority.
        #[serde(default)]
        reason: u8,
    },
    /// It acts again.
    Resume {
        /// Why.
        #[serde(default)]
        reason: u8,
    },
    /// It does nothing any more.
    Exclude {
        /// Why.
        #[serde(default)]
        reason: u8,
    },
}

/// What changes about a member's keys.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(tag = "change", rename_all = "kebab-case", deny_unknown_fields)]
pub enum KeyUpdate {
    /// The node makes the next key, keeps it, and revokes the one that it signs with.
    Rotate,
    /// A key that somebody else keeps.
    Register {
        /// The key, hexadecimal.
        key: String,
        /// That key's signature over its registration, hexadecimal.
        signature: String,
        /// From when it counts, in ms since 1970.
        #[serde(default)]
        valid_from_ms: u64,
    },
    /// It counts no more.
    Revoke {
        /// The key's number.
        number: u16,
    },
    /// Others may have signed with it since then.
    Compromised {
        /// The key's number.
        number: u16,
        /// Since when, in ms since 1970.
        since_ms: u64,
    },
}

/// Who the token says that its bearer is.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct Me {
    /// The person's or program's name.
    pub subject: String,
    /// The member for which it acts.
    pub member: u32,
    /// What the member is.
    pub member_roles: Vec<Role>,
    /// What the bearer may do.
    pub roles: Vec<String>,
    /// Why it may see patients' data.
    pub purpose: Option<String>,
    /// Whether this node signs for the member.
    pub signs: bool,
}

/// The members, by number.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct Members {
    /// All of them.
    pub members: Vec<Member>,
}

/// A member.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct Member {
    /// Its number.
    pub member: u32,
    /// `admitted`, `suspended` or `excluded`.
    pub state: String,
    /// Its keys.
    pub keys: Vec<MemberKey>,
    /// What it is.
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
    /// Its number.
    pub number: u16,
    /// The key, hexadecimal.
    pub public: String,
    /// From when it counts, in ms since 1970.
    pub valid_from_ms: u64,
    /// Until when, if it counts no more.
    pub revoked_at_ms: Option<u64>,
    /// Since when others may have signed with it.
    pub compromised_since_ms: Option<u64>,
}
