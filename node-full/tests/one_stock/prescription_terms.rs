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

const STOPPED: &str = "stopped-or-expired";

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
    async fn answer(self, patient: &str, product: &str, count: u64) -> String {
        let response = self.send(DISPENSE, &request(patient, product, units(count))).await;
        response.json()["prescription_check"]["result"]
            .as_str()
            .map_or_else(|| response.code().replace("prescription.", ""), Into::into)
    }

    async fn patient_with(self, orders: Value) -> String {
        let patient = self.patient().await;
        for order in orders.as_array().unwrap() {
            self.order(&patient, order.clone()).await;
        }
        patient
    }

    /// Replaces a text in a stored order.
    async fn amend_order(self, id: &str, old: &str, new: &str) {
        let path = format!("/fhir/MedicationRequest/{id}");
        let changed = self.get(&path).await.to_string().replace(old, new);
        assert!(self.node.call("PUT", &path, Some(&self.token()), &changed).await.status.is_success());
    }

    pub(super) fn day(self, offset: i32) -> String {
        format_day(Day(self.node.node.local_day(self.node.node.clock().now()).0.saturating_add_signed(offset)))
    }

    async fn report_fill(self, patient: &str, status: &str, prescription: Value, (count, day): (u64, i32)) {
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

fn numbered(number: &str) -> Value {
    json!({ "identifier": [{ "system": "urn:example:orders", "value": number }] })
}

fn reference(id: &str) -> Value {
    json!({ "reference": format!("MedicationRequest/{id}") })
}

fn coded(product: &str) -> Value {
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
async fn another_medicine_under_one_identifier_is_a_question_only_if_it_may_be_a_change() {
    let node = region().await;
    let (staff, product) = counter(&node).await;
    let stronger = staff.counted(2, with(tablets("Examplol"), "strength", "10 mg")).await;
    let other = staff.counted(3, tablets("Glipizide")).await;
    let line = |product: &str, day| {
        with(with(coded(product), "identifier", numbered("7")["identifier"].clone()), "authoredOn", staff.day(day))
    };
    let uncoded = with(line(&other, -1), "medicationCodeableConcept", json!({ "text": "As before" }));
    for (second, expected) in [
        (line(&other, -1), "matches"),
        (line(&stronger, -2), "matches"),
        (line(&other, 0), "not-compared"),
        (line(&stronger, -1), "not-compared"),
        (with(uncoded, "status", "stopped"), "not-compared"),
    ] {
        let patient = staff.patient_with(json!([line(&product, -1), second])).await;
        assert_eq!(staff.answer(&patient, &product, 1).await, expected, "{second}");
    }
    let patient = staff.patient().await;
    staff.amend_order(&staff.order(&patient, line(&product, 0)).await, &product, &other).await;
    staff.order(&patient, line(&product, 0)).await;
    assert_eq!(
        [staff.answer(&patient, &product, 1).await, staff.answer(&patient, &other, 1).await],
        ["not-compared", "matches"]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_change_reaches_derived_orders_and_earlier_fills() {
    let node = region().await;
    let (staff, product) = counter(&node).await;
    let stronger = staff.counted(2, with(tablets("Examplol"), "strength", "10 mg")).await;
    let patient = staff.patient().await;
    let terms = with(coded(&product), "dosageInstruction", json!([{ "text": "Two a day" }]));
    let parent = staff.order(&patient, terms.clone()).await;
    let derived = with(terms, "basedOn", json!([reference(&parent)]));
    staff.order(&patient, derived.clone()).await;
    staff.amend_order(&parent, "Two", "One").await;
    staff.order(&patient, with(derived, "identifier", numbered("late")["identifier"].clone())).await;
    assert_eq!(
        staff.post(DISPENSE, request(&patient, &product, units(1))).await["prescription_check"]["prescription"],
        parent
    );
    staff.amend_order(&parent, &product, &stronger).await;
    assert_eq!(
        [staff.answer(&patient, &product, 1).await, staff.answer(&patient, &stronger, 1).await],
        ["not-compared"; 2]
    );

    let patient = staff.patient_with(json!([numbered("7")])).await;
    assert_eq!(staff.answer(&patient, &product, 20).await, "matches");
    staff.order(&patient, with(coded(&stronger), "identifier", numbered("7")["identifier"].clone())).await;
    assert_eq!(staff.answer(&patient, &stronger, 1).await, "not-compared");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_after_an_emergency_supply_does_not_supply_it_again() {
    let node = region().await;
    let (staff, product) = counter(&node).await;
    let other = staff.counted(2, tablets("Glipizide")).await;
    let expired = json!([{ "authoredOn": staff.day(-100) }]);
    for (earlier, given, is_undone, expected) in [
        (json!([]), &product, false, "not-compared"),
        (expired, &product, false, "not-compared"),
        (json!([]), &product, true, "matches"),
        (json!([]), &other, false, "matches"),
    ] {
        let patient = staff.patient_with(earlier).await;
        let done =
            staff.post(DISPENSE, with(request(&patient, given, units(5)), "override_reason", "Verbal order")).await;
        if is_undone {
            staff.post("/v1/dispensings/undo", json!({ "dispensing": done["id"], "code": "" })).await;
        }
        staff.order(&patient, numbered("A")).await;
        assert_eq!(staff.answer(&patient, &product, 15).await, "matches");
        assert_eq!(staff.answer(&patient, &product, 5).await, expected);
        staff.order(&patient, numbered("B")).await;
        assert_eq!(staff.answer(&patient, &product, 20).await, "matches");
    }
    let patient = staff.patient_with(json!([{ "status": "completed" }, unmapped()])).await;
    staff.post(DISPENSE, with(request(&patient, &product, units(20)), "override_reason", "New code")).await;
    staff
        .post("/v1/prescription-codes", json!({ "system": "", "code": "X2", "products": [{ "product": product }] }))
        .await;
    assert_eq!(staff.answer(&patient, &product, 1).await, "not-compared");

    let patient = staff.patient().await;
    staff.post(DISPENSE, with(request(&patient, &product, units(2)), "override_reason", "Verbal order")).await;
    staff.order(&patient, json!({ "dispenseRequest": with(tabs(3), "numberOfRepeatsAllowed", 5) })).await;
    assert!(staff.get(&format!("/v1/prescriptions?patient={patient}")).await.to_string().contains("not deducted: 2"));
    assert_eq!(staff.answer(&patient, &product, 2).await, "not-compared");
    assert_eq!(staff.answer(&patient, &product, 1).await, "matches");

    let patient = staff.patient().await;
    for _ in 0..2 {
        staff.post(DISPENSE, with(request(&patient, &product, units(20)), "override_reason", "Verbal order")).await;
    }
    for (number, expected) in [("A", "not-compared"), ("B", "not-compared"), ("C", "matches")] {
        staff.order(&patient, numbered(number)).await;
        assert_eq!(staff.answer(&patient, &product, 20).await, expected);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_line_without_its_old_number_escapes_neither_a_stop_nor_a_fill() {
    let node = region().await;
    let (staff, product) = counter(&node).await;
    for (numbers, given, is_typo, expected, remark) in [
        ([None, None], 0, false, STOPPED, "Rash"),
        ([None, None], 0, true, "matches", "[]"),
        ([None, None], 2, true, "not-compared", "voided"),
        ([Some("X"), Some("R1")], 2, true, "not-compared", "voided"),
        ([Some("R1"), Some("R1")], 4, true, "matches", "[]"),
    ] {
        let patient = staff.patient().await;
        let enter = async |number, count| {
            let lines = json!([{ "product": product, "quantity": units(count) }]);
            let done =
                staff.post("/v1/prescriptions", json!({ "patient": patient, "number": number, "lines": lines })).await;
            done["ids"][0].as_str().unwrap().to_owned()
        };
        let id = enter(numbers[0], 2).await;
        if given > 0 {
            staff.post(DISPENSE, with(request(&patient, &product, units(given)), "override_reason", "On paper")).await;
        }
        staff.post(&format!("/v1/prescriptions/{id}/stop?typing_error={is_typo}"), json!({ "reason": "Rash" })).await;
        let id = enter(numbers[1], 5).await;
        let listed = staff.get(&format!("/v1/prescriptions?patient={patient}&id={id}")).await;
        assert!(listed["lines"][0]["remarks"].to_string().contains(remark), "{listed}");
        assert_eq!(staff.answer(&patient, &product, 1).await, expected, "{numbers:?} {given}");
        let renewal = enter(Some("R2"), 3).await;
        let sent = staff.send(DISPENSE, &with(request(&patient, &product, units(3)), "prescription", renewal)).await;
        assert_eq!(sent.status.is_success(), numbers[0].is_some() || given > 0, "{numbers:?} {given}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn lines_without_a_common_number_may_be_one_prescription() {
    let node = region().await;
    let (staff, product) = counter(&node).await;
    let stronger = staff.counted(2, with(tablets("Examplol"), "strength", "10 mg")).await;
    let patient = staff.patient().await;
    for (product, expected) in [(&product, "matches"), (&stronger, "not-compared")] {
        staff.prescribe(&patient, product, units(1)).await;
        assert_eq!(staff.answer(&patient, product, 1).await, expected);
    }
    let other = staff.counted(3, tablets("Glipizide")).await;
    let stronger = staff.counted(7, with(tablets("Examplol"), "strength", "10 mg")).await;
    for (steps, is_match) in [
        ("type stop send", false),
        ("send type stop", false),
        ("type fill type", false),
        ("type fill send", false),
        ("send fill type", false),
        ("type cancel", false),
        ("type send replace", false),
        ("type send swap", false),
        ("type send reduce", false),
        ("bare fill P1", false),
        ("P1 stop bare", false),
        ("bare-cancel P1", false),
        ("send bare-cancel", false),
        ("send fill bare", false),
        ("cancel mistyped", false),
        ("P1 fill p-01", false),
        ("old-cancel type", false),
        ("old-cancel P1", false),
        ("08:00 fill bare", false),
        ("08:00 stop bare", false),
        ("08:00 cancel-by-put bare", false),
        ("bare fill bare-more", false),
        ("bare stop bare-more", false),
        ("yesterday fill RX10235", false),
        ("yesterday fill 10234", false),
        ("yesterday stop P1", false),
        ("yesterday fill P1", true),
        ("send stop new", true),
        ("send swap RX12345", false),
        ("RX12345 send swap", false),
        ("bare bare-less", false),
        ("P1 fill P10", true),
        ("type send", true),
        ("old-send replace type", false),
        ("old-send swap type", false),
        ("old-send fill 12345", false),
        ("old-send fill type", true),
        ("send substitute", false),
        ("substitute send", false),
        ("send substitute cover", false),
        ("send active@08 reduced-at-nine active@08", false),
        ("send duplicate cancel-by-put touch", false),
        ("send cancelled@09 active@08", false),
        ("send cancel-by-put active@08", false),
        ("send cancelled@09 active@10", true),
        ("earlier fill type", false),
        ("earlier stop send", false),
        ("last-week fill type", true),
        ("last-week stop send", false),
        ("old-cancel RX21345", false),
        ("old-cancel 2345", false),
        ("RX12345 fill RZ12345", false),
        ("emergency type send", false),
        ("send bare-less", false),
        ("type uncoded", false),
        ("08:00 fill 08:05", false),
        ("RZ12345 replace-by-number", false),
        ("type replace-by-number", false),
        ("P1 replace-by-number", true),
        ("RX12345 cancel new", true),
        ("unmapped type", true),
        ("unmapped stop type", false),
        ("type cancel-unmapped", false),
        ("earlier fill expire void type", false),
    ] {
        let patient = staff.patient().await;
        let paper = json!({ "patient": patient, "lines": [{ "product": product, "quantity": units(2) }] });
        let sent = with(with(numbered("RX12345"), "dispenseRequest", tabs(2)), "authoredOn", staff.day(0));
        let bare = with(sent.clone(), "identifier", Value::Null);
        let cancelled = |order: &Value| with(order.clone(), "status", "cancelled");
        let mut id = Value::Null;
        let mut sent_id = String::new();
        for step in steps.split(' ') {
            match step {
                "send" => {
                    sent_id = staff.order(&patient, sent.clone()).await;
                    id = json!(sent_id);
                }
                "old-send" => sent_id = staff.order(&patient, with(sent.clone(), "authoredOn", staff.day(-5))).await,
                "duplicate" => id = staff.order(&patient, sent.clone()).await.into(),
                "cover" => {
                    drop(staff.order(&patient, with(coded(&stronger), "identifier", json!([{ "value": "B" }]))).await)
                }
                "reduced-at-nine" => {
                    let meta = json!({ "lastUpdated": format!("{}T09:00:00Z", staff.day(-1)) });
                    staff.order(&patient, with(with(sent.clone(), "dispenseRequest", tabs(1)), "meta", meta)).await;
                }
                "touch" => staff.amend_order(&sent_id, "active", "active").await,
                "substitute" => drop(
                    staff
                        .post(DISPENSE, with(request(&patient, &stronger, units(1)), "override_reason", "Shortage"))
                        .await,
                ),
                _ if step.contains('@') => {
                    let (status, hour) = step.split_once('@').unwrap();
                    let path = format!("/fhir/MedicationRequest/{sent_id}");
                    let mut order = with(staff.get(&path).await, "status", status);
                    order["meta"]["lastUpdated"] = format!("{}T{hour}:00:00Z", staff.day(-1)).into();
                    let headers = [("authorization", &*staff.token())];
                    assert!(node.call_with("PUT", &path, &headers, &order.to_string()).await.status.is_success());
                }
                "bare" => id = staff.order(&patient, bare.clone()).await.into(),
                "bare-more" => drop(staff.order(&patient, with(bare.clone(), "dispenseRequest", tabs(3))).await),
                "cancel-by-put" => staff.amend_order(id.as_str().unwrap(), "active", "cancelled").await,
                "yesterday" => {
                    let paper = with(with(paper.clone(), "number", "RX10234"), "authored_on", staff.day(-1));
                    id = staff.post("/v1/prescriptions", paper).await["ids"][0].clone();
                }
                "bare-less" => drop(staff.order(&patient, with(bare.clone(), "dispenseRequest", tabs(1))).await),
                "08:00" | "08:05" => {
                    let time = format!("{}T{step}:00Z", staff.day(-1));
                    id = staff.order(&patient, with(bare.clone(), "authoredOn", time)).await.into();
                }
                "replace-by-number" => {
                    let prior = json!({ "identifier": sent["identifier"][0] });
                    staff.order(&patient, with(coded(&other), "priorPrescription", prior)).await;
                }
                "uncoded" => drop(
                    staff.order(&patient, json!({ "medicationCodeableConcept": { "text": "Examplol 10 mg" } })).await,
                ),
                "new" => drop(staff.order(&patient, numbered("B")).await),
                "emergency" => drop(
                    staff
                        .post(DISPENSE, with(request(&patient, &product, units(2)), "override_reason", "Verbal"))
                        .await,
                ),
                "bare-cancel" => drop(staff.order(&patient, cancelled(&bare)).await),
                "old-cancel" => drop(staff.order(&patient, with(cancelled(&sent), "authoredOn", staff.day(-2))).await),
                "replace" => {
                    drop(staff.order(&patient, with(coded(&other), "priorPrescription", reference(&sent_id))).await)
                }
                "swap" => staff.amend_order(&sent_id, "X1", "X9").await,
                "reduce" => staff.amend_order(&sent_id, r#""value":2"#, r#""value":1"#).await,
                "cancel" => drop(staff.order(&patient, cancelled(&sent)).await),
                "fill" => assert_eq!(staff.answer(&patient, &product, 2).await, "matches"),
                "unmapped" => id = staff.order(&patient, unmapped()).await.into(),
                "cancel-unmapped" => drop(staff.order(&patient, with(unmapped(), "status", "cancelled")).await),
                "expire" => drop(staff.post("/v1/settings", json!({ "prescription_days": 1 })).await),
                "stop" | "void" => {
                    let path =
                        format!("/v1/prescriptions/{}/stop?typing_error={}", id.as_str().unwrap(), step == "void");
                    staff.post(&path, json!({ "reason": "Rash" })).await;
                }
                _ => {
                    let day =
                        [("earlier", -2), ("last-week", -7)].iter().find(|it| it.0 == step).map(|it| staff.day(it.1));
                    let paper = with(paper.clone(), "number", json!((day.is_none() && step != "type").then_some(step)));
                    id =
                        staff.post("/v1/prescriptions", with(paper, "authored_on", json!(day))).await["ids"][0].clone();
                }
            }
        }
        assert_eq!(staff.answer(&patient, &product, 2).await == "matches", is_match, "{steps}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn retyping_a_line_neither_ends_a_stop_for_an_allergy_nor_supplies_it_again() {
    let node = region().await;
    let (staff, product) = counter(&node).await;
    let stronger = staff.counted(2, with(tablets("Examplol"), "strength", "10 mg")).await;
    for (reason, is_filled, next, expected) in [
        ("Typo", false, &product, "matches"),
        ("Typo", false, &stronger, "matches"),
        ("Typo", true, &stronger, "not-compared"),
        ("青霉素过敏", false, &product, STOPPED),
        ("Rash", false, &product, STOPPED),
        ("Allergy", false, &stronger, "not-compared"),
    ] {
        let patient = staff.patient().await;
        let paper = |product: &str, count| json!({ "patient": patient, "number": "R1", "lines": [{ "product": product, "quantity": units(count) }] });
        let id = staff.post("/v1/prescriptions", paper(&product, 5)).await["ids"][0].clone();
        assert!(!is_filled || staff.answer(&patient, &product, 5).await == "matches");
        let path = |id: &str, is_typo| format!("/v1/prescriptions/{id}/stop?typing_error={is_typo}");
        let (id, body) = (id.as_str().unwrap(), json!({ "reason": reason }));
        staff.post(&path(id, reason == "Typo"), body.clone()).await;
        assert_eq!(staff.send(&path(id, true), &body).await.status.is_success(), reason == "Typo");
        assert_ne!(staff.answer(&patient, &product, 1).await, "matches");
        staff.post("/v1/prescriptions", paper(next, 6)).await;
        assert_eq!(staff.answer(&patient, next, 1).await, expected, "{reason} {next}");
        let sent = staff.order(&patient, with(coded(next), "identifier", numbered("R1")["identifier"].clone())).await;
        assert_eq!(staff.refusal(&path(&sent, true), body).await, "request.parameter");
        assert_eq!(staff.answer(&patient, next, 1).await, expected, "sent: {reason} {next}");
    }
}

fn unmapped() -> Value {
    with(numbered("7"), "medicationCodeableConcept", json!({ "coding": [{ "code": "X2" }] }))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stop_questions_another_strength_or_code_of_its_order() {
    let node = region().await;
    let (staff, product) = counter(&node).await;
    let stronger = staff.counted(2, with(tablets("Examplol"), "strength", "10 mg")).await;
    let other = staff.counted(3, tablets("Glipizide")).await;
    for (first, next, expected) in [
        (numbered("7"), &stronger, "not-compared"),
        (unmapped(), &product, "not-compared"),
        (numbered("7"), &other, "matches"),
    ] {
        for relation in ["identifier", "priorPrescription"] {
            let patient = staff.patient().await;
            let id = staff.order(&patient, first.clone()).await;
            staff.post(&format!("/v1/prescriptions/{id}/stop"), json!({ "reason": "Allergy" })).await;
            let related = first.get(relation).cloned().unwrap_or_else(|| reference(&id));
            staff.order(&patient, with(coded(next), relation, related)).await;
            assert_eq!(staff.answer(&patient, next, 1).await, expected, "{first} {relation}");
            staff.post(&format!("/v1/prescriptions/{id}/resume"), json!({ "reason": "Cleared" })).await;
            assert_eq!(staff.answer(&patient, next, 1).await, "matches");
        }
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
