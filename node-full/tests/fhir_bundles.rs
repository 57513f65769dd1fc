//! Tests transactions in any order of entries, and bundles with resource types that the node does not store.

use crate::{
    cli_fixture::CliFixture,
    fhir::{entry, transaction},
    fhir_conditions::resource,
    patients::{WardFixture, patient},
    rng::SeededRng,
};
use medproof_tests::suites;
use serde_json::{Value, json};
use std::fs;

fn with(mut value: Value, name: &str, member: Value) -> Value {
    value[name] = member;
    value
}

fn unless(mut entry: Value, number: &str) -> Value {
    entry["request"]["ifNoneExist"] = format!("identifier=urn:his|{number}").into();
    entry
}

fn update(id: &str, patient: Value) -> Value {
    let request = json!({ "method": "PUT", "url": format!("Patient/{id}"), "ifMatch": "W/\"1\"" });
    json!({ "resource": with(patient, "id", id.into()), "request": request })
}

#[tokio::test(flavor = "multi_thread")]
async fn the_order_of_entries_does_not_matter() {
    let (ward, mut rng) = (WardFixture::new().await, SeededRng(7));
    for round in 0..12 {
        let number = |name: &str| format!("{name}{round}");
        let new = |kind, name: &str, subject: &str| resource(kind, &number(name), subject);
        let search = |kind: &str, name: &str| format!("{kind}?identifier=urn:his|{}", number(name));
        let link = |kind: &str, other: &str| json!([{ "type": kind, "other": { "reference": other } }]);
        let about = |other: &str| json!([{ "reference": other }]);
        let first = ward.create("Patient", &new("Patient", "a", "")).await;
        let second = ward.create("Patient", &new("Patient", "b", "")).await;
        let entries = [
            // Two patients swap their numbers.
            update(&first, new("Patient", "b", "")),
            update(&second, new("Patient", "a", "")),
            entry("urn:uuid:kept", with(new("Patient", "k", ""), "link", link("replaces", "Patient/old"))),
            entry(
                "http://his/Patient/old",
                with(new("Patient", "d", ""), "link", link("replaced-by", "urn:uuid:kept")),
            ),
            unless(entry("urn:uuid:again", new("Patient", "k", "")), &number("k")),
            entry("", new("Immunization", "v", &search("Patient", "k"))),
            unless(entry("urn:uuid:dose", new("Immunization", "v", "urn:uuid:again")), &number("v")),
            entry("urn:uuid:call", with(new("Communication", "c", "urn:uuid:kept"), "about", about("urn:uuid:reply"))),
            entry(
                "urn:uuid:reply",
                with(new("Communication", "r", "urn:uuid:kept"), "about", about(&search("Communication", "c"))),
            ),
            entry("", with(new("MedicationDispense", "m", &search("Patient", "a")), "partOf", about("urn:uuid:dose"))),
        ];
        let mut order: Vec<usize> = (0..entries.len()).collect();
        order.sort_by_cached_key(|_| rng.below(u64::MAX));
        let shuffled: Vec<Value> = order.iter().map(|at| entries[*at].clone()).collect();
        let done = ward.post("/fhir", &transaction(&shuffled)).await;
        assert_eq!(done.status, 200, "{order:?}: {}", done.text());
        let done = done.json();
        let response = |entry| &done["entry"][order.iter().position(|at| *at == entry).unwrap()]["response"];
        let name = |entry| response(entry)["location"].as_str().unwrap().split("/_history").next().unwrap();
        let created: Vec<_> = (0..entries.len()).filter(|at| response(*at)["status"] == "201 Created").collect();
        assert_eq!((created, name(4), name(6)), (vec![2, 3, 5, 7, 8, 9], name(2), name(5)), "{order:?}");
        for (from, pointer, to) in [
            (2, "/link/0/other/reference", 3),
            (3, "/link/0/other/reference", 2),
            (5, "/patient/reference", 2),
            (7, "/about/0/reference", 8),
            (8, "/about/0/reference", 7),
            (9, "/subject/reference", 1),
            (9, "/partOf/0/reference", 5),
        ] {
            let stored = ward.get(&format!("/fhir/{}", name(from))).await.json();
            assert_eq!(stored.pointer(pointer), Some(&json!(name(to))), "{order:?}: entry {from}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_ambiguous_full_url_is_refused_and_leaves_the_index_unchanged() {
    let ward = WardFixture::new().await;
    let known = ward.create("Patient", &patient("Example", "1")).await;
    let entries = [
        update(&known, patient("Example", "2")),
        entry("urn:uuid:1", patient("Sample", "3")),
        entry("urn:uuid:1", patient("Specimen", "4")),
        entry("", resource("Immunization", "V1", "urn:uuid:1")),
    ];
    assert_eq!(ward.post("/fhir", &transaction(&entries)).await.code(), "record.ambiguous");
    assert_eq!(ward.total("/fhir/Patient?identifier=1&name=example").await, 1);
    assert_eq!(ward.total("/fhir/Patient?identifier=2,3,4").await, 0);
}

/// Returns a transaction with a patient, a vaccination and three entries of other types.
fn export() -> Value {
    let other = |url, kind: &str| entry(url, json!({ "resourceType": kind }));
    let vaccine = resource("Immunization", "V1", "urn:uuid:1");
    transaction(&[
        other("urn:uuid:visit", "Encounter"),
        unless(entry("urn:uuid:1", resource("Patient", "Ab1", "")), "Ab1"),
        other("", "Observation"),
        unless(entry("", with(vaccine, "encounter", json!({ "reference": "urn:uuid:visit" }))), "V1"),
        other("", "Observation"),
    ])
}

#[tokio::test(flavor = "multi_thread")]
async fn unsupported_types_are_named_and_skipped_only_on_request() {
    let ward = WardFixture::new().await;
    for path in ["/fhir", "/fhir?skip-unsupported=false"] {
        let refused = ward.post(path, &export()).await;
        assert_eq!((refused.status.as_u16(), refused.code().as_str()), (400, "record.unsupported"));
        assert!(refused.text().contains("Encounter (1), Observation (2)"), "{}", refused.text());
    }
    let mut mistyped = export();
    mistyped["entry"][3]["request"]["url"] = "Immunisation".into();
    assert_eq!(ward.post(SKIPPING, &mistyped).await.code(), "record.element");
    assert_eq!(ward.total("/fhir/Patient?identifier=Ab1").await, 0);

    for (path, kind, expected) in [
        (SKIPPING, "transaction", ["204", "201", "204", "201", "204"]),
        (SKIPPING, "transaction", ["204", "200", "204", "200", "204"]),
        // The entries of a batch cannot refer to each other.
        (SKIPPING, "batch", ["204", "200", "204", "400", "204"]),
        ("/fhir", "batch", ["400", "200", "400", "400", "400"]),
    ] {
        let done = ward.post(path, &with(export(), "type", kind.into())).await.json();
        let statuses = [0, 1, 2, 3, 4].map(|at| &done["entry"][at]["response"]["status"].as_str().unwrap()[..3]);
        assert_eq!(statuses, expected, "{path} {done}");
        let issue = &done["entry"][0]["response"]["outcome"]["issue"][0];
        assert!(issue["diagnostics"].as_str().unwrap().contains("Encounter"), "{issue}");
        assert_eq!(issue["severity"], if path == SKIPPING { "warning" } else { "error" });
    }
    let found = ward.get("/fhir/Immunization?identifier=V1").await.json();
    assert_eq!(found["entry"][0]["resource"]["encounter"]["reference"], "urn:uuid:visit");
}

#[tokio::test(flavor = "multi_thread")]
async fn skipped_entries_have_their_own_limit() {
    let ward = WardFixture::new().await;
    for (kind, count, status) in [("Observation", 5_000, 200), ("Observation", 5_001, 400), ("Medication", 501, 400)] {
        let entries = vec![entry("", json!({ "resourceType": kind })); count];
        assert_eq!(ward.post(SKIPPING, &transaction(&entries)).await.status, status, "{kind} {count}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_standards_examples_are_imported_as_one_bundle() {
    let Some(folder) = suites::find("fhir/examples") else { return };
    let ward = WardFixture::new().await;
    let mut entries = vec![entry("", with(patient("Example", "1"), "id", "pat1".into()))];
    for name in ["medicationdispense0301", "medicationrequest0301", "immunization-example", "patient-example"] {
        let text = fs::read(folder.join(format!("r4-{name}.json"))).unwrap();
        entries.push(entry("", serde_json::from_slice(&text).unwrap()));
    }
    let done = ward.post("/fhir", &transaction(&entries)).await.text();
    assert_eq!(done.matches("201 Created").count(), 5, "{done}");
}

#[test]
fn the_command_imports_a_bundle_and_finds_its_patient_in_any_case() {
    let cli = CliFixture::new();
    let (_node, file) = (cli.run(), cli.file("bundle.json"));
    for (kind, options, exit, expected) in [
        ("transaction", &[][..], 1, ["Encounter (1), Observation (2)", "--skip-unsupported"]),
        ("transaction", &["--skip-unsupported"], 0, ["Observation (2)", "present: 2. Skipped: 3. Refused: 0."]),
        ("batch", &[], 1, ["entry[4]: ", "present: 1. Skipped: 0. Refused: 4."]),
    ] {
        fs::write(&file, with(export(), "type", kind.into()).to_string()).unwrap();
        let output = cli.call(&[&["patient", "record", &file], options].concat());
        let screen = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(output.status.code() == Some(exit) && expected.iter().all(|text| screen.contains(text)), "{screen}");
    }
    assert_eq!(cli.json(&["patient", "find", "--identifier", "aB1"])["total"], 1);
}

const SKIPPING: &str = "/fhir?skip-unsupported=true";
