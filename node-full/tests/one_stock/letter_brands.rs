//! Stock and records that share no name with a recall letter: brands and abbreviations.

use super::{
    HOSPITAL, MemberId, OTHER_HOSPITAL, PurposeOfUse, REGULATOR, Staff, StaffRole, gtin,
    letters::{LETTERS, counted},
    pack_code, region, warnings,
};
use crate::supply_chain::eventually;
use serde_json::{Value, json};
use std::sync::Arc;

const QUESTION: &str = "node.stock.similar-medicine";
const UNIDENTIFIED: &str = "unidentified-medicine";
const SYNONYMS: &str = "/v1/recalls/synonyms";
const GENERIC: &str = "阿托伐他汀钙片";

fn details(name: &str, strength: &str, holder: &str) -> Value {
    let field = if name.is_ascii() { "name_en" } else { "name_zh" };
    json!({ field: name, "strength": strength, "holder": holder, "pack_size": "10 tablets" })
}

fn query(path: &str) -> String {
    path.replace("/v1/recalls/letters/", "letter=")
}

#[tokio::test(flavor = "multi_thread")]
async fn stock_under_a_brand_is_a_question_and_other_medicines_are_not() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let stock = [
        ("立普妥", "20mg", "大连示例制药", QUESTION),
        ("阿乐片", "0.02g", "示例", QUESTION),
        ("感冒灵颗粒", "", "示例制药", "ok"),
        ("可定", "10mg", "大连另一制药", "ok"),
        ("辛伐他汀片", "10mg", "示例制药", "ok"),
    ];
    for (number, (name, strength, holder, _)) in (1..).zip(stock) {
        let lines = ["250611", "250702"].map(|lot| counted(number, lot, &details(name, strength, holder)));
        staff.receive(json!(lines)).await;
    }
    for (mut line, neighbour) in [
        (json!({ "text": "250611" }), "ok"),
        (json!({ "text": "20250611" }), "ok"),
        (json!({ "text": "241201~250630" }), "ok"),
        (json!({ "scope": "prefix", "text": "2506" }), "ok"),
        (json!({ "scope": "suffix", "text": "11" }), "ok"),
        (json!({ "scope": "all" }), QUESTION),
    ] {
        line["medicine"] = json!(format!("{GENERIC} 20mg"));
        line["maker"] = json!("示例制药有限公司");
        let path = staff.letter(line.clone()).await;
        for (number, (name, .., expected)) in (1..).zip(stock) {
            assert_eq!(staff.try_batch(&gtin(number), "250611").await, expected, "{name} {line}");
        }
        assert_eq!(staff.try_batch(&gtin(1), "250702").await, neighbour, "{line}");
        let later = json!({ "lines": [counted(9, "250611", &details("美达信", "", "示例药业"))] });
        assert_eq!(staff.refusal("/v1/goods-in", later).await, QUESTION, "{line}");
        staff.post(&format!("{path}/amend"), json!({ "included": [gtin(1)], "excluded": [gtin(2)] })).await;
        let refusal = if line["text"] == "20250611" { "node.stock.similar-lot" } else { "node.notice.recalled" };
        assert_eq!(staff.try_batch(&gtin(1), "250611").await, refusal);
        assert_eq!(staff.try_batch(&gtin(2), "250611").await, "ok");
        staff.post(&format!("{path}/lift"), json!({ "reason": "Withdrawn" })).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn any_two_signs_question_a_later_delivery() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    for (number, (line, name, holder, lot)) in (1..).zip([
        (json!({ "medicine": "Atorvastatin", "text": "DK1234" }), "Lipitor", "", "dk-1234"),
        (json!({ "medicine": "Co-amoxiclav powder", "text": "EL2345" }), "Augmentin", "Example Ltd", "EL2345"),
        (json!({ "medicine": "Carbamazepine", "text": "GN4567" }), "Tegretol", "Example Ltd", "GN4567"),
        (json!({ "medicine": "Valsartan", "text": "FM3456" }), "缬沙坦胶囊", "示例制药", "FM3456"),
        (json!({ "medicine": "Clopidogrel", "scope": "all" }), "Plavix", "Example Ltd", "X1"),
        (json!({ "medicine": "利伐沙班片", "maker": "拜耳医药", "scope": "all" }), "Rivaroxaban", "Bayer", "X2"),
        (json!({ "medicine": "注射用头孢曲松钠", "text": "260407" }), "头孢三嗪", "", "260407"),
        (
            json!({ "medicine": "注射用亚胺培南西司他丁钠 1.0g", "maker": "示例", "text": "T8802" }),
            "泰能针 0.5g",
            "示例",
            "T8802",
        ),
        (
            json!({ "medicine": "阿托伐他汀钙片 20mg", "maker": "辉瑞", "text": "AT2601~AT2620" }),
            "立普妥 20mg",
            "晖致",
            "AT2611",
        ),
        (json!({ "medicine": "布洛芬片", "maker": "东北制药集团", "text": "260315" }), "芬必得", "东药", "260315"),
        (json!({ "medicine": "呋塞米片", "maker": "白川药业", "scope": "all" }), "速尿片", "白川", "X3"),
        (json!({ "medicine": "Acetaminophen 500 mg", "text": "HP5678" }), "Paracetamol 0.5 g", "Example", "HP5678"),
    ]) {
        let path = staff.letter(line).await;
        let lines = json!([counted(number, lot, &details(name, "", holder))]);
        assert_eq!(staff.refusal("/v1/goods-in", json!({ "lines": lines })).await, QUESTION, "{name}");
        staff.post("/v1/goods-in", json!({ "lines": lines, "confirmed": true })).await;
        assert_eq!(staff.units(&gtin(number), "usable").await, 0, "{name}");
        staff.post(&format!("{path}/amend"), json!({ "excluded": [gtin(number)] })).await;
        assert_eq!(staff.try_batch(&gtin(number), lot).await, "ok", "{name}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_brands_patients_are_listed_and_warned_whoever_recalls() {
    for (recaller, scope) in [(HOSPITAL, "batches"), (REGULATOR, "batches"), (REGULATOR, "all")] {
        let node = region().await;
        let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
        let staff = Staff::of(&node, HOSPITAL);
        let lines =
            [(1, GENERIC), (2, "立普妥")].map(|(it, name)| counted(it, "250611", &details(name, "20mg", "示例")));
        staff.receive(json!(lines)).await;
        assert_eq!(staff.try_batch(&gtin(2), "250611").await, "ok");
        for lot in ["250611", "250612"] {
            staff.report(&staff.patient().await, json!({ "text": "立普妥" }), lot).await;
        }
        let text = if scope == "all" { "" } else { "250611" };
        Staff::of(&node, recaller).letter(json!({ "medicine": gtin(1), "scope": scope, "text": text })).await;
        eventually(async || staff.units(&gtin(2), "usable").await == 0).await;
        let found = staff.recipients(&format!("product={}&lot=250611", gtin(1))).await;
        assert_eq!(found.len(), 2);
        for recipient in found.values() {
            assert_eq!(staff.finding(recipient).await["is_possibly_recalled"], true, "{recipient}");
        }
        staff.post("/v1/medicines/link", json!({ "product": gtin(1), "other": gtin(2), "is_same": false })).await;
        assert_eq!(staff.try_batch(&gtin(2), "250611").await, "ok");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_list_is_incomplete_until_every_name_is_identified() {
    let node = region().await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    let staff = Staff::of(&node, HOSPITAL);
    staff.receive(json!([counted(1, "250611", &details("氯化钠注射液", "0.9%", "示例"))])).await;
    let coding = |system: &str, code: &str| json!([{ "system": system, "code": code }]);
    for (code, lot) in [
        (json!({ "text": "NS" }), ""),
        (json!({ "text": "0.9%ns 250ml", "coding": coding("urn:example:his", "YP1") }), "250611-2"),
        (json!({ "text": "NS" }), "250612"),
        (json!({ "text": "拜新同" }), ""),
        (json!({ "text": "硝苯地平控释片" }), ""),
        (json!({ "coding": coding("urn:example:his", "YP2") }), ""),
    ] {
        staff.report(&staff.patient().await, code, lot).await;
    }
    let path = staff.letter(json!({ "medicine": gtin(1), "text": "250611" })).await;
    let counts = async || {
        let totals = &staff.get(&path).await["patients"];
        ["patients", "unidentified"].map(|name| totals[name].as_u64().unwrap())
    };
    assert_eq!(counts().await, [0, 4]);
    assert_eq!(staff.progress(&gtin(1), "250611").await["patients"]["unidentified"], 4);
    let names = &staff.get(&format!("/v1/recalls/recipients?{}", query(&path))).await["unidentified"];
    assert_eq!(
        (&names[0]["records"], &names[1]["name"], &names[2]["name"]),
        (&json!(2), &json!("YP2"), &json!("拜新同"))
    );
    staff.post(&format!("{path}/close"), json!({ "reason": "Done" })).await;

    staff.refusal(SYNONYMS, json!({ "name": "NS", "generic_name": "氯化纳" })).await;
    staff.post(SYNONYMS, json!({ "name": "拜新同", "generic_name": "硝苯地平", "confirmed": true })).await;
    let saline = json!({ "name": "NS", "generic_name": "氯化钠" });
    Staff::of(&node, OTHER_HOSPITAL).post(SYNONYMS, saline.clone()).await;
    assert_eq!(counts().await, [0, 3]);
    staff.post(SYNONYMS, saline).await;
    eventually(async || staff.get(&path).await["letter"]["status"] == "open").await;
    staff.map_code("YP2", &gtin(1)).await;
    let other_size = json!({ "text": "氯化钠注射液", "coding": coding("https://www.gs1.org/gtin", &gtin(7)) });
    staff.report(&staff.patient().await, other_size, "").await;
    assert_eq!(counts().await, [4, 0]);
    for recipient in staff.recipients(&query(&path)).await.values() {
        assert_eq!(staff.finding(recipient).await["is_possibly_recalled"], true, "{recipient}");
    }
    staff.post(SYNONYMS, json!({ "name": "ns", "generic_name": "" })).await;
    assert_eq!(counts().await, [2, 2]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_synonym_also_finds_stock_and_a_wrong_mapping_hides_nobody() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let stock = [(1, GENERIC), (2, "阿乐片"), (3, "盐酸二甲双胍片")];
    staff.receive(json!(stock.map(|(it, name)| counted(it, "A1", &details(name, "", ""))))).await;
    staff.map_code("YP3", &gtin(3)).await;
    for text in [GENERIC, "二甲双胍"] {
        let code = json!({ "text": text, "coding": [{ "system": "urn:example:his", "code": "YP3" }] });
        staff.report(&staff.patient().await, code, "A1").await;
    }
    staff.report(&staff.patient().await, json!({ "text": "阿拖伐他汀钙片" }), "").await;
    let path = staff.letter(json!({ "medicine": gtin(1), "scope": "all" })).await;
    assert_eq!(staff.get(&path).await["patients"]["unidentified"], 1);
    assert_eq!(staff.try_batch(&gtin(2), "A1").await, "ok");
    assert_eq!(staff.get(&path).await["patients"]["unidentified"], 2);
    staff.post(SYNONYMS, json!({ "name": "阿乐", "generic_name": "阿托伐他汀" })).await;
    assert_eq!(staff.try_batch(&gtin(2), "A1").await, QUESTION);
    let found = staff.recipients(&query(&path)).await;
    assert_eq!(found.len(), 2);
    for recipient in found.values() {
        assert_eq!(staff.finding(recipient).await["is_possibly_recalled"], true, "{recipient}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_medicine_in_another_language_is_offered_and_must_be_identified() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.receive(json!([counted(1, "A1", &details("Atorvastatin", "", "Sample"))])).await;
    let lines = json!([{ "medicine": GENERIC, "maker": "示例", "scope": "all" }]);
    let preview = staff.post("/v1/recalls/preview", json!({ "lines": lines })).await;
    assert_eq!(preview["lines"][0]["matches"]["medicines"][0]["relation"], "offered");
    let preview = staff.post("/v1/recalls/preview", json!({ "lines": [{ "medicine": GENERIC, "text": "B7" }] })).await;
    assert_eq!(preview["lines"][0]["matches"]["medicines"], json!([]));
    for text in ["立普妥", "硝苯地平片"] {
        staff.report(&staff.patient().await, json!({ "text": text }), "").await;
    }
    staff.post(SYNONYMS, json!({ "name": "立普妥", "generic_name": GENERIC, "confirmed": true })).await;
    let path = staff.letter(json!({ "medicine": gtin(1), "scope": "all" })).await;
    let list = staff.get(&format!("/v1/recalls/recipients?{}", query(&path))).await;
    assert_eq!(list["unidentified"], json!([{ "name": "Atorvastatin", "records": 2 }]));
    staff.post(SYNONYMS, json!({ "name": "Atorvastatin", "generic_name": GENERIC, "confirmed": true })).await;
    let totals = &staff.get(&path).await["patients"];
    assert_eq!([&totals["patients"], &totals["unidentified"]], [1, 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_product_that_was_included_by_mistake_is_released_alone() {
    let node = region().await;
    let [staff, regulator] = [HOSPITAL, REGULATOR].map(|member| Staff::of(&node, member));
    let line = |(it, name)| json!({ "code": pack_code(&gtin(it), "A1", "S1"), "medicine": details(name, "", "") });
    staff.receive(json!([(1, GENERIC), (2, "波立维")].map(line))).await;
    let amend = format!("{}/amend", staff.letter(json!({ "medicine": gtin(1), "text": "A1" })).await);
    staff.refusal(&amend, json!({ "released": [gtin(2)] })).await;
    staff.post(&amend, json!({ "included": [gtin(2)], "line": 0 })).await;
    assert_eq!(staff.units(&gtin(2), "usable").await, 0);
    let pharmacist = node.token_of(MemberId(HOSPITAL), &[StaffRole::Pharmacist], PurposeOfUse::Treat);
    let release = json!({ "released": [gtin(2)] });
    assert_eq!(node.call("POST", &amend, Some(&pharmacist), &release.to_string()).await.status, 403);
    staff.post(&amend, release).await;
    assert_eq!([staff.units(&gtin(1), "usable").await, staff.units(&gtin(2), "usable").await], [0, 10]);
    staff.post(&amend, json!({ "released": [gtin(1)] })).await;
    assert_eq!(staff.get("/v1/recalls/notices").await["notices"], json!([]));
    let order = regulator.letter(json!({ "medicine": gtin(2), "text": "A1" })).await;
    regulator.refusal(&format!("{order}/amend"), json!({ "released": [gtin(2)] })).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_makers_lines_about_other_batches_cost_its_brand_nothing() {
    let mut node = region().await;
    let lines = [(1, "立普妥"), (2, "络活喜")].map(|(it, name)| counted(it, "250611", &details(name, "20mg", "示例")));
    Staff::of(&node, HOSPITAL).receive(json!(lines)).await;
    node.stop_consensus().await;
    let staff = Staff::of(&node, HOSPITAL);
    let mut rows = Vec::new();
    for (product, count) in [(1, 10), (2, 500)] {
        let lines = (0..count).map(|it| json!({ "medicine": GENERIC, "text": format!("251{it:03}") }));
        staff.post(LETTERS, json!({ "issuer": "示例", "lines": Vec::from_iter(lines) })).await;
        assert_eq!(staff.try_batch(&gtin(product), "250611").await, "ok");
        let before = node.node.ledger().store().rows_read();
        assert_eq!(staff.try_batch(&gtin(product), "250611").await, "ok");
        rows.push(node.node.ledger().store().rows_read() - before);
    }
    assert!((1..=rows[0]).contains(&rows[1]), "{rows:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_letter_asks_about_stock_with_one_sign_until_staff_decide() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let stock = [
        (1, GENERIC, "20mg", "示例制药", "250611"),
        (2, "立普妥", "", "另一制药", "250611"),
        (3, "阿乐片", "", "", "250611"),
        (4, "尤佳片", "", "另一制药", "250611"),
        (5, "美达信", "20mg", "另一制药", "250612"),
        (6, "辛伐他汀片", "20mg", "", "250611"),
        (7, "感冒灵颗粒", "", "另一制药", "250611"),
    ];
    let lines = stock.map(|(it, name, strength, maker, lot)| counted(it, lot, &details(name, strength, maker)));
    staff.receive(json!(lines)).await;
    Staff::of(&node, OTHER_HOSPITAL).receive(json!([counted(8, "250611", &details("京舒片", "", ""))])).await;
    let path = staff.letter(json!({ "medicine": gtin(1), "text": "250611" })).await;
    let open = async || {
        let found = staff.get(&path).await;
        let medicines = found["matches"][0]["medicines"].as_array().unwrap().iter();
        Vec::from_iter(medicines.filter(|it| it["is_unidentified"] == true).map(|it| it["info"]["name_zh"].clone()))
    };
    staff.post(SYNONYMS, json!({ "name": "立普妥", "generic_name": GENERIC })).await;
    assert_eq!(open().await, ["立普妥", "阿乐片", "尤佳片"]);
    staff.post(&format!("{path}/amend"), json!({ "line": 0, "included": [gtin(2)], "excluded": [gtin(3)] })).await;
    assert_eq!(open().await, ["尤佳片"]);
    assert_eq!(staff.try_batch(&gtin(2), "250611").await, "node.notice.recalled");
    staff.post(SYNONYMS, json!({ "name": "尤佳", "generic_name": "辛伐他汀" })).await;
    assert!(open().await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_letter_under_a_brand_or_a_second_name_finds_the_generic_name() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    for (number, stated, name) in [(1, "立普妥", GENERIC), (2, "Acetaminophen", "Paracetamol")] {
        staff.receive(json!([counted(number, "A1", &details(name, "", ""))])).await;
        staff.report(&staff.patient().await, json!({ "text": name }), "").await;
        let path = staff.letter(json!({ "medicine": stated, "scope": "all" })).await;
        staff.post(SYNONYMS, json!({ "name": "立普妥", "generic_name": GENERIC })).await;
        assert_eq!(staff.try_batch(&gtin(number), "A1").await, QUESTION, "{name}");
        let found = staff.recipients(&query(&path)).await;
        assert_eq!(found.len(), 1, "{name}");
        for recipient in found.values() {
            assert_eq!(staff.finding(recipient).await["is_possibly_recalled"], true, "{recipient}");
        }
    }
    staff.post(SYNONYMS, json!({ "name": "立普妥", "generic_name": "" })).await;
    assert_eq!(staff.try_batch(&gtin(1), "A1").await, "ok");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_patients_of_unidentified_stock_keep_a_list_incomplete() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    for (number, generic, name, strength, maker) in [
        (1, "硝苯地平片", "心痛定片", "10mg", ""),
        (2, "氨氯地平片", "络活喜", "5mg", "另一制药"),
        (3, "呋塞米片", "速尿片", "", ""),
    ] {
        staff.receive(json!([counted(number, "A1", &details(name, strength, maker))])).await;
        assert_eq!(staff.try_batch(&gtin(number), "A1").await, "ok");
        staff.report(&staff.patient().await, json!({ "text": name }), "").await;
        let line = json!({ "medicine": format!("{generic} {strength}"), "maker": "示例制药", "scope": "all" });
        let list = format!("/v1/recalls/recipients?{}", query(&staff.letter(line).await));
        assert_eq!(staff.get(&list).await["unidentified"], json!([{ "name": name, "records": 2 }]));
        staff.post(SYNONYMS, json!({ "name": name, "generic_name": generic })).await;
        let totals = &staff.get(&list).await["totals"];
        assert_eq!([&totals["patients"], &totals["unidentified"]], [2, 0]);
    }
}

/// Lists the name to identify in each task about unidentified stock.
async fn names_to_identify(staff: &Staff<'_>) -> Vec<Value> {
    let tasks = staff.get("/v1/stock/tasks").await;
    let tasks = tasks["tasks"].as_array().unwrap().iter();
    tasks.filter(|it| it["kind"] == UNIDENTIFIED).map(|it| it["unidentified_name"].clone()).collect()
}

async fn counter_warns(staff: &Staff<'_>, mut request: Value) -> bool {
    request["patient"] = json!(staff.patient().await);
    request["quantity"] = json!({ "value": 1, "unit": "tablet" });
    let given = staff.send("/v1/dispensings", &request).await;
    assert_eq!(given.status, 201, "{request}");
    warnings(&given).contains(UNIDENTIFIED)
}

#[tokio::test(flavor = "multi_thread")]
async fn goods_in_the_counter_and_a_task_ask_about_a_brand_that_arrives_after_a_letter_is_closed() {
    let node = region().await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    let staff = Staff::of(&node, HOSPITAL);
    let path = staff.letter(json!({ "medicine": GENERIC, "maker": "示例制药", "scope": "prefix", "text": "A" })).await;
    staff.letter(json!({ "medicine": "缬沙坦片", "maker": "示例制药", "scope": "prefix", "text": "A" })).await;
    staff.post(&format!("{path}/close"), json!({ "reason": "No stock" })).await;
    let batch = |number, lot| json!({ "product": gtin(number), "lot": lot });
    let scan = |number, serial| json!({ "code": pack_code(&gtin(number), "A1", serial) });
    let mut pack = json!({ "code": pack_code(&gtin(2), "A1", "S1"), "medicine": details("拜新同", "", "") });
    pack["medicine"]["name_en"] = json!("Nifedipine");
    for (line, request, is_warned) in [
        (counted(1, "A1", &details("立普妥", "", "")), batch(1, "A1"), true),
        (counted(1, "B1", &details("立普妥", "", "")), batch(1, "B1"), false),
        (pack, scan(2, "S1"), true),
        (counted(3, "A1", &details("硝苯地平片", "", "")), batch(3, "A1"), false),
    ] {
        let received = staff.send("/v1/goods-in", &json!({ "lines": [line] })).await;
        assert_eq!(warnings(&received).contains(UNIDENTIFIED), is_warned, "{line}");
        assert_eq!(counter_warns(&staff, request).await, is_warned, "{line}");
    }
    assert!(counter_warns(&staff, scan(1, "COUNTED")).await);
    assert_eq!(names_to_identify(&staff).await, ["拜新同", "立普妥"]);
    staff.post("/v1/wards", json!({ "name": "East" })).await;
    staff.receive(json!([scan(2, "S2"), scan(2, "S3")])).await;
    let to_ward = |lot| json!({ "to": "East", "lines": [{ "product": gtin(1), "lot": lot, "quantity": 1 }] });
    for (path, body, is_warned) in [
        ("/v1/stock/move", to_ward("A1"), true),
        ("/v1/stock/move", to_ward("B1"), false),
        ("/v1/packs/ward-issue?site=77", json!([scan(2, "S2")["code"]]), true),
        ("/v1/packs/dispense", json!([scan(2, "S3")["code"]]), true),
    ] {
        let moved = staff.send(path, &body).await;
        assert!(
            moved.status.is_success() && warnings(&moved).contains(UNIDENTIFIED) == is_warned,
            "{path} {}",
            moved.text()
        );
    }

    staff.post(SYNONYMS, json!({ "name": "拜新同", "generic_name": "硝苯地平" })).await;
    assert!(!counter_warns(&staff, scan(2, "S1")).await);
    staff.post(SYNONYMS, json!({ "name": "立普妥", "generic_name": GENERIC })).await;
    assert_eq!(staff.try_batch(&gtin(1), "A1").await, QUESTION);
    eventually(async || staff.get(&path).await["letter"]["status"] == "open").await;
    assert!(names_to_identify(&staff).await.is_empty());
    staff.post(SYNONYMS, json!({ "name": "拜新同", "generic_name": "" })).await;
    assert!(counter_warns(&staff, scan(2, "S1")).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn one_answer_about_a_letters_brand_settles_all_other_medicines() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let stock = [(1, "立普妥"), (2, GENERIC), (3, "硝苯地平片"), (4, "缬沙坦片")];
    staff.receive(json!(stock.map(|(it, name)| counted(it, "A1", &details(name, "", ""))))).await;
    let path = staff.letter(json!({ "medicine": gtin(1), "scope": "all" })).await;
    assert_eq!(names_to_identify(&staff).await, ["立普妥"]);
    staff.post(SYNONYMS, json!({ "name": "立普妥", "generic_name": GENERIC })).await;
    let warns = async |number| counter_warns(&staff, json!({ "product": gtin(number), "lot": "A1" })).await;
    assert_eq!([warns(2).await, warns(3).await], [true, false]);
    assert_eq!(names_to_identify(&staff).await, [Value::Null]);
    staff.post(&format!("{path}/amend"), json!({ "excluded": [gtin(2)] })).await;
    assert!(!warns(2).await && names_to_identify(&staff).await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_brand_with_the_batch_and_a_mistyped_strength_is_offered() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let stock = [(1, GENERIC, "20mg"), (2, "立普妥", "200mg"), (3, "硝苯地平片", "10mg")];
    staff.receive(json!(stock.map(|(it, name, strength)| counted(it, "250611", &details(name, strength, ""))))).await;
    let found = staff.get(&staff.letter(json!({ "medicine": gtin(1), "text": "250611" })).await).await;
    let medicines = found["matches"][0]["medicines"].as_array().unwrap();
    assert_eq!(Vec::from_iter(medicines.iter().map(|it| &it["info"]["name_zh"])), [GENERIC, "立普妥"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_total_strength_a_former_maker_and_a_shortened_name_are_not_silent() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let all = |medicine| json!({ "medicine": medicine, "maker": "示例制药", "scope": "all" });
    staff.receive(json!([counted(9, "A1", &details("泰能针", "1g", "示例"))])).await;
    staff.letter(all("注射用亚胺培南西司他丁钠 0.5g/0.5g")).await;
    assert_eq!(staff.try_batch(&gtin(9), "A1").await, QUESTION);
    for (number, (line, name, lot, is_warned)) in (1..).zip([
        (all("塞来昔布胶囊"), "西乐葆", "A1", true),
        (json!({ "medicine": GENERIC, "text": "250611" }), "阿伐他汀", "250611", true),
        (json!({ "medicine": "厄贝沙坦氢氯噻嗪片", "text": "260301~260320" }), "厄贝氢氯噻嗪", "260310", true),
        (json!({ "medicine": GENERIC, "text": "FK2609" }), "辛伐他汀", "FK2609", true),
        (json!({ "medicine": GENERIC, "text": "250612" }), "硝苯地平", "250612", false),
    ]) {
        staff.receive(json!([counted(number, lot, &details(name, "0.2g", "另一制药"))])).await;
        let path = staff.letter(line).await;
        assert_eq!(counter_warns(&staff, json!({ "product": gtin(number), "lot": lot })).await, is_warned, "{name}");
        assert_eq!(staff.get(&path).await["patients"]["unidentified"], u64::from(is_warned), "{name}");
    }
    staff.receive(json!([counted(8, "D1", &details("替米氢氯噻嗪", "", ""))])).await;
    staff.report(&staff.patient().await, json!({ "text": "替米氢氯噻嗪" }), "").await;
    let path = staff.letter(json!({ "medicine": "替米沙坦氢氯噻嗪片", "text": "C9" })).await;
    assert_eq!(staff.get(&path).await["patients"]["unidentified"], 1);
    staff.refusal(SYNONYMS, json!({ "name": "西乐葆", "generic_name": "西乐葆" })).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_record_with_an_unknown_brand_reopens_a_letter() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let path = staff.letter(json!({ "medicine": "缬沙坦胶囊", "text": "250611" })).await;
    staff.post(&format!("{path}/close"), json!({ "reason": "No stock" })).await;
    for (name, lot, status) in [("硝苯地平片", "", "closed"), ("Diovan", "250612", "closed"), ("Diovan", "", "open")]
    {
        staff.report(&staff.patient().await, json!({ "text": name }), lot).await;
        assert_eq!(staff.get(&path).await["letter"]["status"], status, "{name} {lot}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_regulators_recall_asks_about_a_brand_without_a_maker() {
    let node = region().await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    let staff = Staff::of(&node, HOSPITAL);
    let stock = [(1, GENERIC, "示例"), (2, "立普妥", "")];
    staff.receive(json!(stock.map(|(it, name, maker)| counted(it, "A1", &details(name, "", maker))))).await;
    Staff::of(&node, REGULATOR).letter(json!({ "medicine": gtin(1), "scope": "all" })).await;
    eventually(async || names_to_identify(&staff).await == ["立普妥"]).await;
    assert!(counter_warns(&staff, json!({ "product": gtin(2), "lot": "A1" })).await);
    staff.post(SYNONYMS, json!({ "name": "立普妥", "generic_name": GENERIC })).await;
    assert_eq!(staff.get("/v1/stock/tasks").await["tasks"][0]["kind"], "duplicate");
    let list = format!("/v1/recalls/recipients?product={}", gtin(1));
    assert_eq!(staff.get(&list).await["totals"]["unidentified"], 1);
    staff.post("/v1/medicines/link", json!({ "product": gtin(1), "other": gtin(2), "is_same": true })).await;
    assert_eq!(staff.try_batch(&gtin(2), "A1").await, "rules.state.recalled-product");
    assert_eq!(staff.get(&list).await["totals"]["patients"], 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_record_with_a_contracted_or_mistyped_name_reopens_its_letter() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    for (medicine, name) in [("厄贝沙坦氢氯噻嗪片", "厄贝氢氯噻嗪片"), ("硝苯地平片", "消苯地平片")]
    {
        let path = staff.letter(json!({ "medicine": medicine, "text": "260301~260320" })).await;
        staff.post(&format!("{path}/close"), json!({ "reason": "No stock" })).await;
        for (lot, status) in [("260321", "closed"), ("260310", "open")] {
            staff.report(&staff.patient().await, json!({ "text": name }), lot).await;
            assert_eq!(staff.get(&path).await["letter"]["status"], status, "{name} {lot}");
        }
    }
}
