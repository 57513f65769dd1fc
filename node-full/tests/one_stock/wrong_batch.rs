//! Receipts under a wrong batch number or pack size, and reversals of scanned lines.

use super::{
    HOSPITAL, Staff, batch_code, gtin,
    prescriptions::{DISPENSE, packs, request, with},
    region, tablets, trace_code, units,
};
use crate::stock_balance::fields;
use medproof_basics::caller::{PurposeOfUse, StaffRole};
use medproof_core::identity::MemberId;
use medproof_tests::calendar;
use serde_json::{Value, json};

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

#[tokio::test(flavor = "multi_thread")]
async fn a_new_batch_number_changes_only_the_lines_that_get_it() {
    for (named, lots, of_old, usable) in
        [(&[2][..], ["A1", "B2", "A1"], [1, 0], 20), (&[2, 3], ["A1", "B2", "B2"], [1, 0], 50)].into_iter().chain([(
            &[1, 2, 3][..],
            ["B2"; 3],
            [0, 0],
            140,
        )])
    {
        let node = region().await;
        let (staff, product) = (Staff::of(&node, HOSPITAL), gtin(1));
        let line = |quantity| json!({ "code": batch_code(&product, "A1"), "quantity": quantity, "medicine": tablets("Examplol") });
        for name in ["ICU", "Ward 2"] {
            staff.post("/v1/wards", json!({ "name": name })).await;
        }
        staff.receive(json!([line(10), with(line(2), "location", "ICU"), with(line(3), "location", "Ward 2")])).await;
        staff.post(DISPENSE, request(&staff.patient().await, &product, packs(1))).await;
        let lines = Vec::from_iter(named.iter().map(|line| json!({ "line": line, "lot": "B2" })));
        let receipt = staff.post("/v1/goods-in/1/correct", json!({ "reason": "Typo", "lines": lines })).await;
        assert_eq!(fields(&receipt["lines"], &["lot"]), json!(lots.map(|lot| [lot])));
        staff.notice(&product, "A1").await;
        assert_eq!(staff.affected(&product, "A1").await, of_old);
        assert_eq!([staff.balanced_units(&product).await, staff.units(&product, "usable").await], [140, usable]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_scanned_line_gets_a_new_number_only_with_the_rest_of_its_batch() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.post("/v1/wards", json!({ "name": "ICU" })).await;
    let line = |serial| json!({ "code": trace_code(1, serial).1, "lot": "A1", "expiry": calendar::expiry_date(), "medicine": tablets("Examplol") });
    staff.receive(json!([line(1), with(line(2), "location", "ICU")])).await;
    let change = |lines: &[u32]| json!({ "reason": "Typo", "lines": Vec::from_iter(lines.iter().map(|line| json!({ "line": line, "lot": "B2" }))) });
    staff.refusal("/v1/goods-in/1/correct", change(&[2])).await;
    let receipt = staff.post("/v1/goods-in/1/correct", change(&[1, 2])).await;
    assert_eq!(fields(&receipt["lines"], &["lot"]), json!([["B2"], ["B2"]]));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_old_number_of_a_corrected_receipt_cannot_be_dispensed() {
    let node = region().await;
    let (staff, product) = (Staff::of(&node, HOSPITAL), gtin(1));
    staff.amend(&staff.buy(&product, 10, "20").await, json!({ "lot": "B2" })).await;
    let paper = json!({ "patient": staff.patient().await, "code": batch_code(&product, "A1") });
    staff.refusal(DISPENSE, paper.clone()).await;
    staff.refusal(DISPENSE, with(with(paper.clone(), "quantity", packs(1)), "allow_shortfall", true)).await;
    staff.buy(&product, 1, "20").await;
    staff.post(DISPENSE, paper).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn whole_packs_come_back_whole_after_a_corrected_pack_size() {
    // Loose tablets make the batch need a conversion.
    for has_loose in [false, true] {
        let node = region().await;
        let (staff, product) = (Staff::of(&node, HOSPITAL), gtin(1));
        staff.buy(&product, 10, "20").await;
        let dispense = async |quantity| staff.post(DISPENSE, request(&staff.patient().await, &product, quantity)).await;
        let undo = async |given: Value| staff.post("/v1/dispensings/undo", json!({ "dispensing": given["id"] })).await;
        let [undone, given] = [dispense(packs(2)).await, dispense(packs(3)).await];
        let bring_back = async |count| {
            staff.post("/v1/dispensings/return", json!({ "dispensing": given["id"], "quantity": packs(count) })).await
        };
        bring_back(1).await;
        if has_loose {
            undo(dispense(units(1)).await).await;
        }
        let details = staff.get(&format!("/v1/medicines/details?product={product}")).await["info"].clone();
        staff
            .post("/v1/medicines/change", with(with(details, "product", product.as_str()), "pack_size", "20片/瓶"))
            .await;
        staff.post("/v1/stock/convert", json!({ "product": product, "lot": "A1", "reason": "Typo" })).await;
        assert_eq!(staff.balanced_units(&product).await, 120);
        undo(undone).await;
        bring_back(2).await;
        assert_eq!((staff.balanced_units(&product).await, staff.amounts().await.as_str()), (200, "0 200 0 0 200 0"));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_patient_who_got_returned_tablets_follows_their_box() {
    for is_receipt in [true, false] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        let code = &staff.receive_boxes(1, "Examplol", 1).await[0];
        let product = trace_code(1, 0).0;
        let given = staff.post(DISPENSE, json!({ "patient": staff.patient().await, "code": code })).await;
        staff
            .post("/v1/dispensings/return", json!({ "dispensing": given["id"], "code": code, "quantity": units(5) }))
            .await;
        let hold = &staff.get("/v1/stock/quarantine").await["holds"][0]["id"];
        staff.post(&format!("/v1/stock/holds/{}/release", hold.as_str().unwrap()), json!({ "reason": "Sealed" })).await;
        let paper = json!({ "patient": staff.patient().await, "product": product, "lot": "A1", "quantity": units(3) });
        staff.post(DISPENSE, paper).await;
        if is_receipt {
            staff.amend(&json!({ "number": 1 }), json!({ "lot": "B2" })).await;
        } else {
            let expiry = calendar::expiry_date();
            staff.post("/v1/packs/correct-batch", json!({ "code": code, "lot": "B2", "expiry": expiry })).await;
        }
        staff.notice(&product, "B2").await;
        assert_eq!(staff.affected(&product, "B2").await, [1, 1]);
        assert_eq!([staff.balanced_units(&product).await, staff.units(&product, "usable").await], [2, 0]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_box_that_cannot_leave_its_held_batch_is_reached_by_a_recall_of_the_right_one() {
    let node = region().await;
    let (staff, (product, code)) = (Staff::of(&node, HOSPITAL), super::trace_code(1, 1));
    let line = json!({ "code": product, "lot": "T2", "expiry": medproof_tests::calendar::expiry_date(), "quantity": 5, "medicine": super::tablets("Examplol") });
    let receipt = staff.receive(json!([line])).await;
    let give = async || {
        let request =
            json!({ "patient": staff.patient().await, "code": code, "lot": "T2", "quantity": super::units(2) });
        staff.send("/v1/dispensings", &request).await.status.is_success()
    };
    assert!(give().await);
    staff
        .post("/v1/stock/holds", json!({ "reason": "documents", "lines": [{ "product": product, "lot": "T2" }] }))
        .await;
    staff.amend(&receipt, json!({ "lot": "T8" })).await;
    for hold in staff.get("/v1/stock/quarantine").await["holds"].as_array().unwrap() {
        staff
            .post(&format!("/v1/stock/holds/{}/release", hold["id"].as_str().unwrap()), json!({ "reason": "Found" }))
            .await;
    }
    assert!(give().await);
    staff.notice(&product, "T8").await;
    assert!(!give().await);
    assert_eq!(staff.affected(&product, "T8").await.iter().sum::<u64>(), 2);
}
