//! The index of ledger contracts: which exist, who follows them, which keys they have and what they did.
//!
//! | key in the table `contract` | value |
//! |---|---|
//! | 0 ‖ code hash | empty |
//! | 1 ‖ contract u32 | number of runs u64 |
//! | 2 ‖ contract ‖ visibility u8 ‖ key | empty |
//! | 3 ‖ contract ‖ member u32 | empty |
//! | 4 ‖ contract ‖ log index | empty |
//! | 5 ‖ log index ‖ contract | [`StoredRun`] as JSON |
//!
//! A run that only accepted an event is counted, but not stored.

use super::{LedgerIndex, decoded, project::IndexProjection, tables::CONTRACT};
use medproof_basics::{
    code::Code,
    error::{NodeError, Result},
};
use medproof_core::{
    encoding::{Reader, WireFormat},
    hash::Digest,
    identity::MemberId,
    leaf::{ContractId, Leaf, LeafPathBuilder},
    log::LeafIndex,
    state::Path,
};
use medproof_rules::contract::{
    ContractEffect, ContractLeaves, ContractMessage, ContractRun, Notice, NoticeKind, Visibility,
};
use medproof_store::{KeyValue, RowRange};
use serde::{Deserialize, Serialize};
use std::ops::Bound;

/// A contract's part in an event on the ledger.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LoggedRun {
    /// The event's log index.
    pub index: LeafIndex,
    /// The event's sender.
    pub sender: MemberId,
    /// The run.
    pub run: ContractRun,
}

impl LoggedRun {
    /// Returns true if the contract quarantined some of the event's items.
    pub fn has_quarantined(&self) -> bool {
        self.run.notices.iter().any(|notice| notice.kind == NoticeKind::Quarantine)
    }
}

/// A message's key and values.
type StoredMessage = (String, Vec<(String, String)>);

#[derive(Deserialize, Serialize)]
struct StoredRun {
    sender: u32,
    override_reason: Option<String>,
    refusal: Option<StoredMessage>,
    notices: Vec<(u8, StoredMessage)>,
}

impl ContractLeaves for LedgerIndex<'_> {
    type Error = NodeError;

    fn leaf_paths(&self) -> LeafPathBuilder<'_> {
        self.paths()
    }

    fn read_leaf(&mut self, path: &Path) -> Result<Option<Leaf>> {
        self.stored_leaf(path)
    }
}

impl LedgerIndex<'_> {
    /// Lists the hashes of all published code.
    pub fn contract_codes(&self) -> Result<Vec<Digest>> {
        self.contract_keys(&[CODE], |reader| Digest::get(reader).ok())
    }

    /// Lists all ledger contracts in ascending order.
    pub fn contracts(&self) -> Result<Vec<ContractId>> {
        self.contract_keys(&[RUNS], |reader| reader.u32().ok().map(ContractId))
    }

    /// Lists the members that follow a contract.
    pub fn followers(&self, contract: ContractId) -> Result<Vec<MemberId>> {
        self.contract_keys(&key(FOLLOWER, contract, &[]), |reader| reader.u32().ok().map(MemberId))
    }

    /// Returns how often a contract has run on accepted events.
    pub fn run_count(&self, contract: ContractId) -> Result<u64> {
        count(self.view().row(CONTRACT, &key(RUNS, contract, &[]))?)
    }

    /// Lists up to `limit` keys that a contract has written, private ones first.
    pub fn value_keys(&self, contract: ContractId, limit: usize) -> Result<Vec<(Visibility, String)>> {
        let prefix = key(VALUE, contract, &[]);
        parse_keys(&self.view().rows(CONTRACT, &RowRange::prefix(&prefix, limit))?, prefix.len(), |reader| {
            let visibility = if reader.flag().ok()? { Visibility::Public } else { Visibility::Private };
            Some((visibility, String::from_utf8(reader.rest().to_vec()).ok()?))
        })
    }

    /// Returns a contract's newest stored runs, newest first.
    pub fn runs_of(&self, contract: ContractId, limit: usize) -> Result<Vec<LoggedRun>> {
        let prefix = key(RUN_OF_CONTRACT, contract, &[]);
        let rows = self.view().rows(CONTRACT, &RowRange { reverse: true, ..RowRange::prefix(&prefix, limit) })?;
        let mut runs = Vec::new();
        for index in parse_keys(&rows, prefix.len(), |reader| reader.u64().ok().map(LeafIndex))? {
            let key = run_key(index, contract);
            let value = self.view().row(CONTRACT, &key)?.ok_or_else(damaged)?;
            runs.push(logged_run(&(key, value))?);
        }
        Ok(runs)
    }

    /// Returns the stored runs of all contracts from the event at `first` on, oldest first. It returns about `limit`
    /// runs, and never only some of an event's.
    pub fn runs_since(&self, first: LeafIndex, limit: usize) -> Result<Vec<LoggedRun>> {
        let from = Bound::Included(run_key(first, ContractId(0)));
        let rows = self.view().rows(CONTRACT, &RowRange { from, ..RowRange::prefix(&[RUN], limit) })?;
        let mut runs = rows.iter().map(logged_run).collect::<Result<Vec<_>>>()?;
        if let Some(last) = runs.last().map(|run| run.index) {
            runs.retain(|run| run.index != last);
            runs.extend(self.runs_at(last)?);
        }
        Ok(runs)
    }

    /// Returns the stored runs of the event at `index`.
    pub fn runs_at(&self, index: LeafIndex) -> Result<Vec<LoggedRun>> {
        self.view()
            .rows_under(CONTRACT, &[&[RUN][..], &index.0.to_be_bytes()].concat())?
            .iter()
            .map(logged_run)
            .collect()
    }

    fn contract_keys<T>(&self, prefix: &[u8], parse: impl Fn(&mut Reader<'_>) -> Option<T>) -> Result<Vec<T>> {
        parse_keys(&self.view().rows_under(CONTRACT, prefix)?, prefix.len(), parse)
    }
}

impl IndexProjection<'_> {
    pub(super) fn contract(&mut self, index: LeafIndex, sender: MemberId, effect: &ContractEffect) -> Result {
        match effect {
            ContractEffect::Published(code) => self.put(CONTRACT, &[&[CODE][..], &code.0].concat(), Vec::new()),
            ContractEffect::Created(contract) => self.put(CONTRACT, &key(RUNS, *contract, &[]), vec![0; 8]),
            ContractEffect::Followed(contract) => {
                self.put(CONTRACT, &key(FOLLOWER, *contract, &sender.0.to_be_bytes()), Vec::new());
            }
            ContractEffect::Left(contract) => self.delete(CONTRACT, key(FOLLOWER, *contract, &sender.0.to_be_bytes())),
            ContractEffect::Wrote(contract, visibility, name) => {
                self.put(
                    CONTRACT,
                    &key(VALUE, *contract, &[&[*visibility as u8], name.as_bytes()].concat()),
                    Vec::new(),
                );
            }
            ContractEffect::Ran(run) => self.run(index, sender, run)?,
            _ => {}
        }
        Ok(())
    }

    fn run(&mut self, index: LeafIndex, sender: MemberId, run: &ContractRun) -> Result {
        let counter = key(RUNS, run.contract, &[]);
        let runs = count(self.get(CONTRACT, &counter)?)? + 1;
        self.put(CONTRACT, &counter, runs.to_be_bytes().to_vec());
        if run.override_reason.is_none() && run.notices.is_empty() {
            return Ok(());
        }
        let stored = |message: &ContractMessage| (message.key.clone(), message.values.clone());
        let stored = StoredRun {
            sender: sender.0,
            override_reason: run.override_reason.clone(),
            refusal: run.refusal.as_ref().map(stored),
            notices: run.notices.iter().map(|notice| (notice.kind as u8, stored(&notice.message))).collect(),
        };
        let json = serde_json::to_vec(&stored).map_err(|cause| damaged().with_source(cause))?;
        self.put(CONTRACT, &run_key(index, run.contract), json);
        self.put(CONTRACT, &key(RUN_OF_CONTRACT, run.contract, &index.0.to_be_bytes()), Vec::new());
        Ok(())
    }
}

fn logged_run((key, value): &KeyValue) -> Result<LoggedRun> {
    let mut key = Reader::new(key.get(1..).unwrap_or_default());
    let (index, contract) = (LeafIndex(decoded(CONTRACT, key.u64())?), ContractId(decoded(CONTRACT, key.u32())?));
    let stored: StoredRun = serde_json::from_slice(value).map_err(|cause| damaged().with_source(cause))?;
    let message = |(key, values)| ContractMessage { key, values };
    let notice = |(number, stored)| {
        let kinds = [NoticeKind::Note, NoticeKind::Alert, NoticeKind::RegulatorAlert, NoticeKind::Quarantine];
        let kind = kinds.into_iter().find(|kind| *kind as u8 == number).ok_or_else(damaged)?;
        Ok(Notice { kind, message: message(stored) })
    };
    let notices = stored.notices.into_iter().map(notice).collect::<Result<_>>()?;
    let (override_reason, refusal) = (stored.override_reason, stored.refusal.map(message));
    Ok(LoggedRun {
        index,
        sender: MemberId(stored.sender),
        run: ContractRun { contract, override_reason, refusal, notices },
    })
}

fn parse_keys<T>(rows: &[KeyValue], skip: usize, parse: impl Fn(&mut Reader<'_>) -> Option<T>) -> Result<Vec<T>> {
    rows.iter()
        .map(|(key, _)| parse(&mut Reader::new(key.get(skip..).unwrap_or_default())).ok_or_else(damaged))
        .collect()
}

fn count(value: Option<Vec<u8>>) -> Result<u64> {
    value.map_or(Ok(0), |bytes| decoded(CONTRACT, Reader::new(&bytes).u64()))
}

fn key(prefix: u8, contract: ContractId, rest: &[u8]) -> Vec<u8> {
    [&[prefix][..], &contract.0.to_be_bytes(), rest].concat()
}

fn run_key(index: LeafIndex, contract: ContractId) -> Vec<u8> {
    [&[RUN][..], &index.0.to_be_bytes(), &contract.0.to_be_bytes()].concat()
}

fn damaged() -> NodeError {
    NodeError::new(Code::NodeIndex).with("table", CONTRACT)
}

const CODE: u8 = 0;
const RUNS: u8 = 1;
const VALUE: u8 = 2;
const FOLLOWER: u8 = 3;
const RUN_OF_CONTRACT: u8 = 4;
const RUN: u8 = 5;
