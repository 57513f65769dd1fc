//! Seeded bookings and reversals of both parties of an order, in any sequence.

use super::{
    HOSPITAL, OTHER_HOSPITAL, Staff, gtin,
    prescriptions::with,
    region,
    wholesale::{CASE, SHIP, TAKE_BACK, goods, order_counted, sell, stock_up},
};
use crate::rng::{SeededRng, env_or};
use serde_json::{Value, json};

#[tokio::test(flavor = "multi_thread")]
async fn both_parties_never_count_the_same_packs_in_silence() {
    let mut rng = SeededRng(env_or("MEDPROOF_SEED", 1));
    let mut reversed = 0;
    for _ in 0..6 {
        let node = region().await;
        let [seller, buyer] = order_counted(&node).await;
        let total = async || seller.balanced_units(&gtin(1)).await + buyer.balanced_units(&gtin(1)).await;
        let differs = async || seller.get("/v1/purchase-orders").await["orders"][0]["comparison"] == "differs";
        let mut entries = vec![(seller, seller.post(SHIP, goods("A1", 3)).await["entries"][0]["number"].take())];
        buyer.post("/v1/goods-in", goods("A1", 1)).await;
        for step in 0..25 {
            let did_differ = differs().await;
            let routes = [(seller, SHIP), (buyer, "/v1/goods-in"), (buyer, "/v1/stock/return"), (seller, TAKE_BACK)];
            if let Some(&(staff, path)) = routes.get(rng.below(6) as usize) {
                let mut request = goods("A1", 1 + rng.below(3) as u32);
                if path == "/v1/goods-in" {
                    request["delivery_note"] = json!(format!("N{step}"));
                    request["confirmed"] = json!(true);
                }
                let number = staff.send(path, &request).await.json()["entries"][0]["number"].clone();
                entries.extend(number.is_u64().then_some((staff, number)));
            } else {
                let (staff, entry) = &entries[rng.below(entries.len() as u64) as usize];
                let response = staff.send("/v1/stock/reverse", &json!({ "entry": entry, "reason": "Typo" })).await;
                reversed += u32::from(response.status.is_success());
                assert!(total().await <= 200 || did_differ, "step {step}: {}", response.text());
            }
            assert!(total().await <= 200 || differs().await, "step {step}");
        }
    }
    assert!(reversed > 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_mistyped_receipt_is_a_task_and_is_never_billed() {
    let mut rng = SeededRng(env_or("MEDPROOF_SEED", 1));
    let mut refused = 0;
    for _ in 0..4 {
        let node = region().await;
        let [seller, buyer] = order_counted(&node).await;
        let [mut shipped, mut received, mut billed] = [0; 3];
        for step in 0..10 {
            let packs = 1 + rng.below(4) as u32;
            if step == 0 || rng.below(3) == 0 {
                shipped += if seller.send(SHIP, &goods("A1", packs)).await.status.is_success() { packs } else { 0 };
            } else {
                let request = with(goods("A1", packs), "delivery_note", format!("N{step}"));
                let is_accepted = buyer.send("/v1/goods-in", &request).await.status.is_success();
                assert_eq!(is_accepted, received + packs <= shipped, "step {step}");
                if is_accepted
                    || buyer.send("/v1/goods-in", &with(request, "confirmed", true)).await.status.is_success()
                {
                    received += packs;
                }
            }
            for _ in 0..2 {
                let tasks = [seller.tasks().await, buyer.tasks().await];
                assert_eq!(tasks.map(|it| it.contains(&json!("unshipped-receipt"))), [received > shipped; 2]);
            }
            let invoice = seller.send("/v1/orders/PO-1/invoices", &json!({ "number": format!("I{step}") })).await;
            billed += invoice.json()["lines"][0]["quantity"].as_u64().unwrap_or(0) as u32;
            refused += u32::from(invoice.text().contains("than you have shipped"));
            assert!(if received > shipped { billed <= shipped } else { billed == shipped }, "step {step}");
        }
    }
    assert!(refused > 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_receipt_on_the_wrong_order_is_not_billed_twice() {
    for has_refusal in [false, true] {
        let node = region().await;
        let [seller, buyer] = order_counted(&node).await;
        let lines = json!([{ "product": gtin(1), "quantity": 10, "price": "8" }]);
        let order = json!({ "number": "PO-2", "supplier": { "member": HOSPITAL }, "currency": "CNY", "lines": lines });
        buyer.post("/v1/purchase-orders", order).await;
        seller.post("/v1/goods-in", with(goods("A2", 5), "order", Value::Null)).await;
        for path in [SHIP, TAKE_BACK].into_iter().filter(|_| has_refusal) {
            seller.post(path, goods("A1", 5)).await;
        }
        seller.post(SHIP, with(goods("A2", 5), "order", "PO-2")).await;
        assert!(buyer.send("/v1/goods-in", &goods("A2", 5)).await.text().contains("under order PO-2"));
        buyer.post("/v1/goods-in", with(goods("A2", 5), "confirmed", true)).await;
        for _ in 0..2 {
            assert!(seller.tasks().await.contains(&json!("unshipped-receipt")));
        }
        let invoice = seller.send("/v1/orders/PO-1/invoices", &json!({ "number": "I1" })).await;
        assert!(invoice.text().contains("than you have shipped: 5"), "{}", invoice.text());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recall_counts_what_is_on_the_road_whatever_the_seller_takes_back() {
    let mut rng = SeededRng(env_or("MEDPROOF_SEED", 1));
    for round in 0..12 {
        let node = region().await;
        let [seller, buyer] = order_counted(&node).await;
        let [kept, refused, underway] = [1, 0, 0].map(|min| min + rng.below(3) as u32);
        seller.post(SHIP, goods("A1", kept + refused + underway)).await;
        buyer.post("/v1/goods-in", goods("A1", kept)).await;
        if refused > 0 {
            seller.post(TAKE_BACK, goods("A1", refused)).await;
        }
        // More than is on its way cannot be a refusal: it is a return that the buyer has not entered.
        if kept > underway {
            seller.post(TAKE_BACK, with(goods("A1", kept), "confirmed", true)).await;
        }
        let path = format!("/v1/recalls/progress?product={}&lot=A1", gtin(1));
        for is_returned in [false, true] {
            if is_returned && kept > underway {
                buyer.post("/v1/stock/return", goods("A1", kept)).await;
                assert!(seller.get("/v1/stock/shipments").await["batches"].as_array().is_some_and(Vec::is_empty));
            }
            let holders = seller.get(&path).await["holders"].take();
            let own = holders.as_array().into_iter().flatten().find(|it| it["member"] == HOSPITAL);
            assert_eq!(own.map(|it| &it["without_serials"]["in_transit"]), Some(&json!(underway)), "round {round}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn reading_the_books_and_needless_scans_change_no_amount() {
    let mut rng = SeededRng(env_or("MEDPROOF_SEED", 1));
    for round in 0..4 {
        let steps = Vec::from_iter((0..16).map(|_| [rng.below(5), rng.below(3), rng.below(2)]));
        let mut amounts = Vec::new();
        for is_busy in [false, true] {
            let node = region().await;
            let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
            let codes = stock_up(seller).await;
            sell(&node, "8", json!(codes[..2])).await;
            seller
                .post(
                    &format!("/v1/packs/ship?consignee={OTHER_HOSPITAL}&order=PO-8&override=Extra"),
                    json!([codes[2]]),
                )
                .await;
            let lines = Vec::from_iter(codes[..3].iter().map(|code| json!({ "code": code })));
            if is_busy {
                buyer.refusal("/v1/goods-in", json!({ "lines": lines })).await;
            }
            buyer.post("/v1/goods-in", json!({ "lines": lines, "override_reason": "Kept" })).await;
            for [action, pack, is_read] in steps.iter().copied() {
                let code = &codes[pack as usize];
                let (path, item) = match action {
                    0 => ("/v1/packs/quarantine".to_owned(), json!(code)),
                    1 => ("/v1/packs/dispense-partly".to_owned(), json!({ "code": code, "amount": 2 })),
                    _ => (format!("/v1/packs/return?consignee={HOSPITAL}"), json!(code)),
                };
                if !buyer.send(&path, &json!([item])).await.status.is_success() || action < 2 {
                    continue;
                }
                if is_busy && is_read == 1 {
                    seller.amounts().await;
                }
                // Goods-in skips a pack that has arrived with its return, and the pack's own route does not.
                let (path, body) = if is_busy {
                    ("/v1/packs/receive", json!([code]))
                } else {
                    ("/v1/goods-in", json!({ "lines": [{ "code": code }] }))
                };
                seller.send(path, &body).await;
            }
            amounts.push([seller.amounts().await, buyer.amounts().await]);
        }
        assert_eq!(amounts[0], amounts[1], "round {round}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_that_only_the_receipt_names_gives_the_same_amounts() {
    let mut rng = SeededRng(env_or("MEDPROOF_SEED", 1));
    for round in 0..3 {
        let orders = [0; 5].map(|_| ["", "&order=8", "&order=9"][rng.below(3) as usize]);
        let returns = [0; 10].map(|_| rng.below(5) as usize);
        let mut amounts = [Vec::new(), Vec::new()];
        for (is_forgotten, amounts) in [false, true].into_iter().zip(&mut amounts) {
            let node = region().await;
            let parties @ [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
            let items = [&stock_up(seller).await[..4], &[CASE.to_owned()]].concat();
            for price in ["8", "9"] {
                let lines = json!([{ "product": gtin(1), "quantity": 6, "price": price }]);
                let order =
                    json!({ "number": price, "supplier": { "member": HOSPITAL }, "currency": "CNY", "lines": lines });
                buyer.post("/v1/purchase-orders", order).await;
            }
            let ship = format!("/v1/packs/ship?consignee={OTHER_HOSPITAL}");
            if is_forgotten {
                seller.post(&ship, json!(items)).await;
            }
            for (item, order) in items.iter().zip(orders) {
                if !is_forgotten {
                    seller.post(&format!("{ship}{order}"), json!([item])).await;
                }
                buyer.post(&format!("/v1/packs/receive{}", order.replace('&', "?")), json!([item])).await;
            }
            let mut holders = [1; 5];
            for at in returns {
                amounts.push([seller.amounts().await, buyer.amounts().await]);
                let [from, to] = [parties[holders[at]], parties[1 - holders[at]]];
                from.post(&format!("/v1/packs/return?consignee={}", to.member), json!([items[at]])).await;
                to.post("/v1/packs/receive", json!([items[at]])).await;
                holders[at] = 1 - holders[at];
                let [own, back] = [seller.progress(&gtin(1), "A1").await, buyer.progress(&gtin(1), "A1").await];
                assert_eq!(
                    [&own["packs"]["returned"], &back["packs"]["returned"]],
                    [&json!(0), &own["packs"]["on_hand"]]
                );
            }
        }
        assert_eq!(amounts[0], amounts[1], "round {round}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn crediting_the_wrong_invoices_leaves_the_right_one() {
    let mut rng = SeededRng(env_or("MEDPROOF_SEED", 1));
    for round in 0..6 {
        let node = region().await;
        let [seller, buyer] = order_counted(&node).await;
        let [invoices, credits] = ["invoices", "credit-notes"].map(|it| format!("/v1/orders/PO-1/{it}"));
        let line = |quantity: u64, price: &str| json!({ "product": gtin(1), "quantity": quantity, "price": price });
        let mut bills = vec![
            ("RIGHT", json!([line(8, "8")])),
            ("PRICE", json!([line(8, "80")])),
            ("QUANTITY", json!([line(9 + rng.below(80), "8")])),
            ("EXTRA", json!([line(8, "8"), { "product": gtin(2), "name": "Otherol", "quantity": 1, "price": "3" }])),
        ];
        let mut wrong = Vec::new();
        while !bills.is_empty() || !wrong.is_empty() {
            let at = rng.below((bills.len() + wrong.len()) as u64) as usize;
            if at < bills.len() {
                let (number, lines) = bills.remove(at);
                seller.post(&invoices, json!({ "number": number, "lines": lines })).await;
                wrong.extend((number != "RIGHT").then_some((number, lines)));
            } else {
                let (number, lines) = wrong.remove(at - bills.len());
                seller.post(&credits, json!({ "number": format!("C-{number}"), "lines": lines })).await;
            }
        }
        let net = buyer.get(&credits).await["net_invoices"].take();
        assert_eq!(crate::stock_balance::fields(&net, &["number", "total"]), json!([["RIGHT", "64.00"]]), "{round}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn each_return_is_credited_once_also_if_the_order_was_billed_in_advance() {
    let mut rng = SeededRng(env_or("MEDPROOF_SEED", 1));
    let mut notes = [0; 3];
    for round in 0..5 {
        let node = region().await;
        let [seller, buyer] = order_counted(&node).await;
        let [invoices, credits] = ["invoices", "credit-notes"].map(|it| format!("/v1/orders/PO-1/{it}"));
        let lines = |packs: u32| json!([{ "product": gtin(1), "quantity": packs }]);
        seller.post(&invoices, json!({ "number": "I", "lines": lines(10) })).await;
        let [mut unshipped, mut kept, mut due, mut billed, mut credited] = [10, 0, 0, 10, 0];
        for step in 0..24 {
            let (packs, number) = (1 + rng.below(2) as u32, format!("N{step}"));
            match rng.below(9) {
                0 | 1 if unshipped >= packs => {
                    seller.post(SHIP, goods("A1", packs)).await;
                    buyer.post("/v1/goods-in", with(goods("A1", packs), "delivery_note", number)).await;
                    [unshipped, kept] = [unshipped - packs, kept + packs];
                }
                2 if unshipped >= packs => {
                    seller.post(SHIP, goods("A1", packs)).await;
                    seller.post(TAKE_BACK, goods("A1", packs)).await;
                    [unshipped, due] = [unshipped - packs, due + packs];
                }
                3 | 4 if kept >= packs => {
                    buyer.post("/v1/stock/return", goods("A1", packs)).await;
                    seller.post(TAKE_BACK, goods("A1", packs)).await;
                    [kept, due] = [kept - packs, due + packs];
                }
                5 if due >= packs => {
                    seller.post(&credits, json!({ "number": number, "lines": lines(packs) })).await;
                    [due, credited] = [due - packs, credited + packs];
                    notes[0] += 1;
                }
                6 if due > 0 => {
                    seller.post(&credits, json!({ "number": number })).await;
                    [due, credited] = [0, credited + due];
                    notes[1] += 1;
                }
                6 => assert_eq!(seller.refusal(&credits, json!({ "number": number })).await, "request.order.step"),
                7 => {
                    seller.post(&invoices, json!({ "number": number, "lines": lines(packs) })).await;
                    billed += packs;
                }
                8 if credited > 0 && billed > credited + due => {
                    seller.post(&credits, json!({ "number": number, "lines": lines(billed - credited) })).await;
                    seller.post(&invoices, json!({ "number": format!("R{step}"), "lines": lines(billed) })).await;
                    [due, credited] = [due + credited, 0];
                    notes[2] += 1;
                }
                _ => continue,
            }
            for staff in [seller, buyer] {
                let expected = json!((due > 0).then(|| format!("{}.00", 8 * due)));
                assert_eq!(staff.get(&credits).await["due"]["total"], expected, "{round} {step}");
            }
        }
    }
    assert!(!notes.contains(&0));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_return_that_was_never_billed_is_not_offered_for_credit() {
    // Five of ten packs are shipped, and one has come back.
    let cases: [(&[u32], bool); 11] = [
        (&[4, 3, 3], false),
        (&[2, 8], true),
        (&[4], false),
        (&[4, 5], false),
        (&[4, 6], false),
        (&[2, 2, 3], false),
        (&[9], false),
        (&[5], true),
        (&[4, 1], true),
        (&[5, 5], true),
        (&[10], true),
    ];
    for (invoices, is_due) in cases {
        let node = region().await;
        let [seller, buyer] = order_counted(&node).await;
        seller.post(SHIP, goods("A1", 5)).await;
        buyer.post("/v1/goods-in", goods("A1", 5)).await;
        let take_back = async || {
            buyer.post("/v1/stock/return", goods("A1", 1)).await;
            seller.post(TAKE_BACK, goods("A1", 1)).await;
        };
        take_back().await;
        for (at, packs) in invoices.iter().enumerate() {
            let lines = json!([{ "product": gtin(1), "quantity": packs }]);
            seller.post("/v1/orders/PO-1/invoices", json!({ "number": format!("I{at}"), "lines": lines })).await;
        }
        let due = async || buyer.get("/v1/orders/PO-1/credit-notes").await["due"]["total"].take();
        assert_eq!(due().await, json!(is_due.then_some("8.00")), "{invoices:?}");
        take_back().await;
        assert_eq!(due().await, if is_due { "16.00" } else { "8.00" }, "{invoices:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn half_a_cent_is_credited_as_the_books_round_it() {
    let node = region().await;
    let [seller, buyer] = [HOSPITAL, OTHER_HOSPITAL].map(|it| Staff::of(&node, it));
    let codes = stock_up(seller).await;
    sell(&node, "8.01", json!(codes[..2])).await;
    buyer.post("/v1/packs/receive", json!(codes[..2])).await;
    seller.post("/v1/orders/PO-8.01/invoices", json!({ "number": "I" })).await;
    buyer.post("/v1/packs/dispense-partly", json!([{ "code": codes[0], "amount": 5 }])).await;
    buyer.post(&format!("/v1/packs/return?consignee={HOSPITAL}"), json!([codes[0]])).await;
    assert_eq!(seller.post("/v1/orders/PO-8.01/credit-notes", json!({ "number": "C" })).await["total"], "4.01");
    assert!(seller.amounts().await.ends_with(" 12.01"));
}

#[tokio::test(flavor = "multi_thread")]
async fn both_parties_see_what_is_on_the_road_in_each_direction() {
    let mut rng = SeededRng(env_or("MEDPROOF_SEED", 1));
    let mut after_refusal = 0;
    for round in 0..5 {
        let node = region().await;
        let [seller, buyer] = order_counted(&node).await;
        let [mut outward, mut kept, mut homeward, mut refused] = [0; 4];
        for step in 0..20 {
            let packs = 1 + rng.below(3) as u32;
            let request = with(goods("A1", packs), "delivery_note", format!("N{step}"));
            match rng.below(5) {
                0 if outward + kept + packs <= 10 => {
                    seller.post(SHIP, goods("A1", packs)).await;
                    outward += packs;
                }
                1 if outward >= packs => {
                    buyer.post("/v1/goods-in", request).await;
                    [outward, kept] = [outward - packs, kept + packs];
                }
                // While a return is on its way, goods that come back are taken for that.
                2 if outward >= packs && homeward == 0 => {
                    seller.post(TAKE_BACK, goods("A1", packs)).await;
                    [outward, refused] = [outward - packs, refused + packs];
                }
                3 if kept >= packs => {
                    buyer.post("/v1/stock/return", goods("A1", packs)).await;
                    [kept, homeward] = [kept - packs, homeward + packs];
                    after_refusal += u32::from(refused > 0);
                }
                4 if homeward >= packs => {
                    seller.post(TAKE_BACK, goods("A1", packs)).await;
                    homeward -= packs;
                }
                _ if outward + kept == 0 => {
                    seller.post(SHIP, goods("A1", 6)).await;
                    outward += 6;
                }
                _ => continue,
            }
            for staff in [seller, buyer] {
                let batch = staff.get("/v1/stock/shipments?order=PO-1").await["batches"][0].take();
                assert_eq!([&batch["in_transit"], &batch["returning"]], [outward, homeward], "{round} {step}");
                assert_eq!(staff.get("/v1/purchase-orders/PO-1").await["lines"][0]["in_transit"], outward);
            }
        }
    }
    assert!(after_refusal > 0);
}
