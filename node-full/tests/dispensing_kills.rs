//! Several staff dispense, undo and retry requests while the node process is killed at random.
//!
//! The test builds a model of the expected state from the node's responses alone. After each restart, the ledger, the
//! stock and the patients' records must all agree with that model. `MEDPROOF_NODE_KILLS` sets the number of kills
//! (default 5).

use crate::{
    cli_fixture::{CliFixture, GTIN},
    rng::{SeededRng, env_or, report_count},
};
use serde_json::{Value, json};
use std::{
    collections::BTreeMap,
    fs,
    sync::{
        Mutex,
        atomic::{AtomicBool, Ordering},
    },
    thread,
    time::{Duration, Instant},
};

const STAFF: [&str; 3] = ["anna", "bo", "chen"];
const BOXES: u64 = 4;
const TABLETS: u64 = 12;

/// Maximum number of kills per chain. The test then starts a new chain, so that comparisons with the model stay quick.
const KILLS_PER_CHAIN: u64 = 10;
const TIMEOUT: Duration = Duration::from_secs(180);

#[test]
fn ledger_stock_and_records_agree_after_every_kill() {
    let (kills, mut rng) = (env_or("MEDPROOF_NODE_KILLS", 5), SeededRng::new("dispensing"));
    let mut totals = BTreeMap::<&str, u64>::new();
    for first in (0..kills).step_by(KILLS_PER_CHAIN as usize) {
        let cli = CliFixture::new();
        let mut running = cli.run();
        let ward = WardSimulation::new(&cli);
        for _ in first..kills.min(first + KILLS_PER_CHAIN) {
            let stop = AtomicBool::new(false);
            running = thread::scope(|scope| {
                for staff in 0..STAFF.len() {
                    let (ward, stop, mut rng) = (&ward, &stop, SeededRng(rng.below(u64::MAX)));
                    scope.spawn(move || {
                        while !stop.load(Ordering::SeqCst) {
                            ward.act(staff, &mut rng);
                        }
                    });
                }
                // Before the next kill, wait until the node has sent a few more responses. With a fixed delay, a slow
                // machine would test less than a fast one.
                let enough = ward.count("responses") + 3 + rng.below(25);
                let _ = eventually(|| (ward.count("responses") >= enough).then_some(()).ok_or_else(String::new));
                thread::sleep(Duration::from_micros(rng.below(30_000)));
                drop(running);
                stop.store(true, Ordering::SeqCst);
                ward.restart(&cli)
            });
            eventually(|| ward.compare()).unwrap_or_else(|difference| panic!("{difference}"));
        }
        ward.model.lock().unwrap().counts.iter().for_each(|(label, count)| *totals.entry(label).or_default() += count);
    }
    assert!(totals.contains_key("dispensings"), "{totals:?}");
    report_count("dispensing", "kill -9 under load", kills);
    totals.iter().for_each(|(label, count)| report_count("dispensing", label, count));
}

#[derive(Clone)]
struct StaffRequest {
    staff: usize,
    path: &'static str,
    key: String,
    body: Value,
}

/// A dispensing that the node confirmed.
#[derive(Clone, Debug)]
struct ConfirmedDispensing {
    id: String,
    staff: usize,
    serial: u64,
    amount: u64,
    /// Sum of the confirmed partial returns.
    returned: u64,
    is_undone: bool,
}

#[derive(Default)]
struct ExpectedState {
    dispensings: Vec<ConfirmedDispensing>,
    /// The requests whose callers gave up without a response, as `(staff index, box, amount)`. Each was applied either
    /// once or not at all.
    abandoned: Vec<(usize, u64, u64)>,
    confirmed: Vec<StaffRequest>,
    counts: BTreeMap<&'static str, u64>,
}

struct WardSimulation {
    agent: ureq::Agent,
    /// The node's address, which changes at each start. `None` while it is down.
    api: Mutex<Option<String>>,
    tokens: Vec<String>,
    /// One patient for each member of staff.
    patients: Vec<String>,
    model: Mutex<ExpectedState>,
}

impl WardSimulation {
    fn new(cli: &CliFixture) -> Self {
        cli.add_medicine();
        let serials: Vec<_> = (0..BOXES).map(|serial| format!("B{serial}")).collect();
        let quantity = TABLETS.to_string();
        let mut register = vec!["pack", "register", "--product", GTIN, "--lot", "L1", "--quantity", &quantity];
        register.extend(serials.iter().map(String::as_str));
        cli.json(&register);
        let text = |arguments: &[&str], name: &str| cli.json(arguments)[name].as_str().unwrap().to_owned();
        let token = |name| text(&["token", "--subject", name, "--staff", "pharmacist", "--purpose", "TREAT"], "token");
        let config =
            ureq::Agent::config_builder().http_status_as_error(false).timeout_global(Some(TIMEOUT)).proxy(None);
        Self {
            agent: config.max_idle_connections(0).build().into(),
            api: Mutex::new(Some(api_url(cli))),
            tokens: STAFF.map(token).into(),
            patients: STAFF.map(|name| text(&["patient", "add", "--family", name], "id")).into(),
            model: Mutex::default(),
        }
    }

    fn restart(&self, cli: &CliFixture) -> crate::cli_fixture::RunningNode {
        *self.api.lock().unwrap() = None;
        let running = cli.run();
        *self.api.lock().unwrap() = Some(api_url(cli));
        running
    }

    fn act(&self, staff: usize, rng: &mut SeededRng) {
        let model = self.model.lock().unwrap();
        let open: Vec<_> = model.dispensings.iter().filter(|one| !one.is_undone && one.returned < one.amount).collect();
        let target = open.get(rng.below(open.len().max(1) as u64) as usize).map(|one| (*one).clone());
        let earlier = model.confirmed.get(rng.below(model.confirmed.len().max(1) as u64) as usize).cloned();
        drop(model);
        match (rng.below(10), target, earlier) {
            (0..=2, Some(target), _) => self.undo_by_id(staff, &target, rng),
            (3, Some(target), _) => self.undo_newest(staff, target.serial, rng),
            (4, _, Some(earlier)) => {
                assert!(self.send_until_final(&earlier).is_some(), "a repeat is refused: {}", earlier.body);
                self.increment_count("repeats");
            }
            _ => self.dispense(staff, rng),
        }
        self.increment_count("responses");
    }

    fn dispense(&self, staff: usize, rng: &mut SeededRng) {
        let (serial, amount) = (rng.below(BOXES), 1 + rng.below(4));
        let body = json!({ "code": scan(serial), "patient": self.patients[staff], "amount": amount });
        let request = StaffRequest::new(staff, "/v1/dispensings", body, rng);
        // Some callers give up after one attempt, like a user who reloads the page instead of retrying.
        let response = if rng.below(3) == 0 { self.send(&request) } else { Ok(self.send_until_final(&request)) };
        let mut model = self.model.lock().unwrap();
        match response {
            Ok(Some(done)) => {
                assert_eq!(done["amount"], amount, "{done}");
                let id = done["id"].as_str().unwrap().to_owned();
                model.dispensings.push(ConfirmedDispensing {
                    id,
                    staff,
                    serial,
                    amount,
                    returned: 0,
                    is_undone: false,
                });
                model.confirm("dispensings", request);
            }
            Ok(None) => {}
            Err(_) => {
                model.abandoned.push((staff, serial, amount));
                *model.counts.entry("requests abandoned").or_default() += 1;
            }
        }
    }

    fn undo_by_id(&self, staff: usize, target: &ConfirmedDispensing, rng: &mut SeededRng) {
        let amount = Some(rng.below(3)).filter(|amount| *amount > 0);
        let body = json!({ "code": scan(target.serial), "dispensing": target.id, "amount": amount });
        self.undo(StaffRequest::new(staff, "/v1/dispensings/undo", body, rng), &target.id, amount);
    }

    /// Undoes the staff member's most recent dispense action on a box, using the endpoint that takes no dispensing ID.
    fn undo_newest(&self, staff: usize, serial: u64, rng: &mut SeededRng) {
        let model = self.model.lock().unwrap();
        let newest = model.dispensings.iter().rfind(|one| (one.staff, one.serial) == (staff, serial)).cloned();
        let is_known = !model.abandoned.iter().any(|one| (one.0, one.1) == (staff, serial));
        drop(model);
        if let Some(newest) = newest.filter(|_| is_known) {
            self.undo(
                StaffRequest::new(staff, "/v1/packs/undo?kind=1001", json!([scan(serial)]), rng),
                &newest.id,
                None,
            );
        }
    }

    fn undo(&self, request: StaffRequest, id: &str, amount: Option<u64>) {
        if self.send_until_final(&request).is_some() {
            let mut model = self.model.lock().unwrap();
            let target = model.dispensings.iter_mut().find(|one| one.id == id).unwrap();
            target.returned += amount.unwrap_or(0);
            target.is_undone |= amount.is_none();
            model.confirm(if amount.is_some() { "partial returns" } else { "undos" }, request);
        }
    }

    /// Retries a request with the same idempotency key until the node confirms or refuses it.
    fn send_until_final(&self, request: &StaffRequest) -> Option<Value> {
        let first = self.send(request);
        if first.is_err() {
            self.increment_count("requests sent again");
        }
        first.or_else(|_| eventually(|| self.send(request))).unwrap()
    }

    /// Sends a request once. Returns the response body on success, `None` if the ledger rules reject the request, or an
    /// error if the outcome is unknown.
    fn send(&self, request: &StaffRequest) -> Result<Option<Value>, String> {
        let api = self.api.lock().unwrap().clone().ok_or("the node is down")?;
        let sent = self.agent.post(format!("{api}{}", request.path)).content_type("application/json");
        let sent = sent.header("authorization", self.bearer(request.staff)).header("idempotency-key", &request.key);
        let (status, body) = read(sent.send(request.body.to_string()))?;
        match status {
            200 | 201 => Ok(Some(body)),
            409 if body["type"].as_str().is_some_and(|code| code.starts_with("rules.")) => Ok(None),
            202 | 409 | 429 | 503 => Err(body.to_string()),
            _ => panic!("{} {}: {status} {body}", request.path, request.body),
        }
    }

    fn get(&self, path: &str) -> Result<Value, String> {
        let api = self.api.lock().unwrap().clone().unwrap();
        let (status, body) =
            read(self.agent.get(format!("{api}{path}")).header("authorization", self.bearer(0)).call())?;
        if status == 200 { Ok(body) } else { Err(body.to_string()) }
    }

    fn compare(&self) -> Result<(), String> {
        let model = self.model.lock().unwrap();
        let (mut abandoned, mut records, mut emptied) = (model.abandoned.clone(), BTreeMap::new(), 0);
        for serial in 0..BOXES {
            let listed = self.get(&format!("/v1/dispensings?code={}", scan(serial)))?;
            let mut expected: Vec<_> = model.dispensings.iter().filter(|one| one.serial == serial).collect();
            let mut left = TABLETS as i64;
            for found in listed["dispensings"].as_array().unwrap() {
                let staff = STAFF.iter().position(|name| found["staff"] == *name).unwrap();
                let (amount, returned) = (found["amount"].as_u64().unwrap(), found["returned"].as_u64().unwrap());
                if let Some(at) = expected.iter().position(|one| found["id"] == *one.id) {
                    let one = expected.swap_remove(at);
                    let wanted = (one.staff, one.amount, if one.is_undone { one.amount } else { one.returned });
                    check_equal("a dispensing", (staff, amount, returned), wanted)?;
                } else {
                    let at = abandoned.iter().position(|one| *one == (staff, serial, amount) && returned == 0);
                    abandoned.swap_remove(at.ok_or(format!("nobody asked for {found}"))?);
                }
                left -= (amount - returned) as i64;
                records.insert(found["record"].as_str().unwrap_or("missing").to_owned(), (staff, amount - returned));
            }
            check_equal("confirmed dispensings that the ledger lacks", expected.len(), 0)?;
            check_equal("tablets on the ledger", listed["left"].as_i64(), Some(left))?;
            emptied += u64::from(left == 0);
        }
        check_equal("records", self.records()?, records)?;
        let packs = |rows: &Value, is_counted: &dyn Fn(&Value) -> bool| -> u64 {
            rows.as_array()
                .unwrap()
                .iter()
                .filter(|row| is_counted(row))
                .map(|row| row["packs"].as_u64().unwrap())
                .sum()
        };
        check_equal(
            "boxes in stock",
            packs(&self.get("/v1/stock")?["stock"], &|row| row["standing"] == "held"),
            BOXES - emptied,
        )?;
        check_equal("boxes given out", packs(&self.get("/v1/stock/given")?["months"], &|_| true), emptied)
    }

    /// Returns a map from each dispensing record's ID to `(patient index, number of tablets)`.
    fn records(&self) -> Result<BTreeMap<String, (usize, u64)>, String> {
        let mut records = BTreeMap::new();
        for (staff, patient) in self.patients.iter().enumerate() {
            let mut next = Some(format!("/fhir/MedicationDispense?patient={patient}"));
            while let Some(path) = next {
                let page = self.get(&path)?;
                for record in page["entry"].as_array().into_iter().flatten().map(|entry| &entry["resource"]) {
                    let tablets =
                        if record["status"] == "completed" { record["quantity"]["value"].as_u64().unwrap() } else { 0 };
                    records.insert(record["id"].as_str().unwrap().to_owned(), (staff, tablets));
                }
                let link = page["link"].as_array().into_iter().flatten().find(|link| link["relation"] == "next");
                next = link
                    .and_then(|link| link["url"].as_str()?.split_once("/fhir/"))
                    .map(|(_, rest)| format!("/fhir/{rest}"));
            }
        }
        Ok(records)
    }

    fn bearer(&self, staff: usize) -> String {
        format!("Bearer {}", self.tokens[staff])
    }

    fn increment_count(&self, label: &'static str) {
        *self.model.lock().unwrap().counts.entry(label).or_default() += 1;
    }

    fn count(&self, label: &str) -> u64 {
        self.model.lock().unwrap().counts.get(label).copied().unwrap_or(0)
    }
}

impl ExpectedState {
    fn confirm(&mut self, label: &'static str, request: StaffRequest) {
        self.confirmed.push(request);
        *self.counts.entry(label).or_default() += 1;
    }
}

impl StaffRequest {
    fn new(staff: usize, path: &'static str, body: Value, rng: &mut SeededRng) -> Self {
        Self { staff, path, key: rng.below(u64::MAX).to_string(), body }
    }
}

fn scan(serial: u64) -> String {
    format!("(01){GTIN}(21)B{serial}")
}

pub(crate) fn api_url(cli: &CliFixture) -> String {
    let run: Value = serde_json::from_slice(&fs::read(cli.data().join("run.json")).unwrap()).unwrap();
    run["local"].as_str().unwrap().to_owned()
}

pub(crate) fn read(response: Result<ureq::http::Response<ureq::Body>, ureq::Error>) -> Result<(u16, Value), String> {
    let mut response = response.map_err(|cause| cause.to_string())?;
    let bytes = response.body_mut().read_to_vec().map_err(|cause| cause.to_string())?;
    Ok((response.status().as_u16(), serde_json::from_slice(&bytes).map_err(|cause| cause.to_string())?))
}

fn check_equal<T: PartialEq + std::fmt::Debug>(label: &str, found: T, expected: T) -> Result<(), String> {
    if found == expected { Ok(()) } else { Err(format!("{label}: found {found:?}, expected {expected:?}")) }
}

/// Tries until `attempt` succeeds. Returns its last error after [`TIMEOUT`].
pub(crate) fn eventually<T>(mut attempt: impl FnMut() -> Result<T, String>) -> Result<T, String> {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        match attempt() {
            Err(_) if Instant::now() < deadline => thread::sleep(Duration::from_millis(10)),
            result => return result,
        }
    }
}
