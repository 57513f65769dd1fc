//! Ordering a recall, collecting its packs, and closing it.

use super::{
    HOSPITAL, MANUFACTURER, REGULATOR, Staff, gtin,
    letters::{LETTERS, letter},
    outside::recall,
    pack_code,
    prescriptions::with,
    region, tablets,
};
use crate::{jobs::unlimited, test_node::TestNode};
use base64::{Engine, engine::general_purpose::STANDARD};
use medproof_basics::{
    caller::{PurposeOfUse, StaffRole},
    clock::format_time,
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use medproof_tests::calendar;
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

#[tokio::test(flavor = "multi_thread")]
async fn a_returned_pack_is_collected_although_it_is_on_hold_for_its_temperature() {
    let node = region().await;
    let [maker, hospital] = [MANUFACTURER, HOSPITAL].map(|it| Staff::of(&node, it));
    let mut medicine = with(with(tablets("Examplol"), "product", gtin(1)), "name_zh", "示例片");
    medicine["form"] = "tablet".into();
    medicine["limits"] = json!({ "min_decicelsius": 20, "max_decicelsius": 80, "cumulative_minutes": 0 });
    maker.post("/v1/medicines", medicine).await;
    maker.post("/v1/lots", json!({ "product": gtin(1), "lot": "A1", "expiry": calendar::expiry_date() })).await;
    maker.post("/v1/packs/register", json!({ "product": gtin(1), "lot": "A1", "serials": ["S1"] })).await;
    let codes = json!([pack_code(&gtin(1), "A1", "S1")]);
    maker.post(&format!("/v1/packs/ship?consignee={HOSPITAL}"), codes.clone()).await;
    hospital.post("/v1/packs/receive", codes.clone()).await;
    let rows = [120_000, 60_000].map(|age_ms| format!("{};30\n", format_time(UnixMillis(node.now_ms() - age_ms))));
    let file = STANDARD.encode(format!("Time;Temp °C\n{}", rows.concat()));
    hospital.post("/v1/readings/import", json!({ "items": codes, "file": file })).await;
    assert_eq!(hospital.units(&gtin(1), "usable").await, 0);
    recall(&node).await;
    assert_eq!(hospital.progress(&gtin(1), "A1").await["collection"]["uncollected"], 1);
    hospital.post(&format!("/v1/packs/return?consignee={MANUFACTURER}&reason=2"), codes).await;
    node.app.services.resume_jobs().await;
    let collection = maker.progress(&gtin(1), "A1").await["collection"].take();
    assert_eq!([&collection["uncollected"], &collection["collected"]], [0, 1]);
}

#[tokio::test(flavor = "multi_thread")]
async fn collected_counted_stock_is_in_quarantine() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.buy(&gtin(1), 5, "10").await;
    recall(&node).await;
    let lines = [json!({ "product": gtin(1), "lot": "A1", "quantity": 3 })];
    staff.post("/v1/stock/holds", json!({ "reason": "recall", "lines": lines })).await;
    let counts = staff.progress(&gtin(1), "A1").await["without_serials"].take();
    assert_eq!([&counts["on_hand"], &counts["quarantined"]], [2, 3]);
}
