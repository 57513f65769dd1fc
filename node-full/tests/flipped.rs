//! Flips one random bit in a node's ledger file, before the node starts or while it runs. Every proof that the node
//! still serves must be correct. If the node hits the damage, it must name the damaged record, stop signing, and serve
//! no proof based on that record.
//!
//! `MEDPROOF_NODE_FLIPS` sets the number of flips (default 12).

#![allow(clippy::expect_used, clippy::panic, clippy::print_stdout, clippy::indexing_slicing, reason = "tests")]

use crate::{
    goods::amoxicillin,
    rng::{SeededRng, env_or, report_count},
};
use axum::{
    Router,
    body::Body,
    extract::ConnectInfo,
    http::{Request, request::Builder},
};
use http_body_util::BodyExt;
use medproof_basics::{clock::Clock, config::Config, error::NodeError, folder::DataFolder};
use medproof_consensus::ConsensusHandle;
use medproof_core::{
    encoding::Message,
    identity::{Lot, MemberId, PackId, ProductCode, Serial},
    plain::{Client, Policy, Verdict},
};
use medproof_ledger::{
    genesis_file::Role,
    index::LedgerIndex,
    items::{self, ItemReference},
    node::{self, Node, store_key},
};
use medproof_rules::body::{Act, Capacity, ItemsAtSite, LotRelease, PackRegister, ProductRegister, SiteId};
use medproof_server::http::{AppState, limits::RateLimits};
use medproof_store::fsck;
use medproof_tests::calendar;
use serde_json::Value;
use std::{fs, net::SocketAddr, num::NonZero, os::unix::fs::FileExt, path::Path, sync::Arc, time::Duration};
use tower::ServiceExt;

const ME: MemberId = MemberId(1);
const GTIN: &str = "09504000059101";
const SITE: SiteId = SiteId(10_000_000_000_000);
const PACKS: usize = 700;
const BATCH_SIZE: usize = 250;

/// The interval between dispensed packs: every seventh pack is dispensed.
const DISPENSE_EVERY: usize = 7;

#[tokio::test(flavor = "multi_thread")]
async fn no_flipped_bit_makes_a_node_prove_anything_wrong() {
    let (flips, mut rng) = (env_or("MEDPROOF_NODE_FLIPS", 12), SeededRng::new("flips"));
    let dir = tempfile::tempdir().expect("a folder");
    let original = dir.path().join("whole");
    fill(&original).await;
    let mut totals = BitFlipTotals::default();
    for flip in 0..flips {
        let data = dir.path().join(format!("flip-{flip}"));
        copy(&original, &data);
        // Remove the marker file, so that the node can sign from the copied data folder. This is safe because the
        // original node never runs again.
        fs::remove_file(DataFolder::new(&data).signing().join("place")).expect("a mark");
        let (at, bit) = (rng.below(u64::MAX), rng.below(8));
        let file = DataFolder::new(&data).store();
        if flip.is_multiple_of(2) {
            flip_bit(&file, at, bit);
            totals.found += u64::from(fsck_detects_damage(&data));
        }
        // Disable the cache, which would hide changes on disk.
        match open(&data, 0) {
            Ok(node) => {
                let damaged = DamagedNode::start(node).await;
                if !flip.is_multiple_of(2) {
                    flip_bit(&file, at, bit);
                }
                damaged.examine(&mut rng, &mut totals).await;
            }
            Err(error) => {
                assert_names_a_record(error.code().as_str());
                totals.not_opened += 1;
            }
        }
        fs::remove_dir_all(&data).expect("removed");
    }
    report_count("flips", "bits flipped in the node's file", flips);
    report_count("flips", "of them before the start", flips.div_ceil(2));
    report_count("flips", "of these found by fsck", totals.found);
    report_count("flips", "node refused to start, naming the record", totals.not_opened);
    report_count("flips", "node refused later, naming the record", totals.refused);
    report_count("flips", "node went on, everything right", totals.unharmed);
    report_count("flips", "proofs verified against the anchor", totals.proofs);
    report_count("flips", "wrong proofs", totals.wrong);
    assert_eq!(totals.wrong, 0);
    assert!(totals.not_opened + totals.refused + totals.unharmed == flips && totals.proofs > flips);
    assert!(totals.found >= totals.not_opened, "{totals:?}");
}

/// The totals over all flips.
#[derive(Debug, Default)]
struct BitFlipTotals {
    found: u64,
    not_opened: u64,
    refused: u64,
    unharmed: u64,
    proofs: u64,
    wrong: u64,
}

/// A node with a damaged ledger.
struct DamagedNode {
    node: Arc<Node>,
    /// `None` if the server found the damage at its start.
    router: Option<Router>,
    /// `None` if consensus failed to start.
    consensus: Option<ConsensusHandle>,
    anchor: Vec<u8>,
    has_refused: bool,
}

impl DamagedNode {
    async fn start(node: Node) -> Self {
        let node = Arc::new(node);
        let started = node.start().await;
        let consensus = started.inspect_err(|error| assert_names_a_record(error.code().as_str())).ok();
        let router = AppState::new(Arc::clone(&node)).map(|app| app.router());
        let router = router.inspect_err(|error| assert_names_a_record(error.code().as_str())).ok();
        let has_refused = consensus.is_none() || router.is_none();
        Self { anchor: node.anchor().to_bytes(), node, router, consensus, has_refused }
    }

    /// Requests proofs, has the node sign a block, and then requests more proofs. Adds the results to `totals`.
    async fn examine(mut self, rng: &mut SeededRng, totals: &mut BitFlipTotals) {
        for _ in 0..12 {
            let number = rng.below(PACKS as u64 + 20) as usize;
            self.prove(number, expected_verdict(number), totals).await;
        }
        self.prove_many(rng, totals).await;
        self.update(totals).await;
        // Pick a pack that is not dispensed yet.
        let number = rng.below((PACKS / DISPENSE_EVERY) as u64) as usize * DISPENSE_EVERY + 1;
        if self.dispense(number).await {
            assert!(!self.has_refused, "it signed after it had found damage");
            self.prove(number, "do-not-use", totals).await;
        }
        for _ in 0..3 {
            let other = rng.below((PACKS / DISPENSE_EVERY) as u64) as usize * DISPENSE_EVERY + 2;
            self.prove(other, expected_verdict(other), totals).await;
        }
        let count = if self.has_refused { &mut totals.refused } else { &mut totals.unharmed };
        *count += 1;
        if let Some(consensus) = self.consensus {
            // Ignore the result, since the damage may cause an error here.
            let _ = consensus.stop().await;
        }
    }

    /// Requests a proof and verifies it as a client would.
    async fn prove(&mut self, number: usize, overall: &str, totals: &mut BitFlipTotals) {
        let uri = format!("/v1/proofs?code=%5Dd201{GTIN}21{}", serial(number));
        let Some(proof) = self.get(&uri).await else { return };
        let mut client = Client::new(&self.anchor).expect("an anchor");
        let scan = format!("]d201{GTIN}21{}", serial(number));
        let verdict = client.verify(&scan, &proof, Clock::wall().now().0, &policy()).expect("a policy");
        totals.proofs += 1;
        if verdict.overall != overall {
            println!("pack {number} is not {overall}: {verdict:?}");
            totals.wrong += 1;
        }
    }

    /// Requests one proof for many packs, so that much of the file is read.
    async fn prove_many(&mut self, rng: &mut SeededRng, totals: &mut BitFlipTotals) {
        let first = rng.below((PACKS - BATCH_SIZE) as u64) as usize;
        let scan = |number| format!("]d201{GTIN}21{}", serial(number));
        let codes: Vec<String> = (first..first + BATCH_SIZE).map(scan).collect();
        let request = Request::post("/v1/proofs").header("content-type", "application/json");
        let body = serde_json::json!({ "codes": codes }).to_string();
        let Some(proof) = self.send(request, body).await else { return };
        let mut client = Client::new(&self.anchor).expect("an anchor");
        let many = client.verify_many(&codes, &proof, Clock::wall().now().0, &policy()).expect("a policy");
        let is_right = |(number, verdict): (usize, &Verdict)| verdict.overall == expected_verdict(number);
        totals.proofs += 1;
        let right = (first..).zip(&many.verdicts).filter(|pair| is_right(*pair)).count();
        if right != BATCH_SIZE {
            println!("{} of {BATCH_SIZE} are wrong: {:?}", BATCH_SIZE - right, many.verdicts.first());
            totals.wrong += 1;
        }
    }

    async fn update(&mut self, totals: &mut BitFlipTotals) {
        let Some(update) = self.get("/v1/updates?from=0").await else { return };
        let mut client = Client::new(&self.anchor).expect("an anchor");
        if let Err(cause) = client.advance(&update, Clock::wall().now().0) {
            println!("a wrong update: {cause:?}");
            totals.wrong += 1;
        }
    }

    async fn get(&mut self, uri: &str) -> Option<Vec<u8>> {
        self.send(Request::get(uri), String::new()).await
    }

    /// Returns the response body, or `None` if the node reports a damaged ledger.
    async fn send(&mut self, request: Builder, body: String) -> Option<Vec<u8>> {
        let peer = ConnectInfo(SocketAddr::from(([127, 0, 0, 1], 50_000)));
        let request = request.header("accept", "application/vnd.medproof.proof, application/vnd.medproof.update");
        let request = request.extension(peer).body(Body::from(body)).expect("a request");
        let response = self.router.clone()?.oneshot(request).await.expect("an answer");
        let (status, body) = (response.status(), response.into_body().collect().await.expect("a body").to_bytes());
        if status.is_success() {
            assert!(!self.has_refused || self.consensus.is_some(), "it proved after it had refused to start");
            return Some(body.to_vec());
        }
        assert!(status.is_server_error(), "{status} {}", String::from_utf8_lossy(&body));
        let problem: Value = serde_json::from_slice(&body).expect("JSON");
        assert_names_a_record(problem["type"].as_str().unwrap_or_default());
        assert!(problem["detail"].as_str().is_some_and(|detail| detail.len() > 20), "{problem}");
        self.has_refused = true;
        None
    }

    /// Dispenses a pack, if the node still signs.
    async fn dispense(&mut self, number: usize) -> bool {
        let Some(consensus) = &mut self.consensus else { return false };
        let node = Arc::clone(&self.node);
        let action = async move {
            let items = resolve_packs(&node, &[number])?;
            node.submit_act(ME, Role::Hospital, Act::Dispense(ItemsAtSite { site: SITE, items })).await
        };
        let done: Result<(), String> = tokio::select! {
            done = action => done.map(|_| ()).map_err(|error| error.code().as_str().to_owned()),
            ended = consensus.ended() => Err(ended.expect_err("damage").to_string()),
            () = tokio::time::sleep(Duration::from_secs(120)) => panic!("neither signed nor refused"),
        };
        if let Err(cause) = &done {
            assert!(cause.contains("store.damaged.") || cause.contains("is damaged"), "{cause}");
            self.has_refused = true;
        }
        done.is_ok()
    }
}

fn assert_names_a_record(code: &str) {
    assert!(code.starts_with("store.damaged."), "{code}");
}

/// Returns the expected verdict for pack `number`. Every seventh pack is dispensed. A number beyond the last pack is
/// not registered.
const fn expected_verdict(number: usize) -> &'static str {
    if number >= PACKS || number.is_multiple_of(DISPENSE_EVERY) { "do-not-use" } else { "ok" }
}

/// Flips one bit in the file at `path`. The byte offset `at` is taken modulo the file's current length, because the
/// storage engine sometimes shrinks the file.
fn flip_bit(path: &Path, at: u64, bit: u64) {
    let file = fs::File::options().read(true).write(true).open(path).expect("opened");
    let at = at % file.metadata().expect("a ledger").len();
    let mut byte = [0];
    file.read_exact_at(&mut byte, at).expect("read");
    byte[0] ^= 1 << bit;
    file.write_all_at(&byte, at).expect("written");
}

/// Returns true if `fsck` detects the flipped bit.
fn fsck_detects_damage(data: &Path) -> bool {
    let folder = DataFolder::new(data);
    let key = store_key(&folder).expect("a key");
    let report = fsck(&folder.store(), &key, &mut |_| {});
    !report.expect("read").is_clean()
}

fn open(data: &Path, cache_mib: u32) -> Result<Node, NodeError> {
    let folder = DataFolder::new(data);
    let mut config = Config::load(&folder).expect("read");
    config.consensus.listen.set_port(0);
    config.store.cache_mib = cache_mib;
    let many = 1_000_000;
    config.api.limits = RateLimits { light: many, query: many, change: many, report: many, exact: many };
    Node::open(folder, config, Clock::wall())
}

/// Creates a chain with one product and its packs, some of them dispensed.
async fn fill(data: &Path) {
    node::init(&DataFolder::new(data), "Hospital", jiff::Timestamp::now()).expect("made");
    let node = open(data, 16).expect("opened");
    let consensus = node.start().await.expect("started");
    let action = async |role, act| node.submit_act(ME, role, act).await.expect("accepted");
    let register = ProductRegister { product: product(), info: amoxicillin(), random_serials: false };
    action(Role::Manufacturer, Act::ProductRegister(register)).await;
    let lot = Lot::new("L1").expect("a lot");
    let expiry = calendar::expiry_day();
    action(Role::Manufacturer, Act::LotRelease(LotRelease { product: product(), lot: lot.clone(), expiry })).await;
    let numbers: Vec<usize> = (0..PACKS).collect();
    for part in numbers.chunks(100) {
        let serials = part.iter().map(|number| serial_of(*number)).collect();
        let quantity = NonZero::<u16>::MIN;
        let packs = PackRegister { product: product(), lot: lot.clone(), quantity, serials };
        action(Role::Manufacturer, Act::PackRegister(packs)).await;
        let dispensed: Vec<usize> =
            part.iter().copied().filter(|number| number.is_multiple_of(DISPENSE_EVERY)).collect();
        let items = resolve_packs(&node, &dispensed).expect("read");
        action(Role::Hospital, Act::Dispense(ItemsAtSite { site: SITE, items })).await;
    }
    consensus.stop().await.expect("stopped");
}

fn resolve_packs(node: &Node, numbers: &[usize]) -> Result<medproof_rules::body::EventItems, NodeError> {
    let view = node.view();
    let pack = |number: &usize| ItemReference::Pack(PackId { product: product(), serial: serial_of(*number) });
    let subjects: Vec<ItemReference> = numbers.iter().map(pack).collect();
    Ok(items::resolve(&LedgerIndex::new(&view), Capacity::Holder, &subjects)?.items)
}

fn product() -> ProductCode {
    ProductCode::from_gtin14(GTIN).expect("a GTIN")
}

fn serial(number: usize) -> String {
    format!("S{number:05}")
}

fn serial_of(number: usize) -> Serial {
    Serial::new(&serial(number)).expect("a serial")
}

fn policy() -> Policy {
    Policy {
        purpose: "buyer".into(),
        mode: "online".into(),
        // Accept proofs up to a day old, because the newest block is from the test's setup and a run with many flips
        // takes a while.
        max_age_online_ms: Some(86_400_000),
        max_age_carried_ms: None,
        clock_tolerance_ms: None,
    }
}

/// Copies a folder recursively, including permissions.
fn copy(from: &Path, to: &Path) {
    fs::create_dir(to).expect("made");
    fs::set_permissions(to, fs::metadata(from).expect("there").permissions()).expect("set");
    for entry in fs::read_dir(from).expect("a folder") {
        let entry = entry.expect("read");
        let (from, to) = (entry.path(), to.join(entry.file_name()));
        if entry.file_type().expect("read").is_dir() {
            copy(&from, &to)
        } else {
            fs::copy(&from, &to).map(drop).expect("copied")
        }
    }
}
