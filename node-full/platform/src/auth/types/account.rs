//! User accounts and login by password or badge.

use crate::audit::types::AccountChange;
use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, de::Error};
use std::collections::BTreeMap;

/// The optional login methods that the node offers.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "LoginWays")]
pub struct LoginMethods {
    /// Whether login through the member's OpenID provider is available.
    pub openid: bool,
}

/// A request to start a login with the member's OpenID provider.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "OpenIdBegin")]
pub struct OpenIdLoginRequest {
    /// The page that the provider redirects to afterwards. Its URL must be registered with the provider.
    pub back: String,
}

/// The redirect that starts an OpenID login.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "OpenIdBegun")]
pub struct OpenIdRedirect {
    /// The provider's authorization URL for this login.
    pub address: String,
    /// A value that the provider sends back with the authorization code. The page checks that it matches, to reject an
    /// authorization code from another login.
    pub state: String,
}

/// Login credentials.
#[derive(Clone, Serialize, JsonSchema)]
#[serde(untagged, deny_unknown_fields)]
#[schemars(rename = "Login")]
pub enum LoginCredentials {
    /// A name and a password.
    Password {
        /// The account's name.
        name: String,
        /// The account's password.
        password: String,
    },
    /// A scanned badge.
    Badge {
        /// The badge's code.
        badge: String,
    },
    /// The response from the member's OpenID provider.
    OpenId {
        /// The authorization code.
        code: String,
        /// The `state` value of this login.
        state: String,
    },
}

/// Deserializes a login. This is not derived, so that an error can name the field that is missing or unknown.
impl<'de> Deserialize<'de> for LoginCredentials {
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

/// The session of a logged-in user.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct Session {
    /// The token for all other requests.
    pub token: String,
    /// The token's expiry time, in Unix ms.
    pub until_ms: u64,
    /// The token for renewing the session before it expires, while the user is active.
    pub renewal: String,
    /// The account's name.
    pub name: String,
    /// Whether the account still has its generated initial password, which the administrator has seen. The user should
    /// change it.
    pub is_initial: bool,
}

/// A request to renew or end a session.
#[derive(Clone, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Renewal")]
pub struct SessionRenewalRequest {
    /// The session's renewal token.
    pub renewal: String,
    /// Whether to end the session instead of renewing it.
    #[serde(default)]
    pub end: bool,
}

/// A request to change a password, which requires the current one.
#[derive(Clone, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewPassword {
    /// The account's name.
    pub name: String,
    /// The current password.
    pub password: String,
    /// The new password, at least ten characters long.
    pub new: String,
}

/// The accounts of the caller's member.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Accounts")]
pub struct AccountList {
    /// The accounts, sorted by name.
    pub accounts: Vec<Account>,
}

/// A user account.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
pub struct Account {
    /// The name.
    pub name: String,
    /// The names of the user's staff roles.
    pub staff: Vec<String>,
    /// Whether the account is closed and cannot log in.
    pub is_closed: bool,
    /// Whether it has a badge.
    pub has_badge: bool,
}

/// A request to create an account.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NewAccount {
    /// The user's name, as shown in the audit log.
    pub name: String,
    /// The names of the user's staff roles, such as `nurse`.
    pub staff: Vec<String>,
}

/// Changes to an account. Omitted fields are left unchanged.
#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct AccountUpdate {
    /// The user's staff roles.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub staff: Option<Vec<String>>,
    /// Whether the account is closed and cannot log in.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub closed: Option<bool>,
    /// Whether to generate a new password, which is returned in the response.
    pub new_password: bool,
    /// Whether to issue a new badge that replaces any existing one. Its code is returned in the response.
    pub new_badge: bool,
}

/// A created or updated account with any newly generated credentials, which are shown only once.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "MadeAccount")]
pub struct AccountWithCredentials {
    /// The account.
    #[serde(flatten)]
    pub account: Account,
    /// The initial password.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub password: Option<String>,
    /// The code of the badge.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub badge: Option<String>,
}

impl From<AccountUpdate> for AccountChange {
    fn from(AccountUpdate { staff, closed, new_password, new_badge }: AccountUpdate) -> Self {
        Self { staff, closed, new_password, new_badge }
    }
}
