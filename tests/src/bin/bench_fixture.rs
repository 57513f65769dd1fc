//! Writes the fixture for `tests/conformance/nodejs/bench.mjs` into the directory given as the first argument.
//!
//! The fixture's ledger has several products, one of them with 2^20 packs. Seven of its ten validators signed the
//! block.

use base64::{Engine, engine::general_purpose::STANDARD};
use medproof_core::{
    bundle::Bundle,
    certificate::precommit_message,
    encoding::{Message, WireFormat},
    identity::MemberId,
    keys::KeyNumber,
    leaf::Product,
    proof::{Proof, QrProof},
    state::{Path, TerminalNodeContents},
};
use medproof_tests::{
    crowd::{large_ledger, loose_serials, pallet_serials},
    ledger::{CertifiedHeader, Ledger, TestValidators},
    safety::recall,
    stock::{self, LOT, amoxicillin, gtin, pack_id, pack_scan, product_code, unit_scan},
};
use serde_json::{Value, json};
use std::{path::PathBuf, process::ExitCode};

fn main() -> ExitCode {
    let Some(folder) = std::env::args_os().nth(1).map(PathBuf::from) else {
        eprintln!("usage: bench_fixture FOLDER");
        return ExitCode::from(2);
    };
    let written = std::fs::create_dir_all(&folder)
        .and_then(|()| std::fs::write(folder.join("bench.json"), serde_json::to_vec(&fixture())?));
    if let Err(error) = written {
        eprintln!("{}: {error}", folder.display());
        return ExitCode::FAILURE;
    }
    ExitCode::SUCCESS
}

fn fixture() -> Value {
    let mut ledger = large_ledger(1 << 20, TestValidators::new("bench", &[1; 10]));
    ledger.put_product(1, Product { info_hash: amoxicillin().hash(), ..stock::product() });
    ledger.start_safety_list();
    ledger.put_safety_entry(recall(1, "RECALLED"));
    let anchor = ledger.anchor();
    let block = ledger.seal(1_000);
    let message = precommit_message(&ledger.chain_id, block.header.height(), 0, &block.header.hash());
    let signers = block.certificate.signers().iter();
    let signatures: Vec<_> = signers
        .map(|(index, signature)| {
            let key = ledger.quorum.set.validators()[usize::from(index)].key;
            json!({"key": base64(&key.0), "signature": base64(&signature.0)})
        })
        .collect();
    let pallet = pallet(&ledger, &block);
    json!({
        "now_ms": (block.header.time().0 + 1_000).to_string(),
        "anchor": base64(&anchor.to_bytes()),
        "message": base64(&message),
        "signatures": signatures,
        "packs": loose_serials(2).iter().map(|serial| pack(&ledger, &block, serial)).collect::<Vec<_>>(),
        "responses": responses(&ledger, &block, &pallet["proof"]),
        "pallet": pallet,
    })
}

/// Returns a node's responses to a check of the pallet, by path.
fn responses(ledger: &Ledger, block: &CertifiedHeader, proof: &Value) -> Value {
    let list = ledger.prove_safety_list(block, &[ledger.paths().safety_slice(&product_code(1))], usize::MAX);
    let product = ledger.prove(block, &[&format!("]d201{}", gtin(1))]).to_bytes();
    let names = Bundle { proof: product, product: Some(amoxicillin()), issuer: None, chains: Vec::new() };
    json!({
        "/v1/updates": base64(&ledger.update(Vec::new(), block, None).to_bytes()),
        "/v1/safety": base64(&list.to_bytes()),
        "/v1/bundles": base64(&names.to_bytes()),
        "/v1/proofs": proof,
    })
}

fn pallet(ledger: &Ledger, block: &CertifiedHeader) -> Value {
    let serials = pallet_serials();
    let scans: Vec<String> = serials.iter().map(|serial| pack_scan(1, serial)).chain([unit_scan(1)]).collect();
    let proof = ledger.prove(block, &scans.iter().map(String::as_str).collect::<Vec<_>>());
    json!({"scans": scans, "proof": base64(&proof.to_bytes()), "hashed": hash_inputs(ledger, &proof, &serials)})
}

fn pack(ledger: &Ledger, block: &CertifiedHeader, serial: &str) -> Value {
    let scan = pack_scan(1, serial);
    let proof = ledger.prove(block, &[&scan]);
    let short = QrProof::from_proof(&proof).expect("has a short form");
    json!({
        "scan": scan,
        "proof": base64(&proof.to_bytes()),
        "qr": base64(&short.to_bytes()),
        "hashed": hash_inputs(ledger, &proof, &[serial.to_owned()]),
    })
}

/// Returns every input that a verifier of `proof` must hash, in Base64: paths, leaves, inner nodes and the header.
///
/// Inner nodes are placeholders of the right length, since hashing time depends only on length.
fn hash_inputs(ledger: &Ledger, proof: &Proof, serials: &[String]) -> Vec<String> {
    let code = product_code(1).to_wire();
    let packs: Vec<_> = serials.iter().map(|serial| pack_id(1, serial).to_wire()).collect();
    let (member, key) =
        (MemberId(2).0.to_be_bytes().to_vec(), [&[0, 0, 0, 2], KeyNumber(1).0.to_be_bytes().as_slice()].concat());
    let lot = [code.as_slice(), &[LOT.len() as u8], LOT.as_bytes()].concat();
    let mut inputs = Vec::new();
    for owner in [&code, &code, &code, &member, &member] {
        inputs.push([b"\x0emedproof owner".as_slice(), &ledger.chain_id.0, &[0], owner].concat());
    }
    for identity in [&code, &lot, &member, &key].into_iter().chain(&packs) {
        inputs.push([b"\x0dmedproof path".as_slice(), &ledger.chain_id.0, &[0, 0], identity].concat());
    }
    inputs.push([b"\x0fmedproof header".as_slice(), proof.header().raw()].concat());
    let ends: Vec<_> = proof.state().ends().collect();
    for end in &ends {
        if let TerminalNodeContents::Leaf(value) = end.terminal {
            inputs.push(value.to_vec());
        }
        inputs.push(vec![0; 64]);
    }
    let inner = inner_nodes(&ends.iter().map(|end| (end.path, end.depth_bits)).collect::<Vec<_>>());
    inputs.extend(std::iter::repeat_n(vec![0; 64], inner));
    inputs.iter().map(|input| base64(input)).collect()
}

/// Counts the inner tree nodes above the terminal nodes of a proof. Each terminal node is given as its path and its
/// depth in bits.
fn inner_nodes(ends: &[(Path, u8)]) -> usize {
    let mut nodes = std::collections::BTreeSet::new();
    for (path, depth_bits) in ends {
        nodes.extend((0..*depth_bits).map(|depth| (depth, path.truncated(usize::from(depth)))));
    }
    nodes.len()
}

fn base64(bytes: &[u8]) -> String {
    STANDARD.encode(bytes)
}
