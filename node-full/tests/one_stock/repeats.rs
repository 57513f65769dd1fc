//! Quantities that staff enter twice.

use super::{
    HOSPITAL, OTHER_HOSPITAL, Staff, batch_code, gtin,
    late::as_of_now,
    months::wait,
    pack_code,
    prescriptions::{DISPENSE, with},
    region,
    removals::removal,
    tablets, units, warnings,
    wholesale::{SHIP, TAKE_BACK, goods, order_counted},
};
use crate::{
    jobs::unlimited,
    rng::{SeededRng, env_or},
    test_node::TestNode,
};
use medproof_core::header::UnixMillis;
use serde_json::{Value, json};

const WRITE_OFF: &str = "/v1/stock/write-off";
const RETURN: &str = "/v1/stock/return";

/// Books a request. Returns the answer, and whether it has the warning.
async fn book(staff: Staff<'_>, path: &str, body: &Value) -> (Value, bool) {
    let response = staff.send(path, body).await;
    assert!(response.status.is_success(), "{path} {body}: {}", response.text());
    (response.json(), warnings(&response).contains("repeated-entry"))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_repeat_warns_unless_the_first_entry_is_old_or_reversed() {
    let mut rng = SeededRng(env_or("MEDPROOF_SEED", 1));
    let node = TestNode::region(&unlimited()).await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.post("/v1/wards", json!({ "name": "ICU" })).await;
    staff.buy(&gtin(1), 500, "10").await;
    let routes = [
        ("/v1/goods-in", json!({})),
        ("/v1/stock/move", json!({ "to": "ICU" })),
        (WRITE_OFF, json!({})),
        (RETURN, json!({ "supplier": "North" })),
        (RETURN, json!({ "delivery_note": "R-1" })),
        (RETURN, json!({ "delivery_note": "R-2" })),
    ];
    let mut standing = Vec::new();
    let mut outcomes = [0; 2];
    for step in 0..120 {
        let pause_ms = if rng.below(20) == 0 { 420_000 } else { 1_000 };
        node.node.clock().set(UnixMillis(node.now_ms() + pause_ms));
        let (route, quantity, now) = (rng.below(6) as usize, 1 + rng.below(3), node.now_ms());
        let (path, papers) = &routes[route];
        let mut body = papers.clone();
        body["lines"] = json!([{ "code": batch_code(&gtin(1), "A1"), "quantity": quantity }]);
        let has_note = body["delivery_note"].is_string();
        if has_note && rng.below(2) == 0 {
            body["delivery_note"] = json!(body["delivery_note"].as_str().unwrap().replace("R-", "ｒ "));
        }
        if route > 1 {
            body["reason"] = json!(format!("Reason {step}"));
        }
        let path = if route == 0 && rng.below(2) == 0 { "/v1/stock/receive" } else { path };
        let (booked, is_warned) = book(staff, path, &body).await;
        let is_repeat = standing.iter().any(|&(earlier, amount, time_ms): &(usize, u64, u64)| {
            let is_alike = routes[earlier].0 == routes[route].0 && amount == quantity && now - time_ms <= 600_000;
            if has_note && routes[earlier].1["delivery_note"].is_string() { earlier == route } else { is_alike }
        });
        assert_eq!(is_warned, is_repeat, "step {step}: {path} {body}");
        outcomes[usize::from(is_warned)] += 1;
        if route > 1 && rng.below(2) == 0 {
            staff.post("/v1/stock/reverse", json!({ "entry": booked["entries"][0]["number"], "reason": "Typo" })).await;
        } else if path == "/v1/goods-in" && rng.below(2) == 0 {
            staff.reverse(&booked).await;
        } else {
            standing.push((route, quantity, now));
        }
    }
    assert!(outcomes.iter().all(|count| *count >= 20), "{outcomes:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn each_step_of_a_sale_warns_of_its_repeat() {
    let node = region().await;
    let [seller, buyer] = order_counted(&node).await;
    for (staff, path, quantity) in
        [(seller, SHIP, 5), (buyer, "/v1/goods-in", 5), (buyer, RETURN, 2), (seller, TAKE_BACK, 2)]
    {
        for is_repeat in [false, true] {
            assert_eq!(book(staff, path, &goods("A1", quantity)).await.1, is_repeat, "{path}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn equal_quantities_from_two_holds_are_no_repeat() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.buy(&gtin(1), 10, "10").await;
    for reason in ["documents", "temperature"] {
        let lines = json!([{ "product": gtin(1), "lot": "A1", "quantity": 4 }]);
        staff.post("/v1/stock/holds", json!({ "reason": reason, "lines": lines })).await;
        let mut body = with(removal(&gtin(1), 2), "delivery_note", "R-1");
        body["lines"][0]["hold"] = staff.get("/v1/stock/quarantine").await["holds"][0]["id"].clone();
        for is_repeat in [false, true] {
            assert_eq!(book(staff, RETURN, &body).await.1, is_repeat, "{reason}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn late_entries_are_compared_by_when_they_happened() {
    let node = TestNode::region(&unlimited()).await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.buy(&gtin(1), 10, "10").await;
    wait(&node, 1);
    let first = as_of_now(&node, WRITE_OFF);
    book(staff, WRITE_OFF, &removal(&gtin(1), 1)).await;
    wait(&node, 1);
    let second = as_of_now(&node, WRITE_OFF);
    for (path, is_repeat) in [(&first, true), (&second, false), (&second, true)] {
        wait(&node, 1);
        assert_eq!(book(staff, path, &removal(&gtin(1), 1)).await.1, is_repeat, "{path}");
    }
    // Staff forget the time, and type the entry again with it.
    wait(&node, 1);
    for (path, is_repeat) in [(WRITE_OFF, false), (first.as_str(), true)] {
        assert_eq!(book(staff, path, &removal(&gtin(1), 2)).await.1, is_repeat, "{path}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_stock_call_has_the_warnings_of_its_receipt() {
    let node = region().await;
    let [staff, other] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    other.buy(&gtin(1), 10, "10").await;
    other.notice(&gtin(1), "A1").await;
    let lines = json!([{ "product": gtin(1), "lot": "A1", "quantity": 4 }]);
    assert_eq!(warnings(&staff.send("/v1/stock/receive", &json!({ "lines": lines })).await), "recall-reported");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_receipt_typed_again_with_its_papers_warns() {
    let node = region().await;
    let [seller, buyer] = order_counted(&node).await;
    seller.post(SHIP, goods("A1", 5)).await;
    let first = with(with(goods("A1", 5), "order", Value::Null), "confirmed", true);
    let second = with(with(goods("A1", 5), "delivery_note", "DN-1"), "confirmed", true);
    assert_eq!(
        [book(buyer, "/v1/goods-in", &first).await.1, book(buyer, "/v1/goods-in", &second).await.1],
        [false, true]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn holds_and_parts_of_packs_warn_of_their_repeat_for_ten_minutes() {
    let node = TestNode::region(&unlimited()).await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.buy(&gtin(1), 20, "10").await;
    staff.post("/v1/wards", json!({ "name": "ICU" })).await;
    let [counted, given, broken] =
        [batch_code(&gtin(1), "A1"), pack_code(&gtin(1), "A1", "S1"), pack_code(&gtin(1), "A1", "S2")];
    staff.receive(json!([{ "code": given }, { "code": broken }])).await;
    // Each request comes again in other words.
    let hold = |line: Value| json!({ "reason": "damaged", "lines": [line] });
    let named = with(hold(json!({ "product": gtin(1), "lot": "A1", "loose_units": 20 })), "note", "Crushed");
    let part = "/v1/packs/write-off-partly?units=1";
    let mut requests = vec![
        [("/v1/stock/holds", hold(json!({ "code": counted, "quantity": 2 }))), ("/v1/stock/holds", named)],
        [(part, json!([broken])), ("/v1/packs/write-off-partly?units=1&reason=1", json!([broken]))],
    ];
    for code in [&counted, &given] {
        let request = json!({ "patient": staff.patient().await, "code": code, "quantity": units(9) });
        let done = json!({ "dispensing": staff.post(DISPENSE, request).await["id"], "code": code });
        let back = with(done.clone(), "quantity", units(1));
        let undo = with(done, "amount", 1);
        requests.push([("/v1/dispensings/undo", undo.clone()), ("/v1/dispensings/undo", undo.clone())]);
        requests.push([("/v1/dispensings/return", back.clone()), ("/v1/dispensings/undo", undo.clone())]);
        requests.push([("/v1/dispensings/undo", undo), ("/v1/dispensings/return", back.clone())]);
        requests.push([back.clone(), with(back, "location", "ICU")].map(|it| ("/v1/dispensings/return", it)));
    }
    for [first, again] in requests {
        for (hours, (path, body), is_repeat) in [(1, &first, false), (0, &again, true)] {
            wait(&node, hours);
            assert_eq!(book(staff, path, body).await.1, is_repeat, "{path} {body}");
        }
    }
    // The second hold on a serial is refused, so nothing is booked twice.
    let hold = json!({ "reason": "damaged", "lines": [{ "code": broken }] });
    assert_eq!(
        [book(staff, "/v1/stock/holds", &hold).await.1, book(staff, "/v1/stock/holds", &hold).await.1],
        [false; 2]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_second_dose_warns_within_ten_minutes_of_when_the_first_was_given() {
    let node = TestNode::region(&unlimited()).await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.buy(&gtin(1), 10, "10").await;
    let [counted, pack] = [batch_code(&gtin(1), "A1"), pack_code(&gtin(1), "A1", "S1")];
    staff.receive(json!([{ "code": pack }])).await;
    let patients = [staff.patient().await, staff.patient().await, staff.patient().await];
    let warns = async |path: &str, code: &str, patient: usize, count| {
        let given =
            staff.post(path, json!({ "patient": patients[patient], "code": code, "quantity": units(count) })).await;
        given.to_string().contains("repeated-dispensing")
    };
    for (hours, patient, is_repeat) in [(0, 0, false), (0, 1, false), (0, 0, true), (1, 0, false)] {
        wait(&node, hours);
        assert_eq!(warns(DISPENSE, &pack, patient, 1).await, is_repeat);
    }
    wait(&node, 1);
    let first = as_of_now(&node, DISPENSE);
    wait(&node, 1);
    let second = as_of_now(&node, DISPENSE);
    wait(&node, 1);
    for (path, count, is_repeat) in [(&first, 1, false), (&second, 1, false), (&second, 2, true)] {
        assert_eq!(warns(path, &counted, 0, count).await, is_repeat, "{path}");
    }
    for (code, patient) in [(&counted, 1), (&pack, 2)] {
        assert_eq!(
            [warns(DISPENSE, code, patient, 1).await, warns(&first, code, patient, 1).await],
            [false, true],
            "{code}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dose_warns_after_one_of_the_other_kind_of_stock_unless_that_came_back() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    let codes = [
        batch_code(&gtin(1), "A1"),
        pack_code(&gtin(1), "A1", "S1"),
        pack_code(&gtin(1), "A1", "S2"),
        batch_code(&gtin(2), "A1"),
    ];
    staff.buy(&gtin(1), 10, "10").await;
    let other =
        json!({ "code": codes[3], "quantity": 5, "medicine": with(tablets("Samplex"), "holder", "Other Pharma") });
    staff.receive(json!([{ "code": codes[1] }, { "code": codes[2] }, other])).await;
    let pairs = [(0, 1, true), (1, 0, true), (1, 2, false), (1, 3, false), (3, 1, false)];
    for ((first, second, is_alike), is_returned) in
        pairs.into_iter().map(|it| (it, false)).chain(pairs[..2].iter().map(|it| (*it, true)))
    {
        let patient = staff.patient().await;
        let give = async |at: usize| {
            staff.post(DISPENSE, json!({ "patient": patient, "code": codes[at], "quantity": units(1) })).await
        };
        let given = give(first).await;
        if is_returned {
            staff.post("/v1/dispensings/return", json!({ "dispensing": given["id"], "code": codes[first] })).await;
        }
        let is_warned = give(second).await.to_string().contains("repeated-dispensing");
        assert_eq!(is_warned, is_alike && !is_returned, "{first} {second} {is_returned}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_warns_if_the_same_one_was_just_placed() {
    let node = TestNode::region(&unlimited()).await;
    let staff = Staff::of(&node, HOSPITAL);
    let (outside, member) = (json!({ "name": "North" }), json!({ "member": OTHER_HOSPITAL }));
    for (hours, supplier, quantity, is_cancelled, expected) in [
        (0, &outside, 5, true, ""),
        (0, &outside, 5, false, ""),
        (0, &outside, 6, false, ""),
        (0, &member, 5, false, ""),
        (0, &member, 5, false, "repeated-order"),
        (0, &outside, 5, false, "repeated-order"),
        (1, &outside, 5, false, ""),
    ] {
        wait(&node, hours);
        let lines = json!([{ "product": gtin(1), "name": "Examplol", "quantity": quantity }]);
        let placed = staff.send("/v1/purchase-orders", &json!({ "supplier": supplier, "lines": lines })).await;
        assert_eq!((placed.status.as_u16(), warnings(&placed)), (201, expected), "{supplier} {quantity}");
        if is_cancelled {
            staff
                .post(&format!("/v1/purchase-orders/{}/cancel", placed.json()["id"].as_str().unwrap()), json!({}))
                .await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_delivery_that_is_scanned_and_counted_warns_unless_the_first_receipt_was_reversed() {
    for (is_scanned_first, is_reversed) in [(true, false), (false, false), (true, true), (false, true)] {
        let node = region().await;
        let staff = Staff::of(&node, HOSPITAL);
        let scanned =
            ["S1", "S2"].map(|it| json!({ "code": pack_code(&gtin(1), "A1", it), "medicine": tablets("Examplol") }));
        let counted = [json!({ "code": batch_code(&gtin(1), "A1"), "quantity": 2, "medicine": tablets("Examplol") })];
        let [first, second] = [is_scanned_first, !is_scanned_first]
            .map(|it| json!({ "lines": if it { &scanned[..] } else { &counted[..] } }));
        let (receipt, is_warned) = book(staff, "/v1/goods-in", &with(first, "delivery_note", "DN-1")).await;
        if is_reversed {
            staff.reverse(&receipt).await;
        }
        assert_eq!(
            [is_warned, book(staff, "/v1/goods-in", &second).await.1],
            [false, !is_reversed],
            "{is_scanned_first}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn reversing_a_repeated_receipt_without_a_cost_leaves_no_amount_missing() {
    let node = region().await;
    let staff = Staff::of(&node, HOSPITAL);
    staff.buy(&gtin(1), 10, "3").await;
    let mut receipts = Vec::new();
    for _ in 0..2 {
        receipts.push(staff.receive(json!([{ "code": batch_code(&gtin(1), "A1"), "quantity": 10 }])).await);
    }
    staff.reverse(&receipts[1]).await;
    assert_eq!(staff.amounts().await, "0 ? 0 0 ? 0");
    staff.reverse(&receipts[0]).await;
    assert_eq!(staff.amounts().await, "0 30 0 0 30 0");
    assert_eq!(staff.get("/v1/stock/value").await["sum"]["corrections"]["amount"], "0.00");
}
