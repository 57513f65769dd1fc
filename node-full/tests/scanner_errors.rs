//! Scans valid demo packs with common scanner and keyboard errors, and checks that none is reported as bad.

use crate::test_node::{TestNode, TestResponse};
use axum::http::StatusCode;
use medproof_core::{
    encoding::Message,
    identity::{MemberId, PackId},
    leaf::Leaf,
    plain::{Client, scan_codes},
    scan::{ParseMode, parse},
};
use medproof_demo::{
    HOSPITAL,
    year::{DemoLot, DemoSize, DemoYearGenerator},
};
use medproof_ledger::index::LedgerIndex;
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
};
use medproof_tests::{
    report,
    rng::Rng,
    scanner_faults::{PackLabel, layouts},
    scans::clients::dispenser,
};
use serde_json::{Value, json};
use std::{collections::BTreeMap, sync::Arc};

const PACKS: usize = 1_000;

/// Scans per request.
const BATCH_SIZE: usize = 250;

/// The step size for selecting scanner errors from the list. Each pack is scanned with every third error. The starting
/// position changes from pack to pack.
const STEP: usize = 3;

/// A scan of a valid pack, with a simulated scanner error.
struct FaultyScan {
    fault: &'static str,
    text: String,
    /// Whether the hospital holds the pack.
    is_here: bool,
}

/// The count of scans for each combination of scanner error, checker (such as node or client) and result.
#[derive(Default)]
struct ResultCounts {
    all: BTreeMap<(&'static str, &'static str, String), usize>,
    /// Results that report a valid pack as bad.
    wrong: Vec<String>,
}

impl ResultCounts {
    fn add(&mut self, scan: &FaultyScan, checker: &'static str, result: &str, is_right: bool) {
        *self.all.entry((scan.fault, checker, result.to_owned())).or_default() += 1;
        if !is_right {
            self.wrong.push(format!("{checker}, {}: {result}: `{}`", scan.fault, scan.text.escape_debug()));
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn scanner_errors_never_flag_a_good_pack_or_raise_an_alert() {
    let node = TestNode::region(&RateLimits::default()).await;
    let year = DemoYearGenerator::begin(Arc::clone(&node.node), DemoSize::SMALL).await.expect("begun");
    year.pass(&|_, _| {}).await.expect("a year");
    let staff =
        PharmacistClient { token: node.token_of(HOSPITAL, &[StaffRole::Pharmacist], PurposeOfUse::Treat), node };
    let before = staff.alerts().await;
    let scans = staff.scans(&year).await;
    let mut counts = ResultCounts::default();
    // One unreadable code fails the whole request, so send each unreadable code in its own request.
    let (unread, read): (Vec<_>, Vec<_>) =
        scans.iter().partition(|scan| parse(&scan.text, ParseMode::Tolerant).plausible().is_empty());
    for scans in read.chunks(BATCH_SIZE) {
        staff.check_node_verdicts(scans, &mut counts).await;
        staff.check_client_verdicts(scans, &mut counts).await;
    }
    for scan in unread {
        let refused = staff.post("/v1/packs/verify", &json!([scan.text])).await;
        counts.add(scan, "node", &refused.code(), refused.status == StatusCode::BAD_REQUEST);
    }
    staff.dispense_all(&scans, &mut counts).await;
    let ResultCounts { all, wrong } = counts;
    for ((error, checker, result), count) in &all {
        println!("{error}: {checker}: {result} {count}");
    }
    assert!(wrong.is_empty(), "{} wrong answers, among them {:#?}", wrong.len(), &wrong[..wrong.len().min(40)]);
    assert_eq!(staff.alerts().await, before, "no alert");
    report::ran("good packs with faults", all.values().sum());
}

/// A pharmacist at the demo hospital.
struct PharmacistClient {
    node: TestNode,
    token: String,
}

impl PharmacistClient {
    async fn post(&self, path: &str, body: &Value) -> TestResponse {
        self.node.call("POST", path, Some(&self.token), &body.to_string()).await
    }

    async fn alerts(&self) -> Value {
        self.node.call("GET", "/v1/alerts?most=500", Some(&self.token), "").await.json()
    }

    /// Generates faulty scans of packs whose verdict for a dispenser is `ok`.
    async fn scans(&self, year: &DemoYearGenerator) -> Vec<FaultyScan> {
        let (mut rng, layouts, mut good, mut scans) = (Rng(16), layouts(), 0, Vec::new());
        for batch in year.batches() {
            let packs: Vec<PackLabel> = batch.packs.iter().map(|pack| printed(batch, pack, &mut rng)).collect();
            let codes: Vec<String> = packs.iter().map(PackLabel::intact).collect();
            let response = self.post("/v1/packs/verify?purpose=dispenser&lookup=true", &json!(codes)).await.json();
            let verdicts = response["verdicts"].as_array().expect("verdicts").iter();
            let all = batch.packs.iter().zip(packs).zip(verdicts);
            for ((pack, printed), _) in all.filter(|(_, verdict)| verdict["overall"] == "ok").take(PACKS - good) {
                let is_here = self.holder(pack) == Some(HOSPITAL);
                let errors = printed.with_faults(&layouts, &mut rng).into_iter().skip(good % STEP).step_by(STEP);
                scans.extend(errors.map(|(error, text)| FaultyScan { fault: error, text, is_here }));
                good += 1;
            }
        }
        assert_eq!(good, PACKS);
        scans
    }

    fn holder(&self, pack: &PackId) -> Option<MemberId> {
        let view = self.node.node.view();
        let index = LedgerIndex::new(&view);
        let path = index.paths().pack(pack);
        let Ok(Some(Leaf::Pack(leaf))) = index.leaf(&path) else { return None };
        index.pack_whereabouts(&path, &leaf).ok().map(|found| found.member)
    }

    /// Asks the node for its verdicts on `scans`, as the web console does, and adds them to `counts`.
    async fn check_node_verdicts(&self, scans: &[&FaultyScan], counts: &mut ResultCounts) {
        let texts: Vec<&str> = scans.iter().map(|scan| &*scan.text).collect();
        let response = self.post("/v1/packs/verify?purpose=dispenser", &json!(texts)).await.json();
        let verdicts = response["verdicts"].as_array().unwrap_or_else(|| panic!("{response}"));
        for (scan, verdict) in scans.iter().zip(verdicts) {
            let overall = verdict["overall"].as_str().expect("a word");
            counts.add(scan, "node", overall, overall != "do-not-use");
        }
    }

    /// Gets the verdicts on `scans` from a light client that verifies the proof itself, and adds them to `counts`.
    async fn check_client_verdicts(&self, scans: &[&FaultyScan], counts: &mut ResultCounts) {
        let texts: Vec<String> = scans.iter().map(|scan| scan.text.clone()).collect();
        let codes: Vec<String> = texts.iter().flat_map(|text| scan_codes(text)).collect();
        let proof = self.post("/v1/proofs", &json!({ "codes": codes, "have": 0 })).await;
        assert_eq!(proof.status, StatusCode::OK, "{}", proof.text());
        let mut client = Client::new(&self.node.node.anchor().to_bytes()).expect("an anchor");
        let many = client.settle_many(&texts, &proof.body, self.node.now_ms(), &dispenser()).expect("a policy");
        for (scan, settled) in scans.iter().zip(&many.settled) {
            let overall = settled.verdict.overall.to_string();
            counts.add(scan, "client", &overall, overall != "do-not-use");
        }
    }

    /// Dispenses each of the hospital's packs using one of its scans.
    async fn dispense_all(&self, scans: &[FaultyScan], counts: &mut ResultCounts) {
        let packs = scans.chunks(FAULTS / STEP).enumerate().map(|(at, scans)| &scans[at % scans.len()]);
        let here: Vec<&FaultyScan> = packs.filter(|scan| scan.is_here).collect();
        let texts: Vec<&str> = here.iter().map(|scan| &*scan.text).collect();
        let response = self.post("/v1/packs/dispense", &json!(texts)).await.json();
        let items = response["items"].as_array().unwrap_or_else(|| panic!("{response}"));
        for (scan, item) in here.iter().zip(items) {
            let code = item["type"].as_str().unwrap_or("given out");
            // `rules.pack.inside-unit` is also a correct result, because some packs are still inside unopened cases and
            // cannot be dispensed.
            let is_right =
                ["given out", "rules.pack.inside-unit"].contains(&code) || code.starts_with("identifier.scan.");
            counts.add(scan, "dispense", code, is_right);
        }
    }
}

fn printed(batch: &DemoLot, pack: &PackId, rng: &mut Rng) -> PackLabel {
    let expiry = medproof_lists::written_day(batch.expiry).replace('-', "");
    PackLabel::new(&batch.medicine.gtin, pack.serial.as_str(), batch.lot.as_str(), &expiry[2..], rng)
}

/// Number of scan variants for a pack whose code has capital letters.
const FAULTS: usize = 12;
