//! Tests dispensing to a patient, undoing it and retrying requests over HTTP.

use crate::test_node::{GTIN, ME, TestNode, TestResponse};
use axum::http::StatusCode;
use medproof_basics::code::Code;
use medproof_core::{
    hash::Digest,
    identity::{PackId, ProductCode, Serial},
};
use medproof_ledger::{
    genesis_file::Role,
    index::LedgerIndex,
    items::{self, ItemReference},
    pool::EventBundle,
};
use medproof_rules::{
    RULES_VERSION,
    body::{Act, Capacity, DispensedPortion, EventBody, ItemsAtSite, PartialDispenseBody, SiteId},
};
use medproof_server::{
    access::{PurposeOfUse, StaffRole},
    dispensing::service::sync,
};
use serde_json::{Value, json};
use std::num::NonZeroU16;

/// A test node with three boxes of ten tablets each, with serials A, B and C.
struct WardFixture(TestNode);

fn scan(serial: &str) -> String {
    format!("(01){GTIN}(21){serial}")
}

impl WardFixture {
    async fn new(rules_version: u32) -> Self {
        let ward = Self(TestNode::with_rules_version(rules_version).await);
        ward.0.stock(GTIN, 1).await;
        let packs = json!({ "product": GTIN, "lot": "L1", "quantity": 10, "serials": ["A", "B", "C"] });
        assert_eq!(ward.post("qa", "/v1/packs/register", packs).await.status, StatusCode::CREATED);
        ward
    }

    fn token(&self, name: &str) -> String {
        let staff = match name {
            "qa" => StaffRole::Qa,
            "clerk" => StaffRole::Records,
            "pharmacist" => StaffRole::Pharmacist,
            _ => StaffRole::Nurse,
        };
        self.0.token_named(name, &[staff], PurposeOfUse::Treat)
    }

    async fn post(&self, name: &str, path: &str, body: Value) -> TestResponse {
        self.0.call("POST", path, Some(&self.token(name)), &body.to_string()).await
    }

    async fn post_with_key(&self, path: &str, body: &Value, more: &[(&str, &str)]) -> TestResponse {
        let token = self.token("anna");
        let headers = [&[("authorization", token.as_str()), ("idempotency-key", "one")], more].concat();
        self.0.call_with("POST", path, &headers, &body.to_string()).await
    }

    async fn get(&self, name: &str, path: &str) -> Value {
        self.0.call("GET", path, Some(&self.token(name)), "").await.json()
    }

    async fn patient(&self) -> String {
        let entered = self
            .post("clerk", "/fhir/Patient", json!({ "resourceType": "Patient", "name": [{ "text": "Example" }] }))
            .await;
        entered.headers["location"].to_str().unwrap().split('/').nth(3).unwrap().to_owned()
    }

    async fn dispense(&self, name: &str, patient: &str, amount: u16) -> Value {
        let request = json!({ "code": scan("A"), "patient": patient, "amount": amount });
        let response = self.post(name, "/v1/dispensings", request).await;
        assert_eq!(response.status, StatusCode::CREATED, "{}", response.text());
        response.json()
    }

    async fn undo(&self, dispensing: &Value, amount: Option<u16>) -> TestResponse {
        let request = json!({ "code": scan("A"), "dispensing": dispensing["id"], "amount": amount });
        self.post("anna", "/v1/dispensings/undo", request).await
    }

    /// Returns the number of tablets left in a box, according to its verdict.
    async fn tablets_left(&self, serial: &str) -> u64 {
        let verdicts = self.post("qa", "/v1/packs/verify", json!([scan(serial)])).await.json();
        verdicts["verdicts"][0]["axes"]["quantity_left"].as_u64().unwrap()
    }

    /// Returns the number of tablets in each of the patient's dispensing records.
    async fn recorded_tablets(&self, patient: &str) -> Vec<u64> {
        let found = self.get("clerk", &format!("/fhir/MedicationDispense?patient={patient}")).await;
        let units = |entry: &Value| match entry["resource"]["status"].as_str().unwrap() {
            "completed" => entry["resource"]["quantity"]["value"].as_u64().unwrap(),
            "entered-in-error" => 0,
            other => panic!("{other}"),
        };
        found["entry"].as_array().into_iter().flatten().map(units).collect()
    }

    /// Builds a body that dispenses `amount` tablets from box A, or all of them, with `request` as its request ID.
    fn dispense_body(&self, request: u8, amount: Option<u16>) -> EventBody {
        let pack = PackId { product: ProductCode::from_gtin14(GTIN).unwrap(), serial: Serial::new("A").unwrap() };
        let view = self.0.node.view();
        let items = items::resolve(&LedgerIndex::new(&view), Capacity::Holder, &[ItemReference::Pack(pack.clone())])
            .unwrap()
            .items;
        let site = SiteId(self.0.node.config().member.site);
        let act = match amount.and_then(NonZeroU16::new) {
            Some(amount) => {
                let portions = vec![DispensedPortion { pack, salt: items.packs[0].salt.unwrap(), amount }];
                Act::DispensePartly(PartialDispenseBody { site, portions })
            }
            None => Act::Dispense(ItemsAtSite { site, items }),
        };
        EventBody::new(Digest([request; 32]), act)
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn one_request_dispenses_and_writes_the_record_that_a_recall_finds() {
    let ward = WardFixture::new(RULES_VERSION).await;
    let patient = ward.patient().await;
    let request = json!({ "code": scan("A"), "patient": patient, "amount": 5 });
    let first = ward.post_with_key("/v1/dispensings", &request, &[]).await;
    // The retry asks for exactly the five tablets that are left, but it must not dispense them.
    let again = ward.post_with_key("/v1/dispensings", &request, &[]).await;
    assert_eq!((first.status, first.json()), (StatusCode::CREATED, again.json()));
    assert_eq!((ward.tablets_left("A").await, ward.recorded_tablets(&patient).await), (5, vec![5]));
    let found =
        ward.get("clerk", &format!("/fhir/MedicationDispense?medication.lot-number=L1&medication.code={GTIN}")).await;
    assert_eq!(found["entry"][0]["resource"]["id"], first.json()["record"]);
    let listed = |name| ward.get(name, "/v1/dispensings?code=(01)09504000059101(21)A");
    assert_eq!(listed("bo").await["dispensings"], json!([first.json()]));
    assert_eq!(listed("qa").await["dispensings"][0]["record"], Value::Null, "quality assurance reads no records");
    assert_eq!((ward.dispense("bo", &patient, 5).await["amount"].clone(), ward.tablets_left("A").await), (json!(5), 0));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refusal_changes_neither_the_ledger_nor_the_records() {
    let ward = WardFixture::new(RULES_VERSION).await;
    let patient = ward.patient().await;
    ward.post("anna", "/v1/packs/quarantine", json!([scan("B")])).await;
    for (serial, patient, amount, code) in [
        ("A", "00112233445566778899aabbccddeeff", 2, "record.patient"),
        ("A", "nobody", 2, "record.patient"),
        ("A", &patient, 11, "rules.quantity.short"),
        ("B", &patient, 2, "rules.state.quarantined-pack"),
        ("X", &patient, 2, "identifier.typed"),
    ] {
        let request = json!({ "code": scan(serial), "patient": patient, "amount": amount });
        assert_eq!(ward.post("anna", "/v1/dispensings", request).await.code(), code);
    }
    sync::catch_up(&ward.0.app).unwrap();
    assert_eq!((ward.tablets_left("A").await, ward.recorded_tablets(&patient).await), (10, vec![]));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_undo_reverses_the_callers_dispensing_and_no_other() {
    let ward = WardFixture::new(RULES_VERSION).await;
    let (first, second) = (ward.patient().await, ward.patient().await);
    ward.dispense("anna", &first, 2).await;
    ward.dispense("bo", &second, 5).await;
    let undo = |name| ward.post(name, "/v1/packs/undo", json!([scan("A")]));
    let both = ward.post("anna", "/v1/packs/undo?kind=1001", json!([scan("A"), scan("B")])).await;
    assert_eq!(both.code(), "node.undo.single");
    assert_eq!(undo("anna").await.json()["kind"], 1008);
    assert_eq!(
        (ward.tablets_left("A").await, ward.recorded_tablets(&first).await, ward.recorded_tablets(&second).await),
        (5, vec![0], vec![5])
    );
    assert_eq!((undo("anna").await.code().as_str(), ward.tablets_left("A").await), ("rules.undo.nothing", 5));
    // For a caller with no dispensing of their own, an undo always targets the pack's newest dispensing.
    assert_eq!(undo("pharmacist").await.status, StatusCode::OK);
    assert_eq!(undo("pharmacist").await.code(), "rules.undo.nothing");
    assert_eq!((ward.tablets_left("A").await, ward.recorded_tablets(&second).await), (10, vec![0]));
}

#[tokio::test(flavor = "multi_thread")]
async fn partial_returns_cannot_exceed_the_dispensed_amount() {
    let ward = WardFixture::new(RULES_VERSION).await;
    let patient = ward.patient().await;
    let six = ward.dispense("anna", &patient, 6).await;
    let rest = ward.dispense("bo", &ward.patient().await, 4).await;
    let dispensed = async || ward.get("pharmacist", "/v1/stock/given").await["months"][0]["packs"].clone();
    assert_eq!(dispensed().await, 1);
    assert_eq!(ward.undo(&six, Some(2)).await.json()["returned"], 2);
    assert_eq!(
        (ward.tablets_left("A").await, ward.recorded_tablets(&patient).await, dispensed().await),
        (2, vec![4], json!(0))
    );
    assert_eq!(ward.get("anna", "/v1/packs/opened").await["opened"][0]["left"], 2);
    assert_eq!(ward.undo(&six, Some(5)).await.code(), "rules.quantity.over");
    assert_eq!(ward.undo(&json!({ "id": "07".repeat(32) }), None).await.code(), "node.undo.unknown");
    for dispensing in [&rest, &six] {
        assert_eq!(ward.undo(dispensing, None).await.status, StatusCode::OK);
        assert_eq!(ward.undo(dispensing, None).await.code(), "rules.undo.nothing");
    }
    assert_eq!((ward.tablets_left("A").await, ward.recorded_tablets(&patient).await), (10, vec![0]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_patient_who_returns_everything_stays_on_the_recall_list() {
    let ward = WardFixture::new(RULES_VERSION).await;
    let returned = ward.dispense("anna", &ward.patient().await, 4).await;
    let mistake = ward.dispense("anna", &ward.patient().await, 3).await;
    assert_eq!(ward.undo(&mistake, None).await.status, StatusCode::OK);
    assert_eq!(ward.undo(&returned, Some(4)).await.status, StatusCode::OK);
    let found = ward.get("clerk", "/fhir/MedicationDispense?medication.lot-number=L1").await;
    let records: Vec<_> = found["entry"].as_array().unwrap().iter().map(|entry| &entry["resource"]).collect();
    assert_eq!(records.len(), 1);
    assert_eq!((&records[0]["id"], &records[0]["quantity"]["value"]), (&returned["record"], &json!(0)));
}

#[tokio::test(flavor = "multi_thread")]
async fn older_rules_refuse_an_undo_that_would_not_be_exact() {
    let ward = WardFixture::new(2).await;
    let patient = ward.patient().await;
    let (first, second) = (ward.dispense("anna", &patient, 2).await, ward.dispense("bo", &patient, 5).await);
    assert_eq!(ward.post("anna", "/v1/packs/undo?kind=1001", json!([scan("A")])).await.code(), "node.undo.old-rules");
    assert_eq!(ward.undo(&first, None).await.code(), "node.undo.old-rules");
    assert_eq!(
        (ward.undo(&second, Some(1)).await.code().as_str(), ward.tablets_left("A").await),
        ("node.undo.old-rules", 3)
    );
    assert_eq!((ward.undo(&second, None).await.status, ward.tablets_left("A").await), (StatusCode::OK, 8));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_undo_does_not_guess_among_dispensings_of_unknown_staff() {
    let ward = WardFixture::new(RULES_VERSION).await;
    for (request, amount) in [(1, 2), (2, 5)] {
        ward.0.node.act(ME, Role::Hospital, &ward.dispense_body(request, Some(amount))).await.unwrap();
    }
    assert_eq!(ward.post("anna", "/v1/packs/undo?kind=1001", json!([scan("A")])).await.code(), "node.undo.ambiguous");
    assert_eq!(ward.undo(&json!({ "id": "01".repeat(32) }), None).await.status, StatusCode::OK);
    assert_eq!(ward.tablets_left("A").await, 5);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_request_that_was_signed_twice_counts_once() {
    let ward = WardFixture::new(RULES_VERSION).await;
    let node = &ward.0.node;
    let sign = |amount| node.sign(ME, Role::Hospital, &ward.dispense_body(1, amount)).unwrap();
    let (first, same, rest) = (sign(Some(5)), sign(Some(5)), sign(None));
    let (first, same) = tokio::join!(node.submit(first), node.submit(same));
    assert!(first.is_ok());
    assert_eq!(same.map_err(|error| error.code()), Err(Code::RequestKeyReused));
    let refusal = node.ledger().refusal(&EventBundle::new(vec![rest])).unwrap();
    assert_eq!(
        (refusal.map(|(_, error)| error.code()), ward.tablets_left("A").await),
        (Some(Code::RequestKeyReused), 5)
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn the_record_is_written_without_a_quorum_and_follows_an_undo_from_elsewhere() {
    let mut ward = WardFixture::new(RULES_VERSION).await;
    let patient = ward.patient().await;
    ward.0.stop_consensus().await;
    let request = json!({ "code": scan("A"), "patient": patient, "amount": 3 });
    let waiting = ward.post_with_key("/v1/dispensings", &request, &[]).await;
    assert_eq!((waiting.status, ward.recorded_tablets(&patient).await), (StatusCode::ACCEPTED, vec![3]));
    assert_eq!(ward.undo(&waiting.json(), None).await.code(), "node.outbox.waiting");
    ward.0.start_consensus().await;
    while !ward.0.app.outbox.of_member(ME).unwrap().is_empty() {
        assert!(ward.0.app.outbox.retry_all(|_, _| Ok(Vec::new())).await.unwrap().is_empty());
    }
    assert_eq!(ward.post_with_key("/v1/dispensings", &request, &[]).await.json()["record"], waiting.json()["record"]);
    let pack = PackId { product: ProductCode::from_gtin14(GTIN).unwrap(), serial: Serial::new("A").unwrap() };
    let items = items::resolve(&LedgerIndex::new(&ward.0.node.view()), Capacity::Shipper, &[ItemReference::Pack(pack)])
        .unwrap()
        .items;
    let (undone, site) = (medproof_rules::body::number::DISPENSE_PARTLY, SiteId(ward.0.node.config().member.site));
    ward.0
        .node
        .submit_act(ME, Role::Hospital, Act::Undo(medproof_rules::body::Undo { undone, site, items }))
        .await
        .unwrap();
    sync::catch_up(&ward.0.app).unwrap();
    assert_eq!((ward.tablets_left("A").await, ward.recorded_tablets(&patient).await), (10, vec![0]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_field_that_changes_the_meaning_is_honoured_or_refused() {
    let ward = WardFixture::new(RULES_VERSION).await;
    let with = |name: &str, value: Value| json!([{ "code": scan("A"), name: value }]);
    for (path, body, code) in [
        ("/v1/packs/dispense", with("amount", json!(3)), "request.amount"),
        ("/v1/packs/destroy", with("amount", json!(3)), "request.amount"),
        ("/v1/packs/quarantine", with("amount", json!(11)), "request.amount"),
        ("/v1/packs/dispense", with("quantity", json!(3)), "request.body"),
        ("/v1/packs/dispense", with("patient", json!("someone")), "request.body"),
        ("/v1/packs/dispense?amount=3", json!([scan("A")]), "request.unknown-parameter"),
        ("/v1/packs/destroy?dry_run=true", json!([scan("A")]), "request.unknown-parameter"),
        ("/v1/packs/dispense?site=1&site=2", json!([scan("A")]), "request.unknown-parameter"),
    ] {
        assert_eq!(ward.post("pharmacist", path, body).await.code(), code, "{path}");
    }
    assert_eq!(ward.post("anna", "/v1/packs/dispense", with("amount", json!(10))).await.status, StatusCode::OK);
    assert_eq!(ward.post("anna", "/v1/packs/undo", with("amount", json!(4))).await.status, StatusCode::OK);
    assert_eq!(ward.tablets_left("A").await, 4);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_repeated_request_does_not_bring_an_erased_patient_back() {
    let ward = WardFixture::new(RULES_VERSION).await;
    let prefer = ("prefer", "return=representation");
    let patient = json!({ "resourceType": "Patient", "identifier": [{ "system": "urn:x", "value": "7" }] });
    let erase = async |id: &str| ward.post("clerk", &format!("/fhir/Patient/{id}/$erase"), json!({})).await.status;
    let created = ward.post_with_key("/fhir/Patient", &patient, &[prefer]).await.json();
    assert_eq!(erase(created["id"].as_str().unwrap()).await, StatusCode::NO_CONTENT);
    assert_eq!(ward.post_with_key("/fhir/Patient", &patient, &[prefer]).await.status, StatusCode::GONE);
    // A conditional create that matched an existing patient is also safe to retry: once the patient has been erased,
    // the retry must not create them again.
    ward.post("clerk", "/fhir/Patient", patient.clone()).await;
    let token = ward.token("clerk");
    let headers = [
        ("authorization", token.as_str()),
        ("idempotency-key", "two"),
        ("if-none-exist", "identifier=urn:x|7"),
        prefer,
    ];
    let conditional = async || ward.0.call_with("POST", "/fhir/Patient", &headers, &patient.to_string()).await;
    assert_eq!(erase(conditional().await.json()["id"].as_str().unwrap()).await, StatusCode::NO_CONTENT);
    assert_eq!(conditional().await.status, StatusCode::GONE);
    assert_eq!(ward.get("clerk", "/fhir/Patient?identifier=7").await["total"], 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erasure_removes_the_patients_links_and_keeps_the_others() {
    let ward = WardFixture::new(RULES_VERSION).await;
    let (erased, other) = (ward.patient().await, ward.patient().await);
    let refused = json!({ "code": scan("A"), "patient": erased, "amount": 11 });
    assert_eq!(ward.post("anna", "/v1/dispensings", refused).await.status, StatusCode::CONFLICT);
    let dispensing = ward.dispense("anna", &other, 4).await;
    let links = || ward.0.app.rows.from("record-dispensing", &[], 10).unwrap().len();
    assert_eq!(links(), 2);
    assert_eq!(
        ward.post("clerk", &format!("/fhir/Patient/{erased}/$erase"), json!({})).await.status,
        StatusCode::NO_CONTENT
    );
    assert_eq!(links(), 1);
    ward.undo(&dispensing, Some(1)).await;
    assert_eq!(ward.recorded_tablets(&other).await, [3]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_member_cannot_lock_itself_out_by_any_route() {
    use medproof_core::keys::KeyNumber;
    let test_node = TestNode::with_rules_version(RULES_VERSION).await;
    let admin = test_node.token(&[StaffRole::Admin], PurposeOfUse::Hoperat);
    let change = async |query: &str, body: Value| {
        test_node.call("POST", &format!("/v1/members/1/keys{query}"), Some(&admin), &body.to_string()).await
    };
    let revoke = json!({ "change": "revoke", "number": 1 });
    assert_eq!(change("", revoke.clone()).await.code(), "request.last-key");
    let compromised = json!({ "change": "compromised", "number": 1, "since_ms": test_node.now_ms() });
    assert_eq!(change("", compromised).await.code(), "request.last-key", "no other member could bring a new key");
    let signed = Act::KeyRevoke(medproof_rules::body::KeyRevoke { member: ME, number: KeyNumber(1), approval: None });
    let refused = test_node.node.submit_act(ME, Role::Hospital, signed).await;
    assert_eq!(refused.map_err(|error| error.code().as_str()), Err("rules.key.last"));
    assert!(change("?approval=request", revoke).await.status.is_success());
}
