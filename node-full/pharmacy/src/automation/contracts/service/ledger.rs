//! Ledger contracts: creating, following, leaving, calling and reading them.

use super::{code, form};
use crate::automation::contracts::types::{
    Contract, ContractAnswer, ContractCallResult, ContractQueryRequest, ContractState, ContractStatus, ContractValue,
};
use medproof_basics::code::Code;
use medproof_contracts::{Program, json, parameters, sdk::Value};
use medproof_core::{
    hash::Digest,
    identity::MemberId,
    leaf::{ContractId, ContractLeaf},
    log::LeafIndex,
};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::{page::Page, problem::Problem},
    submit::{
        Submitter,
        call::{MemberRequest, event_with_receipt},
        types::LedgerReceipt,
    },
};
use medproof_rules::{
    ReadError, Rule,
    body::{Act, Blob, ContractCall, ContractCreate, ContractFollow, ContractLeave, EventBody, MAX_ARGUMENT_BYTES},
    contract::{ContractLeaves, MAX_PREDECESSORS, Visibility},
};
use std::collections::BTreeSet;

/// Lists the contracts that `member` follows, and those that only others follow. The ledger parts of node contracts are
/// left out.
pub(super) fn list(node: &Node, member: MemberId) -> Result<(Vec<Contract>, Vec<Contract>), Problem> {
    let mut all = Vec::new();
    for contract in LedgerIndex::new(&node.view()).contracts()? {
        let contract = describe(node, member, contract)?;
        let is_part = contract.code.manifest.as_ref().is_some_and(|manifest| manifest.node.is_some());
        all.extend((!is_part && !contract.followers.is_empty()).then_some(contract));
    }
    Ok(all.into_iter().partition(|contract| contract.status != ContractStatus::Off))
}

/// Describes a contract as `member` sees it.
pub(super) fn describe(node: &Node, member: MemberId, contract: ContractId) -> Result<Contract, Problem> {
    let view = node.view();
    let mut index = LedgerIndex::new(&view);
    let leaf = leaf(index, contract)?;
    let (code, followers) = (code::describe(node, member, &leaf.code)?, index.followers(contract)?);
    let status = match (followers.contains(&member), code.is_frozen) {
        (false, _) => ContractStatus::Off,
        (true, false) => ContractStatus::InForce,
        (true, true) => ContractStatus::Frozen,
    };
    let settings = index.settings(contract)?;
    Ok(Contract {
        id: contract.0.to_string(),
        code,
        status,
        parameters: json::from_bytes(&index.contract_parameters(contract)?),
        owner: leaf.owner.0,
        is_shared: settings.is_shared,
        followers: followers.iter().map(|member| member.0).collect(),
        predecessor: settings.predecessor.map(|predecessor| predecessor.0.to_string()),
        runs: index.run_count(contract)?,
        node: None,
    })
}

/// Creates a contract that the caller's member follows, and publishes standard code first if necessary.
pub(super) async fn create(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    program: &Program,
    parameters: &Value,
    predecessor: Option<ContractId>,
) -> Result<ContractId, Problem> {
    require_rules(submitter.node)?;
    let (code, manifest, parameters) = (program.hash(), program.manifest()?, parameters.to_bytes());
    let is_shared = manifest.ledger.as_ref().is_some_and(|part| part.shared);
    let triggers = manifest.ledger_triggers().unwrap_or_default();
    if let Some(predecessor) = predecessor
        && lineage(LedgerIndex::new(&submitter.node.view()), predecessor)?.len() > MAX_PREDECESSORS
    {
        let error = parameters::error("replaces", "invalid.contract-lineage");
        return Err(error.with("expected", MAX_PREDECESSORS).into());
    }
    code::ensure_published(submitter, call, &code).await?;
    for _ in 0..MAX_ATTEMPTS {
        if call.sent_before(submitter.node)?.is_none()
            && let Some(same) = find_same(submitter.node, call.caller.member, &code, &parameters)?
        {
            let in_force = Problem::new(Code::NodeContractInForce).with("contract", same.0);
            return if predecessor == Some(same) { Ok(same) } else { Err(in_force) };
        }
        let (contract, parameters) = (unused_number(submitter.node)?, Blob(parameters.clone()));
        let fields = ContractCreate { contract, code, is_shared, predecessor, triggers, parameters };
        match call.submit(submitter, Act::ContractCreate(fields)).await {
            // Another member took the number first.
            Err(problem) if problem.known() == Some(Code::Rule(Rule::ContractPresent)) => {}
            sent => return created_by(submitter.node, &sent?),
        }
    }
    Err(Problem::new(Code::NodeBusy).retry_after_s(1))
}

/// Makes the caller's member follow a contract, unless it does.
pub(super) async fn follow(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    contract: ContractId,
) -> Result<(), Problem> {
    let known = describe(submitter.node, call.caller.member, contract)?;
    if known.status == ContractStatus::Off {
        let triggers = known.code.manifest.and_then(|manifest| manifest.ledger_triggers()).unwrap_or_default();
        call.submit(submitter, Act::ContractFollow(ContractFollow { contract, triggers })).await?;
    }
    Ok(())
}

/// Makes the caller's member leave a contract, unless it has.
pub(super) async fn leave(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    contract: ContractId,
) -> Result<(), Problem> {
    if describe(submitter.node, call.caller.member, contract)?.status != ContractStatus::Off {
        call.submit(submitter, Act::ContractLeave(ContractLeave { contract })).await?;
    }
    Ok(())
}

/// Calls a contract.
pub(super) async fn call(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    contract: ContractId,
    argument: &Value,
) -> Result<LedgerReceipt, Problem> {
    let argument = Blob(argument.to_bytes());
    if argument.0.len() > MAX_ARGUMENT_BYTES || Value::from_bytes(&argument.0).is_none() {
        return Err(parameters::error("argument", "invalid.contract-size").with("expected", MAX_ARGUMENT_BYTES).into());
    }
    call.submit(submitter, Act::ContractCall(ContractCall { contract, argument })).await
}

/// Calls a contract with an argument in JSON.
pub async fn call_with_json(
    submitter: Submitter<'_>,
    request: &MemberRequest<'_>,
    contract: ContractId,
    argument: &serde_json::Value,
) -> Result<ContractCallResult, Problem> {
    let argument =
        json::to_value(argument).ok_or_else(|| parameters::error("argument", "invalid.contract-fraction"))?;
    Ok(ContractCallResult { recorded: call(submitter, request, contract, &argument).await? })
}

/// Answers a query from the newest state.
pub(super) fn query(
    node: &Node,
    member: MemberId,
    contract: ContractId,
    query: &ContractQueryRequest,
) -> Result<ContractAnswer, Problem> {
    let view = node.view();
    let mut index = LedgerIndex::new(&view);
    let code = leaf(index, contract)?.code;
    if index.is_frozen(&code)? == Some(true) {
        return Err(Problem::new(Rule::ContractFrozen));
    }
    let program = code::program(node, member, &code)?;
    let parameters = Value::from_bytes(&index.contract_parameters(contract)?).unwrap_or_default();
    let mut state = |_, key: &str| index.private_value(contract, key).map_err(|error| ReadError::Store(error.into()));
    form::answer(node, (member, &program, parameters), query, &mut state)
}

/// Lists a contract's values, including the private ones that it inherits.
pub(super) fn state(node: &Node, contract: ContractId, page: Page) -> Result<ContractState, Problem> {
    let view = node.view();
    let mut index = LedgerIndex::new(&view);
    let mut keys = BTreeSet::new();
    for owner in lineage(index, contract)? {
        let written = index.value_keys(owner, page.end().saturating_add(1))?.into_iter();
        keys.extend(written.filter(|(visibility, _)| owner == contract || *visibility == Visibility::Private));
    }
    let mut state = ContractState { values: Vec::new(), has_more: keys.len() > page.end() };
    for (visibility, key) in page.of(keys) {
        let value = match visibility {
            Visibility::Public => index.public_value(contract, &key)?.into(),
            Visibility::Private => json::from_bytes(&index.private_value(contract, &key)?.unwrap_or_default()),
        };
        state.values.push(ContractValue { key, value, is_public: visibility == Visibility::Public });
    }
    Ok(state)
}

/// Fails if the chain's rules are older than contracts.
pub(super) fn require_rules(node: &Node) -> Result<(), Problem> {
    let version = node.ledger().rules_version(&node.view())?;
    if version >= 3 { Ok(()) } else { Err(Problem::new(Code::NodeContractOldRules)) }
}

fn leaf(mut index: LedgerIndex<'_>, contract: ContractId) -> Result<ContractLeaf, Problem> {
    index.contract(contract)?.ok_or_else(|| Problem::new(Rule::ContractAbsent))
}

/// Returns a contract, followed by the predecessors whose values it inherits.
fn lineage(mut index: LedgerIndex<'_>, contract: ContractId) -> Result<Vec<ContractId>, Problem> {
    leaf(index, contract)?;
    let (mut lineage, mut next) = (Vec::new(), Some(contract));
    while let Some(contract) = next.filter(|_| lineage.len() <= MAX_PREDECESSORS) {
        lineage.push(contract);
        next = index.settings(contract)?.predecessor;
    }
    Ok(lineage)
}

/// Returns the contract with this code and these parameters that `member` already follows.
fn find_same(node: &Node, member: MemberId, code: &Digest, parameters: &[u8]) -> Result<Option<ContractId>, Problem> {
    let view = node.view();
    let mut index = LedgerIndex::new(&view);
    for follow in index.follows(member)? {
        if leaf(index, follow.contract)?.code == *code && index.contract_parameters(follow.contract)? == parameters {
            return Ok(Some(follow.contract));
        }
    }
    Ok(None)
}

fn unused_number(node: &Node) -> Result<ContractId, Problem> {
    let used = LedgerIndex::new(&node.view()).contracts()?;
    Ok((1..=u32::MAX).map(ContractId).find(|number| used.binary_search(number).is_err()).unwrap_or(ContractId(0)))
}

/// Returns the contract that an event created. After a retry, the event may be that of an earlier attempt.
fn created_by(node: &Node, receipt: &LedgerReceipt) -> Result<ContractId, Problem> {
    let (event, _) = event_with_receipt(node, LeafIndex(receipt.index))?;
    match EventBody::decode(event.head().kind, event.body()) {
        Ok(EventBody { act: Act::ContractCreate(fields), .. }) => Ok(fields.contract),
        _ => Err(Problem::new(Code::NodeIndex)),
    }
}

const MAX_ATTEMPTS: usize = 8;
