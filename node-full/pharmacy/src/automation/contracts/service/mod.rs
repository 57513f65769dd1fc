//! Operations on contracts, wherever they run.

pub mod activity;
pub mod alerts;
pub mod code;
mod form;
pub mod ledger;
pub mod node;
pub mod trial;

use super::types::{Contract, ContractAnswer, ContractList, ContractQueryRequest, ContractState, NewContract};
use medproof_core::identity::MemberId;
use medproof_ledger::node::Node;
pub use medproof_platform::contract_log::types::ContractKey;
use medproof_platform::{
    api::{invalid, page::Page, problem::Problem},
    submit::{Submitter, call::MemberRequest},
};
use tokio::task::block_in_place;

/// Lists the contracts and the available code.
pub fn list(node: &Node, member: MemberId) -> Result<ContractList, Problem> {
    let (mut contracts, others) = ledger::list(node, member)?;
    contracts.extend(node::list(node, member)?);
    Ok(ContractList { contracts, others, available: code::list(node, member)? })
}

/// Returns one contract.
pub fn show(node: &Node, member: MemberId, key: ContractKey) -> Result<Contract, Problem> {
    match key {
        ContractKey::Ledger(contract) => ledger::describe(node, member, contract),
        ContractKey::Node(number) => node::describe(node, member, number),
    }
}

/// Switches a new contract on.
pub async fn enable(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    new: &NewContract,
) -> Result<Contract, Problem> {
    let member = call.caller.member;
    let program =
        block_in_place(|| code::program(submitter.node, member, &code::find(submitter.node, member, &new.code)?))?;
    let parameters = form::complete(submitter.node, &program.manifest()?.parameters, &new.parameters)?;
    let replaces = new.replaces.as_deref().map(ContractKey::parse).transpose()?;
    let is_node_contract = program.manifest()?.node.is_some();
    if replaces.is_some_and(|key| matches!(key, ContractKey::Node(_)) != is_node_contract) {
        return Err(invalid::parameter("replaces").because("invalid.contract-place"));
    }
    let key = if is_node_contract {
        ContractKey::Node(node::enable(submitter, call, &program, &parameters, (new, replaces)).await?)
    } else if new.is_automatic.is_some() || new.daily_limit.is_some() {
        let name = if new.is_automatic.is_some() { "is_automatic" } else { "daily_limit" };
        return Err(invalid::parameter(name).because("invalid.contract-node-setting"));
    } else {
        let predecessor = replaces.map(ContractKey::on_ledger).transpose()?;
        ContractKey::Ledger(ledger::create(submitter, call, &program, &parameters, predecessor).await?)
    };
    block_in_place(|| show(submitter.node, member, key))
}

/// Switches an existing contract on.
pub async fn follow(submitter: Submitter<'_>, call: &MemberRequest<'_>, key: ContractKey) -> Result<Contract, Problem> {
    match key {
        ContractKey::Ledger(contract) => ledger::follow(submitter, call, contract).await?,
        ContractKey::Node(number) => node::resume(submitter, call, number).await?,
    }
    block_in_place(|| show(submitter.node, call.caller.member, key))
}

/// Switches a contract off.
pub async fn leave(submitter: Submitter<'_>, call: &MemberRequest<'_>, key: ContractKey) -> Result<Contract, Problem> {
    match key {
        ContractKey::Ledger(contract) => ledger::leave(submitter, call, contract).await?,
        ContractKey::Node(number) => node::disable(submitter, call, number).await?,
    }
    block_in_place(|| show(submitter.node, call.caller.member, key))
}

/// Asks a contract a question.
pub fn query(
    node: &Node,
    member: MemberId,
    key: ContractKey,
    query: &ContractQueryRequest,
) -> Result<ContractAnswer, Problem> {
    match key {
        ContractKey::Ledger(contract) => ledger::query(node, member, contract, query),
        ContractKey::Node(number) => node::query(node, member, number, query),
    }
}

/// Lists a contract's stored values.
pub fn state(node: &Node, member: MemberId, key: ContractKey, page: Page) -> Result<ContractState, Problem> {
    show(node, member, key)?;
    match key {
        ContractKey::Ledger(contract) => ledger::state(node, contract, page),
        ContractKey::Node(number) => node::state(node, member, number, page),
    }
}
