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
use crate::{
    api::problem::Problem,
    contracts::{
        service::{activity, code},
        types::{ActivityKind, BilingualText},
    },
    services::Services,
};
use medproof_basics::{clock::day_of, error::NodeError, phrases::phrase, rows::RowChange};
use medproof_contracts::{EntryPoint, Limits, Program, RunOutput, Scope};
use medproof_core::{
    hash::{Digest, sha256},
    header::UnixMillis,
    identity::Day,
    leaf::ContractId,
};
use medproof_ledger::{contracts, index::LedgerIndex};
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
    services: &'a Services,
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
    pub(super) fn new(services: &'a Services, contract: &'a NodeContract) -> Result<Self, Problem> {
        let program = code::program(services, contract.member(), &Digest(contract.code))?;
        let data = MemberData::read(services, contract.member(), program.manifest()?, None)?;
        Ok(Self { services, contract, program, data, open: Proposal::all(&*services.rows, contract.member())? })
    }

    /// Runs the contract. Its new actions become proposals, which are queued if it is automatic.
    pub(super) fn run(mut self) -> Result<(), Problem> {
        let mut changes = self.withdraw_outdated()?;
        // Store the withdrawals first, because they free keys that the run may use again.
        if !changes.is_empty() {
            self.services.rows.put(std::mem::take(&mut changes))?;
        }
        let outcome = self.execute(super::today(self.services), &ValueOverlay::new(), &HashSet::new())?;
        let mut notices = self.notices(&outcome);
        if let Ok(output) = &outcome {
            changes.extend(self.propose(output, &mut notices)?);
            changes.extend(output.writes.iter().map(|((_, key), value)| self.contract.value_row(key, value.clone())));
        }
        changes.extend(self.new_notices(notices, outcome.is_ok())?);
        changes.push(NodeContract { runs: self.contract.runs + 1, ..self.contract.clone() }.row());
        Ok(self.services.rows.put(changes)?)
    }

    /// Runs the contract after its own actions, and stores only its notes and alerts. So it can report the result of an
    /// action, but cannot trigger itself.
    pub(super) fn follow_up(self) -> Result<(), Problem> {
        let outcome = self.execute(super::today(self.services), &ValueOverlay::new(), &HashSet::new())?;
        let changes = self.new_notices(self.notices(&outcome), false)?;
        if !changes.is_empty() {
            self.services.rows.put(changes)?;
        }
        Ok(())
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
            groups.entry((day_of(UnixMillis(proposal.time_ms)), &proposal.values_before)).or_default().push(proposal);
        }
        groups.into_values().collect()
    }

    /// Returns the numbers of a group's proposals that the contract no longer asks for.
    fn outdated(&self, group: &[&Proposal]) -> Result<HashSet<u64>, Problem> {
        let mut numbers: HashSet<u64> = group.iter().map(|proposal| proposal.number).collect();
        let Some(first) = group.first() else { return Ok(numbers) };
        let outcome = self.execute(day_of(UnixMillis(first.time_ms)), &first.values_before, &numbers)?;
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
    fn withdraw_outdated(&mut self) -> Result<Vec<RowChange>, Problem> {
        let numbers = |group: &Vec<&Proposal>| group.iter().map(|proposal| proposal.number).collect::<HashSet<_>>();
        let (groups, mut changes) = (self.recheck_groups().iter().rev().map(numbers).collect::<Vec<_>>(), Vec::new());
        for (position, numbers) in groups.iter().enumerate() {
            let group: Vec<_> = self.open.iter().filter(|proposal| numbers.contains(&proposal.number)).collect();
            if position >= MAX_RECHECKS && group.iter().all(|proposal| proposal.stage != Stage::Queued) {
                continue;
            }
            let outdated = self.outdated(&group)?;
            for proposal in self.open.extract_if(.., |proposal| outdated.contains(&proposal.number)) {
                changes.extend(report::withdrawal(self.services, self.contract, &proposal, "contract.withdrawn")?);
            }
        }
        Ok(changes)
    }

    /// Calls the module. The open proposals count as on order, except those in `ignored`.
    fn execute(&self, today: Day, overlay: &ValueOverlay, ignored: &HashSet<u64>) -> Result<Outcome, Problem> {
        let mut proposed = HashMap::<String, i64>::new();
        let counted = self.open.iter().filter(|proposal| !ignored.contains(&proposal.number));
        for line in counted.filter_map(|proposal| proposal.action.order()).flat_map(|order| &order.lines) {
            *proposed.entry(line.product.clone()).or_default() += i64::from(line.quantity.get());
        }
        let (input, view) = (self.data.input(today, self.contract.parameters(), &proposed), self.services.node.view());
        let mut state = state_reader(self.services, LedgerIndex::new(&view), self.contract, overlay);
        match self.program.run(EntryPoint::Node, input, &mut state, Limits::NODE).0 {
            Ok(output) => Ok(Ok(output)),
            Err(RunError::Failed(cause)) => Ok(Err(cause)),
            Err(RunError::Read(error)) => Err(NodeError::from(error).into()),
        }
    }

    /// Returns the rows of the proposals for actions with unused keys. Adds a notice for each invalid action.
    fn propose(&self, output: &RunOutput, notices: &mut Vec<Notice>) -> Result<Vec<RowChange>, Problem> {
        let (services, contract, rows) = (self.services, self.contract, &*self.services.rows);
        let (member, mut changes, mut seen) = (contract.member(), Vec::new(), HashSet::new());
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
            let action = match PreparedAction::new(services, contract, &self.data, &wanted.kind) {
                Ok(action) => action,
                Err(problem) if problem.status().is_server_error() => return Err(problem),
                Err(problem) => {
                    notices.push((ActivityKind::Failed, report::rejection(&text, &problem)));
                    continue;
                }
            };
            (number, open) = (number + 1, open + 1);
            let entry = report::entry(services, contract, ActivityKind::Proposed, text.clone());
            let proposal = Proposal {
                number,
                contract: contract.number,
                request: request.0,
                time_ms: entry.time_ms,
                text,
                action,
                stage: if contract.is_automatic { Stage::Queued } else { Stage::Waiting },
                accepted_by: None,
                values_before: values_before.clone(),
            };
            changes.extend([proposal.row(member), proposal.key_row(member, true)]);
            if !contract.is_automatic {
                changes.extend(report::rows(services, contract, &entry)?);
            }
        }
        changes.push(store::last_proposal_row(member, number));
        Ok(changes)
    }

    fn notices(&self, outcome: &Outcome) -> Vec<Notice> {
        match outcome {
            Ok(output) => {
                output.notices.iter().map(|it| (activity::kind_of(it.kind), self.sentence(&it.message))).collect()
            }
            Err(cause) => vec![(ActivityKind::Failed, activity::failure(cause))],
        }
    }

    /// Returns the rows for the notices that the last run did not have. If the list `is_complete`, all others are
    /// forgotten, so that they are reported if they come back.
    fn new_notices(&self, notices: Vec<Notice>, is_complete: bool) -> Result<Vec<RowChange>, Problem> {
        let (known, mut changes) = (self.contract.notices(&*self.services.rows)?, Vec::new());
        let mut current = if is_complete { BTreeSet::new() } else { known.clone() };
        for (kind, text) in notices {
            let hash = sha256(serde_json::json!([kind, text]).to_string().as_bytes());
            let digest = u64::from_be_bytes(hash.0.first_chunk().copied().unwrap_or_default());
            if current.insert(digest) && !known.contains(&digest) {
                let entry = report::entry(self.services, self.contract, kind, text);
                changes.extend(report::rows(self.services, self.contract, &entry)?);
            }
        }
        changes.extend((current != known).then(|| self.contract.notices_row(&current)));
        Ok(changes)
    }

    fn sentence(&self, message: &ContractMessage) -> BilingualText {
        contracts::sentence(LedgerIndex::new(&self.services.node.view()), self.program.manifest().ok(), message)
    }
}

/// Returns the function with which a contract reads its own values and those of its ledger part.
pub(super) fn state_reader<'a>(
    services: &'a Services,
    mut index: LedgerIndex<'a>,
    contract: &'a NodeContract,
    overlay: &'a ValueOverlay,
) -> impl FnMut(Scope, &str) -> Result<Option<Vec<u8>>, ReadError> + 'a {
    move |scope, key| {
        let value = match (scope, contract.ledger_part) {
            (Scope::Private, _) => overlay.get(key).cloned().map_or_else(|| contract.value(&*services.rows, key), Ok),
            (Scope::Ledger, Some(part)) => index.private_value(ContractId(part), key),
            (Scope::Ledger, None) => Ok(None),
        };
        value.map_err(|error| ReadError::Store(error.into()))
    }
}

/// Maximum number of extra runs with which one run rechecks waiting proposals.
const MAX_RECHECKS: usize = 16;
const MAX_OPEN_PROPOSALS: usize = 1_000;
