//! The messages that carry private documents between nodes, for each kind of document.

use super::{HOSPITAL, OTHER_HOSPITAL, PHARMACY, REGULATOR, Staff, gtin, region};
use crate::test_node::TestNode;
use medproof_core::{event::EventKind, identity::MemberId, log::LeafIndex};
use medproof_ledger::{index::LedgerIndex, notices::RECALL_KINDS};
use medproof_pharmacy::{
    domain::{
        exchange::{DocumentExchange, DocumentKind},
        trade::service::orders::exchange::TradeDocuments,
    },
    workflows::{recalls::service::responses::Responses, reports::forwarding::ConfirmedReports},
};
use medproof_rules::body::number;
use serde_json::{Value, json};
use tokio::task::block_in_place;

fn newest(node: &TestNode, kinds: &[EventKind]) -> u64 {
    LedgerIndex::new(&node.node.view()).of_kinds_since(kinds, LeafIndex(0), usize::MAX).unwrap().pop().unwrap().0
}

/// Checks that only `reader` gets the document, and that it takes no reply with a changed byte.
fn assert_private<K: DocumentKind>(node: &TestNode, kind: &K, name: Value, reader: u32) {
    let name: K::Name = serde_json::from_value(name).unwrap();
    let [mut asker, mut sender] = [(); 2].map(|()| DocumentExchange::new(&node.node, kind));
    let stranger = asker.request(MemberId(PHARMACY), name.clone()).unwrap().unwrap();
    assert_eq!(sender.receive(&stranger).unwrap(), None);
    let renamed = replace(&stranger, &format!(r#""member":{PHARMACY}"#), &format!(r#""member":{reader}"#));
    assert_eq!(sender.receive(&renamed).unwrap(), None);

    let request = asker.request(MemberId(reader), name.clone()).unwrap().unwrap();
    let reply = sender.receive(&request).unwrap().unwrap();
    assert_eq!(sender.receive(&request).unwrap(), None);
    let mut listener = DocumentExchange::new(&node.node, kind);
    listener.request(MemberId(PHARMACY), name.clone()).unwrap();
    listener.receive(&reply).unwrap();
    assert!(listener.is_pending(&name));
    for at in (0..reply.len()).step_by(7) {
        let mut altered = reply.clone();
        altered[at] ^= 1;
        asker.receive(&altered).unwrap();
        assert!(asker.is_pending(&name), "byte {at}");
    }
    asker.receive(&reply).unwrap();
    assert!(!asker.is_pending(&name));
}

fn replace(bytes: &[u8], old: &str, new: &str) -> Vec<u8> {
    let at = bytes.windows(old.len()).position(|it| it == old.as_bytes()).unwrap();
    [&bytes[..at], new.as_bytes(), &bytes[at + old.len()..]].concat()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_third_member_gets_no_document_and_an_altered_one_is_refused() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let codes = staff.receive_boxes(2, "Samplin", 1).await;
    staff.buy(&gtin(1), 5, "5").await;

    for (step, kind) in [
        ("order", number::ORDER),
        ("confirmation", number::CONFIRMATION),
        ("sale", number::SALE),
        ("despatch-advice", number::DESPATCH_ADVICE),
        ("delivery", number::DELIVERY),
    ] {
        staff
            .post("/v1/orders", json!({ "step": step, "counterparty": OTHER_HOSPITAL, "document": { "note": step } }))
            .await;
        let name = json!({ "position": newest(&node, &[kind]) });
        block_in_place(|| assert_private(&node, &TradeDocuments(&node.node), name, OTHER_HOSPITAL));
    }

    Staff::of(&node, REGULATOR)
        .post("/v1/recalls", json!({ "product": gtin(1), "lot": "A1", "measure": "recall" }))
        .await;
    let name = json!({ "recall": newest(&node, RECALL_KINDS), "holder": HOSPITAL });
    let responses = Responses { node: &node.node, records: &node.app.records };
    block_in_place(|| assert_private(&node, &responses, name, REGULATOR));

    let mut reports = Vec::new();
    for sign in ["seal-broken", "pack-looks-wrong"] {
        let alert = staff.post("/v1/alerts", json!({ "code": codes[0], "signs": [sign] })).await;
        staff.post(&format!("/v1/alerts/{}", alert["id"].as_str().unwrap()), json!({ "outcome": "confirmed" })).await;
        reports.push(newest(&node, &[number::SUSPICION]));
    }
    assert_ne!(reports[0], reports[1]);
    block_in_place(|| {
        assert_private(&node, &ConfirmedReports(&node.node), json!({ "suspicion": reports[1] }), REGULATOR)
    });
}
