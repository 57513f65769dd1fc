//! The rows of node contracts.
//!
//! A contract and those that replace it form a series, which has the number of its first contract. State, proposals
//! and used keys belong to the series. Every key starts with the member's ID.

use super::action::PreparedAction;
use crate::automation::contracts::{
    service::ContractKey,
    types::{ActivityEntry, BilingualText},
};
use medproof_basics::{
    code::Code,
    db::{Json, Readable, Table, Transaction},
    error::Result,
};
use medproof_contracts::sdk::Value;
use medproof_core::{
    hash::{Digest, sha256},
    identity::{Day, MemberId},
};
use medproof_platform::api::problem::Problem;
use medproof_rules::Rule;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A node contract of one member.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub(super) struct NodeContract {
    pub(super) member: u32,
    pub(super) number: u32,
    pub(super) series: u32,
    /// The series' secret. Request IDs are on the ledger, and without it they would reveal the actions' keys.
    pub(super) secret: [u8; 32],
    pub(super) predecessor: Option<u32>,
    /// The ID of the request that created it.
    pub(super) request: [u8; 32],
    pub(super) code: [u8; 32],
    /// The encoded parameters.
    pub(super) parameters: Vec<u8>,
    pub(super) is_automatic: bool,
    pub(super) daily_limit: u32,
    pub(super) is_on: bool,
    pub(super) ledger_part: Option<u32>,
    pub(super) runs: u64,
    /// The last day on which the series sent actions by itself, and their number.
    pub(super) sent: (u32, u32),
}

/// An action that has not been sent, declined or withdrawn yet.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub(super) struct Proposal {
    pub(super) number: u64,
    /// The contract's number.
    pub(super) contract: u32,
    pub(super) request: [u8; 32],
    pub(super) time_ms: u64,
    pub(super) text: BilingualText,
    pub(super) action: PreparedAction,
    pub(super) stage: Stage,
    /// The ID of the request that accepted it.
    pub(super) accepted_by: Option<[u8; 32]>,
    /// The earlier contents of the values that the proposing run wrote.
    pub(super) values_before: ValueOverlay,
}

/// Values that hide the stored ones. `None` hides a value without replacing it.
pub(super) type ValueOverlay = BTreeMap<String, Option<Vec<u8>>>;

/// The progress of a proposal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Stage {
    /// It waits for a person.
    Waiting,
    /// The node will send it, unless the daily limit is reached first.
    Queued,
    /// The node has begun to send it by itself, so it may be on the ledger.
    Sending,
    /// A person has accepted it, so it may be on the ledger.
    Accepted,
}

impl NodeContract {
    pub(super) fn load(rows: &impl Readable, member: MemberId, number: u32) -> std::result::Result<Self, Problem> {
        CONTRACTS.get(rows, &(member, number))?.ok_or_else(|| Problem::new(Rule::ContractAbsent))
    }

    /// Lists the contracts of one member or of all, including those that are off.
    pub(super) fn all(rows: &impl Readable, member: Option<MemberId>) -> Result<Vec<Self>> {
        member.map_or_else(|| CONTRACTS.all(rows), |member| CONTRACTS.under(rows, &member)).values().collect()
    }

    pub(super) const fn member(&self) -> MemberId {
        MemberId(self.member)
    }

    pub(super) const fn key(&self) -> ContractKey {
        ContractKey::Node(self.number)
    }

    pub(super) fn parameters(&self) -> Value {
        Value::from_bytes(&self.parameters).unwrap_or_default()
    }

    pub(super) const fn sent_on(&self, day: Day) -> u32 {
        if self.sent.0 == day.0 { self.sent.1 } else { 0 }
    }

    pub(super) fn save(&self, tx: &Transaction<'_>) -> Result {
        CONTRACTS.insert(tx, &(self.member(), self.number), self)
    }

    pub(super) fn value(&self, rows: &impl Readable, key: &str) -> Result<Option<Vec<u8>>> {
        VALUES.get(rows, &(self.member(), self.series, key.to_owned()))
    }

    /// Lists up to `limit` stored values with their keys.
    pub(super) fn values(&self, rows: &impl Readable, limit: usize) -> Result<Vec<(String, Vec<u8>)>> {
        let values = VALUES.under(rows, &(self.member(), self.series)).limit(limit);
        values.map(|row| row.map(|((_, _, key), value)| (key, value))).collect()
    }

    pub(super) fn save_value(&self, tx: &Transaction<'_>, key: &str, value: &[u8]) -> Result {
        VALUES.insert(tx, &(self.member(), self.series, key.to_owned()), &value.to_vec())
    }

    pub(super) fn notices(&self, rows: &impl Readable) -> Result<BTreeSet<u64>> {
        Ok(NOTICES.get(rows, &(self.member(), self.series))?.unwrap_or_default())
    }

    pub(super) fn save_notices(&self, tx: &Transaction<'_>, digests: &BTreeSet<u64>) -> Result {
        NOTICES.insert(tx, &(self.member(), self.series), digests)
    }

    /// Returns the idempotency value of the action with this key.
    pub(super) fn request_id(&self, key: &str) -> Digest {
        sha256(&[b"medproof contract action", &self.secret[..], key.as_bytes()].concat())
    }

    /// Lists the contract's open proposals, oldest first.
    pub(super) fn proposals(&self, rows: &impl Readable) -> Result<Vec<Proposal>> {
        Ok(Proposal::all(rows, self.member())?.into_iter().filter(|it| it.contract == self.number).collect())
    }
}

impl Proposal {
    /// Loads an open proposal.
    pub(super) fn load(rows: &impl Readable, member: MemberId, number: u64) -> std::result::Result<Self, Problem> {
        match PROPOSALS.get(rows, &(member, number))? {
            Some(proposal) => Ok(proposal),
            None if (1..=last_proposal(rows, member)?).contains(&number) => {
                Err(Problem::new(Code::NodeContractProposalDecided))
            }
            None => Err(Problem::new(Code::NodeContractProposalAbsent)),
        }
    }

    pub(super) fn all(rows: &impl Readable, member: MemberId) -> Result<Vec<Self>> {
        PROPOSALS.under(rows, &member).values().collect()
    }

    /// Returns true if the action may already be on the ledger, so that it can only be completed.
    pub(super) const fn is_in_flight(&self) -> bool {
        matches!(self.stage, Stage::Sending | Stage::Accepted)
    }

    pub(super) fn save(&self, tx: &Transaction<'_>, member: MemberId) -> Result {
        PROPOSALS.insert(tx, &(member, self.number), self)
    }

    pub(super) fn remove(&self, tx: &Transaction<'_>, member: MemberId) -> Result {
        PROPOSALS.remove(tx, &(member, self.number))
    }

    /// Marks the action's key as used, or frees it.
    pub(super) fn set_key_used(&self, tx: &Transaction<'_>, member: MemberId, is_used: bool) -> Result {
        USED_KEYS.set(tx, &(member, self.request), is_used.then_some(&()))
    }
}

/// Returns true if one of the member's contracts has proposed or sent an action with this request ID.
pub(super) fn is_used(rows: &impl Readable, member: MemberId, request: &Digest) -> Result<bool> {
    USED_KEYS.contains(rows, &(member, request.0))
}

/// Returns the result of the request with this ID, if it has decided a proposal.
pub(super) fn decision(rows: &impl Readable, member: MemberId, request: &Digest) -> Result<Option<ActivityEntry>> {
    DECISIONS.get(rows, &(member, *request))
}

/// Stores a decision, unless its request has no idempotency key.
pub(super) fn save_decision(tx: &Transaction<'_>, member: MemberId, request: Digest, entry: &ActivityEntry) -> Result {
    if request == Digest::ZERO { Ok(()) } else { DECISIONS.insert(tx, &(member, request), entry) }
}

pub(super) fn last_proposal(rows: &impl Readable, member: MemberId) -> Result<u64> {
    Ok(LAST_PROPOSAL.get(rows, &member)?.unwrap_or(0))
}

pub(super) fn save_last_proposal(tx: &Transaction<'_>, member: MemberId, number: u64) -> Result {
    LAST_PROPOSAL.insert(tx, &member, &number)
}

const CONTRACTS: Table<(MemberId, u32), Json<NodeContract>> = Table::new("node-contract");

/// Encoded values by series and key.
const VALUES: Table<(MemberId, u32, String), Vec<u8>> = Table::new("node-contract-value");

/// The digests of each series' last notices.
const NOTICES: Table<(MemberId, u32), Json<BTreeSet<u64>>> = Table::new("node-contract-notices");

/// The request IDs of the actions that have been proposed or sent.
const USED_KEYS: Table<(MemberId, [u8; 32]), ()> = Table::new("node-contract-action");

/// The open proposals.
const PROPOSALS: Table<(MemberId, u64), Json<Proposal>> = Table::new("node-contract-proposal");

/// People's decisions by request ID, for retries.
const DECISIONS: Table<(MemberId, Digest), Json<ActivityEntry>> = Table::new("node-contract-decision");
const LAST_PROPOSAL: Table<MemberId, Json<u64>> = Table::new("node-contract-counter");
