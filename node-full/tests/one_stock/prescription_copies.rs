//! Resent, changed and retyped copies of one prescription.

use super::{
    prescription_terms::{STOPPED, coded, counter, numbered, reference, tabs},
    prescriptions::{DISPENSE, request, with},
    region, tablets, units,
};
use serde_json::{Value, json};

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
