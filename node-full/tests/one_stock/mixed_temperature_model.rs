//! Seeded moves and doses of counted packs, some booked under a wrong batch, around an excursion. The log, the
//! correction and the paper of a move come at any time.

use super::{
    Staff, batch_code, gtin,
    late::as_of_now,
    prescriptions::DISPENSE,
    temperature::{Pharmacy, WARM, counted, line},
    units,
};
use crate::rng::{SeededRng, env_or};
use serde_json::{Value, json};
use std::collections::BTreeSet;

const LOCATIONS: [&str; 3] = ["store", "Fridge", "ICU"];
/// Seeds in which staff take a warm pack for a cold one of the other number, before the correction.
const CONFUSED_SEEDS: [u64; 5] = [46, 55, 84, 171, 222];
/// A seed in which two holds overlap on the goods that are corrected.
const OVERLAP_SEED: u64 = 191;

/// A pack as it really is.
#[derive(Clone, Copy, Debug)]
struct Pack {
    lot: &'static str,
    location: &'static str,
    is_warm: bool,
}

#[derive(Clone, Copy)]
enum Step {
    Move,
    Dose,
    Import,
    Correct,
    LateMove,
}

#[tokio::test(flavor = "multi_thread")]
async fn warm_packs_under_a_wrong_batch_are_refused_and_their_patients_listed() {
    let mut exposed_total = 0;
    let seeds = (0..env_or("MEDPROOF_TEMPERATURE_SEEDS", 6)).chain([OVERLAP_SEED]).map(|seed| (seed, seed % 2 == 1));
    for (seed, has_paper) in seeds.chain(CONFUSED_SEEDS.map(|seed| (seed, false))) {
        let mut rng = SeededRng(seed);
        let pharmacy = Pharmacy::new().await;
        let staff = pharmacy.at(0);
        let mut packs = Vec::new();
        let mut receipt = Value::Null;
        // The last delivery is booked as L1. It is mixed with the first, or else it is all of that batch.
        for (booked, lot, count) in [("L1", "L1", 4 * rng.below(2)), ("L2", "L2", 2), ("L1", "L2", 8)] {
            let location = ["store", "ICU", "Fridge", "Fridge"][rng.below(4) as usize];
            if count > 0 {
                receipt = staff.receive(json!([counted(line(&code(booked), location, 8, 60), count)])).await;
            }
            packs.extend(vec![Pack { lot, location, is_warm: false }; count as usize]);
        }
        move_pack(pharmacy.at(1), &mut packs, &mut rng).await;
        move_pack(pharmacy.at(2), &mut packs, &mut rng).await;
        packs.iter_mut().for_each(|pack| pack.is_warm = pack.location == "Fridge");
        if !packs.iter().any(|pack| pack.is_warm) {
            continue;
        }

        let mut steps = vec![Step::Move, Step::Move];
        let mut later = [vec![Step::Import, Step::Correct], vec![Step::Move; 2], vec![Step::Dose; 5]].concat();
        while !later.is_empty() {
            steps.push(later.swap_remove(rng.below(later.len() as u64) as usize));
        }
        pharmacy.at(7);
        let paper = (as_of_now(&pharmacy.node, "/v1/stock/move"), ["store", "ICU"][seed as usize / 2 % 2]);
        if let Some(pack) = packs.iter_mut().find(|pack| pack.is_warm && has_paper) {
            pack.location = paper.1;
            steps.insert(rng.below(steps.len() as u64 + 1) as usize, Step::LateMove);
        }
        let (mut exposed, mut result) = (BTreeSet::new(), Value::Null);
        for (step, hour) in steps.into_iter().zip(8..) {
            let staff = pharmacy.at(hour);
            match step {
                Step::Move => move_pack(staff, &mut packs, &mut rng).await,
                Step::Import => result = staff.post("/v1/readings/import", pharmacy.log(WARM)).await,
                Step::Correct => _ = staff.amend(&receipt, json!({ "lot": "L2" })).await,
                Step::LateMove => enter_paper(staff, &paper).await,
                Step::Dose => {
                    let at = rng.below(packs.len() as u64) as usize;
                    if let Some(patient) = dispense(staff, packs[at]).await {
                        exposed.extend(packs.swap_remove(at).is_warm.then_some(patient));
                    }
                }
            }
        }
        assert_eq!(&exposed - &pharmacy.patients(&result).await, BTreeSet::new(), "seed {seed}");
        for pack in packs.into_iter().filter(|pack| pack.is_warm) {
            assert_eq!(dispense(staff, pack).await, None, "seed {seed}: {pack:?}");
        }
        exposed_total += exposed.len();
    }
    assert!(exposed_total > 6, "{exposed_total}");
}

fn code(lot: &str) -> String {
    batch_code(&gtin(1), lot)
}

/// Moves any pack between locations without holds, under a batch number that the books have there.
async fn move_pack(staff: Staff<'_>, packs: &mut [Pack], rng: &mut SeededRng) {
    let pack = &mut packs[rng.below(packs.len() as u64) as usize];
    let to = LOCATIONS[rng.below(3) as usize];
    let (rows, rows_there) = (balances(staff, pack.location).await, balances(staff, to).await);
    if to == pack.location
        || rows.is_empty()
        || rows.iter().chain(&rows_there).any(|row| row["held"]["value"].as_u64() > Some(0))
    {
        return;
    }
    let goods = json!({ "product": gtin(1), "lot": rows[rng.below(rows.len() as u64) as usize]["lot"], "quantity": 1 });
    staff.post("/v1/stock/move", json!({ "from": pack.location, "to": to, "lines": [goods] })).await;
    pack.location = to;
}

/// Enters the move of a pack out of the refrigerator, under a batch number that the books have there.
async fn enter_paper(staff: Staff<'_>, (path, to): &(String, &str)) {
    let rows = balances(staff, "Fridge").await;
    let row = rows.first().unwrap();
    let holds = staff.get("/v1/stock/quarantine").await["holds"].take();
    let hold = holds.as_array().unwrap().iter().find(|it| it["site"] == row["site"] && it["lot"] == row["lot"]);
    let goods = json!({ "product": gtin(1), "lot": row["lot"], "quantity": 1, "hold": hold.map(|it| &it["id"]) });
    staff.post(path, json!({ "from": "Fridge", "to": to, "lines": [goods] })).await;
}

async fn balances(staff: Staff<'_>, location: &str) -> Vec<Value> {
    staff.get(&format!("/v1/stock/counted?location={location}")).await["balances"].as_array().unwrap().clone()
}

/// Scans a pack for a new patient, whatever the books have. Returns the patient, unless a hold refuses it.
async fn dispense(staff: Staff<'_>, pack: Pack) -> Option<String> {
    let patient = staff.patient().await;
    let dose = json!({
        "patient": patient,
        "code": code(pack.lot),
        "location": pack.location,
        "quantity": units(10),
        "allow_shortfall": true,
    });
    let response = staff.send(DISPENSE, &dose).await;
    assert!(response.status.is_success() || response.code() == "node.stock.held", "{}", response.text());
    response.status.is_success().then_some(patient)
}
