//! The audit log, as people read it.

use crate::audit::summary::ChangeSummary;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A page of the audit log, newest first.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct AuditPage {
    /// The entries. A page can be short or empty although more follow.
    pub(crate) entries: Vec<AuditRow>,
    /// The `before` value of the next page; null on the last page.
    pub(crate) next: Option<u64>,
}

/// An entry of the audit log.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub(crate) struct AuditRow {
    /// Its number in the log and in exports.
    pub(crate) number: u64,
    /// The time, in Unix ms.
    pub(crate) time_ms: u64,
    /// The name of the person or program; empty if the caller is unknown.
    pub(crate) person: String,
    /// The person's member.
    pub(crate) member: Option<u32>,
    /// The method and route, such as `POST /v1/dispensings`, or an access such as `read report`.
    pub(crate) action: String,
    /// The outcome.
    pub(crate) outcome: Outcome,
    /// The error code, unless the action succeeded.
    pub(crate) code: Option<String>,
    /// The error's title, in the caller's language.
    pub(crate) reason: Option<String>,
    /// Number of identical attempts that this entry stands for.
    pub(crate) count: u32,
    /// The request id, as in the node's log.
    pub(crate) request: String,
    /// The objects of the action.
    #[serde(flatten)]
    pub(crate) details: AuditDetails,
}

/// The outcome of an audited action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(rename = "AuditOutcome")]
pub enum Outcome {
    /// The action succeeded.
    Done,
    /// The action was not permitted, or the rules rejected it.
    Refused,
    /// The node failed to perform the action.
    Failed,
}

/// The objects of an action. They are stored beside the entry, and are not part of its hash or of exports.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
pub struct AuditDetails {
    /// The account, API key, order, stocktake, member or FHIR resource type. Never a patient.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub target: Option<String>,
    /// The change to the account that `target` names.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) account: Option<AccountChange>,
    /// The number of items of a delivery that were not received.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) set_aside: Option<usize>,
    /// The changes to the ledger and the stock journal, one for each kind.
    pub(crate) changes: Vec<ChangeSummary>,
    /// Whether a change was queued, because the validators did not answer.
    pub(crate) was_queued: bool,
    /// The caller's reason for overriding contracts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub contract_override: Option<String>,
    /// Whether a contract quarantined some of the packs.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub was_quarantined: bool,
}

/// The roles, state and credentials that an action gave to an account.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "AuditedAccountChange")]
pub struct AccountChange {
    /// The new staff roles; null if they stayed the same.
    pub(crate) staff: Option<Vec<String>>,
    /// True if the account was closed, and false if it was reopened.
    pub(crate) closed: Option<bool>,
    /// Whether the password was reset.
    pub(crate) new_password: bool,
    /// Whether a badge was issued.
    pub(crate) new_badge: bool,
}
