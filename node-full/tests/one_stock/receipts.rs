//! Corrections of receipts, and their effect on stock, money, orders and stocktakes.

use super::{
    HOSPITAL, Staff, batch_code, gtin,
    prescriptions::{packs, request, with},
    region, tablets, trace_code,
};
use crate::stock_balance::fields;
use medproof_basics::caller::{PurposeOfUse, StaffRole};
use medproof_core::identity::MemberId;
use medproof_tests::calendar;
use serde_json::{Value, json};

fn path(receipt: &Value) -> String {
    format!("/v1/goods-in/{}/correct", receipt["number"])
}

fn amendment(mut line: Value) -> Value {
    line["line"] = json!(1);
    json!({ "reason": "Typo", "lines": [line] })
}

impl Staff<'_> {
    pub(super) async fn amend(self, receipt: &Value, line: Value) -> Value {
        self.post(&path(receipt), amendment(line)).await
    }

    pub(super) async fn reverse(self, receipt: &Value) {
        self.post(&path(receipt), json!({ "reason": "Entered twice", "reverse": true })).await;
    }

    /// Counts the packs of batch A1, and returns the path that approves the count.
    pub(super) async fn count_packs(self, product: &str, quantity: u32) -> String {
        let number = self.post("/v1/stocktakes", json!({ "products": [product] })).await["number"].clone();
        let batches = json!([{ "product": product, "lot": "A1", "quantity": quantity }]);
        self.post(&format!("/v1/stocktakes/{number}/count"), json!({ "batches": batches })).await;
        format!("/v1/stocktakes/{number}/approve")
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_receipt_is_reversed_at_its_own_cost_and_amended_after_dispensing() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let product = gtin(1);
    staff.buy(&product, 10, "10").await;
    staff.reverse(&staff.buy(&product, 10, "100").await).await;
    assert_eq!(staff.value().await, ["100 100.00", "0 0.00", "0 0.00", "100 100.00", "0 0.00"]);
    let wrong = staff.buy(&product, 90, "200").await;
    staff.post("/v1/dispensings", request(&staff.patient().await, &product, packs(4))).await;
    for _ in 0..2 {
        let receipt = staff.amend(&wrong, json!({ "quantity": 10, "price": "２０。０" })).await;
        assert_eq!(receipt["total"], "200.00");
        assert_eq!(fields(&receipt["corrections"], &["reason"]), json!([["Typo"]]));
        assert_eq!(fields(&receipt["corrections"][0]["lines"][0], &["packs"]), json!([[90], [10]]));
    }
    assert_eq!(staff.value().await, ["200 300.00", "40 724.00", "0 0.00", "160 240.00", "40 missing"]);
    assert_eq!(staff.get("/v1/stock/value?from=2020-01-01").await["sum"]["corrections"]["amount"], "664.00");
    staff.post(&path(&wrong), json!({ "reason": "Wrong name", "supplier": "South" })).await;
    assert!(staff.get(&format!("/v1/stock/card?product={product}")).await.to_string().contains("→ South"));
    assert_eq!(staff.balanced_units(&product).await, 160);
    assert_eq!(staff.get("/v1/stock/verify").await["is_intact"], true);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_scanned_pack_keeps_its_corrected_cost_in_another_batch() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let codes = staff.receive_boxes(1, "Examplol", 3).await;
    let receipt = json!({ "number": 1 });
    staff.amend(&receipt, json!({ "price": "100" })).await;
    assert_eq!(staff.refusal(&path(&receipt), amendment(json!({ "quantity": 2 }))).await, "request.parameter");
    staff.post("/v1/packs/take-back", json!([codes[0]])).await;
    staff
        .post("/v1/packs/correct-batch", json!({ "code": codes[1], "lot": "B2", "expiry": calendar::expiry_date() }))
        .await;
    staff.amend(&receipt, json!({ "price": "10" })).await;
    let sum = &staff.get("/v1/stock/value?from=2020-01-01").await["sum"];
    assert_eq!(["purchases", "corrections", "closing"].map(|it| &sum[it]["amount"]), ["20.00", "0.00", "20.00"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_order_follows_and_the_delivery_note_is_received_once() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let product = gtin(1);
    let lines = json!([{ "product": product, "quantity": 20, "name": "Examplol" }]);
    staff
        .post("/v1/purchase-orders", json!({ "number": "PO-1", "supplier": { "name": "North" }, "lines": lines }))
        .await;
    let counted = |lot| json!({ "code": batch_code(&product, lot), "quantity": 20, "medicine": tablets("Examplol") });
    let scanned =
        json!({ "code": trace_code(1, 1).1, "lot": "A1", "expiry": calendar::expiry_date(), "same_as": product });
    let delivery = |note: &str, line: Value| json!({ "delivery_note": note, "lines": [line], "confirmed": true });
    let receipt = staff.post("/v1/goods-in", with(delivery("DN-1", counted("A1")), "order", "PO-1")).await;
    for (note, line) in [("ｄｎ１", counted("A1")), ("DN-1", counted("a-1")), ("DN-1", scanned.clone())] {
        assert_eq!(staff.refusal("/v1/goods-in", delivery(note, line)).await, "request.received-before");
    }
    assert_eq!(staff.refusal(&path(&receipt), amendment(json!({ "quantity": 25 }))).await, "request.parameter");
    staff.receive(json!([counted("Z9")])).await;
    let other = json!({ "order": "PO-1", "lines": [{ "product": product, "lot": "Z9", "quantity": 1 }] });
    assert_eq!(staff.refusal("/v1/stock/return", other).await, "request.parameter");
    for quantity in [2, 20, 0] {
        staff.amend(&receipt, json!({ "quantity": quantity })).await;
        let order = staff.get("/v1/purchase-orders/PO-1").await;
        assert_eq!(fields(&order["lines"], &["received", "returned"]), json!([[quantity, 0]]));
    }
    staff.post("/v1/goods-in", delivery("DN-1", scanned)).await;
    assert_eq!(staff.refusal("/v1/goods-in", delivery("DN-1", counted("A1"))).await, "request.received-before");
    assert_eq!(staff.refusal(&path(&receipt), amendment(json!({ "quantity": 1 }))).await, "request.received-before");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_correction_is_no_way_around_a_rule() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let product = gtin(1);
    let receipt = staff.buy(&product, 10, "10").await;
    staff.post("/v1/dispensings", request(&staff.patient().await, &product, packs(4))).await;
    let to = |quantity: u32| amendment(json!({ "quantity": quantity, "price": "1" }));
    assert_eq!(staff.refusal(&path(&receipt), to(3)).await, "request.stock-short");
    staff.notice(&product, "A1").await;
    let pharmacist = node.token_of(MemberId(HOSPITAL), &[StaffRole::Pharmacist], PurposeOfUse::Treat);
    let refused = node.call("POST", &path(&receipt), Some(&pharmacist), &to(5).to_string()).await;
    assert!(refused.text().contains("Only quality assurance"), "{}", refused.text());
    assert_eq!(staff.value().await[0], "100 100.00");
    staff.post(&path(&receipt), to(5)).await;
    staff.post("/v1/stock/controlled", json!({ "product": product, "is_controlled": true })).await;
    staff.post("/v1/settings", json!({ "requires_countersigner": true })).await;
    assert_eq!(staff.refusal(&path(&receipt), to(6)).await, "request.countersigner-needed");
    assert_eq!(staff.balanced_units(&product).await, 10);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_larger_receipt_covers_the_shortfalls_since() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let product = gtin(1);
    let receipt = staff.buy(&product, 2, "10").await;
    let dispensing = with(request(&staff.patient().await, &product, packs(5)), "allow_shortfall", true);
    let given = staff.post("/v1/dispensings", dispensing).await;
    staff.amend(&receipt, json!({ "quantity": 20 })).await;
    assert_eq!(staff.value().await, ["200 200.00", "50 50.00", "0 0.00", "150 150.00", "50 missing"]);
    staff.post("/v1/dispensings/undo", json!({ "dispensing": given["id"] })).await;
    assert_eq!(staff.balanced_units(&product).await, 200);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stocktake_and_an_undo_book_one_mistake_once() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let patient = staff.patient().await;
    // The books have five packs as dispensed. Staff undo that, and enter what the patient really got.
    for (number, (is_approved, real)) in (1..).zip([false, true].into_iter().flat_map(|it| [(it, 0), (it, 2), (it, 5)]))
    {
        let product = gtin(number);
        staff.buy(&product, 10, "10").await;
        let given = staff.post("/v1/dispensings", request(&patient, &product, packs(5))).await;
        let mut steps = [
            ("/v1/dispensings/undo".to_owned(), json!({ "dispensing": given["id"] })),
            (staff.count_packs(&product, 10 - real).await, json!({ "reason": "Monthly" })),
        ];
        steps.rotate_left(usize::from(is_approved));
        for (path, body) in steps {
            staff.post(&path, body).await;
        }
        if real > 0 {
            staff.post("/v1/dispensings", request(&patient, &product, packs(real.into()))).await;
        }
        assert_eq!(staff.balanced_units(&product).await, i64::from(10 - real) * 10, "{is_approved} {real}");
    }
    assert_eq!(staff.get("/v1/stock/value?from=2020-01-01").await["sum"]["losses"]["amount"], "0.00");
}

#[tokio::test(flavor = "multi_thread")]
async fn each_location_imports_a_batch_once_unless_that_was_reversed() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let product = gtin(1);
    staff.post("/v1/wards", json!({ "name": "Outpatients" })).await;
    let import = async |place, packs| {
        let row = format!("{product},Examplol,Lakeside,10 tablets,A1,{},{packs},{place}", calendar::expiry_date());
        let list = format!("GTIN,Name,Holder,Pack size,Lot,Expiry,Quantity,Location\n{row}\n");
        let response = staff.send_bytes("/v1/import?goods=outside", "text/csv", list.into_bytes()).await;
        (response.status.is_success(), staff.balanced_units(&product).await)
    };
    assert_eq!(import("Store", 50).await, (true, 500));
    for (packs, expected) in [(50, (false, 500)), (7, (true, 570)), (7, (true, 570)), (8, (false, 570))] {
        assert_eq!(import("Outpatients", packs).await, expected, "{packs}");
    }
    staff.reverse(&json!({ "number": 2 })).await;
    assert_eq!(import("Outpatients", 7).await, (true, 570));
}

#[tokio::test(flavor = "multi_thread")]
async fn another_suppliers_receipt_is_taken_off_the_order() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let lines = json!([{ "product": gtin(1), "quantity": 20, "name": "Examplol" }]);
    staff
        .post("/v1/purchase-orders", json!({ "number": "PO-1", "supplier": { "name": "North" }, "lines": lines }))
        .await;
    let counted = json!({ "code": batch_code(&gtin(1), "A1"), "quantity": 19, "medicine": tablets("Examplol") });
    let lines = [counted, json!({ "code": super::pack_code(&gtin(1), "B2", "S1") })];
    let receipt = staff.post("/v1/goods-in", json!({ "order": "PO-1", "lines": lines })).await;
    for _ in 0..2 {
        let body = json!({ "reason": "Wrong order", "supplier": "South", "without_order": true });
        assert_eq!(fields(&staff.post(&path(&receipt), body).await["corrections"], &["order"]), json!([["PO-1"]]));
        let order = staff.get("/v1/purchase-orders/PO-1").await;
        assert_eq!(fields(&order["lines"], &["received", "returned", "outstanding"]), json!([[0, 0, 20]]));
    }
}
