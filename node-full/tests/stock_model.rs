//! Random stock operations of two hospitals and a regulator, compared with a model that knows nothing of the node's
//! stock book. `MEDPROOF_FAULT_SEED` chooses another sequence.

use crate::{
    goods::amoxicillin,
    rng::{SeededRng, env_or},
    stock_balance::{COLUMNS, checked_rows, forget_derived_rows, get, post, sscc, token},
    test_node::TestNode,
};
use medproof_core::identity::{Lot, MemberId, PackId, ProductCode, Serial};
use medproof_demo::{AUTHORITY, HOSPITAL};
use medproof_ledger::{
    genesis_file::Role,
    index::LedgerIndex,
    items::{self, ItemReference},
};
use medproof_rules::body::{
    Act, Capacity, LotRelease, PackRegister, ProductRecord, ProductRegister, ReturnOutside, ReturnReason, SiteId,
};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    num::NonZero,
};

const MEMBERS: [MemberId; 2] = [HOSPITAL, MemberId(14)];
const WARDS: [Option<u64>; 3] = [None, Some(101), Some(102)];
/// The product and lot of registered packs, of recorded packs, and of counted stock.
const BATCHES: [(&str, &str); 3] = [("09504000059149", "OWN"), ("09504000059118", "OUT"), ("09504000059149", "BAG")];
const BAGS: usize = 2;

/// A member, a batch and a ward.
type Place = (MemberId, usize, Option<u64>);

/// A pack, or a case if it has no batch.
#[derive(Clone, Debug)]
struct Item {
    batch: Option<usize>,
    parent: Option<usize>,
    holder: MemberId,
    is_in_transit: bool,
    is_opened: bool,
    /// True if the pack was already opened before its last partial dispensing.
    was_opened: bool,
    is_quarantined: bool,
    /// The place of a pack on hand.
    place: Option<Place>,
    /// The place that the pack left last, and the column.
    left: Option<(Place, &'static str)>,
}

struct Model {
    node: TestNode,
    rng: SeededRng,
    items: Vec<Item>,
    /// The change of stock in each column.
    flows: BTreeMap<(Place, &'static str), i64>,
    accepted: BTreeSet<&'static str>,
    patients: BTreeMap<MemberId, String>,
}

#[tokio::test(flavor = "multi_thread")]
async fn the_balance_agrees_with_a_model() {
    let mut model = Model::new(env_or("MEDPROOF_FAULT_SEED", 36)).await;
    for round in 0..ROUNDS {
        for operation in OPERATIONS {
            if model.perform(operation).await {
                model.accepted.insert(operation);
            }
            // The node dates a return to its consignee exactly only if it reads it before the next event.
            if operation == "return" {
                model.compare().await;
            }
        }
        model.stocktake(MEMBERS[round % 2]).await;
        model.compare().await;
    }
    let never: Vec<_> = OPERATIONS.iter().filter(|operation| !model.accepted.contains(*operation)).collect();
    assert!(never.is_empty(), "never accepted: {never:?}");
    forget_derived_rows(&model.node);
    for member in MEMBERS {
        let rows = checked_rows(&model.node, member, "from=2000-01-01").await;
        assert!(rows.iter().all(|row| row["opening"] == 0));
        for row in &rows {
            let place = place_of(member, row);
            assert_eq!(row["on_hand"], model.on_hand(place), "{row}");
            assert_eq!(row["dispensed"], -model.flows.get(&(place, "dispensed")).unwrap_or(&0), "{row}");
        }
        model.compare_quarantine(member).await;
    }
}

fn place_of(member: MemberId, row: &Value) -> Place {
    (member, BATCHES.iter().position(|(_, lot)| row["lot"] == *lot).unwrap(), row["ward"].as_u64())
}

/// Sets both medicines' price or cost. A member that has had no stock yet lacks no cost.
async fn set_prices(node: &TestNode, member: MemberId, kind: &str, fen: i64) {
    for (product, _) in &BATCHES[..2] {
        let body = json!({ "product": product, "price": format!("{}.{:02}", fen / 100, fen % 100) }).to_string();
        let set = node.call("POST", &format!("/v1/stock/{kind}"), Some(&token(node, member)), &body).await;
        assert!(set.status == 204 || set.text().contains("lacks a cost"), "{}", set.text());
    }
}

fn fen(amount: &Value) -> i64 {
    amount.as_str().unwrap().replace('.', "").parse().unwrap()
}

fn batch(batch: usize) -> (ProductCode, Lot) {
    (ProductCode::from_gtin14(BATCHES[batch].0).unwrap(), Lot::new(BATCHES[batch].1).unwrap())
}

impl Model {
    async fn new(seed: u64) -> Self {
        let node = TestNode::region(&RateLimits::default()).await;
        let release = |number| {
            let (product, lot) = batch(number);
            LotRelease { product, lot, expiry: calendar::expiry_day() }
        };
        for act in [
            Act::ProductRegister(ProductRegister { product: batch(0).0, info: amoxicillin(), random_serials: false }),
            Act::ProductRecord(ProductRecord { product: batch(1).0, info: amoxicillin() }),
            Act::LotRelease(release(0)),
            Act::LotRecord(release(1)),
            Act::LotRelease(release(BAGS)),
        ] {
            node.node.submit_act(HOSPITAL, Role::Hospital, act).await.unwrap();
        }
        let mut patients = BTreeMap::new();
        for member in MEMBERS {
            for site in WARDS.into_iter().flatten() {
                post(&node, member, "/v1/wards", json!({ "site": site, "name": format!("Ward {site}") })).await;
            }
            let patient = json!({ "resourceType": "Patient", "name": [{ "text": "Example" }] }).to_string();
            let added = node.call("POST", "/fhir/Patient", Some(&token(&node, member)), &patient).await;
            set_prices(&node, member, "prices", PRICE_FEN).await;
            patients.insert(member, added.headers["location"].to_str().unwrap().split('/').nth(3).unwrap().to_owned());
        }
        let (items, flows, accepted) = Default::default();
        Self { node, rng: SeededRng(seed), items, flows, accepted, patients }
    }

    fn choose<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.rng.below(choices.len() as u64) as usize]
    }

    /// Sends a request, and returns the response if the node accepted it.
    async fn send(&self, member: MemberId, path: &str, body: Value) -> Option<Value> {
        let regulator = self.node.token_of(member, &[StaffRole::Regulator, StaffRole::Qa], PurposeOfUse::Hoperat);
        let token = if member == AUTHORITY { regulator } else { token(&self.node, member) };
        let response = self.node.call("POST", &format!("/v1/{path}"), Some(&token), &body.to_string()).await;
        assert!(!response.status.is_server_error() && response.status != 202, "{path}: {}", response.text());
        response.status.is_success().then(|| response.json())
    }

    /// Performs an operation on a random item that may suit it. Returns true if the node accepted it.
    async fn perform(&mut self, operation: &'static str) -> bool {
        if operation.starts_with("stock/") {
            return self.book_bags(operation).await;
        }
        if matches!(operation, "register" | "record") {
            self.add_packs(usize::from(operation == "record")).await;
            return true;
        }
        let suitable: Vec<usize> = (0..self.items.len()).filter(|item| self.suits(*item, operation)).collect();
        if suitable.is_empty() {
            return false;
        }
        let item = self.choose(&suitable);
        match operation {
            "pack" | "unpack" | "take-out" => self.repack(item, operation).await,
            "return-outside" => self.return_outside(item).await,
            _ => self.act(item, operation).await,
        }
    }

    fn suits(&self, number: usize, operation: &str) -> bool {
        let (item, column) = (&self.items[number], self.items[number].left.map(|(_, column)| column));
        let is_on_hand = self.packs(number).iter().any(|pack| self.items[*pack].place.is_some());
        match operation {
            "stolen" | "quarantine" => is_on_hand,
            "release" => item.is_quarantined,
            "take-out" => is_on_hand && item.parent.is_some(),
            _ if item.parent.is_some() => false,
            "receive" | "ship-cancel" => item.is_in_transit,
            "undo" => column == Some("dispensed") || item.is_opened,
            "give-back" => column == Some("dispensed"),
            "undo-sample" => column == Some("written_off") && number + 12 > self.items.len(),
            "unpack" => is_on_hand && item.batch.is_none(),
            "return" => is_on_hand && (item.is_opened || item.is_quarantined || number.is_multiple_of(3)),
            "return-outside" => is_on_hand && item.batch == Some(1),
            "take-back" => is_on_hand && item.batch == Some(0) && number + 7 > self.items.len(),
            "dispense" | "dispense-partly" => is_on_hand && item.batch.is_some(),
            "sample" => is_on_hand && item.batch.is_some() && number + 12 > self.items.len(),
            _ => is_on_hand,
        }
    }

    async fn act(&mut self, number: usize, operation: &'static str) -> bool {
        let (holder, ward) = (self.items[self.top(number)].holder, self.choose(&WARDS[1..]));
        let other = if holder == HOSPITAL { MEMBERS[1] } else { HOSPITAL };
        let (sender, path) = match operation {
            "ship" | "return" => (holder, format!("{operation}?consignee={}", other.0)),
            "ship-cancel" => (other, operation.into()),
            "ward-issue" => (holder, format!("ward-issue?site={}", ward.unwrap())),
            "sample" => (AUTHORITY, operation.into()),
            "undo-sample" => (AUTHORITY, "undo?kind=1002".into()),
            "destroy" => (self.choose(&[holder, AUTHORITY]), operation.into()),
            "give-back" => (holder, "undo".into()),
            _ => (holder, operation.into()),
        };
        let amount = matches!(operation, "dispense-partly" | "give-back").then_some(1);
        let body = json!([{ "code": self.code(number), "amount": amount }]);
        let Some(done) = self.send(sender, &format!("packs/{path}"), body).await else { return false };
        let item = &mut self.items[number];
        let is_handed_over = operation == "return" && (item.is_opened || item.is_quarantined);
        match operation {
            "ship" | "return" => (item.holder, item.is_in_transit) = (other, !is_handed_over),
            "receive" | "ship-cancel" => (item.holder, item.is_in_transit) = (sender, false),
            "quarantine" | "release" => item.is_quarantined = operation == "quarantine",
            "dispense-partly" => (item.was_opened, item.is_opened) = (item.is_opened, true),
            "undo" | "give-back" if done["kind"] == 1008 => item.is_opened = true,
            "undo" | "give-back" if item.place.is_some() => item.is_opened = item.was_opened,
            _ => {}
        }
        for pack in self.packs(number) {
            match operation {
                "ship" | "return" => self.leave(pack, "returned"),
                "receive" => self.arrive(pack, holder),
                "ship-cancel" | "undo" | "give-back" | "undo-sample" => self.come_back(pack),
                "ward-issue" | "put-away" => self.move_to(pack, ward.filter(|_| operation == "ward-issue")),
                "dispense" => self.leave(pack, "dispensed"),
                "destroy" | "stolen" | "sample" => self.leave(pack, "written_off"),
                "take-back" => self.leave(pack, "adjusted"),
                _ => {}
            }
            if is_handed_over {
                self.arrive(pack, other);
            }
        }
        if operation == "stolen" {
            self.items[number].parent = None;
        }
        true
    }

    async fn repack(&mut self, number: usize, operation: &str) -> bool {
        let Item { holder, parent, .. } = self.items[number];
        if operation == "pack" {
            let fits = |other: &usize| self.suits(*other, "pack") && self.items[*other].holder == holder;
            let usable = |other: &usize| !self.items[*other].is_opened && !self.items[*other].is_quarantined;
            let contents: Vec<usize> = (number..self.items.len()).filter(fits).filter(usable).take(3).collect();
            let (case, codes) = (self.items.len(), contents.iter().map(|item| self.code(*item)).collect::<Vec<_>>());
            let packed = self.send(holder, "units/pack", json!({ "sscc": sscc(case), "items": codes })).await;
            if packed.is_some() {
                self.add_item(None, holder);
                contents.into_iter().for_each(|item| self.items[item].parent = Some(case));
            }
            return packed.is_some();
        }
        let case = parent.filter(|_| operation == "take-out").unwrap_or(number);
        let (holder, codes) =
            (self.items[self.top(case)].holder, Vec::from_iter((case != number).then(|| self.code(number))));
        if self.send(holder, "units/unpack", json!({ "sscc": sscc(case), "items": codes })).await.is_none() {
            return false;
        }
        let is_quarantined = self.items[case].is_quarantined;
        for (child, item) in self.items.iter_mut().enumerate() {
            if item.parent == Some(case) && (case == number || child == number) {
                (item.parent, item.holder) = (None, holder);
                item.is_quarantined |= is_quarantined;
            }
        }
        true
    }

    async fn add_packs(&mut self, number: usize) {
        let holder = if number == 0 { HOSPITAL } else { self.choose(&MEMBERS) };
        let packs = self.items.len()..self.items.len() + 3;
        let serials = packs.clone().map(|pack| Serial::new(&format!("S{pack}")).unwrap()).collect();
        let (product, lot) = batch(number);
        let new = PackRegister { product, lot, quantity: NonZero::new(10).unwrap(), serials };
        let act = if number == 0 { Act::PackRegister(new) } else { Act::PackRecord(new) };
        self.node.node.submit_act(holder, Role::Hospital, act).await.unwrap();
        for pack in packs {
            self.add_item(Some(number), holder);
            self.arrive(pack, holder);
        }
    }

    async fn return_outside(&mut self, pack: usize) -> bool {
        let id = PackId { product: batch(1).0, serial: Serial::new(&format!("S{pack}")).unwrap() };
        let subjects = [ItemReference::Pack(id)];
        let items =
            items::resolve(&LedgerIndex::new(&self.node.node.view()), Capacity::Holder, &subjects).unwrap().items;
        let act = Act::ReturnOutside(ReturnOutside { reason: ReturnReason::Surplus, site: SiteId(1), items });
        self.node.node.submit_act(self.items[pack].holder, Role::Hospital, act).await.unwrap();
        self.leave(pack, "returned");
        true
    }

    /// Books counted stock. The node must accept exactly what the model has in stock.
    async fn book_bags(&mut self, operation: &'static str) -> bool {
        let (member, ward, quantity) = (self.choose(&MEMBERS), self.choose(&WARDS), 1 + self.rng.below(9) as i64);
        let (place, location) = ((member, BAGS, ward), ward.map(|site| site.to_string()));
        let (product, lot) = BATCHES[BAGS];
        let lines = json!([{ "product": product, "lot": lot, "quantity": quantity }]);
        let to = if ward.is_some() { None } else { WARDS[1] };
        let (path, body, column) = match operation {
            "stock/receive" => (operation, json!({ "lines": lines, "location": location }), "received"),
            "stock/return" => (operation, json!({ "lines": lines, "location": location }), "returned"),
            "stock/write-off" => {
                (operation, json!({ "lines": lines, "location": location, "reason": "Leak" }), "written_off")
            }
            "stock/move" => (
                operation,
                json!({ "lines": lines, "from": location, "to": to.map(|site| site.to_string()) }),
                "moved_out",
            ),
            _ if self.on_hand(place) < quantity => return false,
            _ => {
                let (code, patient) = (format!("(01){product}(10){lot}"), &self.patients[&member]);
                (
                    "dispensings",
                    json!({ "code": code, "patient": patient, "location": location, "amount": quantity }),
                    "dispensed",
                )
            }
        };
        let done = self.send(member, path, body).await;
        assert_eq!(done.is_some(), column == "received" || self.on_hand(place) >= quantity, "{operation}");
        let Some(done) = done else { return false };
        self.book(place, column, if column == "received" { quantity } else { -quantity });
        if column == "moved_out" {
            self.book((member, BAGS, to), "moved_in", quantity);
        }
        if column == "dispensed" && quantity > 1 {
            self.send(member, "dispensings/undo", json!({ "dispensing": done["id"], "amount": 1 })).await.unwrap();
            self.book(place, column, 1);
        }
        true
    }

    /// Counts a location, overlooking some packs and finding some that are booked elsewhere.
    async fn stocktake(&mut self, member: MemberId) {
        let ward = self.choose(&WARDS);
        let location = json!({ "location": ward.map(|site| site.to_string()) });
        let path = format!("stocktakes/{}", self.send(member, "stocktakes", location).await.unwrap()["number"]);
        let (mut scans, mut expected) = (Vec::new(), BTreeSet::new());
        for pack in 0..self.items.len() {
            let Some((_, _, at)) = self.items[pack].place.filter(|place| place.0 == member) else { continue };
            let is_odd = self.rng.below(6) == 0;
            scans.extend(((at == ward) != is_odd).then(|| self.code(pack)));
            expected.extend(is_odd.then_some((pack, if at == ward { "missing" } else { "misplaced" })));
        }
        let (place, quantity) = ((member, BAGS, ward), self.rng.below(30) as i64);
        let batches = json!([{ "product": BATCHES[BAGS].0, "lot": BATCHES[BAGS].1, "quantity": quantity }]);
        self.send(member, &format!("{path}/count"), json!({ "scans": scans, "batches": batches })).await.unwrap();
        let report = self.send(member, &format!("{path}/approve"), json!({ "reason": "Check" })).await.unwrap();
        self.book(place, "adjusted", quantity - self.on_hand(place));
        let differences = report["differences"].as_array().unwrap().iter();
        let found =
            differences.filter_map(|row| Some((row["serial"].as_str()?[1..].parse().ok()?, row["kind"].as_str()?)));
        assert_eq!(found.collect::<BTreeSet<(usize, &str)>>(), expected);
        for (pack, kind) in expected {
            let is_quarantined = self.is_quarantined(pack);
            if kind == "missing" {
                self.items[pack].is_quarantined |= !is_quarantined;
            } else if self.items[pack].parent.is_none() && (ward.is_none() || !is_quarantined) {
                self.move_to(pack, ward);
            }
        }
    }

    async fn compare(&self) {
        for member in MEMBERS {
            let mut found = BTreeMap::new();
            for row in checked_rows(&self.node, member, "from=2000-01-01").await {
                for (column, sign) in COLUMNS {
                    found.insert((place_of(member, &row), column), row[column].as_i64().unwrap() * sign);
                }
            }
            let mut expected = self.flows.clone();
            [&mut found, &mut expected]
                .into_iter()
                .for_each(|flows| flows.retain(|(place, _), change| place.0 == member && *change != 0));
            assert_eq!(found, expected);
            self.compare_value(member).await;
            self.compare_quarantine(member).await;
        }
    }

    /// Checks that each batch has the balance's units, and that its amounts add up and follow from the prices.
    async fn compare_value(&self, member: MemberId) {
        set_prices(&self.node, member, "costs", COST_FEN).await;
        let balance = checked_rows(&self.node, member, "from=2000-01-01").await;
        let report = get(&self.node, member, "/v1/stock/value?from=2000-01-01").await;
        let rows = report["rows"].as_array().unwrap();
        for row in rows {
            let figure =
                |name: &str| (row["figures"][name]["units"].as_i64().unwrap(), fen(&row["figures"][name]["amount"]));
            let total = VALUE_COLUMNS.map(|(name, sign)| (figure(name).0 * sign, figure(name).1 * sign));
            assert_eq!(
                total.iter().fold((0, 0), |sum, one| (sum.0 + one.0, sum.1 + one.1)),
                figure("closing"),
                "{row}"
            );
            let booked = |column: &str| -> i64 {
                let own = balance.iter().filter(|other| other["lot"] == row["lot"]);
                own.map(|other| other["units"][column].as_i64().unwrap()).sum()
            };
            assert_eq!([figure("closing").0, figure("sales").0], [booked("on_hand"), booked("dispensed")], "{row}");
            for (name, _) in VALUE_COLUMNS {
                assert_eq!(figure(name).1 * PRICED_UNITS, figure(name).0 * COST_FEN, "{name} {row}");
            }
            assert_eq!(figure("revenue").1 * PRICED_UNITS, figure("sales").0 * PRICE_FEN, "{row}");
        }
        let closing: i64 = rows.iter().map(|row| fen(&row["figures"]["closing"]["amount"])).sum();
        assert_eq!(fen(&report["sum"]["closing"]["amount"]), closing);
        assert_eq!(closing > 0, self.flows.keys().any(|(place, _)| place.0 == member && self.on_hand(*place) > 0));
    }

    async fn compare_quarantine(&self, member: MemberId) {
        let stock = get(&self.node, member, "/v1/stock?wards=true").await;
        for row in stock["stock"].as_array().unwrap().iter().filter(|row| row["standing"] == "held") {
            let place = place_of(member, row);
            let held = (0..self.items.len())
                .filter(|pack| self.items[*pack].place == Some(place) && self.is_quarantined(*pack));
            assert_eq!(
                (&row["packs"], &row["quarantined"]),
                (&json!(self.on_hand(place)), &json!(held.count())),
                "{row}"
            );
        }
    }

    fn add_item(&mut self, batch: Option<usize>, holder: MemberId) {
        let (is_in_transit, is_opened, was_opened, is_quarantined, parent, place, left) = Default::default();
        self.items.push(Item {
            batch,
            parent,
            holder,
            is_in_transit,
            is_opened,
            was_opened,
            is_quarantined,
            place,
            left,
        });
    }

    fn book(&mut self, place: Place, column: &'static str, change: i64) {
        *self.flows.entry((place, column)).or_default() += change;
    }

    fn enter(&mut self, pack: usize, place: Place, column: &'static str) {
        (self.items[pack].place, self.items[pack].left) = (Some(place), None);
        self.book(place, column, 1);
    }

    fn arrive(&mut self, pack: usize, member: MemberId) {
        self.enter(pack, (member, self.items[pack].batch.unwrap(), None), "received");
    }

    fn leave(&mut self, pack: usize, column: &'static str) {
        if let Some(place) = self.items[pack].place.take() {
            self.items[pack].left = Some((place, column));
            self.book(place, column, -1);
        }
    }

    fn come_back(&mut self, pack: usize) {
        if let Some((place, column)) = self.items[pack].left {
            self.enter(pack, place, column);
        }
    }

    fn move_to(&mut self, pack: usize, ward: Option<u64>) {
        if let Some((member, batch, _)) = self.items[pack].place.filter(|place| place.2 != ward) {
            self.leave(pack, "moved_out");
            self.enter(pack, (member, batch, ward), "moved_in");
        }
    }

    fn on_hand(&self, place: Place) -> i64 {
        self.flows.iter().filter(|((of, _), _)| *of == place).map(|(_, change)| change).sum()
    }

    /// Iterates over an item and the cases around it.
    fn outwards(&self, item: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(Some(item), |item| self.items[*item].parent)
    }

    fn top(&self, item: usize) -> usize {
        self.outwards(item).last().unwrap()
    }

    fn is_quarantined(&self, item: usize) -> bool {
        self.outwards(item).any(|item| self.items[item].is_quarantined)
    }

    /// Returns the item if it is a pack, or else the packs in it.
    fn packs(&self, item: usize) -> Vec<usize> {
        let is_in = |pack: &usize| self.items[*pack].batch.is_some() && self.outwards(*pack).any(|outer| outer == item);
        (0..self.items.len()).filter(is_in).collect()
    }

    fn code(&self, item: usize) -> String {
        match self.items[item].batch {
            Some(batch) => format!("(01){}(21)S{item}", BATCHES[batch].0),
            None => format!("(00){}", sscc(item)),
        }
    }
}

/// The medicines' pack size, and the cost and price of such a pack. It divides them, so no amount is rounded.
const PRICED_UNITS: i64 = 24;
const COST_FEN: i64 = 840;
const PRICE_FEN: i64 = 1_320;
const VALUE_COLUMNS: [(&str, i64); 6] =
    [("opening", 1), ("purchases", 1), ("returns", -1), ("sales", -1), ("losses", -1), ("corrections", 1)];

const ROUNDS: usize = 10;

/// The operations of one round. Each picks its item and its place at random.
const OPERATIONS: [&str; 34] = [
    "register",
    "record",
    "take-back",
    "pack",
    "pack",
    "ship",
    "ship",
    "ward-issue",
    "ward-issue",
    "quarantine",
    "receive",
    "ship-cancel",
    "put-away",
    "dispense-partly",
    "dispense",
    "dispense",
    "undo",
    "give-back",
    "return",
    "take-out",
    "sample",
    "undo-sample",
    "stolen",
    "receive",
    "unpack",
    "release",
    "destroy",
    "return-outside",
    "stock/receive",
    "stock/receive",
    "stock/move",
    "stock/dispense",
    "stock/write-off",
    "stock/return",
];
