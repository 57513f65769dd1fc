//! Asks a member's ledger contracts about goods before any event exists, so that goods-in can answer each scan, and so that
//! they also check counted goods.

use medproof_basics::{
    clock::day_of,
    error::{NodeError, Result},
};
use medproof_contracts::{Budget, manifest::BilingualText};
use medproof_core::{event::EventKind, hash::Digest, identity::MemberId, leaf::ContractId};
use medproof_ledger::{contracts, index::LedgerIndex, node::Node};
use medproof_rules::{
    ReadError, Refusal, Rule,
    contract::{
        ContractLeaves, ContractRefusal, ContractRunner, ContractState, NoticeKind, RunError, TriggerEvent, TriggerLot,
    },
};

/// A contract's objection to goods.
#[derive(Clone, Debug)]
pub(crate) struct Objection {
    pub(crate) contract: ContractId,
    /// The error that reports the objection as a refusal.
    pub(crate) error: NodeError,
    /// The contract's sentence, if it would accept the goods into quarantine.
    pub(crate) quarantine: Option<BilingualText>,
}

/// Runs the contracts that an event of `kind` with these lots would run. Nothing is written.
pub(crate) fn objections(
    node: &Node,
    mut index: LedgerIndex<'_>,
    member: MemberId,
    (kind, counterparty): (EventKind, Option<MemberId>),
    lots: Vec<TriggerLot>,
) -> Result<Vec<Objection>> {
    let today = day_of(node.clock().now());
    let event = TriggerEvent { kind, sender: member, today, counterparty, lots, argument: Vec::new() };
    let mut objections = Vec::new();
    for (contract, code) in index.triggered(member, kind)? {
        let parameters = index.contract_parameters(contract)?;
        let (cause, is_quarantine) =
            match Budget::Propose.run(&code, &parameters, &event, &mut Committed { index, contract, code }) {
                Ok(output) => {
                    let quarantine = output.notices.into_iter().find(|notice| notice.kind == NoticeKind::Quarantine);
                    let is_quarantine = output.refusal.is_none();
                    let Some(message) = output.refusal.or(quarantine.map(|notice| notice.message)) else { continue };
                    (Ok(message), is_quarantine)
                }
                Err(RunError::Failed(cause)) => (Err(cause), false),
                Err(RunError::Read(error)) => return Err(error.into()),
            };
        let sentence = |message| contracts::sentence(index, contracts::manifest(index, &code).as_ref(), message);
        let quarantine = cause.as_ref().ok().filter(|_| is_quarantine).map(sentence);
        let rule = if cause.is_ok() { Rule::ContractRefused } else { Rule::ContractFailed };
        let error =
            contracts::refusal_error(index, Refusal::new(rule), Some(&ContractRefusal { contract, code, cause }));
        objections.push(Objection { contract, error, quarantine });
    }
    Ok(objections)
}

/// A contract's state in the newest block.
struct Committed<'a> {
    index: LedgerIndex<'a>,
    contract: ContractId,
    code: Digest,
}

impl ContractState for Committed<'_> {
    fn code(&mut self) -> std::result::Result<Vec<u8>, ReadError> {
        self.index.code(&self.code).map(Option::unwrap_or_default).map_err(|error| ReadError::Store(error.into()))
    }

    fn get(&mut self, key: &str) -> std::result::Result<Option<Vec<u8>>, ReadError> {
        self.index.private_value(self.contract, key).map_err(|error| ReadError::Store(error.into()))
    }
}
