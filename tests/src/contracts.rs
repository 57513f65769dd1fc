//! Ledger contracts on a synthetic chain, and proofs of their public values.

use crate::ledger::{CertifiedHeader, Ledger};
use medproof_core::{
    hash::{Digest, sha256},
    identity::MemberId,
    leaf::{ContractId, ContractLeaf, Leaf},
    proof::{ContractValueKey, LookupKey, Proof},
    prove::required_paths,
    state::Path,
};

/// Returns the code hash of a contract. Each contract has its own code.
pub fn code(contract: u32) -> Digest {
    sha256(format!("contract {contract}").as_bytes())
}

/// Returns the lookup key of a contract's public value.
pub fn value_key(contract: u32, key: &str) -> LookupKey {
    LookupKey::ContractValue(ContractValueKey::new(ContractId(contract), key).expect("1 to 128 bytes"))
}

impl Ledger {
    /// Writes a contract of member 3, its code's frozen flag and some public values.
    pub fn put_contract(&mut self, contract: u32, is_frozen: bool, values: &[(&str, &str)]) {
        let (id, code) = (ContractId(contract), code(contract));
        self.put(self.paths().contract(id), &Leaf::Contract(ContractLeaf { code, owner: MemberId(3) }));
        self.put(self.paths().contract_code(&code), &Leaf::ContractFrozen(is_frozen));
        for (key, value) in values {
            self.put(self.paths().contract_value(id, key), &Leaf::ContractValue((*value).into()));
        }
    }

    /// Returns the paths of a contract, its frozen flag and one of its values.
    pub fn contract_paths(&self, contract: u32, key: &str) -> [Path; 3] {
        let (paths, id) = (self.paths(), ContractId(contract));
        [paths.contract(id), paths.contract_code(&code(contract)), paths.contract_value(id, key)]
    }

    /// Builds the honest proof of a contract's value from the current state, under the header of `block`.
    pub fn prove_contract_value(&self, block: &CertifiedHeader, contract: u32, key: &str) -> Proof {
        let key = value_key(contract, key);
        let paths = required_paths(&self.paths(), &self.tree, &[vec![key.clone()]]).expect("consistent leaves");
        self.prove_paths(block, key, &Vec::from_iter(paths))
    }

    /// Builds a proof that claims to answer `key` and covers `paths`.
    pub fn prove_paths(&self, block: &CertifiedHeader, key: LookupKey, paths: &[Path]) -> Proof {
        let state = self.tree.prove(paths).expect("a few paths");
        Proof::new(vec![key], Vec::new(), block.header.clone(), block.certificate.clone(), state).expect("one key")
    }
}
