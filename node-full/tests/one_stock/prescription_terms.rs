//! The meaning of FHIR's elements for the prescription check, and links and mappings between different medicines.

use super::{
    HOSPITAL, Staff,
    prescriptions::{DISPENSE, packs, request, with},
    region, tablets, units, warnings,
};
use crate::test_node::TestNode;
use medproof_basics::{
    caller::{PurposeOfUse, StaffRole},
    clock::format_day,
};
use medproof_core::identity::{Day, MemberId};
use serde_json::{Value, json};

pub(super) const STOPPED: &str = "stopped-or-expired";

/// Switches the check on, and maps `X1` to a new medicine.
pub(super) async fn counter(node: &TestNode) -> (Staff<'_>, String) {
    let staff = Staff::of(node, HOSPITAL);
    staff.check_prescriptions().await;
    let product = staff.counted(1, tablets("Examplol")).await;
    staff.receive(json!([{ "code": super::batch_code(&product, "A1"), "quantity": 1000 }])).await;
    staff.map(None, json!([{ "product": product }])).await;
    (staff, product)
}

impl Staff<'_> {
    /// Dispenses tablets, and returns the check's answer.
    pub(super) async fn answer(self, patient: &str, product: &str, count: u64) -> String {
        let response = self.send(DISPENSE, &request(patient, product, units(count))).await;
        response.json()["prescription_check"]["result"]
            .as_str()
            .map_or_else(|| response.code().replace("prescription.", ""), Into::into)
    }

    pub(super) async fn patient_with(self, orders: Value) -> String {
        let patient = self.patient().await;
        for order in orders.as_array().unwrap() {
            self.order(&patient, order.clone()).await;
        }
        patient
    }

    /// Replaces a text in a stored order.
    pub(super) async fn amend_order(self, id: &str, old: &str, new: &str) {
        let path = format!("/fhir/MedicationRequest/{id}");
        let changed = self.get(&path).await.to_string().replace(old, new);
        assert!(self.node.call("PUT", &path, Some(&self.token()), &changed).await.status.is_success());
    }

    pub(super) fn day(self, offset: i32) -> String {
        format_day(Day(self.node.node.local_day(self.node.node.clock().now()).0.saturating_add_signed(offset)))
    }

    pub(super) async fn report_fill(self, patient: &str, status: &str, prescription: Value, (count, day): (u64, i32)) {
        let record = json!({
            "resourceType": "MedicationDispense", "status": status, "subject": { "reference": format!("Patient/{patient}") },
            "medicationCodeableConcept": { "text": "Examplol" }, "authorizingPrescription": [prescription],
            "quantity": tabs(count)["quantity"], "whenHandedOver": self.day(day),
        });
        assert_eq!(self.send("/fhir/MedicationDispense", &record).await.status, 201);
    }
}

pub(super) fn tabs(count: u64) -> Value {
    json!({ "quantity": { "value": count, "unit": "TAB" } })
}

pub(super) fn numbered(number: &str) -> Value {
    json!({ "identifier": [{ "system": "urn:example:orders", "value": number }] })
}

pub(super) fn reference(id: &str) -> Value {
    json!({ "reference": format!("MedicationRequest/{id}") })
}

pub(super) fn coded(product: &str) -> Value {
    json!({ "medicationCodeableConcept": { "coding": [{ "system": "https://id.gs1.org/01", "code": product }] } })
}

#[tokio::test(flavor = "multi_thread")]
async fn each_element_has_its_meaning() {
    let node = region().await;
    let (staff, product) = counter(&node).await;
    let timed = |written, repeat| json!({ "authoredOn": staff.day(written), "dosageInstruction": [{ "timing": { "repeat": repeat } }] });
    let course =
        |start, end| timed(start, json!({ "boundsPeriod": { "start": staff.day(start), "end": staff.day(end) } }));
    let until = |end| json!({ "dispenseRequest": with(tabs(20), "validityPeriod", json!({ "end": end })) });
    let ban = json!({ "doNotPerform": true, "dispenseRequest": null, "authoredOn": "2020" });
    let status = |status| with(numbered("7"), "status", status);
    let sized = |count| with(numbered("7"), "dispenseRequest", tabs(count));
    let stronger = staff.counted(2, with(tablets("Examplol"), "strength", "10 mg")).await;
    let unrelated = staff.counted(3, tablets("Glipizide")).await;
    for (orders, expected) in [
        (json!([{}, ban]), STOPPED),
        (json!([ban, {}]), STOPPED),
        (json!([with(ban.clone(), "status", "cancelled"), {}]), "matches"),
        (json!([{}, with(ban, "medicationCodeableConcept", json!({ "text": "Beta blockers" }))]), "not-compared"),
        (json!([{}, with(coded(&stronger), "doNotPerform", true)]), "not-compared"),
        (json!([{}, with(coded(&unrelated), "doNotPerform", true)]), "matches"),
        (json!([course(-57, -50)]), STOPPED),
        (json!([course(9, 20)]), STOPPED),
        (json!([course(1, 20)]), "matches"),
        (json!([timed(-57, json!({ "boundsDuration": { "value": 7, "code": "d" } }))]), "not-compared"),
        (json!([timed(0, json!({ "boundsperiod": { "end": "2020" } }))]), "not-compared"),
        (json!([{ "authoredOn": staff.day(-80) }]), "matches"),
        (json!([{ "reportedBoolean": true }]), "not-compared"),
        (json!([{ "reportedBoolean": false, "extension": [{ "url": "urn:x", "valueCode": "a" }] }]), "matches"),
        (json!([{ "modifierExtension": [{ "url": "urn:x", "valueBoolean": true }] }]), "not-compared"),
        (json!([{ "detectedIssue": [{ "display": "Allergy" }] }]), "not-compared"),
        (json!([until("9999-12-31T23:59:59+08:00")]), "matches"),
        (json!([until("9999-12-31T00:00:00Z")]), "matches"),
        (json!([numbered("7"), with(status("stopped"), "dispenseRequest", Value::Null)]), STOPPED),
        (json!([status("cancelled"), status("active")]), STOPPED),
        (json!([status("on-hold"), status("active")]), "not-compared"),
        (json!([status("active"), status("draft")]), "matches"),
        (json!([sized(30), sized(5)]), "too-much"),
        (json!([sized(30), sized(5), sized(30)]), "several"),
        (json!([{}, {}]), "matches"),
    ] {
        assert_eq!(staff.answer(&staff.patient_with(orders.clone()).await, &product, 10).await, expected, "{orders}");
    }
    assert_eq!(staff.get("/v1/stock/tasks").await["tasks"][0]["kind"], "prescription-validity");
    staff.post("/v1/settings", json!({ "prescription_days": 3 })).await;
    assert_eq!(staff.get("/v1/stock/tasks").await["tasks"], json!([]));
    for (order, expected) in [(course(-4, 10), "matches"), (json!({ "authoredOn": staff.day(-3) }), STOPPED)] {
        assert_eq!(staff.answer(&staff.patient_with(json!([order])).await, &product, 1).await, expected);
    }
    for (written, status) in [(-3, 400), (-2, 201), (1, 400)] {
        let lines = json!([{ "product": product, "quantity": packs(1) }]);
        let paper = json!({ "patient": staff.patient().await, "authored_on": staff.day(written), "lines": lines });
        assert_eq!(staff.send("/v1/prescriptions", &paper).await.status, status);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn replaced_and_derived_orders_do_not_add_up() {
    let node = region().await;
    let (staff, product) = counter(&node).await;
    let other = staff.counted(2, tablets("Samplol")).await;
    for (next, medicine) in [(coded(&other), &other), (numbered("A"), &product)] {
        let patient = staff.patient().await;
        let first = staff.order(&patient, numbered("A")).await;
        assert_eq!(staff.answer(&patient, &product, 10).await, "matches");
        staff.order(&patient, with(next, "priorPrescription", reference(&first))).await;
        staff.order(&patient, numbered("A")).await;
        assert_eq!(staff.answer(&patient, medicine, 20).await, "matches");
        assert_eq!(staff.answer(&patient, &product, 1).await, if *medicine == product { "too-much" } else { STOPPED });
    }
    for intent in ["filler-order", "instance-order"] {
        let patient = staff.patient().await;
        let first = staff.order(&patient, json!({ "intent": "original-order" })).await;
        assert_eq!(staff.answer(&patient, &product, 15).await, "matches");
        let derived = staff.order(&patient, json!({ "intent": intent, "basedOn": [reference(&first)] })).await;
        assert_eq!(staff.answer(&patient, &product, 4).await, "matches");
        assert_eq!(staff.answer(&patient, &product, 2).await, "too-much");
        staff.post(&format!("/v1/prescriptions/{derived}/stop"), json!({ "reason": "Allergy" })).await;
        assert_eq!(staff.answer(&patient, &product, 1).await, STOPPED);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_pharmacist_ends_a_stop_or_a_prohibition() {
    let node = region().await;
    let (staff, product) = counter(&node).await;
    let patient = staff.patient().await;
    let id = staff.order(&patient, json!({})).await;
    let reason = json!({ "reason": "Allergy" });
    staff.post(&format!("/v1/prescriptions/{id}/stop"), reason.clone()).await;
    let path = format!("/fhir/MedicationRequest/{id}");
    let active = with(staff.get(&path).await, "status", "active").to_string();
    assert!(node.call("PUT", &path, Some(&staff.token()), &active).await.status.is_success());
    assert!(staff.send(DISPENSE, &request(&patient, &product, units(1))).await.text().contains("Allergy"));
    let ban = staff.order(&patient, json!({ "doNotPerform": true })).await;
    assert_eq!(staff.get(&format!("/v1/prescriptions?patient={patient}")).await["lines"][0]["is_prohibition"], true);
    let nurse = node.token_of(MemberId(HOSPITAL), &[StaffRole::Nurse], PurposeOfUse::Treat);
    for path in [format!("/v1/prescriptions/{id}/resume"), format!("/v1/prescriptions/{ban}/stop")] {
        assert_eq!(node.call("POST", &path, Some(&nurse), &reason.to_string()).await.status, 403);
        let chosen = with(request(&patient, &product, units(1)), "prescription", id.clone());
        assert_eq!(staff.refusal(DISPENSE, chosen).await, "prescription.stopped-or-expired");
        staff.post(&path, reason.clone()).await;
    }
    assert_eq!(staff.answer(&patient, &product, 1).await, "matches");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_fill_has_its_own_limit_and_only_handovers_count() {
    let node = region().await;
    let (staff, product) = counter(&node).await;
    let repeats = with(with(tabs(10), "numberOfRepeatsAllowed", 5), "initialFill", tabs(5));
    let weekly = with(repeats.clone(), "dispenseInterval", json!({ "value": 1, "code": "wk" }));
    for (terms, earlier, available) in
        [(&repeats, None, 5), (&repeats, Some(-2), 10), (&weekly, Some(-5), 0), (&weekly, Some(-8), 10)]
    {
        let patient = staff.patient().await;
        let id = staff.order(&patient, json!({ "dispenseRequest": terms })).await;
        if let Some(day) = earlier {
            staff.report_fill(&patient, "completed", reference(&id), (5, day)).await;
        }
        assert_eq!(
            staff.send(DISPENSE, &request(&patient, &product, packs(2))).await.json()["available_units"],
            available
        );
        assert!(available == 0 || staff.answer(&patient, &product, available).await == "matches");
        assert_eq!(staff.answer(&patient, &product, 1).await, "too-much");
    }
    for status in ["preparation", "in-progress", "on-hold", "stopped", "cancelled", "completed"] {
        let patient = staff.patient().await;
        staff.report_fill(&patient, status, json!({ "identifier": numbered("9")["identifier"][0] }), (5, 0)).await;
        staff.order(&patient, numbered("9")).await;
        staff.report_fill(&patient, status, reference(&staff.order(&patient, numbered("9")).await), (3, 0)).await;
        assert_eq!(staff.lines(&patient).await[0]["remaining"], if status == "completed" { 12.0 } else { 20.0 });
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_ban_on_substitutes_is_found_in_any_coding() {
    let node = region().await;
    let (staff, product) = counter(&node).await;
    let other = staff.counted(2, tablets("Examplol")).await;
    staff.map(None, json!([{ "product": product }, { "product": other }])).await;
    let code =
        |code| json!({ "system": "http://terminology.hl7.org/CodeSystem/v3-substanceAdminSubstitution", "code": code });
    let mut order = coded(&product);
    order["medicationCodeableConcept"]["coding"]
        .as_array_mut()
        .unwrap()
        .push(json!({ "system": "urn:example:his", "code": "X1" }));
    for (concept, expected) in [
        (json!({ "coding": [{ "code": "0" }, code("N")] }), "not-prescribed"),
        (json!({ "text": "不可替换" }), "not-compared"),
        (json!({ "coding": [code("G")] }), "matches"),
    ] {
        let patient = staff
            .patient_with(json!([with(order.clone(), "substitution", json!({ "allowedCodeableConcept": concept }))]))
            .await;
        assert_eq!(
            [staff.answer(&patient, &other, 1).await, staff.answer(&patient, &product, 1).await],
            [expected, "matches"]
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_word_for_a_pack_compares_only_if_it_is_the_whole_pack() {
    let node = region().await;
    let (staff, _) = counter(&node).await;
    let sizes =
        [("100片/瓶", "瓶"), ("10 tablets", "Packung"), ("100 mL", "bottle"), ("50片/瓶*2瓶", "瓶"), ("10片/盒", "瓶")];
    for (number, (size, unit)) in (2..).zip(sizes) {
        let product = staff.counted(number, with(tablets("Samplol"), "pack_size", size)).await;
        let patient = staff
            .patient_with(json!([with(
                coded(&product),
                "dispenseRequest",
                json!({ "quantity": { "value": 1, "unit": unit } })
            )]))
            .await;
        assert_eq!(
            staff.send(DISPENSE, &request(&patient, &product, packs(1))).await.status == 201,
            number < 5,
            "{size}"
        );
        staff.refusal(DISPENSE, request(&patient, &product, packs(1))).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn different_medicines_are_not_compared_until_a_pharmacist_confirms() {
    let node = region().await;
    let (staff, product) = counter(&node).await;
    let linked = staff.counted(2, tablets("Glipizide")).await;
    let mapped = staff.counted(3, tablets("Warfarin")).await;
    let alone = staff.counted(4, with(tablets("Examplol"), "strength", "10 mg")).await;
    let mapping = |products| json!({ "system": "urn:example:his", "code": "X1", "products": products });
    for (path, body, given) in [
        ("/v1/medicines/link?", json!({ "product": product, "other": linked, "is_same": true }), &linked),
        ("/v1/prescription-codes?", mapping(json!([{ "product": product }, { "product": mapped }])), &mapped),
        ("/v1/prescription-codes?name=Examplol+5mg&", mapping(json!([{ "product": alone }])), &alone),
    ] {
        let patient = staff.patient_with(json!([{}])).await;
        assert_eq!(staff.refusal(&format!("{path}confirm=false"), body.clone()).await, "request.medicines-differ");
        assert_eq!(staff.answer(&patient, given, 1).await, "not-prescribed");
        assert_eq!(warnings(&staff.send(path, &body).await), "medicines-differ");
        assert_eq!(staff.get("/v1/stock/tasks").await.to_string().contains("unconfirmed"), *given != alone);
        assert_eq!(staff.answer(&patient, given, 1).await, "not-compared");
        staff.post(&format!("{path}confirm=true"), body).await;
        assert_eq!(staff.answer(&patient, given, 1).await, "matches");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dosage_is_worded_in_full_or_not_at_all() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let weekly = json!({
        "text": "after food", "doseAndRate": [{ "doseQuantity": { "value": 3.0, "unit": "Tablet" } }],
        "timing": { "repeat": { "frequency": 1, "period": 1, "periodUnit": "wk" } }, "patientInstruction": "Never daily",
    });
    let unworded = ["See the prescription", "详见处方"];
    for (dosage, expected) in [
        (
            weekly.clone(),
            [
                "3 tablets each time, once a week (after food). Never daily",
                "每次 3 片，每周 1 次（after food）。Never daily",
            ],
        ),
        (with(weekly.clone(), "timing", json!({ "code": { "coding": [{ "code": "17" }] } })), unworded),
        (with(weekly.clone(), "timing", json!({ "repeat": { "frequency": 2, "period": 1 } })), unworded),
        (with(weekly.clone(), "text", "每日1次"), unworded),
        (with(weekly, "extension", json!([{ "url": "urn:example:skin-test", "valueBoolean": true }])), unworded),
    ] {
        let lines = staff.lines(&staff.patient_with(json!([{ "dosageInstruction": [dosage] }])).await).await;
        assert_eq!([&lines[0]["dosage"], &lines[0]["dosage_zh"]], expected);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_transaction_skips_the_prescriptions_that_cannot_be_stored_on_request() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let patient = staff.patient().await;
    let valid = json!({
        "resourceType": "MedicationRequest", "status": "active", "intent": "order",
        "subject": { "reference": format!("Patient/{patient}") }, "medicationCodeableConcept": { "text": "Examplol" },
    });
    let resources = [
        with(valid.clone(), "note", json!([])),
        with(valid.clone(), "subject", json!({ "reference": "Patient/elsewhere" })),
        with(valid.clone(), "dispenseRequest", tabs(0)),
        with(valid, "priorPrescription", json!({ "reference": "urn:uuid:1" })),
    ];
    let entry = |(at, it)| json!({ "fullUrl": format!("urn:uuid:{at}"), "resource": it, "request": { "method": "POST", "url": "MedicationRequest" } });
    let bundle = json!({ "resourceType": "Bundle", "type": "transaction", "entry": resources.iter().enumerate().map(entry).collect::<Value>() });
    assert!(staff.send("/fhir", &bundle).await.status.is_client_error());
    let done = staff.send("/fhir?skip-unsupported=true", &bundle).await;
    assert_eq!((warnings(&done), done.text().matches("204 No Content").count()), ("prescription-skipped", 3));
    assert_eq!(staff.lines(&patient).await.len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_search_by_day_uses_the_nodes_time_zone() {
    let node =
        TestNode::region_with(&crate::jobs::unlimited(), |config| config.time_zone = Some("Pacific/Kiritimati".into()))
            .await;
    let staff = Staff::of(&node, HOSPITAL);
    let patient = staff.patient_with(json!([{ "authoredOn": "2026-11-30T10:30:00Z" }])).await;
    for (date, total) in [("2026-11-30", 0), ("2026-12-01", 1), ("2026-12-01T00:30:00", 1)] {
        assert_eq!(
            staff.get(&format!("/fhir/MedicationRequest?patient={patient}&authoredon={date}")).await["total"],
            total
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn half_an_ampoule_is_dispensed_as_one_and_its_rest_must_fit_into_it() {
    let node = region().await;
    let (staff, _) = counter(&node).await;
    let product =
        staff.counted(2, json!({ "name_zh": "示例注射液", "strength": "1ml:10mg", "pack_size": "10支/盒" })).await;
    let half = with(coded(&product), "dispenseRequest", json!({ "quantity": { "value": 0.5, "unit": "支" } }));
    let one = request(&staff.patient_with(json!([half])).await, &product, json!({ "value": 1, "unit": "unit" }));
    let id = staff.post(DISPENSE, one.clone()).await["id"].clone();
    assert_eq!(staff.refusal(DISPENSE, one).await, "prescription.too-much");
    for (amount, status) in [("5ml", 400), ("2支", 400), ("0.5 mL", 200), ("0.5支", 200)] {
        assert_eq!(
            staff.send("/v1/dispensings/discard", &json!({ "dispensing": id, "amount": amount })).await.status,
            status,
            "{amount}"
        );
    }
}
