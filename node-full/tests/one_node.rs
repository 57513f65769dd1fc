//! Single-node tests: submitted events produce proofs that the light client accepts.

#![allow(clippy::expect_used, clippy::panic, reason = "tests")]

use crate::goods::amoxicillin;
use medproof_basics::{clock::Clock, config::Config, folder::DataFolder};
use medproof_core::{
    encoding::Message,
    header::Height,
    identity::{Lot, MemberId, PackId, ProductCode, Serial, Sscc},
    leaf::{Leaf, ParentUnitId},
    plain::{Client, Policy, Verdict},
};
use medproof_ledger::{
    genesis_file::Role,
    index::{LedgerIndex, StockStatus},
    items::{self, ItemReference},
    node::{self, Node},
    proofs,
};
use medproof_rules::body::{
    Act, AggregationBody, Capacity, ItemsAtSite, LotRelease, PackRegister, ProductRegister, Receive, Ship, SiteId,
};
use medproof_tests::calendar;
use std::num::NonZero;

const ME: MemberId = MemberId(1);
const SITE: SiteId = SiteId(10_000_000_000_000);
const GTIN: &str = "09504000059101";

struct SingleNode {
    node: Node,
    consensus: medproof_consensus::ConsensusHandle,
    _temp_dir: tempfile::TempDir,
}

async fn start_node() -> SingleNode {
    let temp_dir = tempfile::tempdir().expect("a folder");
    let folder = DataFolder::new(temp_dir.path().join("data"));
    node::init(&folder, "Hospital", jiff::Timestamp::now()).expect("made");
    let mut config = Config::load(&folder).expect("read");
    config.consensus.listen.set_port(0);
    let node = Node::open(folder, config, Clock::wall()).expect("opened");
    let consensus = node.start().await.expect("started");
    SingleNode { node, consensus, _temp_dir: temp_dir }
}

impl SingleNode {
    async fn submit(&self, role: Role, act: Act) {
        self.node.submit_act(ME, role, act).await.expect("accepted");
    }

    fn items(&self, capacity: Capacity, subjects: &[ItemReference]) -> medproof_rules::body::EventItems {
        let view = self.node.view();
        let named = items::resolve(&LedgerIndex::new(&view), capacity, subjects).expect("read");
        assert!(named.found.iter().all(Result::is_ok), "{:?}", named.found);
        named.items
    }

    fn verdict(&self, scan: &str, purpose: &str) -> Verdict {
        let view = self.node.view();
        let keys = proofs::keys_for_scan(scan).expect("a scan");
        let proof = proofs::prove(&view, &[keys], Some(Height(0))).expect("a proof");
        let mut client = Client::new(&self.node.anchor().to_bytes()).expect("an anchor");
        let policy = policy(purpose);
        let now = self.node.clock().now().0;
        client.verify(scan, &proof.to_bytes(), now, &policy).expect("a policy")
    }
}

fn policy(purpose: &str) -> Policy {
    Policy {
        purpose: purpose.into(),
        mode: "online".into(),
        max_age_online_ms: None,
        max_age_carried_ms: None,
        clock_tolerance_ms: None,
    }
}

fn product() -> ProductCode {
    ProductCode::from_gtin14(GTIN).expect("a GTIN")
}

fn serials(count: usize) -> Vec<Serial> {
    (0..count).map(|number| Serial::new(&format!("S{number:05}")).expect("a serial")).collect()
}

fn pack(number: usize) -> ItemReference {
    let serial = serials(number + 1).pop().expect("one");
    ItemReference::Pack(PackId { product: product(), serial })
}

fn scan(number: usize) -> String {
    format!("]d201{GTIN}21S{number:05}")
}

fn sscc() -> Sscc {
    Sscc::new("095040000000000015").or_else(|_| Sscc::new("006141411234567890")).expect("an SSCC")
}

async fn stocked(count: usize) -> SingleNode {
    let server = start_node().await;
    let register = ProductRegister { product: product(), info: amoxicillin(), random_serials: false };
    server.submit(Role::Manufacturer, Act::ProductRegister(register)).await;
    let lot = Lot::new("L1").expect("a lot");
    let expiry = calendar::expiry_day();
    server
        .submit(Role::Manufacturer, Act::LotRelease(LotRelease { product: product(), lot: lot.clone(), expiry }))
        .await;
    let packs = PackRegister { product: product(), lot, quantity: NonZero::<u16>::MIN, serials: serials(count) };
    server.submit(Role::Manufacturer, Act::PackRegister(packs)).await;
    server
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pack_is_registered_dispensed_and_proved() {
    let server = stocked(10).await;
    assert_eq!(server.verdict(&scan(3), "dispenser").overall, "ok");
    let items = server.items(Capacity::Holder, &[pack(3)]);
    server.submit(Role::Hospital, Act::Dispense(ItemsAtSite { site: SITE, items: items.clone() })).await;
    assert_eq!(server.verdict(&scan(3), "buyer").overall, "do-not-use");
    assert_eq!(server.verdict(&scan(3), "holder").overall, "ok");
    assert_eq!(server.verdict(&format!("]d201{GTIN}21X"), "buyer").overall, "do-not-use");
    let again = server.node.submit_act(ME, Role::Hospital, Act::Dispense(ItemsAtSite { site: SITE, items })).await;
    assert_eq!(again.map_err(|error| error.code().as_str()), Err("rules.state.dispensed-pack"));
    server.consensus.stop().await.expect("stopped");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_case_is_packed_shipped_and_received() {
    let server = stocked(20).await;
    let unit = ParentUnitId { sscc: sscc(), generation: 1 };
    let subjects: Vec<ItemReference> = (0..15).map(pack).collect();
    let aggregate = AggregationBody { unit, unit_salt: None, items: server.items(Capacity::Holder, &subjects) };
    server.submit(Role::Manufacturer, Act::Aggregate(aggregate)).await;
    let items = server.items(Capacity::Holder, &[ItemReference::Unit(sscc())]);
    server.submit(Role::Manufacturer, Act::Ship(Ship { consignee: ME, site: SITE, trade: None, items })).await;
    assert_eq!(server.verdict(&scan(2), "receiver").overall, "ok");
    assert_eq!(server.verdict(&scan(2), "buyer").overall, "warn");
    let stock = |server: &SingleNode| {
        let view = server.node.view();
        let mut stock = LedgerIndex::new(&view).stock(None, None).expect("read");
        stock.sort_by_key(|row| row.standing);
        stock.into_iter().map(|row| (row.standing, row.packs)).collect::<Vec<_>>()
    };
    assert_eq!(stock(&server), [(StockStatus::Held, 5), (StockStatus::InTransit, 15)]);
    let items = server.items(Capacity::Holder, &[ItemReference::Unit(sscc())]);
    server.submit(Role::Hospital, Act::Receive(Receive { site: SITE, trade: None, items })).await;
    assert_eq!(stock(&server), [(StockStatus::Held, 20)]);
    assert_eq!(server.verdict(&scan(2), "dispenser").overall, "ok");

    let view = server.node.view();
    let index = LedgerIndex::new(&view);
    assert_eq!(index.packs_in(unit).expect("read").len(), 15);
    let path = index.paths().unit(unit);
    let Some(Leaf::Unit(leaf)) = index.leaf(&path).expect("read") else { panic!("a unit") };
    let custody = index.chain(&path).expect("read").replay();
    assert_eq!((custody.events, custody.hash), (leaf.events, leaf.custody));
    let ItemReference::Pack(first) = pack(0) else { panic!("a pack") };
    let path = index.paths().pack(&first);
    let Some(Leaf::Pack(leaf)) = index.leaf(&path).expect("read") else { panic!("a pack") };
    let custody = index.chain(&path).expect("read").replay();
    assert_eq!((custody.events, custody.hash), (leaf.events, leaf.custody));
    server.consensus.stop().await.expect("stopped");
}

#[tokio::test(flavor = "multi_thread")]
async fn client_advances_with_updates() {
    let server = stocked(1).await;
    let mut client = Client::new(&server.node.anchor().to_bytes()).expect("an anchor");
    let view = server.node.view();
    let update = proofs::update(&view, Height(0), None).expect("an update");
    let now = server.node.clock().now().0;
    let advanced = client.advance(&update.to_bytes(), now).expect("accepted");
    assert!(advanced.history_shown);
    server
        .submit(
            Role::Hospital,
            Act::WardIssue(ItemsAtSite { site: SITE, items: server.items(Capacity::Holder, &[pack(0)]) }),
        )
        .await;
    let view = server.node.view();
    let update = proofs::update(&view, Height(advanced.height), None).expect("an update");
    let advanced = client.advance(&update.to_bytes(), server.node.clock().now().0).expect("accepted");
    assert!(advanced.history_shown && advanced.newer);
    server.consensus.stop().await.expect("stopped");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_forged_event_is_refused_beside_the_nodes_own() {
    use medproof_core::{event::Event, hash::Digest, keys::Signature};
    let server = stocked(2).await;
    let dispense =
        |number| Act::Dispense(ItemsAtSite { site: SITE, items: server.items(Capacity::Holder, &[pack(number)]) });
    let body = medproof_rules::body::EventBody::new(Digest::ZERO, dispense(1));
    let signed = server.node.sign(ME, Role::Hospital, &body).expect("signed");
    let forged = Event::new(signed.head().clone(), signed.body().to_vec(), Signature([1; 64])).expect("an event");
    let ((), refused) = tokio::join!(server.submit(Role::Hospital, dispense(0)), server.node.submit(forged));
    assert_eq!(refused.map_err(|error| error.code().as_str()), Err("rules.event.signature"));
    server.consensus.stop().await.expect("stopped");
}
