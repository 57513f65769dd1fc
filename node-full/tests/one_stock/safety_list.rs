//! Tests that letters reach the safety list, as a client verifies it.

use super::{
    HOSPITAL, MANUFACTURER, OTHER_HOSPITAL, PurposeOfUse, REGULATOR, Staff, StaffRole, batch_code, gtin,
    guarantees::{Arrival, arrive},
    letters::{LETTERS, counted},
    pack_code,
    public_recalls::{check, wait_for_answer},
    region, tablets, trace_code,
};
use crate::{
    supply_chain::eventually,
    test_node::{GTIN, TestNode},
};
use medproof_basics::clock::{Clock, format_day};
use medproof_core::{
    answer::Tone,
    client::Client,
    coverage::ItemLabel,
    header::UnixMillis,
    identity::{Day, Lot, MemberId, ProductCode, Serial},
    leaf::{Leaf, SafetyKey, SafetyMeasure, SafetyScope, SafetySlice, SafetySource, SafetyStatus},
    safety::SafetyList,
};
use medproof_ledger::{genesis_file::Role, index::LedgerIndex};
use medproof_rules::body::{Act, NoticeSet, RecallReason, Severity};
use serde_json::{Value, json};
use std::sync::Arc;

async fn download(node: &TestNode, slices: &str) -> SafetyList {
    let response =
        node.call("GET", &format!("/v1/safety?slices={slices}"), Some(&Staff::of(node, 1).token()), "").await;
    assert_eq!(response.status, 200, "{}", response.text());
    Client::new(node.node.anchors().in_use().clone())
        .verify_safety_list(&response.body, node.node.clock().now())
        .unwrap()
}

fn code(number: u32) -> ProductCode {
    ProductCode::from_gtin14(&gtin(number)).unwrap()
}

/// Returns the source and class of each entry that covers a batch.
async fn notices(node: &TestNode, number: u32, lot: &str) -> Vec<(bool, u8)> {
    let slice = LedgerIndex::new(&node.node.view()).paths().safety_slice(&code(number));
    let list = download(node, &format!("{:02x}", slice.0)).await;
    let check = list.check(&code(number), &ItemLabel::of_lot(lot), node.node.clock().now());
    assert_eq!(check.gap, None);
    check.matches.iter().map(|(_, entry)| (entry.key.is_report(), entry.severity)).collect()
}

async fn as_regulator(node: &TestNode, path: &str, body: Value) -> Value {
    let token = node.token(&[StaffRole::Regulator], PurposeOfUse::Hoperat);
    let response = node.call("POST", path, Some(&token), &body.to_string()).await;
    assert!(response.status.is_success(), "{}", response.text());
    response.json()
}

#[tokio::test(flavor = "multi_thread")]
async fn letters_cover_unknown_batches_until_the_last_is_lifted() {
    let node = TestNode::with_rules_version(5).await;
    let staff = Staff::of(&node, 1);
    let range = |number| json!({ "medicine": gtin(number), "text": "K10~K20, X7" });
    let [first, second] = [staff.letter(range(1)).await, staff.letter(range(1)).await];
    let order = as_regulator(&node, LETTERS, json!({ "kind": "recall", "severity": 3, "lines": [range(2)] })).await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    eventually(async || notices(&node, 2, "K15").await == [(false, 3)]).await;
    assert_eq!(notices(&node, 2, "x7").await, [(false, 3)]);
    assert_eq!(notices(&node, 1, "k15").await, [(true, 2)]);
    assert_eq!(notices(&node, 1, "K21").await, []);
    assert_eq!(check(&node, &format!("]d201{}10X7", gtin(2))).await.item.unwrap().expiry_date, None);

    let reason = json!({ "reason": "Withdrawn" });
    staff.post(&format!("{first}/lift"), reason.clone()).await;
    staff.post(&format!("{second}/amend"), json!({ "severity": 1 })).await;
    as_regulator(&node, &format!("{LETTERS}/{}/lift", order["id"].as_str().unwrap()), reason.clone()).await;
    eventually(async || notices(&node, 2, "K15").await.is_empty()).await;
    assert_eq!(notices(&node, 1, "K15").await, [(true, 1)]);
    staff.post(&format!("{second}/lift"), reason).await;
    eventually(async || notices(&node, 1, "K15").await.is_empty()).await;

    let list = download(&node, "all").await;
    let entries = || SafetySlice::all().flat_map(|slice| list.entries(slice));
    assert_eq!(entries().filter(|it| it.status != SafetyStatus::Active).count(), 4);
    let active = entries().filter(|it| it.status == SafetyStatus::Active).map(|it| it.key.measure);
    assert_eq!(Vec::from_iter(active), [SafetyMeasure::Quarantine], "a lifted lot waits for its release");
    assert_eq!(download(&node, "").await.directory(), list.directory());
    for slices in ["7", "zz", &"00".repeat(257)] {
        assert_eq!(node.call("GET", &format!("/v1/safety?slices={slices}"), None, "").await.status, 400, "{slices}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_node_prunes_an_expired_entry_and_its_letter_does_not_bring_it_back() {
    let then = jiff::Timestamp::now() - jiff::SignedDuration::from_hours(7 * 366 * 24);
    let clock = Clock::injected(UnixMillis(then.as_millisecond().try_into().unwrap()));
    let node = TestNode::with_rules_and_clock(5, then, clock).await;
    let staff = Staff::of(&node, 1);
    let lines = json!([{ "medicine": gtin(1), "text": "K10" }, { "medicine": gtin(2), "scope": "all" }]);
    staff.post(LETTERS, json!({ "issuer": "Example", "lines": lines })).await;
    let leaves = || {
        let view = node.node.view();
        let index = LedgerIndex::new(&view);
        let Ok(Some(Leaf::SafetyDirectory(found))) = index.leaf(&index.paths().safety_directory()) else {
            panic!("none")
        };
        found.leaves
    };
    let task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    eventually(async || leaves() == 2).await;
    // Once the next letter is out, the task has finished with the first.
    staff.letter(json!({ "medicine": gtin(4), "scope": "all" })).await;
    eventually(async || leaves() == 3).await;
    task.abort();
    node.node.clock().set(Clock::wall().now());
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    eventually(async || leaves() == 2).await;
    staff.letter(json!({ "medicine": gtin(3), "text": "K10, K11" })).await;
    eventually(async || leaves() > 3).await;
    assert_eq!(leaves(), 4);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_makers_similar_batch_warns_only_if_the_recalled_number_is_not_its_own() {
    let node = TestNode::with_rules_version(5).await;
    for lot in ["AB12", "AB-12", "CD-34"] {
        node.release_lot(GTIN, lot).await;
    }
    as_regulator(&node, LETTERS, json!({ "kind": "recall", "lines": [{ "medicine": GTIN, "text": "AB12, CD34" }] }))
        .await;
    let tone = async |lot| check(&node, &format!("]d201{GTIN}10{lot}")).await.tone;
    assert_eq!([tone("AB12").await, tone("AB-12").await, tone("CD-34").await], [Tone::Bad, Tone::Note, Tone::Warn]);
}

#[tokio::test(flavor = "multi_thread")]
async fn findings_about_a_whole_batch_reach_its_linked_code_and_local_ones_do_not() {
    let node = TestNode::with_rules_version(5).await;
    let staff = Staff::of(&node, 1);
    let lots = ["FAKE", "WARM", "WEAK", "TYPO", "LOCK"];
    staff.receive(json!(lots.map(|lot| counted(1, lot, &tablets("Examplol"))))).await;
    staff.receive(json!(lots.map(|lot| counted(2, lot, &tablets("Examplol"))))).await;
    staff.post("/v1/medicines/link", json!({ "product": gtin(1), "other": gtin(2), "is_same": true })).await;
    for (lot, reason) in [("FAKE", "suspected-falsification"), ("WARM", "temperature")] {
        staff.post("/v1/stock/holds", json!({ "reason": reason, "lines": [{ "product": gtin(1), "lot": lot }] })).await;
    }
    for (lot, days, reason) in [("WEAK", 3, Some(1)), ("WEAK", 4, None), ("TYPO", 3, None)] {
        let past = format_day(Day(node.node.today().0 - days));
        staff
            .post("/v1/lots/correct", json!({ "product": gtin(1), "lot": lot, "expiry": past, "reason": reason }))
            .await;
    }
    let measure = |name| json!({ "measure": name, "product": gtin(1), "lot": "LOCK" });
    as_regulator(&node, "/v1/recalls", measure("lock")).await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    eventually(async || !notices(&node, 2, "LOCK").await.is_empty()).await;
    let [hold, expiry, calm] = ["answer.hold-reported", "answer.expiry-reported", "answer.no-recall-recorded"];
    for (lot, expected) in lots.into_iter().zip([hold, calm, expiry, calm, hold]) {
        assert_eq!(check(&node, &format!("]d201{}10{lot}", gtin(2))).await.code, expected, "{lot}");
    }

    for step in ["unlock", "release-quarantine"] {
        as_regulator(&node, "/v1/recalls", measure(step)).await;
    }
    for hold in staff.get("/v1/stock/quarantine").await["holds"].as_array().unwrap() {
        let path = format!("/v1/stock/holds/{}/release", hold["id"].as_str().unwrap());
        staff.post(&path, json!({ "reason": "Genuine" })).await;
    }
    for lot in ["LOCK", "FAKE"] {
        eventually(async || notices(&node, 2, lot).await.is_empty()).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_that_only_the_list_has_blocks_stock_and_a_report_does_not() {
    let node = TestNode::with_rules_version(5).await;
    let staff = Staff::of(&node, 1);
    staff.receive(json!(["K15", "M15", "N1", "X-7"].map(|lot| counted(1, lot, &tablets("Examplol"))))).await;
    let soon = Day(node.node.today().0 + 200);
    let lot = |text| Lot::new(text).unwrap();
    for (scope, is_report) in [
        (SafetyScope::Prefix(lot("K")), false),
        (SafetyScope::Lot(lot("X7")), false),
        (SafetyScope::Serial(Serial::new("S1").unwrap(), Some(lot("N1"))), false),
        (SafetyScope::Expiry(soon, soon), false),
        (SafetyScope::Prefix(lot("M")), true),
    ] {
        let source = if is_report { SafetySource::Report } else { SafetySource::Order };
        let keys = vec![SafetyKey { product: code(1), scope, measure: SafetyMeasure::Recall, source }];
        let act = Act::NoticeSet(NoticeSet { severity: Severity::NotStated, reason: RecallReason::NotStated, keys });
        let role = if is_report { Role::Hospital } else { Role::Regulator };
        node.node.submit_act(MemberId(1), role, act).await.unwrap();
    }
    for (lot, expected) in [
        ("K15", "rules.state.recalled-lot"),
        ("X-7", "node.stock.similar-lot"),
        ("M15", "ok"),
        ("N1", "node.stock.scan-needed"),
    ] {
        assert_eq!(staff.try_batch(&gtin(1), lot).await, expected);
    }
    let lines = json!([{ "code": gtin(1), "lot": "P1", "expiry": format_day(soon), "quantity": 1 }]);
    assert_eq!(staff.refusal("/v1/goods-in", json!({ "lines": lines })).await, "rules.state.recalled-lot");
    for (lot, serial, expected) in [("K16", "S2", "rules.state.recalled-lot"), ("N1", "S1", "rules.state.locked-pack")]
    {
        let lines = json!([{ "code": pack_code(&gtin(1), lot, serial) }]);
        assert_eq!(staff.refusal("/v1/goods-in", json!({ "lines": lines })).await, expected);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_finds_another_members_patient_of_a_product_that_nobody_has_registered() {
    let node = region().await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    let [staff, other, regulator] = [HOSPITAL, OTHER_HOSPITAL, REGULATOR].map(|member| Staff::of(&node, member));
    for lot in ["K15", "K21"] {
        staff.report(&staff.patient().await, json!({ "text": "缬沙坦胶囊" }), lot).await;
    }
    let order = regulator.letter(json!({ "medicine": "缬沙坦胶囊", "number": gtin(1), "text": "K10~K20" })).await;
    assert_eq!(regulator.get(&order).await["publication"], "published");
    let newest = async |staff: Staff<'_>| staff.get(LETTERS).await["letters"][0].clone();
    eventually(async || newest(staff).await["status"] == "open" && newest(other).await["status"] == "closed").await;
    let path = format!("{LETTERS}/{}", newest(staff).await["id"].as_str().unwrap());
    let author = LedgerIndex::new(&node.node.view()).member(MemberId(REGULATOR)).unwrap().unwrap();
    assert_eq!(newest(staff).await["issuer"], author.name_zh);
    // The name follows the order. Until then, the letter asks about the record.
    eventually(async || staff.get(&path).await["patients"]["patients"] == 1).await;
    let answer = check(&node, &batch_code(&gtin(1), "K15")).await;
    assert_eq!((answer.tone, answer.medicine.unwrap().name.as_str()), (Tone::Bad, "缬沙坦胶囊"));

    let reason = json!({ "reason": "Withdrawn" });
    staff.refusal(&format!("{path}/lift"), reason.clone()).await;
    regulator.post(&format!("{order}/amend"), json!({ "severity": 1 })).await;
    eventually(async || newest(staff).await["severity"] == 1).await;
    regulator.post(&format!("{order}/lift"), reason).await;
    eventually(async || newest(staff).await["status"] == "lifted").await;
    assert_eq!(staff.get("/v1/recalls/listed").await["notices"], json!([]));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_for_an_unregistered_barcode_meets_the_same_medicine_under_a_trace_code() {
    let node = region().await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    let [staff, other, regulator] = [HOSPITAL, OTHER_HOSPITAL, REGULATOR].map(|member| Staff::of(&node, member));
    let newest = async |staff: Staff<'_>| staff.get(LETTERS).await["letters"][0].clone();
    for (number, name, scope, text) in
        [(1, "蒙脱石散", "batches", "K15"), (2, "缬沙坦胶囊", "batches", "K10~K20"), (3, "布洛芬片", "all", "")]
    {
        let delivery = |number, serial| {
            let medicine = json!({ "name_zh": name, "pack_size": "10片", "holder": format!("Maker {name}") });
            let expiry = format_day(Day(node.node.today().0 + 300));
            json!([{ "code": trace_code(number, serial).1, "lot": "K15", "expiry": expiry, "medicine": medicine }])
        };
        let (product, scan) = trace_code(number, 1);
        staff.receive(delivery(number, 1)).await;
        staff.report(&staff.patient().await, json!({ "text": name }), "K15").await;
        let line = json!({ "medicine": name, "number": gtin(number), "scope": scope, "text": text });
        let order = regulator.letter(line).await;
        for member in [staff, other] {
            eventually(async || newest(member).await["medicines"][0]["name_zh"] == name).await;
        }
        let path = format!("{LETTERS}/{}", newest(staff).await["id"].as_str().unwrap());
        let letter = staff.get(&path).await;
        assert_eq!(
            (&letter["letter"]["status"], &letter["patients"]["patients"]),
            (&json!("open"), &json!(1)),
            "{letter}"
        );
        let blocked = staff.refusal("/v1/packs/dispense", json!([scan])).await;
        assert_eq!(blocked, "node.stock.similar-medicine");
        assert_eq!(other.refusal("/v1/goods-in", json!({ "lines": delivery(number + 10, 2) })).await, blocked);

        staff.post(&format!("{path}/amend"), json!({ "included": [product] })).await;
        let unseen = trace_code(number, 9).1;
        let is_linked = |lines: &[String]| lines.concat().contains(&gtin(number));
        wait_for_answer(&node, &unseen, |answer| answer.tone == Tone::Warn && is_linked(&answer.lines)).await;
        assert_eq!(check(&node, &scan).await.tone, Tone::Bad);
        assert!(number == 2 || other.get("/v1/recalls").await.to_string().contains(name));
        regulator.post(&format!("{order}/lift"), json!({ "reason": "Withdrawn" })).await;
        if number == 1 {
            regulator
                .post("/v1/recalls", json!({ "measure": "release-quarantine", "product": gtin(1), "lot": "K15" }))
                .await;
        }
        wait_for_answer(&node, &unseen, |answer| answer.tone == Tone::Unknown).await;
        assert_eq!(newest(staff).await["status"], "lifted");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_regulator_takes_one_batch_out_of_a_range_and_raises_the_class_of_another() {
    let node = region().await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    let [staff, regulator] = [HOSPITAL, REGULATOR].map(|member| Staff::of(&node, member));
    staff.receive(json!(["K15", "K16", "X7"].map(|lot| counted(1, lot, &tablets("Examplol"))))).await;
    let order = regulator.letter(json!({ "medicine": gtin(1), "text": "K10~K20, X7" })).await;
    regulator.post(&format!("{order}/amend"), json!({ "severity": 1 })).await;
    eventually(async || notices(&node, 1, "X7").await == [(false, 1)]).await;
    eventually(async || staff.get(LETTERS).await["letters"][0]["status"] == "open").await;
    for measure in ["lift", "release-quarantine"] {
        regulator.post("/v1/recalls", json!({ "measure": measure, "product": gtin(1), "lot": "K15" })).await;
    }
    for (lot, tone, outcome) in [("K15", Tone::Note, "ok"), ("K16", Tone::Bad, "rules.state.recalled-lot")] {
        assert_eq!(check(&node, &batch_code(&gtin(1), lot)).await.tone, tone);
        assert_eq!(staff.try_batch(&gtin(1), lot).await, outcome);
    }
    assert_eq!([notices(&node, 1, "K15").await.len(), notices(&node, 1, "K17").await.len()], [0, 1]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_linked_code_follows_its_order_until_a_regulator_rejects_the_link() {
    let node = region().await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    let [staff, regulator] = [HOSPITAL, REGULATOR].map(|member| Staff::of(&node, member));
    staff
        .receive(json!([(1, "K15"), (2, "K15"), (2, "K16")].map(|it| counted(it.0, it.1, &tablets("Examplol")))))
        .await;
    staff.post("/v1/medicines/link", json!({ "product": gtin(1), "other": gtin(2), "is_same": true })).await;
    regulator.letter(json!({ "medicine": gtin(1), "text": "K10~K20" })).await;
    let scan = |lot| batch_code(&gtin(2), lot);
    wait_for_answer(&node, &scan("K17"), |it| it.tone == Tone::Warn && it.lines.concat().contains(&gtin(1))).await;
    for measure in ["lift", "release-quarantine"] {
        regulator.post("/v1/recalls", json!({ "measure": measure, "product": gtin(1), "lot": "K15" })).await;
    }
    wait_for_answer(&node, &scan("K15"), |it| it.tone == Tone::Note).await;
    assert_eq!(staff.try_batch(&gtin(2), "K15").await, "ok");

    let listed = regulator.get("/v1/recalls/listed").await;
    let link = listed["notices"].as_array().unwrap().iter().find(|it| it["linked_product"].is_string()).unwrap();
    assert_eq!(regulator.refusal("/v1/recalls/listed/end", json!({ "id": link["id"] })).await, "request.parameter");
    assert_eq!(notices(&node, 2, "K17").await, [(true, 2)]);
    regulator.post("/v1/recalls/listed/end", json!({ "id": link["id"], "confirm": true })).await;
    assert_eq!(notices(&node, 2, "K17").await, []);
    eventually(async || staff.alerts("node.link-dismissed").await.len() == 1).await;

    let scope = SafetyScope::Serial(Serial::new("S1").unwrap(), Lot::new("N1").ok());
    let keys = vec![SafetyKey { product: code(1), scope, measure: SafetyMeasure::Recall, source: SafetySource::Order }];
    let act = Act::NoticeSet(NoticeSet { severity: Severity::NotStated, reason: RecallReason::NotStated, keys });
    node.node.submit_act(MemberId(REGULATOR), Role::Regulator, act).await.unwrap();
    for scan in [scan("N1"), pack_code(&gtin(2), "N1", "S2")] {
        wait_for_answer(&node, &scan, |it| it.tone == Tone::Warn && it.lines.concat().contains(&gtin(1))).await;
    }
    assert_eq!(notices(&node, 2, "N2").await, []);
}

#[tokio::test(flavor = "multi_thread")]
async fn only_a_regulator_sees_who_reported_a_range_and_dismisses_it() {
    let node = region().await;
    let [staff, other, regulator] = [HOSPITAL, OTHER_HOSPITAL, REGULATOR].map(|member| Staff::of(&node, member));
    let path = staff.letter(json!({ "medicine": gtin(1), "text": "K10~K20" })).await;
    assert_eq!(other.get("/v1/recalls/listed").await["notices"][0]["members"], json!([]));
    let notice = regulator.get("/v1/recalls/listed").await["notices"][0].clone();
    assert_eq!([&notice["members"], &notice["is_undecided"]], [&json!([HOSPITAL]), &json!(true)]);
    other.refusal("/v1/recalls/listed/end", json!({ "id": notice["id"] })).await;
    assert_eq!(check(&node, &batch_code(&gtin(1), "K15")).await.tone, Tone::Warn);
    regulator.post("/v1/recalls/listed/end", json!({ "id": notice["id"] })).await;
    assert_eq!(check(&node, &batch_code(&gtin(1), "K15")).await.tone, Tone::Unknown);
    assert_eq!(staff.get(&path).await["publication"], "dismissed");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_letter_above_the_quota_goes_out_in_part_and_alerts_the_regulator() {
    let node = region().await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    let staff = Staff::of(&node, HOSPITAL);
    staff.letter(json!({ "medicine": gtin(2), "text": "A1" })).await;
    let lots = Vec::from_iter((0..2_000).map(|number| format!("K{number}")));
    let path = staff.letter(json!({ "medicine": gtin(1), "text": lots.join(", ") })).await;
    eventually(async || Staff::of(&node, REGULATOR).alerts("rules.safety.quota").await.len() == 1).await;
    assert_eq!(download(&node, "").await.directory().unwrap().leaves, 2_000);
    assert_eq!(staff.get(&path).await["publication"], "partly-published");
}

#[tokio::test(flavor = "multi_thread")]
async fn without_a_list_a_range_is_only_partly_published() {
    let node = TestNode::with_rules_version(4).await;
    let staff = Staff::of(&node, 1);
    staff.receive(json!([counted(1, "K15", &tablets("Examplol"))])).await;
    for (text, expected) in [("K10~K20", "partly-published"), ("K15", "published")] {
        let line = json!({ "medicine": gtin(1), "text": text });
        assert_eq!(staff.get(&staff.letter(line.clone()).await).await["publication"], expected);
        let order = as_regulator(&node, LETTERS, json!({ "kind": "recall", "lines": [line] })).await;
        assert_eq!(staff.get(&format!("{LETTERS}/{}", order["id"].as_str().unwrap())).await["publication"], expected);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_makers_range_outlasts_a_regulators_letter_and_asks_about_an_unknown_brand() {
    let node = region().await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    let [other, maker, regulator] = [OTHER_HOSPITAL, MANUFACTURER, REGULATOR].map(|member| Staff::of(&node, member));
    arrive(&node, Arrival::Shipment, 1).await;
    other.report(&other.patient().await, json!({ "text": "代文" }), "").await;
    let first = regulator.letter(json!({ "medicine": gtin(1), "text": "AB12" })).await;
    maker.letter(json!({ "medicine": gtin(1), "text": "AB10~AB20" })).await;
    eventually(async || other.get(LETTERS).await["letters"][0]["status"] == "open").await;
    regulator.post(&format!("{first}/lift"), json!({ "reason": "Cleared" })).await;
    assert_eq!(check(&node, &batch_code(&gtin(1), "AB12")).await.code, "state.recalled-lot");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_report_alerts_the_regulator_although_no_batch_is_on_the_ledger() {
    let node = region().await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    let [staff, other, regulator] = [HOSPITAL, OTHER_HOSPITAL, REGULATOR].map(|member| Staff::of(&node, member));
    let path = staff.letter(json!({ "medicine": gtin(1), "text": "K10~K20, X7" })).await;
    eventually(async || regulator.alerts("node.recall-reported").await.len() == 1).await;
    staff.post(&format!("{path}/amend"), json!({ "severity": 1 })).await;
    eventually(async || regulator.alerts("node.recall-reported").await.len() == 2).await;
    assert!(other.alerts("node.recall-reported").await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn without_a_list_a_notice_is_published_only_if_the_ledger_has_all_its_batches() {
    for (version, wide) in [(4, "unpublished"), (5, "published")] {
        let node = TestNode::with_rules_version(version).await;
        node.release_lot(GTIN, "AB12").await;
        let staff = Staff::of(&node, 1);
        for (lot, expected) in [(Some("ab12"), "published"), (None, wide)] {
            let notice = json!({ "product": GTIN, "lot": lot, "issuer": "Example" });
            staff.post("/v1/recalls/notices", notice).await;
            assert_eq!(staff.get("/v1/recalls/notices").await["notices"][0]["publication"], expected, "{version}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_more_severe_order_raises_the_class_of_a_notice_about_its_batch() {
    let node = region().await;
    let _task = tokio::spawn(Arc::clone(&node.app.services).run_recall_notices());
    let staff = Staff::of(&node, HOSPITAL);
    staff.buy(&gtin(1), 2, "1").await;
    let patient = staff.patient().await;
    staff.post("/v1/dispensings", json!({ "patient": patient, "product": gtin(1), "lot": "A1" })).await;
    let mut paths = Vec::new();
    for lot in ["A1", "Z9"] {
        let letter = json!({ "issuer": lot, "severity": 3, "lines": [{ "products": [gtin(1)], "text": lot }] });
        paths.push(format!("{LETTERS}/{}", staff.post(LETTERS, letter).await["id"].as_str().unwrap()));
    }
    staff.reach(&patient, &json!(format!("recall {} A1", gtin(1)))).await;
    let recipients = paths[0].replace("letters/", "recipients?letter=");
    assert_eq!(staff.get(&recipients).await["totals"]["reached"], 1);
    as_regulator(&node, "/v1/recalls", json!({ "product": gtin(1), "lot": "A1", "measure": "recall", "severity": 1 }))
        .await;
    eventually(async || staff.get(&paths[0]).await["letter"]["severity"] == 1).await;
    assert_eq!(staff.get(&recipients).await["totals"]["reached"], 0);
    assert_eq!(staff.get(&paths[1]).await["letter"]["severity"], 3);
}
