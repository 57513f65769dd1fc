//! Late entries, and corrections that meet a stocktake.

use super::{
    HOSPITAL, REGULATOR, Staff, batch_code, gtin,
    months::wait,
    prescriptions::{DISPENSE, packs, request},
    region, trace_code, units, warnings,
};
use crate::{jobs::unlimited, test_node::TestNode};
use medproof_basics::{
    caller::{PurposeOfUse, StaffRole},
    clock::format_time,
};
use medproof_core::{header::UnixMillis, identity::MemberId};
use serde_json::json;

/// Returns the path that later enters something as of now.
pub(super) fn as_of_now(node: &TestNode, path: &str) -> String {
    format!("{path}?late_reason=Outage&happened_at={}", format_time(UnixMillis(node.now_ms())))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_entry_is_checked_as_of_both_dates_and_never_matches() {
    let node = TestNode::region(&unlimited()).await;
    let staff = Staff::of(&node, HOSPITAL);
    let product = gtin(1);
    staff.buy(&product, 10, "10").await;
    staff.check_prescriptions().await;
    let patient = staff.patient().await;
    let line = staff.prescribe(&patient, &product, packs(2)).await;
    staff.set("/v1/stock/prices", json!({ "product": product, "price": "20" })).await;
    wait(&node, 1);
    let [path, receipt] = [DISPENSE, "/v1/goods-in"].map(|it| as_of_now(&node, it));
    let later = [1, 1].map(|hours| {
        wait(&node, hours);
        as_of_now(&node, DISPENSE)
    });
    wait(&node, 22);
    staff.set("/v1/stock/prices", json!({ "product": product, "price": "99" })).await;
    let one = request(&patient, &product, packs(1));
    let nurse = node.token_of(MemberId(HOSPITAL), &[StaffRole::Nurse], PurposeOfUse::Treat);
    assert_eq!(node.call("POST", &path, Some(&nurse), &one.to_string()).await.status, 403);
    for time in ["2999-01-01T08:00", "2001-01-01T08:00", &format_time(UnixMillis(node.now_ms()))[..10]] {
        let path = format!("{DISPENSE}?late_reason=Outage&happened_at={time}");
        assert_eq!(staff.refusal(&path, one.clone()).await, "request.parameter");
    }
    let done = staff.post(&path, one.clone()).await;
    assert_eq!((&done["warnings"], done.get("prescription_check")), (&json!(["late-entry"]), None));
    let record = staff.get(&format!("/fhir/MedicationDispense/{}", done["record"].as_str().unwrap())).await;
    assert!(path.contains(&record["whenHandedOver"].as_str().unwrap()[..13]) && record.to_string().contains(&line));
    assert_eq!(staff.refusal(&path, one.clone()).await, "request.parameter");
    let notice = staff.notice(&product, "A1").await;
    for (path, expected) in later.into_iter().zip(["unusable-stock", "late-prescription"]) {
        assert!(warnings(&staff.send(&path, &one).await).contains(expected));
    }
    staff
        .post(
            &receipt,
            json!({ "lines": [{ "code": batch_code(&product, "A1"), "quantity": 1 }], "prices": [{ "price": "10" }] }),
        )
        .await;
    assert_eq!(staff.alerts("node.stock.late-entry").await.len(), 4);
    assert_eq!((staff.amounts().await.as_str(), staff.units(&product, "usable").await), ("0 110 30 0 80 60", 0));
    wait(&node, 1);
    let while_recalled = as_of_now(&node, DISPENSE);
    wait(&node, 1);
    staff
        .post(&format!("/v1/recalls/notices/{}/lift", notice["id"].as_str().unwrap()), json!({ "reason": "Mistake" }))
        .await;
    assert!(warnings(&staff.send(&while_recalled, &one).await).contains("unusable-stock"));
}

#[tokio::test(flavor = "multi_thread")]
async fn entering_an_undone_dispensing_again_keeps_the_counted_stock() {
    for (counted, real) in [(5, 5), (7, 5), (8, 2), (3, 7), (4, 5), (2, 7)] {
        let node = TestNode::region(&unlimited()).await;
        let staff = Staff::of(&node, HOSPITAL);
        let product = gtin(1);
        staff.buy(&product, 10, "10").await;
        let patient = staff.patient().await;
        let path = as_of_now(&node, DISPENSE);
        let given = staff.post(DISPENSE, request(&patient, &product, packs(5))).await;
        wait(&node, 1);
        let count =
            async || staff.post(&staff.count_packs(&product, counted).await, json!({ "reason": "Monthly" })).await;
        count().await;
        staff.post("/v1/dispensings/undo", json!({ "dispensing": given["id"] })).await;
        assert_eq!(staff.tasks().await, ["recount"]);
        staff.post(&path, request(&patient, &product, packs(real))).await;
        assert_eq!(staff.balanced_units(&product).await, i64::from(counted) * 10);
        count().await;
        assert!(staff.tasks().await.is_empty());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_patient_of_a_pack_that_was_recalled_since_is_recorded_once() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let codes = staff.receive_boxes(1, "Examplol", 2).await;
    let product = trace_code(1, 0).0;
    staff.amend(&json!({ "number": 1 }), json!({ "price": "10" })).await;
    let path = as_of_now(&node, DISPENSE);
    let paper = async |code| json!({ "patient": staff.patient().await, "code": code });
    assert_eq!(warnings(&staff.send(&path, &paper(&codes[0]).await).await), "late-entry");
    staff.notice(&product, "A1").await;
    assert!(warnings(&staff.send(&path, &paper(&codes[1]).await).await).contains("unusable-stock"));
    staff.refusal(&path, paper(&codes[1]).await).await;
    assert_eq!(staff.affected(&product, "A1").await, [2, 0]);
    assert_eq!(staff.amounts().await, "0 20 20 0 0 ?");
    assert_eq!(Staff::of(&node, super::PHARMACY).verdict(&codes[1], "holder").await["overall"], "do-not-use");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_held_pack_that_a_patient_has_is_never_dispensed_again() {
    for is_own_hold in [false, true] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        let codes = staff.receive_boxes(1, "Examplol", 1).await;
        staff.amend(&json!({ "number": 1 }), json!({ "price": "10" })).await;
        let path = as_of_now(&node, DISPENSE);
        let paper = json!({ "patient": staff.patient().await, "code": codes[0] });
        let line = if is_own_hold {
            json!({ "code": codes[0] })
        } else {
            json!({ "product": trace_code(1, 0).0, "lot": "A1" })
        };
        staff.post("/v1/stock/holds", json!({ "reason": "quality", "lines": [line] })).await;
        assert_eq!(warnings(&staff.send(&path, &paper).await).contains("write-off-needed"), is_own_hold);
        if is_own_hold {
            assert_eq!(staff.refusal("/v1/packs/release", json!(codes)).await, "node.stock.held");
            assert_eq!(staff.refusal(DISPENSE, paper).await, "node.stock.held");
            staff.post("/v1/packs/destroy", json!(codes)).await;
        }
        assert_eq!(staff.amounts().await, "0 10 10 0 0 ?");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_difference_in_an_opened_pack_is_booked_once() {
    for (left, is_approved) in [(9, true), (9, false), (4, true), (4, false)] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        let code = &staff.receive_boxes(1, "Examplol", 1).await[0];
        let product = trace_code(1, 0).0;
        let patient = staff.patient().await;
        let part = |count| json!({ "patient": patient, "code": code, "quantity": units(count) });
        let path = as_of_now(&node, DISPENSE);
        staff.post(DISPENSE, part(1)).await;
        let given = staff.post(DISPENSE, part(3)).await;
        staff.post("/v1/stocktakes", json!({})).await;
        staff.post("/v1/stocktakes/1/count", json!({ "opened": [{ "code": code, "left": left }] })).await;
        let undo = ("/v1/dispensings/undo", json!({ "dispensing": given["id"], "code": code }));
        let mut steps = [
            if left > 6 { undo } else { (path.as_str(), part(2)) },
            ("/v1/stocktakes/1/approve", json!({ "reason": "Monthly" })),
        ];
        steps.rotate_left(usize::from(is_approved));
        for (path, body) in steps {
            staff.post(path, body).await;
            assert_eq!(staff.balanced_units(&product).await, left, "{path} {is_approved}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_opened_pack_is_counted_again_if_an_undo_explains_only_part_of_its_difference() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let code = &staff.receive_boxes(1, "Examplol", 1).await[0];
    let given =
        staff.post(DISPENSE, json!({ "patient": staff.patient().await, "code": code, "quantity": units(3) })).await;
    staff.post("/v1/stocktakes", json!({})).await;
    let count = || staff.post("/v1/stocktakes/1/count", json!({ "opened": [{ "code": code, "left": 8 }] }));
    count().await;
    staff.post("/v1/dispensings/undo", json!({ "dispensing": given["id"], "code": code })).await;
    staff.refusal("/v1/stocktakes/1/approve", json!({ "reason": "Monthly" })).await;
    count().await;
    staff.post("/v1/stocktakes/1/approve", json!({ "reason": "Monthly" })).await;
    assert_eq!(staff.balanced_units(&trace_code(1, 0).0).await, 8);
}

#[tokio::test(flavor = "multi_thread")]
async fn undoing_a_late_entry_restores_the_loss_that_it_explained() {
    for is_approved in [true, false] {
        let node = TestNode::region(&unlimited()).await;
        let staff = Staff::of(&node, HOSPITAL);
        staff.buy(&gtin(1), 10, "10").await;
        let path = as_of_now(&node, DISPENSE);
        wait(&node, 1);
        let mut approval = Some(staff.count_packs(&gtin(1), 8).await);
        if let Some(path) = approval.take_if(|_| is_approved) {
            staff.post(&path, json!({ "reason": "Monthly" })).await;
        }
        let given = staff.post(&path, request(&staff.patient().await, &gtin(1), packs(2))).await;
        assert_eq!(given["late"]["reason"], "Outage");
        staff.post("/v1/dispensings/undo", json!({ "dispensing": given["id"] })).await;
        if let Some(path) = approval {
            staff.post(&path, json!({ "reason": "Monthly" })).await;
        }
        assert_eq!(staff.amounts().await, "0 100 0 20 80 0");
        assert!(staff.tasks().await.is_empty());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_entry_sees_a_restriction_that_the_ledger_has_lifted_since() {
    let node = TestNode::region(&unlimited()).await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.buy(&gtin(1), 10, "10").await;
    let mut papers = vec![(as_of_now(&node, DISPENSE), false)];
    for (measure, is_restricted) in [("lock", true), ("unlock", true), ("release-quarantine", false)] {
        wait(&node, 1);
        Staff::of(&node, REGULATOR)
            .post("/v1/recalls", json!({ "measure": measure, "product": gtin(1), "lot": "A1" }))
            .await;
        wait(&node, 1);
        papers.push((as_of_now(&node, DISPENSE), is_restricted));
    }
    for (path, is_restricted) in papers {
        let response = staff.send(&path, &request(&staff.patient().await, &gtin(1), packs(1))).await;
        assert_eq!(warnings(&response).contains("unusable-stock"), is_restricted);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_receipt_replaces_a_surplus_at_its_own_cost() {
    let node = TestNode::region(&unlimited()).await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.buy(&gtin(1), 50, "10").await;
    let path = as_of_now(&node, "/v1/goods-in");
    wait(&node, 1);
    staff.post(&staff.count_packs(&gtin(1), 55).await, json!({ "reason": "Monthly" })).await;
    let line = json!({ "code": batch_code(&gtin(1), "A1"), "quantity": 5 });
    staff.post(&path, json!({ "lines": [line], "prices": [{ "price": "13" }] })).await;
    assert_eq!(staff.amounts().await, "0 565 0 0 565 0");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_rest_of_a_partly_returned_box_goes_to_the_right_patient() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let code = &staff.receive_boxes(1, "Examplol", 1).await[0];
    let product = trace_code(1, 0).0;
    let path = as_of_now(&node, DISPENSE);
    let id = &staff.post(DISPENSE, json!({ "patient": staff.patient().await, "code": code })).await["id"];
    staff.post("/v1/dispensings/return", json!({ "dispensing": id, "code": code, "quantity": units(7) })).await;
    staff.post("/v1/dispensings/undo", json!({ "dispensing": id, "code": code })).await;
    assert_eq!(staff.affected(&product, "A1").await, [0, 0]);
    staff.post(&path, json!({ "patient": staff.patient().await, "code": code, "quantity": units(3) })).await;
    assert_eq!((staff.affected(&product, "A1").await, staff.balanced_units(&product).await), ([1, 0], 7));
}
