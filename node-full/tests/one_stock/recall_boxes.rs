//! Compares a recall's figures with a model, while patients bring back units from boxes with serials.

use super::{
    HOSPITAL, OTHER_HOSPITAL, Staff, batch_code, gtin,
    late::as_of_now,
    region, units,
    wholesale::{SHIP, goods, order_counted, stock_up},
};
use crate::rng::{SeededRng, env_or};
use serde_json::{Value, json};

const FIGURES: [&str; 4] = ["returned", "destroyed", "other", "dispensed"];

#[derive(Debug)]
struct ModelBox {
    code: String,
    dispensing: Value,
    /// Whether it was dispensed in full.
    is_emptied: bool,
    with_patient: u64,
    /// The units that have come back and are in stock.
    loose: u64,
    /// The figure of its serial, or `None` while the opened pack is on the shelf.
    serial: Option<&'static str>,
    /// The figure of the first loose units that left.
    first_exit: Option<&'static str>,
}

impl ModelBox {
    fn counts_as(&self, figure: &str) -> bool {
        match (figure, self.serial) {
            ("dispensed", _) => self.is_emptied && self.with_patient > 0,
            (_, Some("dispensed")) => self.first_exit == Some(figure),
            (_, serial) => serial == Some(figure),
        }
    }

    fn is_sent_back(&self) -> bool {
        self.is_emptied && self.loose == 0 && self.counts_as("returned")
    }

    fn is_in_stock(&self) -> bool {
        self.serial.is_none() || self.loose > 0
    }
}

/// Checks the figures of the boxes, beside `counted` packs that are still on the shelf.
async fn check(staff: Staff<'_>, boxes: &[ModelBox], counted: u64) {
    let row = staff.progress(&gtin(1), "A1").await;
    let sum = |name: &str| row["packs"][name].as_u64().unwrap() + row["without_serials"][name].as_u64().unwrap();
    let count = |is_wanted: &dyn Fn(&ModelBox) -> bool| boxes.iter().filter(|it| is_wanted(it)).count() as u64;
    assert_eq!(FIGURES.map(sum), FIGURES.map(|name| count(&|it| it.counts_as(name))), "{boxes:#?}");
    let on_shelf = count(&|it| it.serial.is_none());
    let in_stock = count(&ModelBox::is_in_stock);
    assert_eq!([sum("on_hand"), sum("quarantined")], [on_shelf + counted, in_stock - on_shelf], "{boxes:#?}");
    let collected =
        count(&|it| it.serial.is_some() && (it.loose > 0 || it.counts_as("returned") || it.counts_as("destroyed")));
    let collection = [&row["collection"]["uncollected"], &row["collection"]["collected"]];
    assert_eq!(collection, [on_shelf + counted, collected], "{boxes:#?}");
}

async fn dispense_boxes([seller, buyer]: [Staff<'_>; 2]) -> Vec<ModelBox> {
    let codes = stock_up(seller).await[..5].to_vec();
    let lines = json!([{ "product": gtin(1), "quantity": 5, "price": "6" }]);
    let order = json!({ "number": "B1", "supplier": { "member": HOSPITAL }, "currency": "CNY", "lines": lines });
    buyer.post("/v1/purchase-orders", order).await;
    seller.post(&format!("/v1/packs/ship?consignee={OTHER_HOSPITAL}&order=B1"), json!(codes)).await;
    buyer.post("/v1/packs/receive", json!(codes)).await;
    let sent_back = format!("return?consignee={HOSPITAL}");
    let stories = [
        (10, None, Some("dispensed")),
        (10, None, Some("dispensed")),
        (6, Some(sent_back.as_str()), Some("returned")),
        (6, Some("destroy"), Some("destroyed")),
        (6, None, None),
    ];
    let mut boxes = Vec::new();
    for (code, (with_patient, action, serial)) in codes.into_iter().zip(stories) {
        let paper = json!({ "patient": buyer.patient().await, "code": code, "quantity": units(with_patient) });
        let dispensing = buyer.post("/v1/dispensings", paper).await["id"].take();
        if let Some(action) = action {
            buyer.post(&format!("/v1/packs/{action}"), json!([code])).await;
        }
        let is_emptied = with_patient == 10;
        boxes.push(ModelBox { code, dispensing, is_emptied, with_patient, loose: 0, serial, first_exit: None });
    }
    boxes
}

#[tokio::test(flavor = "multi_thread")]
async fn a_box_keeps_its_figure_whatever_patients_bring_back() {
    let mut rng = SeededRng(env_or("MEDPROOF_SEED", 1));
    for counted in [0, 0, 3] {
        let node = region().await;
        let parties @ [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
        let mut boxes = dispense_boxes(parties).await;
        if counted > 0 {
            order_counted(&node).await;
            seller.post(SHIP, goods("A1", 3)).await;
            buyer.post("/v1/goods-in", goods("A1", 3)).await;
        }
        for _ in 0..40 {
            let at = rng.below(5) as usize;
            let is_alone = counted == 0 && boxes.iter().filter(|it| it.loose > 0).count() == 1;
            let chosen = &mut boxes[at];
            if chosen.is_sent_back() && rng.below(3) == 0 {
                let refused = buyer.send("/v1/packs/destroy", &json!([chosen.code])).await;
                assert!(refused.text().contains("request.returned-outside"), "{chosen:?}: {}", refused.text());
            } else if chosen.loose == 0 || (chosen.with_patient > 0 && rng.below(2) == 0) {
                let count = chosen.with_patient.min(1 + rng.below(4));
                if count > 0 {
                    let back =
                        json!({ "dispensing": chosen.dispensing, "code": chosen.code, "quantity": units(count) });
                    buyer.post("/v1/dispensings/return", back).await;
                    chosen.with_patient -= count;
                    chosen.loose += count;
                }
            } else if matches!(chosen.serial, None | Some("dispensed")) && rng.below(8) == 0 {
                buyer.post("/v1/packs/destroy", json!([chosen.code])).await;
                chosen.serial = chosen.first_exit.filter(|_| chosen.is_emptied).or(Some("destroyed"));
                chosen.loose = if chosen.is_emptied { 0 } else { chosen.loose };
            } else {
                let is_scanned = !is_alone || rng.below(2) == 0;
                let is_all = is_scanned && rng.below(2) == 0;
                let count = if is_all { chosen.loose } else { 1 + rng.below(chosen.loose) };
                let code = if is_scanned { chosen.code.clone() } else { batch_code(&gtin(1), "A1") };
                let line = if is_all || count == 10 {
                    json!({ "code": code, "quantity": 1 })
                } else {
                    json!({ "code": code, "loose_units": count })
                };
                let (route, figure) = [("return", "returned"), ("write-off", "destroyed")][rng.below(2) as usize];
                let request = json!({ "reason": "Recall", "lines": [line] });
                let path = format!("/v1/stock/{route}");
                let booked = buyer.post(&if rng.below(4) == 0 { as_of_now(&node, &path) } else { path }, request).await;
                let entries = booked["entries"].as_array().unwrap();
                let change = entries.iter().map(|it| it["units"]["change"].as_i64().unwrap()).sum::<i64>();
                assert_eq!(change, -count.cast_signed(), "{line} of {chosen:?}");
                // A reversal puts units back under their box's code only if that was scanned.
                if is_scanned && rng.below(4) == 0 {
                    for entry in entries {
                        buyer.post("/v1/stock/reverse", json!({ "entry": entry["number"], "reason": "Typo" })).await;
                    }
                } else {
                    chosen.loose -= count;
                    chosen.first_exit.get_or_insert(figure);
                }
            }
            check(buyer, &boxes, counted).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn units_that_leave_with_their_serial_are_not_taken_from_another_box() {
    // The box, the way in which it leaves, and its figure. The last box is open, and a count finds two more units in it.
    let sent_back = format!("return?consignee={HOSPITAL}");
    let stories =
        [(1, "destroy", "destroyed"), (4, "destroy", "destroyed"), (4, &sent_back, "returned"), (4, "stolen", "other")];
    for (at, action, figure) in stories {
        let node = region().await;
        let parties @ [_, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
        let mut boxes = dispense_boxes(parties).await;
        let number = buyer.post("/v1/stocktakes", json!({})).await["number"].take();
        let opened = json!({ "opened": [{ "code": boxes[4].code, "left": 6 }] });
        buyer.post(&format!("/v1/stocktakes/{number}/count"), opened).await;
        buyer.post(&format!("/v1/stocktakes/{number}/approve"), json!({ "reason": "Monthly" })).await;
        order_counted(&node).await;
        parties[0].post(SHIP, goods("A1", 3)).await;
        buyer.post("/v1/goods-in", goods("A1", 3)).await;
        for (it, count) in boxes.iter_mut().zip([2, 3]) {
            let back = json!({ "dispensing": it.dispensing, "code": it.code, "quantity": units(count) });
            buyer.post("/v1/dispensings/return", back).await;
            it.with_patient -= count;
            it.loose += count;
        }
        buyer.post("/v1/wards", json!({ "name": "ICU" })).await;
        buyer.post("/v1/stock/move", json!({ "to": "ICU", "lines": goods("A1", 1)["lines"] })).await;
        check(buyer, &boxes, 3).await;
        buyer.post(&format!("/v1/packs/{action}"), json!([boxes[at].code])).await;
        (boxes[at].serial, boxes[at].loose) = (Some(figure), 0);
        assert_eq!(buyer.balanced_units(&gtin(1)).await, if at == 1 { 38 } else { 35 }, "{action}");
        check(buyer, &boxes, 3).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_box_that_has_gone_back_is_destroyed_only_with_a_later_return() {
    let node = region().await;
    let parties @ [_, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let mut boxes = dispense_boxes(parties).await;
    let code = json!([boxes[0].code]);
    let back = json!({ "dispensing": boxes[0].dispensing, "code": code[0], "quantity": units(5) });
    buyer.post("/v1/dispensings/return", back.clone()).await;
    buyer.post("/v1/stock/return", json!({ "lines": [{ "code": code[0], "quantity": 1 }] })).await;
    assert!(buyer.send("/v1/packs/destroy", &code).await.text().contains("request.returned-outside"));
    buyer.post("/v1/dispensings/return", back).await;
    buyer.post("/v1/packs/destroy", code).await;
    (boxes[0].serial, boxes[0].with_patient) = (Some("returned"), 0);
    check(buyer, &boxes, 0).await;
    assert_eq!(buyer.balanced_units(&gtin(1)).await, 4);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_error_names_the_line_of_a_box_with_several_returns() {
    let node = region().await;
    let parties @ [_, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let boxes = dispense_boxes(parties).await;
    for count in [1, 2] {
        let back = json!({ "dispensing": boxes[0].dispensing, "code": boxes[0].code, "quantity": units(count) });
        buyer.post("/v1/dispensings/return", back).await;
    }
    let lines =
        json!([{ "code": boxes[0].code, "quantity": 1 }, { "code": batch_code(&gtin(1), "A1"), "quantity": 9 }]);
    for route in ["return", "write-off"] {
        let refused = buyer.send(&format!("/v1/stock/{route}"), &json!({ "reason": "Recall", "lines": lines })).await;
        assert_eq!(refused.json()["item"], 1, "{}", refused.text());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_scanned_box_leaves_with_all_of_its_returns() {
    for (route, is_released) in [("return", false), ("return", true), ("write-off", false), ("write-off", true)] {
        let node = region().await;
        let parties @ [_, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
        let boxes = dispense_boxes(parties).await;
        for (at, count) in [(0, 1), (1, 4), (0, 2), (0, 3)] {
            let back = json!({ "dispensing": boxes[at].dispensing, "code": boxes[at].code, "quantity": units(count) });
            buyer.post("/v1/dispensings/return", back).await;
            if is_released && count == 1 {
                let hold = buyer.get("/v1/stock/quarantine").await["holds"][0]["id"].take();
                let path = format!("/v1/stock/holds/{}/release", hold.as_str().unwrap());
                buyer.post(&path, json!({ "reason": "Sealed" })).await;
            }
        }
        let request = json!({ "reason": "Recall", "lines": [{ "code": boxes[0].code, "quantity": 1 }] });
        let booked = buyer.post(&format!("/v1/stock/{route}"), request).await;
        let last = booked["entries"].as_array().unwrap().last().unwrap();
        assert_eq!(last["units"]["balance"], 4, "{route} {is_released}");
        assert_eq!(buyer.get("/v1/stock/quarantine").await["holds"].as_array().unwrap().len(), 1);
    }
}
