//! One run of a node contract: rechecks its open proposals, runs it, and stores the result in one transaction.
//!
//! A recheck repeats the run that made a proposal, with that run's day and values but with today's stock, orders and
//! ledger. The proposal stands if the contract still asks for it.

use super::{
    action::PreparedAction,
    report,
    snapshot::MemberData,
    store::{self, NodeContract, Proposal, Stage, ValueOverlay},
};
use crate::automation::contracts::{
    service::{activity, code},
    types::{ActivityKind, BilingualText},
};
use medproof_basics::{db::Transaction, error::NodeError, phrases::phrase};
use medproof_contracts::{EntryPoint, Limits, Program, RunOutput, Scope};
use medproof_core::{
    hash::{Digest, sha256},
    header::UnixMillis,
    identity::Day,
    leaf::ContractId,
};
use medproof_ledger::{contracts, index::LedgerIndex, node::Node};
use medproof_platform::{api::problem::Problem, contract_log, contract_log::types::ActivityEntry};
use medproof_rules::{
    ReadError,
    contract::{ContractLeaves, ContractMessage, RunError},
};
use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    sync::Arc,
};

/// A contract with the data of one run. The caller holds the member's lock.
pub(super) struct Runner<'a> {
    node: &'a Node,
    contract: &'a NodeContract,
    program: Arc<Program>,
    data: MemberData,
    /// The open proposals of all the member's contracts.
    open: Vec<Proposal>,
}

/// A note, alert or failure. Contracts repeat these on every run.
type Notice = (ActivityKind, BilingualText);

/// The output of a run, or the cause of its failure.
type Outcome = Result<RunOutput, String>;

impl<'a> Runner<'a> {
    pub(super) fn new(node: &'a Node, contract: &'a NodeContract) -> Result<Self, Problem> {
        let program = code::program(node, contract.member(), &Digest(contract.code))?;
        let data = MemberData::read(node, contract.member(), program.manifest()?, None)?;
        Ok(Self { node, contract, program, data, open: Proposal::all(&node.view(), contract.member())? })
    }

    /// Runs the contract. Its new actions become proposals, which are queued if it is automatic.
    pub(super) fn run(mut self) -> Result<(), Problem> {
        let outdated = self.take_outdated()?;
        let outcome = self.execute(super::today(self.node), &ValueOverlay::new(), &HashSet::new())?;
        let mut notices = self.notices(&outcome);
        let db = self.node.db();
        // Store the withdrawals first, because they free keys that the run may use again.
        db.write(self.contract.member(), |tx| {
            outdated
                .iter()
                .try_for_each(|proposal| report::withdraw(self.node, tx, self.contract, proposal, "contract.withdrawn"))
        })?;
        let proposals = outcome.as_ref().map_or(Ok(Vec::new()), |output| self.propose(output, &mut notices))?;
        db.write(self.contract.member(), |tx| {
            proposals.iter().try_for_each(|proposal| self.save_proposal(tx, proposal))?;
            for ((_, key), value) in outcome.iter().flat_map(|output| &output.writes) {
                self.contract.save_value(tx, key, value)?;
            }
            self.save_notices(tx, notices, outcome.is_ok())?;
            Ok(NodeContract { runs: self.contract.runs + 1, ..self.contract.clone() }.save(tx)?)
        })
    }

    /// Runs the contract after its own actions, and stores only its notes and alerts. So it can report the result of an
    /// action, but cannot trigger itself.
    pub(super) fn follow_up(self) -> Result<(), Problem> {
        let outcome = self.execute(super::today(self.node), &ValueOverlay::new(), &HashSet::new())?;
        self.node.db().write(self.contract.member(), |tx| self.save_notices(tx, self.notices(&outcome), false))
    }

    /// Returns true if the contract still asks for a proposal's action.
    pub(super) fn confirms(&self, proposal: &Proposal) -> Result<bool, Problem> {
        let groups = self.recheck_groups();
        let group = groups.iter().find(|group| group.iter().any(|other| other.number == proposal.number));
        Ok(!self.outdated(group.map_or(&[proposal][..], Vec::as_slice))?.contains(&proposal.number))
    }

    /// Groups the contract's proposals that one run can recheck.
    fn recheck_groups(&self) -> Vec<Vec<&Proposal>> {
        let mut groups = BTreeMap::<_, Vec<&Proposal>>::new();
        for proposal in self.open.iter().filter(|it| it.contract == self.contract.number && !it.is_in_flight()) {
            groups
                .entry((self.node.local_day(UnixMillis(proposal.time_ms)), &proposal.values_before))
                .or_default()
                .push(proposal);
        }
        groups.into_values().collect()
    }

    /// Returns the numbers of a group's proposals that the contract no longer asks for.
    fn outdated(&self, group: &[&Proposal]) -> Result<HashSet<u64>, Problem> {
        let mut numbers: HashSet<u64> = group.iter().map(|proposal| proposal.number).collect();
        let Some(first) = group.first() else { return Ok(numbers) };
        let outcome = self.execute(self.node.local_day(UnixMillis(first.time_ms)), &first.values_before, &numbers)?;
        let mut wanted = outcome.map(|output| output.actions).unwrap_or_default();
        for proposal in group {
            // Each action confirms only one proposal.
            if let Some(position) = wanted.iter().position(|action| proposal.action.is_covered_by(&action.kind)) {
                wanted.remove(position);
                numbers.remove(&proposal.number);
            }
        }
        Ok(numbers)
    }

    /// Rechecks all queued proposals, and a bounded part of the others. Those are also rechecked when they are accepted.
    /// Removes and returns the outdated ones.
    fn take_outdated(&mut self) -> Result<Vec<Proposal>, Problem> {
        let numbers = |group: &Vec<&Proposal>| group.iter().map(|proposal| proposal.number).collect::<HashSet<_>>();
        let groups: Vec<_> = self.recheck_groups().iter().rev().map(numbers).collect();
        let mut taken = Vec::new();
        for (position, numbers) in groups.iter().enumerate() {
            let group: Vec<_> = self.open.iter().filter(|proposal| numbers.contains(&proposal.number)).collect();
            if position >= MAX_RECHECKS && group.iter().all(|proposal| proposal.stage != Stage::Queued) {
                continue;
            }
            let outdated = self.outdated(&group)?;
            taken.extend(self.open.extract_if(.., |proposal| outdated.contains(&proposal.number)));
        }
        Ok(taken)
    }

    /// Calls the module. The open proposals count as on order, except those in `ignored`.
    fn execute(&self, today: Day, overlay: &ValueOverlay, ignored: &HashSet<u64>) -> Result<Outcome, Problem> {
        let mut proposed = HashMap::<String, i64>::new();
        let counted = self.open.iter().filter(|proposal| !ignored.contains(&proposal.number));
        for line in counted.filter_map(|proposal| proposal.action.order()).flat_map(|order| &order.lines) {
            *proposed.entry(line.product.clone()).or_default() += i64::from(line.quantity.get());
        }
        let (input, view) = (self.data.input(today, self.contract.parameters(), &proposed), self.node.view());
        let mut state = state_reader(LedgerIndex::new(&view), self.contract, overlay);
        match self.program.run(EntryPoint::Node, input, &mut state, Limits::NODE).0 {
            Ok(output) => Ok(Ok(output)),
            Err(RunError::Failed(cause)) => Ok(Err(cause)),
            Err(RunError::Read(error)) => Err(NodeError::from(error).into()),
        }
    }

    /// Returns the proposals for actions with unused keys. Adds a notice for each invalid action.
    fn propose(&self, output: &RunOutput, notices: &mut Vec<Notice>) -> Result<Vec<Proposal>, Problem> {
        let (node, contract, rows) = (self.node, self.contract, &self.node.view());
        let (member, mut proposals, mut seen) = (contract.member(), Vec::new(), HashSet::new());
        let before = output.writes.keys().map(|(_, key)| Ok((key.clone(), contract.value(rows, key)?)));
        let values_before = before.collect::<Result<ValueOverlay, NodeError>>()?;
        let mut number = store::last_proposal(rows, member)?;
        let mut open = self.open.iter().filter(|proposal| proposal.contract == contract.number).count();
        for wanted in &output.actions {
            let request = contract.request_id(&wanted.key);
            if !seen.insert(request) || store::is_used(rows, member, &request)? {
                continue;
            }
            if open >= MAX_OPEN_PROPOSALS {
                let text = |language| phrase("contract.too-many", &[("most", &MAX_OPEN_PROPOSALS)], language);
                notices.push((ActivityKind::Alert, BilingualText::new(text)));
                break;
            }
            let text = self.sentence(&wanted.reason);
            let action = match PreparedAction::new(node, contract, &self.data, &wanted.kind) {
                Ok(action) => action,
                Err(problem) if problem.is_server_error() => return Err(problem),
                Err(problem) => {
                    notices.push((ActivityKind::Failed, report::rejection(&text, &problem)));
                    continue;
                }
            };
            (number, open) = (number + 1, open + 1);
            proposals.push(Proposal {
                number,
                contract: contract.number,
                request: request.0,
                time_ms: node.clock().now().0,
                text,
                action,
                stage: if contract.is_automatic { Stage::Queued } else { Stage::Waiting },
                accepted_by: None,
                values_before: values_before.clone(),
            });
        }
        Ok(proposals)
    }

    fn save_proposal(&self, tx: &Transaction<'_>, proposal: &Proposal) -> Result<(), NodeError> {
        let member = self.contract.member();
        proposal.save(tx, member)?;
        proposal.set_key_used(tx, member, true)?;
        if proposal.stage == Stage::Waiting {
            let entry = ActivityEntry::new(proposal.time_ms, ActivityKind::Proposed, member.0, proposal.text.clone());
            report::record(self.node, tx, self.contract, &entry)?;
        }
        store::save_last_proposal(tx, member, proposal.number)
    }

    fn notices(&self, outcome: &Outcome) -> Vec<Notice> {
        match outcome {
            Ok(output) => {
                output.notices.iter().map(|it| (activity::kind_of(it.kind), self.sentence(&it.message))).collect()
            }
            Err(cause) => vec![(ActivityKind::Failed, contract_log::failure(cause))],
        }
    }

    /// Stores the notices that the last run did not have. If the list `is_complete`, all others are
    /// forgotten, so that they are reported if they come back.
    fn save_notices(&self, tx: &Transaction<'_>, notices: Vec<Notice>, is_complete: bool) -> Result<(), Problem> {
        let known = self.contract.notices(tx)?;
        let mut current = if is_complete { BTreeSet::new() } else { known.clone() };
        for (kind, text) in notices {
            let hash = sha256(serde_json::json!([kind, text]).to_string().as_bytes());
            let digest = u64::from_be_bytes(hash.0.first_chunk().copied().unwrap_or_default());
            if current.insert(digest) && !known.contains(&digest) {
                let entry = report::entry(self.node, self.contract, kind, text);
                report::record(self.node, tx, self.contract, &entry)?;
            }
        }
        if current != known {
            self.contract.save_notices(tx, &current)?;
        }
        Ok(())
    }

    fn sentence(&self, message: &ContractMessage) -> BilingualText {
        contracts::sentence(LedgerIndex::new(&self.node.view()), self.program.manifest().ok(), message)
    }
}

/// Returns the function with which a contract reads its own values and those of its ledger part.
pub(super) fn state_reader<'a>(
    mut index: LedgerIndex<'a>,
    contract: &'a NodeContract,
    overlay: &'a ValueOverlay,
) -> impl FnMut(Scope, &str) -> Result<Option<Vec<u8>>, ReadError> + 'a {
    move |scope, key| {
        let value = match (scope, contract.ledger_part) {
            (Scope::Private, _) => overlay.get(key).cloned().map_or_else(|| contract.value(index.view(), key), Ok),
            (Scope::Ledger, Some(part)) => index.private_value(ContractId(part), key),
            (Scope::Ledger, None) => Ok(None),
        };
        value.map_err(|error| ReadError::Store(error.into()))
    }
}

/// Maximum number of extra runs with which one run rechecks waiting proposals.
const MAX_RECHECKS: usize = 16;
const MAX_OPEN_PROPOSALS: usize = 1_000;
