//! Patient records over FHIR: records are searchable, access is audited, no patient data reaches the ledger, and erased
//! data is gone from every file.

#![allow(clippy::expect_used, clippy::indexing_slicing, clippy::panic, reason = "tests")]

use crate::test_node::{TestNode, TestResponse};
use axum::http::StatusCode;
use medproof_basics::{code::Code, error::NodeError, keyring::to_hex, rows::RowChange};
use medproof_core::{anchor::Anchor, disclosure::Disclosure, encoding::Message, header::UnixMillis, plain::Client};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    http::limits::RateLimits,
};
use serde_json::{Value, json};
use std::{
    fs,
    path::Path,
    sync::Arc,
    time::{Duration, Instant},
};

/// A marker string that occurs only in patient data, so finding it anywhere else reveals a leak.
const CANARY: &str = "Canarysson";

pub(crate) struct WardFixture {
    pub(crate) server: TestNode,
    pub(crate) nurse: String,
    records: String,
}

impl WardFixture {
    pub(crate) async fn new() -> Self {
        Self::from_node(TestNode::new(&RateLimits::default()).await)
    }

    fn from_node(server: TestNode) -> Self {
        let nurse = server.token(&[StaffRole::Nurse], PurposeOfUse::Treat);
        let records = server.token(&[StaffRole::Records], PurposeOfUse::Hoperat);
        Self { server, nurse, records }
    }

    pub(crate) async fn restarted(self) -> Self {
        Self::from_node(self.server.restarted().await)
    }

    pub(crate) async fn get(&self, path: &str) -> TestResponse {
        self.server.call("GET", path, Some(&self.nurse), "").await
    }

    pub(crate) async fn post(&self, path: &str, body: &Value) -> TestResponse {
        self.server.call("POST", path, Some(&self.nurse), &body.to_string()).await
    }

    pub(crate) async fn put(&self, path: &str, version: &str, body: &Value) -> TestResponse {
        let mut body = body.clone();
        body["id"] = path.rsplit('/').next().into();
        let headers = [("authorization", self.nurse.as_str()), ("if-match", version)];
        self.server.call_with("PUT", path, &headers, &body.to_string()).await
    }

    /// Creates a resource and returns its ID.
    pub(crate) async fn create(&self, kind: &str, resource: &Value) -> String {
        let response = self.post(&format!("/fhir/{kind}"), resource).await;
        assert_eq!((response.status, response.text().as_str()), (StatusCode::CREATED, ""));
        let location = response.headers["location"].to_str().expect("a place").to_owned();
        location.split('/').nth(3).expect("a name").to_owned()
    }

    pub(crate) async fn search(&self, form: &str) -> TestResponse {
        let headers = [("authorization", self.nurse.as_str()), ("content-type", "application/x-www-form-urlencoded")];
        self.server.call_bytes("POST", "/fhir/Patient/_search", &headers, form.into()).await
    }

    async fn erase(&self, patient: &str) -> TestResponse {
        self.server.call("POST", &format!("/fhir/Patient/{patient}/$erase"), Some(&self.records), "").await
    }

    pub(crate) async fn total(&self, path: &str) -> u64 {
        let response = self.get(path).await;
        assert_eq!(response.status, StatusCode::OK, "{}", response.text());
        response.json()["total"].as_u64().expect("a number")
    }
}

pub(crate) fn patient(family: &str, number: &str) -> Value {
    json!({
        "resourceType": "Patient", "birthDate": "1950-03-01", "gender": "female",
        "identifier": [{ "system": "urn:ward", "value": number }],
        "name": [{ "family": family, "given": ["Ada"] }],
    })
}

pub(crate) fn dispense(patient: &str) -> Value {
    json!({
        "resourceType": "MedicationDispense", "status": "completed",
        "medicationCodeableConcept": { "text": "Amoxicillin", "coding": [{ "code": "J01CA04" }] },
        "subject": { "reference": format!("Patient/{patient}") },
        "note": [{ "text": format!("for {CANARY}") }],
    })
}

/// Returns the URL of the bundle's paging link with the given relation.
pub(crate) fn link(bundle: &Value, relation: &str) -> Option<String> {
    let links = bundle["link"].as_array()?;
    links.iter().find(|link| link["relation"] == relation)?["url"].as_str().map(str::to_owned)
}

/// Returns true if any file under `folder` contains `bytes`.
fn any_file_contains(folder: &Path, bytes: &[u8]) -> bool {
    let entries = fs::read_dir(folder).expect("read").map(|entry| entry.expect("an entry").path());
    let mut paths: Vec<_> = entries.collect();
    paths.retain(|path| path.is_dir() || path.is_file());
    paths.iter().any(|path| {
        if path.is_dir() {
            return any_file_contains(path, bytes);
        }
        fs::read(path).expect("read").windows(bytes.len()).any(|window| window == bytes)
    })
}

#[tokio::test(flavor = "multi_thread")]
async fn patient_is_created_searched_and_updated_with_history() {
    let ward = WardFixture::new().await;
    let ada = ward.create("Patient", &patient("Lovelace", "7")).await;
    let zhang = r#"{"name":[{"family":"张","given":["伟"]}],"resourceType":"Patient",
        "extension":[{"url":"urn:weight","valueDecimal":1.10}]}"#;
    let entered = ward.server.call("POST", "/fhir/Patient", Some(&ward.nurse), zhang).await;
    let zhang = entered.headers["location"].to_str().expect("a place").split('/').nth(3).expect("a name").to_owned();
    for (query, expected) in [
        ("name=love", &ada),
        ("name=ada%20love", &ada),
        ("family=LOVELACE&birthdate=1950-03", &ada),
        ("identifier=urn:ward%7C7", &ada),
        ("identifier=7&gender=female", &ada),
        ("name=zw", &zhang),
        ("name=%E5%BC%A0%E4%BC%9F", &zhang),
    ] {
        let found = ward.get(&format!("/fhir/Patient?{query}")).await.json();
        assert_eq!((&found["total"], &found["entry"][0]["resource"]["id"]), (&1.into(), &json!(expected)), "{query}");
    }
    assert_eq!(ward.total("/fhir/Patient?name=love&gender=male").await, 0);
    assert_eq!(ward.total("/fhir/Patient?identifier=urn:ward%7C7,urn:ward%7C8&_format=json").await, 1);
    assert_eq!(ward.total("/fhir/Patient?given=ada&given=eve").await, 0, "both");
    assert_eq!(ward.total(&format!("/fhir/Patient?_id={ada}&_count=0")).await, 1);
    // Listing all patients is not allowed, and a malformed query is rejected rather than matching everyone.
    for query in ["", "?_count=5", "?nmae=x", "?name=", "?birthdate=01.03.1950", "?family:soundex=love"] {
        let refused = ward.get(&format!("/fhir/Patient{query}")).await;
        assert_eq!((refused.status.as_u16(), refused.code().as_str()), (400, "request.parameter"), "{query}");
    }
    let found = ward.search("name=ada+lovelace").await;
    assert_eq!(found.json()["total"], 1, "{}", found.text());

    // If two updates are based on the same version, the second gets a version conflict.
    let married = patient("King", "7");
    let path = format!("/fhir/Patient/{ada}");
    assert_eq!(ward.put(&path, "W/\"1\"", &married).await.status, StatusCode::OK);
    let late = ward.put(&path, "W/\"1\"", &patient("Byron", "7")).await;
    assert_eq!((late.status.as_u16(), late.code().as_str()), (412, "record.version"));
    assert_eq!((ward.total("/fhir/Patient?name=love").await, ward.total("/fhir/Patient?name=king").await), (0, 1));
    let others = ward.put(&format!("/fhir/Patient/{zhang}"), "W/\"1\"", &married).await;
    assert_eq!(others.code(), "record.identifier");
    let headers = [("authorization", ward.nurse.as_str()), ("if-match", "W/\"2\"")];
    let without_id = ward.server.call_with("PUT", &path, &headers, &married.to_string()).await;
    assert_eq!(without_id.code(), "record.element", "a document without its name may be another's");
    let newest = ward.get(&path).await;
    assert_eq!(newest.json()["name"][0]["family"], "King");
    assert_eq!(newest.headers["etag"], "W/\"2\"");
    let first = ward.get(&format!("{path}/_history/1")).await.json();
    assert_eq!((&first["name"][0]["family"], &first["meta"]["versionId"]), (&"Lovelace".into(), &"1".into()));
    assert_eq!(ward.get(&format!("{path}/_history/3")).await.status, StatusCode::NOT_FOUND);
    // Decimals keep their original precision.
    assert!(ward.get(&format!("/fhir/Patient/{zhang}")).await.text().contains("\"valueDecimal\":1.10}"));

    // A second patient with the same identifier is rejected, because it is either the same person or a mistake.
    let twice = ward.post("/fhir/Patient", &patient("Someone", "7")).await;
    assert_eq!((twice.status.as_u16(), twice.code().as_str()), (409, "record.identifier"));

    // All patients survive a restart.
    let ward = WardFixture::from_node(ward.server.restarted().await);
    assert_eq!((ward.total("/fhir/Patient?name=king").await, ward.total("/fhir/Patient?name=zw").await), (1, 1));
}

#[tokio::test(flavor = "multi_thread")]
async fn access_to_patient_data_is_audited() {
    let ward = WardFixture::new().await;
    let ada = ward.create("Patient", &patient("Lovelace", "7")).await;
    let record = ward.create("MedicationDispense", &dispense(&ada)).await;
    ward.get(&format!("/fhir/MedicationDispense/{record}")).await;
    assert_eq!(ward.total(&format!("/fhir/MedicationDispense?patient={ada}")).await, 1);
    ward.total("/fhir/Patient?name=love").await;
    let path = format!("/fhir/AuditEvent?patient={ada}");
    assert_eq!(ward.get(&path).await.status, StatusCode::FORBIDDEN, "a nurse treats, and audits nobody");
    let events = ward.server.call("GET", &path, Some(&ward.records), "").await.json();
    let accesses: Vec<(&str, &str)> = events["entry"]
        .as_array()
        .expect("entries")
        .iter()
        .map(|entry| {
            let event = &entry["resource"];
            assert_eq!(
                (&event["agent"][0]["who"]["identifier"]["value"], &event["purposeOfEvent"][0]["coding"][0]["code"]),
                (&"tester".into(), &"TREAT".into())
            );
            let subject = event["entity"][0]["what"]["reference"].as_str().expect("a reference");
            (event["action"].as_str().expect("a word"), subject.split('/').next().expect("a kind"))
        })
        .collect();
    let expected = [
        ("R", "Patient"),
        ("R", "MedicationDispense"),
        ("R", "MedicationDispense"),
        ("C", "MedicationDispense"),
        ("C", "Patient"),
    ];
    let mut sorted = (accesses.clone(), expected.to_vec());
    sorted.0.sort_unstable();
    sorted.1.sort_unstable();
    assert_eq!(sorted.0, sorted.1);

    // Emergency access is granted and raises an alert for later review.
    let emergency = ward.server.token(&[StaffRole::Nurse], PurposeOfUse::Etreat);
    for _ in 0..2 {
        let found = ward.server.call("GET", "/fhir/Patient?name=love", Some(&emergency), "").await;
        assert_eq!(found.json()["total"], 1);
    }
    let alerts = ward.server.call("GET", "/v1/alerts?cause=emergency", Some(&ward.records), "").await.json();
    let alerts = alerts["alerts"].as_array().expect("alerts");
    assert_eq!((alerts.len(), &alerts[0]["details"]["patient"]), (1, &json!(ada)));
    // The person who used emergency access cannot resolve the alert about it.
    let settle = format!("/v1/alerts/{}", alerts[0]["id"].as_str().expect("a name"));
    let same = ward.server.token(&[StaffRole::Pharmacist], PurposeOfUse::Treat);
    let settled = ward.server.call("POST", &settle, Some(&same), r#"{ "outcome": "procedural" }"#).await;
    assert_eq!(settled.code(), "access.own-emergency");

    // Access is denied to other members, to requests without a token, and to staff without a suitable role.
    let machine =
        ward.server.token_of(medproof_core::identity::MemberId(9), &[StaffRole::Machine], PurposeOfUse::Treat);
    assert!(
        ward.server.call("GET", &format!("/fhir/Patient/{ada}"), Some(&machine), "").await.status.is_client_error()
    );
    assert_eq!(
        ward.server.call("GET", &format!("/fhir/Patient/{ada}"), None, "").await.status,
        StatusCode::UNAUTHORIZED
    );
    let goods_in = ward.server.token(&[StaffRole::GoodsIn], PurposeOfUse::Hoperat);
    assert_eq!(
        ward.server.call("GET", &format!("/fhir/Patient/{ada}"), Some(&goods_in), "").await.status,
        StatusCode::FORBIDDEN
    );
}

/// The node commits a record to the ledger within 15 minutes. Instead of waiting for the background task, the test
/// calls `commit_records` with a time 15 minutes ahead.
#[tokio::test(flavor = "multi_thread")]
async fn disclosed_fields_verify_against_the_ledger_and_nothing_else_leaks() {
    let ward = WardFixture::new().await;
    let ada = ward.create("Patient", &patient(CANARY, "7")).await;
    let record = ward.create("MedicationDispense", &dispense(&ada)).await;
    let shown = ward
        .get(&format!("/fhir/MedicationDispense/{record}/$disclose?fields=status,medicationCodeableConcept.text"))
        .await;
    let disclosure = Disclosure::from_bytes(&shown.body).expect("a disclosure");
    assert_eq!(disclosure.fields().len(), 2);
    assert!(!shown.text().contains(CANARY) && !shown.text().contains(&ada));
    let nothing = ward.get(&format!("/fhir/Patient/{ada}/$disclose?fields=name")).await;
    assert_eq!((nothing.status.as_u16(), nothing.code().as_str()), (404, "record.not-committed"));

    let anchor: Anchor = ward.server.node.anchor().clone();
    let verify = async || {
        let path = format!("/v1/proofs?have=0&record={}", to_hex(disclosure.record_id()));
        let proof = ward.server.call("GET", &path, None, "").await;
        assert_eq!(proof.status, StatusCode::OK, "{}", proof.text());
        let mut client = Client::new(&anchor.to_bytes()).expect("a client");
        client.verify_record(&shown.body, &proof.body, ward.server.now_ms()).expect("a proof")
    };
    assert_eq!(verify().await, None, "it waits for its moment");
    let later = UnixMillis(ward.server.now_ms() + 15 * 60_000);
    assert!(ward.server.app.commit_records(later).await.is_ok());
    assert_eq!(verify().await, Some(true));
    assert_eq!(ward.server.app.records.due(later, None).expect("read"), []);

    // Neither the public ledger nor any file on disk identifies the patient.
    let events: Vec<u8> = (0..ward.server.node.view().log_size().0)
        .filter_map(|index| ward.server.node.view().event(medproof_core::log::LeafIndex(index)).expect("read"))
        .flat_map(|placed| placed.event)
        .collect();
    for word in [CANARY.as_bytes(), ada.as_bytes(), record.as_bytes(), b"urn:ward"] {
        assert!(!events.windows(word.len()).any(|window| window == word));
        assert!(!any_file_contains(ward.server.node.folder().path(), word));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn erasure_removes_the_patient_and_the_old_key() {
    let ward = WardFixture::new().await;
    let (ada, eve) = (
        ward.create("Patient", &patient("Lovelace", "7")).await,
        ward.create("Patient", &patient("Moneypenny", "8")).await,
    );
    let record = ward
        .create(
            "Immunization",
            &json!({
                "resourceType": "Immunization", "status": "completed", "vaccineCode": { "text": "MMR" },
                "occurrenceDateTime": "2026-12-18", "patient": { "reference": format!("Patient/{ada}") },
            }),
        )
        .await;
    let refused = ward.erase(&ada).await;
    assert_eq!((refused.status.as_u16(), refused.code().as_str()), (409, "record.retention"));
    let keys = ward.server.node.folder().keys();
    let old = fs::read(keys.join("records-1.key")).expect("the first epoch's");

    // Eve was registered by mistake and has no records that must be retained, so she can be erased.
    assert_eq!(ward.erase(&eve).await.status, StatusCode::NO_CONTENT);
    assert_eq!(ward.get(&format!("/fhir/Patient/{eve}")).await.status, StatusCode::NOT_FOUND);
    assert_eq!(ward.total("/fhir/Patient?name=money").await, 0);
    assert!(!keys.join("records-1.key").exists() && keys.join("records-2.key").exists());
    assert!(!any_file_contains(ward.server.node.folder().path(), old.trim_ascii()));
    // Other patients are unaffected, also after a restart.
    let ward = WardFixture::from_node(ward.server.restarted().await);
    assert_eq!(ward.total("/fhir/Patient?identifier=urn:ward%7C7").await, 1);
    assert_eq!(ward.get(&format!("/fhir/Immunization/{record}")).await.json()["vaccineCode"]["text"], "MMR");
    assert_eq!(ward.create("Patient", &patient("Moneypenny", "8")).await.len(), 32);

    // If the key file is missing, the node must not report "no such patient" and must not generate a new key.
    fs::rename(keys.join("records-2.key"), keys.join("away")).expect("moved");
    let ward = WardFixture::from_node(ward.server.restarted().await);
    let sealed = ward.get("/fhir/Patient?name=love").await;
    assert_eq!((sealed.status.as_u16(), sealed.code().as_str()), (503, "record.sealed"));
    assert_eq!(ward.post("/fhir/Patient", &patient("New", "9")).await.code(), "record.sealed");
    assert_eq!(ward.server.call("GET", "/health/ready", None, "").await.status, StatusCode::OK, "packs go on");
    let admin = ward.server.token(&[StaffRole::Admin], PurposeOfUse::Hoperat);
    assert!(ward.server.call("GET", "/v1/node", Some(&admin), "").await.text().contains("record.sealed"));
    fs::rename(keys.join("away"), keys.join("records-2.key")).expect("moved");
    let ward = WardFixture::from_node(ward.server.restarted().await);
    assert_eq!(ward.total("/fhir/Patient?name=love").await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erasure_that_does_not_wait_is_a_warning_until_the_old_key_is_gone() {
    let ward = WardFixture::new().await;
    let mut patients = Vec::new();
    for number in ["7", "8", "9"] {
        patients.push(ward.create("Patient", &patient("Lovelace", number)).await);
    }
    let records = &ward.server.app.records;
    let admin = ward.server.token(&[StaffRole::Admin], PurposeOfUse::Hoperat);
    let warns =
        async || ward.server.call("GET", "/v1/node", Some(&admin), "").await.text().contains("node.erasure-running");
    assert!(!warns().await);
    // The second erasure begins while the first one's pass is running.
    for id in &patients[..2] {
        let headers = [("authorization", ward.records.as_str()), ("prefer", "respond-async")];
        let erased = ward.server.call_with("POST", &format!("/fhir/Patient/{id}/$erase"), &headers, "").await;
        assert_eq!(erased.status, StatusCode::ACCEPTED);
        assert_eq!(ward.get(&format!("/fhir/Patient/{id}")).await.status, StatusCode::NOT_FOUND);
        assert_eq!(records.continue_erasure(), Ok(true));
        assert!(warns().await);
    }
    let maintenance = tokio::spawn(Arc::clone(&ward.server.app.services).run_maintenance());
    let started = Instant::now();
    while warns().await {
        assert!(started.elapsed() < Duration::from_secs(60));
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    maintenance.abort();
    assert!(maintenance.await.is_err());
    let keys = ward.server.node.folder().keys();
    assert_eq!([1, 2, 3].map(|epoch| keys.join(format!("records-{epoch}.key")).exists()), [false, false, true]);
    assert_eq!(ward.restarted().await.total("/fhir/Patient?name=love").await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn rows_are_compact_and_commitments_share_events_only_from_rules_version_5_on() {
    for (version, is_compact, events) in [(4, false, 3), (5, true, 1)] {
        let ward = WardFixture::from_node(TestNode::with_rules_version(version).await);
        let ada = ward.create("Patient", &patient("Lovelace", "7")).await;
        for _ in 0..3 {
            let record = ward.create("MedicationDispense", &dispense(&ada)).await;
            assert_eq!(ward.get(&format!("/fhir/MedicationDispense/{record}")).await.json()["status"], "completed");
        }
        let app = &ward.server.app;
        let newest = |table| app.rows.last(table, None, 1).expect("read").remove(0).1;
        assert_eq!(serde_json::from_slice::<Value>(&newest("audit")[32..]).is_err(), is_compact);
        assert_eq!(newest("record-access").len() < 160, is_compact);
        let (later, log_size) = (UnixMillis(u64::MAX), || ward.server.node.view().log_size().0);
        let (before, due) = (log_size(), app.rows.from("record-due", &[], 9).expect("read"));
        app.commit_records(later).await.expect("committed");
        assert_eq!(log_size() - before, events);

        // A crash has left two of them in the queue. They must not hold up a new one.
        let again =
            due.into_iter().take(2).map(|(key, value)| RowChange { table: "record-due", key, value: Some(value) });
        app.rows.put(again.collect()).expect("written");
        ward.create("MedicationDispense", &dispense(&ada)).await;
        app.commit_records(later).await.expect("committed");
        assert_eq!((log_size() - before, app.records.due(later, None)), (events + 1, Ok(Vec::new())));
    }
}

/// A patient logs in with an invitation code issued by staff, and cannot see the data of other patients.
#[tokio::test(flavor = "multi_thread")]
async fn patient_sees_only_own_records() {
    let ward = WardFixture::new().await;
    let ada = ward.create("Patient", &patient("Lovelace", "7")).await;
    let eve = ward.create("Patient", &patient("Lovelock", "8")).await;
    let record = ward.create("MedicationDispense", &dispense(&ada)).await;
    let others = ward.create("MedicationDispense", &dispense(&eve)).await;
    let invitation = ward.post(&format!("/fhir/Patient/{ada}/$invite"), &json!({})).await.json();
    let code = invitation["code"].as_str().expect("a code");
    let json = [("content-type", "application/json")];
    let redeem = async |code: &str| {
        ward.server.call_with("POST", "/v1/my/token", &json, &json!({ "code": code }).to_string()).await
    };
    assert_eq!(redeem("000000000000").await.code(), "record.invitation");
    // The code may be typed with spaces and in upper case.
    let session = redeem(&format!("{} {}", &code[..4], code[4..].to_uppercase())).await.json();
    assert_eq!(session["patient"], json!(ada));
    let again = redeem(code).await;
    assert_eq!((again.status.as_u16(), again.code().as_str()), (403, "record.invitation"), "once");

    let token = format!("Bearer {}", session["token"].as_str().expect("a token"));
    let get = async |path: &str| ward.server.call("GET", path, Some(&token), "").await;
    assert_eq!(get(&format!("/fhir/Patient/{ada}")).await.json()["name"][0]["family"], "Lovelace");
    assert_eq!(get(&format!("/fhir/MedicationDispense?patient={ada}")).await.json()["total"], 1);
    assert_eq!(get(&format!("/fhir/MedicationDispense/{record}/$disclose?fields=status")).await.status, StatusCode::OK);
    assert!(get(&format!("/fhir/AuditEvent?patient={ada}")).await.text().contains("PATRQT"));
    assert_eq!(get("/fhir/Patient?name=love").await.json()["total"], 1, "the other one is not counted");
    for path in [
        format!("/fhir/Patient/{eve}"),
        format!("/fhir/MedicationDispense/{others}"),
        format!("/fhir/MedicationDispense/{others}/_history/1"),
        format!("/fhir/MedicationDispense/{others}/$disclose?fields=status"),
        format!("/fhir/MedicationDispense?patient={eve}"),
        format!("/fhir/AuditEvent?patient={eve}"),
    ] {
        assert_eq!(get(&path).await.status, StatusCode::NOT_FOUND, "{path}");
    }
    let written = ward.server.call("POST", "/fhir/Patient", Some(&token), &patient("Mine", "9").to_string()).await;
    assert_eq!(written.status, StatusCode::FORBIDDEN);
    for path in ["/v1/stock", "/fhir/MedicationDispense?medication.lot-number=L1"] {
        assert_eq!(get(path).await.status, StatusCode::FORBIDDEN, "{path}");
    }
}

/// After a recall, staff can find the patients who received packs of the lot.
#[tokio::test(flavor = "multi_thread")]
async fn finds_dispensings_by_lot() {
    let ward = WardFixture::new().await;
    let ada = ward.create("Patient", &patient("Lovelace", "7")).await;
    let given = |lot: &str, code: &str| {
        let mut record = dispense(&ada);
        record["contained"] = json!([{ "resourceType": "Medication", "id": "pack", "batch": { "lotNumber": lot },
            "code": { "coding": [{ "system": "https://id.gs1.org/01", "code": code }] } }]);
        record
    };
    let mut expected = Vec::new();
    for _ in 0..3 {
        expected.push(ward.create("MedicationDispense", &given("L1", "09504000059101")).await);
    }
    ward.create("MedicationDispense", &given("L2", "09504000059101")).await;
    ward.create("MedicationDispense", &given("L1", "09504000059118")).await;
    let mut found = Vec::new();
    let mut path =
        "/fhir/MedicationDispense?medication.lot-number=L1&medication.code=09504000059101&_count=2".to_owned();
    loop {
        let bundle = ward.get(&path).await.json();
        let entries = bundle["entry"].as_array().cloned().unwrap_or_default();
        found.extend(entries.iter().map(|entry| entry["resource"]["id"].as_str().expect("a name").to_owned()));
        let Some(next) = link(&bundle, "next") else { break };
        path = next;
    }
    found.sort_unstable();
    expected.sort_unstable();
    assert_eq!(found, expected);
    // After a correction, the record is no longer found under the wrong lot.
    let path = format!("/fhir/MedicationDispense/{}", expected[0]);
    assert_eq!(ward.put(&path, "W/\"1\"", &given("L3", "09504000059101")).await.status, StatusCode::OK);
    let left = ward.get("/fhir/MedicationDispense?medication.lot-number=L1&medication.code=09504000059101").await;
    assert_eq!(left.json()["entry"].as_array().map(Vec::len), Some(2));
    // Both the FHIR token syntax and the API's product code syntax are accepted.
    for code in ["https://id.gs1.org/01%7C09504000059101", "1:09504000059101"] {
        let found =
            ward.get(&format!("/fhir/MedicationDispense?medication.lot-number=L1&medication.code={code}")).await;
        assert_eq!(found.json()["entry"].as_array().map(Vec::len), Some(2), "{code}");
    }
    for query in ["medication.code=1", "medication.lot-number=", "medication.lot-number=L1&patient=x"] {
        assert_eq!(ward.get(&format!("/fhir/MedicationDispense?{query}")).await.code(), "request.parameter", "{query}");
    }
    assert_eq!(ward.get("/fhir/Patient?lot-number=L1").await.code(), "request.parameter");
}

/// Some client systems create a separate `Medication` resource and reference it from the `MedicationDispense`.
#[tokio::test(flavor = "multi_thread")]
async fn finds_dispensings_by_lot_of_referenced_medication() {
    let ward = WardFixture::new().await;
    let ada = ward.create("Patient", &patient("Lovelace", "7")).await;
    let medicine = |lot: &str| json!({ "resourceType": "Medication", "code": { "text": "Amoxicillin" }, "batch": { "lotNumber": lot } });
    let entered = ward.create("Medication", &medicine("L1")).await;
    let mut record = dispense(&ada);
    record.as_object_mut().expect("an object").remove("medicationCodeableConcept");
    record["medicationReference"] = json!({ "reference": "Medication/med-1" });
    let refused = ward.post("/fhir/MedicationDispense", &record).await;
    assert_eq!((refused.status.as_u16(), refused.code().as_str()), (400, "record.element"));
    assert!(refused.text().contains("medicationReference.reference (Medication/ID)"), "{}", refused.text());
    record["medicationReference"] = json!({ "reference": format!("Medication/{entered}") });
    let given = ward.create("MedicationDispense", &record).await;
    let found = async |lot: &str| {
        let bundle = ward.get(&format!("/fhir/MedicationDispense?medication.lot-number={lot}")).await.json();
        bundle["entry"][0]["resource"]["id"].clone()
    };
    assert_eq!((found("L1").await, found("L2").await), (json!(given), Value::Null));
    // Correct a mistyped lot number in the `Medication`. Searches must then use the new lot number.
    assert_eq!(
        ward.put(&format!("/fhir/Medication/{entered}"), "W/\"1\"", &medicine("L2")).await.status,
        StatusCode::OK
    );
    let ward = WardFixture::from_node(ward.server.restarted().await);
    let bundle = ward.get("/fhir/MedicationDispense?medication.lot-number=l2").await.json();
    assert_eq!(bundle["entry"][0]["resource"]["id"], json!(given));
    assert_eq!(ward.get("/fhir/MedicationDispense?medication.lot-number=L1").await.json()["entry"], Value::Null);
}

#[tokio::test(flavor = "multi_thread")]
async fn creating_a_patient_is_idempotent() {
    let ward = WardFixture::new().await;
    let headers = [("authorization", ward.nurse.as_str()), ("idempotency-key", "k-1")];
    let nameless = json!({ "resourceType": "Patient", "name": [{ "text": "Unknown, from the accident" }] }).to_string();
    let first = ward.server.call_with("POST", "/fhir/Patient", &headers, &nameless).await;
    let again = ward.server.call_with("POST", "/fhir/Patient", &headers, &nameless).await;
    assert_eq!((first.status, &first.headers["location"]), (again.status, &again.headers["location"]));
    assert_eq!(ward.total("/fhir/Patient?name=unknown").await, 1);
    let metadata = ward.server.call("GET", "/fhir/metadata", None, "").await.json();
    assert_eq!((&metadata["resourceType"], &metadata["fhirVersion"]), (&"CapabilityStatement".into(), &"4.0.1".into()));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erasure_that_the_backup_lacks_is_not_reported_as_complete() {
    let ward = WardFixture::new().await;
    let patient = ward.create("Patient", &json!({ "resourceType": "Patient", "name": [{ "family": "Li" }] })).await;
    ward.server.node.backup_health().set_confirmation(|_| Err(NodeError::new(Code::NodeBackupFailing)));
    let response = ward.erase(&patient).await;
    assert_eq!(response.status, StatusCode::ACCEPTED);
    assert_eq!(response.headers["medproof-warning"], "not-backed-up");
    assert_eq!(ward.get(&format!("/fhir/Patient/{patient}")).await.status, StatusCode::NOT_FOUND);
}
