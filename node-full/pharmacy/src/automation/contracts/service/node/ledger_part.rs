//! The ledger part of a node contract. All members that run the same code must share one.

use super::store::NodeContract;
use crate::automation::contracts::service::{code, ledger};
use medproof_basics::code::Code;
use medproof_contracts::{Program, sdk::Value};
use medproof_core::{hash::Digest, leaf::ContractId};
use medproof_ledger::{index::LedgerIndex, node::Node};
use medproof_platform::{
    api::problem::Problem,
    submit::{Submitter, call::MemberRequest},
};
use medproof_rules::{
    Rule,
    body::{Act, Blob, ContractCreate},
    contract::{ContractLeaves, TriggerSet},
};

/// Follows the program's ledger part, and creates it if necessary. Returns its number, unless the program has none.
pub(super) async fn join(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    program: &Program,
) -> Result<Option<u32>, Problem> {
    if program.manifest()?.ledger.is_none() {
        return Ok(None);
    }
    // Each step depends only on the ledger's state, so a retry needs no request ID.
    let (call, code) = (&MemberRequest { id: Digest::ZERO, ..*call }, program.hash());
    ledger::require_rules(submitter.node)?;
    code::ensure_published(submitter, call, &code).await?;
    for _ in 0..MAX_ATTEMPTS {
        let (contract, exists) = find(submitter.node, &code)?;
        if exists {
            ledger::follow(submitter, call, contract).await?;
            return Ok(Some(contract.0));
        }
        let (triggers, parameters) = (TriggerSet::default(), Blob(Value::Null.to_bytes()));
        let fields = ContractCreate { contract, code, is_shared: true, predecessor: None, triggers, parameters };
        match call.submit(submitter, Act::ContractCreate(fields)).await {
            // Members that create the part at once choose the same number. All but one lose, and find it next time.
            Err(problem) if problem.known() == Some(Code::Rule(Rule::ContractPresent)) => {}
            sent => return sent.map(|_| Some(contract.0)),
        }
    }
    Err(Problem::new(Code::NodeBusy).retry_after_s(1))
}

/// Leaves the ledger part of a contract that is off, unless another contract of the member uses it.
pub(super) async fn leave(
    submitter: Submitter<'_>,
    call: &MemberRequest<'_>,
    old: &NodeContract,
) -> Result<(), Problem> {
    let all = NodeContract::all(&submitter.node.view(), Some(old.member()))?;
    match old.ledger_part {
        Some(part) if !all.iter().any(|other| other.is_on && other.ledger_part == Some(part)) => {
            ledger::leave(submitter, &MemberRequest { id: Digest::ZERO, ..*call }, ContractId(part)).await
        }
        _ => Ok(()),
    }
}

/// Returns the lowest number that is either the part of `code` (true) or unused (false). A part beyond an unused
/// number does not count, because somebody could later create one below it.
fn find(node: &Node, code: &Digest) -> Result<(ContractId, bool), Problem> {
    let view = node.view();
    let mut index = LedgerIndex::new(&view);
    for contract in (1..=u32::MAX).map(ContractId) {
        let Some(leaf) = index.contract(contract)? else { return Ok((contract, false)) };
        if leaf.code != *code {
            continue;
        }
        // A contract with a predecessor would inherit values that other code wrote.
        let settings = index.settings(contract)?;
        let is_plain = settings.predecessor.is_none() && index.contract_parameters(contract)? == Value::Null.to_bytes();
        if settings.is_shared && is_plain {
            return Ok((contract, true));
        }
    }
    Err(Problem::new(Rule::ContractTooMany))
}

const MAX_ATTEMPTS: usize = 8;
