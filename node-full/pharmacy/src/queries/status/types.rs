//! Node health information for operators.

use medproof_basics::{
    error::NodeError,
    messages::{self, Language},
};
use medproof_ledger::health::{HealthProblem, NetworkHealth};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The node's version, newest block, disk usage and last backup.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct NodeHealth {
    /// The node's software version.
    pub version: String,
    /// The height of the newest block.
    pub height: u64,
    /// The time of the newest block, in Unix ms.
    pub time_ms: u64,
    /// Whether the next block is overdue. If so, changes are waiting for the validators.
    pub late: bool,
    /// Number of events waiting for a block.
    pub waiting: usize,
    /// Size of the ledger file, in bytes.
    pub ledger_bytes: u64,
    /// Free space on the ledger's disk, in bytes.
    pub free_bytes: u64,
    /// The time at which the last backup finished, in Unix ms.
    pub backup_ms: Option<u64>,
    /// Full days since the last backup, or since the ledger began if there is none.
    pub days_without_backup: u64,
    /// The health of the chain's nodes.
    pub network: NetworkHealth,
}

/// The node's version, newest block, disk usage, last backup and warnings.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "NodeHealth")]
pub struct NodeHealthResponse {
    /// The node's health.
    #[serde(flatten)]
    pub health: NodeHealth,
    /// Everything that needs an operator's attention, failures first.
    pub warnings: Vec<NodeWarning>,
}

/// The node's warnings.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub struct NodeWarnings {
    /// Everything that needs an operator's attention, failures first.
    pub warnings: Vec<NodeWarning>,
}

/// A problem that needs an operator's attention, in the caller's language.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct NodeWarning {
    /// The check that found it, such as `disk`, `backup` or `network`.
    pub check: String,
    /// Its urgency.
    pub severity: WarningSeverity,
    /// The stable code.
    pub code: String,
    /// The affected member or server; empty for this node's own checks.
    pub name: String,
    /// A headline. Findings about the network have only a description.
    pub title: Option<String>,
    /// A description of the problem.
    pub detail: String,
    /// The suggested next step.
    pub next: String,
}

/// The urgency of a warning.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum WarningSeverity {
    /// The node has failed, or is about to.
    Error,
    /// There is time to act.
    Warning,
}

impl NodeWarning {
    /// The name of the check that reports the network's findings.
    pub const NETWORK: &str = "network";

    /// Renders `cause` as a warning of `check`.
    pub fn new(check: &str, severity: WarningSeverity, cause: &NodeError, language: Language) -> Self {
        let values = cause.values().iter().map(|(name, value)| ((*name).to_owned(), value.clone())).collect();
        let code = cause.code().as_str();
        let message = messages::render(code, &values, language);
        let (title, detail, next) = (Some(message.title), message.detail, message.next);
        Self { check: check.into(), severity, code: code.into(), name: String::new(), title, detail, next }
    }

    /// Joins the headline, the description and the next step.
    pub fn text(&self, separator: &str) -> String {
        let parts = [self.title.as_deref().unwrap_or_default(), &self.detail, &self.next];
        parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(separator)
    }

    /// Returns true if `status` and `doctor` exit with 1 because of this warning.
    pub fn is_failure(&self) -> bool {
        self.severity == WarningSeverity::Error || self.check == Self::NETWORK
    }
}

impl From<HealthProblem> for NodeWarning {
    fn from(HealthProblem { code, name, detail, next }: HealthProblem) -> Self {
        Self { check: Self::NETWORK.into(), severity: WarningSeverity::Warning, code, name, title: None, detail, next }
    }
}

/// A node metric that is sampled at scrape time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_structs, reason = "a gauge has exactly these fields")]
pub struct GaugeSample {
    /// The name, without the `medproof_` prefix.
    pub name: &'static str,
    /// The help text.
    pub about: &'static str,
    /// The current value.
    pub value: u64,
}

/// The readiness response: the node is serving and its newest header is recent.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "Ready")]
pub struct ReadinessResponse {
    /// Always `ready`.
    pub status: String,
    /// The height of the newest block.
    pub height: u64,
    /// The age of the newest block, in ms.
    pub age_ms: u64,
    /// The health of the chain's nodes.
    pub network: NetworkHealth,
}
