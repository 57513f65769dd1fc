//! Compares a recall's figures with a model, while patients bring back units from boxes with serials.

use super::{
    HOSPITAL, OTHER_HOSPITAL, Staff, batch_code, gtin, region, units,
    wholesale::{SHIP, goods, order_counted, stock_up},
};
use crate::rng::{SeededRng, env_or};
use serde_json::{Value, json};

const FIGURES: [&str; 4] = ["returned", "destroyed", "other", "dispensed"];

#[derive(Debug)]
struct ModelBox {
    code: String,
    dispensing: Value,
    with_patient: u64,
    /// The units that have come back and are in stock.
    loose: u64,
    /// The figure of its serial, or `None` while the opened pack is on the shelf.
    serial: Option<&'static str>,
    /// The figure of the first loose units that left.
    first_exit: Option<&'static str>,
}

impl ModelBox {
    fn figure(&self) -> Option<&'static str> {
        match self.serial {
            Some("dispensed") => self.first_exit.or(self.serial.filter(|_| self.loose == 0)),
            serial => serial,
        }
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
    assert_eq!(FIGURES.map(sum), FIGURES.map(|name| count(&|it| it.figure() == Some(name))), "{boxes:#?}");
    let on_shelf = count(&|it| it.serial.is_none());
    let in_stock = count(&ModelBox::is_in_stock);
    assert_eq!([sum("on_hand"), sum("quarantined")], [on_shelf + counted, in_stock - on_shelf], "{boxes:#?}");
    let collected =
        count(&|it| it.serial.is_some() && (it.loose > 0 || matches!(it.figure(), Some("returned" | "destroyed"))));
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
        boxes.push(ModelBox { code, dispensing, with_patient, loose: 0, serial, first_exit: None });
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
            if chosen.loose == 0 || (chosen.with_patient > 0 && rng.below(2) == 0) {
                let count = chosen.with_patient.min(1 + rng.below(4));
                if count > 0 {
                    let back =
                        json!({ "dispensing": chosen.dispensing, "code": chosen.code, "quantity": units(count) });
                    buyer.post("/v1/dispensings/return", back).await;
                    chosen.with_patient -= count;
                    chosen.loose += count;
                }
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
                let booked = buyer.post(&format!("/v1/stock/{route}"), request).await;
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
