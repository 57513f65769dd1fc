//! Seeded doses, returns, late papers and corrected boxes around an excursion whose log comes at any time.

use super::{
    batch_code, gtin,
    late::as_of_now,
    pack_code,
    prescriptions::{DISPENSE, with},
    temperature::{Pharmacy, WARM, counted, line},
    trace_code, units,
};
use crate::rng::{SeededRng, env_or};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// A pack with a batch of its own.
struct Pack {
    code: String,
    is_in_fridge: bool,
    is_spoiled: bool,
    left: u64,
    /// The tablets that come back from doses before it was spoiled, if it ever is.
    sound_returns: i64,
}

/// Work that is entered after the excursion, before or after its log.
enum Paper {
    Log,
    /// A path and a request.
    Request(String, Value),
    /// A return that a pharmacist tries to release at once.
    Return(Value),
}

#[tokio::test(flavor = "multi_thread")]
async fn the_order_of_entries_changes_neither_the_usable_stock_nor_the_patients() {
    let mut exposed_total = 0;
    for seed in 0..env_or("MEDPROOF_TEMPERATURE_SEEDS", 6) {
        let mut rng = SeededRng(seed);
        let pharmacy = Pharmacy::new().await;
        let staff = pharmacy.at(0);
        let new = |number| {
            let code = pack_code(&gtin(1), &format!("L{number}"), &format!("S{number}"));
            Pack { code, is_in_fridge: true, is_spoiled: false, left: 10, sound_returns: 0 }
        };
        let mut packs = [1, 2, 3].map(new);
        let mut lines = Vec::from_iter(packs.iter().map(|it| line(&it.code, "Fridge", 8, 60)));
        lines.extend([(1, "COLD", "Fridge"), (2, "OTHER", "ICU")].map(|(serial, lot, location)| {
            let line = with(counted(line(&trace_code(1, serial).1, location, 9, 60), 5), "without_serials", true);
            with(with(line, "lot", lot), "expiry", calendar::expiry_date())
        }));
        let counted_code = batch_code(&gtin(2), "L4");
        lines.push(counted(line(&counted_code, "Fridge", 8, 61), 5));
        staff.receive(json!(lines)).await;
        // A dose that was never given keeps one counted pack off the books.
        let dose = json!({ "patient": staff.patient().await, "code": counted_code, "location": "Fridge" });
        let dose = staff.post(DISPENSE, with(dose, "quantity", units(10))).await["id"].take();
        let undo = json!({ "dispensing": dose, "location": if rng.below(2) == 0 { "Fridge" } else { "ICU" } });
        let mut papers = vec![Paper::Log, Paper::Request(format!("{DISPENSE}/undo"), undo)];
        let mut exposed = BTreeSet::new();
        for (step, hour) in [1, 1, 2, 2, 7, 7, 7, 8, 8, 8].into_iter().enumerate() {
            let patient = pharmacy.at(hour).patient().await;
            if step == 4 {
                packs.iter_mut().for_each(|it| it.is_spoiled = it.is_in_fridge);
            }
            let pack = &mut packs[rng.below(3) as usize];
            let request = json!({ "patient": patient, "code": pack.code, "quantity": units(2) });
            match rng.below(5) {
                _ if pack.left == 0 => continue,
                0 | 1 => {
                    pack.is_in_fridge = !pack.is_in_fridge;
                    let ward = if pack.is_in_fridge { "Fridge" } else { "ICU" };
                    staff.post("/v1/packs/put-away", json!([pack.code])).await;
                    staff.post(&format!("/v1/packs/ward-issue?ward={ward}"), json!([pack.code])).await;
                    continue;
                }
                2 => papers.push(Paper::Request(as_of_now(&pharmacy.node, DISPENSE), request)),
                kind => {
                    let id = staff.post(DISPENSE, request).await["id"].take();
                    if kind == 3 {
                        let returned = json!({ "dispensing": id, "code": pack.code, "location": "ICU" });
                        papers.push(Paper::Return(with(returned, "quantity", units(1))));
                        pack.sound_returns += i64::from(!pack.is_spoiled);
                    }
                }
            }
            pack.left -= 2;
            exposed.extend(pack.is_spoiled.then_some(patient));
        }
        let (patient, code) = (staff.patient().await, trace_code(1, 3).1);
        staff
            .post(DISPENSE, json!({ "patient": patient, "code": code, "lot": "OTHER", "location": "ICU", "amount": 4 }))
            .await;
        papers.push(Paper::Request("/v1/packs/correct-batch".into(), json!({ "code": code, "lot": "COLD" })));
        exposed.insert(patient);

        let rest = json!({ "from": "Fridge", "lines": [{ "code": counted_code, "quantity": 4 }] });
        pharmacy.at(9).post("/v1/stock/move", rest).await;
        let mut result = Value::Null;
        while !papers.is_empty() {
            match papers.swap_remove(rng.below(papers.len() as u64) as usize) {
                Paper::Log => result = staff.post("/v1/readings/import", pharmacy.log(WARM)).await,
                Paper::Request(path, body) => _ = staff.post(&path, body).await,
                Paper::Return(body) => {
                    staff.post(&format!("{DISPENSE}/return"), body).await;
                    let holds = staff.get("/v1/stock/quarantine").await["holds"].take();
                    for hold in holds.as_array().unwrap().iter().filter(|it| it["reason"] == "patient-return") {
                        let path = format!("/v1/stock/holds/{}/release", hold["id"].as_str().unwrap());
                        staff.post(&path, json!({ "reason": "Sealed" })).await;
                    }
                }
            }
        }
        assert_eq!(pharmacy.patients(&result).await, exposed, "seed {seed}");
        let sound = packs.iter().filter(|it| !it.is_spoiled).map(|it| it.left as i64 + it.sound_returns).sum::<i64>();
        // Sound tablets that come back in a spoiled box may be held with it.
        let doubtful = packs.iter().filter(|it| it.is_spoiled).map(|it| it.sound_returns).sum::<i64>();
        let usable = staff.units(&gtin(1), "usable").await;
        assert!((sound..=sound + doubtful).contains(&usable), "seed {seed}: {usable}, {sound}, {doubtful}");
        assert_eq!(staff.units(&gtin(2), "usable").await, 0, "seed {seed}");
        assert_eq!(staff.verdict(&code, "dispenser").await["overall"], "do-not-use", "seed {seed}");
        exposed_total += exposed.len();
    }
    assert!(exposed_total > 12, "{exposed_total}");
}
