//! A recall's progress while stock leaves and doses are corrected.

use super::{
    HOSPITAL, Staff, batch_code, gtin, late::as_of_now, pack_code, prescriptions::DISPENSE, region, removals::removal,
    units, warnings,
};
use serde_json::json;

#[tokio::test(flavor = "multi_thread")]
async fn removing_collected_stock_leaves_the_rest_uncollected() {
    let part = |packs: u32| json!({ "code": batch_code(&gtin(1), "A1"), "quantity": packs });
    let boxes = ["S1", "S2", "S3", "S4"].map(|serial| json!({ "code": pack_code(&gtin(1), "A1", serial) }));
    for route in ["/v1/stock/return", "/v1/stock/write-off"] {
        for lines in [json!([part(4)]), json!([part(1), part(3)]), json!(boxes)] {
            let node = region().await;
            let staff = Staff::of(&node, HOSPITAL);
            staff.buy(&gtin(1), 10, "10").await;
            staff.notice(&gtin(1), "A1").await;
            staff.post("/v1/stock/holds", json!({ "reason": "recall", "lines": lines })).await;
            for (packs, uncollected) in [(3, 6), (2, 5)] {
                let removed = staff.send(route, &removal(&gtin(1), packs)).await;
                assert_eq!((removed.status.as_u16(), warnings(&removed)), (201, ""));
                let collection = staff.progress(&gtin(1), "A1").await["collection"].take();
                assert_eq!(
                    [&collection["uncollected"], &collection["collected"]],
                    [uncollected, 10 - uncollected],
                    "{lines}"
                );
            }
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_box_that_is_corrected_into_a_recalled_batch_needs_a_new_call_and_shows_the_recall() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.buy(&gtin(1), 5, "10").await;
    staff.receive(json!([{ "code": batch_code(&gtin(1), "B2"), "quantity": 5 }])).await;
    let held = json!([{ "code": batch_code(&gtin(1), "B2"), "quantity": 1 }]);
    staff.post("/v1/stock/holds", json!({ "reason": "documents", "lines": held })).await;
    let patient = staff.patient().await;
    let first = json!({ "patient": patient, "code": batch_code(&gtin(1), "A1"), "quantity": units(3) });
    let first = staff.post(DISPENSE, first).await;
    let code = format!("]d201{}21S1", gtin(1));
    let second = json!({ "patient": patient, "code": code, "lot": "B2", "quantity": units(4) });
    let second = staff.post(&as_of_now(&node, DISPENSE), second).await;
    staff.notice(&gtin(1), "A1").await;
    let list = async || staff.get(&format!("/v1/recalls/recipients?product={}&lot=A1", gtin(1))).await;
    staff.reach(&patient, &json!(format!("recall 1:{} A1", gtin(1)))).await;
    staff.post("/v1/dispensings/return", json!({ "dispensing": first["id"], "quantity": units(1) })).await;
    assert_eq!(list().await["totals"]["reached"], 1, "{}", list().await);
    assert_ne!(staff.verdict(&code, "dispenser").await["overall"], "do-not-use");

    staff
        .post("/v1/dispensings/correct", json!({ "dispensing": second["id"], "lot": "A1", "reason": "Misread" }))
        .await;
    assert_eq!(list().await["totals"]["reached"], 0);
    assert_eq!(staff.verdict(&code, "dispenser").await["overall"], "do-not-use");
}

#[tokio::test(flavor = "multi_thread")]
async fn removing_recalled_stock_warns_if_another_hold_stays() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.buy(&gtin(1), 10, "10").await;
    let lines = json!([{ "code": batch_code(&gtin(1), "A1"), "quantity": 5 }]);
    staff.post("/v1/stock/holds", json!({ "reason": "damaged", "lines": lines })).await;
    staff.notice(&gtin(1), "A1").await;
    assert_eq!(warnings(&staff.send("/v1/stock/return", &removal(&gtin(1), 5)).await), "part-on-hold");
}
