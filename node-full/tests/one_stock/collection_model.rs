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
use std::{cmp::Reverse, collections::BTreeSet, time::Duration};

const LOCATIONS: [&str; 2] = ["Store", "ICU"];
const HOLDS: &str = "/v1/stock/holds";
const WRITE_OFF: &str = "/v1/stock/write-off";

/// The reasons why staff keep one pack from use.
type Pack = BTreeSet<String>;

/// A temperature hold leaves its packs where they are.
fn is_set_aside(pack: &Pack) -> bool {
    pack.iter().any(|reason| reason != "temperature")
}

fn is_warm(pack: &Pack) -> bool {
    pack.contains("temperature")
}

/// The packs that are really at each location, whatever the books say.
struct Pharmacy<'a> {
    node: &'a TestNode,
    staff: Staff<'a>,
    rng: &'a mut SeededRng,
    packs: [Vec<Pack>; 2],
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

    fn set_aside(&self, at: usize) -> u64 {
        self.packs[at].iter().filter(|pack| is_set_aside(pack)).count() as u64
    }

    fn on_hand(&self, at: usize) -> u64 {
        self.packs[at].len() as u64
    }

    fn on_shelf(&self, at: usize) -> u64 {
        self.on_hand(at) - self.set_aside(at)
    }

    /// Takes `count` packs from a location: the preferred ones first, and otherwise at random.
    fn take<K: Ord>(&mut self, at: usize, count: u64, preference: impl Fn(&Pack) -> K) -> Vec<Pack> {
        self.packs[at].sort_by_cached_key(|pack| (Reverse(preference(pack)), self.rng.below(1_000)));
        self.packs[at].drain(..count as usize).collect()
    }

    fn mark(&mut self, at: usize, packs: Vec<Pack>, reason: &str) {
        self.packs[at].extend(packs.into_iter().map(|pack| &pack | &Pack::from([reason.to_owned()])));
    }

    async fn holds(&self, at: usize) -> Vec<Value> {
        let site = self.balance(at).await["site"].take();
        let holds = self.staff.get("/v1/stock/quarantine").await["holds"].take();
        holds.as_array().unwrap().iter().filter(|it| it["site"] == site).cloned().collect()
    }

    async fn hold(&mut self, at: usize) {
        let reason = ["damaged", "quality", "recall", "documents", "temperature"][self.rng.below(5) as usize];
        let (count, from_shelf) = match reason {
            // A second reason for packs that are set aside. The node cannot tell that one is entered twice.
            "documents" if self.steps.iter().any(|it| it.0 == reason) => return,
            "documents" => (self.some_packs(self.set_aside(at)), false),
            "temperature" => return self.hold_everything(at, reason).await,
            _ if self.rng.below(4) == 0 => (self.on_shelf(at), true),
            _ => (self.some_packs(self.on_shelf(at)), true),
        };
        if count > 0 && self.attempt((reason, at, count), HOLDS, hold(reason, at, count)).await {
            let packs = self.take(at, count, |pack| is_set_aside(pack) != from_shelf);
            self.mark(at, packs, reason);
        }
    }

    /// Blocks a whole location for its temperature, or counts all of it and sets it aside for another reason.
    async fn hold_everything(&mut self, at: usize, reason: &'static str) {
        let mut body = hold(reason, at, self.on_hand(at));
        if reason == "temperature" {
            body["lines"] = json!([{ "code": batch_code(&gtin(1), "A1"), "location": LOCATIONS[at] }]);
        }
        if self.attempt((reason, at, self.on_hand(at)), HOLDS, body).await {
            let packs = std::mem::take(&mut self.packs[at]);
            self.mark(at, packs, reason);
        }
    }

    /// Ends a hold. Its packs go back on the shelf, unless they have another reason.
    async fn release(&mut self, at: usize) {
        let holds = self.holds(at).await;
        let Some(hold) = holds.get(self.rng.below(holds.len().max(1) as u64) as usize) else { return };
        let (id, reason) = (hold["id"].as_str().unwrap(), hold["reason"].as_str().unwrap());
        let still_held = holds.iter().filter(|it| it["reason"] == reason && it["id"] != id).map(size).sum();
        let marked = self.packs[at].iter().filter(|pack| pack.contains(reason)).count() as u64;
        let count = marked.saturating_sub(still_held).min(size(hold));
        if self.attempt(("release", at, count), &format!("{HOLDS}/{id}/release"), json!({ "reason": "Fit" })).await {
            for mut pack in self.take(at, count, |pack| pack.contains(reason)) {
                pack.remove(reason);
                self.packs[at].push(pack);
            }
        }
    }

    async fn remove(&mut self, at: usize, is_recalled: bool) {
        let route = [WRITE_OFF, "/v1/stock/return", MOVE, MOVE][self.rng.below(2 + 2 * at as u64) as usize];
        let holds = self.holds(at).await;
        let named = holds.get(self.rng.below(holds.len() as u64 + 1) as usize);
        let count = self.some_packs(self.on_hand(at));
        let lines = [named.map_or_else(|| part(count), |hold| with(part(count), "hold", hold["id"].clone()))];
        let (body, kinds) = if route == MOVE {
            (json!({ "from": "ICU", "lines": lines }), ["move", "move under a hold"])
        } else {
            (json!({ "location": LOCATIONS[at], "reason": "Unfit", "lines": lines }), ["removal", "removal of a hold"])
        };
        if count > 0 && self.attempt((kinds[usize::from(named.is_some())], at, count), route, body).await {
            let reason = named.and_then(|hold| hold["reason"].as_str()).or(is_recalled.then_some("recall"));
            let mut packs = self.take(at, count, |pack| {
                let has_reason = reason.is_some_and(|reason| pack.contains(reason));
                // Of the rest, those that are set aside go first, which is the worst case.
                (has_reason, !has_reason && is_set_aside(pack), is_warm(pack))
            });
            // Staff who name no hold say that the packs are not on hold for temperature.
            packs.iter_mut().for_each(|pack| pack.retain(|reason| named.is_some() || reason != "temperature"));
            self.packs[0].extend(packs.into_iter().filter(|_| route == MOVE));
        }
    }

    /// Counts a location from which packs have gone.
    async fn count(&mut self, at: usize) {
        let (staff, packs) = (self.staff, self.some_packs(self.on_hand(at)));
        self.take(at, packs, is_set_aside);
        let number = &staff.post("/v1/stocktakes", json!({ "location": LOCATIONS[at] })).await["number"];
        let found = json!({ "product": gtin(1), "lot": "A1", "quantity": self.on_hand(at) });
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
        self.packs[0].extend(vec![Pack::new(); arrived as usize]);
        self.steps.push(("wrong receipt", 0, entered));
        self.hold(0).await;
        if arrived == 0 {
            self.staff.reverse(&receipt).await;
        } else {
            self.staff.amend(&receipt, json!({ "quantity": arrived })).await;
        }
        self.steps.push(("corrected receipt", 0, arrived));
    }

    /// Writes off packs that stay on the shelf, places a hold, and then reverses the write-off. The rest of a
    /// failed refrigerator may be written off in between.
    async fn mistype_write_off(&mut self, at: usize) {
        let packs = self.some_packs(self.on_shelf(at));
        let body = json!({ "location": LOCATIONS[at], "reason": "Unfit", "lines": [part(packs)] });
        let response = self.staff.send(WRITE_OFF, &body).await;
        if response.status.is_success() {
            self.steps.push(("wrong write-off", at, packs));
            self.hold(at).await;
            let rest = self.on_hand(at) - packs;
            let body = json!({ "location": LOCATIONS[at], "reason": "Warm", "lines": [part(rest)] });
            if self.packs[at].iter().all(is_warm) && self.attempt(("removal", at, rest), WRITE_OFF, body).await {
                self.take(at, rest, is_set_aside);
            }
            let entry = &response.json()["entries"][0]["number"];
            self.staff.post("/v1/stock/reverse", json!({ "entry": entry, "reason": "Typo" })).await;
            self.steps.push(("reversal", at, packs));
        }
    }

    /// Gives a dose, places a hold, and only then enters the dose.
    async fn dispense_late(&mut self, at: usize) {
        if self.on_shelf(at) == 0 {
            return;
        }
        let (path, patient) = (as_of_now(self.node, DISPENSE), self.staff.patient().await);
        self.take(at, 1, |pack| !is_set_aside(pack));
        tokio::time::sleep(Duration::from_millis(5)).await;
        self.hold(at).await;
        let dose = with(with(request(&patient, &gtin(1), packs(1)), "lot", "A1"), "location", LOCATIONS[at]);
        self.staff.post(&path, dose).await;
        self.steps.push(("late dose", at, 1));
    }

    async fn balance(&self, at: usize) -> Value {
        self.staff.get(&format!("/v1/stock/counted?location={}", LOCATIONS[at])).await["balances"][0].clone()
    }

    /// Returns the packs that the books have on hand, on hold and set aside.
    async fn booked(&self, at: usize) -> [u64; 3] {
        let balance = self.balance(at).await;
        ["on_hand", "held", "set_aside"].map(|name| balance[name]["value"].as_u64().unwrap_or(0) / 10)
    }

    async fn check(&self, is_recalled: bool) {
        for at in 0..2 {
            let [on_hand, held, set_aside] = self.booked(at).await;
            let holds = self.holds(at).await;
            assert!(holds.iter().all(|hold| size(hold) <= held), "{held} held at {at} after {:?}", self.steps);
            let warm = self.packs[at].iter().filter(|pack| is_warm(pack)).count() as u64;
            let blocked: u64 = holds.iter().filter(|hold| hold["reason"] == "temperature").map(size).sum();
            assert!(is_recalled || warm <= blocked, "{blocked} of {warm} warm at {at} after {:?}", self.steps);
            assert_eq!(on_hand, self.on_hand(at), "at {at} after {:?}", self.steps);
            assert!(set_aside <= self.set_aside(at), "{set_aside} set aside at {at} after {:?}", self.steps);
        }
        if is_recalled {
            assert!(uncollected(self.staff).await >= self.on_shelf(0) + self.on_shelf(1), "{:?}", self.steps);
        }
    }

    /// Collects what the node still asks for, which must finish the recall.
    async fn finish(&self) {
        for at in 0..2 {
            let [on_hand, _, set_aside] = self.booked(at).await;
            if on_hand > set_aside {
                let response = self.staff.send(HOLDS, &hold("recall", at, on_hand - set_aside)).await;
                assert!(response.status.is_success(), "at {at} after {:?}: {}", self.steps, response.text());
            }
        }
        assert_eq!(uncollected(self.staff).await, 0, "{:?}", self.steps);
    }
}

fn size(hold: &Value) -> u64 {
    hold["quantity"]["value"].as_u64().unwrap() / 10
}

fn hold(reason: &str, at: usize, packs: u64) -> Value {
    json!({ "reason": reason, "lines": [with(part(packs), "location", LOCATIONS[at])] })
}

#[tokio::test(flavor = "multi_thread")]
async fn no_sequence_of_holds_and_mistakes_counts_a_pack_on_a_shelf_as_collected() {
    let seed = env_or("MEDPROOF_SEED", 1);
    let mut rng = SeededRng(seed);
    let mut kinds = BTreeSet::new();
    for _ in 0..20 {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        staff.buy(&gtin(1), 24, "10").await;
        staff.post("/v1/wards", json!({ "name": "ICU" })).await;
        staff.post(MOVE, json!({ "to": "ICU", "lines": [part(12)] })).await;
        let recall_step = 2 + rng.below(14);
        let packs = LOCATIONS.map(|_| vec![Pack::new(); 12]);
        let mut pharmacy = Pharmacy { node: &node, staff, rng: &mut rng, packs, steps: Vec::new() };
        for step in 0..16 {
            if step == recall_step {
                staff.notice(&gtin(1), "A1").await;
                pharmacy.steps.push(("notice", 0, 0));
            }
            // Two steps in three are on the ward, from which the moves start.
            let at = pharmacy.rng.below(3).min(1) as usize;
            match pharmacy.rng.below(18) {
                0..5 => pharmacy.hold(at).await,
                5 => pharmacy.hold_everything(at, "inspection").await,
                6..11 => pharmacy.remove(at, step >= recall_step).await,
                11..14 => pharmacy.release(at).await,
                14 => pharmacy.count(at).await,
                15 if step < recall_step => pharmacy.mistype_receipt().await,
                16 => pharmacy.mistype_write_off(at).await,
                _ => pharmacy.dispense_late(at).await,
            }
            pharmacy.check(step >= recall_step).await;
        }
        pharmacy.finish().await;
        kinds.extend(pharmacy.steps.iter().map(|it| it.0));
    }
    // Another seed may miss a kind of step.
    assert!(seed != 1 || kinds.len() == 18, "{kinds:?}");
}
