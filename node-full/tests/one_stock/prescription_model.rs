//! Sends one order in every way, between fills and undos, and compares each answer with a naive model.

use super::{
    Staff,
    prescription_terms::{counter, tabs},
    prescriptions::{DISPENSE, request},
    region, units,
};
use crate::rng::{SeededRng, env_or};
use serde_json::{Value, json};

/// The prescriber's versions of the order, and the facts at the counter.
#[derive(Debug, Default)]
struct Model {
    /// The quantity of each version, and whether it is active.
    versions: Vec<(u64, bool)>,
    /// The newest version that has arrived.
    newest: usize,
    is_stopped: bool,
    /// Whether a message without a time has arrived after a newer one. Then a question is right too.
    is_ambiguous: bool,
    fills: Vec<(Value, u64)>,
}

impl Model {
    fn allows(&self, count: u64) -> bool {
        let (quantity, is_active) = self.versions[self.newest];
        is_active && !self.is_stopped && self.fills.iter().map(|fill| fill.1).sum::<u64>() + count <= quantity
    }

    fn deliver(&mut self, version: usize, has_times: bool) -> Value {
        let (quantity, is_active) = self.versions[version];
        self.is_ambiguous |= !has_times && (version < self.newest || !self.versions[self.newest].1);
        self.newest = self.newest.max(version);
        json!({
            "identifier": [{ "value": "RX1" }], "status": if is_active { "active" } else { "stopped" },
            "dispenseRequest": tabs(quantity),
            "meta": has_times.then(|| json!({ "lastUpdated": format!("2026-01-01T00:{version:02}:00Z") })),
        })
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_matches_beyond_the_order_in_force() {
    let node = region().await;
    let (staff, product) = counter(&node).await;
    let mut rng = SeededRng(env_or("MEDPROOF_SEED", 1));
    let mut answers = Vec::new();
    for round in 0..env_or("MEDPROOF_ROUNDS", 12) {
        answers.extend(run(staff, &product, round % 2 == 0, &mut rng).await);
    }
    assert!(answers.contains(&true) && answers.contains(&false));
}

/// Returns for each fill whether it matched.
async fn run(staff: Staff<'_>, product: &str, has_times: bool, rng: &mut SeededRng) -> Vec<bool> {
    let patient = &staff.patient().await;
    let mut model = Model { versions: vec![(12, true)], ..Model::default() };
    let mut ids = vec![staff.order(patient, model.deliver(0, has_times)).await];
    let mut answers = Vec::new();
    for _ in 0..30 {
        let id = ids[rng.below(ids.len() as u64) as usize].clone();
        match rng.below(12) {
            0 | 1 => {
                let version = (5 + rng.below(25), rng.below(6) > 0);
                model.is_ambiguous |= !has_times && model.versions.iter().any(|earlier| earlier.0 == version.0);
                model.versions.push(version);
                // No receiver can tell that a message without a time was overtaken.
                if !has_times || rng.below(2) == 0 {
                    ids.push(staff.order(patient, model.deliver(model.versions.len() - 1, has_times)).await);
                }
            }
            2 | 3 => ids.push(
                staff.order(patient, model.deliver(rng.below(model.versions.len() as u64) as usize, has_times)).await,
            ),
            4 => {
                let paper = json!({ "patient": patient, "number": "rx1", "lines": [{ "product": product, "quantity": units(99) }] });
                ids.extend(staff.send("/v1/prescriptions", &paper).await.json()["ids"][0].as_str().map(Into::into));
            }
            5 => {
                model.is_stopped = !model.is_stopped;
                let action = if model.is_stopped { "stop" } else { "resume" };
                staff.post(&format!("/v1/prescriptions/{id}/{action}"), json!({ "reason": "Allergy" })).await;
            }
            6 => {
                if let Some((dispensing, _)) = model.fills.pop() {
                    staff.post("/v1/dispensings/undo", json!({ "dispensing": dispensing })).await;
                }
            }
            _ => {
                let count = 1 + rng.below(6);
                let done = staff.send(DISPENSE, &request(patient, product, units(count))).await.json();
                let matches = done["prescription_check"]["result"] == "matches";
                assert!(matches == model.allows(count) || (model.is_ambiguous && !matches), "{count} {model:?} {done}");
                model.fills.extend(matches.then(|| (done["id"].clone(), count)));
                answers.push(matches);
            }
        }
    }
    answers
}
