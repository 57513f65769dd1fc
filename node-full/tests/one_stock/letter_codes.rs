//! Tests recalls that name a shop barcode, while the hospital keeps the medicine under its trace code.

use super::{
    HOSPITAL, OTHER_HOSPITAL, REGULATOR, Staff, gtin,
    letters::LETTERS,
    public_recalls::{check, wait_for_answer},
    region, trace_code, warnings,
};
use crate::supply_chain::eventually;
use medproof_basics::clock::format_day;
use medproof_core::{answer::Tone, identity::Day};
use serde_json::{Value, json};
use std::sync::Arc;

const NAMES: [&str; 3] = ["缬沙坦胶囊", "蒙脱石散", "布洛芬片"];
const MAKERS: [&str; 3] = ["北岸制药", "南湖药业", "东岭制药"];
const DISPENSE: &str = "/v1/packs/dispense";

/// Receives two boxes of a batch, and dispenses the first. Returns their scans.
async fn boxes(staff: Staff<'_>, number: u32, lot: u32) -> [String; 2] {
    let at = number as usize - 1;
    let medicine = json!({ "name_zh": NAMES[at], "pack_size": "10片", "holder": MAKERS[at] });
    let expiry = format_day(Day(staff.node.node.today().0 + 300));
    let scans = [0, 1].map(|serial| trace_code(number, lot * 2 + serial).1);
    let line = |code| json!({ "code": code, "lot": lot.to_string(), "expiry": expiry, "medicine": medicine });
    staff.receive(scans.iter().map(line).collect()).await;
    staff.post(DISPENSE, json!([scans[0]])).await;
    scans
}

fn named_line(number: u32, text: &str) -> Value {
    json!({ "medicine": NAMES[number as usize - 1], "number": gtin(number), "text": text })
}

async fn newest_letter(staff: Staff<'_>) -> String {
    format!("{LETTERS}/{}", staff.get(LETTERS).await["letters"][0]["id"].as_str().unwrap())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_trace_code_is_no_batch() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let [first, last] = boxes(staff, 1, 260_502).await.map(|scan| scan[scan.len() - 20..].to_owned());
    let amend = format!("{}/amend", staff.letter(named_line(1, "260401")).await);
    for text in [format!("260402, {first}"), format!("{first}~{last}")] {
        let refusal = staff.send(&amend, &json!({ "lines": [named_line(1, &text)] })).await.text();
        assert!(refusal.contains("trace code of one pack"), "{refusal}");
    }
    let notice = json!({ "product": trace_code(1, 0).0, "lot": first, "issuer": "Example Pharma" });
    assert!(staff.send("/v1/recalls/notices", &notice).await.text().contains("trace code of one pack"));
}

#[tokio::test(flavor = "multi_thread")]
async fn later_lines_for_a_bare_barcode_reach_the_included_code() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    for (number, member) in [(1, HOSPITAL), (2, REGULATOR)] {
        let author = Staff::of(&node, member);
        let [given, _] = boxes(staff, number, 260_502).await;
        let amend = format!("{}/amend", author.letter(named_line(number, "260401")).await);
        author.post(&amend, json!({ "included": [trace_code(number, 0).0] })).await;
        for _ in 0..2 {
            let letter =
                author.post(&amend, json!({ "lines": [{ "medicine": gtin(number), "text": "260502" }] })).await;
            assert_eq!(letter["lines"].as_array().unwrap().len(), 2);
        }
        assert_eq!(check(&node, &given).await.tone, Tone::Bad, "{member}");
    }
    let [_, held] = boxes(staff, 1, 260_603).await;
    staff.letter(json!({ "medicine": gtin(1), "scope": "all" })).await;
    assert_eq!(staff.refusal(DISPENSE, json!([held])).await, "node.stock.similar-medicine");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dispensed_box_warns_until_a_pharmacist_decides_and_a_dismissal_does_not_clear_it() {
    let node = region().await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    let [staff, regulator] = [HOSPITAL, REGULATOR].map(|member| Staff::of(&node, member));
    let all = json!({ "medicine": NAMES[2], "number": gtin(3), "maker": MAKERS[2], "scope": "all" });
    for (number, line) in (1..).zip([named_line(1, "260611"), named_line(2, "260601~260611"), all]) {
        let product = trace_code(number, 0).0;
        let [given, _] = boxes(staff, number, 260_611).await;
        let [neighbour, _] = boxes(staff, number, 260_612).await;
        let order = regulator.letter(line).await;
        wait_for_answer(&node, &given, |answer| answer.code == "answer.hold-reported").await;
        assert!(!regulator.get("/v1/recalls/listed").await.to_string().contains(r#""is_undecided":true"#));
        let amend = format!("{}/amend", newest_letter(staff).await);
        if number == 3 {
            staff.post(&amend, json!({ "excluded": [product] })).await;
        } else {
            let answer = check(&node, &neighbour).await;
            assert_eq!(answer.tone, Tone::Note, "{answer:?}");
            staff.post(&amend, json!({ "included": [product] })).await;
            regulator.post("/v1/recalls/reports/dismiss", json!({ "product": product, "lot": "260611" })).await;
            assert_eq!(check(&node, &given).await.tone, Tone::Bad);
            regulator.post(&format!("{order}/lift"), json!({ "reason": "Withdrawn" })).await;
        }
        // A lifted batch that the ledger has waits in quarantine.
        if number == 1 {
            wait_for_answer(&node, &given, |answer| answer.code == "answer.hold-reported").await;
            regulator
                .post("/v1/recalls", json!({ "measure": "release-quarantine", "product": gtin(1), "lot": "260611" }))
                .await;
        }
        wait_for_answer(&node, &given, |answer| answer.tone == Tone::Note).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_barcode_without_a_name_asks_about_trace_codes_with_its_batch_number() {
    let node = region().await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    let staff = Staff::of(&node, HOSPITAL);
    for (number, member, text) in [(1, HOSPITAL, "2611"), (2, REGULATOR, "2621"), (3, REGULATOR, "2630~2631")] {
        let [_, held] = boxes(staff, number, 2601 + 10 * number).await;
        let [_, neighbour] = boxes(staff, number, 2602 + 10 * number).await;
        Staff::of(&node, member).letter(json!({ "medicine": gtin(number), "text": text })).await;
        eventually(async || staff.get("/v1/stock/tasks").await.to_string().contains(&trace_code(number, 0).0)).await;
        for (scan, is_warned) in [(held, true), (neighbour, false)] {
            let done = staff.send(DISPENSE, &json!([scan])).await;
            assert!(done.status.is_success(), "{}", done.text());
            assert_eq!(warnings(&done).contains("unidentified-medicine"), is_warned, "{text}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_regulators_later_measure_for_a_nameless_barcode_reaches_the_included_code() {
    let node = region().await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    let [staff, regulator] = [HOSPITAL, REGULATOR].map(|member| Staff::of(&node, member));
    for (number, measure, lot) in [(1, "recall", None), (2, "recall", Some("2622")), (3, "withdraw", Some("2632"))] {
        let product = trace_code(number, 0).0;
        boxes(staff, number, 2601 + 10 * number).await;
        let [given, held] = boxes(staff, number, 2602 + 10 * number).await;
        let path = staff.letter(json!({ "medicine": gtin(number), "text": (2601 + 10 * number).to_string() })).await;
        assert_eq!(staff.get(&path).await["matches"][0]["is_nameless"], true);
        staff.post(&format!("{path}/amend"), json!({ "included": [product] })).await;
        assert_eq!(staff.get(&path).await["matches"][0]["is_nameless"], false);
        assert_eq!(check(&node, &given).await.tone, Tone::Note);

        regulator.post("/v1/recalls", json!({ "measure": measure, "product": gtin(number), "lot": lot })).await;
        assert_eq!(staff.refusal(DISPENSE, json!([held])).await, "node.stock.similar-medicine", "{number}");
        let list = staff.get(&format!("/v1/recalls/recipients?product={}", gtin(number))).await;
        assert_eq!(list["totals"]["without_patient"], 2, "{list}");
        wait_for_answer(&node, &given, |answer| answer.code == "answer.hold-reported").await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn releasing_a_mistaken_code_frees_its_stock() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let [_, held] = boxes(staff, 1, 2611).await;
    let line = json!({ "medicine": format!("{}，{}", NAMES[0], gtin(1)), "text": "2611" });
    let amend = format!("{}/amend", staff.letter(line).await);
    for change in ["included", "released"] {
        staff.refusal(DISPENSE, json!([held])).await;
        staff.post(&amend, json!({ change: [trace_code(1, 0).0] })).await;
    }
    staff.post(DISPENSE, json!([held])).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_nameless_recall_of_all_batches_asks_about_the_code_that_shares_an_earlier_one() {
    let node = region().await;
    let [staff, regulator] = [HOSPITAL, REGULATOR].map(|member| Staff::of(&node, member));
    boxes(staff, 1, 2611).await;
    let [[_, held], [_, unrelated]] = [boxes(staff, 1, 2612).await, boxes(staff, 2, 2612).await];
    for (measure, lot) in [("recall", Some("2611")), ("recall", None), ("lift", Some("2611"))] {
        let done = regulator.send("/v1/recalls", &json!({ "measure": measure, "product": gtin(1), "lot": lot })).await;
        assert!(done.status.is_success(), "{}", done.text());
        assert_eq!(warnings(&done).contains("unknown-product"), measure == "recall");
    }
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    eventually(async || staff.get("/v1/stock/tasks").await.to_string().contains(&trace_code(1, 0).0)).await;
    for (scan, expected) in [(held, "unidentified-medicine"), (unrelated, "")] {
        assert_eq!(warnings(&staff.send(DISPENSE, &json!([scan])).await), expected);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_name_reopens_the_decision_about_a_bare_code() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let product = trace_code(1, 0).0;
    let [[_, first], [_, second]] = [boxes(staff, 1, 2611).await, boxes(staff, 1, 2612).await];
    Staff::of(&node, REGULATOR).letter(json!({ "medicine": gtin(1), "text": "2611" })).await;
    staff.post("/v1/medicines/link", json!({ "product": product, "other": gtin(1), "is_same": false })).await;
    let path = staff.letter(named_line(1, "2612")).await;
    assert_eq!(staff.refusal(DISPENSE, json!([second])).await, "node.stock.similar-medicine");
    staff.post(&format!("{path}/amend"), json!({ "included": [product] })).await;
    assert_eq!(staff.refusal(DISPENSE, json!([first])).await, "node.stock.similar-medicine");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hospitals_wrong_name_for_a_barcode_does_not_hide_the_regulators() {
    let node = region().await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    let [staff, regulator] = [HOSPITAL, REGULATOR].map(|member| Staff::of(&node, member));
    for (number, member) in [(1, HOSPITAL), (2, OTHER_HOSPITAL)] {
        let [given, held] = boxes(staff, number, 2611).await;
        Staff::of(&node, member).letter(json!({ "medicine": NAMES[2], "number": gtin(number), "text": "X7" })).await;
        wait_for_answer(&node, &gtin(number), |answer| answer.medicine.is_some()).await;
        regulator.letter(named_line(number, "2610~2612")).await;
        wait_for_answer(&node, &given, |answer| answer.code == "answer.hold-reported").await;
        assert_eq!(staff.refusal(DISPENSE, json!([held])).await, "node.stock.similar-medicine");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_name_at_goods_in_yields_to_the_regulators_or_to_a_correction() {
    let node = region().await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    let [staff, regulator] = [HOSPITAL, REGULATOR].map(|member| Staff::of(&node, member));
    for (number, wrong) in (1..).zip(["阿莫西林胶囊", "头孢克肟片", "氯雷他定片"]) {
        let at = number as usize - 1;
        let medicine = json!({ "name_zh": wrong, "pack_size": "10片", "holder": MAKERS[at] });
        staff.counted(number, medicine).await;
        let [given, held] = boxes(staff, number, 2610 + number).await;
        let all = json!({ "medicine": NAMES[at], "products": [gtin(number)], "maker": MAKERS[at], "scope": "all" });
        let lines = [all, named_line(number, "2612"), json!({ "medicine": gtin(number), "scope": "all" })];
        regulator.letter(lines[at].clone()).await;
        if number == 3 {
            wait_for_answer(&node, &gtin(number), |answer| answer.tone == Tone::Bad).await;
            let apart = json!({ "product": gtin(number), "other": trace_code(number, 0).0, "is_same": false });
            staff.post("/v1/medicines/link", apart).await;
            let mut details =
                staff.get(&format!("/v1/medicines/details?product={}", gtin(number))).await["info"].clone();
            (details["product"], details["name_zh"]) = (json!(gtin(number)), json!(NAMES[at]));
            staff.post("/v1/medicines/change", details).await;
            eventually(async || !staff.get("/v1/recalls").await.to_string().contains(wrong)).await;
        }
        wait_for_answer(&node, &given, |answer| answer.code == "answer.hold-reported").await;
        assert_eq!(staff.refusal(DISPENSE, json!([held])).await, "node.stock.similar-medicine", "{number}");
    }
}
