//! The background task that decides when node contracts run.
//!
//! Triggers only mark a contract as due, so any number of them cause one run. After a run the contract rests nine times
//! as long as it worked, which limits it to a tenth of one core. Every contract also runs when the node starts, so no
//! trigger needs to be stored.

use super::{
    is_frozen, lock, proposals,
    runner::Runner,
    snapshot::reads,
    store::{self, NodeContract, Proposal, Stage},
};
use crate::{automation::contracts::service::code, domain::trade::service::orders};
use medproof_contracts::manifest::NodeData;
use medproof_core::{event::EventKind, hash::Digest, identity::MemberId};
use medproof_ledger::{index::LedgerIndex, local_changes::LocalChange, node::Node};
use medproof_platform::{api::problem::Problem, audit::service::AuditLog, history, submit::Submitter};
use medproof_rules::{
    body::{Act, EventBody, number},
    contract::counterparty,
    kind,
};
use std::{
    collections::{BTreeMap, HashSet},
    time::Duration,
};
use tokio::{
    task::block_in_place,
    time::{Instant, sleep, sleep_until},
};

/// The schedule of one contract.
struct Job {
    contract: NodeContract,
    kinds: Vec<EventKind>,
    changes: Vec<LocalChange>,
    timer: Option<Duration>,
    /// The log index of the first event that has not been checked for triggers.
    next_event: u64,
    /// The time of the next run, if one is planned.
    due: Option<Instant>,
    /// The end of the rest after the last run.
    rested: Instant,
}

type Jobs = BTreeMap<(MemberId, u32), Job>;

/// Runs the contracts until the node stops.
pub async fn run(submitter: Submitter<'_>, audit: &AuditLog) {
    let (mut tip, mut jobs, mut is_loaded) = (submitter.node.ledger().tip(), Jobs::new(), false);
    let local = submitter.node.local_changes();
    loop {
        tip.mark_unchanged();
        let changes = local.take();
        if !is_loaded || changes.iter().any(|(_, change)| *change == LocalChange::Contracts) {
            is_loaded = block_in_place(|| reload(submitter.node, &mut jobs)).inspect_err(log).is_ok();
        }
        for job in jobs.values_mut() {
            job.step(submitter, audit, &changes).await;
        }
        let next = jobs.values().filter_map(|job| job.due).chain((!is_loaded).then(|| Instant::now() + RETRY_DELAY));
        let next = next.min();
        sleep(MIN_INTERVAL).await;
        tokio::select! {
            () = local.wait() => {}
            () = sleep_until(next.unwrap_or_else(Instant::now)), if next.is_some() => {}
            changed = tip.changed(), if !jobs.is_empty() => if changed.is_err() { return },
        }
    }
}

/// Runs each contract once, without waiting for a trigger.
pub async fn run_all(submitter: Submitter<'_>, audit: &AuditLog) -> Result<(), Problem> {
    for contract in active_contracts(submitter.node)? {
        run_contract(submitter, audit, (contract.member(), contract.number), &mut Duration::default()).await?;
    }
    Ok(())
}

impl Job {
    fn new(node: &Node, contract: NodeContract) -> Result<Self, Problem> {
        let program = code::program(node, contract.member(), &Digest(contract.code))?;
        let manifest = program.manifest()?;
        let names = manifest.node.iter().flat_map(|node| &node.triggers);
        let mut kinds: Vec<_> = names.filter_map(|name| Some(kind::find_by_name(name)?.number)).collect();
        let mut changes = vec![LocalChange::Contracts];
        kinds.push(number::CONTRACT_FREEZE);
        if reads(manifest, NodeData::Stock) {
            changes.push(LocalChange::Stock);
        }
        if reads(manifest, NodeData::Stock) || reads(manifest, NodeData::Orders) {
            changes.push(LocalChange::Orders);
            kinds.extend([number::ORDER, number::SALE, number::DISCREPANCY]);
        }
        let minutes = manifest.node.as_ref().and_then(|node| node.timer_minutes);
        let (timer, now) = (minutes.map(|minutes| Duration::from_secs(60 * u64::from(minutes))), Instant::now());
        let next_event = node.view().log_size().0;
        Ok(Self { contract, kinds, changes, timer, next_event, due: Some(now), rested: now })
    }

    /// Plans a run if the contract was triggered, and runs it if it is due.
    async fn step(&mut self, submitter: Submitter<'_>, audit: &AuditLog, changes: &HashSet<(MemberId, LocalChange)>) {
        let member = self.contract.member();
        if self.due != Some(self.rested)
            && (self.changes.iter().any(|change| changes.contains(&(member, *change)))
                || block_in_place(|| self.has_new_trigger(submitter.node)).inspect_err(log).unwrap_or(true))
        {
            self.due = Some(self.rested);
        }
        if self.due.is_none_or(|due| due > Instant::now()) {
            return;
        }
        self.next_event = submitter.node.view().log_size().0;
        let mut worked = Duration::ZERO;
        let result = run_contract(submitter, audit, (member, self.contract.number), &mut worked).await.inspect_err(log);
        let (now, min_rest) = (Instant::now(), if result.is_ok() { MIN_INTERVAL } else { RETRY_DELAY });
        self.rested = now + min_rest.max(worked * REST_FACTOR);
        self.due =
            if result.is_ok() { self.timer.map(|timer| self.rested.max(now + timer)) } else { Some(self.rested) };
    }

    /// Returns true if a new event triggers the contract.
    fn has_new_trigger(&mut self, node: &Node) -> Result<bool, Problem> {
        let view = node.view();
        let (index, member, end) = (LedgerIndex::new(&view), self.contract.member(), view.log_size().0);
        let range = std::mem::replace(&mut self.next_event, end)..end;
        for kind in self.kinds.iter().filter(|_| !range.is_empty()) {
            for (position, sender) in index.senders(*kind, range.clone(), usize::MAX)? {
                if sender != member && !KINDS_WITH_PARTIES.contains(kind) {
                    continue;
                }
                let event = history::event_at(&index, position)?;
                let Ok(body) = EventBody::decode(*kind, event.body()) else { continue };
                let is_trigger = if sender == member {
                    // No node contract is triggered by one of the member's own, so they cannot loop.
                    !store::is_used(&node.view(), member, &body.idempotency)?
                } else {
                    self.is_party(node, &body.act)?
                };
                if is_trigger {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// Returns true if another member's event concerns the contract's member.
    fn is_party(&self, node: &Node, act: &Act) -> Result<bool, Problem> {
        let member = self.contract.member();
        Ok(match act {
            Act::ContractCall(fields) => self.contract.ledger_part == Some(fields.contract.0),
            Act::ContractFreeze(fields) => self.contract.code == fields.code.0,
            Act::Return(fields) => fields.consignee == member,
            Act::Receive(fields) => match fields.trade {
                Some(step) => orders::parties_of(node, step)?.contains(&member),
                None => false,
            },
            _ => counterparty(act) == Some(member),
        })
    }
}

/// Updates the jobs after a person has changed a contract.
fn reload(node: &Node, jobs: &mut Jobs) -> Result<(), Problem> {
    let mut old = std::mem::take(jobs);
    for contract in active_contracts(node)? {
        let key = (contract.member(), contract.number);
        let job = match old.remove(&key) {
            Some(job) => Job { contract, ..job },
            None => Job::new(node, contract)?,
        };
        jobs.insert(key, job);
    }
    Ok(())
}

/// Lists the contracts that are on, or that still have an action in flight.
fn active_contracts(node: &Node) -> Result<Vec<NodeContract>, Problem> {
    let mut active = Vec::new();
    for contract in NodeContract::all(&node.view(), None)? {
        if contract.is_on || contract.proposals(&node.view())?.iter().any(Proposal::is_in_flight) {
            active.push(contract);
        }
    }
    Ok(active)
}

/// Completes interrupted actions, runs the contract and sends its queued actions. Adds the time that it computed,
/// without that of waiting for the validators, to `worked`.
async fn run_contract(
    submitter: Submitter<'_>,
    audit: &AuditLog,
    id: (MemberId, u32),
    worked: &mut Duration,
) -> Result<(), Problem> {
    while proposals::send_next(submitter, audit, id, &[Stage::Sending, Stage::Accepted]).await? {}
    with_runner(submitter.node, id, worked, |runner| runner.run()).await?;
    let mut has_sent = false;
    while proposals::send_next(submitter, audit, id, &[Stage::Queued]).await? {
        has_sent = true;
    }
    if has_sent { with_runner(submitter.node, id, worked, |runner| runner.follow_up()).await } else { Ok(()) }
}

/// Calls `work` under the member's lock, unless the contract is off or frozen.
async fn with_runner(
    node: &Node,
    (member, number): (MemberId, u32),
    worked: &mut Duration,
    work: impl FnOnce(Runner<'_>) -> Result<(), Problem> + Send,
) -> Result<(), Problem> {
    let _guard = lock(node, member).await?;
    let (contract, start) = (NodeContract::load(&node.view(), member, number)?, Instant::now());
    if !contract.is_on || is_frozen(node, &contract)? {
        return Ok(());
    }
    let result = block_in_place(|| work(Runner::new(node, &contract)?));
    *worked += start.elapsed();
    result
}

fn log(problem: &Problem) {
    tracing::warn!(code = problem.code(), "a node contract is delayed");
}

/// The kinds of event that can concern another member than their sender.
const KINDS_WITH_PARTIES: [EventKind; 11] = [
    number::ORDER,
    number::CONFIRMATION,
    number::SALE,
    number::DESPATCH_ADVICE,
    number::DELIVERY,
    number::DISCREPANCY,
    number::SHIP,
    number::RECEIVE,
    number::RETURN,
    number::CONTRACT_CALL,
    number::CONTRACT_FREEZE,
];

const MIN_INTERVAL: Duration = Duration::from_millis(250);
const RETRY_DELAY: Duration = Duration::from_secs(5);
const REST_FACTOR: u32 = 9;
