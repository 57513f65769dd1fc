//! Receipts under a wrong batch number or pack size, and reversals of scanned lines.

use super::{
    HOSPITAL, Staff, batch_code, gtin,
    prescriptions::{DISPENSE, packs, request, with},
    region, trace_code, units,
};
use crate::stock_balance::fields;
use medproof_basics::caller::{PurposeOfUse, StaffRole};
use medproof_core::identity::MemberId;
use serde_json::json;

#[tokio::test(flavor = "multi_thread")]
async fn stock_money_and_patients_follow_the_batch_of_a_receipt() {
    for (recalled, is_mixed, of_wrong, of_right, usable) in
        [("B2", false, [0, 0], [2, 0], 0), ("A1", false, [0, 2], [2, 0], 50), ("B2", true, [2, 0], [0, 2], 0)]
    {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        let product = gtin(1);
        let receipt = staff.buy(&product, if is_mixed { 7 } else { 10 }, "99").await;
        if is_mixed {
            staff.buy(&product, 3, "10").await;
        }
        staff.amend(&receipt, json!({ "price": "10" })).await;
        let (traced, code) = trace_code(1, 1);
        staff.post("/v1/medicines/link", json!({ "product": product, "other": traced, "is_same": true })).await;
        staff.set("/v1/stock/prices", json!({ "product": product, "price": "30" })).await;
        staff.post("/v1/wards", json!({ "name": "ICU" })).await;
        let lines = json!([{ "product": product, "lot": "A1", "quantity": 2 }]);
        staff.post("/v1/stock/move", json!({ "to": "ICU", "lines": lines })).await;
        staff.post("/v1/stock/write-off", json!({ "reason": "Broken", "lines": lines })).await;
        let given = staff.post(DISPENSE, request(&staff.patient().await, &product, packs(2))).await;
        staff.post("/v1/dispensings/return", json!({ "dispensing": given["id"], "quantity": packs(1) })).await;
        staff.post(DISPENSE, json!({ "patient": staff.patient().await, "code": code, "lot": "A1" })).await;
        staff.notice(&product, recalled).await;
        let pharmacist = node.token_of(MemberId(HOSPITAL), &[StaffRole::Pharmacist], PurposeOfUse::Treat);
        let body = json!({ "reason": "Typo", "lines": [{ "line": 1, "lot": "B2" }] }).to_string();
        let response = node.call("POST", "/v1/goods-in/1/correct", Some(&pharmacist), &body).await;
        assert_eq!(response.status.is_success(), recalled == "B2", "{}", response.text());
        assert_eq!(staff.amend(&receipt, json!({ "lot": "B2" })).await["lines"][0]["lot"], "B2");
        assert_eq!([staff.affected(&product, "A1").await, staff.affected(&product, "B2").await], [of_wrong, of_right]);
        assert_eq!([staff.balanced_units(&product).await, staff.units(&product, "usable").await], [60, usable]);
        assert_eq!(staff.amounts().await, "0 100 20 20 60 60", "{recalled} {is_mixed}");
        assert_eq!(staff.tasks().await.contains(&json!("recount")), is_mixed);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_patient_who_leaves_a_recalled_batch_stays_possibly_affected() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let product = gtin(1);
    staff.buy(&product, 5, "10").await;
    staff.receive(json!([{ "code": batch_code(&product, "B2"), "quantity": 5 }])).await;
    let given = staff.post(DISPENSE, request(&staff.patient().await, &product, packs(1))).await;
    staff.notice(&product, "A1").await;
    let body = json!({ "dispensing": given["id"], "lot": "B2", "reason": "Wrong shelf" });
    let pharmacist = node.token_of(MemberId(HOSPITAL), &[StaffRole::Pharmacist], PurposeOfUse::Treat);
    assert_eq!(node.call("POST", "/v1/dispensings/correct", Some(&pharmacist), &body.to_string()).await.status, 400);
    staff.post("/v1/dispensings/correct", body).await;
    assert_eq!([staff.affected(&product, "A1").await, staff.affected(&product, "B2").await], [[0, 1], [1, 0]]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_scanned_line_is_reversed_at_its_own_cost_or_gets_another_batch() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let codes = staff.receive_boxes(1, "Examplol", 2).await;
    let (product, third) = trace_code(1, 9);
    let first = json!({ "number": 1 });
    staff.amend(&first, json!({ "price": "10" })).await;
    staff
        .reverse(
            &staff
                .post(
                    "/v1/goods-in",
                    json!({ "lines": [{ "code": third, "lot": "A1" }], "prices": [{ "price": "100" }] }),
                )
                .await,
        )
        .await;
    assert_eq!(staff.amounts().await, "0 20 0 0 20 0");
    staff.post(DISPENSE, json!({ "patient": staff.patient().await, "code": codes[0] })).await;
    staff.refusal("/v1/goods-in/1/correct", json!({ "reason": "Twice", "reverse": true })).await;
    staff.amend(&first, json!({ "lot": "B2" })).await;
    assert_eq!(staff.affected(&product, "B2").await, [1, 0]);
    staff.amend(&first, json!({ "price": "12" })).await;
    assert_eq!(staff.amounts().await, "0 24 10 0 12 ?");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_split_batch_is_converted_to_its_corrected_pack_size() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let product = gtin(1);
    staff.buy(&product, 10, "20").await;
    staff.set("/v1/stock/prices", json!({ "product": product, "price": "40" })).await;
    for quantity in [units(6), units(6), packs(1)] {
        staff.post(DISPENSE, request(&staff.patient().await, &product, quantity)).await;
    }
    let details = staff.get(&format!("/v1/medicines/details?product={product}")).await["info"].clone();
    for (size, left, amounts) in [("20片/瓶", 168, "0 200 32 0 168 64"), ("4片/瓶", 24, "0 200 80 0 120 160")] {
        staff
            .post("/v1/medicines/change", with(with(details.clone(), "product", product.as_str()), "pack_size", size))
            .await;
        assert!(staff.tasks().await.contains(&json!("pack-size-differs")));
        staff.post("/v1/stock/convert", json!({ "product": product, "lot": "A1", "reason": "Typo" })).await;
        assert_eq!((staff.balanced_units(&product).await, staff.amounts().await.as_str()), (left, amounts));
        assert_eq!(staff.tasks().await, ["recount"]);
    }
    assert!(fields(&staff.get("/v1/stock/lines").await["lines"], &["on_hand"]).to_string().contains("6 瓶"));
    let later = json!({ "product": product, "lot": "A1", "expiry": "2090-01-31" });
    assert_eq!(
        staff.refusal("/v1/lots/correct", later).await,
        medproof_basics::code::Code::from(medproof_rules::Rule::LotMoved).as_str()
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn tablets_that_happen_to_fill_a_pack_stay_tablets() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let product = gtin(1);
    let receipt = staff.buy(&product, 10, "20").await;
    staff.post(DISPENSE, request(&staff.patient().await, &product, units(10))).await;
    let details = staff.get(&format!("/v1/medicines/details?product={product}")).await["info"].clone();
    staff.post("/v1/medicines/change", with(with(details, "product", product.as_str()), "pack_size", "20片/瓶")).await;
    staff.amend(&receipt, json!({ "quantity": 8, "loose_units": 3 })).await;
    staff.post("/v1/stock/convert", json!({ "product": product, "lot": "A1", "reason": "Typo" })).await;
    assert_eq!(staff.balanced_units(&product).await, 153);
}
