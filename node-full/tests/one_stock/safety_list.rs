//! Tests that letters reach the safety list, as a client verifies it.

use super::{PurposeOfUse, Staff, StaffRole, gtin, letters::LETTERS, public_recalls::check};
use crate::{
    supply_chain::eventually,
    test_node::{GTIN, TestNode},
};
use medproof_basics::clock::Clock;
use medproof_core::{
    answer::Tone,
    client::Client,
    coverage::ItemLabel,
    header::UnixMillis,
    identity::ProductCode,
    leaf::{Leaf, SafetyMeasure, SafetySlice, SafetyStatus},
    safety::SafetyList,
};
use medproof_ledger::index::LedgerIndex;
use serde_json::{Value, json};
use std::sync::Arc;

async fn download(node: &TestNode, slices: &str) -> SafetyList {
    let response =
        node.call("GET", &format!("/v1/safety?slices={slices}"), Some(&Staff::of(node, 1).token()), "").await;
    assert_eq!(response.status, 200, "{}", response.text());
    Client::new(node.node.anchors().in_use().clone())
        .verify_safety_list(&response.body, node.node.clock().now())
        .unwrap()
}

fn code(number: u32) -> ProductCode {
    ProductCode::from_gtin14(&gtin(number)).unwrap()
}

/// Returns the source and class of each entry that covers a batch.
async fn notices(node: &TestNode, number: u32, lot: &str) -> Vec<(bool, u8)> {
    let slice = LedgerIndex::new(&node.node.view()).paths().safety_slice(&code(number));
    let list = download(node, &format!("{:02x}", slice.0)).await;
    let check = list.check(&code(number), &ItemLabel::of_lot(lot), node.node.clock().now());
    assert_eq!(check.gap, None);
    check.matches.iter().map(|(_, entry)| (entry.key.is_report, entry.severity)).collect()
}

async fn as_regulator(node: &TestNode, path: &str, body: Value) -> Value {
    let token = node.token(&[StaffRole::Regulator], PurposeOfUse::Hoperat);
    let response = node.call("POST", path, Some(&token), &body.to_string()).await;
    assert!(response.status.is_success(), "{}", response.text());
    response.json()
}

#[tokio::test(flavor = "multi_thread")]
async fn letters_cover_unknown_batches_until_the_last_is_lifted() {
    let node = TestNode::with_rules_version(5).await;
    let staff = Staff::of(&node, 1);
    let range = |number| json!({ "medicine": gtin(number), "text": "K10~K20, X7" });
    let [first, second] = [staff.letter(range(1)).await, staff.letter(range(1)).await];
    let order = as_regulator(&node, LETTERS, json!({ "kind": "recall", "severity": 3, "lines": [range(2)] })).await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    eventually(async || notices(&node, 2, "K15").await == [(false, 3)]).await;
    assert_eq!(notices(&node, 2, "x7").await, [(false, 3)]);
    assert_eq!(notices(&node, 1, "k15").await, [(true, 2)]);
    assert_eq!(notices(&node, 1, "K21").await, []);

    let reason = json!({ "reason": "Withdrawn" });
    staff.post(&format!("{first}/lift"), reason.clone()).await;
    staff.post(&format!("{second}/amend"), json!({ "severity": 1 })).await;
    as_regulator(&node, &format!("{LETTERS}/{}/lift", order["id"].as_str().unwrap()), reason.clone()).await;
    eventually(async || notices(&node, 2, "K15").await.is_empty()).await;
    assert_eq!(notices(&node, 1, "K15").await, [(true, 1)]);
    staff.post(&format!("{second}/lift"), reason).await;
    eventually(async || notices(&node, 1, "K15").await.is_empty()).await;

    let list = download(&node, "all").await;
    let entries = || SafetySlice::all().flat_map(|slice| list.entries(slice));
    assert_eq!(entries().filter(|it| it.status == SafetyStatus::Lifted).count(), 4);
    let active = entries().filter(|it| it.status == SafetyStatus::Active).map(|it| it.key.measure);
    assert_eq!(Vec::from_iter(active), [SafetyMeasure::Quarantine], "a lifted lot waits for its release");
    for slices in ["7", "zz", &"00".repeat(257)] {
        assert_eq!(node.call("GET", &format!("/v1/safety?slices={slices}"), None, "").await.status, 400, "{slices}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_node_prunes_an_expired_entry_and_its_letter_does_not_bring_it_back() {
    let then = jiff::Timestamp::now() - jiff::SignedDuration::from_hours(7 * 366 * 24);
    let clock = Clock::injected(UnixMillis(then.as_millisecond().try_into().unwrap()));
    let node = TestNode::with_rules_and_clock(5, then, clock).await;
    let staff = Staff::of(&node, 1);
    let lines = json!([{ "medicine": gtin(1), "text": "K10" }, { "medicine": gtin(2), "scope": "all" }]);
    staff.post(LETTERS, json!({ "issuer": "Example", "lines": lines })).await;
    let leaves = || {
        let view = node.node.view();
        let index = LedgerIndex::new(&view);
        let Ok(Some(Leaf::SafetyDirectory(found))) = index.leaf(&index.paths().safety_directory()) else {
            panic!("none")
        };
        found.leaves
    };
    let task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    eventually(async || leaves() == 2).await;
    // Once the next letter is out, the task has finished with the first.
    staff.letter(json!({ "medicine": gtin(4), "scope": "all" })).await;
    eventually(async || leaves() == 3).await;
    task.abort();
    node.node.clock().set(Clock::wall().now());
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    eventually(async || leaves() == 2).await;
    staff.letter(json!({ "medicine": gtin(3), "text": "K10, K11" })).await;
    eventually(async || leaves() > 3).await;
    assert_eq!(leaves(), 4);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_makers_similar_batch_warns_only_if_the_recalled_number_is_not_its_own() {
    let node = TestNode::with_rules_version(5).await;
    for lot in ["AB12", "AB-12", "CD-34"] {
        node.release_lot(GTIN, lot).await;
    }
    as_regulator(&node, LETTERS, json!({ "kind": "recall", "lines": [{ "medicine": GTIN, "text": "AB12, CD34" }] }))
        .await;
    let tone = async |lot| check(&node, &format!("]d201{GTIN}10{lot}")).await.tone;
    assert_eq!(tone("CD-34").await, Tone::Note);
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    eventually(async || download(&node, "all").await.directory().unwrap().leaves == 2).await;
    assert_eq!([tone("AB12").await, tone("AB-12").await, tone("CD-34").await], [Tone::Bad, Tone::Note, Tone::Warn]);
}
