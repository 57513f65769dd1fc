//! Recall letters that are mistyped, overlap, or are closed too early.

use super::{HOSPITAL, REGULATOR, Staff, gtin, letters::counted, pack_code, region, tablets};
use medproof_tests::calendar;
use serde_json::json;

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
    let all = staff.letter(json!({ "medicine": "Otherime", "scope": "all" })).await;
    assert_eq!(staff.get(&all).await["matches"][0]["medicines"][0]["relation"], "offered");
    staff.letter(json!({ "medicine": "Otherime", "text": "B0~B9" })).await;
    assert_eq!(staff.try_batch(&gtin(2), "B1").await, "node.stock.similar-medicine");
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
        ("name_zh", "阿莫西林|阿莫西林分撒片"),
        ("strength", "250mg|0.25克|0.25*12|"),
        ("holder", "示例药业|上海示例制药|示列制药有限公司|"),
        ("approval_number", "H20990010"),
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
