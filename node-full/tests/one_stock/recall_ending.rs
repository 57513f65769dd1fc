//! Ordering a recall, collecting its packs, and closing it.

use super::{
    HOSPITAL, REGULATOR, Staff, gtin,
    letters::{LETTERS, letter},
    outside::recall,
    pack_code,
    prescriptions::with,
    region, tablets,
};
use crate::{jobs::unlimited, test_node::TestNode};
use medproof_basics::caller::{PurposeOfUse, StaffRole};
use medproof_core::identity::MemberId;
use serde_json::json;

async fn receive_packs(staff: Staff<'_>) -> [String; 3] {
    let codes = ["S1", "S2", "S3"].map(|serial| pack_code(&gtin(1), "A1", serial));
    staff.receive(codes.iter().map(|code| json!({ "code": code, "medicine": tablets("Examplol") })).collect()).await;
    codes
}

#[tokio::test(flavor = "multi_thread")]
async fn the_confirmation_names_all_that_it_waives() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let [code, ..] = receive_packs(staff).await;
    staff.post("/v1/dispensings", json!({ "patient": staff.patient().await, "code": code })).await;
    recall(&node).await;
    let batch = json!({ "product": gtin(1), "lot": "A1" });
    let text = Staff::of(&node, REGULATOR).send("/v1/recalls/close", &batch).await.text();
    for gap in ["have not been reached", "on their way: 2.", "their work complete: 1."] {
        assert!(text.contains(gap), "{text}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn collecting_what_a_letter_has_quarantined_raises_no_alert() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let codes = receive_packs(staff).await;
    staff.letter(json!({ "products": [gtin(1)], "text": "A1" })).await;
    for (reason, code, is_repeat) in [("recall", &codes[0], false), ("damaged", &codes[1], true)] {
        staff.post("/v1/stock/holds", json!({ "reason": reason, "lines": [{ "code": code }] })).await;
        assert_eq!(staff.get("/v1/alerts").await.to_string().contains("rules.hold.already"), is_repeat);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_regulator_that_is_a_hospital_too_is_offered_the_recall_of_outside_goods() {
    let node = TestNode::new(&unlimited()).await.restarted().await;
    receive_packs(Staff::of(&node, REGULATOR)).await;
    for (role, is_offered) in [(StaffRole::Qa, false), (StaffRole::Regulator, true)] {
        let token = node.token_of(MemberId(REGULATOR), &[role], PurposeOfUse::Treat);
        let batch = node.call("GET", &format!("/v1/lots/details?product={}&lot=A1", gtin(1)), Some(&token), "").await;
        assert_eq!(batch.json()["measures"].as_array().unwrap().contains(&json!("recall")), is_offered);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_call_counts_only_for_the_recall_that_it_was_about() {
    for has_letter in [false, true] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        let ([code, ..], patient) = (receive_packs(staff).await, staff.patient().await);
        staff.post("/v1/dispensings", json!({ "patient": patient, "code": code })).await;
        let order = async |measure, severity| {
            let order = json!({ "product": gtin(1), "lot": "A1", "measure": measure, "severity": severity });
            Staff::of(&node, REGULATOR).post("/v1/recalls", order).await;
            staff.progress(&gtin(1), "A1").await["patients"]["reached"].take()
        };
        if has_letter {
            let lines = json!([{ "products": [gtin(1)], "text": "A1" }]);
            staff.post(LETTERS, with(letter(lines), "severity", 3)).await;
        } else {
            order("recall", 3).await;
        }
        staff.reach(&patient, &json!(format!("recall {} A1", gtin(1)))).await;
        if has_letter {
            assert_eq!(order("recall", 3).await, 1);
        }
        assert_eq!(order("lift", 0).await, 1);
        assert_eq!(order("recall", 1).await, 0);
    }
}
