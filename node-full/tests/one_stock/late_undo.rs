//! Undoing a dispensing from a pack with a serial after the undo period, or once the pack is gone.

use super::{
    HOSPITAL, OTHER_HOSPITAL, Staff, gtin,
    late::as_of_now,
    months::{end_month, wait},
    pack_code,
    prescriptions::{DISPENSE, with},
    tablets, trace_code, units,
};
use crate::{
    jobs::{crash_images_of, unlimited},
    supply_chain::eventually,
    test_node::TestNode,
};
use medproof_basics::caller::{PurposeOfUse, StaffRole};
use medproof_core::identity::MemberId;
use medproof_server::dispensing::service::{counted, sync};
use serde_json::{Value, json};

const UNDO: &str = "/v1/dispensings/undo";
const CORRECT: &str = "/v1/dispensings/undo?reason=Wrong+bed";

async fn status(staff: Staff<'_>, done: &Value) -> Value {
    staff.get(&format!("/fhir/MedicationDispense/{}", done["record"].as_str().unwrap())).await["status"].clone()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pharmacist_corrects_the_patient_after_the_undo_period() {
    for count in [10, 4] {
        let node = TestNode::region(&unlimited()).await;
        let staff = Staff::of(&node, HOSPITAL);
        let product = gtin(1);
        let code = pack_code(&product, "A1", "S1");
        staff.buy(&product, 10, "10").await;
        staff.set("/v1/stock/prices", json!({ "product": product, "price": "20" })).await;
        wait(&node, 1);
        let paper = async || json!({ "patient": staff.patient().await, "code": code, "quantity": units(count) });
        let again = as_of_now(&node, DISPENSE);
        let done = staff.post(DISPENSE, paper().await).await;
        let clean = staff.amounts().await;
        let (_, report) = end_month(&node);
        let ended = staff.get(&report).await;
        wait(&node, 11 * 24);

        let named = json!({ "dispensing": done["id"], "code": code });
        let refused = staff.send(UNDO, &named).await;
        assert!(refused.code() == "rules.undo.days" && refused.text().contains("with a reason"), "{}", refused.text());
        assert_eq!(staff.refusal(CORRECT, with(named.clone(), "amount", 1)).await, "rules.undo.days");
        let nurse = node.token_of(MemberId(HOSPITAL), &[StaffRole::Nurse], PurposeOfUse::Treat);
        assert_eq!(node.call("POST", CORRECT, Some(&nurse), &named.to_string()).await.code(), "rules.undo.days");

        staff.post(CORRECT, named.clone()).await;
        assert_eq!(staff.refusal(&format!("{UNDO}?reason=Twice"), named).await, "rules.undo.nothing");
        assert_eq!(status(staff, &done).await, "entered-in-error");
        assert_eq!((staff.balanced_units(&product).await, staff.affected(&product, "A1").await), (100, [0, 0]));
        assert_eq!(staff.amounts().await, "0 100 0 0 100 0");
        assert!(staff.get(&format!("/v1/stock/card?product={product}")).await.to_string().contains("Wrong bed"));
        let shipment = staff.send(&format!("/v1/packs/ship?consignee={OTHER_HOSPITAL}"), &json!([code])).await.text();
        assert!(shipment.contains("rules.state.partly-dispensed"), "{shipment}");

        staff.post(&again, paper().await).await;
        assert_eq!((staff.amounts().await, staff.affected(&product, "A1").await), (clean, [1, 0]));
        assert_eq!(staff.get(&report).await, ended);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_patient_is_corrected_after_the_rest_of_the_pack_has_gone() {
    for removal in ["destroy?reason=2", "stolen", "return-outside?reason=1"] {
        let node = TestNode::region(&unlimited()).await;
        let staff = Staff::of(&node, HOSPITAL);
        let product = gtin(1);
        let code = pack_code(&product, "A1", "S1");
        staff.buy(&product, 10, "10").await;
        staff.set("/v1/stock/prices", json!({ "product": product, "price": "20" })).await;
        wait(&node, 1);
        let paper = async || json!({ "patient": staff.patient().await, "code": code, "quantity": units(6) });
        let again = as_of_now(&node, DISPENSE);
        let done = staff.post(DISPENSE, paper().await).await;
        wait(&node, 1);
        staff.post(&format!("/v1/packs/{removal}"), json!([code])).await;
        let clean = staff.amounts().await;

        let named = json!({ "dispensing": done["id"], "code": code });
        assert!(staff.send(UNDO, &named).await.text().contains("with a reason"), "{removal}");
        staff.post(CORRECT, named.clone()).await;
        for path in [CORRECT, "/v1/dispensings/return"] {
            assert_eq!(staff.refusal(path, named.clone()).await, "rules.undo.nothing");
        }
        assert_eq!(status(staff, &done).await, "entered-in-error");
        assert_eq!((staff.balanced_units(&product).await, staff.affected(&product, "A1").await), (90, [0, 0]));

        let right = staff.post(&again, paper().await).await;
        assert_eq!(right["warnings"], json!(["late-entry"]), "{removal}");
        let listed = staff.get(&format!("{DISPENSE}?code=(01){product}(21)S1")).await;
        assert_eq!(listed["dispensings"][0]["record"], right["record"]);
        staff.refusal(&again, paper().await).await;
        assert_eq!((staff.amounts().await, staff.affected(&product, "A1").await), (clean, [1, 0]), "{removal}");
        staff.post(CORRECT, json!({ "dispensing": right["id"], "code": code })).await;
        staff.post(&again, with(paper().await, "quantity", units(8))).await;
        assert_eq!(staff.balanced_units(&product).await, 90);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_missing_pack_is_missing_again_however_late_its_paper_is_undone() {
    let node = TestNode::region(&unlimited()).await;
    let staff = Staff::of(&node, HOSPITAL);
    let codes = staff.receive_boxes(1, "Examplol", 2).await;
    let path = as_of_now(&node, DISPENSE);
    wait(&node, 1);
    staff.post("/v1/stocktakes", json!({})).await;
    staff.post("/v1/stocktakes/1/count", json!({ "scans": [codes[0]] })).await;
    staff.post("/v1/stocktakes/1/approve", json!({ "reason": "Monthly" })).await;
    let paper = json!({ "patient": staff.patient().await, "code": codes[1] });
    let done = staff.post(&path, paper.clone()).await;
    wait(&node, 40 * 24);
    // A second paper runs the pack's job, which has stopped waiting by now.
    staff.refusal(&path, paper).await;
    staff.post(CORRECT, json!({ "dispensing": done["id"], "code": codes[1] })).await;
    let stock = async |field| staff.units(&trace_code(1, 0).0, field).await;
    assert_eq!([stock("on_hand").await, stock("usable").await], [20, 10]);
}

/// Books `typed` tablets of a box for the `real` ones, counts it with `lost` fewer, and corrects that after `step`.
async fn correct_after_count(staff: Staff<'_>, product: &str, [typed, real, lost]: [i64; 3], step: &str) {
    let case = format!("typed {typed}, real {real}, lost {lost}, {step}");
    let code = pack_code(product, "A1", "S1");
    let paper =
        async |count| json!({ "patient": staff.patient().await, "code": code, "quantity": units(count as u64) });
    staff.buy(product, 10, "10").await;
    let again = as_of_now(staff.node, DISPENSE);
    let done = staff.post(DISPENSE, paper(typed).await).await;
    let left = 10 - real - lost;
    let count = async |left: i64| {
        wait(staff.node, 1);
        let number = &staff.post("/v1/stocktakes", json!({ "products": [product] })).await["number"];
        let batch = json!({ "product": product, "lot": "A1", "quantity": 9 });
        let found = json!({ "batches": [batch], "opened": [{ "code": code, "left": left }] });
        staff.post(&format!("/v1/stocktakes/{number}/count"), found).await;
        staff.post(&format!("/v1/stocktakes/{number}/approve"), json!({ "reason": "Monthly" })).await;
        wait(staff.node, 1);
    };
    count(left).await;
    let mut later = 0;
    match step {
        "emptied" => later = staff.post(DISPENSE, paper(left.min(10 - typed)).await).await["amount"].as_i64().unwrap(),
        "destroyed" => _ = staff.post("/v1/packs/destroy?reason=2", json!([code])).await,
        "counted again" => count(left.min(10 - typed)).await,
        _ => {}
    }
    let before = staff.balanced_units(product).await;
    staff.post(CORRECT, json!({ "dispensing": done["id"], "code": code })).await;
    let right = paper(real).await;
    assert_eq!(staff.post(&again, right.clone()).await["warnings"], json!(["late-entry"]), "{case}");
    assert_eq!(staff.refusal(&again, right).await, "request.parameter", "{case}");

    // A second patient may have got the difference, so only a recount can tell that it was lost.
    let unsure = if step == "destroyed" { 0 } else { (typed - real).min(lost).max(0) };
    let has_task = staff.get("/v1/stock/tasks").await["tasks"].to_string().contains(product);
    assert_eq!((staff.balanced_units(product).await, has_task), (before + unsure, unsure > 0), "{case}");
    let report = staff.get(&format!("/v1/stock/value?from=2020-01-01&product={product}")).await;
    assert_eq!(report["sum"]["sales"]["amount"], format!("{}.00", real + later), "{case}");
    let totals = &staff.get(&format!("/v1/recalls/recipients?product={product}&lot=A1")).await["totals"];
    assert_eq!([&totals["patients"], &totals["without_patient"]], [1 + later.min(1), 0], "{case}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_correction_leaves_an_opened_pack_as_it_was_counted() {
    for step in ["kept", "emptied", "destroyed", "counted again"] {
        let node = TestNode::region(&unlimited()).await;
        let cases = [2, 4, 6].into_iter().flat_map(|real| [-2, -1, 0, 1, 3].map(|lost| [4, real, lost]));
        // The second count would have to include the surplus.
        let cases = cases.filter(|[typed, real, lost]| step != "counted again" || real + lost >= *typed);
        for (number, case) in (1..).zip(cases) {
            correct_after_count(Staff::of(&node, HOSPITAL), &gtin(number), case, step).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn correcting_the_patient_of_a_whole_box_keeps_the_count_of_its_batch() {
    for found in [8, 9, 10, 11] {
        let node = TestNode::region(&unlimited()).await;
        let staff = Staff::of(&node, HOSPITAL);
        staff.buy(&gtin(1), 10, "10").await;
        let code = pack_code(&gtin(1), "A1", "S1");
        let paper = async || json!({ "patient": staff.patient().await, "code": code });
        let again = as_of_now(&node, DISPENSE);
        let mut done = staff.post(DISPENSE, paper().await).await;
        wait(&node, 1);
        staff.post(&staff.count_packs(&gtin(1), found).await, json!({ "reason": "Monthly" })).await;
        let counted = staff.amounts().await;
        for _ in 0..2 {
            wait(&node, 12 * 24);
            staff.post(CORRECT, json!({ "dispensing": done["id"], "code": code })).await;
            done = staff.post(&again, paper().await).await;
            assert_eq!(staff.amounts().await, counted, "{found}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_count_under_a_linked_code_has_seen_the_mistake() {
    let (other, code) = trace_code(1, 1);
    let counted = json!({ "product": other, "lot": "A1", "quantity": units(10) });
    let goods = [json!({ "code": code, "lot": "A1" }), counted];
    for (goods, real, is_open) in goods.iter().flat_map(|it| [(it, 0, false), (it, 4, false), (it, 0, true)]) {
        let node = TestNode::region(&unlimited()).await;
        let staff = Staff::of(&node, HOSPITAL);
        staff.buy(&gtin(1), 10, "10").await;
        let expiry = medproof_tests::calendar::expiry_date();
        let line = json!({ "code": trace_code(1, 2).1, "without_serials": true, "lot": "A1", "expiry": expiry, "quantity": 1, "medicine": tablets("Otherol") });
        staff.receive(json!([line])).await;
        staff.post("/v1/medicines/link", json!({ "product": gtin(1), "other": other, "is_same": true })).await;
        let again = as_of_now(&node, DISPENSE);
        let paper = with(goods.clone(), "patient", staff.patient().await);
        let done = staff.post(DISPENSE, paper.clone()).await;
        wait(&node, 1);
        staff.post("/v1/stocktakes", json!({})).await;
        let left = 110 - real;
        let found = json!({ "product": gtin(1), "lot": "A1", "quantity": left / 10, "loose_units": left % 10 });
        staff.post("/v1/stocktakes/1/count", json!({ "batches": [found] })).await;
        let (approve, reason) = ("/v1/stocktakes/1/approve", json!({ "reason": "Monthly" }));
        if !is_open {
            staff.post(approve, reason.clone()).await;
        }
        staff.post(CORRECT, json!({ "dispensing": done["id"], "code": code })).await;
        if is_open {
            // The node may ask for a recount, but must not book the surplus.
            staff.send(approve, &reason).await;
        }
        if real > 0 {
            staff.post(&again, with(paper, "quantity", units(real))).await;
        }
        assert_eq!(staff.units(&gtin(1), "on_hand").await, left as i64, "{goods} {real} {is_open}");
    }
}

/// Sends a request, and restarts a copy of the node from each of its writes. There the request must be done or not done,
/// and done once after it is sent again.
async fn send_with_crashes(node: &TestNode, path: &str, key: &str, body: &Value) {
    let send = async |node: &TestNode| {
        let token = Staff::of(node, HOSPITAL).token();
        let headers = [("authorization", token.as_str()), ("idempotency-key", key)];
        let response = node.call_with("POST", path, &headers, &body.to_string()).await;
        assert!(response.status.is_success(), "{key}: {}", response.text());
    };
    let state = async |node: &TestNode| {
        node.app.services.resume_jobs().await;
        sync::catch_up(&node.app).unwrap();
        counted::catch_up(&node.app).unwrap();
        let staff = Staff::of(node, HOSPITAL);
        (staff.amounts().await, staff.affected(&gtin(1), "A1").await)
    };
    let before = state(node).await;
    let images = crash_images_of(node, send(node)).await;
    let after = state(node).await;
    assert!(before != after && !images.is_empty(), "{key}");
    for (number, image) in images.into_iter().enumerate() {
        let mut copy = TestNode::opened(image, node.node.clock().clone(), &unlimited());
        copy.start_consensus().await;
        eventually(async || [&before, &after].contains(&&state(&copy).await)).await;
        send(&copy).await;
        assert_eq!(state(&copy).await, after, "{key}, after write {number}");
        copy.stop_consensus().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_correction_is_done_or_not_done_after_a_crash() {
    for (step, crashes_in_undo) in ["kept", "destroyed", "counted"].into_iter().flat_map(|it| [(it, true), (it, false)])
    {
        let node = TestNode::region(&unlimited()).await;
        let staff = Staff::of(&node, HOSPITAL);
        let code = pack_code(&gtin(1), "A1", "S1");
        staff.buy(&gtin(1), 10, "10").await;
        let paper = async || json!({ "patient": staff.patient().await, "code": code, "quantity": units(4) });
        let again = as_of_now(&node, DISPENSE);
        let done = staff.post(DISPENSE, paper().await).await;
        wait(&node, 12 * 24);
        if step == "destroyed" {
            staff.post("/v1/packs/destroy?reason=2", json!([code])).await;
        } else if step == "counted" {
            let batch = json!({ "product": gtin(1), "lot": "A1", "quantity": 9 });
            staff.post("/v1/stocktakes", json!({})).await;
            let found = json!({ "batches": [batch], "opened": [{ "code": code, "left": 2 }] });
            staff.post("/v1/stocktakes/1/count", found).await;
            staff.post("/v1/stocktakes/1/approve", json!({ "reason": "Monthly" })).await;
        }
        let named = json!({ "dispensing": done["id"], "code": code });
        if crashes_in_undo {
            send_with_crashes(&node, CORRECT, &format!("undo-{step}"), &named).await;
        } else {
            staff.post(CORRECT, named).await;
            send_with_crashes(&node, &again, &format!("paper-{step}"), &paper().await).await;
        }
    }
}
