//! People who log in with a name and a password, or with a badge.

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, de::Error};
use std::collections::BTreeMap;

/// Whether people can log in at the house's own login service.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct LoginWays {
    /// Whether they can.
    pub openid: bool,
}

/// Somebody who wants to log in at the house's own login service.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OpenIdBegin {
    /// The page to which the service sends them back. The service must know its address.
    pub back: String,
}

/// Where they go.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct OpenIdBegun {
    /// The service's address for this login.
    pub address: String,
    /// The service sends this back. The page compares it: another login's code is not taken.
    pub state: String,
}

/// What somebody shows to be let in.
#[derive(Clone, Serialize, JsonSchema)]
#[serde(untagged, deny_unknown_fields)]
pub enum Login {
    /// A name and a password.
    Password {
        /// The account's name.
        name: String,
        /// Its password.
        password: String,
    },
    /// A badge that was scanned.
    Badge {
        /// The code on it.
        badge: String,
    },
    /// What the house's login service sent back.
    OpenId {
        /// The code.
        code: String,
        /// The word that belongs to it.
        state: String,
    },
}

/// Written by hand, so that an error names the field that is missing or unknown.
impl<'de> Deserialize<'de> for Login {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let mut fields = BTreeMap::<String, String>::deserialize(deserializer)?;
        let forms: [&'static [&str]; 3] = [&["name", "password"], &["badge"], &["code", "state"]];
        let form = forms.into_iter().find(|form| form.iter().any(|name| fields.contains_key(*name)));
        let form = form.unwrap_or(&["name", "password"]);
        if let Some(unknown) = fields.keys().find(|name| !form.contains(&name.as_str())) {
            return Err(D::Error::unknown_field(unknown, form));
        }
        let mut take = |name| fields.remove(name).ok_or_else(|| D::Error::missing_field(name));
        Ok(match form {
            ["badge"] => Self::Badge { badge: take("badge")? },
            ["code", ..] => Self::OpenId { code: take("code")?, state: take("state")? },
            _ => Self::Password { name: take("name")?, password: take("password")? },
        })
    }
}

/// A session of somebody who was let in.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct Session {
    /// The token for all other calls.
    pub token: String,
    /// Until when it counts, in ms since 1970.
    pub until_ms: u64,
    /// With this the session is renewed before that, for as long as somebody works.
    pub renewal: String,
    /// The account's name.
    pub name: String,
    /// Whether the password is the one that the administrator was given: its owner should choose another.
    pub is_initial: bool,
}

/// A session that is to last longer, or to end.
#[derive(Clone, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Renewal {
    /// What renews it.
    pub renewal: String,
    /// Whether it ends now.
    #[serde(default)]
    pub end: bool,
}

/// Another password, chosen by whoever knows the old one.
#[derive(Clone, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewPassword {
    /// The account's name.
    pub name: String,
    /// The old password.
    pub password: String,
    /// The new one: at least ten characters.
    pub new: String,
}

/// The accounts of the caller's member.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct Accounts {
    /// By name.
    pub accounts: Vec<Account>,
}

/// Somebody who may log in.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
pub struct Account {
    /// The name.
    pub name: String,
    /// The names of its owner's roles.
    pub staff: Vec<String>,
    /// Whether nobody is let in by it.
    pub is_closed: bool,
    /// Whether it has a badge.
    pub has_badge: bool,
}

/// Somebody who is to be let in.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewAccount {
    /// The name for the audit log.
    pub name: String,
    /// The names of their roles, such as `nurse`.
    pub staff: Vec<String>,
}

/// What changes about an account. What is left out stays.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct AccountUpdate {
    /// What its owner is.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub staff: Option<Vec<String>>,
    /// Whether nobody is let in by it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub closed: Option<bool>,
    /// Whether it gets another password, which the answer has.
    pub new_password: bool,
    /// Whether it gets a badge in place of any older one, whose code the answer has.
    pub new_badge: bool,
}

/// An account as it stands after a change, with what was made for its owner. It is told this once.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct MadeAccount {
    /// The account.
    #[serde(flatten)]
    pub account: Account,
    /// The first password.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub password: Option<String>,
    /// The code of the badge.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub badge: Option<String>,
}
