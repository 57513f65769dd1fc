//! The lying node's ledger contracts, its lies about their values, and the answers that every client must give.

use super::NodeBehaviour::{self, Error, Fork, Garbage, Honest, Impostor, Incomplete, Old, Renamed, Tampered};
use crate::{
    contracts::value_key,
    ledger::{CertifiedHeader, Ledger},
};
use medproof_core::proof::Proof;
use serde_json::{Value, json};

/// A check of a contract's value against some nodes, and its expected result.
#[derive(Clone, Debug)]
pub struct ContractValueCase {
    pub nodes: Vec<NodeBehaviour>,
    pub contract: u32,
    pub key: &'static str,
    pub status: &'static str,
    pub value: Option<&'static str>,
    pub frozen: Option<bool>,
    pub reason: Option<&'static str>,
}

impl ContractValueCase {
    pub(super) fn to_json(&self) -> Value {
        let nodes: Vec<_> = self.nodes.iter().map(|node| node.name()).collect();
        json!({
            "nodes": nodes, "contract": self.contract, "key": self.key,
            "status": self.status, "value": self.value, "frozen": self.frozen, "reason": self.reason,
        })
    }

    fn refused(&self, nodes: Vec<NodeBehaviour>, reason: &'static str) -> Self {
        Self { nodes, status: "not-proved", value: None, frozen: None, reason: Some(reason), ..*self }
    }
}

/// Returns the honest answers, and every lie alone and next to an honest node.
pub fn contract_value_cases() -> Vec<ContractValueCase> {
    let honest = |contract, key, status, value, frozen| ContractValueCase {
        nodes: vec![Honest],
        contract,
        key,
        status,
        value,
        frozen,
        reason: None,
    };
    // Since yesterday the first value has changed, the second was added, and the third one's contract was created.
    let targets = [
        honest(1, "overrides", "present", Some("2"), Some(true)),
        honest(1, INVOICE, "present", Some("matched, 已对账"), Some(true)),
        honest(3, "overrides", "present", Some("5"), Some(false)),
    ];
    let mut cases = vec![
        honest(2, INVOICE, "absent", None, Some(false)),
        honest(u32::MAX, "overrides", "no-contract", None, None),
        targets[0].refused(vec![Fork, Honest], "trust.fork"),
    ];
    for target in targets {
        for (liar, reason) in LIES {
            cases.push(target.refused(vec![liar], reason));
            cases.push(ContractValueCase { nodes: vec![liar, Honest], ..target });
        }
        cases.push(target);
    }
    cases
}

/// Writes the contracts as they were yesterday.
pub(super) fn register(ledger: &mut Ledger) {
    ledger.put_contract(1, false, &[("overrides", "1"), ("other", "0")]);
    ledger.put_contract(2, false, &[("overrides", "0")]);
}

/// Applies the changes since yesterday.
pub(super) fn apply_recent_events(ledger: &mut Ledger) {
    ledger.put_contract(1, true, &[("overrides", "2"), (INVOICE, "matched, 已对账")]);
    ledger.put_contract(3, false, &[("overrides", "5")]);
}

/// Builds the proof that a node with `behaviour` sends for a contract's value.
pub(super) fn proof(
    ledger: &Ledger,
    block: &CertifiedHeader,
    behaviour: NodeBehaviour,
    contract: u32,
    key: &str,
) -> Proof {
    let [leaf, _, value] = ledger.contract_paths(contract, key);
    match behaviour {
        Impostor => ledger.prove_contract_value(block, contract, "other"),
        Renamed => ledger.prove_paths(block, value_key(contract, key), &ledger.contract_paths(2, "overrides")),
        Incomplete => ledger.prove_paths(block, value_key(contract, key), &[leaf, value]),
        _ => ledger.prove_contract_value(block, contract, key),
    }
}

/// A key that needs escaping in a URL.
const INVOICE: &str = "4/3/发票 7+1&have=%41#";

const LIES: [(NodeBehaviour, &str); 9] = [
    (Tampered, "trust.state.root"),
    (Impostor, "trust.proof.other-scan"),
    (Renamed, "trust.proof.incomplete"),
    (Incomplete, "trust.proof.incomplete"),
    (Old, "contract.stale"),
    (NodeBehaviour::OtherChain, "trust.header.other-chain"),
    (NodeBehaviour::WeakQuorum, "trust.certificate.power-short"),
    (Garbage, "trust.message.magic"),
    (Error, "contract.no-answer"),
];
