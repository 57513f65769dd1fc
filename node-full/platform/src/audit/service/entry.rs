//! Audit log entries.

use serde::{Deserialize, Serialize};

/// An action that was performed or attempted.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
#[expect(clippy::exhaustive_structs, reason = "an entry has these fields")]
pub struct AuditEntry {
    /// The time, in Unix ms.
    pub time_ms: u64,
    /// The caller as `subject@member`, or empty if unauthenticated.
    pub actor: String,
    /// The HTTP method and path, or a command.
    pub action: String,
    /// The outcome.
    pub decision: AuditOutcome,
    /// The error code if refused, otherwise empty.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub code: String,
    /// The number of identical actions that this entry represents.
    pub count: u32,
    /// The request ID, as it appears in logs and responses.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub request: String,
}

/// The outcome of an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum AuditOutcome {
    /// The action succeeded.
    Done,
    /// The action was not permitted, or the rules rejected it.
    Refused,
    /// The node failed to perform the action.
    Failed,
}
