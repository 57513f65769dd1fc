//! Test vectors for the public values of ledger contracts: present, absent, forged, hidden and outdated.

use super::case::{VectorCase, decimal};
use crate::{
    contracts::{code, value_key},
    ledger::{CertifiedHeader, Ledger, TestValidators},
    stock::pack_scan,
};
use medproof_core::{
    anchor::Anchor,
    encoding::Message,
    leaf::{Leaf, MAX_CONTRACT_KEY_BYTES, MAX_CONTRACT_VALUE_BYTES},
    proof::QrProof,
    state::Path,
};
use serde_json::{Value, json};

const KEY: &str = "overrides";

/// A chain with two contracts. The second one is frozen.
#[derive(Clone)]
struct ContractFixture {
    ledger: Ledger,
    anchor: Anchor,
    block: CertifiedHeader,
}

pub(super) fn cases() -> Vec<Value> {
    let fixture = ContractFixture::new();
    [proved, forged, malformed_keys, odd_leaves, outdated].iter().flat_map(|cases| cases(&fixture)).collect()
}

fn proved(fixture: &ContractFixture) -> Vec<Value> {
    let (long_key, long_value) = ("k".repeat(MAX_CONTRACT_KEY_BYTES), "药".repeat(MAX_CONTRACT_VALUE_BYTES / 3));
    let fixture = fixture.then(|ledger| ledger.put_contract(u32::MAX, false, &[(&long_key, &long_value)]));
    let mut cases = Vec::new();
    for (name, contract, key, status, value) in [
        ("present", 1, KEY, "present", Some("7")),
        ("frozen", 2, KEY, "present", Some("8")),
        ("unicode", 1, "发票/7", "present", Some("已对账\n\"é\"")),
        ("longest", u32::MAX, long_key.as_str(), "present", Some(long_value.as_str())),
        ("absent", 1, "override", "absent", None),
        ("absent-in-capitals", 1, "Overrides", "absent", None),
        ("absent-and-frozen", 2, "发票/7", "absent", None),
        ("no-contract", 3, KEY, "no-contract", None),
        ("no-contract-0", 0, "k", "no-contract", None),
    ] {
        let proof = fixture.ledger.prove_contract_value(&fixture.block, contract, key);
        let short = QrProof::from_proof(&proof).expect("one key");
        let exists = status != "no-contract";
        let hash: String = code(contract).0.iter().map(|byte| format!("{byte:02x}")).collect();
        let expected =
            json!([status, value, exists.then_some(hash), exists.then_some(3), exists.then_some(contract == 2)]);
        for (form, bytes) in [("full", proof.to_bytes()), ("qr", short.to_bytes())] {
            let case = verify(&fixture.case(&format!("{name}/{form}"), bytes), contract, key);
            assert_eq!(shown(&case), expected, "{name}");
            cases.push(case);
        }
    }
    cases
}

fn forged(fixture: &ContractFixture) -> Vec<Value> {
    let ContractFixture { ledger, block, .. } = fixture;
    let [contract, flag, value] = ledger.contract_paths(1, KEY);
    let (other_key, other_contract) = (ledger.contract_paths(1, "发票/7"), ledger.contract_paths(2, KEY));
    let unsigned = |change: &dyn Fn(&mut Ledger)| {
        let mut ledger = ledger.clone();
        change(&mut ledger);
        ledger.prove_contract_value(block, 1, KEY).to_bytes()
    };
    let (root, other, incomplete) = ("trust.state.root", "trust.proof.other-scan", "trust.proof.incomplete");
    [
        ("changed-value", unsigned(&|ledger| ledger.put_contract(1, false, &[(KEY, "0")])), root),
        ("changed-flag", unsigned(&|ledger| ledger.put_contract(1, true, &[])), root),
        ("hidden-value", unsigned(&|ledger| ledger.remove(&value)), root),
        ("hidden-contract", unsigned(&|ledger| ledger.remove(&contract)), root),
        ("another-key", ledger.prove_contract_value(block, 1, "发票/7").to_bytes(), other),
        ("an-absent-key", ledger.prove_contract_value(block, 1, "override").to_bytes(), other),
        ("another-contract", ledger.prove_contract_value(block, 2, KEY).to_bytes(), other),
        ("a-pack", ledger.prove(block, &[&pack_scan(1, "S1")]).to_bytes(), other),
        ("another-keys-value", fixture.covering(&other_key), incomplete),
        ("another-keys-absence", fixture.covering(&ledger.contract_paths(1, "override")), incomplete),
        ("another-contracts-value", fixture.covering(&[contract, flag, other_contract[2]]), incomplete),
        ("another-codes-flag", fixture.covering(&[contract, other_contract[1], value]), incomplete),
        ("no-contract-leaf", fixture.covering(&[flag, value]), incomplete),
        ("no-flag", fixture.covering(&[contract, value]), incomplete),
        ("no-value", fixture.covering(&[contract, flag]), incomplete),
        ("one-leaf-more", fixture.covering(&[contract, flag, value, other_key[2]]), "trust.proof.superfluous"),
        ("no-proof", Vec::new(), "trust.message.truncated"),
    ]
    .map(|(name, proof, reason)| refused(&fixture.case(&format!("forged/{name}"), proof), KEY, reason))
    .into()
}

fn malformed_keys(fixture: &ContractFixture) -> Vec<Value> {
    let proof = fixture.proof();
    let start = proof.windows(KEY.len()).position(|part| part == KEY.as_bytes()).expect("the key");
    let with = |offset: usize, byte: u8| [&proof[..offset], &[byte], &proof[offset + 1..]].concat();
    [
        ("empty", "", proof.clone(), "contract.malformed-key"),
        ("129-bytes", "药".repeat(43).as_str(), proof.clone(), "contract.malformed-key"),
        ("empty-in-the-proof", KEY, with(start - 1, 0), "trust.message.bounds"),
        ("129-bytes-in-the-proof", KEY, with(start - 1, 129), "trust.message.bounds"),
        ("no-utf-8-in-the-proof", KEY, with(start, 0xff), "trust.message.text"),
    ]
    .map(|(name, key, proof, reason)| refused(&fixture.case(&format!("key/{name}"), proof), key, reason))
    .into()
}

/// Builds cases in which the quorum signed leaves that this client must not read as a value or an absence.
fn odd_leaves(fixture: &ContractFixture) -> Vec<Value> {
    let paths = fixture.ledger.contract_paths(1, KEY);
    let case = |name: &str, fixture: ContractFixture, reason| {
        refused(&fixture.case(&format!("leaf/{name}"), fixture.covering(&paths)), KEY, reason)
    };
    let mut cases = vec![case("flag-missing", fixture.then(|ledger| ledger.remove(&paths[1])), "trust.proof.dangling")];
    let mut put = |name: &str, path, value, reason| {
        cases.push(case(name, fixture.then(|ledger| ledger.put_value(path, value)), reason));
    };
    for (name, path) in ["contract", "flag", "value"].into_iter().zip(paths) {
        put(&format!("{name}-newer-version"), path, vec![1], "trust.newer-client.leaf");
        put(&format!("{name}-newer-type"), path, vec![0, 99], "trust.newer-client.leaf");
        put(&format!("{name}-is-data"), path, Leaf::ContractData(vec![0; 32]).to_value(), "trust.proof.leaf-type");
    }
    let too_long = [&[0, 22, 3, 133][..], &[b'a'; MAX_CONTRACT_VALUE_BYTES + 1]].concat();
    for (name, path, value) in [
        ("contract-cut", paths[0], vec![0, 21, 1]),
        ("flag-2", paths[1], vec![0, 20, 2]),
        ("value-empty", paths[2], vec![0, 22, 0, 0]),
        ("value-no-utf-8", paths[2], vec![0, 22, 0, 1, 0xff]),
        ("value-901-bytes", paths[2], too_long),
        ("data-without-salt", paths[2], vec![0, 23, 0, 1, 0]),
    ] {
        put(name, path, value, "trust.proof.leaf");
    }
    cases
}

fn outdated(fixture: &ContractFixture) -> Vec<Value> {
    let time = fixture.block.header.time().0;
    let later = fixture.then(|ledger| ledger.put_contract(1, false, &[(KEY, "8"), ("new", "1")]));
    let update = later.ledger.update(Vec::new(), &later.block, None);
    let mut cases = Vec::new();
    for (subject, contract, key, status) in
        [("value", 1, KEY, "present"), ("absence", 1, "new", "absent"), ("no-contract", 3, KEY, "no-contract")]
    {
        let proof = fixture.ledger.prove_contract_value(&fixture.block, contract, key).to_bytes();
        let at =
            |name: &str, now_ms| VectorCase { now_ms, ..fixture.case(&format!("age/{subject}/{name}"), proof.clone()) };
        for (case, reason) in [
            (at("fresh-to-the-last", time + 300_000), None),
            (at("stale", time + 300_001), Some("contract.stale")),
            (at("future", time - 30_001), Some("contract.future")),
            (at("carried", time + 86_400_000).policy("holder", "carried"), None),
            (at("carried-too-long", time + 86_400_001).policy("holder", "carried"), Some("contract.stale")),
            (at("older-header", time + 2_000).update(&update), Some("contract.stale")),
            (
                at("carried-older-header", time + 2_000).update(&update).policy("holder", "carried"),
                Some("contract.stale"),
            ),
            (at("period-over", time + 8_000_000_000), Some("trust.needs-new-anchor")),
        ] {
            let case = verify(&case, contract, key);
            let expected = json!([reason.map_or(status, |_| "not-proved"), reason]);
            assert_eq!(json!([case["expect"]["status"], case["expect"]["reason"]]), expected, "{}", case["name"]);
            cases.push(case);
        }
    }
    cases
}

impl ContractFixture {
    fn new() -> Self {
        let mut ledger = Ledger::new("contracts", TestValidators::new("contracts", &[1; 4]));
        let anchor = ledger.anchor();
        ledger.add_product(1);
        ledger.add_pack(1, "S1");
        ledger.put_contract(1, false, &[(KEY, "7"), ("发票/7", "已对账\n\"é\"")]);
        ledger.put_contract(2, true, &[(KEY, "8")]);
        let block = ledger.seal(60_000);
        Self { ledger, anchor, block }
    }

    /// Returns the chain one second later, after `change`.
    fn then(&self, change: impl FnOnce(&mut Ledger)) -> Self {
        let mut next = self.clone();
        change(&mut next.ledger);
        next.block = next.ledger.seal(1_000);
        next
    }

    fn proof(&self) -> Vec<u8> {
        self.ledger.prove_contract_value(&self.block, 1, KEY).to_bytes()
    }

    /// Builds a proof that names the first contract's key and covers `paths`.
    fn covering(&self, paths: &[Path]) -> Vec<u8> {
        self.ledger.prove_paths(&self.block, value_key(1, KEY), paths).to_bytes()
    }

    fn case(&self, name: &str, proof: Vec<u8>) -> VectorCase {
        let now_ms = self.block.header.time().0 + 1_000;
        VectorCase::new(&format!("contract/{name}"), &self.anchor, "", proof, now_ms).policy("holder", "online")
    }
}

/// Asserts that the proof for the first contract is refused for `reason`, and returns the case as JSON.
fn refused(case: &VectorCase, key: &str, reason: &str) -> Value {
    let json = verify(case, 1, key);
    assert_eq!(json["expect"]["reason"], reason, "{}", case.name);
    json
}

/// Verifies the case and returns it as JSON. Asserts that a refused proof shows nothing about the contract.
fn verify(case: &VectorCase, contract: u32, key: &str) -> Value {
    let found =
        case.client().verify_contract_value(contract, key, &case.proof, case.now_ms, &case.policy).expect("a policy");
    let mut json = case.inputs();
    json["contract"] = json!(contract);
    json["key"] = json!(key);
    json["expect"] = decimal(&json!(found));
    assert!(found.reason.is_none() || shown(&json) == json!(["not-proved", null, null, null, null]), "{}", case.name);
    json
}

/// Returns what a case's result says about the contract.
fn shown(case: &Value) -> Value {
    ["status", "value", "code_hash", "owner", "frozen"].iter().map(|field| case["expect"][field].clone()).collect()
}
