//! A hospital's daily work, through the HTTP API.
//!
//! The work comes in rounds. Each admits patients, orders and receives new batches, and dispenses all of them:
//!
//! | share of dispensings | stock |
//! |---|---|
//! | 30% | whole packs that a member registered |
//! | 20% | whole outside packs with serials |
//! | 12% | tablets from opened packs |
//! | 33% | counted stock |
//! | 5% | counted boxes whose serial is first scanned at the counter |

use crate::{
    client::{HttpClient, escaped},
    world::SeededRng,
};
use medproof_demo::region;
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::{
    net::SocketAddr,
    sync::{
        RwLock,
        atomic::{AtomicU64, Ordering},
    },
};

/// The state that all of one hospital's connections share.
pub(crate) struct Hospital {
    member: u32,
    /// The authorization header.
    token: String,
    patients: RwLock<Vec<(u64, String)>>,
    rounds: AtomicU64,
    next_id: AtomicU64,
}

/// One connection of a hospital.
pub(crate) struct Counter<'a> {
    hospital: &'a Hospital,
    pub(crate) client: HttpClient,
    rng: SeededRng,
}

impl Hospital {
    pub(crate) fn new(member: u32, token: String) -> Self {
        Self { member, token, patients: RwLock::default(), rounds: AtomicU64::new(0), next_id: AtomicU64::new(0) }
    }

    pub(crate) fn connect(&self, address: SocketAddr) -> Counter<'_> {
        Counter { hospital: self, client: HttpClient::new(address), rng: SeededRng(self.new_id()) }
    }

    /// Returns the value of the authorization header.
    pub(crate) fn authorization(&self) -> &str {
        self.token.trim_start_matches("authorization:").trim()
    }

    /// Returns the state from which a later run can go on.
    pub(crate) fn state(&self) -> String {
        json!([*self.patients.read().unwrap(), self.rounds, self.next_id]).to_string()
    }

    /// Goes on from a [`Self::state`].
    pub(crate) fn restore(&self, state: &[u8]) {
        let (patients, rounds, next_id) = serde_json::from_slice(state).unwrap();
        *self.patients.write().unwrap() = patients;
        self.rounds.store(rounds, Ordering::Relaxed);
        self.next_id.store(next_id, Ordering::Relaxed);
    }

    fn new_id(&self) -> u64 {
        self.next_id.fetch_add(1, Ordering::Relaxed)
    }

    /// Returns a round's registered, outside and counted products.
    fn products(&self, round: u64) -> [String; 3] {
        [0, 1, 2].map(|kind| region::gtin(self.member * 10_000 + kind * 1_000 + (round % PRODUCT_SETS) as u32))
    }
}

impl Counter<'_> {
    pub(crate) fn get(&mut self, path: &str) -> Value {
        self.client.get(path, &self.hospital.token).json(200)
    }

    pub(crate) fn post(&mut self, path: &str, body: &Value) -> Value {
        let headers = format!(
            "{}prefer: return=representation\r\nidempotency-key: {}\r\n",
            self.hospital.token,
            self.hospital.new_id()
        );
        let body = if body.is_null() { String::new() } else { body.to_string() };
        loop {
            let response = self.client.post(path, &headers, body.as_bytes());
            let text = String::from_utf8_lossy(response.body);
            // Repeat a request that is queued or waits for a queued one, so that only finished work counts.
            if matches!(response.status, 202 | 503) || text.contains("node.outbox") {
                std::thread::sleep(std::time::Duration::from_millis(200));
                continue;
            }
            assert!(matches!(response.status, 200 | 201 | 204), "{path}: {} {text}", response.status);
            return serde_json::from_str(&text).unwrap_or_default();
        }
    }

    /// Runs the first round and recalls its registered batch, which went to 30 patients or fewer. Then receives the
    /// stock that stays on the shelves.
    pub(crate) fn open(&mut self) {
        self.receive(100).into_iter().for_each(|item| self.dispense(item));
        let [product, ..] = self.hospital.products(0);
        self.post("/v1/recalls", &json!({ "measure": "recall", "product": product, "lot": "R0", "severity": 2 }));
        self.receive(100);
    }

    /// Starts a round of `len` dispensings, a multiple of 100. Returns their requests, without patients.
    pub(crate) fn receive(&mut self, len: u64) -> Vec<Value> {
        for _ in 0..len / DISPENSINGS_PER_PATIENT {
            let patient = self.admit();
            self.hospital.patients.write().unwrap().push(patient);
        }
        let round = self.hospital.rounds.fetch_add(1, Ordering::Relaxed);
        let [registered, ..] = self.hospital.products(round);
        if round < PRODUCT_SETS {
            let mut medicine = medicine(&registered);
            medicine["product"] = json!(registered);
            self.post("/v1/medicines", &medicine);
        }
        let scans = self.register_lot(&registered, &format!("R{round}"), len * 30 / 100);
        let mut items: Vec<_> = scans.into_iter().map(|code| json!({ "code": code })).collect();
        items.extend(self.order_and_receive(round, len / 100));
        items.sort_by_cached_key(|_| self.rng.below(u64::MAX));
        items
    }

    /// Registers a batch of packs, and returns their scans.
    pub(crate) fn register(&mut self, packs: u64) -> Vec<String> {
        let [product, ..] = self.hospital.products(1);
        self.register_lot(&product, &format!("B{}", self.hospital.new_id()), packs)
    }

    /// Registers other batches of the medicine that [`Self::open`] has recalled.
    pub(crate) fn register_beside_recall(&mut self, packs: u64) {
        let [product, ..] = self.hospital.products(0);
        for first in (0..packs).step_by(10_000) {
            self.register_lot(&product, &format!("B{}", self.hospital.new_id()), (packs - first).min(10_000));
        }
    }

    /// Erases a patient as the console does, without waiting for the new key.
    pub(crate) fn erase(&mut self, patient: &str) {
        let headers = format!("{}prefer: respond-async\r\n", self.hospital.token);
        self.client.post(&format!("/fhir/Patient/{patient}/$erase"), &headers, b"{}").expect(202);
    }

    /// Reads the first page of all dispensings, as the console does.
    pub(crate) fn sales(&mut self) {
        assert!(self.get("/v1/sales?from=2020-01-01&most=1000")["lines"][0].is_object());
    }

    /// Prescribes the medicine of [`Self::register`] to every patient.
    pub(crate) fn prescribe_to_all(&mut self) {
        let ([product, ..], patients) = (self.hospital.products(1), self.hospital.patients.read().unwrap().clone());
        let lines = json!([{ "product": product, "quantity": { "value": 1_000, "unit": "pack" } }]);
        for (_, patient) in patients {
            self.post("/v1/prescriptions", &json!({ "patient": patient, "lines": lines }));
        }
    }

    /// Dispenses to a random patient.
    pub(crate) fn dispense(&mut self, mut item: Value) {
        item["patient"] = self.random_patient().1.into();
        let done = self.post("/v1/dispensings", &item);
        assert!(done["record"].is_string(), "{done}");
    }

    /// Enters a recall notice for the outside batch of a finished round.
    pub(crate) fn recall(&mut self, items: &[Value]) {
        let code = items.iter().find(|item| item["amount"].is_u64()).unwrap()["code"].as_str().unwrap();
        let product = &code["]d201".len()..][..14];
        let lot = &code[code.find('L').unwrap()..code.find('\x1d').unwrap()];
        self.post("/v1/recalls/notices", &json!({ "product": product, "lot": lot, "issuer": "Example Pharma" }));
    }

    /// Enters a patient, and returns their number and ID.
    pub(crate) fn admit(&mut self) -> (u64, String) {
        let number = self.hospital.new_id();
        let patient = json!({
            "resourceType": "Patient",
            "identifier": [{ "system": "urn:bench", "value": number.to_string() }],
            "name": [{ "text": name(number) }],
            "birthDate": format!("{}-{:02}-{:02}", 1930 + number % 89, 1 + number % 12, 1 + number % 23),
            "gender": if number.is_multiple_of(2) { "female" } else { "male" },
        });
        (number, self.post("/fhir/Patient", &patient)["id"].as_str().unwrap().to_owned())
    }

    /// Finds a random patient by number, as a wristband does.
    pub(crate) fn find_by_number(&mut self) {
        let (number, id) = self.random_patient();
        assert_eq!(self.get(&format!("/fhir/Patient?identifier={number}"))["entry"][0]["resource"]["id"], id);
    }

    pub(crate) fn find_by_name(&mut self) {
        let name = escaped(&name(self.random_patient().0));
        assert!(self.get(&format!("/fhir/Patient?name={name}"))["total"].as_u64() > Some(0));
    }

    /// Reads the progress of the recall from [`Self::open`].
    pub(crate) fn recall_progress(&mut self) {
        let [product, ..] = self.hospital.products(0);
        let progress = self.get(&format!("/v1/recalls/progress?product={product}&lot=R0"));
        let own = progress["holders"].as_array().unwrap().iter().find(|it| it["member"] == self.hospital.member);
        assert!(own.is_some_and(|it| it["patients"]["affected"].as_u64() > Some(0)), "{progress}");
    }

    /// Sends the requests of a pharmacist's dashboard with one unfinished recall.
    pub(crate) fn dashboard(&mut self) {
        for path in DASHBOARD {
            self.client.get(path, &self.hospital.token).expect(200);
        }
        self.recall_progress();
    }

    fn order_and_receive(&mut self, round: u64, percent: u64) -> Vec<Value> {
        let [_, outside, counted] = self.hospital.products(round);
        // Letters, because a batch number such as L210 could also be a batch and a serial without their separator.
        let lot: String = round.to_string().bytes().map(|digit| char::from(digit - b'0' + b'A')).collect();
        let batch = |product| format!("]d201{product}17{}10L{lot}", calendar::expiry_yymmdd());
        let mut packs = |product, count| -> Vec<_> {
            self.serials(count).iter().map(|serial| format!("{}\x1d21{serial}", batch(product))).collect()
        };
        let whole = packs(&outside, 20 * percent);
        let opened = packs(&outside, 3 * percent);
        let boxes = packs(&counted, 5 * percent);
        let order = format!("PO-{round}");
        let lines = json!([
            { "product": outside, "quantity": 23 * percent },
            { "product": counted, "quantity": 38 * percent },
        ]);
        self.post(
            "/v1/purchase-orders",
            &json!({ "number": order, "supplier": { "name": "Example" }, "lines": lines }),
        );
        let line = |code| json!({ "code": code, "medicine": medicine(&outside) });
        let mut lines: Vec<_> = whole.iter().chain(&opened).map(line).collect();
        lines.push(json!({ "code": batch(&counted), "quantity": 38 * percent, "medicine": medicine(&counted) }));
        self.post("/v1/goods-in", &json!({ "order": order, "lines": lines, "confirmed": true, "ask_later": true }));

        let mut items: Vec<_> = whole.iter().chain(&boxes).map(|code| json!({ "code": code })).collect();
        items.extend(opened.iter().flat_map(|code| vec![json!({ "code": code, "amount": 6 }); 4]));
        items.extend((0..33 * percent).map(|_| json!({ "code": batch(&counted) })));
        items
    }

    fn register_lot(&mut self, product: &str, lot: &str, packs: u64) -> Vec<String> {
        self.post("/v1/lots", &json!({ "product": product, "lot": lot, "expiry": calendar::expiry_date() }));
        let serials = self.serials(packs);
        self.post("/v1/packs/register", &json!({ "product": product, "lot": lot, "serials": serials }));
        serials.iter().map(|serial| format!("]d201{product}21{serial}")).collect()
    }

    fn serials(&mut self, count: u64) -> Vec<String> {
        (0..count).map(|_| format!("{:016X}", self.rng.below(u64::MAX))).collect()
    }

    fn random_patient(&mut self) -> (u64, String) {
        let patients = self.hospital.patients.read().unwrap();
        patients[self.rng.below(patients.len() as u64) as usize].clone()
    }
}

/// Makes up a medicine, with one of a few dozen makers.
fn medicine(product: &str) -> Value {
    let mut rng = SeededRng(product.parse().unwrap());
    let syllable = |_| ["ba", "ce", "di", "fo", "lu", "ma", "ne", "pi", "ro", "tu", "va", "ze"][rng.below(12) as usize];
    let name_en: String = (0..4).map(syllable).collect();
    json!({
        "name_zh": format!("{}片", characters(&mut rng, 4)),
        "name_en": format!("{name_en}xol tablets"),
        "holder": format!("{}制药有限公司", characters(&mut SeededRng(rng.below(40)), 2)),
        "form": "tablet",
        "strength": "500 mg",
        "pack_size": "24",
    })
}

/// Makes up a Chinese name from a common family name and two arbitrary characters.
fn name(number: u64) -> String {
    let mut rng = SeededRng(number);
    let family = "王李张刘陈杨黄赵吴周徐孙马朱胡郭何高林罗".chars().nth(rng.below(20) as usize);
    family.into_iter().chain(characters(&mut rng, 2).chars()).collect()
}

fn characters(rng: &mut SeededRng, count: usize) -> String {
    (0..count).filter_map(|_| char::from_u32(0x4e00 + 37 * rng.below(200) as u32)).collect()
}

const DASHBOARD: [&str; 9] = [
    "/v1/alerts?open=true",
    "/v1/purchase-orders?status=open,partly-delivered&most=200",
    "/v1/recalls",
    "/v1/recalls/notices",
    "/v1/recalls/reports",
    "/v1/stock/given",
    "/v1/stock/levels",
    "/v1/stock/lines",
    "/v1/stock/tasks",
];

/// Number of products of each kind.
const PRODUCT_SETS: u64 = 150;

const DISPENSINGS_PER_PATIENT: u64 = 10;
