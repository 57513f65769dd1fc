//! Simulates the demo's year of activity at small scale, and checks that every sample code gets its expected verdict.

#![allow(clippy::expect_used, clippy::indexing_slicing, clippy::panic, reason = "tests")]

use crate::test_node::TestNode;
use axum::{Router, body::Body, extract::ConnectInfo, http::Request};
use http_body_util::BodyExt;
use medproof_basics::{config::Config, error::NodeError, folder::DataFolder};
use medproof_core::{
    encoding::Message,
    identity::{Lot, MemberId, ProductCode},
    leaf::{Leaf, PackLocation, PriorState, State, StateCode, UnitLocation},
    plain::{Client, Policy},
    state::Path,
};
use medproof_demo::{
    outcomes::{outcomes, verdict},
    roles::console_users,
    year::{DemoSize, DemoYearGenerator},
};
use medproof_ledger::index::{LedgerIndex, StockStatus};
use medproof_rules::{
    ItemId,
    body::{Act, EventBody, number},
};
use medproof_server::{
    auth::service::demo::DemoLogins,
    http::{AppState, limits::RateLimits},
};
use medproof_store::StoreView;
use std::{collections::BTreeMap, net::SocketAddr, sync::Arc};
use tower::ServiceExt;

/// Fetches the proof for a scan from the public API.
async fn fetch_proof(router: &Router, scan: &str) -> Vec<u8> {
    let code: String = scan.bytes().map(|byte| format!("%{byte:02X}")).collect();
    get(router, &format!("/v1/proofs?code={code}&have=0")).await
}

async fn get(router: &Router, path: &str) -> Vec<u8> {
    let mut request = Request::get(path).body(Body::empty()).expect("a request");
    request.extensions_mut().insert(ConnectInfo(SocketAddr::from(([127, 0, 0, 1], 40_000))));
    let response = router.clone().oneshot(request).await.expect("an answer");
    assert_eq!(response.status(), 200, "{path}");
    response.into_body().collect().await.expect("bytes").to_bytes().to_vec()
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

/// Pack counts by product, lot, holder and stock status.
type StockCount = BTreeMap<(ProductCode, Lot, MemberId, StockStatus), u64>;

/// Derives an item's stock status from the state in its own leaf, ignoring any unit that contains it.
fn stock_status(state: StateCode, prior: Option<PriorState>) -> StockStatus {
    let state = if let Some(PriorState::Held { state, .. }) = prior { state } else { state };
    match state.known() {
        Some(State::InTransit) => StockStatus::InTransit,
        Some(State::Dispensed) => StockStatus::Dispensed,
        Some(State::Sample | State::Exported | State::Stolen | State::Destroyed) => StockStatus::Out,
        _ => StockStatus::Held,
    }
}

/// Counts the stock pack by pack over the whole state.
fn count_stock(view: &StoreView) -> StockCount {
    let (index, mut stock) = (LedgerIndex::new(view), StockCount::new());
    for (path, value) in view.leaves_from(&Path::new([0; 32]), usize::MAX).expect("read") {
        let Ok(Leaf::Pack(pack)) = Leaf::from_value(&value) else { continue };
        let row = index.item(&path).expect("read").expect("a row");
        let ItemId::Pack(name) = row.name else { panic!("a pack") };
        let mut stands = stock_status(pack.state, pack.prior);
        let mut next = if let PackLocation::Inside(parent) = pack.place { Some(parent) } else { None };
        while let Some(parent) = next {
            let Ok(Some(Leaf::Unit(unit))) = index.leaf(&index.paths().unit(parent)) else { panic!("a unit") };
            stands = stands.max(stock_status(unit.state, unit.prior));
            next = if let UnitLocation::Inside(above) = unit.place { Some(above) } else { None };
        }
        let member = index.pack_whereabouts(&path, &pack).expect("read").member;
        *stock.entry((name.product, row.lot.expect("a lot"), member, stands)).or_default() += 1;
    }
    stock
}

/// Returns the status of a request for the pharmacist's token, sent from `peer` with the headers of a local page.
async fn demo_login_status(router: &Router, peer: [u8; 4]) -> u16 {
    let mut request = Request::post("/demo/login")
        .header("host", "localhost:7410")
        .header("origin", "http://localhost:7410")
        .header("content-type", "application/json")
        .body(Body::from(r#"{"role":"pharmacist"}"#))
        .expect("a request");
    request.extensions_mut().insert(ConnectInfo(SocketAddr::from((peer, 40_000))));
    router.clone().oneshot(request).await.expect("an answer").status().as_u16()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_production_chain_has_no_demo_login() {
    let server = TestNode::new(&RateLimits::default()).await;
    assert!(DemoLogins::new(&server.node, console_users()).is_none());
    assert_eq!(demo_login_status(&server.router, [127, 0, 0, 1]).await, 404);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_demo_login_refuses_other_machines() {
    let dir = tempfile::tempdir().expect("a folder");
    let folder = DataFolder::new(dir.path().join("data"));
    medproof_demo::create(&folder, Config::default()).expect("made");
    let node = medproof_demo::open(folder.clone(), Config::load(&folder).expect("read")).expect("opened");
    let logins = DemoLogins::new(&node, console_users());
    let (_, router) = AppState::with_router(node, logins).expect("a router");
    assert_eq!(demo_login_status(&router, [127, 0, 0, 1]).await, 200);
    assert_eq!(demo_login_status(&router, [192, 0, 2, 7]).await, 403);
}

#[tokio::test(flavor = "multi_thread")]
async fn every_demo_scan_has_its_expected_verdict() {
    let dir = tempfile::tempdir().expect("a folder");
    let folder = DataFolder::new(dir.path().join("data"));
    let mut config = Config::default();
    config.consensus.listen.set_port(0);
    medproof_demo::create(&folder, config.clone()).expect("made");
    config.member.number = medproof_demo::HOSPITAL.0;
    let node = medproof_demo::open(folder, config).expect("opened");
    let mut consensus = node.start().await.expect("started");
    let scenario = async {
        let year = DemoYearGenerator::begin(Arc::clone(&node), DemoSize::SMALL).await?;
        year.pass(&|_, _| {}).await?;
        Ok::<_, NodeError>(year)
    };
    let year = tokio::select! {
        year = scenario => year.expect("a year"),
        end = consensus.ended() => panic!("consensus ended: {end:?}"),
    };
    let found = outcomes(&node, &year).expect("as expected");
    assert_eq!(found.len(), 10);
    for (name, outcome) in &found {
        let again = verdict(&node, &outcome.scan, &outcome.purpose).expect("a verdict");
        assert_eq!(again, (outcome.overall.clone(), outcome.reasons.clone()), "{name}");
    }
    let pack = medproof_demo::recallable::find(&node).expect("read").expect("a pack to recall");
    assert_eq!(verdict(&node, &pack.scan, "buyer").expect("a verdict").0, "ok");
    assert!(found.values().all(|outcome| !outcome.scan.contains(&pack.lot)), "a recall would change a sample");
    let view = node.view();
    let rows = LedgerIndex::new(&view).stock(None, None).expect("read").into_iter();
    let stock: StockCount = rows.map(|row| ((row.product, row.lot, row.member, row.standing), row.packs)).collect();
    assert!(stock.len() > 50);
    assert_eq!(stock, count_stock(&view), "who has what, as the index adds it up");
    // Seven lots are sold to four customers each, and each shipment is linked to its trade.
    let index = LedgerIndex::new(&view);
    let count = |kind| index.of_kind(kind).expect("read").len();
    for kind in [number::ORDER, number::CONFIRMATION, number::SALE, number::DESPATCH_ADVICE, number::DELIVERY] {
        assert_eq!(count(kind), 28, "{kind:?}");
    }
    assert_eq!(count(number::DISCREPANCY), 1);
    let advice = index.of_kind(number::DESPATCH_ADVICE).expect("read")[0];
    let advice = index.event(advice).expect("read").expect("an event");
    let Act::DespatchAdvice(step) = EventBody::decode(advice.head().kind, advice.body()).expect("a body").act else {
        panic!("another kind");
    };
    // The trade has three events: the despatch advice, the shipment and the receipt.
    assert_eq!(index.of_trade(&step.trade.0).expect("read").len(), 3);
    let router = AppState::new(Arc::clone(&node)).expect("a state").router();
    let mut client = Client::new(&node.anchor().to_bytes()).expect("an anchor");
    for (name, outcome) in &found {
        let proof = fetch_proof(&router, &outcome.scan).await;
        let verdict = client.verify(&outcome.scan, &proof, node.clock().now().0, &policy(&outcome.purpose));
        let verdict = verdict.expect("a policy");
        assert_eq!(verdict.overall.to_string(), outcome.overall, "{name}");
        let reasons: Vec<String> = verdict.reasons.iter().map(ToString::to_string).collect();
        assert_eq!(reasons, outcome.reasons, "{name}");
    }
    let members = index.members().expect("read");
    let pharmacies: Vec<_> = members.iter().filter(|(_, info)| !info.domains.is_empty()).collect();
    assert_eq!(pharmacies.len(), 8);
    for (member, info) in pharmacies {
        let domain = &info.domains[0];
        let bundle = get(&router, &format!("/v1/bundles?seller={domain}&have=0")).await;
        let seller = client.verify_seller(domain, &bundle, node.clock().now().0, &policy("buyer")).expect("a policy");
        assert_eq!((seller.proved, seller.reason, seller.member), (true, None, Some(member.0)), "{domain}");
        assert_eq!(seller.info.map(|info| info.name_zh).as_ref(), Some(&info.name_zh));
    }
    consensus.stop().await.expect("stopped");
}
