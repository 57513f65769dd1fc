//! A medicine's codes, other hospitals' entries, reported recalls and changes of owner.

use super::{
    HOSPITAL, MANUFACTURER, OTHER_HOSPITAL, PHARMACY, REGULATOR, Staff, batch_code, gtin, pack_code, region, tablets,
    trace_code, warnings,
};
use crate::{stock_balance::fields, test_node::TestNode};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::{sync::Arc, time::Duration};

/// Lists the members that have an alert with this code.
async fn alerted(node: &TestNode, code: &str) -> Vec<u32> {
    let task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    let mut polls = 0..600;
    while Staff::of(node, REGULATOR).alerts(code).await.is_empty() && polls.next().is_some() {
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    task.abort();
    let mut members = Vec::new();
    for member in [REGULATOR, HOSPITAL, OTHER_HOSPITAL, PHARMACY] {
        members.extend((!Staff::of(node, member).alerts(code).await.is_empty()).then_some(member));
    }
    members
}

fn by_trace_code(answer: Value) -> Value {
    let mut line = json!({ "code": trace_code(1, 1).1, "lot": "L1", "expiry": calendar::expiry_date(), "medicine": tablets("Examplol") });
    line.as_object_mut().unwrap().extend(answer.as_object().unwrap().clone());
    json!({ "lines": [line] })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_second_code_is_a_question_and_its_link_can_be_undone() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let (barcode, traced) = (gtin(1), trace_code(1, 1).0);
    staff
        .receive(json!([{ "code": batch_code(&barcode, "L1"), "quantity": 5, "medicine": tablets("Examplol") }]))
        .await;
    assert_eq!(staff.refusal("/v1/goods-in", by_trace_code(json!({}))).await, "request.same-medicine");
    staff.post("/v1/goods-in", by_trace_code(json!({ "same_as": barcode }))).await;
    assert_eq!(staff.balanced_units(&traced).await, 60);
    assert_eq!(fields(&staff.get("/v1/stock/lines").await["lines"], &["product"]), json!([[format!("1:{barcode}")]]));
    staff.notice(&traced, "L1").await;
    assert_eq!(staff.units(&barcode, "usable").await, 0);
    let reasons =
        Staff::of(&node, PHARMACY).verdict(&batch_code(&barcode, "L1"), "holder").await["reasons"].to_string();
    assert!(reasons.contains("state.recall-reported"), "{reasons}");
    staff.post("/v1/medicines/link", json!({ "product": barcode, "other": traced, "is_same": false })).await;
    assert_eq!((staff.units(&barcode, "usable").await, staff.units(&traced, "usable").await), (50, 0));
    assert_eq!(staff.get("/v1/stock/tasks").await["tasks"], json!([]));
}

#[tokio::test(flavor = "multi_thread")]
async fn trace_codes_fill_a_first_order_by_barcode() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let lines = json!([{ "product": gtin(1), "quantity": 1 }]);
    staff
        .post("/v1/purchase-orders", json!({ "number": "PO-1", "supplier": { "name": "Example" }, "lines": lines }))
        .await;
    let delivery = |answer| json!({ "order": "PO-1", "lines": by_trace_code(answer)["lines"] });
    assert_eq!(staff.post("/v1/goods-in/preview", delivery(json!({}))).await["is_ready"], false);
    let linked = delivery(json!({ "same_as": gtin(1) }));
    assert_eq!(
        staff.post("/v1/goods-in/preview", linked.clone()).await["lines"][0]["order_product"],
        format!("1:{}", gtin(1))
    );
    staff.post("/v1/goods-in", linked).await;
    let order = staff.get("/v1/purchase-orders/PO-1").await;
    assert_eq!(fields(&order["lines"], &["received"]), json!([[1]]));
    staff.notice(&gtin(1), "L1").await;
    assert_eq!((staff.units(&gtin(1), "on_hand").await, staff.units(&gtin(1), "usable").await), (10, 0));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recall_blocks_the_batch_under_an_undecided_code() {
    for is_notice in [true, false] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        let (traced, code) = trace_code(1, 1);
        staff
            .receive(json!([{ "code": batch_code(&gtin(1), "L1"), "quantity": 5, "medicine": tablets("Examplol") }]))
            .await;
        staff.post("/v1/goods-in", json!({ "ask_later": true, "lines": by_trace_code(json!({}))["lines"] })).await;
        if is_notice {
            staff.notice(&gtin(1), "L1").await;
        } else {
            let recall = json!({ "measure": "recall", "product": gtin(1), "lot": "L1" });
            Staff::of(&node, REGULATOR).post("/v1/recalls", recall).await;
            let task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
            let mut polls = 0..600;
            while staff.units(&traced, "usable").await > 0 && polls.next().is_some() {
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
            task.abort();
        }
        let request = json!({ "patient": staff.patient().await, "code": code });
        assert_eq!(staff.refusal("/v1/dispensings", request.clone()).await, "node.stock.similar-medicine");
        assert_eq!(fields(&staff.get("/v1/stock/tasks").await["tasks"], &["kind"]), json!([["duplicate"]]));
        staff.post("/v1/medicines/link", json!({ "product": gtin(1), "other": traced, "is_same": false })).await;
        staff.post("/v1/dispensings", request).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_questions_about_a_recall_outlast_the_stock() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let hyphenated = pack_code(&gtin(1), "L-1", "A");
    staff.receive(json!([{ "code": hyphenated, "medicine": tablets("Examplol") }])).await;
    staff.post("/v1/goods-in", json!({ "ask_later": true, "lines": by_trace_code(json!({}))["lines"] })).await;
    for code in [hyphenated, trace_code(1, 1).1] {
        staff.post("/v1/dispensings", json!({ "patient": staff.patient().await, "code": code })).await;
    }
    staff.notice(&gtin(1), "L1").await;
    assert_eq!(
        fields(&staff.get("/v1/stock/tasks").await["tasks"], &["kind"]),
        json!([["similar-lot"], ["duplicate"]])
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_number_with_other_hyphens_waits_for_a_person() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff
        .receive(json!([{ "code": batch_code(&gtin(1), "AB-12"), "quantity": 5, "medicine": tablets("Examplol") }]))
        .await;
    let recall = json!({ "measure": "recall", "product": gtin(1), "lot": "AB12" });
    assert_eq!(warnings(&Staff::of(&node, REGULATOR).send("/v1/recalls", &recall).await), "unknown-lot");
    assert_eq!(
        fields(&staff.get("/v1/stock/tasks").await["tasks"], &["kind", "other"]),
        json!([["similar-lot", "AB12"]])
    );
    assert_eq!(staff.units(&gtin(1), "usable").await, 0);
    staff.post("/v1/lots/distinct", json!({ "product": gtin(1), "lot": "AB-12" })).await;
    assert_eq!(staff.units(&gtin(1), "usable").await, 50);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recall_before_the_first_receipt_leaves_no_made_up_details() {
    let node = region().await;
    let (staff, regulator) = (Staff::of(&node, HOSPITAL), Staff::of(&node, REGULATOR));
    let measure = |measure: &str| json!({ "measure": measure, "product": gtin(1), "lot": "L1" });
    assert_eq!(warnings(&regulator.send("/v1/recalls", &measure("recall")).await), "unknown-product");
    let delivery =
        json!({ "lines": [{ "code": batch_code(&gtin(1), "L1"), "quantity": 5, "medicine": tablets("Examplol") }] });
    assert_eq!(staff.refusal("/v1/goods-in", delivery.clone()).await, "rules.state.recalled-lot");
    for step in ["lift", "release-quarantine"] {
        regulator.post("/v1/recalls", measure(step)).await;
    }
    let preview =
        staff.post("/v1/goods-in/preview", json!({ "lines": [{ "code": gtin(1), "lot": "L1", "quantity": 5 }] })).await;
    assert_eq!(preview["lines"][0]["missing"], json!(["medicine", "expiry"]));
    staff.post("/v1/goods-in", delivery).await;
    let line = &staff.get("/v1/stock/lines").await["lines"][0];
    assert_eq!((&line["names"]["name_en"], &line["expiry"]), (&json!("Examplol"), &json!(calendar::expiry_date())));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_notice_warns_others_until_it_is_dismissed_or_lifted() {
    let node = region().await;
    let [staff, other, regulator, public] =
        [HOSPITAL, OTHER_HOSPITAL, REGULATOR, PHARMACY].map(|member| Staff::of(&node, member));
    let [own, others] = ["A", "B"].map(|serial| pack_code(&gtin(1), "L1", serial));
    for (staff, code) in [(staff, &own), (other, &others)] {
        staff.receive(json!([{ "code": code, "medicine": tablets("Examplol") }])).await;
        staff.post("/v1/dispensings", json!({ "patient": staff.patient().await, "code": code })).await;
    }
    let answers = async || {
        [
            public.verdict(&own, "holder").await["overall"].clone(),
            public.verdict(&others, "holder").await["overall"].clone(),
        ]
    };
    let notice = staff.notice(&gtin(1), "L1").await;
    assert_eq!((&notice["publication"], answers().await), (&json!("published"), [json!("do-not-use"), json!("warn")]));
    assert_eq!(alerted(&node, "node.recall-reported").await, [REGULATOR, OTHER_HOSPITAL]);
    for (staff, reporters) in [(regulator, json!([[[HOSPITAL]]])), (other, json!([[[]]]))] {
        assert_eq!(fields(&staff.get("/v1/recalls/reports").await["reports"], &["reporters"]), reporters);
    }
    let batch = json!({ "product": gtin(1), "lot": "L1" });
    staff.refusal("/v1/recalls/reports/dismiss", batch.clone()).await;
    regulator.post("/v1/recalls/reports/dismiss", batch).await;
    assert_eq!(answers().await, [json!("do-not-use"), json!("ok")]);
    staff
        .post(&format!("/v1/recalls/notices/{}/lift", notice["id"].as_str().unwrap()), json!({ "reason": "Mistake" }))
        .await;
    assert_eq!(answers().await, [json!("ok"), json!("ok")]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_disputed_name_is_a_warning_and_each_hospital_keeps_its_own() {
    let node = region().await;
    let [staff, other] = [HOSPITAL, OTHER_HOSPITAL].map(|member| Staff::of(&node, member));
    for (staff, name) in [(staff, "Hydroxyzine"), (other, "Hydralazine")] {
        staff.receive(json!([{ "code": pack_code(&gtin(1), "L1", name), "medicine": tablets(name) }])).await;
    }
    for (staff, name) in [(staff, "Hydroxyzine"), (other, "Hydralazine")] {
        assert_eq!(staff.get("/v1/stock/lines").await["lines"][0]["names"]["name_en"], name);
        let verdict = staff.verdict(&pack_code(&gtin(1), "L1", name), "dispenser").await;
        assert!(
            verdict["overall"] == "warn" && verdict["reasons"].to_string().contains("issuer.details-disputed"),
            "{verdict}"
        );
    }
    assert_eq!(alerted(&node, "node.details-disputed").await, [REGULATOR, HOSPITAL, OTHER_HOSPITAL]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_product_changes_its_owner_only_with_the_regulators_consent() {
    let node = region().await;
    let [staff, maker, regulator] = [HOSPITAL, MANUFACTURER, REGULATOR].map(|member| Staff::of(&node, member));
    let list = format!(
        "GTIN,Name,Holder,Pack size,Lot,Expiry,Serial\n{},Examplol,Outside Pharma,10,L1,{},A1X\n",
        gtin(1),
        calendar::expiry_date()
    );
    assert_eq!(staff.send_bytes("/v1/import?goods=own", "text/csv", list.into_bytes()).await.status, 201);
    assert_eq!(fields(&staff.get("/v1/stock/tasks").await["tasks"], &["kind"]), json!([["owned-by-mistake"]]));
    let details = json!({ "product": gtin(1), "name_zh": "示例片", "name_en": "Examplol", "holder": "Maker", "form": "tablet", "strength": "5 mg", "pack_size": "10" });
    for (staff, path, body) in
        [(staff, "/v1/medicines/give-up", json!({ "product": gtin(1) })), (maker, "/v1/medicines/take-over", details)]
    {
        assert_eq!(staff.refusal(path, body.clone()).await, "rules.product.consent");
        regulator.post("/v1/medicines/consent", json!({ "product": gtin(1), "member": staff.member })).await;
        staff.post(path, body).await;
        assert_eq!(maker.verdict(&pack_code(&gtin(1), "L1", "UNSEEN"), "holder").await["overall"], "unknown");
    }
    staff.receive(json!([{ "code": pack_code(&gtin(1), "L1", "A2X") }])).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pharmacy_records_outside_goods_but_a_manufacturer_does_not() {
    let node = region().await;
    let pharmacy = Staff::of(&node, PHARMACY);
    let line = json!({ "code": pack_code(&gtin(1), "L1", "A"), "medicine": tablets("Examplol") });
    assert_eq!(
        Staff::of(&node, MANUFACTURER).refusal("/v1/goods-in", json!({ "lines": [line] })).await,
        "access.member-role"
    );
    pharmacy.reverse(&pharmacy.receive(json!([line])).await).await;
    let code = pack_code(&gtin(1), "L1", "B");
    pharmacy.receive(json!([{ "code": code, "without_serials": true, "quantity": 4, "loose_units": 3 }])).await;
    pharmacy.post("/v1/dispensings", json!({ "patient": pharmacy.patient().await, "code": code })).await;
    assert_eq!(pharmacy.balanced_units(&gtin(1)).await, 33);
}
