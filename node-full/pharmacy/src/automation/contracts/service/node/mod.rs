//! Node contracts: switching them on and off, and reading them.
//!
//! ```text
//! scheduler ─► runner (snapshot, action) ─► proposals ─► orders, calls and quarantines
//! ```

mod action;
mod ledger_part;
pub mod proposals;
pub(super) mod replay;
mod report;
mod runner;
pub mod scheduler;
mod snapshot;
mod store;

use super::{ContractKey, code, form};
use crate::automation::contracts::types::{
    Contract, ContractAnswer, ContractQueryRequest, ContractState, ContractStatus, ContractValue, NewContract,
    NodeContractSettings,
};
use medproof_basics::{code::Code, db::Transaction, error::NodeError, keyring};
use medproof_contracts::{Program, json, parameters, sdk::Value};
use medproof_core::{
    hash::Digest,
    identity::{Day, MemberId},
};
use medproof_ledger::{index::LedgerIndex, local_changes::LocalChange, node::Node};
use medproof_platform::{
    api::{invalid, page::Page, problem::Problem},
    submit::{
        Submitter,
        call::{MemberRequest, RETRY_S, commit_timeout},
    },
};
use medproof_rules::{Rule, contract::ContractLeaves};
use store::{NodeContract, Proposal, Stage, ValueOverlay};
use tokio::{sync::OwnedMutexGuard, time::timeout};

/// Lists the node contracts that `member` has switched on.
pub(super) fn list(node: &Node, member: MemberId) -> Result<Vec<Contract>, Problem> {
    let all = NodeContract::all(&node.view(), Some(member))?;
    all.iter().filter(|contract| contract.is_on).map(|contract| describe(node, member, contract.number)).collect()
}

pub(super) fn describe(node: &Node, member: MemberId, number: u32) -> Result<Contract, Problem> {
    let contract = NodeContract::load(&node.view(), member, number)?;
    let code = code::describe(node, member, &Digest(contract.code))?;
    let status = match (contract.is_on, code.is_frozen) {
        (false, _) => ContractStatus::Off,
        (true, false) => ContractStatus::InForce,
        (true, true) => ContractStatus::Frozen,
    };
    Ok(Contract {
        id: contract.key().to_string(),
        code,
        status,
        parameters: json::from_bytes(&contract.parameters),
        owner: member.0,
        is_shared: false,
        followers: contract.is_on.then_some(member.0).into_iter().collect(),
        predecessor: contract.predecessor.map(|number| ContractKey::Node(number).to_string()),
        runs: contract.runs,
        node: Some(NodeContractSettings {
            is_automatic: contract.is_automatic,
            daily_limit: contract.daily_limit,
            sent_today: contract.sent_on(today(node)),
            ledger_part: contract.ledger_part.map(|part| part.to_string()),
        }),
    })
}

/// Returns the key under which a contract's activity is stored. A contract continues its predecessor's activity.
pub(super) fn activity_key(node: &Node, member: MemberId, number: u32) -> Result<ContractKey, Problem> {
    Ok(ContractKey::Node(NodeContract::load(&node.view(), member, number)?.series))
}

/// Switches a new contract on, and returns its number.
pub(super) async fn enable(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    program: &Program,
    parameters: &Value,
    (new, replaces): (&NewContract, Option<ContractKey>),
) -> Result<u32, Problem> {
    let (member, daily_limit) = (call.caller.member, new.daily_limit.unwrap_or(DEFAULT_DAILY_LIMIT));
    if daily_limit > MAX_DAILY_LIMIT {
        return Err(parameters::error("daily_limit", "invalid.contract-max").with("expected", MAX_DAILY_LIMIT).into());
    }
    let _guard = lock(submitter.node, member).await?;
    let all = NodeContract::all(&submitter.node.view(), Some(member))?;
    if let Some(created) = all.iter().find(|known| call.id != Digest::ZERO && known.request == call.id.0) {
        return Ok(created.number);
    }
    let old = replaces.map(|key| replaced(&all, key)).transpose()?;
    let number = all.last().map_or(1, |last| last.number + 1);
    let mut contract = NodeContract {
        member: member.0,
        number,
        series: old.map_or(number, |old| old.series),
        secret: old.map_or_else(keyring::random, |old| Ok(old.secret))?,
        predecessor: old.map(|old| old.number),
        request: call.id.0,
        code: program.hash().0,
        parameters: parameters.to_bytes(),
        is_automatic: new.is_automatic.unwrap_or(false),
        daily_limit,
        is_on: true,
        ledger_part: None,
        runs: 0,
        sent: old.map_or((0, 0), |old| old.sent),
    };
    require_startable(
        submitter.node,
        &contract,
        all.iter().filter(|known| Some(known.number) != contract.predecessor),
    )?;
    contract.ledger_part = ledger_part::join(submitter, call, program).await?;
    save(submitter.node, member, |tx| {
        old.map_or(Ok(()), |old| retire(submitter.node, tx, old, Some(&contract)))?;
        contract.save(tx)
    })?;
    if let Some(old) = old {
        ledger_part::leave(submitter, call, old).await?;
    }
    Ok(number)
}

/// Switches a contract on again, with the state that it had.
pub(super) async fn resume(submitter: Submitter<'_>, call: &MemberRequest<'_>, number: u32) -> Result<(), Problem> {
    let member = call.caller.member;
    let _guard = lock(submitter.node, member).await?;
    let contract = NodeContract::load(&submitter.node.view(), member, number)?;
    let all = NodeContract::all(&submitter.node.view(), Some(member))?;
    require_startable(submitter.node, &contract, all.iter().filter(|known| known.number != number))?;
    let program = code::program(submitter.node, member, &Digest(contract.code))?;
    let ledger_part = ledger_part::join(submitter, call, &program).await?;
    let sent = all.iter().filter(|known| known.series == contract.series).map(|known| known.sent).max();
    let sent = sent.unwrap_or_default();
    save(submitter.node, member, |tx| NodeContract { is_on: true, ledger_part, sent, ..contract }.save(tx))
}

/// Switches a contract off, and withdraws its proposals.
pub(super) async fn disable(submitter: Submitter<'_>, call: &MemberRequest<'_>, number: u32) -> Result<(), Problem> {
    let member = call.caller.member;
    let _guard = lock(submitter.node, member).await?;
    let contract = NodeContract::load(&submitter.node.view(), member, number)?;
    // Store this first, so that the contract stops even if the validators do not answer.
    save(submitter.node, member, |tx| retire(submitter.node, tx, &contract, None))?;
    ledger_part::leave(submitter, call, &contract).await
}

/// Answers a query from the contract's state.
pub(super) fn query(
    node: &Node,
    member: MemberId,
    number: u32,
    query: &ContractQueryRequest,
) -> Result<ContractAnswer, Problem> {
    let contract = NodeContract::load(&node.view(), member, number)?;
    require_not_frozen(node, &contract)?;
    let (program, view) = (code::program(node, member, &Digest(contract.code))?, node.view());
    let overlay = ValueOverlay::new();
    let mut state = runner::state_reader(LedgerIndex::new(&view), &contract, &overlay);
    form::answer(node, (member, &program, contract.parameters()), query, &mut state)
}

/// Lists a contract's values.
pub(super) fn state(node: &Node, member: MemberId, number: u32, page: Page) -> Result<ContractState, Problem> {
    let rows = &node.view();
    let values = NodeContract::load(rows, member, number)?.values(rows, page.end().saturating_add(1))?;
    let describe =
        |(key, value): (String, Vec<u8>)| ContractValue { key, value: json::from_bytes(&value), is_public: false };
    Ok(ContractState { has_more: values.len() > page.end(), values: page.of(values).map(describe).collect() })
}

/// Finds the contract that a request replaces.
fn replaced(all: &[NodeContract], key: ContractKey) -> Result<&NodeContract, Problem> {
    let old = all.iter().find(|known| known.key() == key).ok_or_else(|| Problem::new(Rule::ContractAbsent))?;
    if old.is_on { Ok(old) } else { Err(invalid::value("replaces", &key.to_string(), "invalid.contract-replaced")) }
}

/// Fails if the code is frozen, or if one of `others` is on and has the same code or state.
fn require_startable<'a>(
    node: &Node,
    contract: &NodeContract,
    mut others: impl Iterator<Item = &'a NodeContract>,
) -> Result<(), Problem> {
    match others.find(|other| other.is_on && (other.code == contract.code || other.series == contract.series)) {
        Some(other) => Err(Problem::new(Code::NodeContractInForce).with("contract", other.key())),
        None => require_not_frozen(node, contract),
    }
}

/// Switches a contract off. A successor with the same code and parameters takes over its
/// proposals; otherwise they are withdrawn.
fn retire(
    node: &Node,
    tx: &Transaction<'_>,
    old: &NodeContract,
    successor: Option<&NodeContract>,
) -> Result<(), NodeError> {
    let heir = successor.filter(|new| new.code == old.code && new.parameters == old.parameters);
    NodeContract { is_on: false, ..old.clone() }.save(tx)?;
    for proposal in old.proposals(tx)?.into_iter().filter(|proposal| !proposal.is_in_flight()) {
        if let Some(heir) = heir {
            let stage = if heir.is_automatic { Stage::Queued } else { Stage::Waiting };
            Proposal { contract: heir.number, stage, ..proposal }.save(tx, old.member())?;
        } else {
            report::withdraw(node, tx, old, &proposal, "contract.withdrawn-off")?;
        }
    }
    Ok(())
}

/// Stores a person's change, and lets the member's contracts run again.
fn save(
    node: &Node,
    member: MemberId,
    change: impl FnOnce(&Transaction<'_>) -> Result<(), NodeError>,
) -> Result<(), Problem> {
    node.db().write(member, change)?;
    node.local_changes().note(member, LocalChange::Contracts);
    Ok(())
}

fn is_frozen(node: &Node, contract: &NodeContract) -> Result<bool, Problem> {
    Ok(LedgerIndex::new(&node.view()).is_frozen(&Digest(contract.code))? == Some(true))
}

fn require_not_frozen(node: &Node, contract: &NodeContract) -> Result<(), Problem> {
    if is_frozen(node, contract)? { Err(Problem::new(Rule::ContractFrozen)) } else { Ok(()) }
}

/// Waits until nothing else runs or changes the member's node contracts.
async fn lock(node: &Node, member: MemberId) -> Result<OwnedMutexGuard<()>, Problem> {
    let lock = node.db().mutex("node-contracts", &member);
    // The holder may itself wait for the validators for one timeout.
    let locked = timeout(2 * commit_timeout(node), lock.lock_owned()).await;
    locked.map_err(|_| Problem::new(Code::NodeBusy).retry_after_s(RETRY_S))
}

fn today(node: &Node) -> Day {
    node.today()
}

const DEFAULT_DAILY_LIMIT: u32 = 20;
const MAX_DAILY_LIMIT: u32 = 10_000;
