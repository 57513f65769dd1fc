//! Seeded scans of counted boxes under any batch, with corrections of the boxes and of their receipts.

use super::{HOSPITAL, Staff, boxes::counted, region, trace_code};
use crate::rng::{SeededRng, env_or};
use serde_json::json;

#[tokio::test(flavor = "multi_thread")]
async fn no_sequence_of_corrections_loses_a_box_or_its_patient() {
    let mut rng = SeededRng(env_or("MEDPROOF_SEED", 1));
    let product = trace_code(1, 0).0;
    let mut corrected = 0;
    for round in 0..6 {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        staff.post("/v1/wards", json!({ "name": "ICU" })).await;
        let mut lots = ["A", "B"].map(String::from);
        let receipts = [staff.receive(json!([counted(1, "A")])).await, staff.receive(json!([counted(2, "B")])).await];
        // Each dispensed box, with the index of the receipt that it is of.
        let mut boxes = Vec::new();
        for step in 0..14 {
            let at = rng.below(2) as usize;
            match rng.below(6) {
                0 => {
                    let lines = [json!({ "product": product, "lot": lots[at], "quantity": 2 })];
                    staff.send("/v1/stock/move", &json!({ "to": "ICU", "lines": lines })).await;
                }
                1 | 2 => {
                    let (code, location) = (trace_code(1, 10 + step).1, ["Store", "ICU"][rng.below(2) as usize]);
                    let patient = staff.patient().await;
                    let request = json!({ "patient": patient, "code": code, "lot": lots[at], "location": location });
                    if staff.send("/v1/dispensings", &request).await.status.is_success() {
                        boxes.push((code, at));
                    }
                }
                3 | 4 if !boxes.is_empty() => {
                    let which = rng.below(boxes.len() as u64) as usize;
                    let (code, receipt) = &mut boxes[which];
                    *receipt = 1 - *receipt;
                    staff.post("/v1/packs/correct-batch", json!({ "code": code, "lot": lots[*receipt] })).await;
                    corrected += 1;
                }
                _ => {
                    lots[at] = format!("N{step}");
                    staff.amend(&receipts[at], json!({ "lot": lots[at] })).await;
                }
            }
            assert_eq!(staff.balanced_units(&product).await, 100 - 10 * boxes.len() as i64, "{round} {step}");
            for (at, lot) in lots.iter().enumerate() {
                let expected = boxes.iter().filter(|(_, receipt)| *receipt == at).count() as u64;
                assert_eq!(staff.affected(&product, lot).await[0], expected, "{round} {step} {lot}");
            }
        }
    }
    assert!(corrected > 5, "{corrected}");
}
