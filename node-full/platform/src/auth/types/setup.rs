//! First-run set-up.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The state of the first-run set-up.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct SetupStatus {
    /// Whether the node waits for its first administrator.
    pub is_open: bool,
}

/// A request to create the node's first administrator.
#[derive(Clone, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetupRequest {
    /// The one-time code from the set-up link.
    pub(crate) code: String,
    /// The administrator's name.
    pub name: String,
    /// The password, at least ten characters long.
    pub(crate) password: String,
    /// Staff roles in addition to `admin`.
    #[serde(default)]
    pub(crate) staff: Vec<String>,
}
