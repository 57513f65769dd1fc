//! The sample register of the npm package: a node's responses before a recall, during it, and after its lifting.

use super::{Device, World, batch_code, device::NODE, listed::publish, pack_code, product_barcode};
use crate::{
    liar::{NodeBehaviour, RecallOrder, info, respond},
    safety::recall,
    stock::{LOT, gtin, product_code},
};
use base64::{Engine, engine::general_purpose::STANDARD};
use medproof_core::{
    answer::{CheckItem, CheckMode},
    encoding::Message,
    identity::{Day, Lot, MemberId},
    leaf::{Leaf, SafetyEntry, SafetySlice, SafetyStatus, State},
    plain::Client,
};
use serde_json::{Value, json};
use std::{collections::BTreeMap, mem};

/// Returns the recording, and the anchor and proof for the example in the README of `core`, with their file names.
pub fn sample_files() -> [(&'static str, Vec<u8>); 3] {
    let mut recording = Recording::default();
    let world = &mut recording.device.world;
    let ledger = &mut world.chains.now.ledger;
    ledger.start_safety_list();
    let path = ledger.paths().safety_name(&product_code(1));
    ledger.put(path, &Leaf::SafetyName(product_code(1), info(1).into()));
    publish(world, contamination("LOT-RECALLED"), SafetyStatus::Active);
    let anchor = world.chains.anchor.to_bytes();
    let query = format!("code={}", pack_code(1, "CALLED-BACK"));
    let proof = respond(&world.chains, NodeBehaviour::Honest, "v1/proofs", &query, &[]).body;
    recording.orders.push(world.chains.recall.clone());
    let before = recording.phase();

    let world = &mut recording.device.world;
    let lot = (product_code(1), Lot::new(LOT).expect("a lot"));
    let today = Day(world.chains.recall.day());
    recording.orders.push(RecallOrder::append(&mut world.chains.now.ledger, MemberId(5), lot, today));
    set_default_lot(world, State::Recalled, SafetyStatus::Active);
    let recalled = recording.phase();

    recording.orders.pop();
    set_default_lot(&mut recording.device.world, State::Active, SafetyStatus::Lifted);
    let lifted = recording.phase();

    let file = json!({
        "anchor": STANDARD.encode(&anchor), "node": NODE, "codes": codes(), "phases": [before, recalled, lifted],
    });
    [("sample.json", format!("{file:#}\n").into_bytes()), ("sample.mpanchor", anchor), ("sample.mproof", proof)]
}

#[derive(Default)]
struct Recording {
    device: Device,
    /// The recalls in force.
    orders: Vec<RecallOrder>,
    /// The sizes of the log that a client can have seen.
    log_sizes: Vec<u64>,
}

impl Recording {
    /// Records the responses at the newest block. Their keys lack the parameters that depend on the client's state.
    fn phase(&mut self) -> Value {
        for mode in [CheckMode::Standard, CheckMode::Exact] {
            self.device
                .run(codes().into_values().map(|scan| CheckItem { scan, ..CheckItem::default() }).collect(), mode);
        }
        let recorder = mem::take(&mut self.device.recorder);
        let mut responses = BTreeMap::new();
        for (url, response) in &recorder.responses {
            let key = url.trim_start_matches(NODE).split("&have=").next().unwrap_or_default();
            if key.starts_with("v1/buckets/") || key.contains("?code=") {
                let body = &recorder.bodies[response["body"].as_u64().expect("an index") as usize];
                responses.insert(key.to_owned(), json!({ "status": response["status"], "body": body }));
            }
        }
        for (key, more) in self.general_requests() {
            responses.insert(key.clone(), self.get(&format!("{key}{more}")));
        }
        for order in self.orders.clone() {
            let key = format!("v1/notices?product={}&lot={}", order.product(), order.lot());
            self.device.world.chains.recall = order;
            responses.insert(key.clone(), self.get(&key));
        }
        json!({ "nowMs": self.device.world.now_ms, "responses": responses })
    }

    /// Lists keys, each with the parameters that make one response fit every client.
    fn general_requests(&mut self) -> Vec<(String, String)> {
        let chains = &self.device.world.chains;
        let new_client = Client::new(&chains.anchor.to_bytes()).expect("an anchor");
        self.log_sizes.extend([new_client.history_size(), chains.now.ledger.log.size().0]);
        let mut keys: Vec<_> = self.log_sizes.iter().map(|size| format!("v1/updates?size={size}")).collect();
        keys.extend(["shop", "closed"].map(|name| format!("v1/bundles?seller={name}.example")));
        keys.push("v1/leaflets/picture?".into());
        let slices: Vec<_> = SafetySlice::all().map(|slice| format!("{:02x}", slice.0)).collect();
        let mut requests = vec![("v1/safety?".into(), format!("slices={}", slices.concat()))];
        for (n, lots) in [(1, "LOT-7A LOT-EXPIRED"), (2, LOT), (9, "")] {
            let product = format!("product=1:{}", gtin(n));
            requests.push((format!("v1/proofs?{product}"), format!("&lots={lots}")));
            keys.extend(["en", "zh"].map(|language| format!("v1/leaflets/proof?{product}&language={language}")));
        }
        requests.extend(keys.into_iter().map(|key| (key, String::new())));
        requests
    }

    fn get(&self, target: &str) -> Value {
        let (path, query) = target.split_once('?').expect("a query");
        let response = respond(&self.device.world.chains, NodeBehaviour::Honest, path, query, &[]);
        json!({ "status": response.status, "body": STANDARD.encode(response.body) })
    }
}

fn codes() -> BTreeMap<&'static str, String> {
    BTreeMap::from([
        ("good", pack_code(1, "ON-THE-SHELF")),
        ("dispensed", pack_code(1, "GIVEN-OUT")),
        ("recalled", pack_code(1, "CALLED-BACK")),
        ("expired", pack_code(1, "TOO-LATE")),
        ("barcode", product_barcode(2)),
        ("unknown", product_barcode(9)),
        ("otherMedicine", pack_code(2, "1001")),
        ("unregistered", pack_code(2, "FORGED")),
        ("batch", batch_code(1, LOT)),
        ("barcodeWithRecall", product_barcode(1)),
    ])
}

fn set_default_lot(world: &mut World, state: State, status: SafetyStatus) {
    world.set_lot(1, state);
    publish(world, contamination(LOT), status);
}

fn contamination(lot: &str) -> SafetyEntry {
    SafetyEntry { severity: 1, causes: 1 << 2, ..recall(1, lot) }
}
