//! Recall letters that are mistyped, overlap, or are closed too early.

use super::{HOSPITAL, REGULATOR, Staff, gtin, letters::counted, pack_code, region, tablets, trace_code};
use crate::supply_chain::eventually;
use medproof_tests::calendar;
use serde_json::json;
use std::sync::Arc;

#[tokio::test(flavor = "multi_thread")]
async fn a_mistyped_or_partly_chosen_medicine_is_a_question() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let other = json!({ "name_en": "Otherine", "pack_size": "10 tablets", "approval_number": "H20990002" });
    staff.receive(json!(["A1", "A2", "A3", "A4"].map(|lot| counted(1, lot, &tablets("Examplol"))))).await;
    staff.receive(json!([counted(2, "B1", &other)])).await;
    for line in [
        json!({ "medicine": "Exemplol", "text": "A1" }),
        json!({ "medicine": "Examplol", "number": "H20990002", "text": "A2" }),
        json!({ "medicine": "Examplol", "products": [gtin(3)], "text": "A3" }),
    ] {
        staff.letter(line.clone()).await;
        assert_eq!(staff.try_batch(&gtin(1), line["text"].as_str().unwrap()).await, "node.stock.similar-medicine");
    }
    staff.letter(json!({ "medicine": "Unrelated", "text": "A4" })).await;
    assert_eq!(staff.try_batch(&gtin(1), "A4").await, "ok");
    for mut line in [
        json!({ "scope": "all" }),
        json!({ "scope": "expiry", "expiry_until": calendar::expiry_date() }),
        json!({ "text": "B0~B9" }),
    ] {
        line["medicine"] = json!("Otherime");
        let path = staff.letter(line).await;
        assert_eq!(staff.try_batch(&gtin(2), "B1").await, "node.stock.similar-medicine");
        staff.post(&format!("{path}/amend"), json!({ "excluded": [gtin(2)] })).await;
        assert_eq!(staff.try_batch(&gtin(2), "B1").await, "ok");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_brand_before_the_name_hides_neither_stock_nor_patients() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let details = |name| json!({ "name_zh": name, "pack_size": "10 tablets" });
    staff.receive(json!([counted(9, "A1", &details("瑞舒伐他汀钙片"))])).await;
    for (number, (stocked, stated, recorded)) in (1..).zip([
        ("波立维 硫酸氢氯吡格雷片", "硫酸氢氯吡格雷片", "国采硫酸氢氯吡格雷片"),
        ("头孢克肟分散片", "世福素®头孢克肟分散片", "白云山头孢克肟分散片"),
        ("立普妥阿托伐他汀钙片", "阿托伐他汀钙片", "阿乐 阿托伐他汀钙片"),
    ]) {
        staff.receive(json!([counted(number, "A1", &details(stocked))])).await;
        let patient = staff.patient().await;
        staff.report(&patient, json!({ "text": recorded }), "").await;
        let path = staff.letter(json!({ "medicine": stated, "scope": "all" })).await;
        assert_eq!(staff.try_batch(&gtin(number), "A1").await, "node.stock.similar-medicine", "{stated}");
        let found = staff.recipients(&path.replace("/v1/recalls/letters/", "letter=")).await;
        assert_eq!(Vec::from_iter(found.keys()), [&patient], "{stated}");
        assert_eq!(staff.finding(&found[&patient]).await["is_possibly_recalled"], true, "{stated}");
    }
    assert_eq!(staff.try_batch(&gtin(9), "A1").await, "ok");

    let combined = json!({ "name_zh": "缬沙坦氨氯地平片", "pack_size": "10 tablets", "approval_number": "H20990007" });
    staff.receive(json!([counted(7, "B1", &combined), counted(8, "C1", &details("氨氯地平片"))])).await;
    staff.letter(json!({ "medicine": "氨氯地平片", "number": "H20990007", "text": "C1" })).await;
    assert_eq!(staff.try_batch(&gtin(8), "C1").await, "node.stock.similar-medicine");
}

#[tokio::test(flavor = "multi_thread")]
async fn every_listed_patient_is_warned_on_their_own_page() {
    let node = region().await;
    let [staff, regulator] = [HOSPITAL, REGULATOR].map(|member| Staff::of(&node, member));
    staff.receive(json!(["A1", "B1"].map(|lot| counted(1, lot, &tablets("Examplol"))))).await;
    staff.map_code("YP1", &gtin(1)).await;
    let coded = |code| json!({ "coding": [{ "system": "urn:example:his", "code": code }] });
    for (code, lot) in
        [(json!({ "text": "Brandname" }), "A1"), (coded("YP2"), "A7"), (json!({ "text": "Otherine" }), "")]
    {
        staff.report(&staff.patient().await, code, lot).await;
    }
    for line in [
        json!({ "medicine": gtin(1), "scope": "prefix", "text": "A" }),
        json!({ "medicine": gtin(1), "text": "A7" }),
        json!({ "medicine": "Otherine", "text": "C1" }),
    ] {
        let found = staff.recipients(&staff.letter(line).await.replace("/v1/recalls/letters/", "letter=")).await;
        assert_eq!(found.len(), 1);
        for recipient in found.values() {
            assert_eq!(staff.finding(recipient).await["is_possibly_recalled"], true, "{recipient}");
        }
    }

    // A later product with the record's name does not explain a batch that it never had.
    staff.receive(json!([counted(2, "Z9", &tablets("Brandname"))])).await;
    let found = staff.recipients(&format!("product={}&lot=A1", gtin(1))).await;
    assert_eq!(staff.finding(found.values().next().unwrap()).await["is_possibly_recalled"], true);
    let lines = json!([{ "medicine": gtin(1), "text": "Z9" }]);
    let preview = staff.post("/v1/recalls/preview", json!({ "issuer": "Example Pharma", "lines": lines })).await;
    assert_eq!(preview["lines"][0]["matches"]["medicines"][1]["relation"], "possible");

    let patient = staff.patient().await;
    staff.report(&patient, coded("YP1"), "B1").await;
    let recipient = &staff.recipients(&format!("product={}&lot=B1", gtin(1))).await[&patient];
    let finding = staff.finding(recipient).await;
    assert_eq!((&finding["names"]["name_en"], finding.get("is_possibly_recalled")), (&json!("Examplol"), None));
    regulator.post("/v1/recalls", json!({ "measure": "lock", "product": gtin(1), "lot": "B1" })).await;
    assert_eq!(staff.finding(recipient).await["is_possibly_recalled"], true);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recalled_serial_stays_marked_until_its_last_letter_is_lifted() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let codes = ["X093", "X094", "X095"].map(|serial| pack_code(&gtin(1), "A1", serial));
    staff.receive(json!(codes.each_ref().map(|code| json!({ "code": code, "medicine": tablets("Examplol") })))).await;
    staff.post("/v1/packs/dispense", json!(codes[..2])).await;
    let is_marked =
        async |at: usize| staff.verdict(&codes[at], "holder").await.to_string().contains("state.recalled-pack");
    let lift = async |path| staff.post(&format!("{path}/lift"), json!({ "reason": "Withdrawn" })).await;
    let serials = json!({ "medicine": gtin(1), "scope": "serials", "text": "XO93, x095" });
    let path = staff.letter(serials.clone()).await;
    assert_eq!([is_marked(0).await, is_marked(1).await], [true, false]);
    assert_eq!(staff.get(&path).await["matches"][0]["uncollected_serials"], 1);

    let batch = staff.letter(json!({ "medicine": gtin(1), "text": "A1" })).await;
    lift(path).await;
    assert!(is_marked(0).await);
    let path = staff.letter(serials).await;
    lift(batch).await;
    assert_eq!([is_marked(0).await, is_marked(1).await], [true, false]);
    lift(path).await;
    assert!(!is_marked(0).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_ends_with_the_last_of_two_letters() {
    let node = region().await;
    let [staff, regulator] = [HOSPITAL, REGULATOR].map(|member| Staff::of(&node, member));
    staff.receive(json!([counted(1, "A1", &tablets("Examplol"))])).await;
    let line = json!({ "medicine": gtin(1), "text": "A1" });
    for (path, state) in
        [(regulator.letter(line.clone()).await, "recalled"), (regulator.letter(line).await, "quarantined")]
    {
        regulator.post(&format!("{path}/lift"), json!({ "reason": "Cleared" })).await;
        assert_eq!(staff.get(&format!("/v1/lots/details?product={}&lot=A1", gtin(1))).await["state"], state);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_record_reopens_a_closed_letter() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.receive(json!([counted(1, "A1", &tablets("Examplol"))])).await;
    for (medicine, name) in [(gtin(1).as_str(), "Examplol"), ("Otherine", "Otherine")] {
        let path = staff.letter(json!({ "medicine": medicine, "text": "A1, A5" })).await;
        for (lot, status) in [("A2", "closed"), ("A5", "open"), ("", "open")] {
            staff.post(&format!("{path}/close"), json!({ "reason": "Done" })).await;
            staff.report(&staff.patient().await, json!({ "text": name }), lot).await;
            assert_eq!(staff.get(&path).await["letter"]["status"], status, "{name} {lot}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_mapping_a_link_or_a_correction_reopens_a_closed_letter_for_a_patient_without_a_call() {
    let node = region().await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    let staff = Staff::of(&node, HOSPITAL);
    let (traced, code) = trace_code(1, 1);
    let boxed = json!({ "code": code, "lot": "B2", "expiry": calendar::expiry_date(), "medicine": tablets("Thirdol") });
    let lines = [(1, "Examplol"), (2, "Otherine"), (3, "Linkedine"), (4, "Unrelatol")];
    staff.receive(json!(lines.map(|(number, name)| counted(number, "A1", &tablets(name))))).await;
    staff.receive(json!([boxed])).await;
    let coded = json!({ "coding": [{ "system": "urn:example:his", "code": "YP1" }] });
    staff.report(&staff.patient().await, coded, "").await;
    assert_eq!(staff.try_batch(&gtin(3), "A1").await, "ok");
    staff.post("/v1/dispensings", json!({ "patient": staff.patient().await, "code": code })).await;
    let mut paths = Vec::new();
    for medicine in [gtin(4), gtin(1), gtin(2), traced] {
        let path = staff.letter(json!({ "medicine": medicine, "text": "A1" })).await;
        assert_eq!(staff.get(&path).await["patients"]["patients"], 0, "{medicine}");
        staff.post(&format!("{path}/close"), json!({ "reason": "Done" })).await;
        paths.push(path);
    }

    staff.map_code("YP4", &gtin(4)).await;
    staff.map_code("YP1", &gtin(1)).await;
    staff.post("/v1/medicines/link", json!({ "product": gtin(2), "other": gtin(3), "is_same": true })).await;
    staff
        .post("/v1/packs/correct-batch", json!({ "code": code, "lot": "A1", "expiry": calendar::expiry_date() }))
        .await;
    for path in &paths[1..] {
        eventually(async || staff.get(path).await["letter"]["status"] == "open").await;
    }
    assert_eq!(staff.get(&paths[0]).await["letter"]["status"], "closed");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_pack_size_is_a_question_however_its_details_are_typed() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let delivery = |number: u32, field: &str, value: &str| {
        let mut details = json!({
            "name_zh": "阿莫西林分散片", "strength": "0.25g", "holder": "示例制药有限公司", "approval_number": "",
            "pack_size": format!("{number}0片"),
        });
        details[field] = json!(value);
        json!({ "lines": [counted(number, "A1", &details)] })
    };
    staff.post("/v1/goods-in", delivery(1, "approval_number", "国药准字H20990001")).await;
    staff.letter(json!({ "medicine": gtin(1), "text": "A1" })).await;
    for (field, values) in [
        ("name_zh", "阿莫西林|阿莫西林分撒片|阿莫西林 0.25g*20片 示例|阿莫仙阿莫西林片"),
        ("strength", "250mg|0.25克|0.25*12|5%|"),
        ("holder", "示例药业|上海示例制药|示列制药有限公司|Example Pharma|"),
        ("approval_number", "H20990010"),
        ("pack_size", "10片"),
    ] {
        for value in values.split('|') {
            let refused = staff.send("/v1/goods-in", &delivery(2, field, value)).await;
            assert_eq!(refused.code(), "node.stock.similar-medicine", "{field} {value}");
            assert!(refused.text().contains("nothing_received"));
        }
    }
    for (number, field, value) in
        [(3, "strength", "0.5g"), (4, "holder", "另一药业"), (5, "name_zh", "阿莫西林克拉维酸钾片")]
    {
        staff.post("/v1/goods-in", delivery(number, field, value)).await;
        assert_eq!(staff.try_batch(&gtin(number), "A1").await, "ok");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_imported_batch_keeps_its_printed_form() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let head = "GTIN,Name,Holder,Pack size,Lot,Expiry,Qty";
    for (lot, is_one) in [("250611、250612", false), ("KPL R004", true)] {
        let list =
            format!("{head}\n{},Examplol,Outside Pharma,10 tablets,{lot},{},5\n", gtin(1), calendar::expiry_date());
        let imported = staff.send_bytes("/v1/import", "text/csv", list.into_bytes()).await;
        assert_eq!(imported.status.is_success(), is_one, "{}", imported.text());
    }
    let path = staff.letter(json!({ "medicine": gtin(1), "text": "KPL R004" })).await;
    assert_eq!(staff.get(&path).await["matches"][0]["batches"][0]["printed_lot"], "KPL R004");
    assert_eq!(staff.units(&gtin(1), "usable").await, 0);
}
