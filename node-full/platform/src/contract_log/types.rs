//! The entries of contracts' activity.

use crate::api::problem::Problem;
use medproof_contracts::manifest::BilingualText;
use medproof_core::leaf::ContractId;
use medproof_rules::Rule;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;

/// One thing that a contract did, and why.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[schemars(rename = "ContractActivityEntry")]
pub struct ActivityEntry {
    /// The time, in Unix ms.
    pub time_ms: u64,
    /// The kind of entry.
    pub kind: ActivityKind,
    /// The member for which the contract ran.
    pub member: u32,
    /// The contract's sentence, or the cause of its failure.
    pub text: BilingualText,
    /// A person's reason for overriding the contract or declining its proposal.
    pub reason: Option<String>,
    /// The log index of the event, if it is on the ledger.
    pub event_index: Option<u64>,
    /// The number of the order that the contract placed.
    pub order: Option<String>,
}

/// The kinds of a contract's activity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "ContractActivityKind")]
pub enum ActivityKind {
    /// It refused an event.
    Refused,
    /// It trapped or exceeded a limit, or its action was rejected.
    Failed,
    /// A person overrode its refusal or failure.
    Overridden,
    /// It quarantined packs.
    Quarantined,
    /// It made a note.
    Note,
    /// It raised an alert.
    Alert,
    /// It proposed an action.
    Proposed,
    /// Its action was sent, by itself or after a person accepted it.
    Sent,
    /// A person declined its proposal.
    Declined,
}

impl ActivityEntry {
    /// Creates an entry without a reason, event or order.
    pub const fn new(time_ms: u64, kind: ActivityKind, member: u32, text: BilingualText) -> Self {
        Self { time_ms, kind, member, text, reason: None, event_index: None, order: None }
    }
}

/// The ID of a contract.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ContractKey {
    /// A contract on the ledger, written `3`.
    Ledger(ContractId),
    /// One of a member's node contracts, written `n3`.
    Node(u32),
}

impl ContractKey {
    /// Parses an ID such as `3` or `n3`.
    pub fn parse(text: &str) -> Result<Self, Problem> {
        let key = match text.strip_prefix('n') {
            Some(number) => number.parse().map(Self::Node),
            None => text.parse().map(ContractId).map(Self::Ledger),
        };
        key.map_err(|_| Problem::new(Rule::ContractAbsent))
    }

    /// Returns the number of a ledger contract.
    pub fn on_ledger(self) -> Result<ContractId, Problem> {
        if let Self::Ledger(contract) = self { Ok(contract) } else { Err(Problem::new(Rule::ContractAbsent)) }
    }
}

impl fmt::Display for ContractKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Ledger(contract) => write!(formatter, "{}", contract.0),
            Self::Node(number) => write!(formatter, "n{number}"),
        }
    }
}
