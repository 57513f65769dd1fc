//! The login of a demonstration's visitor.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A request for a token without a password.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct DemoLoginRequest {
    /// A staff role of the hospital, or `manufacturer`, `wholesaler` or `regulator`.
    pub(crate) role: String,
}

/// A token for a demonstration.
#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct DemoToken {
    /// The bearer token, valid for one hour.
    pub(crate) token: String,
}
