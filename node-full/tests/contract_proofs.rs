//! Proofs of contract values: anyone can verify a public value or its absence, and nobody gets private data.

use crate::{
    goods::amoxicillin,
    supply_chain::{AUTHORITY, HOSPITAL, MAKER, SupplyChain, scan, scans},
    test_node::{GTIN, TestResponse},
};
use axum::http::StatusCode;
use medproof_basics::keyring::to_hex;
use medproof_core::{
    encoding::Message,
    identity::ProductCode,
    leaf::{Leaf, LeafFamily},
    plain::{Client, ContractValue, message_from_text},
    proof::Proof,
    state::{Path, Prefix, TerminalNodeContents},
};
use medproof_rules::body::{Act, ProductRegister};
use medproof_server::access::{PurposeOfUse, StaffRole};
use medproof_tests::scans::clients::dispenser;
use serde_json::{Value, json};

#[tokio::test(flavor = "multi_thread")]
async fn anyone_can_verify_a_contracts_value_and_its_absence() {
    let chain = SupplyChain::new().await;
    assert_eq!(verify(&chain, u32::MAX, "overrides").await.status, "no-contract");
    let (id, contract) = enable_limit(&chain).await;
    let absent = verify(&chain, id, "overrides").await;
    assert_eq!((absent.status, absent.owner, absent.frozen), ("absent", Some(MAKER.0), Some(false)));
    assert_eq!(json!(absent.code_hash), contract["code"]["hash"]);

    let uri = format!("/v1/contracts/{id}/proof?key=overrides");
    let outdated = get(&chain, &uri, BYTES).await.body;
    override_limit(&chain, id).await;
    let present = verify(&chain, id, "overrides").await;
    assert_eq!((present.status, present.value.as_deref(), present.freshness), ("present", Some("1"), Some("fresh")));

    let mut client = client(&chain).await;
    let short = message_from_text(&get(&chain, &uri, "text/plain").await.text()).expect("a QR proof");
    let [short, outdated] = [short, outdated]
        .map(|proof| client.verify_contract_value(id, "overrides", &proof, chain.0.now_ms(), &dispenser()).unwrap());
    assert_eq!(short.value.as_deref(), Some("1"));
    assert_eq!((outdated.status, outdated.reason), ("not-proved", Some("contract.stale")));

    let freeze = format!("/v1/contract-code/{}/freeze", present.code_hash.expect("a hash"));
    chain.ok(AUTHORITY, &freeze, &json!({ "is_frozen": true })).await;
    let frozen = verify(&chain, id, "overrides").await;
    assert_eq!((frozen.value.as_deref(), frozen.frozen), (Some("1"), Some(true)));

    for key in ["k".repeat(128), "发票 7+1&have=%41#".into()] {
        assert_eq!(verify(&chain, id, &key).await.status, "absent", "{key}");
    }
    let too_long = format!("1/proof?key={}", "k".repeat(129));
    for request in ["1/proof", "1/proof?key=", &too_long, "n1/proof?key=k", "4294967297/proof?key=k"] {
        let response = get(&chain, &format!("/v1/contracts/{request}"), BYTES).await;
        assert_eq!(response.status, StatusCode::BAD_REQUEST, "{request}: {}", response.text());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn no_public_proof_reveals_a_contracts_private_data() {
    let chain = SupplyChain::new().await;
    let (id, _) = enable_limit(&chain).await;
    override_limit(&chain, id).await;
    let secrets = private_leaves(&chain);
    assert!(secrets.len() > 4, "code, settings, parameters, follows and values");

    let private_key = format!("{}/1:{GTIN}", HOSPITAL.0);
    let state = chain.get(MAKER, &format!("/v1/contracts/{id}/state")).await.to_string();
    assert!(state.contains(&private_key), "{state}");
    assert_eq!(verify(&chain, id, &private_key).await.status, "absent");
    let mut uris = vec![format!("/v1/proofs?record={}", to_hex(secrets[0].0.as_bytes()))];
    uris.extend(["S0", "S6", "NONE"].map(|serial| format!("/v1/proofs?code={}", escape(&scan(serial)))));
    for contract in [id, MAKER.0, u32::MAX] {
        uris.extend(
            ["overrides", &private_key].map(|key| format!("/v1/contracts/{contract}/proof?key={}", escape(key))),
        );
    }
    let (mut messages, mut private_neighbours) = (Vec::new(), 0);
    for uri in uris {
        let bytes = get(&chain, &uri, BYTES).await.body;
        let proof = Proof::from_bytes(&bytes).expect("a proof");
        let hashed = proof.state().ends().filter(|end| matches!(end.terminal, TerminalNodeContents::Other(_)));
        private_neighbours += hashed.filter(|end| secrets.iter().any(|(path, _)| *path == end.path)).count();
        messages.extend([bytes, message_from_text(&get(&chain, &uri, "text/plain").await.text()).expect("a QR proof")]);
    }
    // The list of what a member follows lies next to the path of the contract with the member's number.
    assert!(private_neighbours > 0, "no proof of absence ended at private data");
    let bundle = get(&chain, &format!("/v1/bundles?code={}", escape(&scan("S0"))), "*/*").await;
    assert_eq!(bundle.status, StatusCode::OK);
    messages.push(bundle.body);
    for (_, data) in &secrets {
        let salt = &data[..32];
        assert!(!messages.iter().any(|message| message.windows(32).any(|part| part == salt)));
    }

    // A bucket holds every leaf under a prefix that the caller chooses. The refusal must not show whether one exists.
    let product = ProductCode::from_gtin14(RANDOM_SERIALS_GTIN).unwrap();
    let register = ProductRegister { product, info: amoxicillin(), random_serials: true };
    chain.submit(MAKER, Act::ProductRegister(register)).await;
    let prefixes = secrets.iter().map(|(path, _)| to_hex(&path.as_bytes()[..8])).chain(["5000000200000000".into()]);
    for prefix in prefixes {
        let response = get(&chain, &format!("/v1/buckets/64/{prefix}?product={RANDOM_SERIALS_GTIN}"), "*/*").await;
        assert_eq!(response.code(), "request.parameter", "{prefix}");
    }
}

/// Switches on a limit of one pack for the manufacturer's shipments.
async fn enable_limit(chain: &SupplyChain) -> (u32, Value) {
    let admin = chain.0.token_of(MAKER, &[StaffRole::Admin], PurposeOfUse::Hoperat);
    let body = json!({ "code": "controlled-limit", "parameters": { "products": [GTIN], "max_packs": 1 } });
    let response = chain.0.call("POST", "/v1/contracts", Some(&admin), &body.to_string()).await;
    assert!(response.status.is_success(), "{}", response.text());
    let contract = response.json();
    (contract["id"].as_str().unwrap().parse().unwrap(), contract)
}

/// Ships two packs despite the limit, so that the contract publishes `overrides`.
async fn override_limit(chain: &SupplyChain, contract: u32) {
    let (token, reason) = (chain.token(MAKER), format!("contract={contract}&reason=Emergency"));
    let headers = [("authorization", token.as_str()), ("medproof-override", &reason)];
    let uri = format!("/v1/packs/ship?consignee={}", HOSPITAL.0);
    let response = chain.0.call_with("POST", &uri, &headers, &scans(&["S6", "S7"]).to_string()).await;
    assert!(response.status.is_success(), "{}", response.text());
}

/// Returns the paths and contents of all private contract leaves in the node's state.
fn private_leaves(chain: &SupplyChain) -> Vec<(Path, Vec<u8>)> {
    let family = Prefix::new(&Path::new([(LeafFamily::Contracts as u8) << 4; 32]), 4);
    let all = chain.0.node.view().prove_bucket(&family, &[]).unwrap().expect("few leaves");
    let private = |(path, value)| match Leaf::from_value(value) {
        Ok(Leaf::ContractData(data)) => Some((path, data)),
        _ => None,
    };
    all.as_state_proof().leaves().filter_map(private).collect()
}

async fn verify(chain: &SupplyChain, contract: u32, key: &str) -> ContractValue {
    let proof = get(chain, &format!("/v1/contracts/{contract}/proof?key={}&have=0", escape(key)), BYTES).await;
    assert_eq!(proof.status, StatusCode::OK, "{}", proof.text());
    client(chain).await.verify_contract_value(contract, key, &proof.body, chain.0.now_ms(), &dispenser()).unwrap()
}

async fn client(chain: &SupplyChain) -> Client {
    Client::new(&get(chain, "/v1/anchor", "*/*").await.body).expect("an anchor")
}

/// Sends a request without a token.
async fn get(chain: &SupplyChain, uri: &str, accept: &str) -> TestResponse {
    chain.0.call_with("GET", uri, &[("accept", accept)], "").await
}

fn escape(text: &str) -> String {
    text.bytes().map(|byte| format!("%{byte:02X}")).collect()
}

const BYTES: &str = "application/vnd.medproof.proof";
const RANDOM_SERIALS_GTIN: &str = "09504000059125";
