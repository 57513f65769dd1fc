//! Records the fixtures of a new release, as described in `tests/released/README.md`.

use super::{
    answers::without_volatile_fields,
    api::ApiClient,
    commands,
    data::{GTIN, PURPOSES, ReleaseFixture, query, scan, text},
    succession,
};
use crate::testnet::wait_until;
use medproof_basics::clock::format_day;
use medproof_server::http::openapi;
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::{
    env, fs,
    path::{Path, PathBuf},
    process::Command,
};

const SSCC: &str = "095040000000000011";

const WARD: u64 = 10_000_000_000_001;

/// The commands whose output is recorded, and then compared with the output of every later version.
const COMMANDS: [&[&str]; 15] = [
    &["medicine", "list"],
    &["medicine", "show", GTIN],
    &["member", "list"],
    &["keys", "list"],
    &["account", "list"],
    &["parameters", "show"],
    &["order", "list"],
    &["recall", "list"],
    &["recall", "impact", "--product", GTIN, "--lot", "L2"],
    &["patient", "find", "李"],
    &["patient", "find", "hanmei"],
    &["patient", "with-lot", GTIN, "L1"],
    &["patient", "with-lot", "09504000059132", "P1"],
    &["query", "(01)09504000059101(21)A4", "--purpose", "holder"],
    &["query", "(01)09504000059101(21)C1", "--purpose", "holder"],
];

/// The routes whose responses must stay the same in every later version. `PATIENT` is the patient with the
/// prescriptions, and `TODAY` is the day of the recording.
const ROUTES: [&str; 32] = [
    "/v1/medicines",
    "/v1/stock",
    "/v1/stock/levels",
    "/v1/wards",
    "/v1/recalls",
    "/v1/packs/opened",
    "/v1/goods-in",
    "/v1/stock/counted",
    "/v1/stock/journal",
    "/v1/stocktakes",
    "/v1/purchase-orders",
    "/v1/recalls/notices",
    "/v1/catalogues",
    "/v1/contracts",
    "/v1/leaflets?product=09504000059101",
    "/epcis/events",
    "/epcis/queries",
    "/epcis/queries/quiet/subscriptions",
    "/fhir/Patient?identifier=A-7",
    "/fhir/MedicationRequest?patient=PATIENT&status=active",
    "/fhir/MedicationDispense?patient=PATIENT",
    "/v1/prescriptions?patient=PATIENT&all=true",
    "/v1/prescription-codes",
    "/v1/recalls/reports",
    "/v1/settings",
    "/v1/stock/controlled",
    "/v1/stock/lines",
    "/v1/stock/prices",
    "/v1/stock/quarantine",
    "/v1/stock/transfers?from=TODAY&to=TODAY",
    "/v1/stock/value?from=TODAY&to=TODAY",
    "/v1/sales?from=TODAY&to=TODAY",
];

#[test]
#[ignore = "writes the folder that MEDPROOF_RECORD names"]
fn record() {
    let release = PathBuf::from(env::var_os("MEDPROOF_RECORD").expect("the folder in MEDPROOF_RECORD"));
    fs::create_dir_all(release.join("proofs")).expect("made");
    let write = |name: &str, text: String| fs::write(release.join(name), text).expect("written");
    write("cli-help.txt", commands::transcript("medproof"));
    write("openapi.json", serde_json::to_string_pretty(&openapi::document()).expect("JSON"));
    let fixture = ReleaseFixture::begin(release.clone());
    let config = fixture.data().join("config.toml");
    let allowed =
        fs::read_to_string(&config).expect("read").replace("[api]", "[api]\nwebhook_hosts = [\"receiver.example\"]");
    fs::write(config, allowed).expect("written");
    let node = fixture.run();
    fill(&fixture);
    fill_boxes(&fixture);
    fill_settings(&fixture);
    let node = succession::record(&fixture, node, &release.join("succession"));
    fill_pharmacy(&fixture);
    let patient = fill_counter(&fixture);
    succession::record_update(&fixture, &release.join("succession"));
    write("account.json", fixture.json(&["account", "add", "--staff", "nurse", "Example Nurse"]).to_string());
    let mut expected = String::new();
    for serial in ["A1", "A2", "A3", "A4", "A5", "A6", "B1", "C1", "C2", "C3", "C4", "C5", "C6", "ZZ"] {
        let scan = scan(serial);
        for purpose in PURPOSES {
            expected += &format!("{scan}\t{purpose}\t{}\n", query(&fixture, &scan, purpose));
        }
        let proof = release.join("proofs").join(format!("{serial}.mproof")).display().to_string();
        fixture.json(&["prove", &scan, "--out", &proof]);
    }
    write("expected.tsv", expected);
    write("answers.json", answers(&fixture));
    record_routes(&fixture, &patient, &release.join("answers"));
    fixture.json(&["audit", "export", "--out", &release.join("audit.log").display().to_string()]);
    record_continuous_backup(&fixture, &release);
    node.stop();
    fixture.json(&["backup", &fixture.file("backup")]);
    fixture.assert_fsck_clean();
    // Remove the file that ties the signing state to this directory, so that the validator can sign wherever the
    // archive is unpacked.
    fs::remove_file(fixture.data().join("signing/place")).expect("removed");
    archive(&fixture.file(""), &["node", "backup"], &release.join("node.tar.gz"));
}

/// Archives a continuous backup with its kit and code. The node then turns it off, because its path is temporary.
fn record_continuous_backup(fixture: &ReleaseFixture, release: &Path) {
    let folder = fixture.file("continuous");
    fs::create_dir(&folder).expect("made");
    let kit = format!("{folder}/kit/hospital.mpkit");
    let setup = fixture.json(&["backup", "setup", &format!("{folder}/backup"), "--kit", &kit]);
    fs::write(format!("{folder}/recovery-code.txt"), text(&setup["recovery_code"])).expect("written");
    archive(&folder, &["backup", "kit", "recovery-code.txt"], &release.join("backup.tar.gz"));
    fixture.json(&["backup", "off"]);
}

fn archive(folder: &str, names: &[&str], to: &Path) {
    let status =
        Command::new("tar").args(["--numeric-owner", "-czf"]).arg(to).args(["-C", folder]).args(names).status();
    assert!(status.expect("tar runs").success());
}

/// Runs all [`COMMANDS`] and returns their output as JSON.
fn answers(fixture: &ReleaseFixture) -> String {
    let answer = |question| without_volatile_fields(fixture.json(question));
    let answers = COMMANDS.map(|question| json!({ "question": question, "answer": answer(question) }));
    serde_json::to_string_pretty(&answers).expect("JSON")
}

/// Saves the responses of [`ROUTES`] and lists them in `calls.tsv`.
fn record_routes(fixture: &ReleaseFixture, patient: &str, folder: &Path) {
    fs::create_dir_all(folder).expect("made");
    let (api, mut calls) = (ApiClient::new(fixture), String::new());
    for route in ROUTES {
        let file = format!("{}.json", route.split('?').next().unwrap_or(route)[1..].replace('/', "-"));
        let route = route.replace("PATIENT", patient).replace("TODAY", &format_day(calendar::today()));
        let answer = serde_json::to_string_pretty(&without_volatile_fields(api.get(&route))).expect("JSON");
        fs::write(folder.join(&file), answer).expect("written");
        calls += &format!("{file}\t{route}\n");
    }
    fs::write(folder.join("calls.tsv"), calls).expect("written");
}

/// Adds medicines, packs in each state, a case, a recall, an EPCIS event, and patients with records.
fn fill(fixture: &ReleaseFixture) {
    let run = |line: &str| fixture.json(&line.split(' ').collect::<Vec<_>>());
    let medicine = format!("medicine add --product {GTIN} --name-zh 阿莫西林胶囊 --name-en Amoxicillin --holder Maker");
    run(&format!("{medicine} --form capsule --strength 500mg --pack-size 24 --min-celsius 2 --max-celsius 25"));
    for (lot, serials) in [("L1", "A1 A2 A3 A4 A5 A6"), ("L2", "B1")] {
        run(&format!("lot add --product {GTIN} --lot {lot} --expiry {}", calendar::expiry_date()));
        run(&format!("pack register --product {GTIN} --lot {lot} {serials}"));
    }
    run(&format!("unit pack --sscc {SSCC} {} {}", scan("A5"), scan("A6")));
    run(&format!("pack dispense {}", scan("A1")));
    run(&format!("pack quarantine --reason 1 {}", scan("A2")));
    run(&format!("pack destroy --reason 2 {}", scan("A3")));
    let patient = text(&run("patient add --family 李 --given 雷 --identifier A-7 --birth-date 1950-03-01")["id"]);
    run("patient add --family 韩 --given 梅 --identifier A-8");
    run(&format!("patient dispense {patient} {}", scan("A4")));
    run(&format!("recall add --product {GTIN} --lot L2 --severity 1 --cause contaminated"));
    let document = fixture.file("event.json");
    fs::write(&document, event().to_string()).expect("written");
    run(&format!("capture {document}"));
}

/// Adds five packs of ten units each, and imports a sixth pack from a list. Each of the five gets a different history:
/// C1 is partly dispensed, C2 has a partial dispense that is undone, C3 has a full dispense that is undone, C4 is
/// issued to a ward, and C5 has its registration cancelled.
fn fill_boxes(fixture: &ReleaseFixture) {
    let api = ApiClient::new(fixture);
    let boxes = json!({ "product": GTIN, "lot": "L1", "quantity": 10, "serials": ["C1", "C2", "C3", "C4", "C5"] });
    api.post("/v1/packs/register", "boxes", &boxes);
    for (key, serial, amount) in [("first", "C1", 2), ("second", "C1", 5), ("third", "C2", 3)] {
        api.post("/v1/packs/dispense-partly", key, &json!([{ "code": scan(serial), "amount": amount }]));
    }
    fixture.json(&["pack", "undo", "--kind", "1001", &scan("C2")]);
    fixture.json(&["pack", "dispense", &scan("C3")]);
    fixture.json(&["pack", "undo", &scan("C3")]);
    api.post("/v1/wards", "ward", &json!({ "name": "三病区", "site": WARD }));
    fixture.json(&["pack", "ward-issue", "--site", &WARD.to_string(), &scan("C4")]);
    fixture.json(&["pack", "take-back", &scan("C5")]);
    let list = fixture.file("list.csv");
    fs::write(&list, format!("GTIN,Lot,Expiry,Serial\n{GTIN},L3,{},C6\n", calendar::expiry_date())).expect("written");
    fixture.json(&["import", &list, "--yes"]);
}

/// Adds a reorder level, a closed account, and a named query with a subscription.
fn fill_settings(fixture: &ReleaseFixture) {
    let api = ApiClient::new(fixture);
    api.post("/v1/stock/levels", "level", &json!({ "product": GTIN, "level": 10 }));
    fixture.json(&["account", "add", "--staff", "pharmacist", "Former Pharmacist"]);
    fixture.json(&["account", "close", "Former Pharmacist"]);
    // No event matches this query, so a node that runs on the recorded data never calls the subscription's webhook.
    let query = json!({ "name": "quiet", "query": { "EQ_bizLocation": ["urn:epc:id:sgln:9504000.99999.0"] } });
    api.post("/epcis/queries", "query", &query);
    let subscription =
        json!({ "dest": "https://receiver.example/events", "stream": true, "signatureToken": "example" });
    api.post("/epcis/queries/quiet/subscriptions", "subscription", &subscription);
}

/// Adds an order, outside packs, counted stock, a stocktake, a recall notice, a catalogue, contracts and a leaflet.
fn fill_pharmacy(fixture: &ReleaseFixture) {
    let catalogue = fixture.file("catalogue.csv");
    fs::write(&catalogue, "Name,GTIN\nGlucose,09504000059125\n").expect("written");
    let leaflet = fixture.file("leaflet.txt");
    fs::write(&leaflet, "Amoxicillin\n【Dose】One a day").expect("written");
    let batch = format!("--lot B7 --expiry {}", calendar::expiry_date());
    for line in [
        "order create --supplier Example --number PO-1 --currency CNY --line 09504000059118=100@2.50",
        &format!("goods-in receive --order PO-1 --name-zh 氯化钠注射液 --quantity 60 {batch} 09504000059118"),
        &format!("goods-in receive --name-zh 布洛芬缓释胶囊 --pack-size 20 {batch} 81234560000000000017"),
        "stock move --product 09504000059118 --lot B7 --quantity 10 --to 三病区",
        "stock write-off --product 09504000059118 --lot B7 --quantity 1 --reason Broken",
        "stock anchor",
        "stocktake start",
        "recall notice add --product 3:8123456 --lot B7 --class 2 --cause contaminated --issuer Example --reference R-7",
        &format!("catalogue import {catalogue}"),
        "contract enable shelf-life",
        "contract enable three-way-match",
        &format!("leaflet publish {GTIN} {leaflet} --in en --yes"),
    ] {
        fixture.json(&line.split(' ').collect::<Vec<_>>());
    }
}

/// Adds prices, costs, a hold, a controlled medicine, and a filled and a partly filled prescription. Returns their
/// patient.
fn fill_counter(fixture: &ReleaseFixture) -> String {
    let run = |line: &str| fixture.json(&line.split(' ').collect::<Vec<_>>());
    let patient = text(&run("patient add --family 吴 --given 芳 --identifier A-9 --ward 三病区")["id"]);
    let product = "09504000059132";
    let pack = |serial| format!("(01){product}(17){}(10)P1(21){serial}", calendar::expiry_yymmdd());
    let [first, second] = ["S1", "S2"].map(pack);
    let prescribe = format!("prescription add {patient} {product} --valid-until {}", calendar::expiry_date());
    for line in [
        &format!("goods-in receive {first} {second} --name-en Examplol --pack-size 10 --price 4.5"),
        &format!("stock prices --product {product} --price 6"),
        &format!("stock cost --product {GTIN} --lot L1 --price 8.60"),
        &format!("prescription map urn:example:his|X1 {product}=50 --unit mg"),
        "settings --check-prescriptions true --prescription-days 30",
        &format!("{prescribe} --packs 1 --number RX-1"),
        &format!("patient dispense {patient} {first}"),
        &format!("{prescribe} --units 8 --number RX-2 --dosage 每日一次 --prescriber Example"),
        &format!("patient dispense {patient} {second} --units 3"),
        // The tests dispense to other patients, who have no prescription.
        "settings --check-prescriptions false",
        &format!("stock controlled --add {product}"),
        "stock hold --product 09504000059118 --lot B7 --location 三病区 --quantity 2 --reason damaged",
        "stock anchor",
    ] {
        run(line);
    }
    // Rules version 4 puts a hospital's recall notice on the ledger.
    let api = ApiClient::new(fixture);
    wait_until("the notice is published", || {
        api.get("/v1/recalls/notices")["notices"][0]["publication"] == "published"
    });
    patient
}

fn event() -> Value {
    json!({
        "@context": ["https://ref.gs1.org/standards/epcis/2.0.0/epcis-context.jsonld"], "type": "EPCISDocument",
        "schemaVersion": "2.0", "creationDate": "2026-01-05T10:00:00.000Z", "epcisBody": { "eventList": [{
            "type": "ObjectEvent", "eventTime": "2026-01-05T10:00:00.000Z", "eventTimeZoneOffset": "+00:00",
            "action": "OBSERVE", "bizStep": "inspecting", "epcList": [format!("https://id.gs1.org/01/{GTIN}/21/A5")],
        }] },
    })
}
