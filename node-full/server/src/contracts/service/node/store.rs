//! The rows of node contracts.
//!
//! A contract and those that replace it form a series, which has the number of its first contract. State, proposals
//! and used keys belong to the series. Every key starts with the member's ID.
//!
//! | table | rest of the key | value |
//! |---|---|---|
//! | `node-contract` | number u32 | [`NodeContract`] as JSON |
//! | `node-contract-value` | series u32 ‖ key | the encoded value |
//! | `node-contract-notices` | series u32 | the digests of the last run's notices, as JSON |
//! | `node-contract-action` | request ID | empty; present once the action has been proposed or sent |
//! | `node-contract-proposal` | number u64 | an open [`Proposal`] as JSON |
//! | `node-contract-decision` | request ID | the [`ActivityEntry`] of a person's decision, for a retry |
//! | `node-contract-counter` | | the number of the last proposal |

use super::action::PreparedAction;
use crate::{
    api::problem::Problem,
    contracts::{
        service::ContractKey,
        types::{ActivityEntry, BilingualText},
    },
    inventory::service::member_key,
};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
    rows::{KeyValuePair, RowChange, RowStore},
};
use medproof_contracts::sdk::Value;
use medproof_core::{
    hash::{Digest, sha256},
    identity::{Day, MemberId},
};
use medproof_rules::Rule;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::json;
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
    pub(super) fn load(rows: &dyn RowStore, member: MemberId, number: u32) -> std::result::Result<Self, Problem> {
        let row = rows.get(CONTRACTS, &member_key(member, &number.to_be_bytes()))?;
        Ok(decode(&row.ok_or_else(|| Problem::new(Rule::ContractAbsent))?)?)
    }

    /// Lists the contracts of one member or of all, including those that are off.
    pub(super) fn all(rows: &dyn RowStore, member: Option<MemberId>) -> Result<Vec<Self>> {
        decode_under(rows, CONTRACTS, &member.map(|member| member_key(member, &[])).unwrap_or_default())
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

    pub(super) fn row(&self) -> RowChange {
        json_row(CONTRACTS, member_key(self.member(), &self.number.to_be_bytes()), self)
    }

    pub(super) fn value(&self, rows: &dyn RowStore, key: &str) -> Result<Option<Vec<u8>>> {
        rows.get(VALUES, &self.series_key(key))
    }

    /// Lists up to `limit` stored values with their keys.
    pub(super) fn values(&self, rows: &dyn RowStore, limit: usize) -> Result<Vec<KeyValuePair>> {
        let prefix = self.series_key("");
        let found = rows.under(VALUES, &prefix, &prefix, limit)?;
        Ok(found.into_iter().map(|(mut key, value)| (key.split_off(prefix.len()), value)).collect())
    }

    pub(super) fn value_row(&self, key: &str, value: Vec<u8>) -> RowChange {
        RowChange { table: VALUES, key: self.series_key(key), value: Some(value) }
    }

    pub(super) fn notices(&self, rows: &dyn RowStore) -> Result<BTreeSet<u64>> {
        rows.get(NOTICES, &self.series_key(""))?.map_or(Ok(BTreeSet::new()), |row| decode(&row))
    }

    pub(super) fn notices_row(&self, digests: &BTreeSet<u64>) -> RowChange {
        json_row(NOTICES, self.series_key(""), digests)
    }

    /// Returns the idempotency value of the action with this key.
    pub(super) fn request_id(&self, key: &str) -> Digest {
        sha256(&[b"medproof contract action", &self.secret[..], key.as_bytes()].concat())
    }

    /// Lists the contract's open proposals, oldest first.
    pub(super) fn proposals(&self, rows: &dyn RowStore) -> Result<Vec<Proposal>> {
        Ok(Proposal::all(rows, self.member())?.into_iter().filter(|it| it.contract == self.number).collect())
    }

    fn series_key(&self, rest: &str) -> Vec<u8> {
        member_key(self.member(), &[&self.series.to_be_bytes()[..], rest.as_bytes()].concat())
    }
}

impl Proposal {
    /// Loads an open proposal.
    pub(super) fn load(rows: &dyn RowStore, member: MemberId, number: u64) -> std::result::Result<Self, Problem> {
        match rows.get(PROPOSALS, &member_key(member, &number.to_be_bytes()))? {
            Some(row) => Ok(decode(&row)?),
            None if (1..=last_proposal(rows, member)?).contains(&number) => {
                Err(Problem::new(Code::NodeContractProposalDecided))
            }
            None => Err(Problem::new(Code::NodeContractProposalAbsent)),
        }
    }

    pub(super) fn all(rows: &dyn RowStore, member: MemberId) -> Result<Vec<Self>> {
        decode_under(rows, PROPOSALS, &member_key(member, &[]))
    }

    /// Returns true if the action may already be on the ledger, so that it can only be completed.
    pub(super) const fn is_in_flight(&self) -> bool {
        matches!(self.stage, Stage::Sending | Stage::Accepted)
    }

    pub(super) fn row(&self, member: MemberId) -> RowChange {
        json_row(PROPOSALS, member_key(member, &self.number.to_be_bytes()), self)
    }

    pub(super) fn removal(&self, member: MemberId) -> RowChange {
        RowChange { table: PROPOSALS, key: member_key(member, &self.number.to_be_bytes()), value: None }
    }

    /// Returns the row that marks the action's key as used, or frees it.
    pub(super) fn key_row(&self, member: MemberId, is_used: bool) -> RowChange {
        RowChange { table: ACTIONS, key: member_key(member, &self.request), value: is_used.then(Vec::new) }
    }
}

/// Returns true if one of the member's contracts has proposed or sent an action with this request ID.
pub(super) fn is_used(rows: &dyn RowStore, member: MemberId, request: &Digest) -> Result<bool> {
    Ok(rows.get(ACTIONS, &member_key(member, &request.0))?.is_some())
}

/// Returns the result of the request with this ID, if it has decided a proposal.
pub(super) fn decision(rows: &dyn RowStore, member: MemberId, request: &Digest) -> Result<Option<ActivityEntry>> {
    rows.get(DECISIONS, &member_key(member, &request.0))?.map(|row| decode(&row)).transpose()
}

/// Returns the row that stores a decision, unless its request has no idempotency key.
pub(super) fn decision_row(member: MemberId, request: Digest, entry: &ActivityEntry) -> Option<RowChange> {
    (request != Digest::ZERO).then(|| json_row(DECISIONS, member_key(member, &request.0), entry))
}

pub(super) fn last_proposal(rows: &dyn RowStore, member: MemberId) -> Result<u64> {
    rows.get(COUNTER, &member_key(member, &[]))?.map_or(Ok(0), |row| decode(&row))
}

pub(super) fn last_proposal_row(member: MemberId, number: u64) -> RowChange {
    json_row(COUNTER, member_key(member, &[]), &number)
}

fn json_row(table: &'static str, key: Vec<u8>, value: &impl Serialize) -> RowChange {
    RowChange { table, key, value: Some(json!(value).to_string().into()) }
}

fn decode_under<T: DeserializeOwned>(rows: &dyn RowStore, table: &'static str, prefix: &[u8]) -> Result<Vec<T>> {
    rows.under(table, prefix, prefix, usize::MAX)?.iter().map(|(_, row)| decode(row)).collect()
}

fn decode<T: DeserializeOwned>(row: &[u8]) -> Result<T> {
    serde_json::from_slice(row).map_err(|cause| NodeError::new(Code::NodeStore).caused_by(cause))
}

const CONTRACTS: &str = "node-contract";
const VALUES: &str = "node-contract-value";
const NOTICES: &str = "node-contract-notices";
const ACTIONS: &str = "node-contract-action";
const PROPOSALS: &str = "node-contract-proposal";
const DECISIONS: &str = "node-contract-decision";
const COUNTER: &str = "node-contract-counter";
