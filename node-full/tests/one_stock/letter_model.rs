//! Seeded letters, stock and records of every shape, judged by an oracle that knows only batch indexes.

use super::{HOSPITAL, Staff, gtin, letters::LETTERS, region, tablets, units};
use crate::rng::{SeededRng, env_or};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// A medicine has the batches 0 to 5. Batch `n` is numbered `17 + n` and expires in month `n + 1`.
const BATCHES: u64 = 6;
const PATTERNS: [&str; 5] = ["73104#", "K12-00#", "KPL R0#", "04@7#", "31-4#-KM"];

struct Medicine {
    code: String,
    name: String,
    pattern: &'static str,
}

/// The oracle's answer for one line.
struct Truth {
    batches: Vec<u64>,
    /// The batch whose box `S` is recalled.
    serial: Option<u64>,
}

impl Medicine {
    fn lot(&self, batch: u64) -> String {
        self.pattern.replace('#', &(17 + batch).to_string())
    }

    fn brand(&self) -> String {
        self.name.replace("olol", "vex")
    }

    fn pack(&self, batch: u64, serial: &str) -> String {
        format!("]d201{}21{serial}{batch}", self.code)
    }

    /// Returns a delivery of counted boxes and two boxes with serials.
    fn delivery(&self, batch: u64) -> Value {
        let mut medicine = tablets(&self.name);
        medicine["approval_number"] = json!(format!("H{}", &self.code[6..]));
        let line = |code: String, quantity| {
            let expiry = format!("{}-28", month(batch));
            json!({ "code": code, "lot": self.lot(batch), "expiry": expiry, "quantity": quantity, "medicine": medicine })
        };
        json!({ "lines": [line(self.code.clone(), 3), line(self.pack(batch, "S"), 1), line(self.pack(batch, "T"), 1)] })
    }

    fn line(&self, shape: u32, rng: &mut SeededRng) -> (Value, Truth) {
        let first = rng.below(BATCHES - 2);
        let last = first + 1 + rng.below(BATCHES - 1 - first);
        let [from, to] = [first, last].map(|batch| self.lot(batch));
        let separator = ["、", ", ", "\r\n", "及", " and "][rng.below(5) as usize];
        let hyphenated = format!("{from}-{to}");
        let (mut line, batches) = match shape {
            0 => (json!({ "text": format!("批号：{from}{separator}{to}，共2批") }), vec![first, last]),
            1 => (json!({ "text": format!("{from}～{to}") }), (first..=last).collect()),
            2 => (json!({ "text": hyphenated, "answers": { &hyphenated: "several" } }), (first..=last).collect()),
            3 => (
                json!({ "scope": "prefix", "text": format!("{}2", self.pattern.split('#').next().unwrap()) }),
                vec![3, 4, 5],
            ),
            4 => (
                json!({ "scope": "expiry", "expiry_from": month(first), "expiry_until": month(last) }),
                (first..=last).collect(),
            ),
            5 => {
                let date = format!("{}-{:02}-01", calendar::expiry_year() - 15, last + 1);
                (json!({ "scope": "made-so-far", "shelf_life_months": 180, "date": date }), (0..=last).collect())
            }
            6 => (json!({ "scope": "all" }), (0..BATCHES).collect()),
            _ => (json!({ "scope": "serials", "text": format!("S{first}") }), Vec::new()),
        };
        line["medicine"] = json!([&self.code, &self.name][rng.below(2) as usize]);
        (line, Truth { batches, serial: (shape == 7).then_some(first) })
    }

    /// Gives a tablet at the counter, from the box `serial` or from counted stock.
    fn handout(&self, patient: &str, batch: u64, serial: Option<&str>) -> Value {
        serial.map_or_else(
            || json!({ "patient": patient, "product": self.code, "lot": self.lot(batch), "quantity": units(1) }),
            |serial| json!({ "patient": patient, "code": self.pack(batch, serial), "quantity": units(1) }),
        )
    }

    /// Reports a dose as another system might. Returns false if the record does not show its batch.
    async fn report(&self, staff: Staff<'_>, patient: &str, batch: u64, rng: &mut SeededRng) -> bool {
        let lot = self.lot(batch);
        let spelling = rng.below(5) as usize;
        let lot =
            [lot.clone(), lot.to_lowercase(), format!("{lot}-2"), format!("00{lot}"), String::new()][spelling].clone();
        let code = match rng.below(4) {
            0 => json!({ "coding": [{ "system": "https://www.gs1.org/gtin", "code": self.code[1..] }] }),
            1 => json!({ "coding": [{ "system": "urn:example:his", "code": self.name }] }),
            2 => json!({ "text": format!("{} 5mg", self.brand()) }),
            _ => json!({ "text": format!("{} tablets 5 mg", self.name) }),
        };
        staff.report(patient, code, &lot).await;
        spelling < 2
    }
}

fn month(batch: u64) -> String {
    format!("{}-{:02}", calendar::expiry_year(), batch + 1)
}

async fn check(staff: Staff<'_>, medicine: &Medicine, shape: u32, rng: &mut SeededRng) {
    let (mut line, truth) = medicine.line(shape, rng);
    let is_covered =
        |batch, serial| truth.batches.contains(&batch) || (truth.serial == Some(batch) && serial == Some("S"));
    let mut must_be_listed = BTreeMap::new();
    // The last batch arrives after the letter.
    for batch in 0..BATCHES - 1 {
        staff.post("/v1/goods-in", medicine.delivery(batch)).await;
        for serial in [None, Some("S")] {
            let patient = staff.patient().await;
            staff.post("/v1/dispensings", medicine.handout(&patient, batch, serial)).await;
            must_be_listed.insert(patient, is_covered(batch, serial));
        }
    }
    staff.map_code(&medicine.name, &medicine.code).await;
    let date = line.as_object_mut().unwrap().remove("date");
    let letter = staff.post(LETTERS, json!({ "issuer": "Example Pharma", "date": date, "lines": [line] })).await;

    let late = staff.send("/v1/goods-in", &medicine.delivery(BATCHES - 1)).await;
    assert_eq!(late.status.is_success(), !is_covered(BATCHES - 1, None), "{line}: {}", late.text());
    let visitor = staff.patient().await;
    must_be_listed.insert(visitor.clone(), false);
    for batch in 0..BATCHES {
        for serial in [None, Some("S"), Some("T")] {
            let given = staff.send("/v1/dispensings", &medicine.handout(&visitor, batch, serial)).await;
            assert_eq!(
                given.status.is_success(),
                !is_covered(batch, serial),
                "{line} {batch} {serial:?}: {}",
                given.text()
            );
            let patient = staff.patient().await;
            if medicine.report(staff, &patient, batch, rng).await || is_covered(batch, None) {
                must_be_listed.insert(patient, is_covered(batch, None));
            }
        }
    }
    staff.post("/v1/recalls/synonyms", json!({ "name": medicine.brand(), "generic_name": medicine.name })).await;
    let listed = staff.recipients(&format!("most=7&letter={}", letter["id"].as_str().unwrap())).await;
    for (patient, expected) in must_be_listed {
        let records = staff.get(&format!("/fhir/MedicationDispense?patient={patient}")).await;
        assert_eq!(listed.contains_key(&patient), expected, "{line}: {records}");
    }

    // Calls count for this letter, and not for the next one.
    for (patient, found) in &listed {
        for topic in found["topics"].as_array().unwrap() {
            staff.reach(patient, topic).await;
        }
    }
    let reached = async |letter: &Value| {
        let path = format!("/v1/recalls/recipients?letter={}", letter["id"].as_str().unwrap());
        staff.get(&path).await["totals"]["reached"].take()
    };
    assert_eq!(reached(&letter).await, listed.len(), "{line}");
    staff.post(&format!("{LETTERS}/{}/lift", letter["id"].as_str().unwrap()), json!({ "reason": "Cleared" })).await;
    let next = staff.post(LETTERS, json!({ "issuer": "Other Pharma", "date": date, "lines": [line] })).await;
    assert_eq!(reached(&next).await, 0, "{line}");
}

#[tokio::test(flavor = "multi_thread")]
async fn letters_block_and_list_what_a_naive_oracle_says() {
    let node = region().await;
    let mut rng = SeededRng(env_or("MEDPROOF_SEED", 1));
    for number in 0..16 {
        let name = format!("Exampl{}olol", char::from(b'a' + number as u8));
        let medicine = Medicine { code: gtin(number), name, pattern: PATTERNS[rng.below(5) as usize] };
        check(Staff::of(&node, HOSPITAL), &medicine, number % 8, &mut rng).await;
    }
}
