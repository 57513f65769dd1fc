//! Tests the ledger explorer's routes.

use crate::test_node::{GTIN, TestNode};
use medproof_basics::keyring::{bytes_from_hex, from_hex, to_hex};
use medproof_core::{
    header::Header,
    identity::MemberId,
    log::{LeafIndex, TreeSize},
};
use medproof_server::access::{PurposeOfUse, StaffRole};
use serde_json::{Value, json};
use std::{sync::Arc, time::Duration};

async fn get(node: &TestNode, token: Option<&str>, path: &str) -> Value {
    let response = node.call("GET", &format!("/v1/ledger/{path}"), token, "").await;
    assert_eq!(response.status, 200, "{path}: {}", response.text());
    response.json()
}

/// Follows `next` to the end, and returns one field of every item.
async fn all(node: &TestNode, token: Option<&str>, list: &str, query: &str, field: &str) -> Value {
    let (mut found, mut before) = (Vec::new(), String::new());
    loop {
        let page = get(node, token, &format!("{list}?most=2&{query}{before}")).await;
        found.extend(page[list].as_array().unwrap().iter().map(|item| item[field].clone()));
        let Some(next) = page["next"].as_u64() else { return json!(found) };
        before = format!("&before={next}");
    }
}

/// Creates a node with a product, a lot, its packs, and one event for each dispensed pack.
async fn after_dispensing(count: usize) -> TestNode {
    let node = TestNode::stocked(count).await;
    let token = node.token(&[StaffRole::Pharmacist], PurposeOfUse::Treat);
    for number in 0..count {
        let scans = json!([format!("(01){GTIN}(21)S{number:05}")]).to_string();
        assert!(node.call("POST", "/v1/packs/dispense", Some(&token), &scans).await.status.is_success());
    }
    node
}

#[tokio::test(flavor = "multi_thread")]
async fn pages_list_every_block_and_event_once() {
    let mut node = after_dispensing(4).await;
    node.stop_consensus().await;
    let tip = node.node.view().tip().unwrap().height().0;
    assert_eq!(all(&node, None, "blocks", "", "height").await, json!((0..=tip).rev().collect::<Vec<_>>()));
    assert_eq!(all(&node, None, "blocks", "with_events=true", "event_count").await, json!([1, 1, 1, 1, 1, 1, 1]));
    assert_eq!(all(&node, None, "events", "", "index").await, json!([6, 5, 4, 3, 2, 1, 0]));
    assert_eq!(all(&node, None, "events", "kind=dispense", "index").await, json!([6, 5, 4, 3]));
    let release = &get(&node, None, "events?kind=lot-release").await["events"][0];
    assert_eq!(all(&node, None, "events", &format!("height={}", release["height"]), "index").await, json!([1]));
    for (path, status) in [
        ("blocks/99999", 404),
        ("blocks/abc", 400),
        ("blocks?most=101", 400),
        ("blocks?most=0", 400),
        ("events?kind=unknown", 400),
        ("events?height=99999", 404),
        ("events?own=true", 401),
        ("inclusions?size=7&indexes=7", 404),
        ("inclusions?size=99&indexes=0", 404),
    ] {
        assert_eq!(node.call("GET", &format!("/v1/ledger/{path}"), None, "").await.status, status, "{path}");
    }
    let proof = node.node.view().inclusion(LeafIndex(3), TreeSize(7)).unwrap().unwrap();
    let hashes: Vec<_> = proof.hashes().iter().map(|hash| to_hex(hash.as_bytes())).collect();
    assert_eq!(get(&node, None, "inclusions?size=7&indexes=0,3").await["proofs"][1], json!(hashes));
}

#[tokio::test(flavor = "multi_thread")]
async fn only_the_senders_staff_see_the_contents_of_an_event() {
    let node = after_dispensing(1).await;
    let auditor = node.token(&[StaffRole::Auditor], PurposeOfUse::Hoperat);
    let own = &get(&node, Some(&auditor), "events?kind=dispense").await["events"][0]["own"];
    assert_eq!(
        (&own["change"]["medicines"][0]["name_en"], &own["items"][0]["serial"]),
        (&json!("Amoxicillin"), &json!("S00000"))
    );
    let path = format!("blocks/{}", own["id"].as_str().unwrap());
    assert_eq!(get(&node, Some(&auditor), &path).await["validators"][0]["member"]["name_en"], "Hospital");
    assert_eq!(all(&node, Some(&auditor), "events", "own=true", "index").await, json!([3, 2, 1, 0]));

    let patient = node.token(&[StaffRole::Patient], PurposeOfUse::Patrqt);
    let stranger = node.token_of(MemberId(77), &[StaffRole::Auditor], PurposeOfUse::Hoperat);
    assert_eq!(all(&node, Some(&stranger), "events", "own=true", "index").await, json!([]));
    for token in [None, Some(&*patient), Some(&*stranger)] {
        for path in ["events", "blocks", &path] {
            let text = get(&node, token, path).await.to_string();
            assert!(text.contains("dispense") && !text.contains("\"own\"") && !text.contains(GTIN), "{text}");
            assert!(token == Some(&*stranger) || !text.contains("Hospital"), "{text}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn blocks_are_found_by_hash_before_and_after_indexing() {
    let node = after_dispensing(32).await;
    let block = get(&node, None, "blocks/2").await;
    let header = Header::from_bytes(&bytes_from_hex(block["header"].as_str().unwrap()).unwrap()).unwrap();
    let hash = block["hash"].as_str().unwrap();
    assert_eq!(from_hex(hash), Some(header.hash().0));
    assert!(block["validators"][0]["signature"].is_string());
    assert_eq!(get(&node, None, &format!("blocks/{}", hash.to_uppercase())).await, block);

    let maintenance = tokio::spawn(Arc::clone(&node.app.services).run_maintenance());
    let indexed = async {
        while node.app.rows.get("block-hash", &header.hash().0).unwrap().is_none() {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(120), indexed).await.unwrap();
    maintenance.abort();
    assert_eq!(get(&node, None, &format!("blocks/{hash}")).await, block);
    assert_eq!(node.call("GET", &format!("/v1/ledger/blocks/{}", "a".repeat(64)), None, "").await.status, 404);
}
