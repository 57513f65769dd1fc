//! Counted stock at the counter and on the shelf: units, scanned boxes, returns, holds and stocktakes.

use super::{
    HOSPITAL, OTHER_HOSPITAL, REGULATOR, Staff, batch_code, gtin, pack_code, region, tablets, trace_code, units,
    warnings,
};
use crate::{stock_balance::fields, test_node::TestNode};
use medproof_basics::caller::{PurposeOfUse, StaffRole};
use medproof_core::identity::MemberId;
use serde_json::{Value, json};

/// Receives three counted boxes of ten tablets, and returns their product and a patient.
pub(super) async fn three_boxes(staff: Staff<'_>) -> (String, String) {
    staff
        .receive(json!([{ "code": batch_code(&gtin(1), "L1"), "quantity": 3, "medicine": tablets("Examplol") }]))
        .await;
    (gtin(1), staff.patient().await)
}

pub(super) async fn holds(staff: Staff<'_>) -> Vec<Value> {
    staff.get("/v1/stock/quarantine").await["holds"].as_array().unwrap().clone()
}

fn as_person(node: &TestNode, name: &str) -> String {
    node.token_as(MemberId(HOSPITAL), name, &[StaffRole::Pharmacist], PurposeOfUse::Treat)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_quantity_has_a_unit_and_more_than_the_books_needs_a_confirmation() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let (product, patient) = three_boxes(staff).await;
    let request =
        |quantity: Value| json!({ "patient": patient, "code": batch_code(&product, "L1"), "quantity": quantity });
    let given = staff.post("/v1/dispensings", request(units(4))).await;
    assert_eq!((&given["quantity"]["text_en"], &given["quantity"]["text_zh"]), (&json!("4 tablets"), &json!("4 片")));
    assert_eq!(staff.get("/v1/stock/lines").await["lines"][0]["on_hand"]["text_zh"], "2 盒 + 6 片");
    assert_eq!(
        staff.refusal("/v1/dispensings", request(json!({ "value": 1, "unit": "ampoule" }))).await,
        "request.parameter"
    );
    let mut too_many = request(units(30));
    assert_eq!(staff.refusal("/v1/dispensings", too_many.clone()).await, "request.stock-short");
    too_many["allow_shortfall"] = json!(true);
    let short = staff.post("/v1/dispensings", too_many).await;
    assert_eq!((staff.balanced_units(&product).await, staff.alerts("node.stock.shortfall").await.len()), (0, 1));
    staff.post("/v1/dispensings/undo", json!({ "dispensing": short["id"] })).await;
    assert_eq!(staff.balanced_units(&product).await, 26);

    staff
        .receive(json!([{ "code": batch_code(&gtin(2), "L1"), "quantity": 3, "medicine": { "name_en": "No size" } }]))
        .await;
    let unsized_box =
        json!({ "patient": patient, "code": batch_code(&gtin(2), "L1"), "quantity": { "value": 1, "unit": "unit" } });
    assert_eq!(staff.refusal("/v1/dispensings", unsized_box).await, "request.pack-size-needed");
    assert_eq!(fields(&staff.get("/v1/stock/tasks").await["tasks"], &["kind"]), json!([["unknown-pack-size"]]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_counted_box_is_recorded_at_the_counter_and_counted_once() {
    let node = region().await;
    let (staff, other) = (Staff::of(&node, HOSPITAL), Staff::of(&node, OTHER_HOSPITAL));
    let (product, patient) = three_boxes(staff).await;
    staff.post("/v1/medicines/link", json!({ "product": product, "other": trace_code(1, 0).0, "is_same": true })).await;
    let code = trace_code(1, 1).1;
    assert_eq!(staff.verdict(&code, "dispenser").await["counted_lots"][0]["lot"], "L1");
    assert_eq!(
        staff.refusal("/v1/dispensings", json!({ "patient": patient, "code": code })).await,
        "request.batch-needed"
    );
    staff.post("/v1/dispensings", json!({ "patient": patient, "code": code, "lot": "L1" })).await;
    assert_eq!(
        (staff.balanced_units(&product).await, &staff.verdict(&code, "holder").await["overall"]),
        (20, &json!("ok"))
    );
    assert_eq!(
        staff.refusal("/v1/dispensings", json!({ "patient": patient, "code": code, "lot": "L1" })).await,
        "rules.state.dispensed-pack"
    );

    let copied = pack_code(&product, "L1", "COPY");
    other.receive(json!([{ "code": copied }])).await;
    other.post("/v1/dispensings", json!({ "patient": other.patient().await, "code": copied })).await;
    assert_eq!(
        staff.refusal("/v1/dispensings", json!({ "patient": patient, "code": copied })).await,
        "rules.state.dispensed-pack"
    );
    for serial in ["A", "B"] {
        staff.post("/v1/dispensings", json!({ "patient": patient, "code": pack_code(&product, "L1", serial) })).await;
    }
    staff.refusal("/v1/dispensings", json!({ "patient": patient, "code": pack_code(&product, "L1", "C") })).await;
    assert_eq!(staff.balanced_units(&product).await, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_stock_card_names_people_and_papers_and_shows_a_counted_box_once() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let (product, patient) = three_boxes(staff).await;
    let scanned = pack_code(&product, "L1", "A");
    staff
        .post("/v1/goods-in", json!({ "supplier": "Example", "delivery_note": "DN-1", "lines": [{ "code": scanned }] }))
        .await;
    let counted = pack_code(&product, "L1", "B");
    staff.post("/v1/dispensings", json!({ "patient": patient, "code": counted, "quantity": units(4) })).await;
    staff.post("/v1/packs/return-outside?supplier=Example&delivery_note=R-1", json!([scanned])).await;
    let mut rows = Vec::new();
    for offset in 0..4 {
        let card = staff.get(&format!("/v1/stock/card?product={product}&most=1&offset={offset}")).await;
        let entry = &card["entries"][0];
        assert!(entry["staff"].is_string(), "{entry}");
        rows.push(json!([entry["kind"], entry["document"], entry["balance"]["value"], card["next"]]));
    }
    let expected = json!([
        ["returned", "Example · R-1", 26, 1],
        ["dispensed", "B", 36, 2],
        ["received", "Example · DN-1", 40, 3],
        ["received", null, 30, null],
    ]);
    assert_eq!(json!(rows), expected);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_notice_reaches_records_with_a_spaced_number_or_none() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let (product, patient) = three_boxes(staff).await;
    let vaccination = json!({
        "resourceType": "Immunization", "status": "completed", "vaccineCode": { "text": "Example" }, "lotNumber": "L 1",
        "patient": { "reference": format!("Patient/{patient}") }, "occurrenceDateTime": "2026-01-05",
    });
    assert_eq!(staff.send("/fhir/Immunization", &vaccination).await.status, 201);
    assert_eq!(staff.progress(&product, "L1").await["patients"]["affected"], 1);
    let recalled = async || {
        let batches = ["l 1", ""].map(|lot| json!({ "product": product, "lot": lot }));
        fields(&staff.post("/v1/my/batches", json!({ "batches": batches })).await["findings"], &["is_recalled"])
    };
    staff.notice(&product, "L1").await;
    assert_eq!(recalled().await, json!([[true], [false]]));
    staff.post("/v1/recalls/notices", json!({ "product": product, "issuer": "Example Pharma" })).await;
    assert_eq!(recalled().await, json!([[true], [true]]));
}

#[tokio::test(flavor = "multi_thread")]
async fn without_a_quorum_a_counted_box_is_dispensed_and_recorded_later() {
    let mut node = region().await;
    let (product, patient) = three_boxes(Staff::of(&node, HOSPITAL)).await;
    node.stop_consensus().await;
    let request = json!({ "patient": patient, "code": pack_code(&product, "L1", "A"), "quantity": units(6) });
    let staff = Staff::of(&node, HOSPITAL);
    let response = staff.send("/v1/dispensings", &request).await;
    assert_eq!((response.status.as_u16(), warnings(&response)), (202, "serial-not-checked"), "{}", response.text());
    assert_eq!(staff.refusal("/v1/dispensings", request).await, "rules.quantity.over");
    assert_eq!(staff.progress(&product, "L1").await["patients"]["affected"], 1);
    let node = node.restarted().await;
    node.app.services.resume_jobs().await;
    let staff = Staff::of(&node, HOSPITAL);
    assert_eq!(staff.balanced_units(&product).await, 24);
    assert_eq!(staff.verdict(&pack_code(&product, "L1", "A"), "holder").await["axes"]["quantity_left"], 4);
    assert_eq!(staff.get(&format!("/fhir/MedicationDispense?patient={patient}")).await["total"], 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn returns_and_holds_stack_until_each_is_released() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let (product, patient) = three_boxes(staff).await;
    let given = staff
        .post("/v1/dispensings", json!({ "patient": patient, "code": batch_code(&product, "L1"), "amount": 1 }))
        .await;
    let returned = |count| json!({ "dispensing": given["id"], "quantity": units(count) });
    staff.post("/v1/dispensings/return", returned(8)).await;
    assert_eq!(staff.refusal("/v1/dispensings/return", returned(3)).await, "rules.quantity.over");
    let record = staff.get(&format!("/fhir/MedicationDispense/{}", given["record"].as_str().unwrap())).await;
    assert_eq!(record["quantity"], json!({ "value": 2, "unit": "tablet" }));
    assert_eq!((staff.balanced_units(&product).await, staff.units(&product, "usable").await), (28, 20));
    staff.post("/v1/stock/holds", json!({ "reason": "documents", "lines": [{ "product": product }] })).await;
    let mut usable = Vec::new();
    for hold in holds(staff).await {
        staff
            .post(&format!("/v1/stock/holds/{}/release", hold["id"].as_str().unwrap()), json!({ "reason": "Checked" }))
            .await;
        usable.push(staff.units(&product, "usable").await);
    }
    assert_eq!(usable, [0, 28]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recall_tells_blocked_from_collected_and_missing() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let (product, _) = three_boxes(staff).await;
    let packs = ["A", "B", "C"].map(|serial| pack_code(&product, "L1", serial));
    staff.receive(packs.iter().map(|code| json!({ "code": code })).collect()).await;
    let frozen = json!([{ "product": product, "lot": "L1", "location": "Store" }]);
    staff.post("/v1/stock/holds", json!({ "reason": "temperature", "lines": frozen })).await;
    staff.notice(&product, "L1").await;
    let collection = async || {
        fields(&json!([staff.progress(&product, "L1").await["collection"]]), &["uncollected", "collected", "missing"])
    };
    assert_eq!(collection().await, json!([[6, 0, 0]]));
    let lines = json!([{ "code": packs[0] }, { "code": batch_code(&product, "L1"), "quantity": 2 }]);
    staff.post("/v1/stock/holds", json!({ "reason": "recall", "lines": lines })).await;
    assert_eq!(collection().await, json!([[3, 3, 0]]));
    staff.post("/v1/stocktakes", json!({})).await;
    staff
        .post(
            "/v1/stocktakes/1/count",
            json!({ "scans": packs[..2], "batches": [{ "product": product, "lot": "L1", "quantity": 2 }] }),
        )
        .await;
    staff.post("/v1/stocktakes/1/approve", json!({ "reason": "Recall" })).await;
    // The counted pack that is missing may be a collected one, until staff confirm that none is on the shelf.
    assert_eq!(collection().await, json!([[2, 2, 2]]));
    let lines = json!([{ "code": batch_code(&product, "L1"), "quantity": 1 }]);
    staff.post("/v1/stock/holds", json!({ "reason": "recall", "lines": lines })).await;
    assert_eq!(collection().await, json!([[1, 3, 2]]));
    staff.post("/v1/stocktakes/1/write-off", json!({ "reason": "Not found" })).await;
    assert_eq!(collection().await, json!([[1, 3, 2]]));
    let reasons = Staff::of(&node, REGULATOR).verdict(&packs[2], "buyer").await["reasons"].to_string();
    assert!(reasons.contains("state.destroyed-pack") && !reasons.contains("stolen"), "{reasons}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stocktake_covers_some_medicines_adds_counts_and_looks_into_opened_packs() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let (product, patient) = three_boxes(staff).await;
    let opened = pack_code(&product, "L1", "A");
    staff
        .receive(
            json!([{ "code": opened }, { "code": pack_code(&gtin(2), "L1", "A"), "medicine": tablets("Elsewhere") }]),
        )
        .await;
    staff.post("/v1/dispensings", json!({ "patient": patient, "code": opened, "amount": 3 })).await;
    staff.post("/v1/stocktakes", json!({ "products": [product] })).await;
    assert_eq!(fields(&staff.get("/v1/stocktakes/1").await["opened"], &["serial", "left"]), json!([["A", 7]]));
    let scanned =
        staff.send("/v1/stocktakes/1/count", &json!({ "scans": [pack_code(&product, "L1", "COUNTED")] })).await.json();
    assert_eq!((&scanned["packs_scanned"], &scanned["rejected"][0]["item"]), (&json!(0), &json!(0)));
    let count = async |name: &str, batch: Value| {
        let body = json!({ "batches": [batch] }).to_string();
        warnings(&node.call("POST", "/v1/stocktakes/1/count", Some(&as_person(&node, name)), &body).await).to_owned()
    };
    assert_eq!(count("anna", json!({ "product": product, "lot": "L1", "quantity": 1 })).await, "");
    assert_eq!(count("ben", json!({ "product": product, "lot": "L1", "quantity": 2 })).await, "count-replaced");
    assert_eq!(
        count("anna", json!({ "product": product, "lot": "L1", "quantity": 0, "loose_units": 6, "add": true })).await,
        ""
    );
    staff.post("/v1/stocktakes/1/count", json!({ "opened": [{ "code": opened, "left": 5 }] })).await;
    let report = staff.post("/v1/stocktakes/1/approve", json!({ "reason": "Monthly" })).await;
    let expected = json!([["quantity", "adjusted", ["ben", "anna"]], ["contents", "adjusted", null]]);
    assert_eq!(fields(&report["differences"], &["kind", "outcome", "counted_by"]), expected);
    assert_eq!(staff.balanced_units(&product).await, 26 + 5);
    let card = staff.get(&format!("/v1/stock/card?product={product}&most=2")).await;
    assert_eq!(fields(&card["entries"], &["kind"]), json!([["adjusted"], ["adjusted"]]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_deceased_patient_is_a_warning_and_a_suspended_member_receives_nothing() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let (product, _) = three_boxes(staff).await;
    let created = staff
        .send(
            "/fhir/Patient",
            &json!({ "resourceType": "Patient", "name": [{ "text": "Example" }], "deceasedBoolean": true }),
        )
        .await;
    let patient = created.headers["location"].to_str().unwrap().split('/').nth(3).unwrap();
    let given = staff.send("/v1/dispensings", &json!({ "patient": patient, "product": product, "lot": "L1" })).await;
    assert_eq!((given.status.as_u16(), warnings(&given)), (201, "deceased-patient"));
    Staff::of(&node, REGULATOR)
        .post(&format!("/v1/members/{HOSPITAL}"), json!({ "change": "suspend", "reason": 3 }))
        .await;
    staff.refusal("/v1/stock/receive", json!({ "lines": [{ "product": product, "lot": "L1", "quantity": 1 }] })).await;
    staff.refusal("/v1/goods-in", json!({ "lines": [{ "code": batch_code(&product, "L1"), "quantity": 1 }] })).await;
    assert_eq!(staff.balanced_units(&product).await, 20);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_return_from_a_traced_box_leaves_the_other_boxes_dispensable() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let (product, patient) = three_boxes(staff).await;
    staff.post("/v1/medicines/link", json!({ "product": product, "other": trace_code(1, 0).0, "is_same": true })).await;
    let request = |serial| json!({ "patient": patient, "code": trace_code(1, serial).1, "lot": "L1" });
    let given = staff.post("/v1/dispensings", request(1)).await;
    let returned =
        json!({ "dispensing": given["id"], "code": trace_code(1, 1).1, "quantity": units(4), "location": "药库" });
    staff.post("/v1/dispensings/return", returned).await;
    let counted = staff.get("/v1/stock/counted").await;
    assert_eq!(fields(&counted["balances"], &["lot"]), json!([["L1"]]));
    staff.post("/v1/dispensings", request(2)).await;
    assert_eq!((staff.balanced_units(&product).await, staff.units(&product, "usable").await), (14, 10));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_move_never_raises_the_running_total_of_the_stock_card() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let (product, code) = (gtin(1), pack_code(&gtin(1), "L1", "A"));
    staff.receive(json!([{ "code": code, "medicine": tablets("Examplol") }])).await;
    let mut sites = Vec::new();
    for name in ["ICU", "Surgery"] {
        sites.push(staff.post("/v1/wards", json!({ "name": name })).await["wards"][sites.len()]["site"].clone());
    }
    for ward in [1, 0, 1] {
        staff.post(&format!("/v1/packs/ward-issue?site={}", sites[ward]), json!([code])).await;
    }
    let mut totals = Vec::new();
    for offset in 0..7 {
        let card = staff.get(&format!("/v1/stock/card?product={product}&most=1&offset={offset}")).await;
        totals.push(card["entries"][0]["balance"]["value"].as_i64().unwrap());
    }
    assert_eq!(totals, [10, 0, 10, 0, 10, 0, 10]);
}
