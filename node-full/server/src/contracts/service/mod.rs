//! Operations on contracts, wherever they run.

pub(crate) mod activity;
pub(crate) mod alerts;
pub(crate) mod code;
mod form;
pub(crate) mod ledger;
pub(crate) mod preview;
pub(crate) mod trial;

use super::types::{Contract, ContractAnswer, ContractList, ContractQueryRequest, ContractState, NewContract};
use crate::{
    api::{page::Page, problem::Problem},
    events::service::call::MemberRequest,
    services::Services,
};
use medproof_core::{identity::MemberId, leaf::ContractId};
use medproof_rules::Rule;
use std::fmt;
use tokio::task::block_in_place;

/// The ID of a contract.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ContractKey {
    /// A contract on the ledger, written `3`.
    Ledger(ContractId),
    /// One of a member's node contracts, written `n3`.
    Node(u32),
}

impl ContractKey {
    pub(crate) fn parse(text: &str) -> Result<Self, Problem> {
        let key = match text.strip_prefix('n') {
            Some(number) => number.parse().map(Self::Node),
            None => text.parse().map(ContractId).map(Self::Ledger),
        };
        key.map_err(|_| Problem::new(Rule::ContractAbsent))
    }

    /// Returns the number of a ledger contract.
    pub(crate) fn on_ledger(self) -> Result<ContractId, Problem> {
        if let Self::Ledger(contract) = self { Ok(contract) } else { Err(Problem::new(Rule::ContractAbsent)) }
    }
}

impl fmt::Display for ContractKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Ledger(contract) => write!(formatter, "{}", contract.0),
            Self::Node(number) => write!(formatter, "n{number}"),
        }
    }
}

/// Lists the contracts and the available code.
pub(crate) fn list(services: &Services, member: MemberId) -> Result<ContractList, Problem> {
    let (contracts, others) = ledger::list(services, member)?;
    Ok(ContractList { contracts, others, available: code::list(services, member)? })
}

/// Returns one contract.
pub(crate) fn show(services: &Services, member: MemberId, key: ContractKey) -> Result<Contract, Problem> {
    ledger::describe(services, member, key.on_ledger()?)
}

/// Switches a new contract on.
pub(crate) async fn enable(
    services: &Services,
    call: &MemberRequest<'_>,
    new: &NewContract,
) -> Result<Contract, Problem> {
    let member = call.caller.member;
    let program = block_in_place(|| code::program(services, member, &code::find(services, member, &new.code)?))?;
    let parameters = form::complete(services, &program.manifest()?.parameters, &new.parameters)?;
    let replaces = new.replaces.as_deref().map(ContractKey::parse).transpose()?;
    let predecessor = replaces.map(ContractKey::on_ledger).transpose()?;
    let key = ContractKey::Ledger(ledger::create(services, call, &program, &parameters, predecessor).await?);
    block_in_place(|| show(services, member, key))
}

/// Switches an existing contract on.
pub(crate) async fn follow(
    services: &Services,
    call: &MemberRequest<'_>,
    key: ContractKey,
) -> Result<Contract, Problem> {
    ledger::follow(services, call, key.on_ledger()?).await?;
    block_in_place(|| show(services, call.caller.member, key))
}

/// Switches a contract off.
pub(crate) async fn leave(
    services: &Services,
    call: &MemberRequest<'_>,
    key: ContractKey,
) -> Result<Contract, Problem> {
    ledger::leave(services, call, key.on_ledger()?).await?;
    block_in_place(|| show(services, call.caller.member, key))
}

/// Asks a contract a question.
pub(crate) fn query(
    services: &Services,
    member: MemberId,
    key: ContractKey,
    query: &ContractQueryRequest,
) -> Result<ContractAnswer, Problem> {
    ledger::query(services, member, key.on_ledger()?, query)
}

/// Lists a contract's stored values.
pub(crate) fn state(
    services: &Services,
    member: MemberId,
    key: ContractKey,
    page: Page,
) -> Result<ContractState, Problem> {
    show(services, member, key)?;
    ledger::state(services, key.on_ledger()?, page)
}
