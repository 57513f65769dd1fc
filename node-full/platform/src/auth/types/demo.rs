//! The login of a demonstration's visitor.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A request for a token without a password.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DemoLoginRequest {
    /// A staff role of the hospital, or `manufacturer`, `wholesaler` or `regulator`.
    pub role: String,
}

/// A token for a demonstration.
#[derive(Debug, Serialize, JsonSchema)]
pub struct DemoToken {
    /// The bearer token, valid for one hour.
    pub token: String,
}
