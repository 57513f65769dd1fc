//! The prescription check, with every kind of stock. Tests that name a report repeat a bug of OpenMRS or open-mSupply.

use super::{
    HOSPITAL, Staff, batch_code, gtin,
    guarantees::{Arrival, PACKS, Stock, arrive},
    region, tablets, units, warnings,
};
use crate::patient_merge::merge_parameters;
use futures_util::future::join_all;
use serde_json::{Value, json};

pub(super) const DISPENSE: &str = "/v1/dispensings";

impl Staff<'_> {
    pub(super) async fn check_prescriptions(self) {
        self.post("/v1/settings", json!({ "checks_prescriptions": true })).await;
    }

    pub(super) async fn prescribe(self, patient: &str, product: &str, quantity: Value) -> String {
        let new = json!({ "patient": patient, "lines": [{ "product": product, "quantity": quantity }] });
        self.post("/v1/prescriptions", new).await["ids"][0].as_str().unwrap().to_owned()
    }

    pub(super) async fn lines(self, patient: &str) -> Vec<Value> {
        self.get(&format!("/v1/prescriptions?all=true&patient={patient}")).await["lines"].as_array().unwrap().clone()
    }

    /// Receives ten packs as counted stock, and returns the product.
    pub(super) async fn counted(self, number: u32, medicine: Value) -> String {
        self.receive(json!([{ "code": batch_code(&gtin(number), "A1"), "quantity": 10, "medicine": medicine }])).await;
        gtin(number)
    }

    /// Stores a `MedicationRequest` for the code `X1`, with the given elements replaced.
    pub(super) async fn order(self, patient: &str, elements: Value) -> String {
        let mut request = json!({
            "resourceType": "MedicationRequest", "status": "active", "intent": "order",
            "subject": { "reference": format!("Patient/{patient}") },
            "medicationCodeableConcept": { "coding": [{ "system": "urn:example:his", "code": "X1" }], "text": "Examplol 5 mg" },
            "dispenseRequest": { "quantity": { "value": 20, "unit": "TAB" } },
        });
        request.as_object_mut().unwrap().extend(elements.as_object().unwrap().clone());
        request.as_object_mut().unwrap().retain(|_, value| !value.is_null());
        let stored = self.send("/fhir/MedicationRequest", &request).await;
        assert_eq!(stored.status, 201, "{}", stored.text());
        stored.headers["location"].to_str().unwrap().split('/').nth(3).unwrap().to_owned()
    }

    pub(super) async fn map(self, unit: Option<&str>, products: Value) {
        let mapping = json!({ "system": "urn:example:his", "code": "X1", "unit": unit, "products": products });
        self.post("/v1/prescription-codes?confirm=true", mapping).await;
    }

    async fn remaining(self, patient: &str) -> Option<f64> {
        self.lines(patient).await[0]["remaining"].as_f64()
    }
}

pub(super) fn packs(value: u64) -> Value {
    json!({ "value": value, "unit": "pack" })
}

pub(super) fn request(patient: &str, product: &str, quantity: Value) -> Value {
    json!({ "patient": patient, "product": product, "lot": "A1", "quantity": quantity })
}

pub(super) fn with(mut request: Value, name: &str, value: impl Into<Value>) -> Value {
    request[name] = value.into();
    request
}

async fn fill_and_undo(staff: Staff<'_>, stock: &Stock) {
    let patient = &stock.patient;
    assert_eq!(staff.refusal(DISPENSE, stock.dispensing(0, units(4))).await, "prescription.not-prescribed");
    let id = staff.prescribe(patient, &stock.product, units(14)).await;
    let first = staff.post(DISPENSE, stock.dispensing(0, units(4))).await;
    assert_eq!(
        (&first["prescription_check"]["result"], &first["prescription_check"]["prescription"]),
        (&json!("matches"), &json!(id))
    );
    staff.post(DISPENSE, stock.dispensing(1, packs(1))).await;
    assert_eq!(staff.lines(patient).await[0]["state"], "filled");
    assert_eq!(staff.refusal(DISPENSE, stock.dispensing(2, units(1))).await, "prescription.too-much");
    let undo = json!({ "dispensing": first["id"], "code": stock.packs.first().map_or("", String::as_str) });
    staff.post("/v1/dispensings/undo", with(undo.clone(), "amount", 1)).await;
    assert_eq!(staff.remaining(patient).await, Some(1.0));
    // open-msupply#9491: cancelling twice returned the stock twice.
    for _ in 0..2 {
        staff.send("/v1/dispensings/undo", &undo).await;
        assert_eq!(staff.remaining(patient).await, Some(4.0));
        assert_eq!(staff.balanced_units(&stock.product).await, 10 * (PACKS as i64 - 1));
    }
    assert_eq!(staff.refusal(DISPENSE, stock.dispensing(2, packs(1))).await, "prescription.too-much");
    staff.post(&format!("/v1/prescriptions/{id}/stop"), json!({ "reason": "Changed" })).await;
    assert_eq!(staff.refusal(DISPENSE, stock.dispensing(2, units(1))).await, "prescription.stopped-or-expired");
    assert_eq!(staff.get(&format!("/fhir/MedicationDispense?prescription={id}")).await["total"], 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn partial_fills_and_undo_keep_the_remainder_for_every_kind_of_stock() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.check_prescriptions().await;
    let arrivals = [Arrival::Shipment, Arrival::Case, Arrival::ScannedPack, Arrival::TraceCode, Arrival::Counted];
    for (number, arrival) in (1..).zip(arrivals) {
        println!("{arrival:?}");
        fill_and_undo(staff, &arrive(&node, arrival, number).await).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_check_is_off_until_each_member_switches_it_on() {
    let node = region().await;
    Staff::of(&node, super::OTHER_HOSPITAL).check_prescriptions().await;
    let staff = Staff::of(&node, HOSPITAL);
    let (product, patient) = (staff.counted(1, tablets("Examplol")).await, staff.patient().await);
    assert!(staff.post(DISPENSE, request(&patient, &product, packs(1))).await.get("prescription_check").is_none());
}

#[tokio::test(flavor = "multi_thread")]
async fn names_never_match_and_an_override_needs_a_reason() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.check_prescriptions().await;
    let (product, patient) = (staff.counted(1, tablets("Examplol")).await, staff.patient().await);
    staff.order(&patient, json!({})).await;
    let one = request(&patient, &product, packs(1));
    assert_eq!(staff.refusal(DISPENSE, one.clone()).await, "prescription.not-compared");
    assert_eq!(staff.refusal(DISPENSE, with(one.clone(), "override_reason", " ")).await, "request.parameter");
    assert_eq!(staff.balanced_units(&product).await, 100);
    let done = staff.send(DISPENSE, &with(one, "override_reason", "Compared by hand")).await;
    assert!(warnings(&done).contains("prescription-overridden"), "{}", done.text());
    let record = staff.get(&format!("/fhir/MedicationDispense/{}", done.json()["record"].as_str().unwrap())).await;
    assert_eq!(record["note"][0]["text"], "Compared by hand");
    let atc = json!({ "system": "http://www.whocc.no/atc", "code": "N02BE01", "products": [{ "product": product }] });
    assert_eq!(staff.refusal("/v1/prescription-codes", atc).await, "request.parameter");
}

#[tokio::test(flavor = "multi_thread")]
async fn only_an_active_and_valid_order_matches() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.check_prescriptions().await;
    let product = staff.counted(1, tablets("Examplol")).await;
    staff.map(None, json!([{ "product": product }])).await;
    let valid = |period| json!({ "dispenseRequest": { "validityPeriod": period } });
    for (elements, expected) in [
        (json!({ "status": "on-hold" }), "stopped-or-expired"),
        (json!({ "status": "cancelled" }), "stopped-or-expired"),
        (json!({ "doNotPerform": true }), "stopped-or-expired"),
        (json!({ "authoredOn": "2020-01-01" }), "stopped-or-expired"),
        (valid(json!({ "end": "2020-01" })), "stopped-or-expired"),
        (valid(json!({ "start": "2999-01-01" })), "stopped-or-expired"),
        (json!({ "status": "draft" }), "not-prescribed"),
        (json!({ "intent": "proposal" }), "not-prescribed"),
        // O3-5052: mixed units crashed the page.
        (json!({ "dispenseRequest": { "quantity": { "value": 20, "unit": "mL" } } }), "not-compared"),
    ] {
        let patient = staff.patient().await;
        staff.order(&patient, elements.clone()).await;
        let refusal = staff.refusal(DISPENSE, request(&patient, &product, units(1))).await;
        assert_eq!((refusal, staff.lines(&patient).await.len()), (format!("prescription.{expected}"), 1), "{elements}");
    }
    let patient = staff.patient().await;
    staff.order(&patient, valid(json!({ "end": "9999-12-31" }))).await;
    let done = staff.send(DISPENSE, &request(&patient, &product, units(1))).await;
    assert_eq!(
        (warnings(&done), &done.json()["prescription_check"]["result"]),
        ("quantity-not-compared", &json!("not-compared"))
    );
}

/// O3-5294: a substitute needs its own quantity. open-msupply#7919: the pack size behind a conversion must be visible.
#[tokio::test(flavor = "multi_thread")]
async fn a_substitute_counts_with_its_own_pack_size() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.check_prescriptions().await;
    let small = staff.counted(1, tablets("Examplol")).await;
    let large = staff.counted(2, with(tablets("Samplol"), "pack_size", "14 tablets")).await;
    staff.map(None, json!([{ "product": small }, { "product": large }])).await;
    let patient = staff.patient().await;
    staff.order(&patient, json!({})).await;
    let done = staff.post(DISPENSE, request(&patient, &large, packs(1))).await;
    assert_eq!((&done["quantity"]["per_pack"], staff.remaining(&patient).await), (&json!(14), Some(6.0)));
    assert_eq!(staff.refusal(DISPENSE, request(&patient, &small, packs(1))).await, "prescription.too-much");
    let strict = staff.patient().await;
    staff.order(&strict, json!({ "substitution": { "allowedBoolean": false } })).await;
    assert_eq!(staff.refusal(DISPENSE, request(&strict, &small, packs(1))).await, "prescription.not-compared");

    let stronger = staff.counted(3, with(tablets("Otherol"), "strength", "10 mg")).await;
    let mixed = json!({ "code": "X2", "products": [{ "product": small }, { "product": stronger }] });
    assert!(staff.send("/v1/prescription-codes", &mixed).await.status.is_client_error());
    staff
        .map(Some("mg"), json!([{ "product": small, "per_pack": 50 }, { "product": stronger, "per_pack": 100 }]))
        .await;
    let dosed = staff.patient().await;
    staff.order(&dosed, json!({ "dispenseRequest": { "quantity": { "value": 120, "unit": "mg" } } })).await;
    staff.post(DISPENSE, request(&dosed, &stronger, packs(1))).await;
    staff.post(DISPENSE, request(&dosed, &small, units(3))).await;
    assert_eq!(staff.remaining(&dosed).await, Some(5.0));
}

/// open-msupply#6353: two stock lines doubled the prescribed quantity. O3-4460: a repeat needs a warning.
#[tokio::test(flavor = "multi_thread")]
async fn batches_share_a_fill_and_a_repeated_scan_warns() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.check_prescriptions().await;
    let (product, patient) = (staff.counted(1, tablets("Examplol")).await, staff.patient().await);
    staff.receive(json!([{ "code": batch_code(&product, "ZZ99"), "quantity": 5 }])).await;
    staff.map(None, json!([{ "product": product }])).await;
    let quantity = json!({ "value": 30, "unit": "Tab" });
    staff.order(&patient, json!({ "dispenseRequest": { "quantity": quantity, "numberOfRepeatsAllowed": 2 } })).await;
    let one = request(&patient, &product, packs(1));
    staff.post(DISPENSE, one.clone()).await;
    assert_eq!(warnings(&staff.send(DISPENSE, &one).await), "repeated-dispensing");
    staff.post(DISPENSE, with(one.clone(), "lot", "ZZ99")).await;
    assert_eq!(staff.refusal(DISPENSE, with(one, "lot", "ZZ99")).await, "prescription.too-much");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_person_chooses_among_several_lines_and_only_the_patients_own() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.check_prescriptions().await;
    let (product, patient) = (staff.counted(1, tablets("Examplol")).await, staff.patient().await);
    let foreign = staff.prescribe(&staff.patient().await, &product, packs(1)).await;
    let lines = json!([{ "product": product, "quantity": packs(1) }]);
    let paper = |number| json!({ "patient": patient, "number": number, "lines": lines });
    staff.post("/v1/prescriptions", paper("R1")).await;
    let second = staff.post("/v1/prescriptions", paper("R2")).await["ids"][0].clone();
    let one = request(&patient, &product, packs(1));
    assert_eq!(staff.refusal(DISPENSE, with(one.clone(), "override_reason", "Any")).await, "prescription.several");
    assert_eq!(staff.refusal(DISPENSE, with(one.clone(), "prescription", foreign)).await, "request.parameter");
    staff.post(DISPENSE, with(one.clone(), "prescription", second.clone())).await;
    assert_ne!(staff.post(DISPENSE, one).await["prescription_check"]["prescription"], second);
}

#[tokio::test(flavor = "multi_thread")]
async fn simultaneous_requests_never_exceed_a_line() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.check_prescriptions().await;
    for (number, arrival) in (1..).zip([Arrival::ScannedPack, Arrival::Counted]) {
        let stock = arrive(&node, arrival, number).await;
        staff.prescribe(&stock.patient, &stock.product, packs(3)).await;
        let requests: Vec<_> = (0..8).map(|position| stock.dispensing(position, packs(1))).collect();
        let responses = join_all(requests.iter().map(|request| staff.send(DISPENSE, request))).await;
        assert_eq!(responses.iter().filter(|response| response.status.is_success()).count(), 3);
        assert_eq!(staff.balanced_units(&stock.product).await, 10 * (PACKS as i64 - 3));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn prescriptions_are_audited_and_merged_with_their_patient() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.check_prescriptions().await;
    let product = staff.counted(1, tablets("Examplol")).await;
    let (duplicate, kept) = (staff.patient().await, staff.patient().await);
    let id = staff.prescribe(&duplicate, &product, packs(2)).await;
    staff.post(DISPENSE, request(&duplicate, &product, packs(1))).await;
    assert!(staff.get(&format!("/fhir/AuditEvent?patient={duplicate}")).await.to_string().contains(&id));
    assert!(staff.send("/fhir/Patient/$merge", &merge_parameters(&duplicate, &kept)).await.status.is_success());
    assert_eq!(staff.remaining(&kept).await, Some(1.0));
    assert_eq!(staff.refusal(DISPENSE, request(&kept, &product, packs(2))).await, "prescription.too-much");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_line_that_is_sent_or_typed_again_allows_its_quantity_once() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.check_prescriptions().await;
    let (product, patient) = (staff.counted(1, tablets("Examplol")).await, staff.patient().await);
    staff.map(None, json!([{ "product": product }])).await;
    let mut line = json!({ "identifier": [{ "value": "RX100" }], "dosageInstruction": [{ "text": "Week 1" }] });
    for _ in 0..2 {
        staff.order(&patient, line.clone()).await;
        staff.post(DISPENSE, request(&patient, &product, packs(1))).await;
    }
    assert_eq!(staff.refusal(DISPENSE, request(&patient, &product, packs(1))).await, "prescription.too-much");
    line["dosageInstruction"][0]["text"] = "Week 2".into();
    staff.order(&patient, line.clone()).await;
    assert_eq!(staff.refusal(DISPENSE, request(&patient, &product, packs(1))).await, "prescription.too-much");
    line["dispenseRequest"] = json!({ "quantity": { "value": 30, "unit": "TAB" } });
    let raised = staff.order(&patient, line).await;
    assert_eq!(staff.refusal(DISPENSE, request(&patient, &product, packs(1))).await, "prescription.several");
    staff.post(DISPENSE, with(request(&patient, &product, packs(1)), "prescription", raised)).await;

    let patient = staff.patient().await;
    let mut paper =
        json!({ "patient": patient, "number": "R9", "lines": [{ "product": product, "quantity": packs(1) }] });
    let id = staff.post("/v1/prescriptions", paper.clone()).await["ids"][0].as_str().unwrap().to_owned();
    assert_eq!(staff.refusal("/v1/prescriptions", paper.clone()).await, "prescription.entered-before");
    staff.post(DISPENSE, request(&patient, &product, packs(1))).await;
    staff
        .post(&format!("/v1/prescriptions/{id}/stop?typing_error=true"), json!({ "reason": "Wrong directions" }))
        .await;
    paper["lines"][0]["dosage"] = "At night".into();
    staff.post("/v1/prescriptions", paper).await;
    assert_eq!(staff.refusal(DISPENSE, request(&patient, &product, packs(1))).await, "prescription.too-much");
}
