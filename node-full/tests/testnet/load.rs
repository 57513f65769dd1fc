//! Generates steady load on every node of a test network, then checks that each ledger recorded every acknowledged
//! request once.

use super::{NodeHandle, Testnet, wait_until};
use medproof_basics::folder::DataFolder;
use medproof_core::{hash::Digest, header::Height, log::LeafIndex};
use medproof_ledger::{index::LedgerIndex, node::store_key};
use medproof_rules::body::{EventBody, number};
use medproof_store::{Store, StoreOptions};
use serde_json::json;
use std::{
    collections::BTreeSet,
    sync::{Arc, Weak},
    thread::{self, JoinHandle},
    time::Duration,
};

/// A load generator with one client thread per node. The threads stop when it is dropped.
pub(crate) struct LoadGenerator {
    alive: Arc<()>,
    callers: Vec<JoinHandle<usize>>,
}

impl LoadGenerator {
    pub(crate) fn start(net: &Testnet) -> Self {
        let alive = Arc::new(());
        let caller = |node: NodeHandle| {
            let alive = Arc::downgrade(&alive);
            thread::spawn(move || send_requests(&node, &alive))
        };
        Self { callers: net.nodes.iter().cloned().map(caller).collect(), alive }
    }

    /// Stops the load and the network, then checks that all ledgers have the same blocks and one event per acknowledged
    /// request. Returns the block count and the request count.
    pub(crate) fn stop_and_verify(self, net: &mut Testnet) -> (u64, usize) {
        drop(self.alive);
        // Add two requests per node: those that registered its product and its lot at startup.
        let calls: usize = self.callers.into_iter().map(|caller| caller.join().expect("no call is refused") + 2).sum();
        let height = net.nodes.iter().map(NodeHandle::height).max().unwrap();
        wait_until("all nodes have all blocks", || net.nodes.iter().all(|node| node.height() >= height));
        net.stop();
        let ledgers: Vec<_> = net.nodes.iter().map(|node| read(node, height)).collect();
        assert!(ledgers.iter().all(|ledger| *ledger == ledgers[0]), "the ledgers differ");
        let (_, recorded) = &ledgers[0];
        assert_eq!(recorded.iter().collect::<BTreeSet<_>>().len(), calls, "calls were lost or made up");
        assert_eq!(recorded.len(), calls, "calls were doubled");
        (height, calls)
    }
}

/// Registers packs and sends orders until the load stops, and returns the request count. Orders test idempotency keys,
/// because no ledger rule rejects a duplicate order.
fn send_requests(node: &NodeHandle, alive: &Weak<()>) -> usize {
    let mut calls = 0;
    while alive.strong_count() > 0 && calls < MAX_REQUESTS {
        let key = format!("S{calls}");
        if calls % 2 == 0 {
            node.record("/v1/packs/register", &key, &node.packs(std::slice::from_ref(&key)));
        } else {
            node.record(
                "/v1/orders",
                &key,
                &json!({ "step": "order", "counterparty": node.number % 4 + 1, "document": { "note": key } }),
            );
        }
        calls += 1;
        thread::sleep(Duration::from_millis(200));
    }
    calls
}

/// Returns the node's header hashes up to `height`, and the idempotency key of each event that has one.
fn read(node: &NodeHandle, height: u64) -> (Vec<Digest>, Vec<Digest>) {
    let folder = DataFolder::new(&node.data);
    let store = Store::open(&folder.store(), &store_key(&folder).unwrap(), &StoreOptions::default()).unwrap();
    let view = store.view();
    let events = (0..view.log_size().0).map(|index| LedgerIndex::new(&view).event(LeafIndex(index)).unwrap().unwrap());
    // Skip the rules upgrade, which the test itself submits.
    let events = events.filter(|event| event.head().kind != number::RULES_VERSION);
    let calls = events.map(|event| EventBody::decode(event.head().kind, event.body()).unwrap().idempotency);
    let hashes = (0..=height).map(|height| view.header(Height(height)).unwrap().unwrap().hash());
    (hashes.collect(), calls.filter(|call| *call != Digest::ZERO).collect())
}

const MAX_REQUESTS: usize = 20_000;
