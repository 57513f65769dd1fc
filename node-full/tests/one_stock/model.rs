//! A seeded model of two hospitals with every kind of stock, concurrent staff and crashes.
//!
//! In each round several people work at once. The node then restarts from a copy of its folder that was taken after a
//! random write, and everybody sends their request again.

use super::{
    HOSPITAL, MANUFACTURER, OTHER_HOSPITAL, Staff, batch_code, gtin, pack_code, region, tablets, trace_code, units,
};
use crate::{
    jobs::{copy_folder, unlimited},
    rng::{SeededRng, env_or},
    test_node::TestNode,
};
use futures_util::future::join_all;
use medproof_basics::clock::Clock;
use medproof_store::{StoreError, StoreView, WriteBarrier};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::PathBuf,
    sync::{Arc, Mutex},
};
use tempfile::TempDir;

const HOSPITALS: [u32; 2] = [HOSPITAL, OTHER_HOSPITAL];
const LOT: &str = "L1";
const PACKS: u64 = 6;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    Shipped = 1,
    Scanned,
    /// Counted by barcode, and dispensed by barcode or by trace code.
    TwoCodes,
    Imported,
}

const KINDS: [Kind; 4] = [Kind::Shipped, Kind::Scanned, Kind::TwoCodes, Kind::Imported];

/// A request, and its effect on the model if it succeeds.
struct Operation {
    member: u32,
    kind: Kind,
    path: &'static str,
    body: Value,
    change: i64,
}

#[derive(Default)]
struct Model {
    units: BTreeMap<(u32, Kind), i64>,
    patients: BTreeMap<u32, Vec<String>>,
    treated: BTreeSet<(u32, Kind, String)>,
    /// The dispensings of at least two tablets from which nothing has come back.
    returnable: Vec<(u32, Kind, Value)>,
}

/// Copies the data folder after a number of durable writes.
struct Crash {
    folder: PathBuf,
    state: Mutex<(u64, Option<TempDir>)>,
}

impl WriteBarrier for Crash {
    fn check(&self) -> Result<(), StoreError> {
        drop(self.state.lock());
        Ok(())
    }

    fn wait(&self, _: &StoreView) -> Result<(), StoreError> {
        let mut state = self.state.lock().unwrap();
        if state.0 > 0 {
            let image = tempfile::tempdir().unwrap();
            state.0 -= 1;
            if state.0 == 0 {
                copy_folder(&self.folder, &image.path().join("data"));
                state.1 = Some(image);
            }
        }
        Ok(())
    }
}

fn serial(member: u32, number: u64) -> String {
    format!("M{member}N{number}")
}

async fn stock_up(node: &TestNode) -> Model {
    let (maker, shipped) = (Staff::of(node, MANUFACTURER), gtin(Kind::Shipped as u32));
    let info = json!({ "product": shipped, "name_zh": "示例片", "name_en": "Shipped", "holder": "Maker", "form": "tablet", "strength": "5 mg", "pack_size": "10 tablets" });
    maker.post("/v1/medicines", info).await;
    maker.post("/v1/lots", json!({ "product": shipped, "lot": LOT, "expiry": calendar::expiry_date() })).await;
    let mut model = Model::default();
    for member in HOSPITALS {
        let staff = Staff::of(node, member);
        let serials: Vec<_> = (0..PACKS).map(|number| serial(member, number)).collect();
        let codes = |kind: Kind| serials.iter().map(move |serial| pack_code(&gtin(kind as u32), LOT, serial));
        maker.post("/v1/packs/register", json!({ "product": shipped, "lot": LOT, "serials": serials })).await;
        maker.post(&format!("/v1/packs/ship?consignee={member}"), codes(Kind::Shipped).collect()).await;
        let barcode = gtin(Kind::TwoCodes as u32);
        let mut lines: Vec<_> = codes(Kind::Shipped).map(|code| json!({ "code": code })).collect();
        // With one maker and one batch number, a recall of one medicine would question the others.
        let mut scanned = tablets("Scanned");
        scanned["holder"] = json!("Second Pharma");
        lines.extend(codes(Kind::Scanned).map(|code| json!({ "code": code, "medicine": scanned })));
        lines.push(json!({ "code": batch_code(&barcode, LOT), "quantity": PACKS, "medicine": tablets("Two codes") }));
        staff.receive(json!(lines)).await;
        staff
            .post("/v1/medicines/link", json!({ "product": barcode, "other": trace_code(1, 0).0, "is_same": true }))
            .await;
        let row = format!(
            "{},Imported,Third Pharma,10 tablets,{LOT},{},{PACKS}",
            gtin(Kind::Imported as u32),
            calendar::expiry_date()
        );
        let list = format!("GTIN,Name,Holder,Pack size,Lot,Expiry,Qty\n{row}\n");
        assert_eq!(staff.send_bytes("/v1/import", "text/csv", list.into_bytes()).await.status, 201);
        staff.post("/v1/wards", json!({ "name": "ICU" })).await;
        model.units.extend(KINDS.map(|kind| ((member, kind), PACKS as i64 * 10)));
        model.patients.insert(member, join_all((0..12).map(|_| staff.patient())).await);
    }
    model
}

impl Model {
    fn operation(&mut self, rng: &mut SeededRng) -> Operation {
        let (member, kind) = (HOSPITALS[rng.below(2) as usize], KINDS[rng.below(4) as usize]);
        let (product, amount) = (gtin(kind as u32), 1 + rng.below(7));
        let patient = &self.patients[&member][rng.below(12) as usize];
        let lines = json!([{ "product": product, "lot": LOT, "loose_units": amount }]);
        let dispense = |code: String| {
            (
                "/v1/dispensings",
                json!({ "patient": patient, "code": code, "lot": LOT, "quantity": units(amount) }),
                -(amount as i64),
            )
        };
        let (path, body, change) = match (kind, rng.below(8)) {
            (_, 0) if !self.returnable.is_empty() => {
                let (member, kind, body) =
                    self.returnable.swap_remove(rng.below(self.returnable.len() as u64) as usize);
                return Operation { member, kind, path: "/v1/dispensings/return", body, change: 1 };
            }
            (Kind::Shipped | Kind::Scanned, _) => dispense(pack_code(&product, LOT, &serial(member, rng.below(PACKS)))),
            (_, 1) => ("/v1/stock/move", json!({ "to": "ICU", "lines": lines }), 0),
            (_, 2) => ("/v1/stock/write-off", json!({ "reason": "Dropped", "lines": lines }), -(amount as i64)),
            (_, 3) => ("/v1/stock/receive", json!({ "lines": lines }), amount as i64),
            (Kind::TwoCodes, 4..=6) => dispense(trace_code(1, member * 100 + rng.below(3) as u32).1),
            _ => dispense(batch_code(&product, LOT)),
        };
        Operation { member, kind, path, body, change }
    }

    fn apply(&mut self, Operation { member, kind, path, body, change }: Operation, response: &Value) {
        *self.units.get_mut(&(member, kind)).unwrap() += change;
        if path == "/v1/dispensings" {
            self.treated.insert((member, kind, body["patient"].as_str().unwrap().to_owned()));
            let returned = json!({ "dispensing": response["id"], "code": body["code"], "quantity": units(1) });
            self.returnable.extend((change < -1).then_some((member, kind, returned)));
        }
    }
}

async fn send_all(node: &TestNode, round: u64, operations: &[Operation]) -> Vec<(u16, Value)> {
    let send = async |(number, operation): (usize, &Operation)| {
        let (token, key) = (Staff::of(node, operation.member).token(), format!("round-{round}-{number}"));
        let headers = [("authorization", token.as_str()), ("idempotency-key", key.as_str())];
        let response = node.call_with("POST", operation.path, &headers, &operation.body.to_string()).await;
        (response.status.as_u16(), response.json())
    };
    join_all(operations.iter().enumerate().map(send)).await
}

#[tokio::test(flavor = "multi_thread")]
async fn books_balance_and_a_recall_finds_exactly_the_models_patients() {
    let mut rng = SeededRng(env_or("MEDPROOF_SEED", 53));
    let mut node = region().await;
    let mut model = stock_up(&node).await;
    let (mut crashes, mut accepted) = (0, 0);
    for round in 0..env_or("MEDPROOF_ROUNDS", 12) {
        let operations: Vec<_> = (0..8).map(|_| model.operation(&mut rng)).collect();
        let crash =
            Arc::new(Crash { folder: node.node.folder().path().into(), state: Mutex::new((1 + rng.below(16), None)) });
        node.node.ledger().store().set_barrier(crash.clone());
        let mut responses = send_all(&node, round, &operations).await;
        let (_, image) = std::mem::take(&mut *crash.state.lock().unwrap());
        if let Some(image) = image {
            node.stop_consensus().await;
            node = TestNode::opened(image, Clock::wall(), &unlimited());
            node.start_consensus().await;
            responses = send_all(&node, round, &operations).await;
            crashes += 1;
        }
        node.app.services.resume_jobs().await;
        for (operation, (status, response)) in operations.into_iter().zip(responses) {
            assert!(status < 500, "round {round} {}: {response}", operation.body);
            if status < 300 {
                model.apply(operation, &response);
                accepted += 1;
            }
        }
        for ((member, kind), units) in &model.units {
            assert_eq!(
                Staff::of(&node, *member).balanced_units(&gtin(*kind as u32)).await,
                *units,
                "round {round}, member {member}, {kind:?}"
            );
        }
    }
    assert!(crashes >= 6 && accepted >= 60, "{crashes} crashes, {accepted} accepted requests");
    for (member, kind) in model.units.keys().copied() {
        let staff = Staff::of(&node, member);
        let product = if kind == Kind::TwoCodes { trace_code(1, 0).0 } else { gtin(kind as u32) };
        staff.notice(&product, LOT).await;
        let found = staff.get(&format!("/fhir/MedicationDispense?code={product}&lot-number={LOT}&_count=200")).await;
        let subject = |entry: &Value| {
            Some(entry["resource"]["subject"]["reference"].as_str()?.strip_prefix("Patient/")?.to_owned())
        };
        let found: BTreeSet<_> = found["entry"].as_array().into_iter().flatten().filter_map(subject).collect();
        let expected = model
            .treated
            .iter()
            .filter(|(of, treated, _)| (*of, *treated) == (member, kind))
            .map(|(.., patient)| patient.clone());
        assert_eq!(found, expected.collect(), "member {member}, {kind:?}");
        assert_eq!(staff.progress(&product, LOT).await["patients"]["affected"], found.len());
        assert_eq!(staff.units(&product, "usable").await, 0);
    }
}
