//! An erasure does not take an unreached patient out of an open recall.

use super::{
    HOSPITAL, REGULATOR, Staff, batch_code, gtin, pack_code,
    prescriptions::{DISPENSE, packs, request},
    tablets, trace_code, units,
};
use crate::{jobs::unlimited, test_node::TestNode};
use medproof_tests::calendar;
use serde_json::json;

const REFUSED: &str = "record.recall-open";

impl Staff<'_> {
    async fn try_erasure(self, patient: &str) -> String {
        let response = self.send(&format!("/fhir/Patient/{patient}/$erase"), &json!({})).await;
        if response.status.is_success() { "ok".into() } else { response.code() }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_patient_is_erased_only_once_reached_or_after_the_recall() {
    let node = TestNode::region_with(&unlimited(), |config| config.records.keep_days = 0).await;
    node.node.clock().follow_wall();
    let staff = Staff::of(&node, HOSPITAL);
    for is_on_ledger in [false, true] {
        let product = gtin(1 + u32::from(is_on_ledger));
        let [reached, unreached, other] = [staff.patient().await, staff.patient().await, staff.patient().await];
        let (end, body) = if is_on_ledger {
            let codes = ["S1", "S2"].map(|serial| pack_code(&product, "A1", serial));
            staff
                .receive(codes.iter().map(|code| json!({ "code": code, "medicine": tablets("Otherol") })).collect())
                .await;
            for (patient, code) in [&reached, &unreached].into_iter().zip(codes) {
                staff.post(DISPENSE, json!({ "patient": patient, "code": code })).await;
            }
            let recall = json!({ "measure": "recall", "product": product, "lot": "A1", "severity": 2 });
            Staff::of(&node, REGULATOR).post("/v1/recalls", recall).await;
            ("/v1/recalls/complete".into(), json!({ "product": product, "lot": "A1", "confirmed": true }))
        } else {
            staff.buy(&product, 10, "20").await;
            for patient in [&reached, &unreached] {
                staff.post(DISPENSE, request(patient, &product, packs(1))).await;
            }
            let letter = staff.letter(json!({ "products": [product], "text": "A1" })).await;
            (format!("{letter}/close"), json!({ "reason": "Done" }))
        };
        assert_eq!([staff.try_erasure(&reached).await, staff.try_erasure(&other).await], [REFUSED, "ok"]);
        let listed = staff.recipients(&format!("product={product}&lot=A1")).await;
        staff.reach(&reached, &listed[&reached]["topics"][0]).await;
        assert_eq!([staff.try_erasure(&reached).await, staff.try_erasure(&unreached).await], ["ok", REFUSED]);
        staff.post(&end, body).await;
        assert_eq!(staff.try_erasure(&unreached).await, "ok");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erased_patients_pack_counts_as_without_a_patient_before_the_old_key_is_gone() {
    let node = TestNode::region_with(&unlimited(), |config| config.records.keep_days = 0).await;
    node.node.clock().follow_wall();
    let (staff, product) = (Staff::of(&node, HOSPITAL), gtin(1));
    let patients = [staff.patient().await, staff.patient().await];
    let codes = ["S1", "S2"].map(|serial| pack_code(&product, "A1", serial));
    staff.receive(codes.iter().map(|code| json!({ "code": code, "medicine": tablets("Otherol") })).collect()).await;
    for (patient, code) in patients.iter().zip(codes) {
        staff.post(DISPENSE, json!({ "patient": patient, "code": code })).await;
    }
    let token = staff.token();
    let headers = [("authorization", token.as_str()), ("prefer", "respond-async")];
    assert_eq!(
        node.call_with("POST", &format!("/fhir/Patient/{}/$erase", patients[0]), &headers, "").await.status,
        202
    );
    assert!(medproof_records::is_erasure_running(node.node.folder()));
    loop {
        let totals = &staff.get(&format!("/v1/recalls/recipients?product={product}&lot=A1")).await["totals"];
        assert_eq!([&totals["patients"], &totals["without_patient"]], [1, 1]);
        if !node.app.records.continue_erasure().unwrap() {
            break;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erased_patients_counted_doses_count_as_without_a_patient_while_they_are_out() {
    let node = TestNode::region_with(&unlimited(), |config| config.records.keep_days = 0).await;
    node.node.clock().follow_wall();
    let (staff, product) = (Staff::of(&node, HOSPITAL), gtin(1));
    let [erased, kept] = [staff.patient().await, staff.patient().await];
    let line = |lot| json!({ "code": batch_code(&product, lot), "quantity": 10, "medicine": tablets("Examplol") });
    staff.receive(json!(["A1", "B2", "C3"].map(line))).await;
    staff.post(DISPENSE, request(&kept, &product, packs(1))).await;
    for (path, mut body) in [
        ("undo", json!({})),
        ("return", json!({})),
        ("return", json!({ "quantity": units(4) })),
        ("correct", json!({ "lot": "B2", "reason": "Wrong shelf" })),
    ] {
        body["dispensing"] = staff.post(DISPENSE, request(&erased, &product, packs(1))).await["id"].clone();
        staff.post(&format!("{DISPENSE}/{path}"), body).await;
    }
    staff.post(DISPENSE, request(&erased, &product, units(3))).await;
    let totals = async |lot| {
        let totals = &staff.get(&format!("/v1/recalls/recipients?product={product}{lot}")).await["totals"];
        json!([totals["patients"], totals["without_patient"]])
    };
    assert_eq!(totals("").await, json!([2, 0]));
    assert_eq!(staff.try_erasure(&erased).await, "ok");
    for (lot, expected) in [("&lot=a1", [1, 2]), ("&lot=B2", [0, 1]), ("&lot=C3", [0, 0]), ("", [1, 3])] {
        assert_eq!(totals(lot).await, json!(expected), "{lot}");
    }
    let letter = staff.letter(json!({ "products": [product], "text": "B2" })).await;
    assert_eq!(staff.get(&letter).await["patients"]["without_patient"], 1);
    assert_eq!(staff.progress(&product, "B2").await["patients"]["without_patient"], 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erased_patients_doses_from_mixed_stock_count_for_both_batches() {
    let node = TestNode::region_with(&unlimited(), |config| config.records.keep_days = 0).await;
    node.node.clock().follow_wall();
    let staff = Staff::of(&node, HOSPITAL);
    let patient = staff.patient().await;
    let (product, code) = trace_code(1, 1);
    let line = json!({
        "code": code, "without_serials": true, "quantity": 5, "lot": "A1", "expiry": calendar::expiry_date(),
        "medicine": tablets("Examplol"),
    });
    let delivery = |note| json!({ "delivery_note": note, "lines": [line] });
    staff.post("/v1/goods-in", delivery("N1")).await;
    let receipt = staff.post("/v1/goods-in", delivery("N2")).await;
    staff.post(DISPENSE, json!({ "patient": patient, "code": trace_code(1, 2).1, "lot": "A1" })).await;
    staff.post(DISPENSE, request(&patient, &product, packs(1))).await;
    staff.amend(&receipt, json!({ "lot": "B2" })).await;
    assert_eq!(staff.try_erasure(&patient).await, "ok");
    for lot in ["A1", "B2"] {
        let list = staff.get(&format!("/v1/recalls/recipients?product={product}&lot={lot}")).await;
        assert_eq!(list["totals"]["without_patient"], 2, "{lot}");
    }
}
