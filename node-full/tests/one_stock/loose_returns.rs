//! Returns of opened packs and of patients' medicine along the supply chain.

use super::{
    HOSPITAL, OTHER_HOSPITAL, REGULATOR, Staff, batch_code, gtin, pack_code,
    prescriptions::with,
    region, tablets, units, warnings,
    wholesale::{CASE, SHIP, TAKE_BACK, WHOLESALER, goods, incoming, order_counted, sell, stock_up},
};
use crate::{
    rng::{SeededRng, env_or},
    stock_balance::fields,
    test_node::TestNode,
};
use base64::{Engine, engine::general_purpose::STANDARD};
use serde_json::{Value, json};

fn loose(units: u32) -> Value {
    json!({ "order": "PO-1", "lines": [{ "code": batch_code(&gtin(1), "A1"), "loose_units": units }] })
}

#[tokio::test(flavor = "multi_thread")]
async fn each_return_of_loose_units_reaches_the_seller_and_they_add_up() {
    let node = region().await;
    let [seller, buyer] = order_counted(&node).await;
    seller.post(SHIP, goods("A1", 5)).await;
    buyer.post("/v1/goods-in", goods("A1", 5)).await;
    let paper = json!({ "patient": buyer.patient().await, "code": batch_code(&gtin(1), "A1"), "quantity": units(50) });
    let done = buyer.post("/v1/dispensings", paper).await;
    for (count, returned) in [(3, 1), (4, 1), (3, 1), (8, 2), (5, 3)] {
        buyer
            .post("/v1/dispensings/return", json!({ "dispensing": done["id"], "quantity": units(count.into()) }))
            .await;
        buyer.post("/v1/stock/return", loose(count)).await;
        let underway = &seller.get("/v1/stock/shipments").await["batches"];
        assert_eq!(fields(underway, &["returning", "returning_units"]), json!([[1, count]]));
        assert_eq!(seller.progress(&gtin(1), "A1").await["without_serials"]["in_transit"], 1);
        let figures = &buyer.progress(&gtin(1), "A1").await["without_serials"];
        assert_eq!([&figures["returned"], &figures["dispensed"]], [returned, 5 - returned]);
        assert_eq!(seller.send(TAKE_BACK, &goods("A1", 1)).await.json()["is_confirmable"], true);
        seller.post(TAKE_BACK, loose(count)).await;
        assert_eq!(incoming(seller).await, json!([]));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pack_that_a_patient_has_returned_goes_back_to_its_seller_by_count() {
    let node = region().await;
    let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = stock_up(seller).await;
    sell(&node, "1", json!(codes[..2])).await;
    buyer.post("/v1/packs/receive", json!(codes[..2])).await;
    seller.refusal(TAKE_BACK, with(goods("A1", 1), "confirmed", true)).await;
    let done = buyer.post("/v1/dispensings", json!({ "patient": buyer.patient().await, "code": codes[0] })).await;
    let recall = json!({ "product": gtin(1), "lot": "A1", "measure": "recall" });
    Staff::of(&node, REGULATOR).post("/v1/recalls", recall).await;
    buyer.post("/v1/dispensings/return", json!({ "dispensing": done["id"], "code": codes[0] })).await;
    buyer.post("/v1/stock/return", goods("A1", 1)).await;
    let row = buyer.progress(&gtin(1), "A1").await;
    assert_eq!([&row["packs"]["dispensed"], &row["without_serials"]["returned"]], [0, 1]);
    assert_eq!(incoming(seller).await, json!([["A1", 0, 1]]));
    assert_eq!(seller.progress(&gtin(1), "A1").await["without_serials"]["in_transit"], 1);
    seller.post(TAKE_BACK, goods("A1", 1)).await;
    seller.refusal(TAKE_BACK, with(goods("A1", 1), "confirmed", true)).await;
    assert_eq!((incoming(seller).await, seller.amounts().await.as_str()), (json!([]), "0 30 5 0 25 1"));
    let lines = &seller.get("/v1/purchase-orders/PO-1").await["lines"];
    assert_eq!(fields(lines, &["received", "returned", "in_transit"]), json!([[1, 1, 0]]));
}

/// Sells two packs from the wholesaler to the hospital at 6 (order W1), and on to the other hospital at 10 (order PO-10).
async fn sell_twice(node: &TestNode) -> ([Staff<'_>; 3], Vec<String>) {
    let all @ [first, middle, last] = [WHOLESALER, HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(node, it));
    let codes = stock_up(first).await[..2].to_vec();
    let lines = json!([{ "product": gtin(1), "quantity": 2, "price": "6" }]);
    let order = json!({ "number": "W1", "supplier": { "member": WHOLESALER }, "currency": "CNY", "lines": lines });
    middle.post("/v1/purchase-orders", order).await;
    first.post(&format!("/v1/packs/ship?consignee={HOSPITAL}&order=W1"), json!(codes)).await;
    middle.post("/v1/packs/receive", json!(codes)).await;
    sell(node, "10", json!(codes)).await;
    last.post("/v1/packs/receive", json!(codes)).await;
    (all, codes)
}

#[tokio::test(flavor = "multi_thread")]
async fn an_opened_pack_and_its_returned_tablets_go_upstream_as_one_pack() {
    for is_pack_first in [false, true] {
        let node = region().await;
        let ([first, middle, last], codes) = sell_twice(&node).await;
        let paper = json!({ "patient": last.patient().await, "code": codes[0], "amount": 6 });
        let done = last.post("/v1/dispensings", paper).await;
        last.post("/v1/dispensings/return", json!({ "dispensing": done["id"], "code": codes[0] })).await;
        for (buyer, seller, order) in [(last, middle, "PO-10"), (middle, first, "W1")] {
            let tablets = |count| ("/v1/stock/return".to_owned(), with(loose(count), "order", Value::Null));
            let mut steps =
                [tablets(2), tablets(4), (format!("/v1/packs/return?consignee={}", seller.member), json!([codes[0]]))];
            steps.rotate_right(is_pack_first.into());
            for (path, body) in steps {
                buyer.post(&path, body).await;
            }
            assert_eq!(incoming(seller).await, json!([["A1", 0, 1]]), "{order}");
            seller.post(TAKE_BACK, with(loose(6), "order", order)).await;
            assert_eq!(incoming(seller).await, json!([]), "{order}");
            let lines = &seller.get(&format!("/v1/purchase-orders/{order}")).await["lines"];
            assert_eq!(fields(lines, &["received", "returned", "in_transit"]), json!([[1, 1, 0]]), "{order}");
        }
        assert_eq!(boxes(last).await, 2);
        assert_eq!([first.amounts().await, middle.amounts().await], ["0 30 5 0 25 6", "0 12 6 0 0 10"]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_return_that_arrived_at_once_stays_a_return_whatever_happens_next() {
    let onward = format!("return?consignee={WHOLESALER}");
    for (action, revenue) in [("dispense-partly", " 15"), ("quarantine", " 10")] {
        for next in [&onward, "stolen"] {
            let node = region().await;
            let ([_, middle, last], codes) = sell_twice(&node).await;
            let amount = (action != "quarantine").then_some(5);
            last.post(&format!("/v1/packs/{action}"), json!([{ "code": codes[0], "amount": amount }])).await;
            last.post(&format!("/v1/packs/return?consignee={HOSPITAL}"), json!([codes[0]])).await;
            middle.post(&format!("/v1/packs/{next}"), json!([codes[0]])).await;
            let amounts = middle.amounts().await;
            assert!(amounts.starts_with("0 12 ") && amounts.ends_with(revenue), "{action} {next}: {amounts}");
            assert_eq!(middle.balanced_units(&gtin(1)).await, 0);
        }
    }
}

/// Sums a member's figures in a recall.
async fn boxes(staff: Staff<'_>) -> u64 {
    let row = staff.progress(&gtin(1), "A1").await;
    let columns = ["on_hand", "in_transit", "quarantined", "returned", "destroyed", "dispensed", "other"];
    columns.iter().flat_map(|it| [&row["packs"][it], &row["without_serials"][it]]).map(|it| it.as_u64().unwrap()).sum()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recall_collects_a_box_once_and_waits_for_both_of_its_parts() {
    let rest = ("/v1/packs/destroy", true);
    let tablets = ("/v1/stock/return", false);
    for (given, steps, uncollected) in
        [(10, vec![tablets], [1, 1]), (6, vec![rest, tablets], [2, 1]), (6, vec![tablets, rest], [2, 2])]
    {
        let node = region().await;
        let ([.., last], codes) = sell_twice(&node).await;
        let paper = json!({ "patient": last.patient().await, "code": codes[0], "amount": given });
        let done = last.post("/v1/dispensings", paper).await;
        last.post(
            "/v1/dispensings/return",
            json!({ "dispensing": done["id"], "code": codes[0], "quantity": units(3) }),
        )
        .await;
        let mut seen = Vec::new();
        // The destroyed box shows beside its tablets while they are in stock, and the dispensed one while its patient has some.
        let is_rest_first = steps[0] == rest;
        for step in steps.into_iter().map(Some).chain([None]) {
            let parts = 2 + u64::from(given == 10 || (is_rest_first && step == Some(tablets)));
            let counts = last.progress(&gtin(1), "A1").await["collection"].take();
            let [open, collected] = ["uncollected", "collected"].map(|it| counts[it].as_u64().unwrap());
            assert_eq!([boxes(last).await, open + collected], [parts, 2], "{given} before {step:?}");
            seen.push(open);
            if let Some((path, is_pack)) = step {
                last.post(path, if is_pack { json!([codes[0]]) } else { with(loose(3), "order", "PO-10") }).await;
            }
        }
        assert_eq!((&seen[..2], seen.last()), (&uncollected[..], Some(&1)), "{given}");
    }
}

/// Issues an order's default credit note, after checking that the list has announced it. Returns its total.
async fn credit(seller: Staff<'_>, order: &str) -> Value {
    let path = format!("/v1/orders/{order}/credit-notes");
    let before = seller.get(&path).await;
    let number = format!("C-{}", before["credit_notes"].as_array().unwrap().len());
    let total = seller.post(&path, json!({ "number": number })).await["total"].take();
    assert_eq!([&before["due"]["total"], &seller.get(&path).await["due"]], [&total, &Value::Null]);
    seller.refusal(&path, json!({ "number": "Again" })).await;
    total
}

#[tokio::test(flavor = "multi_thread")]
async fn a_credit_note_refunds_only_the_counted_units_that_came_back() {
    let node = region().await;
    let [seller, buyer] = order_counted(&node).await;
    seller.post(SHIP, goods("A1", 10)).await;
    buyer.post("/v1/goods-in", goods("A1", 10)).await;
    let billed = |quantity: u32| json!([{ "product": gtin(1), "quantity": quantity, "price": "0.55" }]);
    seller.post("/v1/orders/PO-1/invoices", json!({ "number": "I-1", "lines": billed(10) })).await;
    // The first three add up to the price of the pack.
    for (count, total) in [(3, "0.17"), (4, "0.22"), (3, "0.16"), (8, "0.44"), (5, "0.28")] {
        buyer.post("/v1/stock/return", loose(count)).await;
        assert_eq!(seller.get("/v1/orders/PO-1/credit-notes").await["due"], Value::Null);
        seller.post(TAKE_BACK, loose(count)).await;
        assert_eq!(credit(seller, "PO-1").await, total);
    }
    let cancelled = seller.post("/v1/orders/PO-1/credit-notes", json!({ "number": "X", "lines": billed(7) })).await;
    assert_eq!(cancelled["total"], "4.23");
    let list = buyer.get("/v1/orders/PO-1/credit-notes").await;
    assert_eq!([&list["credit_notes"][5], &list["net_invoices"]], [&cancelled, &json!([])]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_credited_return_that_never_happened_is_billed_again() {
    let node = region().await;
    let [seller, buyer] = order_counted(&node).await;
    let invoice = async |number: &str| seller.post("/v1/orders/PO-1/invoices", json!({ "number": number })).await;
    seller.post(SHIP, goods("A1", 10)).await;
    buyer.post("/v1/goods-in", goods("A1", 10)).await;
    invoice("I-1").await;
    let returned = buyer.post("/v1/stock/return", loose(6)).await;
    let taken = seller.post(TAKE_BACK, loose(6)).await;
    assert_eq!(credit(seller, "PO-1").await, "4.80");
    for (staff, booked) in [(seller, taken), (buyer, returned)] {
        staff.post("/v1/stock/reverse", json!({ "entry": booked["entries"][0]["number"], "reason": "Typo" })).await;
    }
    seller.refusal("/v1/orders/PO-1/credit-notes", json!({ "number": "Early" })).await;
    assert_eq!([invoice("I-2").await["total"].take(), credit(seller, "PO-1").await], ["8.00", "3.20"]);
    buyer.post("/v1/stock/return", goods("A1", 1)).await;
    seller.post(TAKE_BACK, goods("A1", 1)).await;
    assert_eq!(credit(seller, "PO-1").await, "8.00");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_return_is_credited_again_after_its_pack_is_billed_again() {
    // Each step is a route with its packs and their price, or without them for the default.
    let [bill, refund] = ["invoices", "credit-notes"];
    let wrong = [(bill, 10, "80"), (refund, 0, "")];
    let stories = [
        [&wrong[..], &[(refund, 9, "80"), (bill, 10, "8")]].concat(),
        [&wrong[..], &[(refund, 9, "80"), (bill, 0, ""), (bill, 1, "8")]].concat(),
        [&wrong[..], &[(bill, 10, "8"), (refund, 9, "80")]].concat(),
        vec![(bill, 10, "8"), (refund, 1, "8"), (bill, 1, "8")],
    ];
    for (count, total) in [(6, "4.80"), (10, "8.00")] {
        // A full pack that was credited by hand leaves nothing to charge for.
        for steps in &stories[..if count == 10 { 3 } else { 4 }] {
            let node = region().await;
            let [seller, buyer] = order_counted(&node).await;
            seller.post(SHIP, goods("A1", 10)).await;
            buyer.post("/v1/goods-in", goods("A1", 10)).await;
            buyer.post("/v1/stock/return", loose(count)).await;
            seller.post(TAKE_BACK, loose(count)).await;
            for (step, (route, packs, price)) in steps.iter().enumerate() {
                let lines = (*packs > 0).then(|| json!([{ "product": gtin(1), "quantity": packs, "price": price }]));
                let document = json!({ "number": format!("N{step}"), "lines": lines });
                seller.post(&format!("/v1/orders/PO-1/{route}"), document).await;
            }
            assert_eq!(credit(seller, "PO-1").await, total, "{steps:?}");
            assert_eq!(buyer.get("/v1/orders/PO-1/credit-notes").await["unbilled"], json!([]), "{steps:?}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_credit_note_for_returns_leaves_other_excess_on_the_invoices() {
    let node = region().await;
    let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = stock_up(seller).await;
    sell(&node, "8", json!(codes[..2])).await;
    buyer.post("/v1/packs/receive", json!(codes[..2])).await;
    let billed =
        |number: &str, packs: u32| json!({ "number": number, "lines": [{ "product": gtin(1), "quantity": packs }] });
    seller.post("/v1/orders/PO-8/invoices", billed("I-1", 7)).await;
    buyer.post("/v1/packs/dispense-partly", json!([{ "code": codes[0], "amount": 2 }])).await;
    buyer.post(&format!("/v1/packs/return?consignee={HOSPITAL}"), json!(codes[..2])).await;
    assert_eq!(credit(seller, "PO-8").await, "6.40");
    seller.post("/v1/packs/receive", json!([codes[1]])).await;
    seller.post("/v1/orders/PO-8/credit-notes", billed("Excess", 3)).await;
    assert_eq!(credit(seller, "PO-8").await, "8.00");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_used_part_of_a_replaced_pack_shows_until_it_is_billed() {
    let node = region().await;
    let [seller, buyer] = order_counted(&node).await;
    seller.post(SHIP, goods("A1", 10)).await;
    buyer.post("/v1/goods-in", goods("A1", 10)).await;
    seller.post("/v1/orders/PO-1/invoices", json!({ "number": "I-1" })).await;
    buyer.post("/v1/stock/return", loose(6)).await;
    seller.post(TAKE_BACK, loose(6)).await;
    seller.post(SHIP, goods("A1", 1)).await;
    let unbilled = async || fields(&buyer.get("/v1/orders/PO-1/credit-notes").await["unbilled"], &["units"]);
    assert_eq!(unbilled().await, json!([[4]]));
    let lines = json!([{ "product": gtin(1), "quantity": 1 }]);
    seller.post("/v1/orders/PO-1/invoices", json!({ "number": "I-2", "lines": lines })).await;
    assert_eq!([credit(seller, "PO-1").await, unbilled().await], [json!("4.80"), json!([])]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_return_that_the_seller_sends_back_is_sold_again() {
    for (is_opened, is_case) in [(true, false), (false, false), (false, true)] {
        let node = region().await;
        let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
        let codes = stock_up(seller).await;
        let items = if is_case { json!([CASE]) } else { json!(codes[..2]) };
        sell(&node, "8", items.clone()).await;
        seller.post("/v1/orders/PO-8/invoices", json!({ "number": "I-1" })).await;
        buyer.post("/v1/packs/receive", items.clone()).await;
        if is_opened {
            buyer.post("/v1/packs/dispense-partly", json!([{ "code": codes[0], "amount": 2 }])).await;
        }
        let sealed = if is_opened { json!([codes[1]]) } else { items.clone() };
        let send = async |from: Staff<'_>, to: Staff<'_>| {
            from.post(&format!("/v1/packs/return?consignee={}", to.member), items.clone()).await;
            to.post("/v1/packs/receive", sealed.clone()).await;
        };
        let before = [seller.amounts().await, buyer.amounts().await];
        for _ in 0..2 {
            send(buyer, seller).await;
            assert!(seller.amounts().await.ends_with(if is_opened { " 1.60" } else { " 0" }));
            send(seller, buyer).await;
            assert_eq!([seller.amounts().await, buyer.amounts().await], before);
            let lines = &seller.get("/v1/purchase-orders/PO-8").await["lines"];
            assert_eq!(fields(lines, &["received", "returned", "in_transit"]), json!([[2, 0, 0]]));
            assert_eq!(seller.get("/v1/orders/PO-8/credit-notes").await["due"], Value::Null);
        }
        send(buyer, seller).await;
        assert_eq!(credit(seller, "PO-8").await, if is_opened { "14.40" } else { "16.00" });
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_credit_note_refunds_the_rest_of_a_pack_and_its_returned_tablets_once() {
    for (is_pack_first, totals) in [(true, ["4.00", "2.00"]), (false, ["2.00", "4.00"])] {
        let node = region().await;
        let ([_, seller, buyer], codes) = sell_twice(&node).await;
        seller.post("/v1/orders/PO-10/invoices", json!({ "number": "I-1" })).await;
        let paper = json!({ "patient": buyer.patient().await, "code": codes[0], "amount": 6 });
        let done = buyer.post("/v1/dispensings", paper).await;
        buyer
            .post("/v1/dispensings/return", json!({ "dispensing": done["id"], "code": codes[0], "quantity": units(2) }))
            .await;
        let mut steps = [
            ("/v1/stock/return".to_owned(), with(loose(2), "order", "PO-10")),
            (format!("/v1/packs/return?consignee={HOSPITAL}"), json!([codes[0]])),
        ];
        steps.rotate_right(is_pack_first.into());
        for ((path, body), total) in steps.into_iter().zip(totals) {
            buyer.post(&path, body.clone()).await;
            if body.is_object() {
                seller.post(TAKE_BACK, body).await;
            }
            assert_eq!(credit(seller, "PO-10").await, total);
        }
        // The seller's own use of the rest changes nothing.
        seller.post("/v1/packs/dispense-partly", json!([{ "code": codes[0], "amount": 1 }])).await;
        buyer.post(&format!("/v1/packs/return?consignee={HOSPITAL}"), json!([codes[1]])).await;
        assert_eq!(seller.get("/v1/orders/PO-10/credit-notes").await["due"], Value::Null);
        seller.post("/v1/packs/receive", json!([codes[1]])).await;
        assert_eq!(credit(seller, "PO-10").await, "10.00");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_credit_note_refunds_the_rest_of_a_box_that_the_buyer_has_scanned() {
    let node = region().await;
    let [seller, buyer] = order_counted(&node).await;
    let code = pack_code(&gtin(1), "A1", "S1");
    seller.post(SHIP, goods("A1", 1)).await;
    buyer.post("/v1/goods-in", json!({ "order": "PO-1", "lines": [{ "code": code }] })).await;
    seller.post("/v1/orders/PO-1/invoices", json!({ "number": "I-1" })).await;
    buyer.post("/v1/packs/dispense-partly", json!([{ "code": code, "amount": 3 }])).await;
    buyer.post("/v1/packs/return-outside", json!([code])).await;
    for (count, total) in [(5, "4.00"), (2, "1.60")] {
        seller.post(TAKE_BACK, loose(count)).await;
        assert_eq!(credit(seller, "PO-1").await, total);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn returned_tablets_go_back_under_the_order_of_their_box() {
    let node = region().await;
    let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = stock_up(seller).await;
    let cases = [("8", 6, "4.80"), ("20", 3, "6.00"), ("30", 0, "")];
    for ((price, count, _), code) in cases.into_iter().zip(&codes) {
        sell(&node, price, json!([code])).await;
        seller.post(&format!("/v1/orders/PO-{price}/invoices"), json!({ "number": "I-1" })).await;
        buyer.post("/v1/packs/receive", json!([code])).await;
        let done = buyer.post("/v1/dispensings", json!({ "patient": buyer.patient().await, "code": code })).await;
        if count > 0 {
            let back = json!({ "dispensing": done["id"], "code": code, "quantity": units(count.into()) });
            buyer.post("/v1/dispensings/return", back).await;
        }
    }
    let unnamed = buyer.send("/v1/stock/return", &with(loose(6), "order", Value::Null)).await;
    assert!(unnamed.text().contains("orders: PO-20, PO-8."), "{}", unnamed.text());
    let mut holds = buyer.get("/v1/stock/quarantine").await["holds"].as_array().unwrap().clone();
    holds.sort_by_key(|it| it["id"].to_string());
    assert_eq!(holds.len(), 2);
    for ((price, count, total), hold) in cases.into_iter().zip(holds) {
        let line = with(loose(count)["lines"][0].take(), "hold", hold["id"].clone());
        buyer.post("/v1/stock/return", json!({ "lines": [line] })).await;
        let order = format!("PO-{price}");
        seller.post(TAKE_BACK, with(loose(count), "order", order.as_str())).await;
        assert_eq!(credit(seller, &order).await, total);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_needless_receipt_of_a_return_changes_no_amount() {
    let code = pack_code(&gtin(1), "A1", "S0");
    let file = STANDARD.encode("Time,Temperature (°C)\n2025-03-14 10:00:00,25\n2025-03-14 10:10:00,25");
    let changes = [
        ("/v1/packs/dispense-partly", json!([{ "code": code, "amount": 2 }]), " 9.60"),
        ("/v1/packs/quarantine", json!([code]), " 8"),
        ("/v1/readings/import", json!({ "items": [code], "file": file, "zone": "UTC" }), " 8"),
    ];
    for ((path, body, revenue), is_read) in changes.iter().flat_map(|it| [(it, true), (it, false)]) {
        let node = region().await;
        let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
        let limits = json!({ "min_decicelsius": 20, "max_decicelsius": 80, "cumulative_minutes": 5 });
        let medicine = with(tablets("Examplol"), "limits", limits);
        let codes = [code.clone(), pack_code(&gtin(1), "A1", "S1")];
        let lines = codes.each_ref().map(|code| json!({ "code": code, "medicine": medicine }));
        seller.post("/v1/goods-in", json!({ "lines": lines, "prices": [{ "price": "5" }] })).await;
        sell(&node, "8", json!(codes)).await;
        buyer.post("/v1/packs/receive", json!(codes)).await;
        buyer.post(path, body.clone()).await;
        buyer.post(&format!("/v1/packs/return?consignee={HOSPITAL}"), json!([codes[0]])).await;
        if is_read {
            seller.amounts().await;
        }
        seller.post("/v1/packs/receive", json!([codes[0]])).await;
        let amounts = seller.amounts().await;
        assert!(amounts.starts_with("0 10 ") && amounts.ends_with(revenue), "{path} {is_read}: {amounts}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_returned_box_goes_back_under_its_own_order() {
    for (amount, is_released) in [(10, false), (4, false), (10, true)] {
        let node = region().await;
        let ([_, _, buyer], codes) = sell_twice(&node).await;
        for code in [&codes[1], &codes[0]] {
            let done = buyer.post("/v1/dispensings", json!({ "patient": buyer.patient().await, "code": code })).await;
            let returned = json!({ "dispensing": done["id"], "code": code, "quantity": units(amount) });
            buyer.post("/v1/dispensings/return", returned).await;
        }
        if is_released {
            release_all(buyer).await;
        }
        let sent = buyer.post("/v1/stock/return", json!({ "lines": [{ "code": codes[0], "quantity": 1 }] })).await;
        assert_eq!(sent["entries"][0]["order"], "PO-10", "{amount} {is_released}: {sent}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_box_never_goes_back_under_the_order_of_other_goods() {
    let mut rng = SeededRng(env_or("MEDPROOF_SEED", 1));
    for has_counted in [false, true] {
        let node = region().await;
        let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
        let codes = stock_up(seller).await;
        sell(&node, "8", json!([codes[0]])).await;
        sell(&node, "9", json!([codes[1]])).await;
        seller.post(&format!("/v1/packs/ship?consignee={OTHER_HOSPITAL}"), json!([codes[2]])).await;
        buyer.post("/v1/packs/receive", json!(codes[..3])).await;
        if has_counted {
            order_counted(&node).await;
            seller.post(SHIP, goods("A1", 5)).await;
            buyer.post("/v1/goods-in", goods("A1", 5)).await;
        }
        for code in &codes[..3] {
            let done = buyer.post("/v1/dispensings", json!({ "patient": buyer.patient().await, "code": code })).await;
            buyer.post("/v1/dispensings/return", json!({ "dispensing": done["id"], "code": code })).await;
        }
        for step in 0..24 {
            let at = rng.below(3) as usize;
            let own = json!(["PO-8", "PO-9", null])[at].clone();
            let named = json!([null, "PO-8", "PO-9", "PO-1"])[rng.below(3 + u64::from(has_counted)) as usize].clone();
            let request = json!({ "order": named, "lines": [{ "code": codes[at], "quantity": 1 }] });
            if !named.is_null() && named != own {
                buyer.refusal("/v1/stock/return", request).await;
                continue;
            }
            let sent = buyer.send("/v1/stock/return", &request).await;
            assert_eq!(warnings(&sent) == "returned-without-order", own.is_null(), "step {step}");
            let entry = sent.json()["entries"][0].take();
            assert_eq!(entry["order"], own, "step {step}");
            buyer.post("/v1/stock/reverse", json!({ "entry": entry["number"], "reason": "Typo" })).await;
            if rng.below(3) == 0 {
                release_all(buyer).await;
            }
        }
    }
}

async fn release_all(staff: Staff<'_>) {
    for hold in staff.get("/v1/stock/quarantine").await["holds"].as_array().unwrap() {
        let path = format!("/v1/stock/holds/{}/release", hold["id"].as_str().unwrap());
        staff.post(&path, json!({ "reason": "Sealed" })).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_box_that_was_dispensed_again_stays_with_its_patient_in_a_recall() {
    for (is_scanned, is_sent) in [(true, true), (true, false), (false, true)] {
        let node = region().await;
        let ([.., last], codes) = sell_twice(&node).await;
        for (code, given, back) in [(&codes[0], 10, 10), (&codes[1], 6, 3)] {
            let paper = json!({ "patient": last.patient().await, "code": code, "quantity": units(given) });
            let done = last.post("/v1/dispensings", paper).await;
            let returned = json!({ "dispensing": done["id"], "code": code, "quantity": units(back) });
            last.post("/v1/dispensings/return", returned).await;
            if given == back {
                release_all(last).await;
                let code = if is_scanned { code.clone() } else { batch_code(&gtin(1), "A1") };
                let paper = json!({ "patient": last.patient().await, "code": code, "quantity": units(10) });
                last.post("/v1/dispensings", paper).await;
            }
        }
        if is_sent {
            last.post(&format!("/v1/packs/return?consignee={HOSPITAL}"), json!([codes[1]])).await;
        }
        let packs = last.progress(&gtin(1), "A1").await["packs"].take();
        let sent = u64::from(is_sent);
        assert_eq!([&packs["dispensed"], &packs["returned"]], [1, sent], "{is_scanned} {is_sent}");
        assert_eq!(boxes(last).await, 2 + sent, "{is_scanned} {is_sent}");
    }
}
