//! Seeded work with opened boxes that hold more than the books say, returned boxes, and counts in several parts.

use super::{
    HOSPITAL, Staff, gtin, pack_code,
    prescriptions::{DISPENSE, packs, request, with},
    region, units,
};
use crate::rng::{SeededRng, env_or};
use serde_json::{Value, json};

const LOCATIONS: [&str; 2] = ["Store", "ICU"];

/// A box with a serial, in tablets.
#[derive(Default)]
struct Pack {
    code: String,
    location: usize,
    on_ledger: u64,
    /// The further tablets that a count has found.
    surplus: u64,
    /// Those that no count has found yet.
    unnoticed: u64,
    is_held: bool,
}

/// The goods on the shelves.
struct Shelves<'a> {
    staff: Staff<'a>,
    packs: Vec<Pack>,
    /// The tablets without serials at each location.
    counted: [u64; 2],
    followed: u32,
}

impl Shelves<'_> {
    async fn act(&mut self, action: &str, at: usize) {
        self.followed += u32::from(self.packs[at].surplus > 0);
        self.staff.post(&format!("/v1/packs/{action}"), json!([self.packs[at].code])).await;
    }

    async fn release(&mut self, at: usize) {
        if std::mem::take(&mut self.packs[at].is_held) {
            self.act("release", at).await;
        }
    }

    /// Counts a location. One pack may be dispensed between the two parts of the store's count.
    async fn count(&mut self, location: usize, is_busy: bool) {
        let staff = self.staff;
        for at in 0..self.packs.len() {
            self.release(at).await;
        }
        let number = &staff.post("/v1/stocktakes", json!({ "location": LOCATIONS[location] })).await["number"];
        let path = format!("/v1/stocktakes/{number}/count");
        let part = |tablets: u64| json!({ "batches": [with(line(tablets), "add", true)] });
        let mut rest = self.counted[location];
        let mut here = Vec::from_iter(self.packs.iter_mut().filter(|it| it.location == location));
        if is_busy && rest >= 20 && here.iter().all(|it| it.surplus == 0) && location == 0 {
            staff.post(&path, part(10)).await;
            staff.post(DISPENSE, with(request(&staff.patient().await, &gtin(1), packs(1)), "location", "Store")).await;
            self.counted[0] -= 10;
            rest -= 20;
        }
        staff.post(&path, part(rest)).await;
        for pack in &mut here {
            pack.surplus += std::mem::take(&mut pack.unnoticed);
            let opened = json!({ "opened": [{ "code": pack.code, "left": pack.on_ledger + pack.surplus }] });
            staff.post(&path, opened).await;
        }
        staff.post(&format!("/v1/stocktakes/{number}/approve"), json!({ "reason": "Monthly" })).await;
    }

    /// Dispenses a counted box, takes tablets back in it, and writes those off by its code, in one of four ways.
    async fn return_box(&mut self, serial: &str, tablets: u64, way: u64) {
        let (staff, code) = (self.staff, pack_code(&gtin(1), "A1", serial));
        let given = json!({ "patient": staff.patient().await, "code": code, "location": "Store" });
        let id = &staff.post(DISPENSE, given).await["id"];
        staff
            .post(&format!("{DISPENSE}/return"), json!({ "dispensing": id, "code": code, "quantity": units(tablets) }))
            .await;
        let holds = staff.get("/v1/stock/quarantine").await["holds"].take();
        for hold in holds.as_array().unwrap().iter().filter(|it| way > 1 && it["reason"] == "patient-return") {
            let path = format!("/v1/stock/holds/{}/release", hold["id"].as_str().unwrap());
            staff.post(&path, json!({ "reason": "Sealed" })).await;
        }
        let lines = json!([{ "code": code, "quantity": 1 }]);
        if way > 1 && tablets.is_multiple_of(2) {
            staff.post("/v1/stock/move", json!({ "to": LOCATIONS[1], "lines": lines })).await;
        }
        let mut steps = [
            ("/v1/stock/write-off", json!({ "reason": "Opened", "lines": lines })),
            ("/v1/packs/destroy", json!([code])),
        ];
        steps.rotate_left(way as usize % 2);
        let [(path, body), again] = steps;
        staff.post(path, body.clone()).await;
        // The box has gone, so its code takes no other units.
        staff.refusal(DISPENSE, json!({ "patient": staff.patient().await, "code": code })).await;
        for (path, body) in [(path, body), again] {
            staff.send(path, &body).await;
        }
        self.counted[0] -= 10;
    }

    async fn check(&self, case: &str) {
        let lines = self.staff.get("/v1/stock/lines").await["lines"].take();
        for (location, name) in LOCATIONS.iter().enumerate() {
            let is_here = |line: &&Value| line["ward"].is_null() == (location == 0);
            let booked = ["on_hand", "usable"].map(|field| {
                lines
                    .as_array()
                    .unwrap()
                    .iter()
                    .filter(is_here)
                    .map(|it| it[field]["value"].as_u64().unwrap())
                    .sum::<u64>()
            });
            let expected = [true, false].map(|with_held| {
                let here = self.packs.iter().filter(|it| it.location == location && (with_held || !it.is_held));
                self.counted[location] + here.map(|it| it.on_ledger + it.surplus).sum::<u64>()
            });
            assert_eq!(booked, expected, "{case} {name} {lines}");
        }
    }
}

fn line(tablets: u64) -> Value {
    json!({ "product": gtin(1), "lot": "A1", "quantity": tablets / 10, "loose_units": tablets % 10 })
}

#[tokio::test(flavor = "multi_thread")]
async fn each_location_has_what_its_last_count_and_the_work_since_leave() {
    let mut followed = 0;
    for seed in 0..env_or("MEDPROOF_COUNT_SEEDS", 4) {
        let mut rng = SeededRng(seed);
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        staff.post("/v1/wards", json!({ "name": LOCATIONS[1] })).await;
        staff.buy(&gtin(1), 30, "10").await;
        let codes = [1, 2, 3].map(|number| pack_code(&gtin(1), "A1", &format!("S{number}")));
        staff.receive(codes.iter().map(|code| json!({ "code": code })).collect()).await;
        let packs = Vec::from(codes.map(|code| Pack { code, on_ledger: 10, ..Pack::default() }));
        let mut shelves = Shelves { staff, packs, counted: [300, 0], followed: 0 };
        for step in 0..24 {
            let at = rng.below(shelves.packs.len() as u64) as usize;
            let is_last = shelves.packs.len() == 1;
            let pack = &mut shelves.packs[at];
            match if step < 2 { 0 } else { rng.below(12) } {
                // The patient gets fewer tablets than are booked.
                0 | 1 if pack.on_ledger > 3 && !pack.is_held => {
                    let request = json!({ "patient": staff.patient().await, "code": pack.code, "quantity": units(3) });
                    staff.post(DISPENSE, request).await;
                    pack.on_ledger -= 3;
                    pack.unnoticed += 1 + rng.below(2);
                }
                2..=4 if !pack.is_held => {
                    pack.location = 1 - pack.location;
                    let action = ["put-away", "ward-issue?ward=ICU"][pack.location];
                    shelves.act(action, at).await;
                }
                5 if !pack.is_held => {
                    pack.is_held = true;
                    shelves.act("quarantine", at).await;
                }
                6 if step > 10 && !is_last => {
                    shelves.act(["destroy", "return-outside?supplier=Example"][step % 2], at).await;
                    shelves.packs.remove(at);
                }
                11 if step > 10 && !is_last && !pack.is_held && pack.unnoticed == 0 => {
                    let Pack { code, surplus, on_ledger, .. } = shelves.packs.remove(at);
                    let request = json!({ "patient": staff.patient().await, "code": code });
                    let done = staff.post(DISPENSE, request.clone()).await;
                    assert_eq!(done["quantity"]["value"], on_ledger);
                    assert_eq!(done["warnings"].to_string().contains("surplus-in-box"), surplus > 0, "{seed} {step}");
                    if surplus > 0 {
                        assert_eq!(
                            staff.post(DISPENSE, with(request, "quantity", units(surplus))).await["quantity"]["value"],
                            surplus
                        );
                    }
                }
                7 => shelves.return_box(&format!("R{step}"), 1 + rng.below(10), rng.below(4)).await,
                8..=10 => {
                    let location = pack.location;
                    shelves.count(location, rng.below(2) == 0).await;
                }
                _ => shelves.release(at).await,
            }
            shelves.check(&format!("seed {seed}, step {step}")).await;
        }
        staff.balanced_units(&gtin(1)).await;
        assert_eq!(staff.get("/v1/stock/verify").await["is_intact"], true);
        followed += shelves.followed;
    }
    assert!(followed > 8, "{followed}");
}
