//! Two counters fill the same prescriptions at once, while the node process is killed at random.
//! `MEDPROOF_NODE_KILLS` sets the number of kills (default 5).

use crate::{
    cli_fixture::{CliFixture, GTIN},
    dispensing_kills::{api_url, eventually, read},
    rng::{SeededRng, env_or, report_count},
};
use serde_json::{Value, json};
use std::{
    sync::atomic::{AtomicU64, Ordering},
    thread,
    time::Duration,
};

const PRESCRIBED: u64 = 9;

#[derive(Clone)]
struct Counter {
    agent: ureq::Agent,
    api: String,
    token: String,
}

impl Counter {
    fn post(&self, path: &str, body: &Value) -> Result<(u16, Value), String> {
        let request = self.agent.post(format!("{}{path}", self.api)).content_type("application/json");
        read(request.header("authorization", &self.token).send(body.to_string()))
    }

    fn get(&self, path: &str) -> Result<Value, String> {
        Ok(read(self.agent.get(format!("{}{path}", self.api)).header("authorization", &self.token).call())?.1)
    }

    /// Dispenses one unit after another until the line is full. Fails if the node does not give a final response.
    fn fill(&self, source: &Value, responses: &AtomicU64) -> Result<(), String> {
        loop {
            match self.post("/v1/dispensings", source)? {
                (200 | 201, _) => responses.fetch_add(1, Ordering::SeqCst),
                (409, body) if body["type"] == "prescription.too-much" => return Ok(()),
                (status, body) => return Err(format!("{status} {body}")),
            };
        }
    }

    fn units_on_hand(&self) -> Result<u64, String> {
        let stock = self.get(&format!("/v1/stock/lines?product={GTIN}"))?;
        Ok(stock["lines"]
            .as_array()
            .ok_or("no lines")?
            .iter()
            .filter_map(|line| line["on_hand"]["value"].as_u64())
            .sum())
    }
}

#[test]
fn two_counters_fill_exactly_the_prescribed_quantity() {
    let (kills, mut rng) = (env_or("MEDPROOF_NODE_KILLS", 5), SeededRng::new("prescriptions"));
    let cli = CliFixture::new();
    let mut running = cli.run();
    cli.add_medicine();
    cli.json(&["settings", "--check-prescriptions", "true"]);
    cli.json(&["stock", "receive", "--product", GTIN, "--lot", "L1", "--quantity", &kills.to_string()]);
    let token = cli.json(&["token", "--subject", "anna", "--staff", "pharmacist", "--purpose", "TREAT"]);
    let config =
        ureq::Agent::config_builder().http_status_as_error(false).timeout_global(Some(Duration::from_secs(180)));
    let agent = config.proxy(None).max_idle_connections(0).build().into();
    let mut counter =
        Counter { agent, api: api_url(&cli), token: format!("Bearer {}", token["token"].as_str().unwrap()) };
    for round in 0..kills {
        let serial = format!("B{round}");
        cli.json(&["pack", "register", "--product", GTIN, "--lot", "L1", "--quantity", "24", &serial]);
        let patient = cli.json(&["patient", "add", "--family", &serial])["id"].as_str().unwrap().to_owned();
        cli.json(&["prescription", "add", &patient, GTIN, "--units", &PRESCRIBED.to_string()]);
        // One counter has a pack on the ledger, and the other counted stock.
        let one = json!({ "value": 1, "unit": "unit" });
        let sources = [
            json!({ "patient": patient, "code": format!("(01){GTIN}(21){serial}"), "quantity": one }),
            json!({ "patient": patient, "product": GTIN, "lot": "L1", "quantity": one }),
        ];
        let (before, responses) = (counter.units_on_hand().unwrap(), AtomicU64::new(0));
        thread::scope(|scope| {
            for source in &sources {
                scope.spawn(|| counter.fill(source, &responses));
            }
            let enough = 1 + rng.below(PRESCRIBED - 2);
            eventually(|| (responses.load(Ordering::SeqCst) >= enough).then_some(()).ok_or_else(String::new)).unwrap();
            thread::sleep(Duration::from_micros(rng.below(10_000)));
            drop(running);
        });
        running = cli.run();
        counter.api = api_url(&cli);
        // A request that the kill lost must neither exceed the line nor keep a part of it reserved.
        eventually(|| {
            thread::scope(|scope| {
                sources
                    .each_ref()
                    .map(|source| scope.spawn(|| counter.fill(source, &responses)))
                    .map(|fill| fill.join().unwrap())
            })
            .into_iter()
            .collect::<Result<(), _>>()?;
            let given = before - counter.units_on_hand()?;
            assert!(given <= PRESCRIBED, "{given} units left the stock");
            let records = counter.get(&format!("/fhir/MedicationDispense?patient={patient}"))?["total"].clone();
            (given == PRESCRIBED && records == PRESCRIBED)
                .then_some(())
                .ok_or(format!("{given} units, {records} records"))
        })
        .unwrap();
    }
    report_count("prescriptions", "kill -9 under load", kills);
}
