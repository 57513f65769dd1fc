//! Tests with several nodes in one process. An event submitted to any node must reach the validators that propose
//! blocks.

#![allow(clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "tests")]

use crate::{goods::amoxicillin, servers::free_address};
use ed25519_dalek::SigningKey;
use medproof_basics::{
    clock::Clock,
    config::Config,
    folder::DataFolder,
    keyring::{self, MemberKey},
};
use medproof_consensus::{ConsensusHandle, NodeName};
use medproof_core::{
    hash::Digest,
    identity::{Lot, MemberId, PackId, ProductCode, Serial},
    keys::KeyNumber,
};
use medproof_ledger::{
    genesis_file::{GenesisFile, GenesisValidatorEntry, MemberEntry, Role},
    index::LedgerIndex,
    items::{self, CanonicalItem, ItemReference},
    node::{self, Node, SubmitStatus},
    pool::{BundleOutcome, EventBundle},
};
use medproof_rules::body::{Act, Capacity, EventBody, ItemsAtSite, LotRelease, PackRegister, ProductRegister, SiteId};
use medproof_server::http::AppState;
use medproof_tests::calendar;
use std::{net::SocketAddr, num::NonZero, sync::Arc, time::Duration};

const ME: MemberId = MemberId(1);
const TIMEOUT: Duration = Duration::from_secs(60);

struct NetworkNode {
    node: Arc<Node>,
    handle: ConsensusHandle,
    _temp_dir: tempfile::TempDir,
}

/// Starts four nodes. The node at index 0 is a follower that holds the member's signing key, and the other three are
/// validators.
async fn network() -> Vec<NetworkNode> {
    let temp_dirs: Vec<_> = (0..4).map(|_| tempfile::tempdir().expect("a folder")).collect();
    let folders: Vec<_> = temp_dirs.iter().map(|temp_dir| DataFolder::new(temp_dir.path().join("data"))).collect();
    let member = MemberKey::new(ME, KeyNumber(1), &[9; 32]);
    let mut file = GenesisFile::new("Region", jiff::Timestamp::now());
    file.members.push(MemberEntry::new(&member, &Role::ALL, "Hospital"));
    let mut peers = Vec::new();
    for (number, folder) in folders.iter().enumerate() {
        folder.create().expect("made");
        let secret = |name| SigningKey::from_bytes(&keyring::secret_or_new(folder, name).expect("a key"));
        let key = keyring::to_hex(&keyring::public_key(&secret("validator.key")).0);
        if number > 0 {
            file.validators.push(GenesisValidatorEntry { key, power: 1 });
        }
        let name = NodeName(secret("node.key").verifying_key().to_bytes());
        peers.push((name, free_address()));
    }
    let path = keyring::member_file(&folders[0].keys(), ME, KeyNumber(1));
    keyring::write_secret(&path, &member.secret()).expect("written");
    let mut nodes = Vec::new();
    for (number, (folder, temp_dir)) in folders.into_iter().zip(temp_dirs).enumerate() {
        nodes.push(start_node(folder, temp_dir, &file, number, &peers).await);
    }
    nodes
}

async fn start_node(
    folder: DataFolder,
    temp_dir: tempfile::TempDir,
    file: &GenesisFile,
    number: usize,
    peers: &[(NodeName, SocketAddr)],
) -> NetworkNode {
    node::init_with(&folder, file.clone()).expect("made");
    let mut config = Config::load(&folder).expect("read");
    config.consensus.listen = peers[number].1;
    let others = peers.iter().enumerate().filter(|(other, _)| *other != number);
    config.consensus.peers = others.map(|(_, (name, address))| format!("{name}@{address}")).collect();
    let node = Arc::new(Node::open(folder, config, Clock::wall()).expect("opened"));
    let handle = node.start().await.expect("started");
    NetworkNode { node, handle, _temp_dir: temp_dir }
}

/// Builds the actions that register a product, a lot and its packs.
fn registration_actions(product: &ProductCode, lot: &Lot, serials: Vec<Serial>) -> [Act; 3] {
    let (product, lot, expiry) = (product.clone(), lot.clone(), calendar::expiry_day());
    [
        Act::ProductRegister(ProductRegister { product: product.clone(), info: amoxicillin(), random_serials: false }),
        Act::LotRelease(LotRelease { product: product.clone(), lot: lot.clone(), expiry }),
        Act::PackRegister(PackRegister { product, lot, quantity: NonZero::<u16>::MIN, serials }),
    ]
}

/// A follower cannot propose blocks, so its events must reach the validators by gossip.
#[tokio::test(flavor = "multi_thread")]
async fn event_from_follower_reaches_validators_and_is_recorded_once() {
    let nodes = network().await;
    let follower = &nodes[0].node;
    let product = ProductCode::from_gtin14("09504000059101").expect("a GTIN");
    let lot = Lot::new("L1").expect("a lot");
    let register = |first: u32, last: u32| {
        let serials = (first..=last).map(|number| Serial::new(&format!("{number:020}")).expect("a serial")).collect();
        let (product, lot) = (product.clone(), lot.clone());
        Act::PackRegister(PackRegister { product, lot, quantity: NonZero::<u16>::MIN, serials })
    };
    let signed = |act| follower.sign(ME, Role::Manufacturer, &EventBody::new(Digest::ZERO, act)).expect("signed");
    let mut last = None;
    for act in registration_actions(&product, &lot, vec![Serial::new("S1").expect("a serial")]) {
        // The nodes may not be connected yet, in which case the first gossip message is lost. The event still arrives,
        // because the follower sends it again.
        let event = signed(act);
        let outcome = tokio::time::timeout(TIMEOUT, follower.submit(event.clone())).await.expect("in time");
        last = Some((event, outcome.expect("accepted")));
    }
    let (event, _) = last.expect("events");
    let long = EventBundle::new(vec![signed(register(10_001, 20_000)), signed(register(20_001, 30_000))]);
    let outcome = tokio::time::timeout(TIMEOUT, follower.submit_bundle(long)).await.expect("in time");
    let Ok(BundleOutcome::Accepted(receipts)) = outcome else { panic!("{outcome:?}") };
    let receipt = receipts[1];
    let size = follower.view().log_size();
    tokio::time::timeout(TIMEOUT, async {
        for peer in &nodes {
            let mut tip = peer.node.ledger().tip();
            while tip.borrow_and_update().height() < receipt.height {
                let _ = tip.changed().await;
            }
            assert_eq!(peer.node.view().log_size(), size);
        }
    })
    .await
    .expect("all have it");
    // Resubmitting a recorded event to a validator changes nothing. The validator rejects the event, or returns its
    // receipt if the event has not left the pool yet.
    match tokio::time::timeout(TIMEOUT, nodes[1].node.submit(event.clone())).await.expect("in time") {
        Ok(known) => assert_eq!(known.id, event.head().id()),
        Err(error) => assert_eq!(error.code().as_str(), "rules.event.number-used"),
    }
    assert_eq!(nodes[1].node.view().log_size(), size);
}

/// Validators do not tell a follower when they reject its event. If new blocks arrive without the event, the follower
/// checks the event against the rules itself.
#[tokio::test(flavor = "multi_thread")]
async fn follower_detects_that_validators_refused_an_event() {
    let nodes = network().await;
    let follower = &nodes[0].node;
    let product = ProductCode::from_gtin14("09504000059101").expect("a GTIN");
    let (lot, expiry) = (Lot::new("L1").expect("a lot"), calendar::expiry_day());
    // This event will be rejected, because its product is not registered.
    let act = Act::LotRelease(LotRelease { product, lot, expiry });
    let refused = follower.submit_act(ME, Role::Manufacturer, act);
    let others = async {
        tokio::time::sleep(Duration::from_secs(3)).await;
        // The follower checks its event only after a new block arrives, so submit a valid event to produce one.
        let product = ProductCode::from_gtin14("09504000000011").expect("a GTIN");
        let act = Act::ProductRegister(ProductRegister { product, info: amoxicillin(), random_serials: false });
        let event = follower.sign(ME, Role::Manufacturer, &EventBody::new(Digest::ZERO, act)).expect("signed");
        nodes[1].node.submit(event).await
    };
    let (refused, accepted) =
        tokio::time::timeout(TIMEOUT, async { tokio::join!(refused, others) }).await.expect("in time");
    assert!(accepted.is_ok(), "{accepted:?}");
    assert_eq!(refused.expect_err("no such product").code().as_str(), "rules.product.absent");
}

/// Registers a pack, and returns its ID and the action that dispenses it.
async fn register_pack(node: &Node) -> (PackId, Act) {
    let product = ProductCode::from_gtin14("09504000059101").expect("a GTIN");
    let (lot, serial) = (Lot::new("L1").expect("a lot"), Serial::new("S1").expect("a serial"));
    for act in registration_actions(&product, &lot, vec![serial.clone()]) {
        let done = tokio::time::timeout(TIMEOUT, node.submit_act(ME, Role::Manufacturer, act)).await.expect("in time");
        done.expect("accepted");
    }
    let (pack, view) = (PackId { product, serial }, node.view());
    let named = items::resolve(&LedgerIndex::new(&view), Capacity::Holder, &[ItemReference::Pack(pack.clone())])
        .expect("named");
    (pack, Act::Dispense(ItemsAtSite { site: SiteId(1), items: named.items }))
}

/// Other validators may commit an event that a node sent just before it crashed, so the node must persist the event
/// before sending it.
#[tokio::test(flavor = "multi_thread")]
async fn dispensing_is_persisted_before_it_is_gossiped() {
    let nodes = network().await;
    let follower = &nodes[0].node;
    let (pack, dispense) = register_pack(follower).await;
    let body = EventBody::new(Digest([1; 32]), dispense);
    let app = AppState::new(Arc::clone(follower)).expect("a state");
    let held = app.outbox.hold(&[CanonicalItem::Pack(pack)]).await.expect("free");
    let stored = async {
        loop {
            if let Some(waiting) = app.outbox.of_member(ME).expect("read").pop() {
                return waiting.event.head().id();
            }
            tokio::task::yield_now().await;
        }
    };
    let dispense = app.outbox.submit(&held, (ME, Role::Pharmacy), &body, TIMEOUT);
    let both = tokio::time::timeout(TIMEOUT, async { tokio::join!(dispense, stored) });
    let (dispense, stored) = both.await.expect("in time");
    let Ok(SubmitStatus::Accepted(receipt)) = dispense else { panic!("{dispense:?}") };
    assert_eq!(receipt.id, stored);
    assert_eq!(app.outbox.of_member(ME).expect("read"), []);
}

/// A disconnected follower queues a dispense event, which later becomes invalid. After reconnecting, the follower must
/// report the rejection and remove the event from its queue.
#[tokio::test(flavor = "multi_thread")]
async fn follower_reports_refusal_of_queued_event() {
    let mut nodes = network().await;
    let NetworkNode { node: follower, handle, _temp_dir } = nodes.remove(0);
    let (pack, dispense) = register_pack(&follower).await;
    handle.stop().await.expect("stopped");
    let app = AppState::new(Arc::clone(&follower)).expect("a state");
    let held = app.outbox.hold(&[CanonicalItem::Pack(pack)]).await.expect("free");
    let body = EventBody::new(Digest([1; 32]), dispense.clone());
    let waits = app.outbox.submit(&held, (ME, Role::Pharmacy), &body, Duration::from_millis(100)).await;
    assert!(matches!(waits, Ok(SubmitStatus::Waiting(_))), "{waits:?}");
    drop(held);
    let tend = async || app.outbox.retry_all(|_, _| Ok(Vec::new())).await.expect("tended");
    assert_eq!(tend().await, []);
    // Meanwhile the pack is dispensed through a connected node.
    let other = follower.sign(ME, Role::Pharmacy, &EventBody::new(Digest([2; 32]), dispense)).expect("signed");
    tokio::time::timeout(TIMEOUT, nodes[0].node.submit(other)).await.expect("in time").expect("accepted");
    let _handle = follower.start().await.expect("started");
    let refused = async {
        loop {
            if let Some((_, error)) = tend().await.pop() {
                return error;
            }
        }
    };
    let refused = tokio::time::timeout(TIMEOUT, refused).await.expect("in time");
    assert_eq!(refused.code().as_str(), "rules.state.dispensed-pack");
    assert_eq!(app.outbox.of_member(ME).expect("read"), []);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_third_large_call_is_refused_and_a_small_one_is_not() {
    let mut nodes = network().await;
    let NetworkNode { node, handle, _temp_dir } = nodes.remove(0);
    let (PackId { product, .. }, _) = register_pack(&node).await;
    handle.stop().await.expect("stopped");
    let app = AppState::new(Arc::clone(&node)).expect("a state");
    let bodies = [300, 1].map(|count| {
        let serials = (0..count).map(|number| Serial::new(&format!("{number:020}")).expect("a serial")).collect();
        let [.., register] = registration_actions(&product, &Lot::new("L1").expect("a lot"), serials);
        EventBody::new(Digest::ZERO, register)
    });
    let send = |body, timeout| Box::pin(app.sent.send(&node, (ME, Role::Manufacturer), body, timeout));
    let mut waiting: Vec<_> = (0..2).map(|_| send(&bodies[0], TIMEOUT)).collect();
    for call in &mut waiting {
        assert!(tokio::time::timeout(Duration::ZERO, call).await.is_err());
    }
    let code = async |body| send(body, Duration::ZERO).await.expect_err("no block").code().as_str();
    assert_eq!([code(&bodies[0]).await, code(&bodies[1]).await], ["node.busy", "node.quorum"]);
    waiting.pop();
    assert_eq!(code(&bodies[0]).await, "node.quorum");
}
