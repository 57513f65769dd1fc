//! Recall letters: their questions, their changes, their patients and their cost.

use super::{
    HOSPITAL, MANUFACTURER, OTHER_HOSPITAL, REGULATOR, Staff, gtin, pack_code, region, tablets, units, warnings,
};
use crate::{
    cli_fixture::CliFixture,
    supply_chain::eventually,
    test_node::{GTIN, TestResponse},
};
use medproof_core::{
    identity::{Day, Lot, MemberId, ProductCode},
    leaf::State,
};
use medproof_ledger::{genesis_file::Role, index::LedgerIndex};
use medproof_rules::body::{Act, LotRelease};
use medproof_tests::calendar;
use serde_json::{Value, json};
use std::{collections::BTreeMap, fs, sync::Arc};

pub(super) const LETTERS: &str = "/v1/recalls/letters";
const RECALLED: &str = "node.notice.recalled";

impl Staff<'_> {
    /// Reports a dispensing as the hospital's own system does.
    pub(super) async fn report(self, patient: &str, code: Value, lot: &str) -> TestResponse {
        let mut medication = json!({ "resourceType": "Medication", "id": "m", "code": code });
        if !lot.is_empty() {
            medication["batch"] = json!({ "lotNumber": lot });
        }
        let record = json!({
            "resourceType": "MedicationDispense", "status": "completed", "contained": [medication],
            "medicationReference": { "reference": "#m" }, "subject": { "reference": format!("Patient/{patient}") },
        });
        let response = self.send("/fhir/MedicationDispense", &record).await;
        assert!(response.status.is_success(), "{}", response.text());
        response
    }

    pub(super) async fn map_code(self, code: &str, product: &str) {
        let mapping = json!({ "system": "urn:example:his", "code": code, "products": [{ "product": product }] });
        self.post("/v1/prescription-codes", mapping).await;
    }

    /// Reads all pages, and checks them against the total.
    pub(super) async fn recipients(self, query: &str) -> BTreeMap<String, Value> {
        let mut page = self.get(&format!("/v1/recalls/recipients?{query}")).await;
        let total = page["totals"]["patients"].clone();
        let mut all = page["recipients"].as_array().unwrap().clone();
        while let Some(after) = page["next"].as_str() {
            page = self.get(&format!("/v1/recalls/recipients?{query}&after={after}")).await;
            all.extend(page["recipients"].as_array().unwrap().clone());
        }
        assert_eq!(total, all.len());
        all.into_iter().map(|found| (found["patient"]["id"].as_str().unwrap().into(), found)).collect()
    }

    /// Returns what `/my/` learns about a recipient's first dose.
    pub(super) async fn finding(self, recipient: &Value) -> Value {
        let request = json!({ "records": [recipient["doses"][0]["record"]["id"]] });
        self.post("/v1/my/batches", request).await["findings"][0].clone()
    }

    pub(super) async fn reach(self, patient: &str, topic: &Value) {
        let subject = json!({ "reference": format!("Patient/{patient}") });
        let call = json!({ "resourceType": "Communication", "status": "completed", "subject": subject, "topic": { "text": topic } });
        assert_eq!(self.send("/fhir/Communication", &call).await.status, 201);
    }

    /// Enters a letter of one line, and returns its path.
    pub(super) async fn letter(self, line: Value) -> String {
        format!("{LETTERS}/{}", self.post(LETTERS, letter(json!([line]))).await["id"].as_str().unwrap())
    }

    /// Tries to dispense a counted tablet, and returns the refusal's code or `ok`.
    pub(super) async fn try_batch(self, product: &str, lot: &str) -> String {
        let request = json!({ "patient": self.patient().await, "product": product, "lot": lot, "quantity": units(1) });
        let response = self.send("/v1/dispensings", &request).await;
        if response.status.is_success() { "ok".into() } else { response.code() }
    }
}

pub(super) fn letter(lines: Value) -> Value {
    Value::from_iter([("issuer", json!("Example Pharma")), ("severity", json!(2)), ("lines", lines)])
}

pub(super) fn counted(product: u32, lot: &str, medicine: &Value) -> Value {
    json!({ "code": gtin(product), "lot": lot, "expiry": calendar::expiry_date(), "quantity": 5, "medicine": medicine })
}

#[tokio::test(flavor = "multi_thread")]
async fn a_letter_asks_grows_and_closes_without_releasing_anything() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.receive(json!(["7310402", "7310404"].map(|lot| counted(1, lot, &tablets("Examplol"))))).await;
    let mut line = json!({ "medicine": "examplol 5mg", "text": "7310401-7310403" });
    assert_eq!(staff.post("/v1/recalls/preview", letter(json!([line]))).await["is_ready"], false);
    assert_eq!(staff.refusal(LETTERS, letter(json!([line]))).await, "request.parameter");
    assert_eq!(staff.try_batch(&gtin(1), "7310402").await, "ok");

    line["answers"] = json!({ "7310401-7310403": "several" });
    let preview = staff.post("/v1/recalls/preview", letter(json!([line]))).await;
    assert_eq!(preview["lines"][0]["matches"]["batches"][0]["on_hand"]["value"], 49);
    assert_eq!(preview["patients"]["patients"], 1);
    let path = staff.letter(line).await;
    assert_eq!(staff.get(&path).await["publication"], "published");
    assert_eq!(staff.post(&format!("{path}/close"), json!({ "reason": "Collected" })).await["status"], "closed");
    assert_eq!(staff.try_batch(&gtin(1), "7310402").await, RECALLED);

    staff.refusal(&format!("{path}/amend"), json!({ "severity": 3 })).await;
    staff.refusal(&format!("{path}/amend"), json!({ "excluded": [gtin(1)] })).await;
    let more = json!({ "severity": 1, "lines": [{ "medicine": gtin(1), "text": "7310404" }] });
    assert_eq!(staff.post(&format!("{path}/amend"), more).await["status"], "open");
    assert_eq!(staff.units(&gtin(1), "usable").await, 0);
    let reason = json!({ "reason": "Withdrawn" });
    staff.refusal(&format!("{}/lift", path.replace("letters", "notices")), reason.clone()).await;
    Staff::of(&node, OTHER_HOSPITAL).refusal(&format!("{path}/lift"), reason.clone()).await;
    staff.post(&format!("{path}/lift"), reason).await;
    assert_eq!(staff.units(&gtin(1), "usable").await, 99);
}

#[tokio::test(flavor = "multi_thread")]
async fn another_pack_size_and_a_medicine_without_a_code_are_questions() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let size = |size| json!({ "name_en": "Examplol", "pack_size": size, "approval_number": "国药准字H20990001" });
    let large = size("48 tablets");
    staff
        .receive(json!([counted(1, "A1", &size("12 tablets")), counted(2, "A1", &large), counted(2, "A2", &large)]))
        .await;
    let path = staff.letter(json!({ "products": [gtin(1)], "text": "A1" })).await;
    assert_eq!(staff.try_batch(&gtin(2), "A1").await, "node.stock.similar-medicine");
    assert_eq!(staff.try_batch(&gtin(2), "A2").await, "ok");
    assert_eq!(staff.get("/v1/stock/tasks").await["tasks"][0]["kind"], "possible-recall");
    staff.post(&format!("{path}/amend"), json!({ "excluded": [gtin(2)] })).await;
    assert_eq!(staff.try_batch(&gtin(2), "A1").await, "ok");
    staff.letter(json!({ "medicine": "H20990001", "text": "A2" })).await;
    assert_eq!(staff.try_batch(&gtin(2), "A2").await, RECALLED);

    let path = staff.letter(json!({ "medicine": "Otherine HCl Tablets", "text": "B1" })).await;
    let lines = json!([counted(3, "B1", &tablets("Otherine"))]);
    assert_eq!(staff.refusal("/v1/goods-in", json!({ "lines": lines })).await, "node.stock.similar-medicine");
    staff.post("/v1/goods-in", json!({ "lines": lines, "confirmed": true })).await;
    assert_eq!(staff.units(&gtin(3), "usable").await, 0);
    staff.post(&format!("{path}/amend"), json!({ "included": [gtin(3)] })).await;
    assert_eq!(staff.try_batch(&gtin(3), "B1").await, RECALLED);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_call_that_cannot_ask_blocks_both_meanings() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    for (number, text) in (1..).zip(["250611-250613", "250611,250612", "250611、250612", "250611/250612"]) {
        let mut medicine = tablets(&format!("Medicine {number}"));
        medicine["strength"] = json!(format!("{number} mg"));
        staff.receive(json!(["250612", "250614"].map(|lot| counted(number, lot, &medicine)))).await;
        let notice = json!({ "product": gtin(number), "lot": text, "issuer": "Example Pharma" });
        let entered = staff.send("/v1/recalls/notices", &notice).await;
        assert_eq!(warnings(&entered), "several-batches", "{}", entered.text());
        assert_eq!(staff.try_batch(&gtin(number), "250612").await, RECALLED);
        let recall = json!({ "measure": "recall", "product": gtin(number), "lot": text });
        Staff::of(&node, REGULATOR).post("/v1/recalls", recall).await;
        assert_eq!(staff.try_batch(&gtin(number), "250612").await, "rules.state.recalled-lot");
        assert_eq!(staff.try_batch(&gtin(number), "250614").await, "ok");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_reaches_later_batches_and_respects_a_lifting() {
    let node = region().await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    let [staff, regulator, maker] = [HOSPITAL, REGULATOR, MANUFACTURER].map(|member| Staff::of(&node, member));
    let state =
        async |lot| staff.get(&format!("/v1/lots/details?product={}&lot={lot}", gtin(1))).await["state"].clone();
    staff.receive(json!([counted(1, "5201", &tablets("Examplol"))])).await;
    let line = json!({ "medicine": gtin(1), "scope": "prefix", "text": "52" });
    assert_eq!(maker.refusal(LETTERS, letter(json!([line]))).await, "rules.issuer.other");
    let path = regulator.letter(line).await;
    assert_eq!(state("5201").await, "recalled");
    assert_eq!(regulator.get(&path).await["publication"], "published");
    regulator.post("/v1/recalls", json!({ "measure": "lift", "product": gtin(1), "lot": "5201" })).await;
    let delivery = json!({ "lines": [counted(1, "5202", &tablets("Examplol"))] });
    assert!(staff.refusal("/v1/goods-in", delivery).await.contains("recalled"));
    // A node that lags behind can still record the batch.
    let product = ProductCode::from_gtin14(&gtin(1)).unwrap();
    let batch = LotRelease { product, lot: Lot::new("5202").unwrap(), expiry: Day(node.node.today().0 + 300) };
    node.node.submit_act(MemberId(HOSPITAL), Role::Hospital, Act::LotRecord(batch.clone())).await.unwrap();
    assert_eq!(state("5202").await, "recalled");
    // Released verifiers see only the batch's own leaf.
    let leaf = || LedgerIndex::new(&node.node.view()).lot(&batch.product, &batch.lot).unwrap().unwrap();
    eventually(async || leaf().state == State::Recalled.into()).await;
    assert_eq!(state("5201").await, "quarantined");
    regulator.post(&format!("{path}/lift"), json!({ "reason": "Cleared" })).await;
    // The hospital's copy of the letter follows the list.
    eventually(async || state("5202").await == "quarantined").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_list_stays_open_for_later_records_and_dispensings_without_a_patient() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let code = pack_code(&gtin(1), "A1", "S1");
    staff.receive(json!([{ "code": code, "medicine": tablets("Examplol") }])).await;
    staff.post("/v1/packs/dispense", json!([code])).await;
    staff.map_code("YP1", &gtin(1)).await;
    let mapped = json!({ "coding": [{ "system": "urn:example:his", "code": "YP1" }] });
    let patient = staff.patient().await;
    let stored = staff.report(&patient, mapped.clone(), "").await;
    let path = staff.letter(json!({ "medicine": gtin(1), "text": "A1" })).await;
    let record = stored.headers["location"].to_str().unwrap().split('/').nth(3);
    let found = staff.post("/v1/my/batches", json!({ "records": [record] })).await;
    assert_eq!(found["findings"][0]["is_possibly_recalled"], true);
    Staff::of(&node, OTHER_HOSPITAL).refusal("/v1/my/batches", json!({ "records": [record] })).await;

    let found = &staff.recipients(&path.replace("/v1/recalls/letters/", "letter=")).await[&patient];
    assert_eq!(found["doses"][0]["doubt"], "no-batch");
    staff.reach(&patient, &found["topics"][0]).await;
    assert_eq!(
        staff.progress(&gtin(1), "A1").await["patients"],
        json!({ "affected": 1, "reached": 1, "without_patient": 1 })
    );
    assert_eq!(warnings(&staff.report(&patient, mapped, "a1").await), "unusable-stock");
    assert_eq!(
        staff.get(&path).await["patients"],
        json!({ "patients": 1, "possible": 0, "reached": 0, "without_patient": 1, "unidentified": 0 })
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_corrected_date_or_an_earlier_call_settles_nothing() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.receive(json!([counted(1, "A1", &tablets("Examplol"))])).await;
    let path =
        staff.letter(json!({ "medicine": gtin(1), "scope": "expiry", "expiry_until": calendar::expiry_date() })).await;
    let patient = staff.patient().await;
    assert_eq!(warnings(&staff.report(&patient, json!({ "text": "Examplol 5 mg" }), "A1").await), "unusable-stock");
    staff.reach(&patient, &json!(format!("recall 1:{} A1", gtin(1)))).await;
    assert_eq!(staff.get(&path).await["patients"]["reached"], 1);
    staff.post(&format!("{path}/amend"), json!({ "severity": 1 })).await;
    assert_eq!(staff.progress(&gtin(1), "A1").await["patients"], json!({ "affected": 1, "reached": 0 }));

    let later = format!("{}-01-31", calendar::expiry_year() + 1);
    staff.post("/v1/lots/correct", json!({ "product": gtin(1), "lot": "A1", "expiry": later })).await;
    assert_eq!(staff.try_batch(&gtin(1), "A1").await, "node.stock.similar-lot");
    assert_eq!(staff.get(&path).await["patients"]["patients"], 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_preview_reads_labelled_serials_and_offers_a_misspelt_medicine() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.receive(json!([counted(1, "A1", &tablets("Examplol"))])).await;
    let text = "SN:102, (21)103 and 104.\n追溯码：81234 56000 00000 00025";
    let lines = json!([{ "medicine": "3:8123456", "scope": "serials", "text": text }, { "medicine": "Exemplal", "text": "a1" }]);
    let preview = staff.post("/v1/recalls/preview", letter(lines)).await;
    assert_eq!(
        preview["lines"][0]["matches"]["unknown_batches"],
        json!(["SN:102", "SN:103", "SN:104", "SN:0000000000025"])
    );
    assert_eq!(preview["lines"][1]["matches"]["medicines"][0]["relation"], "offered");
}

#[tokio::test(flavor = "multi_thread")]
async fn untidy_fields_still_reach_their_goods_and_patients() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let size = |size, number| json!({ "name_en": "Examplol", "holder": "Maker", "pack_size": size, "approval_number": number });
    let packs = ["43083414", "XY92"].map(|serial| json!({ "code": pack_code(&gtin(1), "B1", serial) }));
    staff
        .receive(json!([counted(1, "A1", &size("12 tablets", "H20990001")), counted(2, "A1", &size("48 tablets", ""))]))
        .await;
    staff.receive(json!(packs)).await;
    staff.report(&staff.patient().await, json!({ "text": "Examplol" }), "A1 exp 03/29").await;
    let path = staff.letter(json!({ "medicine": "H20990002、H20990001 (12 count)", "text": "A1" })).await;
    assert_eq!(staff.get(&path).await["patients"]["patients"], 1);
    assert_eq!(staff.try_batch(&gtin(1), "A1").await, RECALLED);
    assert_eq!(staff.try_batch(&gtin(2), "A1").await, "node.stock.similar-medicine");
    staff.letter(json!({ "medicine": gtin(1), "scope": "serials", "text": "4308 3414, xy92" })).await;
    assert_eq!(staff.units(&gtin(1), "usable").await, 0);
    staff.refusal(LETTERS, letter(json!([{ "medicine": "PL 12345/0001", "text": "A1" }]))).await;
    let unknown = letter(json!([{ "medicine": "Otherine, PL 12345/0001", "text": "A1" }]));
    assert_eq!(warnings(&staff.send(LETTERS, &unknown).await), "unknown-product");
}

#[tokio::test(flavor = "multi_thread")]
async fn lines_about_other_medicines_cost_a_dispensing_nothing() {
    let mut node = region().await;
    Staff::of(&node, HOSPITAL)
        .receive(json!([1, 2].map(|it| counted(it, &format!("A{it}"), &tablets("Examplol")))))
        .await;
    node.stop_consensus().await;
    let staff = Staff::of(&node, HOSPITAL);
    let lines = |first: u32, count: u32| {
        letter((first..first + count).map(|it| json!({ "products": [gtin(it)], "text": "A1" })).collect())
    };
    let rows_read = async |product: u32| {
        assert_eq!(staff.try_batch(&gtin(product), &format!("A{product}")).await, "ok");
        let before = node.node.ledger().store().rows_read();
        assert_eq!(staff.try_batch(&gtin(product), &format!("A{product}")).await, "ok");
        node.node.ledger().store().rows_read() - before
    };
    let batches: Vec<_> = (0..10_001).map(|number| format!("B{number}")).collect();
    for too_large in [lines(10, 1_001), letter(json!([{ "medicine": gtin(1), "text": batches.join(",") }]))] {
        assert_eq!(staff.refusal(LETTERS, too_large).await, "request.parameter");
    }
    assert_eq!(staff.get(LETTERS).await["letters"], json!([]));
    staff.post(LETTERS, lines(10, 10)).await;
    let with_ten = rows_read(1).await;
    for thousand in 1..=25 {
        staff.post(LETTERS, lines(thousand * 1_000, 1_000)).await;
    }
    let with_many = rows_read(2).await;
    assert!((1..=with_ten).contains(&with_many), "{with_ten} {with_many}");
}

#[test]
fn commands_take_an_issuers_letter_from_a_table_to_its_patients() {
    let cli = CliFixture::new();
    let _node = cli.run();
    cli.add_medicine();
    let run = |line: String| cli.json(&line.split(' ').collect::<Vec<_>>());
    run(format!("pack register --product {GTIN} --lot L1 A1 A2"));
    let patient = run("patient add --family Li".into())["id"].as_str().unwrap().to_owned();
    run(format!("patient dispense {patient} (01){GTIN}(21)A1"));
    let table = cli.file("letter.csv");
    fs::write(&table, format!("GTIN,Lots\n{GTIN},L0-L3\n")).unwrap();
    let asked = cli.call(&["recall", "letter", "add", "--table", &table, "--kind", "recall", "--yes"]);
    assert!(
        !asked.status.success() && String::from_utf8_lossy(&asked.stderr).contains("--several 'L0-L3'"),
        "{asked:?}"
    );
    let entered = run(format!("recall letter add --table {table} --kind recall --several L0-L3 --yes"));
    let id = entered["letter"]["id"].as_str().unwrap();
    assert_eq!(entered["matches"][0]["batches"][0]["is_published"], true);
    run(format!("recall letter reached {id} {patient}"));
    assert_eq!(run(format!("recall letter patients {id}"))["recipients"][0]["call"]["is_reached"], true);
    assert_eq!(run("recall synonym set NS Saline --confirmed".into())["synonyms"][0]["generic_name"], "Saline");
    assert_eq!(run("recall synonym remove ns".into())["synonyms"], json!([]));
    assert!(!cli.call(&["recall", "letter", "lift", id, "--reason", "done", "--yes"]).status.success());
    assert_eq!(run(format!("recall letter close {id} --reason done"))["letter"]["status"], "closed");
}
