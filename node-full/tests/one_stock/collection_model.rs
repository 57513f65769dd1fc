//! Seeded holds, removals and mistakes for a counted batch, whose recall must ask for every pack on a shelf.

use super::{
    HOSPITAL, Staff, batch_code, gtin,
    late::as_of_now,
    prescriptions::{DISPENSE, packs, request, with},
    recall_collection::{MOVE, part, uncollected},
    region,
};
use crate::{
    rng::{SeededRng, env_or},
    test_node::TestNode,
};
use serde_json::{Value, json};
use std::{collections::BTreeSet, time::Duration};

const LOCATIONS: [&str; 2] = ["Store", "ICU"];
const HOLDS: &str = "/v1/stock/holds";
const WRITE_OFF: &str = "/v1/stock/write-off";

/// The packs that are really at each location, whatever the books say.
struct Pharmacy<'a> {
    node: &'a TestNode,
    staff: Staff<'a>,
    rng: &'a mut SeededRng,
    on_shelf: [u64; 2],
    set_aside: [u64; 2],
    /// The accepted steps, each with its location and packs.
    steps: Vec<(&'static str, usize, u64)>,
}

impl Pharmacy<'_> {
    /// Returns one to four packs, and at most `max`.
    fn some_packs(&mut self, max: u64) -> u64 {
        (1 + self.rng.below(4)).min(max)
    }

    /// Sends a step that the node may refuse, and returns whether it was booked.
    async fn attempt(&mut self, step: (&'static str, usize, u64), path: &str, body: Value) -> bool {
        let response = self.staff.send(path, &body).await;
        assert!(!response.status.is_server_error(), "{step:?} after {:?}: {}", self.steps, response.text());
        self.steps.extend(response.status.is_success().then_some(step));
        response.status.is_success()
    }

    async fn hold(&mut self, at: usize) {
        let reason = ["damaged", "quality", "recall", "documents", "temperature"][self.rng.below(5) as usize];
        let (packs, from_shelf) = match reason {
            // A second reason for packs that are set aside. The node cannot tell that one is entered twice.
            "documents" if self.steps.iter().any(|it| it.0 == reason) => return,
            "documents" => (self.some_packs(self.set_aside[at]), false),
            // The whole location is blocked, and nothing is moved.
            "temperature" => {
                let lines = [json!({ "code": batch_code(&gtin(1), "A1"), "location": LOCATIONS[at] })];
                self.attempt((reason, at, 0), HOLDS, json!({ "reason": reason, "lines": lines })).await;
                return;
            }
            _ if self.rng.below(4) == 0 => (self.on_shelf[at], true),
            _ => (self.some_packs(self.on_shelf[at]), true),
        };
        if packs > 0 && self.attempt((reason, at, packs), HOLDS, hold(reason, at, packs)).await && from_shelf {
            self.on_shelf[at] -= packs;
            self.set_aside[at] += packs;
        }
    }

    /// Takes packs from a location, and returns how many of them were set aside. Those go first, which is the worst case.
    fn take(&mut self, at: usize, packs: u64) -> u64 {
        let set_aside = packs.min(self.set_aside[at]);
        self.set_aside[at] -= set_aside;
        self.on_shelf[at] -= packs - set_aside;
        set_aside
    }

    async fn remove(&mut self, at: usize) {
        let route = [WRITE_OFF, "/v1/stock/return", MOVE, MOVE][self.rng.below(2 + 2 * at as u64) as usize];
        let site = self.balance(at).await["site"].take();
        let holds = self.staff.get("/v1/stock/quarantine").await["holds"].take();
        let holds = Vec::from_iter(holds.as_array().unwrap().iter().filter(|it| it["site"] == site));
        let named = holds.get(self.rng.below(holds.len() as u64 + 1) as usize);
        let packs = self.some_packs(self.on_shelf[at] + self.set_aside[at]);
        let lines = [named.map_or_else(|| part(packs), |hold| with(part(packs), "hold", hold["id"].clone()))];
        let (body, kinds) = if route == MOVE {
            (json!({ "from": "ICU", "lines": lines }), ["move", "move under a hold"])
        } else {
            (json!({ "location": LOCATIONS[at], "reason": "Unfit", "lines": lines }), ["removal", "removal of a hold"])
        };
        if packs > 0 && self.attempt((kinds[usize::from(named.is_some())], at, packs), route, body).await {
            let set_aside = self.take(at, packs);
            if route == MOVE {
                self.set_aside[0] += set_aside;
                self.on_shelf[0] += packs - set_aside;
            }
        }
    }

    /// Counts a location from which packs have gone.
    async fn count(&mut self, at: usize) {
        let (staff, packs) = (self.staff, self.some_packs(self.on_shelf[at] + self.set_aside[at]));
        self.take(at, packs);
        let number = &staff.post("/v1/stocktakes", json!({ "location": LOCATIONS[at] })).await["number"];
        let found = json!({ "product": gtin(1), "lot": "A1", "quantity": self.on_shelf[at] + self.set_aside[at] });
        staff.post(&format!("/v1/stocktakes/{number}/count"), json!({ "batches": [found] })).await;
        staff.post(&format!("/v1/stocktakes/{number}/approve"), json!({ "reason": "Monthly" })).await;
        self.steps.push(("count", at, packs));
    }

    /// Enters a wrong receipt, places a hold, and then corrects the receipt.
    async fn mistype_receipt(&mut self) {
        let (entered, arrived) = (self.some_packs(4), self.rng.below(7));
        if entered == arrived {
            return;
        }
        let receipt = self.staff.receive(json!([part(entered)])).await;
        self.on_shelf[0] += arrived;
        self.steps.push(("wrong receipt", 0, entered));
        self.hold(0).await;
        if arrived == 0 {
            self.staff.reverse(&receipt).await;
        } else {
            self.staff.amend(&receipt, json!({ "quantity": arrived })).await;
        }
        self.steps.push(("corrected receipt", 0, arrived));
    }

    /// Writes off packs that stay on the shelf, places a hold, and then reverses the write-off.
    async fn mistype_write_off(&mut self, at: usize) {
        let packs = self.some_packs(self.on_shelf[at]);
        let body = json!({ "location": LOCATIONS[at], "reason": "Unfit", "lines": [part(packs)] });
        let response = self.staff.send(WRITE_OFF, &body).await;
        if response.status.is_success() {
            self.steps.push(("wrong write-off", at, packs));
            self.hold(at).await;
            let entry = &response.json()["entries"][0]["number"];
            self.staff.post("/v1/stock/reverse", json!({ "entry": entry, "reason": "Typo" })).await;
            self.steps.push(("reversal", at, packs));
        }
    }

    /// Gives a dose, places a hold, and only then enters the dose.
    async fn dispense_late(&mut self, at: usize) {
        if self.on_shelf[at] == 0 {
            return;
        }
        let (path, patient) = (as_of_now(self.node, DISPENSE), self.staff.patient().await);
        self.on_shelf[at] -= 1;
        tokio::time::sleep(Duration::from_millis(5)).await;
        self.hold(at).await;
        let dose = with(with(request(&patient, &gtin(1), packs(1)), "lot", "A1"), "location", LOCATIONS[at]);
        self.staff.post(&path, dose).await;
        self.steps.push(("late dose", at, 1));
    }

    async fn balance(&self, at: usize) -> Value {
        self.staff.get(&format!("/v1/stock/counted?location={}", LOCATIONS[at])).await["balances"][0].clone()
    }

    /// Returns the packs that the books have on hand and set aside.
    async fn booked(&self, at: usize) -> [u64; 2] {
        let balance = self.balance(at).await;
        ["on_hand", "set_aside"].map(|name| balance[name]["value"].as_u64().unwrap_or(0) / 10)
    }

    async fn check(&self, is_recalled: bool) {
        for at in 0..2 {
            let [on_hand, set_aside] = self.booked(at).await;
            assert_eq!(on_hand, self.on_shelf[at] + self.set_aside[at], "at {at} after {:?}", self.steps);
            assert!(set_aside <= self.set_aside[at], "{set_aside} set aside at {at} after {:?}", self.steps);
        }
        if is_recalled {
            assert!(uncollected(self.staff).await >= self.on_shelf.iter().sum(), "{:?}", self.steps);
        }
    }

    /// Collects what the node still asks for, which must finish the recall.
    async fn finish(&self) {
        for at in 0..2 {
            let [on_hand, set_aside] = self.booked(at).await;
            if on_hand > set_aside {
                let response = self.staff.send(HOLDS, &hold("recall", at, on_hand - set_aside)).await;
                assert!(response.status.is_success(), "at {at} after {:?}: {}", self.steps, response.text());
            }
        }
        assert_eq!(uncollected(self.staff).await, 0, "{:?}", self.steps);
    }
}

fn hold(reason: &str, at: usize, packs: u64) -> Value {
    json!({ "reason": reason, "lines": [with(part(packs), "location", LOCATIONS[at])] })
}

#[tokio::test(flavor = "multi_thread")]
async fn no_sequence_of_holds_and_mistakes_counts_a_pack_on_a_shelf_as_collected() {
    let mut rng = SeededRng(env_or("MEDPROOF_SEED", 1));
    let mut kinds = BTreeSet::new();
    for _ in 0..20 {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        staff.buy(&gtin(1), 24, "10").await;
        staff.post("/v1/wards", json!({ "name": "ICU" })).await;
        staff.post(MOVE, json!({ "to": "ICU", "lines": [part(12)] })).await;
        let recall_step = 2 + rng.below(8);
        let mut pharmacy =
            Pharmacy { node: &node, staff, rng: &mut rng, on_shelf: [12; 2], set_aside: [0; 2], steps: Vec::new() };
        for step in 0..10 {
            if step == recall_step {
                staff.notice(&gtin(1), "A1").await;
                pharmacy.steps.push(("notice", 0, 0));
            }
            let at = pharmacy.rng.below(2) as usize;
            match pharmacy.rng.below(11) {
                0..3 => pharmacy.hold(at).await,
                3..7 => pharmacy.remove(at).await,
                7 => pharmacy.count(at).await,
                8 if step < recall_step => pharmacy.mistype_receipt().await,
                9 => pharmacy.mistype_write_off(at).await,
                _ => pharmacy.dispense_late(at).await,
            }
            pharmacy.check(step >= recall_step).await;
        }
        pharmacy.finish().await;
        kinds.extend(pharmacy.steps.iter().map(|it| it.0));
    }
    assert_eq!(kinds.len(), 16, "{kinds:?}");
}
